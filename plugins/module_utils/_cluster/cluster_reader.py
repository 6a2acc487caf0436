# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reads a cluster's state by running ``kubectl`` and ``nodetool`` on one of its members."""

from __future__ import annotations

import re
import shlex
import time
import typing as t
from dataclasses import replace
from datetime import datetime, timezone

from .._api.client import ApiClient, ApiEndpoint, ApiError
from .._base import names
from .._base.errors import CommandFailed, DsmError, Refused, TimedOut, Unreadable
from .._base.module import DEFAULT_KUBECONFIG, ModuleContext
from .._base.problems import UNCHECKED, Problem, Problems
from .._base.process.runner import CompletedCommand, DetachedOperations, Runner
from .._base.settings.appliance import ASSUMED, Appliance
from . import own_membership
from .cluster_model import DATABASE, ClusterReading, Member, NodeIdentity, Pod, RingNode, build_members
from .database import replication
from .database.db_schema import SchemaVersions
from .local_node import (
    find_cluster_files,
    flatten_cluster_files,
    read_cluster_fingerprint,
    read_kubeconfig_expiry,
    select_paths_with_files,
)
from .parsers import kubectl, nodetool, pod_roles

_EXEC_SECONDS = 30.0
_Read = t.TypeVar("_Read")
#: Names, addresses and host ids of each node that has left the cluster, or may have.
Former = t.Collection[t.FrozenSet[str]]


class ClusterUnavailable(DsmError):
    """The control plane did not respond. ``kind`` is one of the failure kinds defined in :mod:`kubectl`."""

    default_code = "CLUSTER_UNAVAILABLE"

    def __init__(self, message: str, kind: str, remedy: str = "", **details: t.Any) -> None:
        super().__init__(message, remedy=remedy, kind=kind, **details)
        self.kind = kind


