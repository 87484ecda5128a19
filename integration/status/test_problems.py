# SPDX-License-Identifier: MIT
"""One fault at a time: it is named on each node, and what is printed ends it.

    scripts/test --long clusters

Each fault says which words the first problem on a node has to have. Then somebody (lab/remedy.py)
reads the status of one node and does what it says, until all is well.
"""
import dataclasses
import re
import signal
import subprocess
import threading
import time

import pytest

from lab import cluster as lab
from lab import config, daemon, netns, remedy, slow, timing

VIP = lab.VIP


@dataclasses.dataclass
class Fault:
    inject: object
    told: dict           # node to the words of its first problem
    reader: str          # who is asked what to do
    quick: bool = False  # part of every run of the tests
    seconds: int = 40    # until it is told, and until it is over
    check: str = ""      # of the doctor, for a fault that no VIP suffers from yet
    has_second_path: bool = False


def restart(node):
    if node.pids():
        node.stop()
    node.start()


def correct_by_hand(cluster, person, name):
    """No remedy overwrites a configuration."""
    if person:
        person.hands["correct the differences"] = lambda: cluster[name].write_config(cluster.config)


def rewrite(name, restarts=True, **changes):
    def inject(cluster, person):
        node = cluster[name]
        node.write_config(config.merge(cluster.config, changes))
        if restarts:
            restart(node)
        else:
            assert node.tool("reload").returncode == 0
        correct_by_hand(cluster, person, name)
    return inject


def another_key(cluster, _person):
    cluster["n3"].write_key(lab.keygen())
    restart(cluster["n3"])


def missing_node(cluster, person):
    correct_by_hand(cluster, person, "n1")
    nodes = {name: node for name, node in cluster.config["node"].items() if name != "n3"}
    cluster["n1"].write_config({**cluster.config, "node": nodes})
    assert cluster["n1"].tool("reload").returncode == 0


def firewall(name, chain, rules):
    def inject(cluster, _person):
        cluster.net.hosts[name].ns.run("nft", "-f", "-", stdin=(
            f"table inet filter {{\nchain {chain} {{\ntype filter hook {chain} priority 0\n"
            f"{rules}\n}}\n}}\n"))
    return inject


def frozen(cluster, _person):
    cluster["n3"].kill(signal.SIGSTOP)


def killed_engine_and_keeper(cluster, _person):
    cluster.net.isolate("n3")  # a dying engine may say that it leaves
    cluster["n3"].kill()
    cluster.net.heal()


def switched_off(cluster, person):
    cluster.net.isolate("n3")
    cluster["n3"].kill()

    def switch_on():
        cluster.net.heal()
        cluster["n3"].start()
    person.hands["power on the host"] = switch_on


def unplugged(cluster, person):
    cluster.net.switch.ip("link set n2 down")
    person.hands["check its cable"] = lambda: cluster.net.switch.ip("link set n2 up")


def cut(cluster, person):
    cluster.net.cut("n1", "n2")
    person.hands["on the network between them"] = cluster.net.heal


def blocked_port(cluster, person):
    cluster.net.isolate("n1")
    person.hands["check the switch port and VLAN of n1"] = cluster.net.heal


def port_security(cluster, person):
    cluster.net.rules += [f"arp saddr ip {VIP} drop", f"ip daddr {VIP} drop"]
    cluster.net.apply()
    person.hands["allow the VIP on every"] = cluster.net.heal


def unreachable_by_sysctl(cluster, _person):
    cluster.net.hosts["n1"].ns.sysctl(net__ipv4__conf__eth0__arp_ignore=8)


def stranger(cluster, person):
    host = cluster.net.hosts["client"]
    host.ns.ip(f"addr add {VIP}/32 dev eth0")
    person.others[host.mac] = daemon.Vipgossip(host, cluster.directory / "stranger")
    person.hands["remove it there"] = lambda: host.ns.ip(f"addr flush to {VIP}")


def forgotten_drain(cluster, _person):
    assert cluster["n1"].tool("drain").returncode == 0


def open_key(cluster, _person):
    node = cluster["n3"]
    node.stop()
    node.key.chmod(0o644)
    node.start()


def failing_check(cluster, person):
    flag = cluster.directory / "well"
    cluster["n2"].write_config(config.merge(cluster.config, {"check": {"flag": {
        "exec": ["/usr/bin/test", "-e", str(flag)], "interval": "200ms"}}}))
    assert cluster["n2"].tool("reload").returncode == 0
    person.hands["repair the checked service"] = flag.touch
    for name in ("n1", "n3"):
        cluster[name].write_config(config.merge(cluster.config, {"check": {"flag": {
            "exec": ["/bin/true"], "interval": "200ms"}}}))
        assert cluster[name].tool("reload").returncode == 0


