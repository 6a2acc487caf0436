# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The facts that a run can observe, on which all decisions are based. No side effects.

There are no host groups: the inventory lists the hosts to query, and each host reports what it is. An empty string
means "unknown", which is never the same as "no".
"""

# pylint: disable=useless-import-alias  # mypy requires this form for the types that the planner imports from here

from __future__ import annotations

import enum
import typing as t
from dataclasses import KW_ONLY, dataclass, field

from ...module_utils._base.problems import Problem
from ...module_utils._base.settings.variables import TARGET_WITHOUT_SCHEDULE, find_variable_default
from ...module_utils._cluster.recorded_nodes import SealTarget as SealTarget
from ...module_utils._store.backups.known_backups import NO_TARGETS as NO_TARGETS
from ...module_utils._store.backups.known_backups import Backup as Backup
from ...module_utils._store.rehearsal_progress import RunningRehearsal
from ...module_utils._store.retention import pins
from .._common.host_access import AccessProblem
from .frozen_record import FrozenRecord
from .node_configs import NodeConfigs
from .replica_count import ReplicaLayout

NONE: frozenset[str] = frozenset()

#: Why this collection created a cluster
Purpose = t.Literal["recovery", "rehearsal"]
RECOVERY: t.Final = "recovery"
REHEARSAL: t.Final = "rehearsal"


class Stage(enum.Enum):
    """A cluster's life cycle stage. A recovery progresses from ``EMPTY`` to ``ACCEPTED``."""

    FOREIGN = enum.auto()  # not created by this collection, and never recorded as production
    REHEARSAL = enum.auto()  # created for a rehearsal, or a cancelled recovery
    EMPTY = enum.auto()  # created for a recovery; the restore has not started
    RESTORING = enum.auto()  # the restore has started and can be resumed
    FAILED = enum.auto()  # the creation or the restore failed
    RESTORED = enum.auto()  # has production's data but has not been approved
    ACCEPTED = enum.auto()  # is or was production


#: The stages in which no run has restored usable data. An operator may have restored data manually.
NOT_RESTORED = frozenset({Stage.EMPTY, Stage.FAILED})
#: The stages of a recovery that has not become production
RECOVERING = frozenset({Stage.EMPTY, Stage.RESTORING, Stage.FAILED, Stage.RESTORED})
#: The stages of a cluster that this collection has created, and that has not become production
UNACCEPTED = RECOVERING | {Stage.REHEARSAL}

ClusterState = t.Literal["serving", "starting", "no majority", "unknown"]
SERVING: t.Final = "serving"  # DSM reports a quorum
STARTING: t.Final = "starting"  # a majority of the hosts are up, but DSM does not report a quorum yet
NO_MAJORITY: t.Final = "no majority"  # at least half of its hosts are unreachable
UNKNOWN: t.Final = "unknown"

#: The file that a cluster is created with
CONFIG = "config.yaml"
CONFIG_PATH: str = find_variable_default("dsm_config_path")
#: The variable that holds the API key for reading and writing the canary
CANARY = "dsm_api_key"
#: Later than any time
NEVER = "never"
#: The name prefix for a cluster without a fingerprint. It is followed by the name of the host that has its state.
UNKNOWN_CLUSTER = "unknown, on "
#: The placeholder fingerprint of a cluster that a plan has yet to create
PLANNED_CLUSTER = "new"
#: The reason recorded when a former production cluster's last backup is pinned
LAST_BACKUP = pins.LAST_BACKUP


class InventoryHost(t.NamedTuple):
    """A host's inventory settings, and any problems with them."""

    name: str
    node: str = ""  # the Kubernetes name, if it differs
    address: str = ""
    datacenter: str = ""
    identity_problems: tuple[Problem, ...] = ()  # why the host may not be the machine that the inventory describes
    command_problems: tuple[tuple[str, Problem], ...] = ()  # variables whose command specifies another host, and why
    unreadable: tuple[tuple[str, Problem], ...] = ()  # step settings that have an invalid value, and why
    config_path: str = CONFIG_PATH
    service_address: str = ""
    uses_firewall: bool = False  # the host is isolated by its own firewall
    recovery_address_owner: str = ""  # a store or delivery host that uses this host's recovery address


