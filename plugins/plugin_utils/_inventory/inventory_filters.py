# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Filters that read groups and host variables, and pass them to the playbooks' decision logic."""

from __future__ import annotations

import base64
import os.path
import typing as t
from collections import Counter

from ...module_utils._base import names as base_names
from ...module_utils._base.filesystem.text_encoding import decode_text, split_lines
from ...module_utils._base.problems import Problem
from ...module_utils._base.settings import appliance
from ...module_utils._base.settings.variables import BY_NAME
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._ship import recovery_places
from .._common import unreadable_variables
from .._settings import derived_variables, host_variables, run_state, value_checks, value_origins
from .._status.production_hosts import find_production_hosts
from .._status.second_cluster import find_second_cluster
from . import (
    backup_destinations,
    connection_variables,
    discovery,
    discovery_summary,
    home_destination,
    inventory_file,
    safe_settings,
)
from .checks import setup_check, target_checks
from .host_answers import HostAnswers
from .host_selection import list_own_hosts

#: Connection variables. If all hosts have the same value, ``discover`` writes it only once.
CONNECTION = (
    "ansible_user",
    "ansible_port",
    "ansible_connection",
    "ansible_python_interpreter",
    "ansible_pipelining",
    "ansible_ssh_pipelining",
    "ansible_ssh_private_key_file",
    "ansible_ssh_common_args",
)


def plan_inventory_files(
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]],
    hosts: t.Sequence[str],
    groups: t.Mapping[str, str],
    config_path: str,
    others: t.Sequence[t.Mapping[str, t.Any]] = (),
    directory: str = "inventory",
    output: str = "",
    present: t.Iterable[t.Mapping[str, t.Any]] = (),
    production: t.Sequence[str] = (),
    outdated: bool = False,
    host: str = "localhost",
    wanted: t.Mapping[str, t.Sequence[str]] | None = None,
    appliance: t.Sequence[str] = (),
    gaps: t.Sequence[str] = (),
    checked: t.Mapping[str, t.Any] | None = None,
) -> dict[str, t.Any]:
    """Return the files for ``discover`` to write, or the reasons why it cannot write them.

    :param present: the ``slurp`` results for the existing files
    :param production: the current production hosts
    :param outdated: whether the inventory still lists the former production cluster
    :param host: the host on which the files are written
    :param wanted: the desired node groups, if production's members have changed
    :param appliance: the lines that set ``dsm_appliance``
    :param gaps: messages about appliance settings that could not be read
    :param checked: the fields of an ``ApplianceCheck``
    """
    groups = resolve_group_names(groups, [*discovery.GROUPS, discovery.HOME])
    common = _find_common_connection(hostvars, hosts)
    individual = [name for name in CONNECTION if name not in common]
    seen = [_read_discovered_host(hostvars[name], name, individual) for name in hosts]
    failback = backup_destinations.find_failback(hostvars, seen, groups, production)
    has_failover_destination = failback is not None and failback.shares_destination
    production_has_changed = outdated or bool(wanted) or has_failover_destination
    successor = (
        _build_new_production(hostvars, seen, groups, production, wanted or {}) if production_has_changed else None
    )
    reasons = discovery.check_discovered_hosts(seen, groups["dsm_nodes"], successor)
    if reasons:
        return {"reasons": [reason.as_dict() for reason in reasons], "others": [], "files": [], "fields": {}}

    unnamed = discovery.list_unlisted_member_addresses(seen, groups["dsm_nodes"], successor)
    for result in others:
        address = str(result["__discover_other"])
        proposed = _propose_connection_variables(address, common)
        seen.append(discovery.DiscoveredHost(address, address, cluster=result, given=proposed))
    found = discovery.build_inventory(seen, groups, successor)
    connection = {**common, "ansible_become": True}
    writes_inventory = not output
    variables_yaml = discovery.format_variables_file(
        found, _list_set_variables(hostvars, hosts), {} if writes_inventory else connection, config_path, appliance
    )

    unwritable = ""
    if successor and writes_inventory:
        directory, unwritable = _choose_inventory_directory(hostvars[hosts[0]], directory, host)
    existing, modes = _read_existing_files(present)
    for path, text in existing.items():
        if path.endswith(discovery.VARIABLES_FILE):
            variables_yaml = safe_settings.omit_unless_present(variables_yaml, text)
            variables_yaml = discovery.omit_api_key_unless_present(variables_yaml, text)
    texts = (
        discovery.build_inventory_files(found, directory, variables_yaml, connection)
        if writes_inventory
        else {output: variables_yaml}
    )
    foreign: dict[str, str] = {}
    if existing and writes_inventory:
        # An existing inventory holds more than the hosts report, so only a plain host list starts from scratch.
        begins_anew = not successor and not any(host.groups for host in seen)
        kept = inventory_file.replace_unedited_files(texts, existing, found) if begins_anew else existing
        texts, foreign = inventory_file.update_inventory_files(texts, kept, found, successor)

    cannot_change_files = bool(unwritable or foreign)
    if successor and cannot_change_files:
        lines = discovery.format_manual_changes(
            found, groups, successor, unwritable or _describe_unchangeable_files(foreign)
        )
        steps = [home_destination.MANUAL_STEP.as_dict()] if has_failover_destination else []
        return {"reasons": [], "others": unnamed, "files": [], "fields": {"result": lines, "next": steps}}
    changed = [path for path, text in texts.items() if text != existing.get(path)]
    writes_variables = bool(output) or any(path.endswith(discovery.VARIABLES_FILE) for path in changed)
    to_do = discovery.list_appliance_todos(appliance) if writes_variables else []
    to_do += discovery.list_api_host_todos(found)
    to_do += gaps
    for name in hosts:
        is_unreachable = (hostvars[name].get("__dsm_appliance_read") or {}).get("unreachable")
        if not is_unreachable:
            to_do += discovery.describe_unanswered(name, run_state.read_record(HostAnswers, name))
    summary = discovery.format_next_steps(texts, directory, successor, host, to_do)
    if not successor:
        variables_text = texts.get(output or f"{directory.rstrip('/')}/{discovery.VARIABLES_FILE}", "")
        check = discovery_summary.ApplianceCheck(**(checked or {}))
        summary = summary.extended(discovery_summary.describe_appliance_check(check, variables_text))
        summary = summary.extended(discovery_summary.describe_backup_settings(seen))
    if failback and successor:
        texts, summary = home_destination.follow_failback(texts, summary, failback)
    return {
        "reasons": [reason.as_dict() for reason in discovery.check_file_conflicts(foreign, directory)],
        "others": unnamed,
        "directory": directory,
        "files": _select_files_to_write(texts, existing, modes),
        "forks": connection_variables.propose_forks(len({name for group in found.hosts.values() for name in group})),
        "fields": summary.as_result(),
    }


