#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""hints.py VIPGOSSIPD: makes mistakes in a configuration, takes the replacements from the daemon's
messages, and loads each result."""
import base64
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

KEYWORDS = pathlib.Path(__file__).resolve().parents[2] / "src/lib/conf/model/keywords.c"
DAEMON = None
BASE = 'cluster = "a"\nvip "web" { address = "10.1.0.9" }\n'
NODES = "".join(f'node "n{i}" {{ address = "10.1.0.{i}" }}\n' for i in (1, 2, 3))
VIP = 'vip "b" {{ address = "10.1.0.8"\n{} }}'.format
CHECK = 'check "c" {{ {} }}'.format
HTTP = 'check "c" {{ http = "http://127.0.0.1/"\n{} }}'.format
POOL = 'pool "p" {{ {} }}'.format
URL = "http://127.0.0.1/a"
# What a reader would write for the capitals in a hint.
FILLERS = {"VALUE": "5", "DEFAULT": "5", "A-B": "10.1.0.20-10.1.0.23", "A": "10.1.0.20",
           "B": "10.1.0.23", "URL": URL}
MEANT = r"did you mean (\w+)\?"
SUCH_AS = r"such as (.*)"
WRITE = r"write (.*)"
# A configuration with its mistake in <>, and a pattern whose groups are the replacements.
MISTAKES = [
    (f'<webhook_url> = "{URL}"', MEANT),
    ("<prio> = 5", MEANT),
    ("<priority: 5>", WRITE),
    ("<priority 5>", WRITE),
    ('priority = "<${RANK}>"', WRITE),
    ('join = <\u201c>10.1.0.1"', "replace it with (.)"),
    ('join = <"10.1.0.1/24">', r"such as (\S+) or (\S+)"),
    ('<join = "10.1.0.1", "10.1.0.2">', SUCH_AS),
    ('join = <["a", "b"]>', r"list as (\{.*?\})"),
    (f'<hook = "{URL}">', WRITE),
    ('hook = "/a<\\>b"', r"write (\S+) for"),
    ('webhook = "<ntfy>"', r"such as (\S+)"),
    ('<check: {> tcp = "127.0.0.1:80" }', WRITE),
    ('<check {> tcp = "127.0.0.1:80" }', WRITE),
    ('<check "c"> tcp = "127.0.0.1:80" }', WRITE),
    ('node "n" { address = <"10.1.0.1/24"> }', SUCH_AS),
    ('vip "b" { address = "<web>" }', r"such as (\S+) or IPv6 such as (\S+)"),
    ('vip "b" { address = <"10.1.0.7 10.1.0.8"> }', r"list as (\{.*?\})"),
    ('vip "b" { <> }', r'(address = ".*?")'),
    (VIP('<virtual_routes> = "10.2.0.0/16 via 10.1.0.1"'), r"use (\w+) instead"),
    (VIP('route = "10.2.0.0/16 via <router>"'), SUCH_AS),
    (VIP('mac = "<virtual one>"'), r"such as ([\w:]+)"),
    (VIP('mac = "<01>:00:00:00:00:01"'), r"begins with (\w+)"),
    (VIP('service = "<a/b>"'), SUCH_AS),
    (VIP('notify "<up>" { exec = "/bin/true" }'), r"use (\w+), (\w+), (\w+), (\w+), (\w+)"),
    (CHECK("<port = 80>"), r"such as (.*?);"),
    (CHECK(f'<http_url> = "{URL}"'), MEANT),
    (CHECK('tcp = "<80>"'), r"such as (\S+), (\S+) or (\S+)"),
    (CHECK('http = "<localhost>"'), r"such as (\S+)"),
    (CHECK('dns = "<a b>"'), SUCH_AS),
    (CHECK('dns = "a" server = "<localhost>"'), r"such as (\S+), (\S+) or (\S+)"),
    (CHECK('docker = "<docker.sock>"'), SUCH_AS),
    (CHECK('docker = "<tcp://a b>"'), SUCH_AS),
    (CHECK('container = "<a b>"'), SUCH_AS),
    (CHECK('<exec = "/bin/true a">'), r"separately: (.*)"),
    (HTTP("status = <300-200>"), r"such as (\d+), or a range such as (\S+)"),
    (POOL('address = "<10.1.0.23-10.1.0.20>"'), WRITE),
    (POOL('address = "<10.1.0.20-23>"'), SUCH_AS),
    (POOL('address = "<10.1.0.16/28>"'), SUCH_AS),
    (POOL('address = "<10.1.0.20\u201310.1.0.23>"'), r"as in (.*)"),
    (POOL("<address = 10.1.0.20 - 10.1.0.23>"), SUCH_AS),
]
WARNINGS = [
    ("pause_tolerance = 5s\n" + VIP("<kernel_lease = 2s>"), r'set (kernel_lease = ".*?")'),
    (CHECK('exec = <{"/bin/true", "||", "/bin/false"}>'), r"for a shell, write (.*)"),
    (VIP('service = "nginx.service"') + CHECK('process = "nginx" <>'), r"add (.*) to the check"),
    (VIP('service = "nginx.service"') + HTTP("holder_only = yes <>"), r"such as (vip .*)"),
]


def run(*arguments, **variables):
    return subprocess.run([DAEMON, "-t", *arguments], env=variables, encoding="utf-8",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60, check=False)


def run_file(text, base=BASE):
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
        print(base + text, file=file, flush=True)
        return run("-c", file.name)


class Hints(unittest.TestCase):
    def follow(self, text, pattern):
        before, mistake, after = re.split("[<>]", text)
        message = run_file(before + mistake + after).stdout
        self.assertRegex(message, pattern)
        for offer in filter(None, re.search(pattern, message).groups()):
            filled = re.sub(r"A-B|[A-Z]+", lambda word: FILLERS.get(word[0], word[0]), offer)
            done = run_file(before + filled + after)
            self.assertEqual(done.returncode, 0, message + done.stdout)
            self.assertNotIn(re.search(pattern, message)[0], done.stdout)

    def test_each_replacement_loads(self):
        for text, pattern in MISTAKES + WARNINGS:
            with self.subTest(text):
                self.follow(text, pattern)

    def test_each_unit_that_is_offered_for_a_duration_loads(self):
        places = {"TOP": str, "VIP": VIP, "CHECK": lambda line: HTTP(f"holder_only = yes {line}")}
        keys = re.findall(r'\{"(\w+)", (\w+)\(\w+_n?s\)', KEYWORDS.read_text(encoding="utf-8"))
        self.assertGreaterEqual(len(keys), 13)
        for key, section in keys:
            for number in (0, 1, 5, 100, 1500, 10**12):
                line = f"{key} = <{number}>"
                text = NODES + VIP("mode = quorum " + line) if key == "lease" else \
                    places[section](line)
                with self.subTest(text):
                    self.follow(text, r"write (\d+\w+)(?: (?:or|to) (\d+\w+))?")

    def test_a_key_loads_where_it_is_said_to_belong(self):
        self.assertIn("at the top level", run_file(VIP("interval = 1s")).stdout)
        self.assertIn("in a check section", run_file(VIP("rise = 1")).stdout)
        self.assertEqual(run_file("interval = 1s\n" + HTTP("rise = 1")).returncode, 0)

    def test_the_port_of_a_service_is_not_sent_to_the_top_level(self):
        for place in (CHECK, VIP, POOL):
            self.assertIn("part of a check's target", run_file(place("port = 80")).stdout)

    def test_holder_only_is_noted_only_where_fail_open_decides(self):
        mate = 'vip "m" { address = "10.1.0.7" group = g }'
        for vips, check, is_noted in (
                ("fail_open = no", "holder_only = yes", True),
                (VIP("fail_open = no"), "holder_only = yes", True),
                (VIP("fail_open = no group = g") + mate, "holder_only = yes vip = m", True),
                (VIP("fail_open = no"), "holder_only = yes vip = web", False),
                ("fail_open = no\n" + VIP("fail_open = yes"), "holder_only = yes vip = b", False),
                ("fail_open = no", "holder_only = yes weight = -5", False),
                ("fail_open = no", "", False),
                ("", "holder_only = yes", False)):
            with self.subTest(vips=vips, check=check):
                done = run_file(f"{vips}\n{HTTP(check)}")
                self.assertEqual(done.returncode, 0, done.stdout)
                self.assertEqual(done.stdout.count("fail_open is off"), is_noted)

    def test_the_remedy_for_holder_only_works_on_an_imported_file(self):
        imported = pathlib.Path(__file__).parent / "import/multicast/result.conf"
        text = imported.read_text(encoding="utf-8") + HTTP("holder_only = yes")
        setting = re.search("remove '(.*?)'", run_file(text, base="").stdout)[1]
        done = run_file(text.replace(setting, ""), base="")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertNotIn("fail_open", done.stdout)

    def test_a_suggested_variable_loads(self):
        base = {"VIPGOSSIP_PEERS": "10.1.0.1,10.1.0.2", "VIPGOSSIP_VIRTUAL_IPS": "10.1.0.9",
                "VIPGOSSIP_KEY": base64.b64encode(os.urandom(32)).decode()}
        for name, value, meant in (("WEBHOOK_URL", URL, "WEBHOOK"), ("INTERVL", "1s", "INTERVAL")):
            offer = re.search(MEANT, run(**base, **{f"VIPGOSSIP_{name}": value}).stdout)[1]
            self.assertEqual(offer, f"VIPGOSSIP_{meant}")
            self.assertEqual(run(**base, **{offer: value}).returncode, 0)


if __name__ == "__main__":
    DAEMON = sys.argv.pop(1)
    unittest.main(verbosity=2)
