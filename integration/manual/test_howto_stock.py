# SPDX-License-Identifier: MIT
"""The pages in docs/howto, followed block by block on stock hosts after the README's quick start.
The reader must get the addresses and checks that they asked for, and each service must keep the
user, chroot and log that its package gave it. Run by `scripts/test --long deb`."""
import contextlib
import re
import shutil
import socket
import struct

import pytest

from lab import pages, stock
from lab.stock import VIP

pytestmark = pytest.mark.long
CONFIGURATION = "# /etc/vipgossip/vipgossip.conf"
DNS_SERVER, DHCP_SERVER = 6, 54  # options of DHCP
# One list for most tests, so that they share a mirror.
SERVERS = ("haproxy", "dnsmasq", "unbound", "bird2", "frr")
# The addresses that the pages call 192.168.4.3 and .4. The quick start's VIP is the first.
OTHER = stock.localize("192.168.4.104")
ADDRESSES = {r"192\.168\.4\.3\b": VIP, r"192\.168\.4\.4\b": OTHER}


@pytest.fixture
def make_site():
    if reason := stock.missing():
        pytest.skip(reason)
    with contextlib.ExitStack() as stack:
        def make(wanted=SERVERS, suites=stock.SUITES, after_quick_start=True):
            site = stack.enter_context(stock.site(wanted, suites))
            if after_quick_start:
                site.quick_start()
                site.roles(VIP)
            return site
        yield make


def reader_of(name, addresses=ADDRESSES):
    """Returns a function that finds a block of that page, and puts the reader's addresses in."""
    def block(start):
        text = pages.block(f"docs/howto/{name}.md", start)
        for pattern, address in addresses.items():
            text = re.sub(pattern, address, text)
        return text
    return block


def fetch(site, url):
    return site.client.ns.run("curl", "-s", "-m", "2", "--noproxy", "*", url, check=False)


def test_haproxy(make_site):
    site, block = make_site(suites=(*stock.SUITES, "bookworm")), reader_of("haproxy")
    backends = [stock.localize(f"192.168.4.{number}") for number in (11, 12)]
    for address in backends:
        site.hosts[2].host.add_address(f"{address}/16")
    site.hosts[2].paste("echo served >/srv/index.html\n"
                        "systemd-run python3 -m http.server -d /srv 8080\n")

    def is_served(host=VIP):
        return fetch(site, f"http://{host}/") == "served\n"

    site.wait(lambda: is_served(f"{backends[0]}:8080"), "the backend listens")
    site.follow(block("apt-get install"))
    packaged = [host.confinement("haproxy") for host in site.pair]
    assert all(("haproxy", "haproxy", "/var/lib/haproxy") in one for one in packaged)
    site.follow(block("# append to /etc/haproxy"), block(CONFIGURATION), block("systemctl reload"))
    holder, other = site.roles(VIP)
    site.assert_configured([VIP], ["haproxy", "backends"])
    assert is_served()
    assert [host.confinement("haproxy") for host in site.pair] == packaged
    assert "log /dev/log" in holder.read("/etc/haproxy/haproxy.cfg")
    assert "GET /health" not in holder.log("haproxy")

    holder.host.ns.ip(*(f"route add unreachable {address}" for address in backends))
    site.wait(lambda: site.holders(VIP) == [other], "the host that reaches a backend has the VIP")
    assert is_served()
    holder.host.ns.ip("route flush type unreachable")
    holder, other = site.roles(VIP)
    for line in block("vipgossip drain").splitlines():
        holder.paste(line.partition("#")[0] + "\n")
        assert is_served()
    assert site.roles(VIP) == [other, holder]
    other.paste("systemctl kill --signal STOP haproxy\n")
    site.wait(lambda: site.holders(VIP) == [holder], "the VIP leaves the HAProxy that hangs")
    assert is_served()
    other.paste("systemctl kill --signal CONT haproxy\n")


def ask_udp(site, request, target, port=0):
    """Returns the replies that the client gets within a second, by their senders."""
    with site.client.ns.inside():
        client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    replies = []
    with client, contextlib.suppress(TimeoutError):
        client.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        client.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        client.bind(("", port))
        client.settimeout(1)
        client.sendto(request, target)
        while True:
            reply, (sender, _) = client.recvfrom(2048)
            replies.append((sender, reply))
    return replies


