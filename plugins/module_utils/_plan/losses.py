# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says which backup is restored, why newer ones are not, and how much data is lost. Pure."""

from __future__ import annotations

import typing as t

from .._base.playbooks import ATTESTED, YOUR_NAME, command
from .backups import PassedOver, newer_delivery, opens_golden_only, passed_over
from .requests import utc
from .site import Backup, Node, Site
from .steps import Goal, Wish


def record(site: Site, node: Node, chosen: int, wish: Wish) -> dict[str, t.Any]:
    """Return what the event log keeps about a restore."""
    newer, taken = _known(site, node, chosen, wish)
    skipped = [{"id": one.backup.name, "code": one.code, "why": one.why} for one in newer]
    return {"passed_over": skipped, "lost": _between(newer, taken) if newer and taken else ""}


def told(site: Site, node: Node, chosen: int, wish: Wish) -> t.Iterator[str]:
    """Say what a restore loses. Backups with the same reason share a line."""
    newer, taken = _known(site, node, chosen, wish)
    if not taken:
        return
    yield f"Restores backup {taken.name or taken.number}{f', taken {taken.taken}' if taken.taken else ''}."
    for code in dict.fromkeys(one.code for one in newer):
        same = [one for one in newer if one.code == code]
        ids = f"{same[0].backup.name}" + (f" and {len(same) - 1} more" if len(same) > 1 else "")
        yield f"Newer backups are skipped ({code}): {ids}, because {same[0].why}."
    if newer:
        yield f"What was written after {taken.name} is lost: {_between(newer, taken)}."
    yield from left_aside(site, taken, wish)


def unknown(site: Site, host: str) -> list[str]:
    """Say that a recovery has data that cannot be compared with the backups, for example of another store."""
    here = site.on(host) if host in site.nodes else None
    if not here or not here.recovers or not site.backups or here.restored in {one.content for one in site.backups}:
        return []
    told = (
        f"This store does not know the backup that {host} has, so it may have a newer one. To restore that instead, "
        f"add -e dsm_start_over=true {ATTESTED}."
    )
    return [told]


def waits(delivery: Backup, backup: Backup) -> str:
    """Say how much newer a delivery is than a backup."""
    later = time_between(backup.delivered, delivery.delivered)
    return f"a backup waits at the delivery host that is {later} newer than {backup.name}"


def left_aside(site: Site, chosen: Backup, wish: Wish) -> t.Iterator[str]:
    """Name later backups that a restore does not count: one that was not shipped, and one of another cluster."""
    if delivery := newer_delivery(chosen, wish, site):
        yield f"Not shipped yet: {waits(delivery, chosen)}."
    later = [one for one in site.backups if one.number > chosen.number and wish.allows(one) and not one.last]
    if others := [one for one in later if one.cluster not in (chosen.cluster, site.production().cluster)]:
        yield (
            f"Backup {others[-1].name} arrived later, and counts as one of a former production. If both clusters "
            "delivered to one directory, that may be wrong: dsm_backup_id restores a backup by its ID."
        )


def unshipped(goal: Goal, site: Site, restores: int) -> str:
    """Say how a recovery gets a newer backup that waits at the delivery host. Redirecting clients refuses for it.

    While production works, another delivery is always on its way.

    :param restores: the number of the backup that the plan restores, 0 if none
    """
    here, production = site.on(goal.host), site.clusters.get(site.production().cluster)
    backup = site.numbered(restores) or (site.backup(here.restored) if here and here.recovers else None)
    delivery = newer_delivery(backup, goal.wish, site) if backup else None
    if not backup or not delivery or (production and production.works) or (here and here.chosen):
        return ""
    again = command("fail_over", dsm_confirm=goal.host, dsm_start_over="true", dsm_attested_by=YOUR_NAME)
    return (
        f"NEWER DATA EXISTS: {waits(delivery, backup)}. To restore that instead, copy it to the store: "
        f"{command('ship_backups')}. Then: {again}"
    )


def present(goal: Goal, site: Site) -> list[str]:
    """Say which backup a recovery has that was on the host before this run."""
    here = site.on(goal.host) if goal.host in site.nodes else None
    backup = site.backup(here.restored) if here and here.recovers else None
    if not here or not backup or goal.over or goal.wish.tried:
        return []
    taken, chosen = f", taken {backup.taken}" if backup.taken else "", ", which a person chose" if here.chosen else ""
    return [f"{goal.host} has backup {backup.name}{taken}{chosen}."]


def unproved(goal: Goal, site: Site) -> list[str]:
    """Say that a run goes on with a recovery although the check of its keys has failed."""
    here = site.on(goal.host) if goal.host in site.nodes else None
    if not here or not here.recovers or here.proved or not goal.did("prove", "restore"):
        return []
    return [f"The keys on {goal.host} are not proved: the check of the canary has failed."]


def advice(site: Site, host: str) -> list[str]:
    """Say how often a node that only opens golden backups has to be prepared again."""
    node = site.nodes.get(host)
    tried = opens_golden_only(site, node) if node else None
    if not node or not tried:
        return []
    told = (
        f"{node.name} can only open golden backups, which were taken while it was a member: the master key in "
        f"{tried.name} could not be opened. Run prepare_dr_node every {site.days} days, because a recovery loses all "
        "data written since the last run"
    )
    return [told]


def _known(site: Site, node: Node, chosen: int, wish: Wish) -> tuple[list[PassedOver], Backup | None]:
    taken = next((one for one in site.backups if one.number == chosen), None)
    return list(passed_over(site, node, chosen, wish)), taken


def _between(newer: t.Sequence[PassedOver], taken: Backup) -> str:
    """Return the time between a backup and the newest one."""
    return time_between(taken.taken, next((one.backup.taken for one in newer if one.backup.taken), ""))


def time_between(earlier: str, later: str) -> str:
    """Return the time between two moments in UTC, in hours and minutes."""
    first, second = utc(earlier), utc(later)
    if not first or not second:
        return "an unknown time"
    if second < first:
        return "an unknown time, because a clock was wrong"
    minutes = int((second - first).total_seconds()) // 60
    return f"{minutes // 60} h {minutes % 60} min"
