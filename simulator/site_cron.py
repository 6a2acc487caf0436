# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The crontab and the mail agent of a simulated controller. Both are files of the site, and no job starts by itself."""

from __future__ import annotations

import json
import os
import shlex
from collections.abc import Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleConnectionFailure
from site_files import TOP
from site_network import connect
from site_world import opened

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._schedule import account
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._schedule.account import Answer
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._schedule.job_trial import HEARTBEAT_TRIAL

FOLDER = TOP / "cron"
CRONTAB, MAILBOX, SENDMAIL = FOLDER / "crontab", FOLDER / "mailbox", FOLDER / "sendmail"


def run_program(argv: Sequence[str], text: str = "", **_unused: Any) -> Answer:
    """Answer a program of ``schedule_jobs`` without starting it."""
    program = Path(argv[0]).name
    if HEARTBEAT_TRIAL in argv:
        # A real monitor must not receive a heartbeat from a simulated site.
        return Answer(0)
    if program == "ansible-playbook":
        return _log_in(json.loads(argv[-1])["__dsm_scheduled_hosts"])
    if program == "crontab" and argv[1] == "-l":
        return Answer(0, os.fsdecode(CRONTAB.read_bytes())) if CRONTAB.exists() else Answer(1, "", "no crontab for you")
    if program == "crontab":
        CRONTAB.write_bytes(os.fsencode(text))
    elif program == "sendmail":
        _deliver(text)
    elif program not in ("chage", "pgrep"):
        raise NotImplementedError(f"{program} is no command of the simulated controller")
    return Answer(0)


def _log_in(hosts: Sequence[str]) -> Answer:
    """The trial of a job only fails if a host is down. Hosts that have other names in the inventory pass."""
    with opened(TOP) as world:
        try:
            for host in sorted(world.hosts.keys() & set(hosts)):
                connect(world, host)
        except AnsibleConnectionFailure as error:
            return Answer(4, "", str(error))
    return Answer(0)


def _deliver(mail: str) -> None:
    """Append a mail to the mailbox, and leave a program that does the same for a job that people start by hand."""
    FOLDER.mkdir(exist_ok=True)
    with MAILBOX.open("a", encoding="utf-8") as mailbox:
        mailbox.write(mail)
    SENDMAIL.write_text(f"#!/bin/sh\ncat >>{shlex.quote(str(MAILBOX))}\n")
    SENDMAIL.chmod(0o755)


def take_over() -> None:
    """Keep ``schedule_jobs`` away from the crontab, the mail agent and the time zone of this machine."""
    account.find_program = lambda name: str(FOLDER / name)
    account.run_program = run_program
    account.read_cron_clock = lambda: datetime.now(UTC)
