# SPDX-License-Identifier: MIT
"""Fixtures of the integration tests. `make_cluster` is the one that nearly every test asks for."""
import contextlib
import os
import pathlib
import signal
import sys
import time

import pytest
from _pytest import junitxml, runner

sys.path.insert(0, str(pathlib.Path(__file__).parent))

from lab import cluster as lab_cluster  # noqa: E402
from lab import again, audit, earlier, netns, paths, safety, stalls, timing, web  # noqa: E402
from lab.profiles import names as profile_names  # noqa: E402

pytest_plugins = ("lab.doctor", "lab.hooks", "lab.members", "lab.mock_pools", "lab.sites")

# Only ends a test that hangs: the waits have limits of their own.
TEST_SECONDS = 300
# The lab's times are written for an interval of 100 ms. A holder survives a stall of 0.7 intervals,
# so at twice that interval a pause of 100 ms moves no VIP.
STRETCH = 2
LONG = {"long", "docker", "mesh"}
# What VG_MINUTES asks for, and room for what comes before and after.
LONG_TEST_SECONDS = 60 * int(os.environ.get("VG_MINUTES", "10")) + 1200
NO_NAMESPACES = "no network namespace can be made"


def is_long(item):
    return any(marker.name in LONG for marker in item.iter_markers())


def reset_environment():
    """Removes variables that the programs read, also in a run without scripts/test."""
    os.environ["VG_BUILD"] = str(paths.BUILD)
    for name in list(os.environ):
        if name.startswith(("VIPGOSSIP_", "KEEPALIVED_", "COLUMNS")):
            del os.environ[name]
    os.unsetenv("COLUMNS")  # pytest loads readline, which sets it behind the back of os.environ
    os.umask(0o022)


def pytest_addoption(parser):
    parser.addoption("--network", default=os.environ.get("VG_NETWORK", "plain"),
                     metavar="NAME[+NAME]",
                     help="the network of each cluster whose test names none (also VG_NETWORK): "
                          + ", ".join(profile_names.PROFILES))


def pytest_configure(config):
    try:
        profile_names.parse(config.getoption("--network"))
    except ValueError as error:
        raise pytest.UsageError(error) from error


def pytest_runtest_setup(item):
    item.has_failed, item.audit_errors = False, []
    safety.OBSERVED.holders = 0
    again.TIMERS_MS.clear()
    timing.begin_wait()
    audit.begin()
    if netns.PRIVILEGES != "all" and (marker := item.get_closest_marker("root")):
        pytest.skip(f"needs the host's root to {marker.args[0]}")


def end_audit(item):
    """Returns the crashes and the overlaps that the test has not declared."""
    declared = item.get_closest_marker("two_holders")
    item.audit_errors += audit.end([marker.args[0] for marker in item.iter_markers("crash")],
                                   declared and audit.TwoHolders(*declared.args, **declared.kwargs))
    return item.audit_errors


@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item):
    """Runs after a test that has passed. One that has failed is audited with its report."""
    if errors := end_audit(item):
        raise errors[0]


def name_in_tally(item):
    *folders, name = junitxml.mangle_test_address(item.nodeid)
    return f"{'.'.join(folders)}: {name}"


def pytest_collection_modifyitems(config, items):
    """Tests marked long, docker or mesh run only when asked for by -m, and never as a main path.
    VG_ONLY selects one test of a long part, by its name in the tally."""
    if only := os.environ.get("VG_ONLY"):
        chosen = [item for item in items if name_in_tally(item) == only]
    elif config.getoption("-m") in ("", "main_path"):
        chosen = [item for item in items if not is_long(item)]
    else:
        return
    config.hook.pytest_deselected(items=[item for item in items if item not in chosen])
    items[:] = chosen


def pytest_collection_finish(session):
    """Builds the previous release now, so that no test spends its time limit on that. A main path
    must not need it."""
    if netns.PRIVILEGES == "none":
        return
    modules = {item.module for item in session.items if not item.get_closest_marker("main_path")}
    if any(hasattr(module, "earlier") for module in modules) and not earlier.missing():
        # The tests that need it fail with the same error; the others run.
        with contextlib.suppress(RuntimeError):
            earlier.programs()


def pytest_sessionstart(session):
    """Without the programs every test would wait for its time limit."""
    reset_environment()
    if paths.missing() and not session.config.getoption("--collect-only"):
        pytest.exit(f"not built: {' '.join(paths.missing())}", returncode=1)
    stalls.shared_path = getattr(session.config, "workerinput", {}).get("stalls")


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node):
    node.workerinput["stalls"] = stalls.witness().path


