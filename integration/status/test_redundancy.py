# SPDX-License-Identifier: MIT
"""OK means that the next failure would be survived, and the hook is told when it would not."""
import json
import time
import urllib.parse

from lab import mock_docker, timing
from lab.hooks import Hook, with_hooks
from lab.members import FAST

# A shortage is reported after 10 s, and the daemon looks once per second.
SECONDS = 15


def codes(node):
    return (node.status() or {}).get("problem_codes")


def wait_codes(cluster, name, *expected):
    cluster.wait_until(lambda: codes(cluster[name]) == list(expected),
                       f"{name} reports {expected}", SECONDS)


def about_nodes(hook):
    return [(data["event"], data["peer"]) for _, data in hook.calls() if data["peer"]]


@timing.sensitive()
def test_a_forgotten_standby_is_still_missed(make_open):
    cluster = make_open(2, forget_after="2s")
    holder, standby = cluster["n1"], cluster["n2"]
    hook = Hook(holder)
    holder.write_config({**cluster.config, "hook": str(hook.program)})
    cluster.start().settle("n1")
    cluster.wait_until(lambda: holder.vip()["standbys"] == standby.vip()["standbys"] == 1,
                       "both count one standby")
    standby.kill()
    cluster.wait_alive("n1", "n2", "dead")
    assert holder.vip()["standbys"] == 0
    wait_codes(cluster, "n1", "too_few_nodes")
    assert "min_nodes = 1" in holder.status()["problem_remedies"][0]
    events = [json.loads(line) for line in holder.tool("events", "--json").stdout.splitlines()]
    assert [(one["node"], one["from"]) for one in events if one["to"] == "forgotten"] == [
        ("n2", "dead")]
    cluster.wait_until(lambda: about_nodes(hook) == [("node_lost", "n2")], "the hook is told",
                       SECONDS)
    variables, data = hook.calls()[-1]
    assert variables["VIPGOSSIP_PEER"] == "n2" and variables["VIPGOSSIP_TEXT"] == data["text"]
    holder.write_config({**cluster.config, "hook": str(hook.program), "min_nodes": 1})
    assert holder.tool("reload").returncode == 0
    wait_codes(cluster, "n1")
    standby.start()
    cluster.wait_until(lambda: about_nodes(hook) == [("node_lost", "n2"), ("node_back", "n2")],
                       "the hook is told of the return")


@timing.sensitive()
def test_the_holder_alone_reports_a_stopped_voter_and_ignores_a_restart(make_cluster):
    cluster, hooks = with_hooks(make_cluster, 3, vip={"web": {"mode": "quorum", "preempt": True}})
    cluster.start().settle("n1")
    cluster["n3"].stop_cleanly()
    cluster.start("n3").settle("n1")
    cluster.wait_until(lambda: cluster["n3"].status()["abstains_ms"] == 0, "n3 votes")
    cluster["n1"].stop_cleanly()
    cluster.settle("n2")
    assert codes(cluster["n2"]) == []
    assert cluster["n2"].vip()["standbys"] == 0, "n3 alone has no majority"
    wait_codes(cluster, "n2", "no_standby")
    assert "n1" in cluster["n2"].status()["problem_remedies"][0]
    cluster.wait_until(lambda: about_nodes(hooks["n2"]), "the holder's hook is told")
    data = hooks["n2"].calls()[-1][1]
    # A hook that looks only at the state must not stop its service.
    assert (data["state"], data["vip"], data["holder"]) == ("holding", "web", "n2")
    assert data["text"] == ("n2 (cluster lab): node n1 is lost: its daemon has stopped, and VIP "
                            "web has 0 standbys left")
    cluster.start("n1").settle("n1")
    wait_codes(cluster, "n2")
    cluster.wait_until(lambda: len(about_nodes(hooks["n2"])) > 1, "the hook is told of the return")
    assert about_nodes(hooks["n2"]) == [("node_lost", "n1"), ("node_back", "n1")]
    assert about_nodes(hooks["n1"]) == about_nodes(hooks["n3"]) == []


def swarm_node(name, state="ready", availability="active"):
    return {"ID": name, "Version": {"Index": 5}, "Description": {"Hostname": f"host-{name}"},
            "Spec": {"Availability": availability}, "Status": {"State": state}}


def swarm_task(node, service, desired="running", **container):
    return {"NodeID": node, "ServiceID": service, "DesiredState": desired,
            "Spec": {"ContainerSpec": {"Image": "vipgossip:latest", **container}}}


def tasks_path(kind, value):
    filters = json.dumps({"desired-state": ["ready", "running"], kind: [value]},
                         separators=(",", ":"))
    return "/tasks?filters=" + urllib.parse.quote(filters, safe=":,")


