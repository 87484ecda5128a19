# SPDX-License-Identifier: MIT
"""vipgossip-cloud against mocks (lab/clouds.py). Every endpoint is overridden, and the namespaces
have no route out."""
import contextlib
import os
import pwd
import subprocess
import threading
import time

import pytest

from lab import clouds, config, paths, systemd, timing
from lab.clouds import TOKEN, Aws, DigitalOcean, Hetzner
from lab.cluster import Cluster

V4, V6 = "203.0.113.7", "2001:db8:7::1"
VIP = {"web": {"address": [V4], "interface": "lo"}}
N1, N2, DEAD = 101, 102, 999
NOT_MOVED, MOVED = 75, 76

every_cloud = pytest.mark.parametrize("kind", [Hetzner, DigitalOcean, Aws])
json_clouds = pytest.mark.parametrize("kind", [Hetzner, DigitalOcean])


def command(cloud, node):
    token = node.directory / "token"
    token.write_text(f"{TOKEN}\n")
    token.chmod(0o640)
    if user := next((one for one in pwd.getpwall() if one.pw_name == "vipgossip"), None):
        os.chown(token, 0, user.pw_gid)
    return [str(paths.BUILD / "libexec/vipgossip-cloud"), cloud.name,
            "--api", f"{clouds.URL}/api", "--metadata", f"{clouds.URL}/metadata",
            *([] if cloud.name == "aws" else ["--token-file", str(token)])]


class Caller:
    """Calls the hook as n1's daemon would, while that holds the VIP."""

    def __init__(self, cluster):
        self.node, self.ns = cluster["n1"], cluster.net.hosts["n1"].ns
        self.cloud = None

    def open(self, kind, owners):
        self.cloud = kind(owners)
        self.cloud.listen(self.ns, N1)
        return self.cloud

    def call(self, *extra, **variables):
        environment = {"VIPGOSSIP_EVENT": "holding", "VIPGOSSIP_VIP": "web", "VIPGOSSIP_NODE": "n1",
                       "VIPGOSSIP_ADDRESSES": " ".join(self.cloud.owners),
                       "HOOK_SOCKET": str(self.node.socket), "HOOK_TIMEOUT_MS": "30000"}
        done = subprocess.run(self.ns.command(*command(self.cloud, self.node), *extra),
                              env=environment | variables, capture_output=True, text=True,
                              timeout=40, check=False)
        assert TOKEN not in done.stdout and done.stderr == ""
        return done.returncode, done.stdout.strip()


@pytest.fixture(scope="module")
def holder():
    with contextlib.closing(Cluster(1, vip=VIP)) as cluster:
        cluster.start()
        cluster.wait_agreed("n1")
        yield cluster


@pytest.fixture
def hook(holder):
    caller = Caller(holder)
    yield caller
    caller.cloud.close()


@every_cloud
@pytest.mark.main_path
@timing.sensitive()
def test_addresses_are_taken_from_a_dead_holder_and_the_hook_waits_for_that(hook, kind):
    owners = {V4: DEAD, "203.0.113.8" if kind is Aws else V6: None}
    cloud = hook.open(kind, owners)
    assert hook.call() == (MOVED, f"web is assigned to {cloud.instance(N1)}")
    assert set(owners.values()) == {N1}
    assert hook.call(VIPGOSSIP_EVENT="reassert")[0] == MOVED
    assert len(cloud.actions) == 2


@timing.sensitive()
def test_an_address_is_unassigned_first_where_the_api_wants_that(hook):
    cloud = hook.open(Hetzner, {V4: DEAD})
    cloud.wants_unassign, cloud.action_seconds = True, 0
    assert hook.call()[0] == MOVED
    assert [action.server for action in cloud.actions] == [None, N1]
    assert [request.path.rpartition("/")[2] for request in cloud.requests[2:4]] == [
        "assign", "unassign"]


@timing.sensitive()
def test_a_slow_api_gets_the_address_moved_in_several_calls(hook):
    """The first call unassigns late, and has no time left to assign."""
    cloud = hook.open(Hetzner, {V4: DEAD})
    cloud.wants_unassign, cloud.action_seconds = True, 0
    cloud.intercept = lambda request: time.sleep(1) if request.path.endswith("/assign") else None
    assert hook.call(HOOK_TIMEOUT_MS="2000")[0] == NOT_MOVED
    assert cloud.owner(V4) is None
    cloud.intercept = lambda request: None
    assert hook.call(VIPGOSSIP_EVENT="reassert")[0] == MOVED
    assert [action.server for action in cloud.actions] == [None, N1]


