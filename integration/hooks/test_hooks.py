# SPDX-License-Identifier: MIT
"""The hook: called for every change, in order, and nobody's delay but its own."""
import http.server
import json
import os
import shutil
import signal
import socket
import subprocess
import threading
import time

import pytest

from lab import answering, paths, safety, timing
from lab.daemon import PASSWD
from lab.hooks import Hook, RECORDER, example, with_hooks


@pytest.mark.main_path
@timing.sensitive()
def test_the_hook_is_told_of_holding_and_of_standby(make_cluster):
    cluster, hooks = with_hooks(make_cluster, vip={"web": {"address": ["10.77.0.100",
                                                                       "10.77.0.102"]}})
    cluster.start()
    cluster.settle("n1")
    cluster.wait_until(lambda: hooks["n1"].events() == ["holding"], "n1 was told")
    variables, data = hooks["n1"].calls()[0]
    assert variables == {
        "VIPGOSSIP_EVENT": "holding", "VIPGOSSIP_VIP": "web", "VIPGOSSIP_STATE": "holding",
        "VIPGOSSIP_ADDRESSES": "10.77.0.100 10.77.0.102", "VIPGOSSIP_HOLDER": "n1",
        "VIPGOSSIP_REASON": "the VIP had no holder",
        "VIPGOSSIP_NODE": "n1", "VIPGOSSIP_CLUSTER": "lab",
        "VIPGOSSIP_CHECK": "", "VIPGOSSIP_PEER": "", "VIPGOSSIP_TEXT": data["text"]}
    assert data == {
        "event": "holding", "vip": "web", "addresses": ["10.77.0.100/32", "10.77.0.102/32"],
        "state": "holding", "holder": "n1", "reason": "the VIP had no holder", "node": "n1",
        "cluster": "lab", "check": None, "peer": None,
        "text": "n1 (cluster lab): VIP web is now held by this node: the VIP had no holder"}
    cluster["n1"].stop_cleanly()
    assert hooks["n1"].events() == ["holding", "standby"]  # before the daemon had ended
    assert hooks["n1"].calls()[1][1]["reason"] == "this node is shutting down"
    cluster.wait_until(lambda: hooks["n2"].events() == ["holding"], "n2 was told")


