# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An HTTPS client for the DSM API that uses only the standard library. It does not follow redirects or use proxies.

Each node is queried at its own address, because a load balancer would hide a read-only data centre or a failed node
(inferred). The certificate is always verified against the name that clients use. If verification fails, a second
handshake reads the certificate to explain the problem. No data is sent over that connection.
"""

from __future__ import annotations

import base64
import contextlib
import copy
import http.client
import json
import socket
import ssl
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from typing import Any, Mapping, NamedTuple, Sequence

from .._base import names
from .._base.errors import DsmError, list_error_reasons
from .._base.parsers import certificate, pem
from .._base.problems import Problem
from . import health


def build_api_spec() -> dict[str, Any]:
    """Return the options of the ``api`` doc fragment."""
    return {"ca_path": {"type": "path"}, "ca_pem": {"type": "str"}, "timeout": {"type": "float", "default": 10.0}}


def build_api_login_spec() -> dict[str, Any]:
    """Return the options of the ``api`` and ``api.login`` doc fragments, plus the user login options."""
    endpoint = {
        "address": {"type": "str", "required": True},
        "port": {"type": "int", "default": 443},
        "host": {"type": "str"},
    }
    return {
        **build_api_spec(),
        "endpoint": {"type": "dict", "required": True, "options": endpoint},
        "api_key": {"type": "str", "no_log": True},
        "user": {"type": "str"},
        "password": {"type": "str", "no_log": True},
        "account_id": {"type": "str"},
    }


#: Minimum timeout of the second probe. A login reads the database, which detects a lost quorum after some seconds.
READ_SECONDS = 8
_LARGEST_BODY = 4 * 1024 * 1024
#: Common web application firewall rules reject requests without a User-Agent.
USER_AGENT = "kmsops.fortanix_dsm"
_HEADERS = {"Accept": "application/json", "Cache-Control": "no-cache", "Connection": "close", "User-Agent": USER_AGENT}


class ApiError(DsmError):
    """A request to the API failed, or the response was not as documented.

    If there was no HTTP response, ``kind`` is ``refused``, ``timeout``, ``unresolved``, ``no_route``, ``reset`` or
    ``tls``. Otherwise, it is ``status``, ``body`` or ``second_factor``. ``status`` is the HTTP status or ``None``. If a
    certificate is not trusted, ``kind`` is ``tls``, and each problem is a reason with code ``API_CERTIFICATE``.
    ``connected`` indicates whether the TCP connection was established.
    """

    def __init__(
        self,
        message: str,
        kind: str,
        status: int | None = None,
        remedy: str = "",
        reasons: Sequence[Problem] = (),
        connected: bool = True,
    ) -> None:
        code = kind.upper()
        super().__init__(message, f"API_{code}", remedy, reasons, status=status)
        self.kind = kind
        self.status = status
        self.connected = connected

    @property
    def is_temporary(self) -> bool:
        """Whether the service was busy or unavailable, so that the same request may succeed later."""
        if self.status is None:
            return self.kind in ("refused", "timeout", "no_route", "reset")
        return self.status in (408, 429) or self.status >= 500


class InterceptedError(ApiError):
    """A firewall or proxy responded instead of DSM, so the response says nothing about the credential or key."""

    def __init__(self, asked: str, status: int, sign: str) -> None:
        super().__init__(
            f"{asked} received status {status} from a firewall or proxy, not from DSM: {sign}",
            "status" if status >= 300 else "body",
            status,
            "Find the request in the log of the firewall or proxy in front of DSM, and configure it to allow this "
            f"host and the User-Agent {USER_AGENT}. If there is no firewall or proxy, check the address and port.",
        )


class ApiResponse(NamedTuple):
    """A complete response. ``between`` identifies the cache or proxy that sent it, if the headers show one.

    ``intercepted`` describes the evidence that the request was blocked before reaching DSM, or is "".
    """

    status: int
    body: bytes
    between: str | None = None
    intercepted: str = ""

    @property
    def succeeded(self) -> bool:
        """Whether the status is 2xx."""
        return 200 <= self.status <= 299

    def fields(self) -> dict[str, Any]:
        """Return the JSON object from a 2xx response, or an empty dictionary."""
        try:
            found = json.loads(self.body) if self.succeeded else None
        except ValueError:
            found = None
        return found if isinstance(found, dict) else {}


class ApiEndpoint(NamedTuple):
    """The ``address`` and ``port`` to connect to, and the name (``host``) that the certificate must match."""

    address: str
    port: int = 443
    host: str | None = None

    @property
    def label(self) -> str:
        """The endpoint as text for messages."""
        place = f"{self.address}:{self.port}"
        return f"{self.host} at {place}" if self.host else place


class _Connection(http.client.HTTPSConnection):
    def __init__(self, endpoint: ApiEndpoint, context: ssl.SSLContext, timeout: float) -> None:
        super().__init__(endpoint.host or endpoint.address, endpoint.port, timeout=timeout, context=context)
        self._endpoint = endpoint
        self._tls = context
        self.connected = False

    def connect(self) -> None:
        raw = socket.create_connection((self._endpoint.address, self._endpoint.port), self.timeout)
        self.connected = True
        try:
            self.sock = self._tls.wrap_socket(raw, server_hostname=self._endpoint.host or self._endpoint.address)
        except BaseException:
            raw.close()
            raise


class ApiClient:
    """A client for one endpoint. :meth:`log_in` opens a session. ``timeout`` is in seconds per response."""

    def __init__(
        self, endpoint: ApiEndpoint, ca_path: str | None = None, timeout: float = 10.0, ca_pem: str | None = None
    ) -> None:
        self.endpoint = ApiEndpoint(
            names.normalise_host(endpoint.address), endpoint.port, names.normalise_host(endpoint.host or "") or None
        )
        self._timeout = timeout
        self._bearer: str | None = None
        self._context = _build_tls_context(ca_path, ca_pem)

    def request(
        self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None
    ) -> ApiResponse:
        """Send a request and return the response, whatever its status. Raise :class:`ApiError` if there is none."""
        connection = _Connection(self.endpoint, self._context, self._timeout)
        asked = f"{method} {path.partition('?')[0]}"
        sent = {**_HEADERS, **(headers or {})}
        if self._bearer and "Authorization" not in sent:
            sent["Authorization"] = "Bearer " + self._bearer
        data = None
        if body is not None:
            data = json.dumps(body).encode()
            sent["Content-Type"] = "application/json"
        try:
            connection.request(method, path, body=data, headers=sent)
            answer = connection.getresponse()
            text = answer.read(_LARGEST_BODY)
            if answer.length:
                raise http.client.IncompleteRead(text, answer.length)
            return ApiResponse(answer.status, text, _find_cache_or_proxy(answer), _find_interception_sign(answer, text))
        except ssl.SSLCertVerificationError as error:
            raise ApiError(f"{asked} was not sent.", "tls", reasons=self._distrust(error)) from error
        except (OSError, http.client.HTTPException) as error:
            kind, words, remedy = next(failure[1:] for failure in _FAILURES if isinstance(error, failure[0]))
            if kind == "tls" and (detail := getattr(error, "reason", "")):
                words += f" ({detail})"
            message = f"{asked} on {self.endpoint.label}: {words}"
            raise ApiError(message, kind, remedy=remedy, connected=connection.connected) from error
        finally:
            connection.close()

    def _distrust(self, error: ssl.SSLCertVerificationError) -> list[Problem]:
        """Return the reasons why the certificate could not be verified."""
        wanted = self.endpoint.host or self.endpoint.address
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        found = None
        with contextlib.suppress(OSError, ValueError), socket.create_connection(
            (self.endpoint.address, self.endpoint.port), self._timeout
        ) as raw, context.wrap_socket(raw, server_hostname=wanted) as secured:
            found = certificate.parse_certificate(secured.getpeercert(binary_form=True) or b"")
        now = datetime.now(timezone.utc)
        return certificate.check_untrusted_certificate(
            found, self.endpoint.label, wanted, error.verify_code, error.verify_message, now
        )

    def call(self, method: str, path: str, body: Any = None, allow: tuple[int, ...] = ()) -> Any:
        """Send a request and return the JSON of a 2xx response, or None if it is empty or its status is in ``allow``.

        Any other status raises :class:`ApiError`. The error omits the response body, which may contain secrets.
        """
        response = self.request(method, path, body)
        asked = f"{method} {path.partition('?')[0]} on {self.endpoint.label}"
        if response.intercepted:
            raise InterceptedError(asked, response.status, response.intercepted)
        if response.status in allow:
            return None
        if response.status == 403 and b"requires approval" in response.body:
            remedy = "A quorum policy applies to this operation. Use a group without one."
            raise ApiError(f"{asked} returned 403: this operation requires approval", "status", 403, remedy)
        if not response.succeeded:
            remedy = _STATUS_REMEDIES.get(response.status, "See the account's audit log for the reason.")
            raise ApiError(f"{asked} returned {response.status}", "status", response.status, remedy)
        try:
            return json.loads(response.body) if response.body else None
        except ValueError as error:
            raise ApiError(f"{asked} did not return JSON", "body", response.status) from error

    def log_in(
        self,
        api_key: str | None = None,
        user: str | None = None,
        password: str | None = None,
        account_id: str | None = None,
    ) -> None:
        """Open a session for an app or a local user. If :class:`ApiError` is raised, no session is left open."""
        basic = (api_key or "").strip() or base64.b64encode(f"{user}:{password}".encode()).decode()
        if not (basic.isascii() and basic.isprintable()):
            message = "The API key contains a line break or another invalid character"
            raise ApiError(message, "status", 401, "Copy the key from DSM again as a single line.")
        response = self.request("POST", "/sys/v1/session/auth", headers={"Authorization": "Basic " + basic})
        if sign := response.intercepted or self._refuses_everybody(response.status):
            raise InterceptedError(f"The login on {self.endpoint.label}", response.status, sign)
        if not response.succeeded:
            raise ApiError(
                f"Login to {self.endpoint.label} failed with status {response.status}",
                "status",
                response.status,
                _LOGIN_REMEDIES.get(response.status, "The service cannot process logins. Check its health first."),
            )
        answer = response.fields()
        self._bearer = answer.get("access_token")
        try:
            if any(answer.get(field) for field in _SECOND_FACTOR):
                raise ApiError(
                    f"Login to {self.endpoint.label} requires a second factor, which this collection does not support",
                    "second_factor",
                    response.status,
                    "Use an app's API key, or a local user without a second factor.",
                )
            if not self._bearer:
                raise ApiError(f"Login to {self.endpoint.label} did not return a session", "body", response.status)
            if account_id:
                self.select_account(account_id)
        except BaseException:
            self.log_out()
            raise

    def _refuses_everybody(self, status: int) -> str:
        """Return any evidence that a login was refused by a firewall rather than by DSM, or an empty string."""
        if status in (401, 403) and self.ask_health("plain").status == status:
            return "the health check, which requires no credentials, was refused with the same status"
        return ""

    def select_account(self, account_id: str) -> None:
        """Select an account and wait for it to take effect. Until then, responses may refer to another account."""
        self.call("POST", "/sys/v1/session/select_account", {"acct_id": account_id})
        deadline = time.monotonic() + self._timeout
        while True:
            groups = self.call("GET", "/sys/v1/groups?limit=1", allow=(401, 403))
            if groups is not None and all(group.get("acct_id") == account_id for group in groups):
                return
            if time.monotonic() >= deadline:
                raise ApiError(
                    f"The account {account_id} was selected on {self.endpoint.label}, but was still not active after "
                    f"{self._timeout:g} s",
                    "timeout",
                    remedy="Check that the user is enabled in that account. If it is, increase the timeout.",
                )
            time.sleep(0.2)

    def log_out(self) -> None:
        """End the session. Errors are ignored, because the session will expire anyway."""
        if self._bearer:
            with contextlib.suppress(ApiError):
                self.request("POST", "/sys/v1/session/terminate")
            self._bearer = None

    def state(
        self, api_key: str | None = None, balanced: bool = False
    ) -> tuple[health.EndpointVerdict, dict[str, health.HealthAnswer], str | None]:
        """Return the state, the health check results and, if the quorum seems lost, the result of a read request."""
        answers = health.drop_proxy_marks(self.run_health_checks()) if balanced else self.run_health_checks()
        if not health.suggests_read_only_mode(answers):
            return health.classify_endpoint(answers), answers, None
        patient = copy.copy(self)
        patient._timeout = max(self._timeout, READ_SECONDS)
        reading = patient._read(api_key)
        if reading in ("answered", "failed"):
            answers["quorum"] = health.merge_health_answers([answers["quorum"], patient.repeat_health_check("quorum")])
        return health.classify_endpoint(answers, reading == "answered"), answers, reading

    def _read(self, api_key: str | None) -> str:
        """Log in or request the version. Return ``answered``, ``late``, ``refused``, ``blocked`` or ``failed``."""
        try:
            if api_key:
                self.log_in(api_key)
                self.log_out()
            else:
                self.version()
        except InterceptedError:
            return "blocked"
        except ApiError as error:
            if error.kind == "timeout":
                return "late"
            return "refused" if error.status in (401, 403) else "failed"
        return "answered"

    def run_health_checks(self) -> dict[str, health.HealthAnswer]:
        """Run the *plain*, *quorum* and *all* health checks in parallel and return their results.

        A successful response may have come from another node, so in that case *plain* is repeated several times.
        """
        with ThreadPoolExecutor(max_workers=len(health.QUESTIONS)) as pool:
            answers = dict(zip(health.QUESTIONS, pool.map(self.ask_health, health.QUESTIONS)))
        if any(answer.healthy for answer in answers.values()):
            answers["plain"] = health.merge_health_answers([answers["plain"], self.repeat_health_check("plain")])
        return answers

    def repeat_health_check(self, name: str) -> health.HealthAnswer:
        """Repeat a health check on new connections, which a load balancer may forward to different nodes."""
        with ThreadPoolExecutor(max_workers=3) as pool:
            return health.merge_health_answers(list(pool.map(self.ask_health, [name] * 3)))

    def ask_health(self, name: str) -> health.HealthAnswer:
        """Run one of the three health checks and return its result."""
        started = time.monotonic()
        try:
            found = self.request("GET", "/sys/v1/health" + health.QUESTIONS[name])
        except ApiError as error:
            return health.HealthAnswer(
                None, error.kind, time.monotonic() - started, tuple(list_error_reasons(error)), error.connected
            )
        return health.HealthAnswer(found.status, None, time.monotonic() - started, between=found.between)

    def version(self) -> dict[str, Any]:
        """Return ``version``, ``server_mode`` and the rest of ``GET /sys/v1/version``. Raises :class:`ApiError`."""
        found = self.call("GET", "/sys/v1/version")
        if not isinstance(found, dict) or not isinstance(found.get("version"), str):
            raise ApiError(f"GET /sys/v1/version on {self.endpoint.label} did not return a version", "body", 200)
        return found


def _build_tls_context(ca_path: str | None, ca_pem: str | None) -> ssl.SSLContext:
    """Return a TLS context that trusts the given CAs or the system CAs, and behaves alike in all Python versions."""
    try:
        trusted = pem.normalise_certificates(ca_pem) if ca_pem else ""
        if ca_path:
            with open(ca_path, "rb") as file:
                trusted += pem.normalise_certificates(file.read())
        context = ssl.create_default_context(cadata=trusted or None)
    except (OSError, ValueError) as error:
        raise DsmError(
            f"The CA certificates in {ca_path or 'dsm_api_ca (ca_pem)'} cannot be used: {error}",
            "CA_UNREADABLE",
            remedy=(
                "Set dsm_api_ca to a complete PEM file containing the CA certificate. In a module, set ca_path to "
                "the file's path on this host, or ca_pem to its content."
            ),
        ) from error
    # Python 3.13 rejects CAs without an extension that older scripts omit, but OpenSSL, kubectl and browsers accept
    # them. It also accepts an intermediate CA without its root CA, which older versions do not.
    context.verify_flags = (context.verify_flags & ~ssl.VERIFY_X509_STRICT) | _PARTIAL_CHAIN
    return context


#: ``ssl.VERIFY_X509_PARTIAL_CHAIN``, which Python only defines since 3.10.
_PARTIAL_CHAIN = 0x80000
#: Fields in the response to a login that still needs a second factor. Its token gives no access yet.
_SECOND_FACTOR = ("challenge", "fido2_assertion_options", "allowed_mfa_methods")
_STATUS_REMEDIES = {
    401: "The session is not valid. Check the credential.",
    403: (
        "The app or user is not authorised for this operation. Check its permissions in the group. If they are "
        "correct, check the log of any firewall or proxy in front of DSM."
    ),
    404: "The object does not exist. Check its name and the app's group.",
    409: "The name is already in use, possibly in a group that this app cannot see. Use another name.",
}
_LOGIN_REMEDIES = {
    401: ("Check that the credential is correct and belongs to this cluster, and that the app allows this IP address."),
    403: (
        "The credential is not allowed to log in. Check that the app or user is enabled and may log in from this "
        "IP address. If so, check the log of any firewall or proxy in front of DSM."
    ),
    423: "The app or user is locked. Unlock it, or wait until it is unlocked.",
}


def _find_cache_or_proxy(answer: http.client.HTTPResponse) -> str | None:
    """Return the cache or proxy that sent a response. A cached response says nothing about the current state."""
    age, hit, via = (answer.getheader(name) for name in ("Age", "X-Cache", "Via"))
    if age is not None:
        return f"a cache (Age: {age[:20]})"
    if hit is not None and "hit" in hit.lower():
        return f"a cache (X-Cache: {hit[:20]})"
    return f"{health.PROXY} (Via: {via[:40]})" if via is not None else None


#: Headers that appear only in responses generated by a firewall or proxy
_OWN_RESPONSE = ("CF-Mitigated", "X-Amzn-Waf-Action", "X-Amzn-ErrorType", "X-Squid-Error")


def _find_interception_sign(answer: http.client.HTTPResponse, body: bytes) -> str:
    """Return any evidence that a response did not come from the API, or an empty string.

    The API sends only JSON or plain text. A 5xx status does not count, because it means that the service is down.
    """
    if answer.status >= 500:
        return ""
    if answer.status == 407:
        return "a proxy requires authentication"
    if 300 <= answer.status <= 399:
        return "the response is a redirect"
    if body.lstrip().startswith(b"<"):
        return "the response is a web page"
    return next((f"the response has the header {name}" for name in _OWN_RESPONSE if answer.getheader(name)), "")


_NO_SERVICE = "Check that the DSM service is running and that no proxy or firewall is blocking the connection."
_NO_API = "Check the host and port. Something other than the DSM API may be listening there."
_BROKEN = (ssl.SSLEOFError, ssl.SSLZeroReturnError, ConnectionError, http.client.IncompleteRead)
#: Exception types with their failure kind, description and fix. The first match is used.
_FAILURES: tuple[tuple[Any, str, str, str], ...] = (
    (ConnectionRefusedError, "refused", "the connection was refused", _NO_SERVICE),
    (_BROKEN, "reset", "the connection was interrupted", _NO_SERVICE),
    (ssl.SSLError, "tls", "the TLS connection failed", _NO_API),
    ((socket.timeout, TimeoutError), "timeout", "the request timed out", _NO_SERVICE),
    (socket.gaierror, "unresolved", "the name does not resolve", "Check the name and this host's DNS resolver."),
    (http.client.HTTPException, "body", "the response is not HTTP", _NO_SERVICE),
    (OSError, "no_route", "no connection", _NO_SERVICE),
)
