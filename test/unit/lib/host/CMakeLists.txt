# SPDX-License-Identifier: MIT
vg_units(frame.c kernel.c leftover.c neighbour_probe.c own_addresses.c proxy.c sender.c vrrp.c
         vrrp_daemon.c)
vg_units(host_busy.c LINK namespace)
