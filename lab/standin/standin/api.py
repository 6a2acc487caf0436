# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The REST API of the stand-in: one process on each member, started as ``python3 -m standin.api``.

Port 443 serves the published paths, methods, bodies and status codes [code: DSM OpenAPI description]. Errors have a
status and a sentence as text. Port 4444 serves the only path of the internal API that is publicly known, from the
article on CMK rotation. The process listens immediately, and then opens the master key. Until then, it is ``starting``
(no database yet) or ``sealed`` (no copy of the key opens here): health returns 500 and everything else 503.
"""

from __future__ import annotations

import contextlib
import datetime
import json
import logging
import os
import signal
import socket
import socketserver
import ssl
import sys
import tempfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from standin import appliance, node
from standin.backend import BANNER, Backend
from standin.crypto import BadRequest
from standin.routes import CLUSTER_ROUTES, ROUTES, Request, respond

API_PORT = appliance.THIS.api_port
CLUSTER_PORT = 4444
TLS_DIRECTORY = Path("/etc/standin/tls")
#: From ip(7). The socket module lacks it.
_IP_FREEBIND = 15
_MAX_BODY = 4 << 20

log = logging.getLogger("standin.api")


class Handler(BaseHTTPRequestHandler):
    """Handles one TLS connection, including the handshake, in its own thread."""

    protocol_version = "HTTP/1.1"
    server_version = BANNER
    sys_version = ""
    timeout = 60
    wbufsize = 1 << 16
    disable_nagle_algorithm = True
    server: Server

    def setup(self) -> None:
        """Perform the TLS handshake first."""
        self.request.settimeout(self.timeout)
        self.request = self.server.tls_context().wrap_socket(self.request, server_side=True)
        super().setup()

    def _body(self) -> bytes:
        text = self.headers.get("Content-Length") or "0"
        if not text.isdigit() or int(text) > _MAX_BODY:
            self.close_connection = True
            raise BadRequest("the body is too long or of unknown length")
        return self.rfile.read(int(text))

    def _serve(self) -> None:
        body: bytes | None = None

        def read_body() -> bytes:
            nonlocal body
            if body is None:
                body = self._body()
            return body

        request = Request(self.server.backend, self.path, self.headers, read_body)
        status, answer = respond(self.server.routes, self.command, request)
        with contextlib.suppress(BadRequest):
            read_body()
        if isinstance(answer, str):
            data, kind = answer.encode(), "text/plain; charset=utf-8"
        else:
            data, kind = b"" if answer is None else json.dumps(answer).encode(), "application/json"
        self.send_response(status)
        if status // 100 == 3:
            self.send_header("Location", "/")
        if data:
            self.send_header("Content-Type", kind)
        if status != 204:
            self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        if status != 204:
            self.wfile.write(data)
        if status >= 500 or request.path != "/sys/v1/health":
            log.info("%s %s %d", self.command, request.path, status)

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = _serve

    def log_message(self, format: str, *args: Any) -> None:
        """Do nothing, because ``_serve`` logs requests without queries and headers."""


class Server(ThreadingHTTPServer):
    """A TLS server whose certificate can be replaced by a fault."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, address: tuple[str, int], backend: Backend, routes: list[Any], context: ssl.SSLContext) -> None:
        super().__init__(address, Handler)
        self.backend = backend
        self.routes = routes
        self._context = context
        self._wrong: ssl.SSLContext | None = None

    def server_bind(self) -> None:
        """Bind, also to a service address that this host gets later. Unlike the base class, look up no name."""
        self.socket.setsockopt(socket.IPPROTO_IP, _IP_FREEBIND, 1)
        socketserver.TCPServer.server_bind(self)
        self.server_port = self.server_address[1]

    def tls_context(self) -> ssl.SSLContext:
        """Return the node's certificate, or a self-signed one in a new cluster and with fault ``api-certificate``."""
        if self.backend.faults("api-certificate") is None and not os.path.exists(node.SELF_SIGNED):
            return self._context
        if self._wrong is None:
            self._wrong = wrong_certificate_context()
        return self._wrong

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore broken connections, and log other errors with their traceback."""
        error = sys.exc_info()[1]
        if isinstance(error, OSError):
            return
        log.exception("request from %s failed", client_address[0])


def tls_context(directory: Path) -> ssl.SSLContext:
    """Return the server context of the node's certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.load_cert_chain(directory / "api.crt", directory / "api.key")
    return context


def wrong_certificate_context() -> ssl.SSLContext:
    """Return a context with a fresh self-signed certificate of another name."""
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec

    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "not-this-one.invalid")])
    start = datetime.datetime.now(datetime.timezone.utc).replace(tzinfo=None) - datetime.timedelta(days=1)
    builder = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
    certificate = (
        builder.not_valid_before(start)
        .not_valid_after(start + datetime.timedelta(days=2))
        .add_extension(x509.SubjectAlternativeName([x509.DNSName("not-this-one.invalid")]), critical=False)
        .sign(key, hashes.SHA256())
    )
    with tempfile.TemporaryDirectory() as directory:
        (Path(directory) / "api.crt").write_bytes(certificate.public_bytes(serialization.Encoding.PEM))
        (Path(directory) / "api.key").write_bytes(
            key.private_bytes(
                serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
            )
        )
        return tls_context(Path(directory))


def places(cfg: node.NodeConfig) -> list[tuple[str, int]]:
    """Return the addresses and ports of the API. If clients have another port than the nodes, neither has both."""
    kind = appliance.THIS
    if kind.service_port == kind.api_port:
        return [("0.0.0.0", kind.api_port)]
    return [(cfg.address, kind.api_port), *((address, kind.service_port) for address in cfg.service_addresses)]


def main() -> int:
    """Run until SIGTERM."""
    from standin import db, faults

    logging.basicConfig(level=logging.WARNING, format="%(message)s", stream=sys.stderr)
    logging.getLogger("cassandra").setLevel(logging.CRITICAL)
    log.setLevel(logging.INFO)
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    cfg = node.load()
    backend = Backend(cfg.version, faults.active)
    context = tls_context(TLS_DIRECTORY)
    served = {**dict.fromkeys(places(cfg), ROUTES), (cfg.address, CLUSTER_PORT): CLUSTER_ROUTES}
    for (address, port), routes in served.items():
        server = Server((address, port), backend, routes, context)
        threading.Thread(target=server.serve_forever, args=(3600,), name=f"port-{port}", daemon=True).start()
    log.warning("%s %s listens on port %d; nothing here is the real product", BANNER, cfg.version, API_PORT)
    threading.Thread(
        target=backend.open_forever,
        args=(lambda: db.connect(cfg.address, 5.0), node.platform_secret(cfg)),
        name="opener",
        daemon=True,
    ).start()
    stop.wait()
    return 0


if __name__ == "__main__":
    sys.exit(main())
