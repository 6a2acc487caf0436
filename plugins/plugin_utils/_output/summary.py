# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Summarises a playbook run in a few lines: who serves clients, the result or the causes, and what to do next. Pure."""

from __future__ import annotations

import re
import typing as t
from dataclasses import replace

from ...module_utils._base import host_access
from ...module_utils._base.output import awx_launch
from ...module_utils._base.output.command_lines import (
    COMMAND,
    MASK,
    AnsibleCommand,
    Piece,
    drop_unsafe_variables,
    split_at_commands,
)
from ...module_utils._base.output.line_wrapping import wrap_summary_lines
from ...module_utils._base.output.pasteable_commands import format_pasteable_command, merge_variables
from ...module_utils._base.output.playbook_commands import (
    CHECK_BACKUP_JOB,
    THIS_RUN,
    format_command,
    format_prepare_command,
    format_rehearse_command,
)
from ...module_utils._base.output.rerun_offers import Offer
from ...module_utils._base.output.run_notes import MessagePart, RunNotes
from ...module_utils._base.output.tables import group_by_key
from ...module_utils._base.reasons import describe_override
from ...module_utils._base.settings import unreadable_variables

Line = t.List[Piece]
_ADDING_UP = ("dsm_accept", "dsm_also_dead")

BANNER = "SUMMARY " + "*" * 71
#: Lines of one message that are repeated at most
LINES = 40
#: Next steps after playbooks of the first day that have changed something
_NEXT = {
    "test_dr_node": f"prepare the DR node, unless that is done: {format_prepare_command()}",
    "prepare_dr_node": f"prove that it decrypts this backup, and later a scheduled one: {format_rehearse_command()}",
}
_STARTED_OVER = (
    f"It has started over. Go on without dsm_start_over, which would wipe the new recovery: {format_command(THIS_RUN)}"
)
_RESUMES = f"When that is repaired, this run goes on where it stopped: {format_command(THIS_RUN)}"
_LAUNCH_AGAIN = f"When that is corrected: {format_command(THIS_RUN)}"
_MASKED_WORDS = (
    f"Ansible prints {MASK} for each value of a vault, so complete a command that has it before you run it. "
    "If it hides ordinary words, encrypt only the secrets, one by one, with ansible-vault encrypt_string."
)
_PREFIX = re.compile(r"^(Task failed: |Action failed: |Module failed: |Failed to connect to the host via ssh: )+")
#: What a message tells those who call the module themselves
_MODULE_OPTION = re.compile(r" \([^()]+ of a module\)")
#: How Ansible came to the filter that refuses a value
_BEFORE_A_WRONG_VALUE = re.compile(r"(?s)^.*(?:\._\w+' failed|original message): (?=VARIABLE_TYPE: )")


class RunSummary(t.NamedTuple):
    """A summary, and the parts of it that AWX gets by themselves."""

    lines: list[str]
    verdict: str
    #: all that follows the headline of a failure
    failure: list[str]


def strip_ansible_prefixes(text: str) -> str:
    """Return a message without the prefixes that Ansible adds, and without the options of modules."""
    own_words = _PREFIX.sub("", _BEFORE_A_WRONG_VALUE.sub("", text.strip()))
    return _MODULE_OPTION.sub("", own_words)


def format_changed_tasks(run: RunNotes) -> list[str]:
    """Return a line for each group of hosts on which the same tasks have changed something."""
    verb = "Would change" if run.check else "Changed"
    by_tasks = group_by_key(("; ".join(dict.fromkeys(names)), host) for host, names in run.changes.items())
    return [f"{verb} on {', '.join(hosts)}: {tasks}" for tasks, hosts in by_tasks.items()]


def format_run_summary(run: RunNotes, failed: t.Collection[str]) -> list[str]:
    """Return the summary.

    :param failed: hosts on which the run has failed
    """
    return build_run_summary(run, failed).lines


def build_run_summary(run: RunNotes, failed: t.Collection[str]) -> RunSummary:
    """Return the summary with its parts."""
    run = replace(_explain_closed_vault(run, failed), has_failed=bool(failed))
    told = _build_summary(run, failed)
    failure = told.lines[told.failure_begins :] if failed else []
    return RunSummary(
        lines=wrap_summary_lines(run, told.lines, run.columns),
        verdict=_choose_verdict(run, failed),
        failure=wrap_summary_lines(run, failure, run.columns),
    )


