# SPDX-License-Identifier: MIT
"""Writes the measured part of BENCH.md from saved results. No measured figure is typed here,
and a row whose scenario was not run is left out."""
import math
import re
import statistics
import textwrap

import pressure
import scenarios
import small_host
import subject

COLUMNS = 120
STALL_MS = 20  # a round in which the machine itself stalled this long says little
HANDWRITTEN = "## Simulated clusters\n"  # the page is kept from this heading on
PROGRAMS = ("vipgossip", "keepalived")
# Unit -> what the saved figure is divided by.
SCALES = {"kB/s": 1000, "MiB": 1024}

# The page is not written without these scenarios.
REQUIRED = {"node_dies", "node_dies_quorum", "ordered_stop", "worker_killed", "loss_30", "idle_3",
            "idle_3_quorum", "longest_pause", "same_tolerance", "service_dies",
            "node_dies_filtered", "arp_packets"}


def idle_rows(label, scenario):
    return [(f"{label}: CPU time", scenario, "cpu_all_ms_per_s", "ms/s"),
            (f"{label}: traffic", scenario, "bytes_all_per_s", "kB/s")]


# A section is (heading, introduction, rows), and a row is (label, scenario, figure, unit).
SECTIONS = [
    ("Failover",
     "To simulate a dead host, the benchmark disables its bridge port and then kills its "
     "processes. The protocol process is vipgossip's engine or keepalived's VRRP child. The "
     "price of a fast failover is that a shorter pause causes one. To find the longest "
     "pause, the holder's processes are stopped just before a heartbeat is due. Port security is "
     "a filter on the bridge with the rules of OVN.",
     [("Outage when the holder's host dies", "node_dies", "outage_ms", "ms"),
      ("The same, in an open cluster (no node list)", "node_dies_open", "outage_ms", "ms"),
      ("The same, in mode quorum", "node_dies_quorum", "outage_ms", "ms"),
      ("The same, behind port security", "node_dies_filtered", "outage_ms", "ms"),
      ("The same, behind port security in mode quorum", "node_dies_filtered_quorum", "outage_ms",
       "ms"),
      ("Longest pause of the holder that causes no failover", "longest_pause", "pause_ms", "ms"),
      ("The same, in mode quorum", "longest_pause_quorum", "pause_ms", "ms"),
      ("Outage when the protocol process is killed", "worker_killed", "outage_ms", "ms"),
      ("Time to add 500 IPv4 addresses", "many_addresses", "span_ms", "ms")]),
    ("Failover at the same tolerated pause",
     "Here both products run at their default intervals. keepalived then survives a pause of "
     f"{subject.TOLERATED_MS} ms, and vipgossip gets that as its `pause_tolerance`. No failover "
     "can come sooner, because until then a dead host looks like a paused one. Each product adds "
     f"up to one interval: {subject.VipgossipTolerant.interval_ms} ms against "
     f"{subject.KeepalivedDefault.interval_ms} ms.",
     [("Outage when the holder's host dies", "same_tolerance", "outage_ms", "ms"),
      ("The part of it beyond the tolerated pause", "same_tolerance", "beyond_ms", "ms"),
      (f"Pauses of {subject.TOLERATED_MS - scenarios.PAUSE_MARGIN_MS} ms without a failover",
       "same_tolerance", "survived_percent", "%")]),
    ("A dead service at the same check settings",
     "Both products run the same script once a second to test the service's port, and send "
     "heartbeats at their default intervals. The rounds spread the service's death evenly between "
     "two runs. Once the check has failed, vipgossip hands the VIP over. keepalived's backup first "
     "waits for VRRP's skew time, which shrinks with a higher priority or a shorter `advert_int`. "
     "Each further failed run that `fall` demands adds a second to both.",
     [("Outage with `fall = 1`, keepalived's default", "service_dies", "outage_ms", "ms"),
      ("Outage with `fall = 3`, vipgossip's default", "service_dies_fall_3", "outage_ms", "ms")]),
    ("Phases of a failover",
     "The clock starts when the holder's heartbeat is due. The first two phases end at events, "
     "whose times are accurate to 0.5 ms. [ARCHITECTURE.md](ARCHITECTURE.md) explains each phase.",
     [("Grace period", "takeover_parts", "grace_ms", "ms"),
      ("Probing the holder", "takeover_parts", "questions_ms", "ms"),
      ("Adding the address", "takeover_parts", "adding_ms", "ms"),
      ("Announcing it, until the client gets a reply", "takeover_parts", "announcing_ms", "ms")]),
    ("Planned moves",
     f"In `planned_moves`, the preferred node is stopped and started {scenarios.MOVES // 2} "
     "times while the client sends 10 packets per millisecond. A request is lost if the old "
     "holder's service [answers it too late](../CONNECTIONS.md#a-plain-move), so the maxima vary "
     "from run to run.",
     [("Outage at a clean shutdown", "ordered_stop", "outage_ms", "ms"),
      ("Packets lost when the preferred node returns", "preferred_returns", "lost", ""),
      ("Two holders when the preferred node returns", "preferred_returns", "dual_ms", "ms"),
      ("Packets lost in the median stop", "planned_moves", "stop_lost_median", ""),
      ("Packets lost in the worst stop", "planned_moves", "stop_lost_most", ""),
      ("Packets lost in the median start", "planned_moves", "start_lost_median", ""),
      ("Packets lost in the worst start", "planned_moves", "start_lost_most", "")]),
    ("ARP packets",
     "The most ARP packets that one node sends in any second, including those of its kernel. The "
     "cluster has one VIP and a gateway. Some switches "
     "[limit this rate](../NETWORK.md#limits-on-arp-packets).",
     [(label + mode, scenario, figure, "")
      for mode, scenario in (("", "arp_packets"), (", mode quorum", "arp_packets_quorum"))
      for label, figure in (("All nodes start", "start"),
                            ("The holder's daemon stops and returns", "switchover"),
                            ("The holder's host dies", "failover"))]),
    ("Split brain",
     "How long two hosts have the VIP after a fault on the holder. The benchmark watches for "
     f"{scenarios.FOR_EVER_SECONDS} s, so a figure close to that means that it did not end.",
     [("The protocol process is frozen (SIGSTOP)", "worker_frozen", "dual_ms", "ms"),
      ("All processes are frozen", "all_frozen", "dual_ms", "ms"),
      ("All processes are killed; the host stays up", "all_killed", "dual_ms", "ms"),
      ("Only the path to the next node is cut", "cut_from_second", "dual_ms", "ms")]),
    ("Unreliable networks and busy hosts",
     "The holder stays alive in these scenarios. The result of `busy` depends on the machine: "
     "if its hypervisor pauses it under load, that looks like a dead holder. The last row counts "
     "only the rounds with a failover.",
     [*((f"Failovers in {scenarios.LOSS_SECONDS} s of {percent} % packet loss",
         f"loss_{percent}", "takeovers", "") for percent in (20, 30, 40)),
      (f"Failovers in {scenarios.BUSY_SECONDS} s with 15 busy processes per CPU", "busy",
       "takeovers", ""),
      (f"Chance of a failover when the link drops for {scenarios.CUT_SECONDS * 1000:.0f} ms",
       "false_takeover", "takeovers_percent", "%"),
      ("Outage that remains once that link is back", "false_takeover", "served_after_ms", "ms")]),
    ("A host that is short of memory",
     f"One of two nodes is a virtual machine with Debian's kernel, {small_host.MEMORY_MIB} MiB, no "
     f"swap and a disk of {small_host.DISK_MB_PER_S} MB/s. Without KVM, its processor is emulated. "
     "Each product has a machine of its own, its default timers and no check. The backup writes "
     f"and copies {pressure.BACKUP_MB} MB while a program uses {pressure.USED_MIB} MiB, and "
     "`vipgossip status` runs every 10 s. The leak grows until the kernel kills the program.",
     [("Memory of the node, with all its libraries", "short_of_memory", "pss_kb", "MiB"),
      ("Failovers during a backup", "short_of_memory", "failovers_backup", ""),
      ("Failovers during a leak", "short_of_memory", "failovers_leak", ""),
      ("The same, while the disk is read", "short_of_memory", "failovers_leak_reading", ""),
      ("Broken connections in all three", "short_of_memory", "broken_connections", ""),
      ("Major page faults in all three", "short_of_memory", "major_faults", ""),
      ("The engine's longest stall", "short_of_memory", "longest_stall_ms", "ms"),
      ("With that machine as the standby, outage of pings when the holder dies during a backup",
       "short_of_memory_standby", "outage_backup_ms", "ms"),
      ("The same, at the peak of a leak while the disk is read", "short_of_memory_standby",
       "outage_leak_ms", "ms")]),
    ("Idle cost",
     f"Each round measures {scenarios.IDLE_SECONDS} s, and figures are for the whole cluster "
     "unless a node is named. 10 ms/s is 1 % of one CPU. Most of that time goes into waking up, "
     "and it varies between runs, so compare it only within a row. vipgossip sends more than "
     "keepalived because its packets are larger and its standbys also send heartbeats. In mode "
     "quorum, the voters also take turns replying to the holder. Memory "
     "is the proportional set size (PSS) of all of a node's processes, so it shrinks when "
     "more nodes share the machine.",
     [*idle_rows("3 nodes", "idle_3"),
      ("3 nodes: CPU time of the holder", "idle_3", "cpu_holder_ms_per_s", "ms/s"),
      ("3 nodes: CPU time of the next node", "idle_3", "cpu_second_ms_per_s", "ms/s"),
      ("3 nodes: memory of the holder", "idle_3", "pss_holder_kb", "MiB"),
      *idle_rows("3 nodes, mode quorum", "idle_3_quorum"),
      *idle_rows("3 nodes, open cluster", "idle_3_open"),
      *idle_rows("3 nodes, 1000 connections, `tickle`", "idle_tickle"),
      *idle_rows("5 nodes", "idle_5")]),
    ("Idle cost of a pool",
     "Four clusters of three nodes are measured at the same time. The pools have "
     f"{len(subject.POOL)} addresses, and {subject.SERVICES} services with one mapped port each "
     "use them. The figures include probing those ports. Each node has a mock Docker engine, whose "
     "CPU time is not counted.",
     [(f"{label}: {what}", "idle_pool", f"{figure}_{name}", unit)
      for what, figure, unit in (("CPU time", "cpu_all_ms_per_s", "ms/s"),
                                 ("traffic", "bytes_all_per_s", "kB/s"))
      for label, name in (("One VIP without checks", "plain"),
                          ("One VIP with a `container` check", "container"),
                          ("Pool, each service on all nodes", "pool"),
                          ("Pool, one replica of each, spread over the nodes", "spread"))]),
    ("Idle cost at a similar failover time",
     f"Here vipgossip runs at an interval of {subject.VipgossipSlower.interval_ms} ms and "
     f"keepalived at {subject.INTERVAL_MS} ms.",
     [(f"{nodes} nodes: {label}", scenario, figure, unit)
      for nodes, scenario in ((3, "same_outage"), (20, "same_outage_20"))
      for label, figure, unit in (("outage when the holder's host dies", "outage_ms", "ms"),
                                  ("CPU time of the cluster", "cpu_all_ms_per_s", "ms/s"))]),
    ("Cluster size",
     f"These runs use the default interval of {subject.VipgossipDefault.interval_ms} ms. All "
     "nodes share one machine, so the figures for 64 nodes include its load. Starting so many "
     "can inflate the measured round trips, which delays the successor. If the successor is an "
     "interval late, all other nodes also probe the holder, which adds to the load.",
     [(f"{nodes} nodes: {label}", "growth", f"{figure}_with_{nodes}", unit)
      for label, figure, unit in (("outage when the holder's host dies", "outage_ms", "ms"),
                                  ("CPU time of the holder", "cpu_holder_ms_per_s", "ms/s"))
      for nodes in (3, 64)]),
    ("Forwarded connections",
     "After a planned move, the new holder [forwards existing TCP connections](../CONNECTIONS.md) "
     "to the old one. These figures vary widely between runs.",
     [("Round trip, direct", "connections", "answer_us_direct", "µs"),
      ("Round trip, forwarded", "connections", "answer_us_passed_on", "µs"),
      ("Throughput, direct", "connections", "sent_mb_per_s_direct", "MiB/s"),
      ("Throughput, forwarded", "connections", "sent_mb_per_s_passed_on", "MiB/s"),
      ("New connections per second, normally", "connections", "opened_per_s_without_rules", ""),
      ("New connections per second, while forwarding", "connections", "opened_per_s_with_rules",
       "")]),
]


