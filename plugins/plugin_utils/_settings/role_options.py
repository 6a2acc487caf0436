# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the options of roles. An option is an argument for which there is no ``dsm_`` variable."""

from __future__ import annotations

import pathlib
import typing as t

import jinja2
from ansible.module_utils.common.yaml import yaml_load

from . import setting_lookup, typed_values, value_origins

_ROLES = pathlib.Path(__file__).parents[3] / "roles"
#: The options that make a decision for one run. Like the ``dsm_`` decisions, they have no effect in the inventory.
DECISIONS = (
    "backup_config_apply",
    "backup_replicate_new_cluster",
    "backup_ship_golden_for",
    "backup_verify_ids",
    "backup_verify_report_only",
    "dr_node_rejoin",
    "dr_restore_drill",
    "dr_restore_inventory_outdated",
    "join_node_accept",
)


def read_option_specs(role: str, entry_point: str = "main") -> dict[str, t.Any]:
    """Return the options that a role declares."""
    specs = yaml_load((_ROLES / role / "meta/argument_specs.yml").read_bytes())["argument_specs"]
    return dict(specs[entry_point].get("options", {}))


def read_option_spec(name: str) -> dict[str, t.Any]:
    """Return the declaration of one option, whose name begins with its role's name."""
    role = next(path.name for path in _ROLES.iterdir() if name.startswith(f"{path.name}_"))
    return dict(read_option_specs(role)[name])


def read_option(
    variables: t.Mapping[str, t.Any], name: str, evaluate: setting_lookup.Evaluate, default: object = None
) -> t.Any:
    """Return a role option. A decision in the inventory counts as unset.

    Numbers and booleans are converted to their declared type, because Ansible only validates them.

    :param default: replaces the declared default, if that depends on the run
    """
    declared = read_option_spec(name)
    is_ignored = name in DECISIONS and value_origins.task_has_inventory_value(
        variables["hostvars"], variables["inventory_hostname"], name
    )
    value = None if is_ignored else evaluate(variables.get(name))
    if value is None:
        value = declared.get("default", 0) if default is None else default
    if declared["type"] not in typed_values.TYPES:
        return value
    return typed_values.parse_typed_value(name, declared["type"], value)


@setting_lookup.reads_undefined
@jinja2.pass_context
def read_typed_option(context: t.Any, name: str, default: object = None) -> t.Any:
    """Return :func:`read_option` for a template: ``'dr_node_rejoin' | kmsops.fortanix_dsm._option``."""
    with setting_lookup.refuse_in_template():
        return read_option(context, name, lambda value: value, default)
