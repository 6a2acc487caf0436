# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Summarises a playbook run in a few lines: its result, changes, causes of failure, and what to do next. Pure."""

from __future__ import annotations

import re
import shlex
import textwrap
import typing as t
from dataclasses import dataclass, field, replace

from . import launching, unreadable
from .pasting import Start, adapted, left_out
from .playbooks import COMMAND, HOST, OPTION, THIS_RUN, YOUR_NAME, command, prepare, rehearse, with_commands
from .remedy_commands import with_remedy_commands
from .tables import grouped

#: Lines of one message that are repeated at most
LINES = 40
#: Width of a line. Commands and addresses are never broken.
COLUMNS = 100
#: How the name of a task begins whose message comes first in the summary
ANSWER = "Show the result"
#: How the name of a task begins whose message is left out
DETAILS = "Show details"
#: How the name of a task begins whose message is left out once the run has an answer
PLAN = "Show what will be done"
#: Next steps after playbooks that have changed something
_NEXT = {
    "configure_backup": f"test the DR node, unless it is prepared: {command('test_dr_node', dsm_confirm=HOST)}",
    "test_dr_node": f"prepare the DR node, unless that is done: {prepare()}",
    "prepare_dr_node": f"prove that the backup opens there: {rehearse()}",
    "expand_cluster": "switch the old production off, then redirect clients: "
    + command("fail_over", dsm_confirm=HOST, dsm_open_service="true", dsm_accepted_by=YOUR_NAME),
    "abort_recovery": f"see whether the node has to be prepared again: {command('cluster_status')}",
}
_AFTER_GROWTH = f"see what is left until production is protected again: {command('report_readiness')}"
_AFTER_SURPRISE = f"find out which cluster and which node to go on with: {command('cluster_status')}"
_STARTED_OVER = (
    f"It has started over. Go on without dsm_start_over, which would wipe the new recovery: {command(THIS_RUN)}"
)
#: Parts of SSH's error messages, and their meaning
_SSH = (
    ("connection refused", "SSH refused"),
    ("timed out", "SSH timed out"),
    ("timeout", "SSH timed out"),
    ("no route to host", "no route"),
    ("network is unreachable", "no route"),
    ("could not resolve", "unknown host name"),
    ("name or service not known", "unknown host name"),
    ("permission denied", "SSH login denied"),
    ("host identification has changed", "the SSH host key has changed"),
    ("host key verification failed", "unknown SSH host key"),
)
#: Other text that people copy, which must stay on one line
_COPIED = re.compile(
    rf"(?<!\S){OPTION}|ssh \S+ sudo \w+|ansible-(?:galaxy|vault)(?: \S+){{3}}|kubectl [^;]* --overwrite"
)
#: A line of the table of ``list_backups``, whose columns would be lost if it were broken
_TABLE_OF_BACKUPS = re.compile(r"(BACKUP|\d{8}-\d{8}T\d{6}Z|\([\d,]+ more\))  ")
#: A message that begins in capitals comes even before the answer.
_ALARM = re.compile(r"([A-Z]+ ){2,}[A-Z]+[:,]")
#: Lines of a plan, which the answer replaces once it was carried out
_PLANNED = re.compile(r"\d+\. |Nothing to do|With Secure Node Join")
_NO_RESPONSE = re.compile(r"No response from (.+): nothing changes there\.")
_PREFIX = re.compile(r"^(Task failed: |Action failed: |Module failed: |Failed to connect to the host via ssh: )+")


class Task(t.NamedTuple):
    """A task that shows a message. Tasks in different files may have the same name."""

    name: str
    place: str


