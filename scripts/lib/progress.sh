#!/bin/bash
# SPDX-License-Identifier: MIT
# Sourced by the scripts that build.

# show_progress LABEL: reads the output of make or Ninja, and prints one line to standard error for
# each tenth of the build.
show_progress() {
    local line shown=-1
    while IFS= read -r line; do
        [[ $line =~ ^\[\ *([0-9]+)%\]\ (Building|Linking) ]] || continue
        if ((BASH_REMATCH[1] / 10 > shown)); then
            shown=$((BASH_REMATCH[1] / 10))
            echo "$1: $((shown * 10)) %" >&2
        fi
    done
}
