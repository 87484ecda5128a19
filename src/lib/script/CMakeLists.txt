# SPDX-License-Identifier: MIT
vg_library(script SOURCES script.c LINK vg_conf)
