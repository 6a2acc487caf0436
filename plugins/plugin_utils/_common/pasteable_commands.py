# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Adds the options that a command needs in this run's environment. No side effects.

An ``-e`` variable that describes the site is added to every command. A variable that applies only to this run is added
only to reruns. Values that may be secret are never added.
"""

from __future__ import annotations

import datetime
import re
import shlex
import typing as t
from dataclasses import dataclass, field

from ...module_utils._base import names
from ...module_utils._base.output.playbook_commands import (
    HOST,
    TEMPLATE,
    THIS_RUN,
    YOUR_NAME,
    AnsibleCommand,
    drop_unsafe_variables,
    format_extra_var,
    format_value,
    is_name_placeholder,
)
from ...module_utils._base.reasons import parse_accepted_codes, split_token_date
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.variables import RepeatRule
from . import awx_launch

#: A template, a line break, or the password in a URL
_NOT_PLAIN = re.compile(rf"{TEMPLATE.pattern}|[\x00-\x1f]|://\S*@")
#: Playbooks that refuse a limit without localhost
ON_CONTROLLER = ("awx_setup", "read_only_probe", "report_failover", "simulate_quorum")
#: Lists that grow when an option adds to them
_GROWING: dict[str, t.Callable[[t.Any], t.Iterable[str]]] = {
    "dsm_accept": parse_accepted_codes,
    "dsm_also_dead": names.parse_name_list,
}


@dataclass
class RunInvocation:
    """How a run was started."""

    playbook: str
    check: bool = False
    #: the file of a playbook that does not belong to the collection, as the shell needs it
    own_file: str = ""
    #: name of the job template in AWX
    template: str = ""
    #: from a recovery kit or with these inventories
    kit: bool = False
    inventory: str = "inventory"
    #: options that other runs need to reach the hosts, and those that only concern this run, such as ``--limit``
    options: str = ""
    own_options: str = ""
    #: the ``--limit`` that other commands need, because the inventory has several clusters
    cluster_limit: str = ""
    #: the files of ``-e @file``, and the variables whose values come from them
    files: list[str] = field(default_factory=list)
    from_files: dict[str, t.Any] = field(default_factory=dict)
    #: the variables whose values come from other ``-e`` options
    extra_vars: dict[str, t.Any] = field(default_factory=dict)
    dr_node: str = HOST
    #: the names that this site has for groups, by their usual names
    group_names: dict[str, str] = field(default_factory=dict)
    #: whether this run has created a cluster
    created: bool = False
    #: whether it has ended with a failure
    has_failed: bool = False
    #: what it has accepted, and the next command does not need
    unneeded: t.Sequence[str] = ()

    @property
    def awx_job(self) -> awx_launch.AwxJob:
        """The AWX job for this run."""
        shown = _select_showable_variables(self)
        if self.has_started_over:
            shown = {name: value for name, value in shown.items() if name not in awx_launch.WIPE_ANSWERS}
        return awx_launch.AwxJob(self.template, self.playbook, self.extra_vars, shown, self.has_failed)

    @property
    def has_started_over(self) -> bool:
        """Whether ``dsm_start_over`` has taken effect. A rerun must omit it, or it would wipe the new cluster."""
        asked = format_value({**self.from_files, **self.extra_vars}.get("dsm_start_over"))
        return self.created and asked.lower() not in ("", "0", "false", "no", "off")

    def note_variables(self, given: t.Mapping[str, t.Any], file: str = "") -> None:
        """Record an ``-e`` option. As in Ansible, it overrides earlier options."""
        given = {name: _restore_typed_time(value) for name, value in given.items()}
        if file:
            self.files.append(file)
            self.from_files.update(given)
            self.extra_vars = {name: value for name, value in self.extra_vars.items() if name not in given}
        else:
            self.extra_vars.update(given)


def _restore_typed_time(value: t.Any) -> t.Any:
    """Convert a time back to a string. YAML parses times as objects, even if they are quoted in AWX's file."""
    return value.isoformat().replace("+00:00", "Z") if isinstance(value, datetime.date) else value


