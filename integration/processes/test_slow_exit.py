# SPDX-License-Identifier: MIT
"""A shutdown stays clean on a host that is slow to end a process."""
import ctypes
import os
import time

import pytest

PTRACE_DETACH, PTRACE_SEIZE = 17, 0x4206
PTRACE_O_TRACEEXIT = 0x40


def ptrace(request, pid, data=0):
    return ctypes.CDLL(None).ptrace(request, pid, None, ctypes.c_void_p(data))


@pytest.mark.root("trace the engine")
def test_an_engine_that_exits_late_after_a_clean_shutdown_is_not_killed(make_cluster):
    cluster = make_cluster(1)
    cluster.start().wait_holder("n1")
    node = cluster["n1"]
    engine = node.worker_pid()
    if ptrace(PTRACE_SEIZE, engine, PTRACE_O_TRACEEXIT) != 0:
        pytest.skip("ptrace is not allowed here")
    node.process.terminate()
    os.waitpid(engine, 0)  # it has closed its sockets, and stops just before its exit
    time.sleep(0.5)
    if ptrace(PTRACE_DETACH, engine) != 0:
        os.waitpid(engine, 0)  # a killed process waits for its tracer
    assert node.process.wait(10) == 0
    assert "killed the engine" not in node.log_text()
