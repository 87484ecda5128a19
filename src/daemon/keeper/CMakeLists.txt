# SPDX-License-Identifier: MIT
vg_library(keeper
  SOURCES announce.c confine.c control_socket.c copies.c due.c gateway.c goodbye.c groups.c
          handover.c here.c holding.c keep.c keeper.c link.c listen.c lookup.c monitor.c
          neighbours.c netlink.c netlink_route.c network.c notify.c options.c order.c outbox.c
          probe.c realtime.c reload.c request.c routes.c serve.c sibling.c spread.c start.c twin.c
          updates.c vip.c voted.c wait.c will.c
  LINK vg_conf vg_conns vg_host vg_ipc vg_launch vg_log vg_sandbox vg_steward PkgConfig::NL)

add_executable(vipgossipd main.c)
target_link_libraries(vipgossipd PRIVATE vg_keeper)
target_link_options(vipgossipd PRIVATE ${VG_WHOLE_PROGRAM})
target_include_directories(vipgossipd PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_compile_definitions(vipgossipd PRIVATE _GNU_SOURCE VG_VERSION="${PROJECT_VERSION}")
set_target_properties(vipgossipd PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
install(TARGETS vipgossipd DESTINATION ${CMAKE_INSTALL_SBINDIR})
