# SPDX-License-Identifier: MIT
vg_library(core
  SOURCES discovery/absence.c discovery/admission.c discovery/discovery.c discovery/join.c
          discovery/roster.c
          beat.c core.c dispatch.c receive.c reconfigure.c trim.c verdict.c view.c
          conflicts/conflict.c conflicts/conflict_probe.c conflicts/leftover.c conflicts/linkprobe.c
          conflicts/presence.c conflicts/stranded.c conflicts/verify.c
          holding/address.c holding/arbiter.c holding/claim.c holding/preserve.c holding/own.c
          holding/sole.c holding/split_brain.c holding/start.c holding/stop.c
          holding/stopping.c holding/vip.c holding/wait.c
          quorum/candidate.c quorum/electorate.c quorum/lease.c quorum/prospect.c
          quorum/tally.c quorum/voter.c
          detection/probes.c detection/reach.c detection/suspicion.c
          election/delay.c election/dissent.c election/election.c election/group.c
          election/primaries.c election/recovery.c election/shared_failure.c election/spread.c
          election/take.c
          health/health.c health/swarm.c health/tenancy.c
          membership/gossip.c membership/incarnation.c membership/macs.c membership/members.c
          membership/records.c
          base/names.c base/outbox.c base/random.c base/timing.c
  LINK vg_common)

# The core may include only the compiler's own headers (stdint, stddef, stdckdint).
include(${PROJECT_SOURCE_DIR}/scripts/cmake/compiler.cmake)
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
  vg_compiler_output(COMPILER_INCLUDE -print-file-name=include)
else()
  vg_compiler_output(COMPILER_INCLUDE -print-resource-dir)
  string(APPEND COMPILER_INCLUDE /include)
endif()
target_compile_options(vg_core PRIVATE
  -ffreestanding -nostdinc "SHELL:-isystem ${COMPILER_INCLUDE}")
