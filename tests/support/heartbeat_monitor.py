# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A heartbeat monitor on loopback, which records its requests and repeats their secret path in each response.

It also serves as a mock proxy, which responds to each request itself instead of forwarding it.
"""

from __future__ import annotations

import base64
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

TOKEN = "pl4nted-heartbeat"
PATH = f"/ping/{TOKEN}?status=up&msg=OK"


class Monitor(HTTPServer):
    def __init__(self, certificate: Path | None) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server_port}{PATH}"
        self.status = 200
        self.body = PATH
        self.requests: list[str] = []
        self.proxy_logins: list[str] = []


class _Handler(BaseHTTPRequestHandler):
    server: Monitor

    def do_GET(self) -> None:
        self.server.requests.append(self.path)
        if login := self.headers["Proxy-Authorization"]:
            self.server.proxy_logins.append(base64.b64decode(login.split()[1]).decode())
        self.send_response(self.server.status, self.path)
        self.send_header("Location", self.path)
        self.end_headers()
        self.wfile.write(self.server.body.encode())

    def log_message(self, *_unused: Any) -> None:
        """Print nothing."""


@contextmanager
def run_monitor(certificate: Path | None = None) -> Iterator[Monitor]:
    """Serve until the block ends. ``certificate``: a PEM file with a certificate and its key, for HTTPS."""
    with Monitor(certificate) as monitor:
        threading.Thread(target=monitor.serve_forever, daemon=True).start()
        try:
            yield monitor
        finally:
            monitor.shutdown()


def find_leaks(directory: Path, *ignored: str) -> list[Path]:
    """Return the files that contain the secret part of the URL, except those with the ignored names."""
    files = [path for path in directory.rglob("*") if path.is_file() and path.name not in ignored]
    return [path for path in files if TOKEN.encode() in path.read_bytes()]
