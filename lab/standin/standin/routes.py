# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The routes of the stand-in's REST API, with their authentication and the methods of the vault that they call.

Paths, methods, bodies and status codes are the published ones [code: DSM OpenAPI description].
"""

from __future__ import annotations

import base64
import binascii
import json
import re
import time
import urllib.parse
from collections.abc import Callable
from typing import Any

from standin import sealing
from standin.backend import Backend, NotServing
from standin.crypto import BadRequest
from standin.db import StoreUnavailable
from standin.vault import Caller, Conflict, NotAllowed, NotAuthenticated, NotFound


class Request:
    """An API request."""

    def __init__(self, backend: Backend, path: str, headers: Any, read_body: Callable[[], bytes]) -> None:
        parsed = urllib.parse.urlsplit(path)
        self.backend = backend
        self.path = parsed.path
        self.query = dict(urllib.parse.parse_qsl(parsed.query, keep_blank_values=True))
        self._headers = headers
        self._read_body = read_body
        self.who: Caller | None = None

    def json(self) -> Any:
        """Return the body, which must be a JSON object, or {} if it is empty."""
        data = self._read_body()
        try:
            body = json.loads(data) if data else {}
        except ValueError as error:
            raise BadRequest("the body is not JSON") from error
        if not isinstance(body, dict):
            raise BadRequest("the body is not a JSON object")
        return body

    def basic(self) -> tuple[str, str] | None:
        """Return name and secret from a Basic authorization, or None."""
        scheme, _, value = (self._headers.get("Authorization") or "").partition(" ")
        if scheme.lower() != "basic":
            return None
        try:
            name, colon, secret = base64.b64decode(value.strip(), validate=True).decode().partition(":")
        except (binascii.Error, ValueError) as error:
            raise NotAuthenticated("the Authorization header is not Basic base64(name:secret)") from error
        if not colon:
            raise NotAuthenticated("the Authorization header is not Basic base64(name:secret)")
        return name, secret

    def caller(self) -> Caller:
        """Return the caller, authenticated by a bearer token or by the API key of an app."""
        vault = self.backend.vault()
        scheme, _, value = (self._headers.get("Authorization") or "").partition(" ")
        if scheme.lower() == "bearer":
            self.who = vault.caller_of_token(value.strip())
            return self.who
        basic = self.basic()
        if basic is None:
            raise NotAuthenticated("authenticate with a bearer token or an API key")
        self.who = vault.log_in(*basic)
        if self.who.kind != "app":
            raise NotAuthenticated("a user starts a session first")
        return self.who


def _authenticate(request: Request) -> Any:
    vault, basic, body = request.backend.vault(), request.basic(), request.json()
    if body.get("method") not in (None, "password"):
        raise NotAuthenticated("the stand-in knows no identity provider")
    if basic is None and body.get("method") == "password":
        basic = str(body.get("email", "")), str(body.get("password", ""))
    if basic is None:
        raise NotAuthenticated("authenticate with a user's password or an API key")
    request.who = vault.log_in(*basic)
    return vault.open_session(request.who)


def _sign_up(request: Request) -> Any:
    return request.backend.vault().sign_up(request.json())


def _export(request: Request) -> Any:
    return request.backend.vault().export_key(request.caller(), request.json())


def _info(request: Request) -> Any:
    return request.backend.vault().key(request.caller(), request.json())


def _with_body(name: str, **options: Any) -> Callable[[Request], Any]:
    return lambda request: getattr(request.backend.vault(), name)(request.caller(), request.json(), **options)


def _cryptography(name: str) -> Callable[[Request], Any]:
    """Return the handler of an operation with a key. Only apps can have this permission [code: GroupPermissions]."""

    def answer(request: Request) -> Any:
        caller = request.caller()
        if caller.kind != "app":
            raise NotAllowed("only an app may use a key")
        return getattr(request.backend.vault(), name)(caller, request.json())

    return answer


def _plain(name: str) -> Callable[[Request], Any]:
    return lambda request: getattr(request.backend.vault(), name)(request.caller())


def _of_id(name: str) -> Callable[[Request, str], Any]:
    return lambda request, item: getattr(request.backend.vault(), name)(request.caller(), item)


def _of_id_with_body(name: str) -> Callable[[Request, str], Any]:
    return lambda request, item: getattr(request.backend.vault(), name)(request.caller(), item, request.json())


def _with_query(name: str) -> Callable[[Request], Any]:
    return lambda request: getattr(request.backend.vault(), name)(request.caller(), request.query)


def _listing(name: str) -> Callable[[Request], Any]:
    """Return the handler of a list with ``limit`` and ``offset``. Admin apps need ``role`` [code: AppRole]."""

    def answer(request: Request) -> Any:
        rows = getattr(request.backend.vault(), name)(request.caller())
        if name == "apps":
            rows = [row for row in rows if row["role"] == request.query.get("role", "crypto")]
        first, limit = (request.query.get(field, default) for field, default in (("offset", "0"), ("limit", "1001")))
        if not (first.isdigit() and limit.isdigit()):
            raise BadRequest("limit and offset are numbers")
        return rows[int(first) : int(first) + int(limit)]

    return answer


def _discover(request: Request) -> Any:
    request.backend.vault()
    return [{"method": "password"}]


#: The page at the path of the user interface.
_PAGE = "<!doctype html><html><title>Stand-in for DSM</title><body>This is not Fortanix DSM.</body></html>"
_ID = r"([0-9a-fA-F-]{36})"
ROUTES: list[tuple[str, re.Pattern[str], Callable[..., Any]]] = [
    (method, re.compile(f"^{path}$"), handler)
    for method, path, handler in (
        ("GET", "/", lambda request: _PAGE),
        ("GET", "/sys/v1/version", lambda request: request.backend.version_view()),
        ("GET", "/sys/v1/info", lambda request: request.backend.version_view()),
        ("POST", "/sys/v1/session/auth", _authenticate),
        ("POST", "/sys/v1/session/refresh", _plain("refresh")),
        ("POST", "/sys/v1/session/terminate", _plain("terminate")),
        ("POST", "/sys/v1/session/select_account", _with_body("select_account")),
        ("POST", "/sys/v1/users", _sign_up),
        ("GET", "/sys/v1/users", _listing("users")),
        ("GET", "/sys/v1/users/accounts", _plain("user_accounts")),
        ("POST", "/sys/v1/session/auth/discover", _discover),
        ("POST", "/sys/v1/users/invite", _with_body("invite")),
        ("GET", f"/sys/v1/users/{_ID}", _of_id("user")),
        ("DELETE", f"/sys/v1/users/{_ID}/accounts", _of_id("remove_member")),
        ("POST", "/sys/v1/accounts", _with_body("create_account")),
        ("GET", "/sys/v1/accounts", _listing("accounts")),
        ("GET", f"/sys/v1/accounts/{_ID}", _of_id("account")),
        ("PATCH", f"/sys/v1/accounts/{_ID}", _of_id_with_body("update_account")),
        ("POST", "/sys/v1/groups", _with_body("create_group")),
        ("GET", "/sys/v1/groups", _listing("groups")),
        ("GET", f"/sys/v1/groups/{_ID}", _of_id("group")),
        ("PATCH", f"/sys/v1/groups/{_ID}", _of_id_with_body("update_group")),
        ("DELETE", f"/sys/v1/groups/{_ID}", _of_id("delete_group")),
        ("POST", "/sys/v1/apps", _with_body("create_app")),
        ("GET", "/sys/v1/apps", _listing("apps")),
        ("GET", f"/sys/v1/apps/{_ID}", _of_id("app")),
        ("PATCH", f"/sys/v1/apps/{_ID}", _of_id_with_body("update_app")),
        ("DELETE", f"/sys/v1/apps/{_ID}", _of_id("delete_app")),
        ("GET", f"/sys/v1/apps/{_ID}/credential", _of_id("app_credential")),
        ("POST", "/sys/v1/plugins", _with_body("create_plugin")),
        ("GET", "/sys/v1/plugins", _listing("plugins")),
        ("GET", f"/sys/v1/plugins/{_ID}", _of_id("plugin")),
        ("POST", f"/sys/v1/plugins/{_ID}", _of_id_with_body("run_plugin")),
        ("PATCH", f"/sys/v1/plugins/{_ID}", _of_id_with_body("update_plugin")),
        ("DELETE", f"/sys/v1/plugins/{_ID}", _of_id("delete_plugin")),
        ("POST", "/sys/v1/approval_requests", _with_body("create_approval_request")),
        ("GET", "/sys/v1/approval_requests", _listing("approval_requests")),
        ("DELETE", f"/sys/v1/approval_requests/{_ID}", _of_id("delete_approval_request")),
        ("GET", "/sys/v1/logs", _with_query("logs")),
        ("POST", "/crypto/v1/keys", _with_body("create_key")),
        ("PUT", "/crypto/v1/keys", _with_body("create_key", imported=True)),
        ("GET", "/crypto/v1/keys", _with_query("keys")),
        ("POST", "/crypto/v1/keys/info", _info),
        ("POST", "/crypto/v1/keys/export", _export),
        ("PATCH", f"/crypto/v1/keys/{_ID}", _of_id_with_body("update_key")),
        ("DELETE", f"/crypto/v1/keys/{_ID}", _of_id("delete_key")),
        ("POST", "/crypto/v1/keys/rekey", _with_body("rekey")),
        ("POST", f"/crypto/v1/keys/{_ID}/revoke", _of_id_with_body("revoke")),
        ("POST", "/crypto/v1/wrapkey", _with_body("wrap")),
        ("POST", "/crypto/v1/unwrapkey", _with_body("unwrap")),
        ("POST", "/crypto/v1/derive", _with_body("derive")),
        ("POST", "/crypto/v1/agree", _cryptography("agree")),
        ("POST", "/crypto/v1/encrypt", _cryptography("encrypt")),
        ("POST", "/crypto/v1/decrypt", _cryptography("decrypt")),
        ("POST", "/crypto/v1/sign", _cryptography("sign")),
        ("POST", "/crypto/v1/verify", _cryptography("verify")),
        ("POST", "/crypto/v1/mac", _cryptography("mac")),
        ("POST", "/crypto/v1/macverify", _cryptography("mac_verify")),
    )
]
CLUSTER_ROUTES: list[tuple[str, re.Pattern[str], Callable[..., Any]]] = [
    ("GET", re.compile("^/cluster/v1/key$"), lambda request: {"fetched_proposal_hash": None})
]
_STATUS: tuple[tuple[type[Exception], int], ...] = (
    (BadRequest, 400),
    (NotAuthenticated, 401),
    (NotAllowed, 403),
    (NotFound, 404),
    (Conflict, 409),
    (NotServing, 503),
    (sealing.CannotOpen, 500),
)
_ERRORS = tuple(kind for kind, _ in _STATUS)
_COLLECTIONS = ("/crypto/v1/keys", *(f"/sys/v1/{one}" for one in ("users", "accounts", "groups", "apps", "plugins")))


def respond(
    routes: list[tuple[str, re.Pattern[str], Callable[..., Any]]], method: str, request: Request
) -> tuple[int, Any]:
    """Return status and body of the response. The body is an object, a text or None."""
    what = f"{method} {request.path}"
    knob = request.backend.knob("api-answer", what)
    if knob is not None:
        time.sleep(float(knob.get("seconds", 0)))
        if "status" in knob:
            return int(knob["status"]), str(knob.get("text", "")) * int(knob.get("times-text", 1)) or None
    if method == "GET" and request.path == "/sys/v1/health" and routes is ROUTES:
        status, text = request.backend.health(request.query.get("consistency"))
        return status, text or None
    known = False
    for verb, pattern, handler in routes:
        match = pattern.match(request.path)
        if not match:
            continue
        known = True
        if verb != method:
            continue
        try:
            with request.backend.writing(what):
                result = handler(request, *match.groups())
        except StoreUnavailable as error:
            refusal = request.backend.knob("refused-write", what) or {}
            time.sleep(float(refusal.get("seconds", 0)))
            return int(refusal.get("status", 503)), str(refusal.get("text", error))
        except _ERRORS as error:
            status = next(code for kind, code in _STATUS if isinstance(error, kind))
            return status, str(error)
        if method != "GET":
            request.backend.remember(request.who, what)
        if result is None:
            return 204, None
        return (201 if method in ("POST", "PUT") and request.path in _COLLECTIONS else 200), result
    return (405, "the method is not allowed here") if known else (404, "there is nothing at this address")
