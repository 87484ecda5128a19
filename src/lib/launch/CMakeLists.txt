# SPDX-License-Identifier: MIT
vg_library(launch SOURCES carried.c launch.c privilege.c reader.c
  LINK vg_conf vg_log PkgConfig::CAPNG)
# The path from the daemon to its other programs is relative, as the install prefix may change.
file(RELATIVE_PATH LIBEXEC ${CMAKE_INSTALL_FULL_SBINDIR} ${CMAKE_INSTALL_FULL_LIBEXECDIR}/vipgossip)
target_compile_definitions(vg_launch PRIVATE VG_LIBEXEC_RELATIVE="${LIBEXEC}"
  VG_LIBEXEC_DIR="${CMAKE_INSTALL_FULL_LIBEXECDIR}/vipgossip")
