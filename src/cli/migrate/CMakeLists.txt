# SPDX-License-Identifier: MIT
vg_library(migrate SOURCES migrate.c progress.c
  LINK vg_conf vg_doctor vg_host vg_ipc vg_shared vg_status PkgConfig::SODIUM)
