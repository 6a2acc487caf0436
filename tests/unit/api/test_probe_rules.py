# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdicts of a probe, which objects are its own, and who can log in without SAML."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import health
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.probe_operations import KINDS, OBJECTS, ROWS
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.probe_rules import (
    MissingFactError,
    ProbeAttempt,
    build_settings_cleanup,
    classify_global_quorum,
    fill_in_facts,
    format_read_only_report,
    is_probe_object,
    judge_probe_attempt,
    list_password_only_users,
)

ROOT = Path(__file__).resolve().parents[3]
LOST = ("lost", "lost")
GOOD = ProbeAttempt(200, proved=True)


@pytest.mark.parametrize(
    ("attempt", "calibrated", "quorums", "reads", "allowed", "forbidden"),
    [
        (GOOD, True, LOST, True, "as_documented", "laxer"),
        (GOOD, True, ("lost", "there"), True, "not_probed", "not_probed"),
        (GOOD, True, ("there", "lost"), True, "not_probed", "not_probed"),
        (GOOD, True, ("lost", "unknown"), True, "not_probed", "not_probed"),
        (ProbeAttempt(200), True, LOST, True, "stricter", "not_probed"),
        (ProbeAttempt(200, readable=False), True, LOST, True, "not_probed", "not_probed"),
        (ProbeAttempt(503), True, LOST, True, "stricter", "as_documented"),
        (ProbeAttempt(503), False, LOST, True, "stricter", "as_documented"),
        (ProbeAttempt(503), True, LOST, False, "not_probed", "not_probed"),
        (ProbeAttempt(403), True, LOST, True, "stricter", "as_documented"),
        (ProbeAttempt(403), False, LOST, True, "not_probed", "not_probed"),
        (ProbeAttempt(403, guarded=True), True, LOST, True, "not_probed", "not_probed"),
        (ProbeAttempt(401), True, LOST, True, "not_probed", "not_probed"),
        (ProbeAttempt(302), True, LOST, True, "not_probed", "not_probed"),
        (ProbeAttempt(failure="timeout"), True, LOST, True, "stricter", "as_documented"),
        (ProbeAttempt(failure="timeout"), True, LOST, False, "not_probed", "not_probed"),
        (ProbeAttempt(failure="reset"), True, LOST, True, "not_probed", "not_probed"),
        (ProbeAttempt(failure="tls"), True, LOST, True, "not_probed", "not_probed"),
    ],
)
def test_verdicts(
    attempt: ProbeAttempt, calibrated: bool, quorums: tuple[str, str], reads: bool, allowed: str, forbidden: str
) -> None:
    found = [judge_probe_attempt(works, attempt, calibrated, quorums, reads) for works in (True, False)]
    assert [one.result for one in found] == [allowed, forbidden]
    assert all(one.reason for one in found if one.result != "as_documented")


def test_only_the_refusal_of_a_request_that_changes_nothing_shows_something() -> None:
    found = [judge_probe_attempt(False, attempt, True, LOST, True, idle=True) for attempt in (GOOD, ProbeAttempt(503))]
    assert [one.result for one in found] == ["not_probed", "as_documented"]
    assert "changes nothing" in found[0].reason


@pytest.mark.parametrize(
    ("answer", "state"),
    [
        (health.HealthAnswer(204), "there"),
        (health.HealthAnswer(500), "lost"),
        (health.HealthAnswer(None, "timeout"), "lost"),
        (health.HealthAnswer(None, "refused"), "unknown"),
        (health.HealthAnswer(200), "unknown"),
        (health.HealthAnswer(404), "unknown"),
    ],
)
def test_quorum(answer: health.HealthAnswer, state: str) -> None:
    assert classify_global_quorum(answer) == state


@pytest.mark.parametrize(
    ("item", "run", "ours"),
    [
        ({"name": "kmsops-probe-0a1b2c3d-x", "custom_metadata": {"kmsops-probe": "0a1b2c3d"}}, None, True),
        ({"name": "kmsops-probe-0a1b2c3d-x", "description": "kmsops probe 0a1b2c3d 1"}, None, True),
        ({"name": "kmsops-probe-0a1b2c3d-x (rotated at 2026)"}, "0a1b2c3d", True),
        ({"name": "kmsops-probe-0a1b2c3d-x"}, None, False),
        ({"name": "kmsops-probe-0a1b2c3d-x", "custom_metadata": {"kmsops-probe": "ffffffff"}}, "eeeeeeee", False),
        ({"name": "kmsops-probe", "description": "kmsops probe 0a1b2c3d 1"}, "0a1b2c3d", False),
        ({"name": "payments", "custom_metadata": {"kmsops-probe": "0a1b2c3d"}}, "0a1b2c3d", False),
        ({"name": None, "description": "kmsops probe 0a1b2c3d 1"}, None, False),
        ({"request_id": "1", "description": "kmsops probe 0a1b2c3d 1"}, None, True),
        ({"request_id": "1", "description": None}, "0a1b2c3d", False),
    ],
)
def test_what_a_probe_may_delete(item: dict[str, Any], run: str | None, ours: bool) -> None:
    assert is_probe_object(item, run) is ours


