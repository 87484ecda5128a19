# SPDX-License-Identifier: MIT
"""The webhook's way to its receiver: proxies, certificates, names and long replies."""
import json
import os
import shutil
import socket
import subprocess

import pytest

from lab import memory, paths, timing
from lab.tls import certificate, serve_tls

PATH = "/topic-k3x9"
RECEIVER = f"127.0.0.1:9100{PATH}"
ACCEPTS = {PATH: (204, {}, b"")}
PASSWORD = "w7q2-z5r8"
PROXY = f"http://me:{PASSWORD}@127.0.0.1:3128"
CERTIFICATES = "/etc/ssl/certs"
USUAL_VARIABLES = [f"{name}_proxy=http://127.0.0.1:9" for name in ("http", "https", "all")]


def run_under(node, *prefix):
    command = node.command
    node.command = lambda: [*prefix, *command()]


def mount(node, source, target):
    """Gives the daemon its own version of a system path."""
    run_under(node, "unshare", "--mount", "sh", "-c",
              f'mount --bind {source} {os.path.realpath(target)} && exec "$@"', "sh")


def own_authorities(node):
    """Returns the daemon's bundle, which starts with one unrelated authority."""
    if not os.path.exists("/etc/debian_version"):
        pytest.skip("the test replaces the CA certificates at Debian's paths")
    bundle = node.directory / "certs" / "ca-certificates.crt"
    bundle.parent.mkdir()
    shutil.copy(certificate(node.directory, "unrelated")[0], bundle)
    mount(node, bundle.parent, CERTIFICATES)
    return bundle


def start_proxy(cluster, node, port=3128):
    """Returns the proxy's log."""
    if shutil.which("tinyproxy") is None:
        pytest.skip("tinyproxy is not installed")
    file, log = node.directory / "tinyproxy.conf", node.directory / "tinyproxy.log"
    file.write_text(f'Listen 127.0.0.1\nPort {port}\nTimeout 30\nBasicAuth me {PASSWORD}\n'
                    f'LogFile "{log}"\nLogLevel Connect\n')
    process = subprocess.Popen(node.host.ns.command("tinyproxy", "-d", "-c", str(file)))
    cluster.closers.append(lambda: (process.kill(), process.wait()))

    def listens():
        with node.host.ns.inside(), socket.socket() as client:
            return client.connect_ex(("127.0.0.1", port)) == 0

    cluster.wait_until(listens, "the proxy listens")
    return log


def message(node):
    done = node.tool("message")
    return done.stdout + done.stderr


@pytest.mark.parametrize("scheme,method", [("http", "POST"), ("https", "CONNECT")])
@timing.sensitive()
def test_a_reload_sets_corrects_and_removes_the_proxy(make_cluster, api, scheme, method):
    cluster = make_cluster(1, webhook=f"{scheme}://{RECEIVER}")
    node = cluster["n1"]
    receiver = api(cluster, "n1", ACCEPTS)
    if scheme == "https":
        files = certificate(node.directory, "chat")
        serve_tls(receiver, files)
        shutil.copy(files[0], own_authorities(node))
    log = start_proxy(cluster, node)
    run_under(node, "env", *USUAL_VARIABLES, "no_proxy=*")
    cluster.start().wait_holder("n1")

    def message_with(**keys):
        node.write_config({**cluster.config, **keys})
        assert node.tool("reload").returncode == 0
        return message(node)

    assert "proxy: Connection refused" in message_with(webhook_proxy=PROXY.replace("3128", "9"))
    assert "HTTP 407" in message_with(webhook_proxy="http://127.0.0.1:3128")
    refusal = message_with(webhook_proxy=PROXY.replace("@", "x@"))
    assert "HTTP 40" in refusal
    report = node.tool("report", "-c", str(node.file)).stdout
    assert 'webhook_proxy = "(hidden)"' in report
    assert PASSWORD not in refusal + report + node.log_text() + json.dumps(node.status())
    assert "accepted" in message_with(webhook_proxy=PROXY.replace("-", "%2D"))
    assert "Proxy-Authorization" not in receiver.asked[-1][1]
    requests = log.read_text().count(f": {method} ")
    assert requests >= 3
    assert "accepted" in message_with()
    assert log.read_text().count(f": {method} ") == requests


@pytest.mark.skipif(not paths.filtered(), reason="a sanitizer has terabytes of memory")
@pytest.mark.root("to read the memory of the daemon's processes")
@timing.sensitive()
def test_the_proxy_variable_is_as_secret_as_the_url(make_cluster, api):
    cluster = make_cluster(1, hook=["/bin/sh", "-c", "! env | grep -i proxy"])
    node = cluster["n1"]
    receiver = api(cluster, "n1", ACCEPTS)
    start_proxy(cluster, node, port=80)
    node.command = lambda: [
        "env", f"VIPGOSSIP_CONFIG={node.file.read_text()}", f"VIPGOSSIP_KEY_FILE={node.key}",
        f"VIPGOSSIP_WEBHOOK=http://{RECEIVER}",
        f"VIPGOSSIP_WEBHOOK_PROXY={PROXY.removesuffix(':3128')}", str(paths.DAEMON)]
    cluster.start().wait_holder("n1")
    assert message(node).count("accepted") == 2
    assert "tinyproxy" in receiver.asked[-1][1]["Via"]
    for pid in node.pids():
        with open(f"/proc/{pid}/environ", "rb") as environment:
            assert PASSWORD.encode() not in environment.read()
    assert not any(PASSWORD.encode() in area.data for area in memory.areas(node.pid_of("engine")))


