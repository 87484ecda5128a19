# SPDX-License-Identifier: MIT
vg_units(request.c)