@timing.sensitive()
def test_an_unassigned_address_goes_back_if_the_api_then_refuses(hook):
    cloud = hook.open(Hetzner, {V4: N2})
    cloud.wants_unassign, cloud.action_seconds = True, 0
    cloud.intercept = lambda request: (
        cloud.error(422, "invalid_input", "other network zone")
        if str(N1) in request.body and cloud.owner(V4) is None else None)
    assert hook.call() == (NOT_MOVED, f"wait=30 {V4}: HTTP 422 invalid_input: other network zone")
    assert cloud.owner(V4) == N2


@pytest.mark.parametrize("kind, address, other, said", [
    (DigitalOcean, V4, "203.0.113.8", "Droplet is already assigned"),
    (DigitalOcean, V6, "2001:db8:8::1", "Droplet is already assigned"),
    (Aws, V4, "203.0.113.8", "PrivateIpAddressLimitExceeded")])
@timing.sensitive()
def test_an_address_stays_where_it_is_if_this_node_has_no_room(hook, kind, address, other, said):
    cloud = hook.open(kind, {address: N2, other: N1})
    cloud.secondary_max = 1
    code, line = hook.call(VIPGOSSIP_ADDRESSES=address)
    assert code == NOT_MOVED and said in line
    assert cloud.actions == []


@timing.sensitive()
def test_digitalocean_may_refuse_because_the_address_has_just_arrived(hook):
    cloud = hook.open(DigitalOcean, {V4: N2})
    cloud.intercept = lambda request: (cloud.owners.update({V4: N1}) if cloud.is_change(request)
                                       else None)
    assert hook.call()[0] == MOVED


@timing.sensitive()
def test_digitalocean_has_moved_the_address_even_if_another_node_has_locked_it_since(hook):
    cloud = hook.open(DigitalOcean, {V4: DEAD})
    cloud.action_seconds = 0

    def take_back(request):
        if request.path.endswith("/actions/1"):
            cloud.action_seconds = 60
            cloud.start_action(V4, N2)

    cloud.intercept = take_back
    assert hook.call(HOOK_TIMEOUT_MS="3000")[0] == MOVED


@timing.sensitive()
def test_digitalocean_need_not_show_the_action(hook):
    cloud = hook.open(DigitalOcean, {V4: DEAD})
    cloud.shows_actions = False
    assert hook.call()[0] == MOVED
    assert cloud.owners[V4] == N1


@every_cloud
@timing.sensitive()
def test_a_repeated_call_says_what_it_has_found(hook, kind):
    last = "203.0.113.8" if kind is Aws else V6
    cloud = hook.open(kind, {V4: N1, last: N2})
    cloud.action_seconds = 0

    def reassert():
        code, line = hook.call(VIPGOSSIP_EVENT="reassert")
        return code, line.split()[0]

    cloud.intercept = lambda request: cloud.is_change(request) and cloud.error(403, "no", "no")
    assert reassert() == (NOT_MOVED, "found=elsewhere")
    cloud.intercept = lambda request: None
    assert reassert() == (MOVED, "found=elsewhere")
    assert reassert() == (MOVED, "found=here")
    cloud.requests.clear()
    cloud.intercept = lambda request: cloud.error(500, "server_error", "try again")
    assert reassert() == (NOT_MOVED, "found=unknown")
    assert len(cloud.requests) == 2


@json_clouds
@timing.sensitive()
def test_an_action_of_the_former_holder_is_waited_for(hook, kind):
    cloud = hook.open(kind, {V4: None})
    cloud.start_action(V4, DEAD)
    cloud.action_seconds = 0
    assert hook.call()[0] == MOVED
    assert cloud.owner(V4) == N1


@json_clouds
@timing.sensitive()
def test_an_action_that_fails_is_a_failure(hook, kind):
    cloud = hook.open(kind, {V4: DEAD})
    cloud.actions_fail, cloud.action_seconds = True, 0
    code, line = hook.call()
    assert code == NOT_MOVED and line.startswith(f"{V4}: action 1 failed")


@json_clouds
@timing.sensitive()
def test_the_instance_may_be_configured_for_each_node(hook, kind):
    cloud = hook.open(kind, {V4: DEAD})
    cloud.action_seconds, cloud.metadata = 0, None
    assert hook.call("--instance", "n1=7", "--instance", "n10=8", "--instance", "n=9")[0] == MOVED
    assert cloud.owner(V4) == 7


