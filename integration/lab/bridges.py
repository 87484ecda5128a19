# SPDX-License-Identifier: MIT
"""Docker's bridge networks on a host, with the firewall of Docker 28, docker-proxy, and containers
that are network namespaces. lab.mock_docker tells the daemon about them.

Every server answers each TCP segment or UDP datagram with "NAME CLIENT_ADDRESS"."""
import contextlib
import itertools
import secrets
import selectors
import socket
import threading
from typing import Any, Callable, Iterable, Optional

from lab import mock_docker, netns

NETWORKS = {"docker0": 17, "br-other": 18, "docker_gwbridge": 19}
TIMEOUT = 2.0
IP_PKTINFO = 8
FIREWALL = """
table inet docker {
  set bridges { type ifname; elements = { "docker0", "br-other", "docker_gwbridge" }; }
  chain raw { type filter hook prerouting priority raw; }
  chain published {}
  chain opened {}
  chain pre { type nat hook prerouting priority dstnat; fib daddr type local jump published; }
  chain out { type nat hook output priority -100; fib daddr type local jump published; }
  chain post { type nat hook postrouting priority srcnat
    ip saddr 172.16.0.0/12 oifname != @bridges masquerade
    ip6 saddr fd00::/16 oifname != @bridges masquerade
  }
  chain forward { type filter hook forward priority filter; policy drop
    oifname @bridges ct state established,related accept
    iifname "docker0" oifname "docker0" accept
    iifname "br-other" oifname "br-other" accept
    iifname @bridges oifname @bridges drop
    iifname @bridges accept
    jump opened
  }
}
"""
COUNTER = itertools.count()


def family_of(address: str) -> socket.AddressFamily:
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def type_of(port: str) -> socket.SocketKind:
    return socket.SOCK_DGRAM if "/" in port else socket.SOCK_STREAM


class Servers:
    """One thread for the sockets of a host or container. With `is_careful`, a UDP reply comes
    from the address of the request; docker-proxy before 28 leaves that to the kernel."""

    def __init__(self, ns: netns.Netns, is_careful: bool = False) -> None:
        self.ns, self.is_careful = ns, is_careful
        self.selector = selectors.EpollSelector()
        self.runs = True
        self.accepted = 0
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def listen(self, port: str, answer: Callable[[str], bytes]) -> None:
        """`port` is "80" or "53/udp", and `answer` gets the client's address."""
        for family in (socket.AF_INET, socket.AF_INET6):
            with self.ns.inside():
                one = socket.socket(family, type_of(port))
            one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, "/" not in port)
            if family == socket.AF_INET6:
                one.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
                one.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, self.is_careful)
            else:
                one.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, self.is_careful)
            one.bind(("", int(port.partition("/")[0])))
            if "/" not in port:
                one.listen(128)
            self.selector.register(one, selectors.EVENT_READ, answer)

    def serve(self, one: Any, answer: Callable[[str], bytes]) -> None:
        if one.type == socket.SOCK_DGRAM:
            _, destination, _, peer = one.recvmsg(100, 100)
            one.sendmsg([answer(peer[0])], destination, 0, peer)
        elif one.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN):
            self.accepted += 1
            self.selector.register(one.accept()[0], selectors.EVENT_READ, answer)
        elif request := one.recv(100):
            one.sendall(answer(one.getpeername()[0]).ljust(int(request)))
        else:
            self.selector.unregister(one)
            one.close()

    def run(self) -> None:
        while self.runs:
            for key, _ in self.selector.select(0.02):
                with contextlib.suppress(OSError):
                    self.serve(key.fileobj, key.data)

    def close(self) -> None:
        self.runs = False
        self.thread.join()
        for key in list((self.selector.get_map() or {}).values()):
            assert isinstance(key.fileobj, socket.socket)
            key.fileobj.close()
        self.selector.close()


def signed(name: str) -> Callable[[str], bytes]:
    return lambda client: f"{name} {client}".encode()


class Connection:
    """A client's socket. ask() returns the answer, "refused" or "timeout"."""

    def __init__(self, ns: netns.Netns, address: str, port: str, source: str = "") -> None:
        with ns.inside():
            self.socket = socket.socket(family_of(address), type_of(port))
        self.socket.bind((source, 0))
        self.target: Optional[tuple[str, int]] = (address, int(port.partition("/")[0]))

    def ask(self, seconds: float = TIMEOUT, size: int = 0) -> str:
        """With `size`, the answer is padded to so many bytes."""
        self.socket.settimeout(seconds)
        try:
            if self.target is not None:
                self.socket.connect(self.target)
                self.target = None
            self.socket.send(b"%d" % size)
            answer = self.socket.recv(65536)
            while 0 < len(answer) < size:
                answer += self.socket.recv(65536)
            return answer.decode().strip() or "refused"
        except (ConnectionError, PermissionError):
            return "refused"
        except OSError:
            return "timeout"

    def name(self, seconds: float = TIMEOUT) -> str:
        return self.ask(seconds).split()[0]

    def close(self) -> None:
        self.socket.close()


def ask(ns: netns.Netns, address: str, port: str, seconds: float = TIMEOUT) -> str:
    with contextlib.closing(Connection(ns, address, port)) as connection:
        return connection.ask(seconds)


def name(ns: netns.Netns, address: str, port: str, seconds: float = TIMEOUT) -> str:
    return ask(ns, address, port, seconds).split()[0]


