# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Runs test playbooks in the environment of a scheduled job, and explains any failure."""

from __future__ import annotations

import json
import re
import typing as t

from ...module_utils._base.output.playbook_commands import build_rerun
from ...module_utils._base.output.tables import format_hosts, group_by_key
from ...module_utils._base.problems import UNCHECKED, Fix, Problem, Way
from .._common.entry_wording import format_cause
from .._common.failures import read_failure
from .._common.unreadable_variables import OPEN_THE_VAULT, is_closed_vault
from .._output.ansible_messages import strip_ansible_prefixes
from . import account
from .crontab_text import COLLECTION
from .job_command import VAULT_PASSWORD_FILE, JobCommand
from .job_proxies import hide_passwords

_JOB_TRIAL = f"{COLLECTION}.private.try_job"
HEARTBEAT_TRIAL = f"{COLLECTION}.private.try_heartbeat"
_HEARTBEAT_FAILED = "HEARTBEAT_FAILED"
_TRIAL_SECONDS = 600
#: With these settings, Ansible prints the result of a failed task as one line of JSON, whatever ansible.cfg says.
_TRIAL_OUTPUT = {
    "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
    "ANSIBLE_CALLBACK_FORMAT_PRETTY": "false",
    "ANSIBLE_VERBOSITY": "0",
    "ANSIBLE_DISPLAY_FAILED_STDERR": "false",
}
_FAILED_TASK = re.compile(r"(?m)^fatal: \[(.+?)\]: \w+! => (\{.*\})$")
#: The text that repeats the host's name before the reason for a failed login
_SSH_PREAMBLE = re.compile(r".* (over|via) ssh: (\S+@\S+: )?")
_VAULT_PASSWORD_ERROR = re.compile(r"(?i)vault password")
_SUDO_ERROR = re.compile(r"(?i)(missing|incorrect) \w+ password|a password is required")
_LOGIN_ERROR = re.compile(r"(?i)permission denied [(]|authentication failures|incorrect (username/)?password")


def try_job(command: JobCommand, hosts: t.Sequence[str]) -> list[Problem]:
    """Return the reasons why a scheduled job could not read its secrets or log in to these hosts."""
    expected = json.dumps({"__dsm_scheduled_hosts": hosts})
    answer = _run_like_a_job(command, _JOB_TRIAL, "-e", expected)
    if answer.code == 0:
        return []
    failures = _list_failures(answer)
    causes = [cause for _host, cause in failures] or [Problem("", answer.stderr or answer.stdout)]
    fixes = _list_credential_fixes(causes)
    problem = "a job would fail under cron"
    if fixes:
        problem += ", which has no SSH agent and cannot answer prompts"
    quoted = hide_passwords(_quote_failures(failures) or answer.complaint, command.proxies)
    ways = [*map(Way, fixes or ["correct this error"]), Way("then rerun this playbook", build_rerun())]
    return [Problem("JOB_TRIAL_FAILED", f"{problem}. {quoted}", ways, risk=UNCHECKED)]


def try_heartbeat(command: JobCommand) -> list[Problem]:
    """Send a heartbeat as a scheduled job would, and return the reason if the monitor does not accept it."""
    answer = _run_like_a_job(command, HEARTBEAT_TRIAL)
    if answer.code == 0:
        return []
    rejections = [cause.message for _host, cause in _list_failures(answer) if cause.code]
    cause = (
        rejections[0] if rejections else f"the test did not run: {hide_passwords(answer.complaint, command.proxies)}"
    )
    ways: Fix = [
        "check dsm_heartbeat_url, and make sure that the controller can reach the monitor",
        "if the controller needs a proxy or a private CA, export https_proxy or SSL_CERT_FILE in this shell",
        Way("then rerun this playbook", build_rerun()),
    ]
    return [Problem(_HEARTBEAT_FAILED, f"the jobs are scheduled, but in cron's environment {cause}", ways)]


def _run_like_a_job(command: JobCommand, playbook: str, *options: str) -> account.Answer:
    job = command._replace(environment={**command.environment, **command.proxies, **_TRIAL_OUTPUT})
    argv = [command.program, playbook, *command.options, *options]
    return account.run_program(argv, like=job, seconds=_TRIAL_SECONDS)


def _list_failures(answer: account.Answer) -> list[tuple[str, Problem]]:
    """Return each cause of a failed task, with the task's host."""
    return [
        (host, cause)
        for host, result in _FAILED_TASK.findall(answer.stdout)
        for cause in read_failure(json.loads(result)).problems
    ]


def _list_credential_fixes(causes: t.Sequence[Problem]) -> list[str]:
    """Return a fix for each kind of missing credential. Errors from Ansible, SSH and sudo have no code."""
    errors = "\n".join(cause.message for cause in causes if not cause.code)
    is_refused_for_vault = any(OPEN_THE_VAULT in cause.ways for cause in causes)
    fixes = []
    if is_refused_for_vault or is_closed_vault(errors) or _VAULT_PASSWORD_ERROR.search(errors):
        fixes.append(f"save the vault password in {VAULT_PASSWORD_FILE}, or specify its file or script with --vault-id")
    if _SUDO_ERROR.search(errors):
        fixes.append(
            f"store ansible_become_password in the vault, and save the vault password in {VAULT_PASSWORD_FILE}"
        )
    if _LOGIN_ERROR.search(errors):
        fixes.append("set ansible_ssh_private_key_file to an authorised key without a passphrase")
    return fixes


def _quote_failures(failures: t.Iterable[tuple[str, Problem]]) -> str:
    """Return each distinct cause with its hosts. Its fix is omitted, because it applies only to interactive runs."""
    hosts_of = group_by_key((_quote_cause(cause), host) for host, cause in failures)
    return ". ".join(f"On {format_hosts(sorted(hosts))}: {quote}" for quote, hosts in hosts_of.items())


def _quote_cause(cause: Problem) -> str:
    words = _SSH_PREAMBLE.sub("", format_cause(cause)).split()
    return strip_ansible_prefixes(" ".join(words)).rstrip(".:")
