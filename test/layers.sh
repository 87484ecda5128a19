#!/bin/sh
# SPDX-License-Identifier: MIT
# Checks a library against the map of its modules, which is the first comment of one of its sources:
#
#    * The modules of the core, by part. ...
#    *
#    * FOLDER/: what this part does
#    *   MODULE   what this file does
#
# The map must list each module once, under its folder; "./" is the folder of that source, and needs
# no heading. A module may call only those below it. A line "ONE/ and OTHER/ never call each
# other." forbids the calls between two folders, and "The modules of ONE/ never call each other."
# those within one. With --own-headers, each function must also be declared in the header that has
# the name of its module, or else in SHARED.h. The entry point of a subcommand is declared in
# subcommands.h.
#
# Usage: layers.sh libvg_core.a src/core/core.c [--own-headers [SHARED]]
set -eu

archive=$1
map=$2
option=${3:-}
shared=${4:-}
top=$(dirname "$map")
subcommands=$(dirname "$0")/../src/cli/shared/include/shared/subcommands.h

# Each of these prints one fact per line, for the program at the end.
listed() {
    awk 'BEGIN { folder = "./" }
         /^ \* The modules of / { in_map = 1 }
         /^ \*\// { exit }
         in_map && /^ \* [^ ]*\/:/ { folder = $2; sub(/:$/, "", folder) }
         in_map && /^ \* [^ ]* and [^ ]* never call each other/ { print "apart", $2, $4 }
         in_map && /^ \* The modules of [^ ]* never call each other/ { print "apart", $5, $5 }
         in_map && /^ \*   [^ ]/ { print "listed", $2, folder }' "$map"
}

symbols() {
    nm -A -P "$archive" | sed 's/.*\[\(.*\)\.c\.o\]: /symbol \1 /'
}

declared() {
    find "$top" "$subcommands" -name '*.h' -exec grep -HoE '[a-z0-9_]+\(' {} + |
        sed 's|.*/\(.*\)\.h:\(.*\)(|declared \1 \2|'
}

sources() {
    (cd "$top" && find . -name '*.c') | sed 's|\(.*/\)\(.*\)\.c|source \2 \1|; s| \./\(.\)| \1|'
}

{ listed; symbols; declared; sources; } | awk -v map="${map##*/}" -v option="$option" \
    -v shared="$shared" '
    function fail(text) { print text; failed = 1 }

    $1 == "listed" && ($2 in layer) { fail(map " lists two modules named " $2) }
    $1 == "listed" { layer[$2] = NR; folder[$2] = $3 }
    $1 == "apart" { apart[$2, $3]; apart[$3, $2] }
    $1 == "symbol" { built[$2] }
    $1 == "symbol" && $4 == "T" { home[$3] = $2 }
    $1 == "symbol" && $4 == "U" { uses[$2, $3] }
    $1 == "declared" { declares[$2, $3] }
    $1 == "source" && ($2 in built) && ($2 in layer) && folder[$2] != $3 {
        fail(map " lists " $2 " under " folder[$2] ", but it is in " $3)
    }
    END {
        for (module in built)
            if (!(module in layer))
                fail(map " does not list the module " module)
        for (module in layer)
            if (!(module in built))
                fail(map " lists " module ", which is not there")
        for (use in uses) {
            split(use, pair, SUBSEP)
            caller = pair[1]
            name = pair[2]
            if (!(name in home))
                continue
            if (layer[home[name]] < layer[caller])
                fail(caller ".c calls " name "() above it, in " home[name] ".c")
            else if ((folder[caller], folder[home[name]]) in apart)
                fail(caller ".c calls " name "() in " folder[home[name]] ", which it must not")
        }
        for (name in home)
            if (option == "--own-headers" && !((home[name], name) in declares) &&
                !((shared, name) in declares) && !(("subcommands", name) in declares))
                fail(name "() is not declared in " home[name] ".h")
        exit failed
    }'
