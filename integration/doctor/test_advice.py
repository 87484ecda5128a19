# SPDX-License-Identifier: MIT
"""How doctor and the log present their advice."""
import re

from lab import timing
from lab.doctor import assert_line, doctor, run_doctor

NO_RETRY = "has holder_only, but fail_open is off"
REMEDY = "remove 'fail_open = false'"


def test_holder_only_without_fail_open_is_named_and_changes_no_result(make_cluster):
    cluster = make_cluster(2, fail_open=False,
                           check={"app": {"exec": ["/bin/true"], "holder_only": True}})
    cluster.start().settle("n1")
    node = cluster["n1"]
    cluster.wait_until(lambda: node.status()["status"] == "ok", "status is OK")
    assert_line(doctor(node)["configuration"], "ok", NO_RETRY, REMEDY)
    for text in run_doctor(node, "-c", node.file).stdout, node.log_text():
        assert NO_RETRY in text and REMEDY in text

    node.file.write_text(node.file.read_text().replace("fail_open = false", ""))
    assert node.tool("reload").returncode == 0
    assert doctor(node)["configuration"]["remedy"] is None
    assert node.log_text().count(NO_RETRY) == 1


def test_doctor_puts_no_full_stop_after_what_may_be_copied(make_cluster):
    node = make_cluster(2)["n1"]
    node.file.write_text('join = "10.1.0.1", "10.1.0.2"\n')
    lines = run_doctor(node, "--verbose", "-c", node.file).stdout.splitlines()
    assert lines[0].endswith('"}') and "Fix: " in lines[1]
    assert not [line for line in lines if line.endswith(".")]


@timing.sensitive()
def test_status_and_doctor_give_the_same_remedy_without_systemd(two):
    two["n2"].kill()
    two.wait_until(lambda: "nothing listens" in two["n1"].tool("status").stdout, "n2 is missed")
    for text in two["n1"].tool("status").stdout, doctor(two["n1"])["peers"]["remedy"]:
        assert re.search("(?i)start vipgossipd on n2", text) and "systemctl" not in text, text


def test_a_missing_certificate_is_to_be_created_and_not_copied(make_cluster):
    check = {"http": "https://127.0.0.1/", "ca_file": "/etc/vipgossip/missing.crt"}
    line = doctor(make_cluster(1, check={"api": check})["n1"])["programs"]
    assert_line(line, "fail", "missing.crt: No such file", "or correct the path")
    assert "'" not in line["remedy"]
