# SPDX-License-Identifier: MIT
vg_library(status
  SOURCES advice.c pauses.c peer.c perfdata.c pool.c problems.c problems_conflict.c
          problems_egress.c problems_node.c problems_outage.c problems_pool.c problems_redundancy.c
          problems_view.c problems_vip.c problems_webhook.c snapshot.c snapshot_lookup.c status.c
          status_notes.c
  LINK vg_ipc vg_shared)
