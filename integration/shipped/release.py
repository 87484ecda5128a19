# SPDX-License-Identifier: MIT
"""Builds releases in a Debian 12 of their own, so that this machine needs no cross compiler."""
import hashlib
import os
import pathlib
import shutil
import subprocess

from lab import chroot, earlier, paths, registry, roots

BUILD_SECONDS = 3600
MACHINES = {"amd64": "x86_64", "arm64": "aarch64", "armhf": "armv7hl"}
SOURCES = ("CMakeLists.txt", "LICENSE", "*.md", "*.example", "docs/**/*", "proto/**/*",
           "scripts/**/*", "src/**/*", "test/lib/*", "test/sim/*")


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
                  f"SOURCE_DATE_EPOCH={when} {source}/scripts/release --image {registry.IMAGE} "
                  f"{folder}", seconds=BUILD_SECONDS)
    finally:
        root.close()


def folder(anew: bool = False) -> pathlib.Path:
    """Returns the release that VG_RELEASE names, or else one of this tree. Three long parts need
    it, so the cache keeps the latest."""
    if os.environ.get("VG_RELEASE"):
        return pathlib.Path(os.environ["VG_RELEASE"]).resolve()
    digest = hashlib.sha256()
    for path in sorted(path for pattern in SOURCES for path in paths.ROOT.glob(pattern)):
        if path.is_file() and "__pycache__" not in path.parts:
            digest.update(bytes(path.relative_to(paths.ROOT)) + b"\0" + path.read_bytes())
    made = roots.CACHE / f"release-{digest.hexdigest()[:12]}"
    if anew or not made.is_dir():
        for old in roots.CACHE.glob("release-*"):
            shutil.rmtree(old)
        draft = made.with_suffix(".draft")
        draft.mkdir(parents=True)
        build(draft, "/src", "022")
        draft.rename(made)
    return made


def earlier_package(architecture: str) -> pathlib.Path:
    """Returns the .deb of the previous release, which is built once and kept."""
    which = earlier.commit()[:7]
    package = roots.CACHE / f"vipgossip_{which}_{architecture}.deb"
    if package.exists():
        return package
    archive = earlier.git("archive", "--prefix=src/", which)
    archive.check_returncode()
    root = builder()
    try:
        subprocess.run(["tar", "-C", root.root, "-x"], input=archive.stdout, check=True)
        made = root.call("/src/scripts/package", "--arch", architecture, "/out").split()[-1]
        pathlib.Path(shutil.copy(root.root / made.lstrip("/"),
                                 package.with_suffix(".draft"))).rename(package)
    finally:
        root.close()
    return package
