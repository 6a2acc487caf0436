# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines which cluster made a backup, using the event log to see who delivers to its directory. No side effects."""

from __future__ import annotations

import fnmatch
import itertools
import posixpath
import typing as t

from ..._base.output.playbook_commands import build_command, build_rerun
from ..._base.parsers.json_documents import parse_utc_time
from ..._base.problems import UNCHECKED, Problem, Way
from ..._cluster.event_log import EventLog, list_node_aliases
from ..._cluster.quorum import is_majority
from ..._store.ledger.delivery_trail import read_time_written

Record = t.Mapping[str, t.Any]
#: The cluster kinds to which the inventory can assign a source
PRODUCTION, RECOVERY, FORMER = "production", "recovery", "former"
REMEDY = (
    "Give each cluster its own directory (dsm_recovery_backup, dsm_recovery_sources). If the other cluster no longer "
    "delivers there, override SHARED_DIRECTORY."
)


class SourceNaming(t.NamedTuple):
    """The cluster kinds that the inventory assigns to this source (``here``) and to any source (``anywhere``).

    Both are empty if the run was not given this information.
    """

    here: frozenset[str] = frozenset()
    anywhere: frozenset[str] = frozenset()


_UNNAMED = SourceNaming()


class SourceOwnership:
    """Determines which clusters deliver to a source, during a run for the cluster ``mine``.

    ``at`` is the source's host and path. ``shipped`` holds the shipment records, oldest first.
    """

    def __init__(
        self,
        log: EventLog,
        shipped: t.Sequence[Record],
        mine: str,
        at: tuple[str, str],
        accept: t.Container[str],
        naming: SourceNaming = _UNNAMED,
    ) -> None:
        self._log = log
        self._mine = mine
        self._naming = naming
        recorded = [record for record in shipped if is_from_source(record.get("source"), *at)]
        from_here = _put_latecomers_first(recorded, mine)
        #: the cluster of each backup that came from here, oldest first
        self._users = [str(record.get("fingerprint")) for record in from_here]
        self.is_used = mine in self._users
        latest_first = dict.fromkeys(reversed([*self._users, *self._list_expected_users()]))
        #: the other generations that have delivered here, the latest one last
        self._others = [user for user in reversed(latest_first) if user != mine and log.generation(user)]
        own_kinds = {PRODUCTION, RECOVERY} if mine in list_recoveries(log) else {PRODUCTION}
        is_named_for_others = bool(naming.here) and naming.here.isdisjoint(own_kinds)
        is_taken_over = "SHARED_DIRECTORY" in accept and (self.is_used or not is_named_for_others)
        #: another cluster that has delivered here, and may still do so
        self.rival = "" if is_taken_over else self._last_running()

        own = [record for record in shipped if record.get("fingerprint") == mine]
        earlier_elsewhere = list(itertools.takewhile(lambda record: not is_from_source(record.get("source"), *at), own))
        marks = [*earlier_elsewhere, *self._takeovers(from_here)]
        #: when this cluster took over the location: the time of its backup that followed another cluster's, or else of
        #: its last backup elsewhere
        self._since = read_time_written(marks[-1]) if marks else 0
        delivers_elsewhere = bool(earlier_elsewhere) or self._is_sent_elsewhere()
        #: whether only the rival cluster uses this location
        self.is_foreign = bool(self.rival) and delivers_elsewhere and not self.is_used
        #: whether the location is reserved for a first recovery. Another production's restored cluster may deliver
        #: there.
        self.is_spare = naming.here == {RECOVERY} and not self._users and not list_recoveries(log)

        was_used_last = is_from_source(own[-1].get("source"), *at) if own else RECOVERY in naming.here
        is_current = (PRODUCTION in naming.here or was_used_last) and not self.is_foreign and not self.is_spare
        #: whether a run fails if it cannot read this location
        self.is_required = is_current or not naming.here

    def _list_expected_users(self) -> list[str]:
        """Return the cluster that the inventory expects to deliver here, if none of its backups has arrived yet."""
        if self._naming.here == {RECOVERY} and not self.is_used:
            return list_recoveries(self._log)[-1:]
        if self._naming.here == {FORMER} and not self._users:
            return [cluster for cluster, _nodes in self._log.list_other_clusters() if self._log.is_retired(cluster)][
                -1:
            ]
        return []

    def _is_sent_elsewhere(self) -> bool:
        """Return whether the inventory assigns this cluster a different delivery location."""
        recoveries_go_elsewhere = RECOVERY in self._naming.anywhere - self._naming.here
        return self._naming.here == {FORMER} or (recoveries_go_elsewhere and bool(self._log.restored(self._mine)))

    def find_owner(self, written: float, created: t.Mapping[str, str]) -> str:
        """Return the owner of an unrequested backup: the latest candidate cluster that existed when it was written.

        ``created`` maps each restored cluster to its restore time.
        """
        candidates = self._others if self.describe_other_owner(written, created.get(self._mine, "")) else [self._mine]
        if RECOVERY in self._naming.here:
            candidates = [*list_recoveries(self._log), *candidates]
        existed = [
            cluster for cluster in candidates if cluster not in created or parse_utc_time(created[cluster]) <= written
        ]
        if existed:
            return existed[-1]
        return self._users[0] if self._users else candidates[0]

    def _last_running(self) -> str:
        """Return the most recent other cluster that may still deliver here, or an empty string."""
        running = [cluster for cluster in self._others if not self._has_ended(cluster)]
        return running[-1] if running else ""

    def _takeovers(self, from_here: t.Sequence[Record]) -> list[Record]:
        """Return this cluster's backups that directly followed another cluster's backup at this location."""
        successions = zip(from_here[1:], self._users, self._users[1:])
        return [record for record, previous, user in successions if user == self._mine and previous != self._mine]

    def _has_ended(self, cluster: str) -> bool:
        """Return whether a cluster can no longer deliver here.

        This applies to a cancelled recovery if this cluster now uses its location. It also applies to a former
        production cluster once most of its nodes have joined the current cluster.
        """
        if self._log.is_called_off(cluster):
            return self.is_used
        present = {name for node in self._log.members() for name in list_node_aliases(node)}
        moved = [bool(list_node_aliases(node) & present) for node in self._log.generation(cluster).get("members") or ()]
        return self._log.is_retired(cluster) and is_majority(sum(moved), len(moved))

    def describe_other_owner(self, written: float, created: str) -> str:
        """Return the reason why an unrequested backup belongs to another cluster, or an empty string.

        ``created`` is the time at which this cluster was restored.
        """
        if self.is_foreign:
            return f"only cluster {self.rival[:16]} delivers there"
        if self._others and written < max(parse_utc_time(created) if created else 0, self._since):
            return f"it was written before this cluster took over that location from cluster {self._others[-1][:16]}"
        if self._log.is_retired(self._mine) and self._log.production in self._others:
            return "production also delivers there, and this run is for the cluster that production replaced"
        return ""

    def called_off(self, written: float, times: t.Mapping[str, str]) -> str:
        """Return a cancelled recovery that delivered here and was still active at the time ``written``.

        ``times`` maps each cancelled recovery to its cancellation time.
        """
        return next(
            (cluster for cluster in self._others if cluster in times and written <= parse_utc_time(times[cluster])), ""
        )

    def check_shared_directory(self, name: str) -> list[Problem]:
        """Return a reason if the rival cluster is known to be running.

        This is the case if it is an unfinished recovery or has delivered here more recently than this cluster.
        """
        returned = self.is_used and self._users[-1] == self.rival
        if not self.rival or (self._log.is_accepted(self.rival) and not returned):
            return []
        what = (
            f"{name} may be a backup of either cluster {self._mine[:16]} or cluster {self.rival[:16]}: both "
            "deliver there."
        )
        return [Problem("SHARED_DIRECTORY", what, REMEDY, risk=UNCHECKED)]