class ClusterReader:
    """Reads a cluster's state and sets node labels by running ``kubectl`` on a member.

    :param timeout: the timeout for each kubectl call, in seconds
    """

    def __init__(self, runner: Runner, kubeconfig: str, timeout: float = 60.0, appliance: Appliance = ASSUMED) -> None:
        self._runner = runner
        self._appliance = appliance
        self._kubeconfig = kubeconfig
        self._timeout = timeout
        #: Why :meth:`read_own_membership` has last got no cluster from kubectl
        self.failure: DsmError | None = None

    def kubectl(self, *arguments: str, reading: bool = True, timeout: float | None = None) -> CompletedCommand:
        """Run kubectl with the administrator's kubeconfig.

        :raises ClusterUnavailable: kubectl failed or timed out
        """
        try:
            done = self._runner.run(
                ["kubectl", *arguments],
                timeout=timeout or self._timeout,
                check=False,
                environ={"KUBECONFIG": self._kubeconfig},
                reading=reading,
            )
        except TimedOut as error:
            raise ClusterUnavailable(
                f"kubectl did not respond within {timeout or self._timeout:g} s.",
                kubectl.NO_ANSWER,
                "The cluster state is unknown. Check whether the control plane has lost quorum.",
                argv=error.details.get("argv"),
            ) from None
        if done.rc != 0:
            kind = kubectl.classify_kubectl_failure(done.stderr)
            if kind == kubectl.UNAUTHORIZED:
                self._refuse_expired()
            raise ClusterUnavailable(
                f"{shlex.join(done.argv)} failed ({kind}): {done.stderr.strip()[-500:] or 'no message'}",
                kind,
                kubectl.choose_kubectl_remedy(kind),
                rc=done.rc,
                last_words=done.stderr.strip().rpartition("\n")[2][-500:],
                argv=done.argv,
            )
        return done

    def _refuse_expired(self) -> None:
        """Raise an error if the client certificate has expired (after a year): the node may still be a member."""
        until = read_kubeconfig_expiry(self._kubeconfig)
        if until is not None and until < datetime.now(timezone.utc):
            raise ClusterUnavailable(
                f"The client certificate in {self._kubeconfig} expired on {until:%Y-%m-%d %H:%M UTC}, so Kubernetes "
                "is rejecting kubectl requests.",
                kubectl.EXPIRED,
                "Renew it on this host: kubeadm certs renew admin.conf (before Kubernetes 1.20: kubeadm alpha certs). "
                "To find other expired certificates, run kubeadm certs check-expiration.",
            )

    def nodes(self) -> list[Member]:
        done = self.kubectl("get", "nodes", "-o", "json")
        return kubectl.parse_nodes(done.stdout, done.rc)

    def pods(self) -> list[Pod]:
        """Return the back-end and database pods from all namespaces."""
        done = self.kubectl("get", "pods", "--all-namespaces", "-o", "json")
        return pod_roles.select_dsm_pods(kubectl.parse_pods(done.stdout, done.rc), self._appliance)

    def list_running_jobs(self, pattern: str) -> list[str]:
        """Return the names of the running CronJobs and Jobs that match ``pattern``.

        DSM's backups run as Kubernetes cron jobs; their names are not public.
        """
        done = self.kubectl("get", "cronjobs,jobs", "--all-namespaces", "-o", "json")
        return [name for name in kubectl.parse_running_jobs(done.stdout, done.rc) if re.search(pattern, name)]

    def ring(
        self, pods: t.Iterable[Pod], prefer_node: str = "", seconds: float = _EXEC_SECONDS
    ) -> tuple[list[RingNode] | None, str | None]:
        """Read the database ring from the first database pod that responds, starting on ``prefer_node``.

        :param seconds: the timeout for each pod
        :returns: the ring, or None and the reason why no database pod could be queried
        """
        return self.ask_database(pods, ["status"], nodetool.parse_complete_ring_status, prefer_node, seconds)

    def schema(self, prefer_node: str = "") -> tuple[SchemaVersions | None, str | None]:
        """Read the schema version of each database node. The pod is chosen as in :meth:`ring`.

        :returns: the versions, or None and the reason why no database pod could be queried
        """
        try:
            pods = self.pods()
        except (ClusterUnavailable, Unreadable) as error:
            return None, error.message
        homes = {
            names.normalise_name(pod.address): pod.node
            for pod in pods
            if pod.app == DATABASE and pod.address and pod.node
        }
        found, problem = self.ask_database(pods, ["describecluster"], nodetool.parse_schema_versions, prefer_node)
        return found and found.with_node_names(homes), problem

    def with_replication(self, cluster: ClusterReading, prefer_node: str = "") -> ClusterReading:
        """Return the cluster, adding each keyspace's replication settings if the ring does not show data ownership."""
        if not cluster.ring_known or replication.ring_shows_shares(cluster):
            return cluster
        pods = [pod for member in cluster.members for pod in member.pods]
        found, _problem = self.ask_database(pods, ["describecluster"], nodetool.parse_replication, prefer_node)
        return replace(cluster, replication=found or {})

    def ask_database(
        self,
        pods: t.Iterable[Pod],
        command: t.Sequence[str],
        parse: t.Callable[[str], _Read],
        prefer_node: str = "",
        seconds: float = _EXEC_SECONDS,
    ) -> tuple[_Read | None, str | None]:
        """Run nodetool in the first database pod that responds. Return its parsed output, or None and the problem."""
        candidates = [pod for pod in pods if pod.app == DATABASE and pod.ready]
        candidates.sort(key=lambda pod: (pod.node != prefer_node, pod.name))
        problem = "no database pod is ready"
        for pod in candidates:
            try:
                done = self.kubectl(
                    *pod_roles.build_nodetool_arguments(pod, self._appliance), *command, timeout=seconds
                )
                return parse(done.stdout), None
            except (ClusterUnavailable, Unreadable) as error:
                problem = f"{pod.name}: {error.message}"
        return None, problem

    def read(self, prefer_node: str = "") -> ClusterReading:
        """Return the cluster with its nodes, pods and database ring.

        :raises ClusterUnavailable: the control plane is not responding
        :raises Unreadable: the response cannot be parsed
        """
        # A single call, because each start of kubectl takes a while.
        done = self.kubectl("get", "nodes,pods,namespaces", "--all-namespaces", "-o", "json")
        nodes, found, uid = kubectl.parse_cluster_objects(done.stdout, done.rc)
        pods = pod_roles.select_dsm_pods(found, self._appliance)
        ring, problem = self.ring(pods, prefer_node)
        return ClusterReading(
            build_members(nodes, pods, ring),
            ring is not None,
            fingerprint=read_cluster_fingerprint(self._kubeconfig),
            ring_problem=problem,
            uid=uid,
        )

    def read_own_membership(
        self, me: NodeIdentity, state_paths: t.Sequence[str], api: ApiClient | None = None
    ) -> tuple[str, str, ClusterReading | None]:
        """Return this host's ``(membership, why, cluster)``.

        ``cluster`` is None if its control plane cannot be read.
        """
        present = flatten_cluster_files(find_cluster_files(state_paths))
        cluster = None
        self.failure = None
        if not select_paths_with_files([self._kubeconfig]):
            # If the usual file exists, the name of the other one was mistyped.
            mistyped = select_paths_with_files([DEFAULT_KUBECONFIG])
            answer = (
                f"{self._kubeconfig} does not exist, but {DEFAULT_KUBECONFIG} does" if mistyped else "no_kubeconfig"
            )
        else:
            try:
                cluster = self.read(prefer_node=me.name)
                found = cluster.find_matching_members(*me.names)
                answer = {0: "not_listed", 1: "listed"}.get(len(found), "ambiguous")
            except ClusterUnavailable as error:
                answer = error.kind
                self.failure = error
            except (Unreadable, CommandFailed) as error:
                answer = error.code.lower()
                self.failure = error
        status = api.ask_health("plain").status if api is not None else None
        verdict, why = own_membership.classify_own_membership(bool(present), answer, status)
        if verdict in (own_membership.LEFTOVER, own_membership.UNKNOWN):
            why += f". Found: {', '.join(present)}"
        if verdict == own_membership.UNKNOWN and self.failure and answer in (kubectl.EXPIRED, kubectl.NOT_VERIFIED):
            why += f". {self.failure.message} {self.failure.remedy}".rstrip(".")
        return verdict, why, cluster

    def label(self, node: str, key: str, value: str | None, overwrite: bool = True) -> None:
        """Set a label on a node, or remove it if ``value`` is None."""
        extra = ["--overwrite"] if overwrite else []
        self.kubectl("label", "node", node, f"{key}-" if value is None else f"{key}={value}", *extra, reading=False)


