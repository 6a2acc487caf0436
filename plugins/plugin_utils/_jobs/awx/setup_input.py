# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads the kit, the settings and the inventory for ``awx_setup``, which may run without the vault password."""

from __future__ import annotations

from dataclasses import dataclass

from ..._action.job_task import JobTask
from ..._inventory.target_hosts import TargetHosts
from ..._plan.observe.host_reports import Result
from ..._settings import host_variables
from ..._setup import awx_inventory, awx_notifications, host_key_files
from ..._setup.awx import InventoryValues

#: The settings that are read as a whole, without their prefix
_SETTINGS = (
    "dsm_awx_organization",
    "dsm_awx_prefix",
    "dsm_awx_project_url",
    "dsm_awx_project_path",
    "dsm_awx_inventory_path",
    "dsm_awx_image",
    "dsm_awx_variables",
    "dsm_awx_schedules",
    "dsm_awx_time_zone",
    "dsm_awx_notification",
    "dsm_awx_approval_timeout",
)
_CREDENTIALS = "('dsm_awx_credentials' | kmsops.fortanix_dsm._setting)"


@dataclass(frozen=True)
class KitOptions:
    kit: str = ""


def read_kit(task: JobTask, options: KitOptions) -> Result:
    return dict(task.definition.get_loader().load_from_file(options.kit))


def read_settings(task: JobTask, kit: Result) -> Result:
    """Return the AWX settings. One that contains an undefined variable is an error, rather than being unset."""
    settings = {name.removeprefix("dsm_awx_"): task.derived_setting(name) for name in _SETTINGS}
    return {**settings, "credentials": _outline_credentials(task, kit)}


def _outline_credentials(task: JobTask, kit: Result) -> object:
    """Return ``dsm_awx_credentials`` without its secrets, which need not be readable if AWX already has them."""
    if not task.evaluate_lazily(f"{_CREDENTIALS} is mapping"):
        return task.derived_setting("dsm_awx_credentials")
    known = kit["credentials"]
    return {
        key: _outline_credential(task, key, known[key]) if key in known else {}
        for key in task.evaluate_lazily(f"{_CREDENTIALS} | list")
    }


def _outline_credential(task: JobTask, key: str, of_kit: Result) -> Result:
    given = f"{_CREDENTIALS}['{key}']"
    switches = of_kit.get("switches", {})
    return {
        field: task.evaluate_lazily(f"{given}['{field}']") if field in switches else awx_notifications.HIDDEN
        for field in task.evaluate_lazily(f"({given} or []) | list")
    }


def read_inventory(task: JobTask) -> InventoryValues:
    """Return the inventory's values, except for the methods that redirect clients."""
    site = TargetHosts(task.variables, task.settings)
    hosts = task.groups["all"]
    # Read from the variables of a host, because localhost may have no inventory_dir.
    directory = str(task.hostvars[site.store].get("inventory_dir") or "") if site.store else ""
    return InventoryValues(
        dr_nodes=[site.named_dr_node] if site.named_dr_node else site.dr_nodes,
        rehearsal_hosts=site.listed_rehearsal_hosts,
        store=site.store,
        store_groups=[task.setting("dsm_store_group"), task.setting("dsm_second_store_group")],
        inventory=directory,
        api_ca=task.setting("dsm_api_ca", site.store) if site.store else "",
        **host_key_files.read_inventory_host_keys(task.hostvars, hosts, directory),
        **awx_inventory.read_timer_settings(task.hostvars, hosts, site.second_stores),
    )


def add_redirect_kinds(task: JobTask, site: InventoryValues) -> tuple[InventoryValues, bool]:
    """Add the methods that redirect clients as far as they can be read, and return whether all could be."""
    try:
        site = site._replace(redirect_kinds=task.evaluate_lazily("'redirect_kinds' | kmsops.fortanix_dsm._site"))
        at_home = task.evaluate_lazily("'home_redirect_kinds' | kmsops.fortanix_dsm._site")
    # Before ansible-core 2.19, a filter's own exception is passed on, such as for a step that is not a dictionary.
    except (AttributeError, *host_variables.FAILURES):
        return site, False
    return site._replace(home_redirect_kinds=at_home), True
