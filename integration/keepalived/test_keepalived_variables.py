# SPDX-License-Identifier: MIT
"""Lines of docker run and compose files for keepalived, with the name of our image in them."""
import re
import subprocess
import sys
import time

import pytest

from lab import cluster as lab_cluster
from lab import container, earlier, parity, paths, timing

VIP = "10.77.0.100"
COMPOSE = {
    "KEEPALIVED_INTERFACE": "eth0",
    "KEEPALIVED_ROUTER_ID": "83",
    "KEEPALIVED_STATE": "BACKUP",
    "KEEPALIVED_PASSWORD": "wh1sper",
    "KEEPALIVED_UNICAST_PEERS": "#PYTHON2BASH:['10.77.0.1', '10.77.0.2']",
    "KEEPALIVED_VIRTUAL_IPS": f"#PYTHON2BASH:['{VIP}/16']",
    "KEEPALIVED_NOTIFY": "/container/service/keepalived/assets/notify.sh",
    "KEEPALIVED_COMMAND_LINE_ARGUMENTS": "--log-detail --dump-conf",
}


@pytest.fixture
def run(make_cluster):
    """Runs the image on a host, with changes to the variables above."""
    cluster = make_cluster(2)

    def start(name, *arguments, **changes):
        variables = {key: text for key, text in {**COMPOSE, **changes}.items() if text}
        directory = cluster.directory / f"run-{name}-{len(cluster.closers)}"
        node = container.Container(cluster.net.hosts[name], directory, variables, *arguments)
        cluster.closers.append(node.close)
        return node.start()

    start.cluster = cluster
    return start


def wait_well(run, nodes):
    """All is well, and nobody says that the configurations differ."""
    for node in nodes:
        run.cluster.wait_until(lambda node=node: node.status().returncode == 0,
                               f"status is OK: {node.log_text()}")
        assert "differs" not in node.status().stdout


@pytest.mark.main_path
@timing.sensitive()
def test_a_compose_file_works_as_it_is(run):
    nodes = [run("n1", "--loglevel", "debug", KEEPALIVED_PRIORITY="200"),
             run("n2", "--copy-service", KEEPALIVED_PRIORITY="100")]
    run.cluster.wait_holder("n1")
    wait_well(run, nodes)
    nodes[0].stop_cleanly()
    run.cluster.wait_holder("n2")


@pytest.mark.parametrize("lists", (
    {"n1": "10.77.0.2", "n2": "10.77.0.1"},
    {"n1": "#PYTHON2BASH:['10.77.0.1', '10.77.0.2']", "n2": "10.77.0.1"},
), ids=("the others only", "with and without this node"))
@timing.sensitive()
def test_each_node_knows_only_its_own_priority_and_its_peers(run, lists):
    nodes = [run("n1", KEEPALIVED_UNICAST_PEERS=lists["n1"], KEEPALIVED_PRIORITY="110"),
             run("n2", KEEPALIVED_UNICAST_PEERS=lists["n2"], KEEPALIVED_PRIORITY="190")]
    run.cluster.wait_holder("n2")
    wait_well(run, nodes)


@timing.sensitive()
def test_an_interface_that_is_the_default_of_the_image_is_no_trap(run):
    nodes = [run("n1", KEEPALIVED_INTERFACE="ens19"), run("n2", KEEPALIVED_INTERFACE=None)]
    wait_well(run, nodes)
    assert "ens19 is not an interface of this host" in nodes[0].log_text()


@timing.sensitive()
def test_an_address_goes_on_its_own_interface_and_brings_its_network(run):
    host = run.cluster.net.hosts["n1"]
    host.add_interface("eth1", "10.88.0.1")
    run("n1", KEEPALIVED_VIRTUAL_IPS=f"['{VIP}/16 dev eth0','203.0.113.5/29 dev eth1']")
    run.cluster.wait_holder("n1")
    run.cluster.wait_until(lambda: "eth1" in host.ns.run("ip", "route", "show", "203.0.113.0/29"),
                           "the route to its network")
    assert "203.0.113.5" in host.ns.run("ip", "address", "show", "eth1")


