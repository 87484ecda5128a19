#!/bin/sh
# SPDX-License-Identifier: MIT
# The modules of a library, which are its files, form layers: each calls only those below it in the
# map on top of the highest one. Usage: layers.sh libvg_core.a core.c
set -eu

modules=$(awk '/^ \* The modules of / { map = 1 }
               /^ \*\// { exit } map && /^ \*   / { print $2 }' "$2")
nm -A -P "$1" | sed 's/.*\[\(.*\)\.c\.o\]: /\1 /' | awk -v modules="$modules" \
    -v map="${2##*/}" '
    BEGIN { count = split(modules, module); for (i = 1; i <= count; i++) layer[module[i]] = i }
    { there[$1] }
    !($1 in layer) { print map " does not list the module " $1; layer[$1] = 0; bad = 1 }
    $3 == "T" { home[$2] = $1 }
    $3 == "U" { uses[$1 " " $2] }
    END {
        for (name in layer) {
            if (!(name in there)) { print map " lists " name ", which is not there"; bad = 1 }
        }
        for (use in uses) {
            split(use, of)
            if (of[2] in home && layer[home[of[2]]] < layer[of[1]]) {
                print of[1] ".c calls " of[2] "() above it, in " home[of[2]] ".c"
                bad = 1
            }
        }
        exit bad
    }'
