# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real S3 server (SeaweedFS) and Azurite, on loopback only and without telemetry.

``requirements/bucket-server`` installs them. No client here looks for the role of an instance.
"""

from __future__ import annotations

import base64
import contextlib
import hmac
import json
import os
import socket
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from email.utils import formatdate
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

BUILD = Path(__file__).resolve().parents[2] / "build"
LOOPBACK = "127.0.0.1"
#: Credentials that can list and read. Tests search for them in everything that a run leaves.
READER = {"access_key_id": "canary-key-id-7f3a", "secret_access_key": "canary/secret+9b1c"}
OWNER = {"access_key_id": "owner", "secret_access_key": "owner-secret"}
WRITER = {"access_key_id": "writer", "secret_access_key": "writer-secret"}
_ACCOUNT, _ACCOUNT_KEY = "dsm", b"the key of a test account"
_DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as held:
        return [held.enter_context(socket.create_server((LOOPBACK, 0))).getsockname()[1] for _number in range(count)]


def request(method: str, url: str, body: bytes = b"", headers: dict[str, str] | None = None) -> bytes:
    headers = {"Content-Type": "application/octet-stream", **(headers or {})}
    with _DIRECT.open(urllib.request.Request(url, body, headers, method=method), timeout=60) as response:
        return bytes(response.read())


@contextlib.contextmanager
def _running(argv: list[str], directory: Path, ready: Callable[[], object], **environment: str) -> Iterator[None]:
    """Run a server, and wait until ``ready`` no longer fails."""
    if not os.path.exists(argv[0]):
        raise RuntimeError(f"{argv[0]} is missing: run requirements/bucket-server")
    environment.update(PATH=os.environ["PATH"], HOME=str(directory), AWS_EC2_METADATA_DISABLED="true")
    with open(directory / "log", "wb") as log:
        server = subprocess.Popen(argv, cwd=directory, env=environment, stdout=log, stderr=log)
    try:
        deadline = time.monotonic() + 180
        while True:
            with contextlib.suppress(OSError):
                ready()
                break
            if server.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"{argv[0]} does not start:\n{(directory / 'log').read_text()[-3000:]}")
            time.sleep(0.2)
        yield
    finally:
        server.kill()
        server.wait()


class S3:
    """One bucket. Anybody may write to it, as DSM does, and :data:`READER` may read it."""

    name = "backups"
    credentials = READER

    def __init__(self, port: int, tls_port: int, authority: Path) -> None:
        self.endpoint, self.tls_endpoint = f"http://{LOOPBACK}:{port}", f"https://{LOOPBACK}:{tls_port}"
        self.authority = authority
        self.settings = {"type": "s3", "name": self.name, "endpoint": self.endpoint}

    def url(self, key: str) -> str:
        return f"{self.endpoint}/{self.name}/{quote(key)}"

    def put(self, key: str, data: bytes, **headers: str) -> None:
        request("PUT", self.url(key), data, {name.replace("_", "-"): value for name, value in headers.items()})

    def rclone(self, *arguments: str, credentials: dict[str, str] = OWNER) -> subprocess.CompletedProcess[str]:
        """Run rclone, for which this server is the remote ``s3:``."""
        remote = {"type": "s3", "provider": "Other", "endpoint": self.endpoint, "env_auth": "false", **credentials}
        environment = {f"RCLONE_CONFIG_S3_{name.upper()}": value for name, value in remote.items()}
        environment.update(PATH=os.environ["PATH"], AWS_EC2_METADATA_DISABLED="true")
        argv = ["rclone", "--config=/dev/null", "--retries=1", "--low-level-retries=1", *arguments]
        return subprocess.run(argv, env=environment, capture_output=True, text=True, check=False)


@contextlib.contextmanager
def s3_server(directory: Path) -> Iterator[S3]:
    """Run SeaweedFS with its data in a directory."""
    services = ("master", "volume", "filer", "s3")
    names = [*(f"{one}.port{kind}" for one in services for kind in ("", ".grpc")), "s3.port.https"]
    ports = dict(zip(names, free_ports(len(names)), strict=False))
    users = [_identity("owner", OWNER, "Admin", "Read", "Write", "List"), _identity("reader", READER, "Read", "List")]
    users.append(_identity("writer", WRITER, "Read", "Write", "List"))
    (directory / "s3.json").write_text(
        json.dumps({"identities": [*users, {"name": "anonymous", "actions": ["Write"]}]})
    )
    certificate = ["-newkey", "rsa:2048", "-nodes", "-keyout", "key.pem", "-out", "ca.pem", "-subj", "/CN=bucket"]
    subprocess.run(
        ["openssl", "req", "-x509", *certificate, "-addext", f"subjectAltName=IP:{LOOPBACK}"],
        cwd=directory,
        capture_output=True,
        check=True,
    )
    argv = [str(BUILD / "seaweedfs/bin/weed"), "server", f"-dir={directory}", f"-ip={LOOPBACK}", f"-ip.bind={LOOPBACK}"]
    argv += ["-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=1024", "-volume.max=32"]
    argv += ["-s3", f"-s3.ip.bind={LOOPBACK}", "-s3.config=s3.json", "-s3.port.iceberg=0"]
    argv += ["-s3.cert.file=ca.pem", "-s3.key.file=key.pem", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"]
    argv += [f"-{name}={port}" for name, port in ports.items()]
    server = S3(ports["s3.port"], ports["s3.port.https"], directory / "ca.pem")

    def ready() -> None:
        socket.create_connection((LOOPBACK, ports["s3.port"])).close()
        server.rclone("mkdir", f"s3:{server.name}")
        server.put("ready", b"x" * 4096)

    with _running(argv, directory, ready):
        yield server


def _identity(name: str, credentials: dict[str, str], *actions: str) -> dict[str, Any]:
    keys = {"accessKey": credentials["access_key_id"], "secretKey": credentials["secret_access_key"]}
    return {"name": name, "credentials": [keys], "actions": actions}


class Azure:
    """One container. Its ``credentials`` can list and read."""

    name = "backups"
    _VERSION = "2020-12-06"

    def __init__(self, port: int) -> None:
        self.endpoint = f"http://{LOOPBACK}:{port}/{_ACCOUNT}"
        self.settings = {"type": "azure", "name": self.name, "endpoint": self.endpoint}
        self.credentials = {"sas_token": self.token("rl")}

    def token(self, permissions: str, expiry: str = "2100-01-01T00:00:00Z") -> str:
        """Return a shared access signature for the container."""
        signed = [permissions, "", expiry, f"/blob/{_ACCOUNT}/{self.name}", "", "", "", self._VERSION, "c", *[""] * 7]
        return urlencode({"sp": permissions, "se": expiry, "sv": self._VERSION, "sr": "c", "sig": _signature(signed)})

    def create(self) -> None:
        headers = {"x-ms-date": formatdate(usegmt=True), "x-ms-version": self._VERSION}
        signed = ["PUT", "", "", "", "", "application/octet-stream", *[""] * 6]
        signed += [f"{name}:{value}" for name, value in headers.items()]
        signed += [f"/{_ACCOUNT}/{_ACCOUNT}/{self.name}", "restype:container"]
        headers["Authorization"] = f"SharedKey {_ACCOUNT}:{_signature(signed)}"
        request("PUT", f"{self.endpoint}/{self.name}?restype=container", headers=headers)

    def put(self, key: str, data: bytes, query: str = "", **headers: str) -> None:
        named = {"x-ms-blob-type": "BlockBlob", **{name.replace("_", "-"): value for name, value in headers.items()}}
        request("PUT", f"{self.endpoint}/{self.name}/{quote(key)}?{query}{self.token('rcw')}", data, named)


def _signature(lines: list[str]) -> str:
    return base64.b64encode(hmac.digest(_ACCOUNT_KEY, "\n".join(lines).encode(), "sha256")).decode()


@contextlib.contextmanager
def azure_server(directory: Path) -> Iterator[Azure]:
    """Run Azurite with its data in memory."""
    (port,) = free_ports(1)
    argv = [str(BUILD / "azurite/node_modules/.bin/azurite-blob"), "--blobHost", LOOPBACK, "--blobPort", str(port)]
    argv += ["--disableTelemetry", "--inMemoryPersistence", "--skipApiVersionCheck", "--silent"]
    server, accounts = Azure(port), f"{_ACCOUNT}:{base64.b64encode(_ACCOUNT_KEY).decode()}"
    with _running(argv, directory, server.create, AZURITE_ACCOUNTS=accounts):
        yield server