def list_summarised_lines(run: RunNotes, failed: t.Collection[str]) -> set[str]:
    """Return the lines of messages and failures that the summary repeats, as they were before it wrapped them."""
    return _build_summary(_explain_closed_vault(run, failed), failed).said


def waits_for_manual_redirect(run: RunNotes, failed: t.Collection[str]) -> bool:
    """Return whether a run has only ended so that people can redirect clients."""
    return bool(failed) and all(
        strip_ansible_prefixes(run.failures.get(host, "")).startswith("REDIRECT_BY_HAND:") for host in failed
    )


def _build_summary(run: RunNotes, failed: t.Collection[str]) -> _SummaryBuilder:
    told = _SummaryBuilder()
    told.add(_choose_site_state(run))
    told.next_step = [line for line in run.outlook.next_step if line in told.said]
    if _find_first_playbook(told.next_step) == "fail_over":
        # That backups are late follows from it.
        told.next_step = [*told.next_step, CHECK_BACKUP_JOB]
    if failed:
        _add_failure(run, failed, told)
    elif _find_ending(run):
        _add_ending(run, told)
    else:
        _add_success(run, told)
    if run.is_in_workflow and not failed:
        told.add([run.last_plan.data_loss])
    else:
        told.add([run.last_plan.data_age])
    told.add([f"Report: {page}" for page in dict.fromkeys(run.pages)], run.describe_copies())
    told.add(list(_format_inaccessible_hosts(run, failed, told.said)), list(_format_silent_hosts(run, failed)))
    told.add(_format_resume_advice(run, failed) if failed else _choose_next_command(run))
    if failed and not run.is_in_workflow:
        told.add(run.last_plan.after_failure)
    if run.awx_job.stops_workflow and not _launches_a_workflow(run, told.lines[told.failure_begins :]):
        told.add([_LAUNCH_AGAIN])
    if any(MASK in text for text in told.said):
        told.add([_MASKED_WORDS])
    return told


def _list_commands(line: Line) -> list[AnsibleCommand]:
    return [piece for piece in line if isinstance(piece, AnsibleCommand)]


def _launches_a_workflow(run: RunNotes, lines: t.Iterable[Line]) -> bool:
    launches = (format_pasteable_command(run, command) for line in lines for command in _list_commands(line))
    return any(launch.startswith(awx_launch.LAUNCH_WORKFLOW) for launch in launches)


def _choose_verdict(run: RunNotes, failed: t.Collection[str]) -> str:
    """Return the first line of the result, or else the headline."""
    if failed:
        return _format_failure_headline(run, failed)
    if run.check:
        return f"{_format_headline(run, 'succeeded')} {run.last_plan.data_loss}".strip()
    results = [_find_ending(run), *run.answers(MessagePart.OUTCOME, MessagePart.ANSWER)]
    first = next((lines[0] for lines in results if lines), _format_headline(run, "succeeded"))
    return " ".join(line.strip() for line in wrap_summary_lines(run, [split_at_commands(first)], run.columns))


def format_interruption(run: RunNotes, task: str) -> list[str]:
    """Return what to say after Ctrl-C."""
    again = _STARTED_OVER if run.has_started_over else "Run the same command again: it continues."
    told = [*_choose_site_state(run), f"{run.playbook} was interrupted at: {task}", run.last_plan.alarm or again]
    return wrap_summary_lines(run, map(split_at_commands, told), run.columns)


def format_late_start(run: RunNotes) -> list[str]:
    """Return the refusal of ``--start-at-task``."""
    refusal = (
        "TAGS_LEAVE_NOTHING: --start-at-task would skip the checks and the plan. "
        "What to do: run the same command without it, which goes on where the last run has stopped."
    )
    return wrap_summary_lines(run, [[_format_headline(run, "failed")], [refusal]], run.columns)


