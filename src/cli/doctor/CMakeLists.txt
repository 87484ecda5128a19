# SPDX-License-Identifier: MIT
vg_library(doctor
  SOURCES doctor.c doctor_advice.c doctor_cloud.c doctor_config.c doctor_connections.c
          doctor_daemon.c doctor_firewall.c doctor_frame.c doctor_groups.c doctor_kernel.c
          doctor_line.c doctor_link.c doctor_mac.c doctor_managers.c doctor_members.c doctor_peer.c
          doctor_port.c doctor_process.c doctor_programs.c doctor_proxy.c doctor_read.c
          doctor_sysctl.c doctor_udp.c doctor_units.c doctor_user.c doctor_view.c doctor_wire.c
          ruleset.c ruleset_iptables.c
  LINK vg_conf vg_conns vg_host vg_ipc vg_shared vg_status PkgConfig::JANSSON)
target_compile_definitions(vg_doctor PRIVATE VG_VERSION="${PROJECT_VERSION}"
  VG_LIBEXEC_DIR="${CMAKE_INSTALL_FULL_LIBEXECDIR}/vipgossip")
