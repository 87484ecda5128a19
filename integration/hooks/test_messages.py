# SPDX-License-Identifier: MIT
"""What the shipped webhook sends to people: one message per cause, and none for a start."""
import json
import os
import subprocess

import pytest

from lab import paths, timing
from lab.hooks import example
from lab.mock_pools import ADDRESS, create

URL = "http://127.0.0.1:9100/alerts"
HOOK = [example("webhook"), URL]
ACCEPTS = {"/alerts": (204, {}, b"")}


def texts(node, receiver):
    """Returns the messages since the last call. A test message flushes the hook's queue."""
    assert node.tool("message").returncode == 0
    *found, last = [json.loads(body)["text"].partition("): ")[2] for body in receiver.bodies]
    assert last == "this is a test message: requested by an operator"
    receiver.bodies.clear()
    return found


@timing.sensitive()
def test_a_start_sends_nothing_and_a_move_of_many_vips_one_message(make_cluster, api):
    vips = {f"v{n}": {"address": [f"10.77.0.{110 + n}"]} for n in range(3)}
    cluster = make_cluster(2, hook=HOOK, vip=vips, check={"up": {"exec": ["/bin/true"]}})
    n1, n2 = cluster["n1"], cluster["n2"]
    receivers = {node: api(cluster, name, ACCEPTS) for name, node in cluster.nodes.items()}

    def settled(name):
        for number in range(3):
            cluster.wait_agreed(name, f"v{number}")
        cluster.settle(name)
        cluster.wait_until(lambda: n2.status()["uptime_ms"] > 1500, "n2 has ended its first probes")

    cluster.start("n1").wait_holder("n1")
    cluster.start("n2")
    settled("n1")
    assert texts(n1, receivers[n1]) == texts(n2, receivers[n2]) == []
    n1.stop_cleanly()
    settled("n2")
    cluster.start("n1")
    settled("n1")
    for node, cause in ((n2, "n1 shut down cleanly"), (n1, "n1 has a higher priority than n2")):
        [text] = texts(node, receivers[node])
        assert f"is now held by this node: {cause}. The same goes for" in text
        assert all(name in text for name in ("web", *vips))
    n2.stop_cleanly()
    cluster.wait_alive("n1", "n2", "left")
    n1.stop_cleanly()
    [outage] = [json.loads(body)["text"] for body in receivers[n1].bodies]
    assert "is not held by this node" in outage and all(name in outage for name in ("web", *vips))
    assert receivers[n2].bodies == []


@timing.sensitive()
def test_the_end_of_a_service_is_reported_by_its_name(pooled, api):
    cluster, host = pooled(1)
    node = cluster["n1"]
    node.file.write_text(node.file.read_text() + f'hook = {{"{HOOK[0]}", "{URL}"}}\n')
    receiver = api(cluster, "n1", ACCEPTS)
    container = create(host, "proxy")()
    cluster.start().wait_agreed("n1", ADDRESS)
    container.end()
    cluster.wait_until(lambda: receiver.bodies, "a message")
    [text] = texts(node, receiver)
    assert text.startswith(f"VIP {ADDRESS} (service proxy) is not held by this node")


@timing.sensitive()
def test_the_test_message_says_why_it_failed(make_cluster, api):
    cluster = make_cluster(1)
    node = cluster["n1"]
    cluster.start().wait_holder("n1")
    done = node.tool("message")
    assert done.returncode == 1 and "no hook is configured" in done.stderr
    api(cluster, "n1", {})
    node.write_config({**cluster.config, "hook": HOOK})
    assert node.tool("reload").stdout == "applied: hook changed\n"
    cluster.wait_until(lambda: node.pid_of("checker"), "the checker runs")
    done = node.tool("message")
    assert done.returncode == 1 and "the hook failed" in done.stderr and "404" in done.stderr


@timing.sensitive()
def test_a_variable_turns_the_messages_on(make_cluster, api):
    cluster = make_cluster(1)
    node = cluster["n1"]
    receiver = api(cluster, "n1", ACCEPTS)
    node.command = lambda: [
        "env", f"VIPGOSSIP_CONFIG={node.file.read_text()}", f"VIPGOSSIP_KEY_FILE={node.key}",
        f"VIPGOSSIP_WEBHOOK={URL}", str(paths.DAEMON)]
    cluster.start().wait_holder("n1")
    assert texts(node, receiver) == []


TEXT = 'a "text":"b" \\ c'
EVENT = {"event": "test", "reason": TEXT, "text": TEXT, "service": "d"}


@pytest.mark.parametrize("host, path, body, template", [
    ("ntfy.localhost", "/alerts", TEXT, None),
    ("127.0.0.1", "/hooks/to-ntfy", EVENT, "{{.text}}"),
    ("ntfy.localhost", "/alerts?template=yes&message=own", EVENT, None),
    ("discord.com.localhost", "/api/webhooks/1/a", {"content": TEXT}, None),
    ("discord.com.localhost", "/api/webhooks/1/a/slack", EVENT, None),
    ("chat.googleapis.com.localhost", "/v1/spaces/a/messages?key=b", {"text": TEXT}, None)])
def test_each_receiver_gets_its_format(make_cluster, api, host, path, body, template):
    cluster = make_cluster(1)
    receiver = api(cluster, "n1", {path: (200, {}, b"")})
    with cluster.net.hosts["n1"].ns.inside():
        subprocess.run([HOOK[0], f"http://{host}:9100{path}"], check=True, text=True, timeout=30,
                       input=json.dumps(EVENT, separators=(",", ":")),
                       env={"PATH": os.environ["PATH"], "VIPGOSSIP_TEXT": TEXT})
    sent = receiver.bodies[0].decode()
    assert (sent if body == TEXT else json.loads(sent)) == body
    assert receiver.asked[0][1].get("X-Message") == template
