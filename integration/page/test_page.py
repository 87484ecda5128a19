# SPDX-License-Identifier: MIT
"""The page of `vipgossip serve`, as a person meets it: in a browser, while things happen."""
import contextlib
import re
import shutil
import time
import urllib.request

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
# Records the icons that the tab has while it is hidden.
WATCH_ICON = """window.icons = [];
new MutationObserver(() => document.hidden && icons.push(at('icon').href))
    .observe(at('icon'), { attributes: true })"""
# The lowest contrast of any text on the page, by WCAG's formula, and with the filter applied.
CONTRAST = """
const rgb = value => value.match(/[\\d.]+/g).map(Number);
const luminance = (colour, isGrey) => {
  const mix = ([r, g, b]) => 0.2126 * r + 0.7152 * g + 0.0722 * b;
  const linear = c => (c <= 10 ? c / 255 / 12.92 : ((c / 255 + 0.055) / 1.055) ** 2.4);
  return isGrey ? linear(mix(colour)) : mix(colour.map(linear));
};
const stack = one => (one ? [getComputedStyle(one), ...stack(one.parentElement)] : []);
return Math.min(...[...document.querySelectorAll('body *')]
    .filter(one => one.offsetParent && [...one.childNodes].some(node => node.data?.trim()))
    .map(one => {
      const styles = stack(one);
      const paper = styles.map(style => rgb(style.backgroundColor)).find(each => each[3] !== 0);
      const opacity = styles.reduce((product, style) => product * style.opacity, 1);
      const ink = rgb(styles[0].color).map((c, i) => c * opacity + paper[i] * (1 - opacity));
      const isGrey = styles.some(style => style.filter !== 'none');
      const both = [ink, paper].map(colour => luminance(colour, isGrey) + 0.05);
      return Math.max(...both) / Math.min(...both);
    }))"""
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
# Gives every name that length, and lists the tables that are then wider than their card.
OVERFLOW = """const real = facts;
const lengthen = name => name.padEnd(arguments[0], 'x');
facts = JSON.parse(JSON.stringify(real).replace(/\\b(n\\d|web)\\b/g, lengthen));
facts.nodes[0].path = 'relayed';
facts.nodes[0].addresses.push('fd00:1234:5678:9abc:def0:1234:5678:9abc/128');
show();
const wide = [...document.querySelectorAll('.card')]
    .filter(card => card.scrollWidth > card.clientWidth).map(card => card.innerText);
facts = real;
show();
return wide"""
# The number of lines of each duration, at many widths.
WRAPPED = """const found = [];
for (let width = 200; width < 420; width += 3) {
  document.body.style.width = `${width}px`;
  const walker = document.createTreeWalker(document.querySelector('main'), NodeFilter.SHOW_TEXT);
  while (walker.nextNode())
    for (const match of walker.currentNode.data.matchAll(/\\b\\d+\\s[dhm]\\s\\d+\\s[hms]\\b/g)) {
      const range = new Range();
      range.setStart(walker.currentNode, match.index);
      range.setEnd(walker.currentNode, match.index + match[0].length);
      found.push(new Set([...range.getClientRects()].map(one => one.top)).size);
    }
}
document.body.style.width = '';
return found"""
# Draws the page, for the rest of the script, as it would be 2 m 10 s into this problem.
LATER = """facts.problem_parts[0].problem[0].text += ' for 2 m 10 s';
facts.vips[0].since_ms = facts.vips[0].verdict_since_ms = 130e3;
show();"""
# The lines that a second primary with that name takes.
SECOND_LINES = """const real = facts;
facts = { ...real, vips: [{ ...real.vips[0], primaries: [arguments[0]] }] };
show();
const name = document.querySelector('#vips dd .warn > span');
const lines = Math.round(name.offsetHeight / parseFloat(getComputedStyle(name).lineHeight));
facts = real;
show();
return lines"""
SIZES = """return [...document.querySelectorAll('button, summary')]
    .map(one => Math.min(one.offsetWidth, one.offsetHeight))"""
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
    assert page.run("return ['run it', 'vipgossipd runs'].map(capital)") == [
        "Run it", "vipgossipd runs"]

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
        page.scheme(scheme)
        assert page.run(CONTRAST) >= 4.5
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
    for scheme in ("dark", "light"):
        browser.scheme(scheme)
        assert browser.run(CONTRAST) >= 4.5


