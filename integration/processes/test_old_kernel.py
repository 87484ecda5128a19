# SPDX-License-Identifier: MIT
"""A host without pidfd_open is told so, and its configuration is not blamed."""
import errno
import subprocess
import sys

import pytest

from lab import paths


@pytest.mark.parametrize("error, text", [(errno.ENOSYS, "needs Linux 5.4 or later"),
                                         (errno.EPERM, "a seccomp filter denies pidfd_open")])
def test_the_daemon_and_the_doctor_name_the_cause(make_cluster, error, text):
    cluster = make_cluster(1)

    def run(*command):
        done = subprocess.run(cluster.net.hosts["n1"].ns.command(
            sys.executable, str(paths.ROOT / "integration/lab/refuse_pidfd.py"), str(error),
            *map(str, command), "-c", str(cluster["n1"].file)), stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, timeout=30, check=False)
        assert text in " ".join(done.stdout.split())
        return done

    assert run(paths.DAEMON).returncode == run(paths.DAEMON, "-t").returncode == 1
    assert "Correct the file" not in run(paths.TOOL, "doctor").stdout