@timing.sensitive()
def test_the_hook_is_told_of_faults_and_of_checks(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    hook = Hook(node, "export VIPGOSSIP_ROUTINE=$HOOK_ROUTINE")
    flag = node.directory / "fit"
    flag.touch()
    node.write_config({**cluster.config, "hook": str(hook.program), "check": {"fit": {
        "exec": ["/usr/bin/test", "-e", str(flag)], "interval": "100ms", "fall": 1,
        "timeout": "2s"}}})
    cluster.start()
    cluster.wait_until(lambda: set(hook.events()) == {"health", "holding"}, "two calls")
    assert hook.calls()[0][0]["VIPGOSSIP_ROUTINE"] == "1", "a first pass is no recovery"
    flag.unlink()
    cluster.wait_until(lambda: len(hook.calls()) == 3, "a third one")
    variables, data = hook.calls()[2]
    assert (data["event"], data["state"], data["check"]) == ("health", "failed", "fit")
    assert data["reason"] == "the check failed: exit code 1"
    assert data["vip"] is None and variables["VIPGOSSIP_VIP"] == ""
    node.stop_cleanly()
    cluster.net.hosts["n1"].ns.ip("addr add 10.77.0.100/32 dev eth0")
    node.start()
    cluster.wait_until(lambda: "fault" in hook.events(), "the fault is told")


@pytest.mark.two_holders("a partition")
@timing.sensitive()
def test_two_holders_are_a_conflict_and_the_survivor_asserts_itself_again(make_cluster):
    cluster, hooks = with_hooks(make_cluster)
    cluster.start()
    cluster.settle("n1")
    cluster.net.isolate("n1")
    cluster.wait_until(lambda: cluster.holders() == {"n1", "n2"}, "both hold")
    cluster.net.heal()
    cluster.wait_holder("n1")
    cluster.wait_until(lambda: hooks["n1"].events()[-1:] == ["reassert"], "n1 was told")
    # Where n2 heard n1 first, it has yielded before it was heard holding.
    assert hooks["n1"].events() in (["holding", "conflict", "reassert"], ["holding", "reassert"])
    assert hooks["n1"].calls()[-1][1]["holder"] == "n1"
    cluster.wait_until(lambda: hooks["n2"].events()[-1] == "standby", "n2 was told")
    lines = cluster["n1"].tool("events", "--json").stdout.splitlines()
    found = [(one["from"], one["to"]) for one in map(json.loads, lines)
             if one["kind"] == "conflict"]
    assert found[-1] == ("n2", None)


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_a_hook_that_hangs_delays_no_takeover_and_is_killed(make_cluster):
    cluster, hooks = with_hooks(make_cluster, recipe="sleep 1000", hook_timeout="500ms")
    cluster.start()
    cluster.settle("n1")
    cluster["n1"].kill()
    cluster.wait_holder("n2", seconds=5)
    cluster.wait_until(lambda: "timed out after 500 ms (hook_timeout) and was killed"
                       in cluster["n2"].log_text(), "the log says so")
    assert hooks["n2"].calls() == []
    begun = time.monotonic()
    cluster["n2"].stop_cleanly()
    assert time.monotonic() - begun < 8


@timing.sensitive()
def test_calls_are_made_one_at_a_time_in_order(make_cluster):
    cluster, hooks = with_hooks(make_cluster, nodes=1, recipe="sleep 0.3")
    cluster.start()
    cluster.wait_holder("n1")
    cluster.net.link("n1", up=False)
    cluster.wait_holder(None)
    cluster.net.link("n1", up=True)
    cluster.wait_holder("n1")
    cluster.wait_until(lambda: len(hooks["n1"].events()) >= 3, "all calls are done")
    events = hooks["n1"].events()
    assert events[0] == events[-1] == "holding"
    assert events[1] in ("standby", "fault")


# Its failure is the first call of the hook, and the node holds the VIP all the same.
FAILING = {"exec": ["/bin/false"], "interval": "100ms", "timeout": "2s", "rise": 1, "fall": 1}


def reload(cluster, *names):
    for name in names:
        done = cluster[name].tool("reload")
        assert done.returncode == 0, done.stderr


@timing.sensitive()
def test_a_reload_ends_no_call_and_each_is_told_the_names_of_its_moment(make_cluster):
    """The VIP that comes with the reload stands before the other in the file."""
    cluster, hooks = with_hooks(make_cluster, nodes=1, recipe="sleep 1.5",
                                check={"up": {**FAILING, "interval": "60s"}})
    node = cluster["n1"]
    cluster.start()
    cluster.wait_holder("n1")  # the first call is for the check, and the second waits
    lasting = [node.pid_of(name) for name in ("keeper", "engine", "checker")]
    cluster.config["vip"] = {"another": {"address": ["10.77.0.103", "10.77.0.104"]},
                             **cluster.config["vip"]}
    cluster.config["check"]["up"]["fall"] = 7
    node.write_config({**cluster.config, "hook": [str(hooks["n1"].program), "argument"]})
    reload(cluster, "n1")
    cluster.wait_holder("n1", "10.77.0.104")
    cluster.wait_until(lambda: len(hooks["n1"].calls()) == 3, "three calls")
    told = [(data["event"], data["vip"], variables["VIPGOSSIP_ADDRESSES"], data["check"])
            for variables, data in hooks["n1"].calls()]
    assert told == [("health", None, "", "up"), ("holding", "web", "10.77.0.100", None),
                    ("holding", "another", "10.77.0.103 10.77.0.104", None)]
    safety.require(set(lasting) <= set(node.pids()))
    assert "ended" not in node.log_text()


def gated(hook):
    """It writes down its calls, but ends none of them before the file `go` is there."""
    hook.program.write_text(RECORDER.format(
        recipe=f"while [ ! -e {hook.program.parent}/go ]; do sleep 0.1; done",
        directory=hook.program.parent))
    return hook.program.parent / "go"


@timing.sensitive()
def test_a_slow_hook_gets_every_event_once_and_in_order_over_three_reloads(make_cluster):
    cluster, hooks = with_hooks(make_cluster, nodes=1, hook_timeout="60s",
                                check={"up": dict(FAILING)})
    node = cluster["n1"]
    go = gated(hooks["n1"])
    cluster.start()
    cluster.wait_holder("n1")  # the call for the check runs, that for the VIP waits
    before = node.pid_of("checker")
    for program, wanted in (("/bin/true", True), ("/bin/false", False), ("/bin/true", True)):
        cluster.config["check"]["up"]["exec"] = [program]
        node.write_config({**cluster.config, "hook": [str(hooks["n1"].program), "argument"]})
        reload(cluster, "n1")
        cluster.wait_until(lambda want=wanted: node.status()["checks"][0]["ok"] is want,
                           "the new check has run, and did not wait for the hook")
    assert hooks["n1"].calls() == [] and node.pid_of("checker") == before
    go.touch()
    cluster.wait_until(lambda: len(hooks["n1"].calls()) == 5, "five calls")
    node.stop_cleanly()
    assert [(data["event"], data["state"]) for _, data in hooks["n1"].calls()] == [
        ("health", "failed"), ("holding", "holding"), ("health", "ok"), ("health", "failed"),
        ("health", "ok"), ("standby", "standby")]
    assert "killed" not in node.log_text()


@timing.sensitive()
def test_another_hook_is_called_from_the_next_event_on(make_cluster):
    """The one that runs when the file changes comes to its end first."""
    cluster, hooks = with_hooks(make_cluster, nodes=1, hook_timeout="60s",
                                check={"up": dict(FAILING)})
    node = cluster["n1"]
    go = gated(hooks["n1"])
    cluster.start()
    cluster.wait_holder("n1")
    other = node.directory / "other"
    other.write_text(f"#!/bin/sh\necho $VIPGOSSIP_EVENT >> {node.directory}/told\n")
    other.chmod(0o755)
    node.write_config({**cluster.config, "hook": str(other)})
    reload(cluster, "n1")
    assert hooks["n1"].calls() == [] and not (node.directory / "told").exists()
    go.touch()
    cluster.wait_until((node.directory / "told").exists, "the other one was called")
    node.stop_cleanly()
    assert hooks["n1"].events() == ["health"]
    assert (node.directory / "told").read_text().split() == ["holding", "standby"]


@timing.sensitive()
def test_a_gateway_check_that_a_reload_adds_works_and_no_event_is_lost(make_cluster):
    cluster, hooks = with_hooks(make_cluster, nodes=1, hook_timeout="60s",
                                check={"up": dict(FAILING)})
    node = cluster["n1"]
    go = gated(hooks["n1"])
    cluster.start()
    cluster.wait_holder("n1")
    cluster.config["check"]["router"] = {"gateway": "10.77.0.254", "interval": "100ms", "fall": 1}
    node.write_config({**cluster.config, "hook": [str(hooks["n1"].program), "argument"]})
    reload(cluster, "n1")
    del cluster.config["check"]["up"]  # which leaves an empty slot
    node.write_config({**cluster.config, "hook": [str(hooks["n1"].program), "argument"]})
    reload(cluster, "n1")
    go.touch()
    cluster.wait_until(lambda: [one["ok"] for one in node.status()["checks"]] == [False],
                       "the new check has run")
    cluster.wait_until(lambda: len(hooks["n1"].calls()) >= 3, "three calls")
    assert [(data["event"], data["check"]) for _, data in hooks["n1"].calls()][:3] == [
        ("health", "up"), ("holding", None), ("health", "router")]
    assert "killed" not in node.log_text()


def with_retiring_checker(make_cluster):
    """A reload brings a check of a Unix socket while a call of the hook runs. The daemon has a user
    for its checker, and only a new process can get the socket's group."""
    cluster, hooks = with_hooks(make_cluster, nodes=1, hook_timeout="60s",
                                check={"up": dict(FAILING)})
    node = cluster["n1"]
    go = gated(hooks["n1"])
    programs = cluster.directory / "programs"
    shutil.copytree(paths.BUILD / "libexec", programs / "libexec")
    shutil.copy(paths.DAEMON, programs)
    cluster.directory.chmod(0o755)
    node.directory.chmod(0o777)
    command = ["unshare", "--mount", "sh", "-c", PASSWD, "sh", str(cluster.directory),
               str(programs / "vipgossipd"), *node.command()[1:]]
    node.command = lambda: command
    cluster.start()
    cluster.wait_holder("n1")
    cluster.config["check"]["engine"] = {"docker": str(node.directory / "docker.sock"),
                                         "interval": "60m"}
    node.write_config({**cluster.config, "hook": [str(hooks["n1"].program), "argument"]})
    reload(cluster, "n1")
    cluster.wait_until(lambda: "reload: applied" in node.log_text(), "the parent has switched")
    return cluster, hooks, go


@pytest.mark.root("switch users")
@timing.sensitive()
def test_a_checker_that_needs_other_groups_is_replaced_and_no_event_is_lost(make_cluster):
    cluster, hooks, go = with_retiring_checker(make_cluster)
    node = cluster["n1"]
    former = node.pid_of("checker")
    go.touch()
    cluster.wait_until(lambda: hooks["n1"].events()[:2] == ["health", "holding"], "two calls")
    assert node.pid_of("checker") not in (None, former)
    assert "killed" not in node.log_text()


@pytest.mark.root("switch users")
@timing.sensitive()
def test_a_daemon_that_stops_while_its_checker_is_replaced_tells_the_hook_everything(make_cluster):
    cluster, hooks, go = with_retiring_checker(make_cluster)
    node = cluster["n1"]
    node.process.send_signal(signal.SIGTERM)
    cluster.wait_holder(None)
    go.touch()
    node.assert_exit(0)
    assert hooks["n1"].events() == ["health", "holding", "standby"]


@pytest.mark.parametrize("program, said", [
    ("/no/such/hook", "exit code 127: cannot run the command: No such file or directory"),
    ("/bin/false", "exit code 1")])
def test_a_hook_that_fails_is_named_in_the_log(make_cluster, program, said):
    cluster = make_cluster(1, hook=program)
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_until(lambda: f"hook {program}, holding: {said}" in cluster["n1"].log_text(),
                       "the log says so")
    cluster["n1"].stop_cleanly()


@timing.sensitive()
def test_the_example_posts_each_change_to_a_webhook(make_cluster, api):
    cluster = make_cluster(1, hook=[example("webhook"), "--all", "http://127.0.0.1:9100/alerts"])
    receiver = api(cluster, "n1", {"/alerts": (204, {}, b"")})
    cluster.start()
    cluster.wait_holder("n1")
    cluster.wait_until(lambda: receiver.bodies, "it was posted")
    assert json.loads(receiver.bodies[0])["event"] == "holding"
    assert receiver.asked[0][1]["Content-Type"] == "application/json"


@timing.sensitive()
def test_the_example_has_a_cloud_api_move_the_address(make_cluster, api):
    cluster = make_cluster(1)
    node = cluster["n1"]
    write_hooks(cluster)
    cloud = api(cluster, "n1", {"/v1/addresses/10.77.0.100": (503, {}, b"")})
    cluster.start()
    cluster.wait_until(lambda: cloud.asked, "the API was asked")
    cloud.answers["/v1/addresses/10.77.0.100"] = (200, {}, b"{}")  # and has got over it
    cluster.wait_until(lambda: "10.77.0.100 is assigned to n1" in node.log_text(), "it was moved")
    path, headers = cloud.asked[-1]
    assert path == "/v1/addresses/10.77.0.100"
    assert headers["Authorization"] == "Bearer secret"
    assert json.loads(cloud.bodies[-1]) == {"node": "n1"}


@pytest.mark.parametrize("timeout_s", [4, 10])
@timing.sensitive()
def test_the_example_gives_up_on_a_hanging_api_before_it_is_killed(tmp_path, timeout_s):
    (tmp_path / "token").write_text("secret\n")
    with socket.create_server(("127.0.0.1", 0)) as hanging:
        done = subprocess.run(
            [example("move-address"), f"http://127.0.0.1:{hanging.getsockname()[1]}",
             tmp_path / "token"], capture_output=True, text=True, timeout=timeout_s, check=False,
            env={"PATH": os.defpath, "HOOK_TIMEOUT_MS": str(timeout_s * 1000),
                 "VIPGOSSIP_EVENT": "holding", "VIPGOSSIP_NODE": "n1",
                 "VIPGOSSIP_ADDRESSES": "10.77.0.100 10.77.0.101 10.77.0.102"})
    assert (done.returncode, done.stdout, done.stderr) == (
        75, "found=unknown cannot confirm that 10.77.0.100 is assigned to n1: GET: status 000\n",
        "")


def prepare_stand_ins(tmp_path, replies):
    """A curl that refuses an assigned address, and a holder's daemon that replies so many times."""
    (tmp_path / "token").write_text("secret\n")
    (tmp_path / "owner").write_text('{"node": "dead"}')
    (tmp_path / "curl").write_text("""#!/bin/sh
        cat >/dev/null
        for word; do
            case $option in
            --max-time) limit=$word ;; --output) body=$word ;;
            --request) method=$word ;; --data) data=$word ;;
            esac
            option=$word
        done
        case $method$data in GET | *dead*) ;; *) timeout "$limit" sleep 1.2 || exec echo 000 ;; esac
        case $method in
        GET) cp owner "$body" ;;
        DELETE) : >owner ;;
        PUT) [ -s owner ] && exec echo 409; echo "$data" >owner ;;
        esac
        echo 200""")
    (tmp_path / "curl").chmod(0o755)
    (tmp_path / "vipgossip").write_text(f"""#!/bin/sh
        echo >>asked
        [ "$(wc -l <asked)" -le {replies} ] || exit 3
        echo 'vipgossip_vip_state{{vip="web",vipgossip_vip_state="holding"}} 1'""")
    (tmp_path / "vipgossip").chmod(0o755)


def run_move_address(tmp_path, timeout_ms, path=os.defpath):
    return subprocess.run(
        [example("move-address"), "api", "token", "no-socket"], cwd=tmp_path, timeout=30,
        check=False, capture_output=True, text=True,
        env={"PATH": f"{tmp_path}:{path}", "HOOK_TIMEOUT_MS": str(timeout_ms),
             "VIPGOSSIP_EVENT": "holding", "VIPGOSSIP_NODE": "n1", "VIPGOSSIP_VIP": "web",
             "VIPGOSSIP_ADDRESSES": "10.77.0.100"})


@timing.sensitive()
def test_the_example_completes_a_slow_move_in_its_second_call(tmp_path):
    """Only undoing the move would be quick."""
    prepare_stand_ins(tmp_path, replies=99)
    assert [run_move_address(tmp_path, 4000).returncode for _ in range(2)] == [75, 76]
    assert json.loads((tmp_path / "owner").read_text()) == {"node": "n1"}


@pytest.mark.parametrize("replies, owner", [(0, '{"node": "dead"}'), (1, '{"node": "dead"}'),
                                            (2, "")])
def test_the_example_changes_nothing_once_its_daemon_does_not_reply(tmp_path, replies, owner):
    """The daemon falls silent before the first PUT, before the DELETE, or after it."""
    prepare_stand_ins(tmp_path, replies)
    done = run_move_address(tmp_path, 30000)
    assert (done.returncode, done.stdout) == (
        75, "found=elsewhere vipgossipd does not reply, so 10.77.0.100 is left alone\n")
    assert (tmp_path / "owner").read_text() == owner


def test_the_example_moves_the_address_if_vipgossip_is_under_another_prefix(tmp_path):
    prepare_stand_ins(tmp_path, replies=0)
    (tmp_path / "vipgossip").unlink()
    for tool in ("awk", "cat", "cp", "echo", "grep", "mktemp", "rm", "sed", "sleep", "timeout"):
        (tmp_path / tool).symlink_to(shutil.which(tool))
    assert run_move_address(tmp_path, 30000, path=tmp_path).returncode == 76
    assert json.loads((tmp_path / "owner").read_text()) == {"node": "n1"}


class Cloud:
    """An API that says where an address is, changed by PUT with If-Match. One for all hosts, at
    port 9100 of each. What `hold` names is answered only when `go` is set."""

    def __init__(self, cluster, path, strict=False):
        self.path, self.node, self.version = path, None, 1
        self.strict = strict  # an address that another node has is refused until it is taken off
        self.broken, self.hold, self.came, self.puts = set(), set(), [], []
        self.go = threading.Event()
        self.lock = threading.Lock()
        cloud = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                known = self.path == cloud.path
                self.reply(200 if known else 404, json.dumps({"node": cloud.node}).encode())

            def do_PUT(self):
                length = int(self.headers["Content-Length"])
                self.reply(cloud.put(json.loads(self.rfile.read(length))["node"],
                                     self.headers["If-Match"]))

            def do_DELETE(self):
                self.reply(cloud.delete(self.headers["If-Match"]))

            def reply(self, status, body=b""):
                self.send_response(status)
                self.send_header("ETag", f'"{cloud.version}"')
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *arguments):
                pass

        self.servers = []
        for host in cluster.nodes:
            with cluster.net.hosts[host].ns.inside():
                self.servers.append(answering.Server(("127.0.0.1", 9100), Handler))
            threading.Thread(target=self.servers[-1].serve_forever, args=(0.05,),
                             daemon=True).start()

    def put(self, node, tag):
        self.came.append(node)
        if node in self.hold:
            self.go.wait(30)
        with self.lock:
            status = (503 if node in self.broken else
                      412 if tag != f'"{self.version}"' else
                      409 if self.strict and self.node not in (None, node) else 200)
            if status == 200:
                self.node, self.version = node, self.version + 1
            self.puts.append((node, status))
            return status

    def delete(self, tag):
        with self.lock:
            if tag != f'"{self.version}"':
                return 412
            self.node, self.version = None, self.version + 1
            return 204

    def close(self):
        self.go.set()
        for server in self.servers:
            server.shutdown()
            server.server_close()


