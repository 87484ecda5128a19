# SPDX-License-Identifier: MIT
vg_units(convert.c duration.c marks.c table.c)
