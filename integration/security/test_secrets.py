# SPDX-License-Identifier: MIT
"""Where the key is, and where it is not: memory, logs, answers, core files."""
import base64
import binascii
import os
import pathlib
import signal
import subprocess
import sys

import pytest

from lab import daemon, memory, paths, timing

sys.path.insert(0, str(paths.ROOT / "proto" / "reference"))
import keys as reference  # noqa: E402


pytestmark = pytest.mark.skipif(
    not paths.filtered(), reason="a sanitizer has terabytes of memory and locks none of it")

CHILDREN = ("keeper", "engine", "conns", "state", "checker")
INSPECTING = {19, 21, 38}  # CAP_SYS_PTRACE, CAP_SYS_ADMIN, CAP_PERFMON


def forms(secret):
    """A secret as bytes and as people and programs write it; halves, too."""
    half = secret[:16]
    return {secret, half, secret[16:], base64.b64encode(secret), base64.b64encode(half)[:20],
            binascii.hexlify(half), binascii.hexlify(half).upper()}


class Secrets:
    """Every secret of a node in a cluster of n1 and n2, by name."""

    def __init__(self, cluster, own="n1", text=None):
        key = base64.b64decode(text or cluster.key)
        name = cluster.config["cluster"]
        seeds = {node: reference.node_seed(key, name, node) for node in cluster.nodes}
        public = reference.public_of_seed(seeds["n2" if own == "n1" else "n1"])
        self.key = key
        self.seed = seeds[own]
        self.pair = reference.pair_key(seeds[own], public)

    def all(self):
        return {"cluster key": self.key, "seed": self.seed, "pair key": self.pair}


@pytest.fixture
def verbose(make_cluster):
    """Two nodes that log everything."""
    cluster = make_cluster(2, log_level="debug")
    cluster.start()
    cluster.settle("n1")
    return cluster


def has(area, secret):
    return any(form in area.data for form in forms(secret))


def assert_keys_are_in_their_places(node, secrets):
    """The parent has the cluster key, the engine what is derived from it, the others nothing."""
    engine = node.engine_pid()
    children = [node.pid_of(name) for name in CHILDREN]
    assert None not in children
    for pid in children:
        text = b"".join(area.data for area in memory.areas(pid) if "wr" in area.flags)
        assert b"lab" in text  # the cluster's name: the right memory was searched
        for name, secret in (item for one in secrets for item in one.all().items()):
            if pid != engine or name == "cluster key":
                assert not any(form in text for form in forms(secret)), \
                    f"{memory.status(pid)['Name']} has the {name}"


def test_cluster_key_reaches_no_child_during_or_after_a_reload(make_cluster):
    cluster = make_cluster(2, check={"up": {"exec": ["/bin/true"]}})
    cluster.start()
    cluster.settle("n1")
    node = cluster["n2"]
    second = base64.b64encode(os.urandom(32)).decode()
    secrets = [Secrets(cluster, "n2"), Secrets(cluster, "n2", second)]
    assert_keys_are_in_their_places(node, secrets)

    # The engine has the offer and has switched; the keeper has not even read it.
    node.write_key(f"{cluster.key.strip()}\n{second}\n")
    os.kill(node.keeper_pid(), signal.SIGSTOP)
    os.kill(node.process.pid, signal.SIGHUP)
    cluster.wait_until(lambda: any(has(area, secrets[1].seed) for area in
                                   memory.areas(node.engine_pid())), "the engine has the keyring")
    os.kill(node.engine_pid(), signal.SIGSTOP)  # or it loses patience with the keeper
    assert_keys_are_in_their_places(node, secrets)
    os.kill(node.keeper_pid(), signal.SIGCONT)
    cluster.wait_until(lambda: "reload: applied" in node.log_text(), "the keeper has switched")
    os.kill(node.engine_pid(), signal.SIGCONT)
    assert node.tool("reload").returncode == 0

    # A fork of a parent that has just handled keys.
    former = node.pid_of("state")
    os.kill(former, signal.SIGKILL)
    cluster.wait_until(lambda: node.pid_of("state") not in (None, former), "a new state process")
    assert_keys_are_in_their_places(node, secrets)
    areas = memory.areas(node.process.pid)
    for one in secrets:
        found = [area.flags for area in areas if has(area, one.key)]
        assert found and all({"lo", "dd", "wf"} <= set(flags) for flags in found)
        assert not [area.name for area in areas if has(area, one.seed) or has(area, one.pair)]


