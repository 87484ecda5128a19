# SPDX-License-Identifier: MIT
vg_library(tool
  SOURCES client.c convert.c drain.c duration.c events.c facts.c follow.c kept.c key.c measure.c
          metrics.c newest.c order.c peer.c perfdata.c problems.c problems_cause.c problems_files.c
          problems_node.c problems_role.c problems_taken.c problems_view.c problems_vip.c reload.c
          serve.c since.c status.c status_notes.c table.c
  LINK vg_conf vg_ipc vg_launch PkgConfig::JANSSON vg_msgpack PkgConfig::SODIUM)
