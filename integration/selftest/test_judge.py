# SPDX-License-Identifier: MIT
"""The judge of `--long faults`, on made-up histories."""
import time
import types

import pytest

from lab import faults, judge

ADDRESSES = {"web": "a", "vote": "b", "hard": "c"}
STALLED = (3.0, 3.1)


class Past:
    """Addresses as they came and went, in seconds of a time of its own."""

    def __init__(self, **held):
        self.begun_ns = time.monotonic_ns() - 60 * judge.NS_PER_S
        self.held = {ADDRESSES[vip]: spans for vip, spans in held.items()}
        vip = {name: {"address": [address]} for name, address in ADDRESSES.items()}
        vip["vote"].update(mode="quorum")
        vip["hard"].update(mode="quorum", lease="3s")
        self.config = {"interval": "100ms", "vip": vip}
        self.watch = types.SimpleNamespace(intervals=self.intervals, forget=lambda: None)

    def at_ns(self, seconds):
        return self.begun_ns + round(seconds * judge.NS_PER_S)

    def intervals(self, address):
        always = {"n1": [(0, 60)]}
        return {host: [tuple(map(self.at_ns, span)) for span in spans]
                for host, spans in self.held.get(address, always).items()}

    def ms(self, since_ns, until_ns):
        start, end = map(self.at_ns, STALLED)
        return max(0, min(end, until_ns) - max(start, since_ns)) / judge.NS_PER_MS

    def forget(self, _):
        pass

    def judged(self, joined=True, deeds=(), cut=()):
        known = faults.Faults(["n1", "n2", "n3"])
        known.deeds = [(self.at_ns(at), *rest) for at, *rest in deeds]
        known.history = [(self.begun_ns - judge.NS_PER_S, joined, joined)]
        known.history += [(self.at_ns(at), well, well) for at, well in zip(cut, (False, True))]
        one = judge.Judge(self, known, self)
        one.since_ns = self.begun_ns
        one.look()
        return one


def overlap(seconds, start=3.0):
    return {"n1": [(0, start + seconds)], "n2": [(start, 60)]}


def test_judge_finds_nothing_where_there_is_nothing():
    one = Past().judged()
    assert not one.breaches and not one.excused


@pytest.mark.parametrize("vip", ADDRESSES)
def test_judge_sees_two_holders(vip):
    one = Past(**{vip: overlap(0.2, start=9.0)}).judged()
    assert len(one.breaches) == 1 and f"{vip}: two holders" in one.breaches[0]
    assert one.dual_ms[vip] == pytest.approx(200)


@pytest.mark.parametrize("vip", ["web", "vote"])
def test_judge_excuses_as_much_as_the_machine_stood_still_and_counts_it(vip):
    one = Past(**{vip: overlap(0.099)}).judged()
    assert not one.breaches and len(one.excused) == 1
    assert one.excused_ms == pytest.approx(99 - (judge.HANDOVER_MS if vip == "web" else 0))
    assert Past(**{vip: overlap(0.103)}).judged().breaches
    assert Past(**{vip: overlap(0.05, start=3.4)}).judged().breaches  # it was over by then


@pytest.mark.parametrize("vip", ["web", "vote", "hard"])
def test_judge_takes_nobody_for_a_holder_who_had_the_address_for_no_time(vip):
    past = Past(**{vip: {"n1": [(0, 60)], "n2": [(20, 20)]}})
    assert not past.judged().breaches


def test_judge_excuses_nothing_where_the_lease_outlives_the_kernels_lifetime():
    assert Past(hard=overlap(0.001)).judged().breaches
    assert not Past(hard=overlap(0.0)).judged().breaches


@pytest.mark.parametrize("vip,seconds", [("web", 5), ("vote", 7), ("hard", 20)])
def test_judge_sees_that_nobody_holds_for_too_long_in_every_mode(vip, seconds):
    def gap(length):
        return Past(**{vip: {"n1": [(0, 20)], "n2": [(20 + length, 60)]}})

    assert "nobody holds" in gap(seconds + 0.1).judged().breaches[0]
    assert not gap(seconds - 0.1).judged().breaches
    assert not gap(seconds + 0.1).judged(joined=False).breaches


def test_judge_does_not_miss_a_vip_that_was_not_configured_meanwhile():
    past = Past(web={"n1": [(0, 20)], "n2": [(30, 60)]})
    assert not past.judged(deeds=[(19.95, "unconfigure", "web")]).breaches
    assert past.judged(deeds=[(10, "unconfigure", "web")]).breaches
    assert past.judged(deeds=[(19.95, "unconfigure", "vote")]).breaches


@pytest.mark.parametrize("cut,deeds,seconds_max", [
    ((9, 11), {10.5: "freeze both", 10.55: "wake"}, 2),
    ((9, 11), {10.5: "freeze both", 20: "wake"}, 11),
    ((9, 11), {10.5: "kill both"}, 33.5),
    ((9, 11), {10.5: "kill both", 15: "start"}, 8),
    ((9, 11), {10.5: "kill keeper", 15: "start"}, 8),
    ((), {10.001: "kill both"}, 3),  # not cut off, so not a sole holder
    ((), {10.001: "kill keeper"}, 0.002),
    ((), {9.5: "kill both"}, 2.5),
    ((), {9.5: "freeze both", 9.55: "wake"}, 0.55),
    ((), {9: "kill keeper", 9.5: "kill engine"}, 2),
    ((), {9.8: "freeze engine"}, 0.1),
    ((), {5: "freeze engine", 5.5: "wake"}, 0.002),
])
def test_each_excuse_for_two_holders_needs_its_cause_and_ends(cut, deeds, seconds_max):
    def breaches(seconds, node="n1"):
        return Past(web=overlap(seconds, start=10)).judged(
            cut=cut, deeds=[(at, kind, node) for at, kind in deeds.items()]).breaches

    assert not breaches(seconds_max)
    assert breaches(seconds_max + 0.01)
    assert breaches(2.1, node="n3")


def test_a_sole_holders_address_is_still_excused_after_the_other_side_has_moved_the_vip():
    past = Past(web={"n1": [(0, 15)], "n3": [(9.5, 11.1)], "n2": [(12.5, 60)]})
    assert not past.judged(cut=(9, 11), deeds=[(10.5, "kill keeper", "n1")]).breaches
    assert past.judged(cut=(9, 11), deeds=[(10.5, "kill keeper", "n3")]).breaches
    assert past.judged(cut=(9, 11), deeds=[(12.1, "kill keeper", "n1")]).breaches
    past = Past(web={"n1": [(0, 15)], "n3": [(2, 2.001)], "n2": [(12.5, 60)]})
    assert past.judged(cut=(9, 11), deeds=[(10.5, "kill keeper", "n1")]).breaches


def test_a_frozen_keeper_excuses_two_holders_in_mode_quorum_only_until_it_resumes():
    past, frozen = Past(vote=overlap(2, start=10)), (9.5, "freeze keeper", "n1")
    assert not past.judged(deeds=[frozen]).breaches
    assert past.judged(deeds=[frozen, (9.55, "wake", "n1")]).breaches
