# SPDX-License-Identifier: MIT
"""A host with systemd that starts its enabled units at each boot, and whose power can be cut."""
import pathlib
import shutil

from lab import network, systemd

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"
UNITS = "/etc/systemd/system"


class ServerHost(systemd.Machine):
    def __init__(self, net: network.Network, name: str) -> None:
        super().__init__(net.hosts[name])
        self.net = net
        self.last_unit = "vg.target"  # boot() waits until this unit runs
        self.put("/etc/hostname", f"{name}\n")
        self.put(f"{UNITS}/vg.target", systemd.TARGET.format("multi-user.target dbus.service"))
        # That target would also start this machine's init scripts and logins.
        for directory in ("/etc/init.d", "/lib/systemd/system/multi-user.target.wants"):
            shutil.rmtree(self.path(directory))

    def path(self, inside: str) -> pathlib.Path:
        return self.root / inside.lstrip("/")

    def put(self, inside: str, text: str, mode: int = 0o644) -> None:
        """Replaces a file in one step, because a daemon may be running it."""
        draft = self.path(f"{inside}.new")
        draft.parent.mkdir(parents=True, exist_ok=True)
        draft.write_text(text)
        draft.chmod(mode)
        draft.rename(self.path(inside))

    def shell(self, line: str, codes: tuple[int, ...] = (0,)) -> str:
        """Returns the output and the errors of a command that exits with one of these codes."""
        done = self.call("env", f"PATH={PATH}", "sh", "-c", line, seconds=120)
        assert done.returncode in codes, f"{self.host.name}: {line}: {done.stdout}"
        return done.stdout

    def runs(self, unit: str) -> bool:
        return self.run("is-active", unit).strip() == "active"

    def is_started(self) -> bool:
        return self.runs(self.last_unit)

    def cut_power(self) -> None:
        """The host sends nothing more, not even a reset, and its kernel forgets the addresses."""
        self.net.isolate(self.host.name)
        self.kill()
        self.host.ns.ip("addr flush dev eth0 scope global", "neigh flush all")
        self.host.ns.run("nft", "flush", "ruleset")

    def power_on(self, until: str = "vg.target", has_network: bool = True) -> None:
        self.last_unit = until
        self.host.add_address(f"{self.host.v4}/16")
        self.host.add_address(f"{self.host.v6}/64")
        if has_network:
            self.net.heal()
        self.boot()

    def print_journal(self) -> None:
        if self.init is not None:
            print(self.shell("journalctl -o short-precise --no-pager | "
                             "grep -iE 'keepalived|vipgossip|nginx|haproxy|redis' | tail -n 70"))
