# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determines which nodes respond and which of them clients reach through the service name. No side effects.

The service name points either to a node or to another address, such as a load balancer's. A response from a load
balancer says nothing about the cluster that was behind it.
"""

from __future__ import annotations

import typing as t

from ..site import NONE, ServiceAddress, Site, Stage
from .host_reports import HealthReport, ReportedEndpoint, Result
from .node_identities import NodeIdentities

#: States of an endpoint that answers read requests.
READS = frozenset(("full", "degraded", "read_only"))
#: States of an endpoint that also accepts writes.
WRITES = frozenset(("full", "degraded"))


class ObservedServiceName:
    """A run's observations of the service name.

    :param endpoints: the endpoints that ``health_info`` reported on all queried hosts
    :param canaries: ``canary`` results, keyed by target address or name
    """

    def __init__(
        self, endpoints: t.Sequence[ReportedEndpoint], canaries: t.Mapping[str, Result], known: NodeIdentities
    ) -> None:
        self._canaries = canaries
        self._known = known
        self._endpoints = endpoints
        self._of_service = [endpoint for endpoint in endpoints if endpoint["service"]]
        self._spellings = {str(endpoint["address"]) for endpoint in self._of_service}
        self._spellings |= {str(endpoint["name"]) for endpoint in self._of_service}

    def added_to(self, site: Site, redirected: frozenset[str]) -> Site:
        """Return a copy of the site that records which nodes are responding and which ones clients use.

        :param redirected: the clusters whose nodes have recorded a client redirection
        """
        resolved = frozenset(
            self._known.name(str(endpoint["address"])) for endpoint in self._of_service if self._is_node(endpoint)
        )
        writers, elsewhere = self._writers()
        proved = next((cluster.up for cluster in site.clusters.values() if writers & cluster.up), writers)
        is_direct = bool(resolved) and (not proved or resolved <= proved)
        assumed = not is_direct and not proved and not self._was_looked_for()
        if is_direct:
            service = resolved
        elif assumed:
            service = self._assumed(site, redirected)
        else:
            service = proved
        return site._replace(
            api_responds=find_responding_nodes(self._endpoints, self._known),
            api_writes=find_responding_nodes((one for one in self._endpoints if one["state"] in WRITES), self._known),
            service=service,
            is_balanced=not is_direct,
            service_is_assumed=assumed,
            service_answers=any(_may_serve(endpoint) for endpoint in self._of_service if not self._is_node(endpoint)),
            balancer_has_no_node=self._has_no_node(),
            served_elsewhere=elsewhere,
            took_canary=self._took_canary(),
            service_name=next((str(endpoint["name"]) for endpoint in self._of_service), ""),
            service_addresses=self._list_addresses(site, is_direct),
        )

    def _list_addresses(self, site: Site, is_direct: bool) -> tuple[ServiceAddress, ...]:
        """Return the resolved addresses of the service name.

        :param is_direct: false if the canary shows that clients do not reach the nodes recorded for these addresses
        """
        found = set()
        for endpoint in self._of_service:
            address = str(endpoint["address"])
            if is_direct and self._is_node(endpoint):
                found.add(ServiceAddress(address, site.find_host_name(self._known.name(address))))
            elif address != endpoint["name"]:
                # Otherwise the lookup has failed, and health_info has returned the name itself.
                found.add(ServiceAddress(address))
        return tuple(sorted(found, key=lambda entry: (entry.host, entry.address)))

    def _assumed(self, site: Site, redirected: frozenset[str]) -> frozenset[str]:
        """Return the service nodes according to the records.

        The result is empty if those nodes are operational but the load balancer reports that it has no nodes.
        """
        recorded = _find_recorded_service_nodes(site, redirected)
        would_serve = any(cluster.has_quorum and recorded & cluster.up for cluster in site.clusters.values())
        return NONE if self._has_no_node() and would_serve else recorded

    def _has_no_node(self) -> bool:
        """Return whether the service name responds, but only to report that it is down."""
        is_down = any(endpoint["state"] == "down" for endpoint in self._of_service)
        return is_down and not any(map(_may_serve, self._of_service))

    def _is_node(self, endpoint: ReportedEndpoint) -> bool:
        return self._known.knows(str(endpoint["address"]))

    def _took_canary(self) -> frozenset[str]:
        written = [address for address, result in self._canaries.items() if result["wrote"] and result.get("writing")]
        return frozenset(map(self._known.name, written))

    def _was_looked_for(self) -> bool:
        """Return whether the run has written a canary value on a host and tried to read it as a client."""
        was_read = not self._spellings.isdisjoint(self._canaries)
        return was_read and any(result["wrote"] for result in self._canaries.values())

    def _writers(self) -> tuple[frozenset[str], bool]:
        """Return the nodes whose new canary value was read as a client, and whether another cluster's value was read
        instead.

        Production and a cluster restored from its backup have the same keys. Only a new value shows which one responds.
        """
        readings = (result.get("writing") for address, result in self._canaries.items() if address in self._spellings)
        read = next(filter(None, readings), "")
        written = {address: result["writings"] for address, result in self._canaries.items() if result["writings"]}
        if not read or not written:
            return NONE, False
        same = frozenset(self._known.name(address) for address, values in written.items() if read in values)
        return same, not same


def find_responding_nodes(endpoints: t.Iterable[ReportedEndpoint], known: NodeIdentities) -> frozenset[str]:
    """Return the nodes whose API accepts connections at their own address."""
    found = set()
    for endpoint in filter(_is_connected, endpoints):
        if not endpoint["service"]:
            found.add(known.name_node_of_host(str(endpoint["name"])))
        elif known.knows(str(endpoint["address"])):
            found.add(known.name(str(endpoint["address"])))
    return frozenset(found)


def find_nodes_silent_to_store(
    from_store: t.Sequence[ReportedEndpoint], from_all: t.Sequence[ReportedEndpoint], known: NodeIdentities
) -> frozenset[str]:
    """Return the nodes whose API port responds to other hosts but not to the store.

    The store may be unable to reach any API at all, so the result is empty unless at least one node responds to it. A
    refused connection counts as a response.
    """

    def answering(endpoints: t.Sequence[ReportedEndpoint]) -> frozenset[str]:
        of_nodes = (endpoint for endpoint in endpoints if not endpoint["service"])
        return frozenset(
            known.name_node_of_host(str(endpoint["name"])) for endpoint in of_nodes if _has_answered(endpoint)
        )

    answering_the_store = answering(from_store)
    return answering(from_all) - answering_the_store if answering_the_store else NONE


def find_cut_off_nodes(
    probes: t.Mapping[str, HealthReport], from_others: t.Sequence[ReportedEndpoint], known: NodeIdentities
) -> frozenset[str]:
    """Return the nodes that could not connect to any address that they probed, although other hosts could."""
    open_to_others = {endpoint["address"] for endpoint in from_others if _is_connected(endpoint)}
    found = set()
    for host, probe in probes.items():
        has_tried_an_open_one = any(endpoint["address"] in open_to_others for endpoint in probe["endpoints"])
        if has_tried_an_open_one and not any(map(_is_connected, probe["endpoints"])):
            found.add(known.name_node_of_host(host))
    return frozenset(found)


def has_connected(probe: HealthReport | None) -> bool:
    """Return whether a host could connect to one of the addresses that it probed."""
    return probe is not None and any(map(_is_connected, probe["endpoints"]))


def _find_recorded_service_nodes(site: Site, redirected: frozenset[str]) -> frozenset[str]:
    """Return the nodes that clients were last sent to: a restored cluster after a redirection, or else production."""
    production = site.production()
    for cluster in site.clusters.values():
        if cluster.name in redirected and cluster.stage is Stage.RESTORED and cluster.replaces >= production.generation:
            return cluster.members
    living = site.clusters.get(production.cluster)
    if living and living.purpose and living.name not in redirected:
        return NONE
    # A host that now belongs to another cluster does not inherit the clients.
    return production.members - site.nodes_without(production.cluster)


def _is_connected(endpoint: ReportedEndpoint) -> bool:
    return any(answer["connected"] for answer in endpoint["answers"].values())


def _has_answered(endpoint: ReportedEndpoint) -> bool:
    return any(answer["connected"] or answer["failure"] == "refused" for answer in endpoint["answers"].values())


def _may_serve(endpoint: ReportedEndpoint) -> bool:
    """Return whether an endpoint serves requests, or may do so behind an untrusted certificate."""
    answers = endpoint["answers"].values()
    return endpoint["state"] in READS or any(
        answer.get("status") == 204 or answer["failure"] == "tls" for answer in answers
    )
