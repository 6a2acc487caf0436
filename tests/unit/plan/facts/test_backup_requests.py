# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people are told about times and backups that are not understood."""

from __future__ import annotations

import re

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.entered_times import check_rotation_time
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import backup_requests


def test_no_remedy_has_a_time_or_a_backup_that_could_be_pasted() -> None:
    reasons = [
        *backup_requests.check_backup_request("before:22.11.2026 12:00"),
        *backup_requests.check_backup_request("yesterday"),
        *check_rotation_time("monday"),
    ]
    assert len(reasons) == 3
    assert not any(re.search(r"\d{4}", reason.remedy) for reason in reasons)


def test_the_form_of_a_time_is_refused_if_it_is_pasted() -> None:
    (reason,) = backup_requests.check_backup_request(f"before:{backup_requests.TIME_FORM}")
    assert reason.code == "BACKUP_TIME_INVALID" and backup_requests.TIME_FORM in reason.remedy
