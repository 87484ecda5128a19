# SPDX-License-Identifier: MIT
"""The thread in which all servers and clients of one run live."""
import asyncio
import socket
import threading
from typing import Any, Coroutine, TypeVar

from lab import netns

T = TypeVar("T")


async def cancel_others() -> None:
    tasks = asyncio.all_tasks() - {asyncio.current_task()}
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)


class EventLoop:
    """An asyncio loop in the background, so that steps may block."""

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)
        self.thread.start()

    def close(self) -> None:
        self.call(cancel_others())
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()

    def call(self, coroutine: Coroutine[Any, Any, T]) -> T:
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result(30)


def open_socket(ns: netns.Netns, address: str, kind: int) -> socket.socket:
    """Returns a non-blocking socket in the namespace, of the family of the address."""
    with ns.inside():
        made = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
    made.setblocking(False)
    return made
