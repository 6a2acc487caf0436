# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Defines the input of a readiness report and the facts that it contains. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from .._base.parsers.json_documents import DocumentProblem
from .._base.problems import Problem
from .._base.settings.variables import TARGET_WITHOUT_SCHEDULE
from .._cluster.event_log import EventLog
from .._cluster.log_records import (
    FoldedLog,
)

Result = t.Mapping[str, t.Any]

GOOD, AT_RISK, BAD = "good", "at_risk", "bad"
OBSERVED, PROVED, ATTESTED, UNKNOWN = "observed", "proved", "attested", "unknown"
VERDICTS = {GOOD: "ready", AT_RISK: "at_risk", BAD: "not_ready"}
#: What came of trying something that a failover needs
WORKED, FAILED, UNTRIED = "worked", "failed", "untried"
#: States from the best to the worst.
ORDER = tuple(VERDICTS)


class StandbyHost(t.NamedTuple):
    """A host that is not a member of production, such as a DR node or a spare."""

    name: str
    role: str
    datacenter: str = ""
    #: what role ``node_state`` found; empty if the host did not respond, and ``silence`` says why
    state: Result = {}
    silence: str = ""
    #: what helps if it could not be asked, and is not silent
    remedy: str = ""


@dataclass(frozen=True)
class ReadinessInput:
    """Everything known about one cluster. Times are UTC strings, except for ``now``, which is in seconds.

    :param folded: the state computed from the event log
    :param log: the event log's ``events`` count, ``head`` and ``problems``
    :param backups: the backups from ``list_backups_for_readiness`` or ``backup_info``, oldest first
    :param production: the cluster as reported by a healthy member; empty if no member responds
    :param silence: the reason why no member responded
    :param late: problems with the newest backup, based on the schedule
    :param missing: the unset variables that a recovery requires, each mapped to the relevant vendor article
    :param attested: operator attestations, each with a fact's ``code`` and ``subject``, plus ``by`` and ``at``
    :param rotated_at: when the master key was last rotated, if the operator has specified this
    :param recovery_kit: the newest kit's build time in seconds; 0 if no kit remains, None if none was ever built
    :param recovery_kit_days: the kit's maximum age; 0 if no kit is needed, None to require one only if one was built
    :param behind: how many seconds the store's clock is behind; if non-zero, ``now`` is the controller's time
    :param inventory: whether this cluster is in the inventory, in which case ``standby`` is complete
    :param surroundings: the setup around production, as described in :mod:`readiness_facts`
    :param missing_directories: a restored cluster's delivery directories that do not exist on the store
    :param store_path: the store's directory
    :param unwritable: the reason why that directory is not writable, if any
    :param history: a description of how far back the backups go
    :param stored_secrets: when each generation's newest Kubernetes secrets were stored, if that bundle is intact
    :param retention_risks: a shortage of space, and large expiries that are on hold in either store
    """

    now: float = 0.0
    cluster_id: str = ""
    name: str = ""
    folded: FoldedLog = field(default_factory=FoldedLog)
    log: Result = field(default_factory=dict)
    backups: t.Sequence[Result] = ()
    standby: t.Sequence[StandbyHost] = ()
    production: Result = field(default_factory=dict)
    silence: str = ""
    drills: t.Sequence[Result] = ()
    late: t.Sequence[DocumentProblem] = ()
    missing: t.Mapping[str, str] = field(default_factory=dict)
    attested: t.Sequence[Result] = ()
    rotated_at: str = ""
    schedule: str = ""
    grace: float = 3600.0
    data_loss_target: int | None = None
    recovery_time_target: int | None = None
    recovery_kit: float | None = None
    recovery_kit_days: int | None = None
    behind: float = 0.0
    inventory: bool = True
    surroundings: Result = field(default_factory=dict)
    missing_directories: t.Sequence[str] = ()
    store_path: str = ""
    unwritable: str = ""
    history: str = ""
    stored_secrets: t.Mapping[str, str] = field(default_factory=dict)
    retention_risks: t.Sequence[Problem] = ()

    @property
    def event_log(self) -> EventLog:
        """The event log as a queryable object."""
        return EventLog(self.folded)

    @property
    def release(self) -> str:
        """Production's DSM version, as observed or last recorded. Empty if it is unknown."""
        return str(self.production.get("version") or self.event_log.version)

    @property
    def allowed_loss(self) -> int:
        """The acceptable data loss, in seconds."""
        return self.data_loss_target or TARGET_WITHOUT_SCHEDULE

    def rate_data_loss(self, seconds: float) -> str:
        """Rate a data loss. Up to twice the target is only a risk, because the next backup will resolve it."""
        if seconds <= self.allowed_loss:
            return GOOD
        return AT_RISK if seconds <= 2 * self.allowed_loss else BAD


class ReadinessFact(t.NamedTuple):
    """One fact that the verdict depends on. ``until`` is when a good fact will turn bad if nothing is done."""

    code: str
    subject: str
    state: str
    source: str
    message: str
    remedy: str = ""
    since: str | None = None
    until: str | None = None
    #: the problem from ``until`` on
    then: str = ""
