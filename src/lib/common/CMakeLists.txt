# SPDX-License-Identifier: MIT
vg_library(common SOURCES cursor.c name.c span.c LINK PkgConfig::SODIUM)
