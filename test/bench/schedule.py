# SPDX-License-Identifier: MIT
"""Which scenarios run, how often, and which of them may share the machine."""
import collections
import multiprocessing
import signal
import sys
import threading
import traceback

import scenarios
import subject

ALONE = "alone"  # one cluster at a time, the programs in turn: for milliseconds and throughput
PAIR = "pair"  # both programs at the same time, so that they see the same machine
SHARED = "shared"  # beside other scenarios: for those that wait and count
SHARED_CLUSTERS = 4

# rounds: the most that --rounds gives it (None: all); default: it runs without --only.
Entry = collections.namedtuple("Entry", "name company rounds default")

# The headline figures come first, so a run that is cut short has them.
TABLE = [Entry(*row) for row in [
    ("node_dies", ALONE, None, True),
    ("node_dies_quorum", ALONE, None, True),
    ("node_dies_filtered", ALONE, None, True),
    ("node_dies_filtered_quorum", ALONE, None, True),
    ("ordered_stop", ALONE, None, True),
    ("worker_killed", ALONE, None, True),
    ("longest_pause", PAIR, 3, True),
    ("longest_pause_quorum", PAIR, 3, True),
    ("same_tolerance", PAIR, None, True),
    ("service_dies", PAIR, None, True),
    ("service_dies_fall_3", PAIR, None, True),
    ("idle_3", PAIR, None, True),
    ("idle_3_quorum", PAIR, 3, True),
    ("idle_pool", ALONE, 3, True),
    ("loss_30", SHARED, 3, True),
    ("loss_20", SHARED, 3, False),
    ("loss_40", SHARED, 3, False),
    ("false_takeover", SHARED, None, True),
    ("arp_packets", SHARED, None, True),
    ("arp_packets_quorum", SHARED, 3, True),
    ("worker_frozen", SHARED, 3, True),
    ("all_killed", SHARED, 3, True),
    ("all_frozen", SHARED, 3, True),
    ("cut_from_second", SHARED, 3, True),
    ("node_dies_open", PAIR, 3, True),
    ("preferred_returns", PAIR, 3, True),
    ("takeover_parts", ALONE, 3, True),
    ("connections", ALONE, 3, True),
    ("many_addresses", ALONE, 3, True),
    ("planned_moves", ALONE, 3, True),
    ("same_outage", PAIR, 3, True),
    ("idle_3_open", PAIR, 3, True),
    ("idle_tickle", PAIR, 3, True),
    ("idle_20", PAIR, 1, False),
    ("busy", PAIR, 3, True),
    ("growth", ALONE, 3, True),
    ("short_of_memory", ALONE, None, True),
    ("short_of_memory_standby", ALONE, None, True),
    ("forming_at_once", ALONE, 1, False),
    ("forming_one_by_one", ALONE, 1, False),
    ("idle_previous", ALONE, None, False),
    ("idle_5", PAIR, 3, False),
    ("same_outage_20", PAIR, 3, False),
    ("worker_killed_busy", ALONE, None, False),
]]


def jobs(entry, rounds):
    """Lists (scenario, program, phase); the phases spread the fault over the interval."""
    count = min(rounds, entry.rounds or rounds)
    return [(entry.name, program, (number + 0.5) / count)
            for number in range(count) for program in subject.BOTH]


def prepare_worker(barrier):
    scenarios.barrier = barrier
    # The pool ends its workers with SIGTERM; SystemExit lets them remove their namespaces.
    signal.signal(signal.SIGINT, lambda *_: None)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))


def run_job(job):
    """Returns the job's figures, or None after printing why it failed."""
    name, program, phase = job
    try:
        return getattr(scenarios, name)(program, phase)
    except threading.BrokenBarrierError:
        print(f"bench: {name}, {program.label}: the other program was not ready", file=sys.stderr)
    except Exception:  # one broken scenario must not cost the others their results
        print(f"bench: {name}, {program.label}:\n{traceback.format_exc()}", file=sys.stderr)
        if scenarios.barrier.parties > 1:
            scenarios.barrier.abort()
    return None


def run_paired_job(job):
    """Keeps both workers of a pair in the same round."""
    try:
        scenarios.meet()
    except threading.BrokenBarrierError:
        return None
    return run_job(job)


def collect(own_jobs, answers):
    """Returns program -> figure -> one value per round, or None if a round failed."""
    programs, failed = {}, False
    for (_, program, _), figures in zip(own_jobs, answers):
        failed |= figures is None
        store = programs.setdefault(program.label, {})
        for figure, value in (figures or {}).items():
            store.setdefault(figure, []).append(value)
    return None if failed else programs


def batches(names):
    """Groups the scenarios that run together: the SHARED ones, and each other one by itself."""
    groups = {}
    for entry in TABLE:
        if entry.name in names:
            groups.setdefault(SHARED if entry.company == SHARED else entry.name, []).append(entry)
    return list(groups.values())


def measure(batch, rounds):
    """Yields the name and the result of collect() for each scenario of a batch."""
    company = batch[0].company
    workers = {ALONE: 1, PAIR: len(subject.BOTH), SHARED: SHARED_CLUSTERS}[company]
    barrier = multiprocessing.Barrier(workers) if company == PAIR else threading.Barrier(1)
    plan = {entry.name: jobs(entry, rounds) for entry in batch}
    with multiprocessing.get_context("fork").Pool(workers, prepare_worker, (barrier,)) as pool:
        answers = pool.imap(run_paired_job if company == PAIR else run_job,
                            [job for own_jobs in plan.values() for job in own_jobs])
        for name, own_jobs in plan.items():
            yield name, collect(own_jobs, answers)
        pool.close()
        pool.join()
