# SPDX-License-Identifier: MIT
"""Clients that send a VIP one request after another, each on a new connection, and record which
ones were served."""
import contextlib
import itertools
import socket
import threading
import time

from lab import netns

PAUSE_SECONDS = 0.05
TIMEOUT_SECONDS = 0.5
# The client also ends if its test forgets it.
LIFETIME_SECONDS = 600


class WebClient:
    """Runs in a thread from the moment it is made."""

    port = 80
    success = b"HTTP/1.1 200 "

    def __init__(self, ns: netns.Netns, address: str) -> None:
        self.ns, self.address = ns, address
        self.served: dict[int, float] = {}  # from a request's number to the time of its reply
        self.is_closed = threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def request(self, _number: int) -> bytes:
        return b"GET / HTTP/1.0\r\n\r\n"

    def run(self) -> None:
        deadline = time.monotonic() + LIFETIME_SECONDS
        with self.ns.inside():
            for number in itertools.count():
                if self.is_closed.wait(PAUSE_SECONDS) or time.monotonic() > deadline:
                    return
                with contextlib.suppress(OSError), socket.create_connection(
                        (self.address, self.port), TIMEOUT_SECONDS) as connection:
                    connection.sendall(self.request(number))
                    if connection.recv(4096).startswith(self.success):
                        self.served[number] = time.monotonic()

    def close(self) -> None:
        self.is_closed.set()
        self.thread.join()

    def replies(self, since: float) -> list[float]:
        """Returns the time of each successful reply after `since`."""
        return [at for at in self.served.copy().values() if at > since]

    def outage(self, since: float) -> tuple[float, float]:
        """Returns the start and the end of the longest time without a successful reply."""
        times = [since, *self.replies(since), time.monotonic()]
        return max(itertools.pairwise(times), key=lambda span: span[1] - span[0])

    def lost_writes(self) -> list[int]:
        return []


class RedisClient(WebClient):
    """Adds each request's number to a set. A read-only replica does not serve such a client."""

    port = 6379
    success = b":1\r\n"

    def request(self, number: int) -> bytes:
        return f"SADD writes {number}\r\n".encode()

    def lost_writes(self) -> list[int]:
        """Returns the confirmed writes that cannot be read through the VIP."""
        confirmed = self.served.copy()
        stored = set(self.ns.run("redis-cli", "-e", "-h", self.address, "smembers",
                                 "writes").split())
        return [number for number in confirmed if str(number) not in stored]