@timing.sensitive()
def test_a_manager_names_the_nodes_where_the_stack_does_not_run(make_open, request):
    cluster = make_open(2, interval="200ms")
    engines = {}
    for name, role in (("n1", "manager"), ("n2", "worker")):
        path = cluster[name].directory / "docker.sock"
        engines[name] = mock_docker.Engine(path, "1.43").join(name, role)
        request.addfinalizer(engines[name].close)
        cluster[name].write_config({**cluster.config, "check": {
            "docker": {**FAST, "docker": str(path)},
            "primary": {**FAST, "exec": "/bin/true" if name == "n1" else "/bin/false",
                        "role": True}}})

    def answer(path, value):
        engines["n1"].overrides[path] = (200, json.dumps(value).encode())

    def missing():
        return [(one["name"], one["has_task"]) for one in cluster["n1"].status()["swarm_missing"]]

    answer("/nodes", [swarm_node("n1"), swarm_node("n2"), swarm_node("noimage"),
                      swarm_node("unplaced"), swarm_node("off", "down"),
                      swarm_node("drained", availability="drain")])
    answer(tasks_path("node", "n1"), [swarm_task("n1", "daemon"),
                                      swarm_task("n1", "serve", Args=["vipgossip", "serve"]),
                                      swarm_task("n1", "proxy", Image="traefik")])
    answer(tasks_path("service", "daemon"), [
        *(swarm_task(name, "daemon") for name in ("n1", "n2", "off", "drained")),
        swarm_task("noimage", "daemon", "ready"), swarm_task("unplaced", "daemon", "shutdown")])
    cluster.start().settle("n1")
    began = time.monotonic()
    cluster.wait_until(lambda: "swarm_node_missing" in codes(cluster["n1"]), "n1 warns", SECONDS)
    assert missing() == [("host-noimage", True)]
    assert "host-noimage" in cluster["n1"].tool("status").stdout
    time.sleep(max(0.0, began + 11.5 - time.monotonic()))
    assert cluster["n2"].vip()["standbys"] == 0
    assert codes(cluster["n2"]) == [], "a node without the role is no problem"

    engines["n1"].overrides[tasks_path("node", "n1")] = (403, b"forbidden")
    cluster.wait_until(lambda: missing() == [("host-noimage", False), ("host-unplaced", False)],
                       "without tasks, every node is expected")
    answer(tasks_path("node", "n1"), [swarm_task("n1", "proxy", Image="traefik")])
    wait_codes(cluster, "n1")  # installed from a package, on some nodes only


@timing.sensitive()
def test_a_node_that_never_started_is_reported_with_the_weakest_vip(make_cluster):
    """As after a power cut: a standby starts first, and hands the VIPs to the preferred node."""
    cluster, hooks = with_hooks(make_cluster, 3, vip={
        "web": {"preempt": True},
        "db": {"address": ["10.77.0.110"], "preempt": True},
        "dns": {"address": ["10.77.0.111"], "nodes": ["n1", "n3"]}})
    cluster.start("n2").wait_holder("n2")
    cluster.start("n1").wait_holder("n1")
    cluster.wait_until(lambda: about_nodes(hooks["n1"]), "the holder's hook is told", SECONDS)
    assert hooks["n1"].calls()[-1][1]["text"] == (
        "n1 (cluster lab): node n3 is lost: it does not reply, and VIP dns has 0 standbys left")
    cluster["n1"].stop_cleanly()  # and so it forgets that n3 was lost
    cluster.wait_holder("n2")
    cluster.start("n1").wait_holder("n1")
    cluster.start("n3")
    cluster.wait_until(lambda: ("node_back", "n3") in about_nodes(hooks["n2"]), "n2 is told")


@timing.sensitive()
def test_a_service_that_is_down_everywhere_is_one_outage_with_its_cause(make_cluster):
    cluster = make_cluster(2, check={"web": {"exec": ["/bin/false"], "interval": "100ms"}},
                           vip={"mail": {"address": ["10.77.0.101"]}})
    cluster.start()
    cluster.wait_until(cluster.holders, "a node holds the VIP")
    holder, standby = ("n1", "n2") if cluster.holders() == {"n1"} else ("n2", "n1")
    wait_codes(cluster, holder, "holder_unhealthy", "check_failed", "node_unhealthy")
    wait_codes(cluster, standby, "holder_unhealthy", "node_unhealthy", "check_failed")
    for node in cluster.nodes.values():
        cluster.wait_until(lambda: all(vip["verdict"] == "down" for vip in node.status()["vips"]),
                           "both outages have lasted")
        assert node.status()["problem_levels"] == ["critical", "critical", "warning"]
        assert " is down: check web fails on n1 and n2 (also VIP " in node.status()["problems"][0]
        assert node.tool("status").returncode == 2


