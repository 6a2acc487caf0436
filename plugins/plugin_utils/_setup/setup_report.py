# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Combines the results of the ``check_setup`` playbook into one report."""

from __future__ import annotations

import os
import typing as t
from dataclasses import dataclass, field, replace
from datetime import datetime, timezone

from ...module_utils._base import module
from ...module_utils._base.problems import UNCHECKED, Problem
from ...module_utils._base.reasons import split_by_acceptance
from ...module_utils._base.settings.variables import find_variable_default
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._cluster.local_node import resolve_host_name
from ...module_utils._cluster.log_records import FoldedLog
from ...module_utils._ship import recovery_places
from ...module_utils._store.packed_catalogue import unpack_backups
from .._assessment.checks.transfers import judge_scp_doubt
from .._assessment.findings import Finding
from .._assessment.readiness_input import ReadinessInput
from .._assessment.setup_problems import build_setup_warning, list_setup_problems
from .._assessment.standby_hosts import StandbyHost
from .._common.hostnames import check_hostname
from .._common.summary_fields import CAUTION, Entry, SummaryFields
from .._inventory import backup_destinations, connection_variables, inventory_filters, safe_settings
from .._inventory.checks import recovery_destination, setup_check
from .._inventory.checks.setup_findings import (
    ApiFindings,
    ControllerFindings,
    HostFindings,
    NextPlaybookFindings,
    StoreFindings,
)
from .._inventory.inventory_problems import HostResponses, list_inventory_problems
from .._inventory.site_inventory import SiteInventory
from .._plan.facts.readiness_facts import InventoryFacts, Member
from .._plan.observe import observed_appliance
from .._plan.observe.host_reports import ReportedEndpoint
from .._plan.site import InventoryHost
from .._settings import (
    backup_size,
    derived_variables,
    host_text,
    host_variables,
    inventory_lines,
    schedule_targets,
    tested_releases,
)
from .._shipping import store_routes
from . import config_selection, recovery_account

Known = t.Mapping[str, t.Any]
ByHost = t.Mapping[str, Known]
#: Working directory of all execution environments that ansible-builder creates
EXECUTION_ENVIRONMENT = "/runner"


@dataclass(frozen=True)
class SetupFindings:
    """Everything that ``check_setup`` has found. Hosts without an entry were not surveyed."""

    hosts: t.Mapping[str, HostFindings] = field(default_factory=dict)
    store: StoreFindings = field(default_factory=StoreFindings)
    controller: ControllerFindings = field(default_factory=ControllerFindings)
    api: ApiFindings = field(default_factory=ApiFindings)
    next_playbooks: t.Mapping[str, NextPlaybookFindings] = field(default_factory=dict)
    #: By production node: the result with which ``configure_backup`` would begin
    configs: t.Mapping[str, Known] = field(default_factory=dict)
    #: By host: the connection variables that would speed it up
    faster_settings: t.Mapping[str, t.Sequence[str]] = field(default_factory=dict)


class SetupReport(t.NamedTuple):
    #: The problems that block the setup
    reasons: list[Problem]
    fields: SummaryFields


