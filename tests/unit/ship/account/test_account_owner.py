# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which cluster may change a recovery account."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.account import account_owner
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.account.account_owner import Claim, Owner

PRODUCTION = Owner("aaaa", "dsm.example.test")


@pytest.mark.parametrize(
    ("recorded", "claim", "outcome"),
    [
        (PRODUCTION, Claim(Owner("aaaa", "renamed.example.test"), {"aaaa"}), "allowed"),
        (PRODUCTION, Claim(Owner("cccc", "dsm.example.test"), {"cccc"}, True, True), "refused"),
        (PRODUCTION, Claim(Owner("", "dsm.example.test", "aaaa")), "allowed"),
        (PRODUCTION, Claim(Owner("", "dsm.example.test", "cccc")), "refused"),
        (PRODUCTION, Claim(Owner("", "staging.example.test", "aaaa"), has_password=True), "refused"),
        (PRODUCTION, Claim(Owner()), "needs an override"),
        (Owner("", "dsm.example.test"), Claim(Owner("cccc"), {"cccc"}, True), "needs an override"),
        (Owner(), Claim(Owner()), "allowed"),
        (Owner(), Claim(PRODUCTION, {"aaaa"}), "needs an override"),
        (None, Claim(Owner()), "needs an override"),
    ],
)
def test_fingerprints_outrank_the_inventory(recorded: Owner | None, claim: Claim, outcome: str) -> None:
    hardness = {"allowed": [], "refused": [True], "needs an override": [False]}
    assert [reason.is_hard for reason in account_owner.check_owner("dsm", recorded, claim)] == hardness[outcome]


def test_a_comment_keeps_other_text_and_holds_any_owner() -> None:
    owner = Owner("aaaa", "a b:c)", "1,2\n")
    comment = account_owner.format_comment(account_owner.format_comment("Ticket 12", PRODUCTION), owner)
    assert account_owner.parse_owner(comment) == owner
    assert comment.startswith("Ticket 12 kmsops-owner(")
    assert not set(comment) & set(":,\n")


def test_a_run_without_a_fingerprint_keeps_the_recorded_one() -> None:
    assert account_owner.update_owner(PRODUCTION, Owner("", "dsm.example.test")) == PRODUCTION