def _find_repeat_rule(name: str) -> RepeatRule:
    """Return a variable's repeat rule. An unknown variable may be secret, so it is hidden."""
    known = variables.BY_NAME.get(name)
    return known.repeated if known else RepeatRule.HIDDEN


def is_decision_variable(name: str) -> bool:
    """Return whether a variable holds a decision for a single run rather than a site setting."""
    return _find_repeat_rule(name) is RepeatRule.DECISION


def may_be_shown(name: str, value: t.Any) -> bool:
    """Return whether a variable is known not to be secret and has a plain value."""
    # Operators who have lost the vault password set its variables to empty values.
    is_a_variable = name in variables.BY_NAME or name.startswith("vault_")
    if is_a_variable and value in (None, ""):
        return True
    if _find_repeat_rule(name) is RepeatRule.HIDDEN:
        return False
    if isinstance(value, dict):
        return variables.BY_NAME[name].type == "dict" and all(map(_is_plain, [*value, *value.values()]))
    return all(map(_is_plain, value if isinstance(value, list) else [value]))


def _is_plain(value: t.Any) -> bool:
    return isinstance(value, (int, float)) or (isinstance(value, str) and not _NOT_PLAIN.search(value))


def describe_omitted_options(start: RunInvocation) -> str:
    """Return a reminder about omitted options, if any. None is needed in AWX, where templates supply the secrets."""
    hidden = [name for name, value in start.extra_vars.items() if not may_be_shown(name, value)]
    if not hidden or start.template:
        return ""
    # Ansible splits a value at its blanks, so an unknown name may be a piece of a secret.
    named = [name for name in hidden if name in variables.BY_NAME or name.startswith("ansible_")]
    if not named:
        return "Add your other -e options again. The commands omit them because they may be secret."
    listed = ", ".join(named + ["others"] * (named != hidden))
    return f"Add these -e options again. The commands omit them because they may be secret: {listed}."


def format_pasteable_command(start: RunInvocation, command: AnsibleCommand) -> str:
    """Format a command for this run's environment: a shell, a recovery kit or AWX."""
    inventory = start.inventory if command.inventory == "inventory" else shlex.quote(command.inventory)
    files = "".join(f" -e {shlex.quote('@' + file)}" for file in start.files)
    if command.ad_hoc:
        return f"ansible -i {inventory} {command.ad_hoc}{files}{start.options}"
    playbook = command.playbook
    named = drop_unsafe_variables(command.variables)
    for name in ("dsm_confirm", "dsm_rehearsal_host"):
        if named.get(name) == HOST:
            named[name] = start.dr_node
    again = playbook == THIS_RUN
    values = _build_rerun_variables(start, named) if again else _build_next_run_variables(start, playbook, named)
    check = " --check" if command.check or (again and start.check) else ""
    if start.template and awx_launch.has_job_template(playbook):
        answered = _drop_unanswered_questions(start, values)
        return awx_launch.describe_awx_launch(start.awx_job, playbook, answered, bool(check))
    begin = _format_playbook_call(start, inventory, playbook)
    # The files come first, so that the options after them win.
    options = "".join(f" {format_extra_var(name, value)}" for name, value in values.items())
    selecting = start.own_options if again else format_cluster_limit(start.cluster_limit, playbook)
    return f"{begin}{files}{options}{check}{selecting}{start.options}"


def format_cluster_limit(cluster_limit: str, playbook: str) -> str:
    """Return the ``--limit`` option that selects the cluster, with a leading space, or an empty string."""
    if not cluster_limit:
        return ""
    lacks_controller = playbook in ON_CONTROLLER and "localhost" not in cluster_limit.split(",")
    return f" --limit {shlex.quote(f'{cluster_limit},localhost' if lacks_controller else cluster_limit)}"


def _format_playbook_call(start: RunInvocation, inventory: str, playbook: str) -> str:
    """Return the command that starts a playbook from a shell or a recovery kit, without its options."""
    if playbook == THIS_RUN and start.own_file:
        return f"ansible-playbook -i {inventory} {start.own_file}"
    name = start.playbook if playbook == THIS_RUN else playbook
    if start.kit:
        return f"./recover.sh {name}"
    return f"ansible-playbook -i {inventory} kmsops.fortanix_dsm.{name}"


