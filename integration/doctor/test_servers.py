# SPDX-License-Identifier: MIT
"""Real servers that watch the host's addresses. Each either works on a VIP, or import and doctor
name it with a remedy that works. Run by `scripts/test --long howto`."""
import ipaddress
import json
import re
import shutil
import socket
import struct
import subprocess

import pytest

from lab import paths
from lab.doctor import assert_line, doctor
from lab.howto import ADDRESSES, NODES, Site, VIP

pytestmark = pytest.mark.long
VIP6 = "fd04::3"
TYPE_A = 1
NTP_REQUEST = b"\x23" + bytes(39) + b"12345678"
# Runs a server with a /run and a configuration directory of its own, unable to set the clock.
CONFINE = '''mount -t tmpfs tmpfs /run; mkdir -p /run/kea /run/lock/kea
mount -t tmpfs tmpfs "${1%/*}"; printf '%s\\n' "$2" >"$1"; shift 2
exec setpriv --bounding-set=-sys_time --inh-caps=-sys_time "$@"'''
# The command of each server, which ends with its configuration file.
COMMANDS = {
    "dnsmasq": "dnsmasq -d --no-resolv --no-ping -l /run/leases -A /pi.hole/192.0.2.1 -C /mnt/conf",
    "ntpd": "ntpd -n -c /mnt/conf",
    "chrony": "chronyd -x -d -u root -f /mnt/conf",
    "bind": "named -g -c /etc/bind/named.conf",
    "unbound": "unbound -dd -c /etc/unbound/unbound.conf",
    "avahi": "avahi-daemon --no-chroot --no-rlimits -f /etc/avahi/avahi-daemon.conf",
    "kea": "kea-dhcp4 -c /etc/kea/kea-dhcp4.conf",
}


def dns_query(name):
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack("!6H", 1, 0, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, TYPE_A, 1)


class Pair(Site):
    def serve(self, name, server, text, port):
        words = COMMANDS[server].split()
        if shutil.which(words[0]) is None:
            pytest.skip(f"{words[0]} is not installed")
        program = self.spawn(name, "unshare", "--mount", "sh", "-ec", CONFINE, "sh", words[-1],
                             text, *words)
        self.cluster.wait_until(lambda: self.hosts[name].ns.run("ss", "-Hlun", f"sport = {port}"),
                                f"{server} listens")
        return program

    def add_ipv6(self):
        for name, address in ADDRESSES.items():
            self.hosts[name].add_address(f"fd04::{address.split('.')[-1]}/64")

    def hold(self, *addresses, **settings):
        """Starts or restarts the daemons, with a VIP for each address, and waits for n1."""
        for name in self.cluster.running():
            self.cluster[name].stop()
        self.cluster.config["vip"] = {
            f"vip{i}": {"address": [address], "interface": "eth0", **settings}
            for i, address in enumerate(addresses)}
        for name in NODES:
            self.cluster.config["node"][name]["address"] = [ADDRESSES[name]]
        for node in self.cluster.nodes.values():
            node.write_config(self.cluster.config)
        self.cluster.start()
        for address in addresses:
            self.cluster.wait_holder("n1", address.split("/")[0])

    def reply(self, address, port, request, source=None):
        with (source or self.client).ns.inside():
            udp = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET,
                                socket.SOCK_DGRAM)
        with udp:
            udp.settimeout(0.5)
            try:
                udp.connect((address, port))
                udp.send(request)
                return udp.recv(1500)
            except OSError:
                return b""

    def assert_each_holder_replies(self, port, request):
        for holder in NODES:
            for vip in (VIP, VIP6):
                self.cluster.wait_holder(holder, vip)
                self.cluster.wait_until(lambda vip=vip: self.reply(vip, port, request),
                                        f"{holder} replies on {vip}")
            self.cluster[holder].stop()

    def lease(self):
        """Returns the DHCP server, netmask, DNS server and router of a new lease, or []."""
        script = self.cluster.directory / "bound"
        script.write_text('#!/bin/sh\n[ "$1" != bound ] || echo $serverid $subnet $dns $router\n')
        script.chmod(0o755)
        return self.ask("busybox", "udhcpc", "-fqnB", "-T1", "-i", "eth0", "-s", script).split()

    def imported(self, address):
        text = f"vrrp_instance a {{\ninterface eth0\nvirtual_ipaddress {{\n{address}\n}}\n}}\n"
        return subprocess.run(self.hosts["n1"].ns.command(str(paths.TOOL), "import", "-"),
                              input=text, text=True, capture_output=True, timeout=30, check=False)

    def remedy(self, server, address):
        """Returns the remedy that both import and doctor give."""
        found, imported = doctor(self.cluster["n1"]), self.imported(address)
        assert_line(found["servers"], "warn", server)
        assert_line(found["udp_source"], "ok")
        assert imported.returncode == 1 and found["servers"]["remedy"].strip(".") in imported.stderr
        return found["servers"]["remedy"]

    def assert_no_warning(self):
        assert_line(doctor(self.cluster["n1"])["servers"], "ok")


