# SPDX-License-Identifier: MIT
"""A VIP that is moved on purpose between daemons, and connections to it.

    client ----.                            far -- router (10.77.0.250, fd77::250)
    n1 n2 n3 --+-- bridge --- router        box: a container on n1, behind port 8080
"""
import contextlib
import itertools
import json
import select
import socket
import socketserver
import threading
import time

from lab import netns, network

VIPS = ("10.77.0.100", "fd77::100")
PORT, BOX_PORT = 9000, 8080
ROUTER_NUMBER = 250
RULE_PRIORITY = 7112
DOWNLOAD = b"x" * 65536
RESET = "ConnectionResetError"


def block(number):
    """Of a download: no two are alike."""
    return number.to_bytes(8, "big") * 8192


class Asked(socketserver.StreamRequestHandler):
    """Says its name to each line; "big" is answered with a megabyte before it, "download"
    with blocks until the client hangs up."""

    def handle(self):
        with contextlib.suppress(OSError):
            for line in self.rfile:
                for number in itertools.count() if line == b"download\n" else ():
                    self.wfile.write(block(number))
                    time.sleep(0.005)
                for _ in range(16 if line == b"big\n" else 0):
                    self.wfile.write(DOWNLOAD)
                self.wfile.write(self.server.said)


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    address_family = socket.AF_INET6  # and IPv4
    request_queue_size = 200

    def __init__(self, ns, name, port):
        self.said = f" {name}\n".encode()
        with ns.inside():
            super().__init__(("::", port), Asked)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()


class Talk:
    """A connection to a VIP, from a namespace."""

    def __init__(self, ns, address=VIPS[0], port=PORT, timeout=20, source_port=0):
        with ns.inside():
            self.socket = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
        self.socket.settimeout(timeout)
        if source_port:
            self.socket.bind(("", source_port))
        self.socket.connect((address, port))
        self.file = self.socket.makefile("rb")
        self.at = self.ask()

    def ask(self, line=b"who\n"):
        """Who answers; an error's name if nobody does."""
        try:
            self.socket.sendall(line)
            return self.file.readline().split(b" ")[-1].decode().strip() or "end"
        except OSError as error:
            return type(error).__name__

    def close(self):
        self.file.close()
        self.socket.close()


class Download:
    """Runs over that connection until it is closed, and checks every byte."""

    def __init__(self, talk):
        self.talk = talk
        self.running = True
        self.received = 0
        self.thread = threading.Thread(target=self.read, daemon=True)
        self.thread.start()

    def read(self):
        with contextlib.suppress(OSError):
            self.talk.socket.sendall(b"download\n")
            for wanted in map(block, itertools.count()):
                if not self.running or self.talk.file.read(len(wanted)) != wanted:
                    return
                self.received += len(wanted)

    def goes_on(self):
        """Does more come than can have been on its way?"""
        enough = self.received + 8_000_000
        while self.thread.is_alive() and self.received < enough:
            time.sleep(0.01)
        return self.thread.is_alive()

    def close(self):
        self.running = False
        self.thread.join()
        self.talk.close()


def kept(ns):
    """The parked IPv4 addresses, and the tables that are there for connections."""
    parked = [one["local"] for link in ns.json("-4", "addr") for one in link.get("addr_info", [])
              if one.get("label", "").startswith(network.PARKING)]
    tables = [line for line in ns.run("nft", "list", "tables").splitlines() if "vipgossip-" in line]
    return parked, tables


def parking(ns):
    """The devices and the routing rules that are there for parked addresses."""
    devices = [link["ifname"] for link in ns.json("link")
               if link["ifname"].startswith(network.PARKING)]
    rules = [rule for family in ("-4", "-6") for rule in ns.json(family, "rule")
             if rule["priority"] == RULE_PRIORITY]
    return devices, rules


