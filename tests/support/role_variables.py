# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the variables that each role reads, for ``ansible-doc``."""

from __future__ import annotations

import ast
import re
import textwrap
from pathlib import Path

import yaml
from step_files import list_included_files

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.tasks.registry import STEP_TASKS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS

ROLES = Path(__file__).resolve().parents[2] / "roles"
CARRY_OUT = ROLES / "carry_out"
JOBS = ROLES.parent / "plugins/plugin_utils/_jobs"
STEP_BUILDERS = JOBS.parent / "_plan/execution/tasks"
#: The roles whose own jobs read settings, and the files of these jobs
_READ_IN_JOBS = {
    "backup_parts": ("upkeep/escrow_inspection.py",),
    "backup_replicate": ("upkeep/replication.py",),
    "backup_ship": ("shipping/shipment_*.py", "shipping/delivery_listing.py", "shipping/transfer_plan.py"),
    "backup_store": ("store/*.py",),
    "backup_verify": ("shipping/verification_plan.py",),
    "carry_out": ("steps/role_settings.py",),
    "cluster_status": ("status/node_status.py", "observation/node_probes.py"),
    "discover": ("discovery/host_discovery.py", "discovery/host_keys.py", "discovery/site_commands.py"),
    "expand_cluster": ("status/expansion_check.py",),
    "join_node": ("steps/join_plan.py",),
    "label_datacenters": ("upkeep/label_plan.py",),
    "quorum_watch": ("upkeep/watcher_plan.py",),
    "readiness": ("readiness/readiness_*.py", "observation/store_state.py"),
    "recovery_kit": ("upkeep/kit_plan.py",),
    "rehearsal": ("steps/rehearsal.py",),
    "peer_query": ("observation/member_search.py",),
}
_SOURCES = ("dsm_backup_sources_group", "dsm_recovery_sources", "dsm_former_sources")
_OF_A_RECORD = ("dsm_scenario", "dsm_target_data_loss", "dsm_target_recovery_time")
_NODE = ("dsm_kubeconfig", "dsm_node_name")
_NODE_API = ("dsm_kubeconfig", "dsm_node_api_ca", "dsm_service_name")
#: The settings that a role uses through the planner, the action plugin or a value that is derived from them
_ALSO_READ = {
    "abort_recovery": (
        *(*_NODE, "dsm_accept", "dsm_api_ca", "dsm_api_host", "dsm_api_key"),
        *("dsm_canary_name", "dsm_service_address", "dsm_service_name"),
    ),
    "backup_parts": ("dsm_kubeconfig",),
    "backup_ship": ("dsm_kubeconfig",),
    "dr_node": (
        *(*_SOURCES, *_NODE, *_NODE_API, "dsm_accept", "dsm_attested_by"),
        *("dsm_config_path", "dsm_datacenter", "dsm_master_key_rotated_at"),
    ),
    "dr_restore": (
        *(*_SOURCES, *_OF_A_RECORD, *_NODE, *_NODE_API, "dsm_attested_by", "dsm_cluster_id"),
        *("dsm_master_key_rotated_at", "dsm_second_store_group", "dsm_service_address", "dsm_tries"),
    ),
    "expand_cluster": (
        *(*_NODE, "dsm_backup_sources_group", "dsm_cluster_id"),
        *("dsm_datacenter", "dsm_service_address", "dsm_service_name"),
    ),
    "join_node": _NODE_API,
    "label_datacenters": _NODE_API,
    "node_state": (
        *(*_NODE, *_NODE_API, "dsm_address", "dsm_api_host", "dsm_backup_max_age"),
        *("dsm_cluster_id", "dsm_store_path", "dsm_version_argv"),
    ),
    "open_service": (
        *(*_NODE, *_NODE_API, "dsm_accept", "dsm_backup_now_argv"),
        *("dsm_cluster_id", "dsm_fence_attested", "dsm_service_address"),
    ),
    "readiness": ("dsm_kubeconfig",),
    "recover_nodes": ("dsm_kubeconfig",),
    "rehearsal": (
        *(*_SOURCES, *_OF_A_RECORD, *_NODE, *_NODE_API),
        *("dsm_confirm", "dsm_open_service_steps", "dsm_service_address", "dsm_spare_nodes_group"),
    ),
    "replace_node": (*_NODE, "dsm_accept", "dsm_datacenter", "dsm_version_argv"),
    "source_clean": ("dsm_run_id",),
}
_RESTORES = ("dsm_address", "dsm_api_key", "dsm_restore_steps", "dsm_isolation")
#: The variables without which a role refuses its usual work. They are not options with ``required``, because Ansible
#: would then reject a call that does not need one or takes it from another host, and would hide the role's advice.
REQUIRED = {
    "abort_recovery": ("dsm_confirm", "dsm_attested_by", "dsm_address"),
    "backup_config": ("dsm_backup", "dsm_apply_config_argv"),
    "backup_parts": ("dsm_escrow_recipients",),
    "dr_node": ("dsm_confirm", "dsm_address", "dsm_backup_now_argv"),
    "dr_restore": ("dsm_confirm", *_RESTORES),
    "expand_cluster": ("dsm_address", "dsm_isolation"),
    "join_node": ("dsm_confirm",),
    "label_datacenters": ("dsm_datacenter",),
    "open_service": (
        *("dsm_confirm", "dsm_accepted_by", "dsm_address", "dsm_api_key", "dsm_open_service_steps"),
        *("dsm_recovery_backup", "dsm_recovery_sources", "dsm_apply_config_argv"),
    ),
    "rehearsal": ("dsm_rehearsal_host", "dsm_rehearsal_allowed", *_RESTORES),
    "replace_node": ("dsm_broken_node", "dsm_address"),
}
#: When a required variable is needed, by its name or by its role and name
_CONDITIONS = {
    "dsm_escrow_recipients": "unless `dsm_secrets_bundle` is set",
    "dsm_isolation": "unless `dsm_isolate_argv` is set",
    "dsm_recovery_backup": "unless `dsm_backup` is suitable",
    "dsm_rehearsal_host": "unless `dsm_confirm` is set",
    "expand_cluster dsm_isolation": "while the cluster is isolated, unless `dsm_isolate_argv` is set",
    "join_node dsm_confirm": "unless `join_node_member` is set",
    "label_datacenters dsm_datacenter": "unless `label_datacenters_labels` is set",
}
_FIRST_LINE = "      # `make pages` writes the rest of the description from the table of settings.\n"


