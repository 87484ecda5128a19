# SPDX-License-Identifier: MIT
vg_library(migrate SOURCES migrate.c standing.c
  LINK vg_conf vg_host vg_ipc vg_script vg_shared PkgConfig::SODIUM)
