# SPDX-License-Identifier: MIT
vg_library(log SOURCES log.c LINK vg_common vg_text)
