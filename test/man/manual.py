#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""What the manual says of the tree is true.

Usage: manual.py ROOT VIPGOSSIPD
"""
import pathlib
import re
import sys
import unittest

import examples

ROOT = pathlib.Path(sys.argv[1])
DAEMON = sys.argv[2]
DOCS = sorted(ROOT.glob("docs/**/*.md"))
README = ROOT / "README.md"
OVERVIEW = ROOT / "proto/SPEC.md"
RULE_PAGES = sorted(ROOT.glob("proto/spec/*.md"))
RULE = r"\b[CDEFIJKRS][1-9]\d*\b"
NODES = "".join(f"node n{n} {{ address = 192.0.2.{n} }}\n" for n in (1, 2, 3))


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")


def blocks(page):
    return re.findall(r"^ *```\w*\n(.*?)^ *```$", read(page), re.M | re.S)


def blocks_run_by(test):
    """The page and the start of each block that an integration test takes from the manual."""
    constants = dict(re.findall(r'^(\w+) = "(\S+\.md)"$', read(test), re.M))
    calls = re.findall(r'pages\.block\((?:"([^"]+)"|([A-Z]+)),\s+"([^"]+)"\)', read(test))
    return [(page or constants[name], start) for page, name, start in calls]


def configurations(page):
    """The code blocks that are a vipgossip.conf or a part of one."""
    start = r'(#.*\n)* *((cluster|hook|join|pause_tolerance|webhook) =|(vip|node|check|pool) ")'
    return [block for block in blocks(page) if re.match(start, block)]


def completed(part):
    """Adds what a part of a configuration leaves to the reader."""
    if "cluster =" not in part:
        part = f"cluster = test\n{part}"
    if 'vip "' not in part and 'pool "' not in part:
        part += "vip test { address = 192.0.2.100 }\n"
    if '"quorum"' in part and 'node "' not in part:
        part += NODES
    return part


def rules_of(page):
    """The numbers of the rules that a page of the specification defines."""
    return set(re.findall(rf"^(?:\| )?\*\*({RULE})", read(page), re.M))


def rules_in(ranges):
    """Expands a list such as "R1–R3, R5"."""
    return {f"{letter}{number}"
            for letter, first, last in re.findall(r"([A-Z])(\d+)(?:–[A-Z](\d+))?", ranges)
            for number in range(int(first), int(last or first) + 1)}


class Specification(unittest.TestCase):
    def test_no_rule_is_on_two_pages(self):
        rules = [rule for page in RULE_PAGES for rule in rules_of(page)]
        self.assertCountEqual(rules, set(rules))

    def test_the_overview_says_which_page_has_each_rule(self):
        rows = dict(re.findall(r"^\| \[.*?\]\(spec/(.*?)\) \|.*?\|(.*?)\|", read(OVERVIEW), re.M))
        for page in RULE_PAGES:
            with self.subTest(page=page.name):
                self.assertEqual(rules_in(rows[page.name]), rules_of(page))

    def test_every_cited_rule_exists(self):
        sources = [path for folder in ("src", "test", "integration")
                   for path in (ROOT / folder).rglob("*") if path.suffix in (".c", ".h", ".py")]
        texts = [read(page) for page in (OVERVIEW, *RULE_PAGES)]
        texts += [text for path in sources for text in re.findall(r"\[SPEC\s[^]]*", read(path))]
        cited = set(re.findall(RULE, " ".join(texts)))
        self.assertEqual(cited.difference(*map(rules_of, RULE_PAGES)), set())


class Statements(unittest.TestCase):
    def test_the_daemon_accepts_every_configuration(self):
        found = [(page, block) for page in (README, *DOCS) for block in configurations(page)]
        self.assertGreater(len(found), 20)
        for page, block in found:
            with self.subTest(page=page.name, block=block):
                done = examples.check_file(DAEMON, completed(block))
                self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_daemon_accepts_the_configuration_in_a_variable(self):
        [block] = [one for one in blocks("docs/POOLS.md") if "VIPGOSSIP_CONFIG: |" in one]
        done = examples.check_file(DAEMON, block.partition("|")[2])
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_every_kind_of_change_is_listed_as_an_event(self):
        kinds = re.findall(r'\[CHANGE_\w+\] = \{"(\w+)"', read("src/daemon/engine/base/text.c"))
        table = read("docs/reference/STATUS.md").partition("| `kind` | event |")[2].split("\n\n")[0]
        self.assertIn("holder", kinds)
        self.assertEqual([kind for kind in kinds if f"\n| `{kind}` |" not in table], [])

    def test_every_block_that_a_long_test_runs_exists_once(self):
        found = [(page, start) for test in ROOT.glob("integration/**/test_*.py")
                 for page, start in blocks_run_by(test)]
        self.assertGreater(len(found), 15)
        for page, start in found:
            with self.subTest(page=page, start=start):
                self.assertEqual(sum(one.lstrip().startswith(start) for one in blocks(page)), 1)

    def test_the_readme_leads_to_every_page(self):
        links = re.findall(r"\]\((docs/[^)#]+)", read(README))
        reached = {ROOT / link.rstrip("/") for link in links}
        self.assertEqual([page for page in DOCS if not {page, page.parent} & reached], [])

    def test_only_the_upgrade_pages_name_a_release(self):
        pages = [page for page in (README, *DOCS, *ROOT.glob("src/man/*.[58]"))
                 if page.name not in ("UPGRADE.md", "COMPATIBILITY.md")]
        # Output and measurements may name the version that produced them.
        release = re.compile(r"(?<![\w.])(?<!vipgossipd )(?<!nft )[01]\.\d+\.\d\b(?!\.\d)")
        self.assertEqual([page.name for page in pages if release.search(read(page))], [])

    def test_the_figures_of_the_readme_are_measured_ones(self):
        section = read(README).partition("\n## Compared with keepalived\n")[2].partition("\n## ")[0]
        rows = re.findall(r"^\|.*\| (\d[^|]*) \| (\d[^|]*) \|$", section, re.M)
        medians = re.sub(r" \([\d.]+\)", "", read("docs/internals/BENCH.md"))
        *exact, (by_default, keepalived), (with_fall_1, again) = rows
        self.assertTrue(exact)
        for ours, theirs in exact:
            self.assertIn(f"| {ours} | {theirs} |", medians)

        def seconds(scenario):
            row = re.search(rf"\| (\d+) ms \| (\d+) ms \| \d+ \| `{scenario}` \|", medians)
            return [f"{int(ms) / 1000:.1f} s" for ms in row.groups()]

        self.assertEqual(by_default, seconds("service_dies_fall_3")[0])
        self.assertEqual([with_fall_1, keepalived], seconds("service_dies"))
        self.assertEqual(again, keepalived)

    def test_the_collection_has_the_version_of_the_project(self):
        version = re.search(r"project\(vipgossip VERSION (\S+)", read("CMakeLists.txt"))[1]
        self.assertIn(f'\nversion: "{version}"\n', read("scripts/ansible/galaxy.yml"))

    def test_every_long_part_is_described(self):
        section = read("docs/internals/TESTING.md").partition("\n## What has been tested\n")[2]
        cells = re.findall(r"^\| ([^|]*)\|", section.partition("\n## ")[0], re.M)
        self.assertEqual(set(re.findall(r"`(\w+)`", " ".join(cells))),
                         {part.name for part in (ROOT / "scripts/long").iterdir()})

    def test_the_size_of_the_privileged_code_is_about_right(self):
        sizes = re.findall(r"([\d,]+) lines in\s+`(src/[\w/]+)`", read("docs/SECURITY.md"))
        self.assertEqual(len(sizes), 3)
        for stated, folder in sizes:
            lines = sum(read(path).count("\n") for path in (ROOT / folder).rglob("*.c"))
            self.assertAlmostEqual(int(stated.replace(",", "")), lines, delta=lines / 5, msg=folder)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
