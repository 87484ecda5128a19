# SPDX-License-Identifier: MIT
pkg_check_modules(CARES REQUIRED IMPORTED_TARGET libcares)

vg_library(checker
  SOURCES check_container.c check_dns.c check_docker.c check_exec.c check_gateway.c check_http.c
          check_interface.c check_process.c check_tcp.c checker.c docker.c
          docker_containers.c docker_networks.c docker_state.c docker_swarm.c docker_view.c
          docker_watch.c endings.c fetch.c handshake.c hook.c labels.c manager.c outages.c pools.c
          ports_link.c probes.c services.c spawn.c survey.c task.c tasks.c tenants.c
  LINK vg_script vg_conf vg_host vg_ipc_uv vg_launch vg_log vg_tls PkgConfig::UV PkgConfig::CARES
       PkgConfig::CURL
       PkgConfig::JANSSON PkgConfig::SODIUM)

# vipgossipd starts this program if the configuration needs it. In the daemon, only it and
# vipgossip-webhook link libcurl or jansson.
add_executable(vipgossip-checker main.c)
target_compile_definitions(vipgossip-checker PRIVATE _GNU_SOURCE)
target_link_libraries(vipgossip-checker PRIVATE vg_checker)
target_link_options(vipgossip-checker PRIVATE -Wl,--as-needed)
set_target_properties(vipgossip-checker PROPERTIES
                      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/libexec)
install(TARGETS vipgossip-checker DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/vipgossip)
