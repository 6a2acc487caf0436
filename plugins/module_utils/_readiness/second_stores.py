# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Judges whether the second stores hold a backup that meets the RPO target. No side effects."""

from __future__ import annotations

import typing as t

from .._base.output.formatting import format_seconds
from .._base.output.playbook_commands import format_command
from .._plan.facts.backup_choice import list_backups_newest_first
from .._plan.site import Site
from .readiness_types import AT_RISK, OBSERVED, UNKNOWN, ReadinessFact, ReadinessInput


class SecondStore(t.NamedTuple):
    """What a second store holds of one cluster."""

    name: str
    #: when its newest good backup was taken, in seconds; None if it has none or could not be read
    newest: float | None
    #: why it could not be read
    failure: str

    def meets_target(self, known: ReadinessInput) -> bool:
        """Return whether a recovery from this store would meet the RPO target."""
        return self.newest is not None and known.now - self.newest <= known.allowed_loss


def find_newest_time(site: Site, excluded: t.Container[str] = ()) -> float | None:
    """Return when a store's newest good backup was taken, in seconds, or None if it has none.

    :param excluded: the IDs of backups that have been found damaged since they were last verified
    """
    for backup in list_backups_newest_first(site):
        is_good = not backup.is_damaged and not backup.suspect and backup.name not in excluded
        if is_good and backup.taken:
            return backup.taken.earliest
    return None


def list_second_stores(known: ReadinessInput) -> list[SecondStore]:
    """Return the second stores that this run queried."""
    queried = known.surroundings.get("second_stores") or {}
    return [
        SecondStore(name, of_clusters.get(known.cluster_id), str(queried["failures"][name]))
        for name, of_clusters in queried.get("newest", {}).items()
    ]


def build_second_store_facts(known: ReadinessInput, newest: float | None) -> t.Iterator[ReadinessFact]:
    """Yield a risk for each second store that misses the RPO target.

    :param newest: when the first store's newest good backup was taken
    """
    replicate = format_command("replicate_backups")
    for store in list_second_stores(known):
        # If the first store has nothing newer, replication cannot help, and the first store's finding gives the cause.
        is_behind = newest is not None and (store.newest is None or store.newest < newest)
        if store.meets_target(known) or not is_behind:
            continue
        if store.failure:
            message = f"the second store on {store.name} cannot be read: {store.failure}"
        elif store.newest is None:
            message = f"the second store on {store.name} has no good backup of this cluster"
        else:
            age, target = format_seconds(known.now - store.newest), format_seconds(known.allowed_loss)
            message = f"the second store on {store.name} is behind: its newest backup is {age} old (target: {target})"
        yield ReadinessFact("BEHIND", store.name, AT_RISK, UNKNOWN if store.failure else OBSERVED, message, replicate)