def write_hooks(cluster):
    """The example as the hook of every node, with a token."""
    for node in cluster.nodes.values():
        (node.directory / "token").write_text("secret\n")
        hook = node.directory / "move-address"  # under another name, the VIP would not fail back
        hook.write_text(f'#!/bin/sh\nPATH={paths.TOOL.parent}:$PATH exec {example("move-address")} '
                        f'http://127.0.0.1:9100/v1 {node.directory}/token {node.socket}\n')
        hook.chmod(0o755)
        node.write_config({**cluster.config, "hook_timeout": "30s", "hook": str(hook)})


@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_the_example_takes_an_address_off_a_dead_node_where_the_api_wants_that(make_cluster):
    cluster = make_cluster(2)
    write_hooks(cluster)
    cloud = Cloud(cluster, "/v1/addresses/10.77.0.100", strict=True)
    try:
        cluster.start()
        cluster.wait_until(lambda: cloud.node == "n1", "n1 has moved it")
        cluster["n1"].kill()
        cluster.wait_until(lambda: cloud.node == "n2", "n2 has moved it")
        assert ("n2", 409) in cloud.puts
        cloud.node = None  # by hand
        cluster.wait_until(lambda: cloud.node == "n2", "n2 has corrected that")
    finally:
        cloud.close()


