# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Plans which nodes only need a data centre label and which databases must move. No side effects.

A database can only restart in the data centre in which it first started. If a label specifies a different data centre,
the database must move, even if the node had no label before. The vendor's steps move one database at a time.
"""

from __future__ import annotations

import re
import typing as t

from ..._base.problems import UNCHECKED, Problem, Problems
from ..._base.reasons import split_by_acceptance

ARTICLE = "https://support.fortanix.com/docs/fortanix-data-security-manager-data-center-labeling"
IGNORE_DC = "-Dcassandra.ignore_dc=true"
_PLACEHOLDER = re.compile(r"(?<![$%])\{(node|datacenter)\}")
_RING_UNKNOWN = Problem(
    "RING_UNKNOWN",
    "the database ring cannot be read. A database cannot restart if its label differs from the data centre in which "
    "it first started",
    "run nodetool status in a Cassandra pod, and rerun once that command works",
    risk=UNCHECKED,
)


def plan_relabelling(
    before: t.Mapping[str, str | None],
    after: t.Mapping[str, str | None],
    nodes: t.Iterable[t.Mapping[str, t.Any]],
    steps: t.Iterable[t.Mapping[str, t.Any]] = (),
    accept: t.Iterable[str] = (),
) -> dict[str, t.Any]:
    """Return the nodes to label now, the nodes whose databases must move, and any reasons to refuse the plan.

    :param before: the current labels from ``datacenter_label``; None means no label
    :param after: the desired labels, in the same format
    :param nodes: the nodes reported by ``cluster_info``
    :param steps: the vendor's steps, each with ``name`` and ``argv``
    """
    steps = list(steps)
    nodes = list(nodes)
    wanted = {name: datacenter for name, datacenter in after.items() if datacenter}
    ring = {str(node["name"]): node.get("ring_datacenter") for node in nodes}
    change = [name for name, datacenter in wanted.items() if before.get(name) != datacenter]
    elsewhere = [name for name, datacenter in wanted.items() if ring.get(name) not in (None, datacenter)]
    reasons = Problems()
    if change and not any(ring.values()):
        reasons.append(_RING_UNKNOWN)
    if elsewhere and not steps:
        reasons.append(_build_missing_steps_reason(elsewhere, ring, wanted))
    standing, _accepted = split_by_acceptance(reasons, accept)
    moves = _plan_database_moves(elsewhere, _list_interrupted_moves(elsewhere, before, nodes), wanted, steps)
    moved = {move["node"] for move in moves}
    return {
        "reasons": [reason.as_dict() for reason in standing],
        # A node that moves is labelled just before its move, so that its database can still restart until then.
        "label": {name: datacenter for name, datacenter in wanted.items() if name not in moved},
        "change": change,
        "move": moves,
        "report": _format_plan(change, elsewhere, sorted(set(after) - set(wanted)), by_hand=not (steps or standing)),
    }


def _build_missing_steps_reason(
    moving: t.Sequence[str], ring: t.Mapping[str, t.Any], wanted: t.Mapping[str, str]
) -> Problem:
    """Return the reason to refuse when databases must move but the vendor's steps are not configured."""
    moves = ", ".join(f"{name} from {ring[name]} to {wanted[name]}" for name in moving)
    return Problem(
        "RELABEL_STEPS_MISSING",
        f"databases must move to another data centre ({moves}), but dsm_relabel_steps is not set. If only the label "
        f"changes, they will not restart unless {IGNORE_DC} is set",
        f"set dsm_relabel_steps to the steps in {ARTICLE}, or correct dsm_datacenter in the inventory. Override this "
        "check only if you will carry out these steps yourself before any node restarts",
        risk=UNCHECKED,
    )


def _list_interrupted_moves(
    moving: t.Sequence[str], labels: t.Mapping[str, str | None], nodes: t.Sequence[t.Mapping[str, t.Any]]
) -> list[str]:
    """Return the nodes whose databases are down after being relabelled by an interrupted run."""
    ring = {str(node["name"]): node.get("ring_datacenter") for node in nodes}
    down = {str(node["name"]) for node in nodes if str(node.get("ring") or "").startswith("D")}
    return [name for name in moving if name in down and labels.get(name) not in (None, ring[name])]


def _plan_database_moves(
    moving: t.Sequence[str],
    interrupted: t.Sequence[str],
    wanted: t.Mapping[str, str],
    steps: t.Sequence[t.Mapping[str, t.Any]],
) -> list[dict[str, t.Any]]:
    """Return the moves in order, or an empty list if the vendor's steps are not configured.

    Interrupted moves come first. They do not wait for a healthy cluster, because the cluster cannot be healthy until
    the last of them has finished.
    """
    if not steps:
        return []
    others = [name for name in moving if name not in interrupted]
    return [
        {
            "node": name,
            "datacenter": wanted[name],
            "steps": _fill_step_placeholders(steps, name, wanted[name]),
            "wait_before": name not in interrupted,
            "wait_after": name not in interrupted[:-1],
        }
        for name in [*interrupted, *others]
    ]


def _format_plan(change: t.Sequence[str], moving: t.Sequence[str], bare: t.Sequence[str], by_hand: bool) -> list[str]:
    """Return a few lines that describe the plan."""
    lines = [
        f"Label: {', '.join(change) or 'nothing to do'}",
        f"Move the database, one node at a time: {', '.join(moving) or 'nothing to do'}",
    ]
    if bare:
        lines.append(f"Not labelled (no data centre in the inventory): {', '.join(bare)}")
    if moving and by_hand:
        lines.append(f"Move the databases manually before any of these nodes restarts: {ARTICLE}")
    return lines


def _fill_step_placeholders(
    steps: t.Sequence[t.Mapping[str, t.Any]], node: str, datacenter: str
) -> list[dict[str, t.Any]]:
    """Return the steps with their placeholders filled in for one node. Arguments are not split at spaces."""
    values = {"node": node, "datacenter": datacenter}
    filled = []
    for step in steps:
        argv = [_PLACEHOLDER.sub(lambda match: values[match[1]], str(word)) for word in step["argv"]]
        filled.append({"name": str(step.get("name") or argv[0]), "argv": argv})
    return filled
