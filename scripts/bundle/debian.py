# SPDX-License-Identifier: MIT
"""Finds Debian's libraries and programs for a processor, and the packages that they come from."""
import dataclasses
import os
import pathlib
import re
import subprocess
from collections.abc import Iterable

from bundle import files

LICENCES = "THIRD-PARTY-LICENSES.txt"
SOURCES = "THIRD-PARTY-SOURCES.tar"
PREFACE = f"""The tarballs, the .rpm files and the container images of vipgossip contain unmodified
files of the Debian packages below. The .deb files contain none of them.

Their complete source code, with Debian's patches and build scripts, is in the file
{SOURCES} of the same release of vipgossip. `dpkg-source -x SOURCE_VERSION.dsc` unpacks
a package. If you pass these programs on, pass that file on with them.
"""
COMMON_LICENCES = pathlib.Path("/usr/share/common-licenses")
# The fields that vulnerability scanners read. Built-Using names what is linked in statically.
FIELDS = ("Package: ${Package}\nStatus: install ok installed\nArchitecture: ${Architecture}\n"
          "Source: ${source:Package} (${source:Version})\nVersion: ${Version}\n"
          "Built-Using: ${Built-Using}\n")


@dataclasses.dataclass(frozen=True)
class Processor:
    triplet: str
    rpm: str
    machines: str  # a shell pattern for `uname -m`
    platform: dict[str, str]  # of an image


PROCESSORS = {
    "amd64": Processor("x86_64-linux-gnu", "x86_64", "x86_64", {"architecture": "amd64"}),
    "arm64": Processor("aarch64-linux-gnu", "aarch64", "aarch64", {"architecture": "arm64"}),
    "armhf": Processor("arm-linux-gnueabihf", "armv7hl", "armv[78]* | aarch64",
                       {"architecture": "arm", "variant": "v7"}),
}


class Error(Exception):
    """An artifact cannot be built; the message says why."""


@dataclasses.dataclass(frozen=True, order=True)
class Package:
    name: str
    control: str  # FIELDS
    copyright: str

    def sources(self) -> list[tuple[str, str]]:
        """Returns the name and version of its source package, then of those that are linked in."""
        fields = " ".join(re.findall(r"^(?:Source|Built-Using): (.*)$", self.control, re.M))
        return re.findall(r"(\S+) \((?:= )?([^)]+)\)", fields)


def sources(packages: Iterable[Package]) -> list[tuple[str, str]]:
    return sorted({source for package in packages for source in package.sources()})


def output(*command: str | pathlib.Path, cwd: pathlib.Path | None = None) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, cwd=cwd,
                          env={**os.environ, "LC_ALL": "C"}).stdout


def native() -> str:
    return output("dpkg", "--print-architecture").strip()


def is_elf(path: pathlib.Path) -> bool:
    with path.open("rb") as file:
        return file.read(4) == b"\x7fELF"


def loader(program: pathlib.Path) -> pathlib.PurePath:
    """Returns the path by which a program names its dynamic loader."""
    found = re.search(r"interpreter: (.*)\]", output("readelf", "--program-headers", program))
    if found is None:
        raise Error(f"{program} names no dynamic loader")
    return pathlib.PurePath(found.group(1))


def installed(name: str) -> Package:
    """Describes an installed package; the name may end in :ARCHITECTURE."""
    return describe(output("dpkg-query", "--show", f"--showformat={FIELDS}", name),
                    pathlib.Path("/"))


def describe(control: str, root: pathlib.Path) -> Package:
    name = control.split()[1]
    text = (root / "usr/share/doc" / name / "copyright").read_text("utf-8", "replace")
    return Package(name, control.replace("Built-Using: \n", ""), text)


class System:
    """This machine's files for one processor. Libraries of several processors can be installed side
    by side, but programs cannot: those of another processor are unpacked into `downloads`."""

    def __init__(self, architecture: str, downloads: pathlib.Path) -> None:
        self.architecture = architecture
        # The Dockerfile also builds on processors for which there is no release.
        self.triplet = (output("gcc", "-print-multiarch").strip() if architecture == native()
                        else PROCESSORS[architecture].triplet)
        self.downloads = downloads
        self.unpacked: dict[pathlib.Path, Package] = {}

    def provide(self, names: Iterable[str]) -> None:
        """Makes the files of these packages available to find()."""
        if self.architecture == native():
            return
        self.downloads.mkdir()
        output("apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download",
               *(f"{name}:{self.architecture}" for name in names), cwd=self.downloads)
        for deb in sorted(self.downloads.glob("*.deb")):
            root = deb.with_suffix("")
            output("dpkg-deb", "--extract", deb, root)
            self.unpacked[root] = describe(
                output("dpkg-deb", "--show", f"--showformat={FIELDS}", deb), root)

    def find(self, name: str) -> pathlib.Path:
        """Returns the file with this path below /usr or /."""
        for root in (*self.unpacked, pathlib.Path("/")):
            for path in (root / "usr" / name, root / name):
                if path.is_file():
                    return path.resolve()
        raise Error(f"there is no {name} for {self.architecture}: run scripts/install-deps")

    def library(self, name: str) -> pathlib.Path:
        return self.find(f"lib/{self.triplet}/{name}")

    def libraries(self, users: Iterable[pathlib.Path]) -> dict[str, pathlib.Path]:
        """Returns, by name, the libraries that these ELF files need directly or indirectly."""
        found: dict[str, pathlib.Path] = {}
        pending = list(users)
        while pending:
            dynamic = output("readelf", "--dynamic", pending.pop())
            for name in re.findall(r"\(NEEDED\).*\[(.*)\]", dynamic):
                if name not in found:
                    found[name] = self.library(name)
                    pending.append(found[name])
        return found

    def owners(self, paths: Iterable[pathlib.Path]) -> set[Package]:
        """Returns the packages of files that find() has returned."""
        packages, local = set(), []
        for path in paths:
            root = next((root for root in self.unpacked if root in path.parents), None)
            if root is None:
                local.append(str(path))
            else:
                packages.add(self.unpacked[root])
        return packages | {installed(name) for name in installed_owners(local)}


def installed_owners(paths: list[str]) -> set[str]:
    # dpkg knows a file below /usr/lib or /usr/bin by that name or by the one without /usr.
    spellings = [one for path in paths for one in (path, path.removeprefix("/usr"))]
    lines = subprocess.run(["dpkg-query", "--search", *spellings], capture_output=True, text=True,
                           check=False).stdout.splitlines()
    known = {path.removeprefix("/usr"): owner
             for owner, path in re.findall(r"^(\S+): (/.*)$", "\n".join(lines), re.M)}
    for path in paths:
        if path.removeprefix("/usr") not in known:
            raise Error(f"{path} belongs to no Debian package, so its licence is unknown")
    return set(known.values())


def licences(packages: Iterable[Package]) -> str:
    """Returns the versions and copyright files of the packages, and the licences that they cite."""
    sections: dict[str, str] = {}
    for package in sorted(packages):
        source, version = package.sources()[0]
        sections[f"{package.name}, from the source {source}={version}"] = package.copyright
    for path in files.below(COMMON_LICENCES):
        if not path.is_symlink():
            sections[str(path)] = path.read_text("utf-8")
    return PREFACE + "".join(f"\n{'=' * 80}\n{title}\n{'=' * 80}\n\n{text}"
                             for title, text in sections.items())
