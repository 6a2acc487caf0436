# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan says besides its steps."""

from __future__ import annotations

from plan_sites import backup, production, site

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.notes.plan_notes import list_site_notes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.recovery_steps import CHECK_KEYS, RESTORE


def test_a_rehearsal_says_only_golden_after_its_last_try_and_not_if_a_scheduled_backup_passed() -> None:
    def is_said(done, *backups):
        seen = site(production(), empty="d1", backups=[backup(1), *backups])
        return "only decrypt golden" in " ".join(list_site_notes(Goal("rehearse", "d1", done=done), seen))

    on_d1 = backup(1).sealed_for
    untried, failed = backup(2)._replace(sealed_for=frozenset()), backup(3, failed_on=on_d1)
    failed = failed._replace(sealed_for=frozenset())
    restored, checked = Step(RESTORE, "d1"), Step(CHECK_KEYS, "d1")
    assert not is_said((restored,), untried, failed)
    assert not is_said((restored, checked), untried._replace(opened_on=on_d1), failed)
    assert is_said((restored, checked), untried, failed)
