# SPDX-License-Identifier: MIT
"""Hosts with systemd, Debian's keepalived and nginx, for the switch from keepalived and back."""
import contextlib
import re
import shutil
import socket

from lab import cluster as lab_cluster
from lab import network, server_host, systemd

VIP = lab_cluster.VIP
CONF = "/etc/keepalived/keepalived.conf"
PREPARE = "vipgossip migrate prepare </root/cluster.key"
INSTANCE = """vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    virtual_ipaddress {{
        {vip}
    }}
    {more}
}}
"""
NOTIFY = "".join(f'notify_{state} "/etc/keepalived/role {state}"\n'
                 for state in ("master", "backup", "fault"))
ROLE = """#!/bin/sh
echo "$1" >>/var/log/calls
if [ "$1" = master ]; then {start}; else {stop}; fi
"""
NGINX = """pid /run/nginx.pid;
events {{}}
http {{ server {{ listen 80; location = / {{ return 200 {name}; }} root /srv; }} }}
"""
SLEEPER = "[Service]\nExecStart=/bin/sleep infinity\n"


def missing() -> str | None:
    """Returns why these hosts cannot run here, or None."""
    return systemd.missing() or (None if shutil.which("nginx") else "nginx is not installed")


def drop_in(unit: str, text: str) -> dict[str, str]:
    return {f"{server_host.UNITS}/{unit}.d/tie.conf": f"[Unit]\n{text}\n"}


class Hosts:
    """Hosts that have booted, and that run nothing yet. n1 has the highest priority."""

    def __init__(self, cluster: lab_cluster.Cluster) -> None:
        self.cluster = cluster
        self.all = [self.boot(name) for name in cluster.nodes]
        self.master, self.backup = self.all[0], self.all[-1]

    def boot(self, name: str) -> server_host.ServerHost:
        host = server_host.ServerHost(self.cluster.net, name)
        self.cluster.closers += [host.close, host.print_journal]
        host.put("/root/cluster.key", self.cluster.key, 0o600)
        host.put("/etc/nginx/nginx.conf", NGINX.format(name=name))
        host.put("/etc/keepalived/role", ROLE.format(
            start="systemctl start nginx", stop="systemctl stop nginx"), 0o755)
        host.put("/var/log/calls", "")
        host.boot()
        return host

    def put(self, path: str, text: str, mode: int = 0o644) -> None:
        for host in self.all:
            host.put(path, text, mode)

    def each(self, line: str) -> list[str]:
        return [host.shell(line) for host in self.all]

    def start(self, more: str = "", command: str = "systemctl enable --now keepalived",
              defaults: str = "") -> None:
        """Starts keepalived, and imports its configuration. Without scripts, nginx always runs.
        `more` goes into the instance, and `defaults` into global_defs."""
        for host, priority in zip(self.all, (150, 100)):
            host.put(CONF, (f"global_defs {{\n{defaults}\n}}\n" if defaults else "")
                     + INSTANCE.format(priority=priority, vip=VIP, more=more))
            host.shell(f"systemctl daemon-reload; {'' if more else 'systemctl start nginx;'}"
                       + command)
            self.wait_served("n1")
            if "vipgossip-scripts" in host.shell(
                    "vipgossip import >/etc/vipgossip/vipgossip.conf", (0, 1)):
                host.shell("systemctl enable --now vipgossip-scripts.socket")

    def migrate(self) -> str:
        """Returns what `prepare` has printed on the master."""
        said = self.each(PREPARE)
        self.each("vipgossip migrate finish")
        self.wait_served("n1")
        return said[0]

    def roll_back(self) -> None:
        self.backup.shell("vipgossip migrate back")
        said = self.master.shell("vipgossip migrate back")
        self.each(re.findall(r"run '(.*)' on each", said)[0])

    def assert_keepalived_fails_over(self) -> None:
        self.wait_served("n1")
        assert not any(host.runs("vipgossipd") for host in self.all)
        self.master.shell("systemctl stop keepalived")
        self.wait_served("n2")

    def request(self, path: str) -> socket.socket:
        with self.cluster.net.hosts[network.CLIENT].ns.inside():
            connection = socket.create_connection((VIP, 80), 2)
        connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
        return connection

    def server(self) -> str:
        """Returns the name of the host that serves the client, or "" if none does."""
        with contextlib.suppress(OSError), self.request("/") as connection:
            return connection.makefile().read().rpartition("\n")[2]
        return ""

    def wait_served(self, name: str) -> None:
        self.cluster.wait_until(lambda: self.server() == name, f"{name} serves the client", 30)