def values(results, row, program):
    _, scenario, figure, unit = row
    saved = results.get(scenario, {}).get(program, {}).get(figure, [])
    return [value / SCALES.get(unit, 1) for value in saved]


def amount(value, unit):
    digits = 0 if abs(value) >= 10 or unit in ("", "%") else 1
    return f"{round(value, digits) + 0:.{digits}f} {unit}".strip()


def typical(measured, unit):
    """The median; the mean for percentages, where each round is either 0 or 100."""
    return (statistics.mean if unit == "%" else statistics.median)(measured)


def paragraph(text):
    """Wraps the text, never between a number and its unit."""
    lines = textwrap.wrap(re.sub(r"(?<=\d) ", "\0", text), COLUMNS, break_on_hyphens=False)
    return [*(line.replace("\0", " ") for line in lines), ""]


def table(head, rows):
    return ["| " + " | ".join(head) + " |", "|" + "---|" * len(head),
            *("| " + " | ".join(row) + " |" for row in rows), ""]


def summary():
    return paragraph(
        "This page compares vipgossip with keepalived on three nodes, both at an interval of "
        f"{subject.INTERVAL_MS} ms (vipgossip's default is "
        f"{subject.VipgossipDefault.interval_ms} ms).")


def method(saved):
    about = saved["machine"]
    return ["## Method", "", *table(["Setup", ""], [
        ["Command", f"`scripts/bench --rounds {saved['rounds']} --write`, as root; "
                    "`--only SCENARIO` runs one scenario"],
        ["Hardware", f"{about['processor']}, {about['processors']} CPUs, Linux {about['kernel']}"],
        ["Software", f"{about['vipgossip']}; {about['keepalived']} with VRRPv3 over unicast"]]),
        *paragraph(
            "Hosts are network namespaces on one bridge, so there is no physical network delay. "
            "A client sends one UDP request per millisecond to the VIP, and an outage is the "
            "longest time without a reply. Each round starts a new cluster, and the rounds "
            "spread the fault evenly over the heartbeat interval. The tables below give the "
            "median and, in parentheses, the maximum."),
        *paragraph(
            "The machine is otherwise idle. The two products take turns, except in some long "
            "scenarios, whose clusters run at the same time. `test/bench/schedule.py` lists "
            "those.")]


