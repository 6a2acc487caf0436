# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The goal of playbook ``test_dr_node``, from the moment at which its host has a cluster. Pure.

The vendor's commands run on the empty DR node before any of them runs in production. The cluster is that of a
rehearsal that restores nothing, so an interrupted test is cleaned up like an interrupted rehearsal.
"""

from __future__ import annotations

from .site import Site
from .steps import Goal, Step

GOAL = "test_node"


def is_over(goal: Goal) -> bool:
    """Whether the run has looked at its cluster, or has failed and only cleans up."""
    return goal.proved or goal.did("inspect")


def next_step(goal: Goal, site: Site) -> Step | None:
    """Return the next step for a host that has a cluster, or whose test is over."""
    node = site.nodes[goal.host]
    if node.cluster and goal.did("create") and not is_over(goal):
        return Step("inspect", goal.host, node.cluster)
    if node.cluster:
        return Step("reset", goal.host, node.cluster)
    if goal.did("inspect") and goal.did("reset", "inspect"):
        return Step("inspect", goal.host)
    return Step("connect", goal.host) if node.isolated else None
