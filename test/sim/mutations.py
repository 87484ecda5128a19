# SPDX-License-Identifier: MIT
"""The mutants: name -> file below src/ -> (text, replacement) pairs. Each text must occur exactly
once in its file."""

MUTANTS = {
    "preempt_delay has no deadline": {"core/core.c": [(
        "    deadline = mono_min(deadline, delay_deadline(core));\n", "")]},
    # Faults that only a judge of the clients' service finds.
    "a delay holds back a failover": {"core/election/group.c": [(
        "election_tier(core, vip, holder) > group->tier ||", "")]},
    "a broken standby is a successor": {"core/election/group.c": [(
        "(election_tier(core, other, node) == TIER_HEALTHY ||", "(true ||")]},
    "a taker that recovers pulls the VIP back": {"core/election/take.c": [(
        "take->has_held |= holds;", "")]},
    "a claim outlives the holder's recovery": {"core/election/election.c": [(
        "VIP_CLAIMING && members_receiving_holders(core, vip) == 0)",
        "VIP_CLAIMING && core->config.vip_count > vip)")]},
    "spreading moves any VIP": {"core/election/spread.c": [(
        "(core->spread.due[unit->vip] & BIT(to)) != 0;", "true;")]},
    "a returning node gets other VIPs": {"core/election/spread.c": [(
        "? 1 : -1) * core->spread.held", "? 0 : 0) * core->spread.held")]},
    "a stale record counts as a move": {
        "core/election/election.c": [(
            "left = members_receiving_holders(core, vip);",
            "left = members_receiving(core, members_in_states(core, vip,\n"
            "    IN_STATE(VIP_RELEASING) | IN_STATE(VIP_HOLDING)));")],
        "core/holding/arbiter.c": [(
            "    if (holder != NODE_NONE &&\n        (holders == 0 ||",
            "    if (false &&\n        (holders == 0 ||")]},
    "a sole holder's deadlines are not extended": {"core/holding/sole.c": [(
        "    sole->is_sole = is_sole;", "    sole->is_sole = false;")]},
    "every holder takes itself for a sole one": {"core/holding/sole.c": [(
        "if (node != core->config.self && counts)",
        "if (counts && false)")]},
    "nobody probes for a stalled sole holder": {"core/conflicts/leftover.c": [(
        " || was_sole(core, vip, node))", ")")]},
    "a node backs off while nobody serves": {"core/holding/sole.c": [(
        "!is_unserved(core, vip))",
        "!is_unserved(core, vip) || true)")]},
    "a taker keeps its priority": {"core/election/take.c": [(
        "group->priority = PRIORITY_TAKEN;", "(void)group;")]},
    "nobody gives way to a taker": {"core/election/take.c": [(
        "!could_outrank(core, vip, group->priority, has_vip)", "group->priority != 0")]},
    "a later take does not end an earlier one": {"core/election/take.c": [(
        "set_take(core, vip, entry->take >> 1, false);",
        "set_take(core, vip, entry->take >> 1, core->takes[vip].is_own);")]},
    "a drain does not end a take": {"core/election/take.c": [(
        " && group_fitness(core, vip).tier != TIER_DRAINED &&", " &&")]},
    "held VIPs are never spread": {"core/election/spread.c": [(
        "balance(core, &plan);", "(void)balance;")]},
    "a holder forwards to nobody": {"core/holding/preserve.c": [(
        "entry == nullptr || entry->preserved > 0 ?", "entry == nullptr ?")]},
    "rounds counted by time instead of sent": {"core/detection/suspicion.c": [(
        "    probe_round(core, node);\n",
        "    probe_round(core, node);\n"
        "    uint64_t interval_ns = members_interval(member);\n"
        "    suspicion->rounds = (uint8_t)(1 + mono_elapsed(core->now, suspicion->started) /\n"
        "                                          timing_spacing(interval_ns));\n"
        "    suspicion->rounds = suspicion->rounds > SUSPICION_ROUNDS ? SUSPICION_ROUNDS "
        ": suspicion->rounds;\n")]},
    "one round is enough": {"core/detection/suspicion.c": [(
        "    if (suspicion->rounds == SUSPICION_ROUNDS) {\n        await_death",
        "    if (suspicion->rounds == 1) {\n        await_death")]},
    "a holder is dead before its deadline": {"core/detection/suspicion.c": [(
        "if (mono_before(core->now, death)) {", "if (false) {")]},
    "a closed port shortens the questions": {"core/detection/suspicion.c": [(
        "    if (suspicion->rounds == SUSPICION_ROUNDS) {\n        await_death",
        "    bool hint = suspicion->kind == SUSPICION_HINT;\n"
        "    if (suspicion->rounds == (hint ? 4 : SUSPICION_ROUNDS)) {\n        await_death")]},
    "a reload forgets who is there": {"core/membership/members.c": [(
        "if ((reload->nodes & BIT(node)) != 0) {",
        "if ((reload->nodes & BIT(node)) != 0 || node != core->config.self) {")]},
    "only the suspect itself is asked": {"core/detection/suspicion.c": [(
        "if (core->suspicions[node].rounds == 1)",
        "if (core->suspicions[node].rounds >= 1)")]},
    "a node without the role holds": {"core/holding/own.c": [(
        "VIP_READY_NO, group->lacks_role}", "VIP_READY_NO, false}")]},
    "VIPs of a group are elected one by one": {"core/holding/own.c": [(
        "        if (group_is_elsewhere(core, vip)) {", "        if (vip == VIP_NONE) {")]},
    "rivals are not introduced": {"core/receive.c": [(
        "    split_brain_introduce(core, node, peer == node, is_new);\n", "")]},
    "no vacancy": {"core/detection/suspicion.c": [(
        "if (arbiter->elected != node || arbiter->vacant_since.ns == MONO_NEVER.ns)",
        "if (node != NODE_NONE)")]},
    "standbys are not linked": {"core/detection/suspicion.c": [(
        "BIT(holder) | BIT(core->config.self), 2);",
        "BIT(holder) | BIT(core->config.self), 0);")]},
    "a relayed record without its age": {"core/receive.c": [(
        ".sent = mono_sub(core->now, carried->age_ns)", ".sent = core->now")]},
    "an incarnation without an echo": {"core/membership/records.c": [(
        "        records_challenge(core, node, peer);\n        return NODE_NONE;",
        "        incarnation_challenge(core, node, peer);\n"
        "        incarnation_handle_response(core, &(struct response){.node = record->node,\n"
        "            .incarnation = record->incarnation, .seq = record->seq,\n"
        "            .challenger = core->config.nodes[core->config.self].id,\n"
        "            .challenge = core->members[node].challenge}, peer);")]},
    "two under one name never meet": {"core/membership/incarnation.c": [(
        "mono_elapsed(core->now, member->sent_to_duplicate) >= spacing_ns",
        "mono_elapsed(core->now, member->sent_to_duplicate) > MONO_NEVER.ns - spacing_ns")]},
    "any challenge will do": {"core/membership/incarnation.c": [(
        "           core->members[node].challenge == response->challenge &&\n", "")]},
    "seq is not compared": {
        "core/membership/records.c": [("record->seq > core", "record->seq != core")],
        "lib/wire/ingress.c": [("record->seq <= core_member_seq(arrival->core, node)",
                                "record->seq == core_member_seq(arrival->core, node)")]},
    "leaving is ignored": {"core/receive.c": [(
        "    if ((member->record.flags & RECORD_LEAVING) != 0) {",
        "    if ((member->record.flags & RECORD_LEAVING) > 255) {")]},
    "a relay forgets to pass on": {"core/membership/gossip.c": [(
        "if (node != peer && node != core->config.self && members_is_live(core, node))",
        "if (node == NODE_NONE && members_is_live(core, node))")]},
    "the deadline is never moved": {"core/beat.c": [(
        "!lease_is_needed(core, vip) && !own_cannot_send(core))", "core->random_key[0] == 0)")]},
    "the deadline is too long": {"core/holding/vip.c": [(
        ": mono_add(core->now, lifetime_ns(core));",
        ": mono_add(core->now, 4 * timing_detection(core->config.interval_ns));")]},
    "the deadline is the detection time": {"core/holding/vip.c": [(
        ": mono_add(core->now, lifetime_ns(core));",
        ": mono_add(core->now, timing_detection(core->config.interval_ns));")]},
    "a change is told with the next beat only": {"core/beat.c": [(
        "if (before->flags != now->flags ||",
        "if (now->vip_count < VIPS_MAX)\n        return false;\n    if (")]},
    "no hello": {"core/holding/start.c": [(
        "    if (all_were_heard(core, core->phases.started)) {\n        begin_serving(core);",
        "    if (core->phase == PHASE_HELLO) {\n        begin_serving(core);")]},
    "hello listens and asks nobody": {"core/holding/start.c": [(
        "}\n        outbox_probe(core, node, NODE_NONE);",
        "}\n        if (node != NODE_NONE)\n            continue;")]},
    "hello ends after one round": {"core/holding/start.c": [(
        "if (core->phases.rounds == SUSPICION_ROUNDS) {", "if (core->phases.rounds >= 1) {")]},
    "a release is ignored": {"core/election/election.c": [(
        "    EACH_BIT (node, left)",
        "    for (uint8_t node = 0; node < core->config.node_count; node++) {\n"
        "        const struct record_vip *entry = members_entry(core, node, vip);\n"
        "        left |= node != core->config.self && entry != nullptr && "
        "members_is_live(core, node) &&\n"
        "            entry->released_to != ID_NONE ? BIT(node) : 0;\n"
        "    }\n"
        "    EACH_BIT (node, left)")]},
    "the claimant does not wait": {"core/holding/claim.c": [(
        "    if (holder != NODE_NONE) {\n        probe_holder(core, vip, holder);\n        return;",
        "    if (holder != NODE_NONE) {\n        probe_holder(core, vip, holder);")]},
    "another claimant is not waited for": {"core/holding/claim.c": [(
        "    return claimants == 0 ? NODE_NONE : (uint8_t)__builtin_ctzll(claimants);",
        "    return claimants == core->now.ns ? 0 : NODE_NONE;")]},
    "released before the kernel has": {"core/holding/vip.c": [(
        "    vip_remove_addresses(core, vip);\n"
        "    vip_set_state(core, vip, VIP_RELEASING, reason);",
        "    vip_remove_addresses(core, vip);\n"
        "    core->arbiters[vip].removing = false;\n    core->arbiters[vip].in_kernel = false;\n"
        "    vip_set_state(core, vip, VIP_STANDBY, reason);")]},
    "the election takes who came first": {"core/election/election.c": [(
        "if (best == NODE_NONE || outranks(rank, best_rank))",
        "if (best == NODE_NONE)")]},
    "the tier is ignored": {"core/election/election.c": [(
        "(uint64_t)TIER_DRAINED - tier", "0")]},
    "preempt is ignored": {"core/election/election.c": [(
        "!config->preempt || ", "")]},
    "the priority is turned round": {"core/election/election.c": [(
        "= entry->priority,", "= 255U - entry->priority,")]},
    "preempt_delay is ignored": {"core/election/delay.c": [(
        "core->config.vips[vip].preempt_delay_ns);", "0 * vip);")]},
    "a slow check uses up preempt_delay": {"core/election/delay.c": [(
        " && !group_fitness(core, vip).is_pending", "")]},
    "a failed run does not restart preempt_delay": {"core/dispatch.c": [(
        "outcome == HEALTH_UNSTEADY", "false")]},
    "the lower of two holders stays": {"core/holding/split_brain.c": [(
        "election_prefers(core, vip, node, self) && !split_brain_is_deaf(core, node))",
        "election_prefers(core, vip, node, self) && node == self)")]},
    "no announcement after a rival": {"core/holding/split_brain.c": [(
        "if (is_new && !may_yield)",
        "if (is_new && arbiter->state == VIP_STANDBY)")]},
    "a deaf rival is endured": {"core/holding/split_brain.c": [(
        "        arbiter->deaf = is_unaware;\n        vip_release(core, vip, NODE_NONE, "
        "REASON_NOT_HEARD);", "        arbiter->deaf = is_unaware;")]},
    "the own deadline is not looked at": {"core/holding/address.c": [(
        "if (arbiter->state == VIP_HOLDING && vip_is_overdue(core, vip))",
        "if (arbiter->state == VIP_FAULT && vip_is_overdue(core, vip))")]},
    "an address that is told of too late is held": {"core/holding/address.c": [(
        "    if (first && vip_is_overdue(core, vip)) {",
        "    if (first && mono_reached(core->started_at, core->now)) {")]},
    "a deadline that has passed is extended": {"core/holding/vip.c": [(
        "if (vip_is_overdue(core, vip))",
        "if (false)")]},
    "a fault is for ever": {"core/holding/arbiter.c": [(
        "    if (arbiter->state == VIP_FAULT && !arbiter->removing && !arbiter->in_kernel &&",
        "    if (arbiter->state == VIP_STANDBY && !arbiter->removing && !arbiter->in_kernel &&")]},
    "an address put back gets a new deadline": {"core/holding/vip.c": [(
        "    action->address.until = core->arbiters[vip].until;",
        "    action->address.until = mono_add(core->now, "
        "timing_detection(core->config.interval_ns));\n"
        "    core->arbiters[vip].until = action->address.until;")]},
    "a rival out of sight is forgotten": {"core/holding/split_brain.c": [(
        "        released |= entry->released_to != ID_NONE ? BIT(node) : 0;",
        "        released |= entry->released_to != ID_NONE ? 0 : 0;")]},
    "what another program removed stays away": {"core/holding/address.c": [(
        "    vip_restore(core, vip);\n    arbiter->adding = true;",
        "    vip_send_request(core, vip, ACTION_ANNOUNCE);\n    arbiter->adding = true;")]},
    "wire: no replay window": {"lib/wire/replay.c": [(
        "    if (counter > window->newest)\n        return true;\n    uint64_t age",
        "    if (counter != 0)\n        return true;\n    uint64_t age")]},
    "wire: the MAC is not looked at": {"lib/wire/ingress.c": [(
        "    if (keyring_mac_is_good(", "    if (true || keyring_mac_is_good(")]},
    "wire: the receiver is not looked at": {
        "lib/wire/ingress.c": [(
            "    return arrival->header.receiver == self ? DROP_NONE : DROP_RECEIVER;",
            "    return DROP_NONE;")],
        "lib/wire/keyring.c": [(
            "    bool a_first = memcmp(a, b, KEY_BYTES) < 0;",
            "    static const uint8_t same[KEY_BYTES];\n"
            "    shared = a = b = same;\n"
            "    bool a_first = memcmp(a, b, KEY_BYTES) < 0;")]},
    "wire: a relayed record without its age": {"lib/wire/egress.c": [(
        "put_record(&packing, record, message->relays[i].age_ns)",
        "put_record(&packing, record, 0)")]},
    "wire: nothing is relayed": {"lib/wire/egress.c": [(
        "is_current = record->incarnation != 0 &&", "is_current = record->incarnation == 0 &&")]},
    "VIPs stand in the same order in every file": {"core/membership/members.c": [(
        "if (member->record.vips[i].vip == core->config.vips[vip].id)",
        "if (i == vip)")]},
    "a node is given the time of one's own interval": {"core/detection/suspicion.c": [(
        "    uint64_t interval_ns = members_interval(member);\n    if (members_busy_vips",
        "    uint64_t interval_ns = core->config.interval_ns;\n    if (members_busy_vips"),
        ("    uint64_t round_ns = timing_round(members_interval(member));",
         "    uint64_t round_ns = timing_round(core->config.interval_ns);")]},
    "a claimant is waited for by one's own interval": {"core/holding/claim.c": [(
        "if (member_has_record(&core->members[node]))", "if (false)")]},
    "a new node does not wait for members": {"core/discovery/discovery.c": [(
        "event->discovery.waits = waits;", "event->discovery.waits = false;")]},
    "holders do not broadcast": {"core/discovery/discovery.c": [(
        "if (is_wide || mono_before(discovery->now, discovery->searches_until) ||\n"
        "            own_held_vips(discovery->core) != 0)",
        "if (is_wide || mono_before(discovery->now, discovery->searches_until) || false)")]},
    "members never time out": {"core/discovery/absence.c": [(
        ">= discovery->forget_after_ns", "== UINT64_MAX")]},
    "a refused port does not count": {"core/election/election.c": [(
        "(uint64_t)SHORTFALL_REFUSING - shortfall", "0")]},
    "a newcomer displaces the incumbent": {"core/health/tenancy.c": [(
        "a->waiting_since < b->waiting_since", "a->waiting_since > b->waiting_since")]},
    "a pool address with a standby allows the slow beat": {"core/holding/own.c": [(
        "&& may_fail_over(core, vip));", "&& !core->config.vips[vip].is_pooled);")]},
    "a standby that receives nothing waits for ever": {"core/conflicts/linkprobe.c": [(
        "== 0)\n        return end;", "== 0)\n        return MONO_NEVER;")]},
    "a hung rerun of a check blocks a failover": {"core/holding/wait.c": [(
        "return mono_add(began, RECHECK_MAX_NS);", "return MONO_NEVER;")]},
    "a drain works only for a group's last VIP": {"core/election/group.c": [(
        "sum->is_drained |= (core->drained_vips",
        "sum->is_drained = core->drained || (core->drained_vips")]},
    "a holder forwards to a dead host": {"core/holding/preserve.c": [(
        "core->members[node].state == MEMBER_DEAD || ", "")]},
}

