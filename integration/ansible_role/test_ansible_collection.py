# SPDX-License-Identifier: MIT
"""The collection vipgossip.vipgossip, installed outside the checkout, and the first steps of the
role's README on stock hosts. Run by `scripts/test --long ansible`."""
import contextlib
import json
import re
import shutil
import subprocess

import pytest

from lab import ansible, pages, stock
from bundle import collection  # lab.artifacts has put scripts/ into the path

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("collection")]
PAGE = "scripts/ansible/roles/vipgossip/README.md"
RELEASE = "/srv/vipgossip-release"
CHECK = '    vipgossip_checks: [{name: proxy, tcp: "127.0.0.1:80"}]\n'


@pytest.fixture
def controller(request, tmp_path, monkeypatch):
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1000000000")
    if reason := ansible.missing():
        pytest.skip(reason)
    with contextlib.closing(ansible.Controller(request.param, tmp_path)) as one:
        (tmp_path / "release").mkdir()
        yield one


def localize(controller, block):
    return stock.localize(block).replace(RELEASE, str(controller.directory / "release"))


def good(done):
    assert done.returncode == 0, done.stdout
    return done.stdout


def install_from_a_file(controller):
    collection.write(controller.directory / "release")
    block = pages.block(PAGE, f"ansible-galaxy collection install {RELEASE}")
    good(controller.run("sh", "-ec", localize(controller, block)))


def install_from_git(controller):
    """The repository is a new one, so that it has the changes that are not committed yet."""
    repository = controller.directory / "repository"
    shutil.copytree(ansible.PLAYBOOKS, repository / "scripts/ansible", symlinks=True)
    subprocess.run("git init -q -b main && git add . && "
                   "git -c user.name=test -c user.email=test@example.org commit -q -m test",
                   shell=True, cwd=repository, check=True, timeout=60)
    block = pages.block(PAGE, 'ansible-galaxy collection install "git+')
    good(controller.run("sh", "-ec", f"url=file://{repository}\n{block}"))
    shutil.rmtree(repository)


def write_inventory(controller, more=""):
    (controller.directory / "inventory").mkdir()
    (controller.directory / "inventory/hosts.yml").write_text(
        localize(controller, pages.block(PAGE, "vipgossip:")) + more)


@pytest.mark.parametrize("install", [install_from_a_file, install_from_git])
@pytest.mark.parametrize("controller", ansible.VERSIONS, indirect=True)
def test_the_collection_has_every_playbook_and_finds_its_role(controller, install):
    install(controller)
    write_inventory(controller)
    names = [f"vipgossip.vipgossip.{path.stem.replace('-', '_')}"
             for path in ansible.PLAYBOOKS.glob("*.yml") if path.name != "galaxy.yml"]
    (controller.directory / "own.yml").write_text(
        json.dumps([{"import_playbook": name} for name in names]))
    for playbooks in (names, ["own.yml"]):
        tasks = good(controller.run("ansible-playbook", "-i", "inventory/hosts.yml", "--list-tasks",
                                    *playbooks))
        # deploy, and the three playbooks that import it.
        assert tasks.count("vipgossip.vipgossip.vipgossip : Open the firewall") == 4, tasks
    good(controller.run("ansible-galaxy", "collection", "verify", "--offline",
                        "vipgossip.vipgossip"))
    # Ansible Galaxy requires it in the top folder.
    assert list(controller.directory.glob(".ansible/collections/*/vipgossip/vipgossip/README.md"))


@pytest.mark.parametrize("controller", ["2.14"], indirect=True)
def test_the_example_inventory_sets_what_the_readme_shows(controller):
    shutil.copytree(ansible.PLAYBOOKS / "inventory.example", controller.directory / "example")
    (controller.directory / "shown.yml").write_text(pages.block(PAGE, "vipgossip:"))
    example, shown = (good(controller.run("ansible-inventory", "-i", name, "--list"))
                      for name in ("example", "shown.yml"))
    assert example == shown
    # A variable in any other file would outrank what the reader writes into hosts.yml.
    for path in (controller.directory / "example").glob("*/*"):
        assert all(line.startswith(("#", "---")) for line in path.read_text().splitlines())


