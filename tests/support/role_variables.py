# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the variables that each role reads, for ``ansible-doc``."""

from __future__ import annotations

import re
import textwrap
from pathlib import Path

import yaml

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings.removed_option_table import REMOVED_OPTIONS

ROLES = Path(__file__).resolve().parents[2] / "roles"
CARRY_OUT = ROLES / "carry_out"
JOBS = ROLES.parent / "plugins/plugin_utils/_jobs"
#: The roles whose own jobs read settings, and the files of these jobs
_READ_IN_JOBS = {
    "backup_parts": ("upkeep/escrow_inspection.py",),
    "backup_replicate": ("upkeep/replication.py",),
    "backup_ship": ("shipping/shipment_*.py", "shipping/delivery_listing.py", "shipping/transfer_plan.py"),
    "backup_store": ("store/*.py",),
    "backup_verify": ("shipping/verification_plan.py",),
    "cluster_status": ("status/node_status.py", "observation/node_probes.py"),
    "discover": ("discovery/host_discovery.py", "discovery/host_keys.py", "discovery/site_commands.py"),
    "expand_cluster": ("status/expansion_check.py",),
    "label_datacenters": ("upkeep/label_plan.py",),
    "quorum_watch": ("upkeep/watcher_plan.py",),
    "readiness": ("readiness/readiness_*.py", "observation/store_state.py"),
    "recovery_kit": ("upkeep/kit_plan.py",),
    "peer_query": ("observation/member_search.py",),
}
_FIRST_LINE = "      # `make pages` writes the rest of the description from the table of settings.\n"


def list_variables(role: Path) -> list[variables.Variable]:
    """Return the public variables in the files of a role and of its steps, in the order of the reference."""
    files = [path for part in ("defaults", "tasks", "templates", "vars") for path in (role / part).rglob("*.*")]
    text = "".join(path.read_text("utf-8") for path in files)
    # The planner reads these in Python.
    names = set(REMOVED_OPTIONS.get(role.name, {}).values())
    if "carry_out_entry: " in text:
        for step, file in re.findall(r"(?m)^#   (\S+)  .*  (\S+\.yml)", text):
            text += _read_with_includes(CARRY_OUT / "tasks" / file)
            names.update(STEP_KINDS[step].needs if step in STEP_KINDS else ())
        text += _read_definitions(text)
    names.update(re.findall(r"'(dsm_\w+)' \| kmsops\.fortanix_dsm\._se", text))
    names.update(_list_settings_of_jobs(role.name))
    if "tasks_from: python.yml" in text:
        names.update(("dsm_store_venv", "dsm_store_wheelhouse"))
    if "'deliveries' | kmsops.fortanix_dsm._site" in text:
        names.add("dsm_backup_sources_group")
    return [one for subject in variables.SUBJECTS.values() for one in subject if one.name in names]


def read_jobs(role: str) -> str:
    """Return the code of a role's own jobs."""
    return "".join(path.read_text("utf-8") for pattern in _READ_IN_JOBS.get(role, ()) for path in JOBS.glob(pattern))


def _list_settings_of_jobs(role: str) -> list[str]:
    code = read_jobs(role).replace("task.api_ca", '"dsm_api_ca"').replace("task.accepted", '"dsm_accept"')
    return re.findall(r"""["'](dsm_\w+)["']""", code)


def _read_with_includes(path: Path, seen: tuple[Path, ...] = ()) -> str:
    text = path.read_text("utf-8")
    for how, name in re.findall(r"(import|include)_tasks:\s+(?:file: )?([\w./]+\.yml)", text):
        file = ((path.parent if how == "import" else CARRY_OUT / "tasks") / name).resolve()
        if file not in seen:
            text += _read_with_includes(file, (*seen, path))
    return text


def _read_definitions(text: str) -> str:
    """Return the definitions of the variables of ``carry_out`` that a text uses, directly or through each other."""
    (settings,) = yaml.safe_load((CARRY_OUT / "tasks/settings.yml").read_bytes())
    unused = {**yaml.safe_load((CARRY_OUT / "vars/main.yml").read_bytes()), **settings["ansible.builtin.set_fact"]}
    found = ""
    while used := unused.keys() & set(re.findall(r"\w+", text + found)):
        found += "".join(yaml.safe_dump(unused.pop(name), default_style='"', width=9999) for name in used)
    return found


def add_variables(role: Path, specification: str) -> str:
    """Return the text of a role's argument specification, with its variables at the end of the description."""
    specification = re.sub(re.escape(_FIRST_LINE) + r"(?: {6}.*\n)+", "", specification)
    read = list_variables(role)
    is_private = "short_description: (Private)" in specification
    if is_private or not read:
        return specification
    lines = ["The role reads the following variables. Set them in the inventory, on the play or on the role."]
    for variable in read:
        sentence = re.sub(r"\[([^]]+)\]\([^)]+\)", r"\1", variable.meaning).partition(". ")[0].rstrip(".")
        where = " It has no effect in the inventory." if variable.is_command_only else ""
        lines.append(re.sub(r"`([^`]+)`", r"C(\1)", f"`{variable.name}`: {sentence}.{where}"))
    written = textwrap.indent(yaml.safe_dump(lines, width=140), " " * 6)
    end = specification.index("\n    version_added:") + 1
    return specification[:end] + _FIRST_LINE + written + specification[end:]