def resolves(site):
    query = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + b"\x09localhost\0\0\1\0\1"
    return [(sender, reply[-4:]) for sender, reply in ask_udp(site, query, (VIP, 53))] == \
        [(VIP, socket.inet_aton("127.0.0.1"))]


def parse_options(message):
    options, rest = {}, message[240:]
    while rest[0] != 255:
        options[rest[0]], rest = rest[2:2 + rest[1]], rest[2 + rest[1]:]
    return options


def offers(site):
    """Returns the options of each DHCP offer for a DISCOVER that asks for the DNS server."""
    discover = struct.pack("!4BIHH16x6s202x", 1, 1, 6, 0, 1, 0, 0x8000, b"\2\0\0\0\0\1") + \
        bytes([99, 130, 83, 99, 53, 1, 1, 55, 1, DNS_SERVER, 255])
    return [(sender, parse_options(reply))
            for sender, reply in ask_udp(site, discover, ("255.255.255.255", 67), port=68)]


def test_dns_with_dnsmasq(make_site):
    site = make_site()
    # The page tells those without Pi-hole to ask for localhost. The network is a /16.
    block = reader_of("dns", {**ADDRESSES, r"pi\.hole": "localhost", r"4\.100,": "4.110,",
                              r"255\.255\.255\.0": "255.255.0.0"})
    site.follow("apt-get install -y dnsmasq\n")
    packaged = [host.confinement("dnsmasq") for host in site.pair]
    assert packaged == [{("dnsmasq", "dnsmasq", "/")}] * 2
    site.follow(block(CONFIGURATION), block("systemctl restart vipgossipd"),
                block("# append to /etc/resolv.conf"))
    site.roles(VIP)
    site.assert_configured([VIP], ["resolver"])
    assert resolves(site)
    assert site.pair[0].read("/etc/resolv.conf").startswith("nameserver 127.0.0.1\n")

    site.follow(block("# /etc/dnsmasq.d/dhcp.conf"), block("systemctl restart dnsmasq"))
    holder, other = site.roles(VIP)
    assert [host.confinement("dnsmasq") for host in site.pair] == packaged
    for host in (holder, other):
        site.wait(lambda: site.holders(VIP) == [host] and resolves(site), "the VIP resolves")
        # dnsmasq pings an address for three seconds before it offers it.
        site.wait(lambda: offers(site), "a lease is offered")
        [(sender, options)] = offers(site)
        assert sender == host.host.v4
        assert options[DHCP_SERVER] == options[DNS_SERVER] == socket.inet_aton(VIP)
        assert "DHCPOFFER" in host.log("dnsmasq")
        if host is holder:
            assert "DHCPOFFER" not in other.log("dnsmasq")
            holder.paste("systemctl stop dnsmasq\n")


def test_dns_with_unbound(make_site):
    site, block = make_site(), reader_of("dns", {**ADDRESSES, r"pi\.hole": "localhost"})
    site.follow("apt-get install -y unbound\n")
    packaged = [host.confinement("unbound") for host in site.pair]
    assert packaged == [{("unbound", "unbound", "/")}] * 2
    site.follow("# /etc/unbound/unbound.conf.d/lan.conf\nserver:\n interface: 0.0.0.0\n"
                " interface-automatic: yes\n access-control: 192.168.4.0/24 allow\n",
                "systemctl restart unbound\n", block(CONFIGURATION),
                block("systemctl restart vipgossipd"))
    holder, other = site.roles(VIP)
    site.assert_configured([VIP], ["resolver"])
    assert resolves(site)
    assert [host.confinement("unbound") for host in site.pair] == packaged
    holder.paste("systemctl stop unbound\n")
    site.wait(lambda: site.holders(VIP) == [other] and resolves(site), "the other host resolves")


