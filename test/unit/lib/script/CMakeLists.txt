# SPDX-License-Identifier: MIT
vg_units(ping.c)
