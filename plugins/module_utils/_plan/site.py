# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The facts that a run can observe, which all decisions are based on. Pure.

There are no groups of hosts: the inventory says which hosts to ask, and each host says what it is. An empty text means
that nobody knows, which is never the same as "no".
"""

from __future__ import annotations

import typing as t

from .._base.reasons import Reason
from .copies import Copies

NONE: frozenset[str] = frozenset()
RECOVERY, REHEARSAL = "recovery", "rehearsal"
#: States of a cluster. One that starts has a majority of its hosts up, and DSM has no quorum on them.
SERVING, STARTING, NO_MAJORITY, UNKNOWN = "serving", "starting", "no majority", "unknown"
#: The file that a cluster is created with
CONFIG, CONFIG_PATH = "config.yaml", "/etc/dsm/config.yaml"
#: The API key that reads and writes the canary
CANARY = "dsm_api_key"
#: Later than any time
NEVER = "never"
#: Why the last backup of a replaced production is pinned
LAST = "last backup of a replaced production"


class Seat(t.NamedTuple):
    """What a copy of the master key is sealed for: a machine (its serial number) with a DSM release."""

    machine: str
    release: str = ""

    def among(self, seats: frozenset[Seat]) -> bool:
        """Whether one of the seats is this one, as far as the releases are known."""
        if self in seats:
            return True
        return any(one.machine == self.machine and not (one.release and self.release) for one in seats)


NO_SEATS: frozenset[Seat] = frozenset()


class Node(t.NamedTuple):
    """A host that responds. Several names of the inventory can lead to the same host."""

    name: str  # as Kubernetes calls it
    machine: str  # its serial number, because hardware is exchanged and names stay
    release: str = ""  # of DSM
    cluster: str = ""  # whose state is on its disk
    isolated: bool = False  # a playbook has cut it off from clients and other clusters
    datacenter: str = ""
    free: int | None = None  # bytes for a backup
    mistaken: tuple[Reason, ...] = ()  # why it may be another machine than the inventory says
    unready: tuple[Reason, ...] = ()  # what it found against a join, such as a closed port
    unrestorable: tuple[Reason, ...] = ()  # what it found against a restore, such as missing secrets
    misdirected: tuple[tuple[str, Reason], ...] = ()  # variables with a command that names another host, and the reason
    config_path: str = CONFIG_PATH
    requested: str = ""  # the backup that an unfinished failover was asked for, as people write it
    listed_as: str = ""  # the member whose name the inventory gives it, if that is another node
    uncreatable: tuple[Reason, ...] = ()  # what speaks against the file that a cluster would be created from
    state_files: tuple[str, ...] = ()  # some files that prove its cluster

    @property
    def seat(self) -> Seat:
        return Seat(self.machine, self.release)


class Cluster(t.NamedTuple):
    """A cluster, as its living nodes describe it."""

    name: str  # its fingerprint
    members: frozenset[str]  # as a majority lists them; without a majority, those that respond and were not removed
    up: frozenset[str]
    state: str = SERVING
    reads: bool = True  # some of its nodes serve read requests
    release: str = ""
    era: int = 0  # how many rotations of its master key people have noted
    generation: int = 0  # the number that it got when it became production; the highest one is production
    guests: frozenset[str] = NONE  # members that only joined to be prepared as DR nodes
    purpose: str = ""  # RECOVERY or REHEARSAL if this collection created it
    restored: str = ""  # the content of the backup in it
    replaces: int = 0  # the generation of production when it was restored
    proved: bool = False  # production's keys decrypt here
    delivers: bool = False  # it makes backups
    datacenters: frozenset[str] = NONE  # labels of its nodes, "" if one has none
    distrusted: str = ""  # why its API certificate cannot be verified, so that nobody knows whether it works
    unconfigured: str = ""  # why its config.yaml delivers no backup
    begun: str = ""  # the content of the backup whose restore was interrupted and can go on
    spoiled: bool = False  # its creation or its restore has failed, so that no restore can begin here
    moving: frozenset[str] = NONE  # members that are joining or leaving
    unrecorded: frozenset[str] = NONE  # members that the event log lacks
    copies: Copies | None = None  # None if the database was not asked, or does not tell
    why: str = ""  # what was seen, unless it serves
    missing: frozenset[str] = NONE  # members that do not respond, if it has no majority to tell
    listed: frozenset[str] = NONE  # nodes that its control plane lists, even without a majority
    chosen: bool = False  # a person asked for its backup, and not for the newest one
    old: bool = False  # it was created more than a day ago
    misfits: tuple[Reason, ...] = ()  # signs that it is not as dsm_appliance says

    @property
    def works(self) -> bool:
        """Whether it is known to have a majority, so that it can write."""
        return self.state == SERVING

    @property
    def content(self) -> str:
        """The content of the backup that it has, or is getting."""
        return self.restored or self.begun

    @property
    def recovers(self) -> bool:
        """Whether it has production's data, and nobody accepted it as production yet."""
        return bool(self.restored) and not self.generation and self.purpose == RECOVERY


