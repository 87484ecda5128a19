# SPDX-License-Identifier: MIT
vg_library(status
  SOURCES command.c notes_sink.c perfdata.c status_notes.c
          problems/problems.c problems/problems_conflict.c
          problems/problems_node.c problems/problems_outage.c problems/problems_pool.c
          problems/problems_primaries.c
          problems/problems_redundancy.c problems/problems_view.c problems/problems_vip.c
          problems/problems_weight.c
          base/advice.c base/network.c base/pauses.c base/peer.c base/pool.c base/snapshot.c
          base/strays.c
  LINK vg_host vg_ipc vg_script vg_shared)
