# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the options of roles. An option is an argument for which there is no ``dsm_`` variable."""

from __future__ import annotations

import pathlib
import typing as t

import jinja2
from ansible.module_utils.common.yaml import yaml_load

from . import host_variables, setting_lookup, typed_values

_ROLES = pathlib.Path(__file__).parents[3] / "roles"
#: The options that ``carry_out`` takes from the role that calls it, without the name of that role
OPTIONS_OF_CALLERS = (
    *("store", "store_datacenter", "report_host", "production", "production_endpoints", "port"),
    *("staging", "host_key_file", "push_address", "push_port", "push_user"),
    *("forbidden_paths", "isolate_become", "minimum_size"),
    *("backup_wait", "join_timeout", "prove_timeout", "remove_timeout", "timeout"),
)
#: Other roles that restore a backup. The ``dr_restore`` options apply to them, so a rehearsal matches a real recovery.
_RESTORING = ("open_service", "rehearsal")


@setting_lookup.reads_undefined
@jinja2.pass_context
def read_caller_options(context: t.Any, role: str) -> dict[str, t.Any]:
    """Return the plain values of the options that a role passes to ``carry_out``, without the role's name."""
    owners = ("dr_restore", role) if role in _RESTORING else (role,)
    suffixes = {f"{owner}_{suffix}": suffix for owner in owners for suffix in OPTIONS_OF_CALLERS}
    given = {name: context[name] for name in suffixes if name in context}
    return {suffixes[name]: value for name, value in host_variables.evaluate_variables(given, given).items()}


@setting_lookup.reads_undefined
@jinja2.pass_context
def read_typed_option(context: t.Any, name: str) -> int | float | bool:
    """Convert a numeric or boolean role option to its declared type: ``'dr_node_rejoin' | ..._option``.

    Ansible validates role options, but does not convert them.
    """
    role = next(path for path in _ROLES.iterdir() if name.startswith(f"{path.name}_"))
    declared = yaml_load((role / "meta/argument_specs.yml").read_bytes())["argument_specs"]["main"]["options"][name]
    value = context.get(name)
    if value is None:
        value = declared.get("default", 0)
    with setting_lookup.refuse_in_template():
        return typed_values.parse_typed_value(name, declared["type"], value)
