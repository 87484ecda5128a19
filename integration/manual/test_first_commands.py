# SPDX-License-Identifier: MIT
"""scripts/demo and scripts/test, run from an archive on a minimal Debian 12 and 13. The tests of
one release share its packages and builds, so the first four depend on their order. Run by the long
parts `bookworm` and `distributions`."""
import contextlib
import re

import pytest

from lab import engine, fresh, roots

pytestmark = pytest.mark.long
RELEASES = ("bookworm", "trixie")
PACKAGES_MAX = 280
POLICY = "#!/bin/sh\nexit 101\n"


@pytest.fixture(scope="module", params=RELEASES)
def system(request):
    if reason := roots.missing() or engine.probe():
        pytest.skip(reason)
    with contextlib.closing(fresh.System(request.param)) as one:
        one.prepare()
        (one.root / "etc/policy").write_text(POLICY)
        (one.root / "usr/sbin/policy-rc.d").symlink_to("../../etc/policy")
        one.services_before = one.enabled_services()
        one.packages_before = count_packages(one)
        yield one


@pytest.fixture(scope="module")
def equipped(system):
    """Has the packages, and the user and files of an installed vipgossip."""
    output(system.as_root("scripts/install-deps test"))
    system.call("sh", "-ec", "useradd --system vipgossip; mkdir -m 700 /var/lib/vipgossip; "
                "mkdir /etc/vipgossip; echo broken >/etc/vipgossip/vipgossip.conf")
    return system


def count_packages(system):
    return len(system.call("dpkg-query", "-W").splitlines())


def output(done, code=0):
    print(done.stdout)
    assert done.returncode == code
    assert "Traceback" not in done.stdout
    return done.stdout


def assert_simulated(text):
    assert re.match(r"== No network namespace.*\n.*sudo.*--privileged", without_warnings(text))
    assert re.search(r"(?s)SIMULATION.*Power cut on n1[^=]*n2 holds web", text)


def assert_real(text):
    assert re.search(r"Power cut on n1.*\n +n2 holds", text)
    assert text.endswith("Left behind on this machine: nothing\n")


def without_warnings(text):
    """Drops bash's complaints about the missing locale."""
    return re.sub(r".*setlocale.*\n", "", text)


def assert_green(run, passed_min):
    text = output(run("VG_WERROR=ON scripts/test --full"))
    assert int(re.search(r"(\d+) passed, 0 failed, .*\n\Z", text)[1]) >= passed_min
    return text[text.rindex(" s  done\n"):]


def test_a_user_without_the_packages_gets_one_command_to_run_as_root(system):
    for name, group in (("demo", "demo"), ("test", "quick")):
        text = output(system.as_user(f"scripts/{name}"), 1)
        assert "GCC 16" in text
        assert re.findall(r"^ +sudo (.*)", text, re.M) == [
            f"{fresh.TREE}/scripts/install-deps {group}"]


def test_the_demo_installs_its_packages_with_the_rights_of_a_container(system):
    text = output(system.as_confined_root("scripts/demo"))
    assert_simulated(text)
    assert re.search(r"installing \d+ packages: gcc", text) and "compiling: 50 %" in text
    assert not list(system.root.glob("home/*/*/build*/vipgossipd"))


def test_the_demo_as_root(system):
    text = output(system.as_root("scripts/demo"))
    assert_real(text)
    assert "The download from n1 continues" in text


def test_the_plain_command_installs_all_that_its_tests_need(system):
    text = output(system.as_root("VG_WERROR=ON scripts/test"))
    assert not re.search(r"SKIPPED .*(not installed|is missing)", text)


def test_the_demo_as_a_user(equipped):
    assert_real(output(equipped.as_user("scripts/demo")))


def test_the_demo_in_a_container(equipped):
    assert_simulated(output(equipped.in_docker("scripts/demo")))


def test_the_suite_in_a_container(equipped):
    assert "--privileged" in output(equipped.in_docker(".ci/run"), 2)
    end = assert_green(equipped.in_docker, 300)
    assert "no network namespace can be made" in end and "--privileged" in end


def test_the_suite_as_a_user(equipped):
    end = assert_green(equipped.as_user, 1000)
    assert "needs the host's root" in end and "sudo scripts/test" in end


def test_the_suite_as_root(equipped):
    end = assert_green(equipped.as_root, 1200)
    assert "need privileges" not in end and "install-deps all" in end and "full clone" in end


def test_a_removed_keepalived_does_not_come_back_enabled(equipped):
    equipped.call("sh", "-ec", "update-rc.d keepalived enable; dpkg --remove keepalived")
    assert equipped.enabled_services() != equipped.services_before
    output(equipped.as_root("scripts/install-deps test"))
    assert equipped.enabled_services() == equipped.services_before


def test_few_packages_are_installed_and_no_service_is_enabled_or_disabled(equipped):
    assert count_packages(equipped) - equipped.packages_before <= PACKAGES_MAX
    assert "haproxy" in output(equipped.as_root("scripts/install-deps all")).splitlines()[-1]
    assert equipped.enabled_services() == equipped.services_before
    policy = equipped.root / "usr/sbin/policy-rc.d"
    assert policy.is_symlink() and policy.read_text() == POLICY
