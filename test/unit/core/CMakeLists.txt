# SPDX-License-Identifier: MIT
vg_unit_helper(core_support core_support.c LINK vg_core vg_wire)
vg_unit_helper(core_quorum quorum/core_quorum.c LINK vg_core vg_wire)
vg_unit_helper(recovery_site election/recovery_site.c LINK vg_cluster)

vg_units(base/timing.c discovery/admission_namesake.c election/election.c health/health.c)
vg_units(discovery/discovery.c LINK vg_engine vg_wire)

# One core, an event at a time.
vg_units(
  beat_pace.c beat_renewal.c core_triggers.c reconfigure.c reconfigure_slots.c trim.c
  verdict_causes.c view.c
  conflicts/conflict.c conflicts/conflict_freed.c conflicts/conflict_local.c conflicts/verify.c
  conflicts/verify_routed.c
  detection/probes.c detection/reach_contact.c detection/suspicion.c
  discovery/join.c
  health/health_holder_only.c health/swarm.c
  holding/address.c holding/arbiter_faults.c holding/arbiter_handover.c holding/claim_backlog.c
  holding/preserve.c holding/preserve_plain.c holding/split_brain.c holding/start.c
  holding/own_heir.c holding/start_delay.c
  membership/gossip.c membership/incarnation.c
  quorum/electorate.c quorum/tally.c
  LINK core_support)
vg_units(
  conflicts/leftover_probes.c
  quorum/candidate.c quorum/lease.c quorum/lease_removal.c quorum/voter.c
  LINK core_quorum core_support)

# Simulated clusters.
vg_units(
  beat_idle.c core_chaos.c reconfigure_orders.c
  verdict.c verdict_role.c
  conflicts/leftover.c conflicts/linkprobe.c conflicts/linkprobe_isolation.c
  conflicts/stranded.c
  detection/probes_failover.c detection/reach.c
  discovery/absence.c discovery/discovery_new_address.c
  election/delay.c election/delay_failback.c election/primaries.c
  election/dissent.c election/election_service.c election/group.c election/group_drain.c
  election/group_part.c election/shared_failure.c election/spread.c election/spread_group.c
  election/take.c
  health/tenancy.c
  health/tenancy_shortfall.c
  holding/sole.c holding/start_boot.c holding/start_rejoin.c holding/start_stall.c
  holding/stopping.c holding/vip_delay.c holding/vip_pause.c holding/wait.c
  membership/incarnation_clones.c
  quorum/candidate_short_lease.c quorum/electorate_faults.c
  LINK cheap_hash vg_cluster)
vg_units(election/recovery.c election/recovery_random.c LINK recovery_site cheap_hash vg_cluster)
# Of long simulations a sanitizer sees in a few runs what it sees in all.
if(VG_ASAN)
  set_tests_properties(core_chaos PROPERTIES ENVIRONMENT VG_RUNS=50)
else()
  vg_units(membership/gossip_bridge.c LINK cheap_hash vg_cluster)
  vg_strict_only(core_gossip_bridge)
endif()
vg_strict_only(core_chaos core_electorate_faults core_reconfigure_orders core_recovery
  core_recovery_random core_spread core_start_rejoin)

vg_layers(core.c)
if(NOT VG_ASAN AND NOT VG_COVERAGE)
  add_test(NAME core_purity COMMAND ${CMAKE_SOURCE_DIR}/test/purity.sh $<TARGET_FILE:vg_core>)
endif()