@timing.sensitive()
def test_two_containers_on_a_host_differ_in_their_router_id_only(run):
    """They start in another order on each host, and one has the current options of osixia."""
    other, nodes = "10.77.0.101", []
    first = ((), {"KEEPALIVED_ROUTER_ID": "51"})
    second = (("--log-level", "warning", "--log-format", "json", "--debug", "--keep-alive"),
              {"KEEPALIVED_VIRTUAL_IPS": other})
    for name, order in (("n1", (first, second)), ("n2", (second, first))):
        for (arguments, changes), priority in zip(order, ("200", "100")):
            nodes.append(run(name, *arguments, KEEPALIVED_PRIORITY=priority,
                             KEEPALIVED_UNICAST_PEERS=None, VIPGOSSIP_NODE=name,
                             VIPGOSSIP_PREEMPT_DELAY="0s", **changes))
    run.cluster.wait_holder("n1")
    run.cluster.wait_holder("n2", other)
    wait_well(run, nodes)
    nodes[0].stop_cleanly()
    run.cluster.wait_holder("n2")
    assert run.cluster.holders(other) == {"n2"}


def test_a_check_script_moves_the_vip(run):
    flag = run.cluster.directory / "fit"
    flag.touch()
    run("n1", KEEPALIVED_PRIORITY="200", KEEPALIVED_CHECK_SCRIPT=f"test -e {flag} || exit 1",
        KEEPALIVED_CHECK_RISE="1", KEEPALIVED_CHECK_FALL="1")
    run("n2", KEEPALIVED_PRIORITY="100", VIPGOSSIP_PREEMPT_DELAY="0s")
    run.cluster.wait_holder("n1")
    flag.unlink()
    run.cluster.wait_holder("n2")


@timing.sensitive()
def test_a_notify_script_gets_the_variables_of_the_hook(run):
    with parity.scripts() as directory:
        script = directory / "without-interpreter"
        script.write_text(f"env >{directory}/new && mv {directory}/new {directory}/$3\n")
        script.chmod(0o755)
        run.cluster.net.hosts["n1"].add_interface("eth1", "10.88.0.1")
        node = run("n1", KEEPALIVED_NOTIFY=f".{script}", KEEPALIVED_TRACK_INTERFACE_1="eth1",
                   KEEPALIVED_PRIORITY="200")

        def variables(state):
            run.cluster.wait_until((directory / state).exists, f"the script gets {state}")
            lines = (directory / state).read_text().splitlines()
            found = dict(line.split("=", 1) for line in lines)
            assert all(found[name] for name in (
                "VIPGOSSIP_REASON", "VIPGOSSIP_TEXT", "VIPGOSSIP_CLUSTER", "HOOK_SOCKET"))
            return [found[f"VIPGOSSIP_{name}"] for name in (
                "EVENT", "STATE", "VIP", "ADDRESSES", "NODE", "HOLDER")]

        assert variables("MASTER") == ["holding", "holding", "vip", VIP, "10.77.0.1", "10.77.0.1"]
        assert variables("BACKUP")[:4] == ["standby", "standby", "vip", VIP]
        wait_well(run, [node, run("n2", KEEPALIVED_PRIORITY="100")])
        run.cluster.net.hosts["n1"].ns.ip("link set eth1 down")
        assert variables("FAULT")[:4] == ["fault", "fault", "vip", VIP]
        node.stop_cleanly()
        assert variables("STOP")[:4] == ["standby", "standby", "vip", VIP]


def write_script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return str(path)


@pytest.mark.parametrize("previous", (False, True), ids=("same release", "previous release"))
@timing.sensitive()
def test_a_node_with_a_notify_script_does_not_take_the_vip_back(run, previous):
    if previous and (reason := earlier.missing()):
        pytest.skip(reason)
    both = {"KEEPALIVED_NOTIFY": "/bin/true", "KEEPALIVED_CHECK_SCRIPT": "true"}
    path = f"{earlier.programs()}:" if previous else ""
    nodes = [run("n2", KEEPALIVED_PRIORITY="100", PATH=path + container.PATH, **both)]
    run.cluster.wait_holder("n2")
    nodes.append(run("n1", KEEPALIVED_PRIORITY="200", **both))
    wait_well(run, nodes)
    time.sleep(2)
    assert run.cluster.holders(VIP) == {"n2"}


