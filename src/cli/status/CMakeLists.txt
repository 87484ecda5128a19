# SPDX-License-Identifier: MIT
vg_library(status
  SOURCES advice.c metrics.c peer.c perfdata.c problems.c problems_cause.c problems_cloud.c
          problems_conflict.c problems_files.c problems_identity.c problems_node.c
          problems_redundancy.c problems_role.c problems_taken.c problems_view.c problems_vip.c
          refusal.c snapshot.c status.c status_notes.c problems_seeds.c
  LINK vg_ipc vg_shared)