@pytest.mark.parametrize("place", ["bundle", "hash"])
@timing.sensitive()
def test_an_unknown_authority_is_named_and_counts_once_added(make_cluster, api, place):
    cluster = make_cluster(1, webhook=f"https://{RECEIVER}")
    node = cluster["n1"]
    files, bundle = certificate(node.directory, "chat"), own_authorities(node)
    serve_tls(api(cluster, "n1", ACCEPTS), files)
    cluster.start().wait_holder("n1")
    refusal = message(node)
    assert "unknown certificate authority" in node.status()["webhook"]["error"]
    assert f"{CERTIFICATES}/HASH.0" in refusal and "update-ca-certificates" in node.log_text()
    command = refusal.split("'")[-2].replace("FILE", files[0])
    name = subprocess.check_output(command.split(), text=True).strip() + ".0"
    shutil.copy(files[0], bundle if place == "bundle" else bundle.with_name(name))
    assert "accepted" in message(node)


@pytest.mark.parametrize("flaw,cause", [({"days": 0}, "has expired"),
                                        ({"valid_for": "DNS:a.example"}, "another host name")])
@timing.sensitive()
def test_other_flaws_of_a_certificate_have_their_own_errors(make_cluster, api, flaw, cause):
    cluster = make_cluster(1, webhook=f"https://{RECEIVER}")
    node = cluster["n1"]
    files = certificate(node.directory, "chat", **flaw)
    shutil.copy(files[0], own_authorities(node))
    serve_tls(api(cluster, "n1", ACCEPTS), files)
    cluster.start().wait_holder("n1")
    refusal = message(node)
    assert cause in refusal and "authority" not in refusal and "127.0.0.1" not in refusal


@timing.sensitive()
def test_a_new_address_of_the_receiver_counts_at_once(make_cluster, api):
    cluster = make_cluster(1, webhook=f"http://chat.example:9100{PATH}")
    node = cluster["n1"]
    api(cluster, "n1", ACCEPTS)
    hosts = node.directory / "hosts"
    hosts.write_text("127.0.0.2 chat.example\n")
    mount(node, hosts, "/etc/hosts")
    run_under(node, "env", *USUAL_VARIABLES)
    cluster.start().wait_holder("n1")
    assert "Connection refused" in message(node)
    hosts.write_text("127.0.0.1 chat.example\n")
    assert "accepted" in message(node)


@timing.sensitive()
def test_a_start_and_a_reload_warn_of_a_url_without_showing_it(make_cluster):
    cluster = make_cluster(1, webhook=f"http://{RECEIVER}?channel=#ops")
    node = cluster["n1"]
    cluster.start().wait_holder("n1")
    assert "webhook: the URL is sent only up to its #" in node.log_text()
    node.write_config({**cluster.config, "webhook_proxy": PROXY.replace("me", "me@home")})
    assert node.tool("reload").returncode == 0
    cluster.wait_until(lambda: "webhook_proxy: the URL has a second @" in node.log_text(),
                       "the reload warns")
    assert "k3x9" not in node.log_text() and PASSWORD not in node.log_text()


@timing.sensitive()
def test_a_long_reply_in_pieces_is_cut_short_and_harms_nothing(make_cluster, api):
    cluster = make_cluster(1, webhook=f"http://{RECEIVER}")
    node = cluster["n1"]
    page = [b"upstream is down ", *[b"x" * 700] * 13]
    receiver = api(cluster, "n1", {PATH: (502, {}, page)})
    cluster.start().wait_holder("n1")
    webhook = node.pid_of("webhook")
    refusal = message(node)
    assert "HTTP 502" in refusal and "upstream is down" in refusal and len(refusal) < 2000
    receiver.answers[PATH] = (200, {}, page)
    assert "accepted" in message(node)
    assert node.pid_of("webhook") == webhook


@timing.sensitive()
def test_the_webhook_delivers_a_switchover_and_exits_with_the_daemon(make_cluster, api):
    """Only a process that exits is searched for leaks, in a build with sanitizers."""
    cluster = make_cluster(2, webhook=f"http://{RECEIVER}")
    receiver = api(cluster, "n2", ACCEPTS)
    cluster.start().settle("n1")
    cluster["n1"].stop_cleanly()
    cluster.wait_until(lambda: any(b"n2" in body for body in receiver.bodies), "n2 posts the move")
    cluster["n2"].stop_cleanly()