class _SummaryBuilder:
    """A summary while it grows. No message repeats a line of an earlier one."""

    def __init__(self) -> None:
        self.lines: list[Line] = []
        self.said: set[str] = set()
        #: The lines of the site's next step. Later messages that have one as their remedy refer to it.
        self.next_step: t.Sequence[str] = ()
        #: The number of lines up to the headline of a failure, with it
        self.failure_begins = 0

    def add(self, *messages: t.Sequence[str], offers: t.Sequence[Offer] = ()) -> None:
        for message in messages:
            new = [text for text in message if text.strip() and text not in self.said]
            self.said.update(new[:LINES])
            self.lines += _insert_remedy_commands([self._shorten(text) for text in new[:LINES]], offers)
            if new[LINES:]:
                self.lines.append([f"{len(new) - LINES} more lines are in the output above."])

    def _shorten(self, text: str) -> str:
        for line in self.next_step:
            text = text.replace(line, "See above")
        return text


# -- the three ends of a run -------------------------------------------------------------------------------------------


def _add_failure(run: RunNotes, failed: t.Collection[str], told: _SummaryBuilder) -> None:
    told.add([_format_failure_headline(run, failed)])
    told.failure_begins = len(told.lines)
    told.add([run.last_plan.alarm], [run.last_plan.warning])
    causes = list(_format_failure_causes(run, failed))
    new_lines: list[str] = []
    for cause in causes:
        new_lines += [text for text in cause if text not in new_lines]
    told.add(new_lines, offers=_list_offers(run, failed))
    told.add(*_list_warnings(run), *run.answers(MessagePart.OUTCOME, MessagePart.ANSWER))


def _add_ending(run: RunNotes, told: _SummaryBuilder) -> None:
    """Tell the end of a disaster or a move. What its steps have said on the way stands above the summary."""
    told.add(*_list_warnings(run), *run.answers(MessagePart.OUTCOME))
    what_the_backup_lacks = _find_restore_notes(run)[1:]
    told.add(*_drop_announced_notes(run, [what_the_backup_lacks, run.last_plan.notes]), _find_ending(run))


def _add_success(run: RunNotes, told: _SummaryBuilder) -> None:
    """Tell the end of any other run. Once it has reached its goal, an answer replaces the headline and the plan."""
    answers = run.answers(MessagePart.OUTCOME, MessagePart.ANSWER)
    has_reached_goal = bool(answers) and not run.check
    if not has_reached_goal:
        told.add([_format_headline(run, "succeeded")])
    told.add(*_list_warnings(run), *answers)
    if not has_reached_goal:
        told.add(*_list_planned_steps(run), *run.messages(MessagePart.PLAN))
    notes = [
        _find_restore_notes(run),
        *(planned.notes for _host, planned in run.plans),
        *run.messages(MessagePart.NOTE),
    ]
    told.add(*_drop_announced_notes(run, notes))


def _drop_announced_notes(run: RunNotes, notes: t.Iterable[t.Sequence[str]]) -> list[list[str]]:
    """Return notes without those that stand right above the steps, where people could still stop the run.

    One with a command is repeated, because it is left to do.
    """
    return [[text for text in note if text not in run.announced or COMMAND.search(text)] for note in notes]


# -- what plans and tasks have said ------------------------------------------------------------------------------------


def _choose_site_state(run: RunNotes) -> t.Sequence[str]:
    """Return the state of the site. A job tells it only if the site needs something, which then comes first."""
    of_the_status = next(iter(run.messages(MessagePart.STANDING)), [])
    if run.outlook.next_step and not run.plans and (run.outlook.standing or not of_the_status):
        return [*run.outlook.standing, *run.outlook.next_step]
    if run.outlook.standing and run.plans:
        return run.outlook.standing
    if run.is_in_a_step and run.last_plan.standing_meanwhile:
        return run.last_plan.standing_meanwhile
    return run.last_plan.standing or of_the_status


def _list_warnings(run: RunNotes) -> list[t.Sequence[str]]:
    losses = [[planned.loss] for _host, planned in run.plans]
    of_last_plan = [run.last_plan.accepted_loss, run.last_plan.warning, *run.last_plan.choice_warnings]
    return [of_last_plan, *losses, *run.messages(MessagePart.WARNING)]


def _list_planned_steps(run: RunNotes) -> list[t.Sequence[str]]:
    """Return the steps of the first plan for each host."""
    first: dict[str, t.Sequence[str]] = {}
    for host, planned in run.plans:
        first.setdefault(host, planned.steps)
    return list(first.values())


