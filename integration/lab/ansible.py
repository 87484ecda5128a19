# SPDX-License-Identifier: MIT
"""A fleet of hosts with a systemd and an sshd each, and a controller with a real ansible that
reaches them over the network of the laboratory."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time

from lab import chroot, client, config, network, paths, roots, systemd, watch

PLAYBOOKS = paths.ROOT / "scripts" / "ansible"
ROLE = PLAYBOOKS / "roles" / "vipgossip"
# Releases of Debian, by the version of ansible-core that each has.
VERSIONS = {"2.14": "bookworm", "2.19": "trixie"}
# debootstrap does not find the last one by itself.
PACKAGES = ["ansible-core", "git", "openssh-client", "python3-cffi-backend"]
VIP = "10.77.0.100"
PLAY_SECONDS = 1200
TOOLS = ("ansible-playbook", "ssh", "ssh-keygen", "sshd")
RECAP = re.compile(r"^(\S+) +: ok=(\d+) +changed=(\d+) +unreachable=(\d+) +failed=(\d+)", re.M)


def missing():
    """Why it cannot be had here, or None."""
    for program in TOOLS:
        if shutil.which(program, path=os.environ["PATH"] + ":/usr/sbin") is None:
            return f"{program} is not installed"
    return systemd.missing() or roots.missing()


def stage(directory):
    """The programs of the build, as they are installed."""
    subprocess.run(["cmake", "--install", paths.BUILD, "--prefix", "/usr/local"], check=True,
                   capture_output=True, timeout=60, env={**os.environ, "DESTDIR": str(directory)})
    return directory


def archive(directory):
    """The same for vipgossip_archive."""
    root = stage(directory / "archive")
    file = directory / "vipgossip.tar.gz"
    subprocess.run(["tar", "-C", root, "-czf", file, "."], check=True, timeout=60)
    return str(file)


class Controller:
    """A real ansible: that of this machine, or of another release, on top of this one's kernel."""

    def __init__(self, version, directory):
        self.directory = directory
        self.chroot = None
        # Below a test's directory, the path of an ssh socket could exceed the kernel's limit.
        self.sockets = pathlib.Path(tempfile.mkdtemp(prefix="vg-ssh-"))
        # By default, ansible polls for results every millisecond.
        (directory / ".ansible.cfg").write_text("[defaults]\ninternal_poll_interval = 0.01\n")
        if VERSIONS[version] != roots.SUITE:
            root = roots.debian(PACKAGES, VERSIONS[version])
            self.chroot = chroot.Chroot(root)
            self.share(paths.ROOT)
            self.share(directory)
            self.share(self.sockets)

    def share(self, directory):
        """That it can read there what is here."""
        if self.chroot is not None:
            self.chroot.share(directory)

    def run(self, *command, inside=list):
        """The finished program, its errors in the output; `inside` puts it into a network."""
        words = ["env", "-C", self.directory, *command]
        return subprocess.run(
            inside(self.chroot.command(*words) if self.chroot else words),
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=PLAY_SECONDS, check=False,
            env={**os.environ, "HOME": str(self.directory), "LC_ALL": "C.UTF-8",
                 "ANSIBLE_NOCOLOR": "1", "ANSIBLE_HOST_KEY_CHECKING": "False",
                 "ANSIBLE_PIPELINING": "True", "ANSIBLE_FORKS": "8",
                 "ANSIBLE_SSH_CONTROL_PATH_DIR": str(self.sockets)})

    def run_tasks(self, name, variables, *arguments):
        """One file of tasks of the role, with this machine for its only host."""
        group = self.directory / "group_vars" / "vipgossip"
        group.mkdir(parents=True, exist_ok=True)
        (group / "main.json").write_text(json.dumps({
            "ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3",
            "vipgossip_cluster": "lab", **variables}))
        (self.directory / "hosts.yml").write_text(json.dumps({"vipgossip": {"hosts": {"a": {}}}}))
        (self.directory / "play.yml").write_text(json.dumps([{
            "hosts": "a", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": {
                "name": str(ROLE), "tasks_from": name}}]}]))
        return self.run("ansible-playbook", "-i", "hosts.yml", *arguments, "play.yml")

    def close(self):
        if self.chroot is not None:
            self.chroot.close()
        shutil.rmtree(self.sockets, ignore_errors=True)


class Host(systemd.Machine):
    """Boots to sshd. Nothing of vipgossip is there, nor python3-apt, which a small host lacks."""

    def __init__(self, host, public_key):
        self.public_key = public_key
        super().__init__(host, "ssh.service")

    def fill(self):
        system = self.root / "etc" / "systemd" / "system"
        for wants in system.glob("*.wants"):
            shutil.rmtree(wants)
        (system / "vg.target").write_text(systemd.TARGET.format("ssh.service"))
        (self.root / "etc" / "fstab").write_text("")
        # Other tests run daemons here whose state has its usual place.
        shutil.rmtree(self.root / "var/lib/vipgossip", ignore_errors=True)
        # The host reaches no mirror, and apt would parse these lists for seconds at each call.
        shutil.rmtree(self.root / "var/lib/apt/lists")
        (self.root / "var/lib/apt/lists/partial").mkdir(parents=True)
        for module in (self.root / "usr/lib/python3/dist-packages").glob("apt_pkg.*"):
            module.unlink()
        # bash would run this machine's start-up files for each task.
        for name in ("root/.bashrc", "etc/bash.bashrc"):
            (self.root / name).write_text("")
        # dpkg would index this machine's manual pages after each installation.
        (self.root / "var/lib/man-db/auto-update").unlink(missing_ok=True)
        packages = self.root / "root/.local/lib/python3.11/site-packages"
        packages.mkdir(parents=True, exist_ok=True)
        shutil.copy(paths.ROOT / "integration/lab/zip_bytecode.py", packages / "usercustomize.py")
        ssh = self.root / "root" / ".ssh"
        ssh.mkdir(mode=0o700, exist_ok=True)
        (ssh / "authorized_keys").write_text(self.public_key)
        subprocess.run(["ssh-keygen", "-A", "-f", self.root], check=True, capture_output=True,
                       timeout=30)

    def is_started(self):
        return self.run("is-active", "ssh").strip() == "active"

    def path(self, name):
        """A file of the host as it is now, /run included."""
        return pathlib.Path(f"/proc/{self.init}/root/{name}")

    def tool(self, *arguments):
        return self.call("vipgossip", *arguments)

    def status(self):
        done = self.tool("status", "--json")
        return json.loads(done.stdout) if done.returncode < 3 else None


