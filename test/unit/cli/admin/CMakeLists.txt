# SPDX-License-Identifier: MIT
vg_units(keygen.c LINK tool_support)
