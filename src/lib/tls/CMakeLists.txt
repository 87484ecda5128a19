# SPDX-License-Identifier: MIT
vg_library(tls SOURCES refusal.c trust.c LINK vg_common PkgConfig::CURL)