@timing.sensitive()
def test_aws_takes_only_an_interface_of_this_instance(hook):
    hook.open(Aws, {V4: DEAD}).action_seconds = 0
    assert hook.call("--instance", "eni-5") == (
        NOT_MOVED, f"{V4}: this instance has no network interface eni-5")
    assert hook.call("--instance", f"eni-{N1}", "--region", Aws.REGION)[0] == MOVED


@pytest.mark.parametrize("kind, seconds", [(Hetzner, 1), (DigitalOcean, 1), (Aws, 2)])
@timing.sensitive()
def test_nothing_is_sent_during_a_rate_limit(hook, kind, seconds):
    cloud = hook.open(kind, {V4: N1, "203.0.113.8": N1})
    cloud.intercept = lambda request: cloud.rate_limit() if len(cloud.requests) == 1 else None
    assert hook.call()[0] == MOVED
    assert cloud.requests[1].time - cloud.requests[0].time >= seconds - 0.01


@every_cloud
@timing.sensitive()
def test_a_refusal_is_not_repeated_and_its_message_shows_no_token(hook, kind):
    cloud = hook.open(kind, {V4: DEAD})
    cloud.intercept = lambda request: cloud.error(403, "forbidden", "not allowed")
    assert hook.call() == (NOT_MOVED, f"{V4}: HTTP 403 forbidden: not allowed")
    assert len(cloud.requests) == 1
    cloud.intercept = lambda request: cloud.error(401, "unauthorized", f"{'x' * 200} {TOKEN}")
    assert hook.call() == (
        NOT_MOVED, f"{V4}: the API's error message is hidden because it contains the credentials")


@pytest.mark.parametrize("extra, variables, code, said", [
    ([], {"VIPGOSSIP_EVENT": "standby"}, 0, ""),
    (["--vip", "mail"], {}, 0, ""),
    ([], {"VIPGOSSIP_VIP": "mail"}, 0, "no longer holds mail"),
    ([], {"HOOK_SOCKET": "/no/such/socket"}, NOT_MOVED, "/no/such/socket"),
    (["--token-file", "/no/such/file"], {}, NOT_MOVED, "/no/such/file: No such file"),
    (["--token-file", "/" + "3f9a1c7e" * 8], {}, NOT_MOVED, "(hidden): No such file"),
    (["--token-file", "/dev/null"], {}, NOT_MOVED, "must contain the API token"),
    (["--token", TOKEN], {}, NOT_MOVED, "--token-file must be the absolute path"),
    (["--instance", "web-1"], {}, NOT_MOVED, "is not a number"),
    (["--region", "fsn1"], {}, NOT_MOVED, "for aws only"),
    (["--colour"], {}, NOT_MOVED, "unknown option")])
@timing.sensitive()
def test_the_api_is_left_alone(hook, extra, variables, code, said):
    cloud = hook.open(Hetzner, {V4: DEAD})
    result = hook.call(*extra, **variables)
    assert result[0] == code and said in result[1]
    assert cloud.requests == []


@timing.sensitive()
def test_the_token_file_is_read_as_a_key_file_is(hook, tmp_path):
    cloud, file = hook.open(Hetzner, {V4: DEAD}), tmp_path / "token"
    done = (MOVED, f"web is assigned to {cloud.instance(N1)}")
    file.touch(0o600)
    for text in (TOKEN, f"\ufeff{TOKEN}\r\n", f"\n  {TOKEN}\t\n\n", f'"{TOKEN}"\n', f"'{TOKEN}'",
                 f"# for the VIP\n{TOKEN} # until May\n"):
        file.write_bytes(text.encode())
        assert hook.call("--token-file", file) == done, text
    file.chmod(0o666)
    assert hook.call("--token-file", file) == (
        MOVED, f"{done[1]}; warning: token file permissions 0666 are too open")
    cloud.requests.clear()
    for text, said in ((TOKEN.encode("utf-16"), "UTF-16"), (b"x" * 9000, "too large"),
                       *((one.encode(), "nothing else") for one in (
                           f"HCLOUD_TOKEN={TOKEN}", f"Bearer {TOKEN}", f"{TOKEN}\0x", "# none"))):
        file.write_bytes(text)
        code, output = hook.call("--token-file", file)
        assert code == NOT_MOVED and said in output, text
    assert cloud.requests == []


@timing.sensitive()
def test_the_hook_ends_by_itself_before_hook_timeout(hook):
    hook.open(Hetzner, {V4: DEAD}).action_seconds = 60
    assert hook.call(HOOK_TIMEOUT_MS="1000")[0] == NOT_MOVED


