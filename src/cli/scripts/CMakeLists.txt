# SPDX-License-Identifier: MIT
vg_library(scripts SOURCES executed.c ownership.c scripts.c LINK vg_conf vg_script vg_shared)
