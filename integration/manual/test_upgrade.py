# SPDX-License-Identifier: MIT
"""docs/UPGRADE.md as printed and under load: from the previous release's own package, collection
and stack to those of this tree, and back. Run by `scripts/test --long upgrade`, which prints the
figures."""
import contextlib
import json
import re
import shutil
import subprocess
import threading
import time

import pytest

from lab import ansible, artifacts, docker_hosts, earlier, network, pages, paths, pool, quick_start
from bundle import collection  # lab.artifacts has put scripts/ into the path

pytestmark = pytest.mark.long
PAGE = "docs/UPGRADE.md"
PORT = "443"
NO_HOLDER_MS = 500  # about a millisecond on an idle machine
both_settings = pytest.mark.parametrize("keep", ("", "10m"), ids=("default", "keep_connections"))


class Client:
    """Alternates between a request on a new connection and one on a kept-alive connection, which
    it opens again after a failure. Records who replied to each, or an empty name."""

    def __init__(self, ns, address):
        self.target = (ns, address, PORT)
        self.fresh, self.kept, self.connection = [], [], None
        self.outage_ms = 0
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.run)
        self.thread.start()

    def ask_kept(self):
        with contextlib.suppress(OSError):
            self.connection = self.connection or pool.connect(*self.target)
            if name := pool.request(self.connection).service:
                return name
        self.disconnect()
        return ""

    def disconnect(self):
        if self.connection:
            self.connection.close()
        self.connection = None

    def run(self):
        failed_at = None
        while not self.ended.wait(0.005):
            began = time.monotonic()
            self.fresh.append(pool.ask(*self.target).service)
            self.kept.append(self.ask_kept())
            if failed_at:
                self.outage_ms = max(self.outage_ms, 1000 * (began - failed_at))
            failed_at = None if self.fresh[-1] and self.kept[-1] else failed_at or began

    def close(self):
        self.ended.set()
        self.thread.join()
        self.disconnect()

    def has_seen_two_servers(self):
        return any(before and kept and kept != before == after
                   for before, kept, after in zip(self.fresh, self.kept, self.fresh[1:]))


@pytest.fixture
def load(request, capsys):
    """Judges a step at the client and at the kernels. The audit looks for two holders."""
    @contextlib.contextmanager
    def run(step, watch, address, keep):
        since_ns, before = time.monotonic_ns(), watch.changes(address)
        with contextlib.closing(Client(watch.network.hosts[network.CLIENT].ns, address)) as client:
            yield
        moves, gap_ms = watch.changes(address) - before, watch.max_gap_ms(address, since_ns)
        lost = [names.count("") for names in (client.fresh, client.kept)]
        with capsys.disabled():
            print(f"\n{request.node.name}, {step}: {moves} moves; of {len(client.fresh)} requests "
                  f"each, {lost[0]} failed on new connections and {lost[1]} on kept-alive ones; "
                  f"longest outage {client.outage_ms:.0f} ms, no holder for {gap_ms:.1f} ms, "
                  f"two holders for {watch.dual_ms(address, since_ns):.1f} ms")
        assert moves and gap_ms < NO_HOLDER_MS
        # A plain move ends each connection that is open at that moment.
        assert max(lost) <= (0 if keep else moves)
        assert client.has_seen_two_servers() == bool(keep)
    return run


@pytest.fixture(scope="module")
def old():
    if reason := earlier.missing():
        pytest.skip(reason)
    return earlier.release()


@pytest.fixture(scope="module")
def new(tmp_path_factory):
    folder = tmp_path_factory.mktemp("release")
    artifacts.deb(folder)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SOURCE_DATE_EPOCH", "1000000000")
        collection.write(folder)
    return folder


def package(release):
    [found] = release.glob("*.deb")
    return found


def version(release):
    return package(release).name.split("_")[1]


@pytest.fixture
def fleet():
    """Two hosts with a server each. n1 is preferred."""
    if reason := ansible.missing():
        pytest.skip(reason)
    with contextlib.closing(ansible.Fleet("2.14", 2, members=2)) as one:
        for name, host in one.hosts.items():
            # A host inherits this machine's files. In a container, this one forbids any restart.
            (host.root / "usr/sbin/policy-rc.d").unlink(missing_ok=True)
            server = subprocess.Popen(host.host.ns.command(paths.tool("vg-answer"), name, PORT))
            one.closers += [server.wait, server.kill]
        yield one


def settle(fleet):
    fleet.settle()
    pool.until(lambda: not any(host.status()["starting"] for host in fleet.hosts.values()),
               "no node is starting")


def assert_running(fleet, release):
    assert {host.status()["version"] for host in fleet.hosts.values()} == {version(release)}


def paste(host, release, commands):
    """Runs the commands in an empty folder with the release's package. Confirms what apt asks."""
    folder = host.run("-d", program="mktemp").strip()
    shutil.copy(package(release), host.path(folder))
    done = host.call("sh", "-c", 'cd "$0" && yes | sh -ec "$1"', folder, commands, seconds=120)
    assert done.returncode == 0, done.stdout


