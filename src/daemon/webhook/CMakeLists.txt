# SPDX-License-Identifier: MIT
vg_library(webhook
  SOURCES bulletin.c feed.c ledger.c news.c payload.c post.c reply.c reporter.c schedule.c spool.c
          topic.c webhook.c
  LINK vg_conf vg_ipc vg_log vg_text vg_tls PkgConfig::CURL PkgConfig::JANSSON)

# vipgossipd starts this program only if a webhook is configured.
add_executable(vipgossip-webhook main.c)
target_compile_definitions(vipgossip-webhook PRIVATE _GNU_SOURCE)
target_link_libraries(vipgossip-webhook PRIVATE vg_webhook vg_sandbox)
target_link_options(vipgossip-webhook PRIVATE -Wl,--as-needed)
set_target_properties(vipgossip-webhook PROPERTIES
                      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/libexec)
install(TARGETS vipgossip-webhook DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/vipgossip)
