# SPDX-License-Identifier: MIT
"""The instruments of `scripts/test --long versus`: its clients, its judge and its table."""
import pytest

from lab import daemon, timing
from versus import clients, judge, model, report, steps, table, testbed
from versus.model import Score

POWER_CUT = table.BY_NAME["power-cut"]


def result(pooled, node="n2"):
    return model.Result({"": {"UDP": Score(0, 0, node), "new TCP": Score(0, 0, node),
                              "pooled TCP": pooled}})


def test_situations_have_distinct_names_that_fit_the_table():
    assert len(table.BY_NAME) == len(table.ALL) >= 30
    assert max(map(len, table.BY_NAME)) < report.NAME_WIDTH


def test_failed_late_and_unanswered_requests_count_as_outage():
    log = [clients.Request(8, None, 8.5),  # before the story
           clients.Request(9, "n1", 9.1), clients.Request(10, "n1", 10.1),
           clients.Request(11, None, 11.1, broke=True), clients.Request(11.5, "n2", 13),
           clients.Request(13.5, "n2", 13.6), clients.Request(14)]
    assert clients.score(log, 10, 14) == Score(2.5, 1, "n2")
    assert clients.score(log, 10, 17) == Score(5.5, 1, None)


@pytest.mark.parametrize("keepalived,vipgossip,is_worse", [
    (Score(0.6, 1, "n2"), Score(0.8, 1, "n2"), False),
    (Score(0.6, 1, "n2"), Score(1.0, 1, "n2"), True),
    (Score(0.0, 0, "n1"), Score(0.0, 1, "n1"), True),
    (Score(3.4, 0, "n1"), Score(0.1, 1, "n2"), False),
    (Score(6.8, 1, "n2"), Score(2.0, 0, None), True),
    (Score(8.0, 0, None), Score(8.0, 0, None), False)])
def test_a_longer_outage_a_needless_reset_and_a_hang_are_worse(keepalived, vipgossip, is_worse):
    outcome = report.Outcome(POWER_CUT, {"keepalived": result(keepalived)}, result(vipgossip), 0)
    row, = report.rows(outcome)
    assert (bool(outcome.problems), "<" in row, "FAILED" in row) == (is_worse,) * 3


@pytest.mark.parametrize("bad", [model.Result(error="no start"), result(Score(), node="n1"),
                                 result(Score(), node=None)])
def test_a_run_that_breaks_or_ends_on_the_wrong_node_fails_for_either_product(bad):
    good = result(Score(0, 0, "n2"))
    assert judge.problems(POWER_CUT, {"keepalived": bad}, good)[0].startswith("keepalived: ")
    assert judge.problems(POWER_CUT, {"keepalived": good}, bad)[0].startswith("vipgossip: ")


def test_serving_worse_than_an_earlier_release_fails_although_keepalived_is_no_better():
    baselines = {"keepalived": result(Score(3, 1, "n2")), "previous": result(Score(0.2, 1, "n2"))}
    outcome = report.Outcome(POWER_CUT, baselines, result(Score(2, 1, "n2")), 0)
    assert outcome.problems == ["pooled TCP: 2.0+1 with vipgossip, 0.2+1 with previous"]
    first, second = report.rows(outcome)
    assert "FAILED" in first and "<" not in first
    assert second.split()[0] == "previous" and "<" in second


def test_harm_to_the_network_fails_although_the_clients_are_served():
    run = result(Score(0, 0, "n2"))
    run.effects = model.Effects(16, ["a port was shut"], [])
    assert judge.problems(POWER_CUT, {}, run) == ["a port was shut"]


@timing.sensitive()
def test_real_clients_measure_errors_and_a_broken_connection():
    story = [steps.break_service("n1"), steps.wait(1), steps.fix_service("n1"),
             steps.power_off("n1"), steps.wait(3)]
    run = testbed.run(model.Situation("sample", "", story, "n2"), daemon.Vipgossip)
    assert run.error is None, run.logs
    scores = run.scores[""]
    assert [scores[kind].broken for kind in model.KINDS] == [0, 0, 1], run.logs
    assert all(1 < one.outage_s < 3 and one.served_by == "n2" for one in scores.values()), scores
