# SPDX-License-Identifier: MIT
"""The webhook: what a cluster tells people, and how the messages get to them."""
import json
import os
import pathlib
import re
import socket
import subprocess
import time

import pytest

from lab import paths, timing
from lab.hooks import example
from lab.mock_pools import ADDRESS, create

PATH = "/topic-k3x9"
URL = f"http://127.0.0.1:9100{PATH}"
HOOK = [example("webhook"), URL]
ACCEPTS = {PATH: (204, {}, b"")}
FRAME = re.compile(r"(.*) \(from n\d, cluster \S+, \d{4}-\d\d-\d\d \d\d:\d\d:\d\d \S+\)")


def texts(receiver):
    return [FRAME.fullmatch(json.loads(body)["text"])[1] for body in receiver.bodies]


def told(cluster, receiver, count):
    """Waits for that many messages, and returns all so far."""
    cluster.wait_until(lambda: len(receiver.bodies) >= count, f"{count} messages", seconds=40)
    return texts(receiver)


@pytest.mark.main_path
@timing.sensitive()
def test_a_move_and_an_outage_of_many_vips_are_one_message_each(make_cluster, api):
    vips = {f"v{n}": {"address": [f"10.77.0.{110 + n}"]} for n in range(3)}
    cluster = make_cluster(2, webhook=URL, vip=vips, check={"up": {"exec": ["/bin/true"]}})
    n1, n2 = cluster["n1"], cluster["n2"]
    first, second = (api(cluster, name, ACCEPTS) for name in ("n1", "n2"))
    cluster.start("n1").wait_holder("n1")
    cluster.start("n2").settle("n1")
    cluster.wait_until(lambda: n2.status()["uptime_ms"] > 1500, "n2 has ended its first probes")
    n1.stop_cleanly()
    told(cluster, second, 1)
    n2.stop_cleanly()
    assert len(second.bodies) == 2, "the last node tells of the outage before it exits"
    cluster.start("n2")
    told(cluster, second, 3)
    assert [text.removeprefix("VIPs web, v0, v1 and 1 more are ") for text in texts(second)] == [
        "now held by n2: n1 shut down cleanly",
        "down: the daemon has stopped on n2, which hears no other node",
        "served again, by n2"]
    assert [fact["vip"] for fact in json.loads(second.bodies[0])["facts"]] == ["web", *vips]
    assert texts(first) == []


@timing.sensitive()
def test_a_failed_message_shows_the_reply_and_is_retried(make_cluster, api):
    cluster = make_cluster(1)
    node = cluster["n1"]
    cluster.start().wait_holder("n1")
    done = node.tool("message")
    assert done.returncode == 1 and "no hook is configured" in done.stderr
    assert node.status()["webhook"] is None and not node.pid_of("webhook")

    receiver = api(cluster, "n1", {PATH: (302, {"Location": "/"}, f"{PATH} has moved".encode())})
    secret = node.directory / "webhook.url"
    secret.write_text(URL + "\n")
    node.write_config({**cluster.config, "webhook_file": str(secret)})
    assert node.tool("reload").returncode == 0
    done = node.tool("message")
    assert done.returncode == 1
    assert "HTTP 302 (a redirect): /(hidden)-(hidden) has moved" in done.stderr
    assert node.status()["webhook"]["error"] == "HTTP 302 (a redirect)"
    assert "k3x9" not in node.log_text() + json.dumps(node.status())
    assert "CapEff:\t0000000000000000" in pathlib.Path(
        f"/proc/{node.pid_of('webhook')}/status").read_text()
    receiver.answers.update(ACCEPTS)
    cluster.wait_until(lambda: node.status()["webhook"]["queued"] == 0, "the message is delivered")

    node.write_config(cluster.config)
    assert node.tool("reload").returncode == 0
    cluster.wait_until(lambda: not node.pid_of("webhook"), "the process has exited")


@timing.sensitive()
def test_a_variable_turns_the_messages_on_beside_a_hook(make_cluster, api):
    cluster = make_cluster(1, hook=["/bin/false"])
    node = cluster["n1"]
    receiver = api(cluster, "n1", ACCEPTS)
    node.command = lambda: [
        "env", f"VIPGOSSIP_CONFIG={node.file.read_text()}", f"VIPGOSSIP_KEY_FILE={node.key}",
        f"VIPGOSSIP_WEBHOOK={URL}", str(paths.DAEMON)]
    cluster.start().wait_holder("n1")
    done = node.tool("message")
    assert done.stdout == "the webhook has accepted the test message: HTTP 204\n"
    assert done.returncode == 1 and "the hook failed" in done.stderr
    assert texts(receiver) == ["this is a test message: requested by an operator"]


