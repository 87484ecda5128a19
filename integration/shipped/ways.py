# SPDX-License-Identifier: MIT
"""How each artifact is installed, run and removed: the commands of docs/INSTALL.md."""
import shlex

from shipped import hosts

PAGE = "0.0.0.0:9712"
PEER = "10.77.0.2 peer.test"
# What the system itself writes, whatever is installed.
# As RPM 6 does by default.
ENFORCE_SIGNATURES = "mkdir -p /etc/rpm; echo '%_pkgverify_level all' >/etc/rpm/macros.verify"
NOT_OURS = (r"^/(tmp|root)/|^/var/(log|cache|tmp)/|^/var/lib/(dpkg|apt|systemd|rpm|private)"
            r"|^/etc/([a-z]*-|\.pwd\.lock|\.updated|ld\.so\.cache)$")
NETWORK = "ip -o link | cut -d: -f2; ip -o -4 address | awk '{ print $2, $4 }'; ip route"
# Stand-ins for the two units that `vipgossip migrate` writes.
BOOT_ORDER = "vipgossip-boot-order.service"
WRITE_BOOT_ORDER = f"""printf '%s\\n' '[Unit]' Before=vipgossipd.service \\
        '[Service]' Type=oneshot ExecStart=/bin/true \\
        '[Install]' WantedBy=multi-user.target >/etc/systemd/system/{BOOT_ORDER}
    systemctl enable {BOOT_ORDER}"""
START_WATCHER = """printf '%s\\n' '[Service]' Type=exec 'ExecStart=/bin/sleep infinity' \\
        '[Install]' WantedBy=vipgossipd.service >/etc/systemd/system/vipgossip-migrate.service
    systemctl enable --now vipgossip-migrate.service"""


class Way:
    """A package on a host with systemd."""

    prefix = "/usr"

    def __init__(self, host: hosts.Host) -> None:
        self.host = host
        self.shared = host.shared

    def prepare(self) -> None:
        """Makes the host know and trust the peer's web server, and serve the page to others."""
        self.host.sh(f"""echo {PEER} >>/etc/hosts
            mkdir -p $(dirname {self.host.certificates})
            cp {self.shared}/peer.crt {self.host.certificates}
            cd /run/systemd/system 2>/dev/null || exit 0
            mkdir -p vipgossip-serve.service.d; cd vipgossip-serve.service.d
            printf '[Service]\\nEnvironment=LISTEN={PAGE}\\n' >listen.conf""")

    def install(self) -> None:
        raise NotImplementedError

    def remove(self) -> None:
        raise NotImplementedError

    def purge(self) -> None:
        raise NotImplementedError

    def install_earlier(self) -> None:
        """Puts programs and units where `cmake --install` does."""
        self.host.sh(f"""rm -rf /tmp/earlier; cp -R {self.shared}/earlier /tmp/earlier
            cd /tmp/earlier
            mv lib/systemd usr/lib
            sed -i -E 's,/usr/(s?bin/vipgossip),/usr/local/\\1,' usr/lib/systemd/system/*
            rm -r usr/share
            mkdir -p /usr/local
            cp -R usr/. /usr/local
            systemd-sysusers; systemd-tmpfiles --create vipgossip.conf
            systemctl daemon-reload; systemctl enable vipgossipd""")

    def upgrade_earlier(self) -> None:
        self.install()

    def reinstall(self) -> None:
        self.install()

    def configure(self, name: str) -> None:
        self.host.sh(f"""cp {self.shared}/{name} /etc/vipgossip/vipgossip.conf
            cp {self.shared}/cluster.key /etc/vipgossip
            chmod 600 /etc/vipgossip/cluster.key""")

    def start(self) -> None:
        self.host.sh("systemctl start vipgossipd vipgossip-serve")

    def run(self, script: str) -> tuple[int, str]:
        """Runs shell commands where vipgossip is installed."""
        return self.host.run(script)

    def log(self) -> str:
        return self.host.run("journalctl -o cat -u 'vipgossip*'")[1]

    def inventory(self) -> set[str]:
        """Lists all that an installation could leave behind."""
        return set(self.host.sh(f"""find / -xdev -path /usr/lib/modules -prune -o -print |
                grep -Ev '{NOT_OURS}'
            find /run -maxdepth 1 -name 'vipgossip*'
            cut -d: -f1 /etc/passwd /etc/group
            {NETWORK}; ! command -v nft >/dev/null || nft list tables""").splitlines())


class Deb(Way):
    def install(self) -> None:
        self.host.sh(f"dpkg -i {self.shared}/vipgossip_*.deb")

    def install_earlier(self) -> None:
        self.host.sh(f"dpkg -i {self.shared}/earlier.deb")

    def remove(self) -> None:
        self.host.sh("dpkg --remove vipgossip")

    def purge(self) -> None:
        self.host.sh("dpkg --purge vipgossip")


class Tarball(Way):
    prefix = "/usr/local"

    def install(self) -> None:
        self.host.sh(f"""cd /tmp; umask 077
            tar -xzf {self.shared}/vipgossip-*-linux-*.tar.gz
            vipgossip-*-linux-*/install
            rm -r vipgossip-*-linux-*""")

    def remove(self) -> None:
        self.host.sh("/usr/local/libexec/vipgossip/uninstall")

    def purge(self) -> None:
        self.host.sh("/usr/local/libexec/vipgossip/uninstall --purge")


