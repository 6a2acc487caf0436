# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the hosts on which a step acts. No side effects."""

from __future__ import annotations

from dataclasses import dataclass

from ..plan_types import Step, join_names
from .run_facts import ObservedRun


@dataclass(frozen=True, kw_only=True)
class StepTarget:
    """A step in the ``next``, ``joins`` and ``restores`` results of the ``plan`` module."""

    name: str
    on: str
    host: str  # the inventory name
    node: str  # the Kubernetes name
    address: str
    cluster: str
    others: list[str]  # the cluster's other hosts
    member: str  # the first healthy host in ``others``
    backup_id: str


def find_step_target(run: ObservedRun, step: Step) -> StepTarget:
    host = run.find_step_host(step)
    cluster = run.find_step_cluster(step)
    # In a move, production must work without the leaving nodes, so prefer the other members as helpers.
    others = sorted(set(run.site.hosts_with(cluster)) - {host}, key=lambda other: (other not in run.goal.hosts, other))
    backup = run.site.find_numbered_backup(step.backup)
    return StepTarget(
        name=step.kind.name,
        on=step.subject or join_names(step.nodes),
        host=host,
        node=run.site.nodes[host].name if host else step.node,
        address=run.address(host),
        cluster=cluster,
        others=others,
        member=run.healthy_member(others),
        backup_id=backup.name if backup else "",
    )
