# SPDX-License-Identifier: MIT
vg_library(log SOURCES journal.c log.c LINK vg_text)
