# SPDX-License-Identifier: MIT
# Packs the build root that scripts/release has filled; nothing is compiled here.
Name: vipgossip
Version: %{vg_version}
Release: 1
Summary: Virtual IP address failover for small clusters
License: MIT, and the licences in THIRD-PARTY-LICENSES.txt
# The libraries are private: the package neither needs nor offers any.
AutoReqProv: no
Provides: %{vg_bundled}
# No dependency names the kernel: rpm would judge the installed kernels, not the running one, and
# distributions name their packages differently. The scriptlet warns instead.

%description
vipgossip keeps a virtual IP address on a live node of a small cluster. It
replaces keepalived. This package bundles its own libraries, so it does not
depend on those of the distribution.

It needs Linux 5.4 or later, for pidfds. RHEL 8 has Linux 4.18.

%files -f %{vg_files}
%defattr(-,root,root,-)

%post
if [ "$1" -eq 1 ]; then
    /usr/libexec/vipgossip/setup install
else
    /usr/libexec/vipgossip/setup upgrade
fi

%preun
if [ "$1" -eq 0 ]; then
    /usr/libexec/vipgossip/setup remove
fi

%postun
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
fi
