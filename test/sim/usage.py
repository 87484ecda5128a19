#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""vipgossip-sim as its users meet it: exit codes, the last line, the same history from the same
seed, and the rehearsal of a failure.

Usage: usage.py VIPGOSSIP-SIM. Exit 1 at the first thing that is not so.
"""
import json
import pathlib
import re
import subprocess
import sys
import tempfile

CONFIG = """cluster = "swarm"
key_file = "/etc/vipgossip/cluster.key"
node "swarm-1" { address = {"192.168.4.1"}  priority = 200 }
node "swarm-2" { address = {"192.168.4.2"}  priority = 100 }
node "swarm-3" { address = {"192.168.4.5"}  witness = true }
vip "ingress" { address = {"192.168.4.3"} }
"""
TOLERANT = CONFIG + 'pause_tolerance = "10s"\n'
SCENARIO = "at 5s kill swarm-1; at 9s start swarm-1; at 12s cut swarm-1 > swarm-2; at 20s heal"
README = pathlib.Path(__file__).resolve().parents[2] / "README.md"

OPEN = 'cluster = "lab"\n{top}\nvip "web" {{ address = "10.0.0.100" {vip} }}\n'
JOIN = 'join = "10.0.0.1"\n'
WITNESSES = 'node "v" { witness = true } node "w" { witness = true }'
RANKED = 'node "n1" { priority = 200 } node "n2" { priority = 150 } node "n3" { priority = 100 }'
# Top-level settings, those of the VIP, the simulated nodes, a step, and the holder after it.
LINEUPS = [
    (RANKED, "", "n1 n2 n3", "kill n1", "n2"),
    (RANKED, 'node "n3" { priority = 160 }', "n1 n2 n3", "kill n1", "n3"),
    ('node "node-2" { priority = 200 }', "", "node-2 node-1 node-3", "heal", "node-2"),
    ('priority = 200 node "a" { priority = 150 }', "", "a node-1 node-2", "kill node-1", "node-2"),
    (WITNESSES, "", "v w node-1 node-2", "kill node-1", "node-2"),
    ("", 'nodes = {"a", "b"}', "a b", "kill a", "b"),
    ("min_nodes = 4", 'nodes = {"a", "b"}', "a b node-1 node-2", "kill a b", "nobody"),
    ('node "a" { priority = 200 }', 'nodes = {"A.lan", "b"}', "A.lan b", "heal", "A.lan"),
    (JOIN, "", "node-1 node-2 node-3", "kill node-1 node-2", "node-3"),
    (JOIN + 'node "a" { address = "10.0.0.1" } node "b" { priority = 9 }', "", "a b", "kill a",
     "b"),
    ('forget_after = "1s" ' + RANKED, "", "n1 n2 n3", "kill n1; at 20s start n1", "n1"),
    ('interval = "10s" ' + RANKED, "", "n1 n2 n3", "heal; at 2m kill n1", "n2"),
]

BAD = [
    ["--mode", "other"],
    ["--seed", "x"],
    ["--seed", "-1"],
    ["--runs", "0"],
    ["--nodes", "1"],
    ["--nodes", "65"],
    ["--hours", "0"],
    ["--no-such-option"],
    ["argument"],
    ["--scenario", "at 5s heal"],
    ["--config", "a", "--scenario", "at 5s heal", "--runs", "2"],
]
BAD_SCENARIOS = [
    "",
    "kill swarm-1",
    "at 5 kill swarm-1",
    "at 5s",
    "at 5s explode swarm-1",
    "at 5s kill",
    "at 5s kill swarm-9",
    "at 5s cut swarm-1",
    "at 5s cut swarm-1 swarm-1",
    "at 5s cut swarm-1 < swarm-2",
    "at 5s loss 101",
    "at 5s link swarm-1 sideways",
    "at 5s stall swarm-1",
    "at 5s kill swarm-1; at 4s start swarm-1",
]


def run(program, *arguments):
    return subprocess.run([program, *arguments], capture_output=True, text=True, timeout=120,
                          check=False)


def last_line(done):
    return json.loads(done.stdout.splitlines()[-1])


def expect(condition, what, done):
    if not condition:
        sys.exit(f"{what}\nexit {done.returncode}\n{done.stdout}{done.stderr}")


def check_usage(program):
    for arguments in BAD:
        done = run(program, *arguments)
        expect(done.returncode == 2, f"{arguments} is not refused", done)
        expect(done.stderr and not done.stdout, f"{arguments}: no word on standard error", done)


def check_history(program):
    campaign = ["--seed", "7", "--runs", "2", "--hours", "0.01"]
    first = run(program, *campaign)
    expect(first.returncode == 0, "a campaign fails", first)
    facts = last_line(first)
    expect(set(facts) == {"runs", "simulated_hours", "violations", "history_hash"},
           "the last line has other keys", first)
    expect(facts["runs"] == 2 and facts["violations"] == 0 and facts["simulated_hours"] >= 0.02,
           "the last line does not say what was run", first)
    cheap = run(program, *campaign, "--cheap-signatures")
    expect(last_line(cheap) == facts, "a cheap signature changes the history", cheap)
    campaign.append("--cheap-signatures")
    other = run(program, "--seed", "8", *campaign[2:])
    expect(last_line(other)["history_hash"] != facts["history_hash"],
           "another seed has the same history", other)
    quorum = run(program, "--mode", "quorum", *campaign)
    expect(quorum.returncode == 0, "mode quorum is not simulated", quorum)
    five = run(program, "--nodes", "5", "--mode", "available", *campaign)
    expect(five.returncode == 0, "five nodes fail", five)


def check_rehearsal(program):
    with tempfile.NamedTemporaryFile("w", suffix=".conf", encoding="utf-8") as file:
        file.write(CONFIG)
        file.flush()
        done = run(program, "--config", file.name, "--scenario", SCENARIO)
        expect(done.returncode == 0, "the rehearsal fails", done)
        for words in ("* kill swarm-1", "swarm-2 holds ingress: the holder stopped responding",
                      "swarm-1 holds ingress: this node outranks",
                      "in the end swarm-1 holds ingress"):
            expect(words in done.stdout, f"the rehearsal does not say: {words}", done)
        last_line(done)
        for scenario in BAD_SCENARIOS:
            done = run(program, "--config", file.name, "--scenario", scenario)
            expect(done.returncode == 2 and "cut NODE NODE" in done.stderr,
                   f"scenario {scenario!r} is not refused with what is allowed", done)
        expect("the nodes are swarm-1 swarm-2 swarm-3" in
               run(program, "--config", file.name, "--scenario", "at 5s kill swarm-9").stderr,
               "an unknown node is refused without the names of those that are there", done)
        traced = run(program, "--config", file.name, "--scenario", SCENARIO, "--trace")
        expect("swarm-2: node swarm-1 suspect -> dead" in traced.stdout,
               "--trace does not say who was declared dead", traced)
        expect(run(program, "--config", file.name).returncode == 2, "no scenario is allowed", done)
        file.write('vip "second" { address = {"192.168.4.4"} mode = "quorum" }\n')
        file.flush()
        done = run(program, "--config", file.name, "--scenario", SCENARIO)
        expect(done.returncode == 0 and "second" in done.stdout,
               "a VIP in mode quorum is not rehearsed", done)
    done = run(program, "--config", "/nonexistent", "--scenario", SCENARIO)
    expect(done.returncode == 2, "a missing file is not refused", done)


def rehearse(program, config, scenario, *options):
    with tempfile.NamedTemporaryFile("w", suffix=".conf", encoding="utf-8") as file:
        file.write(config)
        file.flush()
        return run(program, "--config", file.name, "--scenario", scenario, *options)


def expect_nodes(done, nodes):
    line = f"Simulating an open cluster of {len(nodes.split())} nodes: {nodes}\n"
    expect(done.stdout.startswith(line), f"the first line does not name {nodes}", done)


def expect_holder(done, node, vip="web"):
    expect(done.returncode == 0 and f"in the end {node} holds {vip}\n" in done.stdout,
           f"{node} is not the last holder of {vip}", done)


def expect_refusal(done, words):
    expect(done.returncode == 2 and words in done.stderr and not done.stdout,
           f"the rehearsal is not refused with: {words}", done)


def check_readme(program):
    config = re.search(r"^```\w*\n(cluster = .*?)^```", README.read_text(encoding="utf-8"),
                       re.M | re.S).group(1)
    done = rehearse(program, config, "at 5s kill node-1")
    expect_nodes(done, "node-1 node-2 node-3")
    expect(re.search("in the end node-[23] holds web", done.stdout), "no survivor holds web", done)
    for victim, survivor in (("node-1", "node-2"), ("node-2", "node-1")):
        done = rehearse(program, config, f"at 5s kill {victim}", "--nodes", "2")
        expect_nodes(done, "node-1 node-2")
        expect_holder(done, survivor)
    expect_refusal(rehearse(program, config, "at 5s kill node1"),
                   "the nodes are node-1 node-2 node-3")


def check_open_clusters(program):
    for top, vip, nodes, step, holder in LINEUPS:
        done = rehearse(program, OPEN.format(top=top, vip=vip), f"at 5s {step}", "--trace")
        expect_nodes(done, nodes)
        expect_holder(done, holder)
    ranked = OPEN.format(top=RANKED, vip="")
    done = rehearse(program, ranked, "at 5s drain n1; at 10s undrain n1; at 20s kill n1; "
                                     "at 25s start n1; at 45s stop n1")
    expect(re.findall(r"(\w+) holds web:", done.stdout) == ["n1", "n2"] * 3,
           "the VIP does not move at each step", done)
    expect_nodes(rehearse(program, ranked, "at 5s heal", "--nodes", "4"), "n1 n2 n3 node-1")
    expect_refusal(rehearse(program, ranked, "at 5s heal", "--nodes", "2"), "names 3 nodes")
    expect_refusal(rehearse(program, CONFIG, SCENARIO, "--nodes", "3"), "requires an open cluster")


def check_no_false_outage(program):
    pool = 'pool "lan" { address = "192.168.4.20-192.168.4.21" }\n'
    for config, victims, holder in ((CONFIG, "swarm-1", "swarm-2"),
                                    ('cluster = "lab"\n', "node-1 node-2", "node-3")):
        done = rehearse(program, config + pool, f"at 5s kill {victims}")
        expect_holder(done, holder, "192.168.4.21")
        expect("each address of pool lan" in done.stdout, "the containers are not mentioned", done)
    slow = 'vip "web" { address = "192.168.4.4" mode = "quorum" lease = "10s" }\n'
    expect_holder(rehearse(program, CONFIG + slow, "at 30s kill swarm-1"), "swarm-2")
    expect_refusal(rehearse(program, 'cluster = "lab"\n', "at 5s heal"), "no VIP is defined")
    witnesses = OPEN.format(top=WITNESSES, vip="")
    expect_refusal(rehearse(program, witnesses, "at 5s heal", "--nodes", "2"), 'may hold "web"')


def check_roles(program):
    db = 'vip "db" { address = "192.168.4.4" }\n'
    role = 'check "role" { exec = "/bin/true"  role = yes  vip = "%s" }\n'
    plain = 'check "plain" { exec = "/bin/true" }\n'
    for checks in (role % "db" + plain, plain + role % "db"):
        done = rehearse(program, CONFIG + db + checks, "at 45s kill swarm-1")
        for vip in ("db", "ingress"):
            expect_holder(done, "swarm-2", vip)
        expect("role checks that pass" in done.stdout, "the roles are not mentioned", done)
        done = rehearse(program, CONFIG + db + checks, "at 5s unhealthy swarm-1 swarm-2 swarm-3")
        expect_holder(done, "nobody", "db")
        expect_holder(done, "swarm-1", "ingress")
    grouped = re.sub(r'vip "\w+" {', r'\g<0> group = "both"', CONFIG + db)
    done = rehearse(program, grouped + role % "db", "at 45s kill swarm-1")
    for vip in ("db", "ingress"):
        expect_holder(done, "swarm-2", vip)
    for scenario, holder in (("kill swarm-1", "swarm-2"),
                             ("drain swarm-1; at 50s kill swarm-2 swarm-3", "swarm-1"),
                             ("unhealthy swarm-1 swarm-2 swarm-3", "nobody")):
        done = rehearse(program, CONFIG + plain + role % "ingress", f"at 45s {scenario}")
        expect_holder(done, holder, "ingress")


def check_pause_tolerance(program):
    for fault in ("stall swarm-1 9s", "freeze swarm-1 9s",
                  "cut swarm-1 swarm-2; at 5s cut swarm-1 swarm-3; at 14s heal"):
        done = rehearse(program, CONFIG, f"at 5s {fault}")
        expect("no longer" in done.stdout, f"{fault} is harmless without a tolerance", done)
        done = rehearse(program, TOLERANT, f"at 5s {fault}")
        expect_holder(done, "swarm-1", "ingress")
        expect("no longer" not in done.stdout, f"{fault} is not tolerated", done)
    done = rehearse(program, TOLERANT, "at 5s kill swarm-1")
    outage = re.search(r"swarm-2 holds ingress: .*\(([0-9.]+) ms", done.stdout)
    expect(outage and 10000 <= float(outage.group(1)) <= 10205, "a death has another price", done)
    short = TOLERANT.replace('vip "ingress" {', 'vip "ingress" { kernel_lease = "2s"')
    done = rehearse(program, short, "at 5s freeze swarm-1 9s")
    expect("no longer" in done.stdout, "the address outlives its kernel_lease", done)


def check_ignored_mode(program):
    done = rehearse(program, CONFIG, SCENARIO, "--mode", "quorum")
    expect(done.returncode == 0 and "--mode has no effect" in done.stderr,
           "--mode gives no warning", done)


def main():
    program = sys.argv[1]
    check_usage(program)
    check_history(program)
    check_rehearsal(program)
    check_readme(program)
    check_open_clusters(program)
    check_no_false_outage(program)
    check_roles(program)
    check_pause_tolerance(program)
    check_ignored_mode(program)
    print("usage, history and rehearsal are as they should be")


if __name__ == "__main__":
    main()
