# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Helpers for declaring steps: updated copies of a site, and the refusal for a step that had no effect.

No side effects.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.playbook_commands import AnsibleCommand
from ....module_utils._base.problems import Way
from ..plan_types import Refusal, Step
from ..site import Backup, Cluster, Node, ProductionGeneration, Site

#: What the operator should check if a step has had no effect
CHECK_DISK = "check that /var/lib/kmsops on {subject} is writable"
CHECK_STORE = "check the backup store's disk and event log"
CHECK_DELIVERY = "check that DSM is delivering its backups to the location that the store pulls from"


def build_no_progress_refusal(
    expected: str, but: str, remedy: str, command: AnsibleCommand | None = None
) -> t.Callable[[Step, Site], Refusal]:
    """Build a step's ``no_progress`` function. In the texts, ``{subject}`` stands for the step's host or node."""

    def no_progress(step: Step, site: Site) -> Refusal:
        why = f"after the step '{step.summary(site)}', {expected.format(subject=step.subject)}, but {but}"
        return Refusal("NO_PROGRESS", step.subject, why, Way(remedy.format(subject=step.subject), command), step=step)

    return no_progress


def leaves_no_trace(step: Step, site: Site) -> Site:
    """Return the site unchanged. This is the ``effect`` of steps that goals can only detect with ``goal.did``."""
    return site


def update_site_node(site: Site, changed: Node) -> Site:
    """Return a copy of the site with one node replaced under all of its inventory names."""
    nodes = {host: changed if node.name == changed.name else node for host, node in site.nodes.items()}
    return site._replace(nodes=nodes)


def update_site_cluster(site: Site, changed: Cluster) -> Site:
    return site._replace(clusters={**site.clusters, changed.name: changed})


def update_site_backups(site: Site, backups: t.Iterable[Backup]) -> Site:
    """Return a copy of the site whose store holds these backups."""
    if not site.store:
        return site
    return site._replace(store=site.store._replace(backups=tuple(backups)))


def update_site_production(site: Site, production: ProductionGeneration) -> Site:
    """Return a copy of the site whose store records this cluster as production."""
    if not site.store:
        return site
    others = [accepted for accepted in site.store.accepted if accepted.cluster != production.cluster]
    return site._replace(store=site.store._replace(accepted=(*others, production), production=production.cluster))
