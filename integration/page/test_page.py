# SPDX-License-Identifier: MIT
"""The page of `vipgossip serve`, as a person meets it: in a browser, while things happen."""
import shutil

import pytest

from lab import timing, web

pytestmark = pytest.mark.skipif(shutil.which("chromedriver") is None, reason="no browser here")
EVIL = "<img src=x onerror=document.title='broken'>"
FILTER = "return getComputedStyle(document.getElementById('picture')).filter"
# Names of what can be reached by the keyboard, and of pictures and lists that are read aloud.
NAMELESS = """return [...document.querySelectorAll('a, button, summary, #picture ul, #picture ol')]
    .filter(one => one.offsetParent && !one.innerText.trim() && !one.ariaLabel).length"""
FONT_SIZE = "return parseFloat(getComputedStyle(document.querySelector(arguments[0])).fontSize)"
# Every element with a colour that is no grey: its tone, and the shape and words that go with it.
COLOURED = """
const isColour = value => {
  const [r, g, b, alpha] = (value.match(/[\\d.]+/g) || [0, 0, 0]).map(Number);
  const scale = value.startsWith('color(') ? 255 : 1;
  return alpha !== 0 && scale * (Math.max(r, g, b) - Math.min(r, g, b)) > 30;
};
return [...document.querySelectorAll('body *')].filter(one => {
  const style = getComputedStyle(one);
  return [style.color, style.backgroundColor, style.fill, style.stroke].some(isColour);
}).map(one => {
  const owner = one.closest('.good, .warn, .bad');
  const label = owner && (owner.closest('.lane') || owner);
  return [owner && owner.classList[owner.classList.length - 1],
          owner && owner.querySelector('path')?.getAttribute('d'), label && label.textContent];
})"""
EVENTS = """return [...document.querySelectorAll('#events li')].map(line => {
  const parts = [line.querySelector('.state'), line.querySelector('.reason')];
  const [title, reason] = parts.map(part => part.getBoundingClientRect());
  return [...parts.map(part => part.textContent),
          reason.left >= title.right + 8 || reason.top >= title.bottom];
})"""
# One script, because the page can update between two.
VERDICT = """return [facts, document.querySelector('#level').innerText,
    [...document.querySelectorAll('#verdict :is(h1, h2)')].map(one => one.textContent),
    document.title, document.querySelector('#problems code').innerText]"""
DANGERS = "return [...vipFacts(arguments[0]).querySelectorAll('.warn')].map(one => one.textContent)"
ROW_HEIGHT = "return document.querySelector('#vips li').offsetHeight"
# These two borrow the page's state within one script, so that no update comes between.
HISTORY = """const real = events;
events = arguments[0].map(([at, kind, vip, from, to]) => ({ at, kind, vip, from, to }));
const seen = [periods({ name: 'a' }, 100).map(one => [one.label, one.from, one.to]),
              merged(events).map(({ event, vips }) => `${vips} ${event.to}`.trim())];
events = real;
return seen"""
CLIPPED = """const real = facts;
facts = { ...real, vips: [{ ...real.vips[0], name: arguments[0], holder: arguments[0] }] };
show();
const clipped = [...document.querySelectorAll('#vips, #vips *')]
    .filter(one => one.scrollWidth > one.clientWidth + 1).length;
facts = real;
show();
return clipped"""
HELD_BY_N1 = r"^10\.77\.0\.100 is held by n1$"


@pytest.fixture(scope="module")
def browser():
    one = web.Browser()
    yield one
    one.close()


