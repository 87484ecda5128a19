# SPDX-License-Identifier: MIT
"""Certificates, and servers that present them."""
import pathlib
import socket
import ssl
import subprocess

from lab import answering


def certificate(directory: pathlib.Path, name: str, valid_for: str = "IP:127.0.0.1",
                days: int = 2) -> tuple[str, str]:
    """Makes a self-signed one, which the daemon may read; returns its path and its key's. With
    days=0 it has expired."""
    file, key = directory / f"{name}.crt", directory / f"{name}.key"
    draft = subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                            "ec_paramgen_curve:prime256v1", "-nodes", "-subj", f"/CN={name}",
                            "-addext", f"subjectAltName={valid_for}", "-keyout", key],
                           check=True, capture_output=True)
    subprocess.run(["openssl", "x509", "-signkey", key, "-days", str(days), "-out", file],
                   input=draft.stdout, check=True, capture_output=True)
    key.chmod(0o644)
    return str(file), str(key)


def wrap_connections(web: answering.Answering, context: ssl.SSLContext) -> None:
    """Makes a running server speak TLS. Wrapping its listening socket instead would briefly
    invalidate that socket, which ends a thread that is just starting."""
    accept = web.server.get_request

    def accept_with_tls() -> tuple[socket.socket, object]:
        connection, address = accept()
        return context.wrap_socket(connection, server_side=True), address

    web.server.get_request = accept_with_tls


def serve_tls(web: answering.Answering, files: tuple[str, str]) -> None:
    """Turns an HTTP server into an HTTPS server with this certificate and key."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*files)
    wrap_connections(web, context)
