# SPDX-License-Identifier: MIT
vg_library(import
  SOURCES command.c container.c define.c expand.c hosts.c import.c include.c keyword.c local.c
          member.c naming.c native.c note.c plan.c plan_check.c plan_group.c plan_network.c
          plan_node.c plan_notify.c plan_priority.c plan_route.c plan_vip.c pool.c program.c
          reliance.c sequence.c source.c track.c tree.c value.c words.c write.c
  LINK vg_conf vg_script vg_shared)