def refused_file(cluster, person):
    node = cluster["n2"]
    text = node.file.read_text()
    node.file.write_text(text + "intervall = 1s\n")
    node.tool("reload")
    person.hands["correct it"] = lambda: node.file.write_text(text)


def interface_down(cluster, _person):
    cluster.net.link("n2", False)


def port_of_a_bridge(cluster, _person):
    cluster.net.hosts["n1"].ns.ip("link add br0 type bridge", "link set eth0 master br0")


def port_that_the_vip_names(cluster, person):
    """The host's address and the VIP's `interface` both have to move."""
    node = cluster["n1"]

    def name(interface):
        node.write_config(config.merge(cluster.config, {"vip": {"web": {"interface": interface}}}))
    name("eth0")
    assert node.tool("reload").returncode == 0
    port_of_a_bridge(cluster, person)
    person.hands['set interface = "br0"'] = lambda: name("br0")


def added_address(cluster, _person):
    cluster.net.hosts["n2"].ns.ip(f"addr add {VIP}/32 dev eth0")


def running_keepalived(cluster, person):
    rival = daemon.start_forgotten_keepalived(cluster, cluster.net.hosts["n2"], VIP)
    person.rivals["keepalived"] = rival.stop


def cloned(cluster, person):
    """A copy of the machine of n2, with its name, its address and its files."""
    host = cluster.net.add_host("clone", 2)
    twin = daemon.Vipgossip(host, cluster.directory / "clone")
    twin.write_key(cluster.key)
    twin.write_config(cluster.config)
    cluster.closers.append(twin.close)
    person.others = {host.mac: twin, cluster.net.hosts["n2"].mac: cluster["n2"]}
    twin.start()


def lost_address(cluster, _person):
    cluster.net.hosts["n2"].ns.ip("addr del 10.77.0.2/16 dev eth0")


def far_away(cluster, _person):
    cluster.closers.append(slow.Slow(cluster.net, "n3", 0.15).close)


def stalling(cluster, _person):
    """A holder whose host runs nothing for a moment, again and again."""
    ends = threading.Event()

    def stall():
        while not ends.wait(0.3):
            cluster["n1"].kill(signal.SIGSTOP)
            time.sleep(0.5)  # longer than the others wait
            cluster["n1"].kill(signal.SIGCONT)
    thread = threading.Thread(target=stall)
    thread.start()

    def end():
        ends.set()
        thread.join()
    cluster.closers.append(end)


def full_disk(cluster, person):
    """What fills it lies beside state_dir."""
    node = cluster["n3"]
    disk = cluster.directory / "disk"
    disk.mkdir()
    netns.run("mount", "-t", "tmpfs", "-o", "size=4m", "none", str(disk))
    cluster.closers.append(lambda: netns.run("umount", "-l", str(disk)))
    large = disk / "large"
    large.write_bytes(bytes(4 << 20))
    node.state = disk / "state"
    rewrite("n3")(cluster, person)

    def make_room():
        if str(large) in person.seen:
            large.unlink()
    person.hands["Free some space"] = make_room


def low_limit(cluster, person):
    node = cluster["n3"]
    command = node.command
    node.command = lambda: ["prlimit", "--nofile=60", *command()]
    restart(node)
    person.hands["Set LimitNOFILE=1024"] = lambda: setattr(node, "command", command)


