# SPDX-License-Identifier: MIT
"""A notify script gets the same calls from keepalived, after an import, and by KEEPALIVED_NOTIFY.
The three pairs run side by side, each in a network of its own."""
import contextlib
import re
import shutil
import time

import pytest

from lab import cluster, container, daemon, network, parity, timing

pytestmark = [pytest.mark.root("switch users"),
              pytest.mark.skipif(not shutil.which("keepalived"),
                                 reason="keepalived is not installed")]

PRIORITIES = {"n1": 200, "n2": 100}
LATE_SECONDS = 2
FILE = """global_defs {{
    script_user nobody
}}
vrrp_script service {{
    script "{base}.check"
    interval 1
    rise 1
    fall 1
}}
vrrp_instance VI_1 {{
    state {state}
    interface eth0
    virtual_router_id 51
    priority {priority}
    virtual_ipaddress {{
        {vip}
    }}
    track_script {{
        service
    }}
    track_interface {{
        eth1
    }}
    notify "{base}.notify"
}}
"""


class Pair:
    """Two hosts, each with a check script, a notify script and a tracked interface."""

    def __init__(self, stack, directory):
        self.directory = directory / type(self).__name__
        self.directory.mkdir()
        self.directory.chmod(0o755)
        self.net = network.Network(len(PRIORITIES), client=False)
        stack.callback(self.net.close)
        self.daemons = {}
        for name in PRIORITIES:
            self.net.hosts[name].ns.ip("link add eth1 up type veth peer name cable",
                                       "link set cable up")
            for kind, text, mode in (
                    ("check", f"#!/bin/sh\ntest ! -e {self.file(name, 'fails')}\n", 0o755),
                    ("notify", f'#!/bin/sh\necho "$*" >>{self.file(name, "calls")}\n', 0o755),
                    ("calls", "", 0o666), ("conf", self.keepalived_conf(name), 0o644)):
                self.file(name, kind).write_text(text)
                self.file(name, kind).chmod(mode)
            self.daemons[name] = self.install(name)
            stack.callback(self.daemons[name].close)

    def file(self, name, kind):
        return self.directory / f"{name}.{kind}"

    def keepalived_conf(self, name):
        return FILE.format(base=self.directory / name, priority=PRIORITIES[name], vip=cluster.VIP,
                           state="MASTER" if name == "n1" else "BACKUP")

    def start(self, name):
        self.daemons[name].start()

    def calls(self):
        return {name: self.file(name, "calls").read_text().splitlines() for name in PRIORITIES}

    def logs(self):
        return "".join(f"--- {name}\n{one.log_text()}" for name, one in self.daemons.items())


class Keepalived(Pair):
    def install(self, name):
        one = daemon.Keepalived(self.net.hosts[name], self.directory / name)
        one.file.write_text(self.keepalived_conf(name))
        return one


class Imported(Pair):
    def install(self, name):
        one = daemon.Vipgossip(self.net.hosts[name], self.directory / name)
        done = parity.run_import(self.file(name, "conf"))
        assert done.returncode == 0, done.stderr
        own = f'key_file = "{one.key}"\ncontrol_socket = "{one.socket}"\nstate_dir = "{one.state}"'
        one.write_key(cluster.KEY_EXAMPLE)
        one.file.write_text(re.sub("^key_file = .*", own, done.stdout, flags=re.M))
        return one

    def start(self, name):
        self.daemons[name].start("-n", name)


class Variables(Pair):
    """Preempts, like the keepalived.conf of the other pairs."""

    def install(self, name):
        return container.Container(self.net.hosts[name], self.directory / name, {
            "KEEPALIVED_VIRTUAL_IPS": cluster.VIP, "KEEPALIVED_PRIORITY": str(PRIORITIES[name]),
            "KEEPALIVED_NOTIFY": f'notify "{self.file(name, "notify")}"',
            "KEEPALIVED_CHECK_COMMAND": str(self.file(name, "check")),
            "KEEPALIVED_CHECK_INTERVAL": "1", "KEEPALIVED_CHECK_RISE": "1",
            "KEEPALIVED_CHECK_FALL": "1", "KEEPALIVED_TRACK_INTERFACE_1": "eth1",
            "VIPGOSSIP_KEY": cluster.KEY_EXAMPLE, "VIPGOSSIP_NODE": name,
            "VIPGOSSIP_PREEMPT": "yes"})


