# SPDX-License-Identifier: MIT
vg_library(conf
  SOURCES conf.c conf_address.c conf_change.c conf_check.c conf_circular.c
          conf_environment.c conf_fail.c
          conf_file.c conf_hash.c conf_keepalived.c conf_key.c conf_keywords.c conf_members.c
          conf_notes.c conf_pool.c conf_query.c conf_route.c conf_scan.c conf_section.c
          conf_setting.c conf_summary.c conf_typo.c conf_validate.c conf_value.c conf_variable.c
          conf_virtual.c conf_pause.c conf_url.c conf_webhook.c conf_image.c conf_image_port.c
          conf_keepalived_check.c conf_keepalived_hook.c conf_list.c
  LINK vg_common vg_log vg_text PkgConfig::SODIUM)

# conf_webhook.c recognizes the shipped script by its digest.
set(script ${PROJECT_SOURCE_DIR}/scripts/hooks/webhook)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script})
file(SHA256 ${script} digest)
set_source_files_properties(conf_webhook.c PROPERTIES
                            COMPILE_DEFINITIONS VG_SCRIPT_SHA256="${digest}")
