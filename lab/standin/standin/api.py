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
import queue
import re
import signal
import socket
import socketserver
import ssl
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from standin import appliance, node, sealing
from standin.administration import Administration
from standin.crypto import BadRequest
from standin.db import StoreUnavailable
from standin.key_life import KeyLife
from standin.routes import CLUSTER_ROUTES, ROUTES, NotServing, Request, respond
from standin.vault import Caller

API_PORT = appliance.THIS.api_port
CLUSTER_PORT = 4444
API_VERSION = "v1"
TLS_DIRECTORY = Path("/etc/standin/tls")
BANNER = "DSM-stand-in"
#: From ip(7). The socket module lacks it.
_IP_FREEBIND = 15
_MAX_BODY = 4 << 20
_RETRY_CONNECT_S = 0.5
_RETRY_SEALED_S = 3.0
_CHECK = ("meta", "cmk", "check")
_PLAIN_HEALTH = {None: "local_quorum", "quorum": "quorum", "all": "all"}

log = logging.getLogger("standin.api")


def begin_generation(store: Any, cipher: sealing.RowCipher) -> None:
    """Write the check row with the new master key, which completes a rotation."""
    store.put(*_CHECK, cipher.close_row(*_CHECK, b"open"))


def open_master_key(store: Any, platform_secret: bytes, version: str) -> sealing.RowCipher | None:
    """Try all sealed copies in the database. Return the cipher that also opens the rows, or None.

    The first member that opens a new database writes the check row. A copy of an older key generation may open, but its
    cipher cannot open the check row, so it does not count.
    """
    for copy in store.sealed_copies():
        opened = sealing.unseal(copy.blob, platform_secret, version)
        if opened is None:
            continue
        cipher = sealing.RowCipher(*opened)
        if store.get(*_CHECK) is None:
            store.put_new(*_CHECK, cipher.close_row(*_CHECK, b"open"))
        with contextlib.suppress(sealing.CannotOpen):
            cipher.open_row(*_CHECK, store.get(*_CHECK) or b"")
            return cipher
    return None


class Vault(Administration, KeyLife):
    """All operations of the API, without HTTP."""


class Backend:
    """The state of the process: the connection to the database, and the vault once the master key is open."""

    def __init__(self, version: str, faults: Callable[[str], dict[str, Any] | None]) -> None:
        self.version = version
        self.faults = faults
        self.state = "starting"
        self._store: Any = None
        self._vault: Vault | None = None
        self._audit: queue.Queue[tuple[Caller | None, str]] = queue.Queue(maxsize=10_000)
        self._health_cache: dict[str | None, tuple[int, str]] = {}

    def open_forever(self, connect: Callable[[], Any], platform_secret: bytes) -> None:
        """Connect to the database and open the master key, with retries until it works. Runs in its own thread."""
        while True:
            try:
                if self._store is None:
                    self._store = connect()
                cipher = open_master_key(self._store, platform_secret, self.version)
            except StoreUnavailable as error:
                if self.state != "starting":
                    log.warning("the database does not answer: %s", error)
                self.state = "starting"
                time.sleep(_RETRY_CONNECT_S)
                continue
            if cipher is not None:
                self.serve(self._store, cipher)
                return
            if self.state != "sealed":
                log.warning("SEALED: no copy of the cluster master key in the database opens on this node")
            self.state = "sealed"
            time.sleep(_RETRY_SEALED_S)

    def serve(self, store: Any, cipher: sealing.RowCipher) -> None:
        """Begin to serve requests."""
        self._store, self._vault = store, Vault(store, cipher)
        self.state = "serving"
        threading.Thread(target=self._write_audit, name="audit", daemon=True).start()
        log.warning("serving: the cluster master key is open")

    def vault(self) -> Vault:
        """Return the vault. Raises NotServing if the master key is not open."""
        if self._vault is None:
            raise NotServing(f"{BANNER}: {self.state}: the cluster master key is not open on this node")
        return self._vault

    def knob(self, name: str, what: str) -> dict[str, Any] | None:
        """Return the parameters of a knob that is set for this request. Its ``for`` is searched in ``METHOD /path``."""
        found = self.faults(name)
        if found is None or not re.search(str(found.get("for", "")), what):
            return None
        return found if not found.get("read-only") or self.health("quorum")[0] != 204 else None

    def writing(self, what: str) -> contextlib.AbstractContextManager[None]:
        """Return the context to run a request in. With knob ``write-anyway``, it can write without quorum."""
        if self._store is None or self.knob("write-anyway", what) is None:
            return contextlib.nullcontext()
        context: contextlib.AbstractContextManager[None] = self._store.writing_here()
        return context

    def remember(self, caller: Caller | None, action: str) -> None:
        """Queue an audit record, so that crypto operations work even if the database accepts no writes."""
        with contextlib.suppress(queue.Full):
            self._audit.put_nowait((caller, action))

    def _write_audit(self) -> None:
        while True:
            caller, action = self._audit.get()
            with contextlib.suppress(StoreUnavailable):
                self.vault().audit(caller, action)

    def health(self, consistency: str | None) -> tuple[int, str]:
        """Return status and text of a health check, which queries the database each time."""
        if consistency not in _PLAIN_HEALTH:
            return 400, f"unknown consistency {consistency}"
        fault = self.faults("api-health") or {}
        answer = str(fault.get("answer", ""))
        if answer == "cached" and consistency in self._health_cache:
            return self._health_cache[consistency]
        if answer == "flapping":
            answer = "500" if int(time.monotonic()) % 2 else "204"
        if answer.isdigit():
            return int(answer), "" if answer == "204" else f"{BANNER}: fault"
        result = self._probe(_PLAIN_HEALTH[consistency])
        self._health_cache[consistency] = result
        return result

    def _probe(self, level: str) -> tuple[int, str]:
        if self._vault is None:
            return 500, f"{BANNER}: {self.state}"
        try:
            self._store.probe(level)
        except StoreUnavailable as error:
            return 500, f"{BANNER}: {error}"
        return 204, ""

    def version_view(self) -> dict[str, Any]:
        """Return the VersionResponse."""
        return {"version": self.version, "api_version": API_VERSION, "server_mode": "Sgx"}


# -- HTTP ----------------------------------------------------------------------------------------------------------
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
