# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists the function that builds the values of each file in ``roles/carry_out/tasks/steps/``. No side effects."""

from __future__ import annotations

import typing as t

from . import backup_tasks, host_tasks, isolation_tasks, log_tasks, member_tasks, recovery_tasks, service_tasks
from .context import StepContext, TaskValues

STEP_TASKS: dict[str, t.Callable[[StepContext], TaskValues]] = {
    "accept": service_tasks.build_accept,
    "announce": service_tasks.build_announce,
    "await_pods": member_tasks.build_await_pods,
    "await_start": host_tasks.build_await_start,
    "back_up": backup_tasks.build_back_up,
    "catch_up": log_tasks.build_catch_up,
    "check_keys": recovery_tasks.build_check_keys,
    "check_service": service_tasks.build_check_service,
    "copy_config": host_tasks.build_copy_config,
    "create": recovery_tasks.build_create,
    "delete_join_token": member_tasks.build_delete_join_token,
    "derive_config": host_tasks.build_derive_config,
    "enable_backups": backup_tasks.build_enable_backups,
    "inspect": host_tasks.build_inspect,
    "isolate": isolation_tasks.build_isolate,
    "join": member_tasks.build_join,
    "join_as_guest": member_tasks.build_join,
    "keep_member": member_tasks.build_keep_member,
    "lift_isolation": isolation_tasks.build_lift_isolation,
    "lower_copies": member_tasks.build_replication,
    "note_clients": service_tasks.build_note_clients,
    "raise_copies": member_tasks.build_replication,
    "record_departure": log_tasks.build_record_departure,
    "record_join": member_tasks.build_record_join,
    "record_members": log_tasks.build_record_members,
    "record_move": log_tasks.build_record_move,
    "redirect": service_tasks.build_redirect,
    "remove": member_tasks.build_remove,
    "repair": member_tasks.build_repair,
    "reset": host_tasks.build_reset,
    "restore": recovery_tasks.build_restore,
    "ship": backup_tasks.build_ship,
    "take_last_backup": backup_tasks.build_take_last_backup,
    "verify": backup_tasks.build_verify,
}
