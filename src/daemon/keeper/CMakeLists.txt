# SPDX-License-Identifier: MIT
vg_library(keeper
  SOURCES addresses.c announce.c confine.c copies.c deadline.c engine_link.c followers.c gateway.c
          handover.c holding.c interfaces.c keeper.c link.c link_state.c listen.c lookup.c
          mac_leftovers.c mac_rules.c metric.c
          monitor.c neighbours.c network.c order.c outbox.c overhear.c
          parent_link.c pinger.c placement.c
          probe.c proxy.c reload.c reorder.c request.c routes.c seek.c services.c settle.c sibling.c
          start.c updates.c vip.c virtual_mac.c vrrp_watch.c will.c withdraw.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_nftables vg_sandbox)
