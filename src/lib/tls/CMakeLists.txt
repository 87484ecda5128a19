# SPDX-License-Identifier: MIT
vg_library(tls SOURCES trust.c LINK vg_common PkgConfig::CURL)
