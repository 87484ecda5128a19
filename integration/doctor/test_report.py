# SPDX-License-Identifier: MIT
"""`vipgossip report`: all that a colleague needs, and no secret."""
import os
import re
import subprocess

import pytest

from lab import daemon, paths, timing

SECRETS = ("hunter2", "swordfish", "bearer-of-news", "letmein1", "open-", "sesame", "in-the-path")


def report(node, *arguments, env=None):
    return subprocess.run(
        node.host.ns.command(str(paths.TOOL), "report", "--socket", str(node.socket), *arguments),
        capture_output=True, text=True, timeout=30, check=False, env={**os.environ, **(env or {})})


@pytest.mark.main_path
@timing.sensitive()
def test_report_has_everything_but_secrets(make_cluster):
    cluster = make_cluster(3, check={
        "web": {"http": "http://me:hunter2@10.77.0.1:1/in-the-path?token=swordfish", "weight": -1,
                "header": ["Authorization: Bearer bearer-of-news"]},
        **{f"odd{number}": {"http": f"http://me:open-{sign}sesame@10.77.0.1:1/", "weight": -1}
           for number, sign in enumerate("'/#?")},
        "disk": {"exec": ["/bin/echo", "login", "letmein1"], "weight": -1}})
    node = cluster["n2"]
    cluster.start()
    cluster.settle("n1")
    cluster.wait_until(lambda: "check web failed" in node.tool("status").stdout, "a check fails")
    done = report(node, env={"VIPGOSSIP_KEY": "letmein1"})
    assert done.returncode == 0, done.stderr
    for words in ("=== status", "=== doctor", "=== events", "=== configuration", str(node.file),
                  "=== status --json", "check web failed", 'node "n3"', "reachable", "vipgossip  "):
        assert words in done.stdout, words
    for secret in (*SECRETS, cluster.key.strip()):
        assert secret not in done.stdout, secret


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_report_has_what_the_other_nodes_say_of_themselves_and_how_old_it_is(make_cluster):
    cluster = make_cluster(3)
    cluster.start()
    cluster.settle("n1")
    assert cluster["n3"].tool("drain").returncode == 0
    cluster.wait_until(lambda: cluster["n2"].sees("n3")["drained"], "n2 knows of the drain")
    cluster["n1"].kill()
    cluster.wait_until(lambda: cluster["n2"].sees("n1")["state"] == "dead", "n2 misses n1")
    cluster.wait_agreed("n2")
    cluster.wait_until(lambda: cluster["n2"].sees("n3")["elects"]["web"] == "n2", "n3 has told n2")
    text = report(cluster["n2"]).stdout.partition("=== nodes: ")[2].partition("===")[0]
    first, _, second = text.partition("\nn3 (alive), ")
    assert re.search(r"n1 \(dead\), .* ago, so this may be out of date:\n  healthy; not drained",
                     first), first
    assert re.match(r".* ago, direct:\n"
                    r"  healthy; drained; (hears every live node|does not hear n1)\n"
                    r"  configuration [0-9a-f]{8}, same as on this node\n"
                    r"  VIP web: not the holder.*; priority 100; elects n2", second), second
    assert "\nn2 (" not in text


def test_report_goes_into_a_new_file_that_only_its_owner_reads(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    file = cluster.directory / "report.txt"
    assert report(node, str(file), "-c", str(node.file)).returncode == 0  # no daemon runs
    assert file.stat().st_mode & 0o777 == 0o600
    assert "no daemon answers" in file.read_text() and 'cluster = "lab"' in file.read_text()
    done = report(node, str(file), "-c", str(node.file))
    assert done.returncode == 1 and "File exists" in done.stderr


@timing.sensitive()
def test_report_of_a_file_with_a_typo_has_no_secret(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    cluster.start()
    cluster.wait_until(node.status, "n1 answers")
    good = node.file.read_text()
    node.file.write_text(f'hook_timeout = "hunter2 {"long " * 20}"\n{good}')
    assert "hunter2" in node.tool("reload").stderr  # which the daemon remembers
    node.file.write_text(f"hook = /usr/bin/mysqladmin -pswordfish!1 ping\n{good}")
    text = report(node).stdout
    assert f"{node.file}:1: (hidden)" in text and "hook = /usr/bin/mysqladmin (hidden)" in text
    assert not [secret for secret in SECRETS if secret in text]


@timing.sensitive()
def test_events_without_a_daemon_are_those_of_the_configured_state_dir(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    cluster.start()
    file = node.state / "events"
    cluster.wait_until(lambda: file.exists() and b"started" in file.read_bytes(), "one is kept")
    node.stop_cleanly()
    source = f"these events are from {file}"
    assert source in report(node, "-c", str(node.file)).stdout
    done = subprocess.run(
        [*daemon.PRIVATE, "sh", "-c", "mount -t tmpfs tmpfs /etc && mkdir /etc/vipgossip && "
         f"cp {node.file} /etc/vipgossip && exec {paths.TOOL} events"],
        capture_output=True, text=True, timeout=30, check=False)
    assert done.returncode == 3 and "started" in done.stdout and source in done.stderr
