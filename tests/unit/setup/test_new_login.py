# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes of ``dsm_backup`` need a test delivery, and what is said if none is possible."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.backup_config_rules import redact_block
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import config_selection

SCP = {"server_ip": "192.0.2.50", "authmode": "password", "username": "dsm", "password": "old", "path": "/backup"}
BACKUP = {"cron_schedule": "10 * * * *", "scp": SCP}


def look(after: Any, before: Any = BACKUP, applied: bool = True, inherited: bool = False) -> dict[str, Any]:
    return {
        "config": "/etc/dsm/config.yaml",
        "inherited": inherited,
        "before": {"backup": redact_block(before), "applied": applied},
        "after": {"backup": redact_block(after, before or {})},
    }


@pytest.mark.parametrize("key", SCP)
def test_every_part_of_the_login_counts(key: str) -> None:
    assert config_selection.has_new_login(look({**BACKUP, "scp": {**SCP, key: "other"}}))


@pytest.mark.parametrize("state", [{"before": None}, {"applied": False}, {"inherited": True}])
def test_a_login_that_the_cluster_may_not_have_yet_is_new(state: dict[str, Any]) -> None:
    assert config_selection.has_new_login(look(BACKUP, **state))


@pytest.mark.parametrize("after", [BACKUP, {**BACKUP, "cron_schedule": "40 * * * *"}, None])
def test_other_changes_need_no_test(after: Any) -> None:
    assert not config_selection.has_new_login(look(after))


def test_the_file_completes_the_login_except_for_its_hidden_password() -> None:
    found = look({**BACKUP, "scp": {**SCP, "path": "/other"}})
    login = config_selection.build_new_login(found, {"scp": {"path": "/other"}})
    assert login == {**SCP, "path": "/other", "password": None}


@pytest.mark.parametrize(
    ("tried", "warnings"),
    [({"worked": ["It worked."]}, 0), ({"worked": [], "untried": ["no key"]}, 1), ({"no_response": True}, 1)],
)
def test_a_login_that_was_not_tested_gets_a_warning(tried: dict[str, Any], warnings: int) -> None:
    assert len(config_selection.warn_of_untested_login(tried)) == warnings
