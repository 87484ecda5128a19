# SPDX-License-Identifier: MIT
"""Builds releases in a Debian 12 of their own, so that this machine needs no cross compiler."""
import pathlib
import shutil
import subprocess

from lab import chroot, earlier, roots

# The releases from which users upgrade.
EARLIER = (earlier.commit()[:7], earlier.OLDEST[:7])
# Their libraries that this tree may not need any more, with their packages.
EARLIER_LIBRARIES = {"libmsgpackc.so.2": "libmsgpackc2", "libnl-3.so.200": "libnl-3-200",
                     "libnl-route-3.so.200": "libnl-route-3-200"}
BUILD_SECONDS = 3600


def libraries() -> list[str]:
    """Lists the packages that the .deb of this tree or of EARLIER depends on."""
    return sorted({*roots.group("run"), *EARLIER_LIBRARIES.values()})


def builder() -> chroot.Chroot:
    """Returns a Debian 12 with the cross compilers. test_arm.py builds in it too."""
    return chroot.Chroot(roots.release(roots.SUITE, "--arch", "arm64", "--arch", "armhf",
                                       "release", "cross"))


def build(folder: pathlib.Path, source: str, umask: str) -> None:
    """Runs scripts/release in a copy of the tree that has the path `source` and new file times."""
    root = builder()
    try:
        chroot.copy_tree(root.root / source.lstrip("/"))
        root.share(folder)
        when = earlier.git("log", "-1", "--format=%ct", text=True).stdout.strip() or "1"
        root.call("sh", "-ec", f"find {source} -exec touch {{}} +; umask {umask}; "
                  f"SOURCE_DATE_EPOCH={when} {source}/scripts/release {folder}",
                  seconds=BUILD_SECONDS)
    finally:
        root.close()


def earlier_package(which: str, architecture: str) -> pathlib.Path:
    """Returns the .deb of one of EARLIER, which is built once and kept."""
    package = roots.CACHE / f"vipgossip_{which}_{architecture}.deb"
    if package.exists():
        return package
    archive = earlier.git("archive", "--prefix=src/", which)
    archive.check_returncode()
    root = builder()
    try:
        subprocess.run(["tar", "-C", root.root, "-x"], input=archive.stdout, check=True)
        # The script of the oldest would take a library of another processor for this machine's.
        root.call("/root/install-deps", "package")
        made = root.call("/src/scripts/package", "--arch", architecture, "/out").split()[-1]
        pathlib.Path(shutil.copy(root.root / made.lstrip("/"),
                                 package.with_suffix(".draft"))).rename(package)
    finally:
        root.close()
    return package