# Mutants of quorum mode, caught with --mode quorum.
QUORUM = {
    "lost probes prove that a host is dead": {"core/conflicts/leftover.c": [(
        "if (!lease_is_needed(core, vip) || ", "if (true || ")]},
    "a majority does not wait for the old kernel": {"core/conflicts/leftover.c": [(
        "(lease_is_needed(core, vip) || was_sole(", "(was_sole(")]},
    "M1: a grant counts from its receipt": {"core/quorum/candidate.c": [(
        "        electorate_grant(core, lease, ballot);",
        "        lease_grant(lease, voter, core->claim_now);")]},
    "M2: a restarted voter does not abstain": {"core/quorum/voter.c": [(
        "    core->voting.abstain_until = mono_add(core->vote_now, core->config.abstain_ns);",
        "    core->voting.abstain_until = core->vote_now;")]},
    "M3: a vote counts as often as it comes": {"core/quorum/lease.c": [(
        "    lease->granted[voter] = mono_max(lease->granted[voter], sent);",
        "    voter -= voter > 0 && lease->granted[voter].ns != 0 ? 1 : 0;\n"
        "    lease->granted[voter] = mono_max(lease->granted[voter], sent);")]},
    "M4: claims and releases in any order": {
        "core/quorum/lease.c": [
            ("promise->seq > release->seq)", "promise->seq == 0)"),
            ("(!same || claim->seq < promise->seq)", "!same")],
        "core/membership/records.c": [(
            "record->seq > core",
            "record->seq != core")],
        "lib/wire/ingress.c": [("record->seq <= core_member_seq(arrival->core, node)",
                                "record->seq == core_member_seq(arrival->core, node)")]},
    "M5: grants count though it was released since": {"core/quorum/lease.c": [
        ("    __builtin_memset(lease->granted, 0, sizeof lease->granted);\n", ""),
        ("    lease->first_seq = first_seq;", "    lease->first_seq = first_seq > 1 ? 1 : 0;")]},
    "M7: neither drift nor removal": {
        "core/quorum/lease.c": [(
            "    return lease_ns / DRIFT_DENOMINATOR * DRIFT_NUMERATOR - "
            "lease_removal_ns(lease_ns);",
            "    return lease_ns;")],
        "core/quorum/tally.c": [
            ("#define SLEW_NUMERATOR   89U", "#define SLEW_NUMERATOR   100U"),
            ("    return lease_removal_ns(core->config.vips[vip].lease_ns) / 2;",
             "    return core->now.ns == vip ? 1 : 0;")]},
    "M10: the keeper is given too much time": {"core/quorum/tally.c": [(
        "    return mono_add(core->now, left_ns / SLEW_DENOMINATOR * SLEW_NUMERATOR);",
        "    return mono_add(core->now, left_ns * 2);")]},
    "a voter promises to everybody": {"core/quorum/lease.c": [(
        "    if (lease_is_promised(promise, vote_now) &&", "    if (false &&")]},
    "a fault is told while the address may be there": {"core/holding/own.c": [(
        "own_state(core, vip)",
        "arbiter->state")]},
    "released though the kernel has not": {"core/holding/address.c": [(
        "    arbiter->removing = false;\n    arbiter->in_kernel = true;\n"
        "    arbiter->error = error;",
        "    handle_removed(core, vip);\n    return;")]},
    "a vote less than a majority is enough": {"core/quorum/lease.c": [(
        "    return nth_newest(points, count, LEASE_MAJORITY(voters));",
        "    return nth_newest(points, count, LEASE_MAJORITY(voters) - 1U);")]},
    "one clock is believed": {"core/core.c": [
        ("span_max(span_ns, raw_ns)", "span_ns"),
        ("span_min(span_ns, raw_ns)", "span_ns")]},
    "one lost probe ends the wait for the old kernel": {"core/conflicts/leftover.c": [(
        "? MISSES_AFTER_REPLY :", "? 2U :")]},
    "nobody asks again": {"core/quorum/candidate.c": [(
        "    if (!tally_is_renewed(core, vip) && mono_reached(",
        "    if (false && mono_reached(")]},
    "the default lease is never shortened": {"core/quorum/candidate.c": [(
        "    return is_useful && ", "    return false && ")]},
    "a voter promises the configured lease": {"core/quorum/voter.c": [(
        "if (lease_promise(promise, &claim, core->vote_now))",
        "claim.lease_ns = core->voting.promisable_ns;\n"
        "    if (lease_promise(promise, &claim, core->vote_now))")]},
    "a short lease counts as the configured one": {"core/quorum/tally.c": [(
        "    return ns < configured_ns ? ns : configured_ns;", "    return configured_ns;")]},
    "a promise ends when its node leaves the file": {"core/quorum/lease.c": [(
        "        forget_nodes(&core->leases[vip], reload);\n",
        "        forget_nodes(&core->leases[vip], reload);\n"
        "        if (core_node_index(core, core->leases[vip].promise.holder) == NODE_NONE)\n"
        "            core->leases[vip].promise.holder = ID_NONE;\n")]},
}

# Mutants of voter changes, caught by test/unit/core/quorum/electorate_faults.c.
VOTERS = {
    "a change is done as soon as it is begun": {"core/quorum/electorate.c": [(
        "if (!voters->changing || !electorate_is_majority(core, voters->adopted))",
        "if (!voters->changing)")]},
    "the next change waits for nothing": {"core/quorum/electorate.c": [
        ("        return hash == core->voters.former_hash ? VOTERS_ALLOWED : VOTERS_CHANGING;",
         "        return VOTERS_ALLOWED;"),
        ("    ASSERT(!voters->changing || hash_of(next) == voters->former_hash);\n", "")]},
}