FAULTS = {
    "another list of VIPs": Fault(
        rewrite("n3", vip={"mail": {"address": ["10.77.0.101"]}}),
        {"n1": "configuration of n3 differs from that of n1 and n2",
         "n3": "configuration of n3 differs from that of n1 and n2 (VIP mail)"}, "n3", quick=True),
    "another address of a VIP": Fault(
        rewrite("n3", vip={"web": {"address": ["10.77.0.101"]}}),
        {"n1": "configuration of n3 differs from that of n1 and n2 (VIP web)",
         "n3": "configuration of n3 differs from that of n1 and n2 (VIP web)"}, "n2"),
    "a node that is missing in one file": Fault(
        missing_node, {"n1": "configuration of n1 differs from that of n2 (it lacks a node",
                       "n3": "configuration of n1 differs from that of n2 and n3"}, "n3"),
    "another key": Fault(
        another_key, {"n1": "n3 has a different cluster key than n1",
                      "n3": "n3 has a different cluster key than n1 and n2"}, "n3", quick=True),
    "another key, mended from afar": Fault(
        another_key, {"n2": "n3 has a different cluster key than n2"}, "n2"),
    "another cluster": Fault(
        rewrite("n3", cluster="other"),
        {"n1": "n3 has a different cluster name than n1",
         "n3": "n3 has a different cluster name than n1 and n2"}, "n1"),
    "another port": Fault(
        rewrite("n3", port=7113), {"n3": "no other node listens on UDP port 7113"}, "n3"),
    "a rule against heartbeats that come in": Fault(
        firewall("n1", "input", "udp dport 7112 drop"),
        {"n1": "n1 hears none of the other nodes (n2 and n3)",
         "n2": "node n1 hears none of the other nodes"}, "n2", quick=True),
    "a firewall that lets nothing in": Fault(
        firewall("n2", "input", "policy drop\nicmp type echo-request accept\ntcp dport 22 accept"),
        {"n1": "node n2 hears none of the other nodes"}, "n1"),
    "a rule against heartbeats that go out": Fault(
        firewall("n2", "output", "meta l4proto udp udp dport { 53, 7100-7200 } drop"),
        {"n2": "n2 cannot send heartbeats to any node"}, "n2"),
    "a frozen daemon": Fault(frozen, {"n1": "node n3 is dead"}, "n1"),
    "a daemon that was killed": Fault(
        killed_engine_and_keeper, {"n2": "node n3 is dead: its host is up"},
        "n2"),
    "a host that is switched off": Fault(
        switched_off,
        {"n1": "node n3 is dead: its host 10.77.0.3 does not answer ARP"},
        "n1", seconds=100),  # so long the kernel remembers its MAC address
    "a cable that is out": Fault(unplugged, {"n2": "interface eth0 has no carrier"}, "n2"),
    "a network that is cut between two nodes": Fault(
        cut, {"n1": "node n2 is heard by n1 only through n3"}, "n1"),
    "a switch port that stops forwarding": Fault(
        blocked_port, {name: "VIP web cannot fail over to n1: cut off from the VIP's network"
                       for name in ("n1", "n2", "n3")}, "n2", has_second_path=True),
    "a network that drops the VIP": Fault(
        port_security, {name: "web is down: it is unreachable on n1"
                        for name in ("n1", "n2", "n3")}, "n2", seconds=60),
    "a kernel that does not answer for the VIP": Fault(
        unreachable_by_sysctl, {"n3": "web is down: it is unreachable on n1"}, "n3",
        seconds=60),
    "a host outside the cluster that has the VIP": Fault(
        stranger, {"n1": "VIP web is also used by a host outside the cluster",
                   "n3": "VIP web is also used by a host outside the cluster"}, "n2", seconds=100),
    "a key that others can read": Fault(open_key, {"n3": "no daemon answers"}, "n3"),
    "a failing check": Fault(failing_check, {"n2": "check flag failed on n2"}, "n2"),
    "a file that was refused": Fault(
        refused_file, {"n2": "the last reload of n2 failed"}, "n2"),
    "an interface that is down": Fault(interface_down, {"n2": "interface eth0 is down"}, "n2"),
    "an interface that became the port of a bridge": Fault(
        port_of_a_bridge, {"n1": "interface eth0 is a port of br0"}, "n1"),
    "a port of a bridge that the VIP names": Fault(
        port_that_the_vip_names, {"n1": "interface eth0 is a port of br0"}, "n1"),
    "an address that somebody added": Fault(
        added_address, {name: "VIP web is on n2 too" for name in ("n1", "n2", "n3")}, "n3",
        quick=True),
    "a keepalived that still runs": Fault(
        running_keepalived, {"n1": "VIP web is on n2 too"}, "n1", seconds=60),
    "a cloned machine": Fault(
        cloned, {"n1": "two hosts run as node n2", "n3": "two hosts run as node n2"}, "n3",
        seconds=200),
    "a cloned machine, mended from the one that has it": Fault(
        cloned, {"n1": "two hosts run as node n2"}, "n2", seconds=200),
    "a node that has lost its own address": Fault(
        lost_address, {"n2": "n2 cannot send heartbeats to any node"}, "n2"),
    "a way that is too long for the interval": Fault(
        far_away, {"n3": "a round trip from n3 to node n1 takes"}, "n3", seconds=100),
    "a stalling holder": Fault(
        stalling, {"n2": "because n1 keeps falling silent"}, "n2", seconds=70),
    "a full disk": Fault(full_disk, {"n3": "/state is full"}, "n3", check="state_dir"),
    "a limit that is too low": Fault(
        low_limit, {"n3": "vipgossipd may open 60 files"}, "n3", check="limits"),
}


