# SPDX-License-Identifier: MIT
vg_library(status
  SOURCES metrics.c peer.c perfdata.c problems.c problems_cause.c problems_files.c problems_node.c
          problems_role.c problems_taken.c problems_view.c problems_vip.c status.c status_notes.c
          refusal.c
  LINK vg_ipc vg_shared)
