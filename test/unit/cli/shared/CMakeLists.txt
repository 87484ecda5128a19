# SPDX-License-Identifier: MIT
vg_units(convert.c duration.c table.c)
