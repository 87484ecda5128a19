# SPDX-License-Identifier: MIT
vg_units(sandbox.c)