@pytest.mark.long
@pytest.mark.parametrize("equipped", (["n2"], ["n1", "n2"]))
def test_one_of_the_nodes_with_a_webhook_reports_an_outage(make_cluster, api, equipped):
    cluster = make_cluster(2)
    flag = cluster["n1"].directory / "up"
    flag.touch()
    config = {**cluster.config, "check": {"up": {"exec": ["/bin/ls", str(flag)]}}}
    for name in ("n1", "n2"):
        cluster[name].write_config(config)
    cluster.start().settle("n1")
    receivers = [api(cluster, name, ACCEPTS) for name in equipped]
    for name in equipped:
        cluster[name].write_config({**config, "webhook": URL})
        assert cluster[name].tool("reload").returncode == 0

    def count(pattern):
        return sum(bool(re.search(pattern, text)) for one in receivers for text in texts(one))

    flag.unlink()
    cluster.wait_until(lambda: count("is down"), "the outage is reported", seconds=40)
    flag.touch()
    cluster.wait_until(lambda: count("served again"), "its end is reported", seconds=40)
    assert count("is down: check up fails on n1 and n2; result on n[12]: ") == 1


@pytest.mark.long
def test_the_end_of_a_service_is_reported_by_its_name(pooled, api):
    cluster, host = pooled(1)
    node = cluster["n1"]
    node.file.write_text(node.file.read_text() + f'webhook = "{URL}"\n')
    receiver = api(cluster, "n1", ACCEPTS)
    container = create(host, "proxy")()
    cluster.start().wait_agreed("n1", ADDRESS)
    cluster.wait_until(lambda: node.status()["uptime_ms"] > 3000, "the address has been in use")
    container.end()
    assert told(cluster, receiver, 1) == [f"VIP {ADDRESS} (service proxy) is no longer in use"]


@pytest.mark.long
def test_a_receiver_gets_its_pause_and_status_warns_meanwhile(make_cluster, api):
    cluster = make_cluster(1, webhook=URL)
    node = cluster["n1"]
    receiver = api(cluster, "n1", {PATH: (429, {"Retry-After": "40"}, b"")})
    cluster.start().wait_holder("n1")

    def warns():
        return "webhook_failing" in node.status()["problem_codes"]

    for _ in range(2):
        assert "HTTP 429" in node.tool("message").stderr
    assert not warns()
    receiver.answers.update(ACCEPTS)
    cluster.wait_until(warns, "status warns", seconds=40)
    assert len(receiver.bodies) == 1
    cluster.wait_until(lambda: not warns(), "the warning has ended", seconds=20)


@pytest.mark.long
@timing.sensitive()
def test_a_receiver_that_hangs_hardly_delays_a_shutdown(make_cluster):
    cluster = make_cluster(1, webhook=URL)
    with cluster.net.hosts["n1"].ns.inside():
        listener = socket.create_server(("127.0.0.1", 9100))
    with listener:
        cluster.start().settle("n1")
        began = time.monotonic()
        cluster["n1"].stop_cleanly()
        assert time.monotonic() - began < 4
    assert "undelivered messages at exit: 1" in cluster["n1"].log_text()


def test_the_script_posts_no_markup_and_fails_on_a_redirect(make_cluster, api):
    cluster = make_cluster(1)
    receiver = api(cluster, "n1", {PATH: (302, {"Location": "/"}, b"")})
    with cluster.net.hosts["n1"].ns.inside():
        done = subprocess.run(HOOK, input='{"reason":"<a>","text":"<@a>"}', text=True, timeout=30,
                              capture_output=True, check=False, env={"PATH": os.environ["PATH"]})
    assert done.returncode != 0 and "HTTP 302" in done.stdout
    assert json.loads(receiver.bodies[0]) == {"reason": "<a>", "text": "\u2039@\u200ba\u203a"}


TEXT = 'a "text":"b" \\ c'
EVENT = {"event": "test", "reason": TEXT, "text": TEXT, "service": "d"}


@pytest.mark.parametrize("host, path, body, template", [
    ("ntfy.localhost", "/alerts", TEXT, None),
    ("127.0.0.1", "/hooks/to-ntfy", EVENT, "{{.text}}"),
    ("ntfy.localhost", "/alerts?template=yes&message=own", EVENT, None),
    ("discord.com.localhost", "/api/webhooks/1/a",
     {"content": TEXT, "allowed_mentions": {"parse": []}}, None),
    ("discord.com.localhost", "/api/webhooks/1/a/slack", EVENT, None),
    ("chat.googleapis.com.localhost", "/v1/spaces/a/messages?key=b", {"text": TEXT}, None)])
def test_the_script_knows_each_format(make_cluster, api, host, path, body, template):
    cluster = make_cluster(1)
    receiver = api(cluster, "n1", {path: (200, {}, b"")})
    with cluster.net.hosts["n1"].ns.inside():
        subprocess.run([HOOK[0], f"http://{host}:9100{path}"], check=True, text=True, timeout=30,
                       input=json.dumps(EVENT, separators=(",", ":")),
                       env={"PATH": os.environ["PATH"], "VIPGOSSIP_TEXT": TEXT})
    sent = receiver.bodies[0].decode()
    assert (sent if body == TEXT else json.loads(sent)) == body
    assert receiver.asked[0][1].get("X-Message") == template
