#!/bin/sh
# SPDX-License-Identifier: MIT
# Makes vipgossip usable on a host without installing anything. Unpacks the file package.KIND in the
# current directory, and writes the launcher ./vipgossip. Libraries that the host lacks are unpacked
# there too: those that a .deb depends on, or else the named packages.
#
# Usage: unpack_tool.sh deb|rpm|tarball|archive [PACKAGE...]
set -eu
umask 022
kind=$1
shift
here=$(pwd)

# The host's package lists may be empty or stale, so apt gets its own. It downloads as another user.
fetch_libraries() {
    chmod 755 .
    mkdir -p lists/partial cache/archives/partial libraries
    cat >apt.conf <<END
Dir::State::Lists "$here/lists";
Dir::Cache "$here/cache";
Acquire::Languages "none";
Debug::NoLocking "true";
#clear APT::Update;
END
    apt-get -q -c apt.conf update
    apt-get -q -c apt.conf -y --download-only --no-install-recommends --no-upgrade install -- "$@"
    # Another C library would not fit the host's dynamic loader.
    find cache/archives -name '*.deb' ! -name 'libc6_*' -exec dpkg-deb --extract {} libraries \;
}

mkdir tree
case $kind in
deb)
    dpkg-deb --extract package.deb tree
    set -- ./package.deb
    ;;
rpm) rpm --root "$here/tree" --install --nodeps --noscripts --noplugins --nosignature package.rpm ;;
*) tar -C tree --no-same-owner -xf "package.$kind" ;;
esac
tool=$(find "$here/tree" -path '*/bin/vipgossip')

if [ "$kind" = rpm ] || [ "$kind" = tarball ]; then
    # The program names its dynamic loader by the path that it has after an installation.
    bundled=${tool%/bin/vipgossip}/lib/vipgossip
    command="$(find "$bundled" -name 'ld-*') --library-path $bundled $tool"
elif "$tool" --version 2>/dev/null; then
    command=$tool
else
    fetch_libraries "$@"
    folders=$(find "$here/libraries" -name 'lib*.so.*' -printf '%h\n' | sort -u | paste -sd:)
    command="env LD_LIBRARY_PATH=$folders $tool"
fi
printf '#!/bin/sh\nexec %s "$@"\n' "$command" >vipgossip
chmod 755 vipgossip
