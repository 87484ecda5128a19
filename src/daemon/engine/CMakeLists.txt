# SPDX-License-Identifier: MIT
vg_library(engine
  SOURCES assignment.c checker_link.c clock.c confine.c connections_link.c control.c convert.c
          demand.c drain.c driver.c egress_link.c engine.c engine_reload.c events.c evidence.c
          facts.c facts_nodes.c facts_pools.c facts_vips.c hook_event.c impairments.c inventories.c
          inventory.c keeper_link.c message_request.c notifier.c orphan.c pack.c parent_link.c
          peering.c pools.c recall.c reconcile.c report.c report_hook.c sideband.c situation.c
          state_link.c step.c take_request.c text.c udp.c udp_beacon.c verdict_text.c verdicts.c
          webhook_link.c flapping.c failures.c moves.c isolation.c
          from_checker.c
          from_keeper.c
          keyprobe.c
          tenant_event.c
          changes.c
          review.c
  LINK vg_core vg_wire vg_conf vg_ipc_uv vg_log vg_sandbox PkgConfig::UV vg_msgpack
       PkgConfig::SODIUM)
target_compile_definitions(vg_engine PRIVATE VG_VERSION="${PROJECT_VERSION}")

# The engine parses network input, so it links only the libraries that it calls (--as-needed).
add_executable(vipgossip-engine main.c)
target_compile_definitions(vipgossip-engine PRIVATE _GNU_SOURCE)
target_link_libraries(vipgossip-engine PRIVATE vg_engine)
target_link_options(vipgossip-engine PRIVATE -Wl,--as-needed ${VG_WHOLE_PROGRAM})
set_target_properties(vipgossip-engine PROPERTIES
                      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/libexec)
install(TARGETS vipgossip-engine DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/vipgossip)