class _Setup(SiteInventory):
    """The inventory, together with the findings on each host."""

    def __init__(
        self,
        hostvars: ByHost,
        groups: t.Mapping[str, t.Sequence[str]],
        renamed: t.Mapping[str, str],
        found: SetupFindings,
    ) -> None:
        super().__init__(hostvars, groups, renamed)
        self.found = found
        self.results = {host: found.hosts.get(host, HostFindings()) for host in self.hosts}
        self.store_host = next(iter(self.members["dsm_store"]), "")
        self.store = found.store
        self.store_survey = self.results.get(self.store_host, HostFindings())
        self.backups: t.Sequence[Known] = unpack_backups(dict(self.store.backups)).get("backups") or []
        self.folded_log: FoldedLog = self.store.events.get("folded") or FoldedLog()

    def node_name(self, host: str) -> str:
        """Return a host's Kubernetes name."""
        return str(self.variables[host].get("dsm_node_name") or host)

    def described(self, host: str) -> InventoryHost:
        """Return a node's inventory settings in the form that the planner uses."""
        address = derived_variables.derive_host_address(
            host, host_variables.evaluate_variables(self.hostvars[host], ("ansible_host", "dsm_address"))
        )
        service_address = str(self.variables[host].get("dsm_service_address") or "").strip()
        owner = self._recovery_address_owner(host)
        return InventoryHost(
            host, self.node_name(host), address, service_address=service_address, recovery_address_owner=owner
        )

    def _recovery_address_owner(self, node: str) -> str:
        """Return the store or delivery host that already uses a node's recovery address."""
        report = self.results[node].cluster
        if not observed_appliance.read_recovery_address(report):
            return ""

        def variables_in(group: str) -> dict[str, Known]:
            return {
                host: host_variables.evaluate_variables(self.hostvars[host], host_variables.SOURCES)
                for host in self.members[group]
            }

        addresses = derived_variables.list_store_and_delivery_addresses(
            variables_in("dsm_store"), variables_in("dsm_backup_sources")
        )
        reported = (self.store_survey.cluster.get("host") or {}).get("addresses") or ()
        addresses += [(self.store_host, address) for address in reported]
        return observed_appliance.find_recovery_address_owner(addresses, report)

    def is_prepared(self, host: str) -> bool:
        """Return whether a host is a DR node that has previously joined production."""
        return host in self.members["dsm_dr_nodes"] and bool(
            EventLog(self.folded_log).find_last_join(self.node_name(host))
        )

    def datacenter(self, host: str) -> str:
        """Return a host's data centre according to the inventory, or an empty string."""
        given = self.variables[host].get("dsm_datacenter")
        # YAML reads ON as true, which is reported as a wrong value.
        return "" if isinstance(given, bool) else str(given or "")

    def clusters(self) -> list[Known]:
        """Return the cluster as reported by each production node. The entry for an unreachable node is empty."""
        return [self.results[host].cluster.get("cluster") or {} for host in self.members["dsm_nodes"]]


def build_setup_report(
    hostvars: ByHost,
    groups: t.Mapping[str, t.Sequence[str]],
    names: t.Mapping[str, str],
    found: SetupFindings,
    accept: t.Sequence[str] = (),
    inventories: t.Sequence[str] = (),
) -> SetupReport:
    """Return all setup problems, plus notes for the user."""
    setup = _Setup(hostvars, groups, names, found)
    known = _describe_site(setup)
    forecast, lack_of_room = _forecast_store_space(setup)
    notes: list[Entry] = [*forecast]
    notes += _advise_on_safe_settings(setup)
    notes += connection_variables.describe_slow_hosts(found.faster_settings)
    notes += connection_variables.describe_missing_forks({host: hostvars[host] for host in setup.hosts})
    notes += _list_delivery_notes(setup)
    notes += recovery_account.list_confinement_notes(setup.store.account)
    scp_notes, scp_risks = _judge_scp_protocol(setup, known)
    notes += scp_notes
    notes += host_text.list_unpatched_ansible_notes()
    notes += tested_releases.list_untested_ansible_notes()
    reasons = [
        *list_inventory_problems(setup, inventories, _collect_responses(setup)),
        *_check_groups(setup),
        *_check_inventory_choices(setup),
        *_check_recovery_backups(setup),
        *_check_store_routes(setup),
        *scp_risks,
        *_check_execution_environment(setup),
        *setup_check.merge_host_reasons(_check_hosts(setup)),
        *list_setup_problems(known),
        *_check_production(setup, known),
        *_check_canary(setup),
        *_check_preflight_ended(setup),
        *lack_of_room,
    ]
    standing, _accepted = split_by_acceptance(list(dict.fromkeys(reasons)), accept)
    hard = [reason for reason in standing if reason.is_hard]
    hard += map(Problem.from_dict, setup_check.merge_refusals(_list_refusals(setup, known)))
    # They block nothing here, so no option is offered: in a job template, a bare code accepts too much.
    soft = [reason for reason in standing if not reason.is_hard]
    fields = SummaryFields(warning=soft, note=notes)
    if soft and not hard:
        fields = fields._replace(result=["Nothing blocks the setup, but review these warnings."], severity=CAUTION)
    elif not hard:
        fields = fields._replace(result=["Nothing is wrong with the setup."])
    return SetupReport(hard, fields)


