# SPDX-License-Identifier: MIT
"""What the switch, the other hosts and the webhook's receiver see of a run."""
import contextlib
import http.server
import json
import socketserver
import threading
from typing import Any

from lab import network
from lab.profiles import arp_limit, bystanders
from versus import model


class Observers:
    """Counts from begin() on, except that harm counts at any time."""

    def __init__(self) -> None:
        self.counter = arp_limit.ArpLimit(arp_limit.NO_LIMIT)
        self.bystanders = bystanders.Bystanders()
        self.profiles = [self.counter, self.bystanders]
        self.events: list[str] = []

    def add_receiver(self, host: network.Host, cleanup: contextlib.ExitStack) -> None:
        """Receives on the node's loopback interface, where no fault of the network hides a post."""
        events = self.events

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:  # noqa: N802
                post = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                events.append(post["event"])
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_arguments: Any) -> None:
                pass

        with host.ns.inside():
            receiver = socketserver.TCPServer(("127.0.0.1", model.WEBHOOK_PORT), Handler)
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        cleanup.callback(receiver.server_close)
        cleanup.callback(receiver.shutdown)

    def begin(self) -> None:
        self.counter.reset_peaks()
        self.events.clear()

    def effects(self, nodes: list[str]) -> model.Effects:
        return model.Effects(max(map(self.counter.peak, nodes)), self.counter.net.harm(),
                             self.events[:])
