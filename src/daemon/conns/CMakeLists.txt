# SPDX-License-Identifier: MIT
vg_library(conns
  SOURCES channel.c egress.c egress_rules.c flows.c listing.c mapping.c obstacles.c outgoing.c
          packets.c parking.c parking_cleanup.c port_rules.c ports.c preserve_common.c
          preserve_dispatch.c preserve_former.c preserve_holder.c process.c ruleset.c statement.c
          topology.c transfer.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_nftables vg_sandbox)
