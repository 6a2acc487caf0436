# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers on loopback for what SeaweedFS and Azurite cannot do: keys that are any text, faults, proxies and roles."""

from __future__ import annotations

import contextlib
import hashlib
import http.server
import json
import re
import select
import socket
import threading
import time
from collections.abc import Callable, Iterator
from email.utils import formatdate
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.sax.saxutils import escape

NAME = "backups"
KEYS = {"access_key_id": "canary-id", "secret_access_key": "canary/secret+1"}
SAS = {"sas_token": "?sp=rl&sv=2020-12-06&sig=canary%2Fsig%2B1"}


class Asked(NamedTuple):
    """A request. A listing has a ``prefix`` and no ``key``."""

    key: str
    prefix: str | None
    headers: Any
    target: str


class Answer(NamedTuple):
    status: int
    body: bytes = b""
    headers: dict[str, Any] = {}


class Stored(NamedTuple):
    data: bytes
    written: float
    storage_class: str

    @property
    def etag(self) -> str:
        return f'"{hashlib.sha256(self.data).hexdigest()[:32]}"'


def error(status: int, code: str, message: str = "refused") -> Answer:
    body = f"<?xml version='1.0'?><Error><Code>{code}</Code><Message>{escape(message)}</Message></Error>"
    return Answer(status, body.encode(), {"Content-Type": "application/xml", "x-ms-error-code": code})


