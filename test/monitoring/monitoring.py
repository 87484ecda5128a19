#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""monitoring.py VIPGOSSIP: what lies in scripts/monitoring fits what `vipgossip` prints.

The alarms and the dashboard ask for metrics that there are, Prometheus understands every question,
and each alarm comes for its reason (alarms.yml). Without promtool that part is left out.
"""
import http.server
import json
import os
import pathlib
import re
import shutil
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.parse

ROOT = pathlib.Path(__file__).resolve().parents[2]
FILES = ROOT / "scripts/monitoring"
PROGRAM = None
PROMTOOL = shutil.which("promtool")


def output(*command, **more):
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False, **more)


def answer_once(listener, answer):
    connection, _ = listener.accept()
    with connection:
        connection.recv(100)
        connection.sendall(answer)


def ask(answer, *command):
    """A command of a daemon that answers so."""
    with tempfile.TemporaryDirectory() as directory, socket.socket(socket.AF_UNIX) as listener:
        listener.bind(f"{directory}/s")
        listener.listen()
        threading.Thread(target=answer_once, args=[listener, answer], daemon=True).start()
        return output(PROGRAM, *command, "--socket", f"{directory}/s")


def families():
    """The names of all samples; a daemon that knows nothing has each family's head."""
    text = ask(packed({}), "metrics", "--format", "prometheus").stdout
    return set(re.findall(r"^# TYPE (\S+)", text, re.M))


def questions():
    """Every question of the dashboard, with its variables filled in."""
    panels = json.loads((FILES / "grafana.json").read_text(encoding="ascii"))["panels"]
    for panel in panels:
        for target in panel["targets"]:
            yield target["expr"].replace("$cluster", "swarm").replace("$__range", "1h")


class Metrics(unittest.TestCase):
    def test_alarms_and_dashboard_ask_for_metrics_that_there_are(self):
        alarms = (FILES / "alarms.yml").read_text(encoding="ascii")
        asked = set(re.findall(r"\bvipgossip_[a-z_]+\b(?![=:])", alarms + "\n".join(questions())))
        labels = {"vipgossip_node_state", "vipgossip_vip_state"}  # samples too
        self.assertGreaterEqual(len(asked), 10)
        self.assertEqual(asked - families() - labels, set())

    @unittest.skipUnless(PROMTOOL, "promtool is not installed")
    def test_prometheus_understands_every_question_of_the_dashboard(self):
        rules = [{"record": f"question:{number}", "expr": text}
                 for number, text in enumerate(questions())]
        with tempfile.NamedTemporaryFile("w", suffix=".yml", encoding="ascii") as file:
            json.dump({"groups": [{"name": "dashboard", "rules": rules}]}, file)
            file.flush()
            done = output(PROMTOOL, "check", "rules", file.name)
        self.assertEqual(done.returncode, 0, done.stderr)

    @unittest.skipUnless(PROMTOOL, "promtool is not installed")
    def test_each_alarm_comes_for_its_reason_and_else_there_is_none(self):
        done = output(PROMTOOL, "test", "rules", str(ROOT / "test/monitoring/alarms.yml"))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


def packed(value):
    """msgpack of short things."""
    if isinstance(value, dict):
        return bytes([0x80 + len(value)]) + b"".join(packed(part) for pair in value.items()
                                                     for part in pair)
    if isinstance(value, list):
        return bytes([0x90 + len(value)]) + b"".join(map(packed, value))
    if isinstance(value, str):
        return bytes([0xa0 + len(value)]) + value.encode()
    return b"\xc0" if value is None else b"\xcd" + value.to_bytes(2, "big")


class Perfdata(unittest.TestCase):
    def test_the_last_line_has_numbers_for_graphs(self):
        facts = {"vips": [{"name": "web", "holder": "n1"}, {"name": "mail", "holder": None}],
                 "nodes": [{"name": "n1", "state": "alive"},
                           {"name": "it's", "state": "dead", "rtt_us": 250, "loss_percent": 3}],
                 "counters": {"takeovers": 7}}
        text = ask(packed(facts), "status", "--perfdata").stdout
        self.assertEqual(text.splitlines()[-1],
                         "| 'VIPs held'=1;;;0;2 'nodes alive'=1;;;0;2 'takeovers'=7c"
                         " 'it_s rtt'=0.00025s;;;0 'it_s loss'=3%;;;0;100")
        self.assertNotIn("|", "".join(text.splitlines()[:-1]))


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.asked.append(urllib.parse.urlparse(self.path))
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


