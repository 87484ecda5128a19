# SPDX-License-Identifier: MIT
vg_units(reader.c)
