# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Filters that make the decisions of playbooks, so that this logic is Python and not Jinja."""

from __future__ import annotations

import importlib
import ipaddress
import os
import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import watch_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import names, reasons
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers import bandwidth, pem, secret_trimming
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.settings import site_task_files, variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster import local_node
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.config import config_addresses
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database import relabelling
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import backup_config_rules, reason_wording
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.guards import member_responses
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._readiness import scenarios
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship import ship_plan, source_cleanup, source_clocks
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import replica_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils import _legacy_filters
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._action import observation_cache, stopwatch
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory import (
    discovery,
    host_selection,
    inventory_filters,
    known_sources,
    standby_nodes,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._inventory.checks import command_checks, preflight
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import failed_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._recovery_kit import kit_task_files, site_data
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._redirect import (
    dns_records,
    haproxy,
    isolation_endpoints,
    task_files,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import (
    appliance_options,
    backup_size,
    become,
    controller_files,
    duration_settings,
    host_text,
    host_variables,
    retention_mistakes,
    role_options,
    setting_lookup,
    value_checks,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import (
    awx,
    config_selection,
    host_key_files,
    setup_report,
    store_setup,
    watcher_config,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup.appliance import appliance_check
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status import advice, layout_report, rejoin_failures

#: Collection with the modules for AWX. Only playbook ``awx_setup`` needs it, so it is not a dependency.
AWX_COLLECTION = "ansible_collections.awx.awx"


def awx_objects(
    kit: t.Mapping[str, t.Any],
    wish: t.Mapping[str, t.Any],
    site: t.Mapping[str, t.Any],
    found: t.Mapping[str, t.Any],
) -> t.Any:
    """Return the objects that AWX should have. Templates such as ``{{ api_key }}`` are for AWX, not for Ansible."""
    return host_variables.never_templated(awx.objects(kit, wish, awx.Site(**site), found))


def awx_problems(
    kit: t.Mapping[str, t.Any], wish: t.Mapping[str, t.Any], site: t.Mapping[str, t.Any]
) -> list[dict[str, t.Any]]:
    """Return everything that is missing or wrong, before the first request to AWX."""
    found = awx.reasons(kit, wish, awx.Site(**site), os.environ)
    try:
        importlib.import_module(AWX_COLLECTION)
    except ImportError:
        found.insert(0, awx.COLLECTION_MISSING)
    return [reason.as_dict() for reason in found]


def commands_of(
    given: t.Mapping[str, t.Any],
    where: str,
    host: str = "",
    looked: t.Iterable[t.Mapping[str, t.Any]] = (),
    articles: str = variables.ARTICLES,
) -> dict[str, t.Any]:
    """Return the programs that the operator's commands start, and what is wrong with these commands."""
    here = command_checks.programs(given, where)
    found = [
        {
            "program": result["__discover_program"],
            "rc": result.get("rc"),
            "host": host if result["__discover_program"] in here else "",
        }
        for result in looked
        if "__discover_program" in result
    ]
    return {
        "here": here,
        "controller": command_checks.programs(given, "controller"),
        "reasons": [reason.as_dict() for reason in command_checks.problems(given, found, articles)],
    }


def label_plan(
    checked: t.Mapping[str, t.Any],
    nodes: t.Iterable[t.Mapping[str, t.Any]],
    steps: t.Iterable[t.Any] = (),
    accept: t.Iterable[str] = (),
) -> dict[str, t.Any]:
    """Plan a change of data centre labels, from the result of module ``datacenter_label``."""
    return relabelling.plan(checked["before"], checked["after"], nodes, steps, accept)


def missing_nodes(status: t.Mapping[str, t.Any], waits: t.Iterable[t.Mapping[str, t.Any]] = ()) -> list[dict[str, str]]:
    """Return the nodes that have not rejoined the cluster."""
    return rejoin_failures.missing(status["nodes"], {str(wait["__recover_nodes_node"]): wait for wait in waits})


def or_default(value: t.Any, default: t.Any) -> t.Any:
    """Return the default for null and empty text. Unlike ``default(x, true)``, this keeps 0 and false."""
    return default if value is None or (isinstance(value, str) and not value.strip()) else value


def recipients(files: t.Mapping[str, str]) -> dict[str, list[str]]:
    """Return each certificate in the files once, and what is wrong with the files that cannot be used."""
    certificates: list[str] = []
    unusable = []
    for path, text in files.items():
        try:
            found = pem.certificates(text)
            if "PRIVATE KEY" in text:
                raise pem.Damaged("it also contains a private key")
        except pem.Damaged as error:
            unusable.append(f"{path} ({error if text else 'it does not exist or is empty'})")
        else:
            certificates += [block.text for block in pem.blocks(found, "CERTIFICATE")]
    return {"certificates": list(dict.fromkeys(certificates)), "unusable": unusable}


def resolved(name: str, dns: bool = True) -> str:
    """Return the IP address of a host, or an empty string. Without ``dns``, names are not resolved."""
    found = names.address(str(name or ""))
    if found and not dns and ipaddress.ip_address(found).is_loopback:
        return ""  # other hosts cannot reach a node at this address
    if found or not name or not dns:
        return found or ""
    return (local_node.resolve(str(name)) or [""])[0]


def scenario_problems(scenario: t.Any) -> list[dict[str, t.Any]]:
    """Return why a scenario is not understood, as checks of role ``preflight``."""
    return [{**reason.as_dict(), "refuse": True} for reason in scenarios.problems(scenario)]


def store_plan(seen: dict[str, t.Any], wish: dict[str, t.Any]) -> dict[str, t.Any]:
    """Plan the setup of a store. Delivery hosts print their ``authorized_keys`` after their host keys."""
    shown = [result["stdout"].partition("authorized:")[2] for result in seen["host_keys"] if "stdout" in result]
    plan = store_setup.plan(wish, {**seen, "authorized_keys": [{"content": lets_in} for lets_in in shown]})
    return {**plan, "reasons": [*plan["reasons"], *timer_problems(wish)]}


def timer_problems(wish: t.Mapping[str, t.Any]) -> list[dict[str, t.Any]]:
    """Return the durations and counts at which the timers of a store would fail, when nobody is watching."""
    if not wish.get("timers"):
        return []
    given = wish.get("timer_variables") or {}
    checked = {name: given.get(name) for name in (*variables.DURATIONS, "dsm_keep_history")}
    return value_problems(checked) + duration_settings.problems({"backup_store_timer_spread": wish.get("timer_spread")})


def list_retention_slips(known: t.Mapping[str, t.Any]) -> list[dict[str, t.Any]]:
    """Return the reasons not to delete anything with the variables of this host."""
    given = host_variables.read(known, (*retention_mistakes.AGES, retention_mistakes.HISTORY))
    return [reason.as_dict() for reason in retention_mistakes.find_slips([str(name) for name in known], given)]


def value_problems(given: t.Mapping[str, t.Any]) -> list[dict[str, t.Any]]:
    """Return what is wrong with the values of variables, such as a password that YAML has read as a number."""
    return [reason.as_dict() for name, value in given.items() for reason in value_checks.wrong(name, value)]


def watch_reasons(
    references: list[t.Any], metrics: str | None, authority: str = "", notify_on: t.Iterable[t.Any] = ()
) -> list[dict[str, t.Any]]:
    """Return why the quorum watcher cannot use these options. ``authority``: the CA file on the controller."""
    found = watch_rules.reference_reasons(references) + watch_rules.metrics_reasons("dsm_watch_metrics", metrics or "")
    found += watch_rules.notify_reasons(notify_on)
    if authority and not os.path.isfile(authority):
        remedy = "correct dsm_api_ca, or omit it to use the CAs of the system"
        found.append(reasons.Reason("CA_MISSING", f"{authority} does not exist on the controller", remedy))
    return [reason.as_dict() for reason in found]


def witnesses(
    results: list[dict[str, t.Any]], clusters: t.Collection[str] = (), recovery_of: dict[str, t.Any] | None = None
) -> dict[str, t.Any]:
    """Summarise the responses of members. With the event log ``recovery_of``, only those of the newest recovery count.

    Members of a recovery that the log does not know count, too.
    """
    if recovery_of is not None:
        log = EventLog(recovery_of.get("folded"))
        marked = [
            result["fingerprint"] for result in results if (result.get("marker") or {}).get("purpose") == "recovery"
        ]
        clusters = [cluster for cluster in marked if cluster == log.newest or not log.generation(cluster)] or ["none"]
    return member_responses.summarise(results, clusters)


#: Those that begin with an underscore are private, and can change at any time.
FILTERS: dict[str, t.Callable[..., t.Any]] = {
    "_advice": advice.advise,
    "_next_step": advice.find_next_step,
    "_api_port": appliance_options.port,
    "_appliance_read": appliance_check.read,
    "_appliance_tested": appliance_check.tested,
    "_audit_told_apart": backup_config_rules.told_apart,
    "_automatic_steps": site_task_files.automatic,
    "_awx_roles": awx.roles_of,
    "_by_variable": role_options.by_variable,
    "_clock_hosts": source_clocks.hosts_to_ask,
    "_clock_skews": source_clocks.skews,
    "_become": become.uses_become,
    "_bytes_per_second": bandwidth.bytes_per_second,
    "_command_seconds": stopwatch.seconds_of_commands,
    "_dns_records": dns_records.records,
    "_duration": duration_settings.in_words,
    "_retention_slips": list_retention_slips,
    "_duration_problems": duration_settings.problems,
    "_failed_commands": failed_commands.described,
    "_failed_tasks": task_files.failure,
    "_former_cluster": ship_plan.former_cluster,
    "_from_host": host_text.as_text,
    "_haproxy_replaced": haproxy.replaced,
    "_haproxy_switch": haproxy.switch,
    "_haproxy_unswitched": haproxy.unswitched,
    "_host_keys_discovered": host_key_files.discovered,
    "_host_keys_of_inventory": host_key_files.of_inventory,
    "_host_keys_of_job": host_key_files.of_job,
    "_hosts_of_task_files": kit_task_files.hosts_of,
    "_isolation_file": task_files.isolation_file,
    "_kept_from": isolation_endpoints.endpoints,
    "_kind_of_step": site_task_files.kind_of,
    "_merge_findings": site_task_files.merge_findings,
    "_merge_sources": known_sources.merge_sources,
    "_nsupdate_failure": dns_records.nsupdate_failure,
    "_nsupdate_findings": dns_records.nsupdate_findings,
    "_nsupdate_problem": dns_records.nsupdate_problem,
    "_reported_cluster": observation_cache.reported_cluster,
    "_request_to_redirect": site_task_files.request,
    "_rival_of": ship_plan.rival_of,
    "_sources_in_use": known_sources.select_sources_in_use,
    "_route53_failure": dns_records.route53_failure,
    "_route53_findings": dns_records.route53_findings,
    "_route53_problem": dns_records.route53_problem,
    "_run_time": stopwatch.run_time,
    "_named_endpoints": inventory_filters.named_endpoints,
    "_scenario": scenarios.understood,
    "_scenario_problems": scenario_problems,
    "_seconds": duration_settings.seconds,
    "_selection": host_selection.selection,
    "_setting": setting_lookup.setting,
    "_vault_passwords": site_data.vault_passwords,
    "_setting_in": setting_lookup.setting_in,
    "_standing_for": role_options.standing_for,
    "_task_file": task_files.path_of,
    "_task_file_problems": task_files.of_steps,
    "_trimmed": secret_trimming.trimmed,
    "_untried_steps": task_files.untried,
    "_watched": watcher_config.watched,
    "_watcher_config": watcher_config.following,
    "_watchers": watcher_config.installed,
    "_with_address": config_addresses.replaced,
    "dsm_abort_reasons": _legacy_filters.abort_reasons,
    "dsm_awx_complete": awx.complete,
    "dsm_awx_notification": awx.notification_fields,
    "dsm_awx_objects": awx_objects,
    "dsm_awx_problems": awx_problems,
    "dsm_awx_steps": awx.steps,
    "dsm_backup_choice": _legacy_filters.backup_choice,
    "dsm_backup_size": backup_size.backup_size,
    "dsm_clean_plan": source_cleanup.summary,
    "dsm_cluster_status": inventory_filters.cluster_status,
    "dsm_codes": reasons.codes,
    "dsm_commands": commands_of,
    "dsm_config_first": config_selection.first,
    "dsm_config_problems": config_selection.problems,
    "dsm_controller_path": controller_files.paths,
    "dsm_path_on": controller_files.on,
    "dsm_destination": inventory_filters.destination,
    "dsm_discovery": inventory_filters.discovered,
    "dsm_endpoints": inventory_filters.endpoints,
    "dsm_expansion_plan": _legacy_filters.expansion_plan,
    "dsm_expansion_shortfall": reason_wording.shortfall,
    "dsm_hosts_of_cluster": _legacy_filters.hosts_of_cluster,
    "dsm_hosts_to_read": discovery.hosts_to_read,
    "dsm_inventory_problems": inventory_filters.inventory_problems,
    "dsm_items": names.items,
    "dsm_known": inventory_filters.known,
    "dsm_label_plan": label_plan,
    "dsm_labels": inventory_filters.labels,
    "dsm_layout_of": inventory_filters.layout,
    "dsm_missing_nodes": missing_nodes,
    "dsm_node_report": _legacy_filters.node_report,
    "dsm_node_state": _legacy_filters.node_state,
    "dsm_nodes": inventory_filters.dsm_nodes,
    "dsm_or": or_default,
    "dsm_preflight": preflight.checked,
    "dsm_preparation_reasons": _legacy_filters.preparation_reasons,
    "dsm_preparation_steps": _legacy_filters.preparation_steps,
    "dsm_production": inventory_filters.production,
    "dsm_quorum": layout_report.simulate,
    "dsm_recipients": recipients,
    "dsm_recovery_kit": site_data.site,
    "dsm_recovery_plan": _legacy_filters.recovery_plan,
    "dsm_replacement_plan": _legacy_filters.replacement_plan,
    "dsm_replicate_report": replica_rules.report,
    "dsm_resolved": resolved,
    "dsm_sentences": reason_wording.sentences,
    "dsm_setup_report": setup_report.report,
    "dsm_ship_clocks": _legacy_filters.ship_clocks,
    "dsm_ship_cluster": ship_plan.cluster,
    "dsm_ship_hashes": ship_plan.hashes,
    "dsm_ship_report": ship_plan.report,
    "dsm_ship_sources": ship_plan.sources,
    "dsm_sources": inventory_filters.sources,
    "dsm_standby": standby_nodes.standby,
    "dsm_store_plan": store_plan,
    "dsm_store_units": store_setup.units,
    "dsm_target": inventory_filters.target,
    "dsm_value_problems": value_problems,
    "dsm_watch_reasons": watch_reasons,
    "dsm_witnesses": witnesses,
}


#: Filters for users, each with a page in this directory. ``__internal.py`` has the others.
FOR_USERS = ("dsm_backup_size", "dsm_quorum")


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {name: FILTERS[name] for name in FOR_USERS}
