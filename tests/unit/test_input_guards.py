# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options and answers that are unclear, foreign or missing are named by their code, and never passed over."""

from __future__ import annotations

import fcntl
from unittest import mock

import pytest
from module_run import run
from plan_sites import backup, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import canary_rules, probe_objects
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.canary import CanaryKeys
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.client import ApiError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import ModuleContext
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process import runner
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action.plan_call import run_planner
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_choice import list_skipped_backups
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import BackupChoice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.retention_mistakes import (
    check_retention_ages,
)


@pytest.mark.parametrize(
    "given", [{"dsm_max_age": "6m"}, {"dsm_max_age": 30}, {"dsm_max_age": "2d", "dsm_keep_within": "7d"}]
)
def test_an_age_that_may_be_meant_to_be_longer_is_unclear(given):
    assert [(reason.code, reason.is_hard) for reason in check_retention_ages(given)] == [("RETENTION_UNCLEAR", True)]


def test_a_restore_skips_backups_that_are_too_late_or_have_another_master_key():
    seen = site(empty="d1", backups=[backup(1), backup(2, opens_on="", key_rotations=1), backup(3)])
    skipped = list_skipped_backups(seen, seen.nodes["d1"], 1, BackupChoice(too_late=frozenset({3})))
    assert [(one.backup.number, one.code) for one in skipped] == [(3, "NOT_ASKED"), (2, "KEY_ROTATED")]


def test_nothing_is_planned_without_an_observation():
    with pytest.raises(DsmError) as refused:
        run_planner(ModuleContext({"goal": "fail_over", "host": "dr1"}, False), mock.Mock(hosts=()))
    assert refused.value.code == "NOT_OBSERVED"


def test_no_file_is_hashed_by_a_relative_path():
    assert (
        run("source_hash", {"files": [{"path": "backup_1", "size": 1, "mtime": 1}]}).result["error_code"] == "BAD_PATH"
    )


def test_the_canary_of_a_newer_release_is_not_taken_for_a_missing_one():
    key = {"custom_metadata": {f"{canary_rules.PREFIX}schema": "99"}, "kid": "k"}
    api = mock.Mock(**{"call.return_value": key})
    with pytest.raises(DsmError) as refused:
        CanaryKeys(api, "canary").find_keys()
    assert refused.value.code == "CANARY_UNREADABLE"


def test_an_app_of_the_probe_that_cannot_be_deleted_is_reported():
    api = mock.Mock(**{"call.side_effect": ApiError("read-only", "status", 503)})
    app = probe_objects.LeftoverObject("user", "app", "1", "probe")
    (reason,) = probe_objects.delete_probe_objects(mock.Mock(sessions={"user": api}), [app])
    assert (reason.code, reason.message) == ("LEFT_BEHIND", "app probe: read-only")


def test_an_operation_does_not_begin_while_another_process_starts_it(tmp_path):
    with open(tmp_path / "lock", "w") as other, open(tmp_path / "lock") as own:
        fcntl.flock(other, fcntl.LOCK_EX)
        with pytest.raises(DsmError) as refused:
            runner._acquire_lock(own.fileno(), deadline=0, name="reset")
    assert refused.value.code == "OPERATION_LOCKED"
