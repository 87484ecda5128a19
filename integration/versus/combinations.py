# SPDX-License-Identifier: MIT
"""Situations in which several features meet. Each runs beside keepalived and the previous
release, unless a comment says why one of them is no baseline."""
import functools

from versus import model
from versus.model import BACKEND, KEEPALIVED, PREVIOUS, Step
from versus.situations import (
    APP, GATEWAY, KEEPS, N1_IS_SHUT_DOWN, PORT_BLOCKS, POWER_CUT, QUORUM, RECOVERY,
    SWITCHOVER, behind_blocked_port)
from versus.steps import (
    add_backend, after_check, boot, break_service, carrier, delay_checks, downgrade, drain, edit,
    end_container, fix_service, forget_arp, forwarding, freeze, from_now, ip, kill, power_off,
    reload, signal_container, start, start_container, stop, take, undrain, wait)

Situation = functools.partial(model.Situation, baselines=(KEEPALIVED, PREVIOUS),
                              needs_previous=True)

# What keepalived tolerates with its default timers.
TOLERANT = {"pause_tolerance": "2600ms"}
# No host of the testbed has this address.
DEAD_WEBHOOK = {"webhook": "http://10.77.0.250/topic"}


def snapshot(name: str, *meanwhile: Step) -> list[Step]:
    """Returns a pause of the host for 2 s. The other steps follow 0.5 s into it."""
    return [forwarding(name, False), freeze(name, 2), wait(0.5), *meanwhile, wait(1.5),
            forwarding(name, True)]


def spread_among(names: str) -> list[Step]:
    """Reloads the nodes with equal priorities and `spread`, and then with five more VIPs."""
    equal = {"spread": True, "node": {name: {"priority": 100} for name in names.split()}}
    more = {"vip": {f"more{i}": {"address": f"10.77.0.{110 + i}"} for i in range(5)}}
    return [one for settings in (equal, {**equal, **more}) for name in names.split()
            for one in (edit(name, **settings), reload(name), wait(0.7))]


# Clients wait for a paused holder. Between two releases, only the phase of TCP's backoff differs.
Tolerated = functools.partial(Situation, settings=TOLERANT, baselines=(KEEPALIVED,))

PAUSES = [
    Tolerated("pause-with-virtual-mac", "The holder of a VIP with a virtual MAC is paused.",
              [*snapshot("n1"), wait(5)], "n1", virtual_mac=True),
    Tolerated("pause-with-service", "The holder is paused. A service follows its IPv6 VIP.",
              [*snapshot("n1"), wait(5)], "n1", follows=True, address="fd77::100"),
    Tolerated("pause-with-second-path", "Heartbeats have two paths. The holder is paused twice.",
              [*snapshot("n1"), wait(1), *snapshot("n1"), wait(5)], "n1", second_path=True,
              setup=[GATEWAY]),
    Tolerated("pause-with-spread", "With spread, each node is paused in turn.",
              [*spread_among("n1 n2"), *snapshot("n2"), wait(2), *snapshot("n1"), wait(5)], "n1"),
    Tolerated("service-fails-in-pause", "The holder's service does not survive a pause.",
              [after_check("n1"), *snapshot("n1", break_service("n1")), RECOVERY], "n2",
              check_weight=0),
    Tolerated("pause-beside-previous",
              "The standby runs the previous release. The holder is paused, then drained.",
              [*snapshot("n1"), wait(3), *SWITCHOVER], "n2", setup=[downgrade("n2")]),
    # A node that starts cannot know of the paused holder. Only the recovery is judged.
    Tolerated("standby-restarts-in-pause", "The standby restarts while the holder is paused.",
              [*snapshot("n1", stop("n2"), start("n2")), wait(6), forget_arp(), wait(3)], "n1",
              baselines=()),
    Situation("drain-beside-paused-standby", "The holder is drained while the next node is paused.",
              [*snapshot("n2", drain("n1")), RECOVERY], "n2", nodes=3,
              settings={**TOLERANT, **KEEPS}),
    Situation("stop-beside-paused-standby", "The holder stops while its only standby is paused.",
              [*snapshot("n2", stop("n1")), RECOVERY], "n2", settings=TOLERANT),
    Situation("tolerance-is-removed", "A reload removes pause_tolerance. Then the holder dies.",
              [edit("n1", pause_tolerance=None), reload("n1"), wait(1), *POWER_CUT], "n2",
              settings=TOLERANT),
    Situation("tolerant-daemon-is-killed", "With pause_tolerance, a killed daemon restarts in 1 s.",
              [kill("n1"), wait(1), start("n1"), wait(9)], "n1", settings=TOLERANT),
]

TwoPaths = functools.partial(Situation, second_path=True, setup=[GATEWAY])

