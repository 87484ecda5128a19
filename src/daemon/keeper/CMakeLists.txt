# SPDX-License-Identifier: MIT
vg_library(keeper
  SOURCES confine.c keeper.c process.c
          inputs/reconfigure.c inputs/request.c
          addresses/address_order.c addresses/addresses.c addresses/followers.c addresses/holding.c
          addresses/inspect.c addresses/monitor.c addresses/placement.c addresses/settle.c
          addresses/updates.c
          routes/network_route.c routes/route_metric.c routes/routes.c
          arp/announce.c arp/link_frames.c arp/listen.c arp/neighbours.c arp/probe.c arp/proxy_arp.c
          arp/sibling.c
          watch/overhear.c watch/pinger.c watch/vrrp_watch.c
          virtual_mac/mac_rules.c virtual_mac/virtual_mac.c
          switch_port/pace.c switch_port/port_security.c switch_port/switch_port.c
          links/engine_link.c links/parent_link.c links/services.c links/will.c
          base/interfaces.c base/lookup.c base/vip.c
  LINK vg_conf vg_host vg_ipc vg_launch vg_log vg_nftables vg_sandbox)
