# SPDX-License-Identifier: MIT
pkg_check_modules(CARES REQUIRED IMPORTED_TARGET libcares)

vg_library(checker
  SOURCES checker.c
          programs/hook.c programs/services.c programs/unit_state.c programs/unit_watch.c
          pools/manager.c pools/outages.c pools/pools.c pools/ports_link.c pools/survey.c
          pools/tenants.c
          checks/check_container.c checks/check_dns.c checks/check_docker.c checks/check_exec.c
          checks/check_gateway.c checks/check_http.c checks/check_interface.c checks/check_process.c
          checks/check_tcp.c checks/task.c checks/tasks.c
          docker/docker.c docker/docker_containers.c docker/docker_networks.c docker/docker_ports.c
          docker/docker_state.c docker/docker_summary.c docker/docker_swarm.c docker/docker_view.c
          docker/docker_watch.c docker/endings.c docker/labels.c
          base/delegate.c base/fetch.c base/handshake.c base/probes.c base/sink.c base/spawn.c
          base/subreaper.c
  LINK vg_script vg_conf vg_host vg_ipc_uv vg_launch vg_log vg_tls PkgConfig::UV PkgConfig::CARES
       PkgConfig::CURL
       PkgConfig::JANSSON PkgConfig::SODIUM)

# vipgossipd starts this program if the configuration needs it. In the daemon, only it and
# vipgossip-webhook link libcurl or jansson.
vg_helper(checker SOURCES main.c LINK vg_checker)