@timing.sensitive()
def test_a_node_does_not_take_the_vip_back_if_only_its_peer_has_a_notify_script(run):
    nodes = [run("n2", KEEPALIVED_PRIORITY="100", KEEPALIVED_NOTIFY="/bin/true",
                 KEEPALIVED_CHECK_SCRIPT="true")]
    run.cluster.wait_holder("n2")
    nodes.append(run("n1", KEEPALIVED_PRIORITY="200", KEEPALIVED_CHECK_SCRIPT="true"))
    wait_well(run, nodes)
    time.sleep(2)
    assert run.cluster.holders(VIP) == {"n2"}


def test_a_notify_script_sees_the_containers_variables_but_no_key_and_a_check_sees_none(run):
    key = lab_cluster.KEY_EXAMPLE
    theirs = {"TOKEN": lab_cluster.keygen().strip(), "HOOK_URL": "a b=c", "PATH": container.PATH,
              "http_proxy": "http://127.0.0.1:9", "KEEPALIVED_PRIORITY": "200",
              **{f"MANY_{number}": "x" for number in range(1000)}}
    with parity.scripts() as directory:
        notify, check = (
            write_script(directory / name, f"env >{directory}/{name}.new && "
                                           f"mv {directory}/{name}.new {directory}/{name}.env")
            for name in ("notify", "check"))
        run("n1", KEEPALIVED_NOTIFY=notify, KEEPALIVED_CHECK_SCRIPT=check, VIPGOSSIP_KEY=key,
            KEEPALIVED_AUTH_PASS="wh1sper", COPY=f"'{key}'", VIPGOSSIP_LOG_LEVEL="info", **theirs)
        run.cluster.wait_until((directory / "notify.env").exists, "the script has run")
        seen = (directory / "notify.env").read_text()
        assert {f"{name}={text}" for name, text in theirs.items()} <= set(seen.splitlines())
        assert not [word for word in (key, "wh1sper", "VIPGOSSIP_LOG_LEVEL") if word in seen]
        assert not re.search("TOKEN|proxy", (directory / "check.env").read_text())


@pytest.mark.long
@timing.sensitive()
def test_a_slow_notify_script_finishes_and_a_hanging_one_makes_way_for_the_next_call(run):
    with parity.scripts() as directory:
        def start(name, priority, text):
            return run(name, KEEPALIVED_PRIORITY=priority, KEEPALIVED_NOTIFY=write_script(
                directory / name, f"{text}\ntouch {directory}/{name}.$3"))

        first = start("n1", "200", '[ "$3" != MASTER ] || sleep 14')
        run.cluster.wait_holder("n1")
        second = start("n2", "100", '[ "$3" != BACKUP ] || sleep 600')
        time.sleep(12)
        run.cluster.wait_until((directory / "n1.MASTER").exists, "the slow script finishes")
        assert "killed" not in first.log_text() + second.log_text()
        stopped = time.monotonic()
        first.stop_cleanly()
        run.cluster.wait_until((directory / "n2.MASTER").exists, "the next call runs")
        assert time.monotonic() - stopped < 3
        assert "BACKUP: timed out" in second.log_text()


def test_a_configured_hook_timeout_still_ends_a_containers_notify_script(run):
    node = run("n1", VIPGOSSIP_KEY=lab_cluster.KEY_EXAMPLE, VIPGOSSIP_CONFIG=f"""
        cluster = "c"
        hook_timeout = 200ms
        vip "v" {{ address = "{VIP}"  notify "master" {{ exec = {{"/bin/sleep", "600"}} }} }}""")
    run.cluster.wait_until(lambda: "MASTER: timed out" in node.log_text(), "the script is killed")


def listen(run, name):
    """Starts a TCP server on port 53 of a host. Returns its process."""
    server = subprocess.Popen(run.cluster.net.hosts[name].ns.command(
        sys.executable, "-c", "import socket\ns = socket.create_server(('', 53))\n"
                              "while True: s.accept()[0].close()"))
    run.cluster.closers.append(lambda: (server.kill(), server.wait()))
    return server