def _list_refusals(setup: _Setup, known: ReadinessInput) -> t.Iterator[setup_check.ForeseenRefusal]:
    """Yield the refusals found by the preflight checks of the playbooks that run next."""
    nodes = [host for host in setup.members["dsm_nodes"] if host in setup.found.configs]
    configs = [setup.found.configs[host] for host in nodes]
    path = str(setup.given.get("dsm_config_path") or find_variable_default("dsm_config_path"))
    for of_files in config_selection.check_config_files(configs, nodes, path):
        yield setup_check.ForeseenRefusal("configure_backup", "production", of_files)
    # On the first day, configure_backup runs before the preparation.
    ended_before = ("BACKUP_NOT_CONFIGURED", "BACKUP_NOT_APPLIED") if nodes else ()
    held = [node.host for node in known.held_nodes]
    for host, found in setup.found.next_playbooks.items():
        if setup.node_name(host) in held:
            # It keeps its DSM version for now, so it is not about to be prepared.
            continue
        for playbook, reasons in found.refusals.items():
            for reason in reasons:
                if reason["code"] not in ended_before:
                    yield setup_check.ForeseenRefusal(playbook, host, reason)


def _check_preflight_ended(setup: _Setup) -> list[Problem]:
    """Return a reason if any host failed or became unreachable during the next playbooks' preflight checks."""
    unfinished = [host for host, found in setup.found.next_playbooks.items() if found.pending]
    if not unfinished:
        return []
    message = f"{', '.join(unfinished)}: the preflight checks for the next playbooks did not finish"
    return [Problem("NOT_READ", message, "fix the failure on these hosts and rerun")]


def _check_groups(setup: _Setup) -> list[Problem]:
    """Report groups that contradict the event log."""
    node_groups = [setup.names[group] for group in ("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes")]
    production = inventory_filters.find_current_production(
        setup.store.events, setup.groups, setup.hostvars, node_groups, "refuse"
    )
    return [Problem.from_dict(reason) for reason in production["reasons"]]


def _check_inventory_choices(setup: _Setup) -> list[Problem]:
    """Return an error for each decision that was left in the inventory."""
    choices = inventory_lines.list_inventory_decisions(setup.hostvars, setup.hosts)
    return [choice.as_reason() for choice in choices]


def _collect_responses(setup: _Setup) -> HostResponses:
    return HostResponses(
        searches=list(_list_program_searches(setup)),
        sections=[results.sections for results in setup.results.values()],
        listings=setup.store.listings,
    )


def _check_store_routes(setup: _Setup) -> t.Iterator[Problem]:
    """Report the DR nodes to which the store cannot copy a backup."""
    for host in setup.members["dsm_dr_nodes"]:
        scans = {"results": setup.store.routes.get(host, ())}
        yield from store_routes.check_store_route(setup.store_host, host, scans, setup.results[host].host_keys)


