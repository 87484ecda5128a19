# SPDX-License-Identifier: MIT
vg_library(serve
  SOURCES answer.c listen.c page.c request.c server.c upstream.c
  LINK vg_conf vg_ipc vg_launch vg_log vg_metrics vg_sandbox vg_status PkgConfig::UV
       PkgConfig::MICROHTTPD PkgConfig::JANSSON PkgConfig::SODIUM PkgConfig::SECCOMP)
# Debian 12's ccache does not know #embed, and would return the page as it was before a change.
set_target_properties(vg_serve PROPERTIES C_COMPILER_LAUNCHER "")

# `vipgossip serve` executes this program, the only one that links libmicrohttpd.
vg_helper(serve SOURCES main.c LINK vg_serve)
