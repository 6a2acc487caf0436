# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules for the choices in a command, which must hold before any step is planned. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_rerun
from ....module_utils._base.parsers.entered_times import TIME_FORM
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._base.problems import Way
from ..facts.backup_requests import asks_for_older_backup, check_backup_request
from ..facts.goal_facts import is_said_to_be_restored
from ..facts.inventory_choices import APPROVER, BACKUP
from ..facts.site_facts import serves_clients
from ..plan_types import Goal, Refusal
from ..site import Site

#: How many seconds an operator's clock may be ahead of the controller's
CLOCK_TOLERANCE = 300


def check_choices(goal: Goal, site: Site) -> list[Refusal]:
    """Return the refusals of all rules in this file."""
    rules = (
        command_chooses_the_backup,
        command_names_the_approver,
        restore_point_is_in_the_past,
        kept_cluster_has_the_chosen_backup,
    )
    return [refusal for rule in rules for refusal in rule(goal, site)]


def command_chooses_the_backup(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """If the inventory names a backup, the command must choose one.

    The inventory's choice has no effect, but the newest backup may hold the data that its author wanted to avoid.
    """
    ignored = goal.ignored_backup
    if ignored is None:
        return
    cluster = site.cluster_on(goal.host)
    clients_have_their_data = cluster is not None and serves_clients(cluster, site) and not goal.start_over
    if clients_have_their_data:
        return

    newest = Way("find out why that line was added. If the newest data is intact", build_rerun(dsm_backup_id="latest"))
    is_valid_request = asks_for_older_backup(ignored) and not check_backup_request(ignored)
    if is_valid_request:
        why = f"the inventory sets {BACKUP} to {ignored}, but only the command can choose a backup"
        older = Way("to restore that backup and lose all later writes", build_rerun(dsm_backup_id=ignored))
        remedy = [newest, older]
    else:
        why = f"the inventory sets {BACKUP}, but only the command can choose a backup"
        remedy = [newest]
    yield Refusal("CHOICE_IN_INVENTORY", BACKUP, why, remedy)


def command_names_the_approver(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """If only the inventory names an approver, clients are not admitted.

    The operator expects an approval, and without one the cluster would serve clients but make no backups.
    """
    if goal.kind != "open" or not goal.approver_is_ignored:
        return
    cluster = site.cluster_on(goal.host)
    is_approved = cluster is not None and bool(cluster.generation) and site.is_production(cluster)
    if is_approved and not goal.start_over:
        return
    why = (
        f"the inventory sets {APPROVER}, but only the command can approve a cluster. "
        "A cluster that is not approved makes no backups"
    )
    remedy = Way("to approve the cluster in your name", build_rerun(dsm_accepted_by=YOUR_NAME))
    yield Refusal("CHOICE_IN_INVENTORY", APPROVER, why, remedy)


def restore_point_is_in_the_past(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """A ``before:`` time must not be in the future, where it would exclude no backup. It may be in local time."""
    time = goal.choice.before_time
    if not goal.traits.restores or not time or site.now is None:
        return
    if parse_utc_time(time) > site.now + CLOCK_TOLERANCE:
        why = (
            f"before:{time} is in the future, so it would not exclude deleted or corrupted data. "
            f"The controller's time is {format_utc_time(site.now)}"
        )
        remedy = Way(
            "specify the last good time in UTC, not in local time", build_rerun(dsm_backup_id=f"before:{TIME_FORM}")
        )
        yield Refusal("BACKUP_TIME_INVALID", BACKUP, why, remedy)


def kept_cluster_has_the_chosen_backup(goal: Goal, site: Site) -> t.Iterator[Refusal]:
    """A command that keeps a manually finished restore must not choose another backup."""
    cluster = site.cluster_on(goal.host)
    if not goal.traits.is_failover or goal.start_over or not cluster:
        return
    origin = site.find_origin_backup(cluster)
    is_another_backup = origin in site.backups and not goal.choice.allows(origin)
    if is_said_to_be_restored(goal, cluster) and is_another_backup:
        why = f"HALF_DONE keeps the cluster on {goal.host}, but {BACKUP} excludes its backup, {origin.name}"
        remedy = Way(f"omit {BACKUP} to keep the cluster, or omit the override and start over with dsm_start_over")
        yield Refusal("BACKUP_ID_INVALID", goal.host, why, remedy)
