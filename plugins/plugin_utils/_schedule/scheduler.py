# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Schedules the jobs of a site: it tries what they need, and then writes their script and their lines."""

from __future__ import annotations

import hashlib
import json
import os
import re
import typing as t
from pathlib import Path

from ...module_utils._base.errors import Refused, refuse_unless_accepted
from ...module_utils._base.output.playbook_commands import THIS_RUN, format_command
from ...module_utils._base.reasons import Reason
from .._output.summary import strip_ansible_prefixes
from . import account, crontab_text
from .crontab_text import COLLECTION, ManualJob
from .job_command import VAULT_PASSWORD_FILE, JobCommand
from .job_script import Mailer, format_job_script
from .job_times import choose_job_times
from .site_jobs import SiteJobs, check_recipients

TRIAL = f"{COLLECTION}.private.try_job"
_TRIAL_SECONDS = 600
#: With these settings, Ansible prints the result of a failed task as one line of JSON, whatever ansible.cfg says.
_TRIAL_OUTPUT = {
    "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
    "ANSIBLE_CALLBACK_FORMAT_PRETTY": "false",
    "ANSIBLE_VERBOSITY": "0",
    "ANSIBLE_DISPLAY_FAILED_STDERR": "false",
}
_FAILED_TASK = re.compile(r"(?m)^fatal: \[(.+?)\]: \w+! => (\{.*\})$")
#: What names the host again before the reason of a failed login
_SSH_PREAMBLE = re.compile(r".* (over|via) ssh: (\S+@\S+: )?")
#: Programs of the controller -> what has them
_PACKAGES = {
    "crontab": "cron or cronie",
    "flock": "util-linux",
    "sendmail": "a mail agent that reaches your mail server, such as postfix or msmtp-mta",
}
_NOT_SCHEDULED = "No job was scheduled."


