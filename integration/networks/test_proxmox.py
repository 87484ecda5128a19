# SPDX-License-Identifier: MIT
"""What docs/howto/proxmox.md says about Proxmox's firewall and IP filter."""
import contextlib
import socket
import time

import pytest

from lab import doctor, moves, network, sites
from lab.profiles import proxmox, router

pytestmark = [pytest.mark.long, pytest.mark.root("rewrite packets")]
NODES = ("n1", "n2")
KEEPS = {"keep_connections": "1m"}
both_firewalls = pytest.mark.parametrize("firewall", [proxmox.Firewall, proxmox.GuestFirewall],
                                         ids=["datacenter", "guests"])
both_placements = pytest.mark.parametrize("together", [(), NODES], ids=["apart", "together"])


def serve(site):
    """Starts the daemons, and a TCP server on each node."""
    for name in NODES:
        site.cluster.closers.append(moves.Server(site.net.hosts[name].ns, name, moves.PORT).close)
    site.start().assert_stays("n1", 2)
    return site


@pytest.fixture
def make_guests(make_site):
    """Makes a running pair, with keep_connections unless its moves are to be plain."""
    def make(profile, address=sites.VIP, is_plain=False, **web):
        keys = web if is_plain else {**KEEPS, **web}
        return serve(make_site([profile, router.Router()], address, **keys))

    return make


def connect(site):
    talks = [moves.Talk(ns, site.address, timeout=5) for ns in site.clients.values()]
    site.cluster.closers.extend(talk.close for talk in talks)
    return talks


def drain(site):
    """Drains n1, and returns who then answers the connections that were open."""
    talks = connect(site)
    site.cluster["n1"].drain()
    site.wait_served("n2")
    moves.outlast_window()
    assert {talk.at for talk in connect(site)} == {"n2"}
    return {talk.ask() for talk in talks}


def obstacles(site):
    return site.cluster["n1"].vip()["kept_connections"]["obstacles"]


@both_firewalls
@both_placements
@sites.both_families
def test_a_drain_keeps_connections(make_guests, firewall, together, address):
    site = make_guests(firewall(together), address)
    talks = connect(site)
    chatter = moves.Chatter(connect(site))
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(chatter.stop)
        download = cleanup.enter_context(contextlib.closing(moves.Download(connect(site)[0])))
        assert drain(site) == {"n1"}
        assert download.goes_on()
    assert chatter.wrong == []
    assert [talk.ask(b"x" * 100_000 + b"\n") for talk in talks] == ["n1", "n1"]
    assert obstacles(site) == {}


@sites.both_families
def test_the_former_holder_neither_counts_nor_answers_the_test_packet(make_guests, address):
    site = make_guests(proxmox.Firewall(), address)
    ns = site.net.hosts["n1"].ns
    ns.run("nft", "-f", "-", stdin="""table inet test { chain in {
        type filter hook input priority 0
        ip saddr 192.0.0.8 counter; ip6 saddr 100::1 counter; }; }""")
    assert drain(site) == {"n1"}
    assert ns.run("nft", "list", "table", "inet", "test").count("packets 0 ") == 2


@sites.both_families
def test_a_drain_keeps_connections_of_a_vip_with_a_virtual_mac(make_guests, address):
    assert drain(make_guests(proxmox.GuestFirewall(), address, mac=sites.MAC)) == {"n1"}


@sites.both_families
def test_the_test_packet_goes_to_the_configured_port(make_site, address):
    site = make_site([proxmox.GuestFirewall(admits=["udp dport 7200", proxmox.SERVICE])], address,
                     **KEEPS)
    site.configure(port=7200)
    assert drain(serve(site)) == {"n1"}


@sites.both_families
def test_guests_with_ipv4_addresses_keep_connections_without_a_rule_for_ping(make_guests, address):
    firewall = proxmox.GuestFirewall(admits=[proxmox.HEARTBEATS, proxmox.SERVICE])
    assert drain(make_guests(firewall, address)) == {"n1"}


@pytest.mark.parametrize("allow_invalid", [False, True])
def test_the_end_of_an_idle_connection_arrives_if_invalid_packets_pass(make_guests, allow_invalid):
    """The new holder's hypervisor has not seen the connection, and does not track one from FIN."""
    site = make_guests(proxmox.GuestFirewall(allow_invalid=allow_invalid))
    idle = connect(site)
    site.cluster["n1"].drain()
    site.wait_served("n2")
    moves.outlast_window()
    for talk in idle:
        talk.socket.shutdown(socket.SHUT_WR)
    assert moves.waiting(idle, 3) == [b"" if allow_invalid else "nothing"] * len(idle)


