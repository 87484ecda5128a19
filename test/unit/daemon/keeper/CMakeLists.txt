# SPDX-License-Identifier: MIT
vg_unit_helper(keeper_support keeper_support.c LINK vg_keeper)
vg_units(base/lookup.c base/vip.c switch_port/pace.c switch_port/port_security.c watch/vrrp_watch.c)
vg_units(confine.c LINK confine_support)
vg_units(links/will.c LINK namespace)
vg_units(addresses/holding.c arp/listen.c arp/sibling.c base/interfaces.c routes/routes.c
  watch/pinger.c LINK keeper_support namespace)
vg_layers(process.c --own-headers)
