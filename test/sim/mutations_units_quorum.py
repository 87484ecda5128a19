# SPDX-License-Identifier: MIT
"""The part of mutations_units.py for the tests in test/unit/core/quorum."""

QUORUM_UNITS = {
    "core_lease": {
        "who asks in vain asks on": {"core/quorum/candidate.c": [(
            "    if (!candidate_tries_again(core, vip))\n",
            "    if (!candidate_tries_again(core, vip) && false)\n")]},
    },
    "core_lease_removal": {
        "a claim begins with what was said before": {"core/quorum/candidate.c": [(
            "lease_begin(&core->leases[vip], core->record.seq + 1);",
            "lease_begin(&core->leases[vip], core->record.seq);")]},
    },
    "core_voter": {
        "a shorter renewal shortens a promise": {"core/quorum/lease.c": [(
            ".until = same ? mono_max(until, promise->until) : until", ".until = until")]},
        "a promise ends by the wrong clock": {"core/quorum/voter.c": [(
            "if (lease_promise(promise, &claim, core->vote_now))",
            "if (lease_promise(promise, &claim, core->now))")]},
        "abstention ends by the wrong clock": {"core/quorum/voter.c": [(
            "    if (mono_before(core->vote_now, core->voting.abstain_until)) {",
            "    if (mono_before(core->now, core->voting.abstain_until)) {")]},
        "who abstains votes for itself": {"core/quorum/voter.c": [(
            "    if (mono_before(core->vote_now, core->voting.abstain_until)) {",
            "    if (node != core->config.self &&\n"
            "        mono_before(core->vote_now, core->voting.abstain_until)) {")]},
        "who is releasing is told nothing": {"core/quorum/voter.c": [(
            "&& entry_has_vip(members_entry(", "&& entry_claims_or_holds(members_entry(")]},
        "another incarnation frees the vote": {"core/receive.c": [(
            "    electorate_forget(core, node);\n",
            "    electorate_forget(core, node);\n"
            "    for (uint8_t vip = 0; vip < VIPS_MAX; vip++)\n"
            "        if (core->leases[vip].promise.holder == core->config.nodes[node].id)\n"
            "            core->leases[vip].promise.holder = ID_NONE;\n")]},
    },
    "core_candidate": {
        "a holder without fresh votes releases": {"core/holding/arbiter.c": [(
            " || !tally_is_renewed(core, vip))", ")")]},
        "split votes last for twelve requests": {"core/holding/claim.c": [(
            "are_votes_split(core, vip) ?", "false ?")]},
        "who has granted after all stays refused": {"core/quorum/lease.c": [(
            "    lease->refused[voter] = (struct mono){};\n", "")]},
        "who asks the wire wakes all the time": {"core/quorum/candidate.c": [(
            " &&\n                 mono_reached(core->now, arbiter->probe_next)", "")]},
        "who has granted is asked again": {"core/quorum/candidate.c": [(
            "        if (!mono_before(lease_granted(lease, node), core->voting.beat_sent) ||\n",
            "        if (")]},
        "who has refused is asked again": {"core/quorum/candidate.c": [(
            " ||\n            !mono_reached(core->now, lease->refused[node])", "")]},
        "far voters are asked as often as near ones": {"core/quorum/candidate.c": [(
            "    return span_max(near_ns, least_ns);", "    return least_ns;")]},
        "every record has to be granted": {"core/quorum/candidate.c": [(
            "    core->voting.beat_sent = beat ? core->claim_now : core->voting.beat_sent;",
            "    core->voting.beat_sent = core->claim_now;")]},
        "a release changes nothing for a claimant": {"core/quorum/voter.c": [(
            "    else if ((busy_before & 1U << vip) != 0)\n"
            "            retry_request(core, vip);\n    }",
            "}")]},
        "an older refusal counts": {"core/quorum/candidate.c": [(
            "if (mono_before(ballot->sent, lease_granted(lease, voter)))",
            "if (ballot->sent.ns == 0)")]},
        "a grant counts for whatever record was sent since": {"core/quorum/lease.c": [(
            "seq != 0 && core->voting.sent[seq % SENT_MAX].seq == seq", "seq != 0")]},
        "what a former set granted counts after a release": {"core/quorum/lease.c": [(
            "    __builtin_memset(lease->former_granted, 0, sizeof lease->former_granted);\n",
            "")]},
        "a shorter lease begins when the longer one ends": {"core/quorum/lease.c": [(
            "    lease->until = (struct mono){}; /*", "    /*")]},
        "who is not heard claims": {"core/holding/own.c": [(
            " && core->members[node].hears_me", "")]},
        "who hears through others alone claims": {"core/holding/own.c": [(
            "!members_is_missing(core, node, then) && core->", "core->")]},
        "a holder needs more than votes": {"core/holding/own.c": [(
            "electorate_is_majority(core, seen) || holds_any(core)",
            "electorate_is_majority(core, seen)")]},
    },
    "core_candidate_short_lease": {
        "old votes count for a lease that has grown": {"core/quorum/lease.c": [(
            "if (lease_ns > lease->requested_ns)\n"
            "        lease->shorter_sent = lease->requested_at;",
            "if (lease_ns > lease->requested_ns) {\n    }")]},
        "a short request shortens a promise": {"core/quorum/lease.c": [(
            "same ? mono_max(until, promise->until) : until", "until")]},
        "a distant voter is ignored": {"core/quorum/candidate.c": [(
            "retries_ns + member->srtt_ns > margin_ns", "retries_ns > margin_ns")]},
        "a voter that is not measured is near": {"core/quorum/candidate.c": [(
            " || member->samples < TIMING_SAMPLES_FEW", "")]},
        "a short lease is retried slowly": {"core/quorum/candidate.c": [(
            "hurries = tally_is_short(core, vip);", "hurries = false;")]},
    },
    "core_electorate": {
        "a majority of the own set is enough while it changes": {"core/quorum/electorate.c": [(
            "    return voters->changing ? both : mono_max(own, both);",
            "    return lease_sent_of(lease, core->nodes, LEASE_MAJORITY(core->size));")]},
        "a majority of the former set is enough while it changes": {"core/quorum/electorate.c": [(
            "        mono_min(lease_sent_of(lease, core->nodes, LEASE_MAJORITY(core->size)),",
            "        mono_max((struct mono){},")]},
        "who is settled counts nobody that lags": {"core/quorum/electorate.c": [(
            "    return voters->changing ? both : mono_max(own, both);",
            "    return voters->changing ? both : own;")]},
        "a change needs no majority of those before": {"core/quorum/electorate.c": [(
            "            count_of(nodes & voters->former) >= LEASE_MAJORITY(voters->former_count)",
            "            true")]},
        "the next change is adopted already": {"core/quorum/electorate.c": [(
            "    voters->adopted = 0;\n", "")]},
        "an answer of before the change adopts it": {"core/quorum/electorate.c": [(
            "mono_add(core->now, next->interval_ns / RECORD_AGE_DIVISOR)", "core->now")]},
        "a change waits by the wrong clock": {"core/quorum/electorate.c": [(
            "mono_reached(core->vote_now, voters->settles)",
            "mono_reached(core->now, voters->settles)")]},
        "a lease ends by everybody's clock at once": {"core/quorum/lease.c": [(
            "(lease_ns / DRIFT_NUMERATOR + 1) * DRIFT_DENOMINATOR", "lease_ns")]},
        "a grant names the set of the file": {"core/quorum/voter.c": [(
            "    grant->voters = electorate_set_for(core, peer);",
            "    grant->voters = core->voters.hash;")]},
        "what a set before the former one granted counts on": {"core/quorum/electorate.c": [(
            "for (uint8_t vip = 0; vip < core->config.vip_count; vip++)\n"
            "        move_grants_to_former(&core->leases[vip], voters->changing);",
            "for (uint8_t vip = 0; vip < core->config.vip_count; vip++) {\n    }")]},
        "nodes come one by one without a VIP in mode quorum": {"core/quorum/electorate.c": [(
            "    if (!lease_is_used(core)) {", "    if (core == nullptr) {")]},
    },
    "core_tally": {
        "late votes bring no release": {"core/receive.c": [(
            "core->arbiters[vip].elected != core->config.self", "false")]},
        "a vote for whatever set counts": {"core/quorum/candidate.c": [(
            "!electorate_is_known(core, grant->voters)", "false")]},
    },
}
