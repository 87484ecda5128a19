# SPDX-License-Identifier: MIT
"""Files that are wrong, files that differ, and no file at all."""
import os
import re
import select
import subprocess
import time

import pytest

from lab import cluster as lab_cluster
from lab import daemon, network, paths, timing

VIP = "10.77.0.100"

GOOD = """cluster = "lab"
key_file = "/nonexistent/cluster.key"
node "n1" { address = {"10.77.0.1"} priority = 200 }
node "n2" { address = {"10.77.0.2"} }
vip "web" { address = {"10.77.0.100"} }
"""

# What is wrong, the line that replaces or follows, the number of the line that is blamed.
BAD = [
    ("unknown key", GOOD + 'colour = "red"\n', 6),
    ("unknown key in a section", GOOD.replace("priority = 200", "weight = 200"), 3),
    ("address that is none", GOOD.replace("10.77.0.2", "10.77.0.256"), 4),
    ("vip address that is none", GOOD.replace("10.77.0.100", "web.example"), 5),
    ("duplicate node", GOOD.replace('node "n2"', 'node "n1"'), 4),
    ("two nodes with one address", GOOD.replace("10.77.0.2", "10.77.0.1"), 4),
    ("priority out of range", GOOD.replace("priority = 200", "priority = 256"), 3),
    ("priority 0", GOOD.replace("priority = 200", "priority = 0"), 3),
    ("duration without a unit", GOOD + 'interval = "100"\n', 6),
    ("duration out of range", GOOD + 'interval = "1ms"\n', 6),
    ("duration with a blank", GOOD + 'interval = "100 ms"\n', 6),
    ("number with a leading 0", GOOD + "port = 07112\n", 6),
    ("scalar given twice", GOOD + 'cluster = "other"\n', 6),
    ("check of nothing", GOOD + 'check "docker" { rise = 2 }\n', 6),
    ("check of two things", GOOD + 'check "x" {\n tcp = "a:1"\n interface = "eth0"\n}\n', 8),
    ("hook without a path", GOOD + 'hook = "logger"\n', 6),
    ("a lease of less than three intervals in mode quorum",
     GOOD.replace('address = {"10.77.0.100"}',
                  'address = {"10.77.0.100"} mode = "quorum" lease = "500ms"'), 5),
]


@pytest.mark.parametrize("what,text,line", BAD, ids=[bad[0] for bad in BAD])
@pytest.mark.parametrize("option", [["-t"], []], ids=["test", "start"])
def test_bad_configuration_exits_2_and_names_file_and_line(tmp_path, what, text, line, option):
    path = tmp_path / "vipgossip.conf"
    path.write_text(text)
    done = subprocess.run([paths.DAEMON, *option, "-c", path], capture_output=True, text=True,
                          timeout=10, check=False)
    assert done.returncode == 2, what
    assert f"{path}:{line}: " in done.stderr


@pytest.mark.parametrize("text", [GOOD.rstrip().removesuffix("}"), "", "node {", "\0\xff\xfe"],
                         ids=["missing brace", "empty", "no title", "no text at all"])
@pytest.mark.main_path
def test_broken_file_exits_2(tmp_path, text):
    path = tmp_path / "vipgossip.conf"
    path.write_text(text, encoding="latin-1")
    done = subprocess.run([paths.DAEMON, "-t", "-c", path], capture_output=True, text=True,
                          timeout=10, check=False)
    assert done.returncode == 2
    assert str(path) in done.stderr


@pytest.mark.parametrize("command", ["-c <(cat {})", "-c /dev/stdin < {}",
                                     "-c /dev/stdin < <(sleep 0.2; cat {})"],
                         ids=["process substitution", "redirection", "slow pipe"])
def test_a_file_from_a_pipe_is_read_whole(tmp_path, command):
    path = tmp_path / "vipgossip.conf"
    path.write_text(GOOD + "# and more than a pipe holds at once\n" * 9000)
    done = subprocess.run(["bash", "-c", f"{paths.DAEMON} -t {command.format(path)}"],
                          capture_output=True, text=True, timeout=10, check=False)
    assert done.returncode == 0, done.stderr


def test_the_process_that_reads_the_file_ends_with_the_daemon(tmp_path):
    path = tmp_path / "vipgossip.conf"
    os.mkfifo(path)
    # The writer comes first: without one, the daemon finds the pipe empty.
    with open(path, "r+b", buffering=0) as pipe, \
            subprocess.Popen([paths.DAEMON, "-t", "-c", path]) as parent:
        pipe.write(b"#")
        while select.select([pipe], [], [], 0)[0]:  # until the reader has read that
            time.sleep(0.01)
        readers = list(network.children(parent.pid))
        parent.terminate()
        has_ended = network.wait_gone(readers, timeout=5)
        if not has_ended:
            network.kill(readers)
    assert readers and has_ended


def test_variables_that_do_not_count_are_named(tmp_path):
    path = tmp_path / "vipgossip.conf"
    environment = dict(os.environ, VIPGOSSIP_PEER="10.77.0.1", VIPGOSSIP_PORT="1")

    def run():
        return subprocess.run([paths.DAEMON, "-t", "-c", path], capture_output=True, text=True,
                              timeout=10, check=False, env=environment)

    done = run()
    assert done.returncode == 2 and "did you mean VIPGOSSIP_PEERS?" in done.stderr
    path.write_text(GOOD)
    done = run()
    assert done.returncode == 0 and "VIPGOSSIP_PORT" in done.stdout
    assert "did you mean VIPGOSSIP_PEERS?" in done.stdout


