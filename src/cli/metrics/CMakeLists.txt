# SPDX-License-Identifier: MIT
vg_library(metrics SOURCES metrics.c LINK vg_shared vg_status)
