#!/bin/sh
# SPDX-License-Identifier: MIT
# lint.sh PAGE: mandoc's findings, except that the host lacks a page of another project.
set -u

findings=$(mandoc -Tlint -Wall "$1")
[ $? -le 4 ] || exit 1 # a higher code means that mandoc itself failed
! printf '%s' "$findings" | sed '/referenced manual not found/{/Xr vipgossip/!d;}' | grep .
