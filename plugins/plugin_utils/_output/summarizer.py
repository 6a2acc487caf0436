# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tracks the events of a playbook run on behalf of a callback, and prints the summary at the end."""

from __future__ import annotations

import json
import os
import re
import shlex
import signal
import typing as t

from ansible import context
from ansible.parsing.splitter import parse_kv

from ...module_utils._base.problems import Problem
from .._common import host_access, terminal
from .._common.failures import Failure
from .._common.summary_fields import SummaryFields
from .._plan.plan_digest import PlanDigest
from .._settings import run_state
from .._settings.selected_hosts import SelectedHosts
from .._settings.signing_failures import SigningFailures
from . import awx_summary, stdout_owner, summary
from .masked_secrets import mask_secrets
from .run_notes import RunNotes
from .sign_of_life import SignOfLife
from .summary_layout import BANNER
from .task_results import (
    DEBUG,
    IS_SUMMARISED,
    SHOWING,
    is_job,
    read_failure_message,
    read_result_attribute,
    read_returned_values,
    read_task_failure,
    read_task_host,
    read_task_messages,
)

#: Actions that do not contact the host.
ON_CONTROLLER = (
    "add_host",
    "assert",
    "debug",
    "fail",
    "goal_check",
    "group_by",
    "include_role",
    "include_tasks",
    "include_vars",
    "meta",
    "plan",
    "refuse",
    "role_check",
    "set_fact",
    "set_stats",
    "show",
    "validate_argument_spec",
)
#: Command-line options that the next run also needs, to reach the hosts and to open vaults
REPEATED = {
    "remote_user": "-u",
    "private_key_file": "--private-key",
    "ask_pass": "-k",
    "become": "--become",
    "become_ask_pass": "-K",
    "become_password_file": "--become-password-file",
    "ask_vault_pass": "--ask-vault-pass",
    "vault_password_files": "--vault-password-file",
    "vault_ids": "--vault-id",
}
#: Command-line options that are only passed on to a rerun of the same playbook
OWN = {"subset": "--limit", "tags": "--tags", "skip_tags": "--skip-tags"}
#: The loop variable with which role carry_out deletes expired database copies
EXPIRED_COPY = "__carry_out_expired_copy"
#: The modules that keep a copy of the database that they wipe
KEEP_COPIES = (".cluster_reset", ".restore")
#: The tasks that may refuse between a plan and its first step
PREFLIGHT = "/roles/preflight/"
#: The tasks that prepare_dr_node runs before it observes the nodes
STORE_SETUP = "/roles/backup_store/"
#: A private environment variable: the file in which the tests receive the summary as data
SUMMARY_FILE = "_DSM_SUMMARY_FILE"