def paragraphs(text):
    """Each line, joined with the remedy that follows it."""
    return text.replace("\n  Fix:", " Fix:").splitlines()


def first_problem(node):
    """The exit code, and what stands first."""
    done = node.tool("status")
    return done.returncode, next(iter(paragraphs(done.stdout)), "")


def complaint(node, fault):
    """What the node says where that fault is to be named; empty if all is well there."""
    if fault.check:
        return "".join(f"{line['detail']}. {line['remedy']}" for line in remedy.doctor(node)
                       if line["name"] == fault.check)
    code, sentence = first_problem(node)
    return sentence if code != 0 else ""


def is_well(cluster, person):
    """Three nodes run, a clone in the place of its original perhaps, and each says OK."""
    nodes = {node.directory: node for node in (*cluster.nodes.values(), *person.others.values())
             if node.pids()}
    return (len(nodes) == 3 and len(cluster.holders()) == 1
            and all(first_problem(node)[0] == 0 for node in nodes.values()))


def marks(name, fault):
    if not fault.quick:
        yield pytest.mark.long
    if fault.inject in (added_address, cloned, far_away, running_keepalived, stalling, stranger):
        yield pytest.mark.two_holders(name)
    if fault.inject is open_key:
        yield pytest.mark.crash("n3: the daemon exited with code 2")


@pytest.mark.parametrize("name", [
    pytest.param(name, marks=list(marks(name, fault)))
    for name, fault in FAULTS.items()])
@timing.sensitive()
def test_fault_is_named_and_what_is_printed_ends_it(make_cluster, name):
    fault = FAULTS[name]
    cluster = make_cluster(3)
    if fault.has_second_path:
        cluster.add_second_path()
    person = remedy.Person(cluster)
    cluster.start()
    cluster.settle("n1", seconds=40)  # a start on a busy machine may need a second try
    fault.inject(cluster, person)
    for node, words in fault.told.items():
        cluster.wait_until(lambda node=node, words=words: words in complaint(cluster[node], fault),
                           f"{node} says first: {words}", fault.seconds)
    until = time.monotonic() + fault.seconds
    while (sentence := complaint(cluster[fault.reader], fault)) or not is_well(cluster, person):
        assert time.monotonic() < until, "\n".join([
            *person.done, *(str(first_problem(node)) for node in cluster.nodes.values()),
            cluster.report()])
        person.read(sentence, fault.reader)
        cluster.quiet(3, lambda: True)  # a person waits and looks again


@timing.sensitive()
def test_forgotten_drain_is_told_on_every_node_with_what_ends_it(three):
    """It is no problem, so the status stays OK."""
    forgotten_drain(three, None)
    three.wait_agreed("n2")
    for name in ("n1", "n2", "n3"):
        three.wait_until(
            lambda name=name: "Note: n1 is drained" in three[name].tool("status").stdout,
            f"{name} tells of the drain")
    note = next(line for line in notes(three["n3"]) if line.startswith("Note: n1 is drained"))
    remedy.Person(three).follow(note, "n3")
    three.wait_holder("n1")


def notes(node):
    return [line for line in paragraphs(node.tool("status").stdout) if line.startswith("Note: ")]


@timing.sensitive()
def test_drain_of_one_vip_says_since_when_and_by_whom_also_after_a_restart(make_cluster):
    cluster = make_cluster(2, vip={"mail": {"address": ["10.77.0.101"]}})
    cluster.start()
    cluster.settle("n1")
    node = cluster["n1"]
    assert node.tool("drain", "--vip", "mail").returncode == 0
    assert any(re.match(r"Note: n1 is drained for VIP mail, for [\d.]+ m?s, by root\. Fix: .*"
                        r"'vipgossip undrain --vip mail --socket \S+' on n1", line)
               for line in notes(node))
    cluster.wait_until(lambda: any("n1 is drained for VIP mail, for at least" in line
                                   for line in notes(cluster["n2"])), "n2 tells of it")
    assert "drained  requested by root" in node.tool("events").stdout
    before = node.sees("n1")["drained_ms"]
    restart(node)
    cluster.wait_until(lambda: any("n1 is drained for VIP mail, for at least" in line
                                   for line in notes(node)), "n1 remembers")
    assert node.sees("n1")["drained_ms"] > before