def _check_recovery_backups(setup: _Setup) -> list[Problem]:
    """Return warnings if a restored cluster's backups would be missing or at risk."""
    host = next(iter(setup.members["dsm_dr_nodes"]), "")
    if not host or not setup.broken[host].keys().isdisjoint(recovery_destination.VARIABLES):
        return []
    given = setup.variables[host]
    reports = {name: results.cluster for name, results in setup.results.items()}
    places = backup_destinations.read_delivery_places(
        setup.hostvars, setup.store_host, setup.members["dsm_backup_sources"], setup.members["dsm_nodes"], reports
    )
    # A wrong key or type is reported with the variables.
    reported = {reason.code for reason in setup_check.check_variables({host: given}, {})}
    refused = recovery_destination.check_recovery_backup_settings(given, places.production)
    return [
        *(replace(reason, risk=UNCHECKED) for reason in refused if reason.code not in reported),
        *recovery_destination.check_recovery_destination(given, places),
        *setup_check.check_recovery_directories(setup.store_host, setup.store_survey),
        *recovery_account.check_account_owner(setup.store.account),
        *_check_delivery_trial(setup),
    ]


def _check_delivery_trial(setup: _Setup) -> list[Problem]:
    """Return the failed delivery tests as warnings. A module that could not run is reported elsewhere."""
    tried = setup.store.delivery
    failed = tried["reasons"] if "worked" in tried else ()
    return [replace(Problem.from_dict(reason), risk=UNCHECKED) for reason in failed]


def _judge_scp_protocol(setup: _Setup, known: ReadinessInput) -> tuple[list[str], list[Problem]]:
    """Return a reason if the recovery account may refuse the nodes' ``scp``, or a note if DSM does not use it."""
    standby = setup.hosts_of("dsm_dr_nodes", "dsm_spare_nodes")
    of_rule = recovery_account.describe_scp_doubt(
        {host: setup.results[host].openssh for host in standby}, setup.store.account
    )
    doubt = setup.store.delivery.get("scp_doubt") or of_rule
    if not doubt:
        return [], []
    fact = judge_scp_doubt(known, doubt)
    return ([], [build_setup_warning(fact)]) if isinstance(fact, Finding) else ([f"{fact.message}."], [])


def _list_delivery_notes(setup: _Setup) -> list[str]:
    """Return notes on which delivery tests passed and which were not run."""
    tried = setup.store.delivery
    if not tried or tried.get("skipped"):
        return []
    if "worked" in tried:
        reported_elsewhere = tried["doubts"] if tried.get("scp_doubt") else ()
        return [*tried["worked"], *(note for note in tried["untried"] if note not in reported_elsewhere)]
    if "error_code" in tried:
        return [f"Delivery to {recovery_places.BACKUP} was not tested because of {tried['error_code']}."]
    return [
        (
            f"Delivery to {recovery_places.BACKUP} was not tested: the test requires dsm_store_python, which "
            "prepare_dr_node installs."
        )
    ]


def _check_execution_environment(setup: _Setup) -> list[Problem]:
    return setup_check.check_execution_environment(setup.given) if os.path.isdir(EXECUTION_ENVIRONMENT) else []


def _check_hosts(setup: _Setup) -> list[Problem]:
    """Check each host's results, serial number, hostname and configuration files."""
    nodes = setup.hosts_of("dsm_nodes", "dsm_dr_nodes", "dsm_spare_nodes")
    reasons = []
    for host in setup.hosts:
        is_only_a_store = host in setup.members["dsm_store"] and host not in nodes
        results = replace(setup.results[host], cluster={}) if is_only_a_store else setup.results[host]
        found = setup_check.check_host_findings(host, results, setup.is_prepared(host))
        identity = results.cluster.get("host")
        serial = setup.variables[host].get("dsm_serial")
        if identity and serial:
            found += module.check_reported_identity(identity, serial=serial)
        reasons += [replace(reason, subject=host) for reason in found]
    reasons += _check_hostnames(setup, nodes)
    reports = {host: setup.results[host].cluster for host in nodes}
    described = [setup.described(host) for host in nodes]
    replaces_an_address = any(map(observed_appliance.read_recovery_address, reports.values()))
    service = _resolve_service(setup) if replaces_an_address else []
    return reasons + setup_check.check_create_configs(described, setup.members["dsm_dr_nodes"], reports, service)


