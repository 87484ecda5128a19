# SPDX-License-Identifier: MIT
"""How the role finds the addresses of hosts that the inventory lists by name. Run by
`scripts/test --long ansible`."""
import contextlib
import json
import re
import subprocess
import sys

import pytest

from lab import ansible, network
from lab.docker_hosts import until

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("addresses")]
FILES = ansible.ROLE / "files"
VIP, VIP6 = "192.168.4.100", "2001:db8:4::100"
LAN, WAN = "address add 192.168.4.1/24 dev lan", "address add 10.1.0.1/24 dev wan"
DEFAULT = "route add default via 10.1.0.254 dev wan onlink"
DOCKER = "address add 172.17.0.1/16 dev docker0"


def node(name, *addresses):
    return f'node "{name}" {{\n    address = {{{json.dumps(addresses)[1:-1]}}}\n}}\n'


@pytest.fixture
def find(tmp_path):
    """Runs the role's two programs. A host is its commands for `ip`, and its configuration."""
    def report(commands, configuration=""):
        (tmp_path / "conf").write_text(configuration)
        links = [f"link add {name} up type bridge" for name in ("lan", "wan", "docker0")]
        return subprocess.run(
            ["unshare", "--net", "sh", "-ec", 'ip -batch -; sh "$@"', "sh",
             FILES / "report_addresses.sh", tmp_path / "conf"], stdout=subprocess.PIPE, text=True,
            input="\n".join(["link set lo up", *links, *commands, ""]), timeout=60,
            check=True).stdout.splitlines()

    def run(hosts, vips=(VIP,), absent=(), given=None):
        wanted = [*hosts, *absent]
        request = {"given": {**{name: name for name in wanted}, **(given or {})}, "wanted": wanted,
                   "vips": vips, "reports": {name: report(*host) for name, host in hosts.items()}}
        done = subprocess.run([sys.executable, FILES / "find_addresses.py"], text=True, timeout=60,
                              input=json.dumps(request), capture_output=True, check=False)
        return done.stderr if done.returncode else json.loads(done.stdout)
    return run


@pytest.mark.parametrize("commands,vips,expected", [
    pytest.param([WAN, DEFAULT, LAN, DOCKER], [VIP], "192.168.4.1", id="the VIP's network"),
    pytest.param([f"address add {VIP}/24 dev lan", LAN], [f"{VIP}/24"], "192.168.4.1",
                 id="the VIP came first"),
    pytest.param(["address add 192.168.4.103/24 dev lan", LAN], ["192.168.4.101-192.168.4.115/24"],
                 "192.168.4.1", id="an address of a pool"),
    pytest.param([LAN, "address add 192.168.4.9/24 dev lan", "address add 192.168.4.8/32 dev lan"],
                 [VIP], "192.168.4.1", id="another program's VIPs"),
    pytest.param([WAN, DEFAULT, DOCKER], [VIP], "10.1.0.1", id="a routed VIP"),
    pytest.param([WAN, DEFAULT, DOCKER], ["172.17.5.100"], "10.1.0.1", id="a Docker bridge"),
    pytest.param(["address add 10.1.0.1/32 dev wan", f"address add {VIP}/32 dev wan", DEFAULT,
                  DOCKER], [VIP], "10.1.0.1", id="a cloud"),
    pytest.param([WAN, "address add 127.0.1.1/8 dev wan scope host"], [VIP], "10.1.0.1",
                 id="the only address"),
    pytest.param([LAN, "address add 2001:db8:4::1/64 dev lan"], [VIP6, VIP], "192.168.4.1",
                 id="both families"),
    pytest.param([WAN, DEFAULT, "address add 2001:db8:4::1/64 dev lan",
                  "address add 2001:db8:4::aa/64 dev lan valid_lft 600 preferred_lft 600"],
                 [VIP6], "2001:db8:4::1", id="a static IPv6 address"),
])
def test_a_new_host_gets_its_own_address(find, commands, vips, expected):
    assert find({"a": [commands]}, vips) == {"a": expected}


def test_of_two_networks_with_vips_the_common_one_is_chosen(find):
    hosts = {"a": [[LAN, WAN]], "b": [["address add 10.1.0.2/24 dev wan"]]}
    assert find(hosts, [VIP, "10.1.0.100"]) == {"a": "10.1.0.1", "b": "10.1.0.2"}


def test_a_witness_outside_the_network_of_the_vip_shares_another_with_the_nodes(find):
    hosts = {"a": [[LAN, WAN]], "w": [["address add 10.1.0.3/24 dev wan"]]}
    assert find(hosts) == {"a": "10.1.0.1", "w": "10.1.0.3"}


def test_a_new_host_joins_the_network_that_its_peers_use(find):
    hosts = {"a": [[LAN, WAN], node("a", "10.1.0.1")],
             "b": [["address add 192.168.4.2/24 dev lan", "address add 10.1.0.2/24 dev wan"]]}
    assert find(hosts) == {"a": "10.1.0.1", "b": "10.1.0.2"}


def test_a_network_that_each_host_has_for_itself_is_not_shared(find):
    local = "address add 192.168.122.1/24 dev lan"
    hosts = {"a": [[local, WAN, DEFAULT]],
             "b": [[local, "address add 10.2.0.2/24 dev wan", DEFAULT]]}
    assert find(hosts) == {"a": "10.1.0.1", "b": "10.2.0.2"}


