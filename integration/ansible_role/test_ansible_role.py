# SPDX-License-Identifier: MIT
"""The parts of the Ansible role that need at most one host: the template, the checks of variables,
and the builds from source. Run by `scripts/test --long ansible`."""
import contextlib
import json
import os
import re
import shutil
import subprocess

import pytest

from lab import ansible, chroot, config, mock_docker, paths, systemd

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("role")]
ROLE = ansible.ROLE
KEY = "a2V5IG9mIGEgdGVzdCwgd2hpY2ggaXMgbm8gc2VjcmU="
# Every shape of a value, and text that looks like something else.
EVERYTHING = {"vipgossip": {
    "hosts": {
        "a": {"ansible_host": "10.0.0.1", "vipgossip_priority": 200, "vipgossip_node_key": "-"},
        "b": {"vipgossip_address": ["10.0.0.2", "fd00::2"]},
        "c.example": {"ansible_host": "10.0.0.3", "vipgossip_witness": True}},
    "vars": {
        "ansible_connection": "local",
        "ansible_python_interpreter": "/usr/bin/python3",
        "vipgossip_cluster": "lab",
        "vipgossip_options": {"fail_open": False, "port": 7113,
                              "hook": ["/bin/echo", 'a "b" \\', "it's ${HOME}"]},
        "vipgossip_vips": [
            {"name": "web", "address": "10.0.0.9", "mode": "quorum", "lease": "2500ms",
             "kernel_lease": "1s", "preempt": False, "priorities": {"b": 250}},
            {"name": "two", "address": ["10.0.0.10/24", "fd00::9"], "nodes": ["a", "b"]}],
        "vipgossip_webhook_proxy": "http://me:pa$$@10.0.0.8:3128\n",
        "vipgossip_spread": True,
        "vipgossip_pause_tolerance": "3s",
        "vipgossip_startup_delay": "20s",
        "vipgossip_pools": [{"name": "lan", "address": "10.0.0.20-10.0.0.29",
                             "priorities": {"a": 9}}],
        "vipgossip_checks": [
            {"name": "docker", "docker": "/var/run/docker.sock", "weight": -50},
            {"name": "spare", "exec": ["/usr/bin/test", "!", "-e", "/spare"], "vip": "web"}],
    }}}
RENDERED = """cluster = "lab"
key_file = "/etc/vipgossip/cluster.key"
node_key_file = "/etc/vipgossip/node.key"
webhook_proxy = 'http://me:pa$$@10.0.0.8:3128'
spread = true
pause_tolerance = "3s"
startup_delay = "20s"
fail_open = false
port = 7113
hook = {"/bin/echo", "a \\"b\\" \\\\", 'it\\'s ${HOME}'}

node "a" {
    address = "10.0.0.1"
    priority = 200
}

node "b" {
    address = {"10.0.0.2", "fd00::2"}
    priority = 100
}

node "c.example" {
    address = "10.0.0.3"
    witness = true
}

vip "web" {
    address = "10.0.0.9"
    mode = "quorum"
    lease = "2500ms"
    kernel_lease = "1s"
    preempt = false
    node "b" { priority = 250 }
}

vip "two" {
    address = {"10.0.0.10/24", "fd00::9"}
    nodes = {"a", "b"}
}

pool "lan" {
    address = "10.0.0.20-10.0.0.29"
    node "a" { priority = 9 }
}

check "docker" {
    docker = "/var/run/docker.sock"
    weight = -50
}

check "spare" {
    exec = {"/usr/bin/test", "!", "-e", "/spare"}
    vip = "web"
}
"""