@dataclass
class Run(Start):
    """The results of a playbook run so far."""

    #: whether a workflow in AWX goes on by itself
    goes_on: bool = False
    #: whether any task has changed something, also one that ``changes`` omits
    touched: bool = False
    #: whether the last plan was about a member of production
    is_in_production: bool = False
    #: whether ``dr_node`` is down or has no recovery
    dr_node_lacks_recovery: bool = False
    #: what the last plan wants people to know first, however the run ends
    alarm: str = ""
    #: host that does not respond -> reason
    silent: dict[str, str] = field(default_factory=dict)
    #: hosts that have responded at least once
    heard: set[str] = field(default_factory=set)
    #: host -> the last failure there
    failures: dict[str, str] = field(default_factory=dict)
    #: host -> names of the tasks that changed something
    changes: dict[str, list[str]] = field(default_factory=dict)
    #: task -> host -> lines that the task showed last
    shown: dict[Task, dict[str, list[str]]] = field(default_factory=dict)
    #: where the HTML pages of this run are
    pages: list[str] = field(default_factory=list)
    #: host -> what the last plan with a restore says about its backup
    restore_notes: dict[str, list[str]] = field(default_factory=dict)
    #: a line for each copy of a wiped database that was kept or deleted
    copies: list[str] = field(default_factory=list)

    def note_copies(self, host: str, result: t.Mapping[str, t.Any]) -> None:
        """Note which copies of databases a reset has kept and deleted."""
        for path in result.get("expired") or ():
            self.note_deleted_copy(host, path)
        if kept := result.get("kept"):
            verb = "Would keep" if self.check else "Kept"
            notes = "".join(f"; {note}" for note in kept["notes"])
            self.copies.append(f"{verb} the database of {host} until {kept['until'][:10]} in {kept['path']}{notes}")
        elif any(reason["code"] in ("NO_SPACE", "NOT_KEPT") for reason in result.get("accepted") or ()):
            self.copies.append(f"No copy of the database of {host} is kept, as you have accepted.")

    def note_deleted_copy(self, host: str, path: str) -> None:
        """Note that the copy of a database has expired."""
        verb = "Would delete" if self.check else "Deleted"
        self.copies.append(f"{verb} the expired copy of a database on {host}: {path}")

    def note_restore(self, host: str, notes: list[str]) -> None:
        """Note which backup a plan restores. This replaces what was shown of an earlier one, which may have failed."""
        outdated = self.restore_notes.get(host, [])
        self.restore_notes[host] = notes
        for of_task in self.shown.values():
            texts = of_task.get(host, [])
            kept = [text for text in texts if text not in outdated]
            if kept != texts and notes != outdated:
                of_task[host] = [*kept, *notes]

    def note_response(self, host: str) -> None:
        """Note that a host has responded."""
        self.heard.add(host)
        self.silent.pop(host, None)


def reason(text: str) -> str:
    """Return in a few words why a host could not be reached."""
    lower = text.lower()
    known = next((meaning for said, meaning in _SSH if said in lower), "")
    return known or plain(text).split("\n")[0]


def access(why: str, hosts: t.Sequence[str]) -> str:
    """Return what to do about hosts on which no command can be run for this reason."""
    if "sudo password" in why:
        return "add -K and enter the password for sudo, or set ansible_become_password in a vault"
    remedy = "start what is down, or check ansible_host, the network and SSH"
    if "denied" in why:
        remedy = "check the user (-u) and the SSH key (--private-key)"
    return f"{remedy}. To test it: ansible -i inventory -m ping {shlex.quote(','.join(hosts))}"


def plain(text: str) -> str:
    """Return a message without the prefixes that Ansible adds."""
    return _PREFIX.sub("", text.strip())


