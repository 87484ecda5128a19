# SPDX-License-Identifier: MIT
vg_units(name.c number.c)
vg_units(cursor.c LINK wire_fixture)
