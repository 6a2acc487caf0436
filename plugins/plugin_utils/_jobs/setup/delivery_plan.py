# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Collects the options with which ``check_setup`` delivers a test file, as a restored cluster would."""

from __future__ import annotations

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, omit_unset
from ..._inventory.checks.setup_findings import HostFindings
from ..._settings import run_state
from ..._setup import recovery_account
from .setup_variables import SetupVariables


def plan_delivery_trial(task: JobTask) -> JobResult:
    """Return the options of ``delivery_trial``, except the login, which the task looks up on the ``sender``."""
    # A restored cluster uses its DR node's variables.
    sender = next(iter(task.site.dr_nodes), task.host)
    of_sender = SetupVariables(task, sender).given
    # The variable's default must not be used, because a failed login could lock production's account.
    has_destination = bool(of_sender.get("dsm_recovery_backup"))
    is_first_store = task.host == task.site.store
    if not has_destination or not is_first_store or task.variables["ansible_check_mode"]:
        return JobResult({"is_possible": False})
    known = SetupVariables(task, task.host)
    standby = [*task.site.dr_nodes, *task.site.spare_nodes]
    return JobResult(
        {
            "is_possible": True,
            "sender": sender,
            "store": known.setting("dsm_store_path"),
            "sources": of_sender.get("dsm_recovery_sources") or [],
            "clients": recovery_account.list_addresses(task.hostvars, standby),
            "ssh_versions": {host: run_state.read_record(HostFindings, host).openssh for host in standby},
            "key_file": known.setting("dsm_store_key_file"),
            "known_hosts": known.setting("dsm_store_known_hosts"),
            **omit_unset(cluster_id=known.given.get("dsm_cluster_id")),
        }
    )
