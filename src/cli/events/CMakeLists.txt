# SPDX-License-Identifier: MIT
vg_library(events
  SOURCES events.c follow.c since.c stored.c
  LINK vg_conf vg_ipc vg_shared vg_status)
