# SPDX-License-Identifier: MIT
vg_units(resident.c sandbox.c)
