# SPDX-License-Identifier: MIT
vg_library(conf
  SOURCES conf.c conf_address.c conf_change.c conf_check.c conf_circular.c
          conf_environment.c conf_fail.c
          conf_file.c conf_hash.c conf_keepalived.c conf_key.c conf_keywords.c conf_members.c
          conf_notes.c conf_pool.c conf_query.c conf_route.c conf_scan.c conf_section.c
          conf_setting.c conf_summary.c conf_typo.c conf_validate.c conf_value.c conf_variable.c
          conf_virtual.c conf_pause.c
  LINK vg_common vg_log vg_text PkgConfig::SODIUM)
target_compile_definitions(vg_conf PRIVATE
  VG_HOOKS_DIR="${CMAKE_INSTALL_FULL_DATADIR}/vipgossip/hooks")
