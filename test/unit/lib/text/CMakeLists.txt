# SPDX-License-Identifier: MIT
vg_units(text.c LINK PkgConfig::SODIUM)
vg_units(arguments.c atomic_file.c buffer.c textfile.c)
