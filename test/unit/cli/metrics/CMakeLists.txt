# SPDX-License-Identifier: MIT
vg_units(metrics.c)
