# SPDX-License-Identifier: MIT
"""A client that makes an HTTP request on a new connection every 10 ms, whatever became of the one
before. `python3 http_client.py ADDRESS` runs until its input ends, and prints what it saw."""
import asyncio
import json
import subprocess
import sys
import time
from typing import Any, Callable

PERIOD = 0.01
TIMEOUT = 0.9  # before the kernel repeats a SYN


async def is_served(address: str) -> bool:
    reader, writer = await asyncio.open_connection(address, 80)
    try:
        writer.write(b"GET / HTTP/1.0\r\nHost: www.example.org\r\n\r\n")
        return b" 200 " in (await reader.read())[:20]
    finally:
        writer.close()


async def request(address: str, results: list[tuple[float, bool]]) -> None:
    started = time.monotonic()
    try:
        results.append((started, await asyncio.wait_for(is_served(address), TIMEOUT)))
    except (OSError, asyncio.TimeoutError):
        results.append((started, False))


async def run(address: str) -> None:
    results: list[tuple[float, bool]] = []
    running: set[asyncio.Task[None]] = set()
    ended = asyncio.get_running_loop().run_in_executor(None, sys.stdin.read)
    print("ready", flush=True)
    while not ended.done():
        task = asyncio.create_task(request(address, results))
        running.add(task)
        task.add_done_callback(running.discard)
        await asyncio.sleep(PERIOD - time.monotonic() % PERIOD)
    await asyncio.gather(*running)
    print(json.dumps(sorted(results)))


def longest_outage(host: Any, address: str, action: Callable[[], object]) -> float:
    """Runs the client on that host during `action`. Returns the longest time in seconds from a
    request that failed to the next one that was served; 0 if none failed."""
    with subprocess.Popen(host.ns.command(sys.executable, __file__, address), text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as client:
        assert client.stdout is not None and client.stdout.readline() == "ready\n"
        time.sleep(0.5)
        action()
        time.sleep(1)
        results = json.loads(client.communicate(timeout=30)[0])
    assert results[0][1] and results[-1][1], "the client is not served before and after"
    longest, failed = 0.0, None
    for started, served in results:
        if not served:
            failed = failed or started
        elif failed:
            longest, failed = max(longest, started - failed), None
    return longest


if __name__ == "__main__":
    asyncio.run(run(sys.argv[1]))