@timing.sensitive()
def test_the_title_and_the_icon_follow_the_status_in_a_hidden_tab(three, page):
    page.run(WATCH_ICON)
    with page.hidden() as title:
        assert title().startswith("✓")
        three["n2"].stop_cleanly()
        three.wait_until(lambda: title().startswith("? Cannot connect"), "the title says so")
        three.start("n2")
        three.wait_until(lambda: title().startswith("✓"), "the title says that all is well")
    icons = page.run("return icons")
    lost, good = page.run("return [TABS.lost.colour, TABS.good.colour]")
    # A daemon that is shutting down may warn first, because its peers no longer listen to it.
    assert any(lost in icon for icon in icons[:-1]) and good in icons[-1]


@timing.sensitive()
def test_a_tab_that_the_browser_freezes_does_not_say_that_all_is_well(three, page):
    def become(state):
        page.driver.execute_cdp_cmd("Page.setWebLifecycleState", {"state": state})

    become("frozen")
    three.wait_until(lambda: page.driver.title.startswith("? The browser has paused"), "it says so")
    become("active")
    with page.hidden():
        pass  # a frozen tab stays hidden until it is chosen again
    three.wait_until(lambda: page.driver.title.startswith("✓"), "the title is current again")


@pytest.mark.parametrize("outage_seconds", [0, 8])
@timing.sensitive()
def test_events_resume_after_connections_are_lost_silently(three, serve, browser, outage_seconds):
    """Without an outage only the event stream is lost, as when a firewall forgets it."""
    with contextlib.closing(web.Relay(serve(three["n2"]).port)) as relay:
        browser.open(relay.url)
        browser.wait_text("#events", "n1 holds web")
        relay.drops = outage_seconds > 0
        relay.lose_connections()
        if relay.drops:
            time.sleep(outage_seconds)
            browser.wait_text("#live", "^disconnected$")
            relay.drops = False
        three["n1"].drain()
        browser.wait_text("#events", "web moved from n1 to n2")
        browser.wait_text("#live", "^live$")
        assert browser.text("#events").count("n1 holds web") == 1
        assert browser.complaints() == []


@timing.sensitive()
def test_a_quiet_event_stream_is_kept(page):
    page.wait_text("#events", "n1 holds web")
    page.run("window.first = stream")
    time.sleep(page.run("return STALE_MS + POLL_MS") / 1000 + 1)
    assert page.run("return stream === first") and page.text("#live") == "live"


@timing.sensitive()
def test_the_page_says_so_while_the_server_has_no_event_stream_left(three, serve, browser):
    server = serve(three["n2"])
    with contextlib.ExitStack() as streams:
        for _ in range(32):
            streams.enter_context(urllib.request.urlopen(server.url + "events", timeout=20))
        browser.open(server.url)
        browser.wait_text("#events", "^Events are unavailable: too many event streams[^\n]*$")
        browser.wait_text("#headline", HELD_BY_N1)
        assert browser.text("#live") == "events unavailable"
    browser.wait_text("#events", "n1 holds web")
    assert "unavailable" not in browser.text()


@timing.sensitive()
def test_the_restart_of_a_standby_is_not_shown_as_a_change(three, page):
    three["n1"].drain()
    three.wait_holder("n2")
    three["n1"].undrain()
    page.wait_text("#vips", r"held by n1\s+last change")
    three["n2"].stop_cleanly()
    three.start("n2")
    page.wait_text("#vips", r"held by n1\s+for at least")


@timing.sensitive()
def test_a_priority_for_one_vip_is_shown(make_cluster, serve, browser):
    cluster = make_cluster(2, vip={"db": {"address": ["10.77.0.101"],
                                          "node": {"n2": {"priority": 250}}}})
    cluster.start()
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#nodes", r"(?s)\b200\s+n2.*\b150 \(db.250\)")


