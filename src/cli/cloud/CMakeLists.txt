# SPDX-License-Identifier: MIT
# The hook for clouds. It is C because the libraries are there wherever vipgossipd is, and an
# interpreter or a provider's command-line tool is not.
vg_helper(cloud
  SOURCES aws.c digitalocean.c hetzner.c http.c main.c move.c rest.c
  LINK vg_ipc vg_tls vg_shared PkgConfig::CURL PkgConfig::JANSSON)
