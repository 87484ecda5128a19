# SPDX-License-Identifier: MIT
"""The page stays true and usable while it updates: its focus, its title and its times."""
import contextlib
import re
import shutil
import time

import pytest

from lab import chat, earlier, members, timing, web

pytestmark = pytest.mark.skipif(shutil.which("chromedriver") is None, reason="no browser here")
HELD_BY_N1 = r"^10\.77\.0\.100 is held by n1$"
FOCUS = "window.chosen = document.querySelector(arguments[0]); chosen.focus()"
HAS_FOCUS = "return document.activeElement === chosen"
# Records everything that has the focus after an update, and whether a fold is open.
WATCH_FOCUS = """window.seen = new Set();
new MutationObserver(() => {
  const one = document.activeElement;
  seen.add(one === document.body ? 'nothing' : one.ariaLabel ?? `open: ${one.parentNode.open}`);
}).observe(document.body, { subtree: true, childList: true, attributes: true })"""
TIMES = "return [...document.querySelectorAll('#events time')].map(one => one.textContent)"
# The browser's clock is wrong by that many milliseconds from now on.
SET_CLOCK = "const now = Date.now, by = arguments[0]; Date.now = () => now() + by"
# Borrows the page's state within one script, so that no update comes between.
SECOND_PRIMARY = """const real = events;
events = arguments[0].map(([at, kind, node, from, to]) => ({ at, kind, node, from, to, vip: 'a' }));
const seen = periods({ name: 'a', primaries: arguments[1] }, 100).map(one => [one.from, one.to]);
events = real;
return seen"""
ENDS = r"this warning ends in ([\d.]+) s if nothing changes"


@pytest.fixture(scope="module")
def browser():
    with contextlib.closing(web.Browser()) as one:
        yield one


def cut_power(cluster, name):
    cluster.net.isolate(name)
    cluster[name].kill()
    cluster[name].host.ns.ip("addr flush dev eth0 dynamic")


def power_on(cluster, name):
    cluster.net.heal()
    cluster.start(name)


@pytest.mark.two_holders("the kernel of a killed holder")
@pytest.mark.parametrize("command, remains", [("doctor", False), ("forget", True)])
@timing.sensitive()
def test_a_focused_button_never_copies_another_command(make_open, serve, browser, command,
                                                       remains):
    """The remedy for a silent node changes once its host's ARP entry is gone."""
    cluster = make_open(3).start()
    members.wait_listed(cluster, "n1", "n2", "n3")
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#level", "^OK$")
    cut_power(cluster, "n3")
    browser.wait_text("#problems", "(?s)if it is, run.*vipgossip doctor.*vipgossip forget")
    browser.run(FOCUS, f"[aria-label^='Copy: vipgossip {command}']")
    label = browser.run("return chosen.ariaLabel")
    browser.run(WATCH_FOCUS)
    cluster.net.flush_neighbours("n1")
    browser.wait_text("#problems", "(?s)power on the host.*vipgossip forget", seconds=40)
    assert browser.run(HAS_FOCUS) == remains
    assert set(browser.run("return [...seen]")) <= ({label} if remains else {label, "nothing"})
    assert browser.complaints() == []


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_a_button_keeps_the_focus_when_another_problem_takes_the_headline(make_cluster, serve,
                                                                          browser):
    cluster = make_cluster(4).start()
    cluster.settle("n1")
    browser.open(serve(cluster["n2"]).url)
    cluster["n3"].kill()
    browser.wait_text("#problems", "nothing listens")
    browser.run(FOCUS, "#problems button")
    cluster["n1"].kill()
    browser.wait_text("#problems li", "n3")
    assert browser.run(HAS_FOCUS)
    assert "on n3" in browser.run("return chosen.closest('li').innerText")


def restart(serve, browser, server, node):
    assert server.close() == 0
    browser.wait_text("#headline", "^vipgossip serve is not responding$")
    again = serve(node, port=server.port)
    browser.wait_text("#live", "^live$")
    return again