class Container:
    """Has the host number `number` on `bridge`, and serves and publishes `ports`."""

    def __init__(self, docker: "Docker", title: str, number: int, ports: Iterable[str] = (),
                 bridge: str = "docker0", has_v6: bool = True) -> None:
        self.docker, self.title, self.bridge = docker, title, bridge
        network = NETWORKS[bridge]
        self.v4 = f"172.{network}.0.{number}"
        self.v6 = f"fd00:{network}::{number}" if has_v6 else ""
        self.veth = f"veth{secrets.token_hex(4)}"
        self.ns = netns.Netns(f"{docker.ns.name}-c{next(COUNTER)}")
        self.ns.sysctl(net__ipv6__conf__default__accept_dad=0)
        docker.ns.ip(f"link add {self.veth} type veth peer name eth0 netns {self.ns.name}",
                     f"link set {self.veth} master {bridge} up",
                     f"link set {self.veth} type bridge_slave hairpin "
                     f"{'off' if docker.has_proxy else 'on'}")
        self.ns.ip(f"link set eth0 address 02:42:ac:{network}:00:{number:02x} up",
                   f"addr add {self.v4}/16 dev eth0", f"route add default via 172.{network}.0.1",
                   *([f"addr add {self.v6}/64 dev eth0 nodad",
                      f"route add default via fd00:{network}::1"] if has_v6 else []))
        self.servers = Servers(self.ns)
        self.proxies = Servers(docker.ns)
        self.published: dict[str, int] = {}
        self.mock: Optional[mock_docker.Container] = None
        docker.containers.append(self)
        for port in ports:
            self.servers.listen(port, signed(title))
            self.publish(port, next(docker.engine.host_ports))

    def publish(self, port: str, host_port: int) -> None:
        self.published[port] = host_port
        if self.docker.has_proxy:
            self.proxies.listen(str(host_port) + "".join(port.partition("/")[1:]),
                                lambda _: ask(self.docker.ns, self.v4, port).encode())
        self.docker.write_firewall()

    def rules(self) -> Iterable[str]:
        outside = "iifname != @bridges" if self.docker.has_proxy else ""
        for ip, address in (("ip", self.v4), ("ip6", self.v6))[:2 if self.v6 else 1]:
            yield f'raw {ip} daddr {address} iifname != "{self.bridge}" drop'
            for port, host_port in self.published.items():
                number, protocol = port.partition("/")[0], "udp" if "/" in port else "tcp"
                target = address if ip == "ip" else f"[{address}]"
                yield f"opened {ip} daddr {address} {protocol} dport {number} accept"
                yield (f"published {outside} meta nfproto {'ipv4' if ip == 'ip' else 'ipv6'} "
                       f"{protocol} dport {host_port} dnat {ip} to {target}:{number}")

    def request(self, service: str, address: str, ports: Optional[str],
                health: Optional[str] = "healthy",
                labels: Optional[dict[str, str]] = None) -> "Container":
        """Shows the container to the daemon, with these labels."""
        self.mock = self.docker.engine.create(service, address, health=health)
        self.mock.labels.update(labels or {})
        if ports is not None:
            self.mock.network_mode = "default"
            self.mock.labels["vipgossip.ports"] = ports
        self.mock.attach("bridge", self.v4, self.v6)
        for port, host_port in self.published.items():
            self.mock.publish(port, host_port)
        self.mock.start()
        return self

    def end(self) -> None:
        """The container is gone without a packet to its clients, and its address is free."""
        self.docker.ns.ip(f"link del {self.veth}")
        self.close()
        self.docker.containers.remove(self)
        if self.mock is not None:
            self.mock.end()

    def close(self) -> None:
        self.servers.close()
        self.proxies.close()
        self.ns.remove()


class Docker:
    """`has_proxy` is Docker's userland-proxy, `filters_bridges` stands for br_netfilter."""

    def __init__(self, ns: netns.Netns, engine: mock_docker.Engine, has_proxy: bool = True,
                 filters_bridges: bool = True) -> None:
        self.ns, self.engine, self.has_proxy = ns, engine, has_proxy
        self.containers: list[Container] = []
        self.servers = Servers(ns, is_careful=True)
        ns.sysctl(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1,
                  net__ipv4__icmp_ratelimit=0, net__ipv6__icmp__ratelimit=0)
        with contextlib.suppress(FileNotFoundError):
            ns.sysctl(**{f"net__bridge__bridge-nf-call-{tables}": int(filters_bridges)
                         for tables in ("iptables", "ip6tables")})
        ns.ip(*(line for bridge, number in NETWORKS.items() for line in (
            f"link add {bridge} address 02:42:00:00:00:{number} type bridge mcast_snooping 0",
            f"link set {bridge} up", f"addr add 172.{number}.0.1/16 dev {bridge}",
            f"addr add fd00:{number}::1/64 dev {bridge} nodad")))
        self.write_firewall()

    def write_firewall(self) -> None:
        rules = "".join(f"add rule inet docker {rule}\n"
                        for container in self.containers for rule in container.rules())
        self.ns.run("nft", "-f", "-", stdin="add table inet docker\nflush table inet docker\n"
                    + FIREWALL + rules)

    def close(self) -> None:
        for container in self.containers:
            container.close()
        self.servers.close()
        self.engine.close()
