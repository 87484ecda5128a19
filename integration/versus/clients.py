# SPDX-License-Identifier: MIT
"""The clients: UDP requests, a new TCP connection for each request, and one pooled connection."""
import asyncio
import contextlib
import dataclasses
import itertools
import socket
import time
from typing import Awaitable, Callable

from lab import netns
from versus import eventloop, model, server

UDP_PERIOD_S = 0.02
TCP_PERIOD_S = 0.05
# A later reply counts as none. One TCP retransmission fits into this time.
DEADLINE_S = 0.5
# A client is served at the end if it got a reply during this time.
END_S = 0.75
TCP_REPAIR = 19


@dataclasses.dataclass
class Request:
    start: float
    node: str | None = None  # that gave a good reply
    end: float | None = None
    broke: bool = False


class Group:
    """Runs one client of each kind, and scores them."""

    def __init__(self, spec: model.Clients, ns: netns.Netns, address: str) -> None:
        self.spec = spec
        self.ns = ns
        self.target = (address, spec.port)
        self.requests: dict[str, list[Request]] = {kind: [] for kind in model.KINDS}
        self.idle_until = 0.0  # the pooled client sends nothing before then
        self.tasks: set[asyncio.Task[None]] = set()

    async def start(self) -> None:
        udp, new, pooled = (self.requests[kind] for kind in model.KINDS)
        self.spawn(self.repeat(self.ask_udp, udp, UDP_PERIOD_S))
        self.spawn(self.repeat(self.ask_new, new, TCP_PERIOD_S))
        self.spawn(self.run_pool(pooled))

    async def stop(self) -> None:
        for task in self.tasks:
            task.cancel()
        await asyncio.gather(*self.tasks, return_exceptions=True)

    def spawn(self, work: Awaitable[None]) -> None:
        task = asyncio.ensure_future(work)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)

    def good(self, reply: bytes) -> str | None:
        """Returns the node that a reply names, unless the reply is an error or a wrong node's."""
        node = reply.split()[-1].decode() if reply.strip() else server.ERROR
        return node if node != server.ERROR and self.spec.only_from in (None, node) else None

    async def repeat(self, ask: Callable[[], Awaitable[bytes]], log: list[Request],
                     period_s: float) -> None:
        """Starts a request in each period, whether or not the previous one was answered."""
        async def once(request: Request) -> None:
            with contextlib.suppress(OSError, asyncio.TimeoutError):
                request.node = self.good(await asyncio.wait_for(ask(), DEADLINE_S))
            request.end = time.monotonic()

        while True:
            log.append(Request(time.monotonic()))
            self.spawn(once(log[-1]))
            await asyncio.sleep(period_s - time.monotonic() % period_s)

    async def ask(self, kind: int) -> bytes:
        loop = asyncio.get_running_loop()
        with eventloop.open_socket(self.ns, self.target[0], kind) as one:
            await loop.sock_connect(one, self.target)
            await loop.sock_sendall(one, b"?\n")
            return await loop.sock_recv(one, 64)

    async def ask_udp(self) -> bytes:
        """Uses a new, connected socket as a resolver does: only the VIP's own reply arrives."""
        return await self.ask(socket.SOCK_DGRAM)

    async def ask_new(self) -> bytes:
        return await self.ask(socket.SOCK_STREAM)

    async def run_pool(self, log: list[Request]) -> None:
        """Keeps one connection, and opens another only when that one is reset or closed."""
        loop = asyncio.get_running_loop()
        for number in itertools.count():
            log.append(Request(time.monotonic()))
            with eventloop.open_socket(self.ns, self.target[0], socket.SOCK_STREAM) as one, \
                    contextlib.suppress(OSError, asyncio.TimeoutError):
                is_stale = self.spec.stale and number == 0
                one.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, is_stale)  # skips the handshake
                await asyncio.wait_for(loop.sock_connect(one, self.target), DEADLINE_S)
                one.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, False)
                with contextlib.suppress(OSError):
                    await self.use(one, log)
                log[-1].broke = True
            await asyncio.sleep(TCP_PERIOD_S)

    async def use(self, connection: socket.socket, log: list[Request]) -> None:
        """Sends one request after the other until the connection ends. It has no timeout."""
        loop = asyncio.get_running_loop()
        await loop.sock_sendall(connection, server.SUBSCRIBE if self.spec.subscribes else b"?\n")
        while reply := await loop.sock_recv(connection, 4096):
            log[-1].node, log[-1].end = self.good(reply), time.monotonic()
            await asyncio.sleep(0 if self.spec.subscribes
                                else max(TCP_PERIOD_S, self.idle_until - time.monotonic()))
            log.append(Request(time.monotonic()))
            if not self.spec.subscribes:
                await loop.sock_sendall(connection, b"x" * self.spec.uploads + b"?\n")

    def is_served(self, node: str, seconds: float) -> bool:
        """Tells whether that node has answered every request for a new connection for so long."""
        since = time.monotonic() - seconds
        done = [one for one in self.requests["new TCP"][:] if one.end is not None]
        recent = [one for one in done if one.start >= since]
        return len(done) > len(recent) > 0 and all(one.node == node for one in recent)

    def scores(self, since: float, until: float) -> dict[str, model.Score]:
        return {kind: score(log, since, until) for kind, log in self.requests.items()}


def score(log: list[Request], since: float, until: float) -> model.Score:
    """Sums up a client's requests. A failed or late one costs the time until the next one began."""
    result = model.Score()
    for request, following in zip(log, [one.start for one in log[1:]] + [until]):
        if following <= since or request.start >= until:
            continue
        result.broken += request.broke
        if request.node is None or request.end is None or request.end - request.start > DEADLINE_S:
            result.outage_s += min(following, until) - max(request.start, since)
        if request.node is not None and request.end is not None and request.end > until - END_S:
            result.served_by = request.node
    return result
