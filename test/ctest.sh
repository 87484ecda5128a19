#!/bin/sh
# SPDX-License-Identifier: MIT
# ctest.sh BUILD JUNIT [CTEST-ARGUMENT...]: runs the tests of one build, and writes JUNIT for
# tally.py. Quiet unless a test fails.
set -u

build=$1
junit=$2
shift 2
log=$(mktemp)
trap 'rm -f "$log"' EXIT
# Some tests only wait, hence one more job than processors. The tally finds skipped cases in the
# output of a test that passes, which ctest would cut after 1 KiB. The time limit only ends a test
# that hangs, so it is far beyond what the slowest needs on a busy machine.
ctest --test-dir "$build" --output-on-failure --no-label-summary --no-tests=error \
    -j "$(($(nproc) + 1))" --timeout 1800 "$@" \
    --test-output-size-passed 10000000 --test-output-size-failed 10000000 \
    --output-junit "$junit" >"$log" 2>&1
code=$?
[ "$code" -eq 0 ] || cat "$log"
exit "$code"
