# SPDX-License-Identifier: MIT
"""`vipgossip serve`: what programs get from it, and whom it refuses."""
import contextlib
import json
import pathlib
import shutil
import signal
import socket
import subprocess
import time
import urllib.request

import pytest

from lab import paths, timing

VIP = "10.77.0.100"
CONNECTIONS = 1000
CLIENTS_MAX = 64  # as in src/cli/serve/server.h
SCRAPE = """
global: {{scrape_interval: 1s, scrape_timeout: 1s}}
scrape_configs: [{{job_name: vipgossip, static_configs: [{{targets: ["127.0.0.1:{port}"]}}]}}]
"""


@pytest.mark.main_path
@timing.sensitive()
def test_status_and_metrics_and_events_are_those_of_the_tool(two, serve):
    node = two["n2"]
    server = serve(node)
    code, headers, text = server.ask("/status")
    assert (code, headers["Content-Type"]) == (200, "application/json")
    said = json.loads(text)
    assert said.keys() == node.status().keys()
    assert (said["node"], said["status"], said["vips"][0]["holder"]) == ("n2", "ok", "n1")

    code, headers, text = server.ask("/metrics")
    assert (code, headers["Content-Type"]) == (200, "text/plain; version=0.0.4; charset=utf-8")
    assert '\nvipgossip_vip_holder{vip="web",node="n1"} 1\n' in text
    code, headers, text = server.ask("/metrics", Accept="application/openmetrics-text")
    assert headers["Content-Type"].startswith("application/openmetrics-text; version=1.0.0")
    assert text.endswith("# EOF\n")

    with urllib.request.urlopen(server.url + "events", timeout=20) as events:
        assert events.headers["Content-Type"] == "text/event-stream"
        assert read_event(events, kind="holder")["to"] == "n1"
        two["n1"].stop_cleanly()
        assert read_event(events, kind="holder", to="n2")["vip"] == "web"


def read_event(stream, **wanted):
    """The next one like that. The stream has a time limit."""
    for line in stream:
        if line.startswith(b"data: "):
            event = json.loads(line[len(b"data: "):])
            if event.items() >= wanted.items():
                return event
    raise AssertionError(f"the stream ended without {wanted}")


def read_events_until(server, last):
    """Returns the events of a new stream, up to the one that equals `last`."""
    with urllib.request.urlopen(server.url + "events", timeout=20) as stream:
        events = [read_event(stream)]
        while events[-1] != last:
            events.append(read_event(stream))
    return events


@timing.sensitive()
def test_a_long_history_is_not_repeated_when_the_page_is_opened_again(make_cluster, serve):
    # A successor has two intervals for all 32 VIPs, and shares the processors with other tests.
    cluster = make_cluster(2, interval="1s",
                           vip={f"v{i}": {"address": [f"10.77.1.{i}"]} for i in range(1, 32)})
    node = cluster["n1"]
    cluster.start().settle("n1")
    server = serve(node)

    def move_and_list():
        node.drain()
        cluster.wait_holder("n2")
        node.undrain()
        cluster.wait_holder("n1")
        return [json.loads(line) for line in node.tool("events", "--json").stdout.splitlines()]

    history = move_and_list()
    while len(history) < 1500:
        history = move_and_list()
    assert read_events_until(server, history[-1]) == history
    cluster["n2"].stop_cleanly()
    node.stop_cleanly()  # the server subscribes again after a restart
    cluster.start().settle("n1")
    history = move_and_list()
    events = [json.dumps(event) for event in read_events_until(server, history[-1])]
    assert len(events) == len(set(events)) >= len(history)


@timing.sensitive()
def test_without_a_daemon_it_says_so_and_finds_the_next_one(two, serve):
    node = two["n2"]
    server = serve(node)
    assert server.ask("/status")[0] == 200
    node.kill()
    two.wait_until(lambda: server.ask("/metrics")[0] == 503, "there are no metrics")
    code, _, text = server.ask("/status")
    assert (code, json.loads(text)["status"]) == (503, "unknown")
    assert json.loads(text)["problem_codes"] == ["no_daemon"]
    assert "cannot connect to vipgossipd" in json.loads(text)["problems"][0]
    assert "'systemctl start vipgossipd'" in json.loads(text)["problem_remedies"][0]
    assert "\n  Fix: run 'systemctl start vipgossipd'" in server.ask("/metrics")[2]
    assert server.ask("/")[0] == 200
    two.start("n2")
    two.wait_until(lambda: server.ask("/status")[0] == 200, "the new daemon is asked")


def test_a_frozen_daemon_is_to_be_restarted(two, serve):
    server = serve(two["n2"])
    two["n2"].kill(signal.SIGSTOP)
    two.wait_until(lambda: "systemctl restart vipgossipd" in str(
        json.loads(server.ask("/status")[2])["problem_remedies"]), "it advises a restart")