def test_engine_keeps_only_keys_that_it_uses_locked_and_out_of_core_files(verbose):
    secrets = Secrets(verbose)
    areas = memory.areas(verbose["n1"].engine_pid())
    assert not [area.name for area in areas if has(area, secrets.key)], "the cluster key"
    for secret in (secrets.seed, secrets.pair):
        found = [area for area in areas if has(area, secret)]
        assert found, "the keys that it uses are not where the test looks"
        for area in found:
            assert "lo" in area.flags, f"{area.name}: not locked in memory"
            assert "dd" in area.flags, f"{area.name}: would be in a core file"


@pytest.mark.main_path
def test_no_key_is_in_a_log_or_in_an_answer(verbose):
    node = verbose["n1"]
    told = [node.log_text(), node.tool("status", "--json").stdout, node.tool("status").stdout,
            node.tool("events", "--json").stdout, node.tool("events").stdout]
    assert all(told)
    for name, secret in Secrets(verbose).all().items():
        for form in forms(secret):
            for text in told:
                assert form not in text.encode(), name


def test_a_key_among_the_arguments_is_not_repeated():
    key = base64.b64encode(os.urandom(32)).decode()
    for command in ((paths.DAEMON, key), (paths.DAEMON, f"--key={key}"), (paths.TOOL, key),
                    (paths.DAEMON, "-t", "-c", key), (paths.TOOL, "pubkey", key),
                    (paths.TOOL, "doctor", "-c", key), (paths.TOOL, "status", f"--key={key}")):
        done = subprocess.run(command, capture_output=True, text=True, timeout=20, check=False)
        assert done.returncode != 0 and key[8:20] not in done.stdout + done.stderr, command


def test_a_token_among_the_arguments_is_not_repeated(tmp_path):
    token = "LRK9DAWQ1ZAEFSrCNEEzLCUwhYX1U3g7wMg4dTlkkDC96fyDuyJ39nVbVjCKSDfj"
    socket = ("--socket", tmp_path / "missing")
    for words in ((token,), ("drain", *socket, token), ("status", *socket, token),
                  ("events", *socket, token), ("import", token), ("decode", token),
                  ("status", "--socket", token), ("status", "--json", "--socket", token),
                  ("drain", *socket, "--wait", token), ("status", f"--{token}")):
        done = subprocess.run((paths.TOOL, *words), capture_output=True, text=True, timeout=20,
                              cwd=tmp_path, check=False)
        said = done.stdout + done.stderr
        assert done.returncode != 0 and "(hidden)" in said and token[:12] not in said, words


@pytest.mark.parametrize("mistake", [
    'http = "htp://me:hunter2@host/hunter2"', 'http = "http://host/a b/hunter2"',
    "http = http://host/ hunter2", "exec = /usr/bin/mysqladmin -phunter2",
    'exec = "MYSQL_PWD=hunter2 mysqladmin ping"', 'exec = "mysqladmin -phunter2 ping"',
    'http = "http://host/"  header = Authorization: hunter2'])
def test_the_error_for_a_mistyped_check_does_not_repeat_its_password(tmp_path, mistake):
    file = tmp_path / "vipgossip.conf"
    file.write_text(f"cluster = a\nvip b {{ address = 10.0.0.9 }}\ncheck c {{ {mistake} }}\n")
    done = subprocess.run((paths.DAEMON, "-t", "-c", file), capture_output=True, text=True,
                          timeout=20, check=False)
    assert f"{file}:3: " in done.stderr and "hunter2" not in done.stderr


@timing.sensitive()
def test_the_output_of_programs_keeps_its_letters_and_loses_secrets_and_controls(make_cluster):
    cluster = make_cluster(1)
    node, program = cluster["n1"], cluster.directory / "say"
    program.write_text(f"#!/bin/sh\necho 'Tr\u00e4ger \u009b2J | {cluster.key.strip()} "
                       f"x{chr(0xe4) * 99}'; exit 2\n", encoding="utf-8")
    program.chmod(0o755)
    node.write_config({**cluster.config, "hook": [str(program)],
                       "check": {"say": {"exec": [str(program)]}}})
    cluster.start()
    said = "exit code 2: Tr\u00e4ger ??2J | (hidden) x\u00e4"
    cluster.wait_until(lambda: f"holding: {said}" in node.log_text(), "the hook has run")
    assert node.status()["checks"][0]["detail"] == said + "\u00e4" * 27  # cut between two letters
    assert said in node.tool("status").stdout and said in node.tool("events").stdout
    text, _, numbers = node.tool("status", "--perfdata").stdout.partition("|")
    assert said.replace("|", "\u00a6") in text and numbers.startswith(" 'VIPs held'=1")


