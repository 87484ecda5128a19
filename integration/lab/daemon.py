# SPDX-License-Identifier: MIT
"""The daemons under test: vipgossipd, and keepalived beside it with the same verbs."""
import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import time

from lab import again, audit, config, memory, network, paths, safety

STOP_SECONDS = 20
REST_SECONDS = 0.5
# Without a file a daemon keeps things in /run and /var/lib: each test has its own.
PRIVATE = ("unshare", "--mount", "sh", "-c",
           'mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /var/lib && exec "$@"', "sh")
USER = 64112  # nobody's on any host
# A mount namespace of its own: what the script does there, nobody else sees.
PASSWD = """
cp /etc/passwd "$1/passwd" && echo "vipgossip:x:{user}:{user}::/:/usr/sbin/nologin" >>"$1/passwd" &&
mount --bind "$1/passwd" /etc/passwd && shift && exec "$@"
""".format(user=USER)


class Daemon:
    """A daemon on one host: started, stopped, killed. Its log is a file."""

    def __init__(self, host, directory):
        self.host = host
        self.directory = pathlib.Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.log = self.directory / "log"
        self.process = None
        self.unaudited = []  # one process for each start
        self.logged_crashes = audit.Log(self.directory.name, self.log_text)

    def command(self):
        raise NotImplementedError

    def replace_systemctl(self, program):
        """From its next start, this daemon alone sees that program as /usr/bin/systemctl."""
        command = self.command
        self.command = lambda: ["unshare", "--mount", "sh", "-c",
                                f'mount --bind {program} /usr/bin/systemctl && exec "$@"', "sh",
                                *command()]

    def start(self, *extra, env=None):
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                self.host.ns.command(*self.command(), *extra), stdin=subprocess.DEVNULL,
                stdout=log, stderr=log, start_new_session=True, env=env)
        self.unaudited.append(self.process)
        audit.enroll(self.crashes)
        return self

    def pids(self):
        """The daemon and everything that it started, parents first."""
        if self.process is None or network.gone(self.process.pid):
            return []
        return [self.process.pid, *network.children(self.process.pid)]

    def stop(self):
        """Shuts down cleanly; the exit code."""
        self.process.terminate()
        return self.process.wait(STOP_SECONDS)

    def reload(self):
        self.process.send_signal(signal.SIGHUP)

    def kill(self, number=signal.SIGKILL):
        """The same signal to all of its processes at once."""
        pids = self.pids()
        network.kill(pids, number)
        if number == signal.SIGKILL:
            self.process.wait(STOP_SECONDS)
            network.reap(pids[1:])

    def wait_exit(self, seconds=STOP_SECONDS):
        return self.process.wait(seconds)

    @safety.critical()
    def assert_exit(self, expected, seconds=STOP_SECONDS):
        code = self.wait_exit(seconds)
        assert code == expected, f"exit code {code}, not {expected}"

    @safety.critical()
    def stop_cleanly(self):
        code = self.stop()
        assert code == 0, f"exit code {code}"

    def log_text(self):
        return self.log.read_text(errors="replace") if self.log.exists() else ""

    def wait_at_rest(self):
        """Gives a process that is dying the time to do so, and its parent the time to log it."""
        deadline = time.monotonic() + REST_SECONDS
        while time.monotonic() < deadline and any(
                network.state(pid) in "RDZ" for pid in reversed(self.pids())):
            time.sleep(0.002)

    def was_killed_by_test(self):
        """The daemon itself sends SIGKILL only to a child that misbehaves, and says so."""
        log = self.log_text()
        return "killed by signal 9" in log and not re.search("killing it|still unresponsive", log)

    def crashes(self):
        """Reports each crash once. An exit with an error counts too, unless the test has waited for
        it or has killed one of the daemon's processes."""
        self.wait_at_rest()
        yield from self.logged_crashes()
        for process in list(self.unaudited):
            was_awaited = process.returncode is not None
            if (code := process.poll()) is None:
                continue
            self.unaudited.remove(process)
            if -code in safety.CRASH_SIGNALS:
                yield audit.Crash(f"{self.directory.name}: the daemon was killed by signal {-code}")
            elif code > 0 and not was_awaited and not self.was_killed_by_test():
                yield audit.Crash(f"{self.directory.name}: the daemon exited with code {code}")

    def close(self):
        audit.release(self.crashes)
        if self.process is not None:
            self.kill()


