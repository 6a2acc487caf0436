# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Derives the scheduled jobs' Ansible command from this run's command, without prompts, secrets or overrides."""

from __future__ import annotations

import getpass
import itertools
import json
import os
import re
import shlex
import shutil
import sys
import typing as t
from dataclasses import replace
from pathlib import Path

from ansible import constants, context

from ...module_utils._base.output.playbook_commands import AnsibleCommand
from .._common.pasteable_commands import RunInvocation, format_pasteable_command
from .._output.stdout_owner import STEPS
from .crontab_text import COLLECTION
from .job_proxies import read_proxies

#: Jobs read the vault's password here if this run has asked for it.
VAULT_PASSWORD_FILE = "~/.vault-password"
SYSTEM_PATH = ("/usr/local/bin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/sbin", "/sbin")
#: Environment variables that are known to hold no secret
_KEPT_SETTING = re.compile(
    r"ANSIBLE_(\w+_(PATHS?|FILE|DIR|PLUGINS|TE?MP|USER|PORT|ENABLED)|(SSH_)?(TIMEOUT|PIPELINING|RETRIES)"
    r"|HOME|FORKS|NO_LOG|BECOME|BECOME_METHOD|PYTHON_INTERPRETER|VAULT_ID_MATCH|VAULT_IDENTITY)|SSL_CERT_(FILE|DIR)"
)
#: Environment variables that are replaced by a job's options
_REPLACED_SETTINGS = ("ANSIBLE_INVENTORY", "ANSIBLE_VAULT_IDENTITY_LIST")
#: An unknown name after ``-e`` may be a piece of a password, so only names with these prefixes are shown.
_SHOWN_NAME = re.compile(r"(dsm|ansible|vault)_\w+")
_PROMPT_OPTIONS = ("-k", "-K", "--ask-vault-pass")
_PROMPT_IDENTITY = re.compile(r"(.*@)?prompt(_ask_vault_pass)?")


class JobCommand(t.NamedTuple):
    """The command that each of a site's jobs uses to start its playbook."""

    program: str
    options: list[str]
    directory: str
    #: the whole environment, except for the proxy settings
    environment: dict[str, str]
    #: the ``ansible.cfg`` with which a command finds the same inventory without ``-i``, if there is one
    inventory_config: str = ""
    #: variables such as ``https_proxy``, whose values may be secret
    proxies: t.Mapping[str, str] = {}


def build_job_command(run: RunInvocation, inventories: t.Sequence[str]) -> JobCommand:
    """Build the jobs' command, using the same options that a summary would print for another playbook."""
    printed = format_pasteable_command(replace(run, inventory="inventory"), AnsibleCommand("ship_backups", {}))
    repeated = shlex.split(printed.partition(f"{COLLECTION}.ship_backups")[2])
    options = [word for inventory in inventories for word in ("-i", _restore_link(inventory))]
    options += _drop_prompts(repeated)
    password_file = os.path.expanduser(VAULT_PASSWORD_FILE)
    if _has_asked_for_vault_password() and os.path.exists(password_file):
        options += ["--vault-password-file", password_file]
    program = _restore_link(_find_ansible_playbook())
    is_usual_inventory = (
        list(constants.DEFAULT_HOST_LIST) == list(inventories) and "ANSIBLE_INVENTORY" not in os.environ
    )
    config = str(constants.CONFIG_FILE or "") if is_usual_inventory else ""
    return JobCommand(program, options, _restore_link(os.getcwd()), _build_environment(program), config, read_proxies())


def list_omitted_settings(run: RunInvocation, command: JobCommand) -> list[str]:
    """Return the names of this run's command-line variables and Ansible settings that are not passed on to the jobs."""
    received = _read_extra_variables(command.options)
    options = set()
    for name, value in run.extra_vars.items():
        # Jobs get an empty value in place of a decision, such as dsm_accept.
        is_cleared = received.get(name) == "" and value not in ("", None)
        is_received = name in received and not is_cleared
        # The job script contains the recipients.
        if not is_received and name != "dsm_mail_to":
            options.add(f"-e {name}" if _SHOWN_NAME.fullmatch(name) else "-e ...")
    of_ansible = {name for name in os.environ if name.startswith("ANSIBLE_")}
    return sorted(options | of_ansible.difference(command.environment, _REPLACED_SETTINGS))


def _read_extra_variables(options: t.Sequence[str]) -> dict[str, t.Any]:
    """Return the variables that a job's own ``-e`` options set. Each option sets one variable, or names a file."""
    variables = {}
    for option, word in itertools.pairwise(options):
        if option == "-e" and word.startswith("{"):
            variables.update(json.loads(word))
        elif option == "-e" and not word.startswith("@"):
            name, _equals, value = word.partition("=")
            variables[name] = value
    return variables


def _restore_link(path: str) -> str:
    """Rewrite a path under the working directory using ``$PWD``, so that jobs follow a symlink such as ``current``."""
    physical, typed = os.getcwd(), os.path.normpath(os.environ.get("PWD", ""))
    is_same_directory = os.path.isabs(typed) and os.path.realpath(typed) == physical
    if is_same_directory and Path(path).is_relative_to(physical):
        return str(typed / Path(path).relative_to(physical))
    return path


def _drop_prompts(words: t.Iterable[str]) -> list[str]:
    kept: list[str] = []
    for word in words:
        if kept[-1:] == ["--vault-id"] and _PROMPT_IDENTITY.fullmatch(word):
            kept.pop()
        elif word not in _PROMPT_OPTIONS:
            kept.append(word)
    return kept


def _has_asked_for_vault_password() -> bool:
    identities = [*constants.DEFAULT_VAULT_IDENTITY_LIST, *(context.CLIARGS.get("vault_ids") or ())]
    return bool(context.CLIARGS.get("ask_vault_pass")) or any(map(_PROMPT_IDENTITY.fullmatch, identities))


def _find_ansible_playbook() -> str:
    """Return the path of this run's ``ansible-playbook``.

    Symlinks, such as those created by pipx, are not resolved because they survive upgrades.
    """
    started = shutil.which(sys.argv[0]) if os.path.basename(sys.argv[0]) == "ansible-playbook" else None
    return os.path.abspath(started or Path(sys.executable).with_name("ansible-playbook"))


def _build_environment(program: str) -> dict[str, str]:
    """Return an environment that does not depend on the terminal from which the playbook is run."""
    home, user = Path.home(), getpass.getuser()
    search = [os.path.dirname(program), str(home / ".local" / "bin"), str(home / "bin"), *SYSTEM_PATH]
    environment = {name: value for name, value in os.environ.items() if _KEPT_SETTING.fullmatch(name)}
    environment.update(HOME=str(home), LOGNAME=user, USER=user, LC_ALL="C.UTF-8", PATH=":".join(dict.fromkeys(search)))
    environment.update(ANSIBLE_STDOUT_CALLBACK=STEPS, ANSIBLE_NOCOLOR="1")
    # An ansible.cfg may ask for passwords, or force colours.
    for name in ("ASK_PASS", "ASK_VAULT_PASS", "BECOME_ASK_PASS", "FORCE_COLOR"):
        environment[f"ANSIBLE_{name}"] = "false"
    if constants.CONFIG_FILE:
        environment["ANSIBLE_CONFIG"] = _restore_link(str(constants.CONFIG_FILE))
    identities = constants.DEFAULT_VAULT_IDENTITY_LIST
    if unprompted := [identity for identity in identities if not _PROMPT_IDENTITY.fullmatch(identity)]:
        environment["ANSIBLE_VAULT_IDENTITY_LIST"] = ",".join(unprompted)
    return environment