def stop_on_signal(number, _frame):
    """SIGTERM ends the run as Ctrl-C does: with all fixtures torn down."""
    raise KeyboardInterrupt(f"signal {number}")


def pytest_runtest_protocol(item, nextitem):
    """As pytest's own, but see lab/again.py; long runs judge the machine's stalls themselves."""
    if is_long(item):
        return None
    stalls.witness().forget(time.monotonic_ns())
    item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
    for report in again.run(lambda: runner.runtestprotocol(item, log=False, nextitem=nextitem),
                            lambda text: item.user_properties.append((again.PROPERTY, text))):
        item.ihook.pytest_runtest_logreport(report=report)
    item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)
    return True


def pytest_terminal_summary(terminalreporter):
    lines = again.noted(one for some in terminalreporter.stats.values() for one in some)
    if lines:
        terminalreporter.section("retries")
    for line in lines:
        terminalreporter.write_line(line)


@pytest.fixture(scope="session", autouse=True)
def clean_machine():
    signal.signal(signal.SIGTERM, stop_on_signal)
    with pytest.MonkeyPatch.context() as patch:
        if netns.PRIVILEGES == "none":
            patch.setattr(netns, "make", lambda _names: pytest.skip(NO_NAMESPACES))
        else:
            netns.sweep()
        yield


@pytest.fixture(autouse=True)
def time_limit(request):
    """No test may hang: it fails where it stands."""
    seconds = LONG_TEST_SECONDS if is_long(request.node) else TEST_SECONDS

    def expire(_number, _frame):
        raise safety.SafetyError(f"test took more than {seconds} s")

    signal.signal(signal.SIGALRM, expire)
    signal.alarm(seconds)
    yield
    signal.alarm(0)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    """Records retries, the stall that earns one and, for the fixtures, whether the test failed."""
    item.user_properties += [(again.PROPERTY, text) for text in again.INNER]
    again.INNER.clear()
    report = (yield).get_result()
    if call.when == "call":
        item.has_failed = report.failed
    if not report.failed:
        return
    report.stall_ms = 0
    if call.when == "teardown" or not call.excinfo:
        return
    if errors := end_audit(item):
        report.sections.append(("not declared by the test", "\n".join(map(str, errors))))
    if any(isinstance(error, safety.SafetyError) for error in errors):
        item.user_properties.append((safety.PROPERTY, "yes"))
    if not is_long(item):
        report.stall_ms, why = min(again.explain(error, stalls.witness())
                                   for error in (call.excinfo.value, *errors))
        report.sections.append(("retry", why))


@pytest.fixture
def make_cluster(request):
    """Makes clusters (see lab.cluster.Cluster), and takes each away at the end of the test. The
    logs of a failed test are printed before they go. Long tests run at 100 ms. Harm that a profile
    of the network has seen fails the test."""
    made = []

    def make(*arguments, **changes):
        stretch = 1 if "interval" in changes or is_long(request.node) else STRETCH
        changes.setdefault("interval", f"{100 * stretch}ms")
        changes.setdefault("profiles", profile_names.parse(request.config.getoption("--network")))
        for profile in changes["profiles"]:
            if reason := profile.missing():
                pytest.skip(reason)
        made.append(lab_cluster.Cluster(*arguments, **changes))
        made[-1].stretch = stretch
        return made[-1]

    yield make
    with contextlib.ExitStack() as cleanup:
        for one in made:
            cleanup.callback(one.close)
        harm = [text for one in made for text in one.net.harm()]
        if harm or request.node.has_failed:
            for one in made:
                print(one.report())
    safety.require(not harm, "\n".join(harm))


@pytest.fixture
def three(make_cluster):
    """n1 (200), n2 (150), n3 (100), running; n1 holds the VIP and all agree."""
    cluster = make_cluster(3)
    cluster.start()
    cluster.settle("n1")
    return cluster


@pytest.fixture
def two(make_cluster):
    """n1 (200) and n2 (150), running; n1 holds the VIP and both agree."""
    cluster = make_cluster(2)
    cluster.start()
    cluster.settle("n1")
    return cluster


@pytest.fixture
def patient(make_cluster):
    """As `two`, for tests of programs that hang: heartbeats come once a second, so that none is
    late because the machine is busy."""
    cluster = make_cluster(2, interval="1s")
    cluster.start()
    cluster.settle("n1")
    return cluster


@pytest.fixture
def serve():
    """Starts `vipgossip serve` for a node, and ends it whatever happens."""
    made = []

    def start(node, **options):
        made.append(web.Serve(node, **options))
        return made[-1]

    yield start
    codes = [one.close() for one in made]
    assert codes == [0] * len(made)