def test_a_node_keeps_the_addresses_that_it_is_known_by(find):
    configuration = node("a", "10.1.0.1", "192.168.4.1") + node("b", "10.1.0.2")
    assert find({"a": [[LAN, WAN], configuration]}, absent=["b"]) == {
        "a": ["10.1.0.1", "192.168.4.1"], "b": "10.1.0.2"}


def test_a_replaced_host_gets_its_new_address(find):
    hosts = {"a": [[LAN], node("b", "192.168.4.2")], "b": [["address add 192.168.4.7/24 dev lan"]]}
    assert find(hosts) == {"a": "192.168.4.1", "b": "192.168.4.7"}


@pytest.mark.parametrize("hosts,more,why", [
    ({"a": [[WAN, "address add 10.2.0.1/24 dev lan"]]}, {}, "a: it could be 10.1.0.1 or 10.2.0.1"),
    ({"a": [[f"address add {VIP}/24 dev lan"]]}, {}, "a: it has no address of its own"),
    ({"a": [[WAN, DEFAULT], node("a", "192.168.4.1")]}, {}, "a: it no longer has 192.168.4.1"),
    ({"a": [[WAN]], "b": [[WAN]]}, {}, "b: a has 10.1.0.1 too"),
    ({"a": [[LAN]]}, {"given": {"b": "fd00::2"}}, "a: 192.168.4.1 cannot reach b at fd00::2"),
    ({"a": [[LAN]]}, {"absent": ["b"]}, "b: it is unreachable"),
    ({"a": [[LAN], node("b", "127.0.1.1")]}, {"absent": ["b"]}, "b: the other nodes list it with"),
    ({"a": [[LAN], node("c", "10.0.0.3")], "b": [[WAN], node("c", "10.0.0.4")]}, {"absent": ["c"]},
     "c: the other nodes' configurations disagree"),
])
def test_an_address_is_not_guessed(find, hosts, more, why):
    assert f"Cannot tell the address of {why}" in find(hosts, **more)


@pytest.fixture(params=ansible.VERSIONS)
def fleet(request):
    """Three hosts that only ssh knows by name. Their default route is in another network."""
    if reason := ansible.missing():
        pytest.skip(reason)
    with contextlib.closing(ansible.Fleet(request.param, 3, members=0)) as one:
        aliases = one.directory / "ssh_config"
        aliases.write_text("ServerAliveInterval 5\n" + "".join(
            f"Host {name}\n    HostName {host.host.v4}\n" for name, host in one.hosts.items()))
        for number, host in enumerate(one.hosts.values(), 1):
            host.host.ns.ip("link add wan up type bridge",
                            f"address add 10.1.0.{number}/24 dev wan", DEFAULT)
        one.inventory = one.vary(
            {"n1": {"vipgossip_priority": 200}, "n2": {"vipgossip_priority": 100}},
            ansible_ssh_common_args=f"-F {aliases} -o UserKnownHostsFile=/dev/null",
            vipgossip_install="archive", vipgossip_archive=ansible.archive(one.directory),
            vipgossip_libraries=[])
        yield one


def good(result):
    assert result.code == 0, result.text
    return result


def listed(host):
    text = host.path("etc/vipgossip/vipgossip.conf").read_text()
    return dict(re.findall(r'^node "(\w+)" {\n +address = "(.*)"', text, re.M))


def test_ssh_aliases_give_the_same_files_in_every_run(fleet):
    n1, n2, n3 = fleet.hosts.values()
    pair = {"n1": network.V4.format(1), "n2": network.V4.format(2)}
    good(fleet.play("deploy", "--limit", "n1", "-e", "vipgossip_wait=15"))
    assert listed(n1) == pair and not n2.path("etc/vipgossip").exists()
    assert set(good(fleet.play("deploy")).changed()) == {"n2"}
    fleet.settle()
    assert listed(n2) == pair

    n1.run("stop", "vipgossipd", "ssh")
    n1.host.ns.ip("link set eth0 down")
    until(lambda: fleet.holders() == {"n2"}, "n2 has the VIP")
    assert not good(fleet.play("deploy", "--limit", "!n1", "-e", "vipgossip_wait=1")).changed()

    three = fleet.vary({"n3": {}})
    preview = good(fleet.play("deploy", "--check", "--diff", "--limit", "n2", inventory=three))
    assert re.findall(r"^[-+] +address = (.*)", preview.text, re.M) == [f'"{n3.host.v4}"']


def test_a_new_host_that_is_down_stops_a_closed_cluster_but_no_open_one(fleet):
    host = fleet.hosts["n1"]
    fleet.hosts["n2"].host.ns.ip("link set eth0 down")
    closed = fleet.play("deploy", "--limit", "n1")
    assert closed.code != 0 and not closed.changed() and not host.path("etc/vipgossip").exists()
    assert re.search("address of n2: it is unreachable.* Set vipgossip_address", closed.text)

    fleet.inventory = fleet.vary(vipgossip_open=True, vipgossip_wait=15)
    good(fleet.play("deploy", "--limit", "n1"))
    assert listed(host) == {"n1": host.host.v4}
    assert f'\njoin = "{host.host.v4}"\n' in host.path("etc/vipgossip/vipgossip.conf").read_text()
