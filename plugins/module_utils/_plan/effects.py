# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What each step is expected to change, so that a plan can look ahead. Pure."""

from __future__ import annotations

import typing as t

from .backups import numbered
from .site import CONFIG, NONE, SERVING, Accepted, Backup, Cluster, Node, Site
from .steps import Step

#: Name of a cluster that does not exist yet.
NEW = "new"


def expected(step: Step, site: Site) -> Site:
    """Return the observation as it should be after a step."""
    return _EFFECTS[step.do](step, site) if step.do in _EFFECTS else site


def without(site: Site, hosts: frozenset[str]) -> Site:
    """Return the observation as it would be if these nodes, and all others of their clusters, lost their power."""
    lost = {node.cluster for node in site.nodes.values() if node.name in hosts}
    return site._replace(
        nodes={name: node for name, node in site.nodes.items() if node.cluster not in lost or not node.cluster},
        clusters={name: one for name, one in site.clusters.items() if name not in lost},
        heard=site.heard - hosts,
        service_answers=False,
        served_elsewhere=False,
    )


def _isolated(step: Step, site: Site) -> Site:
    return _with(site, site.nodes[step.on]._replace(isolated=step.do == "isolate"))


def _created(step: Step, site: Site) -> Site:
    node, alone = site.nodes[step.on], frozenset({site.nodes[step.on].name})
    return _with(
        site,
        node._replace(cluster=NEW),
        Cluster(NEW, alone, alone, release=node.release, purpose=str(step.what)),
    )


def _started(step: Step, site: Site) -> Site:
    cluster = site.clusters[str(step.what)]
    up = cluster.up | {site.nodes[step.on].name}
    return _with(site, None, cluster._replace(state=SERVING, why="", missing=NONE, up=up))


def _restored(step: Step, site: Site) -> Site:
    here, backup = site.on(step.on), site.numbered(step.what)
    if not here or not backup:
        return site
    filled = here._replace(state=SERVING, why="", distrusted="", restored=backup.content, begun="")
    return _with(site, None, filled._replace(replaces=site.production().generation))


def _proved(step: Step, site: Site) -> Site:
    here, seat = site.on(step.on), site.nodes[step.on].seat
    if not here:
        return site
    opened = [one._replace(opened=one.opened | {seat}) if one.content == here.restored else one for one in site.backups]
    return _with(_stored(site, opened), None, here._replace(proved=True))


def _configured(step: Step, site: Site) -> Site:
    return site._replace(unset=site.unset - {f"{CONFIG} on {step.on}"})


def _joined(step: Step, site: Site) -> Site:
    cluster, node = site.clusters.get(str(step.what)), site.nodes[step.on]
    if not cluster:
        return site
    new = {node.name}
    grown = cluster._replace(members=cluster.members | new, up=cluster.up | new)
    if cluster.copies:
        # DSM is expected to adapt the keyspaces. The observation after the step shows whether it did.
        place = node.datacenter or min(cluster.copies.places.values())
        copies = cluster.copies._replace(places={**cluster.copies.places, node.name: place})
        grown = grown._replace(copies=copies.naming(place, len(copies.nodes(place)), node.name))
    if step.do == "visit":
        grown = grown._replace(guests=cluster.guests | new)
    return _with(site, node._replace(cluster=cluster.name), grown)


def _adopted(step: Step, site: Site) -> Site:
    cluster = site.clusters[str(step.what)]
    me = {step.on}
    return _with(site, None, cluster._replace(guests=cluster.guests - me, unrecorded=cluster.unrecorded - me))


def _removed(step: Step, site: Site) -> Site:
    cluster, gone = site.clusters[str(step.what)], {step.on}
    left = cluster._replace(members=cluster.members - gone, up=cluster.up - gone, guests=cluster.guests - gone)
    left = left._replace(listed=cluster.listed - gone)
    if cluster.copies and (place := cluster.copies.places.get(step.on)):
        places = {name: one for name, one in cluster.copies.places.items() if name != step.on}
        copies = cluster.copies._replace(places=places)
        left = left._replace(copies=copies.naming(place, len(copies.nodes(place))))
    return _with(site._replace(service=site.service - gone), None, left)


