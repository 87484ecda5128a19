# SPDX-License-Identifier: MIT
vg_library(migrate
  SOURCES boot_order.c handover.c keepalived.c migrate.c migration.c presence.c progress.c
          rollback.c ties.c unit_file.c watcher.c
  LINK vg_conf vg_doctor vg_host vg_import vg_ipc vg_servers vg_shared vg_status
       PkgConfig::JANSSON PkgConfig::SODIUM)
