# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Evaluates responses in read-only mode, recognises probe objects and formats the report. No side effects.

The vendor does not document how DSM refuses a write. A 4xx status therefore counts as a refusal only if the same
request succeeded while the cluster was writable (``calibrated``). A read must also succeed immediately after any
refusal.
"""

from __future__ import annotations

import json
import re
import textwrap
from typing import Any, Iterable, Mapping, NamedTuple, Sequence

from .._base.output import tables
from . import health
from .probe_operations import NOWHERE, PREFIX, ProbeRow

AS_DOCUMENTED = "as_documented"
STRICTER = "stricter"
LAXER = "laxer"
NOT_PROBED = "not_probed"
READY = "ready"
#: In the order of the report: differences from the article first.
RESULTS = (LAXER, STRICTER, AS_DOCUMENTED, READY, NOT_PROBED)
THERE = "there"
LOST = "lost"
UNKNOWN = "unknown"
#: Leaves room for the quotes and indentation that ansible.builtin.debug adds if it is used to print the report
WIDTH = 88
_NAME = re.compile(rf"^{PREFIX}-([0-9a-f]{{8}})-")
_MARK = re.compile(r"^kmsops probe ([0-9a-f]{8})\b")
_WORD = re.compile(r"\{([a-z_]+)\}")


class ProbeAttempt(NamedTuple):
    """The response to a probe request: its HTTP ``status``, or the kind of ``failure`` if there is no status.

    ``proved`` means that the content indicates success, ``readable`` that the response has DSM's format for this
    request, and ``guarded`` that a quorum policy requires approval.
    """

    status: int | None = None
    failure: str = ""
    proved: bool = False
    readable: bool = True
    guarded: bool = False

    @property
    def succeeded(self) -> bool:
        """Whether the status is 2xx, so that the request may have had an effect."""
        return self.status is not None and 200 <= self.status <= 299

    @property
    def words(self) -> str:
        """The response as text for messages."""
        return f"returned {self.status}" if self.status is not None else _FAILURES.get(self.failure, "no connection")


_FAILURES = {"timeout": "timed out", "reset": "the connection was interrupted", "tls": "no TLS connection"}


class ProbeVerdict(NamedTuple):
    """One of :data:`RESULTS`, with the reason for it."""

    result: str
    reason: str = ""


def classify_global_quorum(answer: health.HealthAnswer) -> str:
    """Return the state of the global quorum from the response to ``consistency=quorum``."""
    if answer.status == 204:
        return THERE
    if answer.status is not None:
        return LOST if 500 <= answer.status <= 599 else UNKNOWN
    return LOST if answer.failure == "timeout" else UNKNOWN


def judge_probe_attempt(
    allowed: bool, attempt: ProbeAttempt, calibrated: bool, quorums: Sequence[str], reads: bool, idle: bool = False
) -> ProbeVerdict:
    """Return the verdict on an attempt in read-only mode.

    :param allowed: whether the operation is documented to work in read-only mode
    :param calibrated: whether the same request succeeded while the cluster was writable
    :param quorums: the global quorum before and after the attempt
    :param reads: whether a read request succeeded immediately afterwards
    :param idle: whether the request changes nothing
    """
    if THERE in quorums:
        return ProbeVerdict(NOT_PROBED, "the global quorum is back")
    if UNKNOWN in quorums:
        return ProbeVerdict(NOT_PROBED, "the health check does not show whether the global quorum is lost")
    if attempt.guarded:
        return ProbeVerdict(NOT_PROBED, "a quorum policy requires approval")
    if attempt.succeeded and idle:
        return ProbeVerdict(
            NOT_PROBED, f"{attempt.words}, but the request changes nothing, so DSM may not have tried to write"
        )
    if attempt.succeeded:
        return _judge_success(allowed, attempt)
    if attempt.status == 401:
        return ProbeVerdict(NOT_PROBED, "the session had ended (401)")
    if attempt.status is not None and attempt.status < 400:
        return ProbeVerdict(NOT_PROBED, f"{attempt.words}, which is not a DSM response")
    if attempt.status is None and attempt.failure != "timeout":
        return ProbeVerdict(NOT_PROBED, attempt.words)
    if attempt.status is not None and attempt.status < 500 and not calibrated:
        return ProbeVerdict(
            NOT_PROBED, f"{attempt.words}, but the request has never worked before, so a permission may be missing"
        )
    if not reads:
        return ProbeVerdict(NOT_PROBED, f"{attempt.words}, and then reads also failed")
    if allowed:
        return ProbeVerdict(STRICTER, attempt.words)
    unknown = "" if attempt.status is not None else "; the outcome is unknown, so the clean phase will check it"
    return ProbeVerdict(AS_DOCUMENTED, attempt.words + unknown)


def _judge_success(allowed: bool, attempt: ProbeAttempt) -> ProbeVerdict:
    if not attempt.readable:
        return ProbeVerdict(NOT_PROBED, f"{attempt.words}, but not in DSM's format: a proxy may have responded")
    if allowed:
        return (
            ProbeVerdict(AS_DOCUMENTED)
            if attempt.proved
            else ProbeVerdict(STRICTER, f"{attempt.words} with a wrong result")
        )
    if attempt.proved:
        return ProbeVerdict(LAXER, f"{attempt.words} while the global quorum was still lost")
    return ProbeVerdict(NOT_PROBED, f"{attempt.words}, but the response does not show the change")


def check_calibration_attempt(attempt: ProbeAttempt) -> str:
    """Evaluate an attempt on a writable cluster. Return the reason why it cannot be probed later, if any."""
    if attempt.proved:
        return ""
    if attempt.guarded:
        return "a quorum policy requires approval"
    hint = ": a permission is missing" if attempt.status == 403 else ""
    wrong = ", but not as expected" if attempt.succeeded else hint
    return f"{attempt.words} while writes were working{wrong}"


# -- requests and answers ----------------------------------------------------------------------------------------------
class MissingFactError(KeyError):
    """A placeholder value required by a request is unknown."""


def fill_in_facts(value: Any, facts: Mapping[str, str]) -> Any:
    """Replace the placeholders in ``value`` with ``facts``. Raises :class:`MissingFactError`."""
    if isinstance(value, str):

        def fact(match: re.Match[str]) -> str:
            if not facts.get(match.group(1)):
                raise MissingFactError(match.group(1))
            return facts[match.group(1)]

        return _WORD.sub(fact, value)
    if isinstance(value, Mapping):
        return {fill_in_facts(key, facts): fill_in_facts(item, facts) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [fill_in_facts(item, facts) for item in value]
    return value


def build_unique_names(run: str, nonce: str) -> dict[str, str]:
    """Return the run ID, with a new name and description for one attempt."""
    return {"run": run, "new": f"{PREFIX}-{run}-{nonce}", "mark": f"kmsops probe {run} {nonce}"}


def parse_probe_response(
    row: ProbeRow, facts: Mapping[str, str], status: int, body: bytes
) -> tuple[ProbeAttempt, dict[str, Any]]:
    """Parse the response to a probe request. Also return its JSON object, or an empty dictionary."""
    if not 200 <= status <= 299:
        return ProbeAttempt(status, guarded=status == 403 and b"requires approval" in body), {}
    if isinstance(row.proof, str):
        shown = row.proof.encode() in body.lower()
        return ProbeAttempt(status, proved=shown, readable=shown), {}
    try:
        answer = json.loads(body) if body else None
    except ValueError:
        return ProbeAttempt(status, readable=False), {}
    proof = fill_in_facts(row.proof, facts)
    found = answer if isinstance(answer, dict) else {}
    if isinstance(proof, dict):
        readable = isinstance(answer, dict)
        proved = all(
            found.get(field) is not None if wanted is None else found.get(field) == wanted
            for field, wanted in proof.items()
        )
    else:
        readable = proved = isinstance(answer, list) if proof == [] else answer is None
    return ProbeAttempt(status, proved=proved, readable=readable), found


# -- probe objects -----------------------------------------------------------------------------------------------------
def is_probe_object(item: Mapping[str, Any], run: str | None) -> bool:
    """Return whether an object has a probe name matching its marker or ``run``. Unnamed objects need only a marker."""
    marked = _MARK.match(str(item.get("description") or ""))
    if "name" not in item:
        return marked is not None
    named = _NAME.match(str(item["name"]))
    if named is None:
        return False
    marks = {(item.get("custom_metadata") or {}).get(PREFIX), marked.group(1) if marked else None, run}
    return named.group(1) in marks


def build_settings_cleanup(account: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return the request body that removes probe entries from an account's settings. Empty if there are none."""
    logs = account.get("logging_configs") or {}
    ldap = (account.get("auth_config") or {}).get("ldap") or {}
    found = {
        "del_logging_configs": [entry_id for entry_id, made in logs.items() if _read_syslog_host(made) == NOWHERE],
        "del_ldap": [
            entry_id for entry_id, made in ldap.items() if (made or {}).get("ldap_url") == f"ldap://{NOWHERE}"
        ],
    }
    return {field: ids for field, ids in found.items() if ids}


