# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rehearsal tries a scheduled backup in vain. From then on the golden backup comes first."""

from __future__ import annotations


def test_the_recovery_serves(host, of):
    of("dr1")
    done = host.run("curl -ks -o /dev/null -w '%{http_code}' https://127.0.0.1/sys/v1/health")
    assert done.stdout == "204"


def test_only_the_rehearsal_has_tried_a_scheduled_backup(events):
    golden, first, _second = (event["subject"] for event in events if event["kind"] == "shipped")
    told = [
        (event["kind"], event["data"].get("did_not_open", event["data"].get("backup")))
        for event in events
        if event["kind"] in ("restored", "proved", "trial_reset")
    ]
    rehearsed = [("trial_reset", first), ("restored", golden), ("proved", golden), ("trial_reset", "")]
    assert told == [*rehearsed, ("restored", golden), ("proved", golden)]


def test_the_loss_is_recorded(events):
    *_, second = (event["subject"] for event in events if event["kind"] == "shipped")
    restored = [event["data"] for event in events if event["kind"] == "restored"][-1]
    assert second in str(restored["passed_over"]) and restored["lost"]


def test_every_command_ran_as_often_as_it_had_to_and_no_more(commands):
    attempt = ["create", "restore-all"]
    assert commands("dr1") == ["join", "reset", *attempt, "reset", *attempt, "reset", *attempt]
