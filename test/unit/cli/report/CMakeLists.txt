# SPDX-License-Identifier: MIT
vg_units(report.c)
