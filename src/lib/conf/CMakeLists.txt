# SPDX-License-Identifier: MIT
vg_library(conf
  SOURCES conf.c
          environment/environment.c environment/keepalived.c environment/keepalived_check.c
          environment/keepalived_notify.c environment/variable.c environment/virtual.c
          image/image.c image/image_port.c
          parse/check.c parse/file.c parse/pool.c parse/route.c parse/scan.c parse/section.c
          parse/setting.c parse/validate.c parse/value.c parse/webhook.c
          model/address.c model/change.c model/circular.c model/endpoint.c model/fail.c model/hash.c
          model/key.c model/keywords.c model/members.c model/notes.c model/pause.c model/query.c
          model/slots.c model/stay.c model/summary.c model/typo.c model/url.c
  LINK vg_common vg_log vg_text PkgConfig::SODIUM)

# parse/webhook.c recognizes the shipped script by its digest.
set(script ${PROJECT_SOURCE_DIR}/scripts/hooks/webhook)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${script})
file(SHA256 ${script} digest)
set_source_files_properties(parse/webhook.c PROPERTIES
                            COMPILE_DEFINITIONS VG_SCRIPT_SHA256="${digest}")
