# SPDX-License-Identifier: MIT
vg_unit_helper(keeper_support keeper_support.c LINK vg_keeper)
vg_units(lookup.c pace.c port_test.c vip.c vrrp_watch.c)
vg_units(confine.c LINK confine_support)
vg_units(will.c LINK namespace)
vg_units(holding.c interfaces.c pinger.c routes.c sibling.c LINK keeper_support namespace)
vg_layers(start.c)
