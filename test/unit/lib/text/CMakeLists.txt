# SPDX-License-Identifier: MIT
vg_units(text.c LINK PkgConfig::SODIUM)