@timing.sensitive()
def test_a_heartbeat_interface_is_missed_until_it_has_a_carrier(make_open):
    cluster = make_open(1, min_nodes=1, heartbeat_interface=["eth0", "eth7"])
    cluster.start()
    wait_codes(cluster, "n1", "heartbeat_interface_missing")
    assert cluster["n1"].status()["missing_interfaces"] == ["eth7"]
    host = cluster.net.hosts["n1"].ns
    host.ip("link add eth7 up type veth peer name far7")
    wait_codes(cluster, "n1", "heartbeat_interface_down")
    host.ip("link set far7 up")
    wait_codes(cluster, "n1")


@timing.sensitive()
def test_a_check_on_one_node_only_is_reported_until_the_other_has_it(make_cluster):
    cluster = make_cluster(2)
    cluster.start().settle("n1")
    for name, expected in (("n1", ["checks_differ"]), ("n2", [])):
        cluster[name].write_config({**cluster.config,
                                    "check": {"web": {"exec": ["/bin/true", name], "rise": 1}}})
        assert cluster[name].tool("reload").returncode == 0
        wait_codes(cluster, "n1", *expected)
        wait_codes(cluster, "n2", *expected)


@timing.sensitive()
def test_a_drain_without_fail_open_leaves_no_standby_until_the_remedy_is_run(make_cluster):
    cluster = make_cluster(2, fail_open=False)
    cluster.start().settle("n1")
    assert cluster["n2"].vip()["stands_back"] is None
    assert cluster["n2"].tool("drain").returncode == 0
    wait_codes(cluster, "n1", "no_standby")
    wait_codes(cluster, "n2", "no_standby")
    assert "'vipgossip undrain' on n2" in cluster["n1"].status()["problem_remedies"][0]
    code = cluster["n2"].vip()["stands_back"]
    assert f"would not take VIP web now (reason {code})" in cluster["n2"].tool("status").stdout
    assert cluster["n2"].tool("undrain").returncode == 0
    wait_codes(cluster, "n1")


@timing.sensitive()
def test_checks_that_decide_nothing_or_differ_on_purpose_are_ok(make_cluster):
    cluster = make_cluster(3, vip={"web": {"nodes": ["n1", "n2"]}})
    checks = {"n1": {"prefer": {"exec": ["/bin/true"], "weight": -10, "rise": 1}},
              "n2": {"link-eth0": {"interface": "eth0", "rise": 1}},
              "n3": {"web": {"exec": ["/bin/false"]}}}
    for name, check in checks.items():
        cluster[name].write_config({**cluster.config, "check": check})
    cluster.start().settle("n1")
    cluster.wait_until(lambda: "n2" in cluster["n1"].vip()["verified_by"],
                       "n2 has reported its link, and so its checks", SECONDS)
    assert cluster["n3"].status()["checks"][0]["ok"] is False
    for name in checks:
        wait_codes(cluster, name)


@timing.sensitive()
def test_a_lost_network_or_default_route_is_reported_but_bars_no_failover(make_cluster):
    cluster = make_cluster(2, vip={"web": {"address": ["10.77.0.100", "fd99::100"]}})
    host, standby = cluster.net.hosts["n2"].ns, cluster["n2"]
    host.ip("address add fd99::2/64 dev eth0")
    host.ip("route add default via 10.77.0.254")
    cluster.start().settle("n1")
    wait_codes(cluster, "n1")  # it has never had either
    assert cluster["n1"].status()["lost_default_routes"] == []
    host.ip("route del default")
    assert "has lost its default route for IPv4" in standby.tool("status").stdout
    host.ip("address del fd99::2/64 dev eth0")
    wait_codes(cluster, "n2", "network_lost")
    assert cluster["n1"].tool("drain").returncode == 0
    cluster.settle("n2")
    host.ip("address add fd99::2/64 dev eth0")
    wait_codes(cluster, "n2")


def test_a_default_route_that_came_after_the_start_is_missed_too(make_cluster):
    cluster = make_cluster(1)
    host = cluster.net.hosts["n1"].ns
    cluster.start().settle("n1")

    def is_missed():
        host.ip("route add default via 10.77.0.254")
        time.sleep(1)
        host.ip("route del default")
        return cluster["n1"].status()["lost_default_routes"] == ["IPv4"]

    cluster.wait_until(is_missed, "n1 misses the route", SECONDS)
