# SPDX-License-Identifier: MIT
"""Random keepalived setups, and the failures to put them through. A seed always gives the same."""
import dataclasses
import pathlib
import random

# What a shell would read as code. keepalived passes it on as it is.
ARGUMENTS = ("plain", "http://127.0.0.1/health?deep=1&fast=1", "two words", "(web)", "a;b",
             "x$(id)", "x`id`", "*", "$HOME", "a|b", "x>y", "${A:-b}", "~")
NAMES = ("web", "web$(id)", "a;b", "x&y", "(db)", "VI_1", "`id`")
STATES = ("master", "backup", "fault", "stop")
# Three nodes never tie, and differ by enough for VRRP's skew time to order them.
STEP = 45
WEIGHTS = (0, 0, 0, -STEP, -STEP, STEP)
# Every other seed has one of these layouts. eth2 is on a second switch.
LAYOUTS = (
    "private",  # VRRP on eth2; the VIPs are on eth0, where a firewall drops UDP
    "unaddressed",  # the same, but the hosts have no address on eth0
    "loopback",  # the VIPs are on lo
    "pairs",  # two pairs on one network, with one key
    "partial",  # one of three hosts lacks an instance
    "late",  # a vrrp_script comes after the instances
    "vmac",  # one address of each instance has use_vmac
    "source",  # a virtual route, with a gateway in the network of the hosts or of the VIP only
    "link-local",  # fe80::1 on eth0 and on eth2
    "stops",  # a check stops keepalived, which import has to report
)
FIRST_LAYOUT_SEED = 3
STOPS = ("systemctl stop keepalived", "sudo /bin/systemctl kill keepalived.service",
         "service keepalived stop", "/etc/init.d/keepalived stop", "killall -9 keepalived",
         "pkill keepalived", "kill $(cat /run/keepalived.pid)", "kill -TERM `pidof keepalived`")
ROUTED = "10.200.0.1"  # behind the virtual route of the first instance


@dataclasses.dataclass(frozen=True)
class Event:
    """Toggles one thing on one host: `daemon`, an interface, or the name of a script."""

    host: str
    thing: str


@dataclasses.dataclass
class Setup:
    hosts: list[str]
    files: dict[str, str]  # the keepalived.conf of each host
    addresses: list[str]
    arguments: dict[str, str]  # what each script must be called with
    is_per_host: bool  # each host converts its own file
    events: list[Event]
    layout: str  # "": none
    stop: str  # the command in the program `stop`


def block(head: str, lines: list[str]) -> list[str]:
    return [f"{head} {{", *(f"    {line}" for line in lines), "}"] if lines else []


