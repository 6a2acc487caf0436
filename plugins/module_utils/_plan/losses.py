# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Says which backup is restored, why newer ones are not, and how much data is lost. Pure."""

from __future__ import annotations

import datetime
import typing as t

from .._base.playbooks import ATTESTED
from .backups import PassedOver, opens_golden_only, passed_over
from .site import Backup, Node, Site


def record(site: Site, node: Node, chosen: int, before: int) -> dict[str, t.Any]:
    """Return what the event log keeps about a restore."""
    newer, taken = _known(site, node, chosen, before)
    skipped = [{"id": one.backup.name, "code": one.code, "why": one.why} for one in newer]
    return {"passed_over": skipped, "lost": _between(newer, taken) if newer and taken else ""}


def told(site: Site, node: Node, chosen: int, before: int) -> t.Iterator[str]:
    """Say what a restore loses. Backups with the same reason share a line."""
    newer, taken = _known(site, node, chosen, before)
    if not taken:
        return
    yield f"Restores backup {taken.name or taken.number}{f', taken {taken.taken}' if taken.taken else ''}."
    for code in dict.fromkeys(one.code for one in newer):
        same = [one for one in newer if one.code == code]
        ids = f"{same[0].backup.name}" + (f" and {len(same) - 1} more" if len(same) > 1 else "")
        yield f"Newer backups are skipped ({code}): {ids}, because {same[0].why}."
    if newer:
        yield f"What was written after {taken.name} is lost: {_between(newer, taken)}."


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


def _known(site: Site, node: Node, chosen: int, before: int) -> tuple[list[PassedOver], Backup | None]:
    taken = next((one for one in site.backups if one.number == chosen), None)
    return list(passed_over(site, node, chosen, before)), taken


def _between(newer: t.Sequence[PassedOver], taken: Backup) -> str:
    """Return the time between a backup and the newest one."""
    latest = next((one.backup.taken for one in newer if one.backup.taken), "")
    if not latest or not taken.taken:
        return "an unknown time"
    later, earlier = (datetime.datetime.fromisoformat(one.replace("Z", "+00:00")) for one in (latest, taken.taken))
    minutes = max(0, int((later - earlier).total_seconds())) // 60
    return f"{minutes // 60} h {minutes % 60} min"