@pytest.mark.parametrize("path", ["/tmp", "/nonexistent/vipgossip.conf"])
def test_directory_or_missing_file_exits_2(path):
    done = subprocess.run([paths.DAEMON, "-t", "-c", path], capture_output=True, text=True,
                          timeout=10, check=False)
    assert done.returncode == 2
    assert path in done.stderr


def test_good_file_passes_the_test_without_key_or_local_address(tmp_path):
    path = tmp_path / "vipgossip.conf"
    path.write_text(GOOD)
    done = subprocess.run([paths.DAEMON, "-t", "-c", path], capture_output=True, text=True,
                          timeout=10, check=False)
    assert done.returncode == 0, done.stderr


def test_usage_error_exits_2():
    assert subprocess.run([paths.DAEMON, "--no-such-option"], capture_output=True, timeout=10,
                          check=False).returncode == 2


@timing.sensitive()
def test_start_on_a_host_with_no_nodes_address_names_both_lists(make_cluster):
    cluster = make_cluster(2)
    stranger = cluster.add_node("stranger", cluster.net.hosts[network.CLIENT])
    stranger.start()
    cluster.wait_until(lambda: "waiting for one" in stranger.log_text(), "it waits")
    assert "10.77.0.1" in stranger.log_text()
    assert stranger.host.v4 in stranger.log_text()
    stranger.stop_cleanly()


@timing.sensitive()
def test_different_files_still_make_one_holder_each_and_status_warns(make_cluster):
    cluster = make_cluster(2)
    more = {"extra": {"address": ["10.77.0.101"]}}
    cluster["n2"].write_config({**cluster.config, "vip": {**cluster.config["vip"], **more}})
    cluster.start()
    cluster.settle("n1")
    cluster.wait_holder("n2", "10.77.0.101")
    for name, other in (("n1", "n2"), ("n2", "n1")):
        cluster.wait_until(lambda name=name, other=other: cluster[name].sees(other)["config"] ==
                           "differs", f"{name} says that {other}'s configuration differs")
    assert cluster["n1"].tool("status").returncode == 1
    cluster.assert_no_overlap(beyond_ms=5)


@timing.sensitive()
def test_same_files_are_the_same(two):
    assert two["n1"].sees("n2")["config"] == "same"
    assert two["n2"].sees("n1")["config"] == "same"


class Environment(daemon.Daemon):
    """vipgossipd as in a container: no file, and directories of its own."""

    def __init__(self, host, directory, **variables):
        super().__init__(host, directory)
        self.environment = {"PATH": os.environ["PATH"],
                            **{f"VIPGOSSIP_{key}": text for key, text in variables.items()}}

    def command(self):
        return [*daemon.PRIVATE, str(paths.DAEMON)]

    def status(self):
        done = subprocess.run(
            ["nsenter", f"--mount=/proc/{self.process.pid}/ns/mnt", paths.TOOL, "status"],
            capture_output=True, text=True, timeout=10, check=False)
        return done.returncode, done.stdout


def environment_node(cluster, name, **variables):
    key = {} if "KEY" in variables else {"KEY": cluster.key.strip()}
    node = Environment(cluster.net.hosts[name], cluster.directory / f"env-{name}",
                       PEERS="10.77.0.1=200,10.77.0.2=100", VIRTUAL_IPS=VIP, INTERVAL="200ms",
                       **key, **variables)
    cluster.closers.append(node.close)
    node.start(env=node.environment)
    return node


def test_environment_alone_makes_a_cluster(make_cluster):
    cluster = make_cluster(2)
    first = environment_node(cluster, "n1")
    environment_node(cluster, "n2")
    cluster.wait_holder("n1")
    cluster.wait_until(lambda: first.status()[0] == 0, "status is OK in the container")
    first.stop_cleanly()
    cluster.wait_holder("n2")


def test_environment_priority_overrides_that_of_the_list(make_cluster):
    cluster = make_cluster(2)
    environment_node(cluster, "n1")
    environment_node(cluster, "n2", PRIORITY="250")
    cluster.wait_holder("n2")


@pytest.mark.parametrize("culprit, value", [
    ("KEY", None), ("KEY", ""), ("KEY", "short"), ("VIRTUAL_IPS", None),
    ("PEERS", "10.77.0.1=300"), ("COLOUR", "red"),
], ids=["no key", "empty key", "short key", "no virtual ip", "priority 300", "unknown name"])
@timing.sensitive()
def test_bad_environment_exits_2_and_names_the_variable(make_cluster, culprit, value):
    good = {"PEERS": "10.77.0.1", "VIRTUAL_IPS": VIP, "KEY": lab_cluster.KEY_EXAMPLE}
    variables = {name: text for name, text in (good | {culprit: value}).items() if text is not None}
    cluster = make_cluster(1)
    node = Environment(cluster.net.hosts["n1"], cluster.directory / "env", **variables)
    cluster.closers.append(node.close)
    node.start(env=node.environment)
    node.assert_exit(2)
    error = node.log_text().partition("error: ")[2]
    assert re.findall(r"VIPGOSSIP_\w+", error)[:1] == [f"VIPGOSSIP_{culprit}"], error


def test_environment_together_with_a_file_exits_2(make_cluster):
    cluster = make_cluster(1)
    cluster["n1"].start(env={"PATH": os.environ["PATH"], "VIPGOSSIP_PEERS": "10.77.0.1"})
    cluster["n1"].assert_exit(2)
