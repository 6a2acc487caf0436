# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Whose backup is it? A backup belongs to the cluster that delivers to its place, as the event log shows it. Pure."""

from __future__ import annotations

import fnmatch
import itertools
import posixpath
import typing as t

from .._base.documents import utc_seconds
from .._base.reasons import Reason
from .._cluster.event_log import EventLog, names_of

Record = t.Mapping[str, t.Any]
REMEDY = (
    "Give each cluster a directory of its own (dsm_recovery_backup, dsm_recovery_sources). If the other cluster no "
    "longer delivers there, accept SHARED_DIRECTORY."
)


class Place:
    """A source (``at``: host and path) in a run for the cluster ``mine``. ``shipped``: records, oldest first."""

    def __init__(
        self, log: EventLog, shipped: t.Sequence[Record], mine: str, at: tuple[str, str], accept: t.Container[str]
    ) -> None:
        self._log, self._mine = log, mine
        here = [one for one in shipped if is_from(one.get("source"), *at)]
        self._users = [str(one.get("fingerprint")) for one in here]
        self.is_used = mine in self._users
        self._others = [one for one in dict.fromkeys(self._users) if one != mine and log.generation(one)]
        running = [] if "SHARED_DIRECTORY" in accept else [one for one in self._others if not self._has_ended(one)]
        #: another cluster that has delivered here, and may still do so
        self.rival = running[-1] if running else ""
        own = (one for one in shipped if one.get("fingerprint") == mine)
        elsewhere = list(itertools.takewhile(lambda one: not is_from(one.get("source"), *at), own))
        turns = [one for one, before, user in zip(here[1:], self._users, self._users[1:]) if user == mine != before]
        #: when this cluster took the place over: the time of its backup after another's, else of its last one elsewhere
        self._since = next((one.get("oldest_mtime", 0) for one in reversed([*elsewhere, *turns])), 0)
        #: whether the place is the rival's alone
        self.is_foreign = bool(self.rival and elsewhere) and not self.is_used

    def _has_ended(self, cluster: str) -> bool:
        """Whether it is a cancelled recovery in our place, or was production and most of its nodes are in ours."""
        if self._log.is_called_off(cluster):
            return self.is_used
        present = {name for node in self._log.members() for name in names_of(node)}
        moved = [bool(names_of(node) & present) for node in self._log.generation(cluster).get("members") or ()]
        return self._log.is_retired(cluster) and 2 * sum(moved) > len(moved)

    def why_not(self, written: float, created: str) -> str:
        """Why a backup that this run did not request is another cluster's. ``created``: when this one was restored."""
        if self.is_foreign:
            return f"only cluster {self.rival[:16]} delivers there"
        if self._others and written < max(utc_seconds(created) if created else 0, self._since):
            return f"it was written before this cluster took that place over from cluster {self._others[-1][:16]}"
        if self._log.is_retired(self._mine) and self._log.production in self._others:
            return "production delivers there, too, and this run is for the cluster that it replaced"
        return ""

    def called_off(self, written: float, times: t.Mapping[str, str]) -> str:
        """A recovery that has delivered here, and was not called off yet at a time. ``times``: when each one was."""
        return next((one for one in self._others if one in times and written <= utc_seconds(times[one])), "")

    def doubt(self, name: str) -> list[Reason]:
        """A reason if the rival is known to run: it is an open recovery, or has delivered here after this cluster."""
        returned = self.is_used and self._users[-1] == self.rival
        if not self.rival or (self._log.is_accepted(self.rival) and not returned):
            return []
        what = f"{name} may be a backup of cluster {self._mine[:16]} or of {self.rival[:16]}: both deliver there."
        return [Reason("SHARED_DIRECTORY", what, REMEDY, hard=False)]


def is_from(source: Record | None, host: str, pattern: str) -> bool:
    """Whether the ``source`` of a backup is this place. A backup of several nodes has the name of their directory."""
    path = str((source or {}).get("path"))
    patterns = (one for one in (pattern.rstrip("/"), posixpath.dirname(pattern)) if one.count("/") == path.count("/"))
    return (source or {}).get("host") == host and any(path == one or fnmatch.fnmatchcase(path, one) for one in patterns)
