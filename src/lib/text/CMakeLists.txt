# SPDX-License-Identifier: MIT
vg_library(text SOURCES buffer.c secret.c textfile.c utf8.c)