def merge_variables(values: t.Mapping[str, t.Any], more: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Merge two sets of variables. Overrides and lost nodes accumulate; other values are replaced."""
    found = {**values, **more}
    for name, read in _GROWING.items():
        if found.get(name):
            found[name] = ",".join(dict.fromkeys([*read(values.get(name)), *read(more.get(name))]))
    return found


def _select_showable_variables(start: RunInvocation) -> dict[str, t.Any]:
    spent = awx_launch.WIPE_ANSWERS if start.extra_vars.get(awx_launch.AFTER_RESTORE) else ()
    return {name: value for name, value in start.extra_vars.items() if may_be_shown(name, value) and name not in spent}


def _build_rerun_variables(start: RunInvocation, added: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return this run's variables, merged with ``added``."""
    values = _select_showable_variables(start)
    for name, value in start.from_files.items():
        if name in _GROWING and name in added and may_be_shown(name, value):
            values.setdefault(name, value)
    if start.has_started_over:
        for name in awx_launch.WIPE_ANSWERS:
            values.pop(name, None)
            if name in start.from_files:
                values[name] = ""
    is_named = {name: not is_name_placeholder(str(value or YOUR_NAME)) for name, value in values.items()}
    return merge_variables(
        values, {name: value for name, value in added.items() if value != YOUR_NAME or not is_named.get(name)}
    )


def _build_next_run_variables(start: RunInvocation, playbook: str, named: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return the variables for a follow-up command: its own variables, then this run's site settings."""
    # The overrides that a run requests depend on its adjustments, such as the age for pruning.
    confirms_this_run = playbook == start.playbook and "dsm_accept" in named
    for_this_run = [RepeatRule.DECISION] if confirms_this_run else [RepeatRule.DECISION, RepeatRule.ADJUSTMENT]
    carried = {
        name: value
        for name, value in _select_showable_variables(start).items()
        if _find_repeat_rule(name) not in for_this_run
    }
    # An empty value cancels a decision that came from a file.
    carried.update({name: "" for name, value in start.from_files.items() if is_decision_variable(name) and value})
    backup = {**start.from_files, **start.extra_vars}.get("dsm_backup_id")
    if playbook == "fail_over" and backup:
        # The chosen backup is carried over.
        carried["dsm_backup_id"] = re.sub(r"(?<=\d) (?=\d)", "T", str(backup)).replace(" ", "")
    run_id = _select_showable_variables(start).get("dsm_run_id")
    if "dsm_back_out" in named and playbook == start.playbook and run_id:
        # A back-out belongs to the same change as its preparation.
        carried["dsm_run_id"] = run_id
    if playbook == start.playbook:
        # Overrides are carried over too, for example from one stage of a move to the next.
        carried.update(_select_lasting_answers(start))
    host = named.get("dsm_confirm") or named.get("dsm_rehearsal_host")
    if host and carried.get("dsm_dr_host", host) != host:
        del carried["dsm_dr_host"]
    return {**named, **{name: value for name, value in carried.items() if name not in named}}


def _select_lasting_answers(start: RunInvocation) -> dict[str, t.Any]:
    """Return the lost nodes and the overrides that the next run of this playbook will need."""
    answers = {name: value for name, value in _select_showable_variables(start).items() if name in _GROWING}
    accepted = parse_accepted_codes(answers.get("dsm_accept"))
    answers["dsm_accept"] = ",".join(token for token in accepted if split_token_date(token)[0] not in start.unneeded)
    return {name: value for name, value in answers.items() if value}


def _drop_unanswered_questions(start: RunInvocation, values: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Remove empty survey answers from the variables. A secret that was deliberately cleared is kept."""
    empty = [name for name, value in values.items() if value == "" and start.extra_vars.get(name) == ""]
    unanswered = [name for name in empty if _find_repeat_rule(name) is not RepeatRule.HIDDEN]
    return {name: value for name, value in values.items() if name not in unanswered}
