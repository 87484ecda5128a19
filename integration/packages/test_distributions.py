# SPDX-License-Identifier: MIT
"""Debian 13: the tree built and packaged in its user land, and its daemon in one cluster with those
that were built here. Run by `scripts/test --long distributions`."""
import urllib.request

import pytest

from lab import paths, roots, safety, web
from lab.chroot import Chroot

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def release():
    """With the tree in /src, and what its own scripts/install-deps has installed."""
    if roots.missing():
        pytest.skip(roots.missing())
    one = Chroot(roots.release("trixie", "demo", "package"))
    try:
        one.bring_tree()
        yield one
    finally:
        one.close()


@pytest.fixture(scope="module")
def installed(release):
    """From the package that scripts/package makes there."""
    package = release.call("/src/scripts/package", "/out").splitlines()[-1]
    release.call("apt-get", "-q", "-y", "install", package)
    return release


def run_in(release, cluster, name, program="/usr/sbin/vipgossipd"):
    """That node's daemon is the release's own."""
    node = cluster[name]
    release.share(cluster.directory)
    node.command = lambda: release.command(program, "-c", node.file)


def fail_over_and_back(cluster):
    """n1 is killed, and comes back."""
    cluster.start()
    cluster.settle("n1")
    cluster["n1"].kill()
    cluster.wait_holder("n2")
    cluster.wait_agreed("n2", nodes=["n2", "n3"])
    cluster.start("n1")
    cluster.settle("n1")
    assert cluster["n1"].stop() == 0
    cluster.wait_holder("n2")
    for node in cluster.nodes.values():
        assert not safety.CRASH_LOG.search(node.log_text()), cluster.report()


@pytest.mark.parametrize("theirs", ["n1", "n2"])
@pytest.mark.two_holders("the kernel of a killed holder")
def test_its_daemon_and_ours_take_over_from_each_other(make_cluster, installed, theirs):
    cluster = make_cluster(3, check={"file": {"exec": ["/bin/true"]}})
    run_in(installed, cluster, theirs)
    fail_over_and_back(cluster)


def test_its_server_answers_within_its_filter(two, installed):
    installed.share(two.directory)
    server = web.Serve(two["n1"], tool=installed.command("/usr/bin/vipgossip"))
    try:
        codes = [server.ask(path)[0] for path in ("/", "/status", "/metrics", "/nothing")]
        with urllib.request.urlopen(server.url + "events", timeout=20) as events:
            assert any(line.startswith(b"data: ") for line in events)
    finally:
        code = server.close()
    assert (codes, code) == ([200, 200, 200, 404], 0), server.log_text()


@pytest.mark.two_holders("the kernel of a killed holder")
def test_programs_that_were_built_here_run_with_the_libraries_there(make_cluster, release):
    """One .deb serves all releases, so it may need no library that has another name there."""
    cluster = make_cluster(3, check={"file": {"exec": ["/bin/true"]}})
    release.share(paths.BUILD)
    run_in(release, cluster, "n1", paths.DAEMON)
    fail_over_and_back(cluster)
