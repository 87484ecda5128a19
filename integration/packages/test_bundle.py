# SPDX-License-Identifier: MIT
"""What a release contains and declares, and that it is reproducible. Run by
`scripts/test --long release`."""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tarfile

import pytest

from lab import paths, roots
from shipped import release

sys.path.insert(0, str(paths.ROOT / "scripts"))
from bundle import debian, portable, sources  # noqa: E402

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def fixed_time(monkeypatch):
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1000000000")


@pytest.fixture(scope="module")
def folder():
    if reason := roots.missing():
        pytest.skip(reason)
    # A release in the cache may have been made of other versions of Debian's packages.
    return release.folder(anew=True)


def test_the_folder_has_each_artifact_its_checksum_and_the_licences(folder):
    listed = subprocess.run(["sha256sum", "--check", "SHA256SUMS"], cwd=folder, text=True,
                            capture_output=True, check=True).stdout
    names = {path.name for path in folder.iterdir()}
    assert set(re.findall(r"^(.*): OK$", listed, re.M)) == names - {"SHA256SUMS"}
    assert names >= {"README.md", "INSTALL.md", "LICENSE", "stack.yml", "compose.yml"}
    version = next(folder.glob("*.deb")).name.split("_")[1]
    assert len(list(folder.glob("vipgossip-vipgossip-*.tar.gz"))) == 1
    notes = subprocess.run([paths.ROOT / "scripts/release-notes", folder, "https://git.test/a/b",
                            "v1"], text=True, capture_output=True, check=True).stdout
    assert names >= set(re.findall(r"/releases/download/v1/(\S+)", notes)) > {"stack.yml"}
    for name, machine in release.MACHINES.items():
        assert names >= {f"vipgossip_{version}_{name}.deb", f"vipgossip-{version}-1.{machine}.rpm",
                         f"vipgossip-{version}-linux-{name}.tar.gz"}
        with tarfile.open(folder / f"vipgossip-{version}-image-{name}.tar.gz") as image:
            assert image.getmember("layer.tar").size < 31_000_000
    licences = (folder / "THIRD-PARTY-LICENSES.txt").read_text()
    for package in ("libc6", "libsodium23", "libssl3", "libyaml-0-2", "busybox-static",
                    "ca-certificates"):
        assert f"\n{package}, from the source " in licences
    with tarfile.open(folder / "THIRD-PARTY-SOURCES.tar") as archive:
        shipped = {pathlib.PurePath(name).name for name in archive.getnames()}
    marker = folder / "DO-NOT-PUBLISH.txt"
    admitted = marker.read_text().splitlines() if marker.exists() else []
    for source, number in re.findall(r", from the source (\S+)=(\S+)$", licences, re.M):
        assert (f"{source}_{number.rpartition(':')[2]}.dsc" in shipped) != \
            (f"{source}={number}" in admitted)


def test_the_stack_and_the_compose_file_name_an_image_that_each_archive_has(folder):
    text = (folder / "stack.yml").read_text() + (folder / "compose.yml").read_text()
    names = re.findall(r"^ +image: (?:\$\{VIPGOSSIP_IMAGE:-)?([^}\n]+)", text, re.M)
    assert len(names) == 4 and "build:" not in text
    for archive in folder.glob("*-image-*"):
        with tarfile.open(archive) as image:
            tags = json.load(image.extractfile("manifest.json"))[0]["RepoTags"]
        assert all(name in tags or f"{name}:latest" in tags for name in names)


@pytest.mark.parametrize("name", ["", "vipgossip", "example.org/Owner/name", "example.org/name:1"])
def test_a_name_that_no_registry_takes_is_refused_before_the_build(tmp_path, name):
    done = subprocess.run([paths.ROOT / "scripts/release", f"--image={name}", tmp_path], text=True,
                          capture_output=True, timeout=60, check=False)
    assert done.returncode == 2 and "expected REGISTRY/NAME" in done.stderr


def test_the_workflow_passes_actionlint():
    if shutil.which("actionlint") is None:
        pytest.skip("actionlint is not installed")
    done = subprocess.run(["actionlint", paths.ROOT / ".github/workflows/ci.yml"], text=True,
                          capture_output=True, timeout=60, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_second_build_elsewhere_is_identical(folder, tmp_path):
    release.build(tmp_path, "/opt/another-place", "077")
    assert (tmp_path / "SHA256SUMS").read_text() == (folder / "SHA256SUMS").read_text()


def test_the_source_of_busybox_includes_the_glibc_in_it_and_a_gap_marks_the_release(tmp_path):
    busybox = debian.installed("busybox-static")
    assert [name for name, _ in busybox.sources()] == ["busybox", "glibc"]
    replaced = debian.Package("bash", "Package: bash\nSource: bash (1.0-1)\n", "")
    warning = sources.write([busybox, replaced], tmp_path)
    assert warning.endswith("\n\nbash=1.0-1\n")
    assert (tmp_path / sources.INCOMPLETE).read_text() == warning
    assert sources.INCOMPLETE in (paths.ROOT / ".github/workflows/ci.yml").read_text()
    with tarfile.open(tmp_path / debian.SOURCES) as archive:
        archive.extractall(tmp_path)
    assert len(list(tmp_path.glob("*/glibc_*.dsc"))) == 1
    debian.output("dpkg-source", "--extract", next(tmp_path.glob("*/busybox_*.dsc")),
                  tmp_path / "busybox")
    assert (tmp_path / "busybox/shell/ash.c").exists()


def test_the_rpm_declares_its_needs_and_installs_where_signatures_are_enforced(tmp_path):
    if not (shutil.which("rpmbuild") and shutil.which("patchelf")):
        pytest.skip("rpm or patchelf is not installed")
    program = tmp_path / "tree/usr/bin/program"
    program.parent.mkdir(parents=True)
    shutil.copy("/usr/bin/curl", program)
    portable.write_rpm(tmp_path / "tree", debian.System(debian.native(), tmp_path / "downloads"),
                       "1.2.3", tmp_path)
    [package] = tmp_path.glob("*.rpm")

    def rpm(*words):
        return subprocess.run(["rpm", f"--dbpath={tmp_path}/db", "--define=_pkgverify_level all",
                               *words, package], capture_output=True, text=True, timeout=60,
                              check=False)

    for name in ("glibc", "openssl"):
        assert re.search(rf"^bundled\({name}\) = [\d.]+$", rpm("-qp", "--provides").stdout, re.M)
    assert "Linux 5.4" in rpm("-qip").stdout
    assert "no signature" in rpm("-U", "--test", "--nodeps").stderr
    [options] = re.findall(r"`rpm (-U .*) \S+\.rpm`", (paths.ROOT / "docs/INSTALL.md").read_text())
    done = rpm(*options.split(), "--test", "--nodeps")
    assert done.returncode == 0, done.stderr
