# SPDX-License-Identifier: MIT
vg_library(core SOURCES outbox.c timing.c random.c names.c lease.c fitness.c members.c election.c
  group.c gossip.c voters.c own.c health.c swarm.c verify.c kept.c suspicion.c votes.c voter.c vip.c
  majority.c conflict.c rivals.c incarnation.c start.c stop.c claim.c holder.c address.c receive.c
  linkprobe.c renewal.c pace.c rejoin.c reload.c view.c arbiter.c beat.c core.c
  LINK vg_common)

# The core sees no header of the system: only the compiler's own (stdint, stdbool, stddef).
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
