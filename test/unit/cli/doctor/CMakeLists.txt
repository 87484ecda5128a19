# SPDX-License-Identifier: MIT
vg_unit_helper(doctor_fixture fixture.c LINK vg_doctor)
vg_units(command_checks.c checks/connections.c checks/daemon.c checks/daemon_boot.c checks/groups.c
  checks/privileges.c checks/servers.c checks/units.c checks/virtual_mac.c facts/keepalived.c
  LINK doctor_fixture)
vg_units(checks/firewall.c LINK doctor_fixture namespace)
vg_layers(command.c --own-headers)
