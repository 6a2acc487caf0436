# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the story has seen on the controller."""

from __future__ import annotations

import mailbox
import os
from pathlib import Path

PLACE = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "scheduled")


def read_words(name):
    return " ".join((PLACE / name).read_text("utf-8").split())


def find_mails(name, subject):
    """Readiness may have mailed as well, because no DR node is prepared at first."""
    return [mail for mail in mailbox.mbox(PLACE / name, create=False) if subject in mail["Subject"]]


def test_nothing_is_scheduled_that_needs_a_prompt_or_a_kept_connection():
    assert "JOB_TRIAL_FAILED" in read_words("without-passwords")
    assert "Missing sudo password" in read_words("without-passwords")
    trial = read_words("without-key").partition("JOB_TRIAL_FAILED")[2]
    assert "store" in trial and "Permission denied" in trial
    assert "kmsops" not in read_words("crontab-after-refusals")


def test_a_second_run_would_change_nothing():
    assert "would have these jobs" in read_words("second-run")
    assert "+++" not in read_words("second-run")


def test_another_job_keeps_its_line_and_its_environment():
    assert read_words("crontab").endswith(read_words("crontab-after-refusals"))
    environment = read_words("controller/other-environment")
    assert "MAILTO=other@example.com" in environment and "ANSIBLE" not in environment


def test_one_test_mail_has_arrived():
    (mail,) = find_mails("mailbox", "test mail")
    assert mail["X-Sendmail-Arguments"] == "-oi oncall@example.com"


def test_a_good_job_ships_in_silence(host, of):
    of("store")
    with host.sudo():
        assert host.check_output("ls /srv/dsm-store/*/backups/*/manifest.json")
    assert "SUMMARY" in read_words("good-log")
    assert find_mails("good-mailbox", "ship_backups") == []


def test_the_heartbeat_arrives_while_cron_runs_and_its_url_stays_secret():
    assert read_words("heartbeat") == "/secret-of-the-monitor", read_words("readiness-log")
    assert "AT RISK" in read_words("readiness-log")
    for name in ("readiness-log", "mailbox"):
        assert "secret-of-the-monitor" not in read_words(name)


def test_the_mail_of_a_failed_job_begins_with_its_summary():
    mail = find_mails("mailbox", "dsm.lab.test: ship_backups failed")[0]
    assert mail["X-Sendmail-Arguments"] == "-oi oncall@example.com"
    first_paragraph = mail.get_payload().partition("\n\n")[0]
    assert first_paragraph.startswith("Result:")
    assert "10.66.1.50" in first_paragraph.partition("\nError:")[2]
