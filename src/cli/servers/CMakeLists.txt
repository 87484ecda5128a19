# SPDX-License-Identifier: MIT
vg_library(servers
  SOURCES dnsmasq.c dnsmasq_options.c ntpd.c running.c
  LINK vg_conf vg_host)