@pytest.fixture
def page(three, serve, browser):
    """That of n2, of a cluster of three."""
    browser.open(serve(three["n2"]).url)
    browser.wait_text("#headline", HELD_BY_N1)
    yield browser
    assert browser.complaints() == []


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_a_drain_a_failover_and_the_death_of_the_daemon_are_seen_as_they_happen(three, page):
    assert "If n1 fails, n2 takes over." in page.text("#verdict")
    assert page.run("return document.title").startswith("✓")

    assert three["n1"].tool("drain").returncode == 0
    page.wait_text("#headline", "is held by n2$")
    page.wait_text("#nodes", "n1\\s+alive, drained")
    page.wait_text("#events", "web moved from n1 to n2")

    assert three["n1"].tool("undrain").returncode == 0
    page.wait_text("#headline", HELD_BY_N1)
    three.net.isolate("n1")
    page.wait_text("#vips", "held by n2")
    page.wait_text("#events", "n1 is dead")

    three["n2"].kill()
    page.wait_text("#headline", "^Cannot connect to vipgossipd$")
    assert page.text("#problems code") == "systemctl start vipgossipd"
    assert page.text("#level") == "UNKNOWN"
    assert page.run("return document.title").startswith("?")
    # The picture of the past is grey.
    assert "grayscale(1)" in page.run(FILTER)
    three.start("n2")
    page.wait_text("#detail", "is held by n2$")
    assert page.run(FILTER) == "none"


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_each_problem_has_its_own_headline_and_a_command_to_copy(three, page):
    three["n1"].kill()
    three.net.hosts["n3"].ns.ip("addr add 10.77.0.100/32 dev eth0")
    page.wait_text("#vips", "unknown state\\s+another program has added the address on n3")
    page.wait_text("#problems", "Node n1 ")
    # Until n1 stops counting as the holder, the remedy is a different one.
    page.wait_text("#events", "web is no longer held by n1")
    page.wait_text("#headline", "^VIP web is on n3, added by")
    status, level, headlines, title, command = page.run(VERDICT)
    assert level == "CRITICAL"
    problems = [problem for problem, is_folded in zip(status["problems"], status["problem_folded"])
                if not is_folded]
    assert len(headlines) == len(problems) >= 2
    for headline, problem in zip(headlines, problems):
        assert problem.lower().startswith(headline.lower())
    assert title.startswith(f"✗ {headlines[0]}")

    assert f"'{command}'" in " ".join(status["problem_remedies"])
    page.run("addEventListener('copy', () => window.taken = String(getSelection()).trim())")
    page.driver.find_element("css selector", "#problems button").click()
    assert page.run("return window.taken") == command


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_colour_means_state_and_an_event_has_its_reason_apart(three, page):
    assert {tone for tone, _, _ in page.run(COLOURED)} == {"good"}
    for vip, tone in (({"verdict": "down"}, "bad"), ({"verdict": "unprotected"}, "warn"),
                      ({"verdict": "unprotected", "verdict_intended": True}, "good"),
                      ({"verdict": "unknown"}, "lost"), ({}, "lost")):
        assert page.run("return describe(arguments[0]).tone", {"holder": "n2", **vip}) == tone
    assert page.run(DANGERS, {"holder": "n1", "next": "n2", "standbys": 0, "verified_by": ["n3"],
                              "verdict": "unprotected",
                              "unverified_by": ["n2"]}) == ["n2, not ready", "0", "n2"]

    three["n3"].stop_cleanly()
    page.wait_text("#events", "n3 left")
    three.net.isolate("n1")
    page.wait_text("#events", "web moved from n1 to n2")
    page.wait_text("#nodes", "n1\\s+dead")
    page.wait_text("#level", "^WARNING$|^CRITICAL$")
    for scheme in ("dark", "light"):
        page.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {
            "features": [{"name": "prefers-color-scheme", "value": scheme}]})
        coloured = page.run(COLOURED)
        assert all(tone and words for tone, _, words in coloured), coloured
        signs = {(tone, shape) for tone, shape, _ in coloured if shape}
        assert len(signs) == len(dict(signs)) == len({shape for _, shape in signs}) >= 2

    for width in (360, 1200):
        page.width(width)
        assert ["n3 left", "clean shutdown", True] in page.run(EVENTS)
        assert page.run("return document.documentElement.scrollWidth") <= width