def detail(row, measured):
    _, _, figure, unit = row
    if figure == "adding_ms":  # too brief for the time of the event at which it begins
        return f"under {math.ceil(max(measured) + scenarios.EVENT_ERROR_MS)} ms"
    middle = amount(typical(measured, unit), unit)
    if len(measured) == 1 or unit == "%":
        return middle
    return f"{middle} ({amount(max(measured), unit).split()[0]})"


def section(results, heading, introduction, rows):
    rows = [row for row in rows if values(results, row, "vipgossip")]
    if not rows:
        return []
    programs = [one for one in PROGRAMS if any(values(results, row, one) for row in rows)]
    lines = []
    for row in rows:
        measured = [values(results, row, program) for program in programs]
        lines.append([row[0], *(detail(row, one) if one else "-" for one in measured),
                      str(len(measured[0])), f"`{row[1]}`"])
    for name in sorted({row[1] for row in rows}):
        stalls = results[name]["vipgossip"].get("_stall_ms_max")
        if stalls and min(stalls) > STALL_MS:
            introduction += (f" The machine itself stalled for up to {max(stalls):.0f} ms in "
                             f"`{name}`, which distorts those figures.")
    return [f"## {heading}", "", *paragraph(introduction),
            *table(["", *programs, "rounds", "scenario"], lines)]


def missing(results):
    """The scenarios that the page cannot be written without."""
    return sorted(REQUIRED - set(results))


def write(path, saved):
    old = path.read_text(encoding="utf-8")
    lines = ["# Benchmarks", "", *summary(), *method(saved)]
    for one in SECTIONS:
        lines += section(saved["results"], *one)
    path.write_text("\n".join(lines) + "\n" + old[old.index(HANDWRITTEN):], encoding="utf-8")
