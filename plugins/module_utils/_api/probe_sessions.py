# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Manages the read-only probe's API sessions, one per credential, and checks the global quorum."""

from __future__ import annotations

import contextlib
import socket
from typing import Any, Iterator, Mapping

from .._base.errors import DsmError, Refused, list_error_reasons
from .._base.output.playbook_commands import build_command
from .._base.problems import Problem, Way
from . import health, probe_rules
from .client import ApiClient, ApiEndpoint, ApiError, ApiResponse
from .probe_operations import APP, SYSTEM, SYSTEM_ACCOUNT, USER, ProbeRequest
from .probe_rules import LOST, THERE, ProbeAttempt

_PAGE = 500
CREDENTIALS = {APP: "api_key", USER: "user and password", SYSTEM: "system_user and system_password"}


def pin_endpoint_address(endpoint: ApiEndpoint) -> ApiEndpoint:
    """Pin the endpoint to one address, because a name may resolve to a different data centre for each connection."""
    try:
        found = socket.getaddrinfo(endpoint.address.strip(), endpoint.port, type=socket.SOCK_STREAM)
    except OSError:
        return endpoint
    for _family, _type, _protocol, _name, place in found:
        resolved = ApiEndpoint(str(place[0]), endpoint.port, endpoint.host or endpoint.address)
        if len(found) == 1:
            return resolved
        try:
            socket.create_connection((resolved.address, resolved.port), 3.0).close()
            return resolved
        except OSError:
            continue
    return endpoint


