# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Combines all results of playbook ``check_setup`` into one report."""

from __future__ import annotations

import os
import typing as t
from dataclasses import replace
from datetime import datetime, timezone

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import Reason, split
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import versions
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import targets, wording
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.observed import remembered
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import Node
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._setup import (
    backup_size,
    check,
    commands,
    discovery,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils import _inventory, _variables

Known = t.Mapping[str, t.Any]
ByHost = t.Mapping[str, Known]
#: Working directory of all execution environments that ansible-builder creates
EXECUTION_ENVIRONMENT = "/runner"
#: What role ``setup_check`` registers on each host, besides its searches for programs
_RESULTS = (
    "user",
    "cluster",
    "config",
    "authority",
    "version",
    "free",
    "backups",
    "events",
    "canary",
    "sections",
    "listings",
)


def report(
    hostvars: ByHost,
    groups: t.Mapping[str, t.Sequence[str]],
    names: t.Mapping[str, str],
    accept: t.Any = (),
) -> dict[str, t.Any]:
    """Return all problems of the setup, and notes for the user."""
    names = {group: names.get(group) or group for group in discovery.GROUPS}
    members = {group: list(groups.get(name) or ()) for group, name in names.items()}
    hosts = list(dict.fromkeys(host for group in members.values() for host in group)) or list(groups.get("all") or ())
    read = {host: _variables.ours(hostvars[host]) for host in hosts}
    known = {host: found for host, (found, _broken) in read.items()}
    seen = {host: _results(hostvars[host]) for host in hosts}
    store = seen[members["dsm_store"][0]] if members["dsm_store"] else _results({})
    log, backups = store["events"], store["backups"].get("backups") or []
    reasons = _inventory_problems(hostvars, groups, names)
    nodes = [names[group] for group in ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes")]
    reasons += [Reason(**one) for one in _inventory.production(log, groups, hostvars, nodes, "refuse")["reasons"]]
    reasons += check.variable_problems(known, {host: broken for host, (_found, broken) in read.items()})
    reasons += check.alike_problems(_inventory.identities(hostvars, groups, nodes))
    reasons += check.standby_problems(members["dsm_dr_nodes"], members["dsm_spare_nodes"])
    given = {name: value for host in reversed(hosts) for name, value in known[host].items()}
    recovery = [one for one in given.get("dsm_recovery_sources") or () if isinstance(one, t.Mapping)]
    sources = _inventory.sources(members["dsm_backup_sources"], hostvars)
    reasons += check.directory_problems(sources, recovery)
    reasons += check.audit_problems(sources + recovery, given, [one["sections"] for one in seen.values()])
    listings = store["listings"].get("results") or ()
    reasons += check.bucket_problems(sources + recovery, given.get("dsm_bucket_credentials"), listings)
    if os.path.isdir(EXECUTION_ENVIRONMENT):
        reasons += check.container_problems(given)
    reasons += commands.problems(given, [look for host in hosts for look in _looked(hostvars[host], host)])
    reasons += commands.unset(given, ("dsm_rehearsal_allowed", "dsm_recovery_sources"))
    standby = [*members["dsm_dr_nodes"], *members["dsm_spare_nodes"]]
    for host in members["dsm_dr_nodes"]:
        given_there = {name: known[host].get(name) for name in commands.FOR_ONE_HOST}
        reasons += targets.command_reasons(given_there, host, standby, known)
    shown: list[Reason] = []
    for host in hosts:
        path = str(known[host].get("dsm_config_path") or "/etc/dsm/config.yaml")
        joined = EventLog(log.get("folded")).joined(str(known[host].get("dsm_node_name") or host))
        shown += check.host_problems(host, seen[host], path, bool(joined) and host in members["dsm_dr_nodes"])
        own, serial = seen[host]["cluster"].get("host"), known[host].get("dsm_serial")
        if own and serial:
            found = module.reported_identity_reasons(own, serial=serial)
            shown += [replace(reason, message=f"{host}: {reason.message}") for reason in found]
    reasons += check.merged(shown + _openers(seen, members, known, log.get("folded") or {}, backups))
    reasons += _production(seen, members, known, backups)
    asked: Known = next((one["canary"] for one in seen.values() if one["canary"]), {})
    if not any("dsm_api_key" in broken for _found, broken in read.values()):
        reasons += check.canary_problems(bool(given.get("dsm_api_key")), asked)
    notes: list[str] = []
    for host in members["dsm_store"][:1]:
        notes, more = _room(store["free"], backups, host, known[host])
        reasons += more
    standing, _accepted = split(list(dict.fromkeys(reasons)), accept)
    hard = [reason.as_dict() for reason in standing if reason.hard]
    soft = wording.sentences(reason.as_dict() for reason in standing if not reason.hard)
    verdict = ["Nothing is wrong with the setup."] if not standing else []
    if soft:
        verdict = ["Also found:" if hard else "Nothing blocks the setup, but look at these findings:"]
    return {"reasons": hard, "notes": notes + soft, "told": verdict + soft + notes}


def _results(variables: Known) -> Known:
    """Return the results of a host. That of a task that did not run is empty."""
    return {name: variables.get(f"__setup_check_{name}") or {} for name in _RESULTS}


def _production(seen: ByHost, members: Known, known: ByHost, backups: t.Sequence[Known]) -> list[Reason]:
    """Return weak spots of production, and hosts that the same disaster would hit."""
    clusters = [seen[host]["cluster"].get("cluster") or {} for host in members["dsm_nodes"]]
    given = {host: known[host].get("dsm_datacenter") for host in known}
    # YAML reads ON as true, which is reported as a wrong value.
    places = {host: "" if isinstance(place, bool) else str(place or "") for host, place in given.items()}
    aside = [host for group in ("dsm_dr_nodes", "dsm_spare_nodes", "dsm_store") for host in members[group]]
    # A DR node is temporarily a member while it is prepared.
    passing = {str(known[host].get("dsm_node_name") or host) for host in aside}
    nodes = [node for one in clusters for node in one.get("nodes") or () if node["name"] not in passing]
    production = {str(node.get("datacenter") or "") for node in nodes} | {places[host] for host in members["dsm_nodes"]}
    found = check.place_problems(production, {host: places[host] for host in aside})
    steps = list(filter(None, (known[host].get("dsm_restore_steps") for host in members["dsm_dr_nodes"])))
    found += check.secrets_problems([str(one.get("server_mode")) for one in clusters], steps, backups)
    return check.production_problems(clusters) + found


def _openers(seen: ByHost, members: Known, known: ByHost, folded: Known, backups: t.Sequence[Known]) -> list[Reason]:
    """Check the DSM releases of the DR and spare nodes, and whether the DR nodes can open a backup."""
    releases = [(seen[host]["cluster"].get("cluster") or {}).get("version") for host in members["dsm_nodes"]]
    production = str(next(filter(None, releases), ""))
    site = remembered(folded, backups)
    reasons = []
    for host in [*members["dsm_dr_nodes"], *members["dsm_spare_nodes"]]:
        version = versions.printed(str(seen[host]["version"].get("stdout") or ""))
        reasons += check.release_problems(host, version, production)
        name, shown = str(known[host].get("dsm_node_name") or host), seen[host]["cluster"]
        # A node that was never prepared is no surprise.
        if host in members["dsm_dr_nodes"] and shown.get("membership") == "none" and EventLog(folded).joined(name):
            serial = (shown.get("host") or {}).get("serial")
            reasons += check.backup_problems(Node(name, str(serial or name), version), site)
    return reasons


def _inventory_problems(
    hostvars: ByHost, groups: t.Mapping[str, t.Sequence[str]], names: t.Mapping[str, str]
) -> list[Reason]:
    """Return the problems for which any playbook would refuse the inventory."""
    needed = [names[group] for group in discovery.GROUPS if group != "dsm_spare_nodes"]
    aside = [names["dsm_dr_nodes"], names["dsm_spare_nodes"]]
    wanted = {"dsm_address": aside, "dsm_backup_source": [names["dsm_backup_sources"]]}
    wanted = {name: [group for group in where if groups.get(group)] for name, where in wanted.items()}
    found = _inventory.inventory_problems(
        groups, needed, wanted, hostvars, production=names["dsm_nodes"], set_aside=aside
    )
    return [Reason(**one) for one in found]


def _looked(seen: Known, host: str) -> t.Iterator[dict[str, t.Any]]:
    """Yield the results of searching programs on a host, and on the controller for this host."""
    for name, where in (("programs", host), ("controller_programs", "")):
        for one in (seen.get(f"__setup_check_{name}") or {}).get("results") or ():
            if "rc" in one:
                yield {"program": one["__setup_check_program"], "host": where, "rc": one["rc"]}


def _room(shown: Known, backups: t.Sequence[Known], host: str, known: Known) -> tuple[list[str], list[Reason]]:
    """Check whether the store has space for the backups that retention keeps. ``shown``: the result of ``df``."""
    free = str(shown.get("stdout") or "").split()
    if not free or not free[-1].isdigit():
        return [], []
    sizes = [int(one["bytes"]) for one in backups if one.get("published") and one.get("bytes")]
    counts = known.get("dsm_object_counts")
    told = []
    if not isinstance(counts, t.Mapping) or not counts:
        counts = {} if sizes else backup_size.GUIDELINE
        told = [] if sizes else ["dsm_object_counts is not set: 100,000 security objects are assumed."]
    backup = known.get("dsm_backup")
    schedule = known.get("dsm_backup_schedule") or (
        backup.get("cron_schedule") if isinstance(backup, t.Mapping) else ""
    )
    try:
        size = backup_size.backup_size(counts, sizes)
        kept = backup_size.copies({**known, "schedule": schedule}, datetime.now(timezone.utc))
    except ValueError as error:
        return [f"The size of backups cannot be estimated: {error}."], []
    lines, reasons = backup_size.forecast(size, kept, int(free[-1]), sum(sizes), host)
    return told + lines, reasons
