# SPDX-License-Identifier: MIT
"""A primary and a replica on stock hosts, and clients that write to them through the VIP."""
import abc
import contextlib
import itertools
import json
import re
import socket
import threading
import time
from typing import Callable, Iterator

import psycopg2  # type: ignore[import]

from lab import netns, pages, stock
from lab.stock import VIP, Host

PAGE = "docs/howto/postgresql.md"
CONFIGURATION = "# /etc/vipgossip/vipgossip.conf"
PAUSE_SECONDS = 0.05
# A thread also ends if its test forgets it.
LIFETIME_SECONDS = 1200
Write = Callable[[str], None]


class Pair(abc.ABC):
    """Installs the database on both hosts. The first is the primary."""

    unit: str

    def __init__(self, site: stock.Site) -> None:
        self.site = site

    @abc.abstractmethod
    def connect(self) -> contextlib.AbstractContextManager[Write]:
        """Connects to the VIP. A write raises OSError or psycopg2.Error unless it is confirmed."""

    @abc.abstractmethod
    def stored(self, host: Host) -> set[str]:
        """Returns the writes that this host has."""

    @abc.abstractmethod
    def is_primary(self, host: Host) -> bool:
        """Returns whether the database on this host accepts writes."""

    @abc.abstractmethod
    def is_streaming(self, primary: Host) -> bool:
        """Returns whether a replica follows this host."""

    def switch_over(self, primary: Host, replica: Host) -> None:
        """Does what the operator has to do after a drain."""

    def fail_over(self, replica: Host) -> None:
        """Does what the operator has to do after a power cut."""

    def rejoin(self, old_primary: Host) -> None:
        """Does what the operator has to do once the old primary has returned."""


class Postgresql(Pair):
    """Follows the how-to. `omitted` are settings to leave at their defaults."""

    unit = "postgresql@15-main"

    def __init__(self, site: stock.Site, omitted: tuple[str, ...] = ()) -> None:
        super().__init__(site)
        primary, replica = site.pair
        configuration = self.block(CONFIGURATION)
        for setting in omitted:
            configuration, count = re.subn(rf" +{setting} = \w+", "", configuration)
            assert count == 1
        site.follow(self.block("apt-get install"))
        primary.follow(self.block("su - postgres -c psql"))
        self.rejoin(replica)
        site.follow(self.block("cat >/usr/local/bin"), configuration,
                    self.block("systemctl restart vipgossipd"))
        self.query(primary, "create role app login password 'app'; "
                            "create table writes (name text); grant insert on writes to app")

    @staticmethod
    def block(start: str) -> str:
        text = pages.block(PAGE, start).replace("PASTE-THE-PASSWORD-HERE", stock.PASSWORD)
        return stock.localize(text)

    @staticmethod
    def query(host: Host, text: str) -> str:
        """Returns the result, or nothing after an error."""
        done = host.call("setpriv", "--reuid=postgres", "/usr/lib/postgresql/15/bin/psql",
                         "-XAt", "-d", "user=postgres connect_timeout=10", "-c", text)
        return str(done.stdout) if done.returncode == 0 else ""

    @contextlib.contextmanager
    def connect(self, user: str = "app") -> Iterator[Write]:
        with contextlib.closing(psycopg2.connect(
                host=VIP, user=user, password="app", dbname="postgres", connect_timeout=2,
                keepalives_idle=2, tcp_user_timeout=4000)) as connection:
            connection.autocommit = True
            yield lambda name: connection.cursor().execute("insert into writes values (%s)", [name])

    def stored(self, host: Host) -> set[str]:
        return set(self.query(host, "select name from writes").split())

    def is_primary(self, host: Host) -> bool:
        return self.query(host, "select pg_is_in_recovery()") == "f\n"

    def is_streaming(self, primary: Host) -> bool:
        return primary.paste(self.block('su - postgres -c "psql')) == "streaming\n"

    @staticmethod
    def was_following(replica: Host) -> bool:
        """Judges a replica by its events, as the page does after the primary has failed."""
        events = map(json.loads, replica.paste("vipgossip events --json\n").splitlines())
        is_passing = was_passing = False
        for event in events:
            if event["kind"] == "check" and event["check"] == "replication":
                is_passing = event["to"] == "ok"
            elif event["kind"] == "holder" and not event["to"]:
                was_passing = is_passing
        return was_passing

    def switch_over(self, primary: Host, replica: Host) -> None:
        primary.follow(self.block("touch /var/lib/postgresql"))
        self.fail_over(replica)
        primary.follow(self.block("systemctl start postgresql"))

    def fail_over(self, replica: Host) -> None:
        replica.follow(self.block("pg_ctlcluster"))

    def rejoin(self, old_primary: Host) -> None:
        old_primary.follow(self.block("systemctl stop postgresql"))