@unittest.skipUnless(shutil.which("curl"), "curl is not installed")
class UptimeKuma(unittest.TestCase):
    def push(self, code, text, file_format=None):
        """What Uptime Kuma is told when `vipgossip status` prints `text` and exits with `code`."""
        server = socketserver.TCPServer(("127.0.0.1", 0), Receiver)
        server.asked = []
        threading.Thread(target=server.handle_request, daemon=True).start()
        with tempfile.TemporaryDirectory() as directory:
            program = pathlib.Path(directory, "vipgossip")
            program.write_text(f"#!/bin/sh\necho '{text}'\necho more\nexit {code}\n",
                               encoding="ascii")
            program.chmod(0o755)
            url = f"http://127.0.0.1:{server.server_address[1]}/api/push/abc?status=up&msg=OK&ping="
            argument = url
            if file_format:
                argument = pathlib.Path(directory, "kuma.url")
                argument.write_bytes(file_format.format(url).encode())
            done = output(FILES / "uptime-kuma", argument, env={
                "PATH": f"{directory}:{os.environ['PATH']}", "no_proxy": "127.0.0.1"})
        server.server_close()
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        asked, = server.asked
        self.assertEqual(asked.path, "/api/push/abc")
        return dict(urllib.parse.parse_qsl(asked.query))

    def test_the_monitor_is_up_while_the_addresses_are_served(self):
        self.assertEqual(self.push(0, "OK: web held by n1 & co"),
                         {"status": "up", "msg": "OK: web held by n1 & co"})
        self.assertEqual(self.push(1, "WARNING: node n2 is dead")["status"], "up")
        self.assertEqual(self.push(2, "CRITICAL: nobody holds it")["status"], "down")
        self.assertEqual(self.push(3, "UNKNOWN: no daemon answers")["status"], "down")

    def test_the_url_can_be_in_a_file_however_that_was_saved(self):
        for file_format in ("{}\n", "{}", '\ufeff# Kuma\r\n"{}"\r\n'):
            self.assertEqual(self.push(0, "OK", file_format)["status"], "up")


class Manual(unittest.TestCase):
    """The lines of docs/MONITORING.md find the programs of a package and of the tarball."""

    PREFIXES = ("/usr", "/usr/local")
    CRON_PATH = "/usr/bin:/bin"

    def setUp(self):
        page = (ROOT / "docs/MONITORING.md").read_text(encoding="utf-8")
        self.blocks = re.findall(r"^```\n(.*?)^```$", page, re.M | re.S)

    def path_of_cron_job(self, command):
        job, = [block for block in self.blocks if f"* * * * * root {command}" in block]
        path = re.search(r"^PATH=(.*)\n(?=\*)", job, re.M)
        return (path[1] if path else self.CRON_PATH).split(":")

    def test_the_textfile_job_finds_vipgossip(self):
        path = self.path_of_cron_job("cd /var/lib/prometheus/node-exporter")
        for prefix in self.PREFIXES:
            self.assertIn(f"{prefix}/bin", path)

    def test_the_push_job_finds_its_script_and_vipgossip(self):
        path = self.path_of_cron_job("uptime-kuma")
        for prefix in self.PREFIXES:
            self.assertIn(f"{prefix}/share/vipgossip/monitoring", path)
            self.assertIn(f"{prefix}/bin", path)

    def test_no_job_has_a_url_that_cron_would_log(self):
        self.assertEqual([block for block in self.blocks if re.search(r"\* root .*://", block)], [])

    def test_the_sudo_rule_allows_the_check_and_nothing_else(self):
        rule, = [block for block in self.blocks if "NOPASSWD: " in block]
        self.assertEqual(rule.strip().partition("NOPASSWD: ")[2].split(", "),
                         [f"{prefix}/bin/vipgossip status --perfdata" for prefix in self.PREFIXES])


if __name__ == "__main__":
    PROGRAM = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main(verbosity=2)
