# SPDX-License-Identifier: MIT
vg_library(common SOURCES cursor.c name.c number.c span.c LINK PkgConfig::SODIUM)
