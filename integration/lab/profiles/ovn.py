# SPDX-License-Identifier: MIT
"""Real OVN with port security and a router, set up as OpenStack sets it up.

    n1 ------ bridge n1-br ------ chassis n1 -----.
    n2 ------ bridge n2-br ------ chassis n2 -----+-- Geneve tunnels over the bridge "underlay"
    client -- bridge client-br -- chassis others -'

    logical switch "lan" -- logical router -- logical switch "wan" -- far

Each node has a chassis of its own, in a namespace of its own, and all other hosts share one. The
central part of OVN runs in the switch's namespace. They talk over Unix sockets in a temporary
directory. Open vSwitch uses its userspace datapath, which needs no kernel module.
"""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile
import time
from typing import Collection

from lab import netns, network
from lab.profiles import base, router

SWITCH_SCHEMA = "/usr/share/openvswitch/vswitch.ovsschema"
CENTRAL_SCHEMAS = {"ovnnb_db": "/usr/share/ovn/ovn-nb.ovsschema",
                   "ovnsb_db": "/usr/share/ovn/ovn-sb.ovsschema"}
ROUTER_MAC = "02:00:00:00:00:fa"
ROUTER_FAR_MAC = "02:00:00:00:01:fa"
UNDERLAY_MTU = 1600  # has room for Geneve's headers
START_SECONDS = 25


class Server:
    """A namespace in which programs of OVN run, and their directory."""

    def __init__(self, ns: netns.Netns, directory: pathlib.Path, owner: base.Profile) -> None:
        self.ns = ns
        self.directory = directory
        self.cleanup = owner.cleanup
        directory.mkdir()

    def command(self, *words: str) -> list[str]:
        places = [f"{product}_{kind}={self.directory}" for product in ("OVS", "OVN")
                  for kind in ("RUNDIR", "LOGDIR", "DBDIR", "SYSCONFDIR")]
        return self.ns.command("env", "-i", f"PATH={os.environ['PATH']}", *places, *words)

    def spawn(self, *words: str) -> None:
        with (self.directory / "log").open("ab") as log:
            process = subprocess.Popen(self.command(*words, "-vsyslog:off"), stdout=log, stderr=log,
                                       stdin=subprocess.DEVNULL, start_new_session=True)
        self.cleanup.callback(process.wait)
        self.cleanup.callback(process.kill)

    def run(self, program: str, *commands: str) -> str:
        """Runs commands of ovs-vsctl, ovn-nbctl or the like as one transaction."""
        try:
            return netns.run(*self.command(program, "-vsyslog:off", f"--timeout={START_SECONDS}",
                                           *shlex.split(" -- ".join(commands))))
        except RuntimeError as error:
            raise RuntimeError(f"{error}\n{(self.directory / 'log').read_text()}") from None

    def start_database(self, name: str, schema: str) -> None:
        path = self.directory / name
        netns.run("ovsdb-tool", "create", str(path), schema)
        self.spawn("ovsdb-server", str(path), f"--remote=punix:{path}.sock")
        deadline = time.monotonic() + START_SECONDS
        while not path.with_suffix(".sock").exists():
            if time.monotonic() > deadline:
                raise RuntimeError((self.directory / "log").read_text())
            time.sleep(0.01)


class Chassis(Server):
    """A hypervisor."""

    address: str
    mac: str

    def start(self, central: Server, number: int) -> None:
        name = self.directory.name
        self.address, self.mac = f"10.76.0.{number}", f"02:00:00:00:03:{number:02x}"
        # The hypervisor's own kernel must not answer on the guests' ports.
        self.ns.sysctl(net__ipv6__conf__default__disable_ipv6=1,
                       net__ipv4__conf__all__arp_ignore=1)
        central.ns.ip(f"link add under{number} mtu {UNDERLAY_MTU} master underlay up type veth "
                      f"peer name under mtu {UNDERLAY_MTU} netns {self.ns.name}")
        self.start_database("db", SWITCH_SCHEMA)
        self.spawn("ovs-vswitchd", "--disable-system", "--pidfile")
        self.run("ovs-vsctl", "init",
                 f"set Open_vSwitch . external_ids:system-id={name} external_ids:hostname={name} "
                 f"external_ids:ovn-remote=unix:{central.directory}/ovnsb_db.sock "
                 f"external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip={self.address} "
                 "external_ids:ovn-bridge-datapath-type=netdev",
                 "add-br br-int", "set Bridge br-int datapath_type=netdev fail_mode=secure",
                 "add-br br-phy", "add-port br-phy under",
                 f"set Bridge br-phy datapath_type=netdev other_config:hwaddr={self.mac}")
        self.ns.ip("link set under up", "link set br-phy up",
                   f"addr add {self.address}/24 dev br-phy")
        self.spawn("ovn-controller")

    def meet(self, other: "Chassis") -> None:
        """Open vSwitch would drop the tunnel's first packet while it looks the other one up."""
        self.run("ovs-appctl", f"tnl/neigh/set br-phy {other.address} {other.mac}")


