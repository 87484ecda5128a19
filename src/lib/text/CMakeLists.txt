# SPDX-License-Identifier: MIT
vg_library(text SOURCES secret.c utf8.c)
