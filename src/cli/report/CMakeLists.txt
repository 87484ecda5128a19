# SPDX-License-Identifier: MIT
vg_library(report SOURCES redact.c report.c LINK vg_conf vg_doctor vg_events vg_status)
target_compile_definitions(vg_report PRIVATE VG_VERSION="${PROJECT_VERSION}")
