# SPDX-License-Identifier: MIT
vg_units(
  diagnosis/flapping.c diagnosis/symptoms.c diagnosis/verdict_text.c history/earlier_runs.c
  history/events.c hooks/assignment.c hooks/hook_event.c hooks/hook_event_absences.c
  links/checker_link.c links/connections_link.c links/control.c links/control_request.c
  links/keeper_link_reach.c links/state_link.c network/udp_paths.c pools/inventories.c)
vg_unit_helper(keeper_pair links/keeper_pair.c LINK vg_engine)
vg_units(links/keeper_link.c links/keeper_link_replies.c LINK keeper_pair)
vg_units(confine.c LINK confine_support)
vg_units(hooks/notify_scripts.c LINK conf_support)
vg_units(network/udp.c LINK namespace)
# An engine gets its keyring from the parent.
vg_units(base/convert.c engine.c status/status_reply.c LINK vg_parent INCLUDE daemon/parent)
vg_layers(engine.c)
