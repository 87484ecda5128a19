# SPDX-License-Identifier: MIT
vg_library(engine
  SOURCES confine.c engine.c refresh.c
          status/status_nodes.c status/status_pools.c status/status_reply.c status/status_vips.c
          inputs/cloud_hook.c inputs/driver.c inputs/from_checker.c inputs/from_keeper.c
          inputs/orphan.c inputs/reload.c
          requests/drain.c requests/keyprobe.c requests/message_request.c
          requests/migration_request.c requests/take_request.c
          peers/peering.c peers/sideband.c
          pools/demand.c pools/egress_link.c pools/inventories.c pools/inventory.c pools/pools.c
          pools/tenant_event.c
          step/changes.c step/step.c
          hooks/assignment.c hooks/hook_calls.c hooks/hook_event.c hooks/notify_scripts.c
          report/event_log.c report/webhook_link.c report/webhook_view.c
          diagnosis/failures.c diagnosis/flapping.c diagnosis/host_faults.c diagnosis/isolation.c
          diagnosis/moves.c diagnosis/symptoms.c diagnosis/verdict_text.c diagnosis/verdicts.c
          links/checker_link.c links/connections_link.c links/control.c links/keeper_link.c
          links/links.c links/parent_link.c links/state_link.c
          history/earlier_runs.c history/events.c
          network/udp.c network/udp_beacon.c
          base/clock.c base/convert.c base/pack.c base/text.c
  LINK vg_core vg_wire vg_conf vg_ipc_uv vg_log vg_sandbox PkgConfig::UV vg_msgpack
       PkgConfig::SODIUM)
target_compile_definitions(vg_engine PRIVATE VG_VERSION="${PROJECT_VERSION}")

# The engine parses network input, so it must link only the libraries that it calls.
vg_helper(engine SOURCES main.c LINK vg_engine)
target_link_options(vipgossip-engine PRIVATE ${VG_WHOLE_PROGRAM})
