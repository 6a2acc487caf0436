# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small sites for the tests of single rules. These tests build a ``Cluster`` nowhere else.

| cluster | nodes    | generation                                |
|---------|----------|-------------------------------------------|
| old     | o1 o2 o3 | 1: the former production                  |
| prod    | p1 p2 p3 | 2: production, as the event log says      |
| rec     | d1       | none, or 3 once it was accepted           |

Several names are written in one text, with blanks between them.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Risk, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.entry_wording import format_entry
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Plan, Refusal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    NO_MAJORITY,
    RECOVERY,
    REHEARSAL,
    Backup,
    Cluster,
    Node,
    ProductionGeneration,
    SealTarget,
    Site,
    Store,
)


def names(text: str) -> frozenset[str]:
    return frozenset(text.split())


# -- clusters ----------------------------------------------------------------------------------------------------------


def _cluster(
    name: str, members: str, down: str = "", guests: str = "", quorum: bool = True, **fields: t.Any
) -> Cluster:
    """``down``: members on which DSM does not run. Their hosts respond, unless the site calls them ``silent``."""
    if not quorum:
        fields["state"] = NO_MAJORITY
    return Cluster(name, members=names(members), up=names(members) - names(down), guests=names(guests), **fields)


def production(members: str = "p1 p2 p3", **fields: t.Any) -> Cluster:
    return _cluster("prod", members, generation=2, **fields)


def former(members: str = "o1 o2 o3", **fields: t.Any) -> Cluster:
    return _cluster("old", members, generation=1, **fields)


def unknown(members: str = "d1", **fields: t.Any) -> Cluster:
    """Return a cluster that this collection did not create, and that was never recorded as production."""
    return _cluster("other", members, **fields)


def recovery(
    members: str = "d1", name: str = "rec", restored: str = "b1", replaces: int = 2, **fields: t.Any
) -> Cluster:
    """Return a recovery that has the data of production, and that nobody has accepted."""
    return _cluster(name, members, purpose=RECOVERY, restored=restored, replaces=replaces, **fields)


def empty_recovery(members: str = "d1", restoring: str = "", **fields: t.Any) -> Cluster:
    """Return a cluster that was created for a recovery, and in which no restore has ended."""
    return _cluster("rec", members, purpose=RECOVERY, restoring=restoring, **fields)


def accepted_recovery(
    members: str = "d1",
    name: str = "rec",
    restored: str = "b1",
    replaces: int = 2,
    generation: int = 3,
    **fields: t.Any,
) -> Cluster:
    """Return a recovery that became production. With a generation below 2, it has been replaced since."""
    return _cluster(
        name, members, purpose=RECOVERY, restored=restored, replaces=replaces, generation=generation, **fields
    )


def rehearsal(members: str = "d1", restored: str = "b1", **fields: t.Any) -> Cluster:
    return _cluster("trial", members, purpose=REHEARSAL, restored=restored, replaces=2, **fields)


# -- sites -------------------------------------------------------------------------------------------------------------


def backup(
    number: int = 1, of: str = "prod", opens_on: str = "d1", verified: bool | None = True, **fields: t.Any
) -> Backup:
    """Return a backup whose content is ``b`` and its number."""
    sealed = frozenset(SealTarget(node) for node in names(opens_on))
    known = {"content": f"b{number}", "name": f"backup-{number}", "verified": verified}
    return Backup(number, of, sealed_for=sealed, may_open_on=sealed, **known, **fields)


RECORDED = (ProductionGeneration(2, "prod", names("p1 p2 p3")),)


def site(
    *clusters: Cluster,
    service: str = "",
    isolated: str = "",
    silent: str = "",
    empty: str = "",
    backups: t.Sequence[Backup] = (),
    recorded: t.Sequence[ProductionGeneration] = RECORDED,
    **fields: t.Any,
) -> Site:
    """Return a site with a host for each member. ``empty``: hosts without a cluster, even if one lists them."""
    on_disk = {name: cluster.name for cluster in clusters for name in sorted(cluster.members - names(silent))}
    on_disk.update(dict.fromkeys(empty.split(), ""))
    nodes = {name: Node(name, name, cluster=own, isolated=name in names(isolated)) for name, own in on_disk.items()}
    fields.setdefault("store", Store(tuple(backups), tuple(recorded)))
    by_name = {cluster.name: cluster for cluster in clusters}
    return Site(nodes=nodes, clusters=by_name, service=names(service), silent=names(silent), **fields)


def with_host(seen: Site, host: str, **fields: t.Any) -> Site:
    """Return a site in which a host or its inventory has other fields, or with one more host."""
    node = seen.nodes.get(host, Node(host, host))
    of_inventory = {name: fields.pop(name) for name in list(fields) if name not in Node._fields}
    node = node._replace(inventory=node.inventory._replace(**of_inventory))
    return seen._replace(nodes={**seen.nodes, host: node._replace(**fields)})


# -- tables ------------------------------------------------------------------------------------------------------------


def cases(columns: str, rows: dict[str, tuple[t.Any, ...]]) -> pytest.MarkDecorator:
    """Run a test for each row, under its name."""
    return pytest.mark.parametrize(tuple(columns.split()), list(rows.values()), ids=list(rows))


@dataclass(eq=False)
class Refused:
    """A refusal without its wording. An expected one lists only the ways or commands that the test is about."""

    code: str
    subject: str
    risk: Risk | None
    offers: t.Any = ()

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Refused):
            return NotImplemented
        actual, expected = (self, other) if isinstance(self.offers, _AllWays) else (other, self)
        is_same = (self.code, self.subject, self.risk) == (other.code, other.subject, other.risk)
        return is_same and offers(actual.offers, expected.offers)

    __hash__ = None  # type: ignore[assignment]


class _AllWays(tuple[Way, ...]):
    """The whole fix of an actual refusal."""


HARD = None
IN_WORDS = ()


def offers(ways: t.Sequence[Way], expected: t.Any) -> bool:
    """Return whether a fix has each expected way, manual step or command. ``IN_WORDS`` expects only text."""
    if expected == IN_WORDS:
        return not any(way.first or (way.command and way.command.variables) for way in ways)
    parts = [part for way in ways for part in (way, way.command, *way.first)]
    return all(one in parts for one in ([expected] if hasattr(expected, "_fields") else expected))


def list_reruns(refusal: Refusal) -> list[t.Mapping[str, str]]:
    """Return the variables that each offered rerun adds."""
    return [way.command.variables for way in refusal.ways if way.command and way.command.is_rerun]


def start(*hosts: str) -> ManualStep:
    return ManualStep(Action.START, hosts)


def words(refusals: t.Iterable[Refusal]) -> str:
    """Return all that people read."""
    return " ".join(map(format_entry, refusals))


def warning_of(planned: Plan) -> str:
    return " ".join(map(format_entry, planned.warning))


def verdict(refusals: t.Iterable[Refusal]) -> list[Refused]:
    """Return refusals without their wording, which only has to be there."""
    found = []
    for refusal in refusals:
        assert refusal.message and refusal.ways
        assert "None" not in words([refusal])
        found.append(Refused(refusal.code, refusal.subject, refusal.risk, _AllWays(refusal.ways)))
    return found