class Scheduler:
    """The schedule of one site in the crontab of this account."""

    def __init__(self, site: SiteJobs, command: JobCommand) -> None:
        self._site = site
        self._command = command
        self._mailer = Mailer(account.find_program("sendmail"), site.recipients)
        self._target = crontab_text.read_job_target(command.options, command.environment, command.directory)
        identity = json.dumps([_resolve_paths(self._target.inventories), site.distinction])
        self._key = f"{site.name}-{hashlib.sha256(identity.encode()).hexdigest()[:8]}"
        self._script = Path(command.environment["HOME"], ".kmsops", "jobs", self._key, "run")
        #: whether the script or the crontab was written
        self.has_written = False

    def schedule(self, is_check: bool, accept: t.Sequence[str]) -> dict[str, t.Any]:
        """Return the result of the task. Raises :class:`Refused` if jobs would not run, or nobody would be told."""
        reasons = [*check_recipients(self._site.recipients), *self._check_controller(), *self._try_login()]
        has_trial_failed = bool(refuse_unless_accepted(reasons, accept, _NOT_SCHEDULED))
        crontab = account.read_crontab()
        manual = crontab_text.list_manual_jobs(crontab, self._command.environment["HOME"])
        left_out = {*self._site.forbidden, *(job.playbook for job in manual if self._is_for_this_site(job))}
        times = choose_job_times(self._site.backups, account.read_cron_clock())
        jobs = {job: fields for job, fields in times.items() if job not in left_out}
        block = crontab_text.format_block(self._key, [self._format_line(job, fields) for job, fields in jobs.items()])
        script = format_job_script(self._site.name, self._script.parent, self._command, self._mailer)
        is_crontab_new = crontab_text.replace_block(crontab, self._key, block) != crontab
        # Other lines of the crontab may have secrets, so only the block is shown.
        diff = _build_diff(str(self._script), self._read_script(), script)
        diff += _build_diff("crontab", crontab_text.read_blocks(crontab).get(self._key, ""), block)
        if not is_check:
            self._send_test_mail()
            self._write_script(script)
            if is_crontab_new:
                # Somebody may have edited it while the mail was sent.
                account.write_crontab(crontab_text.replace_block(account.read_crontab(), self._key, block))
        manual = [job for job in manual if job.playbook in times]
        return {
            "changed": bool(diff),
            "diff": diff,
            "answer": self._describe_schedule(jobs, is_check, has_trial_failed),
            "cautions": [*self._describe_manual_jobs(manual), *self._list_cautions(crontab)],
        }

    def _check_controller(self) -> t.Iterator[Reason]:
        for program, package in _PACKAGES.items():
            if not account.find_program(program):
                yield Reason("TOOL_MISSING", f"the controller has no {program}", f"install {package}")
        if any("\n" in word for word in (str(self._script), *self._command.options)):
            yield Reason("CRONTAB_UNUSABLE", "a path has a line break, which a crontab cannot hold", "rename it")

    def _try_login(self) -> list[Reason]:
        expected = json.dumps({"__dsm_scheduled_hosts": self._site.hosts})
        argv = [self._command.program, TRIAL, *self._command.options, "-e", expected]
        job = self._command._replace(environment={**self._command.environment, **_TRIAL_OUTPUT})
        answer = account.run_program(argv, like=job, seconds=_TRIAL_SECONDS)
        if answer.code == 0:
            return []
        said = _quote_trial(answer)
        remedy = (
            f"save the vault's password in {VAULT_PASSWORD_FILE}, or name its file or script with --vault-id. "
            "Put ansible_become_password into the vault, and set ansible_ssh_private_key_file to a key without a "
            f"passphrase. Then run it again: {format_command(THIS_RUN)}"
        )
        problem = f"a job would fail under cron, which has no SSH agent and answers no prompt. {said}"
        return [Reason("JOB_TRIAL_FAILED", problem, remedy, hard=False)]

    def _is_for_this_site(self, job: ManualJob) -> bool:
        """In doubt it is not, because a job that runs twice does less harm than one that is missing."""
        if job.target.choices != self._target.choices:
            return False
        if job.target.inventories:
            return _resolve_paths(job.target.inventories) == _resolve_paths(self._target.inventories)
        return _resolve_paths([job.target.config]) == _resolve_paths([self._command.inventory_config])

    def _format_line(self, job: str, times: str) -> str:
        argv = ["/bin/sh", str(self._script), f"{COLLECTION}.{job}", *self._command.options]
        return crontab_text.format_cron_line(times, argv)

    def _send_test_mail(self) -> None:
        text = f"If a scheduled job for {self._site.name} fails, its summary reaches you in the same way as this mail."
        mail = f"{self._mailer.headers}\nSubject: {self._site.name}: test mail of schedule_jobs\n\n{text}\n"
        answer = account.run_program(self._mailer.argv, mail, like=self._command)
        if answer.code:
            problem = f"{self._mailer.program} has refused the test mail: {answer.complaint}"
            raise Refused(problem, "COMMAND_FAILED", "correct dsm_mail_to, or the settings of the mail agent")

    def _read_script(self) -> str:
        return os.fsdecode(self._script.read_bytes()) if os.access(self._script, os.R_OK) else ""

    def _write_script(self, script: str) -> None:
        """Replace the file as a whole, because a running job may still read it."""
        if script == self._read_script():
            return
        draft = self._script.with_suffix(".new")
        try:
            self._script.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            draft.write_bytes(os.fsencode(script))
            draft.replace(self._script)
        except OSError as error:
            problem = f"the script of the jobs cannot be written to {self._script.parent}: {error.strerror}"
            raise Refused(problem, "CRONTAB_UNUSABLE", "check the free space and the owner of that directory") from None
        self.has_written = True

    def _describe_schedule(self, jobs: t.Mapping[str, str], is_check: bool, has_trial_failed: bool) -> list[str]:
        crontab = f"The crontab of {self._command.environment['USER']} {'would have' if is_check else 'has'}"
        listed = f"these jobs for {self._site.name}, in the controller's time:" if jobs else "no job of this playbook."
        lines = [f"{crontab} {listed}", *(f"  {job:<17} {times}" for job, times in jobs.items())]
        lines += [f"Not scheduled: {job} needs {what} in the inventory." for job, what in self._site.forbidden.items()]
        trial = "failed, and you have accepted that" if has_trial_failed else "passed"
        mail = "" if is_check else f" Check that its mail to {', '.join(self._site.recipients)} arrives."
        return [*lines, f"The test in cron's environment has {trial}.{mail}"]

    def _describe_manual_jobs(self, manual: t.Sequence[ManualJob]) -> t.Iterator[str]:
        if own := [job for job in manual if self._is_for_this_site(job)]:
            yield (
                f"These jobs were written by hand, and stay as they are, untried: {_name_jobs(own)}. "
                "To replace them, delete their lines with crontab -e, and run this playbook again."
            )
        if others := [job for job in manual if job not in own]:
            yield (
                f"These jobs were written by hand with another inventory or other options: {_name_jobs(others)}. "
                "If they are for this cluster, delete their lines with crontab -e."
            )

    def _list_cautions(self, crontab: str) -> t.Iterator[str]:
        for key in crontab_text.read_blocks(crontab):
            if key != self._key and key.rpartition("-")[0] == self._site.name:
                yield f"The block {key} has jobs for the same name. If it is outdated, delete it with crontab -e."
        if account.is_cron_unseen():
            yield "No process of cron was seen. No job starts unless the service cron or crond runs."


def _quote_trial(answer: account.Answer) -> str:
    """Return each failure once, with its hosts. Its advice is left out, because that is for a person at a terminal."""
    hosts_of: dict[str, list[str]] = {}
    for host, result in _FAILED_TASK.findall(answer.stdout):
        lines = _SSH_PREAMBLE.sub("", str(json.loads(result).get("msg", "a task has failed"))).split("\n")
        words = " ".join(line.partition("What to do")[0] for line in lines).split()
        hosts_of.setdefault(strip_ansible_prefixes(" ".join(words)).rstrip(".:"), []).append(host)
    failures = [f"On {', '.join(sorted(hosts))}: {failure}" for failure, hosts in hosts_of.items()]
    return ". ".join(failures) or answer.complaint


def _resolve_paths(paths: t.Iterable[str]) -> list[str]:
    """Return real paths. People name the same inventory by its directory or by its ``hosts.yml``."""
    return sorted(os.path.realpath(path).removesuffix("/hosts.yml") for path in paths)


def _name_jobs(jobs: t.Iterable[ManualJob]) -> str:
    return ", ".join(f"{job.playbook} ({job.times})" for job in jobs)


def _build_diff(name: str, before: str, after: str) -> list[dict[str, str]]:
    return [] if before == after else [{"before_header": name, "after_header": name, "before": before, "after": after}]
