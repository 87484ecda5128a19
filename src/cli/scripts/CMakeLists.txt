# SPDX-License-Identifier: MIT
vg_library(scripts SOURCES protection.c relay.c scripts.c LINK vg_conf vg_script vg_shared)
