# SPDX-License-Identifier: MIT
vg_library(script SOURCES executed.c ping.c script.c LINK vg_conf vg_text)
