# SPDX-License-Identifier: MIT
vg_library(host
  SOURCES frame.c host.c identity.c installed.c kernel.c leftover.c local.c locate.c
          neighbour_probe.c netlink.c own_addresses.c packet.c ping.c proc.c proxy.c rtnetlink.c
          sender.c vrrp.c vrrp_daemon.c
  LINK vg_conf PkgConfig::NL)
