# SPDX-License-Identifier: MIT
vg_library(state SOURCES files.c writer.c LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_sandbox)