class Summarizer:
    """Collects task results and prints the summary at the end. Implements the methods of an Ansible callback."""

    def v2_playbook_on_start(self, playbook: t.Any) -> None:
        """Start collecting results, and handle Ctrl-C."""
        file = stdout_owner.read_playbook_path(playbook)
        name = os.path.splitext(os.path.basename(file))[0]
        self._run = RunNotes(name, kit="DSM_KIT" in os.environ, columns=stdout_owner.read_wrap_width())
        if not stdout_owner.is_collection_playbook(playbook):
            self._run.own_file = _quote_for_shell(file)
        elif _read_cli_option("start_at_task"):
            # A task cannot refuse this option, because the option would skip that task along with the checks.
            stdout_owner.print_message("\n".join([f"\n{BANNER}", *summary.format_late_start(self._run)]))
            raise SystemExit(2)
        self._began = False
        self._task = "the start"
        self._sign_of_life = SignOfLife(self._say_alive)
        self._summarised: set[Problem] = set()
        self._recoveries: set[str] = set()
        process, usual = os.getpid(), signal.getsignal(signal.SIGINT)

        def interrupted(number: int, frame: t.Any) -> None:
            # Ansible calls no callback after Ctrl-C, and its workers inherit this handler. A second one ends the run.
            signal.signal(signal.SIGINT, signal.SIG_DFL)
            if os.getpid() == process:
                told = "\n".join(summary.format_interruption(self._run, self._task))
                os.write(2, f"\n{stdout_owner.break_long_commands(told, 2)}\n".encode())
                stdout_owner.log_message(told)
            t.cast(t.Any, usual)(number, frame)

        if callable(usual):
            signal.signal(signal.SIGINT, interrupted)

    def v2_playbook_on_play_start(self, play: t.Any) -> None:
        """Record how the run was started, including the details of an AWX job."""
        _note_play(self._run, play, not self._began, self._recoveries)
        self._began = True

    def v2_playbook_on_task_start(self, task: t.Any, is_conditional: bool) -> None:
        """Record the task's name for progress lines and interruptions."""
        self._task = mask_secrets(str(task.name))
        self._run.has_begun_store_setup = self._run.has_begun_store_setup or STORE_SETUP in str(task.get_path())
        self._sign_of_life.begin(self._task)

    def v2_runner_on_unreachable(self, result: t.Any) -> None:
        """Record an unreachable host, even if the task ignores it."""
        found = read_returned_values(result)
        if "{{" not in read_task_host(result):
            said = "SSH failed" if "censored" in found else read_failure_message(found)
            self._run.note_unasked(read_task_host(result), host_access.diagnose_connection(said))

    def v2_runner_item_on_failed(self, result: t.Any) -> None:
        """Record a failed loop item. Only this event identifies an unreachable delegate."""
        found, host = read_returned_values(result), read_result_attribute(result, "host").name
        ends_the_run = found.get("unreachable") and not read_result_attribute(result, "task").ignore_unreachable
        if ends_the_run and read_task_host(result) != host:
            problem = host_access.diagnose_connection(read_failure_message(found))
            delegate = read_task_host(result)
            self._run.failures[host] = Failure(
                (Problem("", problem.describe(delegate), problem.ways, subject=delegate),)
            )
        self._note_module_without_result(result)

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        """Record a failure. The summary reports it only if the run does not recover on this host."""
        found = read_returned_values(result)
        host = read_result_attribute(result, "host").name
        self._run.failures[host] = read_task_failure(found)
        if read_result_attribute(result, "task").vars.get(IS_SUMMARISED):
            self._summarised.update(self._run.failures[host].problems)
        # A rescue may pass on a failure that has been summarised.
        if self._summarised.issuperset(self._run.failures[host].problems):
            self._run.summarised.add(host)
        else:
            self._run.summarised.discard(host)
        self._note_response(result)
        self._note_module_without_result(result)
        if ignore_errors:
            self._note_ignored_failure(result)
        if PREFLIGHT in str(read_result_attribute(result, "task").get_path()):
            self._run.is_in_a_step = False
        if read_result_attribute(result, "task").action.endswith(KEEP_COPIES):
            self._run.note_copies(read_task_host(result), found.get("details") or {})
        # A failed task is not listed among the changes, because it did not do what its name says.
        self._run.touched = self._run.touched or bool(found.get("changed"))

    def v2_runner_on_skipped(self, result: t.Any) -> None:
        """Record an unreachable host that Ansible reports as skipped."""
        if read_returned_values(result).get("no_response"):
            self._note_response(result)

    def v2_runner_on_ok(self, result: t.Any) -> None:
        """Record the messages, plans, facts and changes of a successful task."""
        found, host = read_returned_values(result), read_task_host(result)
        task = read_result_attribute(result, "task")
        for number, message in enumerate(read_task_messages(result)):
            self._run.note_message(f"{task.get_path()}:{number}", host, message.fields, message.is_lasting)
        if task.action in (*SHOWING, *DEBUG):
            return
        self._note_response(result)
        if "page" in found and task.action.endswith(".report_page") and not self._run.check:
            self._run.pages.append(found["page"] if host == "localhost" else f"{found['page']} on {host}")
            self._run.touched = self._run.touched or bool(found.get("changed"))
            return
        if task.action.endswith((".plan", ".round_plan")) and found.get("summary"):
            self._run.note_plan(host, PlanDigest.from_result(found["summary"]))
        if task.action.endswith(".canary") and task.args.get("state") == "written" and not task.check_mode:
            self._run.wrote_canary = self._run.wrote_canary or "writing" in found
        is_outlook = task.action.endswith(".site_outlook")
        if outlook := found if is_outlook else found.get("ansible_facts", {}).get("__dsm_outlook"):
            self._run.outlook = SummaryFields.from_result(outlook.get("fields") or {})
        if (found.get("marker") or {}).get("purpose") == mask_secrets("recovery") and not self._run.changes:
            self._recoveries.add(host)
        self._note_change(result)

    def v2_runner_item_on_ok(self, result: t.Any) -> None:
        """Record the change made by a loop item. Only this event identifies its delegate."""
        self._note_change(result)

    def v2_playbook_on_stats(self, stats: t.Any) -> None:
        """Print the summary."""
        self._sign_of_life.end()
        self._run.note_selection(run_state.read_record(SelectedHosts))
        unsigned = run_state.read_record(SigningFailures)
        for store in unsigned.by_store:
            self._run.note_message("signing", store, SummaryFields(warning=unsigned.list_problems(store)))
        failed = [host for host in sorted(stats.processed) if stats.failures.get(host) or stats.dark.get(host)]
        if self._run.template:
            _end_awx_job(self._run, failed, stats.custom.get("_run", {}))
        else:
            self._print_summary(failed)
        if path := os.environ.get(SUMMARY_FILE):
            _write_summary(path, self._run, failed)

    def _print_summary(self, failed: t.Collection[str]) -> None:
        """Print the changes and the summary. The step view overrides this method."""
        for line in (*summary.format_changed_tasks(self._run), f"\n{BANNER}"):
            stdout_owner.print_message(line)
        stdout_owner.print_summary(summary.build_run_summary(self._run, failed))

    def _say_alive(self, line: str) -> None:
        stdout_owner.print_message(line)

    def _note_ignored_failure(self, result: t.Any) -> None:
        """Warn about an ignored failure in a user's task file. The collection's tasks report their own failures."""
        task = read_result_attribute(result, "task")
        place = str(task.get_path())
        if self._run.own_file or stdout_owner.is_collection_file(place):
            return
        said = read_failure_message(read_returned_values(result))
        warning = f"The task '{task.name or task.action}' failed, but its task file ignores the error: {said}"
        self._run.note_message(place, read_task_host(result), SummaryFields(warning=[warning]))

    def _note_module_without_result(self, result: t.Any) -> None:
        """Record a host on which a module could not start. The failure message does not identify that host."""
        host = read_task_host(result)
        if host == "localhost" or "{{" in host or read_result_attribute(result, "task").ignore_errors:
            return
        found = read_returned_values(result)
        for one in found.get("results") or [found]:
            if not one.get("unreachable") and (problem := host_access.diagnose_result(one)):
                self._run.note_unasked(host, problem)

    def _note_change(self, result: t.Any) -> None:
        task = read_result_attribute(result, "task")
        if not read_returned_values(result).get("changed") or task.action.endswith((".ledger", *ON_CONTROLLER)):
            return
        self._run.touched = True
        if task.action.endswith(KEEP_COPIES):
            self._run.note_copies(
                read_task_host(result),
                read_returned_values(result).get("details") or read_returned_values(result),
            )
        if expired := read_returned_values(result).get(EXPIRED_COPY):
            self._run.note_deleted_copy(expired["host"], expired["path"])
        self._run.created = self._run.created or (task.action.endswith(".cluster_create") and not self._run.check)
        # Changes to a cluster, to backups and to AWX are listed. The run's own housekeeping is not.
        is_ours = task.action.startswith(("kmsops.fortanix_dsm.", "awx.awx.")) and not task.action.endswith("_command")
        if is_ours and "{{" not in read_task_host(result):
            self._run.changes.setdefault(read_task_host(result), []).append(terminal.strip_time_limit(str(task.name)))

    def _note_response(self, result: t.Any) -> None:
        host, action = read_task_host(result), str(read_result_attribute(result, "task").action).rsplit(".", 1)[-1]
        found = read_returned_values(result)
        problem = host_access.diagnose_result(found)
        if problem and found.get("no_response"):
            self._run.note_unasked(found["no_response"], problem)
        # A command without a module also fails if the login does not get as far as a shell.
        has_run = not problem and not (action == "raw" and found.get("rc"))
        if is_job(read_result_attribute(result, "task").action):
            has_run = bool(found.get("has_responded"))
        if host != "localhost" and "{{" not in host and action not in ON_CONTROLLER and has_run:
            self._run.note_response(host)


