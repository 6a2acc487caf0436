# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module's refusal tells its caller how to continue, even without the collection's summary."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused, refuse_unless_accepted
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import UNCHECKED, Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import task_results

SOFT = Problem("LEDGER_MISSING", "the event log was not read.", "Read the event log.", risk=UNCHECKED)
HARD = Problem("TOO_FEW_WITNESSES", "no member has reported.", "Query the members.")


def refuse(*reasons: Problem, code: str = "") -> dict:
    with pytest.raises(Refused) as raised:
        refuse_unless_accepted(reasons, [], "dr1 was not reset.", code)
    return raised.value.as_result()


def test_each_reason_has_its_fix_and_no_override_is_offered_beside_a_hard_one():
    result = refuse(SOFT, HARD)
    assert result["msg"] == (
        "dr1 was not reset. LEDGER_MISSING: the event log was not read (can be overridden). Fix: Read the event log. "
        "TOO_FEW_WITNESSES: no member has reported. Fix: Query the members."
    )
    assert result["error_code"] == HARD.code and "dsm_accept" not in result["msg"]


def test_the_override_is_offered_once_it_would_suffice():
    result = refuse(SOFT)
    assert "Fix: Read the event log. To override: rerun with -e dsm_accept=LEDGER_MISSING" in result["msg"]


def test_a_shared_fix_is_given_once():
    assert refuse(HARD, Problem("STILL_LISTED", "it is listed", HARD.remedy))["msg"].count(HARD.remedy) == 1


def test_the_message_shows_an_error_code_that_no_reason_has():
    result = refuse(HARD, code="WRONG_HOST")
    assert result["error_code"] == "WRONG_HOST" and result["msg"].startswith("WRONG_HOST: dr1 was not reset.")


def test_the_summary_repeats_neither_the_code_nor_the_fixes():
    result = refuse(SOFT, HARD, code="WRONG_HOST")
    failure = task_results.read_task_failure(result)
    assert (failure.introduction, failure.problems, failure.ways) == ("dr1 was not reset.", (SOFT, HARD), ())
