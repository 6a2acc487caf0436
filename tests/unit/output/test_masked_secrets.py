# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Results as ansible-core 2.22 gives them to callbacks, if a vault has ordinary words."""

from __future__ import annotations

import json
import re
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_command
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.failures import Failure
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import masked_secrets, summary, task_results
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.line_wrapping import is_command_line
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_digest import PlanDigest
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect.task_files import describe_task_failure


def mask(text: str) -> str:
    return re.sub("restore|backup|sum|warn|art|two\nlines", "$REDACTED$", text)


@pytest.fixture(autouse=True)
def masking(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(masked_secrets, "_mask_registered", mask)


def build_result(**returned: Any) -> SimpleNamespace:
    return SimpleNamespace(
        result=json.loads(mask(json.dumps(returned))), task=SimpleNamespace(action="kmsops.fortanix_dsm.show")
    )


def test_a_plan_is_read_and_its_texts_stay_masked() -> None:
    found = task_results.read_returned_values(build_result(summary={"restore_notes": ["a backup"], "warning": "Mind."}))
    digest = PlanDigest.from_result(found["summary"])
    assert (digest.restore_notes, digest.warning) == (("a $REDACTED$",), "Mind.")


def test_a_warning_in_a_loop_is_read() -> None:
    result = build_result(results=[{"fields": {"warning": ["Mind."]}}])
    assert task_results.read_task_messages(result)[0].fields.warning == ("Mind.",)


def test_a_command_loses_no_option_unnoticed() -> None:
    command = build_command(mask("ship_backups"), **{mask("dsm_backup_id"): "7"})
    run = RunNotes("x", failures={"a": Failure((Problem("A", "why", Way("run", command)),))})
    advice = summary.format_run_summary(run, ["a"])
    (command,) = filter(is_command_line, advice)
    assert 'ship_$REDACTED$s -e \'{"dsm_$REDACTED$_id"' in command
    assert "encrypt_string" in " ".join(advice)


def test_the_failure_of_a_task_file_is_masked_before_its_lines_are_joined() -> None:
    said = describe_task_failure({"msg": "bad key two\nlines"}, {"name": "Log in"}, [])
    assert said == "the task 'Log in' reported: bad key $REDACTED$."