def _find_restore_notes(run: RunNotes) -> t.Sequence[str]:
    """Return the notes of the last restore. That of an earlier backup may have failed."""
    return next((planned.restore_notes for _host, planned in reversed(run.plans) if planned.restore_notes), ())


def _find_ending(run: RunNotes) -> t.Sequence[str]:
    """Return the last ending. With several hosts, the plan for the last one may have been refused."""
    return next((planned.ending for _host, planned in reversed(run.plans) if planned.ending), ())


def _choose_next_command(run: RunNotes) -> t.Sequence[str]:
    """Return the lines with the operator's next command, if there is one."""
    if run.is_in_workflow:
        return []
    following = next((planned.following for _host, planned in reversed(run.plans) if planned.following), ())
    has_changed = bool(run.changes) and not run.check
    return [f"Next: {_NEXT[run.playbook]}"] if has_changed and run.playbook in _NEXT else following


def _format_headline(run: RunNotes, end: str) -> str:
    name = run.template or run.playbook
    if run.check:
        exception = " but the value of the canary" if run.wrote_canary else ""
        return f"{name} {end} in check mode. Nothing was changed{exception}."
    return f"{name} {end}.{'' if run.touched else ' Nothing was changed.'}"


def _format_failure_headline(run: RunNotes, failed: t.Collection[str]) -> str:
    if not waits_for_manual_redirect(run, failed):
        return _format_headline(run, "failed")
    restored = "Restored. " if run.playbook == "fail_over" else ""
    return f"{restored}Waiting for you to redirect clients."


# -- failures ----------------------------------------------------------------------------------------------------------


def _explain_closed_vault(run: RunNotes, failed: t.Collection[str]) -> RunNotes:
    """Return a run that has failed at a closed vault with a cause that says so, and with the option that opens it.

    Any task can come across a secret, and Ansible's own message has no remedy.
    """
    failures = dict(run.failures)
    for host, text in run.failures.items():
        if unreadable_variables.is_closed_vault(text) and not unreadable_variables.has_vault_remedy(text):
            closed = unreadable_variables.build_unreadable_reason("a variable that is needed", text)
            failures[host] = f"{closed.code}: {closed.message}. What to do: {closed.remedy}."
    lacks_password = any(unreadable_variables.has_vault_remedy(failures.get(host, "")) for host in failed)
    added = (
        f" {unreadable_variables.OPTION}" if lacks_password and unreadable_variables.OPTION not in run.options else ""
    )
    return replace(run, failures=failures, options=run.options + added)


def _format_failure_causes(run: RunNotes, failed: t.Collection[str]) -> t.Iterator[list[str]]:
    """Yield the lines of each cause of failure, with its hosts if the hosts have different causes."""
    found = group_by_key((strip_ansible_prefixes(run.failures[host]), host) for host in failed if host in run.failures)
    for message, hosts in found.items():
        text = _put_override_last(message, run.list_failure_offers(message))
        where = f"{', '.join(hosts)}: " if len(found) > 1 and hosts != ["localhost"] else ""
        yield f"{where}{text}".split("\n")


def _put_override_last(message: str, offers: t.Sequence[Offer]) -> str:
    """Return the failure of a module with its remedy before the way to override it, because people paste the first."""
    for offer in offers:
        if (sentence := f" {strip_ansible_prefixes(describe_override(offer))}") in message:
            return f"{message.replace(sentence, '')}\nTo override this: {offer.text}"
    return message


def _list_offers(run: RunNotes, failed: t.Collection[str]) -> list[Offer]:
    failures = [run.failures[host] for host in failed if host in run.failures]
    offers = [offer for failure in failures for offer in run.list_failure_offers(strip_ansible_prefixes(failure))]
    if any(map(unreadable_variables.has_vault_remedy, failures)):
        offers.append(Offer(unreadable_variables.OPEN_THE_VAULT))
    return offers


def _format_resume_advice(run: RunNotes, failed: t.Collection[str]) -> list[str]:
    """Return how a run goes on that has failed in one of its steps, unless the lines before have said that."""
    if run.has_started_over:
        return [_STARTED_OVER]
    is_said = bool(run.last_plan.alarm or _list_offers(run, failed))
    if is_said or not run.is_in_a_step:
        return []
    next_step = run.outlook.next_step
    # This run goes on with its own work, and keeps what was chosen and accepted.
    is_own_work = _find_first_playbook(next_step) in ("", run.playbook)
    return [_RESUMES] if is_own_work else [*next_step, _RESUMES]