class Node(t.NamedTuple):
    """A responding host. Several inventory names can refer to the same host."""

    name: str  # the Kubernetes name
    machine: str  # the serial number, because a name is kept when the hardware is replaced
    release: str = ""  # the DSM version
    cluster: str = ""  # the cluster whose state is on its disk
    isolated: bool = False  # a playbook has isolated it from clients and other clusters
    inventory: InventoryHost = InventoryHost("")
    free_bytes: int | None = None  # the space available for a backup
    kept_copies: tuple[str, ...] = ()  # paths of kept copies of wiped databases, which use some of that space
    join_problems: tuple[Problem, ...] = ()  # obstacles to a join, such as a closed port
    restore_problems: tuple[Problem, ...] = ()  # obstacles to a restore, such as missing secrets
    requested_backup: str = ""  # the dsm_backup_id value of an unfinished failover
    requested_by: str = ""  # who last chose a backup for this host
    requested_at: str = ""
    confused_with: str = ""  # a different member that has the same name as this host in the inventory
    config_problems: tuple[Problem, ...] = ()  # problems with the file from which a cluster would be created
    state_files: tuple[str, ...] = ()  # some of the files that show that it has a cluster
    reports_release: bool = True  # if false, ``release`` dates from its last join and may be outdated
    is_joining: bool = False  # a join has started but no run has seen it finish
    join_is_running: bool = False  # the vendor's command has not ended
    join_failure: str = ""  # the vendor's error, if its join failed and no run has seen DSM work there since
    firewall: t.Literal["holds", "broken"] | None = None  # the state of its own isolation rules; None if it has none
    reaches_production: bool = False  # this run has connected from it to a production node
    configs: NodeConfigs = NodeConfigs()
    redirect_request: str = ""  # the change that a run asked the operator to make to redirect clients to it
    is_redirecting: bool = False  # client redirection to it has started but no run has seen it finish
    recorded_rehearsal: RunningRehearsal | None = None  # from the store; see ``Site.find_running_rehearsal``
    hostname: str = ""  # the name that the host reports

    @property
    def is_cut_off(self) -> bool:
        """Whether the host is marked as isolated and neither its firewall nor a probe contradicts that."""
        if self.reaches_production:
            return False
        if self.firewall or self.inventory.uses_firewall:
            return self.isolated and self.firewall == "holds"
        return self.isolated

    @property
    def seal_target(self) -> SealTarget:
        return SealTarget(self.machine, self.release)


#: Placeholder for a cluster's backup if it cannot be identified
UNKNOWN_ORIGIN = Backup(number=0, cluster="")


