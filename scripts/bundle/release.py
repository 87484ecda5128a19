# SPDX-License-Identifier: MIT
"""Builds the release of this tree into one folder: for each processor a .deb, an .rpm, a tarball
with an installer and a container image; the Ansible collection; checksums, and the licences and
source code of what they bundle. Runs on Debian 12 for amd64, and needs root only to install missing
packages. With the same Debian packages and compiler, two builds of one commit are identical.
docs/INSTALL.md describes the files."""
import argparse
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time

from bundle import collection, compose, debian, files, image, portable, sources

ROOT = pathlib.Path(__file__).resolve().parents[2]
COMPANIONS = ("README.md", "docs/INSTALL.md", "LICENSE")
IMAGE_NAME = re.compile(r"[a-z0-9][a-z0-9.-]*(:[0-9]+)?(/[a-z0-9]+(([._]|__|-+)[a-z0-9]+)*)+")
STARTED = time.monotonic()


def say(text: str) -> None:
    print(f"release: {time.monotonic() - STARTED:4.0f} s  {text}", file=sys.stderr, flush=True)


def install_tools(architectures: list[str]) -> None:
    script = ROOT / "scripts/install-deps"
    subprocess.run([script, "release"], stdout=sys.stderr, check=True)
    for name in architectures:
        if name != debian.native():
            subprocess.run([script, "--arch", name, "package"], stdout=sys.stderr, check=True)


def read_version() -> str:
    """Returns the version that scripts/package gives the .deb."""
    project = (ROOT / "CMakeLists.txt").read_text("utf-8").partition("project(vipgossip VERSION")[2]
    return os.environ.get("PACKAGE_VERSION") or project.split()[0]


def build(architecture: str, folder: pathlib.Path, work: pathlib.Path,
          published: str | None) -> set[debian.Package]:
    """Compiles once, and makes the other artifacts of the .deb. Returns what they bundle."""
    say(f"{architecture}: .deb")
    deb = debian.output(ROOT / "scripts/package", "--arch", architecture, folder).splitlines()[-1]
    version = read_version()
    tree = work / "tree"
    debian.output("dpkg-deb", "--extract", deb, tree)
    system = debian.System(architecture, work / "downloads")
    say(f"{architecture}: tarball")
    bundled = portable.write_tarball(tree, system, version, folder)
    say(f"{architecture}: .rpm")
    bundled |= portable.write_rpm(tree, system, version, folder)
    say(f"{architecture}: image")
    bundled |= image.write(tree, system, version, folder, published)
    return bundled


def write_checksums(folder: pathlib.Path) -> None:
    lines = [f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n"
             for path in sorted(folder.iterdir())]
    (folder / "SHA256SUMS").write_text("".join(lines))


def commit_time() -> str:
    """Returns the time of the last commit or, in a tree without git, that of CHANGELOG.md."""
    try:
        return debian.output("git", "-c", f"safe.directory={ROOT}", "-C", ROOT, "log", "-1",
                             "--format=%ct").strip()
    except (OSError, subprocess.CalledProcessError):
        return str(int((ROOT / "CHANGELOG.md").stat().st_mtime))


def release(architectures: list[str], target: pathlib.Path, repository: str | None) -> None:
    published = f"{repository}:{read_version()}" if repository else None
    os.umask(0o022)
    os.environ.setdefault("SOURCE_DATE_EPOCH", commit_time())
    say("build tools")
    install_tools(architectures)
    # The target is filled last, so that a failed build leaves no partial release.
    with tempfile.TemporaryDirectory(prefix="vipgossip-release-") as name:
        work = pathlib.Path(name)
        folder = work / "release"
        folder.mkdir()
        bundled: set[debian.Package] = set()
        for architecture in architectures:
            (work / architecture).mkdir()
            bundled |= build(architecture, folder, work / architecture, published)
        compose.write(folder, published)
        collection.write(folder)
        for companion in COMPANIONS:
            files.copy(ROOT / companion, folder / pathlib.Path(companion).name)
        (folder / debian.LICENCES).write_text(debian.licences(bundled), encoding="utf-8")
        say("source code of the bundled packages")
        if warning := sources.write(bundled, folder):
            say(f"warning: {warning}")
        write_checksums(folder)
        shutil.copytree(folder, target, dirs_exist_ok=True)
    say("done")


def main() -> None:
    parser = argparse.ArgumentParser(prog="release", description=__doc__)
    parser.add_argument("--arch", action="append", choices=debian.PROCESSORS,
                        help="only this processor; may be repeated [all]")
    parser.add_argument("--image", metavar="REGISTRY/NAME",
                        help="where scripts/push-image will push the image; stack.yml and "
                             "compose.yml then name it [the image has to be loaded]")
    parser.add_argument("folder", nargs="?", type=pathlib.Path, default=ROOT / "build-release",
                        help="new or empty [build-release]")
    arguments = parser.parse_args()
    folder = arguments.folder
    if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
        parser.error(f"{folder} is not an empty folder: remove it, or name another one")
    if arguments.image is not None and not IMAGE_NAME.fullmatch(arguments.image):
        parser.error(f"--image {arguments.image}: expected REGISTRY/NAME in lower case, without a "
                     "tag; the version becomes the tag")
    try:
        release(list(dict.fromkeys(arguments.arch or debian.PROCESSORS)), folder, arguments.image)
    except (debian.Error, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"release: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
    print(folder)


if __name__ == "__main__":
    main()