def resolve_group_names(renamed: t.Mapping[str, str], defaults: t.Iterable[str]) -> dict[str, str]:
    """Map each group's default name to its name in this inventory."""
    return {default: renamed.get(default) or default for default in defaults}


def _describe_unchangeable_files(causes: t.Mapping[str, str]) -> str:
    return "; ".join(f"{path} cannot be changed, {cause}" for path, cause in causes.items())


def _find_common_connection(
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]], hosts: t.Sequence[str]
) -> dict[str, t.Any]:
    """Return the connection variables that have the same value on all hosts."""
    common = {}
    for name in CONNECTION:
        first, *rest = (_read_connection_variable(hostvars[host], name) for host in hosts)
        if first not in (None, "") and all(value == first for value in rest):
            common[name] = first
    return common


def _list_set_variables(hostvars: t.Mapping[str, t.Mapping[str, t.Any]], hosts: t.Sequence[str]) -> set[str]:
    """Return the names of the collection's variables that are set on any of the hosts."""
    found: set[str] = set()
    for host in hosts:
        given, broken = host_variables.read_dsm_variables(hostvars[host])
        found.update(broken, (name for name, value in given.items() if value))
        # For these, 0 and an empty value are choices, too.
        found.update(given.keys() & {safe_settings.TARGET, safe_settings.HISTORY})
    return found


def _choose_inventory_directory(known: t.Mapping[str, t.Any], directory: str, writer: str) -> tuple[str, str]:
    """Return the inventory directory to update with the new production, and any reason that it is not writable.

    Unless the user specifies a directory, the source inventory is updated rather than the default directory.

    :param writer: the host on which files are written
    """
    if known.get("dsm_discover_directory"):
        return directory, ""
    source = str(known.get("inventory_file") or "the inventory")
    directory, name = os.path.split(source)
    if writer != "localhost":
        return directory, f"{source} is on the controller, and files are written on {writer}"
    if name != discovery.HOSTS_FILE:
        return directory, f"{source} was not written by discover"
    return directory, ""


