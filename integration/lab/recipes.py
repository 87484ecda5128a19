# SPDX-License-Identifier: MIT
"""Pairs of keepalived hosts as public guides set them up. n1 is the preferred host."""
import dataclasses
import os
from typing import Callable

from lab import cluster, network, server_host, steady_client

CHECK = "/etc/keepalived/check.sh"
NOTIFY = "/etc/keepalived/notify.sh"
PRIORITIES = {"n1": 101, "n2": 100}
PEERS = {"n1": network.V4.format(2), "n2": network.V4.format(1)}
CHECK_SECONDS = 2

VRRP_SCRIPT = """vrrp_script service {{
    script {check}
    interval {interval}
    {weight}
}}
"""
TRACK_SCRIPT = """track_script {
        service
    }"""
INSTANCE = """vrrp_instance main {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority {priority}
    advert_int {advert}
    virtual_ipaddress {{
        {vip}/16
    }}
    {track}
    {notify}
    {nopreempt}
}}
"""
NGINX_CONF = """pid /run/nginx.pid;
events {}
http {
    access_log off;
    server {
        listen 80;
        return 200;
    }
}
"""
HAPROXY_CFG = """global
    maxconn 100
frontend web
    mode http
    timeout client 5s
    bind :80
    http-request return status 200
"""
# With this delay, a full copy begins 1 to 3 s after a replica has asked for it.
REDIS_CONF = """protected-mode no
dir /var/lib/redis
repl-diskless-sync-delay 2
"""


def install_nginx(host: server_host.ServerHost) -> None:
    host.put("/etc/nginx/nginx.conf", NGINX_CONF)


def install_haproxy(host: server_host.ServerHost) -> None:
    host.put("/etc/haproxy/haproxy.cfg", HAPROXY_CFG)


def install_slow_haproxy(host: server_host.ServerHost, seconds: int = 3) -> None:
    install_haproxy(host)
    host.put(f"{server_host.UNITS}/haproxy.service.d/slow.conf",
             f"[Service]\nExecStartPre=sleep {seconds}\n")


def install_awaited_haproxy(host: server_host.ServerHost) -> None:
    install_slow_haproxy(host, 10)
    host.put(f"{server_host.UNITS}/keepalived.service.d/after.conf",
             "[Unit]\nAfter=haproxy.service\n")


def install_redis(host: server_host.ServerHost, more: str = "") -> None:
    host.put("/etc/redis/redis.conf", REDIS_CONF + more)
    host.path("/var/lib/redis/dump.rdb").unlink(missing_ok=True)
    # The unit's user namespace cannot be made inside systemd-nspawn. A newer compiler may have
    # installed libatomic outside the directories from which the unit lets Redis execute.
    host.put(f"{server_host.UNITS}/redis-server.service.d/lab.conf",
             "[Service]\nPrivateUsers=no\nNoExecPaths=\n")


def install_slowly_copying_redis(host: server_host.ServerHost) -> None:
    install_redis(host, "repl-diskless-sync-delay 5\n")  # the default of Redis 7


def install_primary_or_replica(host: server_host.ServerHost) -> None:
    install_redis(host, f"replicaof {PEERS['n2']} 6379\n" if host.host.name == "n2" else "")


