# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that stop a run where a guess about the appliance is wrong, before that can leave it half-way. Pure."""

from __future__ import annotations

import typing as t

from .._base.playbooks import command
from . import node_test
from .site import Site
from .steps import TIME, Goal, Refusal, Step, Way


def cluster_is_understood(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Without the pods and the ring, a join never counts as complete, and no removal can follow it."""
    if step.do == "create" and goal.do != node_test.GOAL:
        return
    # A test would fail in the same way on its own cluster, after waiting for it.
    cluster = site.clusters.get(site.production().cluster if step.do == "create" else str(step.what))
    if not cluster:
        return
    # A guest would have to stay in production. Elsewhere, a node may be needed so urgently that people take the risk.
    harm = "" if step.do == "visit" else TIME
    for one in cluster.misfits:
        yield Refusal(one.code, cluster.name, one.message, Way("say", what=one.remedy), harm)


def config_fits(_goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A cluster that has taken the service address may get clients, and no backup is restored into it."""
    for one in site.nodes[step.on].uncreatable:
        way = Way("say", what=one.remedy)
        yield Refusal(one.code, step.on, f"{step.on}: {one.message}", way, "" if one.hard else TIME)


def node_can_be_spared(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """A test occupies the DR node, which is needed when production is down."""
    if goal.do != node_test.GOAL:
        return
    production = site.clusters.get(site.production().cluster)
    # On the first day, people may not have set yet what it takes to ask its API.
    if not production or not (production.works or production.distrusted or production.misfits):
        why = f"nothing shows that production works, so that {step.on} may be needed"
        yield Refusal("PRODUCTION_SILENT", step.on, why, Way("say", what=f"find out why: {command('cluster_status')}"))
