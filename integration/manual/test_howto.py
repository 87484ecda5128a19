# SPDX-License-Identifier: MIT
"""The pages in docs/howto, with the real programs. Run by `scripts/test --long howto`, as is
test_howto_traefik.py. test_howto_stock.py follows the pages on stock hosts."""
import contextlib
import glob
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import time

import psycopg2
import pytest

from lab import answering, netns, network
from lab.howto import ADDRESSES, CLIENT, NODES, PATIENCE, REPLICA, Site, VIP

pytestmark = pytest.mark.long


@pytest.fixture
def site(make_cluster):
    def make(page, *programs):
        for program in programs:
            if shutil.which(program) is None:
                pytest.skip(f"{program} is not installed")
        return Site(make_cluster(2), page)
    return make


HAPROXY_DEFAULTS = """global
    maxconn 100
    nbthread 1
defaults
    mode http
    timeout connect 5s
    timeout client 50s
    timeout server 50s
"""


def start_haproxy_pair(pair, phase_s):
    """Starts the second HAProxy so much later, which sets the phase between their server checks.
    The client's host has the backends. Returns the two programs."""
    for number in 11, 12:
        pair.client.add_address(f"192.168.4.{number}/24")
    (pair.cluster.directory / "index.html").write_text("served")
    pair.spawn(network.CLIENT, "busybox", "httpd", "-f", "-p", 8080, "-h", pair.cluster.directory)
    file = pair.cluster.directory / "haproxy.cfg"
    file.write_text(HAPROXY_DEFAULTS + pair.block("# append to /etc/haproxy"))
    proxies = {"n1": pair.spawn("n1", "haproxy", "-db", "-f", file)}
    time.sleep(phase_s)
    proxies["n2"] = pair.spawn("n2", "haproxy", "-db", "-f", file)
    pair.start()
    return proxies


def block_backends(pair, rule):
    pair.client.ns.run("nft", "-f", "-", stdin=f"""flush ruleset
        table inet backends {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}""")


@pytest.mark.parametrize("phase_s", [0.3, 1, 1.7])
@pytest.mark.parametrize("verdict", ["reject with tcp reset", "drop"], ids=["refused", "silent"])
def test_an_haproxy_pair_keeps_its_vip_while_the_shared_backends_fail(site, verdict, phase_s):
    pair = site("haproxy", "haproxy", "busybox")
    start_haproxy_pair(pair, phase_s)
    holder, _ = pair.roles()
    releases = pair.cluster[holder].log_text().count("holding -> ")
    for _ in range(2):
        block_backends(pair, f"tcp dport 8080 {verdict}")
        pair.wait_status("critical")
        pair.client.ns.run("nft", "flush ruleset")
        assert pair.roles()[0] == holder
    assert pair.cluster[holder].log_text().count("holding -> ") == releases


def test_an_haproxy_pair_moves_its_vip_for_a_fault_of_the_holder_alone(site):
    pair = site("haproxy", "haproxy", "busybox", "curl")
    proxies = start_haproxy_pair(pair, 0)
    holder, other = pair.roles()
    block_backends(pair, f"ip saddr {ADDRESSES[holder]} tcp dport 8080 reject with tcp reset")
    pair.wait(lambda: pair.cluster.holders(VIP) == {other}, "the VIP follows the backends")
    assert pair.ask("curl", "-s", "-m", "2", "--noproxy", "*", VIP) == "served"
    pair.client.ns.run("nft", "flush ruleset")
    assert pair.roles() == [other, holder]
    proxies[other].kill()
    pair.cluster.wait_holder(holder, VIP)


def test_a_dns_pair(site):
    pair = site("dns", "dnsmasq", "busybox")
    servers = {name: pair.spawn(name, "dnsmasq", "-k", "-C", "/dev/null", "--no-resolv",
                                "--pid-file=", f"--address=/pi.hole/{ADDRESSES[name]}")
               for name in NODES}
    pair.start()
    holder, other = pair.roles()
    assert pair.ask("busybox", "nslookup", "-type=a", "pi.hole", VIP).endswith(ADDRESSES[holder])
    servers[holder].kill(signal.SIGSTOP)
    pair.cluster.wait_holder(other, VIP)
    assert pair.ask("busybox", "nslookup", "-type=a", "pi.hole", VIP).endswith(ADDRESSES[other])


