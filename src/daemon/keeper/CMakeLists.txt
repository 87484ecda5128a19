# SPDX-License-Identifier: MIT
vg_library(keeper
  SOURCES announce.c confine.c copies.c due.c followers.c gateway.c goodbye.c handover.c here.c holding.c
          keeper.c link.c listen.c lookup.c monitor.c neighbours.c network.c order.c outbox.c parent_link.c pinger.c
          probe.c reload.c request.c routes.c sibling.c
          spread.c start.c updates.c vip.c virtual_mac.c will.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_nftables vg_sandbox)
