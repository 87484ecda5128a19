# SPDX-License-Identifier: MIT
vg_library(conns
  SOURCES channel.c connections.c flows.c former.c handover.c holder.c keep.c legacy.c list.c
          message.c parking.c place.c probe.c process.c routing.c rules.c segment.c sockets.c
          state.c table.c tickle.c tracked.c transfer.c trial.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_nftables vg_sandbox)