def test_a_dns_pair_reports_its_own_outage_through_the_second_resolver(site):
    pair = site("dns", "dnsmasq")
    dnsmasq = ("dnsmasq", "-k", "-C", "/dev/null", "--no-resolv", "--pid-file=", "--local=/test/",
               "--host-record=pi.hole,receiver.test,127.0.0.1")
    pair.client.add_address("192.168.4.254/24")
    servers = {name: pair.spawn(name, *dnsmasq) for name in ADDRESSES}
    file = pair.cluster.directory / "resolv.conf"
    file.write_text(f"nameserver {VIP}\n" + pair.block("# append to /etc/resolv.conf"))
    for node in pair.cluster.nodes.values():
        words = ["unshare", "--mount", "sh", "-c",
                 f'mount --bind {file} /etc/resolv.conf && exec "$@"', "sh", *node.command()]
        node.command = lambda words=words: words
    receivers = [answering.Answering(9100, {"/": (200, {}, b"")}, ns=pair.hosts[name].ns)
                 for name in NODES]
    pair.cluster.closers.extend(one.close for one in receivers)
    pair.start('webhook = "http://receiver.test:9100/"\n')
    pair.roles()
    for name in NODES:
        servers[name].kill(signal.SIGSTOP)
    pair.cluster.wait_until(
        lambda: any(b"dns is down" in body for one in receivers for body in one.bodies),
        "the outage is reported while it lasts")


def test_a_dns_pair_whose_upstream_server_dies_behind_the_cache(site):
    pair = site("dns", "dnsmasq", "busybox")
    dnsmasq = ("dnsmasq", "-k", "-C", "/dev/null", "--no-resolv", "--no-hosts", "--pid-file=")
    upstreams = {}
    for name in NODES:
        upstreams[name] = pair.spawn(name, *dnsmasq, "--port=5335", "--local-ttl=300",
                                     "--address=/localhost/127.0.0.1",
                                     f"--address=/example.org/{ADDRESSES[name]}")
        pair.spawn(name, *dnsmasq, "--server=127.0.0.1#5335", f"--address=/pi.hole/{VIP}")
    pair.start(pair.block('check "upstream"'))
    holder, other = pair.roles()

    def resolve(name):
        return pair.ask("busybox", "nslookup", "-type=a", name, VIP)

    assert resolve("one.example.org").endswith(ADDRESSES[holder])
    upstreams[holder].kill()
    pair.cluster.wait_holder(other, VIP)
    assert resolve("two.example.org").endswith(ADDRESSES[other])


PATRONI = "/patroni\0patroni.yml"


def start_patroni(pair, name, timers):
    home = pair.cluster.directory / f"{name}-patroni"
    home.mkdir()
    shutil.chown(home, "postgres")
    settings = pytest.importorskip("yaml").safe_load(pair.block("# in patroni.yml"))
    settings["restapi"]["connect_address"] = f"{ADDRESSES[name]}:8008"
    settings["postgresql"].update(
        connect_address=f"{ADDRESSES[name]}:5432", data_dir=f"{home}/data", pgpass=f"{home}/pass",
        bin_dir=max(glob.glob("/usr/lib/postgresql/*/bin")),
        parameters={"unix_socket_directories": str(home), "fsync": "off"},
        pg_hba=["host all all all trust", "host replication all all trust"],
        authentication={kind: {"username": "postgres"} for kind in ("superuser", "replication")})
    (home / "patroni.yml").write_text(json.dumps({
        **settings, "scope": "howto", "name": name, "etcd3": {"host": f"{CLIENT}:2379"},
        "bootstrap": {"dcs": {"loop_wait": 1, **timers}, "initdb": ["no-sync"]}}))
    # The shell reaps PostgreSQL, and runs Patroni again whenever there is no file `stopped`.
    pair.spawn(name, "unshare", "--pid", "--mount-proc", "--kill-child", "setpriv",
               "--reuid=postgres", "--regid=postgres", "--clear-groups", "env", "-C", home,
               "PATH=/usr/bin", "bash", "-c",
               "while sleep 0.2; do [ -e stopped ] || patroni patroni.yml; done")
    return home / "patroni.yml"