@dataclass(frozen=True, order=True)
class Cluster(FrozenRecord):
    """A cluster, as described by its responding nodes."""

    name: str  # its fingerprint
    _keyword_only: KW_ONLY
    members: frozenset[str]  # as listed by the quorum; without one, the responding nodes that were not removed
    up: frozenset[str]
    state: ClusterState = SERVING
    serves_reads: bool = True  # on some of its nodes
    release: str = ""
    releases: frozenset[str] = NONE  # the DSM versions that its permanent members report
    key_rotations: int = 0  # the number of declared master key rotations
    generation: int = 0  # assigned when it became production; the highest generation is production
    guests: frozenset[str] = NONE  # members that only joined to be prepared as DR nodes
    purpose: Purpose | None = None  # None unless this collection created it
    restored: str = ""  # the content digest of the restored backup
    replaces: int = 0  # production's generation at the time of the restore
    keys_proved: bool = False  # production's canary decrypts on this cluster
    makes_backups: bool = False
    datacenters: frozenset[str] = NONE  # its nodes' labels; "" for an unlabelled node
    certificate_problem: str = ""  # why its API cannot be verified, which leaves its quorum unknown
    kubectl_problem: Problem | None = None  # why kubectl fails on members where DSM accepts writes
    backup_config_problem: str = ""  # the error code that explains why its config.yaml delivers no backups
    restoring: str = ""  # the content digest of a backup whose interrupted restore can be resumed
    restored_on: str = ""  # the host with the restore journal, if it responds
    restore_is_unrecorded: bool = False  # its nodes have recorded a restore that is missing from the event log
    has_failed: bool = False  # its creation or restore failed, so no restore can start on it
    changing: frozenset[str] = NONE  # members that are joining or leaving
    unready: frozenset[str] = NONE  # members whose own pods are not ready
    unrecorded: frozenset[str] = NONE  # members that are missing from the event log
    unrecorded_joins: frozenset[str] = NONE  # members whose join is missing from the event log
    absent_guests: frozenset[str] = NONE  # nodes that are not members, although the event log has them as guests
    copies: ReplicaLayout | None = None  # None if the database was not queried or did not report its replicas
    why: str = ""  # the evidence for its state, if it has no quorum
    missing: frozenset[str] = NONE  # unreachable members, if there is no quorum to list them
    listed: frozenset[str] = NONE  # nodes that its control plane lists, even without a majority
    chosen: str = ""  # the dsm_backup_id value that an operator chose instead of the newest backup
    noted_origin: Backup = UNKNOWN_ORIGIN  # what the backup's ID reveals, even after a failed restore
    passed_over: tuple[Backup, ...] = ()  # the time of a newer backup known at the restore, which may now be lost
    restore_is_planned: bool = False  # the restore is only predicted by a plan and has not finished
    is_old: bool = False  # it was created more than a day ago
    is_own: bool = False  # this run created it
    is_of_another_run: bool = False  # it appeared after this run began, and this run did not create it
    was_opened: bool = False  # its nodes have recorded that a run started to redirect clients to it
    is_called_off: bool = False  # a recovery that a run has started to wipe, now treated as a rehearsal
    misfits: tuple[Problem, ...] = ()  # differences from dsm_appliance

    @property
    def has_quorum(self) -> bool:
        """Whether DSM reports a quorum, so that the cluster can write."""
        return self.state == SERVING

    @property
    def writes_unlisted(self) -> bool:
        """Whether DSM accepts writes although kubectl cannot list the members. No step relies on such a cluster."""
        return self.kubectl_problem is not None and not self.has_quorum

    @property
    def is_half_upgraded(self) -> bool:
        return len(self.releases) > 1

    @property
    def backup_was_chosen(self) -> bool:
        return bool(self.chosen)

    @property
    def working(self) -> frozenset[str]:
        """The members on which DSM works. ``up`` only shows that Kubernetes and the database run there."""
        return self.up - self.unready

    @property
    def permanent_members(self) -> frozenset[str]:
        """The cluster's members, excluding guests."""
        return self.members - self.guests

    @property
    def content(self) -> str:
        """The content digest of the backup that has been restored or is being restored."""
        return self.restored or self.restoring

    @property
    def stage(self) -> Stage:
        """The life cycle stage according to the nodes and the event log, which may not reflect manual work."""
        if self.generation:
            return Stage.ACCEPTED
        if not self.purpose:
            return Stage.FOREIGN
        if self.purpose == REHEARSAL:
            return Stage.REHEARSAL
        if self.restored:
            return Stage.RESTORED
        if self.has_failed:
            return Stage.FAILED
        return Stage.RESTORING if self.restoring else Stage.EMPTY

    @property
    def is_rehearsal(self) -> bool:
        """Whether the cluster was created for a rehearsal or a test, as opposed to a cancelled recovery."""
        return self.stage is Stage.REHEARSAL and not self.is_called_off

    def is_joined_by(self, node: Node) -> bool:
        """Return whether a node is part-way through a join, unless it is known to be joining another cluster."""
        is_elsewhere = node.cluster not in ("", self.name) and not node.cluster.startswith(UNKNOWN_CLUSTER)
        return node.is_joining and not is_elsewhere

    def lists_wiped(self, node: Node) -> bool:
        """Return whether the quorum still lists a node that has lost this cluster's state."""
        return self.has_quorum and node.name in self.members and node.cluster != self.name


class ProductionGeneration(t.NamedTuple):
    """A cluster that became production, according to its own nodes or the event log."""

    generation: int
    cluster: str
    members: frozenset[str] = NONE


class Store(t.NamedTuple):
    """The backup store."""

    backups: tuple[Backup, ...] = ()  # oldest first
    accepted: tuple[ProductionGeneration, ...] = ()  # from its event log
    pruned: frozenset[str] = NONE  # digests of deleted backups, which do not count as new if they arrive again
    problem: str = ""  # why nothing can be written, such as a full disk
    log_is_damaged: bool = False  # if so, no events can be recorded
    cannot_list_backups: bool = False  # although its event log can be read
    production: str = ""  # the cluster most recently approved in its event log
    recovery: ProductionGeneration | None = None  # a cluster recorded as restored, but neither approved nor cancelled
    last_good_time: str = ""  # the time by which an operator chose that recovery's backup
    recovery_begun_at: str = ""
    recovery_begun_by: str = ""

    def knows(self, cluster: str) -> bool:
        """Return whether the event log says that a cluster has been production."""
        return any(accepted.cluster == cluster for accepted in self.accepted)

    def has_missed(self, production: str) -> bool:
        """Return whether the event log is missing the latest promotion of a cluster to production."""
        return bool(self.accepted) and (not self.knows(production) or self.production not in ("", production))


