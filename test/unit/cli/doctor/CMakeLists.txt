# SPDX-License-Identifier: MIT
vg_unit_helper(doctor_support doctor_support.c LINK vg_doctor)
vg_units(doctor.c doctor_boot.c doctor_connections.c doctor_daemon.c doctor_groups.c
  doctor_keepalived.c doctor_kernel.c doctor_mac.c doctor_servers.c doctor_units.c
  LINK doctor_support)
vg_units(doctor_firewall.c LINK doctor_support namespace)
