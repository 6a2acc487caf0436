# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves the API of the DSM stand-in from this process, with real TLS and a database in memory."""

from __future__ import annotations

import base64
import copy
import datetime
import http.client
import ipaddress
import json
import ssl
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from memory_store import MemoryStore
from standin import api, sealing
from standin.backend import Backend

HOST = "dsm.example.test"
VERSION = "5.4.2031-standin"
USER, PASSWORD = "ops@example.test", "correct horse"
_PLATFORM = b"p" * 32


class Site:
    """One API endpoint. ``store.quorum`` and ``store.all`` set its health, ``faults`` injects errors."""

    def __init__(self, directory: Path, store: MemoryStore | None = None) -> None:
        self.store = store or MemoryStore()
        self.faults: dict[str, dict[str, Any]] = {}
        self.backend = Backend(VERSION, self.faults.get)
        self.ca_path = str(directory / "ca.crt")
        if not (directory / "ca.crt").exists():
            make_certificates(directory)
        self._server = api.Server(("127.0.0.1", 0), self.backend, api.ROUTES, api.tls_context(directory))
        self._thread = threading.Thread(target=self._server.serve_forever, args=(0.02,), daemon=True)
        self._thread.start()
        self.port = int(self._server.server_address[1])
        self.api_key = self.account_id = self.group_id = ""

    def open(self) -> Site:
        """Create the master key if the database has no sealed copy of it, and unseal it."""
        if not self.store.sealed_copies():
            self.store.put_sealed_copy("n1", 1, sealing.seal(sealing.new_cmk(), 1, _PLATFORM, VERSION))
        self.backend.open_forever(lambda: self.store, _PLATFORM)
        return self

    def with_app(self) -> Site:
        """Create a user, an account, a group and an app, and keep the app's API key."""
        self.call("POST", "/sys/v1/users", {"user_email": USER, "user_password": PASSWORD})
        bearer = self.log_in()
        account = self.call("POST", "/sys/v1/accounts", {"name": "ACME"}, bearer)
        self.call("POST", "/sys/v1/session/select_account", {"acct_id": account["acct_id"]}, bearer)
        group = self.call("POST", "/sys/v1/groups", {"name": "canaries"}, bearer)["group_id"]
        app = self.call("POST", "/sys/v1/apps", {"name": "canary", "add_groups": {group: []}}, bearer)["app_id"]
        secret = self.call("GET", f"/sys/v1/apps/{app}/credential", None, bearer)["credential"]["secret"]
        self.api_key = base64.b64encode(f"{app}:{secret}".encode()).decode()
        self.account_id, self.group_id = account["acct_id"], group
        return self

    def log_in(self, account_id: str = "") -> str:
        """Log in as the user, and return the Authorization header of the session."""
        basic = "Basic " + base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()
        bearer = "Bearer " + str(self.call("POST", "/sys/v1/session/auth", None, basic)["access_token"])
        if account_id:
            self.call("POST", "/sys/v1/session/select_account", {"acct_id": account_id}, bearer)
        return bearer

    def rotate(self, name: str, copied: bool = True) -> None:
        """Rotate a key as DSM does [code: RotateSobject]: rename the old key, and create a new one with its name.
        ``copied``: the new key also gets the metadata of the old one."""
        vault = self.backend.vault()
        caller = vault.log_in(*base64.b64decode(self.api_key).decode().split(":"))
        old = vault._key(caller, {"name": name})
        new = {
            field: old[field] for field in ("name", "obj_type", "key_size", "elliptic_curve", "key_ops") if field in old
        }
        vault._release(f"sobject:{old['acct_id']}", name)
        old["name"] += " (rotated at 20261122T010203Z)"
        vault._claim(f"sobject:{old['acct_id']}", old["name"], {"kid": old["kid"]})
        vault._put("security_objects", old["acct_id"], old["kid"], old)
        vault.create_key(caller, {**new, "custom_metadata": old["custom_metadata"] if copied else {}})

    def edit_metadata(self, name: str, edit: Callable[[dict[str, str]], dict[str, str]]) -> dict[str, str]:
        """Change the ``custom_metadata`` of a key as another tool would, and return the result."""
        authorization = "Basic " + self.api_key
        key = self.call("POST", "/crypto/v1/keys/info", {"name": name}, authorization)
        body = {"custom_metadata": edit(key["custom_metadata"])}
        return dict(self.call("PATCH", f"/crypto/v1/keys/{key['kid']}", body, authorization)["custom_metadata"])

    def copy_of_database(self) -> MemoryStore:
        """Return the database as a backup would contain it now."""
        return copy.deepcopy(self.store)

    def endpoint(self) -> dict[str, Any]:
        """Return the endpoint as module options."""
        return {"address": "127.0.0.1", "port": self.port, "host": HOST}

    def close(self) -> None:
        """Stop the server."""
        self._server.shutdown()
        self._server.server_close()
        self._thread.join(5)

    def call(self, method: str, path: str, body: Any, authorization: str = "") -> Any:
        context = ssl.create_default_context(cafile=self.ca_path)
        # These certificates have no Authority Key Identifier, like those of many private CAs. Python 3.13 requires it.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=10, context=context)
        headers = {"Authorization": authorization} if authorization else {}
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        answer = connection.getresponse()
        text = answer.read().decode()
        connection.close()
        if answer.status // 100 != 2:
            raise RuntimeError(f"{method} {path}: {answer.status} {text}")
        return json.loads(text) if text else None


def make_certificates(
    directory: Path,
    days: tuple[int, int] = (-1, 2),
    ca_days: tuple[int, int] = (-30, 30),
    host: str = HOST,
    critical: bool = True,
    strict: bool = False,
) -> None:
    """Create a CA and a server certificate for ``host``: ca.crt, api.crt, api.key. Validity is in days from today.
    ``critical``: mark the CA's basic constraints as critical, as the standard requires. Older scripts do not.
    ``strict``: add the extensions that Python 3.13 and later require by default."""
    now = datetime.datetime.now(datetime.UTC)
    start, end, ca_start, ca_end = (now + datetime.timedelta(days=day) for day in (*days, *ca_days))
    ca_key, key = ec.generate_private_key(ec.SECP256R1()), ec.generate_private_key(ec.SECP256R1())
    ca_name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "Test CA")])
    ca = x509.CertificateBuilder(ca_name, ca_name, ca_key.public_key(), x509.random_serial_number(), ca_start, ca_end)
    ca = ca.add_extension(x509.BasicConstraints(True, None), critical=critical)
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, host)])
    names = [x509.DNSName(host), x509.DNSName("localhost"), x509.IPAddress(ipaddress.ip_address("127.0.0.1"))]
    leaf = x509.CertificateBuilder(ca_name, name, key.public_key(), x509.random_serial_number(), start, end)
    leaf = leaf.add_extension(x509.SubjectAlternativeName(names), critical=False)
    if strict:
        signs_certificates = x509.KeyUsage(*[False] * 5, True, *[False] * 3)
        ca = ca.add_extension(signs_certificates, critical=True)
        ca = ca.add_extension(x509.SubjectKeyIdentifier.from_public_key(ca_key.public_key()), critical=False)
        issuer = x509.AuthorityKeyIdentifier.from_issuer_public_key(ca_key.public_key())
        leaf = leaf.add_extension(issuer, critical=False)
    pem = serialization.Encoding.PEM
    (directory / "ca.crt").write_bytes(ca.sign(ca_key, hashes.SHA256()).public_bytes(pem))
    (directory / "api.crt").write_bytes(leaf.sign(ca_key, hashes.SHA256()).public_bytes(pem))
    (directory / "api.key").write_bytes(
        key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