@pytest.fixture
def in_cloud(make_cluster):
    """Makes a cluster whose daemons call the hook themselves."""
    with contextlib.ExitStack() as stack:
        def make(kind, nodes, **changes):
            cluster, cloud = make_cluster(nodes, vip=VIP, **changes), kind({V4: None})
            stack.callback(cloud.close)
            for server, (name, node) in enumerate(cluster.nodes.items(), N1):
                cloud.listen(cluster.net.hosts[name].ns, server)
                node.write_config({**cluster.config, "hook": command(cloud, node)})
            return cluster, cloud

        yield make


@timing.sensitive()
def test_a_refused_move_is_critical_until_it_succeeds(in_cloud):
    cluster, cloud = in_cloud(Aws, 1)
    node = cluster["n1"]
    cloud.intercept = lambda request: cloud.error(403, "UnauthorizedOperation", "no")
    cluster.start()
    cluster.wait_until(lambda: len(cloud.requests) >= 2, "the daemon has tried again")
    status = node.tool("status")
    assert status.returncode == 2 and "HTTP 403 UnauthorizedOperation" in status.stdout
    cloud.intercept = lambda request: None
    cluster.wait_until(lambda: node.tool("status").returncode == 0, "all is well")
    assert cloud.owner(V4) == N1
    assert TOKEN not in node.log_text() and Aws.SECRET not in node.log_text()


@timing.sensitive()
def test_a_rate_limit_longer_than_hook_timeout_holds_the_daemon_back(in_cloud):
    cluster, cloud = in_cloud(DigitalOcean, 1)
    cloud.intercept = lambda request: cloud.rate_limit(600)
    cluster.start()
    cluster.wait_until(lambda: (cluster["n1"].vip() or {}).get("move_error"), "the hook has failed")
    assert cluster["n1"].vip()["move_error"].startswith(f"{V4}: HTTP 429")
    cluster.quiet(2.5, lambda: len(cloud.requests) == 1)


@pytest.mark.parametrize("late", ["lookup", "change"])
@timing.sensitive()
def test_a_former_holder_does_not_take_the_address_back(in_cloud, late):
    """A request of n1 arrives after n2 has moved the address. After a late lookup n1 changes
    nothing. A late change cannot be stopped, so n2 undoes it."""
    cluster, cloud = in_cloud(DigitalOcean, 2)
    came, go = threading.Event(), threading.Event()

    def delay(request):
        if request.server == N1 and cloud.is_change(request) == (late == "change"):
            came.set()
            go.wait(30)

    cloud.intercept, cloud.action_seconds = delay, 0
    cluster.start("n1")
    cluster.wait_until(came.is_set, "n1 has sent the request")
    cluster.start("n2")
    cluster.wait_alive("n1", "n2")
    assert cluster["n1"].tool("drain", "--wait", "5s").returncode == 0
    cluster.wait_until(lambda: "web is assigned" in cluster["n2"].log_text(), "n2 has moved it")
    go.set()
    expected = [N2, N1, N2] if late == "change" else [N2]
    cluster.wait_until(lambda: "no longer holds web" in cluster["n1"].log_text(), "n1 has given up")
    cluster.wait_until(lambda: [action.server for action in cloud.actions] == expected,
                       "the address is at n2")


def serving_pair(in_cloud, kind, **changes):
    """Returns a cluster of two in which the provider delivers to n1, the holder."""
    cluster, cloud = in_cloud(kind, 2, **changes)
    cloud.action_seconds = 0
    cluster.start()
    cluster.wait_agreed("n1")
    cluster.wait_until(lambda: cluster["n1"].vip()["assignment"] == "done", "n1 has the address")
    return cluster, cloud


def test_the_holder_takes_the_address_back_from_a_standby_that_died_while_cut_off(in_cloud):
    cluster, cloud = serving_pair(in_cloud, Aws)
    cluster.net.cut("n1", "n2")
    cluster.wait_until(lambda: any(one.server == N2 for one in cloud.actions), "n2 has taken it")
    cluster["n2"].kill()
    cluster.wait_until(lambda: cloud.owner(V4) == N1, "n1 has it back")


@pytest.mark.long
@timing.sensitive()
def test_a_move_by_hand_is_undone_and_an_api_that_is_down_is_only_a_warning(in_cloud):
    cluster, cloud = serving_pair(in_cloud, Hetzner, interval="2s")
    node = cluster["n1"]
    cluster.quiet(45, lambda: cloud.owner(V4) == N1)
    cloud.owners[V4] = DEAD
    cluster.wait_until(lambda: cloud.owner(V4) == N1, "a routine lookup has found it", 45)
    cluster.quiet(2, lambda: node.tool("status").returncode == 0)
    cloud.intercept = lambda request: cloud.error(503, "unavailable", "maintenance")
    cluster.wait_until(lambda: node.tool("status").returncode != 0, "status reports it", 70)
    assert node.status()["problem_codes"] == ["lookup_failed"]
    assert node.tool("status").returncode == 1


