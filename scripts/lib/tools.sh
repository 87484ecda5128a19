#!/bin/sh
# SPDX-License-Identifier: MIT
# Sourced by the scripts that build: finds the tools that scripts/install-tools has unpacked.
export PATH="/opt/vipgossip-tools/bin:$PATH"
