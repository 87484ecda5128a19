# SPDX-License-Identifier: MIT
"""The service behind the VIP. It answers each request, over TCP or UDP, with the name of its node
or with an error, and has a health page over HTTP."""
import asyncio
import contextlib
import socket
import threading
import urllib.parse
from typing import Awaitable, Callable

from lab import netns
from versus import eventloop, model

ERROR = "error"
SUBSCRIBE = b"subscribe\n"
PUSH_S = 0.05
BACKEND_S = 1
IP_PKTINFO = 8

Handler = Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[None]]


class Server:
    """The service of one node."""

    def __init__(self, name: str, ns: netns.Netns, address: str) -> None:
        self.name = name
        self.ns = ns
        self.address = address  # to which it binds
        self.works = True
        self.may_run: Callable[[], bool] = lambda: True
        self.checked = threading.Event()  # set by each health check
        self.check_takes_s = 0.0
        self.fails_slow_check = False  # once
        self.backend: tuple[str, str] | None = None  # source and address to ask for each line
        self.listeners: list[asyncio.Server] = []
        self.connections: set[asyncio.StreamWriter] = set()
        self.udp: socket.socket | None = None

    def answer(self) -> bytes:
        return (self.name if self.works and self.may_run() else ERROR).encode()

    def bind(self, address: str, port: int, kind: int) -> socket.socket:
        made = eventloop.open_socket(self.ns, address, kind)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        made.bind((address, port))
        return made

    async def start(self) -> None:
        await self.listen(self.address, model.PORT, self.serve_lines)
        health = urllib.parse.urlsplit(model.HEALTH_URL)
        await self.listen(str(health.hostname), health.port or 80, self.serve_health)
        self.udp = self.bind(self.address, model.PORT, socket.SOCK_DGRAM)
        if self.udp.family == socket.AF_INET6:
            self.udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        else:
            self.udp.setsockopt(socket.IPPROTO_IP, IP_PKTINFO, 1)
        asyncio.get_running_loop().add_reader(self.udp, self.serve_datagram, self.udp)

    async def stop(self) -> None:
        for listener in self.listeners:
            listener.close()
        self.listeners.clear()
        for connection in self.connections:
            connection.transport.abort()
        if self.udp is not None:
            asyncio.get_running_loop().remove_reader(self.udp)
            self.udp.close()
            self.udp = None

    async def listen(self, address: str, port: int, handler: Handler) -> None:
        async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            self.connections.add(writer)
            with contextlib.suppress(OSError, asyncio.CancelledError):
                await handler(reader, writer)
            self.connections.discard(writer)
            writer.close()

        listening = self.bind(address, port, socket.SOCK_STREAM)
        self.listeners.append(await asyncio.start_server(accept, sock=listening))

    async def reaches_backend(self) -> bool:
        """Opens a connection from a given source address, as nginx does with proxy_bind."""
        if self.backend is None:
            return True
        source, address = self.backend
        with contextlib.suppress(OSError, asyncio.TimeoutError), \
                self.bind(source, 0, socket.SOCK_STREAM) as one:
            connecting = asyncio.get_running_loop().sock_connect(one, (address, model.PORT))
            await asyncio.wait_for(connecting, BACKEND_S)
            return True
        return False

    async def serve_lines(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while line := await reader.readline():
            writer.write((self.answer() if await self.reaches_backend() else ERROR.encode())
                         + b"\n")
            while line == SUBSCRIBE:
                await writer.drain()
                await asyncio.sleep(PUSH_S)
                writer.write(self.answer() + b"\n")

    async def serve_health(self, reader: asyncio.StreamReader,
                           writer: asyncio.StreamWriter) -> None:
        is_slow = b"/slow " in await reader.readline()
        while (await reader.readline()).strip():
            pass
        await asyncio.sleep(self.check_takes_s)
        passes = not self.fails_slow_check if is_slow else self.works
        status = "200 OK" if passes else "503 Service Unavailable"
        writer.write(f"HTTP/1.0 {status}\r\nContent-Length: 0\r\n\r\n".encode())
        if is_slow:
            self.fails_slow_check = False
        else:
            self.checked.set()

    def serve_datagram(self, udp: socket.socket) -> None:
        """Replies from the address that the request was sent to, as a DNS server does."""
        with contextlib.suppress(OSError):
            request, control, _, client = udp.recvmsg(64, 64)
            level, kind, info = control[0]
            # Without the interface index, so that the routing table chooses the way back.
            info = info[:16] + bytes(4) if udp.family == socket.AF_INET6 else bytes(4) + info[4:]
            udp.sendmsg([request + b" " + self.answer()], [(level, kind, info)], 0, client)