class Move(t.NamedTuple):
    """An unfinished production move, as recorded in the event log."""

    hosts: tuple[str, ...]  # the inventory names of the target members
    target: str = ""  # the value of dsm_move_to; empty for a failback
    leaving: frozenset[str] = NONE  # the other members when it began
    dead: frozenset[str] = NONE  # hosts that the operator declared dead
    machines: frozenset[SealTarget] = NO_TARGETS  # hosts that reported their DSM version then; wiped hosts do not
    redirected: bool = False  # a run has redirected clients to the target members


class SilentCommandHost(t.NamedTuple):
    """An unreachable host that is meant to run site commands or send requests to DSM."""

    host: str
    variable: str  # the variable that selected this host
    runs: tuple[str, ...]  # the variables that hold those commands; :data:`CANARY` stands for the requests
    substitute: str = ""  # a host that may take its place


#: Only "target" affects the data loss check. "called_off" marks when an operator began to abort the recovery.
LimitName = t.Literal["disaster_at", "target", "called_off"]


class NotedLimit(t.NamedTuple):
    """A timestamp or RPO target from a failover command, as recorded on the DR node."""

    name: LimitName
    value: float  # seconds; for a timestamp, since 1970
    given_at: float


class ServiceAddress(t.NamedTuple):
    """An address to which the service name points, or should point."""

    address: str
    host: str = ""  # empty unless the address is known to belong to a node