def list_variables(role: Path) -> list[variables.Variable]:
    """Return the public variables in the files of a role and of its steps.

    The required ones come first, and the others follow in the order of the reference.
    """
    files = [path for part in ("defaults", "tasks", "templates", "vars") for path in (role / part).rglob("*.*")]
    text = "".join(path.read_text("utf-8") for path in files)
    names = set(_ALSO_READ.get(role.name, ()))
    if "carry_out_entry: " in text:
        for step, file in re.findall(r"(?m)^#   (\S+)  .*  (\S+\.yml)", text):
            text += "".join(path.read_text("utf-8") for path in list_included_files(CARRY_OUT / "tasks" / file))
            names.update(_list_settings_of_step(step))
            names.update(STEP_KINDS[step].needs if step in STEP_KINDS else ())
        names.update(_list_role_settings(text))
    names.update(re.findall(r"'(dsm_\w+)' \| kmsops\.fortanix_dsm\._se", text))
    names.update(_list_settings_of_jobs(role.name))
    if "tasks_from: python.yml" in text:
        names.update(("dsm_store_venv", "dsm_store_wheelhouse"))
    if "'deliveries' | kmsops.fortanix_dsm._site" in text:
        names.add("dsm_backup_sources_group")
    required = REQUIRED.get(role.name, ())
    others = [one for subject in variables.SUBJECTS.values() for one in subject if one.name in names - set(required)]
    return [*(variables.BY_NAME[name] for name in required), *others]


def read_jobs(role: str) -> str:
    """Return the code of a role's own jobs."""
    return "".join(path.read_text("utf-8") for pattern in _READ_IN_JOBS.get(role, ()) for path in JOBS.glob(pattern))


def _list_settings_of_jobs(role: str) -> list[str]:
    return re.findall(r"""["'](dsm_\w+)["']""", _name_settings(read_jobs(role)))


def _name_settings(code: str) -> str:
    return code.replace("task.api_ca", '"dsm_api_ca"').replace("task.accepted", '"dsm_accept"')


def _list_settings_of_step(step: str) -> list[str]:
    """Return the settings in a step's builder, and in the functions that it calls directly or through each other."""
    files = (*STEP_BUILDERS.glob("*.py"), JOBS / "steps/setting_source.py")
    nodes = [node for path in files for node in ast.walk(ast.parse(path.read_text("utf-8")))]
    unused = {node.name: ast.unparse(node) for node in nodes if isinstance(node, ast.FunctionDef)}
    code = STEP_TASKS[step].__name__ if step in STEP_TASKS else ""
    while called := unused.keys() & set(re.findall(r"\w+", code)):
        code += "".join(f"\n{unused.pop(name)}" for name in called)
    return re.findall(r"(?:read\w*|setting)\('(dsm_\w+)'", code)


def _list_role_settings(text: str) -> list[str]:
    """Return the settings behind the fields of ``__carry_out_settings`` that task files use."""
    used = set(re.findall(r"__carry_out_settings\.(\w+)", text))
    assignments = re.findall(r'(\w+) ?=.*"(dsm_\w+)"', _name_settings(read_jobs("carry_out")))
    return [name for field, name in assignments if field in used]


def _describe_variable(role: str, variable: variables.Variable) -> str:
    name = variable.name
    condition = _CONDITIONS.get(f"{role} {name}") or _CONDITIONS.get(name, "")
    mark = f" ({f'required {condition}'.strip()})" if name in REQUIRED.get(role, ()) else ""
    sentence = re.sub(r"\[([^]]+)\]\([^)]+\)", r"\1", variable.meaning).partition(". ")[0].rstrip(".")
    where = " It has no effect in the inventory." if variable.is_command_only else ""
    return re.sub(r"`([^`]+)`", r"C(\1)", f"`{name}`{mark}: {sentence}.{where}")


def add_variables(role: Path, specification: str) -> str:
    """Return the text of a role's argument specification, with its variables at the end of the description."""
    specification = re.sub(re.escape(_FIRST_LINE) + r"(?: {6}.*\n)+", "", specification)
    read = list_variables(role)
    is_private = "short_description: (Private)" in specification
    if is_private or not read:
        return specification
    order = ", beginning with the required ones" if role.name in REQUIRED else ""
    lines = [f"The role reads the following variables{order}. Set them in the inventory, on the play or on the role."]
    lines += [_describe_variable(role.name, variable) for variable in read]
    written = textwrap.indent(yaml.safe_dump(lines, width=140), " " * 6)
    end = specification.index("\n    version_added:") + 1
    return specification[:end] + _FIRST_LINE + written + specification[end:]
