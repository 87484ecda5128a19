# SPDX-License-Identifier: MIT
"""from-keepalived.yml examines keepalived on a host without vipgossip, and installs nothing for
that. Run by `scripts/test --long playbook`."""
import contextlib
import shutil
import subprocess

import pytest

from lab import ansible, artifacts, paths  # noqa: F401 (artifacts puts scripts/ into the path)
from bundle import debian, portable

pytestmark = pytest.mark.long
CONF = "/etc/keepalived/keepalived.conf"
KEEPALIVED = f"""$ON_MASTER=notify_master /bin/true
vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    $ON_MASTER
    virtual_ipaddress {{
        {ansible.VIP}/16
    }}
}}
"""
REFUSAL = f"on n1 has notify scripts ({CONF}:5)"
CONTROL = "Package: {}\nVersion: 1\nArchitecture: all\nMaintainer: a <a@b>\nDescription: a\n{}"
TRACES = """find /etc /usr/bin /usr/local/bin /var/cache /var/lib -maxdepth 1 -name 'vipgossip*'
ls /var/lib/apt/lists; dpkg-query -W yaml || true"""


@pytest.fixture(scope="module")
def fleet():
    if ansible.missing():
        pytest.skip(ansible.missing())
    with contextlib.closing(ansible.Fleet("2.14", 1, members=1)) as one:
        host = one.hosts["n1"]
        host.path("etc/keepalived").mkdir(exist_ok=True)
        host.path(CONF[1:]).write_text(KEEPALIVED)
        host.run("start", "dbus.socket")
        host.run("enable", "--now", "keepalived")
        yield one


@pytest.fixture
def tree(tmp_path):
    """The files of a package that has only the command."""
    (tmp_path / "tree/usr/bin").mkdir(parents=True)
    shutil.copy(paths.BUILD / "vipgossip", tmp_path / "tree/usr/bin")
    return tmp_path / "tree"


def shell(host, script):
    done = host.call("sh", "-ec", script)
    assert done.returncode == 0, done.stdout
    return done.stdout


def assert_refused_without_a_trace(fleet, **variables):
    host = fleet.hosts["n1"]
    before = shell(host, TRACES)
    for options in ["--check"], []:
        result = fleet.play("from-keepalived", *options, inventory=fleet.vary(**variables))
        assert REFUSAL in result.text and result.changed() == {}, result.text
    assert shell(host, TRACES) == before


def pack(tree, name, fields=""):
    (tree / "DEBIAN").mkdir()
    (tree / "DEBIAN/control").write_text(CONTROL.format(name, fields))
    file = tree.with_suffix(".deb")
    subprocess.run(["dpkg-deb", "-Znone", "--build", tree, file], check=True, timeout=60)
    return file


@contextlib.contextmanager
def library_only_in_a_repository(host, directory):
    """Moves libyaml from the host into the package `yaml`, which is all that its apt can get."""
    system = debian.System(debian.native(), directory)
    library = system.library("libyaml-0.so.2").resolve()
    target = directory / "yaml" / library.parent.relative_to("/")
    target.mkdir(parents=True)
    shutil.copy(library, target / "libyaml-0.so.2")
    host.path("srv/mirror").mkdir(parents=True)
    shutil.copy(pack(directory / "yaml", "yaml"), host.path("srv/mirror"))
    shell(host, f"""cd /srv/mirror; dpkg-scanpackages . >Packages; mv {library} /srv
        rm -rf /etc/apt/sources.list.d/*
        echo 'deb [trusted=yes] copy:/srv/mirror ./' >/etc/apt/sources.list""")
    try:
        yield
    finally:
        shell(host, f"mv /srv/{library.name} {library}; rm -r /srv/mirror")


def test_a_deb_whose_library_the_host_lacks(fleet, tree, tmp_path):
    with library_only_in_a_repository(fleet.hosts["n1"], tmp_path):
        assert_refused_without_a_trace(
            fleet, vipgossip_deb=str(pack(tree, "vipgossip", "Depends: yaml\n")))


