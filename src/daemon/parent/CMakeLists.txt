# SPDX-License-Identifier: MIT
vg_library(parent
  SOURCES boot.c child.c children.c groups.c keys.c leftovers.c notify.c open_cluster.c options.c
          permissions.c reloader.c run_dir.c seeds.c start.c supervise.c
  LINK vg_conf vg_conns vg_gateway vg_host vg_ipc vg_keeper vg_launch vg_log vg_sandbox vg_state
       vg_wire)
target_compile_definitions(vg_parent PRIVATE VG_VERSION="${PROJECT_VERSION}")

add_executable(vipgossipd main.c)
target_link_libraries(vipgossipd PRIVATE vg_parent)
target_link_options(vipgossipd PRIVATE ${VG_WHOLE_PROGRAM})
target_compile_definitions(vipgossipd PRIVATE _GNU_SOURCE VG_VERSION="${PROJECT_VERSION}")
set_target_properties(vipgossipd PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
install(TARGETS vipgossipd DESTINATION ${CMAKE_INSTALL_SBINDIR})
