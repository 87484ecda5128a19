# SPDX-License-Identifier: MIT
vg_library(common SOURCES name.c LINK PkgConfig::SODIUM)
