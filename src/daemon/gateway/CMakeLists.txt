# SPDX-License-Identifier: MIT
vg_library(gateway SOURCES process.c LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_sandbox)
