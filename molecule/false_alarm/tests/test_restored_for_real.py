# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first recovery is wiped and recorded as cancelled, and the second one serves production's clients."""

from __future__ import annotations


def test_clients_are_served(host, of):
    of("dr1", "spare1")
    done = host.run("curl -ks -o /dev/null -w '%{http_code}' https://dsm.lab.test/sys/v1/health")
    assert done.stdout == "204"


def test_the_first_recovery_was_called_off_by_a_person(events):
    about = {
        kind: [event["data"] for event in events if event["kind"] == kind]
        for kind in ("restored", "trial_reset", "accepted")
    }
    first, second = (one["fingerprint"] for one in about["restored"])
    called_off = [(one["fingerprint"], one["called_off"], one["by"]) for one in about["trial_reset"]]
    assert called_off == [(first, True, "the story")]
    assert [one["fingerprint"] for one in about["accepted"]] == [second]


def test_every_command_ran_as_often_as_it_had_to_and_no_more(commands):
    """The DR node can still open the backup of the first recovery, so it did not have to join again."""
    recovered = ["create", "restore-all"]
    backed_up = ["apply-config", "backup-now"]
    assert commands("dr1") == ["join", "reset", *recovered, *backed_up, "reset", *recovered, *backed_up]