def _check_hostnames(setup: _Setup, nodes: t.Iterable[str]) -> list[Problem]:
    """Report nodes whose hostname differs from the inventory. A mismatch blocks the setup only on a DR node."""
    found = []
    for host in nodes:
        hostname = (setup.results[host].cluster.get("host") or {}).get("name") or ""
        found += [(host, reason) for reason in check_hostname(host, setup.node_name(host), str(hostname))]
    of_dr_nodes = [reason for host, reason in found if host in setup.members["dsm_dr_nodes"]]
    return [replace(reason, subject=host, risk=None if reason in of_dr_nodes else UNCHECKED) for host, reason in found]


def _resolve_service(setup: _Setup) -> list[ReportedEndpoint]:
    """Resolve the service name through DNS, as a plan would. Return nothing if the inventory specifies its address."""
    name = str(setup.given.get("dsm_service_name") or "").strip()
    if not name or setup.given.get("dsm_service_address"):
        return []
    if setup.found.api.service:
        return t.cast("list[ReportedEndpoint]", list(setup.found.api.service))
    try:
        return [ReportedEndpoint(address=address, service=True) for address in resolve_host_name(name)]
    except UnicodeError:  # an invalid DNS name, such as one with two consecutive dots
        return []


def _describe_site(setup: _Setup) -> ReadinessInput:
    """Return what the assessment needs to know about the standby hosts, production and the store."""
    roles = {
        **dict.fromkeys(setup.members["dsm_spare_nodes"], "spare"),
        **dict.fromkeys(setup.members["dsm_dr_nodes"], "dr"),
    }
    standby = [_describe_standby_host(setup, host, role) for host, role in roles.items()]
    # A DR node is temporarily a member while it is prepared.
    guests = {setup.node_name(host) for host in (*roles, *setup.members["dsm_store"])}
    nodes = (node for cluster in setup.clusters() for node in cluster.get("nodes") or () if node["name"] not in guests)
    labels = {node["name"]: str(node.get("datacenter") or "") for node in nodes}
    datacenters = {setup.node_name(host): setup.datacenter(host) for host in setup.members["dsm_nodes"]}
    # Readiness reads the store's variables. A malformed value is reported by the variable checks.
    attested = setup.variables.get(setup.store_host, {}).get("dsm_attested")
    return ReadinessInput(
        now=datetime.now(timezone.utc).timestamp(),
        folded=setup.folded_log,
        backups=setup.backups,
        production=next((cluster for cluster in setup.clusters() if cluster.get("version")), {}),
        standby=standby,
        attested=[entry for entry in attested if isinstance(entry, t.Mapping)] if isinstance(attested, list) else [],
        members={name: Member(labels.get(name, ""), datacenters.get(name, "")) for name in {**labels, **datacenters}},
        inventory=InventoryFacts(stores={host: setup.datacenter(host) for host in setup.members["dsm_store"]}),
    )


def _describe_standby_host(setup: _Setup, host: str, role: str) -> StandbyHost:
    """Return a host with as much of its state as is known. Unreachable hosts are reported by the host checks."""
    report = setup.results[host].cluster
    state = {
        "kind": "empty" if report.get("membership") == "none" else "unknown",
        "version": setup.results[host].version,
        "platform_id": (report.get("host") or {}).get("serial"),
    }
    return StandbyHost(setup.node_name(host), role, setup.datacenter(host), state)


def _check_production(setup: _Setup, known: ReadinessInput) -> list[Problem]:
    """Report production's weak spots, invalid data centre names, and secrets that a restore would lack."""
    clusters = setup.clusters()
    datacenters = [place for member in known.members.values() for place in (member.label, member.datacenter)]
    aside = setup.hosts_of("dsm_dr_nodes", "dsm_spare_nodes", "dsm_store")
    modes = [str(cluster.get("server_mode")) for cluster in clusters]
    restore_steps = [setup.variables[host].get("dsm_restore_steps") for host in setup.members["dsm_dr_nodes"]]
    # Labels are for read-only mode, which a site has not chosen unless it names a data centre.
    unwanted = () if any(datacenters) else ("UNLABELLED",)
    return [
        *(reason for reason in setup_check.check_production_cluster(clusters) if reason.code not in unwanted),
        *setup_check.check_datacenter_names([*datacenters, *map(setup.datacenter, aside)]),
        *setup_check.check_kubernetes_secrets(modes, list(filter(None, restore_steps)), setup.backups),
    ]


