# SPDX-License-Identifier: MIT
vg_library(doctor
  SOURCES command.c gather.c
          checks/cloud.c checks/configuration.c checks/conflict.c checks/connections.c
          checks/daemon.c checks/firewall.c checks/groups.c checks/health.c checks/interface.c
          checks/kernel.c checks/manager.c checks/peers.c checks/privileges.c checks/programs.c
          checks/route.c checks/servers.c checks/sysctl.c checks/udp.c checks/units.c
          checks/virtual_mac.c
          findings/commands.c findings/denial.c findings/line.c findings/problems.c
          findings/remedy.c findings/runnable_remedy.c
          facts/access.c facts/arp.c facts/cluster.c facts/files.c facts/host.c facts/keepalived.c
          facts/processes.c facts/ruleset.c facts/runnable.c facts/scan.c facts/shebang.c
          facts/systemd.c facts/traffic.c
  LINK vg_conf vg_conns vg_host vg_import vg_ipc vg_script vg_scripts vg_servers vg_shared
       vg_status PkgConfig::JANSSON)
target_compile_definitions(vg_doctor PRIVATE VG_VERSION="${PROJECT_VERSION}"
  VG_LIBEXEC_DIR="${CMAKE_INSTALL_FULL_LIBEXECDIR}/vipgossip")
