# SPDX-License-Identifier: MIT
vg_units(preserve/transfer.c)
vg_units(pools/ports.c LINK vg_checker INCLUDE daemon/checker)
vg_layers(connections.c --own-headers)
