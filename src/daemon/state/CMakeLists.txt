# SPDX-License-Identifier: MIT
vg_library(state
  SOURCES drained.c epoch_file.c process.c replace.c
  LINK vg_conf vg_ipc vg_launch vg_log vg_sandbox)
