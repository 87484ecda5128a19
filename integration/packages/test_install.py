# SPDX-License-Identifier: MIT
"""What `cmake --install` makes, run from where it was put."""
import os
import pathlib
import subprocess
import tempfile

import pytest

from lab import paths, timing


@pytest.fixture
def prefix():
    """Installed below a prefix that nobody knew when it was built."""
    with tempfile.TemporaryDirectory(prefix="vg-prefix-") as directory:
        os.chmod(directory, 0o755)  # the daemons are not root there
        subprocess.run(["cmake", "--install", paths.BUILD, "--prefix", directory], check=True,
                       capture_output=True, timeout=60, umask=0o077)
        yield pathlib.Path(directory)


@pytest.mark.main_path
@timing.sensitive()
def test_the_daemon_finds_its_programs_below_any_prefix(make_cluster, prefix):
    cluster = make_cluster(1, check={"file": {"exec": ["/bin/true"]}},
                           webhook="http://127.0.0.1:9100/messages")
    node = cluster["n1"]
    node.programs = prefix / "sbin"
    (prefix / "sbin" / "vipgossip").symlink_to(prefix / "bin" / "vipgossip")
    cluster.start()
    cluster.wait_holder("n1")
    programs = {os.readlink(f"/proc/{pid}/exe") for pid in node.pids()}
    assert programs >= {str(prefix / path) for path in (
        "sbin/vipgossipd", "libexec/vipgossip/vipgossip-engine",
        "libexec/vipgossip/vipgossip-checker", "libexec/vipgossip/vipgossip-webhook")}