def assert_shows_the_notes(browser, node, count):
    """Compares words, because the page has code and a button in place of quotes."""
    def words(text):
        return " ".join(re.sub(r"['`]|Copy|[\d.]+ m?s\b", "", text).split())

    printed = re.findall(r"(?m)^Note: .*(?:\n  Fix: .*)?", node.tool("status").stdout)
    shown = browser.run("""return [...document.querySelectorAll('#vips .note')].map(one =>
        [...one.children].map(line => line.textContent).join(' '))""")
    assert len(shown) == count
    assert sorted(map(words, shown)) == sorted(map(words, printed))


@pytest.mark.parametrize("count", [1, 3])
@timing.sensitive()
def test_a_vip_that_stays_says_why_and_its_command_moves_it(make_cluster, serve, browser, count):
    vips = {f"v{i}": {"address": [f"10.77.0.{110 + i}"]} for i in range(count - 1)}
    cluster = make_cluster(2, hook=["/bin/true"], vip=vips).start()
    cluster.settle("n1")
    cluster["n1"].drain()
    cluster.wait_holder("n2")
    cluster["n1"].undrain()
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#vips li" if count == 1 else "#vips", "n1 is preferred, but does not take")
    assert_shows_the_notes(browser, cluster["n1"], 1)
    browser.driver.find_element("css selector", "#vips .note button").click()
    browser.wait_text("#vips .note button", "^Copied$")
    assert cluster["n1"].tool(*browser.text("#vips .note code").split()[1:]).returncode == 0
    browser.wait_text("#vips", "n1 has taken")
    cluster.wait_agreed("n1")
    browser.wait_text("#vips", "^(?!(?s:.*)(n1 is preferred|not held there))")
    assert_shows_the_notes(browser, cluster["n1"], 1)
    assert browser.complaints() == []


@timing.sensitive()
def test_long_names_fit_the_table_of_nodes_which_names_a_drained_vip(three, page):
    assert three["n2"].tool("drain", "--vip", "web").returncode == 0
    page.wait_text("#nodes", "alive, drained for web")
    page.wait_text("#vips li", "n2 is drained for VIP web, for .*, by root")
    for width in (360, 865, 900, 1200):
        page.width(width)
        for length in (41, 63):
            assert page.run(OVERFLOW, length) == [], (width, length)
        assert page.run(SECOND_LINES, "postgres-02.frankfurt.internal.example.de") <= 2, width


@pytest.mark.parametrize("count", [1, 3])
@timing.sensitive()
def test_a_drained_node_has_a_note_whose_command_undoes_the_drain(make_cluster, serve, browser,
                                                                  count):
    vips = {f"v{i}": {"address": [f"10.77.0.{110 + i}"]} for i in range(count - 1)}
    cluster = make_cluster(3, vip=vips).start()
    cluster.settle("n1")
    cluster["n2"].drain()
    for name in ("n1", "n2"):
        browser.open(serve(cluster[name]).url)
        browser.wait_text("#vips", "Note: n2 is drained, for ")
        assert_shows_the_notes(browser, cluster[name], 1)
    assert cluster["n2"].tool(*browser.text("#vips .note code").split()[1:]).returncode == 0
    browser.wait_text("#vips", "^(?!(?s:.*)Note)")
    assert browser.complaints() == []


@timing.sensitive()
def test_lacking_a_role_is_no_failure(make_cluster, serve, browser):
    primary = {"exec": ["/bin/sh", "-c", "test $VIPGOSSIP_NODE = n1"], "role": True}
    cluster = make_cluster(2, check={"primary": primary})
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").settle("n1")
    for name in ("n1", "n2"):
        browser.open(serve(cluster[name]).url)
        browser.wait_text("#events", "Role check primary does not pass" if name == "n2"
                          else "Check primary passed")
        browser.wait_text("#detail", "No other node is ready")
        assert "failed" not in browser.text()
        assert browser.run("return document.querySelectorAll('.bad').length") == 0


@timing.sensitive()
def test_a_role_check_that_cannot_run_is_a_failure(make_cluster, serve, browser):
    cluster = make_cluster(1, check={"primary": {"exec": ["/bin/sh", "-c", "absent"],
                                                 "role": True}}).start()
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#nodes", "check primary failed")
    browser.wait_text("#events", "Check primary failed")


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_a_healed_partition_is_in_the_past_tense(three, page):
    three.net.isolate("n1")
    page.wait_text("#vips", "held by n2")
    three.net.heal()
    three.settle("n1")
    page.wait_text("#vips", r"held by n1\s+last change .* ago: a higher-ranked node held the VIP")
    assert "holds the VIP" not in page.text() + three["n2"].tool("status").stdout


