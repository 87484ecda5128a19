# SPDX-License-Identifier: MIT
vg_library(state SOURCES drained.c process.c LINK vg_conf vg_ipc vg_launch vg_log vg_sandbox)
