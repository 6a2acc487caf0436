# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Helpers shared by several goals. Each returns the next step of one job, or None if the job is done.

No side effects.
"""

from __future__ import annotations

from ..facts import recovery_config
from ..facts.site_facts import store_knows_members
from ..plan_types import Goal, Step
from ..site import Cluster, Purpose, Site
from ..steps.host_steps import COPY_CONFIG, DERIVE_CONFIG, ISOLATE, LIFT_ISOLATION
from ..steps.recovery_steps import CREATE
from ..steps.service_steps import REDIRECT
from ..steps.store_steps import RECORD_MEMBERS


def plan_config_copy(host: str, site: Site, from_any_host: bool = False) -> Step | None:
    """Return the step that copies a missing config.yaml from a production member or, optionally, from any host."""
    if not site.lacks_config(host):
        return None
    candidates = site.hosts_with(site.production().cluster)
    if from_any_host:
        candidates += site.nodes
    source = next((candidate for candidate in candidates if not site.lacks_config(candidate)), "")
    return Step(COPY_CONFIG, host, source=source) if source else None


def plan_missing_recovery_config(host: str, site: Site) -> Step | None:
    """Return the step that generates a missing recovery file from the host's own config.yaml.

    Production does not need to be reachable.
    """
    configs = site.nodes[host].configs
    is_missing = bool(configs.address) and not configs.of_recovery
    return Step(DERIVE_CONFIG, host, source=host) if is_missing and configs.of_node else None


def plan_current_recovery_config(goal: Goal, site: Site, anew: bool) -> Step | None:
    """Return the step that generates the recovery file from production's current config.yaml.

    :param anew: regenerate it once even if it looks current, because a comparison cannot detect a changed password
    """
    if not site.nodes[goal.host].configs.address:
        return None
    source = next(iter(recovery_config.list_config_sources(site)), "")
    if not source:
        return plan_missing_recovery_config(goal.host, site)
    is_due = (anew and not goal.did(DERIVE_CONFIG)) or recovery_config.is_config_outdated(goal.host, source, site)
    return Step(DERIVE_CONFIG, goal.host, source=source) if is_due else None


def plan_cluster_creation(goal: Goal, purpose: Purpose, site: Site) -> Step:
    """Return the step that isolates an empty host or, once it is isolated, creates a cluster on it.

    If clients could reach the host's previous cluster, its isolation marker may be outdated, so it is isolated again.
    """
    is_in_doubt = goal.accepts("WAS_OPENED") and not goal.did(ISOLATE)
    if is_in_doubt or lacks_isolation(goal.host, goal, site):
        return Step(ISOLATE, goal.host)
    return Step(CREATE, goal.host, purpose=purpose)


def lacks_isolation(host: str, goal: Goal, site: Site) -> bool:
    """Return whether an empty host must be isolated. Firewall rules left by an earlier run may admit other hosts."""
    node = site.nodes[host]
    if not node.inventory.uses_firewall:
        return not node.isolated
    return not node.is_cut_off or not goal.did(ISOLATE)


def plan_lifting_isolation(cluster: Cluster, site: Site) -> Step | None:
    """Return the step that removes network isolation from a cluster's next isolated node."""
    for host in site.hosts_with(cluster.name):
        if site.nodes[host].isolated:
            return Step(LIFT_ISOLATION, host)
    return None


def must_finish_redirection(goal: Goal, site: Site) -> bool:
    """Return whether an unfinished redirection must be repeated, because it may have moved only some clients."""
    is_done_by_hand = goal.accepts("REDIRECT_FAILED")
    return site.redirection_has_parts and not goal.did(REDIRECT) and not is_done_by_hand


def plan_member_record(production: Cluster, site: Site) -> Step | None:
    """Return the step that records the current members, if the store can record them.

    The step is skipped during initial setup.
    """
    if not site.store or not site.store.accepted or not site.can_record or store_knows_members(site):
        return None
    return Step(RECORD_MEMBERS, cluster=production.name)
