# SPDX-License-Identifier: MIT
vg_library(core
  SOURCES address.c admission.c arbiter.c beat.c candidate.c claim.c conflict.c conflict_probe.c
          core.c discovery.c dissent.c election.c electorate.c gossip.c group.c health.c
          incarnation.c join.c kept.c lease.c linkprobe.c members.c names.c outbox.c own.c random.c
          receive.c reconfigure.c roster.c shared_failure.c sole.c split_brain.c spread.c start.c
          stop.c suspicion.c swarm.c take.c tally.c tenancy.c timing.c verify.c view.c vip.c voter.c
  LINK vg_common)

# The core may include only the compiler's own headers (stdint, stdbool, stddef).
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
  execute_process(COMMAND ${CMAKE_C_COMPILER} -print-file-name=include
    OUTPUT_VARIABLE COMPILER_INCLUDE OUTPUT_STRIP_TRAILING_WHITESPACE)
else()
  execute_process(COMMAND ${CMAKE_C_COMPILER} -print-resource-dir
    OUTPUT_VARIABLE COMPILER_INCLUDE OUTPUT_STRIP_TRAILING_WHITESPACE)
  string(APPEND COMPILER_INCLUDE /include)
endif()
target_compile_options(vg_core PRIVATE
  -ffreestanding -nostdinc "SHELL:-isystem ${COMPILER_INCLUDE}")
