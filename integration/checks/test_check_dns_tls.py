# SPDX-License-Identifier: MIT
"""The check `dns`, and `http` with a private CA or a client certificate."""
import shutil
import socket
import ssl
import struct
import threading

import pytest

from lab import answering, timing
from lab.tls import certificate, serve_tls, wrap_connections

FAST = {"interval": "100ms", "timeout": "2s", "rise": 1, "fall": 1}
A, AAAA = 1, 28
RCODES = {"servfail": 2, "nxdomain": 3, "refused": 5}


def expect(cluster, checks, wanted):
    """Starts a node with these checks; each has to end up as (ok, part of its detail) says."""
    node = cluster["n1"]
    node.write_config({**cluster.config,
                       "check": {name: {**FAST, **keys} for name, keys in checks.items()}})
    cluster.start()

    def found():
        return {one["name"]: one for one in (node.status() or {"checks": []})["checks"]}

    for name, (ok, text) in wanted.items():
        cluster.wait_until(lambda: (one := found().get(name)) and one["ok"] is ok
                           and text in one["detail"], f"check {name} says: {text}")
    return found()


def reply_to(query):
    """The first label of the name says what the server does."""
    label = query[13:13 + query[12]].decode()
    end = query.index(0, 12) + 5
    kind = struct.unpack("!H", query[end - 4:end - 2])[0]
    size = {("four", A): 4, ("six", AAAA): 16}.get((label, kind))
    answer = struct.pack("!HHHIH", 0xC00C, kind, 1, 60, size) + bytes(size) if size else b""
    head = struct.pack("!HHHHH", 0x8180 | RCODES.get(label, 0), 1, bool(size), 0, 0)
    return None if label == "silent" else query[:2] + head + query[12:end] + answer


def serve_dns(server):
    while True:
        query, client = server.recvfrom(512)
        if not query:
            return
        if reply := reply_to(query):
            server.sendto(reply, client)


@pytest.mark.main_path
def test_dns_passes_with_an_address_and_names_each_other_outcome(make_cluster):
    cluster = make_cluster(1)
    with cluster.net.hosts["n1"].ns.inside():
        server = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    server.bind(("::", 53))
    thread = threading.Thread(target=serve_dns, args=(server,), daemon=True)
    thread.start()
    wanted = {"four": (True, "127.0.0.1:53 resolves four.example"),
              "six": (True, "[::1]:53 resolves six.example"),
              "empty": (False, "the name has no address"), "nxdomain": (False, "NXDOMAIN"),
              "servfail": (False, "SERVFAIL"), "refused": (False, "REFUSED"),
              "silent": (False, "no reply within 200 ms"),
              "closed": (False, "127.0.0.1:5335: no DNS server is listening")}
    checks = {name: {"dns": f"{name}.example"} for name in wanted}
    checks["six"]["server"] = "::1"
    checks["silent"]["timeout"] = "200ms"
    checks["closed"]["server"] = "127.0.0.1:5335"
    try:
        expect(cluster, checks, wanted)
        cluster["n1"].stop_cleanly()
    finally:
        server.sendto(b"", ("::1", 53))
        thread.join(10)
        server.close()


@pytest.mark.main_path
@timing.sensitive()
def test_https_with_a_private_ca_and_a_client_certificate(make_cluster):
    cluster = make_cluster(1)
    directory = cluster["n1"].directory
    own, client, closed = (certificate(directory, name) for name in ("server", "client", "closed"))
    (directory / "closed.key").chmod(0)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*own)
    context.load_verify_locations(client[0])
    context.verify_mode = ssl.CERT_REQUIRED
    web = answering.Answering(8443, {"/": (200, {}, b"")}, ns=cluster.net.hosts["n1"].ns)
    cluster.closers.append(web.close)
    wrap_connections(web, context)
    base = {"http": "https://127.0.0.1:8443/", "interval": "1s", "role": True}
    known = {**base, "cert_file": client[0], "cert_key_file": client[1]}
    found = expect(cluster, {
        "both": {**known, "ca_file": own[0]},
        "insecure": {**known, "insecure": True},
        "anonymous": {**base, "ca_file": own[0]},
        "other-ca": {**known, "ca_file": client[0]},
        "missing": {**known, "ca_file": "/no/such.crt"},
        "closed": {**known, "ca_file": own[0], "cert_key_file": closed[1]},
        "swapped": {**known, "ca_file": own[0], "cert_file": client[1]},
    }, {"both": (True, "status 200"), "insecure": (True, "status 200"), "anonymous": (False, ""),
        "other-ca": (False, "certificate"), "swapped": (False, "client certificate"),
        "missing": (False, "ca_file /no/such.crt: No such file or directory"),
        "closed": (False, "closed.key: Permission denied")})
    assert {name for name, one in found.items() if one["error"]} == {
        "other-ca", "missing", "closed", "swapped"}


@timing.sensitive()
def test_a_changed_ca_file_counts_without_a_reload(make_cluster):
    cluster = make_cluster(1)
    node = cluster["n1"]
    own, other = (certificate(node.directory, name) for name in ("server", "other"))
    web = answering.Answering(8443, {"/": (200, {}, b"")}, ns=node.host.ns)
    cluster.closers.append(web.close)
    serve_tls(web, own)
    link = node.directory / "ca.pem"
    link.symlink_to(shutil.copy(own[0], node.directory / "copy.crt"))
    expect(cluster, {"site": {"http": "https://127.0.0.1:8443/", "ca_file": str(link)}},
           {"site": (True, "status 200")})

    def wait_until_cached():
        count = len(web.asked)
        cluster.wait_until(lambda: len(web.asked) > count + 15, "the check has passed for a while")

    def wait_until_refused():
        cluster.wait_until(lambda: "signed certificate" in node.status()["checks"][0]["detail"],
                           "the server is no longer trusted")

    wait_until_cached()
    shutil.copy(other[0], link)
    wait_until_refused()
    shutil.copy(own[0], link)
    wait_until_cached()
    link.unlink()
    link.symlink_to(other[0])  # a file that is older than the cache
    wait_until_refused()


@timing.sensitive()
def test_the_confined_resolver_of_join_gets_its_answer_from_a_name_server(make_cluster):
    cluster = make_cluster(1, join=["four.example", "nxdomain.example"])
    node, file = cluster["n1"], cluster.directory / "resolv.conf"
    file.write_text("nameserver 127.0.0.1\n")
    node.command = lambda: ["unshare", "--mount", "sh", "-c",
                            f'mount --bind {file} /etc/resolv.conf && exec "$@"', "sh",
                            *type(node).command(node)]
    with cluster.net.hosts["n1"].ns.inside():
        server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    with server:
        server.bind(("127.0.0.1", 53))
        thread = threading.Thread(target=serve_dns, args=(server,), daemon=True)
        thread.start()
        cluster.start()
        cluster.wait_until(lambda: "resolve nxdomain.example: Name or service not known"
                           in node.log_text(), "the second name is unknown")
        server.sendto(b"", server.getsockname())
        thread.join(5)
    assert "four.example" not in node.log_text()