def test_only_settings_of_a_probe_are_removed() -> None:
    account = {
        "logging_configs": {
            "ours": {"syslog": {"host": "kmsops-probe.invalid"}},
            "theirs": {"syslog": {"host": "log.example.com"}},
            "splunk": {"splunk": {"host": "kmsops-probe.invalid"}},
            "odd": None,
        },
        "auth_config": {"ldap": {"theirs": {"ldap_url": "ldap://a.example.com"}}},
    }
    assert build_settings_cleanup(account) == {"del_logging_configs": ["ours"]}
    assert build_settings_cleanup({}) == {}


USER = {"user_email": "a", "has_password": True, "mfa_devices": [], "account_role": ["STATEENABLED", "ACCOUNTMEMBER"]}
ADMIN = {**USER, "user_email": "b", "account_role": ["STATEENABLED", "ACCOUNTADMINISTRATOR"]}
OTHERS = [
    {**ADMIN, "has_password": False},
    {**ADMIN, "mfa_devices": [{"name": "key"}]},
    {**ADMIN, "account_role": ["ACCOUNTADMINISTRATOR"]},
    {**ADMIN, "account_role": ["STATEENABLED", "PENDINGINVITE"]},
]


@pytest.mark.parametrize(
    ("settings", "found"),
    [
        (None, ["a", "b"]),
        ({"saml": "<xml>", "password": {"require_2fa": False, "administrators_only": False}}, ["a", "b"]),
        ({"saml": "<xml>", "password": {"require_2fa": False, "administrators_only": True}}, ["b"]),
        ({"saml": "<xml>"}, []),
        ({"password": {"require_2fa": True, "administrators_only": False}}, []),
        ({"password": {"require_2fa": False, "administrators_only": True}}, ["a", "b"]),
    ],
)
def test_who_can_log_in_without_saml(settings: Any, found: list[str]) -> None:
    assert list_password_only_users([USER, ADMIN, *OTHERS], {"auth_config": settings}) == found


def test_a_request_with_an_unknown_fact_is_never_made() -> None:
    assert fill_in_facts({"{a}": ["{b}", 1, "{ not a fact }"]}, {"a": "x", "b": "y"}) == {
        "x": ["y", 1, "{ not a fact }"]
    }
    with pytest.raises(MissingFactError, match="kid"):
        fill_in_facts("/crypto/v1/keys/{kid}", {"kid": ""})


def test_the_table_is_sound() -> None:
    assert len({row.id for row in ROWS}) == len(ROWS)
    by_login = {"M1", "A1.1", "A1.2", "A1.3"}
    assert [row.id for row in ROWS if bool(row.request) is bool(row.never) and row.id not in by_login] == []
    assert {one.kind for one in OBJECTS.values()} <= set(KINDS)
    for row in ROWS:
        if row.request and not row.allowed:
            assert row.harm, f"{row.id} has no place in the order"
            # A changed description may stay. Any other effect of a request must be reverted or deleted afterwards.
            described = row.request.body == {"description": "{mark}"}
            assert described or row.idle or row.makes or row.undo or row.spends, f"{row.id} leaves something behind"


def test_the_documentation_names_what_is_never_tried() -> None:
    never = {row.id for row in ROWS if row.never}
    manual = (ROOT / "docs/options/read-only-mode.md").read_text(encoding="utf-8")
    assert set(re.findall(r"^\| `(F[\d.]+)` \|", manual, re.MULTILINE)) == never
    module = (ROOT / "plugins" / "modules" / "read_only_probe.py").read_text(encoding="utf-8")
    listed = module.split("Some operations cannot be tested")[1].split("\n  - ")[0]
    assert set(re.findall(r"V\((F[\d.]+)\)", listed)) == never


def test_what_differs_comes_first_in_the_report() -> None:
    rows = [
        {"id": str(number), "operation": "x " * 60, "who": "user", "result": result, "reason": "because " * 20}
        for number, result in enumerate(["not_probed", "as_documented", "stricter", "laxer"])
    ]
    lines = format_read_only_report(rows, {"known": True, "users": []})
    assert [line.split()[0] for line in lines if line[:1].strip()][:5] == ["RESULT", "LAXER", "STRICTER", "as", "not"]
    assert (max(map(len, lines)) <= 88 and lines[-1].startswith("NO USER")) or "NO USER" in lines[-2]