class Redis(Pair):
    """Keeps its data over a restart. The first host is preferred."""

    unit = "redis-server"

    def __init__(self, site: stock.Site, settings: str) -> None:
        super().__init__(site)
        site.follow("""apt-get install -y redis-server
printf '%s\\n' 'bind *' 'protected-mode no' 'appendonly yes' >>/etc/redis/redis.conf
mkdir /etc/systemd/system/redis-server.service.d
printf '[Service]\\nPrivateUsers=no\\n' >/etc/systemd/system/redis-server.service.d/nspawn.conf
systemctl daemon-reload
systemctl restart redis-server
""", f"""{CONFIGURATION}
cluster = "web"
node "node-1" {{ priority = 200 }}
{settings}
""", "systemctl stop vipgossipd\n")

    def start_daemons(self) -> None:
        for host in self.site.pair:
            host.paste("systemctl start vipgossipd\n")
            self.site.wait(lambda: self.site.holders(VIP), "the first host has the VIP")

    @contextlib.contextmanager
    def connect(self) -> Iterator[Write]:
        with socket.create_connection((VIP, 6379), 2) as connection:
            def write(name: str) -> None:
                connection.sendall(f"SADD writes {name}\r\n".encode())
                if connection.recv(4096) != b":1\r\n":
                    raise OSError("the write was refused")
            yield write

    def stored(self, host: Host) -> set[str]:
        return set(host.run("smembers", "writes", program="redis-cli").split())

    def is_primary(self, host: Host) -> bool:
        return "role:master" in host.run("info", "replication", program="redis-cli")

    def is_streaming(self, primary: Host) -> bool:
        return "state=online" in primary.run("info", "replication", program="redis-cli")


class ScriptedRedis(Redis):
    """Notify scripts make the holder the primary."""

    def __init__(self, site: stock.Site) -> None:
        super().__init__(site, f"""vip "db" {{
    address = "{VIP}"
    notify "any" {{ exec = "/usr/local/bin/follow-vip" }}
}}""")
        for host, peer in itertools.permutations(site.pair):
            host.paste(f"""cat >/usr/local/bin/follow-vip <<'END'
#!/bin/sh
until redis-cli ping | grep -q PONG; do sleep 0.2; done
case $1 in
MASTER) redis-cli replicaof no one ;;
BACKUP) redis-cli replicaof {peer.host.v4} 6379 ;;
esac
END
chmod 755 /usr/local/bin/follow-vip
""")
        self.start_daemons()


class RoleCheckedRedis(Redis):
    """The operator promotes, and a role check follows. An old primary returns as a primary."""

    def __init__(self, site: stock.Site) -> None:
        super().__init__(site, f"""vip "db" {{ address = "{VIP}" }}
check "primary" {{ exec = {{"/bin/sh", "-c", "redis-cli role | grep -qx master"}}  role = yes }}""")
        self.rejoin(site.pair[1])
        self.start_daemons()

    def fail_over(self, replica: Host) -> None:
        replica.paste("redis-cli replicaof no one\n")

    def rejoin(self, old_primary: Host) -> None:
        (primary,) = (host for host in self.site.pair if host is not old_primary)
        old_primary.paste(f"redis-cli replicaof {primary.host.v4} 6379\n")


class Loop(abc.ABC):
    """Repeats step() in a thread, until close()."""

    def __init__(self) -> None:
        self.is_closed = threading.Event()
        self.deadline = time.monotonic() + LIFETIME_SECONDS
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def pause(self, seconds: float = PAUSE_SECONDS) -> bool:
        """Waits, and returns whether to go on."""
        return not self.is_closed.wait(seconds) and time.monotonic() < self.deadline

    def run(self) -> None:
        while self.pause():
            self.step()

    @abc.abstractmethod
    def step(self) -> None:
        ...

    def close(self) -> None:
        assert self.thread.is_alive(), "the thread has ended early"
        self.is_closed.set()
        self.thread.join()


class Writer(Loop):
    """Writes up to 20 times a second. Like a connection pool, it reconnects only after an error."""

    def __init__(self, pair: Pair, name: str, ns: netns.Netns) -> None:
        self.pair, self.name, self.ns = pair, name, ns
        self.numbers = itertools.count()
        self.confirmed: list[str] = []
        super().__init__()

    def step(self) -> None:
        with contextlib.suppress(OSError, psycopg2.Error), self.ns.inside(), \
                self.pair.connect() as write:
            while self.pause():
                write(name := f"{self.name}:{next(self.numbers)}")
                self.confirmed.append(name)


class TwoPrimaries(Loop):
    """Measures the longest time for which a node's status was OK beside two primaries."""

    def __init__(self, pair: Pair) -> None:
        self.pair = pair
        self.since: float | None = None
        self.longest_seconds = 0.0
        super().__init__()

    def step(self) -> None:
        hosts, now = self.pair.site.pair, time.monotonic()
        if all(map(self.pair.is_primary, hosts)) and any(
                (host.status() or {}).get("status") == "ok" for host in hosts):
            self.since = self.since or now
            self.longest_seconds = max(self.longest_seconds, now - self.since)
        else:
            self.since = None
        self.pause(0.5)