def test_patroni(make_site):
    site = make_site(["patroni", "postgresql", "python3-etcd", "etcd-server"],
                     suites=["bookworm"] * 3)
    block, store = reader_of("patroni"), f"{site.hosts[2].host.v4}:2379"
    site.hosts[2].paste(
        f"printf 'ETCD_%s_CLIENT_URLS=http://{store}\\n' LISTEN ADVERTISE >/etc/default/etcd\n"
        "apt-get update && apt-get install -y -o Dpkg::Options::=--force-confold etcd-server\n")
    # A Patroni cluster as Debian's README sets it up.
    for host in site.pair:
        host.paste("apt-get install -y patroni postgresql python3-etcd\n")
        host.paste(f"""pg_dropcluster --stop 15 main
echo 'etcd3: {{host: "{store}"}}' >/etc/patroni/dcs.yml
pg_createconfig_patroni --hostip={host.host.v4} --network={host.host.v4}/16 15 main
systemctl start patroni@15-main
""")

    def roles():
        return sorted(role for host in site.pair for role in re.findall(
            r'"state": "running".*"role": "(\w+)"', fetch(site, f"http://{host.host.v4}:8008/")))

    site.wait(lambda: roles() in (["master", "replica"], ["primary", "replica"]), "Patroni runs")
    listen = re.search(r"restapi:\n +listen: (\S+)", block("# in patroni.yml"))[1]
    site.follow(f"sed -i '/^restapi:/{{n;s/listen:.*/listen: {listen}/}}' /etc/patroni/15-*.yml\n",
                "systemctl reload patroni@15-main\n", block(CONFIGURATION),
                block("systemctl restart vipgossipd"))
    primary, replica = site.roles(VIP)
    site.assert_configured([VIP, OTHER], ["primary", "replica", "patroni", "postgresql"])
    assert site.roles(OTHER) == [replica, primary]
    for host, address, is_replica in ((primary, VIP, "f"), (replica, OTHER, "t")):
        assert host.paste("cd /; sudo -u postgres psql -Atc 'select pg_is_in_recovery()'\n") == \
            f"{is_replica}\n"
        site.hosts[2].paste(f": </dev/tcp/{address}/5432\n")
        assert {user for _, user, _ in host.confinement("patroni@15-main")} == {"postgres"}


# Debian has no k3s. This leaves its files, and a server that demands a client certificate.
K3S = """apt-get update && apt-get install -y openssl
mkdir -p /etc/rancher/k3s /var/lib/rancher/k3s/server/tls; cd /var/lib/rancher/k3s/server
echo 'node-name: kept' >/etc/rancher/k3s/config.yaml; chmod 700 .; cd tls
for ca in client-ca server-ca; do openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$ca \\
    -addext subjectAltName=IP:127.0.0.1 -out $ca.crt -keyout $ca.key; done
systemd-run --same-dir --unit k3s openssl s_server -accept 6443 -www -Verify 1 \\
    -verify_return_error -CAfile client-ca.crt -cert server-ca.crt -key server-ca.key
"""


def test_k3s_on_a_new_cluster(make_site):
    site, block = make_site(after_quick_start=False), reader_of("k3s")
    quick_start = site.make_block().replace('cluster = "web"', 'cluster = "k3s"')
    for host in site.pair:
        if host is not site.pair[0]:
            host.paste(f"timeout 10 bash -c ': </dev/tcp/{VIP}/6443'\n")  # as k3s does to join
        shutil.copy(stock.package(), host.home)
        for step in (K3S, block("# append to /etc/rancher"),
                     quick_start.replace('vip "web"', 'vip "api"'), block("tls="),
                     block(CONFIGURATION), block("systemctl restart vipgossipd")):
            host.follow(step)
        site.wait(lambda: site.holders(VIP), "a server has the VIP")
    holder, other = site.roles(VIP)
    site.assert_configured([VIP], ["api"])
    assert re.fullmatch(rf"node-name: kept\n#.*\ntls-san:\n +- {VIP}\n",
                        holder.read("/etc/rancher/k3s/config.yaml"))
    assert holder.call("runuser", "-u", stock.USER, "cat", "/etc/vipgossip/k3s.key").returncode
    holder.paste("systemctl stop k3s\n")
    site.wait(lambda: site.holders(VIP) == [other], "the VIP leaves the server without an API")


