#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""What `cmake --install` gives to systemd, as systemd's own programs read it.

Usage: installed.py BUILD. Installs into a directory of its own; must be root. Exit 0, or 1 with
what is wrong, or 77 (ctest: skipped) where systemd's programs are missing.
"""
import configparser
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

PROGRAMS = ("systemd-analyze", "systemd-sysusers", "systemd-tmpfiles")
SKIPPED = 77
EXPOSURE_TENTHS = 21


def run(*command, **options):
    """What the program printed, which must be nothing bad: some mistakes are warnings, exit 0."""
    done = subprocess.run([str(word) for word in command], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, timeout=60, check=False, **options)
    assert done.returncode == 0, f"{command[0]}: exit {done.returncode}: {done.stdout}"
    return done.stdout


def find(root, name):
    found = sorted(root.rglob(name))
    assert len(found) == 1, f"{name} is installed as {found}"
    return found[0]


def unit_has_no_mistake_and_names_programs_that_are_installed(root, name, *programs):
    """Copied with the paths of `root` before them: the programs have to be there."""
    text = find(root, name).read_text()
    for path in (next(root.rglob(program)) for program in programs):
        named = f"=/{path.relative_to(root)}"
        assert named in text, f"{named} is not in the unit"
        text = text.replace(named, f"={path}")
    copy = root / name
    copy.write_text(text)
    assert run("systemd-analyze", "verify", "--man=no", copy) == ""
    run("systemd-analyze", "security", "--offline=true", "--no-pager",
        f"--threshold={EXPOSURE_TENTHS}", copy)
    copy.unlink()


def another_prefix_at_the_end_is_the_one_that_counts(build):
    """Whoever says it only when he installs gets a unit that names what is there."""
    with tempfile.TemporaryDirectory(prefix="vg-prefix-") as directory:
        prefix = pathlib.Path(directory) / "x"
        run("cmake", "--install", build, "--prefix", prefix)
        unit = find(prefix, "vipgossipd.service")
        assert run("systemd-analyze", "verify", "--man=no", unit) == ""
        named = re.findall(rf"{prefix}/\S+", unit.read_text())
        assert {str(pathlib.Path(name).relative_to(prefix)) for name in named} == {
            "sbin/vipgossipd", "bin/vipgossip", "lib/tmpfiles.d/vipgossip.conf"}, named
        assert all(pathlib.Path(name).exists() for name in named), named
        assert "/usr/sbin" not in unit.read_text() and "/usr/local" not in unit.read_text()


def user_is_made(root):
    (root / "etc").mkdir()
    run("systemd-sysusers", f"--root={root}")
    entries = [line.split(":") for line in (root / "etc/passwd").read_text().splitlines()]
    users = {entry[0]: entry for entry in entries}
    assert users["vipgossip"][6].endswith("nologin"), users
    return int(users["vipgossip"][3])


def secrets_become_readable_for_the_group_and_for_nobody_else(root, group):
    directory = root / "etc/vipgossip"
    directory.mkdir(0o700)
    files = {directory / "cluster.key": 0o600, directory / "vipgossip.conf": 0o644}
    for file, mode in files.items():
        file.touch(mode)
    run("systemd-tmpfiles", f"--root={root}", "--create", "vipgossip.conf")
    for status in (file.stat() for file in files):
        assert (status.st_uid, status.st_gid, status.st_mode & 0o7777) == (0, group, 0o640), status
    assert directory.stat().st_mode & 0o777 == 0o700


def sysctls_exist(root):
    lines = find(root, "50-vipgossip.conf").read_text().splitlines()
    names = [line.split("=")[0].strip() for line in lines if line and line[0] not in "#;"]
    assert sorted(name.lstrip("-") for name in names) == [
        "net.ipv4.ip_nonlocal_bind", "net.ipv6.ip_nonlocal_bind"], names
    for name in names:
        path = pathlib.Path("/proc/sys") / name.lstrip("-").replace(".", "/")
        assert path.exists() or name.startswith("-"), path


def sections(path):
    parser = configparser.ConfigParser(interpolation=None)
    parser.optionxform = str
    parser.read(path)
    return {name: dict(parser[name]) for name in parser.sections()}


def follower_outlives_the_daemon_at_a_shutdown(root):
    unit = sections(find(root, "vipgossip-follow.service"))["Unit"]
    assert unit["Before"] == "vipgossipd.service" and "vipgossipd" not in unit["After"], unit


def what_is_the_administrators_choice_is_an_example_and_not_active(root):
    examples = find(root, "examples")
    assert {path.name for path in examples.iterdir()} == {
        "vipgossip.conf.example", "modules-load-ip_vs.conf", "networkd.conf",
        "NetworkManager.conf"}
    assert sections(examples / "networkd.conf") == {"Network": {"KeepConfiguration": "yes"}}
    assert sections(examples / "NetworkManager.conf") == {
        "device-vipgossip": {"match-device": "interface-name:eth0", "ignore-carrier": "yes"}}
    words = [line for line in (examples / "modules-load-ip_vs.conf").read_text().splitlines()
             if not line.startswith("#")]
    assert words == ["ip_vs"], words
    assert not list(root.rglob("modules-load.d"))


def main():
    missing = [name for name in PROGRAMS if shutil.which(name) is None]
    if missing or os.geteuid() != 0:
        print(f"skipped: needs {', '.join(missing) or 'root'}")
        return SKIPPED
    with tempfile.TemporaryDirectory(prefix="vg-installed-") as directory:
        root = pathlib.Path(directory)
        run("cmake", "--install", sys.argv[1], env={**os.environ, "DESTDIR": directory})
        unit_has_no_mistake_and_names_programs_that_are_installed(
            root, "vipgossipd.service", "sbin/vipgossipd", "bin/vipgossip")
        unit_has_no_mistake_and_names_programs_that_are_installed(
            root, "vipgossip-serve.service", "bin/vipgossip")
        follower_outlives_the_daemon_at_a_shutdown(root)
        group = user_is_made(root)
        secrets_become_readable_for_the_group_and_for_nobody_else(root, group)
        sysctls_exist(root)
        another_prefix_at_the_end_is_the_one_that_counts(sys.argv[1])
        what_is_the_administrators_choice_is_an_example_and_not_active(root)
    return 0


if __name__ == "__main__":
    sys.exit(main())
