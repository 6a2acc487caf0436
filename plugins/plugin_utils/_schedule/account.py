# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Runs external programs as the controller account. This is the only module in the folder that starts processes."""

from __future__ import annotations

import os
import shutil
import subprocess
import typing as t
from datetime import datetime, timezone
from zoneinfo import ZoneInfo

from ...module_utils._base.errors import Refused
from .job_command import SYSTEM_PATH, JobCommand


class Answer(t.NamedTuple):
    """A program's exit code and output."""

    code: int
    stdout: str = ""
    stderr: str = ""

    @property
    def complaint(self) -> str:
        """The end of the error output (or standard output) on one line, or the exit code if there is no output."""
        words = os.fsencode(self.stderr or self.stdout).decode(errors="replace").split()
        return " ".join(words)[-600:] or f"exit code {self.code}"


def find_program(name: str) -> str:
    """Return a program's path, or "".

    System directories are searched too, because an ordinary account's search path may lack ``/usr/sbin``.
    """
    return shutil.which(name, path=os.pathsep.join([*os.get_exec_path(), *SYSTEM_PATH])) or ""


def run_program(argv: t.Sequence[str], text: str = "", like: JobCommand | None = None, seconds: int = 60) -> Answer:
    """Run a program without a terminal. With ``like``, use only that job's environment and working directory."""
    try:
        done = subprocess.run(
            argv,
            input=os.fsencode(text),
            capture_output=True,
            cwd=like.directory if like else None,
            env=like.environment if like else {**os.environ, "LC_ALL": "C"},
            start_new_session=True,
            timeout=seconds,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return Answer(124, stderr=f"{argv[0]} did not finish within {seconds} s")
    except OSError as error:
        return Answer(127, stderr=f"{argv[0]}: {error.strerror}")
    return Answer(done.returncode, os.fsdecode(done.stdout), os.fsdecode(done.stderr))


def read_crontab() -> str:
    """Return the crontab. An unreadable crontab is an error: treating it as empty would delete its jobs."""
    answer = run_program([find_program("crontab"), "-l"])
    if answer.code and "no crontab for" not in answer.stderr:
        remedy = "allow this account to use cron (see /etc/cron.allow)"
        raise Refused(f"the crontab cannot be read: {answer.complaint}", "CRONTAB_UNUSABLE", remedy)
    return answer.stdout


def write_crontab(text: str) -> None:
    """Replace the crontab."""
    answer = run_program([find_program("crontab"), "-"], text)
    if answer.code:
        remedy = "review the lines with --check --diff. If a line is too long, move its variables into the inventory"
        raise Refused(f"cron rejected the new crontab: {answer.complaint}", "CRONTAB_UNUSABLE", remedy)


def is_cron_unseen() -> bool:
    """Return whether the process list is readable and contains no cron process."""
    pgrep = find_program("pgrep")
    return bool(pgrep) and run_program([pgrep, "-x", "cron|crond"]).code == 1


def read_cron_clock() -> datetime:
    """Return the current time in the system time zone, because cron ignores the shell's ``TZ``."""
    try:
        with open("/etc/localtime", "rb") as file:
            return datetime.now(ZoneInfo.from_file(file))
    except (OSError, ValueError):
        return datetime.now(timezone.utc)
