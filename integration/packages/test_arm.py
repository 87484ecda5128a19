# SPDX-License-Identifier: MIT
"""arm64 and armhf: built by a compiler that runs here, and run by qemu's emulation of their
processors. Run by `scripts/test --long arm`; test_release.py has the packages for them."""
import re
import subprocess

import pytest

from lab import paths, roots
from shipped import release

pytestmark = pytest.mark.long
# Debian's name, that of its compiler, and that of qemu.
PROCESSORS = {"arm64": ("aarch64-linux-gnu", "aarch64"), "armhf": ("arm-linux-gnueabihf", "arm")}
# Pointer authentication with Arm's own cipher makes the emulation five times slower.
EMULATOR_OPTIONS = {"arm64": ["-cpu", "max,pauth-impdef=on"], "armhf": []}
# Three nodes, because the cost grows with the square of their number.
HISTORY = ["--seed", "7", "--runs", "8", "--nodes", "3", "--hours", "0.01", "--cheap-signatures"]
# The tests of what depends on word size, alignment or the sign of char. A new test is not emulated
# unless it is listed: qemu lacks seccomp and much of netlink, and needs minutes for a simulation
# that takes a second natively. Comparing the simulator's history covers those.
TESTS = """
    conf_.* state_.* parent_.* fuzz_corpus_.* story_.* ipc_.* common_.* log text
    wire_(datagram.*|keyring|keyprobe|record.*|item|replay|ingress|egress|parcel|reload|vectors)
    conns_ports launch_reader import report serve_request
    engine_(control_request|inventories|hook_event_absences|assignment|evidence|events|facts|udp.*)
    engine_(state_link|notifier) core_(admission_namesake|discovery|election|health|timing|address)
    core_(electorate|conflict.*|arbiter_.*|gossip|preserve.*|incarnation|beat_pace|beat_renewal)
    core_(join|reconfigure|reconfigure_slots|split_brain|start|start_stall|suspicion|swarm)
    core_(verify.*|view|tally|candidate.*|lease.*|voter)
""".split()
# Of these, some run no code for that processor, or need the kernel or too much time.
LEFT_OUT = "_layers|_keeper|_connections|story_loss"
CMAKE = f"{roots.TOOLS_PATH}/cmake"
CTEST = [f"{roots.TOOLS_PATH}/ctest", "--test-dir", "/b", "-E", LEFT_OUT,
         "-R", "|".join(f"^{name}$" for name in TESTS)]
# The cheapest to compile and emulate together. The release has the optimised programs.
FLAGS = ["-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_C_FLAGS_DEBUG=-Og"]


class Cross:
    def __init__(self, root, name):
        self.triplet, self.processor = PROCESSORS[name]
        self.emulator = [f"/usr/bin/qemu-{self.processor}-static", *EMULATOR_OPTIONS[name]]
        self.root = root

    def run(self, *command, **options):
        return self.root.call(*self.emulator, *command, **options)


def programs(root):
    """Lists the build targets that the chosen tests run."""
    tests = re.findall(r"Test +#\d+: (\S+)", root.call(*CTEST, "--show-only"))
    return {"test_trace" if name.startswith("story_")
            else name.replace("corpus", "replay") if name.startswith("fuzz_corpus_")
            else f"test_{name}" for name in tests}


@pytest.fixture(scope="module", params=PROCESSORS)
def cross(request):
    """The tree, built for it with its tests."""
    if roots.missing():
        pytest.skip(roots.missing())
    root = release.builder()
    try:
        root.bring_tree()
        one = Cross(root, request.param)
        root.call(CMAKE, "-S", "/src", "-B", "/b", "-G", "Ninja", *FLAGS,
                  "-DCMAKE_SYSTEM_NAME=Linux", f"-DCMAKE_SYSTEM_PROCESSOR={one.processor}",
                  f"-DCMAKE_C_COMPILER={roots.TOOLS_PATH}/{one.triplet}-gcc",
                  f"-DPKG_CONFIG_EXECUTABLE=/usr/bin/{one.triplet}-pkg-config",
                  f"-DCMAKE_CROSSCOMPILING_EMULATOR={';'.join(one.emulator)}")
        root.call(CMAKE, "--build", "/b", "--target", "vipgossip-sim", *programs(root))
        yield one
    finally:
        root.close()


def test_its_unit_tests_pass_as_far_as_the_processor_is_emulated(cross):
    done = cross.root.call(*CTEST, "-j2", "--output-on-failure")
    assert "vectors" in done


def test_the_simulator_tells_the_same_history_as_here(cross):
    theirs = cross.run("/b/vipgossip-sim", *HISTORY).splitlines()[-1]
    ours = subprocess.run([paths.BUILD / "vipgossip-sim", *HISTORY], capture_output=True,
                          text=True, check=True).stdout.splitlines()[-1]
    assert "history" in ours
    assert theirs == ours
