# SPDX-License-Identifier: MIT
vg_library(conf
  SOURCES conf.c conf_address.c conf_alike.c conf_change.c conf_character.c conf_check.c
          conf_draft.c conf_environment.c conf_environment_check.c conf_fail.c conf_file.c
          conf_hash.c conf_health.c conf_keepalived.c conf_key.c conf_lifetime.c conf_mac.c
          conf_members.c conf_names.c
          conf_nearest.c conf_node.c conf_notes.c conf_notify.c conf_offer.c
          conf_open.c conf_program.c conf_route.c conf_scan.c conf_section.c conf_slip.c
          conf_slots.c conf_socket.c conf_text.c conf_unit.c conf_unknown.c conf_value.c
          conf_variable.c conf_virtual.c conf_words.c endpoint.c
  LINK vg_common vg_log vg_text PkgConfig::SODIUM)
