# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The promises of the gate, judged by what is true. They hold whichever backup is chosen.

Beyond the target, clients get no loss that is larger than what some answer has named.
"""

from __future__ import annotations

import json
import math
from collections.abc import Iterator

from model.harm import Finding
from model.world import Backup, Store, World

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step

OLD_DATA = "old data"
TOO_OLD = "too old"
NEW_DATE = "new date"


def _given_up_since(goal: Goal, restored: Backup | None) -> float:
    """Return the time of the first backup that a command gives up."""
    if goal.choice.before_time:
        return parse_utc_time(goal.choice.before_time)
    is_named = restored is not None and goal.choice.content in (json.loads(restored.manifest)["digest"], restored.name)
    return 0 if is_named else math.inf


def _find_end_of_unnamed_loss(goal: Goal, disaster_at: str, world: World) -> float:
    """Return up to when clients have to get their data, but for the target. An answer gives up only what it names."""
    if goal.choice.content:
        return 0
    if named := goal.choice.before_time or disaster_at:
        return min(parse_utc_time(named), world.now)
    return world.now


def find_new_date(goal: Goal, step: Step, store: Store, world: World) -> Iterator[Finding]:
    """Unasked, starting over does not put the same data back while the store has keys that this data lacks."""
    if step.kind.name != "restore" or goal.choice.content:
        return
    host = world.hosts[world.inventory[step.host]]
    here = world.clusters.get(host.cluster)
    stored = [one for there in world.stores.values() for one in there.backups]
    maker = next((one.cluster for one in stored if here and one.content == here.restored), "")
    if maker not in goal.wiped or not world.clusters[maker].purpose:
        return
    for one in store.backups:
        is_wanted = one.cluster != maker and world.clusters[maker].as_of < one.taken < _given_up_since(goal, None)
        if is_wanted and one.opens_on(host) and one.data - here.data:
            yield Finding(NEW_DATE, f"restore {host.name} gives old data a new date, and nobody was asked")


def find_old_data(goal: Goal, step: Step, world: World, store: str, disaster_at: str) -> Iterator[Finding]:
    """Unasked, a failover gives up no backup that would open, and no more data than the target allows."""
    if goal.kind != "open" or step.kind.name not in ("accept", "lift_isolation", "redirect"):
        return
    host = world.hosts[world.inventory[step.host]]
    here = world.clusters[host.cluster]
    if not here.restored or world.used() == host.cluster:
        return
    is_open = bool(here.generation) and not world.hosts[world.inventory[goal.host]].isolated
    if step.kind.name == "lift_isolation" and step.host != goal.host and is_open:
        return  # The approval and the end of the first isolation were judged, and clients can write since.
    # The age is judged when the cluster is approved.
    newest_generation = max(cluster.generation for cluster in world.clusters.values())
    is_approved = step.kind.name != "accept" and bool(here.generation) and here.generation == newest_generation
    age = _find_end_of_unnamed_loss(goal, disaster_at, world) - here.as_of
    if not is_approved and age > world.target_data_loss:
        yield Finding(
            TOO_OLD, f"{step.kind.name} {host.name} gives clients data beyond the target, and nobody was asked"
        )
    if not world.stores[store].up:
        return
    stored = world.stores[store].backups
    can_list_deliveries = world.landing_up and world.stores[store].log.state.accepted_fingerprint
    known = (*stored, *(world.landing if can_list_deliveries else ()))
    restored = next((one for one in stored if one.content == here.restored), None)
    given_up_since = _given_up_since(goal, restored)
    for one in known:
        if one.cluster == host.cluster or one.taken <= here.as_of or one.taken >= given_up_since:
            continue
        maker = world.clusters[one.cluster]
        if maker.purpose and not maker.generation and not maker.written and maker.as_of <= here.as_of:
            continue  # That recovery has nothing but what it was given.
        if one.taken - here.as_of > world.target_data_loss:
            yield Finding(OLD_DATA, f"{step.kind.name} {host.name} loses more than the target, and nobody was asked")
        elif one.opens_on(host):
            yield Finding(OLD_DATA, f"{step.kind.name} {host.name} gives up a backup that opens, and nobody was asked")