def build_cluster_reader(context: ModuleContext, timeout: float = 60.0) -> ClusterReader:
    """Create a reader from a module's ``kubeconfig`` and ``appliance`` options."""
    return ClusterReader(context.runner, context.params["kubeconfig"], timeout, context.appliance)


def find_named_node(cluster: ClusterReading, name: str, former: Former = ()) -> Member | None:
    """Return the node identified by a name, address or host ID, or None if there is no match.

    A node that has left Kubernetes is known only by its address in the database ring. ``former`` supplies its other
    names.

    :raises Refused: the name is ambiguous
    """
    aliases = _list_former_names(name, former)
    certain = [member for member in cluster.members if member.answers_to([name])]
    if not certain:
        certain = [member for member in cluster.members if _is_former_node(member, name, aliases)]
    alike = certain or cluster.find_matching_members(name)
    # A member that only has a similar name may be another node than the former one of this name.
    may_be_another_node = bool(alike) and not certain and len(aliases) > 1
    if len(alike) > 1 or may_be_another_node:
        raise Refused(
            f"It is not clear whether {name} is {' or '.join(member.name for member in alike)}.",
            "NODE_AMBIGUOUS",
            "Use the name shown by kubectl get nodes, or the node's address.",
        )
    return alike[0] if alike else None