class Vipgossip(Daemon):
    """vipgossipd with a file, a key and a control socket of its own."""

    label = "vipgossip"

    def __init__(self, host, directory):
        super().__init__(host, directory)
        self.file = self.directory / "vipgossip.conf"
        self.key = self.directory / "cluster.key"
        self.socket = self.directory / "control.sock"
        self.state = self.directory / "state"
        self.programs = paths.BUILD  # where vipgossipd and vipgossip are
        self.allow_vips = lambda _vips: None  # on the host's switch port

    def write_key(self, text):
        self.key.touch(mode=0o600)
        self.key.chmod(0o600)
        self.key.write_text(text)

    def own_paths(self):
        return {"key_file": str(self.key), "control_socket": str(self.socket),
                "state_dir": str(self.state)}

    def write_config(self, data):
        """The cluster's file; only the paths are this host's own."""
        self.file.write_text(config.text(config.merge(data, self.own_paths())))
        self.allow_vips(data.get("vip", {}))
        again.note_timers(data)
        audit.note_modes(data.get("vip", {}))

    def command(self):
        return [str(self.programs / "vipgossipd"), "-c", str(self.file)]

    def start_without_file(self, **variables):
        """By the environment alone, in which these stand with VIPGOSSIP_ before them."""
        again.note_timers({"interval": variables.get("INTERVAL", again.INTERVAL_DEFAULT)})
        self.command = lambda: [*PRIVATE, str(self.programs / "vipgossipd")]
        self.start(env={"PATH": os.environ["PATH"], "VIPGOSSIP_KEY": self.key.read_text().strip(),
                        **{f"VIPGOSSIP_{name}": text for name, text in variables.items()}})
        self.socket = pathlib.Path(f"/proc/{self.process.pid}/root/run/vipgossip/control.sock")
        return self

    def pid_of(self, name):
        """The child vipgossip-NAME, or None."""
        return memory.named(self.pids(), name)

    @contextlib.contextmanager
    def stalled_checker(self):
        """Stops the checker, and the parent that would replace it, as a host that thrashes does."""
        pids = [self.pids()[0], self.pid_of("checker")]
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
        for pid in reversed(pids):
            os.kill(pid, signal.SIGCONT)

    def keeper_pid(self):
        return self.pid_of("keeper")

    def engine_pid(self):
        return self.pid_of("engine")

    def prioritize_keeper(self) -> None:
        """Gives the keeper real-time priority where that is allowed. Other tests make it wait for a
        processor, and the witness of stalls does not see such waits."""
        if keeper := self.keeper_pid():
            with contextlib.suppress(PermissionError):
                os.sched_setscheduler(keeper, os.SCHED_RR, os.sched_param(1))

    def freeze_engine(self) -> None:
        """The keeper's deadline is the moment of the failover, so any wait for a processor is an
        overlap."""
        self.prioritize_keeper()
        network.kill([self.engine_pid()], signal.SIGSTOP)

    def wake_engine(self) -> None:
        network.kill([self.engine_pid()], signal.SIGCONT)

    def worker_pid(self):
        """The process that speaks on the network."""
        return self.engine_pid()

    def tool(self, command, *arguments):
        """Runs `vipgossip COMMAND --socket ...`; the finished process."""
        return subprocess.run(
            [self.programs / "vipgossip", command, "--socket", self.socket, *arguments],
            capture_output=True, text=True, timeout=20, check=False)

    def order(self, command):
        done = self.tool(command)
        if done.returncode != 0:
            raise RuntimeError(f"vipgossip {command}: exit {done.returncode}: {done.stderr}")

    def drain(self):
        self.order("drain")

    def undrain(self):
        self.order("undrain")

    def restart_drained(self):
        self.stop()
        self.start()

    def status(self):
        """The JSON of `vipgossip status`, or None while nobody answers."""
        done = self.tool("status", "--json")
        if done.returncode > 2 or not done.stdout.strip():
            return None
        return json.loads(done.stdout)

    def vip(self, name="web"):
        status = self.status()
        if status is None:
            return None
        return next(vip for vip in status["vips"] if vip["name"] == name)

    def sees(self, name):
        """What this node says of another, or None."""
        status = self.status()
        if status is None:
            return None
        return next(node for node in status["nodes"] if node["name"] == name)

    def drops(self):
        """Datagrams dropped so far, by reason."""
        return self.status()["counters"]["drops"]


# What is on a host whose administrator has forgotten it.
KEEPALIVED_FORGOTTEN = """vrrp_instance web {{
    state MASTER
    interface eth0
    virtual_router_id 51
    priority 100
    advert_int 1
    virtual_ipaddress {{
        {vip}/32 dev eth0
    }}
}}
"""
KEEPALIVED = """global_defs {{
    router_id {name}
    vrrp_version 3
}}
vrrp_instance web {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority {priority}
    advert_int {seconds}
    unicast_src_ip {source}
    unicast_peer {{
{peers}
    }}
    virtual_ipaddress {{
{first}
    }}
{more}
}}
"""


class Keepalived(Daemon):
    """Debian's keepalived: the yardstick."""

    label = "keepalived"

    def __init__(self, host, directory):
        super().__init__(host, directory)
        self.file = self.directory / "keepalived.conf"

    def write_config(self, priority, addresses, peers, interval_ms):
        """VRRPv3 over unicast. The first 20 addresses travel in the adverts, the others beside
        them, as its manual demands for large sets."""
        lines = [f"        {address}/32 dev eth0" for address in addresses]
        more = ""
        if len(lines) > 20:
            more = "    virtual_ipaddress_excluded {\n" + "\n".join(lines[20:]) + "\n    }"
        self.file.write_text(KEEPALIVED.format(
            name=self.host.name, priority=priority, seconds=interval_ms / 1000,
            source=self.host.v4, peers="\n".join(f"        {peer}" for peer in peers),
            first="\n".join(lines[:20]), more=more))

    def command(self):
        here = self.directory
        return ["keepalived", "--dont-fork", "--log-console", "--vrrp",
                "--use-file", str(self.file), "--pid", str(here / "pid"),
                "--vrrp_pid", str(here / "vrrp.pid")]

    def worker_pid(self):
        return self.pids()[-1]

    def drain(self):
        """Stops the daemon: keepalived has no command for this."""
        self.stop()

    def undrain(self):
        self.start()

    def restart_drained(self):
        """A drained keepalived is stopped already."""


Product = Keepalived | Vipgossip
PRODUCTS: dict[str, type[Product]] = {Keepalived.label: Keepalived, Vipgossip.label: Vipgossip}


def start_forgotten_keepalived(cluster, host, vip):
    one = Keepalived(host, cluster.directory / f"keepalived-{host.name}")
    one.file.write_text(KEEPALIVED_FORGOTTEN.format(vip=vip))
    cluster.closers.append(one.close)
    return one.start()
