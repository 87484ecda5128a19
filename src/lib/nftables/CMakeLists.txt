# SPDX-License-Identifier: MIT
vg_library(nftables SOURCES expression.c transaction.c LINK vg_host PkgConfig::NFTNL)
