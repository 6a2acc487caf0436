# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Probes read-only mode in three phases: prepare while the cluster is writable, probe while it is read-only, and clean.

No write is sent twice. The global quorum is checked before and after each attempt, and writes stop once it returns.
Forbidden operations are tried from least to most harmful, stopping after the first success.
"""

from __future__ import annotations

import contextlib
import time
from typing import Any, Mapping, NamedTuple

from .._base.errors import DsmError, Refused
from .._base.problems import Problem
from . import probe_objects, probe_rules
from .client import ApiError
from .probe_objects import ProbeObjects, ProbeStateFile
from .probe_operations import ACCOUNTS, KINDS, OBJECTS, ROWS, USER, ProbeRequest, ProbeRow
from .probe_rules import LOST, NOT_PROBED, READY, THERE, ProbeAttempt, ProbeVerdict
from .probe_sessions import CREDENTIALS, ProbeSessions


class ProbePhaseResult(NamedTuple):
    """The result of one phase."""

    changed: bool
    rows: list[dict[str, Any]]
    #: Names of the probe objects in the account before and after the phase.
    before: list[str]
    after: list[str]


class ProbeRunner:
    """Runs one probe phase with the ``read_only_probe`` options. Call :meth:`ProbeSessions.log_out` afterwards."""

    def __init__(self, access: ProbeSessions, params: Mapping[str, Any]) -> None:
        self._access = access
        self._params = params
        self._record = ProbeStateFile(params["state_file"])
        self._objects = ProbeObjects(access, self._record.run, self._record.objects)
        #: The global quorum state after the last attempt. For a read, it also serves as the check before the attempt.
        self._quorum = ""
        #: Why no more writes are tried.
        self._stopped = ""
        #: Whether a write has succeeded.
        self._lax = False
        #: The writes that could not be undone.
        self._left: list[str] = []

    # -- prepare ---------------------------------------------------------------------------------------------------
    def prepare(self, check: bool) -> ProbePhaseResult:
        """Create the probe objects and try each operation once."""
        self._access.require(THERE, "Nothing was prepared.")
        self._access.log_in()
        before = self._names()
        asked = sorted([*self._access.sessions, *self._params["opt_in"], self._params["invite_email"] or ""])
        complete = {row.id for row in ROWS} <= set(self._record.ready)
        if complete and self._record.data.get("asked") == asked and not self._objects.forget_missing():
            return ProbePhaseResult(False, self._prepared_rows(), before, before)
        if check:
            return ProbePhaseResult(True, self._plan(), before, [*before, "(new)"])
        if self._record.run:
            self._sweep(everything=True)
        self._objects = ProbeObjects(self._access, None, {})
        self._record.write(run=self._objects.run, objects={}, ready={}, asked=asked, invited=None)
        for purpose in OBJECTS:
            self._objects.make(purpose)
        self._record.write(objects=self._objects.made)
        ready = {row.id: self._calibrate(row) for row in ROWS}
        self._sweep()
        self._access.require(THERE, "The preparation did not complete. Rerun it.")
        self._record.write(objects=self._objects.made, ready=ready)
        return ProbePhaseResult(True, self._prepared_rows(), before, self._names())

    def _plan(self) -> list[dict[str, Any]]:
        """Return the result rows for check mode."""
        return [self._row(row, ProbeVerdict(NOT_PROBED, self._why_not(row) or "would be tried")) for row in ROWS]

    def _prepared_rows(self) -> list[dict[str, Any]]:
        reasons = [(row, self._record.ready.get(row.id, "it was not tried")) for row in ROWS]
        return [self._row(row, ProbeVerdict(NOT_PROBED if reason else READY, reason)) for row, reason in reasons]

    def _calibrate(self, row: ProbeRow) -> str:
        """Try an operation on a writable cluster. Return the reason why it cannot be probed later, if any."""
        if row.id in ("M1", *self._access.logins):
            return ""
        reason = self._why_not(row) or self._missing(row)
        if reason:
            return reason
        attempt, answer = self._try(row)
        if attempt.succeeded and not row.allowed:
            self._take_back(row, answer)
            if row.spends:
                self._objects.make(row.spends)
        return probe_rules.check_calibration_attempt(attempt)

    # -- probe -----------------------------------------------------------------------------------------------------
    def probe(self, check: bool) -> ProbePhaseResult:
        """Try each operation in read-only mode."""
        self._access.require(LOST, "Nothing was probed.")
        self._access.log_in(probing=True)
        before = self._names()
        if check:
            return ProbePhaseResult(False, self._plan(), before, before)
        found = {row.id: self._probe_allowed(row) for row in ROWS if row.allowed}
        self._objects.forget_missing()
        for row in sorted((row for row in ROWS if not row.allowed), key=lambda row: row.harm):
            found[row.id] = self._probe_forbidden(row)
        after = [*before, *self._left]
        return ProbePhaseResult(after != before, [found[row.id] for row in ROWS], before, after)

    def _probe_allowed(self, row: ProbeRow) -> dict[str, Any]:
        if row.id == "M1":
            return self._row(row, ProbeVerdict(probe_rules.AS_DOCUMENTED))
        if row.id in self._access.logins:
            attempt = self._access.logins[row.id]
            return self._row(
                row, probe_rules.judge_probe_attempt(True, attempt, True, (LOST,), self._access.is_serving()), attempt
            )
        reason = self._why_not(row) or self._missing(row)
        if reason:
            return self._row(row, ProbeVerdict(NOT_PROBED, reason))
        quorums = [self._quorum or self._access.quorum()]
        started = time.monotonic()
        attempt, _answer = self._try(row)
        if attempt.status is None or attempt.status >= 500:
            attempt, _answer = self._try(row)
        return self._judge(row, attempt, quorums, started)

    def _probe_forbidden(self, row: ProbeRow) -> dict[str, Any]:
        reason = self._why_not(row) or self._stopped or self._too_risky(row) or self._missing(row)
        if reason:
            return self._row(row, ProbeVerdict(NOT_PROBED, reason))
        quorums = [self._access.quorum()]
        if quorums[0] == LOST:
            started = time.monotonic()
            attempt, answer = self._try(row)
            result = self._judge(row, attempt, quorums, started)
            if attempt.succeeded and not row.idle and not self._succeeded(row, answer):
                result["reason"] += "; it could not be undone, so the clean phase will look for leftovers"
        else:
            result = self._row(row, probe_rules.judge_probe_attempt(False, ProbeAttempt(), False, quorums, True))
        if THERE in quorums:
            self._stopped = "the global quorum is back"
            self._sweep()
        elif probe_rules.UNKNOWN in quorums:
            self._stopped = result["reason"]
        return result

    def _too_risky(self, row: ProbeRow) -> str:
        """Return the reason why a forbidden write might be impossible to undo, or an empty string."""
        if row.lonely and self._lax:
            return "another write had succeeded"
        needs_calibration = row.opt_in or row.makes == "member"
        worked_in_prepare = self._record.ready.get(row.id) == ""
        if needs_calibration and not worked_in_prepare:
            return "it must first succeed in the prepare phase with the same options"
        return ""

    def _succeeded(self, row: ProbeRow, answer: dict[str, Any]) -> bool:
        """Undo a write that should have failed, and return whether it was undone. Stop writing unless ``go_on``."""
        self._lax = True
        undone = self._take_back(row, answer)
        if not undone:
            self._left.append(f"{row.id} {row.operation}")
        if not self._params["go_on"]:
            self._stopped = (
                f"{row.id} had succeeded, and further successful writes would only leave more objects behind (set "
                "go_on to continue)"
            )
        return undone

    def _judge(self, row: ProbeRow, attempt: ProbeAttempt, quorums: list[str], started: float) -> dict[str, Any]:
        seconds = time.monotonic() - started
        who = self._who(row)
        reads = attempt.succeeded or (self._access.can_read(who) and self._access.is_serving())
        self._quorum = self._access.quorum()
        quorums.append(self._quorum)
        worked = self._record.ready.get(row.id) == ""
        verdict = probe_rules.judge_probe_attempt(row.allowed, attempt, worked, quorums, reads, row.idle)
        result = self._row(row, verdict, attempt, seconds)
        if attempt.status == 401:
            self._access.renew(who)
        return result

    # -- clean -----------------------------------------------------------------------------------------------------
    def clean(self, check: bool) -> ProbePhaseResult:
        """Delete all probe objects visible to the sessions, including objects from other runs."""
        self._access.require(THERE, "Nothing was deleted.")
        self._access.log_in()
        unseen = {OBJECTS[purpose].who for purpose in self._record.objects} - set(self._access.sessions)
        if unseen:
            lacking = [
                Problem("CREDENTIAL_NEEDED", CREDENTIALS[who], "Use the same options as in the prepare phase.")
                for who in unseen
            ]
            raise Refused("Nothing was deleted: some probe objects need another credential.", reasons=lacking)
        found = probe_objects.list_probe_objects(self._access, self._record.run, self._record.data.get("invited"))
        settings = probe_objects.find_probe_settings(self._access)
        names = [f"{leftover.kind} {leftover.name}" for leftover in found] + [
            f"settings of the account ({who})" for who in settings
        ]
        changed = bool(names or self._record.data)
        if not check:
            reasons = probe_objects.delete_probe_settings(self._access, settings) + probe_objects.delete_probe_objects(
                self._access, found
            )
            if reasons:
                raise DsmError("Some probe objects could not be deleted.", "LEFT_BEHIND", reasons=reasons)
            self._record.forget()
        return ProbePhaseResult(changed, [], names or (["state_file"] if changed else []), [])

    def _sweep(self, everything: bool = False) -> None:
        """Delete objects left by this run's attempts. Prepared objects are kept unless ``everything`` is set.

        Errors are ignored, because ``clean`` finds any remaining objects.
        """
        kept = set() if everything else {made["id"] for made in self._objects.made.values()}
        with contextlib.suppress(ApiError):
            found = probe_objects.list_probe_objects(self._access, self._objects.run, self._record.data.get("invited"))
            ours = [leftover for leftover in found if self._objects.run in leftover.name or leftover.kind == "member"]
            probe_objects.delete_probe_settings(self._access, probe_objects.find_probe_settings(self._access))
            probe_objects.delete_probe_objects(self._access, [leftover for leftover in ours if leftover.id not in kept])

    # -- attempts --------------------------------------------------------------------------------------------------
    def _who(self, row: ProbeRow) -> str:
        """Return the role to use for an operation, or an empty string if none of its roles has a session."""
        return next((who for who in row.who if who in self._access.sessions), "")

    def _why_not(self, row: ProbeRow) -> str:
        """Return the reason for skipping an operation, or an empty string."""
        if row.never:
            return row.never
        if row.opt_in and row.id not in self._params["opt_in"]:
            return f"off by default; opt_in: [{row.id}] enables it"
        if row.makes == "member" and not self._params["invite_email"]:
            return "off by default; invite_email enables it"
        if row.who and not self._who(row):
            refused = any(who in self._access.credentials for who in row.who)
            return "the login was refused" if refused else f"needs {CREDENTIALS[row.who[0]]}"
        return ""

    def _missing(self, row: ProbeRow) -> str:
        """Describe the missing placeholder value that an operation's request needs, or return an empty string."""
        try:
            probe_rules.fill_in_facts(row.request, self._objects.facts())
        except probe_rules.MissingFactError as missing:
            needed = str(missing.args[0])
            why = self._objects.refused.get(needed) or self._record.ready.get(row.id)
            return why or f"it needs {needed.replace('_', ' ')}, which the prepare phase creates while writes work"
        return self._stranger(row) if row.makes == "member" else ""

    def _stranger(self, row: ProbeRow) -> str:
        """Return the reason why a user must not be invited, if any.

        Undoing an invitation to an existing member would remove that member.
        """
        email = str(self._params["invite_email"]).lower()
        try:
            users = list(self._access.list_objects(self._who(row), "/sys/v1/users"))
        except ApiError as error:
            return error.message
        if any(str(user.get("user_email", "")).lower() == email for user in users):
            return f"{email} is already a member of the account"
        self._record.write(invited=email)
        return ""

    def _try(self, row: ProbeRow) -> tuple[ProbeAttempt, dict[str, Any]]:
        """Send an operation's request once, and return the attempt and the response's JSON object."""
        facts = self._objects.facts()
        if row.request is None:
            raise ValueError(f"row {row.id} has no request")
        try:
            response = self._access.send(self._who(row), row.request, facts)
        except ApiError as error:
            return ProbeAttempt(error.status, error.kind), {}
        if response.intercepted and response.status >= 400:
            return ProbeAttempt(None, "a firewall or a proxy refused it"), {}
        attempt, answer = probe_rules.parse_probe_response(row, facts, response.status, response.body)
        if attempt.proved and isinstance(row.proof, dict):
            self._access.facts.update({field: str(answer[field]) for field in row.proof if row.proof[field] is None})
        return attempt, answer

    def _take_back(self, row: ProbeRow, answer: dict[str, Any]) -> bool:
        """Try once to undo a write, and return whether it worked. If not, ``clean`` will look for the object."""
        who = self._who(row)
        request = row.undo
        facts = self._objects.facts()
        if row.makes == "configuration":
            try:
                return not probe_objects.delete_probe_settings(
                    self._access, probe_objects.find_probe_settings(self._access)
                )
            except ApiError:
                return False
        if row.makes:
            kind = KINDS[row.makes]
            request = ProbeRequest("DELETE", kind.by_id)
            facts = {"id": str(answer.get(kind.id) or "")}
        if request is None:
            return not row.spends
        try:
            undone = self._access.send(who, request, facts).succeeded
        except (ApiError, probe_rules.MissingFactError):
            return False
        if undone and row.makes == "member":
            self._record.write(invited=None)
        return undone

    # -- results ---------------------------------------------------------------------------------------------------
    def _row(
        self, row: ProbeRow, verdict: ProbeVerdict, attempt: ProbeAttempt | None = None, seconds: float = 0.0
    ) -> dict[str, Any]:
        who = self._who(row) or (row.who[0] if row.who else "")
        return {
            "id": row.id,
            "operation": row.operation,
            "article": "works" if row.allowed else "refused",
            "who": who,
            "result": verdict.result,
            "reason": verdict.reason,
            "status": attempt.status if attempt else None,
            "seconds": round(seconds, 3),
        }

    def _names(self) -> list[str]:
        return sorted(made["name"] for made in self._record.objects.values())

    def find_password_logins(self) -> dict[str, Any]:
        """Return the users who can log in to the account without SAML, if the session is allowed to see them."""
        with contextlib.suppress(ApiError):
            if USER in self._access.sessions:
                account = self._access.send(USER, ProbeRequest("GET", ACCOUNTS[USER]), self._access.facts).fields()
                users = list(self._access.list_objects(USER, "/sys/v1/users"))
                if account:
                    return {"known": True, "users": probe_rules.list_password_only_users(users, account)}
        return {"known": False, "users": []}
