#!/bin/sh
# SPDX-License-Identifier: MIT
# tshark.sh CAPTURE [OPTION]...: shows a capture, with the dissectors of proto/ in the working
# directory and none of the user's preferences. Debian 13's tshark silently ignores Lua scripts for
# root, so it runs as another user.
set -eu

HOME=$(mktemp -d)
export HOME LC_ALL=C.UTF-8
trap 'rm -rf "$HOME"' EXIT
cp "$(dirname "$0")"/../../proto/*.lua "$HOME"
cp "$1" "$HOME/capture"
shift
chmod -R a+rX "$HOME"
cd "$HOME"

as_nobody() {
    setpriv --reuid=65534 --regid=65534 --clear-groups "$@"
}

set -- tshark -n -r capture "$@"
if [ "$(id -u)" -ne 0 ]; then
    "$@"
elif as_nobody true 2>/dev/null; then
    as_nobody "$@"
else
    unshare --user "$@" # root is the only user of this user namespace
fi