class Server(http.server.ThreadingHTTPServer):
    """Answers each request with :meth:`answer`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        #: seconds that its clock is ahead
        self.skew = 0

    def answer(self, request: _Handler) -> Answer | None:
        raise NotImplementedError

    @contextlib.contextmanager
    def running(self) -> Iterator[Any]:
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()
        with self:
            try:
                yield self
            finally:
                self.shutdown()


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Server

    def do_GET(self) -> None:
        with contextlib.suppress(OSError):
            answer = self.server.answer(self)
            if answer is None:
                self.close_connection = True
                return
            headers = {"Content-Length": len(answer.body), **answer.headers}
            self.close_connection = headers["Content-Length"] != len(answer.body)
            self.send_response(answer.status)
            for name, value in headers.items():
                self.send_header(name, str(value))
            self.end_headers()
            self.wfile.write(b"" if self.command == "HEAD" else answer.body)

    do_HEAD = do_PUT = do_CONNECT = do_GET

    def date_time_string(self, timestamp: float | None = None) -> str:
        return formatdate(time.time() + self.server.skew, usegmt=True)

    def log_message(self, *_arguments: Any) -> None:
        pass


class Bucket(Server):
    """A bucket of the ``kind`` s3 or azure. ``instead`` may answer a request in its place."""

    def __init__(self, kind: str) -> None:
        super().__init__()
        self.kind = kind
        self.settings = {"type": kind, "name": NAME, "endpoint": self.url}
        self.credentials = KEYS if kind == "s3" else SAS
        self.objects: dict[str, Stored] = {}
        self.asked: list[Asked] = []
        self.instead: Callable[[Asked], Answer | None] = lambda _asked: None
        self.is_virtual_host = False
        self.page = 1000

    def put(self, key: str, data: bytes, age: float = 7200, storage_class: str = "STANDARD") -> None:
        self.objects[key] = Stored(data, time.time() + self.skew - age, storage_class)

    def answer(self, request: _Handler) -> Answer:
        url = urlsplit(request.path)
        query = dict(parse_qsl(url.query))
        is_in_host = self.is_virtual_host and request.headers["Host"].startswith(f"{NAME}.")
        key = unquote(url.path)[1 if is_in_host else len(NAME) + 2 :]
        asked = Asked(key, None if key else query.get("prefix", ""), request.headers, request.path)
        self.asked.append(asked)
        if self.is_virtual_host and not is_in_host:
            return error(403, "SecondLevelDomainForbidden")
        return self.instead(asked) or (self.read(asked) if key else self.listing(query))

    def read(self, asked: Asked) -> Answer:
        found = self.objects.get(asked.key)
        if not found:
            return error(404, "NoSuchKey")
        if asked.headers.get("If-Match", found.etag) != found.etag:
            return error(412, "PreconditionFailed" if self.kind == "s3" else "ConditionNotMet")
        first, last = map(int, re.findall(r"\d+", asked.headers["Range"] or asked.headers["x-ms-range"]))
        headers = {"ETag": found.etag, "Content-Range": f"bytes {first}-{last}/{len(found.data)}"}
        return Answer(206, found.data[first : last + 1], {**headers, "x-ms-blob-type": "BlockBlob"})

    def listing(self, query: dict[str, str]) -> Answer:
        matching = [key for key in sorted(self.objects) if key.startswith(query.get("prefix", ""))]
        left = [key for key in matching if key > query.get("marker", "")]
        shown = left[: min(self.page, int(query.get("max-keys") or query["maxresults"]))]
        entries = "".join(self._entry(key, self.objects[key]) for key in shown)
        if self.kind == "s3":
            more = str(shown != left).lower()
            text = f"<ListBucketResult><IsTruncated>{more}</IsTruncated>{entries}</ListBucketResult>"
        else:
            marker = escape(shown[-1]) if shown != left else ""
            text = f"<EnumerationResults><Blobs>{entries}</Blobs><NextMarker>{marker}</NextMarker></EnumerationResults>"
        return Answer(200, text.encode(), {"Content-Type": "application/xml"})

    def _entry(self, key: str, one: Stored) -> str:
        if self.kind == "s3":
            moment = time.strftime("%Y-%m-%dT%H:%M:%S.500Z", time.gmtime(one.written))
            return (
                f"<Contents><Key>{escape(key)}</Key><LastModified>{moment}</LastModified><ETag>{one.etag}</ETag>"
                f"<Size>{len(one.data)}</Size><StorageClass>{one.storage_class}</StorageClass></Contents>"
            )
        metadata = "<hdi_isfolder>true</hdi_isfolder>" if one.storage_class == "folder" else ""
        return (
            f"<Blob><Name>{escape(key)}</Name><Properties><Etag>{one.etag}</Etag><BlobType>BlockBlob</BlobType>"
            f"<Last-Modified>{formatdate(one.written, usegmt=True)}</Last-Modified>"
            f"<Content-Length>{len(one.data)}</Content-Length></Properties><Metadata>{metadata}</Metadata></Blob>"
        )


class Tunnel(Server):
    """A proxy that connects to one port on loopback, whatever it is asked for."""

    def __init__(self, port: int, authorization: str) -> None:
        super().__init__()
        self._port = port
        self._authorization = authorization
        self.targets: list[str] = []

    def answer(self, request: _Handler) -> Answer | None:
        if request.headers["Proxy-Authorization"] != self._authorization:
            return Answer(407)
        self.targets.append(request.path)
        with socket.create_connection(("127.0.0.1", self._port)) as far:
            request.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            other = {far: request.connection, request.connection: far}
            while True:
                for end in select.select(list(other), [], [])[0]:
                    if not (data := end.recv(1 << 16)):
                        return None
                    other[end].sendall(data)


class Metadata(Server):
    """The metadata service of Amazon and of Azure."""

    def __init__(self) -> None:
        super().__init__()
        self.asked: list[str] = []
        self.has_role = True

    def answer(self, request: _Handler) -> Answer:
        self.asked.append(request.path)
        if request.command == "PUT":
            return Answer(200, b"session")
        if not self.has_role:
            return Answer(404)
        if request.headers["Metadata"] == "true":
            return Answer(200, json.dumps({"access_token": "canary-token", "expires_on": "4102444800"}).encode())
        if request.headers["X-aws-ec2-metadata-token"] != "session":
            return Answer(401)
        keys = {"AccessKeyId": "role-id", "SecretAccessKey": "canary-role", "Token": "canary-token"}
        found = json.dumps({**keys, "Expiration": "2100-01-01T00:00:00Z"})
        return Answer(200, found.encode() if request.path.endswith("/store") else b"store")
