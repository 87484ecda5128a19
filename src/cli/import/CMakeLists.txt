# SPDX-License-Identifier: MIT
vg_library(import
  SOURCES answer.c command.c daemons.c own_file.c privacy.c result_notes.c stopper.c survey.c
          plan/advice.c plan/patience.c plan/plan.c plan/plan_balancer.c plan/plan_check.c
          plan/plan_election.c plan/plan_network.c plan/plan_node.c plan/plan_notify.c
          plan/plan_route.c plan/plan_vip.c plan/plan_write.c plan/program.c plan/reliance.c
          plan/stops.c plan/words.c
          container/container.c container/container_conf.c container/container_file.c
          container/container_hosts.c container/container_setup.c container/container_text.c
          container/container_value.c container/container_yaml.c container/document.c
          keepalived/expand.c keepalived/keyword.c keepalived/model.c keepalived/timers.c
          keepalived/tree.c
          base/arena.c base/default_file.c base/input.c base/local_host.c base/note.c
          base/shell.c base/value.c
  LINK vg_conf vg_script vg_servers vg_shared vg_status PkgConfig::JANSSON)

if(TARGET PkgConfig::YAML)
  target_compile_definitions(vg_import PRIVATE VG_HAS_YAML)
  target_link_libraries(vg_import PRIVATE PkgConfig::YAML)
else()
  message(STATUS "Without libyaml, 'vipgossip import' searches Compose files as plain text")
endif()