@pytest.mark.parametrize("late", ["retry", "request"])
@timing.sensitive()
def test_the_example_does_not_move_an_address_back_that_went_on_meanwhile(make_cluster, late):
    """n1 holds first, and its word comes to the API after that of n2."""
    cluster = make_cluster(2)
    write_hooks(cluster)
    cloud = Cloud(cluster, "/v1/addresses/10.77.0.100")
    try:
        (cloud.broken if late == "retry" else cloud.hold).add("n1")
        cluster.start("n1")
        cluster.wait_holder("n1")
        cluster.start("n2")
        cluster.wait_alive("n1", "n2")
        cluster.wait_until(lambda: "n1" in cloud.came, "n1 has asked for it")
        assert cluster["n1"].tool("drain", "--wait", "5s").returncode == 0
        cluster.wait_until(lambda: cloud.node == "n2", "n2 has moved it")
        cloud.broken.clear()
        cloud.go.set()
        cluster.wait_until(lambda: "n1 no longer holds 10.77.0.100" in cluster["n1"].log_text(),
                           "n1 has given up")
        cluster.wait_until(lambda: ("n1", 503 if late == "retry" else 412) in cloud.puts,
                           "and its word has come")
        assert cloud.node == "n2" and ("n1", 200) not in cloud.puts
        cluster["n1"].tool("undrain")  # and it moves back when the VIP does
        cluster.wait_until(lambda: cloud.node == "n1", "n1 has moved it")
    finally:
        cloud.close()