@pytest.mark.parametrize("is_late", (False, True), ids=("at once", "late network"))
@timing.sensitive()
def test_check_ip_that_names_the_other_host_checks_this_one(run, is_late):
    """The variable names the peer on a second network, which only a host's own address reveals."""
    hosts = run.cluster.net.hosts
    hosts["n1"].add_interface("eth1", "10.88.0.1")
    hosts["n2"].add_interface("eth1", "10.88.0.2")
    if is_late:
        hosts["n1"].ns.ip("addr flush dev eth0")
        hosts["n1"].ns.ip("addr flush dev eth1")
    servers = {name: listen(run, name) for name in ("n1", "n2")}
    nodes = [run("n1", KEEPALIVED_PRIORITY="200", KEEPALIVED_CHECK_PORT="53",
                 KEEPALIVED_CHECK_IP="10.88.0.2")]
    if is_late:
        run.cluster.wait_until(lambda: "waiting for one" in nodes[0].log_text(), "the wait")
        hosts["n1"].ns.ip("addr add 10.88.0.1/16 dev eth1")
        run.cluster.wait_until(lambda: "checked instead" in nodes[0].log_text(), "the correction")
        hosts["n1"].add_address(f"{hosts['n1'].v4}/16")
    nodes.append(run("n2", KEEPALIVED_PRIORITY="100", KEEPALIVED_CHECK_PORT="53",
                     KEEPALIVED_CHECK_IP="10.88.0.1"))
    run.cluster.wait_holder("n1")
    wait_well(run, nodes)
    assert "127.0.0.1:53 is checked instead" in nodes[0].log_text()
    assert "VIPGOSSIP_CHECK_TCP=10.88.0.2:53" in nodes[0].log_text()
    servers["n1"].kill()
    run.cluster.wait_holder("n2")


@pytest.mark.parametrize("address", ("10.77.0.1", "172.17.0.2"), ids=("own", "container"))
def test_check_ip_on_this_host_is_checked(run, address):
    host = run.cluster.net.hosts["n1"]
    host.ns.ip("link add docker0 up type bridge")
    host.ns.ip("addr add 172.17.0.1/16 dev docker0")
    node = run("n1", KEEPALIVED_CHECK_PORT="53", KEEPALIVED_CHECK_IP=address)
    run.cluster.wait_until(lambda: f"{address}:53" in node.status().stdout, "the failed check")
    assert "KEEPALIVED_CHECK_IP" not in node.log_text()


@timing.sensitive()
def test_a_tracked_interface_that_goes_down_moves_the_vip(run):
    host = run.cluster.net.hosts["n1"]
    host.add_interface("eth1", "10.88.0.1")
    nodes = [run("n1", KEEPALIVED_PRIORITY="200", KEEPALIVED_TRACK_INTERFACE_1="eth0",
                 KEEPALIVED_TRACK_INTERFACE_2="eth1", VIPGOSSIP_PREEMPT_DELAY="0s"),
             run("n2", KEEPALIVED_PRIORITY="100")]
    run.cluster.wait_holder("n1")
    wait_well(run, nodes)
    host.ns.ip("link set eth1 down")
    run.cluster.wait_holder("n2")


def test_a_tracked_interface_that_is_missing_is_reported(run):
    node = run("n1", KEEPALIVED_TRACK_INTERFACE_1="eth9")
    run.cluster.wait_until(lambda: '"eth9" is not an interface' in node.log_text(), "the warning")
    run.cluster.wait_holder("n1")


@pytest.mark.parametrize("master, backup", (("n1", "n2"), ("n2", "n1")))
@pytest.mark.parametrize("old", (None, "MASTER", "BACKUP"), ids="previous release: {}".format)
@pytest.mark.parametrize("name", ("VIRTUAL_IPS", "VIRTUAL_IPADDRESS_1"))
@timing.sensitive()
def test_master_wins_against_backup_without_priorities(run, name, old, master, backup):
    """With equal priorities a hash decides, which favours one of the two assignments."""
    if old and (reason := earlier.missing()):
        pytest.skip(reason)

    def start(host, state):
        run.cluster.net.hosts[host].ns.ip("link add eth1 up type veth peer name end1",
                                          "link set end1 up")
        path = f"{earlier.programs()}:" if state == old else ""
        return run(host, PATH=path + container.PATH, KEEPALIVED_STATE=state,
                   KEEPALIVED_PASSWORD=None, VIPGOSSIP_KEY=lab_cluster.KEY_EXAMPLE,
                   VIPGOSSIP_PREEMPT_DELAY="0s", KEEPALIVED_TRACK_INTERFACE_1="eth1",
                   **{"KEEPALIVED_VIRTUAL_IPS": None, f"KEEPALIVED_{name}": VIP})

    nodes = [start(backup, "BACKUP")]
    run.cluster.wait_holder(backup)
    nodes.append(start(master, "MASTER"))
    run.cluster.wait_holder(master)
    wait_well(run, nodes)