def lines(run: Run, failed: t.Collection[str]) -> list[str]:
    """Return the summary: the last answer or the causes of the failure first, then the rest.

    :param failed: hosts on which the run has failed
    """
    run = _with_open_vault(run, failed)
    alarms = [texts for texts in _messages(run, run.shown) if texts and _ALARM.match(texts[0])]
    # The task that ran last has the answer of the whole run.
    answers = _messages(run, [task for task in reversed(run.shown) if task.name.startswith(ANSWER)])
    summary = []
    # The answer of a run that has reached its goal replaces the headline and the plan.
    has_reached_goal = bool(answers) and not failed and not run.check
    left_out_tasks = (DETAILS, PLAN) if has_reached_goal else (DETAILS,)
    other_tasks = [task for task in run.shown if not task.name.startswith(left_out_tasks)]
    others = [] if failed else _messages(run, other_tasks)
    if has_reached_goal:
        alarms = list(map(_without_plan, alarms))
        others = list(map(_without_plan, others))
    else:
        summary.append(_headline(run, failed))
    if run.alarm:
        summary.append(run.alarm)
    said = list(summary)
    summary += with_remedy_commands(_new_lines(_causes(run, failed), said))
    summary += _new_lines((*alarms, *answers, *others), said)
    summary += [f"Report: {page}" for page in dict.fromkeys(run.pages)]
    summary += dict.fromkeys(run.copies)
    summary += _changes(run)
    summary += _silence(run, failed)
    summary += _what_comes_next(run, has_failed=bool(failed), has_alarm=bool(alarms))
    return _for_the_screen(run, summary)


def _with_open_vault(run: Run, failed: t.Collection[str]) -> Run:
    """Return a run that has failed at a closed vault with a cause that says so, and with the option that opens it.

    Any task can come across a secret, and Ansible's own message has no remedy.
    """
    failures = dict(run.failures)
    for host, text in run.failures.items():
        if unreadable.is_closed_vault(text) and not unreadable.asks_for_the_vault(text):
            closed = unreadable.reason("a variable that is needed", text)
            failures[host] = f"{closed.code}: {closed.message}. What to do: {closed.remedy}."
    lacks_password = any(unreadable.asks_for_the_vault(failures.get(host, "")) for host in failed)
    added = f" {unreadable.OPTION}" if lacks_password and unreadable.OPTION not in run.options else ""
    return replace(run, failures=failures, options=run.options + added)


def _messages(run: Run, tasks: t.Iterable[Task]) -> list[list[str]]:
    """Return what these tasks showed on each host, without the hosts that the summary lists as silent anyway."""
    messages = [texts for task in tasks for texts in run.shown[task].values()]
    return [[text for text in texts if not _is_about_silent_hosts(run, text)] for texts in messages]


def _is_about_silent_hosts(run: Run, text: str) -> bool:
    found = _NO_RESPONSE.fullmatch(text)
    return found is not None and set(found[1].split(", ")) <= run.silent.keys()


def _without_plan(texts: list[str]) -> list[str]:
    """Return the lines of a message that are not those of a plan."""
    return [text for text in texts if not _PLANNED.match(text)]


def _changes(run: Run) -> list[str]:
    """Return a line for each group of hosts on which the same tasks have changed something."""
    verb = "Would change" if run.check else "Changed"
    by_tasks = grouped(("; ".join(dict.fromkeys(names)), host) for host, names in run.changes.items())
    return [f"{verb} on {', '.join(hosts)}: {tasks}" for tasks, hosts in by_tasks.items()]


def _what_comes_next(run: Run, has_failed: bool, has_alarm: bool) -> list[str]:
    """Return the line with the operator's next command, if there is one."""
    if has_failed:
        return [_STARTED_OVER] if run.has_started_over else []
    has_changed = bool(run.changes) and not run.check
    if not has_changed or run.goes_on or run.playbook not in _NEXT:
        return []
    has_grown = run.playbook == "expand_cluster"
    if has_grown and run.is_in_production:
        return [f"Next: {_AFTER_GROWTH}"]
    if has_grown and (has_alarm or run.dr_node_lacks_recovery):
        return [f"Next: {_AFTER_SURPRISE}"]
    return [f"Next: {_NEXT[run.playbook]}"]


def _for_the_screen(run: Run, texts: t.Iterable[str]) -> list[str]:
    """Return the texts as wrapped lines. If they have commands, a note on the options that those omit follows."""
    commands: set[str] = set()
    wrapped = []
    for text in texts:
        wrapped += _wrapped(run, text, commands)
    if commands:
        wrapped += _wrapped(run, left_out(run), commands)
    return wrapped


