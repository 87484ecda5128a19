# SPDX-License-Identifier: MIT
"""Runs one setup twice, side by side: under keepalived, and converted under vipgossip."""
import contextlib
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
from typing import Iterator

from lab import cluster, daemon, network, paths, setups, watch

# All hosts share the file system, so a script tells its host by a sysctl of the namespace.
# The shell reads only its first digit.
WHO = "read -r tag </proc/sys/net/ipv4/conf/lo/tag\n"
CHECK = ('read -r wanted <"${0%/*}/$1.argument"\n'
         '[ $# = 2 ] && [ "$2" = "$wanted" ] && [ ! -e "${0%/*}/$1.fails.$tag" ]\n')
NOTIFY = 'IFS=\'\t\'\nprintf \'%s\\n\' "$*" >>"${0%/*}/calls.$tag"\n'
# Two results of a script, and VRRP's master down interval, fit into this.
SETTLE_SECONDS = 4.5
PATIENCE_SECONDS = 15

Calls = dict[str, list[tuple[str, ...]]]


def convert(*files: pathlib.Path) -> str:
    done = subprocess.run([paths.TOOL, "import", *files], capture_output=True, text=True,
                          timeout=30, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


class Side:
    """The hosts of one product, in a network of their own."""

    def __init__(self, stack: contextlib.ExitStack, setup: setups.Setup, directory: pathlib.Path,
                 first_tag: int) -> None:
        self.setup = setup
        self.directory = directory
        self.net = network.Network(len(setup.hosts), client=False)
        stack.callback(self.net.close)
        self.tags = {host: first_tag + i for i, host in enumerate(setup.hosts)}
        self.daemons: dict[str, daemon.Daemon] = {}
        self.seen = dict.fromkeys(setup.hosts, 0)
        for name, host in self.net.hosts.items():
            host.ns.sysctl(net__ipv4__conf__lo__tag=self.tags[name])
            host.ns.ip("link add eth1 type veth peer name cable", "link set eth1 up",
                       "link set cable up")
        self.watch = watch.Watch(self.net)
        stack.callback(self.watch.close)
        stack.callback(lambda: [one.close() for one in self.daemons.values()])

    def verify_scripts(self) -> None:
        """Two sides whose scripts never fail and never log would agree too."""
        argument = self.setup.arguments["script0"]
        for name, host in self.net.hosts.items():
            for fails in (True, False):
                self.apply(setups.Event(name, "script0"), fails)
                command = host.ns.command(f"{self.directory}/check", "script0", argument)
                assert subprocess.run(command, check=False).returncode == int(fails)
            host.ns.run(f"{self.directory}/notify", "a", "b c")
            assert self.lines(name) == ["a\tb c"]
            (self.directory / f"calls.{self.tags[name]}").unlink()

    def start(self, host: str) -> None:
        one = self.daemons[host]
        one.start(*(("-n", host) if isinstance(one, daemon.Vipgossip) else ()))

    def apply(self, event: setups.Event, fails: bool) -> None:
        state = "down" if fails else "up"
        if event.thing == "daemon":
            if fails:
                self.daemons[event.host].process.terminate()
            else:
                self.daemons[event.host].wait_exit()
                self.start(event.host)
        elif event.thing == "eth0":
            self.net.switch.ip(f"link set {event.host} {state}")
        elif event.thing == "eth1":
            self.net.hosts[event.host].ns.ip(f"link set cable {state}")
        else:
            flag = self.directory / f"{event.thing}.fails.{self.tags[event.host]}"
            if fails:
                flag.touch()
            else:
                flag.unlink()

    def lines(self, host: str) -> list[str]:
        log = self.directory / f"calls.{self.tags[host]}"
        return log.read_text().splitlines() if log.exists() else []

    def calls(self, starting: str) -> Calls:
        """Returns the calls of this step, in their order, by host and section. They omit two
        documented differences of the host that is `starting`: its priority, which keepalived
        reports before its scripts have run, and at priority 255 BACKUP and the calls of a sync
        group, which it may skip."""
        calls: Calls = {}
        for host in self.setup.hosts:
            for line in self.lines(host)[self.seen[host]:]:
                label, *words = line.split("\t")
                if host == starting and label.endswith("-any"):
                    words.pop()
                if (host == starting and "priority 255" in self.setup.files[host]
                        and {"backup", "BACKUP", "group", "group-any"} & {label, *words}):
                    continue
                calls.setdefault(f"{host} {label}", []).append(tuple(words))
        return calls

    def observe(self, starting: str) -> tuple[dict[str, set[str]], Calls]:
        return ({address: self.watch.holders(address) for address in self.setup.addresses},
                self.calls(starting))

    def end_step(self) -> None:
        self.seen = {host: len(self.lines(host)) for host in self.setup.hosts}

    def logs(self) -> str:
        return "".join(f"--- {host}\n{one.log_text()[-2500:]}"
                       for host, one in self.daemons.items())


def install_keepalived(side: Side) -> None:
    for name, host in side.net.hosts.items():
        one = side.daemons[name] = daemon.Keepalived(host, side.directory / f"keepalived-{name}")
        (one.directory / "keepalived.conf").write_text(side.setup.files[name])


def install_vipgossip(side: Side) -> None:
    files = {name: side.directory / f"{name}.conf" for name in side.setup.hosts}
    key = cluster.keygen()
    for name, file in files.items():
        file.write_text(side.setup.files[name])
    for name, host in side.net.hosts.items():
        one = side.daemons[name] = daemon.Vipgossip(host, side.directory / name)
        text = convert(files[name]) if side.setup.is_per_host else convert(*files.values())
        own = f'key_file = "{one.key}"\ncontrol_socket = "{one.socket}"\nstate_dir = "{one.state}"'
        one.write_key(key)
        one.file.write_text(re.sub("^key_file = .*", own, text, flags=re.M))


@contextlib.contextmanager
def scripts() -> Iterator[pathlib.Path]:
    """Yields a directory with the scripts, in which any user can log."""
    directory = pathlib.Path(tempfile.mkdtemp(prefix="vg-parity-"))
    try:
        directory.chmod(0o777)
        for name, text in (("check", CHECK), ("notify", NOTIFY)):
            (directory / name).write_text(f"#!/bin/sh\n{WHO}{text}")
            (directory / name).chmod(0o755)
        yield directory
    finally:
        shutil.rmtree(directory, ignore_errors=True)


def compare_step(old: Side, new: Side, starting: str, story: str) -> None:
    time.sleep(SETTLE_SECONDS)
    deadline = time.monotonic() + PATIENCE_SECONDS
    while (expected := old.observe(starting)) != (actual := new.observe(starting)):
        assert time.monotonic() < deadline, (
            f"{story}\nkeepalived: {expected}\nvipgossip:  {actual}\n"
            + "".join(old.setup.files.values()) + old.logs() + new.logs())
        time.sleep(0.2)
    old.end_step()
    new.end_step()


def compare(seed: int, event_count: int) -> None:
    """Asserts that after each event both have the same holders and made the same calls."""
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(scripts())
        setup = setups.generate(seed, directory, event_count)
        for name, argument in setup.arguments.items():
            (directory / f"{name}.argument").write_text(f"{argument}\n")
        old, new = Side(stack, setup, directory, 1), Side(stack, setup, directory, 5)
        old.verify_scripts()
        new.verify_scripts()
        install_keepalived(old)
        install_vipgossip(new)
        events = [setups.Event(host, "daemon") for host in setup.hosts]
        failed = set(events)
        story = f"seed {seed}:"
        for event in events + setup.events:
            failed ^= {event}
            starts = event.thing == "daemon" and event not in failed
            for side in (old, new):
                if starts and side.daemons[event.host].process is None:
                    side.start(event.host)
                else:
                    side.apply(event, event in failed)
            story += f" {event.host} {event.thing} {'down' if event in failed else 'up'},"
            compare_step(old, new, event.host if starts else "", story)
