# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Schedules a site's jobs: tests their prerequisites, writes their script and crontab, and tries the heartbeat."""

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from ...module_utils._base.errors import Refused, refuse_unless_accepted
from ...module_utils._base.problems import Problem
from . import account
from .crontab_plan import CrontabPlan
from .crontab_text import split_command
from .job_command import JobCommand
from .job_proxies import PROXY_FILE, format_proxy_file
from .job_script import Mailer, format_job_script, list_command_words
from .job_times import choose_job_times
from .job_trial import try_heartbeat, try_job
from .kept_links import keep_links
from .password_expiry import list_expiry_warnings
from .site_jobs import Heartbeat, SiteJobs, check_recipients

#: The package that provides each program that the controller needs
_PACKAGES = {
    "crontab": "cron or cronie",
    "flock": "util-linux",
    "sendmail": "a mail transfer agent that can reach your mail server, such as postfix or msmtp-mta",
}
_NOT_SCHEDULED = "No job was scheduled."
_CONFIRM_HEARTBEAT = (
    "A test heartbeat was sent. Check that your monitor shows it, because a monitor raises no alarm until it has "
    "received its first request."
)


class Scheduler:
    """Manages one site's schedule in the current account's crontab."""

    def __init__(self, site: SiteJobs, command: JobCommand) -> None:
        self._site = site
        self._command = command
        self._mailer = Mailer(account.find_program("sendmail"), site.recipients)
        #: whether a file or the crontab was written
        self.has_written = False

    def schedule(self, is_check: bool, accept: t.Sequence[str]) -> dict[str, t.Any]:
        """Return the task result. Raises :class:`Refused` if jobs would not run or failures would go unreported.

        A rejected heartbeat is returned in ``problems``, because backups must be shipped even without a monitor.
        """
        reasons = [
            *check_recipients(self._site.recipients),
            *self._check_controller(),
            *try_job(self._command, self._site.hosts),
        ]
        has_trial_failed = bool(refuse_unless_accepted(reasons, accept, _NOT_SCHEDULED))
        self._command = keep_links(self._command, self._read_existing_words())
        plan = self._plan_crontab()
        if not is_check:
            self._send_test_mail()
            # The user may have edited the crontab while the mail was sent.
            plan = self._plan_crontab()
        have_proxies_changed = self._update_proxy_file(plan.script.with_name(PROXY_FILE), is_check)
        old_script = _read_file(plan.script)
        script = format_job_script(self._site.name, plan.script.parent, self._command, self._mailer)
        is_script_new, is_crontab_new = script != old_script, plan.new_crontab != plan.old_crontab
        if is_script_new and not is_check:
            self._write_file(plan.script, script)
        if is_crontab_new and not is_check:
            account.write_crontab(plan.new_crontab)
        diff = _build_diff(str(plan.script), old_script, script)
        diff += _build_diff("crontab", plan.old_managed_lines, plan.new_managed_lines)
        answer = self._describe_schedule(plan.jobs, is_check, has_trial_failed)
        problems = []
        if self._site.heartbeat is not Heartbeat.NOT_SET and not is_check:
            problems = try_heartbeat(self._command)
            if self._site.heartbeat is Heartbeat.CONFIGURED and not problems:
                answer.append(_CONFIRM_HEARTBEAT)
        return {
            "changed": is_script_new or is_crontab_new or have_proxies_changed,
            "diff": diff,
            "answer": answer,
            "problems": [problem.as_dict() for problem in problems],
            "cautions": [*self._list_cron_warnings(), *plan.describe_changes(is_check), *plan.describe_user_lines()],
        }

    def _plan_crontab(self) -> CrontabPlan:
        times = choose_job_times(self._site.backups, account.read_cron_clock())
        return CrontabPlan(account.read_crontab(), self._site, self._command, times)

    def _read_existing_words(self) -> list[str]:
        """Return the words of the existing jobs' commands. The script is ignored if the user has deleted its block."""
        plan = self._plan_crontab()
        words = []
        for line in plan.old_managed_lines.split("\n"):
            words += split_command(line.partition("/bin/sh ")[2])
        return [*words, *list_command_words(_read_file(plan.script))] if words else []

    def _check_controller(self) -> t.Iterator[Problem]:
        for program, package in _PACKAGES.items():
            if not account.find_program(program):
                yield Problem("TOOL_MISSING", f"{program} is not installed on the controller", f"install {package}")
        if any("\n" in word for word in (self._command.environment["HOME"], *self._command.options)):
            yield Problem(
                "CRONTAB_UNUSABLE", "a path contains a line break, which is not allowed in a crontab", "rename it"
            )

    def _send_test_mail(self) -> None:
        text = (
            f"If a scheduled job for {self._site.name} fails, you will receive its summary in the same way as "
            "this mail."
        )
        mail = f"{self._mailer.headers}\nSubject: {self._site.name}: test mail of schedule_jobs\n\n{text}\n"
        answer = account.run_program(self._mailer.argv, mail, like=self._command)
        if answer.code:
            problem = f"{self._mailer.program} rejected the test mail: {answer.complaint}"
            raise Refused(problem, "COMMAND_FAILED", "correct dsm_mail_to or the mail transfer agent's settings")

    def _update_proxy_file(self, path: Path, is_check: bool) -> bool:
        """Return whether the jobs' proxy settings differ from this run's. Except in check mode, replace them."""
        settings = format_proxy_file(self._command.proxies)
        has_changed = settings != _read_file(path)
        if has_changed and not is_check:
            self._write_file(path, settings)
        return has_changed

    def _write_file(self, path: Path, text: str) -> None:
        """Write a file that only this account can read. It is replaced atomically, because a job may be reading it."""
        draft = path.with_suffix(".new")
        try:
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            draft.unlink(missing_ok=True)
            draft.touch(mode=0o600)
            draft.write_bytes(os.fsencode(text))
            draft.replace(path)
        except OSError as error:
            problem = f"cannot write {path}: {error.strerror}"
            raise Refused(problem, "CRONTAB_UNUSABLE", "check its directory's owner and free space") from None
        self.has_written = True

    def _describe_schedule(self, jobs: t.Mapping[str, str], is_check: bool, has_trial_failed: bool) -> list[str]:
        crontab = f"The crontab of {self._command.environment['USER']} {'would have' if is_check else 'has'}"
        listed = (
            f"these jobs for {self._site.name} (in the controller's time zone):"
            if jobs
            else ("no jobs managed by this playbook.")
        )
        width = max(map(len, jobs), default=0) + 1
        lines = [f"{crontab} {listed}", *(f"  {job:<{width}} {times}" for job, times in jobs.items())]
        lines += [
            f"Not scheduled: a timer on the second store runs {job}." for job in self._site.second_store.timed_jobs
        ]
        lines += [f"Not scheduled: {job} needs {what} in the inventory." for job, what in self._site.forbidden.items()]
        if self._command.proxies:
            lines.append(f"Jobs use this shell's proxy settings: {', '.join(self._command.proxies)}.")
        lines.append(self._site.heartbeat.value.format(store=self._site.hosts[0]))
        trial = "failed, but you overrode the failure" if has_trial_failed else "passed"
        mail = "" if is_check else f" Check that the test mail to {', '.join(self._site.recipients)} arrives."
        return [*lines, f"The test in cron's environment {trial}.{mail}"]

    def _list_cron_warnings(self) -> t.Iterator[str]:
        """Yield the reasons why cron may not start the jobs."""
        yield from list_expiry_warnings(self._command.environment["USER"], account.read_cron_clock().date())
        if account.is_cron_unseen():
            yield "No cron process was found. Jobs will not start unless the cron or crond service is running."


def _read_file(path: Path) -> str:
    return os.fsdecode(path.read_bytes()) if os.access(path, os.R_OK) else ""


def _build_diff(name: str, before: str, after: str) -> list[dict[str, str]]:
    return [] if before == after else [{"before_header": name, "after_header": name, "before": before, "after": after}]