@pytest.fixture
def pair(make_cluster):
    # With the long interval, a busy machine does not remove the VIP under a server.
    return Pair(make_cluster(2, interval="1s"), "dns")


def test_dhcp_follows_the_vip_as_in_the_howto(pair):
    text = pair.block("# /etc/dnsmasq.d/dhcp.conf")
    servers = {name: pair.serve(name, "dnsmasq", text, 67) for name in NODES}
    pair.start()
    pair.assert_no_warning()
    roles = pair.roles()
    for holder, standby in (roles, reversed(roles)):
        pair.cluster.wait_holder(holder, VIP)
        offers = servers[standby].log_text().count("DHCPOFFER")
        assert pair.lease() == [VIP, "255.255.255.0", VIP, "192.168.4.254"]
        assert pair.reply(VIP, 53, dns_query("pi.hole"))
        assert servers[standby].log_text().count("DHCPOFFER") == offers
        pair.cluster[roles[0]].tool("drain")


@pytest.mark.parametrize("net, listen", [("192.168.4", f"listen-address={VIP}"),
                                         ("192.168.5", "interface=eth0")])
def test_dnsmasq_gives_leases_with_the_advised_netmask(pair, net, listen):
    text = f"bind-dynamic\n{listen}\ndhcp-range="
    server = pair.serve("n1", "dnsmasq", f"{text}{net}.20,{net}.60", 67)
    pair.hold(f"{net}.3/24")
    assert pair.lease() == []
    advised = re.search(r"as in (\S+),", pair.remedy("dnsmasq", f"{net}.3/24"))[1]
    server.stop()
    pair.serve("n1", "dnsmasq", text + advised, 67)
    assert pair.lease()[:2] == [f"{net}.3", "255.255.255.0"]
    pair.assert_no_warning()


@pytest.mark.parametrize("start", ["fd04::", "::,constructor:eth0"])
def test_dnsmasq_advertises_the_prefix_with_the_advised_address(pair, start):
    def has_prefix():
        return "fd04:" in pair.ask("ip", "-6", "address", "show", "-deprecated")

    pair.client.ns.sysctl(net__ipv6__conf__eth0__accept_ra=2, net__ipv6__conf__eth0__autoconf=1)
    pair.serve("n1", "dnsmasq", f"dhcp-range={start},ra-only\nra-param=eth0,4", 53)
    pair.hold(f"{VIP6}/64")
    pair.cluster.quiet(5, lambda: not has_prefix())
    assert "address in fd04::/64" in pair.remedy("dnsmasq", f"{VIP6}/64")
    pair.hosts["n1"].add_address("fd04::1/64")
    pair.cluster.wait_until(has_prefix, "the client has an address in the prefix")
    pair.assert_no_warning()


@pytest.mark.parametrize("net, prefix, choice", [
    ("192.168.5.", 24, "address"), ("192.168.5.", 24, "interface"), ("fd05::", 64, "address")])
def test_dnsmasq_with_local_service_answers_after_either_remedy(pair, net, prefix, choice):
    def is_answered():
        return pair.reply(f"{net}3", 53, dns_query("pi.hole"))

    pair.client.add_address(f"{net}77/{prefix}")
    server = pair.serve("n1", "dnsmasq", "local-service", 53)
    pair.hold(f"{net}3/{prefix}")
    pair.cluster.wait_until(lambda: not is_answered() and "non-local network" in server.log_text(),
                            "dnsmasq ignores the client")
    remedy = pair.remedy("local-service", f"{net}3/{prefix}")
    assert ("interface=" in remedy) == (prefix == 24)
    if choice == "address":
        network = ipaddress.ip_network(re.search(r"address in (\S+/\d+)", remedy)[1])
        pair.hosts["n1"].add_address(f"{network[1]}/{network.prefixlen}")
    else:
        server.stop()
        pair.serve("n1", "dnsmasq", "local-service\n" + re.search(r"interface=\S+", remedy)[0], 53)
    pair.cluster.wait_until(is_answered, "dnsmasq answers the client")
    pair.assert_no_warning()


