# SPDX-License-Identifier: MIT
"""After an import, a host takes a VIP back no sooner than under keepalived, and not much later.
A brief fault or a crash loop moves the VIP no more often. Run by `scripts/test --long import`."""
import contextlib
import re
import shutil
import time

import pytest

from lab import cluster, daemon, network, parity, timing, watch

pytestmark = [pytest.mark.long, pytest.mark.root("switch users"),
              pytest.mark.skipif(not shutil.which("keepalived"),
                                 reason="keepalived is not installed")]

PRIORITIES = {"n1": 150, "n2": 100}
PATIENCE_SECONDS = 30
# Import assumes the longest skew and the worst phase of the adverts, and the daemon has to start.
LATER_SECONDS = 3.5
# This covers a move away and back, and the preempt_delay of a standby whose check has recovered.
SETTLE_SECONDS = 7
FILE = """global_defs {{
    script_user nobody
    {defaults}
}}
vrrp_script service {{
    script "{check} {fails}"
    interval {interval}
    weight {weight}
}}
vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    virtual_ipaddress {{
        {vip}
    }}
    {inside}
}}
"""
# The file in its argument makes every run fail, and the one that ends in .once a single run. While
# the one that ends in .loop exists, the service is up for as many milliseconds after each failure.
CHECK = """#!/bin/sh
! rm "$1.once" 2>/dev/null && [ ! -e "$1" ] || exit 1
up=$(cat "$1.loop" 2>/dev/null) || exit 0
now=$(date +%s%3N) started=$(cat "$1.started" 2>/dev/null)
[ $((now - ${started:-0})) -lt "$up" ] || { echo "$now" >"$1.started"; exit 1; }
"""
CRASH_LOOP_SECONDS = 30
TRACK = "track_script {\nservice\n}\n"
AH = "authentication {\nauth_type AH\nauth_pass secret\n}\n"


class Pair:
    """Two hosts that run one product. Only n1's instance has the lines of `preferred`."""

    def __init__(self, stack, product, inside="", preferred="", defaults="", weight=0, interval=1):
        self.directory = stack.enter_context(parity.scripts())
        check = self.directory / "check"
        check.write_text(CHECK)
        self.net = network.Network(len(PRIORITIES), client=False)
        stack.callback(self.net.close)
        self.daemons = {}
        for name, priority in PRIORITIES.items():
            self.net.hosts[name].ns.ip("link add eth1 up type veth peer name cable",
                                       "link set cable up")
            one = self.daemons[name] = product(self.net.hosts[name], self.directory / name)
            stack.callback(one.close)
            one.file.write_text(FILE.format(
                defaults=defaults, check=check, fails=self.flag(name), weight=weight,
                interval=interval, priority=priority, vip=cluster.VIP,
                inside=f"{inside}\n{preferred if name == 'n1' else ''}"))
            if product is daemon.Vipgossip:
                convert(one)

    def flag(self, name):
        return self.directory / f"{name}.fails"

    def set_cable(self, state):
        self.net.hosts["n1"].ns.ip(f"link set cable {state}")

    def start(self, name):
        one = self.daemons[name]
        one.start(*(("-n", name) if isinstance(one, daemon.Vipgossip) else ()))

    def holds(self, name):
        return f"{name} eth0" in parity.places(self.net, cluster.VIP)


def convert(one):
    done = parity.run_import(one.file)
    assert done.returncode in (0, 1), done.stderr
    own = f'key_file = "{one.key}"\ncontrol_socket = "{one.socket}"\nstate_dir = "{one.state}"'
    one.write_key(cluster.KEY_EXAMPLE)
    one.file.write_text(re.sub("^key_file = .*", own, done.stdout, flags=re.M))


def seconds_until(name, pairs, action):
    """Runs the action on each pair. Returns how long each took until that host had the VIP."""
    began, seconds = {}, {}
    for pair in pairs:
        began[pair] = time.monotonic()
        action(pair)
    while waiting := [pair for pair in pairs if pair not in seconds]:
        for pair in waiting:
            elapsed = time.monotonic() - began[pair]
            assert elapsed < PATIENCE_SECONDS, pair.daemons[name].log_text()
            if pair.holds(name):
                seconds[pair] = elapsed
        time.sleep(0.05)
    print(f"{name} after", ", ".join(f"{seconds[pair]:.2f} s" for pair in pairs))
    return [seconds[pair] for pair in pairs]


def assert_alike(old, new):
    timing.assert_below(old * 1000, new * 1000, "the host has returned sooner than keepalived")
    timing.assert_below(new * 1000, (old + LATER_SECONDS) * 1000)


@pytest.fixture
def stack():
    with contextlib.ExitStack() as ret:
        yield ret


def both(stack, **settings):
    return [Pair(stack, product, **settings) for product in (daemon.Keepalived, daemon.Vipgossip)]


@pytest.mark.parametrize("settings", (
    {"preferred": "state MASTER"},
    {"inside": "advert_int 0.2"},
    {"inside": "advert_int 0.5\nversion 3"},
    {"preferred": "down_timer_adverts 7"},
    {"inside": "advert_int 2", "preferred": "preempt_delay 3"},
    {"preferred": "strict_mode\ndown_timer_adverts 9"},
    {"defaults": "vrrp_down_timer_adverts 6"},
    {"inside": AH, "preferred": "state MASTER\npreempt_delay 4"},
), ids=("master", "v2", "v3", "adverts", "delay", "strict", "global", "ah"))
@timing.sensitive()
def test_a_host_that_starts_waits_as_under_keepalived(stack, settings):
    pairs = both(stack, **settings)
    seconds_until("n2", pairs, lambda pair: pair.start("n2"))
    assert_alike(*seconds_until("n1", pairs, lambda pair: pair.start("n1")))


