# SPDX-License-Identifier: MIT
vg_units(commands.c LINK tool_support)
