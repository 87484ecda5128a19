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


@dataclasses.dataclass(frozen=True)
class Event:
    """Toggles one thing on one host: `daemon`, `eth0`, `eth1`, or the name of a script."""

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


def block(head: str, lines: list[str]) -> list[str]:
    return [f"{head} {{", *(f"    {line}" for line in lines), "}"] if lines else []


class Generator:
    """`directory` has the programs `check` and `notify`."""

    def __init__(self, seed: int, directory: pathlib.Path) -> None:
        self.random = random.Random(seed)
        self.directory = directory
        self.hosts = [f"n{i + 1}" for i in range(self.random.choice((2, 2, 2, 3)))]
        self.is_per_host = self.chance(60)
        self.is_unicast = not self.is_per_host or self.chance(40)
        self.names = self.random.sample(NAMES, self.random.choice((1, 1, 2)))
        self.is_synced = len(self.names) > 1 and self.chance(50)
        self.arguments = {f"script{i}": self.random.choice(ARGUMENTS)
                          for i in range(self.random.choice((1, 1, 2)))}

    def chance(self, percent: int) -> bool:
        return self.random.randrange(100) < percent

    def scripts(self) -> list[str]:
        lines = []
        for name, argument in self.arguments.items():
            lines += block(f"vrrp_script {name}", [
                f"script \"{self.directory}/check {name} '{argument}'\"", "interval 1",
                f"weight {self.random.choice(WEIGHTS)}", f"rise {self.random.choice((1, 1, 2))}",
                f"fall {self.random.choice((1, 1, 2))}"])
        return lines

    def notifies(self, label: str) -> list[str]:
        """Each keyword logs under its section's label; `notify` has a label of its own."""
        def line(keyword: str, words: str) -> str:
            return (f"{keyword} \"{self.directory}/notify {words} "
                    f"'{self.random.choice(ARGUMENTS)}'\"")
        lines = [line(f"notify_{state}", f"{label} {state}") for state in STATES if self.chance(70)]
        return lines + ([line("notify", f"{label}-any")] if self.chance(70) else [])

    def tracks(self) -> list[str]:
        scripts = [name for name in self.arguments if self.chance(75)]
        links = [f"eth1 weight {self.random.choice((0, 0, -STEP))}"] if self.chance(35) else []
        if links and self.is_synced:
            links = ["eth1 weight 0"]  # import reports a weight here as a difference
        return block("track_script", scripts) + block("track_interface", links)

    def priorities(self) -> list[int]:
        if len(self.hosts) == 2:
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
        peers = [f"10.77.0.{i + 1}" for i in range(len(self.hosts)) if i != host]
        unicast = [f"unicast_src_ip 10.77.0.{host + 1}", *block("unicast_peer", peers)]
        return block(f"vrrp_instance {self.names[number]}", [
            "interface eth0", f"virtual_router_id {51 + number}", "advert_int 0.5",
            *(unicast if self.is_unicast else []),
            *block("virtual_ipaddress", [f"10.77.0.{100 + number}/16"]), *own])

    def files(self) -> dict[str, str]:
        common = block("global_defs", ["vrrp_version 3", "script_user nobody"]) + self.scripts()
        if self.is_synced:
            common += block("vrrp_sync_group both", [*block("group", self.names),
                                                     *self.notifies("group")])
        files = {host: list(common) for host in self.hosts}
        priorities, preemption = self.priorities(), self.preemption()
        for number in range(len(self.names)):
            if not self.is_synced:
                priorities, preemption = self.priorities(), self.preemption()
            if not self.is_per_host and 255 in priorities:
                preemption = [["state BACKUP"]] * len(self.hosts)
            notifies, tracks = self.notifies(f"vip{number}"), self.tracks()
            for i, host in enumerate(self.hosts):
                files[host] += self.instance(number, i, [
                    f"priority {priorities[i]}", *preemption[i], *notifies,
                    *(self.tracks() if self.chance(20) else tracks)])
        return {host: "\n".join(lines) + "\n" for host, lines in files.items()}

    def events(self, count: int) -> list[Event]:
        """Failures and recoveries; a failure is often repeated on another host."""
        things = ["daemon", "eth0", "eth1", *self.arguments, *self.arguments, *self.arguments]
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
    return Setup(generator.hosts, generator.files(),
                 [f"10.77.0.{100 + i}" for i in range(len(generator.names))],
                 generator.arguments, generator.is_per_host, generator.events(event_count))