class Result:
    """What a playbook did."""

    def __init__(self, done):
        self.code = done.returncode
        self.text = done.stdout
        self.hosts = {name: {"changed": int(changed), "failed": int(failed) + int(gone)}
                      for name, _, changed, gone, failed in RECAP.findall(done.stdout)}

    def changed(self):
        return {name: host["changed"] for name, host in self.hosts.items() if host["changed"]}


class Fleet:
    """Hosts n1..nN, booted; the first `members` of them are in the inventory."""

    def __init__(self, version, hosts, members):
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="vg-ctl-"))
        self.closers = [lambda: shutil.rmtree(self.directory, ignore_errors=True)]
        try:
            self.controller = Controller(version, self.directory)
            self.closers.append(self.controller.close)
            self.net = network.Network(hosts)
            self.closers.append(self.net.close)
            self.watch = watch.Watch(self.net)
            self.closers.append(self.watch.close)
            self.closers.append(client.Services(self.net).close)
            netns_key = self.directory / "id"
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", netns_key],
                           check=True, timeout=30)
            public = netns_key.with_suffix(".pub").read_text()
            self.hosts = {}
            for number in range(1, hosts + 1):
                host = Host(self.net.hosts[f"n{number}"], public)
                self.closers.append(host.close)
                self.hosts[f"n{number}"] = host
                host.boot()
            self.inventory = self.first_inventory(members)
        except BaseException:
            self.close()
            raise

    def close(self):
        """Takes everything away, whatever happened; the last thing made goes first."""
        while self.closers:
            try:
                self.closers.pop()()
            except Exception as error:  # the rest has to go all the same
                print(f"fleet: closing: {error}")

    def first_inventory(self, members):
        return {"vipgossip": {
            "hosts": {f"n{number}": self.host_vars(number) for number in range(1, members + 1)},
            "vars": {
                "ansible_user": "root",
                "ansible_ssh_private_key_file": str(self.directory / "id"),
                "ansible_python_interpreter": "/usr/bin/python3",
                "vipgossip_cluster": "lab",
                "vipgossip_vips": [{"name": "web", "address": VIP, "keep_connections": "10m"}],
                "vipgossip_wait": 30,
            }}}

    def host_vars(self, number):
        name = f"n{number}"
        return {"ansible_host": self.net.hosts[name].v4, "vipgossip_priority": 210 - 10 * number}

    def vary(self, hosts=None, **group):
        """The inventory with these variables; `hosts` adds or changes hosts."""
        return config.merge(self.inventory, {"vipgossip": {"vars": group, "hosts": hosts or {}}})

    def play(self, name, *arguments, inventory=None):
        """Runs a playbook of the tree from the controller, which is the host of the client. An
        inventory is a dictionary, or the name of one in the directory of the controller."""
        file = inventory if isinstance(inventory, str) else "hosts.yml"
        if file != inventory:
            (self.directory / file).write_text(json.dumps(inventory or self.inventory))
        began = time.monotonic()
        done = self.controller.run(
            "ansible-playbook", "-i", file, *arguments, PLAYBOOKS / f"{name}.yml",
            inside=lambda words: self.net.hosts[network.CLIENT].ns.command(*words))
        print(f"{name}.yml: exit code {done.returncode} after {time.monotonic() - began:.0f} s")
        return Result(done)

    def client(self):
        one = client.Client(self.net, VIP, seconds=1200)
        self.closers.append(one.close)
        return one

    def members(self):
        return list(self.inventory["vipgossip"]["hosts"])

    def preferred(self):
        hosts = self.inventory["vipgossip"]["hosts"]
        return max(hosts, key=lambda name: hosts[name]["vipgossip_priority"])

    def settle(self, nodes=None, seconds=30):
        """Until the preferred host has the VIP, and all nodes say that all is well."""
        holder = self.preferred()
        deadline = time.monotonic() + seconds
        while True:
            verdicts = {name: self.hosts[name].tool("status") for name in nodes or self.members()}
            if self.holders() == {holder} and not any(v.returncode for v in verdicts.values()):
                return
            if time.monotonic() > deadline:
                raise AssertionError("\n".join(v.stdout for v in verdicts.values()))
            self.watch.wait(0.2)

    def key(self):
        """The cluster key on the controller."""
        return (self.directory / ".vipgossip-lab.key").read_text()

    def files(self):
        """What is configured on each node of the inventory."""
        return {(name, file): self.hosts[name].path(f"etc/vipgossip/{file}").read_text()
                for name in self.members() for file in ("vipgossip.conf", "cluster.key")}

    def pids(self):
        return {name: self.hosts[name].show("MainPID") for name in self.members()}

    def holders(self):
        return self.watch.holders(VIP)

    def turns(self):
        """Who had the VIP, in their order; who lost it and took it again counts once."""
        taken = [event.host for event in self.watch.of(VIP) if event.added]
        return [host for host, former in zip(taken, [None, *taken]) if host != former]
