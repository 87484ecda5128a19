# SPDX-License-Identifier: MIT
vg_units(log.c)
