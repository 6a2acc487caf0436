# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What must be true before a run changes a host: it is the right one, and production can do without it. Pure."""

from __future__ import annotations

import typing as t

from ..._base.hostnames import check_hostname
from ..._base.names import may_be_same_node, normalise_name
from ..._base.output.playbook_commands import format_command
from ..facts.site_facts import production_works
from ..messages.remedies import Remedy, RemedyAction, build_remedy
from ..plan_types import DELAY, Goal, Refusal, Step
from ..site import Site
from .shared_refusals import build_module_refusals, check_cluster_was_asked, refuse_untrusted_certificate

_FIND_OUT_WHY = build_remedy(f"find out why: {format_command('cluster_status')}")


def is_the_right_host(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host has the serial number and the address that the inventory says."""
    yield from build_module_refusals(step.host, site.nodes[step.host].inventory.identity_problems)


def has_the_expected_hostname(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The host calls itself as the inventory or its cluster does. No module creates or wipes a cluster otherwise."""
    node = site.nodes[step.host]
    if normalise_name(node.hostname) != node.name:
        yield from build_module_refusals(step.host, check_hostname(step.host, node.inventory.node, node.hostname))


def would_be_found_as_member(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The run knows under which name the host appears in the cluster. A join needs no more, and overlooks a domain."""
    node = site.nodes[step.host]
    if not node.inventory.node and not may_be_same_node(node.name, node.hostname):
        yield from has_the_expected_hostname(goal, step, site)


def commands_are_for_the_host(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The commands of the step name no other host, and its task files can run. A command acts on the host it names."""
    problems = site.nodes[step.host].inventory.command_problems
    yield from build_module_refusals(step.host, [reason for name, reason in problems if name in step.kind.needs])


def config_is_of_production(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """The config.yaml comes from a member of production. Any other host may have any file, so a person decides."""
    if site.nodes[step.source].cluster == site.production().cluster:
        return
    path = site.nodes[step.host].inventory.config_path
    why = f"{path} is missing or unreadable on {step.host}. "
    why += f"The run can copy the file from {step.source}, but it may differ from production's"
    yield Refusal("CONFIG_MISSING", step.host, why, Remedy(RemedyAction.PUT_CONFIG, step.host, path), DELAY)


def can_be_spared_for_a_rehearsal(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production has a quorum while a rehearsal occupies the DR node. Cleaning up is always allowed."""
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
        yield Refusal("PRODUCTION_SILENT", step.host, why, Remedy(RemedyAction.FAIL_OVER, step.host))


def can_be_spared_for_a_test(goal: Goal, step: Step, site: Site) -> t.Iterator[Refusal]:
    """Production seems to run while ``test_dr_node`` occupies the DR node."""
    if goal.kind != "test_node":
        return
    production = site.production_cluster()
    # On the first day, people may not have set yet what it takes to ask its API.
    if production and (production.has_quorum or production.certificate_problem or production.misfits):
        return
    why = f"cannot confirm that production is operational, so {step.host} may be needed for a failover"
    yield Refusal("PRODUCTION_SILENT", step.host, why, _FIND_OUT_WHY)