class Ovn(base.AllowList, base.Hypervisors):
    """Each VIP is an allowed address of the nodes' ports. With `virtual_ports` it is also a port of
    type `virtual`, as when the VIP is reserved with a port in OpenStack. `allowed` are further
    networks that every port may use."""

    directory: pathlib.Path
    central: Server
    far: netns.Netns

    def __init__(self, ports: Collection[str] | None = None, forbidden: Collection[str] = (),
                 virtual_ports: bool = True, allowed: Collection[str] = ()) -> None:
        super().__init__(ports, forbidden)
        self.virtual_ports = virtual_ports
        self.allowed = allowed
        self.parents: dict[str, set[str]] = {}  # by VIP
        self.chassis: dict[str, Chassis] = {}

    def missing(self) -> str | None:
        programs = ("ovs-vswitchd", "ovn-northd", "ovn-controller", "ethtool")
        if not all(map(shutil.which, programs)):
            return "OVN or ethtool is not installed (scripts/install-deps networks)"
        if not os.access("/dev/net/tun", os.R_OK | os.W_OK):
            return "Open vSwitch needs /dev/net/tun"
        return None

    def start(self) -> None:
        self.directory = pathlib.Path(
            self.cleanup.enter_context(tempfile.TemporaryDirectory(prefix="vg-ovn-")))
        self.net.switch.sysctl(net__ipv6__conf__default__disable_ipv6=1)
        self.net.switch.ip("link add underlay up type bridge")
        self.central = Server(self.net.switch, self.directory / "central", self)
        for name, schema in CENTRAL_SCHEMAS.items():
            self.central.start_database(name, schema)
        self.central.run("ovn-nbctl", "init", "ls-add lan")
        self.central.spawn("ovn-northd")
        # ovn-controller 23.03 can die if it starts before ovn-northd has filled the database.
        self.central.run("ovn-nbctl", "--wait=sb", "sync")
        self.add_router()

    def add_router(self) -> None:
        """Adds a logical router with the addresses of the Linux one, and the host behind it."""
        self.far = router.make_far_host(self.net, self.net.switch, self.cleanup)
        commands = ["lr-add router", "ls-add wan",
                    "set Logical_Router router options:always_learn_from_arp_request=false"]
        for switch, addresses in (
                ("lan", f"{ROUTER_MAC} {router.V4}/16 {router.V6}/64"),
                ("wan", f"{ROUTER_FAR_MAC} {router.FAR_GATEWAY_V4}/24 {router.FAR_GATEWAY_V6}/64")):
            commands += [f"lrp-add router to-{switch} {addresses}",
                         f"lsp-add {switch} {switch}-up", f"lsp-set-type {switch}-up router",
                         f"lsp-set-addresses {switch}-up router",
                         f"lsp-set-options {switch}-up router-port=to-{switch}"]
        self.central.run("ovn-nbctl", *commands)
        self.connect(router.FAR, "wan", f"{self.far.mac()} {router.FAR_V4} {router.FAR_V6}")

    def chassis_of(self, host: str) -> Chassis:
        """Returns the hypervisor of a host, and starts it if that is its first guest."""
        name = host if re.fullmatch(r"n\d+", host) else "others"
        if name not in self.chassis:
            ns = netns.Netns(f"{self.net.prefix}-chassis-{name}")
            self.cleanup.callback(ns.remove)
            new = Chassis(ns, self.directory / name, self)
            new.start(self.central, len(self.chassis) + 1)
            for other in self.chassis.values():
                new.meet(other)
                other.meet(new)
            self.chassis[name] = new
        return self.chassis[name]

    def plug(self, host: network.Host) -> None:
        self.connect(host.name, "lan", f"{host.mac} {host.v4} {host.v6}")
        router.add_default_routes(host)
        super().plug(host)

    def connect(self, name: str, switch: str, addresses: str) -> None:
        """Joins an interface of the switch's namespace to a logical switch."""
        chassis = self.chassis_of(name)
        self.net.switch.ip(f"link add {name}-br up type bridge mcast_snooping 0 ageing_time 0",
                           f"link add {name}-up master {name}-br up type veth peer name {name} "
                           f"netns {chassis.ns.name}",
                           f"link set {name} master {name}-br up")
        self.trunks.append(f"{name}-up")
        # The userspace datapath does not complete checksums.
        self.net.switch.run("ethtool", "--offload", f"{name}-up", "tx", "off")
        chassis.ns.ip(f"link set {name} up")
        chassis.run("ovs-vsctl", f"add-port br-int {name}",
                    f"set Interface {name} external_ids:iface-id={name}")
        self.central.run("ovn-nbctl", f"lsp-add {switch} {name}",
                         f"lsp-set-addresses {name} '{addresses}'")
        self.configure(f"wait-until Logical_Switch_Port {name} up=true", "sync")

    def enforce(self, name: str) -> None:
        listed = self.listed(name)
        entries = " ".join(f"'{' '.join([mac, *addresses, *self.allowed])}'"
                           for mac, addresses in listed.items())
        commands = [f"lsp-set-port-security {name} {entries}"]
        if len(listed) > 1:
            # OVN learns no MAC address on a secured port, so it has to flood a virtual one.
            commands.append(f"add Logical_Switch_Port {name} addresses unknown")
        self.configure(*commands)

    def allow(self, name: str, vips: base.Vips) -> None:
        super().allow(name, vips)
        for vip in vips.values():
            if self.virtual_ports and "mac" not in vip:
                for address in base.addresses_of(vip):
                    self.add_parent(address, name)

    def add_parent(self, address: str, name: str) -> None:
        parents = self.parents.setdefault(address, set())
        if name in parents:
            return
        parents.add(name)
        number = list(self.parents).index(address)
        self.configure(f"--may-exist lsp-add lan vip{number}", f"lsp-set-type vip{number} virtual",
                       f"lsp-set-addresses vip{number} '02:00:00:00:02:{number:02x} {address}'",
                       f"lsp-set-options vip{number} virtual-ip={address} "
                       f"virtual-parents={','.join(sorted(parents))}")

    def configure(self, *commands: str) -> None:
        """Changes the logical network, and waits until every chassis has the new flows."""
        self.central.run("ovn-nbctl", "--wait=hv", *commands)