def _read_existing_files(slurped: t.Iterable[t.Mapping[str, t.Any]]) -> tuple[dict[str, str], dict[str, str]]:
    """Return the contents and modes of the files that ``slurp`` read, keyed by path.

    A byte-order mark and Windows line endings are removed, because an editor may have added them to our own files.
    """
    texts = {}
    modes = {}
    for result in slurped:
        if result.get("content") is not None:
            path = str(result["source"])
            texts[path] = "\n".join(split_lines(decode_text(base64.b64decode(result["content"]))))
            modes[path] = result["__discover_there"]["stat"]["mode"]
    return texts, modes


def _select_files_to_write(
    texts: t.Mapping[str, str], existing: t.Mapping[str, str], modes: t.Mapping[str, str]
) -> list[dict[str, str]]:
    """Return the files whose text has changed.

    Existing files keep their mode; new files are readable only by their owner.
    """
    return [
        {"path": path, "text": text, "mode": modes.get(path, "0600")}
        for path, text in texts.items()
        if text != existing.get(path)
    ]


def _build_new_production(
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]],
    seen: t.Sequence[discovery.DiscoveredHost],
    groups: t.Mapping[str, str],
    production: t.Sequence[str],
    wanted: t.Mapping[str, t.Sequence[str]],
) -> discovery.NewProduction:
    """Describe the cluster that has replaced the inventory's production cluster, including the new
    ``dsm_former_sources``.
    """
    former = [host.name for host in seen if groups["dsm_nodes"] in host.groups]
    node_groups = ("dsm_dr_nodes", "dsm_spare_nodes", discovery.HOME)
    new = {ours: wanted[groups[ours]] for ours in node_groups if groups[ours] in wanted}
    if set(former) & {*production, *new.get("dsm_dr_nodes", ())}:
        # The same cluster has moved, with its backup settings.
        return discovery.NewProduction(production, groups=new)
    given, broken = host_variables.read_dsm_variables(hostvars[next(iter(production), seen[0].name)])
    return discovery.NewProduction(
        production,
        former,
        given.get("dsm_recovery_sources") or (),
        bool(given.get("dsm_recovery_backup")) or "dsm_recovery_backup" in broken,
        new or {discovery.HOME: former},
        list_backup_sources([host.name for host in seen if groups["dsm_backup_sources"] in host.groups], hostvars),
        recovery_places.read_scp_destination(given.get("dsm_recovery_backup")),
    )


def _read_connection_variable(known: t.Mapping[str, t.Any], name: str) -> t.Any:
    """Return a host's connection variable, even if it was set on the command line."""
    value = known.get(name)
    return (known.get("__discover_connection") or {}).get(name) if value in (None, "") else value


def _propose_connection_variables(host: str, known: t.Container[str]) -> dict[str, t.Any]:
    answers = run_state.read_record(HostAnswers, host)
    return connection_variables.propose_from_tests(known, answers.interpreter, answers.pipelined)


def _read_discovered_host(known: t.Mapping[str, t.Any], host: str, names: t.Iterable[str]) -> discovery.DiscoveredHost:
    """Return a host's variables and its answers to the ``discover`` role."""
    given = {
        "dsm_datacenter": known.get("dsm_datacenter"),
        **{name: _read_connection_variable(known, name) for name in names},
    }
    given.update(_propose_connection_variables(host, known))
    answers = run_state.read_record(HostAnswers, host)
    return discovery.DiscoveredHost(
        host,
        str(known.get("ansible_host") or host),
        [group for group in known.get("group_names") or () if group != "ungrouped"],
        answers.cluster,
        answers.config,
        str(answers.tls.get("stdout") or ""),
        answers.dsm["rc"] == 0 if "rc" in answers.dsm else None,
        {name: value for name, value in given.items() if value not in (None, "")},
        answers.route,
    )


def list_api_endpoints(
    hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]], port: int = 0, host: str = ""
) -> list[dict[str, t.Any]]:
    """Return each host's name, address and API port, and the name in its certificate.

    :param port: overrides each host's own API port
    """
    known = [(name, hostvars[name]) for name in hosts if name in hostvars]
    found = [(name, variables.get("dsm_address") or variables.get("ansible_host")) for name, variables in known]
    more = {"host": host} if host else {}
    return [
        {"name": name, "address": str(address), "port": port or _read_node_api_port(hostvars, name), **more}
        for name, address in found
        if address
    ]


