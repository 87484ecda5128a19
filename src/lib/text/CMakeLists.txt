# SPDX-License-Identifier: MIT
vg_library(text SOURCES arguments.c atomic_file.c buffer.c secret.c textfile.c utf8.c)