BLOCKED_PORTS = [
    TwoPaths("port-blocks-with-virtual-mac", "The port of a holder with a virtual MAC blocks.",
             PORT_BLOCKS, "n2", virtual_mac=True),
    TwoPaths("port-blocks-during-delay", "The holder's port blocks in the standby's preempt_delay.",
             PORT_BLOCKS, "n2", preempt_delay_s=60),
    # keepalived's n1 was master all along, and does not announce the VIP again.
    TwoPaths("port-returns-standby-dies", "n1's port blocks. It returns, and n2 dies at once.",
             [forwarding("n1", False), wait(6), forwarding("n1", True),
              forwarding("n2-cable", False), power_off("n2"), RECOVERY], "n1",
             baselines=(PREVIOUS,)),
    TwoPaths("drain-beside-blocked-standby", "The next node's port blocks. The holder is drained.",
             [forwarding("n2", False), wait(1), drain("n1"), RECOVERY], "n3", nodes=3,
             settings=KEEPS),
    TwoPaths("stop-beside-blocked-standby", "The next node's port blocks. The holder stops.",
             [forwarding("n2", False), wait(5), stop("n1"), RECOVERY], "n3", nodes=3),
    TwoPaths("take-on-blocked-standby", "An operator moves the VIP to a node whose port blocks.",
             [forwarding("n2", False), wait(1), take("n2"), RECOVERY], "n1"),
    TwoPaths("blocked-standby-check-fails", "n2's port blocks. Then the holder's service fails.",
             [forwarding("n2", False), after_check("n1"), break_service("n1"), wait(12)], "n3",
             nodes=3, check_weight=0),
    TwoPaths("gateway-reboots", "The gateway is away for 6 s, during which the holder is drained.",
             [forwarding(BACKEND, False), wait(4), drain("n1"), wait(2), forwarding(BACKEND, True),
              wait(4)], "n2", setup=[add_backend(), ip("nodes", f"route add default via {APP}")],
             settings=KEEPS),
    TwoPaths("switch-reboots-with-two-paths", "Both nodes lose the carrier of the VIP's link.",
             [carrier("n1 n2", False), wait(3), carrier("n1 n2", True), wait(12)], "n1"),
    # keepalived's n1 has not claimed by then. With either release, clients lose a second.
    Situation("slow-port-with-virtual-mac", "Without preemption, n1 boots on a slow port.",
              [*N1_IS_SHUT_DOWN, *behind_blocked_port("n1", boot("n1"), from_now(), wait(1.5)),
               RECOVERY], None, preempts=False, virtual_mac=True, baselines=(PREVIOUS,)),
]

CHECKS_AND_MOVES = [
    Situation("holder-dies-after-recovery", "n1 has recovered and waits for its delay. n2 dies.",
              [wait(2), after_check("n1"), break_service("n1"), wait(5), fix_service("n1"), wait(4),
               power_off("n2"), RECOVERY], "n1", check_weight=0, preempt_delay_s=6),
    Situation("weight-fails-after-recovery", "n1 has recovered. A check with a weight fails on n2.",
              [wait(2), after_check("n1"), break_service("n1"), wait(13.5), fix_service("n1"),
               wait(3), after_check("n2"), break_service("n2"), wait(12)], "n1",
              check_weight=-150, preempt_delay_s=6),
    Situation("drain-to-busy-standby", "The holder is drained. The standby's check takes 0.7 s.",
              [delay_checks("n2", 0.7), wait(4), *SWITCHOVER], "n2", check_weight=0,
              settings=KEEPS),
    Situation("drain-is-undone-at-once", "With keep_connections, three drains end after 20 ms.",
              [*[drain("n1"), wait(0.02), undrain("n1"), wait(2)] * 3, RECOVERY], "n1",
              settings=KEEPS),
    Situation("spread-restarts-in-turn", "With spread, three daemons are restarted in turn.",
              [*spread_among("n1 n2 n3"),
               *[one for name in ("n3", "n2", "n1") for one in (stop(name), start(name), wait(4))],
               wait(4)], None, nodes=3),
    Situation("quorum-standbys-restart", "The holder is killed, and both standbys restart.",
              [kill("n1"), break_service("n1"), stop("n2"), start("n2"), stop("n3"), start("n3"),
               wait(10)], "n2", nodes=3, settings=QUORUM),
    Situation("webhook-is-unreachable", "The webhook hangs. A drain, a restart and a power cut.",
              [drain("n1"), wait(2), undrain("n1"), wait(5), stop("n1"), start("n1"), wait(6),
               *POWER_CUT], "n2", settings={**DEAD_WEBHOOK, **KEEPS}),
    Situation("last-node-restarts-with-webhook", "The webhook hangs. The last daemon restarts.",
              [stop("n2"), wait(2), stop("n1"), start("n1"), RECOVERY], "n1",
              settings=DEAD_WEBHOOK),
]

# keepalived follows the container with a health check.
Pool = functools.partial(Situation, pool=True, check_weight=0)

POOLS = [
    # As with `Tolerated`, the previous release is no baseline.
    Pool("pool-holder-is-paused", "The holder of a pool address is paused.",
         [*snapshot("n1"), wait(5)], "n1", settings=TOLERANT, baselines=(KEEPALIVED,)),
    Pool("pool-ends-beside-paused-node", "The holder's container ends while n2 is paused.",
         [*snapshot("n2", end_container("n1")), RECOVERY], "n2", nodes=3, settings=TOLERANT),
    Pool("pool-port-blocks", "Heartbeats have two paths. The port of a pool's holder blocks.",
         PORT_BLOCKS, "n2", second_path=True, setup=[GATEWAY]),
    Pool("pool-update-in-mode-quorum", "The containers of a quorum pool are replaced in turn.",
         [*[one for name in ("n3", "n2", "n1")
            for one in (signal_container(name), wait(1), end_container(name), wait(1),
                        start_container(name), wait(2))], wait(4)], "n1", nodes=3, settings=QUORUM),
    Pool("pool-stops-beside-drained-node", "n2 is drained. The holder's container is stopped.",
         [drain("n2"), wait(1), signal_container("n1"), wait(2), end_container("n1"), wait(2),
          undrain("n2"), RECOVERY], "n2"),
    Pool("pool-update-beside-previous",
         "The standby runs the previous release. The holder's container is replaced.",
         [signal_container("n1"), wait(1), end_container("n1"), wait(1), start_container("n1"),
          RECOVERY], "n1", setup=[downgrade("n2")]),
]

ALL = PAUSES + BLOCKED_PORTS + CHECKS_AND_MOVES + POOLS