def _read_node_api_port(hostvars: t.Mapping[str, t.Mapping[str, t.Any]], host: str) -> int:
    """Return a node's API port. A node that is not in the inventory uses the first host's port."""
    known = hostvars[host if host in hostvars else next(iter(hostvars))] if hostvars else {}
    return appliance.read_api_port(host_variables.read_variables(known, ["dsm_appliance"]).get("dsm_appliance"))


def normalize_endpoints(given: t.Iterable[t.Mapping[str, t.Any]], host: str = "") -> list[dict[str, t.Any]]:
    """Convert user-supplied endpoints to the format of :func:`list_api_endpoints`.

    Only ``address`` is required.
    """
    more = {"host": host} if host else {}
    return [
        {
            "name": entry.get("name") or entry["address"],
            "address": entry["address"],
            "port": entry.get("port") or 443,
            **more,
        }
        for entry in given
    ]


def list_dsm_nodes(
    groups: t.Mapping[str, t.Sequence[str]],
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]],
    names: t.Iterable[str],
    others: t.Collection[str] = (),
) -> list[str]:
    """Return the DSM nodes: the hosts in the named groups, plus any other host that has a ``dsm_address``.

    After a recovery, the former production hosts are not in any group.

    :param others: hosts that are known not to be nodes
    """
    found = [host for name in names for host in groups.get(name) or ()]
    # Ansible collects all variables of a host each time it is looked up, and each host of a play asks this.
    decided = {*found, *others}
    known = [host for host in list_own_hosts(groups) if host not in decided and host in hostvars]
    found += [
        host for host in known if host_variables.read_variables(hostvars[host], ["dsm_address"]).get("dsm_address")
    ]
    return [host for host in dict.fromkeys(found) if host not in others]


def check_inventory(
    groups: t.Mapping[str, t.Sequence[str]],
    needed: t.Iterable[str],
    variables: t.Mapping[str, t.Iterable[str]] | None = None,
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]] | None = None,
    sources: t.Iterable[t.Mapping[str, t.Any]] = (),
    **more: t.Any,
) -> list[dict[str, t.Any]]:
    """Return the inventory's problems as plain dictionaries.

    :param sources: the backup sources that the caller has derived, perhaps from a part of ``dsm_backup``
    """
    known = _read_required_values(groups, variables or {}, hostvars or {})
    for source in sources:
        if "dsm_backup_source" in known.get(source.get("name", ""), ()):
            known[source["name"]]["dsm_backup_source"] = source
    compared = (str(more.get("production") or ""), *more.get("set_aside", ()))
    more["identities"] = collect_host_aliases(hostvars or {}, groups, compared)
    explained = _explain_missing_sources(known, hostvars or {})
    more.update(variables=variables, hostvars={host: given for host, given in known.items() if host not in explained})
    needed = list(needed)
    found = target_checks.check_inventory(groups, needed, **more) + list(dict.fromkeys(explained.values()))
    if hostvars:
        hosts = [host for group in (*compared, *needed) for host in groups.get(group) or ()]
        of_hosts = {host: value_origins.hide_inventory_decisions(hostvars, host) for host in dict.fromkeys(hosts)}
        found += _check_values(of_hosts, groups.get("all") or ())
    return [reason.as_dict() for reason in found]


def _read_required_values(
    groups: t.Mapping[str, t.Sequence[str]],
    required: t.Mapping[str, t.Iterable[str]],
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]],
) -> dict[str, dict[str, t.Any]]:
    """Return the explicit or derived values of each host's required variables.

    :param required: the groups and hosts that need each variable
    """
    found: dict[str, dict[str, t.Any]] = {}
    for variable, names in required.items():
        hosts: set[str] = set()
        for name in names:
            hosts.update(groups.get(name) or [name])
        for host in hosts:
            if host in hostvars:
                given = host_variables.read_variables(hostvars[host], {variable, *host_variables.SOURCES})
                found.setdefault(host, {})[variable] = derived_variables.derive_variable(variable, host, given)
    return found


