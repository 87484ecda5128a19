#!/bin/sh
# SPDX-License-Identifier: MIT
# lint.sh CHECK BUILD [--all]: one static check over the tree, for ctest. CHECK is format,
# cppcheck, clang-tidy, shellcheck, flake8 or mypy; BUILD holds compile_commands.json of a build
# with clang. cppcheck and clang-tidy are slow, so they read only the files that have changed since
# the previous release, and have not passed on this machine since. With --all they read every file,
# at the analyzer's full depth.
# Exit 77 (ctest: skipped) where the tool is not installed, where git cannot tell what has changed,
# or where a tool of another version than CI's has findings.
set -eu

check=$1
build=$2
all=${3:-}
# How far the analyzer follows the paths through a function.
nodes=30000
[ -z "$all" ] || nodes=225000
cd "$(dirname "$0")/.."

skip() {
    echo "$*"
    exit 77
}

# need TOOL VERSION: VERSION begins that of Debian 12, on which CI runs.
need() {
    tool=$1
    version_in_ci=$2
    command -v "$tool" >/dev/null || skip "$tool is not installed"
}

# Versions disagree, above all on the layout, so only the findings of CI's version count.
report_findings() {
    version=$("$tool" --version | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1)
    case $version. in "$version_in_ci".*) exit 1 ;; esac
    skip "$tool $version has findings, but only those of version $version_in_ci count;" \
        "'test/lint.sh $check ${build#"$PWD"/}' shows them"
}

# Sets `cache` to the list of the contents that have passed this check with these options.
find_cache() {
    directory=${VG_ROOTS:-/var/cache/vipgossip-test}
    options=$({ "$tool" --version; cat .clang-tidy test/lint.sh; } | cksum)
    cache=$directory/analyzed-$check-${options%% *}
    { mkdir -p "$directory" && touch "$cache"; } 2>/dev/null || cache=/dev/null
}

# Sets `changed` to the files that need analysis, or to "all".
find_changes() {
    find_cache
    changed=all
    [ -z "$all" ] || return 0
    changed=$(PYTHONPATH="test" /usr/bin/python3 -B -m runner unanalyzed "$cache") && return 0
    [ $? -ne 77 ] || skip "the git history is missing, which tells what needs analysis"
    changed=all
}

# Lists the Python files that test/python-exempt.txt does not. Needs no git history.
checked_python() {
    set -- integration proto scripts src test .ci
    {
        find "$@" -name '*.py'
        find "$@" -type f -perm -u+x -exec awk '/^#!.*python/ { print FILENAME } { nextfile }' {} +
    } | sort -u | grep -vxFf test/python-exempt.txt
}

# Lists the C files to analyze, except those in test/c-exempt.txt. A changed header is analyzed with
# the files of its name, or else with the first few that include it.
checked_c() {
    if [ "$changed" != all ]; then
        wanted=$(for file in $changed; do
            name=${file##*/}
            case $name in
            *.c) echo "$file" ;;
            *.h) find "${file%%/*}" -name "${name%.h}.c" | grep . ||
                grep -rlE "^#include \"(.*/)?$name\"" --include='*.c' src test | sort | head -n 3 ;;
            esac
        done)
    else
        wanted=.c
    fi
    [ -z "$wanted" ] ||
        find src test -name '*.c' | sort | grep -F "$wanted" | grep -vxFf test/c-exempt.txt
}

# analyze COMMAND...: runs it on each file named on standard input, and notes those that pass. The
# largest go first, or one processor would wait for another at the end.
analyze() {
    # shellcheck disable=SC2016 # the inner shell expands these
    xargs -r ls -S | xargs -r -P "$(nproc)" -I FILE sh -c '
        content=$(git hash-object "$0" 2>/dev/null) cache=$1
        shift
        "$@" "$0" && echo "$content" >>"$cache"' FILE "$cache" "$@"
}

# A changed header has passed once all files have.
note_headers() {
    echo "$changed" | grep '\.h$' | xargs -r git hash-object >>"$cache"
}

# Prints "LIBRARY FILE" for each file on standard input. A unit test belongs to the library that it
# tests, and any other test to the core.
with_library() {
    sed -E -e 's,^(src|test/unit)/((cli|daemon|lib)/[^/]+)/.*,src/\2 &,' -e t -e 's,^,src/core ,'
}

# Checks the files named on standard input. Libraries have private headers of the same name, such
# as state.h, so each file sees only those of its own.
run_cppcheck() {
    files=$(with_library)
    for include in src/core/include src/*/*/include; do
        set -- "$@" -I "$include"
    done
    failed=0
    for library in $(echo "$files" | cut -d ' ' -f 1 | sort -u); do
        echo "$files" | sed -n "s,^$library ,,p" |
            analyze cppcheck --quiet --std=c11 --error-exitcode=1 --inline-suppr --max-configs=4 \
                --enable=warning,performance,portability --suppress=missingIncludeSystem \
                -I "$library" "$@" || failed=1
    done
    return "$failed"
}

case $check in
format)
    need clang-format 14
    find src test -name '*.[ch]' -print0 | xargs -0 clang-format --dry-run -Werror
    ;;
cppcheck)
    need cppcheck 2.10
    find_changes
    checked_c | run_cppcheck && note_headers
    ;;
clang-tidy)
    need clang-tidy 14
    find_changes
    checked_c | analyze clang-tidy -p "$build" --quiet --warnings-as-errors='*' \
        --extra-arg=-Xclang --extra-arg=-analyzer-config \
        --extra-arg=-Xclang "--extra-arg=max-nodes=$nodes" && note_headers
    ;;
shellcheck)
    need shellcheck 0.9
    grep -lrIE '^#!/(bin/(ba)?sh|usr/bin/env (ba)?sh)' scripts test .ci | xargs shellcheck
    ;;
flake8)
    need flake8 5
    checked_python | xargs -r flake8
    ;;
mypy)
    need mypy 1.0
    checked_python | grep -vE '^test/|^integration/([^/]*/)?(test_[^/]*|conftest)\.py$' |
        xargs -r mypy --cache-dir "$build/mypy-cache"
    ;;
*)
    echo "lint.sh: unknown check $check"
    exit 2
    ;;
esac || report_findings