def _read_syslog_host(configuration: Any) -> Any:
    syslog = configuration.get("syslog") if isinstance(configuration, dict) else None
    return syslog.get("host") if isinstance(syslog, dict) else None


# -- logging in without SAML -------------------------------------------------------------------------------------------
def list_password_only_users(users: Iterable[Mapping[str, Any]], account: Mapping[str, Any]) -> list[str]:
    """Return the users who can log in to the account with a password alone."""
    settings = account.get("auth_config") or {}
    has_other_methods = any(settings.get(method) for method in ("saml", "oauth", "ldap", "vcd"))
    passwords_are_off = has_other_methods and settings.get("password") is None
    password = settings.get("password") or {}
    if passwords_are_off or password.get("require_2fa"):
        return []
    administrators_only = has_other_methods and bool(password.get("administrators_only"))
    allowed = [user for user in users if _needs_password_only(user, administrators_only)]
    return sorted(str(user.get("user_email") or user.get("user_id")) for user in allowed)


def _needs_password_only(user: Mapping[str, Any], administrators_only: bool) -> bool:
    """Whether a user may log in with a password, and has no second factor."""
    roles = user.get("account_role") or []
    is_enabled = "STATEENABLED" in roles and "PENDINGINVITE" not in roles
    is_entitled = not administrators_only or "ACCOUNTADMINISTRATOR" in roles
    has_second_factor = user.get("mfa_devices") or user.get("u2f_devices")
    return bool(user.get("has_password")) and is_enabled and is_entitled and not has_second_factor