def find_processes(pair, name, pattern=""):
    """Returns the processes of a host whose command line matches."""
    found = []
    for pid in netns.run("ip", "netns", "pids", pair.hosts[name].ns.name).split():
        with contextlib.suppress(OSError):
            if re.search(pattern, pathlib.Path(f"/proc/{pid}/cmdline").read_text()):
                found.append(int(pid))
    return found


def signal_processes(pair, name, number, pattern=""):
    for pid in find_processes(pair, name, pattern):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def stop_patroni(pair, name):
    """Returns the file whose removal starts it again."""
    stopped = pair.cluster.directory / f"{name}-patroni/stopped"
    stopped.touch()
    signal_processes(pair, name, signal.SIGTERM, PATRONI)
    return stopped


def has_role(pair, name, role):
    return pair.ask("curl", "-sm", 2, "-o", "/dev/null", "-w", "%{http_code}",
                    f"http://{ADDRESSES[name]}:8008/{role}") == "200"


def connect(pair, address):
    with pair.client.ns.inside():
        connection = psycopg2.connect(host=address, user="postgres", connect_timeout=20)
    connection.autocommit = True
    return connection.cursor()


def follow_patroni_page(site, **timers):
    """Starts vipgossipd beside a running Patroni cluster. Returns the site, and a patroni.yml."""
    pair = site("patroni", "patroni", "etcd", "curl")
    pair.cluster.directory.chmod(0o755)
    pair.cluster.closers.append(lambda: netns.empty(*(pair.hosts[name].ns.name for name in NODES)))
    pair.etcd()
    files = [start_patroni(pair, name, timers) for name in NODES]
    pair.wait(lambda: any(has_role(pair, name, "replica") for name in NODES), "a replica runs")
    pair.start()
    return pair, files[0]


def test_postgresql_with_patroni(site):
    pair, file = follow_patroni_page(site)

    def is_replica(address):
        cursor = connect(pair, address)
        cursor.execute("select pg_is_in_recovery()")
        return cursor.fetchone()[0]

    def has_orders(address):
        cursor = connect(pair, address)
        cursor.execute("select to_regclass('orders')")
        return cursor.fetchone()[0]

    primary, replica = pair.roles()
    assert (is_replica(VIP), is_replica(REPLICA)) == (False, True)
    pooled = connect(pair, VIP)
    pooled.execute("create table orders (id int)")
    # Replication is asynchronous, and Patroni switches over to a replica that is not streaming yet.
    pair.wait(lambda: has_orders(REPLICA), "the replica has the table")
    pair.wait(lambda: "Successfully" in pair.ask("patronictl", "-c", file, "switchover",
                                                 "--candidate", replica, "--force"), "a switchover")
    pair.cluster.wait_holder(replica, VIP, PATIENCE)
    pair.cluster.wait_holder(primary, REPLICA, PATIENCE)
    pair.wait_status("ok")
    with pytest.raises(psycopg2.OperationalError):
        pooled.execute("insert into orders values (1)")
    connect(pair, VIP).execute("insert into orders values (1)")
    assert is_replica(REPLICA)

    # Patroni is upgraded as its manual says. No VIP moves, and a session lives on.
    primary, replica = replica, primary
    session, changes = connect(pair, VIP), pair.cluster.changes()
    assert "Success" in pair.ask("patronictl", "-c", file, "pause", "--wait")
    for name in (primary, replica):
        stopped = stop_patroni(pair, name)
        pair.wait_status("warning", name)
        time.sleep(2)
        stopped.unlink()
        pair.wait_status("ok")
    assert "Success" in pair.ask("patronictl", "-c", file, "resume", "--wait")
    session.execute("insert into orders values (2)")
    assert pair.cluster.changes() == changes

    # The successor of a stopped Patroni does not wait for the end of the grace period.
    stop_patroni(pair, primary)
    pair.wait(lambda: not is_replica(ADDRESSES[replica]), "the replica is promoted")
    pair.cluster.wait_holder(replica, VIP, 4)
    connect(pair, VIP).execute("insert into orders values (3)")