def _list_former_names(name: str, former: Former) -> set[str]:
    """Return ``name`` and the names, addresses and host IDs of any matching former nodes."""
    matches = names.find_matching_names(name, (alias for known in former for alias in known))
    return {name}.union(*(known for known in former if not known.isdisjoint(matches)))


def _is_former_node(member: Member, name: str, aliases: t.Iterable[str]) -> bool:
    """Return whether a member matches a former node's aliases and has no conflicting name in Kubernetes."""
    return member.answers_to(aliases) and (not member.in_kubernetes or names.may_be_same_node(member.name, name))


def check_unknown_node_name(cluster: ClusterReading, name: str, former: Former) -> list[Problem]:
    """Return a reason if no former node had this name, since it may be a typo rather than a removed node."""
    if any(names.find_matching_names(name, known) for known in former):
        return []
    return Problems.of(
        "NODE_NAME_UNKNOWN",
        f"no current or former node is named {name}. Nodes: {', '.join(member.name for member in cluster.members)}.",
        "Use the name shown by kubectl get nodes. If the node has already left the cluster, override this check.",
        risk=UNCHECKED,
    )


def list_nodes_removed_here(operations: DetachedOperations) -> list[frozenset[str]]:
    """Return the names, addresses and host IDs of each node that this host removed from the cluster."""
    removal = operations.status("remove")
    return [frozenset(known) for known in ((removal.note if removal else None) or {}).get("nodes", ())]


def build_local_api_client(params: t.Mapping[str, t.Any], addresses: t.Sequence[str]) -> ApiClient | None:
    """Return a client for this host's DSM API, or None if neither its address nor its CA is specified."""
    if not any(params.get(option) for option in ("api_address", "ca_path", "ca_pem")):
        return None
    address = params.get("api_address") or (addresses[0] if addresses else "127.0.0.1")
    endpoint = ApiEndpoint(address, params["api_port"], params.get("api_host"))
    return ApiClient(endpoint, params.get("ca_path"), 10.0, params.get("ca_pem"))


def read_dsm_version(api: ApiClient) -> tuple[str | None, str | None]:
    """Return ``(version, server mode)`` from the version endpoint, or ``(None, None)`` if it does not respond."""
    try:
        answer = api.version()
    except ApiError:
        return None, None
    return str(answer["version"]), str(answer["server_mode"]) if answer.get("server_mode") else None


def poll_until_met(
    seen: t.Callable[[], tuple[bool, t.Any]], timeout: float, interval: float, what: str, remedy: str = ""
) -> tuple[float, t.Any]:
    """Poll ``seen`` until its condition is met. It is called at least once, and a final time at the timeout.

    :param seen: a function that returns whether the condition is met and the current state, which may include ``why``
        and ``remedy``; the condition is treated as unmet while the cluster is unavailable
    :returns: the number of seconds waited and the last state
    :raises TimedOut: the condition was not met in time; the error includes the last state
    """
    begun = time.monotonic()
    last: t.Any = None
    while True:
        try:
            done, last = seen()
        except (ClusterUnavailable, Unreadable) as error:
            done = False
            last = {"error_code": error.code, "message": error.message}
        elapsed = time.monotonic() - begun
        if done:
            return round(elapsed, 3), last
        if elapsed >= timeout:
            state = last if isinstance(last, dict) else {}
            why = f" ({state['why']})" if state.get("why") else ""
            raise TimedOut(
                f"Condition not met within {timeout:g} s: {what}{why}.",
                remedy=state.get("remedy") or remedy,
                last_state=last,
                elapsed=round(elapsed, 3),
            )
        time.sleep(min(interval, max(0.0, timeout - elapsed)))
