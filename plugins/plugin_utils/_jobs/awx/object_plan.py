# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the objects in AWX with the kit."""

from __future__ import annotations

from ..._action.job_action import JobResult
from ..._action.job_task import JobTask
from ..._plan.observe.host_reports import Result
from ..._settings import host_variables
from ..._setup import awx, awx_notifications
from .awx_api import list_objects
from .setup_input import KitOptions, add_redirect_kinds, read_inventory, read_kit, read_settings


def plan_awx_setup(task: JobTask, options: KitOptions) -> JobResult:
    """Return the objects that AWX should have. Templates such as ``{{ api_key }}`` are for AWX, not for Ansible."""
    kit = read_kit(task, options)
    settings = read_settings(task, kit)
    site, _is_readable = add_redirect_kinds(task, read_inventory(task))
    planned = awx.plan_awx_objects(kit, settings, site, _read_existing_objects(task, settings["prefix"]))
    for_tasks = {"organization": settings["organization"], "hosts": site.hosts}
    return JobResult(host_variables.protect_from_templating({**planned, **for_tasks}))


def _read_existing_objects(task: JobTask, prefix: str) -> Result:
    """Return the objects by endpoint, and the notifications that are attached to them."""
    found = {"organizations": list_objects(task, "organizations")}
    for endpoint in awx.ENDPOINTS:
        if endpoint not in found:
            found[endpoint] = list_objects(task, endpoint, name__startswith=prefix)
    notified = [
        {"path": path, "ids": [notification["id"] for notification in list_objects(task, path)]}
        for path in awx_notifications.list_notification_paths(found)
    ]
    return {**found, "notified": notified}
