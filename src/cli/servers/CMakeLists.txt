# SPDX-License-Identifier: MIT
vg_library(servers
  SOURCES running.c
  LINK vg_conf vg_host)