def _check_canary(setup: _Setup) -> list[Problem]:
    """Return the reasons why the canary cannot be written. An unreadable API key is reported by the variable checks."""
    if any("dsm_api_key" in broken for broken in setup.broken.values()):
        return []
    return setup_check.check_canary_app(bool(setup.given.get("dsm_api_key")), setup.found.api.canary)


def _list_program_searches(setup: _Setup) -> t.Iterator[Known]:
    """Yield the results of searching for the commands' programs. The controller's have no host."""
    by_host = {host: results.programs for host, results in setup.results.items()}
    for host, programs in {**by_host, "": setup.found.controller.programs}.items():
        for program, is_found in programs.items():
            yield {"program": program, "host": host, "rc": 0 if is_found else 1}


def _forecast_store_space(setup: _Setup) -> tuple[list[str], list[Problem]]:
    """Return a forecast of the store's space, and a reason if it is too small for the backups that retention keeps."""
    free_bytes = setup.store_survey.free_bytes
    if free_bytes is None:
        return [], []
    known = setup.variables[setup.store_host]
    sizes = [int(backup["bytes"]) for backup in setup.backups if backup.get("published") and backup.get("bytes")]
    counts = known.get("dsm_object_counts")
    if not isinstance(counts, t.Mapping):
        counts = {}
    assumptions = []
    if not counts and not sizes:
        counts = backup_size.GUIDELINE
        assumptions.append("dsm_object_counts is not set, so the estimate assumes 100,000 security objects.")
    try:
        size = backup_size.estimate_backup_size(counts, sizes)
        kept = backup_size.count_retained_backups(
            {**known, "schedule": _find_backup_schedule(known)}, datetime.now(timezone.utc)
        )
        history = sum(backup_size.read_history_counts(known).values())
    except ValueError as error:
        return [f"Cannot estimate the backup size: {error}."], []
    lines, reasons = backup_size.forecast_store_space(size, kept, free_bytes, sum(sizes), setup.store_host, history)
    return assumptions + lines, reasons


def _advise_on_safe_settings(setup: _Setup) -> list[str]:
    """Recommend the settings that ``discover`` would write to a new inventory.

    Unreadable settings are reported by the variable checks.
    """
    notes = []
    if not any(safe_settings.TARGET in broken for broken in setup.broken.values()):
        targets = [known.get(safe_settings.TARGET) for known in setup.variables.values()]
        schedule = _find_backup_schedule(setup.given) or _find_configured_schedule(setup)
        default = schedule_targets.choose_default_target(
            {str(_find_backup_schedule(known)) for known in setup.variables.values()}
        )
        notes += safe_settings.advise_on_target(schedule, targets, default)
    if setup.store_host:
        notes += safe_settings.advise_on_history({*setup.variables[setup.store_host], *setup.broken[setup.store_host]})
    return notes


def _find_configured_schedule(setup: _Setup) -> t.Any:
    """Return the backup schedule from a member's ``config.yaml``, if there is one."""
    configs = (results.sections.get("before") or {} for results in setup.results.values())
    schedules = ((config.get("backup") or {}).get("cron_schedule") for config in configs)
    return next(filter(None, schedules), "")


def _find_backup_schedule(known: Known) -> t.Any:
    """Return the backup schedule from a host's variables, if there is one."""
    backup = known.get("dsm_backup")
    configured = backup.get("cron_schedule") if isinstance(backup, t.Mapping) else ""
    return known.get("dsm_backup_schedule") or configured
