# SPDX-License-Identifier: MIT
"""arm64 and armhf: built by a compiler that runs here, and run by qemu's emulation of their
processors. Run by `scripts/test --long arm`."""
import subprocess

import pytest

from lab import paths, roots
from lab.chroot import Chroot

pytestmark = pytest.mark.long
# Debian's name, that of its compiler, and that of qemu.
PROCESSORS = {"arm64": ("aarch64-linux-gnu", "aarch64"), "armhf": ("arm-linux-gnueabihf", "arm")}
HISTORY = ["--seed", "7", "--runs", "2", "--hours", "0.01", "--cheap-signatures"]
# Left out: what is no program (LABELS), what qemu does not know (filters of system calls, netlink
# as the keeper needs it, the limits of a process), what starts programs by their name, and clusters
# that an emulated processor needs an hour for.
LABELS = "lint|model|fuzz"
LEFT_OUT = ("sandbox|confine|keeper|host|engine_run|engine_control|checker|fetch|connections|sim_|"
            "systemd|package|tool_|doctor|man_|monitoring|story_loss|"
            "core_(purity|layers|chaos|bridge|clones|voters|orders)")


class Cross:
    def __init__(self, root, name):
        self.name = name
        self.triplet, self.processor = PROCESSORS[name]
        self.emulator = f"qemu-{self.processor}-static"
        self.root = root

    def run(self, *command, **options):
        return self.root.call(self.emulator, *command, **options)


@pytest.fixture(scope="module", params=PROCESSORS)
def cross(request):
    """The tree, built for it with its tests."""
    if roots.missing():
        pytest.skip(roots.missing())
    root = Chroot(roots.release(roots.SUITE, "--arch", "arm64", "--arch", "armhf", "cross"))
    try:
        root.bring_tree()
        one = Cross(root, request.param)
        root.call("cmake", "-S", "/src", "-B", "/b", "-G", "Ninja", "-DVG_WERROR=OFF",
                  "-DCMAKE_SYSTEM_NAME=Linux", f"-DCMAKE_SYSTEM_PROCESSOR={one.processor}",
                  f"-DCMAKE_C_COMPILER={one.triplet}-gcc",
                  f"-DPKG_CONFIG_EXECUTABLE=/usr/bin/{one.triplet}-pkg-config",
                  f"-DCMAKE_CROSSCOMPILING_EMULATOR=/usr/bin/{one.emulator}")
        root.call("cmake", "--build", "/b")
        yield one
    finally:
        root.close()


def test_its_unit_tests_pass_as_far_as_the_processor_is_emulated(cross):
    done = cross.root.call("ctest", "--test-dir", "/b", "-LE", LABELS, "-E", LEFT_OUT, "-j2",
                           "--output-on-failure", "--timeout", "900")
    assert "vectors" in done


def test_the_simulator_tells_the_same_history_as_here(cross):
    theirs = cross.run("/b/vipgossip-sim", *HISTORY).splitlines()[-1]
    ours = subprocess.run([paths.BUILD / "vipgossip-sim", *HISTORY], capture_output=True,
                          text=True, check=True).stdout.splitlines()[-1]
    assert "history" in ours
    assert theirs == ours


def test_there_is_a_package_for_it(cross):
    package = cross.root.call("/src/scripts/package", "--arch", cross.name, "/out").split()[-1]
    assert package.endswith(f"_{cross.name}.deb")
    fields = cross.root.call("dpkg-deb", "-f", package, "Architecture", "Depends")
    assert f"Architecture: {cross.name}" in fields
    assert "libuv1" in fields