@timing.sensitive()
def test_our_own_variables_work_beside_theirs(run):
    key = lab_cluster.KEY_EXAMPLE
    nodes = [run("n1", KEEPALIVED_PASSWORD=None, VIPGOSSIP_KEY=key, KEEPALIVED_PRIORITY="200"),
             run("n2", VIPGOSSIP_KEY=key, VIPGOSSIP_PEERS="10.77.0.1=200,10.77.0.2=100",
                 VIPGOSSIP_VIRTUAL_IPS=VIP)]
    run.cluster.wait_holder("n1")
    wait_well(run, nodes)


@timing.sensitive()
def test_without_a_password_it_logs_no_key_but_how_to_generate_one(run):
    node = run("n1", KEEPALIVED_PASSWORD=None)
    node.assert_exit(2)
    assert "vipgossip keygen" in node.log_text() and "=" not in node.log_text()
    key = lab_cluster.keygen().strip()
    nodes = [run(name, KEEPALIVED_PASSWORD=None, VIPGOSSIP_KEY=key) for name in ("n1", "n2")]
    wait_well(run, nodes)


@timing.sensitive()
def test_the_address_of_a_network_that_comes_later_is_waited_for(run):
    host = run.cluster.net.hosts["n1"]
    host.ns.ip(f"addr del {host.v4}/16 dev eth0")
    nodes = [run("n1", KEEPALIVED_UNICAST_PEERS="10.77.0.2", KEEPALIVED_PRIORITY="200",
                 VIPGOSSIP_PREEMPT_DELAY="0s"),
             run("n2", KEEPALIVED_UNICAST_PEERS="10.77.0.1", KEEPALIVED_PRIORITY="100")]
    run.cluster.wait_holder("n2")
    host.add_address(f"{host.v4}/16")
    run.cluster.wait_holder("n1")
    wait_well(run, nodes)


@timing.sensitive()
def test_a_mounted_keepalived_conf_is_named_with_the_command_that_converts_it(run):
    file = run.cluster.directory / "keepalived.conf"
    file.write_text("vrrp_instance web {}\n")
    node = run("n1", KEEPALIVED_UNICAST_PEERS=None, KEEPALIVED_VIRTUAL_IPS=None,
               KEEPALIVED_CONF=str(file))
    node.assert_exit(2)
    assert f"vipgossip import {file}" in node.log_text()


@pytest.mark.parametrize("variables, ignored", [
    ({"CHECK_PORT": "invalid", "NOTIFY": "/bin/true", "PASSWORD": "wh1sper"},
     ["CHECK_PORT", "NOTIFY", "PASSWORD"]),
    ({"VIRTUAL_IPS": "10.77.0.101", "NOTIFY": "/bin/true"}, ["VIRTUAL_IPS"]),
    ({"NOTIFY": ""}, [])])
def test_each_variable_that_our_own_address_leaves_unused_gets_a_warning(variables, ignored):
    done = subprocess.run(
        [paths.DAEMON, "-t"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        timeout=20, check=True,
        env={"VIPGOSSIP_VIRTUAL_IPS": VIP, "VIPGOSSIP_PEERS": "10.77.0.1,10.77.0.2",
             "VIPGOSSIP_KEY": lab_cluster.keygen(),
             **{f"KEEPALIVED_{name}": text for name, text in variables.items()}})
    assert re.findall(r"KEEPALIVED_(\w+) is ignored", done.stdout) == ignored
    assert ("Keep it" in done.stdout) == ("VIRTUAL_IPS" in variables)
    assert "wh1sper" not in done.stdout