@sites.both_families
@pytest.mark.parametrize("allow_invalid", [False, True])
def test_a_plain_move_resets_clients_if_invalid_packets_pass(make_guests, address, allow_invalid):
    """The hypervisor forgets the connection when the new holder's reset crosses its first bridge,
    and finds the reset invalid on the second."""
    site = make_guests(proxmox.Firewall(allow_invalid=allow_invalid), address, is_plain=True)
    talks = connect(site)
    site.cluster["n1"].stop_cleanly()
    site.wait_served("n2")
    moves.outlast_window()
    for talk in talks:
        talk.socket.sendall(b"?\n")
    assert moves.waiting(talks, 3) == [moves.RESET if allow_invalid else "nothing"] * len(talks)


def heartbeats_only_from_the_link():
    return [f"ip saddr {network.V4.format(0)}/16 {proxmox.HEARTBEATS}",
            f"ip6 saddr {network.V6.format(0)}/64 {proxmox.HEARTBEATS}"]


@sites.both_families
def test_status_names_a_firewall_that_drops_the_test(make_guests, address):
    firewall = proxmox.GuestFirewall(admits=[*heartbeats_only_from_the_link(), proxmox.SERVICE])
    site = make_guests(firewall, address)
    assert drain(site) == {moves.RESET}
    assert obstacles(site) == {"n2": "filtered"}
    assert "firewall" in site.cluster["n1"].tool("status").stdout


@sites.both_families
def test_a_rule_for_the_source_of_the_test_is_enough(make_guests, address):
    sources = [f"ip saddr 192.0.0.8 {proxmox.HEARTBEATS}", f"ip6 saddr 100::1 {proxmox.HEARTBEATS}"]
    firewall = proxmox.GuestFirewall(
        admits=[*heartbeats_only_from_the_link(), *sources, proxmox.SERVICE])
    assert drain(make_guests(firewall, address)) == {"n1"}


def test_guests_without_ipv4_keep_connections(make_cluster):
    cluster = make_cluster(2, profiles=[proxmox.GuestFirewall()],
                           vip={"web": {"address": [sites.VIP6], **KEEPS}})
    for name in NODES:
        host = cluster.net.hosts[name]
        host.ns.run("ip", "-4", "addr", "flush", "dev", "eth0")
        cluster.config["node"][name]["address"] = [host.v6]
        cluster.closers.append(moves.Server(host.ns, name, moves.PORT).close)
    for node in cluster.nodes.values():
        node.write_config(cluster.config)
    cluster.start()
    cluster.settle("n1", sites.VIP6)
    with contextlib.closing(moves.Talk(cluster.net.hosts[network.CLIENT].ns, sites.VIP6)) as talk:
        cluster["n1"].drain()
        cluster.wait_agreed("n2", nodes=["n2"])
        assert moves.waiting([talk], 4) == ["nothing"]  # unanswered probes would reset it by now
        assert talk.ask() == "n1"


@sites.both_families
def test_a_filter_that_guards_only_the_cluster_port_keeps_connections(make_guests, address):
    firewall = proxmox.GuestFirewall(
        allow_invalid=True, admits=[*heartbeats_only_from_the_link(), "meta l4proto != udp",
                                    proxmox.SERVICE])
    assert drain(make_guests(firewall, address)) == {"n1"}


@both_placements
@sites.both_families
def test_the_ip_filter_resets_connections_in_a_drain(make_guests, together, address):
    site = make_guests(proxmox.IpFilter(together), address)
    assert drain(site) == {moves.RESET}
    assert obstacles(site) == {"n2": "filtered"}


@sites.both_families
def test_an_earlier_test_opens_no_way_through_the_ip_filter(make_guests, address):
    site = make_guests(proxmox.IpFilter(), address)
    drain(site)
    assert site.cluster["n1"].tool("undrain").returncode == 0
    site.wait_served("n1")
    site.assert_stays("n1", 3)
    assert drain(site) == {moves.RESET}


@pytest.mark.parametrize("firewall", [proxmox.GuestFirewall, proxmox.IpFilter])
@sites.both_families
@sites.both_modes
@pytest.mark.two_holders("the kernel of a host without power")
def test_guests_are_healthy_and_fail_over(make_site, firewall, address, mode):
    site = make_site([firewall(), router.Router()], address, mode=mode).start()
    site.wait_ok()
    for name in NODES:
        assert doctor.doctor(site.cluster[name])["result"] == "ok"
    site.cluster.assert_no_overlap(address)
    site.assert_failover()


@sites.both_families
@pytest.mark.two_holders("the kernel of a host without power")
def test_tickle_wakes_a_guest_if_invalid_packets_pass(make_guests, address):
    site = make_guests(proxmox.GuestFirewall(allow_invalid=True), address, is_plain=True,
                       tickle=True)
    talks = [talk for _ in range(10) for talk in connect(site)]
    time.sleep(3)  # the holder sends the standby its list about once a second
    site.power_off("n1")
    assert moves.waiting(talks, 10) == [moves.RESET] * len(talks)