@both_settings
def test_the_package_is_upgraded_and_downgraded(old, new, fleet, load, keep):
    install = pages.block(PAGE, "apt-get install")
    setting = f'keep_connections = "{keep}"' if keep else ""
    for name, host in fleet.hosts.items():
        host.write("cluster.key", "A" * 43 + "=\n")
        host.write("vipgossip.conf", f'''cluster = "web"
            check "up" {{ exec = "/bin/true"  interval = "10s"  timeout = "10s" }}
            node "{name}" {{ priority = {fleet.host_vars(int(name[1:]))["vipgossip_priority"]} }}
            vip "web" {{ address = "{ansible.VIP}"  {setting} }}\n''', 0o644)
        paste(host, old, f"{install}systemctl restart vipgossipd")
    settle(fleet)
    for step, release, commands in (
            ("upgrade", new, pages.block(PAGE, "dpkg-deb -x vipgossip_*") + install),
            ("downgrade", old, pages.block(PAGE, "dpkg-deb -x vipgossip_1"))):
        with load(step, fleet.watch, ansible.VIP, keep):
            for host in reversed(fleet.hosts.values()):
                paste(host, release, commands)
                settle(fleet)
        assert_running(fleet, release)


@both_settings
def test_the_collection_upgrades_and_downgrades(old, new, fleet, load, keep):
    folder, inventory = fleet.directory / "release", fleet.directory / "inventory/hosts.yml"
    inventory.parent.mkdir()
    vip = {"name": "web", "address": ansible.VIP, **({"keep_connections": keep} if keep else {})}

    def play(release, playbook):
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(release, folder)
        inventory.write_text(json.dumps(
            fleet.vary(vipgossip_release=str(folder), vipgossip_vips=[vip])))
        commands = pages.block(PAGE, "ansible-galaxy").replace(".upgrade", f".{playbook}")
        done = fleet.controller.run(
            "setsid", "-w", "sh", "-c", 'echo | sh -ec "$0"',
            commands.replace("/srv/vipgossip-release", str(folder)),
            inside=lambda words: fleet.net.hosts[network.CLIENT].ns.command(*words))
        assert done.returncode == 0, done.stdout
        [manifest] = fleet.directory.glob(".ansible/collections/*/*/*/MANIFEST.json")
        assert json.loads(manifest.read_text())["collection_info"]["version"] == version(release)
        settle(fleet)
        assert_running(fleet, release)

    play(old, "deploy")
    files = fleet.files()
    with load("upgrade", fleet.watch, ansible.VIP, keep):
        play(new, "upgrade")
    with load("downgrade", fleet.watch, ansible.VIP, keep):
        play(old, "upgrade")
    assert fleet.files() == files


def settle_stack(site, release):
    def is_well(host):
        view = json.loads(host.sh(f"docker exec {docker_hosts.TASK} vipgossip status --json",
                                  check=False) or "null")
        return view and (view["status"], view["starting"], view["version"], len(view["nodes"])) == (
            "ok", False, version(release), len(site.all))
    docker_hosts.until(lambda: all(map(is_well, site.all)), "all is well")


def with_values(variables):
    return dict(re.findall(r"(?m)^(\w+)=(.+)$", variables))


def deploy(site, release):
    manager = site.all[0]
    manager.sh(pages.block(PAGE, "sed -i").replace("VERSION", version(release)))
    settle_stack(site, release)
    query = pages.block("docs/DOCKER.md", "docker service inspect -f '{{with .UpdateStatus}}")
    docker_hosts.until(lambda: manager.sh(query) != "updating", "the update has ended")
    assert manager.sh(query) == "completed"


@both_settings
def test_the_stack_is_upgraded_and_downgraded(old, new, load, keep):
    with pool.site(2, "docker20") as site:
        site.boot()
        manager = site.all[0]
        for host in site.all:
            host.sh(f"docker tag vipgossip localhost:0/vipgossip:{version(new)}")
            host.sh("docker load", next(old.glob("*-image-*")).read_bytes())
            site.hosts.join(host, "worker")
        manager.sh("docker service create -q --no-resolve-image --name web_proxy --mode global "
                   f"--publish mode=host,published={PORT},target={PORT} "
                   f"-e 'NODE={{{{.Node.Hostname}}}}' --entrypoint busybox {pool.IMAGE} "
                   f"sh -c 'exec vg-answer $NODE {PORT}'")
        # These settings exist only in the shell of the first deploy.
        shutil.copy(old / "stack.yml", manager.root() / "root")
        manager.sh(f"""head -c 32 /dev/urandom | base64 | docker secret create vipgossip.key -
            export VIPGOSSIP_IMAGE=localhost:0/vipgossip:{version(old)}
            export VIPGOSSIP_VIRTUAL_IPS={quick_start.VIP} VIPGOSSIP_FOLLOW=web_proxy
            {f"export VIPGOSSIP_KEEP_CONNECTIONS={keep}" if keep else ""}
            docker stack deploy -c stack.yml vipgossip""")
        settle_stack(site, old)
        query, stack = pages.block(PAGE, "docker service inspect"), artifacts.stack().read_text()
        settings = with_values(manager.sh(query))
        for name, value in settings.items():
            stack = re.sub(rf"(?m)^( +{name}):.*", rf'\1: "{value}"', stack)
        manager.sh("cat >stack.yml", stack.encode())
        for step, release in (("upgrade", new), ("downgrade", old)):
            with load(step, site.watch, quick_start.VIP, keep):
                deploy(site, release)
            assert with_values(manager.sh(query)) == settings
