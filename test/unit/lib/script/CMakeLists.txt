# SPDX-License-Identifier: MIT
vg_units(executed.c ping.c)
