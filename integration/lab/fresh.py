# SPDX-License-Identifier: MIT
"""A minimal system with an unpacked archive of the tree, and the ways in which people run its
scripts: as root, as an ordinary user, and in a container."""
import contextlib
import shutil
import subprocess

from lab import chroot, engine, netns, network, roots

USER = "user"
TREE = f"/home/{USER}/vipgossip"
SECONDS = 1500
# None of these may matter. Nothing listens at the proxy.
SETTINGS = ("PATH=/usr/bin:/bin", "LANG=de_DE.ISO-8859-1", "LC_ALL=tr_TR", "COLUMNS=50",
            "TZ=Asia/Kathmandu", "VIPGOSSIP_BUILD=/nowhere", "VIPGOSSIP_PEERS=nobody",
            "KEEPALIVED_PRIORITY=high", "PYTHONOPTIMIZE=1", "ALL_PROXY=http://127.0.0.1:9",
            "http_proxy=http://127.0.0.1:9")
# The kernel refuses a user namespace inside a chroot, so this changes the root mount.
PIVOT = """cd "$0"; mount -t proc proc proc; mount --rbind /sys/fs/cgroup sys/fs/cgroup
mount -t tmpfs tmpfs dev/shm; pivot_root . mnt; umount -l /mnt; "$@"; exit"""
CAPABILITIES_OF_DOCKER = ("-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,"
                          "+setpcap,+net_bind_service,+net_raw,+sys_chroot,+mknod,+setfcap")
Result = subprocess.CompletedProcess[str]


class System(chroot.Chroot):
    def __init__(self, suite: str) -> None:
        super().__init__(roots.debian(["apt"], suite))
        self.suite = suite

    def prepare(self) -> None:
        """Unpacks the tree as a user with umask 077 would."""
        # The later file of reach_mirror() names the real proxy, if there is one.
        (self.root / "etc/apt/apt.conf.d/00direct").write_text('Acquire::http::Proxy "DIRECT";\n')
        roots.reach_mirror(self.root)
        # An installed Debian has this source, but debootstrap adds none. It has clang-22.
        mirror = (self.root / "etc/apt/sources.list").read_text().split()[1]
        (self.root / "etc/apt/sources.list.d/security.list").write_text(
            f"deb {mirror}-security {self.suite}-security main\n")
        self.call("sh", "-ec", f"rm -rf /var/lib/apt/lists/*; useradd --create-home {USER}")
        chroot.copy_tree(self.root / TREE.lstrip("/"))
        self.call("chmod", "-R", "go=", f"/home/{USER}")

    def run(self, prefix: list[str], line: str) -> Result:
        self.call("chown", "-R", f"{USER}:", TREE)
        return subprocess.run(
            [*prefix, "env", "-i", *SETTINGS, "sh", "-c", f"umask 077; cd {TREE} && {line}"],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=SECONDS, check=False)

    def pivot(self, *command: str) -> list[str]:
        return ["unshare", "--mount", "--pid", "--kill-child", "bash", "-ec", PIVOT, str(self.root),
                *command]

    def as_root(self, line: str) -> Result:
        return self.run(self.pivot(), line)

    def as_user(self, line: str) -> Result:
        return self.run(
            self.pivot("setpriv", f"--reuid={USER}", f"--regid={USER}", "--init-groups"), line)

    def as_confined_root(self, line: str) -> Result:
        """Has the rights of a container, and unlike in_docker() it reaches the mirror."""
        return self.run(self.command("setpriv", f"--bounding-set={CAPABILITIES_OF_DOCKER}"), line)

    def in_docker(self, line: str) -> Result:
        """Uses a real container with the default options. Its image is only a frame for this
        system's folders, which saves copying them."""
        frame = self.directory / "frame"
        shutil.rmtree(frame, ignore_errors=True)
        for name in ("tmp", "run"):
            (frame / name).mkdir(parents=True)
        (frame / "tmp").chmod(0o1777)
        netns.run("cp", "-a", *(str(path) for path in self.root.iterdir()
                                if path.is_symlink() or path.name == "etc"), str(frame))
        with contextlib.closing(network.Network(1, client=False)) as net, \
                contextlib.closing(engine.Engine(net.hosts["n1"])) as docker:
            docker.start()
            docker.import_root(frame, "frame")
            volumes = [f"--volume={self.root}/{name}:/{name}"
                       for name in ("usr", "opt", "var", "home")]
            return self.run([engine.DOCKER, "-H", f"unix://{docker.socket}", "run", "--rm",
                             *volumes, "frame"], line)

    def enabled_services(self) -> list[str]:
        return sorted(str(path.relative_to(self.root))
                      for pattern in ("etc/systemd/*/*/*", "etc/rc?.d/S*")
                      for path in self.root.glob(pattern))
