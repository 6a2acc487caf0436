# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Rules that must hold before a host is changed: it is the right host, and it can be spared. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base.names import may_be_same_node, normalise_name
from ....module_utils._base.problems import DELAY
from ..._common.hostnames import check_hostname
from ..facts.site_facts import production_works
from ..plan_types import Goal, Refusal, Step
from ..site import Site
from . import remedies
from .shared_refusals import build_module_refusals, check_cluster_was_asked, refuse_untrusted_certificate

_FIND_OUT_WHY = remedies.check_status("find out why")


def is_the_right_host(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host's serial number and address must match the inventory."""
    yield from build_module_refusals(step.host, site.nodes[step.host].inventory.identity_problems)


def has_the_expected_hostname(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host name must match the inventory or the cluster.

    Otherwise, the modules refuse to create or wipe a cluster.
    """
    node = site.nodes[step.host]
    if normalise_name(node.hostname) != node.name:
        yield from build_module_refusals(step.host, check_hostname(step.host, node.inventory.node, node.hostname))


def would_be_found_as_member(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The run must know the name under which the host will appear in the cluster. The domain is ignored for a join."""
    node = site.nodes[step.host]
    if not node.inventory.node and not may_be_same_node(node.name, node.hostname):
        yield from has_the_expected_hostname(goal, step, site)


def commands_are_for_the_host(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The step's commands must not refer to another host, and its task files must be usable.

    A command that refers to another host would act on that host instead.
    """
    problems = site.nodes[step.host].inventory.command_problems
    yield from build_module_refusals(step.host, [reason for name, reason in problems if name in step.kind.needs])


def config_is_of_production(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The config.yaml must come from a production member. A file from any other host needs the operator's approval."""
    if site.nodes[step.source].cluster == site.production().cluster:
        return
    path = site.nodes[step.host].inventory.config_path
    why = f"{path} is missing or unreadable on {step.host}. "
    why += f"The run can copy the file from {step.source}, but it may differ from production's"
    yield Refusal("CONFIG_MISSING", step.host, why, remedies.put_config(step.host, path), DELAY)


def can_be_spared_for_a_rehearsal(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production must have a quorum while a rehearsal occupies the DR node. Cleaning up is always allowed."""
    if goal.kind != "rehearse" or goal.rehearsal_ended or site.production_with_quorum():
        return
    production = site.production_cluster()
    if production and production.certificate_problem:
        yield refuse_untrusted_certificate(production)
    elif unasked := check_cluster_was_asked("PRODUCTION_SILENT", site.production().cluster, site):
        yield unasked
    elif production_works(site):
        why = "production is operational, but this run cannot log in to any of its nodes"
        yield Refusal("PRODUCTION_SILENT", step.host, why, _FIND_OUT_WHY)
    else:
        why = f"production is not operational, so {step.host} may be needed for a failover"
        yield Refusal("PRODUCTION_SILENT", step.host, why, remedies.fail_over(step.host))


def can_be_spared_for_a_test(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production must appear to be running while ``test_dr_node`` occupies the DR node."""
    if goal.kind != "test_node":
        return
    production = site.production_cluster()
    # During initial setup, the settings needed to query production's API may still be missing.
    if production and (production.has_quorum or production.certificate_problem or production.misfits):
        return
    why = f"cannot confirm that production is operational, so {step.host} may be needed for a failover"
    yield Refusal("PRODUCTION_SILENT", step.host, why, _FIND_OUT_WHY)
