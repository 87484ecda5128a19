# SPDX-License-Identifier: MIT
"""After an import, a host takes a VIP back no sooner than under keepalived, and not much later.
Run by `scripts/test --long import`."""
import contextlib
import re
import shutil
import time

import pytest

from lab import cluster, daemon, network, parity, timing

pytestmark = [pytest.mark.long, pytest.mark.root("switch users"),
              pytest.mark.skipif(not shutil.which("keepalived"),
                                 reason="keepalived is not installed")]

PRIORITIES = {"n1": 150, "n2": 100}
PATIENCE_SECONDS = 30
# Import assumes the longest skew and the worst phase of the adverts, and the daemon has to start.
LATER_SECONDS = 3.5
FILE = """global_defs {{
    script_user nobody
    {defaults}
}}
vrrp_script service {{
    script "/usr/bin/test ! -e {fails}"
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
TRACK = "track_script {\nservice\n}\n"
AH = "authentication {\nauth_type AH\nauth_pass secret\n}\n"


class Pair:
    """Two hosts that run one product. Only n1's instance has the lines of `preferred`."""

    def __init__(self, stack, product, inside="", preferred="", defaults="", weight=0):
        self.directory = stack.enter_context(parity.scripts())
        self.net = network.Network(len(PRIORITIES), client=False)
        stack.callback(self.net.close)
        self.daemons = {}
        for name, priority in PRIORITIES.items():
            one = self.daemons[name] = product(self.net.hosts[name], self.directory / name)
            stack.callback(one.close)
            one.file.write_text(FILE.format(
                defaults=defaults, fails=self.flag(name), weight=weight, priority=priority,
                vip=cluster.VIP, inside=f"{inside}\n{preferred if name == 'n1' else ''}"))
            if product is daemon.Vipgossip:
                convert(one)

    def flag(self, name):
        return self.directory / f"{name}.fails"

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


@pytest.mark.parametrize("settings", ({"preferred": "state MASTER\npriority 255"}, {"weight": -60}),
                         ids=("owner", "weight"))
@timing.sensitive()
def test_a_host_whose_check_recovers_waits_as_under_keepalived(stack, settings):
    pairs = both(stack, inside=TRACK, **settings)
    seconds_until("n1", pairs, lambda pair: [pair.start(name) for name in PRIORITIES])
    seconds_until("n2", pairs, lambda pair: pair.flag("n1").touch())
    old, new = seconds_until("n1", pairs, lambda pair: pair.flag("n1").unlink())
    assert_alike(old - 1, new)  # the two checks run up to a second apart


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
