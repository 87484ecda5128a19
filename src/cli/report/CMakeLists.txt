# SPDX-License-Identifier: MIT
vg_library(report SOURCES configuration.c heard.c report.c secrets.c
  LINK vg_conf vg_doctor vg_ipc vg_events vg_status)
target_compile_definitions(vg_report PRIVATE VG_VERSION="${PROJECT_VERSION}")
