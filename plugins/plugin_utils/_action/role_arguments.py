# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Repeats Ansible's validation of a role's arguments.

Ansible validates them in a task of its own, outside the role's blocks. That task obeys the caller's ``ignore_errors``.
"""

from __future__ import annotations

import typing as t

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._base.problems import Problem, Problems
from .._settings import host_variables, role_options
from .._settings.setting_lookup import Evaluate

Variables = t.Mapping[str, t.Any]


class PassedArguments(t.NamedTuple):
    """How the caller has passed arguments to a role."""

    #: The values beside ``role:``, as opposed to those under ``vars``
    parameters: Variables
    #: False if the caller has set ``rolespec_validate: false``
    are_validated: bool


def read_passed_arguments(task: t.Any) -> PassedArguments | None:
    """Return the arguments of a task's role, or None if Ansible does not keep them where the tested releases do."""
    try:
        return PassedArguments(task._role._role_params, task._role._should_validate)
    except AttributeError:
        return None


def check_role_arguments(
    role: str, entry_point: str, passed: PassedArguments, task_vars: Variables, evaluate: Evaluate
) -> list[Problem]:
    """Return a reason if the validation has failed. The reason quotes no value, because any of them may be a secret."""
    if not passed.are_validated:
        return []
    options = role_options.read_option_specs(role, entry_point)
    given = {name: task_vars[name] for name in options if name in task_vars}
    try:
        arguments = evaluate({**given, **passed.parameters})
        errors = ArgumentSpecValidator(options).validate(arguments, validate_role_argument_spec=True).error_messages
    except host_variables.FAILURES:
        errors = ["a value cannot be read"]
    if not errors:
        return []
    why = f"the arguments of the {role} role are invalid. The error above, which the playbook ignored, has the details"
    remedy = f"correct the arguments; see ansible-doc -t role kmsops.fortanix_dsm.{role}"
    return Problems.of("BAD_ARGUMENT", why, remedy)


def check_option_values(role: str, task_vars: Variables, evaluate: Evaluate) -> list[Problem]:
    """Return a reason for each invalid option, for an entry point that Ansible does not validate.

    An unreadable value is reported by the task that needs it.
    """
    reasons = Problems()
    for name, option in role_options.read_option_specs(role).items():
        try:
            given = {name: evaluate(task_vars[name])} if name in task_vars else {}
            checked = ArgumentSpecValidator({name: option}).validate(given, validate_role_argument_spec=True)
        except host_variables.FAILURES:
            continue
        if checked.error_messages:
            remedy = f"correct it; see ansible-doc -t role kmsops.fortanix_dsm.{role}"
            reasons.add("BAD_ARGUMENT", f"{name} is not a valid {option['type']} for the {role} role", remedy)
    return reasons
