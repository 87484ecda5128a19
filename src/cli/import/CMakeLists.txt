# SPDX-License-Identifier: MIT
vg_library(import
  SOURCES arena.c container.c container_conf.c container_file.c container_text.c container_value.c
          container_hosts.c container_setup.c
          container_yaml.c document.c expand.c import.c input.c keyword.c local_host.c model.c
          note.c plan.c plan_check.c plan_election.c plan_network.c plan_node.c plan_notify.c
          plan_route.c plan_vip.c plan_write.c program.c reliance.c result_notes.c tree.c value.c
  LINK vg_conf vg_script vg_servers vg_shared)

if(TARGET PkgConfig::YAML)
  target_compile_definitions(vg_import PRIVATE VG_HAS_YAML)
  target_link_libraries(vg_import PRIVATE PkgConfig::YAML)
else()
  message(STATUS "Without libyaml, 'vipgossip import' searches Compose files as plain text")
endif()
