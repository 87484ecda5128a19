# SPDX-License-Identifier: MIT
vg_library(host
  SOURCES adapt.c frame.c host.c kernel.c local.c packet.c ping.c place.c silent.c
  LINK vg_conf PkgConfig::NL)