def _explain_missing_sources(
    required: t.Mapping[str, t.Mapping[str, t.Any]], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]
) -> dict[str, Problem]:
    """Return the hosts that have no backup source because ``dsm_backup`` is incomplete or unreadable."""
    found = {}
    for host, given in required.items():
        if "dsm_backup_source" in given and not given["dsm_backup_source"]:
            backup = host_variables.read_variables(hostvars[host], ["dsm_backup"]).get("dsm_backup")
            if incomplete := target_checks.check_scp_destination(backup):
                found[host] = incomplete
            for name, error in host_variables.find_unreadable_variables(["dsm_backup"], hostvars[host].get).items():
                found[host] = unreadable_variables.build_unreadable_reason(name, error)
    return found


def _check_values(hosts: t.Mapping[str, t.Mapping[str, t.Any]], names: t.Iterable[str]) -> list[Problem]:
    """Find names that YAML has converted to another type, and invalid variables that were set for this run."""
    named = {host: _select_readable(known, value_checks.NAMES) for host, known in hosts.items()}
    nodes = [str(host_names["dsm_node_name"]) for host_names in named.values() if host_names.get("dsm_node_name")]
    first = next(iter(hosts.values()), {})
    said = _select_readable(first, value_checks.TYPED)
    unreadable = {host: _find_unreadable_names(known) for host, known in hosts.items()}
    wrong = [reason for reason in setup_check.check_variables(named, unreadable) if reason.is_hard]
    return wrong + value_checks.check_run_variables(said, [*names, *nodes])


def _select_readable(known: t.Mapping[str, t.Any], names: t.Collection[str]) -> dict[str, t.Any]:
    """Return the readable variables, keeping the types that YAML assigned to them."""
    return {name: known[name] for name in host_variables.evaluate_variables(known, names)}


def _find_unreadable_names(known: t.Mapping[str, t.Any]) -> dict[str, str]:
    """Return Ansible's error for each unreadable variable that would otherwise count as unset and skip a check."""
    errors = host_variables.find_unreadable_variables([name for name in _READ_LENIENTLY if name in known], known.get)
    # Earlier releases cannot distinguish an undefined variable from braces in a string. The planner checks each step.
    detects_undefined = not host_variables.BEFORE_2_19
    stopping = {}
    for name, error in errors.items():
        is_needed = detects_undefined and BY_NAME[name].if_unreadable.stops_playbooks
        if is_needed or unreadable_variables.is_closed_vault(error):
            stopping[name] = error
    return stopping


#: Variables that would be treated as unset if reading them failed, so the inventory check must report the failure.
_READ_LENIENTLY = [
    name
    for name, variable in BY_NAME.items()
    if variable.if_unreadable.stops_playbooks or variable.if_unreadable.locked_vault_stops_playbooks
]
#: Addresses that do not identify a host
_SHARED = frozenset(("localhost", "127.0.0.1", "::1"))


def read_datacenter_labels(hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]) -> dict[str, str]:
    """Return the data centre of each node."""
    return {
        str(hostvars[host].get("dsm_node_name") or host): str(hostvars[host]["dsm_datacenter"])
        for host in hosts
        if hostvars[host].get("dsm_datacenter")
    }


def count_nodes_by_datacenter(
    hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]
) -> dict[str, t.Any]:
    """Count the nodes in each data centre. If any node has none, all nodes count as being in one data centre."""
    given = [hostvars[host].get("dsm_datacenter") for host in hosts]
    # What YAML has read as true or false stays so, and is refused with the layout.
    places = [place if isinstance(place, bool) else str(place or "") for place in given]
    labelled = "" not in places
    return {"layout": dict(Counter(places if labelled else ["production"] * len(places))), "labelled": labelled}


def list_backup_sources(
    hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]
) -> list[dict[str, t.Any]]:
    """Return the backup source of each host that has one."""
    return [
        found
        for found in (
            derived_variables.derive_backup_source(host, host_variables.read_variables(hostvars[host]))
            for host in hosts
        )
        if found
    ]


def choose_target_hosts(
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]],
    groups: t.Mapping[str, t.Sequence[str]],
    group: str,
    host: str = "",
    confirm: str = "",
    first: bool = True,
) -> str:
    """Return a playbook's target: the specified host, the confirmed host, or else the group or its first host."""
    # Names are often pasted with blanks.
    host = str(host or "").strip()
    typed = str(confirm or "").strip()
    confirm = typed.lower()
    if host:
        return host
    hosts = list(groups.get(group) or ())
    if typed in hosts:
        return typed
    if confirm:
        for candidate in hosts:
            if confirm == candidate.lower():
                return candidate
            if candidate not in hostvars:
                continue
            # The inventory check reports a name that cannot be read.
            known = host_variables.evaluate_variables(hostvars[candidate], ["dsm_node_name"])
            if confirm == str(known.get("dsm_node_name") or "").lower():
                return candidate
    return hosts[0] if hosts and first else group


