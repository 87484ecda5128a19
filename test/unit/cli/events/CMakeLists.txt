# SPDX-License-Identifier: MIT
vg_units(since.c stored.c)
