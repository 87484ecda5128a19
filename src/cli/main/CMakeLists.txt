# SPDX-License-Identifier: MIT
vg_library(cli SOURCES cli.c commands.c complete.c
  LINK vg_admin vg_conf vg_decode vg_doctor vg_events vg_import vg_ipc vg_launch vg_metrics
       vg_migrate vg_report vg_rotate vg_scripts vg_shared vg_status)
target_compile_definitions(vg_cli PRIVATE VG_VERSION="${PROJECT_VERSION}")

add_executable(vipgossip main.c)
target_link_libraries(vipgossip PRIVATE vg_cli)
set_target_properties(vipgossip PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
install(TARGETS vipgossip RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