class TarballWithoutSystemd(Tarball):
    def start(self) -> None:
        self.host.sh(f"""vipgossipd >>/tmp/log 2>&1 &
            echo $! >/tmp/pids
            vipgossip serve --listen {PAGE} >>/tmp/log 2>&1 &
            echo $! >>/tmp/pids""")

    def stop(self) -> None:
        self.host.sh("""for pid in $(cat /tmp/pids); do
                kill $pid
                while [ -e /proc/$pid/exe ]; do sleep 0.1; done
            done""")

    def reinstall(self) -> None:
        self.install()
        self.stop()
        self.start()

    def purge(self) -> None:
        code, said = self.host.run("/usr/local/libexec/vipgossip/uninstall --purge")
        assert code == 1 and "still running" in said, said
        self.stop()
        super().purge()

    def log(self) -> str:
        return self.host.run("cat /tmp/log")[1]


class Rpm(Way):
    def prepare(self) -> None:
        super().prepare()
        self.host.sh(f"{ENFORCE_SIGNATURES}; rpm -i --nosignature {self.shared}/shell.rpm")

    def install(self) -> None:
        self.host.sh(f"rpm -U --nosignature {self.shared}/vipgossip-*.rpm; rpm --verify vipgossip")

    def upgrade_earlier(self) -> None:
        self.host.sh("""systemctl disable --now vipgossipd vipgossip-serve
            cd /tmp/earlier/usr
            find . -type f | sed 's,^.,/usr/local,' | xargs rm
            rmdir /usr/local/libexec/vipgossip""")
        self.install()
        self.start()

    def reinstall(self) -> None:
        self.host.sh(f"rpm --reinstall --nosignature {self.shared}/vipgossip-*.rpm")

    def remove(self) -> None:
        self.host.sh("rpm -e vipgossip")

    def purge(self) -> None:
        self.host.sh("/usr/libexec/vipgossip/setup purge && rpm -e vipgossip")


class Image(Way):
    options = ""
    mounts = ""
    configuration = ""

    def prepare(self) -> None:
        """The name and the certificate of the peer are options of the container."""

    def install(self) -> None:
        self.host.sh(f"docker load -i {self.shared}/vipgossip-*-image-*.tar.gz")

    def install_earlier(self) -> None:
        """Mounts the programs of the earlier image into this one."""
        self.install()
        self.mounts = " ".join(f"-v {self.shared}/earlier/{path}:/{path}:ro" for path in (
            "usr/sbin/vipgossipd", "usr/bin/vipgossip", "usr/libexec/vipgossip/vipgossip-engine",
            "usr/libexec/vipgossip/vipgossip-checker", "usr/libexec/vipgossip/vipgossip-serve"))

    def upgrade_earlier(self) -> None:
        self.mounts = ""
        self.host.sh("docker stop vipgossip; docker rm vipgossip")
        self.start()

    def reinstall(self) -> None:
        self.install()
        self.upgrade_earlier()

    def configure(self, name: str) -> None:
        self.configuration = f"{self.shared}/{name}"

    def start(self) -> None:
        address, name = PEER.split()
        self.host.sh(f"""docker run -d --name vipgossip --net=host --cap-drop=ALL \\
                --cap-add=NET_ADMIN --cap-add=NET_RAW --read-only --tmpfs /run/vipgossip \\
                -v vipgossip:/var/lib/vipgossip --add-host {name}:{address} \\
                -v {self.configuration}:/etc/vipgossip/vipgossip.conf:ro \\
                -v {self.shared}/cluster.key:/etc/vipgossip/cluster.key:ro \\
                -v {self.shared}/peer.crt:{self.host.certificates}:ro \\
                {self.mounts} {self.options} vipgossip
            docker exec -d vipgossip vipgossip serve --listen {PAGE}""")

    def run(self, script: str) -> tuple[int, str]:
        return self.host.run(f"docker exec vipgossip sh -ec {shlex.quote(script)}")

    def log(self) -> str:
        return self.host.run("docker logs vipgossip")[1]

    def purge(self) -> None:
        self.host.sh("""docker stop vipgossip; docker rm vipgossip; docker volume rm vipgossip
            docker run --rm --net=host --cap-add=NET_ADMIN vipgossip vipgossipd --cleanup
            docker rmi -f $(docker images -q vipgossip | sort -u)""")

    def inventory(self) -> set[str]:
        return set(self.host.sh("docker ps -aq; docker volume ls -q; docker images -q; "
                                f"{NETWORK}; nft list tables").splitlines())


class EmulatedImage(Image):
    """On an emulated processor each `docker exec` takes many seconds, and so does the health check,
    which is one. Commands therefore enter the container by nsenter."""

    options = "--no-healthcheck"

    def prepare(self) -> None:
        # With the driver "systemd", runc fails if systemd does not reply within a second.
        self.host.sh("""modprobe overlay
            systemd-run --service-type=notify dockerd --bridge none --iptables=false \\
                --exec-opt native.cgroupdriver=cgroupfs""")

    def start(self) -> None:
        super().start()
        self.host.sh("docker inspect --format '{{.State.Pid}}' vipgossip >/run/container")

    def run(self, script: str) -> tuple[int, str]:
        return self.host.run("read -r pid </run/container\n"
                             f"exec nsenter -t $pid -m -p -u sh -ec {shlex.quote(script)}")
