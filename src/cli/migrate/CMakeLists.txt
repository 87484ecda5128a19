# SPDX-License-Identifier: MIT
vg_library(migrate SOURCES keepalived.c migrate.c migration.c progress.c rollback.c ties.c
  LINK vg_conf vg_doctor vg_host vg_import vg_ipc vg_servers vg_shared vg_status PkgConfig::SODIUM)