class Story:
    def __init__(self, pairs):
        self.pairs = pairs
        self.expected = {pair: {name: [] for name in PRIORITIES} for pair in pairs}

    def do(self, action):
        for pair in self.pairs:
            action(pair)

    def step(self, action, exceptions=None, **states):
        """Runs the action on each pair, whose hosts must then report these states and no others.
        `exceptions` has the states for a class of pair that is documented to differ."""
        self.do(action)
        for pair in self.pairs:
            for name, words in (exceptions or {}).get(type(pair), states).items():
                self.expected[pair][name] += [f"INSTANCE VI_1 {state} {PRIORITIES[name]}"
                                              for state in words.split()]
        if not states:
            time.sleep(parity.SETTLE_SECONDS)
        deadline = time.monotonic() + parity.PATIENCE_SECONDS
        for pair in self.pairs:
            while (calls := pair.calls()) != self.expected[pair] and time.monotonic() < deadline:
                time.sleep(0.05)
            assert calls == self.expected[pair], f"{type(pair).__name__}\n{pair.logs()}"


@pytest.fixture
def story():
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(parity.scripts())
        yield Story([kind(stack, directory) for kind in (Keepalived, Imported, Variables)])


def start_pair(story):
    story.step(lambda pair: pair.start("n1"), n1="BACKUP MASTER")
    story.step(lambda pair: pair.start("n2"), n2="BACKUP")


def test_a_backup_whose_network_is_late_never_becomes_master(story):
    story.step(lambda pair: pair.start("n1"), n1="BACKUP MASTER")
    story.do(lambda pair: pair.net.isolate("n2"))
    story.do(lambda pair: pair.start("n2"))
    time.sleep(LATE_SECONDS)
    story.step(lambda pair: pair.net.heal(), n2="BACKUP")
    story.step(lambda pair: None)


def test_a_failed_check_and_a_lost_link_are_faults_and_their_end_a_preemption(story):
    start_pair(story)
    for fail, recover in (
            (lambda pair: pair.file("n1", "fails").touch(),
             lambda pair: pair.file("n1", "fails").unlink()),
            (lambda pair: pair.net.hosts["n1"].ns.ip("link set cable down"),
             lambda pair: pair.net.hosts["n1"].ns.ip("link set cable up")),
            (lambda pair: pair.net.switch.ip("link set n1 down"),
             lambda pair: pair.net.switch.ip("link set n1 up"))):
        story.step(fail, n1="FAULT", n2="MASTER")
        story.step(recover, n1="BACKUP MASTER", n2="BACKUP")
    story.step(lambda pair: pair.file("n2", "fails").touch(), n2="FAULT")
    story.step(lambda pair: pair.file("n1", "fails").touch(), {Variables: {}}, n1="FAULT")
    story.step(lambda pair: None)


def seconds_until_master(pair):
    pair.file("n1", "calls").write_text("")
    started = time.monotonic()
    Story([pair]).step(lambda pair: pair.start("n1"), n1="BACKUP MASTER")
    return time.monotonic() - started


@timing.sensitive()
def test_an_address_that_a_crash_has_left_behind_delays_no_call():
    """The scripts wait 1.5 s for a keepalived that stops, but not for the daemon's own leftover."""
    with contextlib.ExitStack() as stack:
        pair = Imported(stack, stack.enter_context(parity.scripts()))
        one = pair.daemons["n1"]
        one.file.write_text(re.sub("^ *(pause_tolerance|preempt_delay) .*", "",
                                   one.file.read_text(), flags=re.M))
        seconds_until_master(pair)
        one.stop()
        after_a_stop = seconds_until_master(pair)
        one.kill()
        assert parity.places(pair.net, cluster.VIP) == {"n1 eth0"}
        after_a_crash = seconds_until_master(pair)
        print(f"MASTER: {after_a_stop:.2f} s after a stop, {after_a_crash:.2f} s after a crash")
        assert after_a_crash < after_a_stop + 0.75


def test_a_reload_calls_nothing_and_a_stop_calls_stop(story):
    start_pair(story)
    story.step(lambda pair: [one.reload() for one in pair.daemons.values()])
    story.step(lambda pair: pair.daemons["n1"].stop(), n1="STOP", n2="MASTER")
    story.step(lambda pair: pair.start("n1"), n1="BACKUP MASTER", n2="BACKUP")
    story.step(lambda pair: pair.daemons["n2"].stop(), n2="STOP")
    story.step(lambda pair: None)