class Backup(t.NamedTuple):
    """A backup, and what is known about the seats that open it."""

    number: int  # in the order of arrival in the store, 0 before that
    cluster: str  # whose directory it was delivered to
    release: str = ""
    sealed: frozenset[Seat] = NO_SEATS  # members when it was taken: it surely opens there
    copies: frozenset[Seat] = NO_SEATS  # these, and all that earlier backups had: it may open there
    opened: frozenset[Seat] = NO_SEATS  # it did open there
    failed: frozenset[Seat] = NO_SEATS  # it did not
    whole: bool | None = None  # the result of its verification, None if it was not read yet
    content: str = ""  # its checksum
    era: int = 0  # how many rotations of the master key people had noted when it was taken
    size: int = 0  # bytes
    taken: str = ""  # the time in UTC, for people only: clocks never decide which one is newer
    old: bool = False  # older than people want the newest backup to be
    expired: bool = False  # the retention policy does not need it
    name: str = ""  # its ID in the store
    last: bool = False  # taken after its cluster was replaced, so that it has all that clients wrote there
    delivered: str = ""  # the time in UTC by the clock of the delivery host
    suspect: str = ""  # why it is only restored if a person names it


class Accepted(t.NamedTuple):
    """A cluster that became production, as its own nodes or the event log say."""

    generation: int
    cluster: str
    members: frozenset[str] = NONE


class Store(t.NamedTuple):
    """The backup store."""

    backups: tuple[Backup, ...] = ()
    accepted: tuple[Accepted, ...] = ()  # from its event log
    pruned: frozenset[str] = NONE  # contents that were deleted, and are not new if they arrive again
    problem: str = ""  # why nothing can be written, such as a full disk
    unread: bool = False  # its event log can be read, but not the list of its backups


class Site(t.NamedTuple):
    """Everything that one run observes."""

    nodes: dict[str, Node]  # by their names in the inventory
    clusters: dict[str, Cluster]
    store: Store | None  # None if it is silent
    service: frozenset[str] = NONE  # nodes that the service name leads to
    balanced: bool = False  # only a load balancer knows which of these nodes clients reach
    heard: frozenset[str] = NONE  # nodes whose API responds to the controller or to the store
    waiting: tuple[Backup, ...] | None = ()  # deliveries that the store lacks, None if their host is silent
    silent: frozenset[str] = NONE  # names in the inventory that do not respond
    unset: frozenset[str] = NONE  # variables that are not set, and files that a host lacks ("config.yaml on dr1")
    undelivered: tuple[Reason, ...] = ()  # why the host that gets the backups cannot be read
    unproved: tuple[Reason, ...] = ()  # why the canary could not be written or proved
    days: int = 3  # after which a node that opens no scheduled backup is prepared again
    canary_since: str = ""  # when production got the canary keys (UTC), or NEVER
    listed: frozenset[str] = NONE  # nodes that people list as production, which nothing else may know
    second_store: str = "dsm_second_store"  # its group in the inventory, "" if there is none
    assumed: bool = False  # nothing shows where the service name leads, so that ``service`` follows the records
    service_answers: bool = False  # something that is no known node serves under the service name
    served_elsewhere: bool = False  # clients read the canary of another cluster than that on which the run wrote it

    @property
    def can_record(self) -> bool:
        """Whether the store responds and can be written."""
        return self.store is not None and not self.store.problem

    @property
    def backups(self) -> tuple[Backup, ...]:
        return self.store.backups if self.store else ()

    def backup(self, content: str) -> Backup | None:
        """Return the backup with a content, if the store has it."""
        return next((one for one in self.backups if content and one.content == content), None)

    def numbered(self, number: str | int) -> Backup | None:
        """Return the backup that a step names by its number."""
        return next((one for one in self.backups if one.number == number), None)

    def on(self, host: str) -> Cluster | None:
        """Return the cluster whose state is on a host."""
        return self.clusters.get(self.nodes[host].cluster)

    def reused(self, cluster: str) -> frozenset[str]:
        """Return the nodes that say that they do not have a cluster, whatever the records say."""
        return frozenset(one.name for one in self.nodes.values() if one.cluster != cluster)

    def accepted(self) -> list[Accepted]:
        """Return all clusters that ever became production, as far as anything that responds can tell, newest first."""
        found = {one.cluster: one for one in (self.store.accepted if self.store else ())}
        for one in self.clusters.values():
            if one.generation:
                # Without a majority nobody can list the members, and the event log is better than nothing.
                known = one.works or one.name not in found
                found[one.name] = Accepted(
                    one.generation, one.name, one.members - one.guests if known else found[one.name].members
                )
        if not found:
            found = {one.name: Accepted(1, one.name, one.members - one.guests) for one in self._unmarked()}
        if not found:
            # Without the playbooks, production may never have been recorded.
            found = {one.cluster: Accepted(1, one.cluster) for one in self.backups[-1:]}
        return sorted(found.values(), key=lambda one: -one.generation)

    def _unmarked(self) -> list[Cluster]:
        """Return the cluster that is production on the first day: clients use it, and it is not of this collection."""
        found = [one for one in self.clusters.values() if not one.purpose]
        used = [one for one in found if self.service & one.up] if self.service else found
        return used if len(used) == 1 else []

    def production(self) -> Accepted:
        """Return the cluster that became production last."""
        return next(iter(self.accepted()), Accepted(0, ""))
