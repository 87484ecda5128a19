# SPDX-License-Identifier: MIT
"""Hosts on one bridge, and faults of the network between them.

    n1 --.              10.77.0.1, fd77::1
    n2 --+-- bridge     10.77.0.2, fd77::2    each host: eth0, /16 and /64
    n3 --'     |        10.77.0.3, fd77::3
             client     10.77.0.200, fd77::200

Loss and cuts are nftables rules on the bridge: netem is missing from many kernels, and carrier
stays up as it does behind a switch. The bridge passes every frame, unless the network has profiles
(lab/profiles).
"""
import contextlib
import itertools
import os
import pathlib
import signal
import time

from lab import memory, netns

CLIENT = "client"
CLIENT_NUMBER = 200
PARKING = "vipgossip"  # begins the name of a device on which a former holder parks a VIP
V4 = "10.77.0.{}"
V6 = "fd77::{}"
CABLE = "eth1"  # a second network, for heartbeats only
CABLE_V4 = "10.78.0.{}"
COUNTER = itertools.count()


class Host:
    """A namespace with one interface, eth0, whose other end is a port of the bridge."""

    def __init__(self, switch, ns, name, number):
        """`ns` has its cable, see plug()."""
        self.name = name
        self.switch = switch
        self.v4 = V4.format(number)
        self.v6 = V6.format(number)
        self.ns = ns
        self.ns.ip("link set lo up", "link set eth0 up", f"addr add {self.v4}/16 dev eth0",
                   f"addr add {self.v6}/64 dev eth0 nodad")
        self.mac = self.ns.mac()

    def add_address(self, address):
        self.ns.ip(f"addr add {address} dev eth0")

    def add_interface(self, name, address):
        """A second one on the same bridge, a wireless one beside the cable say. Its MAC."""
        self.switch.ip(f"link add {self.name}-{name} type veth peer name {name} netns "
                       f"{self.ns.name}", f"link set {self.name}-{name} master br0 up")
        self.ns.ip(f"link set {name} up", f"addr add {address}/16 dev {name} metric 600")
        return self.ns.mac(name)

    def pids(self):
        return netns.processes(self.ns.name)

    def runs_keeper(self):
        """False if the host's keeper is dead or frozen."""
        keeper = memory.named(self.pids(), "keeper")
        return keeper is not None and not is_stopping(keeper) and state(keeper) not in "TZX"


def plug(switch, spaces):
    """A cable from a port of that name to eth0 of each namespace."""
    for ns in spaces.values():
        ns.sysctl(net__ipv6__conf__default__accept_dad=0,
                  net__ipv6__conf__default__router_solicitations=0)
    switch.ip(*(line for name, ns in spaces.items() for line in (
        f"link add {name} type veth peer name eth0 netns {ns.name}",
        f"link set {name} master br0 up")))