@timing.sensitive()
def test_drain_waits_for_the_provider_and_fails_if_it_refuses(in_cloud):
    cluster, cloud = serving_pair(in_cloud, DigitalOcean)
    cloud.intercept = lambda request: cloud.error(401, "unauthorized", "expired")
    began = time.monotonic()
    done = cluster["n1"].tool("drain", "--wait", "20s")
    assert done.returncode == 1 and "see 'vipgossip status' on n2" in done.stdout
    assert time.monotonic() - began < 15
    assert [node.tool("status").returncode for node in cluster.nodes.values()] == [2, 2]
    cloud.intercept, cloud.action_seconds = lambda request: None, 0
    assert cluster["n1"].tool("undrain").returncode == 0
    cluster.wait_agreed("n1")
    cluster.wait_until(lambda: cluster["n1"].vip()["assignment"] == "done", "n1 has the address")
    cloud.action_seconds = 0.7
    assert cluster["n1"].tool("drain", "--wait", "20s").returncode == 0
    assert cloud.owner(V4) == N2


@timing.sensitive()
def test_the_copy_that_an_image_makes_of_the_address_is_no_conflict(in_cloud):
    cluster, cloud = serving_pair(in_cloud, Aws)
    for host in ("n1", "n2"):
        cluster.net.hosts[host].ns.run("ip", "address", "add", f"{V4}/32", "dev", "eth0")
    cluster.quiet(0.5, lambda: cluster["n1"].vip()["state"] == "holding")
    assert cluster["n1"].tool("status").returncode == 0
    cluster["n1"].kill()
    cluster.wait_until(lambda: cloud.owner(V4) == N2, "n2 has taken over")


def test_with_any_other_hook_such_a_copy_is_a_conflict(make_cluster):
    cluster = make_cluster(1, vip=VIP, hook=["/bin/true"])
    cluster.start()
    cluster.wait_agreed("n1")
    cluster.net.hosts["n1"].ns.run("ip", "address", "add", f"{V4}/32", "dev", "eth0")
    cluster.wait_until(lambda: cluster["n1"].tool("status").returncode == 2, "it is CRITICAL")


@timing.sensitive()
def test_a_shutdown_does_not_wait_for_the_provider(in_cloud):
    cluster, cloud = in_cloud(Hetzner, 1)
    cloud.action_seconds = 60
    cluster.start()
    cluster.wait_until(lambda: cloud.actions, "the move has begun")
    cluster.net.hosts["n1"].ns.run("ip", "address", "add", f"{V4}/32", "dev", "eth0")  # an image's
    cluster["n1"].stop_cleanly()
    assert "no longer holds web" in cluster["n1"].log_text()


@pytest.mark.skipif(systemd.missing() is not None or not paths.filtered(),
                    reason="needs systemd-nspawn and a build without sanitizers")
@pytest.mark.root("boot systemd")
@timing.sensitive()
def test_the_installed_hook_takes_over_from_a_dead_node_under_the_systemd_unit(in_cloud):
    cluster, cloud = in_cloud(Hetzner, 2)
    machine = systemd.Machine(cluster["n2"].host)
    cluster.closers.append(machine.close)
    installed = next(path for prefix in ("usr/local", "usr") for path in
                     machine.root.glob(f"{prefix}/libexec/vipgossip/vipgossip-cloud"))
    hook = [f"/{installed.relative_to(machine.root)}", *command(cloud, cluster["n2"])[1:-1],
            "/etc/vipgossip/token"]
    machine.write("token", TOKEN, 0o644)
    machine.write("cluster.key", cluster.key)
    machine.write("vipgossip.conf", config.text(
        {**cluster.config, "key_file": "/etc/vipgossip/cluster.key", "hook": hook}), 0o644)
    cluster.start("n1")
    machine.boot()
    cluster.wait_alive("n1", "n2")
    cluster.wait_until(lambda: cloud.owner(V4) == N1, "the address is at n1")
    cluster["n1"].kill()
    cluster.wait_until(lambda: f"web is assigned to {N2}" in machine.journal(), "n2 has moved it")
    assert cloud.owner(V4) == N2
