# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares a DR node's recovery configuration file with production's ``config.yaml``. No side effects."""

from __future__ import annotations

import operator

from ....module_utils._base.output.playbook_commands import build_prepare_command
from ....module_utils._base.problems import UNCHECKED, Problem, Way
from ....module_utils._base.settings.appliance import format_appliance_keys
from ....module_utils._lifecycle.survey import config_outline
from ..site import Site


def list_config_sources(site: Site) -> list[str]:
    """Return the production members whose ``config.yaml`` was read, except guests, whose copy may be outdated."""
    production = site.production_cluster()
    if not production:
        return []
    members = [host for host in site.hosts_with(production.name) if site.nodes[host].name not in production.guests]
    return [host for host in members if site.nodes[host].configs.of_node]


def check_members_agree(site: Site) -> Problem | None:
    """Return a reason if the members have different files, in which case production's configuration is unknown."""
    outlines = {host: site.nodes[host].configs.of_node for host in list_config_sources(site)}
    first = next(iter(outlines), "")
    for other, outline in outlines.items():
        if sections := config_outline.list_differing_sections(outlines[first], outline, operator.eq):
            why = (
                f"config.yaml differs between {first} and {other} in {', '.join(sections)}, so either file may be "
                "outdated"
            )
            remedy = "copy the current file over the others, or delete the outdated ones"
            return Problem("CONFIG_DIFFERS", why, remedy, risk=UNCHECKED)
    return None


def check_config_derivation(host: str, source: str, site: Site) -> Problem | None:
    """Return the reason why a host's recovery file cannot be generated from the ``config.yaml`` on ``source``."""
    node = site.nodes[source]
    return site.nodes[host].configs.objection(node.configs.of_node, f"{node.inventory.config_path} on {source}")


def is_config_outdated(host: str, source: str, site: Site) -> bool:
    """Return whether a host's recovery file differs from the file that would be generated now."""
    configs = site.nodes[host].configs
    return configs.lacks_address or bool(configs.differences(site.nodes[source].configs.of_node))


def check_recovery_config(host: str, site: Site) -> Problem | None:
    """Return a problem with a DR node's recovery file that should be fixed while production is still running."""
    configs = site.nodes[host].configs
    members = list_config_sources(site)
    if not configs.recovery_path or not members or host in members:
        return None
    source = members[0]
    if configs.address and (against := check_config_derivation(host, source, site)):
        return Problem(against.code, f"cannot generate the config.yaml for {host}: {against.message}", against.ways)
    if configs.address and not configs.of_recovery:
        return Problem("CONFIG_MISSING", f"{host} does not have a recovery config.yaml yet", _advise_preparing(host))
    if not configs.of_recovery:
        # This case is reported by the failover's own refusal.
        return None
    return check_members_agree(site) or _check_config_is_current(host, source, site)


def _advise_preparing(host: str) -> Way:
    return Way("generate the file", build_prepare_command(host))


def _check_config_is_current(host: str, source: str, site: Site) -> Problem | None:
    if not is_config_outdated(host, source, site):
        return None
    configs = site.nodes[host].configs
    if configs.lacks_address:
        return Problem("CONFIG_DIFFERS", _describe_missing_address(host, site), _advise_preparing(host))
    sections = ", ".join(configs.differences(site.nodes[source].configs.of_node))
    why = f"the recovery config.yaml on {host} differs from production's current file in {sections}"
    by_hand = (
        f"Update {configs.recovery_path} on that host. To have the file generated instead, set "
        f"{format_appliance_keys('recovery_address')} and remove {format_appliance_keys('recovery_config_path')}. If "
        "the difference is intentional, declare it in dsm_attested"
    )
    return Problem("CONFIG_DIFFERS", why, _advise_preparing(host) if configs.address else by_hand)


def list_config_notes(host: str, site: Site) -> list[str]:
    """Return a note if the recovery file does not contain the configured virtual address."""
    configs = site.nodes[host].configs
    if not configs.of_recovery or not configs.lacks_address:
        return []
    return [
        f"The run will continue although {_describe_missing_address(host, site)}. Delete the file to regenerate it."
    ]


def _describe_missing_address(host: str, site: Site) -> str:
    configs = site.nodes[host].configs
    return (
        f"{configs.recovery_path} on {host} does not contain {configs.address}, the value of "
        f"{format_appliance_keys('recovery_address')}"
    )
