# SPDX-License-Identifier: MIT
vg_unit_helper(conf_support conf_support.c LINK vg_conf)
vg_units(model/change.c)
vg_units(conf_refused.c conf_secrets.c environment/environment.c environment/environment_check.c
  environment/keepalived.c model/circular.c model/hash.c model/key.c model/keywords.c
  model/members.c model/pause.c model/stay.c model/summary.c model/typo.c parse/check.c parse/file.c
  parse/pool.c parse/route.c parse/value.c LINK conf_support)
vg_units(model/members_names.c LINK conf_support vg_engine)
vg_units(model/url.c LINK PkgConfig::CURL)
vg_units(parse/webhook.c)
target_compile_definitions(test_conf_webhook PRIVATE HOOKS="${CMAKE_SOURCE_DIR}/scripts/hooks")
vg_layers(conf.c --own-headers steps)