def _find_first_playbook(texts: t.Sequence[str]) -> str:
    commands = (piece for text in texts for piece in split_at_commands(text) if isinstance(piece, AnsibleCommand))
    return next((command.playbook for command in commands), "")


def _format_inaccessible_hosts(run: RunNotes, failed: t.Collection[str], said: t.Collection[str]) -> t.Iterator[str]:
    """Yield why hosts could not be asked, and what helps, as far as the summary has not said that."""
    before = "\n".join(said).lower()
    for problem, hosts in group_by_key((problem, host) for host, problem in sorted(run.inaccessible.items())).items():
        if unnamed := [host for host in hosts if problem.describe(host).lower() not in before]:
            why = "see above" if problem.why.lower() in before else problem.why
            yield f"Could not ask {', '.join(unnamed)}: {why}"
        if run.template and problem.kind == "host key":
            yield awx_launch.format_host_key_remedy(hosts)
        elif problem.remedy.lower() not in before:
            test = host_access.format_login_test(hosts) if set(hosts) & set(failed) else ""
            yield f"What to do: {problem.remedy}. {test}".strip()


def _format_silent_hosts(run: RunNotes, failed: t.Collection[str]) -> t.Iterator[str]:
    """Yield a line with the silent hosts for each reason, and what to do."""
    offline = len(run.silent) > 1 and not run.heard and not run.inaccessible
    known = () if failed or not _find_ending(run) else run.last_plan.lost_hosts
    for why, hosts in group_by_key(
        (why, host) for host, why in sorted(run.silent.items()) if host not in known
    ).items():
        yield f"No response from {', '.join(hosts)}: {why}"
        lost = [host for host in hosts if host in failed and host not in run.failures]
        if lost and not offline:
            yield f"What to do: {host_access.START}. {host_access.format_login_test(lost)}"
    if offline:
        yield "What to do: check the network of this controller first, because no host responds."


def _insert_remedy_commands(refusal: t.Sequence[str], offers: t.Sequence[Offer]) -> list[Line]:
    """Return the lines of a refusal, with a command after the words of each offer.

    Alternatives get a command each. What a person has to confirm for different reasons goes into one command.
    """
    lines = [split_at_commands(text) for text in refusal]
    distinct = list(dict.fromkeys(offers))
    together = _select_combined_offers(distinct)
    repetitions = [offer for offer in distinct if not offer.variables]
    alternatives = [offer for offer in distinct if offer.variables and offer not in together]
    for offer in (*alternatives, *repetitions[-1:]):
        _insert_command(offer, lines)
    if together:
        variables: dict[str, t.Any] = {}
        for offer in together:
            variables = merge_variables(variables, dict(offer.variables))
        lines.append(["With all these options:", AnsibleCommand(THIS_RUN, drop_unsafe_variables(variables))])
    return lines


def _select_combined_offers(offers: t.Sequence[Offer]) -> list[Offer]:
    """Return the confirmations that go into one command, if there are several."""
    together: list[Offer] = []
    for offer in offers:
        if offer.is_needed and not any(_contradict(offer, other) for other in together):
            together.append(offer)
    return together if len(together) > 1 else []


def _contradict(one: Offer, other: Offer) -> bool:
    values = dict(other.variables)
    return any(name not in _ADDING_UP and values.get(name, value) != value for name, value in one.variables)


def _insert_command(offer: Offer, lines: list[Line]) -> None:
    """Put the command of an offer after its words. If the lines lack them, they get another line."""
    command = AnsibleCommand(THIS_RUN, drop_unsafe_variables(dict(offer.variables)))
    for line in lines:
        for place, piece in enumerate(line):
            if isinstance(piece, str) and offer.text in piece:
                before, words, after = piece.partition(offer.text)
                end = after[:1] if after.startswith((".", ",", ";")) else ""
                line[place : place + 1] = [before + words + end, command._replace(end=end), after[len(end) :]]
                return
    lines.append([offer.text, command])
