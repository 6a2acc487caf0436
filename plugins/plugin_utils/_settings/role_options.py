# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Converts role options to their declared types, and maps them to the variables that ``carry_out`` reads.

While a role is running, its options take precedence over the corresponding variables. They never set the variables.
"""

from __future__ import annotations

import pathlib
import typing as t

import jinja2
from ansible.module_utils.common.yaml import yaml_load

from . import host_variables, setting_lookup, typed_values

_ROLES = pathlib.Path(__file__).parents[3] / "roles"
#: option without the name of its role -> variable
_SHARED = {
    "accepted_by": "dsm_accepted_by",
    "address": "dsm_address",
    "api_ca": "dsm_api_ca",
    "api_host": "dsm_api_host",
    "api_key": "dsm_api_key",
    "apply_config_argv": "dsm_apply_config_argv",
    "attested_by": "dsm_attested_by",
    "backup_now_argv": "dsm_backup_now_argv",
    "backup_wait": "carry_out_backup_wait",
    "canary": "dsm_canary_name",
    "client_host": "dsm_client_host",
    "cluster_id": "dsm_cluster_id",
    "config_path": "dsm_config_path",
    "datacenter": "dsm_datacenter",
    "fence_attested": "dsm_fence_attested",
    "forbidden_paths": "carry_out_forbidden_paths",
    "host_key_file": "carry_out_host_key_file",
    "isolate_argv": "dsm_isolate_argv",
    "isolate_become": "carry_out_isolate_become",
    "isolate_host": "dsm_isolate_host",
    "join_timeout": "carry_out_join_timeout",
    "kubeconfig": "dsm_kubeconfig",
    "max_age": "dsm_backup_max_age",
    "minimum_size": "carry_out_minimum_size",
    "name": "dsm_node_name",
    "node_api_ca": "dsm_node_api_ca",
    "prefix": "dsm_prefix",
    "production_endpoints": "carry_out_production",
    "prove_timeout": "carry_out_prove_timeout",
    "push_address": "carry_out_push_address",
    "push_port": "carry_out_push_port",
    "push_user": "carry_out_push_user",
    "reference_time": "dsm_disaster_at",
    "remove_timeout": "carry_out_remove_timeout",
    "report_directory": "dsm_report_directory",
    "report_host": "carry_out_report_host",
    "rotated_at": "dsm_master_key_rotated_at",
    "second_store": "dsm_second_store_group",
    "secrets_path": "dsm_secrets_path",
    "serial": "dsm_serial",
    "service_address": "dsm_service_address",
    "service_name": "dsm_service_name",
    "staging": "carry_out_staging",
    "start_timeout": "dsm_start_timeout",
    "store": "carry_out_store",
    "store_datacenter": "carry_out_store_datacenter",
    "store_key_file": "dsm_store_key_file",
    "store_path": "dsm_store_path",
    "store_python": "dsm_store_python",
    "tries": "dsm_tries",
    "unisolate_argv": "dsm_unisolate_argv",
    "version_argv": "dsm_version_argv",
}
#: option -> variable, where only one role has the option or gives it this meaning
_OWN = {
    "dr_restore_steps": "dsm_restore_steps",
    "open_service_address": "dsm_service_address",
    "open_service_audit_backup": "dsm_recovery_audit_backup",
    "open_service_backup": "dsm_recovery_backup",
    "open_service_backup_sources": "dsm_recovery_sources",
    "open_service_host": "dsm_open_service_host",
    "open_service_host_name": "dsm_node_name",
    "open_service_name": "dsm_service_name",
    "open_service_node_address": "dsm_address",
    "open_service_port": "carry_out_port",
    "open_service_production": "carry_out_production",
    "open_service_steps": "dsm_open_service_steps",
    "open_service_timeout": "carry_out_timeout",
}
#: Other roles that restore a backup. The ``dr_restore`` options apply to them, so a rehearsal matches a real recovery.
_RESTORING = ("open_service", "rehearsal")


def map_options_to_variables(names: t.Iterable[str], role: str) -> list[dict[str, str]]:
    """Return the ``option`` and ``variable`` for each of these names that maps to a variable. Later entries win."""
    names = list(names)
    inherited = map_options_to_variables(names, "dr_restore") if role in _RESTORING else []
    own = {name: _OWN.get(name) or _SHARED.get(name[len(role) + 1 :]) for name in names if name.startswith(f"{role}_")}
    return inherited + [{"option": name, "variable": variable} for name, variable in own.items() if variable]


def key_values_by_variable(values: t.Iterable[t.Any], given: t.Iterable[t.Mapping[str, str]]) -> dict[str, t.Any]:
    """Return the options' plain values, keyed by the corresponding variables.

    :param given: the options in the same order, as returned by :func:`map_options_to_variables`
    """
    found = {option["variable"]: value for option, value in zip(given, values)}
    return dict(host_variables.evaluate_variables(found, found))


@setting_lookup.reads_undefined
@jinja2.pass_context
def read_typed_option(context: t.Any, name: str) -> int | float | bool:
    """Convert a numeric or boolean role option to its declared type: ``'backup_ship_now' | ..._option``.

    Ansible validates role options, but does not convert them.
    """
    role = next(path for path in _ROLES.iterdir() if name.startswith(f"{path.name}_"))
    declared = yaml_load((role / "meta/argument_specs.yml").read_bytes())["argument_specs"]["main"]["options"][name]
    value = context.get(name)
    if value is None:
        value = declared.get("default", 0)
    with setting_lookup.refuse_in_template():
        return typed_values.parse_typed_value(name, declared["type"], value)