@pytest.mark.parametrize("binding", ["", "bind-dynamic"])
def test_dnsmasq_on_a_label_answers_with_the_advised_lines(pair, binding):
    query = dns_query("pi.hole")
    server = pair.serve("n1", "dnsmasq", f"{binding}\ninterface=eth0:0", 53)
    pair.hold(VIP)
    assert not pair.reply(VIP, 53, query)
    remedy = pair.remedy("label", f"{VIP}/24 label eth0:0")
    _, *advised = re.findall(r"[\w-]+=[\w.:]+", remedy)
    server.stop()
    for name in NODES:
        pair.serve(name, "dnsmasq", "\n".join([binding, *advised]), 53)
    pair.assert_no_warning()
    for holder in NODES:
        pair.cluster.wait_holder(holder, VIP)
        pair.cluster.wait_until(lambda: pair.reply(VIP, 53, query), f"{holder} answers")
        assert pair.reply("127.0.0.1", 53, query, source=pair.hosts[holder])
        assert not pair.reply(ADDRESSES[holder], 53, query)
        pair.cluster[holder].stop()


def test_ntpd_answers_with_the_advised_kernel_lease(pair):
    pair.add_ipv6()
    for name in NODES:
        pair.serve(name, "ntpd", "disable ntp\ndisable kernel\nunrestrict default limited", 123)
    pair.cluster.quiet(3, lambda: not pair.cluster.holders(VIP))  # ntpd scans again after its start
    pair.hold(VIP, VIP6)
    pair.cluster.quiet(5, lambda: not pair.reply(VIP, 123, NTP_REQUEST))
    advised = re.search(r'kernel_lease = "(\w+)"', pair.remedy("ntpd", VIP))[1]
    pair.hold(VIP, VIP6, kernel_lease=advised)
    pair.assert_no_warning()
    pair.assert_each_holder_replies(123, NTP_REQUEST)


@pytest.mark.parametrize("server, port, text", [
    ("chrony", 123, "allow\nlocal"),
    ("bind", 53, 'options { directory "/run"; recursion no; dnssec-validation no; }; controls {};'),
    ("unbound", 53, 'server:\ninterface: 0.0.0.0\ninterface-automatic: yes\nusername: ""'),
], ids=["chrony", "bind", "unbound"])
def test_a_server_follows_the_vip_without_a_setting(pair, server, port, text):
    pair.add_ipv6()
    for name in NODES:
        pair.serve(name, server, text, port)
    pair.hold(VIP, VIP6)
    pair.assert_no_warning()
    pair.assert_each_holder_replies(port, NTP_REQUEST if port == 123 else dns_query("localhost"))


@pytest.mark.parametrize("net", ["192.168.4", "192.168.5"])
def test_kea_does_not_take_its_netmask_from_the_vip(pair, net):
    pair.hold(f"{net}.3/24")
    pair.serve("n1", "kea", json.dumps({"Dhcp4": {
        "interfaces-config": {"interfaces": [f"eth0/{net}.3"]},
        "lease-database": {"type": "memfile", "persist": False},
        "subnet4": [{"id": 1, "subnet": f"{net}.0/24", "interface": "eth0",
                     "pools": [{"pool": f"{net}.32/28"}]}]}}), 67)
    assert pair.lease() == [f"{net}.3", "255.255.255.0"]


@pytest.mark.parametrize("source", [False, True])
def test_avahi_publishes_the_vip_only_with_source(pair, source):
    def records():
        return pair.reply(ADDRESSES["n1"], 5353, dns_query("n1.local"))

    pair.serve("n1", "avahi", "[server]\nhost-name=n1\nenable-dbus=no", 5353)
    pair.hold(VIP, source=source)
    pair.cluster.wait_until(lambda: socket.inet_aton(ADDRESSES["n1"]) in records()
                            and (socket.inet_aton(VIP) in records()) == source, "Avahi's records")
    pair.cluster.quiet(2, lambda: (socket.inet_aton(VIP) in records()) == source)
