# SPDX-License-Identifier: MIT
"""Linux's real neigh_suppress between hypervisors, as in an EVPN zone of Proxmox.

    n1 -- bridge n1-br -- n1-up --.
    n2 -- bridge n2-br -- n2-up --+-- bridge br0

The ports NAME-up stand for the VXLAN ports. The kernel lets no announcement out of them, and
answers requests for the hosts behind them from its neighbour table. The profile fills that table in
the routing daemon's place.
"""
import concurrent.futures

from lab import discovery, network
from lab.profiles import base


class Suppression(base.Hypervisors):
    """Passes probes from 0.0.0.0 and :: if the running kernel does."""

    def __init__(self) -> None:
        super().__init__()
        self.entries: dict[str, tuple[str, str]] = {}  # by IP address: the port and the MAC address
        self.guests: list[str] = []
        self.withdrawn: set[str] = set()
        self.worker = concurrent.futures.ThreadPoolExecutor(1)
        self.updates: list[concurrent.futures.Future[None]] = []

    def start(self) -> None:
        self.cleanup.callback(self.wait_for_routes)
        self.cleanup.enter_context(self.worker)
        self.cleanup.callback(discovery.Recorder(self.net, self.learn).close)

    def plug(self, host: network.Host) -> None:
        name = host.name
        self.net.switch.ip(f"link add {name}-br up type bridge mcast_snooping 0",
                           f"link add {name}-up master {name}-br up type veth peer {name}-down",
                           f"link set {name}-up type bridge_slave neigh_suppress on",
                           f"link set {name}-down master br0 up",
                           f"link set {name} master {name}-br up")
        self.trunks += [f"{name}-up", f"{name}-down"]
        self.guests.append(name)

    def learn(self, packet: discovery.Packet) -> None:
        if not packet.is_from_host or packet.binding is None or packet.port in self.withdrawn:
            return
        address, mac = packet.binding
        if packet.port in self.guests and self.entries.get(address) != (packet.port, mac):
            self.updates.append(self.worker.submit(self.advertise, address, packet.port, mac))
            self.entries[address] = (packet.port, mac)

    def advertise(self, address: str, port: str, mac: str) -> None:
        self.net.switch.ip(*(f"neigh replace {address} dev {name}-br lladdr {mac} nud noarp"
                             for name in self.guests))
        self.net.switch.run("bridge", "-batch", "-", stdin="".join(
            f"fdb replace {mac} dev {name if name == port else f'{name}-up'} master dynamic\n"
            for name in self.guests), check=False)  # fails for a port that is not forwarding

    def withdraw(self, port: str) -> None:
        """Forgets a guest's addresses, as EVPN does once its hypervisor has noticed its death."""
        self.withdrawn.add(port)
        self.wait_for_routes()
        gone = [address for address, entry in self.entries.copy().items() if entry[0] == port]
        self.net.switch.ip(*(f"neigh replace {address} dev {name}-br nud failed"
                             for address in gone for name in self.guests))
        for address in gone:
            del self.entries[address]

    def wait_for_routes(self) -> None:
        for update in self.updates:
            update.result()


class OldSuppression(Suppression):
    """Floods no such probe on any kernel, like Debian's Linux 6.1.170."""

    def start(self) -> None:
        super().start()
        self.set_chain("suppression", "forward", [
            "meta pkttype != { broadcast, multicast } accept", "arp saddr ip 0.0.0.0 drop",
            "ip6 saddr :: icmpv6 type nd-neighbor-solicit drop"])
