# SPDX-License-Identifier: MIT
vg_library(admin
  SOURCES drain_command.c forget.c keygen.c message_command.c operation.c reload_command.c
          take_command.c
  LINK vg_conf vg_ipc vg_shared vg_status vg_wire PkgConfig::SODIUM)
