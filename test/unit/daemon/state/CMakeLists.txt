# SPDX-License-Identifier: MIT
vg_units(files_drained.c files_events.c)
