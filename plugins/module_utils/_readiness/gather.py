# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Collects what the store and this run know about each cluster, as input for :mod:`judgement`."""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from .._base import cron
from .._base.documents import Problem
from .._base.errors import Refused
from .._base.playbooks import prepare
from .._store import freshness, ledger
from .._store.info import info
from .._store.store import ClusterStore, identities
from . import drills, kits
from .judgement import judge
from .situation import VERDICTS, Result, Situation, StandBy


def reports(
    root: str, cluster_id: str, fingerprint: str, require: t.Sequence[str], seen: Situation
) -> list[dict[str, t.Any]]:
    """A report for each requested cluster, worst verdict first. Raises ``Refused`` or ``Unreadable``.

    :param seen: what this run and the operator know; the rest comes from the store
    """
    if cluster_id or fingerprint:
        stores = [ClusterStore.require(root, cluster_id=cluster_id, fingerprint=fingerprint)]
    else:
        stores = [ClusterStore(root, identity) for identity in identities(root).values()]
    if not stores:
        raise Refused(f"The store {root} is still empty.", "STORE_EMPTY", f"Ship the first backup with {prepare()}")
    found = []
    for store in stores:
        folded = ledger.fold(store.ledger.chain().events).as_dict()
        looked = bool(seen.production or seen.standby)
        own = looked and (len(stores) == 1 or _is_about(store, folded, seen))
        found.append(judge(_situation(root, store, folded, require, seen, own)))
    return sorted(found, key=lambda one: (-list(VERDICTS.values()).index(one["verdict"]), one["cluster"]["id"]))


def _is_about(store: ClusterStore, folded: Result, seen: Situation) -> bool:
    """Whether this run queried this cluster, if the store has several."""
    fingerprint = seen.production.get("fingerprint")
    if fingerprint:
        return store.identity.generation_of(fingerprint) is not None
    return any(one.name in folded["joins"] for one in seen.standby)


def _situation(
    root: str, store: ClusterStore, folded: dict[str, t.Any], require: t.Sequence[str], seen: Situation, own: bool
) -> Situation:
    """Collect the data about one cluster; if this run did not query it (``own``), the event log tells its DR nodes."""
    chain, now = store.ledger.chain(), time.time()
    common: dict[str, t.Any] = {
        "now": now,
        "cluster_id": store.identity.cluster_id,
        "folded": folded,
        "log": {
            "events": len(chain.events),
            "head": chain.head.hash if chain.head else "",
            "problems": [{"code": one.code, "message": one.message} for one in chain.problems],
        },
        "backups": info(root, store.identity.cluster_id, "", require=require)["backups"],
        "drills": drills.read_all(store),
        "recovery_kit": kits.newest(store),
    }
    if not own:
        silence = "this inventory does not have it"
        members = {str(one.get("name")) for one in folded.get("accepted_members") or ()}
        prepared = [name for name, one in folded["removed"].items() if one.get("kind") == "set_aside"]
        prepared = [name for name in prepared if name not in members]
        nodes = [StandBy(name, "dr", silence=silence) for name in prepared]
        targets = Situation(data_loss_target=seen.data_loss_target, recovery_time_target=seen.recovery_time_target)
        return replace(targets, **common, standby=nodes, silence=silence, inventory=False)
    late: list[Problem] = []
    if seen.schedule:
        once = freshness.latest(store.entries())
        late = freshness.problems(once, now=now, schedule=cron.parse(seen.schedule), grace=seen.grace)
        late = [one for one in late if one.code != "NO_BACKUP"]
    return replace(seen, **common, late=late)
