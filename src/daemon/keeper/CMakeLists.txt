# SPDX-License-Identifier: MIT
vg_library(keeper
  SOURCES announce.c confine.c copies.c due.c gateway.c goodbye.c handover.c here.c holding.c
          keeper.c link.c listen.c lookup.c monitor.c neighbours.c netlink.c netlink_route.c
          network.c order.c outbox.c parent_link.c pinger.c
          probe.c reload.c request.c routes.c sibling.c
          spread.c start.c updates.c vip.c will.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_sandbox PkgConfig::NL)
