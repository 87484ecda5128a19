# SPDX-License-Identifier: MIT
vg_library(shared
  SOURCES client.c convert.c duration.c file_mode.c invocation.c json_field.c legacy.c marks.c
          output.c table.c unit.c
  LINK vg_conf vg_ipc vg_launch PkgConfig::JANSSON)
