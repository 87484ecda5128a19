# SPDX-License-Identifier: MIT
"""A cluster whose hosts are in different subnets, with BGP between the nodes and their router.

    n1 (10.1.1.2, fd01:1::2) --.
    n2 (10.1.2.2, fd01:2::2) --+-- router (.1, ::1) -- client (10.1.9.2, fd01:9::2)

The nodes run the configurations of docs/howto/routed.md. The router is a BIRD with its default hold
time of 240 s and no BFD, so only a better route can make a failover quick.
"""
import pathlib
import re
import shutil
import subprocess
import tempfile

from lab import chroot, cluster, netns, network, paths, roots

VIP, VIP6 = "10.9.9.9", "fd09::9"
CLIENT_SUBNET = 9
FRR = pathlib.Path("/usr/lib/frr")
# The routing daemons of Debian 13, with their language on the page. "bird" and "frr" are this
# machine's.
NEWER = {"bird3": "bird", "frr10": "frr"}

ROUTER = """router id 10.1.9.1;
protocol device { }
protocol kernel { ipv4 { export all; }; }
protocol kernel { ipv6 { export all; }; }
template bgp node { local as 65000; connect delay time 1; connect retry time 1; }
"""
SESSION = ("protocol bgp from node {{ neighbor {address} as 65001; "
           "{family} {{ import all; export none; }}; }}\n")


def from_page(language: str, subnet: int) -> str:
    """The configuration on the page, for the node in that subnet."""
    page = (paths.ROOT / "docs/howto/routed.md").read_text(encoding="utf-8")
    text: str = re.findall(rf"```{language}\n(.*?)```", page, re.DOTALL)[0]
    return text.replace("10.1.1.", f"10.1.{subnet}.").replace("fd01:1::", f"fd01:{subnet}::")


class Routed:
    """Rewires a cluster that has not started: its switch becomes the router. `speaker` is "bird",
    "frr" or one of NEWER."""

    def __init__(self, lab: cluster.Cluster, speaker: str) -> None:
        self.lab, self.router = lab, lab.net.switch
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="vg-bgp-"))
        self.processes: list[subprocess.Popen[bytes]] = []
        self.newer: chroot.Chroot | None = None
        lab.closers.append(self.close)
        if speaker in NEWER:
            self.newer = chroot.Chroot(roots.release("trixie", "speakers"))
            self.newer.share(self.directory)
        language = NEWER.get(speaker, speaker)
        self.router.sysctl(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
        self.rewire(network.CLIENT, CLIENT_SUBNET)
        sessions = ""
        for subnet, name in enumerate(lab.nodes, 1):
            host = self.rewire(name, subnet)
            lab.config["node"][name]["address"] = [host.v4, host.v6]
            sessions += SESSION.format(address=host.v4, family="ipv4")
            sessions += SESSION.format(address=host.v6, family="ipv6")
            start = self.start_bird if language == "bird" else self.start_frr
            start(host.ns, name, from_page(language, subnet))
        self.start_bird(self.router, "router", ROUTER + sessions)
        lab.config["vip"]["web"].update(address=[VIP, VIP6], interface="lo")
        for node in lab.nodes.values():
            node.write_config(lab.config)

    def rewire(self, name: str, subnet: int) -> network.Host:
        host: network.Host = self.lab.net.hosts[name]
        v4, v6 = f"10.1.{subnet}.", f"fd01:{subnet}::"
        # The port's own link-local address is tentative for a second; this one is not.
        self.router.ip(f"link set {name} nomaster", f"addr add {v4}1/24 dev {name}",
                       f"addr add {v6}1/64 dev {name} nodad",
                       f"addr add fe80::1/64 dev {name} nodad")
        host.ns.ip(f"addr del {host.v4}/16 dev eth0", f"addr del {host.v6}/64 dev eth0",
                   f"addr add {v4}2/24 dev eth0", f"addr add {v6}2/64 dev eth0 nodad",
                   f"route add default via {v4}1", f"route add default via {v6}1")
        host.v4, host.v6 = f"{v4}2", f"{v6}2"
        return host

    def spawn(self, ns: netns.Netns, *command: str) -> None:
        if self.newer is not None and ns is not self.router:
            command = tuple(self.newer.command(*command))
        self.processes.append(subprocess.Popen(ns.command(*command), stdin=subprocess.DEVNULL))

    def start_bird(self, ns: netns.Netns, name: str, text: str) -> None:
        stem = self.directory / name
        stem.with_suffix(".conf").write_text(text)
        self.spawn(ns, "bird", "-f", "-c", f"{stem}.conf", "-s", f"{stem}.ctl")

    def start_frr(self, ns: netns.Netns, name: str, text: str) -> None:
        home = self.directory / name
        home.mkdir()
        self.directory.chmod(0o755)
        home.chmod(0o777)  # the user frr has another ID in Debian 13's root
        for program, configuration in (("zebra", ""), ("bgpd", text)):
            (home / f"{program}.conf").write_text(configuration)
            self.spawn(ns, str(FRR / program), "-f", f"{home}/{program}.conf", "-P", "0",
                       "-i", f"{home}/{program}.pid", "-z", f"{home}/zserv",
                       "--vty_socket", str(home))
            self.lab.wait_until((home / "zserv").exists, "zebra listens")

    def close(self) -> None:
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait(20)
        if self.newer is not None:
            self.newer.close()
        shutil.rmtree(self.directory)

    def birdc(self, *words: str) -> str:
        text: str = netns.run("birdc", "-s", str(self.directory / "router.ctl"), *words,
                              check=False)
        return text

    def meds(self, address: str = VIP) -> dict[str, int]:
        """What each node announces, as the router has it. FRR leaves a MED of 0 out."""
        prefix = f"{address}/{128 if ':' in address else 32}"
        found = {}
        for route in self.birdc("show", "route", prefix, "all").split("unicast [")[1:]:
            subnet = re.findall(r"BGP.next_hop: (?:10\.1\.|fd01:)(\d)", route)[0]
            found[f"n{subnet}"] = int((re.findall(r"BGP.med: (\d+)", route) or [0])[0])
        return found

    def updates(self) -> int:
        """How many announcements and withdrawals the router has received."""
        return sum(map(int, re.findall(r"Import (?:updates|withdraws): +(\d+)",
                                       self.birdc("show", "protocols", "all"))))

    def is_routed_to(self, name: str) -> bool:
        return all([route.get("dev") for route in self.router.json(family, "route", "show", vip)]
                   == [name] for family, vip in (("-4", VIP), ("-6", VIP6)))

    def wait_routed_to(self, name: str) -> None:
        self.lab.wait_until(lambda: self.is_routed_to(name), f"the router prefers {name}", 30)

    def wait_sessions(self) -> None:
        self.lab.wait_until(
            lambda: self.birdc("show", "protocols").count("Established") == 2 * len(self.lab.nodes),
            "every BGP session is up", 30)

    def power_off(self, name: str) -> None:
        """The host falls silent with its carrier up, so its BGP sessions linger at the router."""
        self.lab.net.hosts[name].ns.run("nft", "-f", "-", stdin=(
            "table inet off { chain i { type filter hook input priority 0; policy drop; }\n"
            "chain o { type filter hook output priority 0; policy drop; }\n}\n"))
        self.lab[name].kill()

    def power_on(self, name: str) -> None:
        self.lab.net.hosts[name].ns.run("nft", "delete", "table", "inet", "off")
        self.lab.start(name)
