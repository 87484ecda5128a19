# SPDX-License-Identifier: MIT
"""Builds and runs the tests of files or folders of src, for `scripts/test SOURCE...`.

The tests of src/FOLDER/MODULE.c are test/unit/FOLDER/MODULE.c and MODULE_*.c. A module without any
gets all the tests of its folder, which for src/cli/COMMAND include test/tool/COMMAND.py.
"""
import json
import os
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[1]
SOURCES, UNITS, BUILD = ROOT / "src", ROOT / "test/unit", ROOT / "build"
TOOL, INTEGRATION = ROOT / "test/tool", ROOT / "integration"
# The folders without unit tests, and the files of integration/ that test them.
CLUSTERS = {
    "cli/cloud": "routed/test_cloud.py",
    "cli/migrate": "keepalived/test_migrate.py",
    "cli/scripts": "hooks/test_scripts_service.py",
    "cli/serve/page": "page/test_page.py",
    "cli/servers": "doctor/test_servers.py",
    "daemon/gateway": "checks/test_check_kinds.py",
    "lib/nftables": "virtual_mac/test_virtual_mac.py",
    "lib/script": "hooks/test_scripts_service.py",
    "lib/tls": "checks/test_check_dns_tls.py",
}
# The same for single modules.
MODULES = dict.fromkeys(
    (SOURCES / f"cli/doctor/{name}.c" for name in
     ("facts/runnable", "facts/shebang", "findings/commands", "findings/runnable_remedy")),
    "hooks/test_scripts_that_cannot_run.py")


def tests_of(path):
    """Returns the files that test a path below src or test/unit."""
    base = UNITS if path.is_relative_to(UNITS) else SOURCES
    if not path.exists() or not path.is_relative_to(base):
        return []
    if path in MODULES:
        return [INTEGRATION / MODULES[path]]
    below = (path if path.is_dir() else path.parent).relative_to(base)
    folder = str(below).partition("/include")[0]
    # The parts of a process, and of these libraries, are also tested through the whole.
    if folder.startswith(("daemon/", "lib/conf/", "cli/doctor/", "cli/import/")):
        folder = "/".join(below.parts[:2])
    units = [one for one in (UNITS / folder).rglob("*.c") if not one.with_suffix(".h").exists()]
    if not units and folder in CLUSTERS:
        return [INTEGRATION / CLUSTERS[folder]]
    own = [one for one in units if f"{one.stem}_".startswith(f"{path.stem}_")]
    if own and path.is_file():
        return own
    return units + [one for one in TOOL.glob("*.py")
                    if folder == f"cli/{one.stem.partition('_')[0]}"]


def build(*targets):
    subprocess.run([ROOT / "scripts/build", BUILD, "gcc", "-DVG_TESTS=ON"], check=True,
                   env={"VG_WERROR": "OFF", **os.environ, "BUILD_TARGET": " ".join(targets)})


def run_units(files):
    """vg_units() labels each test with its file."""
    labels = "|".join(str(one.relative_to(UNITS)) for one in files)
    ctest = ["ctest", "--test-dir", BUILD, "-L", f"^({labels})$"]
    build("help")  # only configures
    listed = json.loads(subprocess.check_output([*ctest, "--show-only=json-v1"]))
    build(*(f"test_{test['name']}" for test in listed["tests"]))
    subprocess.run([*ctest, "--output-on-failure", "--no-tests=error", "--no-label-summary",
                    "-j", str(os.cpu_count())], check=True)


def run_tool(files):
    build("all")
    subprocess.run(["ctest", "--test-dir", BUILD, "--output-on-failure", "--no-tests=error",
                    "-R", "|".join(f"^tool_{one.stem}$" for one in files)], check=True)


def run_clusters(files):
    if os.geteuid() != 0:
        sys.exit(f"test: {files[0].relative_to(ROOT)} needs root")
    build("all")
    subprocess.run([sys.executable, "-m", "pytest", "-m", "long or not long", *files],
                   cwd=INTEGRATION, check=True)


def main():
    files = set()
    for name in sys.argv[1:]:
        found = tests_of(pathlib.Path(name).resolve())
        if not found:
            print(f"test: found no tests for {name}; name a file or folder of src", file=sys.stderr)
            return 2
        files.update(found)
    try:
        for top, run in ((UNITS, run_units), (TOOL, run_tool), (INTEGRATION, run_clusters)):
            if chosen := sorted(one for one in files if one.is_relative_to(top)):
                run(chosen)
    except subprocess.CalledProcessError:
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