@timing.sensitive()
def test_the_output_of_programs_repeats_no_token_of_their_arguments(make_cluster):
    cluster = make_cluster(1)
    node, program = cluster["n1"], cluster.directory / "say"
    program.write_text('#!/bin/sh\necho "$*: refused" >&2; exit 2\n')
    program.chmod(0o755)
    url = "http://db/?token=sesame"
    node.write_config({**cluster.config, "hook": [str(program), url],
                       "check": {"say": {"exec": [str(program), url, "-pswordfish", "/missing"]}}})
    cluster.start()
    cluster.wait_until(lambda: "holding: exit code 2: http://db/(hidden): refused"
                       in node.log_text(), "the hook has run")
    assert node.status()["checks"][0]["detail"] == (
        "exit code 2: http://db/(hidden) -p(hidden) /missing: refused")
    said = node.log_text() + node.tool("status").stdout + node.tool("events").stdout
    assert "sesame" not in said and "swordfish" not in said


def test_key_of_the_environment_is_wiped_from_it(make_cluster):
    cluster = make_cluster(2)
    start_without_a_file(cluster, "n1")
    cluster.wait_holder("n1")
    parent, *children = [memory.areas(pid) for pid in cluster["n1"].pids()]
    assert len(children) == 4  # keeper, conns, state, engine
    for areas in ([area for area in parent if "wf" not in area.flags], *children):
        for area in areas:
            assert not has(area, base64.b64decode(cluster.key)), area.name
    for pid in cluster["n1"].pids():
        environment = pathlib.Path(f"/proc/{pid}/environ").read_bytes()
        assert cluster.key.strip().encode() not in environment


def start_without_a_file(cluster, name):
    peers = ",".join(f"{one.host.v4}={100 + number}"
                     for number, one in enumerate(cluster.nodes.values()))
    cluster[name].start_without_file(
        PEERS=peers, CLUSTER="lab", VIRTUAL_IPS=cluster.config["vip"]["web"]["address"][0],
        INTERVAL="200ms")


def as_equal_of(pid):
    """The start of a command line that runs with the user, group and capabilities of a process.
    The capabilities that let root inspect any process are left out."""
    status = memory.status(pid)
    permitted = int(status["CapPrm"], 16)
    kept = ",".join(["-all", *(f"+cap_{number}" for number in range(64)
                               if permitted >> number & 1 and number not in INSPECTING)])
    return ["setpriv", f"--reuid={status['Uid'].split()[0]}", f"--regid={status['Gid'].split()[0]}",
            "--clear-groups", f"--bounding-set={kept}", f"--inh-caps={kept}",
            f"--ambient-caps={kept}"]


def can_inspect(prefix, pid):
    """Yama may guard /proc/PID/mem of any process; /proc/PID/environ shows memory without that."""
    return subprocess.run([*prefix, "cat", f"/proc/{pid}/environ"], capture_output=True,
                          timeout=10, check=False).returncode == 0


@pytest.mark.root("switch users")
def test_no_process_leaves_a_core_file_or_lets_others_look(verbose):
    for pid in verbose["n1"].pids():
        limits = pathlib.Path(f"/proc/{pid}/limits").read_text(encoding="ascii")
        line = next(line for line in limits.splitlines() if line.startswith("Max core file size"))
        assert line.split()[4:6] == ["0", "0"]
        equal = as_equal_of(pid)
        with subprocess.Popen([*equal, "sh", "-c", "echo; read line"], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as unprotected:
            unprotected.stdout.readline()
            assert can_inspect(equal, unprotected.pid), "the attempt proves nothing"
        assert not can_inspect(equal, pid), memory.status(pid)["Name"]


def test_without_the_right_to_lock_memory_the_daemon_says_so_and_runs(make_cluster):
    cluster = make_cluster(2)
    node = cluster["n1"]
    plain = daemon.Vipgossip.command(node)
    node.command = lambda: ["prlimit", "--memlock=0:0", "setpriv", "--bounding-set=-ipc_lock",
                            "--inh-caps=-ipc_lock", *plain]
    cluster.start()
    cluster.settle("n1")
    assert "cannot lock the keys in memory" in node.log_text()
