# SPDX-License-Identifier: MIT
"""The image on a host where a killed keepalived has left the VIP: what it deletes when it starts,
what it leaves alone, and what status advises then."""
import os
import re
import signal

import pytest

from lab import container, daemon, memory, timing

VIP = "10.77.0.100"
VIP6 = "fd77::100"
LEFTOVER = f"address add {VIP}/32 dev eth0"
DELETED = re.compile(r"deleted (\S+) from (\w+)")


class Site:
    """Two hosts. Only n1 has leftovers."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.ns = cluster.net.hosts["n1"].ns

    def make(self, *arguments, host="n1", **changes):
        variables = {"KEEPALIVED_VIRTUAL_IPS": VIP, "VIPGOSSIP_KEY": self.cluster.key.strip(),
                     "VIPGOSSIP_NODE": host, **changes}
        node = container.Container(
            self.cluster.net.hosts[host], self.cluster.directory / f"{len(self.cluster.closers)}",
            {name: text for name, text in variables.items() if text}, *arguments)
        self.cluster.closers.append(node.close)
        return node

    def wait_started(self, node):
        self.cluster.wait_until(lambda: "started (version" in node.log_text(), "it has started")
        return node

    def run(self, *arguments, **changes):
        return self.wait_started(self.make(*arguments, **changes).start())

    def permanent(self):
        """Returns the addresses of n1 that never expire."""
        return {(link["ifname"], one["local"], one["prefixlen"])
                for link in self.ns.json("address", "show", "permanent")
                for one in link["addr_info"] if one}

    def assert_starts_without_deleting(self, **changes):
        before = self.permanent()
        node = self.run(**changes)
        assert self.permanent() == before
        assert not DELETED.search(node.log_text())
        return node


@pytest.fixture
def site(make_cluster):
    return Site(make_cluster(2))


@pytest.mark.parametrize("variables,leftovers", (
    ({"KEEPALIVED_VIRTUAL_IPS": VIP}, [f"{VIP}/32"]),
    ({"KEEPALIVED_VIRTUAL_IPS": f"#PYTHON2BASH:['{VIP}/16', 'FD77:0::100/64']"},
     [f"{VIP}/16", f"{VIP6}/64"]),
    ({"KEEPALIVED_VIRTUAL_IPS": VIP6}, [f"{VIP6}/128"]),
    ({"KEEPALIVED_VIRTUAL_IP": VIP, "KEEPALIVED_VIRTUAL_MASK": "16"}, [f"{VIP}/16"]),
    ({"KEEPALIVED_VIRTUAL_IPADDRESS_1": f"{VIP}/16 dev eth0 label eth0:1"},
     [f"{VIP}/16 label eth0:1"]),
    ({"KEEPALIVED_VIRTUAL_IPS": f"{VIP} peer 10.99.0.1"}, [f"{VIP} peer 10.99.0.1/32"]),
    ({"KEEPALIVED_VIRTUAL_IPS": "203.0.113.1/29 203.0.113.2/29", "KEEPALIVED_INTERFACE": "eth0"},
     ["203.0.113.1/29", "203.0.113.2/29"]),
), ids=("plain", "list", "ipv6", "mask", "label", "peer", "own network"))
def test_the_leftovers_are_deleted_and_the_node_holds_the_vip(site, variables, leftovers):
    site.ns.ip("address add 10.77.0.10/32 dev eth0", "address add 10.77.0.101/16 dev eth0")
    before = site.permanent()
    site.ns.ip(*(f"address add {text} dev eth0" for text in leftovers))
    node = site.run(**{"KEEPALIVED_VIRTUAL_IPS": None, **variables})
    assert site.permanent() == before
    assert len(DELETED.findall(node.log_text())) == len(leftovers)
    for text in leftovers:
        site.cluster.wait_holder("n1", re.split("[/ ]", text)[0])


@pytest.mark.parametrize("commands,variables,why", (
    ([f"address add {VIP}/32 dev eth0 valid_lft 600 preferred_lft 600"], {}, ""),
    (["link add other up type veth", f"address add {VIP}/32 dev other"], {}, ""),
    ([LEFTOVER], {"VIPGOSSIP_VIRTUAL_IPS": VIP}, ""),
    ([LEFTOVER], {"VIPGOSSIP_CONFIG": f'cluster = "c"\nvip "v" {{ address = "{VIP}" }}',
                  "VIPGOSSIP_NODE": None}, ""),
    ([LEFTOVER], {"INVOCATION_ID": "set by systemd"}, ""),
    (["-6 address flush dev eth0 scope global", f"address add {VIP6}/64 dev eth0", LEFTOVER],
     {"KEEPALIVED_VIRTUAL_IPS": f"{VIP} {VIP6}"}, "no other address of that family"),
    ([f"address add 203.0.113.{last}/29 dev eth0" for last in (1, 2)],
     {"KEEPALIVED_VIRTUAL_IPS": "203.0.113.1/29 dev eth0"}, "other addresses would go with it"),
    ([LEFTOVER, f"route add default via 10.77.0.254 src {VIP}"], {}, "its source address"),
    (["address add 10.88.0.9/24 dev eth0"],
     {"KEEPALIVED_VIRTUAL_IPS": "10.88.0.9/24 dev eth0", "VIPGOSSIP_NODE": None,
      "KEEPALIVED_UNICAST_PEERS": "10.77.0.1 10.88.0.2"}, "heartbeats need"),
), ids=("with a lifetime", "on another interface", "our variable", "a whole configuration",
        "under systemd", "last of its family", "primary", "source of a route",
        "route to a peer"))
def test_any_other_address_stays(site, commands, variables, why):
    for command in commands:
        site.ns.run("ip", *command.split())
    assert why in site.assert_starts_without_deleting(**variables).log_text()


@pytest.mark.parametrize("main,commands", (
    ("10.77.0.1", ["address add 192.168.100.5/24 dev eth0"]),
    ("10.77.0.1", ["-4 address flush dev eth0", "address add 192.168.100.5/24 dev eth0",
                   "address add 10.77.0.1/24 dev eth0", "route add default via 10.77.0.254"]),
    ("10.77.0.1", ["-4 address flush dev eth0", "address add 10.77.0.1/32 dev eth0",
                   "address add 192.168.100.5/32 dev eth0",
                   "route add default via 10.77.0.254 dev eth0 onlink"]),
    ("fd77::1", ["address add fd77::5/64 dev eth0 nodad"]),
), ids=("oldest", "beside the gateway", "without a network", "ipv6"))
def test_the_main_address_stays_although_a_variable_names_it(site, main, commands):
    for command in commands:
        site.ns.run("ip", *command.split())
    before = site.permanent()
    node = site.assert_starts_without_deleting(KEEPALIVED_VIRTUAL_IPS=main,
                                               KEEPALIVED_INTERFACE="eth0")
    assert "it is the interface's main address" in node.log_text()
    node.stop_cleanly()
    assert site.permanent() == before


@pytest.mark.parametrize("address,extra", (
    (VIP, ""), (VIP, "authentication {\nauth_type AH\nauth_pass secret\n}"), (VIP6, "")),
    ids=("ipv4", "ah", "ipv6"))
def test_a_running_keepalived_keeps_its_address_and_a_killed_one_does_not(site, address, extra):
    old = daemon.Keepalived(site.cluster.net.hosts["n1"], site.cluster.directory / "keepalived")
    site.cluster.closers.append(old.close)
    (old.directory / "keepalived.conf").write_text(
        f"vrrp_instance one {{\ninterface eth0\nvirtual_router_id 9\npriority 255\nstate MASTER\n"
        f"{extra}\nvirtual_ipaddress {{\n{address}\n}}\n}}\n")
    old.start()
    site.cluster.wait_holder("n1", address)
    node = site.assert_starts_without_deleting(KEEPALIVED_VIRTUAL_IPS=address)
    assert "another VRRP daemon is running" in node.log_text()
    node.stop_cleanly()
    old.kill()
    assert DELETED.search(site.run(KEEPALIVED_VIRTUAL_IPS=address).log_text())


def test_another_vipgossip_on_the_host_is_not_taken_for_keepalived(site):
    site.run(KEEPALIVED_VIRTUAL_IPS="10.77.0.101", KEEPALIVED_ROUTER_ID="7")
    site.cluster.wait_holder("n1", "10.77.0.101")
    site.ns.ip(LEFTOVER)
    assert DELETED.findall(site.run().log_text()) == [(f"{VIP}/32", "eth0")]


@pytest.mark.parametrize("arguments,variables,code", (
    (["-t"], {}, 0), (["vipgossip", "keygen"], {}, 0), ([], {"VIPGOSSIP_KEY": None}, 2),
    ([], {"VIPGOSSIP_KEY": None, "VIPGOSSIP_KEY_FILE": "/missing"}, 2),
    ([], {"KEEPALIVED_PRIORITY": "high"}, 2),
), ids=("test", "command", "no key", "no key file", "bad variable"))
def test_a_container_that_will_not_serve_deletes_nothing(site, arguments, variables, code):
    site.ns.ip(LEFTOVER)
    before = site.permanent()
    site.make(*arguments, **variables).start().assert_exit(code)
    assert site.permanent() == before


def test_only_the_start_deletes(site):
    node = site.run(VIPGOSSIP_CHECK_TCP="127.0.0.1:9")
    site.cluster.wait_holder("n1")
    site.ns.ip(f"address add {VIP}/16 dev eth0")
    before = site.permanent()
    checker = memory.named(node.pids(), "checker")
    node.reload()
    os.kill(checker, signal.SIGKILL)
    site.cluster.wait_until(lambda: memory.named(node.pids(), "checker") not in (None, checker),
                            "the checker is restarted")
    second = node.run("vipgossipd")
    assert second.returncode == 1, second.stderr
    assert site.permanent() == before


@timing.sensitive()
def test_status_prints_the_commands_that_delete_a_leftover_and_reports_no_flapping(site):
    site.ns.ip(f"address add {VIP}/16 dev eth0", f"address add {VIP6}/128 dev eth0")
    here, there = (site.run(host=host, VIPGOSSIP_VIRTUAL_IPS=f"{VIP},{VIP6}")
                   for host in ("n1", "n2"))
    site.cluster.wait_until(lambda: "is on n1" in there.status().stdout, "n2 knows of it")
    # The node retries after 10 s and after 30 s, and three failures would count as flapping.
    site.cluster.wait_until(lambda: here.log_text().count("claiming -> fault") >= 3,
                            "n1 has tried three times", seconds=60)
    said = here.status().stdout
    assert "flapping" not in said
    assert "ip addr del" not in there.status().stdout
    site.ns.run("sh", "-ec", re.search(r"run '(ip addr del .*?)' on n1", said)[1])
    for node in here, there:
        site.cluster.wait_until(lambda: node.status().returncode == 0, "status is OK")
