# SPDX-License-Identifier: MIT
vg_library(doctor
  SOURCES doctor.c doctor_arp.c doctor_boot.c doctor_config.c doctor_conflict.c
          doctor_connections.c doctor_daemon.c doctor_finding.c doctor_firewall.c doctor_host.c
          doctor_keepalived.c doctor_kernel.c doctor_link.c doctor_peer.c doctor_platform.c
          doctor_process.c doctor_scan.c doctor_servers.c doctor_sysctl.c doctor_targets.c
          doctor_udp.c doctor_units.c doctor_user.c ruleset.c
          programs/doctor_access.c programs/doctor_commands.c programs/doctor_programs.c
          programs/runnable.c programs/runnable_remedy.c programs/shebang.c
  LINK vg_conf vg_conns vg_host vg_import vg_ipc vg_script vg_scripts vg_servers vg_shared
       vg_status PkgConfig::JANSSON)
target_compile_definitions(vg_doctor PRIVATE VG_VERSION="${PROJECT_VERSION}"
  VG_LIBEXEC_DIR="${CMAKE_INSTALL_FULL_LIBEXECDIR}/vipgossip")