def test_status_warns_while_the_patroni_primary_recovers_from_a_crash(site):
    pair, _ = follow_patroni_page(site)
    primary, _ = pair.roles()
    changes = pair.cluster.changes(VIP)
    # The recovery reads this file, and so lasts until the pipe is filled.
    pipe = pair.cluster.directory / f"{primary}-patroni/data/pg_logical/replorigin_checkpoint"
    content = pipe.read_bytes()
    pipe.unlink()
    os.mkfifo(pipe)
    shutil.chown(pipe, "postgres")
    signal_processes(pair, primary, signal.SIGKILL, "^postgres: .*background writer")
    pair.wait_status("warning")
    with pytest.raises(psycopg2.OperationalError, match="recovery mode"):
        connect(pair, VIP)
    assert has_role(pair, primary, "primary")
    pipe.write_bytes(content)
    pair.wait_status("ok")
    connect(pair, VIP).execute("create table orders (id int)")
    assert pair.cluster.changes(VIP) == changes


@pytest.mark.two_holders("a frozen holder")
def test_a_patroni_primary_that_gets_its_lock_back_needs_no_take(site):
    """The primary resumes from a freeze just after its successor has been stopped."""
    pair, _ = follow_patroni_page(site, ttl=10, retry_timeout=4)
    old, new = pair.roles()
    signal_processes(pair, old, signal.SIGSTOP)
    pair.cluster.net.isolate(old)
    pair.wait(lambda: new in pair.cluster.holders(VIP), "the replica has been promoted")
    stop_patroni(pair, new)
    pair.wait(lambda: not find_processes(pair, new, PATRONI), "the successor has stopped")
    pair.cluster.net.heal()
    signal_processes(pair, old, signal.SIGCONT)

    def accepts_writes():
        with contextlib.suppress(psycopg2.Error):
            connect(pair, VIP).execute("create table if not exists orders (id int)")
            return True

    pair.wait(lambda: pair.cluster.holders(VIP) == {old} and has_role(pair, old, "primary")
              and accepts_writes(), "the old primary serves")


def make_k3s_authorities(tls):
    """The files that k3s makes at its first start."""
    tls.mkdir()
    for name in ("client-ca", "server-ca"):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj",
                        f"/CN={name}", "-addext", f"subjectAltName=IP:127.0.0.1,IP:{VIP}", "-out",
                        tls / f"{name}.crt", "-keyout", tls / f"{name}.key"],
                       check=True, capture_output=True)


def test_the_api_address_of_k3s(site):
    pair = site("k3s", "kube-apiserver", "etcd", "curl")
    tls = pair.cluster.directory / "tls"
    make_k3s_authorities(tls)
    etcd, servers = pair.etcd(), {}
    for name, node in pair.cluster.nodes.items():
        commands = pair.block("tls=").replace("/var/lib/rancher/k3s/server/tls", str(tls))
        if not subprocess.getoutput("getent group vipgossip"):
            commands = commands.replace("chgrp vipgossip", f"chgrp {os.getgid()}")
        subprocess.run(["sh", "-ec", commands.replace("/etc/vipgossip", str(node.directory))],
                       check=True, capture_output=True)
        key = tls / "server-ca.key"
        servers[name] = pair.spawn(
            name, "kube-apiserver", "--anonymous-auth=false", "--authorization-mode=Node,RBAC",
            f"--etcd-servers={etcd}", f"--advertise-address={ADDRESSES[name]}",
            f"--client-ca-file={tls}/client-ca.crt", f"--tls-cert-file={tls}/server-ca.crt",
            f"--tls-private-key-file={key}", f"--service-account-key-file={key}",
            f"--service-account-signing-key-file={key}", "--service-account-issuer=https://howto",
            "--service-cluster-ip-range=10.43.0.0/16")
    pair.start()
    own = pair.cluster["n1"].directory

    def status_of(path):
        return pair.ask("curl", "-s", "-m", "10", "--noproxy", "*", "-o", "/dev/null", "-w",
                        "%{http_code}", "--cacert", own / "k3s-ca.crt", "--cert", own / "k3s.crt",
                        "--key", own / "k3s.key", f"https://{VIP}:6443{path}")

    pair.wait(lambda: all(node.status() and node.status()["checks"][0]["ok"]
                          for node in pair.cluster.nodes.values()), "both are ready")
    holder, other = pair.roles()
    assert (status_of("/readyz"), status_of("/api/v1/secrets")) == ("200", "403")
    servers[holder].kill()
    pair.cluster.wait_holder(other, VIP)
    assert status_of("/readyz") == "200"
