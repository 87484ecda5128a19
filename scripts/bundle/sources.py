# SPDX-License-Identifier: MIT
"""The source code of all that a release bundles. The GPL and the LGPL require it to accompany the
programs; a pointer to Debian is not enough."""
import pathlib
import shutil
import subprocess
import tempfile
from collections.abc import Iterable

from bundle import debian, files

INCOMPLETE = "DO-NOT-PUBLISH.txt"  # the workflow knows this name
WARNING = f"""This release is for your own use only: {debian.SOURCES} lacks the source code of
the packages below. Debian's mirrors drop a version once it is replaced. Before you pass the release
on, run `apt-get update && apt-get upgrade` and build it again.

"""


class Apt:
    """Fetches source packages from the Debian repositories that this machine uses, and checks their
    signatures. Its lists are in `state`, so the machine's stay as they are."""

    def __init__(self, state: pathlib.Path) -> None:
        lines = debian.output("apt-get", "indextargets", "--format",
                              "deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)", "Origin: Debian")
        files.write(state / "sources.list", "".join(sorted(set(lines.splitlines(True)))).encode())
        (state / "lists/partial").mkdir(parents=True)
        settings = {"Dir::Etc::SourceList": state / "sources.list", "Dir::Etc::SourceParts": "-",
                    "Dir::State::Lists": state / "lists", "Dir::Cache": state,
                    "APT::Sandbox::User": "root", "Acquire::Retries": 3}
        self.options = [f"--option={key}={value}" for key, value in settings.items()]
        self.run(state, "update")

    def run(self, directory: pathlib.Path, *words: str) -> bool:
        return subprocess.run(["apt-get", "-qq", *self.options, *words], cwd=directory,
                              stdout=subprocess.DEVNULL, check=False).returncode == 0

    def fetch(self, source: str, target: pathlib.Path) -> bool:
        """Puts all files of SOURCE=VERSION into the target, or none."""
        with tempfile.TemporaryDirectory() as name:
            work = pathlib.Path(name)
            if not self.run(work, "source", "--download-only", "--only-source", source):
                return False
            shutil.copytree(work, target, copy_function=shutil.copyfile, dirs_exist_ok=True)
        return True


def write(packages: Iterable[debian.Package], folder: pathlib.Path) -> str:
    """Archives Debian's source packages. If some cannot be had, marks the folder and returns the
    warning, and otherwise an empty string."""
    with tempfile.TemporaryDirectory() as work:
        apt = Apt(pathlib.Path(work, "apt"))
        top = pathlib.Path(work, "archive", debian.SOURCES.removesuffix(".tar"))
        top.mkdir(parents=True)
        wanted = (f"{name}={version}" for name, version in debian.sources(packages))
        missing = "".join(f"{source}\n" for source in wanted if not apt.fetch(source, top))
        top.chmod(0o755)
        files.tar(top.parent, folder / debian.SOURCES)
    if not missing:
        return ""
    files.write(folder / INCOMPLETE, (WARNING + missing).encode())
    return WARNING + missing
