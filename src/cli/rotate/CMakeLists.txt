# SPDX-License-Identifier: MIT
vg_library(rotate
  SOURCES keyfile.c rotate.c
  LINK vg_admin vg_conf vg_doctor vg_ipc vg_launch vg_shared vg_status vg_wire PkgConfig::SODIUM)
