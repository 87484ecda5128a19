# SPDX-License-Identifier: MIT
vg_library(host
  SOURCES adapt.c frame.c host.c kernel.c local.c netlink.c packet.c ping.c place.c
          identity.c own_addresses.c proc.c rtnetlink.c silent.c source.c vrrp.c
  LINK vg_conf PkgConfig::NL)
