#!/bin/bash
# SPDX-License-Identifier: MIT
# Sourced by scripts/demo and scripts/test: finds out what this machine allows, and keeps the
# caller's settings away from what they run.

if [[ $OSTYPE != linux* ]]; then
    echo "${0##*/}: vipgossip needs Linux. With Docker, run this in the top folder:" >&2
    echo "    docker run --rm -it --privileged -v .:/src debian:12 /src/scripts/${0##*/}" >&2
    exit 2
fi

# An ordinary user's PATH lacks bridge, nft and sysctl on Debian. The tests' own machines inherit
# PATH, and have vipgossip in /usr/local.
export PATH=$PATH:/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin

# reset_environment [PATTERN]: stops exporting all variables but the tests' own (VG_*), those that
# locate tools and libraries, and those whose names match PATTERN.
reset_environment() {
    local name
    local kept='VG_.*|HOME|PATH|CPATH|(PKG_CONFIG|CMAKE_PREFIX|LIBRARY|LD_LIBRARY)_PATH|CCACHE_.*'
    for name in $(compgen -e); do
        [[ $name =~ ^($kept${1:+|$1})$ ]] || export -n "${name?}"
    done
    export LC_ALL=C.UTF-8 PYTHONDONTWRITEBYTECODE=1 PYTHONNOUSERSITE=1
    umask 022
}

# try_namespaces [UNSHARE-OPTION]...: does what integration/lab needs for a host, and leaves nothing
# behind. Before iproute2 is installed, it tries the rest. vg-watch needs capability 11 to follow
# several namespaces, and a container lacks it unless it is privileged.
# shellcheck disable=SC2016 # the inner shell expands it
try_namespaces() {
    env LC_ALL=C unshare "$@" --net --mount sh -ec '
        mount -t tmpfs tmpfs /run
        [ -d /proc/sys/net/ipv6 ] || { echo "the kernel has no IPv6"; exit 1; }
        echo 0 >/proc/sys/net/ipv6/conf/default/disable_ipv6
        capabilities=$(sed -n "s/^CapEff:\s*/0x/p" /proc/self/status)
        [ $((capabilities >> 11 & 1)) -eq 1 ] || { echo "CAP_NET_BROADCAST is missing"; exit 1; }
        command -v ip >/dev/null || exit 0
        ip netns add host
        ip -n host link add br0 type bridge
        ip -n host link add eth0 type veth peer name eth1'
}

# find_namespaces [UNSHARE-OPTION]...: succeeds if network namespaces can be made, and sets the
# array `as_root` to the options of unshare that this takes. Otherwise it sets `obstacle`.
# shellcheck disable=SC2034 # the caller reads both
find_namespaces() {
    as_root=()
    local error=
    if [ "$EUID" -eq 0 ] && error=$(try_namespaces "$@" 2>&1); then
        return 0
    fi
    as_root=(--map-root-user)
    obstacle=$(try_namespaces "${as_root[@]}" "$@" 2>&1) && return 0
    obstacle=${error:-$obstacle}
    obstacle=${obstacle%%$'\n'*}
    return 1
}

# The host's own user namespace maps all IDs.
is_in_user_namespace() {
    [ -e /proc/self/uid_map ] && ! grep -qw 4294967295 /proc/self/uid_map
}

# privileges_remedy COMMAND: says how to run it with all privileges.
privileges_remedy() {
    [ -d /proc/sys/net/ipv6 ] || { echo "use a kernel with IPv6"; return; }
    echo "run 'sudo $1' on a Linux host, or start the container with --privileged"
}
