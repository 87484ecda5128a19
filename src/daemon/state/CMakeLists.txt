# SPDX-License-Identifier: MIT
vg_library(state
  SOURCES drained.c epoch_file.c file.c identity_file.c process.c remembered.c
  LINK vg_conf vg_ipc vg_launch vg_log vg_sandbox)