def render(tmp_path, inventory):
    """The file of host a, which the daemon has accepted."""
    if ansible.missing():
        pytest.skip(ansible.missing())
    out = tmp_path / "vipgossip.conf"
    (tmp_path / "hosts.yml").write_text(json.dumps(inventory))
    (tmp_path / "play.yml").write_text(json.dumps([{
        "hosts": "a", "gather_facts": False, "vars_files": [str(ROLE / "vars" / "main.yml")],
        "vars": {"vipgossip_group": "vipgossip"},
        "tasks": [{"ansible.builtin.template": {
            "src": str(ROLE / "templates" / "vipgossip.conf.j2"), "dest": str(out),
            "validate": f"{paths.DAEMON} -t -c %s"}}]}]))
    done = subprocess.run(["ansible-playbook", "-i", "hosts.yml", "play.yml"], cwd=tmp_path,
                          capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout
    return out.read_text().partition("\n\n")[2]


def test_template_takes_every_key_and_text_as_it_stands(tmp_path):
    assert render(tmp_path, EVERYTHING) == RENDERED


def test_file_of_an_open_cluster_names_no_other_node(tmp_path):
    text = render(tmp_path, {"vipgossip": {
        "hosts": {"a": {"ansible_host": "10.0.0.1"}, "b": {"ansible_host": "10.0.0.2"}},
        "vars": {"ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3",
                 "vipgossip_cluster": "web", "vipgossip_open": True, "vipgossip_options": {},
                 "vipgossip_checks": [], "vipgossip_vips": [
                     {"name": "web", "address": "10.0.0.9", "priorities": {"a": 7, "b": 9}}]}}})
    assert "\njoin = " in text and text.count('node "a"') == text.count('node "') == 2


@pytest.fixture(params=ansible.VERSIONS)
def controller(request, tmp_path):
    if ansible.missing():
        pytest.skip(ansible.missing())
    one = ansible.Controller(request.param, tmp_path)
    yield one
    one.close()


@pytest.mark.parametrize("keys", [{}, {"user": "root"}])
def test_a_user_without_the_scripts_socket_gets_the_command(controller, keys):
    if os.path.exists("/run/vipgossip-scripts.sock"):
        pytest.skip("the scripts' socket is enabled on this machine")
    done = controller.run_tasks("scripts", {
        "vipgossip_vips": [{"name": "web", "address": "10.0.0.9"}],
        "vipgossip_checks": [{"name": "db", "exec": ["/bin/echo", " user = "], **keys}]})
    assert done.returncode == 0 and "changed=0" in done.stdout, done.stdout
    assert ("systemctl enable --now vipgossip-scripts.socket" in done.stdout) == bool(keys)


def test_key_from_a_vault_needs_no_file(controller):
    password = ["--vault-password-file", "password"]
    (controller.directory / "password").write_text("not a secret\n")
    line = controller.run("ansible-vault", "encrypt_string", *password, "--name", "vipgossip_key",
                          KEY)
    group = controller.directory / "group_vars" / "vipgossip"
    group.mkdir(parents=True)
    (group / "vault.yml").write_text(line.stdout)
    done = controller.run_tasks("key_load", {}, *password)
    assert done.returncode == 0, done.stdout
    assert not list(controller.directory.glob("*.key"))


@pytest.mark.parametrize("existing", (None, "vipgossip-lab.key", ".vipgossip-lab.key"))
def test_a_new_key_is_hidden_from_the_inventory_and_an_existing_one_is_used(controller, existing):
    if existing:
        (controller.directory / existing).write_text(f"{KEY}\n")
    assert controller.run_tasks("key_load", {}).returncode == 0
    [key] = controller.directory.glob("*.key")
    assert key.name == (existing or ".vipgossip-lab.key")
    assert (key.read_text() == f"{KEY}\n") == bool(existing)


def test_a_preview_reads_the_key_file_and_does_not_warn_if_there_is_none(controller):
    key = controller.directory / "vipgossip-lab.key"
    (controller.directory / "show.yml").write_text(json.dumps([{
        "hosts": "a", "gather_facts": False,
        "tasks": [{"ansible.builtin.debug": {"msg": "<{{ __vipgossip_key }}>"}}]}]))
    for content in ("", KEY):
        if content:
            key.write_text(f"{content}\n")
        done = controller.run_tasks("key_load", {}, "--check")
        assert done.returncode == 0 and "WARNING" not in done.stdout, done.stdout
        shown = controller.run("ansible-playbook", "-i", "hosts.yml", "--check", "play.yml",
                               "show.yml")
        assert f"<{content}>" in shown.stdout, shown.stdout


@pytest.mark.parametrize("variables,why", [
    ({"vipgossip_install": "deb", "vipgossip_source": "/nowhere"},
     "no package in /nowhere/build-deb either, where scripts/package would build one"),
    ({"vipgossip_install": "host", "vipgossip_source": "/nowhere"}, "/nowhere has no source code"),
    ({"vipgossip_witness": "y"}, "vipgossip_witness is y: write true or false"),
    ({"vipgossip_nonlocal_bind": "y"}, "vipgossip_nonlocal_bind is y: write true or false"),
    ({"vipgossip_vips": [{"name": "web", "address": "10.0.0.9", "priorities": {"bb": 250}}]},
     "priorities for bb; allowed are the hosts of the group vipgossip, a."),
    ({"vipgossip_vips": [], "vipgossip_pools": [
        {"name": "lan", "address": "10.0.0.9", "priorities": {"bb": 250}}]}, "priorities for bb"),
    ({"vipgossip_address": ["10.0.0.1", "lb1.example"]}, "write an IP address or a list of them"),
], ids=["package", "source", "witness", "sysctl", "priorities", "pool", "address"])
def test_what_would_be_misread_is_refused_before_the_first_node(controller, variables, why):
    done = controller.run_tasks("check", {
        "vipgossip_install": "none", "vipgossip_vips": [{"name": "web", "address": "10.0.0.9"}],
        **variables})
    assert done.returncode != 0
    assert why in " ".join(done.stdout.split()), done.stdout


def test_the_source_may_be_below_the_home_directory(controller):
    (controller.directory / "clone").mkdir()
    (controller.directory / "clone/CMakeLists.txt").touch()
    done = controller.run_tasks("check", {
        "vipgossip_install": "host", "vipgossip_source": "~/clone", "vipgossip_address": "10.0.0.1",
        "vipgossip_vips": [{"name": "web", "address": "10.0.0.9"}]})
    assert done.returncode == 0, done.stdout


SERVICE_DOWN = {"holder_unhealthy": "critical", "check_failed": "critical"}


@pytest.mark.parametrize("problems,fails,waits", [
    ({}, False, False),
    (SERVICE_DOWN, False, False),
    ({"check_failed": "warning"}, False, False),
    ({"no_standby": "warning"}, False, True),
    ({**SERVICE_DOWN, "no_standby": "warning"}, False, True),
    ({**SERVICE_DOWN, "split_brain": "critical"}, True, True),
], ids=["ok", "service", "standby's service", "warning", "service and warning", "critical"])
def test_the_last_step_does_what_the_readme_says(controller, problems, fails, waits):
    code = 2 if "critical" in problems.values() else 1 if problems else 0
    view = {"starting": False, "problem_codes": [*problems], "problem_levels": [*problems.values()]}
    tool = controller.directory / "bin/vipgossip"
    tool.parent.mkdir()
    tool.write_text(f"""#!/bin/sh
        case $* in *--json) echo '{json.dumps(view)}' ;; *) echo the headline ;; esac
        exit {code}""")
    tool.chmod(0o755)
    done = controller.run_tasks("verify", {"vipgossip_prefix": str(controller.directory),
                                           "vipgossip_wait": 2})
    assert (done.returncode != 0, "RETRYING" in done.stdout) == (fails, waits), done.stdout
    assert ("the headline" in done.stdout) == bool(problems)
    assert ("the service behind it is not running" in done.stdout) == (code == 2 and not fails)


# dpkg compares versions for real. An empty value makes the query fail.
PACKAGE_TOOLS = {
    "apt-get": "true",
    "dpkg": '[ "$1" = --print-architecture ] || exec /usr/bin/dpkg "$@"; echo $ARCH | grep .',
    "dpkg-query": 'case $3 in vipgossip) echo $STATE ;; *) echo $LIBC ;; esac | grep .',
    "rpm": '[ -n "$RPM" ]',
    "uname": 'echo $MACHINE',
}
RELEASE = ["vipgossip_1.2.0_amd64.deb", "vipgossip_1.2.0_armhf.deb", "vipgossip-1.2.0-1.x86_64.rpm",
           "vipgossip-1.2.0-linux-amd64.tar.gz", "vipgossip-1.2.0-linux-armhf.tar.gz"]
ARMHF = {"ARCH": "armhf", "MACHINE": "armv7l"}
SYSTEMS = {
    "debian-11": ({"ARCH": "amd64", "LIBC": "2.31-13+deb11u11"}, RELEASE[3]),
    "debian-12": ({"ARCH": "amd64", "LIBC": "2.36-9+deb12u13", "RPM": "yes"}, RELEASE[0]),
    "debian-13": ({"ARCH": "amd64", "LIBC": "2.41-12"}, RELEASE[0]),
    "ubuntu-22": ({"ARCH": "amd64", "LIBC": "2.35-0ubuntu3"}, RELEASE[3]),
    "ubuntu-24": ({"ARCH": "amd64", "LIBC": "2.39-0ubuntu8"}, RELEASE[0]),
    "own-deb": ({"ARCH": "amd64", "LIBC": "2.35-0ubuntu3", "STATE": "installed"}, RELEASE[0]),
    "armhf-12": ({**ARMHF, "LIBC": "2.36-9+rpt2+deb12u13"}, RELEASE[1]),
    "armhf-13": ({**ARMHF, "LIBC": "2.41-12"}, RELEASE[4]),
    "rhel": ({"RPM": "yes"}, RELEASE[2]),
    "rhel-with-dpkg": ({"ARCH": "amd64", "RPM": "yes"}, RELEASE[2]),
    "arch": ({}, RELEASE[3]),
}


def chosen_files(controller, systems, *arguments):
    """Returns the file of the release for each host. `systems` has their environments."""
    at = controller.directory
    (at / "hosts.yml").write_text(json.dumps({"vipgossip": {
        "hosts": {name: {"system": system} for name, system in systems.items()},
        "vars": {"ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3",
                 "vipgossip_cluster": "lab", "vipgossip_release": str(at / "release"),
                 "vipgossip_address": "10.0.0.1",
                 "vipgossip_vips": [{"name": "web", "address": "10.0.0.9"}]}}}))
    (at / "play.yml").write_text(json.dumps([{
        "hosts": "all", "gather_facts": False, "environment": "{{ system }}", "tasks": [
            {"ansible.builtin.include_role": {"name": str(ROLE), "tasks_from": "check"}},
            {"ansible.builtin.debug": {
                "msg": "{{ inventory_hostname }} gets {{ __vipgossip_artifact | basename }}"}}]}]))
    extra = json.dumps({"__vipgossip_unpacked": "{{ system.MANIFEST | default('/nonexistent') }}"})
    done = controller.run("ansible-playbook", "-i", "hosts.yml", "-e", extra, *arguments,
                          "play.yml")
    assert done.returncode == 0 and not ansible.Result(done).changed(), done.stdout
    return dict(re.findall(r'"(\S+) gets (\S+)"', done.stdout))


def test_each_host_gets_the_file_of_the_release_that_fits_it(controller):
    """The hosts are this machine, with package tools that reply as those of each system do."""
    at = controller.directory
    for name in ("bin", "release"):
        (at / name).mkdir()
    for name, script in PACKAGE_TOOLS.items():
        (at / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (at / "bin" / name).chmod(0o755)
    for name in RELEASE:
        (at / "release" / name).touch()
    common = {"PATH": f"{at}/bin:/usr/bin", "MACHINE": "x86_64"}
    systems = {name: {**common, **system} for name, (system, _) in SYSTEMS.items()}
    assert chosen_files(controller, systems) == {name: file for name, (_, file) in SYSTEMS.items()}


def stanza(package, extra=""):
    return (f"Package: {package}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\n"
            f"Description: none\n{extra}")


def apt_host(root, offered=None, listed=None, installed=None):
    """Returns the environment of an apt that lives in `root`. Its mirror, its lists and its dpkg
    each know the given package. Without `offered`, the mirror is unreachable."""
    for name in ("etc/apt/apt.conf.d", "var/lib/apt/lists/partial", "var/cache/apt", "mirror"):
        (root / name).mkdir(parents=True)
    (root / "status").write_text(
        stanza(installed, "Status: install ok installed\n") if installed else "")
    (root / "etc/apt/sources.list").write_text(f"deb [trusted=yes] copy:{root}/mirror ./\n")
    (root / "apt.conf").write_text(
        f'Dir "{root}"; Dir::State::status "{root}/status"; APT::Sandbox::User "root";\n'
        f'APT::Update::Post-Invoke {{ "echo ran >>{root}/hook"; }};\n')
    environment = {"APT_CONFIG": str(root / "apt.conf")}
    index, place = root / "mirror/Packages", "Filename: library.deb\nSize: 1\n"
    if listed:
        index.write_text(stanza(listed, place))
        subprocess.run(["apt-get", "update"], env=environment, check=True, timeout=60)
        index.unlink()
    if offered:
        index.write_text(stanza(offered, place))
    return environment


def contents(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


@pytest.mark.parametrize("arguments", [[], ["--check"]])
def test_a_host_gets_the_tarball_if_apt_cannot_install_the_libraries(controller, arguments):
    at = controller.directory
    arch = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    deb, tarball = f"vipgossip_1.2.0_{arch}.deb", f"vipgossip-1.2.0-linux-{arch}.tar.gz"
    (at / "release").mkdir()
    (at / "release" / tarball).touch()
    (at / "package/DEBIAN").mkdir(parents=True)
    (at / "package/DEBIAN/control").write_text(stanza("vipgossip", "Depends: libsodium23\n"))
    subprocess.run(["dpkg-deb", "--nocheck", "--build", at / "package", at / "release" / deb],
                   check=True, timeout=60)
    hosts = {
        "no-lists": ({"offered": "libsodium23"}, deb),
        "lists-lack-it": ({"offered": "libsodium23", "listed": "libsodium18"}, deb),
        "unstable": ({"offered": "libsodium26"}, tarball),
        "only-lists-have-it": ({"offered": "libsodium26", "listed": "libsodium23"}, tarball),
        "still-installed": ({"offered": "libsodium26", "installed": "libsodium23"}, deb),
        "no-mirror": ({}, deb),
        "no-mirror-with-tarball": ({}, tarball),
    }
    systems = {name: apt_host(at / "apt" / name, **apt) for name, (apt, _) in hosts.items()}
    systems["no-mirror-with-tarball"]["MANIFEST"] = __file__
    before = contents(at / "apt")
    assert chosen_files(controller, systems, *arguments) == {
        name: file for name, (_, file) in hosts.items()}
    assert contents(at / "apt") == before


def test_check_of_a_socket_that_is_a_groups_restarts_the_daemon_once(make_cluster):
    """Ansible runs on the host itself: its one node gets a check of Docker's socket, and one with a
    password."""
    if ansible.missing():
        pytest.skip(ansible.missing())
    cluster = make_cluster(1)
    host = systemd.Machine(cluster["n1"].host)
    cluster.closers.append(host.close)
    host.write("cluster.key", cluster.key)
    host.write("vipgossip.conf", config.text({
        **cluster.config, "key_file": "/etc/vipgossip/cluster.key"}), 0o644)
    shutil.copytree(ansible.PLAYBOOKS, host.root / "srv/ansible")
    (host.root / "srv/hosts.yml").write_text(json.dumps({"vipgossip": {"hosts": {"n1": {
        "ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3",
        "vipgossip_address": cluster["n1"].host.v4, "vipgossip_key": cluster.key.strip(),
        "vipgossip_cluster": cluster.config["cluster"], "vipgossip_install": "none",
        "vipgossip_vips": [{"name": name, "address": vip["address"]}
                           for name, vip in cluster.config["vip"].items()],
        "vipgossip_checks": [{"name": "engine", "docker": "/srv/docker.sock"},
                             {"name": "db", "exec": ["/bin/true", "-phunter2"]}]}}}}))
    engine = mock_docker.Engine(host.root / "srv/docker.sock", "1.43").join("n1")
    cluster.closers.append(engine.close)
    host.boot()
    host.call("groupadd", "vg-engine")
    host.call("chown", "root:vg-engine", "/srv/docker.sock")
    host.call("chmod", "0660", "/srv/docker.sock")
    host.call("chmod", "0700", "/etc/vipgossip")

    def deploy():
        """The daemon's process, and how much was changed."""
        done = host.call("env", "LC_ALL=C.UTF-8", "HOME=/root", "ansible-playbook", "-i",
                         "/srv/hosts.yml", "--diff", "-v", "/srv/ansible/deploy.yml",
                         seconds=ansible.PLAY_SECONDS)
        result = ansible.Result(done)
        assert result.code == 0 and "hunter2" not in result.text, result.text
        assert (host.root / "etc/vipgossip/vipgossip.conf").stat().st_mode & 0o777 == 0o640
        assert (host.root / "etc/vipgossip").stat().st_mode & 0o777 == 0o710
        return host.show("MainPID"), result.changed()

    before = host.show("MainPID")
    after, _ = deploy()
    assert after != before
    assert [check["ok"] for check in host.facts()["checks"]] == [True, True]
    assert deploy() == (after, {})


def test_a_service_gets_its_polkit_rule_on_a_host_without_apt():
    if ansible.missing():
        pytest.skip(ansible.missing())
    with contextlib.closing(ansible.Fleet("2.14", 1, members=1)) as fleet:
        host = fleet.hosts["n1"]
        fleet.inventory = fleet.vary(vipgossip_vips=[
            {"name": "web", "address": ansible.VIP, "service": ["web.service"]}])
        play = fleet.directory / "units"
        play.with_suffix(".yml").write_text(json.dumps([{
            "hosts": "n1", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": {
                "name": str(ROLE), "tasks_from": "units"}}]}]))
        assert host.call("mv", "/usr/bin/apt-get", "/usr/lib/polkit-1", "/srv").returncode == 0
        assert "'service' needs polkit" in fleet.play(play).text
        assert host.call("mv", "/srv/polkit-1", "/usr/libexec").returncode == 0
        done = fleet.play(play)
        assert done.code == 0, done.text
        assert '["web.service"]' in host.path("etc/polkit-1/rules.d/50-vipgossip.rules").read_text()