def test_a_virtual_mac(make_site):
    site, section = make_site(), reader_of("virtual-mac")('vip "web"')
    site.follow(f'{CONFIGURATION}\ncluster = "web"\n{section}', "vipgossip reload\n")
    holder, other = site.roles(VIP)
    site.assert_configured([VIP], [])

    def mac():
        site.client.ns.ip("neighbour flush dev eth0")
        with site.client.ns.inside(), socket.create_connection((VIP, 22), timeout=5):
            return site.client.ns.json("neighbour", "show", VIP)[0]["lladdr"]

    assert f'mac = "{mac()}"' in section
    holder.paste("vipgossip drain --wait 10s\n")
    assert site.holders(VIP) == [other] and f'mac = "{mac()}"' in section


ROUTER = """# /etc/bird/bird.conf
router id 10.0.0.1;
protocol device { }
protocol kernel { ipv4 { export all; }; }
"""
SESSION = ("protocol bgp {{ local as 65000; neighbor {} as 65001; "
           "ipv4 {{ import all; export none; }}; }}\n")


@pytest.mark.parametrize("speaker,packaged_log", [("bird", "log syslog all;"),
                                                  ("frr", "log syslog informational")])
def test_bgp(make_site, speaker, packaged_log):
    site = make_site(suites=(*stock.SUITES, "bookworm"))
    (first, second, router), routed = (host.host for host in site.hosts), "10.99.0.7"
    site.hosts[2].paste("apt-get update && apt-get install -y bird2\n")
    site.hosts[2].follow(ROUTER + SESSION.format(first.v4) + SESSION.format(second.v4))
    site.hosts[2].paste("birdc configure\n")
    file = f"/etc/{speaker}/{speaker}.conf"
    shared = {r"10\.9\.9\.9": routed, "fd09::9": "fd99::7", r"10\.1\.1\.1": router.v4,
              "fd01:1::1": router.v6, r"10\.1\.2\.2": second.v4, "fd01:2::2": second.v6}
    if speaker == "frr":
        shared['"bird"'] = '"bgpd"'

    def block(start, host=first):
        return reader_of("routed", {**shared, r"10\.1\.1\.2": host.v4, "fd01:1::2": host.v6})(start)

    site.follow(block(CONFIGURATION), block("systemctl restart vipgossipd"),
                block(f"apt-get install -y {speaker}"))
    for host in site.pair:
        assert f"\n{packaged_log}" in host.read(file)
        packaged = {user for _, user, _ in host.confinement(speaker)}
        host.follow(block(f"# {file}" if speaker == "bird" else f"# append to {file}", host.host))
        host.follow(block("birdc configure" if speaker == "bird" else "systemctl restart frr"))
        assert f"\n{packaged_log}" in host.read(file)
        assert {user for _, user, _ in host.confinement(speaker)} == packaged >= {speaker}
    site.follow(block("# append to /etc/vipgossip"), "systemctl reload vipgossipd\n")

    def next_hop():
        return [route.get("gateway") for route in router.ns.json("route", "show", routed)]

    site.wait(lambda: all(host.status()["checks"][0]["ok"] for host in site.pair), "BGP runs")
    site.assert_configured([routed, "fd99::7"], ["bgp"])
    site.wait(next_hop, "the router has a route")
    [holder] = [host for host in site.pair if host.host.v4 in next_hop()]
    [other] = [host for host in site.pair if host is not holder]
    assert holder.status()["vips"][0]["holder"] == holder.hostname
    holder.paste(f"systemctl stop {speaker}\n")
    site.wait(lambda: next_hop() == [other.host.v4], "the router uses the other node")


def test_the_files_for_a_cloud_are_valid_and_the_token_is_secret(make_site):
    """The daemon does not load them, because the hook would call the provider."""
    host, page = make_site().pair[0], "docs/howto/cloud.md"
    host.paste("systemctl stop vipgossipd\n")
    host.paste("editor() { echo a-token >$1; }\n" + pages.block(page, "install -m"))
    for user, may_read in (("vipgossip", True), (stock.USER, False)):
        done = host.call("runuser", "-u", user, "cat", "/etc/vipgossip/token")
        assert (done.stdout == "a-token\n") == may_read
    files = [block for block in pages.blocks(page) if block.startswith(CONFIGURATION)]
    assert len(files) == 2
    for file in files:
        host.follow(file)
        hook = re.search(r'hook = \{"([^"]+)"', file)[1]
        host.paste(f"vipgossipd -t\ntest -x {hook}\n")