@pytest.mark.parametrize("settings, rise_seconds", (
    ({"preferred": "state MASTER\npriority 255"}, 0),
    ({"preferred": "state MASTER", "weight": -60}, 0),
    ({"weight": -60}, 1),  # the file does not show that this host is preferred, so its rise is 2
), ids=("owner", "master", "backup"))
@timing.sensitive()
def test_a_host_whose_check_recovers_waits_as_under_keepalived(stack, settings, rise_seconds):
    pairs = both(stack, inside=TRACK, **settings)
    seconds_until("n1", pairs, lambda pair: [pair.start(name) for name in PRIORITIES])
    seconds_until("n2", pairs, lambda pair: pair.flag("n1").touch())
    old, new = seconds_until("n1", pairs, lambda pair: pair.flag("n1").unlink())
    assert_alike(old - 1, new - rise_seconds)  # the two checks run up to a second apart


@timing.sensitive()
def test_nopreempt_counts_in_strict_mode_despite_state_master(stack):
    pairs = both(stack, preferred="state MASTER\nstrict_mode\nnopreempt")
    seconds_until("n2", pairs, lambda pair: pair.start("n2"))
    for pair in pairs:
        pair.start("n1")
    time.sleep(4 + LATER_SECONDS)
    assert [parity.places(pair.net, cluster.VIP) for pair in pairs] == [{"n2 eth0"}] * 2


@timing.sensitive()
def test_the_wait_delays_neither_a_cold_start_nor_a_failover_by_weight(stack):
    pair = Pair(stack, daemon.Vipgossip, TRACK + "preempt_delay 600", weight=-60)
    seconds_until("n1", [pair], lambda pair: [pair.start(name) for name in PRIORITIES])
    seconds_until("n2", [pair], lambda pair: pair.flag("n1").touch())


def fail_once(pair):
    once = pair.directory / "n1.fails.once"
    once.touch()
    timing.wait(lambda: not once.exists(), 5, lambda: time.sleep(0.05), lambda: "no check has run")


def flap_link(pair):
    pair.set_cable("down")
    time.sleep(1.5)
    pair.set_cable("up")


def fail_everywhere(pair):
    """The holder fails first. The fault ends just after a run there, so the standby is the first to
    notice that."""
    pair.flag("n1").touch()
    time.sleep(1)
    pair.flag("n2").touch()
    time.sleep(4)
    fail_once(pair)
    time.sleep(0.1)
    for name in PRIORITIES:
        pair.flag(name).unlink()


def count_moves(pair, fault):
    """Returns how often the VIP arrived on a host during two such faults."""
    with contextlib.closing(watch.Watch(pair.net)) as seen:
        for _ in range(2):
            time.sleep(SETTLE_SECONDS)
            fault(pair)
        time.sleep(SETTLE_SECONDS)
        return sum(map(len, seen.intervals(cluster.VIP).values())) - 1


def break_script(pair):
    pair.flag("n1").touch()


@pytest.mark.parametrize("settings, brief, lasting", (
    ({"inside": TRACK, "interval": 2}, fail_once, break_script),
    ({"inside": "track_interface {\neth1 weight -60\n}"}, flap_link,
     lambda pair: pair.set_cable("down")),
    ({"inside": TRACK, "preferred": "state MASTER"}, fail_everywhere, break_script),
), ids=("once", "link", "everywhere"))
@timing.sensitive(stall_ms=500)
def test_a_brief_fault_moves_the_vip_no_more_often_than_under_keepalived(stack, settings, brief,
                                                                         lasting):
    pairs = both(stack, weight=60, **settings)
    seconds_until("n1", pairs, lambda pair: [pair.start(name) for name in PRIORITIES])
    assert [count_moves(pair, brief) for pair in pairs] == [0, 0]
    old, new = seconds_until("n2", pairs, lasting)
    # The two products run the check up to an interval apart.
    timing.assert_below(new * 1000, (old + settings.get("interval", 1)) * 1000)


def begin_crash_loop(pair, interval):
    """Every second run fails, but a rerun just after a success passes too."""
    (pair.directory / "n1.fails.loop").write_text(str(interval * 1500))
    pair.flag("n1").unlink()


@pytest.mark.parametrize("interval", (1, 2))
@timing.sensitive(stall_ms=500)
def test_a_host_in_a_crash_loop_does_not_get_the_vip_back(stack, interval):
    """Its service has failed for long enough to move the VIP, and then dies after each start."""
    pairs = both(stack, inside=TRACK, preferred="state MASTER", weight=60, interval=interval)
    seconds_until("n1", pairs, lambda pair: [pair.start(name) for name in PRIORITIES])
    seconds_until("n2", pairs, break_script)
    watches = [stack.enter_context(contextlib.closing(watch.Watch(pair.net))) for pair in pairs]
    for pair in pairs:
        begin_crash_loop(pair, interval)
    time.sleep(CRASH_LOOP_SECONDS)
    assert [sum(map(len, seen.intervals(cluster.VIP).values())) - 1 for seen in watches] == [0, 0]
    old, new = seconds_until("n1", pairs, lambda pair: (pair.directory / "n1.fails.loop").unlink())
    timing.assert_below(new * 1000, (old + 2 * interval + LATER_SECONDS) * 1000)
