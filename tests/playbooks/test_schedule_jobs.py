# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What ``schedule_jobs`` takes from the command line and from the inventory. Unit tests have the rest."""

from __future__ import annotations

import re
import shlex

from playbook_site import Site


def test_jobs_keep_what_describes_the_site_and_no_secret_or_waiver(site: Site) -> None:
    site.variables.update(dsm_mail_to="oncall@example.com", dsm_max_age="30d", dsm_rehearsal_host="dr1")
    (site.top / "our site.yml").write_text("dsm_accept: LARGE_EXPIRY\nvault_other: hunter2\n")
    site.variables.update(dsm_heartbeat_url="{{ vault_url }}", vault_url="https://monitor.example.com/hunter2")
    typed = "dsm_store_group=dsm_store dsm_api_key=hunter2 dsm_confirm=dr1 dsm_source_clean_older_than=1d"
    played = site.play("schedule_jobs", "-e", "@our site.yml", "-e", typed, "--diff")
    assert played.code == 0, played.output
    jobs = dict(re.findall(r"/run kmsops.fortanix_dsm.(\w+) (.*)", (site.top / "cron/crontab").read_text()))
    assert list(jobs) == ["ship_backups", "report_readiness", "verify_backups", "prune_backups", "rehearse"]
    options = shlex.split(jobs["prune_backups"])
    assert options[1::2] == [str(site.top / "inventory"), "@our site.yml", "dsm_store_group=dsm_store", "dsm_accept="]
    assert jobs["prune_backups"] in played.output and "hunter2" not in played.output
    omitted = "-e dsm_api_key, -e dsm_confirm, -e dsm_source_clean_older_than"
    assert f"Jobs run without {omitted}" in played.summary
    assert "A heartbeat is configured." in played.summary


def test_it_refuses_in_awx(site: Site) -> None:
    played = site.play("schedule_jobs", tower_job_id=7, dsm_mail_to="oncall@example.com")
    assert played.code != 0 and "CRONTAB_UNUSABLE" in played.summary, played.output
    assert not (site.top / "cron").exists()


def test_recipients_that_ansible_has_cut_off_are_refused(site: Site) -> None:
    played = site.play("schedule_jobs", "-e", "dsm_mail_to=a@example.com, b@example.com")
    assert played.code != 0, played.output
    assert "VARIABLE_INVALID: dsm_mail_to is cut off" in played.field("Error")
    assert "without spaces" in played.field("Next")
