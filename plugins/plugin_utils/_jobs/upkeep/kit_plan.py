# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Collects what a recovery kit is built from, and finds the kits that it replaces."""

from __future__ import annotations

import os
from dataclasses import dataclass

from ....module_utils._base.output.playbook_commands import build_command
from ....module_utils._base.problems import Problem, Way
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, QueryFailed, as_list, omit_unset
from ..._plan.observe.host_reports import Result
from ..._setup import team_host_keys

#: The role's option that lists the hosts for each purpose
_PURPOSES = {
    "production": "recovery_kit_production",
    "dr_node": "recovery_kit_dr_nodes",
    "spare_node": "recovery_kit_spare_nodes",
    "delivery_host": "recovery_kit_sources",
    "store": "recovery_kit_stores",
}


@dataclass(frozen=True)
class ExpiryOptions:
    directory: str = ""
    new_kit: str = ""


def plan_kit(task: JobTask) -> JobResult:
    """The task's target is the store. The request lacks the site's variables and the passwords, which are secrets."""
    store_path = task.setting("dsm_store_path")
    cluster = omit_unset(cluster_id=str(task.setting("dsm_cluster_id")))
    log = task.require("ledger", {"store": store_path, **cluster, "events": False})
    if not log["known"]:
        way = Way(
            "prepare a DR node, which ships the first backup", build_command("prepare_dr_node", dsm_confirm="HOST")
        )
        why = f"the store {store_path} has no backups for a kit to restore"
        return JobResult(refusals=[Problem("STORE_EMPTY", why, way)])
    store_directory = f"{store_path}/{log['cluster_id']}/recovery-kits"
    own_directory = task.setting("dsm_recovery_kit_directory")
    places = [f"{task.target}:{store_directory}"]
    if own_directory:
        places.append(f"{task.setting('dsm_control_host')}:{own_directory}")
    used_as = {purpose: task.read_variable(option) for purpose, option in _PURPOSES.items()}
    hosts = dict.fromkeys(host for given in used_as.values() for host in as_list(given))
    return JobResult(
        {
            "store_directory": store_directory,
            "own_directory": own_directory,
            "used_as": used_as,
            "hosts": [host for host in hosts if host in task.groups["all"]],
            "request": {"check": task.is_preview, "places": places, **_describe_contents(task)},
        }
    )


def _describe_contents(task: JobTask) -> Result:
    role = task.variables["role_path"]
    of_store = f"{role}/../backup_store/files"
    # An AWX job receives the location of the file that discover writes.
    of_job = task.read_variable(team_host_keys.PATH_VARIABLE)
    of_inventories = [os.path.join(source, "group_vars/known_hosts") for source in task.inventory_sources]
    return {
        "sources": task.inventory_sources,
        "known_hosts": of_inventories if of_job is None else [os.path.realpath(of_job)],
        "collection": f"{role}/../..",
        "playbooks": task.variables["playbook_dir"],
        "requirements": [f"{role}/files/pip.txt", f"{of_store}/timers.txt", f"{of_store}/requirements.txt"],
        "bucket_requirements": f"{of_store}/buckets.txt",
        # A kit includes only the packages from these lists that its built-in task files import.
        "package_requirements": [f"{role}/files/dnspython.txt", f"{of_store}/buckets.txt"],
        "password_file": task.find_controller_file(task.setting("dsm_recovery_kit_password_file")),
        "holders": as_list(task.setting("dsm_recovery_kit_holders")),
        "pythons": as_list(task.setting("dsm_recovery_kit_pythons")),
        "machines": as_list(task.setting("dsm_recovery_kit_machines")),
        "wheelhouse": task.find_controller_file(task.setting("dsm_recovery_kit_wheelhouse")),
    }


def find_expired_kits(task: JobTask, options: ExpiryOptions) -> JobResult:
    """Return the files to delete. The new kit is always kept, even if older kits have later timestamps."""
    arguments = {"paths": options.directory, "patterns": "recovery-kit-*.tar.gz"}
    found = task.execute_module("ansible.legacy.find", arguments, task.is_preview)
    if found.get("failed"):
        raise QueryFailed(found)
    newest_first = [file["path"] for file in sorted(found["files"], key=lambda file: file["mtime"], reverse=True)]
    expired = [path for path in newest_first[task.option("recovery_kit_keep") :] if options.new_kit not in path]
    # In this order, an interrupted run leaves no checksum without an archive.
    return JobResult({"paths": [path + suffix for path in expired for suffix in (".sha256", "")]})