class Network:
    """A bridge with hosts n1..nN and, unless told otherwise, a client."""

    def __init__(self, nodes, client=True, profiles=()):
        netns.adopt_orphans()
        self.prefix = f"vg-{os.getpid()}-{next(COUNTER)}"
        self.hosts = {}
        self.rules = []
        self.isolated = set()
        self.profiles = []
        self.switch, = netns.make([f"{self.prefix}-sw"])
        self.switch.ip("link add br0 type bridge mcast_snooping 0 forward_delay 0",
                       "link set br0 up")
        self.add_hosts({f"n{number}": number for number in range(1, nodes + 1)}
                       | ({CLIENT: CLIENT_NUMBER} if client else {}))
        try:
            for profile in profiles:
                self.profiles.append(profile)
                profile.attach(self)
        except BaseException:
            self.close()
            raise

    def add_hosts(self, numbers):
        """By name; the number is in the addresses."""
        spaces = dict(zip(numbers, netns.make([f"{self.prefix}-{name}" for name in numbers])))
        plug(self.switch, spaces)
        for name, number in numbers.items():
            self.hosts[name] = Host(self.switch, spaces[name], name, number)
            for profile in self.profiles:
                profile.plug(self.hosts[name])

    def add_host(self, name, number):
        self.add_hosts({name: number})
        return self.hosts[name]

    def add_cables(self, names):
        """Joins these nodes through a second bridge, whose ports are named NODE-cable."""
        self.switch.ip("link add br1 up type bridge")
        for name in names:
            ns = self.hosts[name].ns
            self.switch.ip(f"link add {name}-cable up master br1 type veth peer name {CABLE} "
                           f"netns {ns.name}")
            ns.ip(f"addr add {CABLE_V4.format(name[1:])}/24 dev {CABLE}", f"link set {CABLE} up")

    def allow(self, name, vips):
        """Tells the network which VIPs a host may hold: sections `vip` of a configuration."""
        for profile in self.profiles:
            profile.allow(name, vips)

    def harm(self):
        """Describes the damage that the profiles have seen, such as a port that was shut."""
        return [text for profile in self.profiles for text in profile.harm()]

    def close(self):
        try:
            while self.profiles:
                self.profiles.pop().close()
        finally:
            netns.remove([self.switch.name, *(host.ns.name for host in self.hosts.values())])
            netns.collect_orphans()

    # Faults, until heal() takes them all away.

    def cut(self, a, b, both=True):
        """Nothing from a reaches b; with `both`, nor the other way."""
        self.rules.append(f'iifname "{a}" oifname "{b}" drop')
        if both:
            self.rules.append(f'iifname "{b}" oifname "{a}" drop')
        self.apply()

    def isolate(self, name):
        """Nothing from or to this host: a dead switch port whose carrier is still there. The state
        of the port takes effect at once; a change of rules waits tens of milliseconds."""
        self.isolated.add(name)
        self.set_port(name, "0")

    def isolate_from(self, name, others):
        for other in others:
            self.cut(name, other)

    def loss(self, percent, match="meta l4proto { udp, 112 }"):
        """Drops that part of the datagrams between hosts, at random."""
        self.rules.append(f"{match} numgen random mod 100 < {percent} drop")
        self.apply()

    def lose_first_arp(self, name, others):
        """Drops the next ARP request of this host for each of the others."""
        for other in others:
            self.rules.append(f'iifname "{name}" oifname "{other}" arp operation request '
                              f"arp daddr ip {self.hosts[other].v4} numgen inc mod 1000 0 drop")
        self.apply()

    def set_port(self, name, state):
        """0 is disabled, 3 is forwarding. (`ip link set ... state 0` is taken and does nothing.)"""
        netns.run("bridge", "-n", self.switch.name, "link", "set", "dev", name, "state", state)

    def has_fault(self):
        return bool(self.rules or self.isolated)

    def heal(self):
        for name in self.isolated:
            self.set_port(name, "3")
        self.isolated.clear()
        if self.rules:
            self.rules = []
            self.apply()

    def apply(self):
        rules = "".join(f"add rule bridge vg forward {rule}\n" for rule in self.rules)
        for profile in self.profiles:
            rules = profile.adapt_rules(rules)
        self.switch.run("nft", "-f", "-", stdin=(
            "add table bridge vg\n"
            "add chain bridge vg forward { type filter hook forward priority 0; }\n"
            "flush chain bridge vg forward\n" + rules))

    def link(self, name, up):
        """The host's own interface, as `ip link set eth0 down` on it."""
        self.hosts[name].ns.ip(f"link set eth0 {'up' if up else 'down'}")

    def flush_neighbours(self, name=CLIENT):
        """The host has not spoken to anybody yet."""
        self.hosts[name].ns.ip("neigh flush all")


def children(pid):
    """Every process below `pid`."""
    with contextlib.suppress(OSError), \
            open(f"/proc/{pid}/task/{pid}/children", encoding="ascii") as file:
        for child in file.read().split():
            yield int(child)
            yield from children(int(child))


def wakeups(pids):
    """Counts how often the processes have slept. Being preempted does not count."""
    texts = [pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii") for pid in pids]
    return sum(int(text.partition("\nvoluntary_ctxt_switches:")[2].split()[0]) for text in texts)


def kill(pids, number=signal.SIGKILL):
    pids = list(pids)
    if number == signal.SIGKILL:
        kill(pids, signal.SIGSTOP)  # or one process could react to the death of another
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def reap(pids):
    """Collects what a killed parent left to this process (see netns.adopt_orphans)."""
    for pid in pids:
        with contextlib.suppress(ChildProcessError):
            os.waitpid(pid, 0)


def state(pid):
    """The letter of proc(5): R for running, Z for a zombie, X if the process does not exist."""
    try:
        with open(f"/proc/{pid}/stat", encoding="ascii", errors="replace") as file:
            return file.read().rpartition(")")[2].split()[0]
    except OSError:
        return "X"


def is_stopping(pid):
    """True between SIGSTOP and the moment at which the process next gets a processor."""
    try:
        status = pathlib.Path(f"/proc/{pid}/status").read_text(encoding="ascii", errors="replace")
    except OSError:
        return False
    pending = int(status.partition("\nShdPnd:")[2].split()[0], 16)
    return bool(pending & 1 << (signal.SIGSTOP - 1))


def gone(pid):
    """True once the process is a zombie or less."""
    return state(pid) in "ZX"


def wait_gone(pids, timeout=20):
    deadline = time.monotonic() + timeout
    while time.monotonic() < deadline:
        if all(gone(pid) for pid in pids):
            return True
        time.sleep(0.002)
    return False
