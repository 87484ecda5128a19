# SPDX-License-Identifier: MIT
vg_library(steward
  SOURCES drain.c neighbour.c recorder.c steward.c steward_start.c supervisor.c writer.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_sandbox)