@timing.sensitive()
def test_an_outage_is_called_one_and_stays_in_the_timeline(make_cluster, serve, browser):
    cluster = make_cluster(3, check={"web": {"interface": "lo", "interval": "200ms"}})
    cluster.start()
    cluster.wait_holder("n1")
    browser.open(serve(cluster["n2"]).url)
    browser.wait_text("#headline", HELD_BY_N1)
    hosts = [cluster.net.hosts[name].ns for name in ("n3", "n2", "n1")]
    for host in hosts:
        host.ip("link set lo down")
    browser.wait_text("#verdict", r"web is down\s+Check web fails on all 3 nodes")
    assert "unhealthy" not in browser.text("#verdict")
    for host in hosts:
        host.ip("link set lo up")
    browser.wait_text("#events", "(?s)web is served again.*web is down")
    assert browser.run("return document.querySelectorAll('#lanes .bad').length") == 1

    lanes, lines = browser.run(HISTORY, [
        (0, "daemon", None, None, "started"), (10, "holder", "a", None, "n1"),
        (10, "verdict", "a", "unknown", "served"), (11, "holder", "b", None, "n1"),
        (20, "holder", "a", "n1", None), (21, "holder", "a", None, "n1"),
        (30, "verdict", "a", "served", "down"), (40, "verdict", "a", "down", "unknown"),
        (50, "daemon", None, None, "stopped")])
    assert lanes == [["n1", 10, 20], ["n1", 21, 30], ["down", 30, 40], ["unknown", 40, 50]]
    assert lines == ["started", "a,b n1", "a served", "a null", "a n1", "a down", "a unknown",
                     "stopped"]
    assert browser.complaints() == []


@timing.sensitive()
def test_twelve_nodes_show_only_the_broken_paths(make_cluster, serve, browser):
    cluster = make_cluster(12, interval="300ms")
    cluster.start()
    cluster.wait_holder("n1")
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#paths", "^No broken network paths among the 12 live nodes.$")
    assert browser.run("return document.querySelectorAll('#nodes tbody tr').length") == 12
    assert browser.run("return document.querySelectorAll('svg:not(.sign)').length") == 0
    cluster.net.cut("n1", "n7", both=False)
    browser.wait_text("#paths", "^n7 does not hear n1 directly$")


@timing.sensitive()
def test_without_its_server_the_page_shows_no_green_picture(three, serve, browser):
    server = serve(three["n3"])
    browser.open(server.url)
    browser.wait_text("#headline", HELD_BY_N1)
    assert server.close() == 0
    browser.wait_text("#headline", "^vipgossip serve is not responding$")
    browser.wait_text("#problems", "systemctl status vipgossip-serve")


@timing.sensitive()
def test_what_a_check_says_stays_text(make_cluster, serve, browser):
    cluster = make_cluster(1, check={"evil": {"exec": ["/bin/sh", "-c", f"echo '{EVIL}'; exit 1"],
                                              "weight": -1}})
    cluster.start()
    cluster.wait_holder("n1")
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#checks", "evil\\s+failed[^<]*<img src=x")
    browser.wait_text("#problems", "<img src=x")
    assert browser.run("return document.images.length") == 0
    assert "broken" not in browser.run("return document.title")


@timing.sensitive()
def test_it_fits_a_phone_names_everything_and_makes_the_address_prominent(page):
    for width in (360, 1200):
        page.width(width)
        assert page.run("return document.documentElement.scrollWidth") <= width
        assert page.text("#vips h3") == "10.77.0.100"
        assert page.run(FONT_SIZE, "#vips h3") > 1.3 * page.run(FONT_SIZE, "#vips .state")
    page.width(360)
    assert page.run(ROW_HEIGHT) < 50 and "Standbys" not in page.text("#vips")
    assert page.text("#vips .state") == "n1"
    assert page.run(CLIPPED, "frankfurt-node-1") == page.run(CLIPPED, "n" * 63) == 0
    page.driver.find_element("css selector", "#vips li").click()
    page.wait_text("#vips", "Standbys")
    page.width(1200)
    assert page.run(NAMELESS) == 0
    assert page.run("return document.querySelector('[role=status] h1').innerText")
    assert page.run("return [...document.querySelectorAll('h1, h2, h3')].length") >= 5
