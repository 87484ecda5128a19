# SPDX-License-Identifier: MIT
"""Debian's Mosquitto and PostgreSQL as the partners of a container, and their own clients in it."""
import contextlib
import glob
import pathlib
import shutil
import signal
import subprocess
import tempfile
from typing import Iterator, Optional, Sequence

from lab import docker_hosts, netns, paths, pool

POSTGRES = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
MOSQUITTO, SUBSCRIBER = "/usr/sbin/mosquitto", "/usr/bin/mosquitto_sub"
IMAGE = "localhost:0/clients"
AS_POSTGRES = ("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
PUBLISHER = "exec mosquitto_pub -t news -l < <(while echo $((++count)); do sleep 0.25; done)"
# The subscriber only receives, and the session is busy. Both reconnect when they learn of an end.
CLIENTS = r"""
mosquitto_sub -h $1 -t news -k 600 >/news-$1 &
while busybox sleep 0.2; do
    echo 'select inet_client_addr(), pg_backend_pid() \watch 0.25' | psql -At -h $1 -U postgres
done >/rows-$1
"""


def missing() -> Optional[str]:
    """Why there can be no such partners, or None."""
    if all(map(shutil.which, (f"{POSTGRES}/initdb", MOSQUITTO, SUBSCRIBER))):
        return None
    return "postgresql, mosquitto or mosquitto-clients is not installed"


def load_image(host: docker_hosts.Host) -> None:
    programs = pool.archive(paths.tool("vg-answer"), "/bin/busybox", SUBSCRIBER, f"{POSTGRES}/psql")
    host.sh("mkdir -p clients/bin; cd clients; tar -x; ln -s /usr/bin/busybox bin/sh; "
            f"tar -c . | docker import - {IMAGE}", programs)


def login(address: str) -> str:
    """Returns a command that succeeds only from an address on the allow-list."""
    return f"psql -h {address} -U postgres -d template1 -c select"


@contextlib.contextmanager
def serving(ns: netns.Netns, allowed: Sequence[str]) -> Iterator[None]:
    """Runs the database, and a broker with numbered messages."""
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as stack:
        def start(*command: str, stop: int = signal.SIGKILL) -> None:
            process = stack.enter_context(subprocess.Popen(ns.command(*command), cwd=name))
            stack.callback(process.send_signal, stop)

        folder = pathlib.Path(name)
        shutil.chown(folder, "postgres")
        subprocess.run([*AS_POSTGRES, f"{POSTGRES}/initdb", "--no-sync", "-A", "trust", name],
                       cwd=name, stdout=subprocess.DEVNULL, timeout=120, check=True)
        (folder / "pg_hba.conf").write_text("host postgres all all trust\n" + "".join(
            f"host template1 all {one}/{128 if ':' in one else 32} trust\n" for one in allowed))
        (folder / "broker.conf").write_text("listener 1883\nallow_anonymous true\n")
        start(*AS_POSTGRES, f"{POSTGRES}/postgres", "-D", name, "-h", "*", "-k", name,
              stop=signal.SIGQUIT)
        start(MOSQUITTO, "-c", "broker.conf")
        pool.until(lambda: all(port in ns.run("ss", "-Hltn") for port in (":1883", ":5432")),
                   "the partners listen")
        start("bash", "-c", PUBLISHER)
        yield


class Clients:
    """mosquitto_sub and psql in a container of IMAGE, connected to one address of the partners."""

    def __init__(self, host: docker_hosts.Host, container: str, address: str) -> None:
        self.host, self.container, self.address = host, container, address
        host.sh(f'docker exec -d {container} sh -c "$(cat)" sh {address}', CLIENTS.encode())
        self.wait_progress()

    def read(self, name: str) -> list[str]:
        return self.host.sh(f"docker exec {self.container} busybox cat /{name}-{self.address}",
                            check=False).split()

    def wait_progress(self) -> None:
        for name in ("news", "rows"):
            before = len(self.read(name))
            pool.until(lambda: len(self.read(name)) > before + 1,
                       f"{self.container} gets {name} from {self.address}")

    def lost(self) -> int:
        """Returns how many messages the subscriber has missed."""
        numbers = [int(one) for one in self.read("news")]
        return numbers[-1] - numbers[0] + 1 - len(numbers)

    def sessions(self) -> list[str]:
        """Lists the source of each session, as the database has seen it."""
        return [row.partition("|")[0] for row in dict.fromkeys(self.read("rows"))]
