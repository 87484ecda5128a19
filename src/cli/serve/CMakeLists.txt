# SPDX-License-Identifier: MIT
vg_library(serve
  SOURCES answer.c listen.c page.c request.c server.c upstream.c
  LINK vg_conf vg_ipc vg_launch vg_log vg_metrics vg_sandbox vg_status PkgConfig::UV
       PkgConfig::MICROHTTPD PkgConfig::JANSSON PkgConfig::SODIUM PkgConfig::SECCOMP)

# `vipgossip serve` executes this program, the only one that links libmicrohttpd.
vg_helper(serve SOURCES main.c LINK vg_serve)