@timing.sensitive()
def test_node_that_came_back_with_another_port_is_told_with_what_ends_it(three):
    """For the others it has been shut down, which is no problem."""
    rewrite("n3", port=7113)(three, None)
    three.wait_until(lambda: "Note: n3 was shut down" in three["n1"].tool("status").stdout,
                     "n1 tells of the shutdown", 30)
    lines = remedy.doctor(three["n1"])
    assert any("n3" in line["detail"] and "7113" in line["detail"] for line in lines), lines
    note = next(line for line in notes(three["n1"]) if "n3 was shut down" in line)

    def is_back():
        remedy.Person(three).read(note, "n1")
        return three["n1"].sees("n3")["state"] == "alive"
    three.wait_until(is_back, "n3 is back", 60)


@timing.sensitive()
def test_process_that_removes_the_address_again_and_again_is_named(three):
    node = three["n1"]
    with subprocess.Popen(node.host.ns.command("ip", "-force", "-batch", "-"), text=True,
                          stdin=subprocess.PIPE, stderr=subprocess.DEVNULL) as remover:
        def remove():
            print(f"address del {VIP}/32 dev eth0", file=remover.stdin, flush=True)
            return node.vip()["foreign_removals"] >= 3
        three.wait_until(remove, "it was removed three times")
    person = remedy.Person(three)
    person.read(next(line for line in notes(node) if "another program removed" in line), "n1")
    assert f"(process {remover.pid})" in person.seen
    three.wait_holder("n1")


@timing.sensitive()
def test_host_with_proxy_arp_is_told_from_one_that_has_the_vip(three):
    client = three.net.hosts["client"]
    client.ns.ip("link add far type veth peer name end", "link set end up", "link set far up",
                 "route add 10.77.0.64/26 dev far",
                 "route add 10.77.0.128/25 dev far")  # and not the nodes
    client.ns.sysctl(net__ipv4__ip_forward=1, net__ipv4__conf__eth0__proxy_arp=1)
    three.wait_until(lambda: "used by a host outside the cluster" in first_problem(three["n2"])[1],
                     "n2 says so", 30)
    assert f"doctor -c {three['n2'].file}' on n2" in first_problem(three["n2"])[1]
    line = next(line for line in remedy.doctor(three["n2"]) if line["name"] == "duplicate")
    assert f"{client.mac} answers for VIP web" in line["detail"] and "proxy ARP" in line["detail"]
    person = remedy.Person(three)
    person.others[client.mac] = daemon.Vipgossip(client, three.directory / "client")
    person.follow(line["remedy"], "n2")
    assert "duplicate" not in {line["name"] for line in remedy.doctor(three["n2"])}


@pytest.mark.two_holders("the kernel of a frozen holder")
def test_holder_that_stood_still_for_a_moment_is_named_as_the_reason_of_the_move(three):
    three["n1"].kill(signal.SIGSTOP)
    three.wait_holder("n2")
    three["n1"].kill(signal.SIGCONT)
    three.wait_holder("n1")
    for name, words in (("n1", "n1 stalled briefly"), ("n2", "n1 was briefly silent"),
                        ("n3", "n1 was briefly silent")):
        three.wait_until(lambda name=name, words=words: any(
            line.startswith("Note: VIP web left n1") and words in line
            for line in notes(three[name])), f"{name} says: {words}")
        # Once is no problem. The others may have yet to say that they hear n1 again.
        three.wait_until(lambda name=name: three[name].tool("status").returncode == 0,
                         f"all is well on {name}", 5)


@pytest.mark.parametrize("count", [2, 3])
@pytest.mark.two_holders("the holder's ARP entries expire")
@timing.sensitive()
def test_the_remedy_for_a_holder_that_receives_nothing_serves_the_clients(make_cluster, count):
    cluster = make_cluster(count)
    cluster.start()
    cluster.settle("n1")
    cluster.net.rules.append('oifname "n1" drop')
    cluster.net.apply()
    for reader in ["n2", "n1"][:count - 1]:  # the holder of a pair sees only a dead peer
        cluster.wait_until(lambda reader=reader: re.search(
            "stop vipgossipd'? on n1", " ".join(cluster[reader].status()["problem_remedies"])),
            f"{reader} advises stopping n1", 60)
    cluster["n1"].stop_cleanly()
    cluster.wait_holder("n2")
    cluster.net.hosts["client"].ns.run("ping", "-c", "1", "-w", "5", VIP)


@timing.sensitive()
def test_third_node_tells_of_two_that_do_not_hear_each_other(three):
    three.net.cut("n1", "n2")
    three.wait_until(lambda: "Note: n1 does not hear n2" in three["n3"].tool("status").stdout,
                     "n3 tells of the cut")
    assert three["n3"].tool("status").returncode == 0  # the VIP is served all the same