@dataclass(frozen=True, kw_only=True)
class Site(FrozenRecord):
    """Everything that one run observes."""

    nodes: dict[str, Node]  # keyed by inventory name
    clusters: dict[str, Cluster]
    store: Store | None  # None if it is unreachable
    service: frozenset[str] = NONE  # nodes that the service name points to
    is_balanced: bool = False  # only a load balancer knows which of these nodes clients reach
    api_responds: frozenset[str] = NONE  # nodes whose API responds to the controller or to the store
    api_writes: frozenset[str] = NONE  # responding nodes whose API reports that writes work
    reached_by_store: frozenset[str] = NONE  # responding nodes that the store reaches
    isolation_admits_store: bool = False  # the store sends the requests to DSM, so it must reach isolated nodes
    took_canary: frozenset[str] = NONE  # nodes on which production's app has written a value in this run
    seen_isolated: frozenset[str] = NONE  # their own firewall is intact, or only the store cannot reach them
    cut_off_from_production: frozenset[str] = NONE  # nodes that failed to reach production's responding API
    unshipped: tuple[Backup, ...] | None = ()  # deliveries missing from the store; None if their host is unreachable
    in_other_store: tuple[Backup, ...] = ()  # backups of which only the other store has a good copy
    other_store_group: str = ""
    lost_backups: tuple[Backup, ...] = ()  # stored in any store and never pruned, but now without a usable manifest
    unread: tuple[str, ...] = ()  # descriptions of the stores and delivery hosts whose backups could not be listed
    staged: tuple[Backup, ...] = ()  # copies on hosts that have yet to restore them
    silent: frozenset[str] = NONE  # inventory hosts that have not reported
    # Hosts that failed for a reason other than silence; also by node
    inaccessible: t.Mapping[str, AccessProblem] = field(default_factory=dict)
    store_access: AccessProblem | None = None  # why the store could not be queried, unless it is unreachable
    silent_runners: tuple[SilentCommandHost, ...] = ()
    unset: frozenset[str] = NONE  # variables that are not set, and files that a host lacks ("config.yaml on dr1")
    unreadable: tuple[tuple[str, Problem], ...] = ()  # variables that have an invalid value, and why
    recovery_backup_problems: tuple[Problem, ...] = ()  # why the backup settings of a restored cluster would be refused
    delivery_problems: tuple[Problem, ...] = ()  # why the delivery host cannot be read
    has_no_delivery: bool = False  # the store has read the delivery directories, and found them empty
    canary_problems: tuple[Problem, ...] = ()  # why the canary could not be written or checked
    target_data_loss: float = TARGET_WITHOUT_SCHEDULE  # seconds
    allows_no_loss: bool = False  # the RPO target is 0, which only the client gate takes literally
    target_is_extra_var: bool = False  # the RPO target comes from -e, so the next command may omit it
    noted_limits: tuple[NotedLimit, ...] = ()  # the latest limit of each name
    now: float | None = None  # None if the caller has no clock
    run_began: float | None = None  # None stands for ``now``
    disaster_at: float | None = None  # as specified by the operator
    prepare_every_days: int = 3  # for a node that cannot decrypt scheduled backups
    canary_since: str = ""  # when production got the canary keys (UTC), or NEVER
    listed_as_production: frozenset[str] = NONE  # by the operator; these nodes may be otherwise unknown
    second_store: str = "dsm_second_store"  # its group in the inventory, "" if there is none
    service_is_assumed: bool = False  # the service name's target was not observed; ``service`` follows the records
    service_answers: bool = False  # something other than a known node is serving under the service name
    balancer_has_no_node: bool = False  # the service name responds, but reports that it is down
    served_elsewhere: bool = False  # clients read a canary value from a cluster other than the one written to
    move: Move | None = None
    is_replacing: bool = False  # the event log records an unfinished member replacement
    redirects_by_tasks: bool = False  # task files redirect clients to whichever nodes a run specifies
    redirection_has_parts: bool = False  # clients may move before the redirection's last step or task has run
    service_name: str = ""  # empty if no host has looked it up
    service_addresses: tuple[ServiceAddress, ...] = ()  # the addresses to which it resolves

    @property
    def literal_target(self) -> float:
        """The RPO target as the client gate interprets it."""
        return 0 if self.allows_no_loss else self.target_data_loss

    @property
    def reached_despite_isolation(self) -> frozenset[str]:
        """The nodes whose API responds to a host that their isolation would block, and therefore perhaps to clients."""
        return NONE if self.isolation_admits_store else self.reached_by_store

    # -- the store ----------------------------------------------------------------------------------------------------
    @property
    def can_record(self) -> bool:
        """Whether the store responds, and its event log can be written."""
        return self.store is not None and not self.store.problem and not self.store.log_is_damaged

    @property
    def store_absence(self) -> str:
        """The phrase that follows "the store" in messages when the store has not reported."""
        if self.store_access is None:
            return "is not responding"
        is_about_directory = self.store_access.kind in ("new store", "lost store")
        return self.store_access.message if is_about_directory else "could not be queried"

    @property
    def backups(self) -> tuple[Backup, ...]:
        """The backups in the store or, if it is unreachable, the copies staged on hosts."""
        return self.store.backups if self.store else self.staged

    @property
    def last_number(self) -> int:
        """The number of the backup that arrived last, or 0."""
        return max((backup.number for backup in self.backups), default=0)

    def find_backup_with(self, content: str) -> Backup | None:
        """Return the backup with this content digest, if the store has it."""
        if not content:
            return None
        return next((backup for backup in self.backups if backup.content == content), None)

    def find_origin_backup(self, cluster: Cluster) -> Backup:
        """Return the backup that a cluster was restored from, even if an operator finished the restore manually."""
        return self.find_backup_with(cluster.restored or cluster.noted_origin.content) or cluster.noted_origin

    def find_numbered_backup(self, number: int | None) -> Backup | None:
        """Return the backup with this number."""
        return next((backup for backup in self.backups if backup.number == number), None)

    # -- hosts --------------------------------------------------------------------------------------------------------
    def cluster_on(self, host: str) -> Cluster | None:
        """Return the cluster whose state is on a host, or None if the host is empty or unreachable."""
        node = self.nodes.get(host)
        return self.clusters.get(node.cluster) if node else None

    def find_host_name(self, node: str) -> str:
        """Return a node's name in the inventory. If the node is unreachable, return its own name."""
        return next((host for host, other in self.nodes.items() if other.name == node), node)

    def hosts_with(self, cluster: str) -> list[str]:
        """Return the hosts that have the state of a cluster on their disk."""
        return [host for host, node in self.nodes.items() if node.cluster == cluster]

    def nodes_without(self, cluster: str) -> frozenset[str]:
        """Return the responding nodes that do not hold a cluster's state, regardless of the records."""
        return frozenset(node.name for node in self.nodes.values() if node.cluster != cluster)

    def find_running_rehearsal(self, host: str) -> RunningRehearsal | None:
        """Return the rehearsal in progress that uses a host. A plan uses this only to leave the host alone."""
        return self._find_rehearsal_on_dr_node(host) or self._find_rehearsal_with_spare(host)

    def _find_rehearsal_with_spare(self, host: str) -> RunningRehearsal | None:
        node = self.nodes.get(host)
        cluster = self.cluster_on(host)
        has_other_cluster = cluster and not cluster.is_rehearsal and not cluster.name.startswith(UNKNOWN_CLUSTER)
        if not node or has_other_cluster:
            return None
        running = filter(None, map(self._find_rehearsal_on_dr_node, self.nodes))
        return next((rehearsal for rehearsal in running if node.name in rehearsal.spares), None)

    def _find_rehearsal_on_dr_node(self, host: str) -> RunningRehearsal | None:
        node = self.nodes.get(host)
        if not node or not node.recorded_rehearsal:
            return None
        cluster = self.cluster_on(host)
        has_rehearsal = bool(cluster and cluster.is_rehearsal)
        # A wipe may delete the fingerprint of a cluster before its data.
        is_half_wiped = node.recorded_rehearsal.step == "clean up" and node.cluster.startswith(UNKNOWN_CLUSTER)
        fits = node.recorded_rehearsal.fits_node(is_empty=not cluster or is_half_wiped, has_rehearsal=has_rehearsal)
        return node.recorded_rehearsal if fits else None

    def describe_absence(self, host: str) -> str:
        """Return the reason why a host has not reported."""
        problem = self.inaccessible.get(host)
        return problem.describe(host) if problem else f"{host} is not responding"

    def lacks_config(self, host: str) -> bool:
        """Return whether a host has no config.yaml."""
        return f"{CONFIG} on {host}" in self.unset

    # -- production ---------------------------------------------------------------------------------------------------
    def production(self) -> ProductionGeneration:
        """Return the cluster that most recently became production. Its name is empty if it is unknown."""
        return next(iter(self.accepted()), ProductionGeneration(0, ""))

    def production_cluster(self) -> Cluster | None:
        """Return production as its nodes describe it, or None if none of them responds."""
        return self.clusters.get(self.production().cluster)

    def production_with_quorum(self) -> Cluster | None:
        """Return production if it has a quorum."""
        cluster = self.production_cluster()
        return cluster if cluster and cluster.has_quorum else None

    def is_production(self, cluster: Cluster) -> bool:
        return cluster.name == self.production().cluster

    def accepted(self) -> list[ProductionGeneration]:
        """Return every cluster known to have become production, newest first."""
        found = self._with_a_generation() or self._in_use_on_the_first_day() or self._maker_of_the_last_backup()
        return sorted(found, key=lambda accepted: -accepted.generation)

    def _with_a_generation(self) -> list[ProductionGeneration]:
        """Return the clusters that have a generation in the event log or on their nodes. The nodes take priority."""
        found = {accepted.cluster: accepted for accepted in self.store.accepted} if self.store else {}
        for cluster in self.clusters.values():
            if not cluster.generation:
                continue
            members = cluster.permanent_members
            # Without a quorum, the cluster cannot list its members, so fall back on the event log.
            if not cluster.has_quorum and cluster.name in found:
                members = found[cluster.name].members
            found[cluster.name] = ProductionGeneration(cluster.generation, cluster.name, members)
        return list(found.values())

    def _in_use_on_the_first_day(self) -> list[ProductionGeneration]:
        """Return the only cluster that clients use and that this collection did not create."""
        found = [cluster for cluster in self.clusters.values() if not cluster.purpose]
        if self.service:
            found = [cluster for cluster in found if self.service & cluster.up]
        if len(found) != 1:
            return []
        return [ProductionGeneration(1, found[0].name, found[0].permanent_members)]

    def _maker_of_the_last_backup(self) -> list[ProductionGeneration]:
        """Return the cluster that made the latest backup.

        This fallback is needed if backups were shipped by modules alone, which do not record production.
        """
        return [ProductionGeneration(1, backup.cluster) for backup in self.backups[-1:]]
