# SPDX-License-Identifier: MIT
vg_unit_helper(tool_support tool_support.c LINK vg_cli)
