# SPDX-License-Identifier: MIT
vg_units(rotate.c LINK tool_support)