def _end_awx_job(run: RunNotes, failed: t.Collection[str], of_tasks: t.Mapping[str, t.Any]) -> None:
    """Print the summary and attach its artefacts.

    :param of_tasks: the artefacts from ``set_stats``, which are preserved
    """
    for line in summary.format_changed_tasks(run):
        stdout_owner.print_message(line)
    told = awx_summary.build_job_summary(run, failed)
    own = awx_summary.build_job_artefacts(run, failed, told, mask_secrets)
    with stdout_owner.attach_artefacts({**of_tasks, **own}):
        stdout_owner.print_message(f"\n{BANNER}")
    # Each message is one event, and AWX's web interface shows only the first 1,024 characters of an event.
    for line in told.lines:
        stdout_owner.print_message(line)


def _write_summary(path: str, run: RunNotes, failed: t.Collection[str]) -> None:
    build = awx_summary.build_job_summary if run.template else summary.build_run_summary
    with open(path, "w", encoding="utf-8") as file:
        json.dump(build(run, failed).as_dict(), file)


def read_invocation(playbook: str, play: t.Any) -> RunNotes:
    """Return the options from this run that a task must include when it generates commands for other playbooks."""
    run = RunNotes(playbook, options=_format_cli_options(REPEATED))
    _note_variables(run, play.get_variable_manager().extra_vars, play.get_loader())
    run.note_selection(run_state.read_record(SelectedHosts))
    return run