def test_a_build_on_the_controller_whose_library_the_host_lacks(fleet, tree, tmp_path):
    (tree / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 3.18)\nproject(a NONE)\n"
                                         "install(PROGRAMS usr/bin/vipgossip DESTINATION bin)\n")
    (tree / "scripts").symlink_to(paths.ROOT / "scripts")
    with library_only_in_a_repository(fleet.hosts["n1"], tmp_path):
        assert_refused_without_a_trace(fleet, vipgossip_install="controller",
                                       vipgossip_source=str(tree), vipgossip_libraries=["yaml"])


@pytest.mark.parametrize("kind,write", [("tarball", portable.write_tarball),
                                        ("rpm", portable.write_rpm)])
def test_a_package_with_its_own_libraries(fleet, tree, tmp_path, monkeypatch, kind, write):
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1000000000")
    (tmp_path / "release").mkdir()
    write(tree, debian.System(debian.native(), tmp_path), "1.0.0", tmp_path / "release")
    assert_refused_without_a_trace(fleet, vipgossip_install=kind,
                                   vipgossip_release=str(tmp_path / "release"))


def test_a_build_on_the_host_is_not_installed_before_a_refusal(fleet, tree):
    """The source stands in for vipgossip's, and brings a cmake that only copies the command."""
    for name in "CMakeLists.txt", "LICENSE", "docs", "vipgossip.conf.example":
        (tree / name).touch()
    (tree / "usr/bin").rename(tree / "src")
    (tree / "scripts").mkdir()
    (tree / "scripts/cmake").write_text('#!/bin/sh\ninstall -D src/vipgossip build/vipgossip\n'
                                        'echo "$1" >>calls\n')
    (tree / "scripts/install-deps").write_text(
        "#!/bin/sh\ninstall -D scripts/cmake /opt/vipgossip-tools/bin/cmake\n")
    (tree / "scripts/install-deps").chmod(0o755)
    host = fleet.hosts["n1"]
    try:
        result = fleet.play("from-keepalived", inventory=fleet.vary(
            vipgossip_install="host", vipgossip_source=str(tree)))
        assert REFUSAL in result.text, result.text
        assert shell(host, "cat /usr/local/src/vipgossip/calls").split() == ["-S", "--build"]
        assert shell(host, "getent passwd vipgossip || true") == ""
    finally:
        shell(host, "rm -rf /opt/vipgossip-tools /usr/local/src/vipgossip /var/cache/vipgossip")


def test_a_preview_says_that_it_cannot_build_on_the_host(fleet):
    result = fleet.play("from-keepalived", "--check", inventory=fleet.vary(
        vipgossip_install="host", vipgossip_source=str(paths.ROOT)))
    assert result.code == 0 and "keepalived on n1 was not examined" in result.text, result.text


def test_even_force_does_not_switch_without_an_answer(fleet):
    result = fleet.play("from-keepalived", "-e", "vipgossip_force=true",
                        inventory=fleet.vary(vipgossip_install="none"))
    assert result.code != 0 and result.changed() == {}, result.text
    assert "'vipgossip import --json' has failed on n1" in result.text


def test_a_second_keepalived_is_refused_however_the_inventory_spells_its_address(fleet, tmp_path):
    host = fleet.hosts["n1"]
    host.path("etc/other.conf").write_text(
        KEEPALIVED.replace(f"{ansible.VIP}/16", "fd00::a/64").replace("51", "52"))
    shell(host, "systemd-run -u other -p Type=notify "
                "keepalived -nf /etc/other.conf -p /run/a.pid -r /run/b.pid")
    result = fleet.play("from-keepalived", inventory=fleet.vary(
        vipgossip_install="archive", vipgossip_archive=ansible.archive(tmp_path),
        vipgossip_vips=[{"name": "web", "address": [ansible.VIP, "FD00:0::A/64"]}]))
    host.run("stop", "other")
    assert result.code != 0 and result.changed() == {}, result.text
    assert "To stop keepalived, run 'systemctl disable --now other.service'." in result.text
