# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Runs the checks of ``check_setup`` that need no response from a host. Readiness runs them too.

Add such a check here, so that it also affects the verdict.
"""

from __future__ import annotations

import typing as t

from ...module_utils._base.problems import Problem
from ...module_utils._ship import recovery_places
from .._common.unreadable_variables import OPEN_THE_VAULT
from .._redirect import task_files
from . import backup_destinations, discovery, inventory_filters
from .checks import command_checks, recovery_destination, setup_check, target_checks
from .site_inventory import Known, SiteInventory

_NODE_GROUPS = ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes")
_BUCKET_CREDENTIALS = "dsm_bucket_credentials"


class HostResponses(t.NamedTuple):
    """The responses with which some of the checks can find more."""

    #: The searches for the commands' programs
    searches: t.Sequence[Known] = ()
    #: The ``backup_config`` results, which contain production's current backup sections
    sections: t.Sequence[Known] = ()
    #: The listings of the buckets
    listings: t.Sequence[Known] = ()


def list_inventory_problems(site: SiteInventory, paths: t.Sequence[str], responses: HostResponses) -> list[Problem]:
    """Return the errors and warnings about an inventory.

    :param paths: the inventory sources, beside which task files are looked up
    """
    return [
        *_check_groups(site),
        *setup_check.check_variables(site.variables, site.broken),
        *_check_duplicate_hosts(site),
        *_check_sources(site, responses),
        *_check_commands(site, responses.searches),
        *_check_task_files(site, paths),
    ]


def list_inventory_refusals(site: SiteInventory, paths: t.Sequence[str]) -> list[Problem]:
    """Return the reasons why ``check_setup`` would fail, whatever the hosts respond.

    A locked vault is not a fault of the inventory. A scheduled job may lack the password for secrets that it never
    uses, and readiness separately checks those that a failover needs.
    """
    if not site.members["dsm_nodes"]:
        # The hosts were passed to the role as options, so the inventory does not describe the site.
        return []
    problems = dict.fromkeys(list_inventory_problems(site, paths, HostResponses()))
    return [problem for problem in problems if problem.is_hard and OPEN_THE_VAULT not in problem.ways]


def _check_groups(site: SiteInventory) -> list[Problem]:
    """Return the inventory problems that would stop any playbook."""
    names = site.names
    needed = [names[group] for group in discovery.GROUPS if group != "dsm_spare_nodes"]
    aside = [names["dsm_dr_nodes"], names["dsm_spare_nodes"]]
    wanted = {"dsm_address": aside, "dsm_backup_source": [names["dsm_backup_sources"]]}
    wanted = {name: [group for group in where if site.groups.get(group)] for name, where in wanted.items()}
    found = inventory_filters.check_inventory(
        site.groups, needed, wanted, site.hostvars, production=names["dsm_nodes"], set_aside=aside
    )
    return [Problem.from_dict(reason) for reason in found]


def _check_duplicate_hosts(site: SiteInventory) -> list[Problem]:
    node_groups = [site.names[group] for group in _NODE_GROUPS]
    aliases = inventory_filters.collect_host_aliases(site.hostvars, site.groups, node_groups)
    return setup_check.check_duplicate_hosts(aliases)


def _check_sources(site: SiteInventory, responses: HostResponses) -> list[Problem]:
    """Check the places from which the store pulls the backups of production and of a restored cluster."""
    production = backup_destinations.list_production_sources(site.members["dsm_backup_sources"], site.hostvars)
    recovery = recovery_places.list_recovery_sources(site.given)
    sources = [*production, *recovery]
    of_buckets = setup_check.check_buckets(sources, site.given.get(_BUCKET_CREDENTIALS), responses.listings)
    if _BUCKET_CREDENTIALS in site.unread:
        of_buckets = [problem for problem in of_buckets if problem.code != "BUCKET_CREDENTIALS"]
    return [
        *recovery_destination.check_source_patterns(site.given.get("dsm_backup"), production),
        *recovery_destination.check_source_patterns(site.given.get(recovery_places.BACKUP), recovery),
        *setup_check.check_audit_log_separation(sources, site.given, responses.sections),
        *of_buckets,
        *setup_check.check_empty_buckets(production, responses.listings),
    ]


def _check_commands(site: SiteInventory, searches: t.Sequence[Known]) -> list[Problem]:
    """Check the operator's commands."""
    given = {**dict.fromkeys(site.unread, True), **site.given}
    reasons = command_checks.check_site_commands(given, searches)
    reasons += command_checks.check_required_variables(given, ("dsm_rehearsal_allowed", "dsm_recovery_sources"))
    standby = site.hosts_of("dsm_dr_nodes", "dsm_spare_nodes")
    for host in site.members["dsm_dr_nodes"]:
        own_commands = {name: site.variables[host].get(name) for name in command_checks.FOR_ONE_HOST}
        reasons += target_checks.check_hosts_in_commands(own_commands, host, standby, site.variables)
    return reasons


def _check_task_files(site: SiteInventory, paths: t.Sequence[str]) -> list[Problem]:
    """Return the reasons why the task files that isolate nodes and redirect clients could not run here."""
    return [
        reason
        for host in site.hosts_of(*_NODE_GROUPS)
        for name in ("dsm_isolation", "dsm_open_service_steps", "dsm_home_service_steps")
        for reason in task_files.check_task_files(name, site.variables[host].get(name), paths)
    ]
