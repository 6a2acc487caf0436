# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``verify_backups`` reads the backups in the store again, and checks that new ones still arrive."""

from __future__ import annotations

import pytest
from playbook_site import Site


@pytest.mark.core
def test_without_a_schedule_the_newest_backup_may_be_three_days_old(prepared: Site) -> None:
    prepared.variables["dsm_backup"] = None
    played = prepared.play("verify_backups")
    assert played.code == 0, played.output
    assert [float(call.args["max_age"]) for call in played.calls if call.module == "backup_verify"] == [3 * 86400]
