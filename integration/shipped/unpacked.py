# SPDX-License-Identifier: MIT
"""Root directories of Debian packages that are unpacked but not configured. Unlike debootstrap,
this runs no program of the root, so it takes seconds for any processor."""
import hashlib
import pathlib
import shutil
import tempfile

from lab import netns, roots

SECONDS = 1500


def download(architecture: str, packages: list[str], work: pathlib.Path) -> list[pathlib.Path]:
    """Fetches the packages and what they depend on, with lists apart from this machine's."""
    for name in ("lists/partial", "archives/partial"):
        (work / name).mkdir(parents=True)
    (work / "sources.list").write_text(f"deb http://deb.debian.org/debian {roots.SUITE} main\n")
    (work / "status").touch()
    options = {"APT::Architecture": architecture, "APT::Architectures": architecture,
               "APT::Sandbox::User": "root", "APT::Install-Recommends": "false",
               "Dir::Etc::SourceList": work / "sources.list", "Dir::Etc::SourceParts": "-",
               "Dir::State": work, "Dir::State::status": work / "status", "Dir::Cache": work,
               "Debug::NoLocking": "true"}
    apt = ["apt-get", "-qq", *(f"-o{name}={value}" for name, value in options.items())]
    netns.run(*apt, "update", timeout=SECONDS)
    netns.run(*apt, "install", "--download-only", *packages, timeout=SECONDS)
    return sorted((work / "archives").glob("*.deb"))


def unpack(debs: list[pathlib.Path], target: pathlib.Path) -> None:
    """Also tells the dpkg of the root that the packages are installed."""
    database = target / "var/lib/dpkg"
    (database / "info").mkdir(parents=True)
    (database / "info/format").write_text("1\n")
    for name in ("bin", "sbin", "lib"):
        (target / "usr" / name).mkdir(parents=True)
        (target / name).symlink_to(f"usr/{name}")
    with open(database / "status", "w", encoding="utf-8") as status:
        for deb in debs:
            netns.run("bash", "-c", 'set -o pipefail; dpkg-deb --fsys-tarfile "$0" | '
                      'tar -x --keep-directory-symlink -C "$1"', str(deb), str(target),
                      timeout=SECONDS)
            control = netns.run("dpkg-deb", "--field", str(deb))
            status.write(f"{control}Status: install ok installed\n\n")
            name = control.split()[1]
            if "\nMulti-Arch: same\n" in control:
                name += ":" + deb.stem.rpartition("_")[2]
            (database / "info" / f"{name}.list").write_text("/.\n")


def root(architecture: str, packages: list[str]) -> pathlib.Path:
    """Returns the directory, which is made once and kept."""
    digest = hashlib.sha256(" ".join(sorted(packages)).encode()).hexdigest()[:12]
    target = roots.CACHE / f"unpacked-{architecture}-{digest}"
    if not target.is_dir():
        draft = target.with_suffix(".draft")
        shutil.rmtree(draft, ignore_errors=True)
        with tempfile.TemporaryDirectory() as work:
            unpack(download(architecture, packages, pathlib.Path(work)), draft)
        draft.rename(target)
    return target