def read_role_invocation(role: str, play: t.Any, host: str) -> RunNotes:
    """Return how the user's playbook that calls a role on a host was started."""
    run = RunNotes(role, kit="DSM_KIT" in os.environ, columns=stdout_owner.read_wrap_width())
    run.own_file = " ".join(map(_quote_for_shell, _read_cli_option("args")))
    _note_play(run, play, True, {host})
    return run


def _note_play(run: RunNotes, play: t.Any, is_first: bool, preferred: t.Container[str]) -> None:
    """Record how the run was started, and choose the DR node for the summary's commands.

    :param preferred: the DR nodes to choose from if the run's variables do not specify one
    """
    given = awx_summary.add_awx_names(play.get_variable_manager().extra_vars)
    run.check = bool(play.check_mode)
    run.template = str(given.get("awx_job_template_name") or "")
    run.is_in_workflow = "awx_workflow_job_id" in given
    run.inventory = " -i ".join(map(_quote_for_shell, _read_cli_option("inventory"))) or "inventory"
    run.options, run.own_options = _format_cli_options(REPEATED), _format_cli_options(OWN)
    if is_first:
        _note_variables(run, given, play.get_loader())
    selection = run_state.read_record(SelectedHosts)
    run.note_selection(selection)
    groups = play.get_variable_manager()._inventory.get_groups_dict()
    nodes = groups.get(selection.variables.get("dsm_dr_nodes_group") or "dsm_dr_nodes", [])
    named = [*given.values(), *selection.variables.values()]
    lost = [one for one in run.silent if one not in given.values()]
    nodes = sorted(nodes, key=lambda one: (one in lost, one not in named, one not in preferred))
    run.dr_node = next(iter(nodes), run.dr_node)


def _note_variables(run: RunNotes, given: t.Mapping[str, t.Any], loader: t.Any) -> None:
    """Record each ``-e`` option.

    :param given: the extra variables after Ansible has merged them
    """
    options = _read_cli_option("extra_vars")
    # The file that AWX writes and a pipe cannot be read a second time.
    is_fleeting = any(one.startswith("@") and not _can_be_read_again(one[1:]) for one in options)
    if run.template or is_fleeting:
        run.note_variables(given)
        return
    for one in options:
        if one.startswith("@"):
            run.note_variables(loader.load_from_file(one[1:]), _make_relative(one[1:]))
        else:
            run.note_variables(loader.load(one) if one.startswith("{") else parse_kv(one))


def _read_cli_option(option: str) -> list[t.Any]:
    """Return the values of a command-line option."""
    value = context.CLIARGS.get(option)
    return list(filter(None, value if isinstance(value, (list, tuple)) else [value]))


def _format_cli_options(flags: t.Mapping[str, str]) -> str:
    """Return the listed options that were given, quoted for a shell. Ansible's implicit ``--tags all`` is omitted."""
    words = [
        (flag, value)
        for name, flag in flags.items()
        for value in _read_cli_option(name)
        if (name, value) != ("tags", "all")
    ]
    return "".join(f" {flag}" if one is True else f" {flag} {_quote_for_shell(one)}" for flag, one in words)


def _can_be_read_again(path: str) -> bool:
    """Return whether another run can also read this file."""
    return os.path.isfile(path) and not re.match("/dev/(fd/|stdin)|/proc/", path)


def _make_relative(value: str) -> str:
    """Return a value as it was typed, before Ansible made paths absolute."""
    here = f"{os.getcwd()}/"
    return value[len(here) :] if value.startswith(here) else value


def _quote_for_shell(value: str) -> str:
    """Return a value as it was typed, quoted for a shell."""
    return shlex.quote(_make_relative(value))
