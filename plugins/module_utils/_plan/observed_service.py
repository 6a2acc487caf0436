# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out which nodes respond, and which ones clients reach through the service name. Pure.

The service name leads to a node, or to an address of none, such as that of a load balancer. A load balancer is not a
node: that it responds says nothing about the cluster that was behind it.
"""

from __future__ import annotations

import typing as t

from .identities import Identities, Result
from .site import NONE, Site

#: States of an endpoint that answers read requests.
READS = frozenset(("full", "degraded", "read_only"))


class ServiceName:
    """What a run has seen of the service name.

    :param endpoints: as ``health_info`` returns them, from all hosts that were asked
    :param canaries: results of ``canary``, by the address or name that it was sent to
    """

    def __init__(self, endpoints: t.Sequence[Result], canaries: t.Mapping[str, Result], known: Identities) -> None:
        self._canaries, self._known = canaries, known
        self._of_nodes = [one for one in endpoints if not one["service"]]
        self._of_service = [one for one in endpoints if one["service"]]
        self._spellings = {str(one[key]) for one in self._of_service for key in ("address", "name")}

    def added_to(self, site: Site, redirected: frozenset[str]) -> Site:
        """Return an observation with the nodes that respond, and those that clients use.

        :param redirected: clusters whose nodes have noted that clients were redirected to them
        """
        resolved = frozenset(self._known.name(str(one["address"])) for one in self._of_service if self._is_node(one))
        writers, elsewhere = self._writers()
        proved = next((one.up for one in site.clusters.values() if writers & one.up), writers)
        direct = bool(resolved) and (not proved or resolved <= proved)
        assumed = not direct and not proved and not self._was_looked_for()
        return site._replace(
            heard=self._heard(),
            service=resolved if direct else self._assumed(site, redirected) if assumed else proved,
            balanced=not direct,
            assumed=assumed,
            service_answers=any(_may_serve(one) for one in self._of_service if not self._is_node(one)),
            served_elsewhere=elsewhere,
        )

    def _assumed(self, site: Site, redirected: frozenset[str]) -> frozenset[str]:
        """Return the nodes that the records name, unless they work and the load balancer says that it has none."""
        recorded = _by_the_records(site, redirected)
        is_down = any(one["state"] == "down" for one in self._of_service)
        has_no_node = is_down and not any(map(_may_serve, self._of_service))
        would_serve = any(one.works and recorded & one.up for one in site.clusters.values())
        return NONE if has_no_node and would_serve else recorded

    def _is_node(self, endpoint: Result) -> bool:
        return self._known.knows(str(endpoint["address"]))

    def _heard(self) -> frozenset[str]:
        """Return the nodes whose API accepts connections at their own address."""
        hosts = [str(one["name"]) for one in self._of_nodes if _is_connected(one)]
        addresses = [str(one["address"]) for one in self._of_service if _is_connected(one) and self._is_node(one)]
        return frozenset((*map(self._known.of_host, hosts), *map(self._known.name, addresses)))

    def _was_looked_for(self) -> bool:
        """Whether the run has written a value on a host, and looked for it as clients do."""
        was_read = not self._spellings.isdisjoint(self._canaries)
        return was_read and any(one["wrote"] for one in self._canaries.values())

    def _writers(self) -> tuple[frozenset[str], bool]:
        """Return the node whose new canary value clients read, and whether they read another cluster's.

        Production and a cluster that was restored from its backup have the same keys. Only a new value tells which
        one responds.
        """
        readings = (one.get("writing") for place, one in self._canaries.items() if place in self._spellings)
        read = next(filter(None, readings), "")
        written = {place: one["writings"] for place, one in self._canaries.items() if one["writings"]}
        if not read or not written:
            return NONE, False
        same = frozenset(self._known.name(place) for place, values in written.items() if read in values)
        return same, not same


def _by_the_records(site: Site, redirected: frozenset[str]) -> frozenset[str]:
    """Return the nodes that clients were led to last: those of a recovery that was opened, else of production."""
    production = site.production()
    for one in site.clusters.values():
        if one.name in redirected and one.recovers and one.replaces >= production.generation:
            return one.members
    here = site.clusters.get(production.cluster)
    if here and here.purpose and here.name not in redirected:
        return NONE
    # A host that has another cluster by now does not inherit the clients.
    return production.members - site.reused(production.cluster)


def _is_connected(endpoint: Result) -> bool:
    return any(answer["connected"] for answer in endpoint["answers"].values())


def _may_serve(endpoint: Result) -> bool:
    """Whether an endpoint serves requests, or hides that behind a certificate that is not trusted."""
    answers = endpoint["answers"].values()
    return endpoint["state"] in READS or any(one.get("status") == 204 or one["failure"] == "tls" for one in answers)
