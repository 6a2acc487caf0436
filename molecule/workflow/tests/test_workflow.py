# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup was restored once, and clients were redirected once, after both approvals."""

from __future__ import annotations


def test_each_step_was_done_once(events):
    kinds = [event["kind"] for event in events]
    assert [kinds.count(kind) for kind in ("trial_created", "restored", "accepted")] == [1, 1, 1]
    assert kinds.index("accepted") < kinds.index("expanded")


def test_the_commands_were_not_repeated(commands):
    assert commands("dr1").count("create") == 1