@timing.sensitive()
def test_a_setting_in_a_remedy_is_shown_as_code(make_cluster, serve, browser):
    cluster = make_cluster(2, vip={"web": {"mode": "quorum"}})
    cluster.start()
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#problems", "a third node with witness = true, because", seconds=40)
    assert browser.text("#problems code") == "witness = true"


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


@pytest.mark.parametrize("command, output", [
    (["/bin/ls", "/missing"], "cannot access '/missing'"),
    (["/bin/sh", "-c", r"printf 'run \\376\\047reboot\\377\\047 or \\140halt\\140'; exit 1"],
     "'reboot?' or `halt`")], ids=("quotes", "marks"))
@timing.sensitive()
def test_quotes_from_a_check_are_no_command(make_cluster, serve, browser, command, output):
    cluster = make_cluster(2, check={"web": {"exec": command}}).start()
    browser.open(serve(cluster["n1"]).url)
    browser.wait_text("#problems", "repair the checked service.*" + re.escape(output))
    assert browser.run("return document.querySelectorAll('#verdict :is(code, button)').length") == 0


@timing.sensitive()
def test_a_short_list_opens_by_keyboard_and_by_touch(make_cluster, serve, browser):
    vips = {f"v{i}": {"address": [f"10.77.0.{110 + i}"]} for i in range(5)}
    vips["web"] = {"address": [f"10.77.0.{100 + i}" for i in range(6)]}
    cluster = make_cluster(2, vip=vips).start()
    cluster.settle("n1")
    cluster["n1"].drain()
    browser.open(serve(cluster["n2"]).url)
    browser.width(360)
    browser.wait_text("#events", "and 4 more moved from n1 to n2")
    for part, hidden, subject in (("#vips", "10.77.0.105", "addresses of web"),
                                  ("#nodes", "v3", "VIPs held by n2"),
                                  ("#events li", "v3", "VIPs")):
        button = browser.driver.find_element("css selector", f"{part} .more")
        holder = button.find_element("xpath", "..")
        assert hidden not in holder.text and button.text.endswith(" more")
        button.send_keys("\n")
        assert hidden in holder.text and browser.driver.switch_to.active_element == button
        assert "fewer" in button.accessible_name and subject in button.accessible_name
        browser.tap(button)
        cluster.wait_until(lambda: hidden not in holder.text, "the list has closed")
    button = browser.driver.find_element("css selector", "#lanes .more")
    button.send_keys("\n")
    assert button.accessible_name == "(fewer): VIPs in the timeline"
    assert browser.run("return document.querySelectorAll('.lane.first').length") == 6
    assert browser.run("return document.documentElement.scrollWidth") <= 360
    assert min(browser.run(SIZES)) >= 44
    browser.width(1200)
    assert browser.complaints() == []


@timing.sensitive()
def test_on_a_phone_a_finger_fits_each_button_and_no_duration_wraps(three, page):
    three["n3"].kill()
    page.wait_text("#problems", "nothing listens")
    page.width(360)
    assert min(page.run(SIZES)) >= 44
    assert set(page.run(LATER + WRAPPED)) == {1}
    page.width(1200)


@timing.sensitive()
def test_it_fits_a_phone_names_everything_and_makes_the_address_prominent(page):
    for width in (360, 1200):
        page.width(width)
        assert page.run("return document.documentElement.scrollWidth") <= width
        assert page.text("#vips h3") == "10.77.0.100"
        assert page.run(FONT_SIZE, "#vips h3") > 1.3 * page.run(FONT_SIZE, "#vips .state")
    page.width(360)
    page.wait_text("#vips", r"(?s)held by n1.*Next\s+n2\s+Standbys\s+2")
    assert page.run(CLIPPED, "frankfurt-node-1") == page.run(CLIPPED, "n" * 63) == 0
    page.width(1200)
    assert page.run(NAMELESS) == 0
    assert page.run("return document.querySelector('[role=status] h1').innerText")
    assert page.run("return [...document.querySelectorAll('h1, h2, h3')].length") >= 5