def test_a_host_needs_no_directories_for_sysctls_and_modules():
    if ansible.missing():
        pytest.skip(ansible.missing())
    with contextlib.closing(ansible.Fleet("2.14", 1, members=1)) as fleet:
        host = fleet.hosts["n1"]
        play = fleet.directory / "host"
        play.with_suffix(".yml").write_text(json.dumps([{
            "hosts": "n1", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": {
                "name": str(ROLE), "tasks_from": "host"}}]}]))
        assert host.call("rm", "-rf", "/etc/modules-load.d", "/etc/sysctl.d").returncode == 0
        done = fleet.play(play)
        assert done.code == 0, done.text
        assert host.path("etc/sysctl.d/50-vipgossip.conf").exists()
        assert not host.path("etc/modules-load.d").exists()


def replace(file, old, new):
    text = file.read_text()
    assert old in text
    file.write_text(text.replace(old, new))


@pytest.mark.parametrize("way", ["host", "controller"])
def test_what_is_built_is_installed_and_then_upgraded(tmp_path, way):
    if ansible.missing():
        pytest.skip(ansible.missing())
    source = tmp_path / "source"
    chroot.copy_tree(source)
    # Without the optimiser, the builds take a third of the time.
    replace(source / "CMakeLists.txt", "\nproject(",
            '\nset(CMAKE_C_FLAGS_RELWITHDEBINFO "" CACHE STRING "")\nproject(')
    with contextlib.closing(ansible.Fleet("2.14", 1, members=1)) as fleet:
        def play(*arguments):
            result = fleet.play(*arguments)
            assert result.code == 0, result.text

        # The VIP has nowhere to go during the upgrade.
        fleet.inventory = fleet.vary(vipgossip_install=way, vipgossip_source=str(source),
                                     vipgossip_force=True)
        play("deploy")
        replace(source / "src/daemon/engine/status/status_reply.c", "version), VG_VERSION",
                'version), VG_VERSION "+1"')
        play("upgrade")
        assert fleet.hosts["n1"].status()["version"].endswith("+1")
        tools = fleet.hosts["n1"].path("opt/vipgossip-tools")
        assert fleet.hosts["n1"].call("mkdir", "-p", "/opt/vipgossip-tools/bin").returncode == 0
        play("remove", "-e", "node=all")
        assert not fleet.hosts["n1"].path("usr/local/sbin/vipgossipd").exists()
        assert not tools.exists()
