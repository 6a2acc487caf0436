# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Of the runs of molecule, only the one that a person had confirmed has changed the DR node."""

from __future__ import annotations


def test_the_dr_node_was_prepared_and_had_one_rehearsal(commands):
    assert commands("dr1") == ["join", "reset", "create", "restore-all", "reset"]


def test_the_rehearsal_is_in_the_event_log(events):
    kinds = ["trial_created", "restored", "proved", "trial_reset"]
    assert [event["kind"] for event in events if event["kind"] in kinds] == kinds
