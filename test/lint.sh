#!/bin/sh
# SPDX-License-Identifier: MIT
# lint.sh CHECK BUILD [--all]: one static check over the tree, for ctest. CHECK is format,
# clang-tidy, shellcheck, flake8 or mypy; BUILD holds compile_commands.json of a build with clang.
# clang-tidy is slow, so it reads only the files that have changed since the previous release, and
# have not passed on this machine since. With --all it reads every file, at the analyzer's full
# depth.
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

# need TOOL VERSION: VERSION begins the one that CI installs on Debian 12.
need() {
    tool=$1
    version_in_ci=$2
    command -v "$tool" >/dev/null || skip "$tool is not installed"
}

# Versions disagree, so only the findings of CI's version count.
report_findings() {
    version=$("$tool" --version | grep -oE '[0-9]+(\.[0-9]+)+' | head -n 1)
    case $version. in "$version_in_ci".*) exit 1 ;; esac
    skip "$tool $version has findings, but only those of version $version_in_ci count;" \
        "'test/lint.sh $check ${build#"$PWD"/}' shows them"
}

# Sets `cache` to the list of the contents that have passed this check with these options.
find_cache() {
    directory=${VG_ROOTS:-/var/cache/vipgossip-test}
    options=$({ "$tool" --version; cat .clang-tidy test/.clang-tidy test/lint.sh; } | cksum)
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

case $check in
format)
    need clang-format-22 22
    find src test -name '*.[ch]' -print0 | xargs -0 "$tool" --dry-run -Werror
    ;;
clang-tidy)
    need clang-tidy-22 22
    find_changes
    checked_c | analyze "$tool" -p "$build" --quiet --warnings-as-errors='*' \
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