def add_client_container(host: netns.Netns) -> netns.Netns:
    """Returns a container on that host, which connects out with Docker's masquerading. The caller
    removes it."""
    container = netns.Netns(f"{host.name}-app")
    host.ip(f"link add app type veth peer name eth0 netns {container.name}", "link set app up",
            "addr add 172.19.0.1/16 dev app", "addr add fd19::1/64 dev app nodad")
    container.sysctl(net__ipv6__conf__eth0__accept_dad=0)
    container.ip("link set lo up", "link set eth0 up", "addr add 172.19.0.2/16 dev eth0",
                 "addr add fd19::2/64 dev eth0 nodad", "route add default via 172.19.0.1",
                 "route add default via fd19::1")
    host.sysctl(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
    for family, source in (("ip", "172.19.0.2"), ("ip6", "fd19::2")):
        host.run("nft", "-f", "-", stdin=f"""table {family} app {{ chain post {{
            type nat hook postrouting priority 100;
            {family} saddr {source} oifname "eth0" masquerade; }}; }}""")
    return container


class Moves:
    """Running daemons n1..nN, each beside a server; n1 holds the VIP, whose options are `web`."""

    def __init__(self, make_cluster, nodes=3, vips=VIPS, families=("v4", "v6"), **web):
        self.cluster = make_cluster(nodes, vip={"web": {"address": list(vips), **web}})
        self.vips = vips
        self.boxes = {}
        self.net = self.cluster.net
        self.closers = self.cluster.closers
        self.names = list(self.cluster.nodes)
        for name, host in ((name, self.net.hosts[name]) for name in self.names):
            self.cluster.config["node"][name]["address"] = [getattr(host, one) for one in families]
            host.ns.sysctl(net__ipv4__ip_forward=1,
                           **{f"net__ipv4__conf__{one}__rp_filter": 1 for one in ("all", "eth0")})
            self.closers.append(Server(host.ns, name, PORT).close)
        for node in self.cluster.nodes.values():
            node.write_config(self.cluster.config)
        self.cluster.start()
        self.cluster.settle("n1")
        self.wait_holder("n1")

    def ns(self, name=network.CLIENT):
        return self.net.hosts[name].ns

    def talk(self, *arguments, ns=None, **options):
        one = Talk(ns or self.ns(), *arguments, **options)
        self.closers.append(one.close)
        return one

    def status(self, name):
        """What that node says about kept connections."""
        return self.cluster[name].vip()["kept_connections"]

    def wait_count(self, name, count):
        """Until that former holder says that it serves so many connections."""
        self.cluster.wait_until(lambda: self.status(name)["here"] == count,
                                f"{name} counts {count} connections", 10)

    def on_link(self, name):
        """The addresses of the VIP that this node has on its interface."""
        link, = self.ns(name).json("addr", "show", "dev", "eth0")
        return {one["local"] for one in link["addr_info"]} & set(self.vips)

    def wait_holder(self, name):
        self.cluster.wait_until(
            lambda: all(self.on_link(one) == (set(self.vips) if one == name else set())
                        for one in self.names), f"{name} alone has the addresses")
        self.cluster.wait_agreed(name, nodes=[name])
        self.holder = name

    def move(self, name):
        """From its holder to that node. The holder is drained last, so there is one move."""
        assert self.cluster[name].tool("undrain").returncode == 0
        for other in sorted(set(self.names) - {name}, key=lambda one: one == self.holder):
            assert self.cluster[other].tool("drain").returncode == 0
        self.wait_holder(name)

    # Further hosts.

    def add_far_client(self):
        """One behind a router. Its namespace, and that of the router."""
        router = self.net.add_host("router", ROUTER_NUMBER)
        far = netns.Netns(f"{self.net.prefix}-far")
        self.closers.append(far.remove)
        router.ns.ip(f"link add eth1 type veth peer name eth0 netns {far.name}",
                     "link set eth1 up", "addr add 10.78.0.1/24 dev eth1",
                     "addr add fd78::1/64 dev eth1 nodad")
        far.ip("link set lo up", "link set eth0 up", "addr add 10.78.0.9/24 dev eth0",
               "addr add fd78::9/64 dev eth0 nodad", "route add default via 10.78.0.1",
               "route add default via fd78::1")
        router.ns.sysctl(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
        for name in self.names:
            self.ns(name).ip(f"route add default via {router.v4}",
                             f"route add default via {router.v6}")
        return far, router.ns

    def add_box(self, name):
        """A container behind a published port of that node."""
        host = self.ns(name)
        box = netns.Netns(f"{self.net.prefix}-box-{name}")
        self.closers.append(box.remove)
        self.boxes[name] = box
        host.ip(f"link add box type veth peer name eth0 netns {box.name}", "link set box up",
                "addr add 172.18.0.1/16 dev box", "addr add fd18::1/64 dev box nodad")
        box.sysctl(net__ipv6__conf__eth0__accept_dad=0)
        box.ip("link set lo up", "link set eth0 up", "addr add 172.18.0.2/16 dev eth0",
               "addr add fd18::2/64 dev eth0 nodad", "route add default via 172.18.0.1",
               "route add default via fd18::1")
        host.sysctl(net__ipv6__conf__all__forwarding=1)
        for family, target in (("ip", "172.18.0.2"), ("ip6", "[fd18::2]")):
            host.run("nft", "-f", "-", stdin=f"""table {family} nat {{ chain pre {{
                type nat hook prerouting priority -100;
                fib daddr type local tcp dport {BOX_PORT} dnat to {target}:{BOX_PORT}; }}; }}""")
        self.closers.append(Server(box, f"box-{name}", BOX_PORT).close)


class Chatter:
    """Connections that ask all the time, each in a thread of its own."""

    def __init__(self, talks):
        self.talks = talks
        self.running = True
        self.wrong = []
        self.count = 0
        self.threads = [threading.Thread(target=self.chat, args=(talk,)) for talk in talks]
        for thread in self.threads:
            thread.start()

    def chat(self, talk):
        while self.running:
            answer = talk.ask()
            self.count += 1
            if answer != talk.at:
                self.wrong.append((talk.at, answer))
                return
            time.sleep(0.003)

    def stop(self):
        self.running = False
        for thread in self.threads:
            thread.join()
        return self.wrong


def lost(talks):
    """Of these connections, what was heard in the place of the one at the other end."""
    return [(talk.at, answer) for talk in talks if (answer := talk.ask()) != talk.at]


def waiting(talks, seconds):
    """What each client hears within that time, without sending anything."""
    deadline, heard = time.monotonic() + seconds, []
    for talk in talks:
        is_woken = select.select([talk.socket], [], [], max(0, deadline - time.monotonic()))[0]
        try:
            heard.append(talk.socket.recv(1) if is_woken else "nothing")
        except OSError as error:
            heard.append(type(error).__name__)
    return heard


def outlast_window():
    """At first the new holder forwards all that it did not see opened; then, what is listed."""
    time.sleep(2.3)


def wait_event(cluster, name, *words):
    """Until that is the node's last event about kept connections."""
    def is_last():
        events = map(json.loads, cluster[name].tool("events", "--json").stdout.splitlines())
        return [(one["vip"], one["to"], one["detail"] or one["reason"])
                for one in events if one["kind"] == "kept"][-1:] == [("web", *words)]

    cluster.wait_until(is_last, f"{name} tells {words}", 20)