@timing.sensitive()
def test_others_than_readers_of_this_host_are_refused_at_once(two, serve):
    server = serve(two["n1"])
    port = server.port
    assert server.ask("/status", Host=f"localhost:{port}")[0] == 200
    for headers in ({"Host": "evil.example"}, {"Host": f"127.0.0.1.evil.example:{port}"},
                    {"Origin": "http://evil.example"}, {"Origin": "null"}):
        code, _, text = server.ask("/status", **headers)
        assert (code, "n1" in text) == (403, False), (headers, text)
    assert server.ask("/status", "POST", "x")[0] == 405
    assert server.ask("/status", "GET", "x")[0] == 400
    assert server.ask("/nothing")[0] == 404
    assert server.ask("/", X_Long="x" * 100000)[0] == 431


def test_a_thousand_connections_keep_neither_readers_nor_the_cluster_from_anything(three, serve):
    server = serve(three["n1"])

    def crowd():
        idle = []
        try:
            for _ in range(CONNECTIONS):
                idle.append(socket.create_connection(("127.0.0.1", server.port), timeout=5))
            # Those who do not ask give their place to those who do.
            three.wait_until(lambda: server.ask("/status")[0] == 200, "there is a place")
        finally:
            for one in idle:
                one.close()

    three.undisturbed(crowd)
    three.assert_no_overlap(beyond_ms=5)


def test_each_reader_of_a_burst_gets_a_response_when_one_slot_is_free(two, serve):
    server = serve(two["n1"])
    with contextlib.ExitStack() as stack:
        def connect(count):
            return [stack.enter_context(socket.create_connection(("127.0.0.1", server.port), 15))
                    for _ in range(count)]

        connect(CLIENTS_MAX - 1)
        assert server.ask("/")[0] == 200  # so it has accepted the others
        server.process.send_signal(signal.SIGSTOP)
        try:
            readers = connect(10)
            for reader in readers:
                reader.sendall(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
        finally:
            server.process.send_signal(signal.SIGCONT)
        assert {reader.recv(12) for reader in readers} <= {b"HTTP/1.1 200", b"HTTP/1.1 503"}


def test_a_request_without_an_end_is_ended(two, serve):
    server = serve(two["n1"])
    with socket.create_connection(("127.0.0.1", server.port), timeout=30) as slow:
        slow.sendall(b"GET /status HTTP/1.1\r\nHost: localhost\r\n")
        with pytest.raises(OSError):
            for _ in range(600):
                slow.sendall(b"X: x\r\n")
                time.sleep(0.05)


@pytest.mark.skipif(not paths.filtered(), reason="a build without its filters")
@timing.sensitive()
def test_it_has_no_right_that_it_does_not_need(two, serve):
    server = serve(two["n1"])
    assert server.ask("/status")[0] == 200
    status = dict(line.split(":\t", 1) for line in
                  pathlib.Path(f"/proc/{server.process.pid}/status").read_text().splitlines())
    assert int(status["CapPrm"], 16) == int(status["CapEff"], 16) == 0
    assert (status["NoNewPrivs"].strip(), status["Seccomp"].strip()) == ("1", "2")


@pytest.mark.skipif(shutil.which("promtool") is None, reason="no Prometheus here")
@pytest.mark.two_holders("the kernel of a killed holder")
@timing.sensitive()
def test_prometheus_takes_both_formats_and_scrapes_it(two, serve):
    server = serve(two["n1"])
    for text in (server.ask("/metrics")[2],
                 two["n1"].tool("metrics", "--format", "prometheus").stdout):
        done = subprocess.run(["promtool", "check", "metrics"], input=text, text=True,
                              capture_output=True, timeout=30, check=False)
        assert (done.returncode, done.stdout + done.stderr) == (0, ""), done.stderr
    with Prometheus(two.directory, server.port) as prometheus:
        two.wait_until(lambda: prometheus.ask("vipgossip_vip_holder"), "Prometheus has it", 40)
        found, = prometheus.ask("vipgossip_vip_holder")
        assert (found["metric"]["vip"], found["metric"]["node"]) == ("web", "n1")
        assert len(prometheus.ask("vipgossip_takeovers_total")) == 1
        two["n1"].kill()
        two.wait_until(lambda: not prometheus.ask("vipgossip_vip_holder"), "no old value stands")
        assert prometheus.ask("up")[0]["value"][1] == "0"


class Prometheus:
    """One that collects from a port of loopback."""

    def __init__(self, directory, port):
        self.directory = directory
        (directory / "prometheus.yml").write_text(SCRAPE.format(port=port))
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            self.port = free.getsockname()[1]

    def __enter__(self):
        with (self.directory / "prometheus.log").open("w") as log:
            self.process = subprocess.Popen(
                ["prometheus", f"--config.file={self.directory}/prometheus.yml",
                 f"--storage.tsdb.path={self.directory}/tsdb",
                 f"--web.listen-address=127.0.0.1:{self.port}"], stdout=log, stderr=log)
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait(20)

    def ask(self, query):
        try:
            url = f"http://127.0.0.1:{self.port}/api/v1/query?query={query}"
            with urllib.request.urlopen(url, timeout=5) as answer:
                return json.load(answer)["data"]["result"]
        except OSError:
            return []