@timing.sensitive()
def test_the_timeline_keeps_the_focus_while_the_server_restarts(make_cluster, serve, browser):
    vips = {f"v{i}": {"address": [f"10.77.0.{110 + i}"]} for i in range(4)}
    cluster = make_cluster(2, vip=vips).start()
    cluster.settle("n1")
    cluster["n1"].drain()
    server = serve(cluster["n2"])
    browser.open(server.url)
    browser.wait_text("#lanes", "1 more VIP")
    browser.run(FOCUS, "#lanes .more")
    # The status may return before the events, so this must not hide the timeline either.
    assert not browser.run("eventsLost = 'lost'; show(); return at('lanes').hidden")
    restart(serve, browser, server, cluster["n2"])
    assert browser.run(HAS_FOCUS)
    assert browser.complaints() == []


@timing.sensitive()
def test_further_problems_stay_open_and_focused_while_the_server_restarts(make_cluster, serve,
                                                                          browser):
    checks = {f"c{i}": {"exec": ["/bin/false"], "weight": -1} for i in range(5)}
    cluster = make_cluster(1, check=checks).start()
    server = serve(cluster["n1"])
    browser.open(server.url)
    browser.wait_text("#problems summary", "more problem")
    browser.run(FOCUS, "#problems summary")
    for is_open in (True, False):
        browser.driver.switch_to.active_element.send_keys("\n")
        server = restart(serve, browser, server, cluster["n1"])
        assert browser.run("""const one = document.activeElement;
            return one.matches('#problems summary') && [one.parentNode.open]""") == [is_open]
    assert browser.complaints() == []


@timing.sensitive()
def test_earlier_events_stay_open_and_focused_while_the_server_restarts(three, serve, browser):
    for _ in range(6):
        three["n2"].drain()
        three["n2"].undrain()
    server = serve(three["n2"])
    browser.open(server.url)
    browser.wait_text("#events", "earlier events")
    browser.run(FOCUS, "#events summary")
    browser.driver.switch_to.active_element.send_keys("\n")
    browser.run(WATCH_FOCUS)
    assert server.close() == 0
    browser.wait_text("#events", "Events are unavailable")
    serve(three["n2"], port=server.port)
    browser.wait_text("#live", "^live$")
    three["n3"].stop_cleanly()
    browser.wait_text("#events", "n3 left")
    assert browser.run(HAS_FOCUS)
    assert browser.run("return [...seen]") == ["open: true"]
    assert browser.complaints() == []


@timing.sensitive()
def test_the_title_of_a_throttled_tab_follows_a_frozen_server_within_10_s(three, serve):
    server = serve(three["n2"])
    with contextlib.closing(web.UndrivenBrowser()) as browser:
        title = browser.open(server.url)
        three.wait_until(lambda: title().startswith("✓"), "the page has loaded", seconds=60)
        idle_seconds = browser.hide_until_throttled()
        # A throttled tab wakes up once a minute, so one change can be in time by chance.
        idle = []
        for _ in range(2):
            with server.frozen():
                three.wait_until(lambda: title().startswith("? vipgossip serve is not responding"),
                                 "the title says so", seconds=10)
                idle.append(idle_seconds())
            three.wait_until(lambda: title().startswith("✓"), "all is well again", seconds=10)
        assert max(idle) > 5


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_a_dead_node_comes_before_its_flapping_which_ends_when_it_says(three, serve, browser):
    browser.open(serve(three["n2"]).url)
    for cut in range(3):
        if cut > 0:
            power_on(three, "n1")
        three.settle("n1")
        cut_power(three, "n1")
        three.wait_agreed("n2", nodes=("n2", "n3"))
    browser.wait_text("#problems li", "(?i)" + ENDS)
    assert browser.text("#headline") == "Node n1 is dead"
    assert "drain" not in browser.text("#verdict")
    text = three["n2"].tool("status").stdout
    said_at = time.monotonic()
    assert text.startswith("WARNING: node n1 is dead") and "drain" not in text
    left_seconds = float(re.search(ENDS, text).group(1))
    three.wait_until(lambda: "vip_flapping" not in three["n2"].status()["problem_codes"],
                     "the warning has ended", seconds=left_seconds + 2)
    assert time.monotonic() - said_at > left_seconds - 2


