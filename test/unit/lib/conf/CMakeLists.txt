# SPDX-License-Identifier: MIT
vg_unit_helper(conf_support conf_support.c LINK vg_conf)
vg_units(conf_change.c)
vg_units(conf_check.c conf_circular.c conf_environment.c conf_environment_check.c conf_file.c
  conf_hash.c conf_keepalived.c conf_key.c conf_keywords.c conf_members.c conf_pause.c conf_pool.c
  conf_refused.c conf_route.c conf_summary.c conf_typo.c conf_value.c LINK conf_support)
vg_units(conf_members_names.c LINK conf_support vg_engine)
vg_units(conf_url.c LINK PkgConfig::CURL)
vg_units(conf_webhook.c)
target_compile_definitions(test_conf_webhook PRIVATE HOOKS="${CMAKE_SOURCE_DIR}/scripts/hooks")
vg_layers(conf.c)