def _new_lines(messages: t.Iterable[list[str]], said: list[str]) -> list[str]:
    """Return the lines of messages that are not in ``said`` yet, and add them there."""
    found = []
    for texts in messages:
        new = [text for text in texts if text.strip() and text not in said]
        said += new[:LINES]
        found += [with_commands(text) for text in new[:LINES]]
        if new[LINES:]:
            found.append(f"{len(new) - LINES} more lines are in the output above.")
    return found


def interruption(run: Run, task: str) -> list[str]:
    """Return what to say after Ctrl-C."""
    heading = [f"{run.playbook} was interrupted at: {task}"]
    if run.alarm:
        return [*heading, *_wrapped(run, run.alarm, set()), *_wrapped(run, left_out(run), set())]
    if not run.has_started_over:
        return [*heading, "Run the same command again: it continues."]
    return [*heading, *_wrapped(run, _STARTED_OVER, set()), *_wrapped(run, left_out(run), set())]


def _headline(run: Run, failed: t.Collection[str]) -> str:
    end = "failed" if failed else "succeeded"
    name = run.template or run.playbook
    if run.check:
        return f"{name} {end} in check mode, which changes nothing."
    return f"{name} {end}.{'' if run.touched else ' Nothing was changed.'}"


def _causes(run: Run, failed: t.Collection[str]) -> t.Iterator[list[str]]:
    """Yield the lines of each cause of failure, with its hosts if the hosts have different causes."""
    found = grouped((plain(run.failures[host]), host) for host in failed if host in run.failures)
    for text, hosts in found.items():
        where = f"{', '.join(hosts)}: " if len(found) > 1 and hosts != ["localhost"] else ""
        cause = "\n".join(line for line in text.split("\n") if not _is_about_silent_hosts(run, line))
        yield f"{where}{cause}".split("\n")
        if "sudo password" in text and " -K " not in text:
            yield [f"What to do: {access(text, hosts)}."]


def _silence(run: Run, failed: t.Collection[str]) -> t.Iterator[str]:
    """Yield a line with the unreachable hosts for each reason, and what to do."""
    offline = len(run.silent) > 1 and not run.heard and "SSH login denied" not in run.silent.values()
    for why, hosts in grouped((why, host) for host, why in sorted(run.silent.items())).items():
        yield f"No response from {', '.join(hosts)}: {why}"
        lost = [host for host in hosts if host in failed and host not in run.failures]
        if run.template and "SSH host key" in why:
            yield launching.how_to_trust(hosts)
        elif lost and not offline:
            yield f"What to do: {access(why, lost)}"
    if offline:
        yield "What to do: check the network of this controller first, because no host responds."


def _wrapped(run: Run, text: str, printed: set[str], indent: str = "") -> list[str]:
    """Return a text broken into lines. Each command gets a line of its own, so that it can be pasted.

    :param printed: the sorted words of each command that the summary has; none is repeated, and new ones are added
    """
    if _TABLE_OF_BACKUPS.match(text):
        return [text]
    if found := COMMAND.search(text):
        before = text[: found.start()]
        after = text[found.end() :]
        whole = adapted(run, *found.groups())
        words = " ".join(sorted(whole.split()))
        if words in printed:
            playbook = run.playbook if found[2] == THIS_RUN else found[2] or "ping"
            end = found[0][-1] if found[0][-1] in ".,;" else ""
            return _wrapped(run, f"{before}(see {playbook} above){end}{after}", printed, indent)
        printed.add(words)
        return [*_wrapped(run, before, printed, indent), f"    {whole}", *_wrapped(run, after.strip(), printed, "  ")]
    wrapper = textwrap.TextWrapper(COLUMNS, indent, "  ", break_long_words=False, break_on_hyphens=False)
    text = re.sub(r"(https://\S+|-e \S+)\.$", r"\1", text.rstrip())
    glued = _COPIED.sub(lambda copied: copied[0].replace(" ", "\0"), text)
    return [line.replace("\0", " ") for line in wrapper.wrap(glued)]