@pytest.mark.parametrize("path,source,warns", [
    ("inventory/vipgossip-web.key", "inventory", True),
    ("inventory/vipgossip-web.key", "inventory/hosts.yml", False),
    ("inventory/keys/web.key", "./inventory/", True),
    ("inventory/.web.key", "inventory", False),
    ("inventory/group_vars/web.key", "inventory", False),
    ("inventory-web.key", "inventory", False),
])
@pytest.mark.parametrize("controller", ansible.VERSIONS, indirect=True)
def test_the_role_warns_exactly_if_ansible_prints_the_key(controller, path, source, warns):
    write_inventory(controller)
    key = controller.directory / path
    key.parent.mkdir(exist_ok=True)
    key.write_text(f"{'k' * 43}=\n")
    assert ("kkk" in good(controller.run("ansible-inventory", "-i", source, "--graph"))) == warns
    (controller.directory / "play.yml").write_text(json.dumps([{
        "hosts": "vipgossip", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": {
            "name": str(ansible.ROLE), "tasks_from": "check"}}]}]))
    output = good(controller.run("ansible-playbook", "-i", source, "-c", "local", "-e",
                                 f"vipgossip_install=none vipgossip_key_path={key}", "play.yml"))
    assert ("WARNING: the cluster key" in output) == warns and "kkk" not in output


def follow_step_3(controller, site):
    """Types the password at each prompt. Returns the output of the last command."""
    key = controller.directory / "id"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True,
                   timeout=30)
    for host in site.hosts:
        host.allow_login(key)
    with (controller.directory / ".ansible.cfg").open("a") as settings:
        settings.write(f"private_key_file = {key}\n"
                       "[ssh_connection]\nssh_common_args = -o UserKnownHostsFile=/dev/null\n")
    shutil.copy(stock.package(), controller.directory / "release")
    preview, deploy = pages.block(PAGE, "ansible-playbook").splitlines()

    def run(command):
        output = good(controller.run("sh", "-c", f"echo {stock.PASSWORD} | setsid -w {command}",
                                     inside=lambda words: site.client.ns.command(*words)))
        # Ansible 2.14 says that of every playbook of a collection.
        assert not re.search(r"WARNING\]: (?!running playbook inside)|WARNING: the", output), output
        return output

    run(preview)
    assert not any((host.root / "etc/vipgossip").exists() for host in site.hosts)
    return run(deploy)


@pytest.mark.parametrize("controller", ["2.14"], indirect=True)
def test_the_first_steps_deploy_what_the_reader_asked_for(controller):
    install_from_a_file(controller)
    write_inventory(controller)
    with stock.site() as site:
        follow_step_3(controller, site)
        assert site.roles(stock.VIP) == site.pair
        site.assert_configured([stock.VIP], [])
    key = (controller.directory / "vipgossip-web.key").read_text()
    assert key[:40] not in good(controller.run("ansible-inventory", "-i", "inventory", "--list"))


@pytest.mark.parametrize("controller", ["2.19"], indirect=True)
def test_a_deployment_before_its_service_succeeds_and_says_so_at_once(controller):
    install_from_git(controller)
    write_inventory(controller, CHECK)
    with stock.site() as site:
        last_play = follow_step_3(controller, site).partition("PLAY [Verify the cluster]")[2]
        assert "CRITICAL: web is down" in last_play
        assert "the service behind it is not running" in last_play
        # The first heartbeats may still be on their way.
        assert len(re.findall("RETRYING", last_play)) <= 2 * len(site.hosts), last_play
        site.assert_configured([stock.VIP], ["proxy"])
        for host in site.hosts:
            host.paste("systemd-run python3 -m http.server 80\n")
        site.roles(stock.VIP)
