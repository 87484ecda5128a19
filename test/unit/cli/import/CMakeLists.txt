# SPDX-License-Identifier: MIT
vg_units(import.c)
