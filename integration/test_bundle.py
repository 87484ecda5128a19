# SPDX-License-Identifier: MIT
"""What the .rpm declares, and the source code of a release, without building one. Run by
`scripts/test --long release`."""
import re
import shutil
import subprocess
import sys
import tarfile

import pytest

from lab import pages, paths

sys.path.insert(0, str(paths.ROOT / "scripts"))
from bundle import debian, portable, sources  # noqa: E402

pytestmark = pytest.mark.long


@pytest.fixture(autouse=True)
def fixed_time(monkeypatch):
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1000000000")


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
    assert "Linux 5.3" in rpm("-qip").stdout
    assert "no signature" in rpm("-U", "--test", "--nodeps").stderr
    options = pages.block("docs/INSTALL.md", "rpm -U").splitlines()[0].split()[1:-1]
    done = rpm(*options, "--test", "--nodeps")
    assert done.returncode == 0, done.stderr
