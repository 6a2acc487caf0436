# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This action is PRIVATE to the collection. It can change at any time.

"""Writes a site's scheduled jobs to the controller account's crontab."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ..module_utils._base.errors import Refused, list_error_reasons
from ..module_utils._base.reasons import parse_accepted_codes
from ..plugin_utils._common.reason_wording import build_refusal_result
from ..plugin_utils._output.summarizer import read_invocation
from ..plugin_utils._schedule import job_command
from ..plugin_utils._schedule.scheduler import Scheduler
from ..plugin_utils._schedule.site_jobs import read_site_jobs
from ..plugin_utils._settings.setting_lookup import Settings


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True

    def run(self, tmp: t.Any = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        known = task_vars or {}
        settings = Settings(known, self._templar.template)
        accept = parse_accepted_codes(settings.value_of_play("dsm_accept"))
        run = read_invocation("schedule_jobs", self._task.get_play())
        command = job_command.build_job_command(run, [str(source) for source in known["ansible_inventory_sources"]])
        scheduler = None
        try:
            scheduler = Scheduler(read_site_jobs(settings, known["inventory_hostname"], run), command)
            result.update(scheduler.schedule(self._task.check_mode, accept))
        except Refused as error:
            refusal = build_refusal_result([reason.as_dict() for reason in list_error_reasons(error)], accept)
            return {**result, "failed": True, "changed": bool(scheduler and scheduler.has_written), **refusal}
        if omitted := job_command.list_omitted_settings(run, command):
            result["cautions"].append(
                f"Jobs run without {', '.join(omitted)}. If they need any of these settings, add them to the "
                "inventory or ansible.cfg."
            )
        if not self._task.diff:
            del result["diff"]
        return result
