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

from lab import audit, cluster, daemon, frames, network, paths, safety, setups, watch

# All hosts share the file system, so a script tells its host by a sysctl of the namespace.
# The shell reads only its first digit.
WHO = "read -r tag </proc/sys/net/ipv4/conf/lo/tag\n"
CHECK = ('read -r wanted <"${0%/*}/$1.argument"\n'
         '[ $# = 2 ] && [ "$2" = "$wanted" ] && [ ! -e "${0%/*}/$1.fails.$tag" ]\n')
NOTIFY = 'IFS=\'\t\'\nprintf \'%s\\n\' "$*" >>"${0%/*}/calls.$tag"\n'
# Two results of a script, and VRRP's master down interval, fit into this.
SETTLE_SECONDS = 4.5
PATIENCE_SECONDS = 15
# Without heartbeats, a failed holder yields only when it sees its successor on the link.
YIELD_MS = 50

Calls = dict[str, list[tuple[str, ...]]]


def run_import(*files: pathlib.Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([paths.TOOL, "import", *files], capture_output=True, text=True,
                          timeout=30, check=False)


def run_import_on(host: network.Host, file: pathlib.Path) -> subprocess.CompletedProcess[str]:
    """Imports the file as that host's /etc/keepalived/keepalived.conf."""
    # Without keepalived there is no /etc/keepalived to mount on, so all of /etc is replaced.
    script = """users=$(cat /etc/passwd) groups=$(cat /etc/group)
        mount -t tmpfs -o mode=755 none /etc
        echo "$users" >/etc/passwd
        echo "$groups" >/etc/group
        mkdir /etc/keepalived
        cp "$1" /etc/keepalived/keepalived.conf
        "$0" import"""
    # Import must not find the keepalived of another test.
    alone = ("unshare", "--pid", "--fork", "--mount-proc")
    return subprocess.run(
        host.ns.command(*alone, "sh", "-ec", script, paths.TOOL, file),
        capture_output=True, text=True, timeout=30, check=False)


def add_second_switch(net: network.Network) -> None:
    """Gives each host an eth2, in 10.66.0.0/16 and fd66::/64."""
    net.switch.ip("link add br2 type bridge mcast_snooping 0 forward_delay 0", "link set br2 up")
    for name, host in net.hosts.items():
        number = host.v4.rpartition(".")[2]
        net.switch.ip(f"link add {name}-eth2 type veth peer name eth2 netns {host.ns.name}",
                      f"link set {name}-eth2 master br2 up")
        host.ns.ip("link set eth2 up", f"addr add 10.66.0.{number}/16 dev eth2",
                   f"addr add fd66::{number}/64 dev eth2 nodad")


def places(net: network.Network, address: str) -> set[str]:
    """Returns "HOST INTERFACE" for each interface that has the address."""
    return {f"{name} {link['ifname']}" for name, host in net.hosts.items()
            for link in host.ns.json("addr", "show")
            if any(one.get("local") == address for one in link["addr_info"])}


class Side:
    """The hosts of one product, in a network of their own."""

    def __init__(self, stack: contextlib.ExitStack, setup: setups.Setup, directory: pathlib.Path,
                 first_tag: int) -> None:
        self.setup = setup
        self.directory = directory
        self.net = network.Network(len(setup.hosts), client=setup.layout == "vmac")
        stack.callback(self.net.close)
        self.tags = {host: first_tag + i for i, host in enumerate(setup.hosts)}
        self.daemons: dict[str, daemon.Daemon] = {}
        self.seen = dict.fromkeys(setup.hosts, 0)
        self.hosts = {name: self.net.hosts[name] for name in setup.hosts}
        self.lay_out()
        for name, host in self.hosts.items():
            host.ns.sysctl(net__ipv4__conf__lo__tag=self.tags[name])
            host.ns.ip("link add eth1 type veth peer name cable", "link set eth1 up",
                       "link set cable up")
        self.watch = watch.Watch(self.net)
        # The audit knows nothing of YIELD_MS, and takes fe80::1 on two links for one address.
        if setup.layout in ("private", "link-local"):
            audit.release(self.watch.overlaps)
        stack.callback(lambda: [one.close() for one in self.daemons.values()])
        stack.callback(self.watch.close)

    def lay_out(self) -> None:
        if self.setup.layout in ("private", "unaddressed", "link-local"):
            add_second_switch(self.net)
        if self.setup.layout == "private":
            self.net.rules += [f'iifname "{name}" meta l4proto udp drop' for name in self.hosts]
            self.net.apply()
        if self.setup.layout == "unaddressed":
            for host in self.hosts.values():
                host.ns.ip("addr flush dev eth0 scope global")
                # As systemd sets it. Otherwise keepalived's second VIP goes with its first.
                host.ns.sysctl(net__ipv4__conf__all__promote_secondaries=1)

    def verify_scripts(self) -> None:
        """Two sides whose scripts never fail and never log would agree too."""
        argument = self.setup.arguments["script0"]
        for name, host in self.hosts.items():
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
        elif event.thing == "eth2":
            self.net.switch.ip(f"link set {event.host}-eth2 {state}")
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

    def sources(self) -> set[str]:
        """Returns the address that each host with the virtual route sends from."""
        return {f"{name} {host.ns.json('route', 'get', setups.ROUTED)[0].get('prefsrc')}"
                for name, host in self.hosts.items()
                if host.ns.json("route", "show", setups.ROUTED)}

    def virtual_macs(self) -> set[str]:
        """Returns the addresses for which a client learns a virtual MAC address, each with it."""
        client = self.net.hosts[network.CLIENT].ns
        self.net.flush_neighbours()
        for address in self.setup.addresses:
            frames.ping(client, address)
        macs = {address: frames.cached_mac(client, address) for address in self.setup.addresses}
        return {f"{address} {mac}" for address, mac in macs.items() if str(mac)[:8] == "00:00:5e"}

    def observe(self, starting: str) -> tuple[dict[str, set[str]], Calls]:
        seen = {address: self.watch.holders(address) for address in self.setup.addresses}
        if self.setup.layout in ("link-local", "loopback"):  # the watch leaves lo out
            seen = {address: places(self.net, address) for address in self.setup.addresses}
        elif self.setup.layout == "source":
            seen["sources"] = self.sources()
        elif self.setup.layout == "vmac":
            seen["virtual MACs"] = self.virtual_macs()
        return seen, self.calls(starting)

    def end_step(self) -> None:
        self.seen = {host: len(self.lines(host)) for host in self.setup.hosts}

    def logs(self) -> str:
        return "".join(f"--- {host}\n{one.log_text()[-2500:]}"
                       for host, one in self.daemons.items())


def install_keepalived(side: Side) -> None:
    for name, host in side.hosts.items():
        one = side.daemons[name] = daemon.Keepalived(host, side.directory / f"keepalived-{name}")
        (one.directory / "keepalived.conf").write_text(side.setup.files[name])


def convert(side: Side, host: str) -> subprocess.CompletedProcess[str]:
    files = {name: side.directory / f"{name}.conf" for name in side.setup.hosts}
    for name, file in files.items():
        file.write_text(side.setup.files[name])
    if not side.setup.is_per_host:
        return run_import(*files.values())
    if side.setup.layout:
        return run_import_on(side.hosts[host], files[host])
    return run_import(files[host])


def install_vipgossip(side: Side) -> None:
    key = cluster.keygen()
    for name, host in side.hosts.items():
        one = side.daemons[name] = daemon.Vipgossip(host, side.directory / name)
        done = convert(side, name)
        # One file does not show whether the other hosts have fe80::1 on the same links.
        asks = side.setup.layout == "link-local" and "on several interfaces" in done.stderr
        assert done.returncode == int(asks), done.stderr
        own = f'key_file = "{one.key}"\ncontrol_socket = "{one.socket}"\nstate_dir = "{one.state}"'
        one.write_key(key)
        one.file.write_text(re.sub("^key_file = .*", own, done.stdout, flags=re.M))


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


def verify_report(side: Side) -> None:
    """A script that stops keepalived cannot be converted, and is never run here."""
    (side.directory / "stop").write_text(f"#!/bin/sh\npidof nginx || {side.setup.stop}\n")
    (side.directory / "stop").chmod(0o755)
    done = convert(side, "n1")
    assert done.returncode == 1 and "looks for keepalived" in done.stderr, done.stderr


def verify_no_mismatch(side: Side) -> None:
    """keepalived has no objection to hosts with different instances."""
    for one in side.daemons.values():
        assert isinstance(one, daemon.Vipgossip)
        assert {node["config"] for node in one.status()["nodes"]} == {"same"}, one.tool("status")


def verify_holders_yield(side: Side) -> None:
    for overlap in side.watch.overlaps():
        length_ms = ((overlap.end_ns or time.monotonic_ns()) - overlap.start_ns) / watch.NS_PER_MS
        safety.require(length_ms <= YIELD_MS, f"{overlap}\n{side.logs()}")


def compare(seed: int, event_count: int) -> None:
    """Asserts that after each event both have the same holders and made the same calls."""
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(scripts())
        setup = setups.generate(seed, directory, event_count)
        for name, argument in setup.arguments.items():
            (directory / f"{name}.argument").write_text(f"{argument}\n")
        old, new = Side(stack, setup, directory, 1), Side(stack, setup, directory, 5)
        if setup.layout == "stops":
            verify_report(new)
            return
        old.verify_scripts()
        new.verify_scripts()
        install_keepalived(old)
        install_vipgossip(new)
        events = [setups.Event(host, "daemon") for host in setup.hosts]
        failed = set(events)
        story = f"seed {seed} {setup.layout}:"
        for step, event in enumerate(events + setup.events):
            if step == len(events):
                verify_no_mismatch(new)
            failed ^= {event}
            starts = event.thing == "daemon" and event not in failed
            for side in (old, new):
                if starts and side.daemons[event.host].process is None:
                    side.start(event.host)
                else:
                    side.apply(event, event in failed)
            story += f" {event.host} {event.thing} {'down' if event in failed else 'up'},"
            compare_step(old, new, event.host if starts else "", story)
        if setup.layout == "private":
            verify_holders_yield(new)