@dataclasses.dataclass(frozen=True)
class Recipe:
    program: str  # its unit has the same name
    install_service: Callable[[server_host.ServerHost], None]
    check: str = ""  # the script's text
    notify: str = ""  # the script's text; PEER stands for the other host
    weight: int = 0
    advert_seconds: int = 1
    startup_seconds: int = 0
    check_run_seconds: int = 0  # how long the check takes to give up on a dead service
    has_data: bool = False
    # The service is not started at boot, and a repaired n1 must not get the VIP back.
    stays_away: bool = False
    nopreempt: tuple[str, ...] = ()  # the hosts that have that keyword

    @property
    def unit(self) -> str:
        return os.path.basename(self.program)

    @property
    def client(self) -> type[steady_client.WebClient]:
        return steady_client.RedisClient if self.has_data else steady_client.WebClient

    @property
    def skew_seconds(self) -> float:
        """How long keepalived on n2 waits once it knows that n1 is gone (RFC 5798)."""
        return self.advert_seconds * (256 - PRIORITIES["n2"]) / 256

    @property
    def service_failover_seconds(self) -> float:
        """The longest that keepalived takes to replace a dead service."""
        return CHECK_SECONDS + self.check_run_seconds + self.skew_seconds

    @property
    def host_failover_seconds(self) -> float:
        """The longest that keepalived takes to replace a dead host."""
        return 3 * self.advert_seconds + self.skew_seconds

    @property
    def prepared_host_failover_seconds(self) -> float:
        """The limit that docs/KEEPALIVED.md states for the time between `prepare` and `finish`. The
        master's node holds nothing yet, so it sends the slow beat. Once it counts as dead, the
        standby lets the keepalived of any unprepared host go first."""
        return 7 if self.advert_seconds == 1 else 16 * self.advert_seconds

    def install(self, host: server_host.ServerHost) -> None:
        name = host.host.name
        self.install_service(host)
        text = INSTANCE.format(priority=PRIORITIES[name], vip=cluster.VIP,
                               advert=self.advert_seconds, track=TRACK_SCRIPT if self.check else "",
                               notify=f"notify {NOTIFY}" if self.notify else "",
                               nopreempt="nopreempt" if name in self.nopreempt else "")
        if self.check:
            host.put(CHECK, f"#!/bin/sh\n{self.check}", 0o755)
            text = VRRP_SCRIPT.format(check=CHECK, interval=CHECK_SECONDS,
                                      weight=f"weight {self.weight}" if self.weight else "") + text
        if self.startup_seconds:
            text = f"global_defs {{\n    vrrp_startup_delay {self.startup_seconds}\n}}\n{text}"
        if self.notify:
            host.put(NOTIFY, f"#!/bin/sh\n{self.notify}".replace("PEER", PEERS[name]), 0o755)
        host.put("/etc/keepalived/keepalived.conf", text)


NGINX = Recipe("/usr/sbin/nginx", install_nginx, check_run_seconds=1, check="""\
if ! pidof nginx >/dev/null; then
    systemctl restart nginx
    sleep 1
    pidof nginx >/dev/null || systemctl stop keepalived
fi
""")

# A healthy run of this check exits with 1, which does no harm as long as it has a weight.
HAPROXY = Recipe("/usr/sbin/haproxy", install_haproxy, weight=2, check="""\
[ -z "$(pidof haproxy)" ] && systemctl stop keepalived
""")

# A returning keepalived is BACKUP for 7 s at this advert_int, in which Redis copies the data.
REDIS = Recipe("/usr/bin/redis-server", install_redis, advert_seconds=2, has_data=True,
               check="redis-cli ping\n", notify="""\
case $3 in
MASTER) redis-cli replicaof no one ;;
BACKUP) redis-cli replicaof PEER 6379 ;;
esac
""")

# Replication goes one way, so n1 has old data after a failover. Its stopped keepalived keeps
# clients away from it.
DATABASE = Recipe("/usr/bin/redis-server", install_primary_or_replica, has_data=True,
                  stays_away=True, check="redis-cli ping || systemctl stop keepalived\n",
                  notify='[ "$3" != MASTER ] || redis-cli replicaof no one\n')

# The operator promotes the replica. Only the preferred host could preempt, so only it needs
# nopreempt.
NOPREEMPT = Recipe("/usr/bin/redis-server", install_primary_or_replica, has_data=True,
                   stays_away=True, check="redis-cli ping\n", nopreempt=("n1",))

BY_NAME = {"nginx": NGINX, "haproxy": HAPROXY, "redis": REDIS, "database": DATABASE}

# These have no check. keepalived's wait covers the start of the first, and its place in the boot
# that of the second.
SLOW_BY_NAME = {"slow": Recipe("/usr/sbin/haproxy", install_slow_haproxy),
                "awaited": Recipe("/usr/sbin/haproxy", install_awaited_haproxy)}

# Only the startup delay covers the start of the first, and the copy of the second.
DELAYED_BY_NAME = {
    "late_service": Recipe("/usr/sbin/haproxy", lambda host: install_slow_haproxy(host, 10),
                           startup_seconds=10),
    "redis": dataclasses.replace(REDIS, install_service=install_slowly_copying_redis,
                                 advert_seconds=1, startup_seconds=10),
}
