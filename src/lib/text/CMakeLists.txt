# SPDX-License-Identifier: MIT
vg_library(text SOURCES arguments.c buffer.c secret.c textfile.c utf8.c)
