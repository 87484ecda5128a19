# SPDX-License-Identifier: MIT
vg_library(host
  SOURCES adapt.c frame.c host.c kernel.c local.c netlink.c packet.c ping.c place.c
          rtnetlink.c silent.c
  LINK vg_conf PkgConfig::NL)
