# SPDX-License-Identifier: MIT
"""scripts/guest with files in the directories on which the guest mounts a tmpfs."""
import contextlib
import os
import pathlib
import shutil
import subprocess
import tempfile

import pytest

from lab import paths

pytestmark = pytest.mark.long

IN_GUEST = """
cat "$1/file" file "$VG_BUILD/file"
test ! -e "$(cat unrelated)"
for directory in "$1" . "$VG_BUILD"; do echo changed >"$directory/file"; done
stat -f -c %T "$(setpriv --reuid nobody mktemp -d)"
echo result >"$2/result"
"""


@pytest.fixture
def make_directory():
    with contextlib.ExitStack() as cleanup:
        def make(parent):
            path = pathlib.Path(cleanup.enter_context(
                tempfile.TemporaryDirectory(prefix="vg guest ", dir=parent)))
            (path / "file").write_text(f"{parent}\n")
            return path
        yield make


def test_the_guest_sees_what_it_needs_and_changes_only_what_is_shared(make_directory):
    if shutil.which("qemu-system-x86_64") is None:
        pytest.skip("qemu is not installed (scripts/install-deps guest)")
    checkout, current, build, shared, unrelated = map(
        make_directory, ("/tmp", "/run", "/dev/shm", "/tmp", "/tmp"))
    (checkout / "scripts").mkdir()
    guest = shutil.copy(paths.ROOT / "scripts/guest", checkout / "scripts")
    (checkout / "build").symlink_to(build)
    (current / "unrelated").write_text(str(unrelated))
    done = subprocess.run(
        [guest, "--shared", shared, "sh", "-ec", IN_GUEST, "sh", checkout, shared], cwd=current,
        env={**os.environ, "VG_BUILD": str(checkout / "build"), "TMPDIR": str(checkout)},
        stdout=subprocess.PIPE, text=True, check=False)
    assert (done.returncode, done.stdout.split()) == (0, ["/tmp", "/run", "/dev/shm", "tmpfs"])
    assert [(path / "file").read_text() for path in (checkout, current, build)] == [
        "/tmp\n", "/run\n", "/dev/shm\n"]
    assert (shared / "result").read_text() == "result\n"