def _replicated(step: Step, site: Site) -> Site:
    cluster = site.clusters[site.production().cluster]
    copies = cluster.copies and cluster.copies.naming(str(step.what), step.copies, step.on)
    return _with(site, None, cluster._replace(copies=copies))


def _salvaged(step: Step, site: Site) -> Site:
    last = Backup(0, str(step.what), whole=True, last=True)
    return _stored(site, [*site.backups, *numbered(site.backups, (last,))])


def _wiped(step: Step, site: Site) -> Site:
    node, here = site.nodes[step.on], site.on(step.on)
    known = {name: one for name, one in site.clusters.items() if one != here or one.up - {node.name}}
    service = site.service - {node.name} if site.assumed else site.service
    return _with(site._replace(clusters=known, service=service), node._replace(cluster=""))


def _delivered(step: Step, site: Site) -> Site:
    cluster = site.clusters.get(str(step.what))
    if not cluster:
        return site
    seats = frozenset(one.seat for one in site.nodes.values() if one.name in cluster.up)
    new = Backup(0, cluster.name, cluster.release, sealed=seats, era=cluster.era)
    return site._replace(waiting=(*(site.waiting or ()), new))


def _enrolled(step: Step, site: Site) -> Site:
    """The store notes production, and on the first day its nodes get their number."""
    cluster = site.clusters.get(str(step.what))
    if not site.store or not cluster:
        return site
    now = site.production()
    others = [one for one in site.store.accepted if one.cluster != now.cluster]
    site = site._replace(store=site.store._replace(accepted=(*others, now)))
    return _with(site, None, cluster._replace(generation=now.generation))


def _shipped(_step: Step, site: Site) -> Site:
    if not site.store:
        return site
    arrived = numbered(site.backups, site.waiting or (), site.store.pruned)
    return _stored(site, [*site.backups, *arrived])._replace(waiting=())


def _verified(step: Step, site: Site) -> Site:
    return _stored(site, [one._replace(whole=True) if one.number == step.what else one for one in site.backups])


def _pruned(step: Step, site: Site) -> Site:
    return _stored(site, [one for one in site.backups if one.number != step.what])


def _accepted(step: Step, site: Site) -> Site:
    here = site.on(step.on)
    if not here:
        return site
    if site.store and site.can_record:
        now = Accepted(int(step.what), here.name, here.members - here.guests)
        others = [one for one in site.store.accepted if one.cluster != here.name]
        site = site._replace(store=site.store._replace(accepted=(*others, now)))
    # Recoveries go on referring to this cluster by its number.
    for one in site.clusters.values():
        if here.generation and one.replaces == here.generation:
            site = _with(site, None, one._replace(replaces=int(step.what)))
    return _with(site, None, here._replace(generation=int(step.what)))


def _redirected(step: Step, site: Site) -> Site:
    return site._replace(service=frozenset(str(step.what).split(",")))


def _backed_up(step: Step, site: Site) -> Site:
    here = site.on(step.on)
    return _with(site, None, here._replace(delivers=True)) if here else site


_EFFECTS: dict[str, t.Callable[[Step, Site], Site]] = {
    "isolate": _isolated,
    "connect": _isolated,
    "create": _created,
    "await": _started,
    "restore": _restored,
    "prove": _proved,
    "configure": _configured,
    "visit": _joined,
    "join": _joined,
    "adopt": _adopted,
    "remove": _removed,
    "replicate": _replicated,
    "lower": _replicated,
    "salvage": _salvaged,
    "reset": _wiped,
    "back_up": _delivered,
    "enrol": _enrolled,
    "ship": _shipped,
    "verify": _verified,
    "prune": _pruned,
    "accept": _accepted,
    "redirect": _redirected,
    "deliver": _backed_up,
}


def _with(site: Site, node: Node | None, cluster: Cluster | None = None) -> Site:
    # A host can have several names.
    nodes = {name: node if node and one.name == node.name else one for name, one in site.nodes.items()}
    clusters = {**site.clusters, cluster.name: cluster} if cluster else site.clusters
    return site._replace(nodes=nodes, clusters=clusters)


def _stored(site: Site, backups: list[Backup]) -> Site:
    return site._replace(store=site.store._replace(backups=tuple(backups))) if site.store else site
