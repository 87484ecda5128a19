# SPDX-License-Identifier: MIT
vg_units(transfer.c)
vg_units(ports.c LINK vg_checker INCLUDE daemon/checker)
vg_layers(process.c)