class Generator:
    """`directory` has the programs `check`, `notify` and `stop`."""

    def __init__(self, seed: int, directory: pathlib.Path) -> None:
        self.random = random.Random(seed)
        self.directory = directory
        number, is_plain = divmod(seed - FIRST_LAYOUT_SEED, 2)
        self.layout = "" if number < 0 or is_plain else LAYOUTS[number % len(LAYOUTS)]
        has_parts = self.layout in ("pairs", "partial")
        count = {"pairs": 4, "partial": 3}.get(self.layout) or self.random.choice((2, 2, 2, 3))
        self.hosts = [f"n{i + 1}" for i in range(count)]
        self.is_per_host = self.chance(60) or self.layout in ("pairs", "source", "link-local")
        self.is_unicast = (not self.is_per_host or self.chance(40)) and self.layout != "link-local"
        self.names = self.random.sample(
            NAMES, 2 if has_parts or self.layout == "link-local" else self.random.choice((1, 1, 2)))
        self.is_synced = len(self.names) > 1 and self.chance(50) and not has_parts
        self.network = "10.88.0" if self.layout == "source" and self.chance(50) else "10.77.0"
        self.arguments = {f"script{i}": self.random.choice(ARGUMENTS)
                          for i in range(self.random.choice((1, 1, 2)))}

    def chance(self, percent: int) -> bool:
        return self.random.randrange(100) < percent

    def script(self, name: str) -> list[str]:
        return block(f"vrrp_script {name}", [
            f"script \"{self.directory}/check {name} '{self.arguments[name]}'\"", "interval 1",
            f"weight {self.random.choice(WEIGHTS)}", f"rise {self.random.choice((1, 1, 2))}",
            f"fall {self.random.choice((1, 1, 2))}"])

    def stop_script(self, command: str) -> list[str]:
        line = self.random.choice((f"{self.directory}/stop", f"/bin/sh {self.directory}/stop",
                                   f"/bin/sh -c 'pidof nginx || {command}'"))
        return block("vrrp_script stop", [f'script "{line}"'])

    def notifies(self, label: str) -> list[str]:
        """Each keyword logs under its section's label; `notify` has a label of its own."""
        def line(keyword: str, words: str) -> str:
            return (f"{keyword} \"{self.directory}/notify {words} "
                    f"'{self.random.choice(ARGUMENTS)}'\"")
        lines = [line(f"notify_{state}", f"{label} {state}") for state in STATES if self.chance(70)]
        return lines + ([line("notify", f"{label}-any")] if self.chance(70) else [])

    def tracks(self) -> list[str]:
        scripts = [name for name in self.arguments if self.chance(75)]
        scripts += ["stop"] if self.layout == "stops" else []
        links = [f"eth1 weight {self.random.choice((0, 0, -STEP))}"] if self.chance(35) else []
        if links and self.is_synced:
            links = ["eth1 weight 0"]  # import reports a weight here as a difference
        return block("track_script", scripts) + block("track_interface", links)

    def members(self, number: int) -> list[int]:
        """Returns the hosts that have an instance."""
        if self.layout == "pairs":
            return [2 * number, 2 * number + 1]
        return [0, 2] if self.layout == "partial" and number else list(range(len(self.hosts)))

    def addresses(self, number: int) -> list[str]:
        """Returns the lines of virtual_ipaddress."""
        # Of two VIPs in a network without the hosts, keepalived sends from the one it added first.
        address = f"{'10.77.0' if number else self.network}.{100 + number}/16"
        return {"private": [f"{address} dev eth0"], "unaddressed": [f"{address} dev eth0"],
                "loopback": [f"10.99.0.{100 + number}/32 dev lo"], "link-local": ["fe80::1/64"],
                "vmac": [address, f"10.77.0.{110 + number}/32 use_vmac"],
                }.get(self.layout, [address])

    def vrrp_interface(self, number: int) -> str:
        is_apart = self.layout in ("private", "unaddressed")
        return "eth2" if is_apart or (self.layout == "link-local" and number) else "eth0"

    def priorities(self, count: int) -> list[int]:
        if count == 2:
            pair = self.random.choice(((150, 150), (160, 150), (160, 115), (160, 100), (255, 150)))
            return self.random.sample(pair, 2)
        return self.random.sample((160, 145, 130), 3)

    def preemption(self) -> list[list[str]]:
        """Only a file per host can keep a nopreempt that some nodes lack."""
        choices = (["state BACKUP"], ["state BACKUP"], ["state MASTER"],
                   ["state BACKUP", "nopreempt"], ["state MASTER", "nopreempt"])
        if self.is_per_host:
            return [self.random.choice(choices) for _ in self.hosts]
        return [self.random.choice(choices)] * len(self.hosts)

    def instance(self, number: int, host: int, own: list[str]) -> list[str]:
        interface = self.vrrp_interface(number)
        network = "10.66.0" if interface == "eth2" else "10.77.0"
        peers = [f"{network}.{i + 1}" for i in self.members(number) if i != host]
        unicast = [f"unicast_src_ip {network}.{host + 1}", *block("unicast_peer", peers)]
        has_route = self.layout == "source" and number == 0
        return block(f"vrrp_instance {self.names[number]}", [
            f"interface {interface}", f"virtual_router_id {51 + number}", "advert_int 0.5",
            *(unicast if self.is_unicast else []),
            *block("virtual_ipaddress", self.addresses(number)),
            *block("virtual_routes", [f"{ROUTED}/32 via {self.network}.254"] if has_route else []),
            *own])

    def files(self, stop: str) -> dict[str, str]:
        scripts = [self.script(name) for name in self.arguments]
        late = scripts.pop(0) if self.layout == "late" else []
        common = block("global_defs", ["vrrp_version 3", "script_user nobody"]) + sum(scripts, [])
        if self.layout == "stops":
            common += self.stop_script(stop)
        if self.is_synced:
            common += block("vrrp_sync_group both", [*block("group", self.names),
                                                     *self.notifies("group")])
        files = {host: list(common) for host in self.hosts}
        priorities, preemption = self.priorities(len(self.members(0))), self.preemption()
        for number in range(len(self.names)):
            members = self.members(number)
            if not self.is_synced:
                priorities, preemption = self.priorities(len(members)), self.preemption()
            if not self.is_per_host and 255 in priorities:
                preemption = [["state BACKUP"]] * len(self.hosts)
            notifies, tracks = self.notifies(f"vip{number}"), self.tracks()
            for i, priority in zip(members, priorities):
                files[self.hosts[i]] += self.instance(number, i, [
                    f"priority {priority}", *preemption[i], *notifies,
                    *(self.tracks() if self.chance(20) else tracks)])
        return {host: "\n".join(lines + late) + "\n" for host, lines in files.items()}

    def events(self, count: int) -> list[Event]:
        """Failures and recoveries; a failure is often repeated on another host."""
        things = ["daemon", "eth0", "eth1", *self.arguments, *self.arguments, *self.arguments]
        things += ["eth2"] * 2 if "eth2" in map(self.vrrp_interface, (0, 1)) else []
        events: list[Event] = []
        for _ in range(count):
            host = self.random.choice(self.hosts)
            if events and self.chance(35):
                events.append(self.random.choice(events))
            elif events and self.chance(35):
                events.append(Event(host, events[-1].thing))
            else:
                events.append(Event(host, self.random.choice(things)))
        return events


def generate(seed: int, directory: pathlib.Path, event_count: int) -> Setup:
    generator = Generator(seed, directory)
    stop = generator.random.choice(STOPS) if generator.layout == "stops" else ""
    addresses = [line.partition("/")[0] for number in range(len(generator.names))
                 for line in generator.addresses(number)]
    return Setup(generator.hosts, generator.files(stop), addresses, generator.arguments,
                 generator.is_per_host, generator.events(event_count), generator.layout, stop)
