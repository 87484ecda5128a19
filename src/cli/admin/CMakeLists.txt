# SPDX-License-Identifier: MIT
vg_library(admin
  SOURCES drain.c forget.c key.c reload.c
  LINK vg_conf vg_ipc vg_shared PkgConfig::SODIUM)