def resolve_move_destination(
    groups: t.Mapping[str, t.Sequence[str]], pattern: t.Any, dead: t.Any = ()
) -> dict[str, list[str]]:
    """Return the ``hosts`` that production is moving to, and any ``unknown`` names.

    :param pattern: hosts and groups
    """
    names = base_names.parse_item_list(pattern, " ,:\n")
    found = dict.fromkeys(host for name in names for host in groups.get(name, (name,)))
    return {
        "hosts": [host for host in found if host in groups["all"] and host not in dead],
        "unknown": [host for host in found if host not in groups["all"]],
    }


def collect_host_aliases(
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]], groups: t.Mapping[str, t.Sequence[str]], names: t.Iterable[str]
) -> dict[str, list[str]]:
    """Return the other names, addresses and serial numbers of the hosts in the named groups."""
    hosts = dict.fromkeys(host for group in names for host in groups.get(group) or ())
    return {host: list_host_aliases(hostvars[host]) for host in hosts if host in hostvars}


def list_host_aliases(variables: t.Mapping[str, t.Any]) -> list[str]:
    """Return a host's aliases. A host with its own port may share ``ansible_host``, so that is omitted."""
    found = host_variables.read_variables(
        variables, ("dsm_node_name", "dsm_address", "dsm_serial", "ansible_host", "ansible_port")
    )
    if found.pop("ansible_port", None):
        found.pop("ansible_host", None)
    number = base_names.parse_serial(str(found.pop("dsm_serial", None) or ""))
    return [
        *([number] if number else []),
        *(str(value) for value in found.values() if value and str(value) not in _SHARED),
    ]


def find_current_production(
    log: t.Mapping[str, t.Any],
    groups: t.Mapping[str, t.Sequence[str]],
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]],
    names: t.Sequence[str],
    then: str,
    asked: t.Mapping[str, t.Any] | None = None,
    read: t.Mapping[str, t.Any] | None = None,
) -> dict[str, t.Any]:
    """Return the current production hosts, and whether a second cluster is also running.

    :param names: the group names for the production, DR and spare nodes, optionally followed by the home nodes' group
    :param asked: the ``health_info`` result; see :func:`find_second_cluster`
    :param read: the ``cluster_info`` results
    """
    names = [*names, "dsm_home_nodes"][:4]
    hosts_by_group = [(name, groups.get(name) or ()) for name in names]
    events = EventLog(log.get("folded"))

    store_knows_cluster = bool(log.get("known"))
    in_groups = collect_host_aliases(hostvars, groups, names) if store_knows_cluster else {}
    found = find_production_hosts(log, hosts_by_group, in_groups, then)

    log_has_other_clusters = bool(events.list_other_clusters())
    own_hosts = list_own_hosts(groups) if log_has_other_clusters else []
    in_inventory = {host: list_host_aliases(hostvars[host]) for host in own_hosts if host in hostvars}
    health_checks = (asked or {}).get("endpoints") or ()
    node_reports = (read or {}).get("results") or ()
    second = find_second_cluster(events, in_inventory, health_checks, node_reports)

    for endpoint in (*found["endpoints"], *second["clusters"]):
        endpoint["port"] = _read_node_api_port(hostvars, endpoint["name"])
    # DR nodes may hold the cluster of a rehearsal, which the watcher cannot tell from a replaced production.
    standby = {host for _group, hosts in hosts_by_group[1:3] for host in hosts}
    retired = [endpoint for endpoint in second["clusters"] if events.is_retired(endpoint["cluster"])]
    watched = [endpoint for endpoint in retired if endpoint["name"] not in standby]
    return {
        **found,
        **second,
        "endpoints": found["endpoints"] or list_api_endpoints(found["hosts"], hostvars),
        "told": [*second["told"], *found["told"]],
        "compared": found["told"],
        "generation": int(events.generation(events.production).get("generation") or 0),
        "replaced": watched,
        "unlisted": [one for one in second["clusters"] if one["name"] not in groups["all"] and then == "report"],
    }
