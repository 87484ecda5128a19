# SPDX-License-Identifier: MIT
"""Servers that answer checks: HTTP on a port or a Unix socket."""
import contextlib
import http.server
import pathlib
import socket
import socketserver
import threading
import time

PIECE_SECONDS = 0.05


class Answers(http.server.BaseHTTPRequestHandler):
    """Path to (status, headers, body) from server.answers; what was asked is in
    server.asked and server.bodies. A body that is a list arrives in those pieces."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        length = int(self.headers.get("Content-Length", 0))
        self.server.bodies.append(self.rfile.read(length))
        self.server.asked.append((self.path, dict(self.headers)))
        status, headers, body = self.server.answers.get(self.path, (404, {}, b"no such page"))
        self.send_response(status)
        first, *others = body if isinstance(body, list) else [body]
        length = len(first) + sum(map(len, others))
        for name, value in {"Content-Length": str(length), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(first)
        with contextlib.suppress(ConnectionError):  # the client may have read enough
            for piece in others:
                time.sleep(PIECE_SECONDS)
                self.wfile.write(piece)

    do_POST = do_PUT = do_GET

    def log_message(self, *arguments):
        pass


class Server(socketserver.ThreadingMixIn, http.server.HTTPServer):
    daemon_threads = True


class UnixServer(Server):
    address_family = socket.AF_UNIX

    def server_bind(self):
        pathlib.Path(self.server_address).unlink(missing_ok=True)
        socketserver.TCPServer.server_bind(self)
        self.server_name, self.server_port = "unix", 0

    def get_request(self):
        request, _ = super().get_request()
        return request, ("unix", 0)


class Answering:
    """A server in a thread: on a path, or on a port of `ns` (127.0.0.1)."""

    def __init__(self, where, answers, ns=None):
        with ns.inside() if ns is not None else contextlib.nullcontext():
            self.server = (UnixServer(str(where), Answers) if ns is None
                           else Server(("127.0.0.1", where), Answers))
        self.server.answers = answers
        self.server.asked = []
        self.server.bodies = []
        self.thread = threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True)
        self.thread.start()

    @property
    def answers(self):
        return self.server.answers

    @property
    def asked(self):
        return self.server.asked

    @property
    def bodies(self):
        return self.server.bodies

    def close(self):
        self.server.shutdown()
        self.server.server_close()
        self.thread.join(5)
