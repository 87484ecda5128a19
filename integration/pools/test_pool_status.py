# SPDX-License-Identifier: MIT
"""How status, events, drain and the page present a pool, against mock engines."""
import json
import shutil

import pytest

from lab import mock_docker, timing, web

FREE = "Free addresses: 10.77.0.110, 10.77.0.112-10.77.0.119\n"


@pytest.fixture
def pooled(make_cluster):
    """Two nodes with only a pool, and their engines."""
    cluster = make_cluster(2)
    engines = [mock_docker.Engine(node.directory / "docker.sock")
               for node in cluster.nodes.values()]
    for node, engine in zip(cluster.nodes.values(), engines):
        node.write_config({**cluster.config, "vip": {}, "pool": {"lan": {
            "address": "10.77.0.110-10.77.0.119", "docker_socket": str(engine.path),
            "fail_open": False}}})
    cluster.start()
    yield cluster, *engines
    for engine in engines:
        engine.close()


def wait_status(cluster, code, text):
    """Waits on n2, which has no containers of its own. Returns the output."""
    outputs = []

    def says():
        done = cluster["n2"].tool("status")
        outputs.append(done.stdout)
        return done.returncode == code and text in done.stdout
    cluster.wait_until(says, f"status exits with {code} and says: {text}")
    return outputs[-1]


@pytest.mark.main_path
@timing.sensitive()
def test_every_command_follows_a_service_from_its_start_to_its_end(pooled):
    cluster, first, _ = pooled
    wait_status(cluster, 0, "OK: no container requests an address")
    assert cluster["n1"].tool("drain", "--wait", "5s").returncode == 0
    assert cluster["n1"].tool("undrain").returncode == 0

    task = first.tenant("web", "10.77.0.111", health="starting")
    assert FREE in wait_status(cluster, 0, "10.77.0.111 (web) has been waiting")
    task.turn("healthy")
    assert FREE in wait_status(cluster, 0, "OK: 10.77.0.111 (web) held by n1")
    vips = json.loads(cluster["n2"].tool("status", "--json").stdout)["vips"]
    assert [(vip["service"], vip["ports"], vip["standbys"]) for vip in vips[:2]] \
        == [(None, [], 0), ("web", [], 0)]

    other = first.tenant("db", "10.77.0.111")
    assert "'vipgossip.address: 10.77.0.110'" in wait_status(
        cluster, 1, "service db does not get 10.77.0.111: service web has that address")
    other.end()
    task.turn("unhealthy")
    wait_status(cluster, 2, "no container of service web is healthy")
    task.end()
    wait_status(cluster, 0, "Free addresses: 10.77.0.110-10.77.0.119\n")
    events = cluster["n2"].tool("events").stdout
    assert "free -> web" in events and "web -> free" in events


@pytest.mark.skipif(shutil.which("chromedriver") is None, reason="no browser here")
@timing.sensitive()
def test_the_page_shows_services_and_no_alarm_for_free_addresses(pooled, serve):
    cluster, first, _ = pooled
    page = web.Browser()
    try:
        page.open(serve(cluster["n2"]).url)
        page.wait_text("#headline", "^No container requests an address$")
        task = first.tenant("web", "10.77.0.111")
        page.wait_text("#headline", r"^10\.77\.0\.111 \(web\) is held by n1$")
        assert page.text("#vips > p") == FREE.strip()
        task.end()
        page.wait_text("#events", r"10\.77\.0\.111 is free")
        page.wait_text("#headline", "^No container requests an address$")
        assert page.run("return document.querySelectorAll('.bad, .warn').length") == 0
        assert page.complaints() == []
    finally:
        page.close()