# -- results -----------------------------------------------------------------------------------------------------------
def count_probe_results(rows: Sequence[Mapping[str, Any]]) -> dict[str, int]:
    """Return the number of rows with each result."""
    results = [row["result"] for row in rows]
    return {result: results.count(result) for result in RESULTS}


def format_read_only_report(rows: Sequence[Mapping[str, Any]], glass: Mapping[str, Any]) -> list[str]:
    """Format the results as a table, with undocumented behaviour first, and list non-SAML logins (``glass``)."""
    cells: list[tuple[str, str, str, str]] = []
    ordered = sorted(rows, key=lambda row: RESULTS.index(row["result"]))
    wide = WIDTH - len("as documented  F1.10  system  ")
    for row in ordered:
        shown = row["result"].replace("_", " ")
        shown = shown.upper() if row["result"] in (LAXER, STRICTER) else shown
        text = row["operation"] + (f": {row['reason']}" if row["reason"] else "")
        first, *rest = textwrap.wrap(text, wide)
        cells.append((shown, row["id"], row["who"] or "-", first))
        cells.extend(("", "", "", line) for line in rest)
    summary = ", ".join(
        f"{number} {result.replace('_', ' ')}" for result, number in count_probe_results(rows).items() if number
    )
    table = tables.format_table(("RESULT", "ROW", "WHO", "OPERATION"), cells)
    return [*table, "", f"{len(rows)} rows: {summary}.", *textwrap.wrap(_describe_password_logins(glass), WIDTH)]


def _describe_password_logins(glass: Mapping[str, Any]) -> str:
    if not glass["known"]:
        return (
            "Cannot determine whether any user can log in without SAML. Set user and password to an "
            "administrator's credentials."
        )
    if not glass["users"]:
        return (
            "NO USER can log in with a password alone (no SAML or second factor). Create such a user before the "
            "global quorum is lost."
        )
    more = f" and {len(glass['users']) - 3} more" if len(glass["users"]) > 3 else ""
    return f"Can log in with a password alone: {', '.join(glass['users'][:3])}{more}."


def format_deleted_objects(names: Sequence[str], check: bool) -> list[str]:
    """Return the lines listing the objects that ``clean`` deletes."""
    if not names:
        return ["There are no probe objects."]
    heading = [f"{'Would delete' if check else 'Deleted'} {len(names)}:"]
    return heading + [textwrap.shorten(f"  {name}", WIDTH, placeholder=" ...") for name in names]
