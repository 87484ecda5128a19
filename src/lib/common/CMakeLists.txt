# SPDX-License-Identifier: MIT
vg_library(common SOURCES name.c span.c LINK PkgConfig::SODIUM)