@pytest.mark.parametrize("clock_ms", [0, -3_600_000])
@timing.sensitive()
def test_a_slow_reply_does_not_shift_the_times_of_events(three, serve, browser, clock_ms):
    def shown_seconds():
        return int(browser.run(TIMES)[-1][-2:])

    def wait_for_replies(number):
        for _ in range(number):
            heard = browser.run("return heard")
            three.wait_until(lambda: browser.run("return heard") != heard, "a reply has arrived")

    with contextlib.closing(web.Relay(serve(three["n2"]).port)) as relay:
        browser.open(relay.url)
        browser.wait_text("#events", "n1 holds web")
        browser.run(SET_CLOCK, clock_ms)
        wait_for_replies(2)
        before = shown_seconds()
        assert abs(browser.run("return wall") + clock_ms) < 2000
        relay.delay_seconds = 4
        wait_for_replies(2)
        # The server's clock is known only to a second.
        assert (shown_seconds() - before + 1) % 60 <= 2


@timing.sensitive()
def test_the_notice_of_an_outdated_state_has_its_date(three, serve, browser):
    server = serve(three["n2"])
    browser.open(server.url)
    browser.wait_text("#headline", HELD_BY_N1)
    assert server.close() == 0
    browser.wait_text("#detail", r"The state below is from \w+ \d+, 2\d{3}, \d\d:\d\d:\d\d\.")


@pytest.mark.long
@pytest.mark.two_holders("the kernel of a killed holder")
@pytest.mark.parametrize("observer", ["n2", "n3"])
@timing.sensitive()
def test_the_page_shows_flapping_beside_the_previous_release(make_cluster, serve, browser,
                                                             observer):
    """The server of n2 asks a daemon of that release, as it does in the middle of an upgrade."""
    if reason := earlier.missing():
        pytest.skip(reason)
    cluster = make_cluster(3)
    cluster["n1"].programs = cluster["n2"].programs = earlier.programs()
    cluster.start("n2", "n3")
    for _ in range(3):
        power_on(cluster, "n1")
        cluster.settle("n1")
        cut_power(cluster, "n1")
        cluster.wait_agreed("n2", nodes=("n2", "n3"))
    browser.open(serve(cluster[observer]).url)
    browser.wait_text("#problems li", "(?s)keeps falling silent.*once n1 is back")
    assert browser.text("#headline") == "Node n1 is dead"
    assert "warning ends" in browser.text("#problems")
    assert browser.complaints() == []


@timing.sensitive()
def test_a_second_primary_is_never_shown_as_protection(make_cluster, api, serve, browser):
    cluster = make_cluster(2)
    roles = chat.Chat(cluster, api, role=True)
    cluster.start("n2").wait_holder("n2")
    browser.open(serve(cluster["n2"]).url)
    cluster.start("n1")
    browser.wait_text("#problems", "no longer fails over")
    browser.wait_text("#vips", r"(?s)but unprotected.*Standbys\s+0\s+Second primary\s+n1")
    browser.wait_text("#events", "n1 is a second primary, so web cannot fail over to it")
    browser.wait_text("#lanes", r"web\s+n2\s+second primary")
    roles.serve("n1", False)
    browser.wait_text("#events", "n1 is no longer a second primary for web")
    cluster.wait_until(lambda: browser.run(
        "return parseFloat(document.querySelector('#lanes .warn').style.right)") > 0,
        "the period has ended, and stays in the timeline")
    assert "web is protected" not in browser.run("return document.body.innerText")
    assert browser.complaints() == []


@timing.sensitive()
def test_the_timeline_has_a_second_primary_only_while_it_was_observed(three, serve, browser):
    browser.open(serve(three["n2"]).url)
    browser.wait_text("#headline", HELD_BY_N1)
    oldest = (0, "check", None, None, "ok")

    def second(time, before, after):
        return time, "second_primary", None, before, after

    def restart_at(time):
        return [(time, "daemon", "n2", None, "stopped"),
                (time + 10, "daemon", "n2", None, "started")]

    for history, now, expected in (
            ([oldest], ["n1"], [[0, 100]]),
            ([oldest, second(20, "n1", None)], [], [[0, 20]]),
            ([oldest, second(10, None, "n1"), second(20, None, "n3"), second(30, "n1", None),
              second(40, "n3", None)], [], [[10, 40]]),
            ([second(10, None, "n1"), (20, "node", "n1", "suspect", "dead"),
              (30, "node", "n1", "dead", "alive")], ["n1"], [[10, 20], [30, 100]]),
            ([second(10, None, "n1"), *restart_at(20)], [], [[10, 20]]),
            ([second(10, None, "n2"), *restart_at(20)], ["n2"], [[10, 20], [30, 100]])):
        assert browser.run(SECOND_PRIMARY, history, now) == expected, history
