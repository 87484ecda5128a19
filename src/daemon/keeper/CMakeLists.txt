# SPDX-License-Identifier: MIT
vg_library(keeper
  SOURCES address_order.c addresses.c announce.c confine.c engine_link.c followers.c holding.c
          inspect.c interfaces.c keeper.c link_frames.c listen.c lookup.c mac_rules.c monitor.c
          neighbours.c overhear.c pace.c parent_link.c pinger.c placement.c port.c port_test.c
          probe.c proxy_arp.c reconfigure.c request.c routes.c services.c settle.c sibling.c start.c
          updates.c vip.c virtual_mac.c vrrp_watch.c will.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_nftables vg_sandbox)
