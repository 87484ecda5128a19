# SPDX-License-Identifier: MIT
vg_units(assignment.c connections_link.c control.c control_request.c events.c evidence.c
  flapping.c verdict_text.c
  hook_event.c hook_event_absences.c inventories.c keeper_link.c keeper_link_reach.c recall.c
  state_link.c udp_paths.c)
vg_units(confine.c LINK confine_support)
vg_units(notifier.c LINK conf_support)
vg_units(udp.c LINK namespace)
# An engine gets its keyring from the parent.
vg_units(convert.c engine.c facts.c LINK vg_parent INCLUDE daemon/parent)
vg_layers(engine.c)