class ProbeSessions:
    """A probe's open sessions, configured by the ``read_only_probe`` module's options."""

    def __init__(self, params: Mapping[str, Any]) -> None:
        self._params = params
        self._endpoint = pin_endpoint_address(ApiEndpoint(**params["endpoint"]))
        self._open = self._connect()
        self.label = self._open.endpoint.label
        credentials = {
            APP: {"api_key": params["api_key"]},
            USER: {"user": params["user"], "password": params["password"]},
            SYSTEM: {"user": params["system_user"], "password": params["system_password"]},
        }
        #: The roles that have a credential. Rows that need another role are not probed.
        self.credentials = {
            who: credential
            for who, credential in credentials.items()
            if credential.get("api_key") or credential.get("user")
        }
        self.sessions: dict[str, ApiClient] = {}
        #: Values for placeholders: the address to invite, ids of the selected accounts, fields of earlier responses.
        self.facts: dict[str, str] = {"invite_email": params["invite_email"] or ""}
        #: Results of the logins, which are rows of the probe, too: row id -> attempt.
        self.logins: dict[str, ProbeAttempt] = {}

    def _connect(self) -> ApiClient:
        return ApiClient(self._endpoint, self._params["ca_path"], self._params["timeout"], self._params["ca_pem"])

    def quorum(self) -> str:
        """Return whether the global quorum is present, lost or unknown."""
        return probe_rules.classify_global_quorum(self._open.ask_health("quorum"))

    def is_serving(self) -> bool:
        """Whether the plain health check succeeds."""
        return self._open.ask_health("plain").status == 204

    def require(self, quorum: str, message: str) -> None:
        """Raise :class:`Refused` unless the service is responding and the global quorum is in the given state."""
        answer = self._open.ask_health("quorum")
        found = probe_rules.classify_global_quorum(answer)
        if found == LOST:
            answer = self._open.ask_health("plain")
        if answer.status != 204:
            raise Refused(message, reasons=self._health_reasons(answer))
        if found == quorum:
            return
        if found == THERE:
            problem = f"{self.label} has its global quorum, so it is not in read-only mode"
            remedy = "Run the probe while the global quorum is lost. Until then, use prepare."
            raise Refused(message, reasons=[Problem("NOT_READ_ONLY", problem, remedy)])
        problem = f"{self.label} has lost its global quorum and cannot accept writes"
        raise Refused(message, reasons=[Problem("NO_QUORUM", problem, "Rerun once the quorum is restored.")])

    def _health_reasons(self, found: health.HealthAnswer) -> list[Problem]:
        """Explain why a health check confirms neither normal operation nor read-only mode."""
        if found.status is None:
            return list(found.reasons)
        if found.status >= 500:
            problem = f"{self.label} is not serving requests: its health check returned {found.status}"
            return [Problem("SERVICE_DOWN", problem, Way("Check the nodes first", build_command("cluster_status")))]
        problem = f"the health check on {self.label} returned {found.status}, which is neither 204 nor a DSM error"
        remedy = "Connect directly to a node: another service may be responding at this address."
        return [Problem("HEALTH_UNKNOWN", problem, remedy)]

    def log_in(self, probing: bool = False) -> None:
        """Open a session for each credential. Raise a single :class:`DsmError` covering all failed logins.

        If ``probing`` is set, a login that the service cannot process counts as a result rather than an error.
        """
        reasons: list[Problem] = []
        for who in self.credentials:
            try:
                self._log_in(who, probing)
            except DsmError as error:
                reasons.extend(
                    Problem(reason.code, f"{CREDENTIALS[who]}: {reason.message}", reason.ways)
                    for reason in list_error_reasons(error)
                )
        if reasons:
            self.log_out()
            remedy = (
                "Correct the problems listed above, or omit the affected credential to skip the rows that require it."
            )
            raise DsmError("Nothing was probed.", reasons[0].code, remedy, reasons)

    def _log_in(self, who: str, probing: bool) -> None:
        api = self._connect()
        row = {APP: "A1.1", USER: "A1.2", SYSTEM: "S"}[who]
        for last in (False, True):
            try:
                api.log_in(**self.credentials[who])
                self.logins[row] = ProbeAttempt(200, proved=True)
                row = "A1.3" if who == USER else row
                if who != APP:
                    self._select(who, api)
                    self.logins[row] = ProbeAttempt(200, proved=True)
                self.sessions[who] = api
                return
            except ApiError as error:
                answered = error.status is not None and error.status < 500 and row != "A1.3"
                if not probing or answered or error.kind not in ("status", "timeout"):
                    raise
                if last:
                    self.logins[row] = ProbeAttempt(error.status, "" if error.status else error.kind)
            finally:
                if who not in self.sessions:
                    api.log_out()

    def _select(self, who: str, api: ApiClient) -> None:
        if who == SYSTEM:
            accounts = {
                entry["name"]: str(entry["acct_id"]) for entry in api.call("GET", "/sys/v1/accounts?limit=1000") or []
            }
            if SYSTEM_ACCOUNT not in accounts:
                raise DsmError(
                    f"this user has no access to the account {SYSTEM_ACCOUNT!r}",
                    "NO_SYSTEM_ADMINISTRATOR",
                    "Specify a system administrator, or omit system_user.",
                )
            self.facts["system_account"] = accounts[SYSTEM_ACCOUNT]
            api.call("POST", "/sys/v1/session/select_account", {"acct_id": accounts[SYSTEM_ACCOUNT]})
            return
        account = self._params["account_id"]
        if not account:
            mine = sorted(api.call("GET", "/sys/v1/users/accounts") or {})
            if len(mine) != 1:
                message = f"the user has {len(mine)} accounts, and account_id is not set"
                raise DsmError(
                    message, "ACCOUNT_NEEDED", f"Set account_id: {', '.join(mine[:5]) or 'the ID of an account'}."
                )
            account = mine[0]
        api.select_account(account)
        self.facts["account"] = account

    def log_out(self) -> None:
        """End all sessions."""
        for api in self.sessions.values():
            api.log_out()
        self.sessions.clear()

    def renew(self, who: str) -> None:
        """Log in again after a session has ended."""
        self.sessions.pop(who).log_out()
        with contextlib.suppress(DsmError):
            self._log_in(who, True)

    def send(self, who: str, request: ProbeRequest, facts: Mapping[str, str]) -> ApiResponse:
        """Send a request once.

        Raises :class:`ApiError` if there is no HTTP response, or :class:`MissingFactError` if a fact is unknown.
        """
        path = probe_rules.fill_in_facts(request.path, facts)
        return self.sessions[who].request(request.method, path, probe_rules.fill_in_facts(request.body, facts))

    def can_read(self, who: str) -> bool:
        """Whether a read request works."""
        path = "/sys/v1/accounts?limit=1" if who == SYSTEM else "/sys/v1/groups?limit=1"
        try:
            return self.sessions[who].request("GET", path).status == 200
        except ApiError:
            return False

    def list_objects(self, who: str, path: str) -> Iterator[dict[str, Any]]:
        """Yield all objects from a paginated list."""
        seen = 0
        last = None
        separator = "&" if "?" in path else "?"
        while True:
            page = self.sessions[who].call("GET", f"{path}{separator}limit={_PAGE}&offset={seen}") or []
            if not isinstance(page, list) or not all(isinstance(entry, dict) for entry in page):
                raise ApiError(f"GET {path} on {self.label} did not return a list", "body", 200)
            if page == last:  # this list has no pages
                return
            yield from page
            seen = seen + len(page)
            last = page
            if len(page) < _PAGE:
                return