def list_recoveries(log: EventLog) -> list[str]:
    """Return the clusters that were created to replace production, oldest first."""
    return [record["fingerprint"] for record in log.generations if record.get("generation") != 1]


def _put_latecomers_first(records: t.Sequence[Record], mine: str) -> list[Record]:
    """Reorder a location's records so that another cluster's late-arriving backups come first.

    A backup written before this cluster's previous backup does not prove that the other cluster is running again.
    """
    late: list[Record] = []
    others: list[Record] = []
    own_time = 0
    for record in records:
        written = read_time_written(record)
        if record.get("fingerprint") == mine:
            own_time = written
        is_late = written < own_time and record.get("snapshot_source") != "observed"
        (late if is_late else others).append(record)
    return [*late, *others]


def build_foreign_sources_reason(foreign_places: t.Sequence[str]) -> Problem:
    """Return the refusal for a cluster whose sources all belong to another one."""
    take_over = build_rerun(dsm_accept="SHARED_DIRECTORY")
    return Problem(
        "FORMER_PRODUCTION_DELIVERS",
        f"only another cluster has delivered to {', '.join(foreign_places)}; this cluster delivers elsewhere",
        [
            "set dsm_recovery_sources to this cluster's delivery location",
            Way("then ship from a controller, which also updates the store's timers", build_command("ship_backups")),
            Way("only if this cluster has taken over that location, use it", take_over, is_override=True),
        ],
    )


def is_from_source(source: Record | None, host: str, pattern: str) -> bool:
    """Return whether a backup's ``source`` matches this host and pattern.

    A per-node backup is recorded under the name of the directory that contains its parts.
    """
    path = str((source or {}).get("path"))
    patterns = (
        candidate
        for candidate in (pattern.rstrip("/"), posixpath.dirname(pattern))
        if candidate.count("/") == path.count("/")
    )
    return (source or {}).get("host") == host and any(
        path == candidate or fnmatch.fnmatchcase(path, candidate) for candidate in patterns
    )
