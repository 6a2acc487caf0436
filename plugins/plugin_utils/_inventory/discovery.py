# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Generates the inventory from the hosts' responses, and updates it after production is replaced. No side effects."""

from __future__ import annotations

import hashlib
import itertools
import json
import re
import typing as t

from ...module_utils._base import names
from ...module_utils._base.output.formatting import format_count
from ...module_utils._base.output.playbook_commands import AnsibleCommand, build_rerun
from ...module_utils._base.parsers import certificate
from ...module_utils._base.parsers.pem import CERTIFICATE
from ...module_utils._base.problems import Problem, Problems, Way, read_ways
from ...module_utils._base.settings import variables
from ...module_utils._cluster.config import config_yaml
from ...module_utils._cluster.parsers import ca_fingerprint
from ...module_utils._lifecycle import backup_config_rules
from .._common import host_access
from .._common.summary_fields import SummaryFields
from . import safe_settings
from .checks.setup_check import explain_unreachable_host, merge_host_reasons
from .host_answers import HostAnswers

Result = t.Mapping[str, t.Any]
#: For each group its hosts with their variables
Groups = dict[str, dict[str, Result]]

#: Default names of the inventory groups, and their purposes
GROUPS = {
    "dsm_nodes": "production cluster members, including nodes that are down",
    "dsm_dr_nodes": "DR nodes; backups are restored only on these hosts",
    "dsm_spare_nodes": "empty nodes with the same DSM version, which join the restored cluster",
    "dsm_backup_sources": "where DSM delivers its backups",
    "dsm_store": "out-of-region backup store, which pulls backups from the delivery hosts",
}
#: The group and the variable that a failback needs
HOME, FORMER = "dsm_home_nodes", "dsm_former_sources"
#: Examples for groups without hosts
_EXAMPLES = {
    "dsm_nodes": "dsm1: {ansible_host: 192.0.2.11}",
    "dsm_dr_nodes": "oor-dsm1: {ansible_host: 203.0.113.11, dsm_datacenter: madrid}",
    "dsm_spare_nodes": "oor-dsm2: {ansible_host: 203.0.113.12, dsm_datacenter: madrid}",
    "dsm_backup_sources": "landing: {ansible_host: 192.0.2.50}",
    "dsm_store": "oor-store: {ansible_host: 203.0.113.50, dsm_datacenter: madrid}",
}
#: Strings that need no quotes in YAML, not even in braces, except for the words below
_PLAIN = re.compile(r"[A-Za-z_/][A-Za-z0-9_./-]*|\d+\.\d+\.\d+\.\d+")
_WORDS = ("y", "n", "yes", "no", "on", "off", "true", "false", "null")
HOSTS_FILE, VARIABLES_FILE, CA_FILE = "hosts.yml", "group_vars/all/dsm.yml", "group_vars/dsm-ca.pem"
#: The parent of our groups. It has the login, which other hosts of the inventory must not get.
SITE_GROUP = "dsm_site"
LOGIN_FILE = f"group_vars/{SITE_GROUP}.yml"
#: The line above the commented-out ``dsm_backup``. A failback looks for it, also in files that earlier releases wrote.
SAVED_BACKUP = "# Value before the failover, kept for failback:"
#: First line of files that playbook ``discover`` writes. Files without it in their opening comments belong to the user.
_HEADER = "# Written by playbook discover."
#: The end of that line, which shows whether the lines below it were edited
_CHECKSUM = re.compile(r" \(as written: ([0-9a-f]{12})\)$")
EXAMPLE = "# UNKNOWN, for example:  hosts: "
#: Matches the output of :func:`_format_cluster_comments`.
_CLUSTER_LINES = re.compile(r"^# \d+ nodes?, fingerprint of the Kubernetes CA: .*(\n# [A-Z_]+: .*)*", re.MULTILINE)
#: Match the ``dsm_appliance`` lines for the vendor's command arguments and for the address that an operator must choose
_ARGUMENTS = re.compile(r" +\w+_args: ")
_RECOVERY_ADDRESS = re.compile(r" +# recovery_address: UNKNOWN")
_BACKUP_ARTICLE = "fortanix-dsm-backup-for-audit-log"
#: Keys of a backup section that say nothing about its destination
_SCHEDULE = ("cron_schedule", "backup_mode", "exclude_auditlog")
#: The account and the directory on the store that the guide proposes for the backups of a restored cluster
_RECOVERY_USER, _RECOVERY_PATH = "dsmbackup", "/home/dsmbackup/recovery"
_RECOVERY_VARIABLES = ("dsm_recovery_backup", "dsm_recovery_sources")
_API_KEY_LINE = 'dsm_api_key: "{{ vault_dsm_api_key }}"  # the API key of the canary app; add it to the vault'
_NO_ROUTE = "the controller cannot reach the nodes' API"
_EXIT_CODE_OF_TIMEOUT = 124
_BUCKET_LINES = (
    "# The bucket that DSM delivers to: UNKNOWN, see docs/options/buckets.md.",
    "# The bucket settings in config.yaml are left unchanged.",
    "# dsm_backup_source:",
    "#   bucket: {type: s3, name: dsm-backups, region: eu-west-1}",
    "#   path: /backups/*",
    '# dsm_bucket_credentials: "{{ vault_dsm_bucket_credentials }}"',
)


class DiscoveredHost(t.NamedTuple):
    """A host and its responses.

    :param name: the inventory name
    :param address: the address that Ansible connects to
    :param cluster: the ``cluster_info`` result
    :param config: the ``backup_config`` result from check mode
    :param tls: the ``openssl s_client`` output for the API, followed by the CA certificate if the host has it
    :param dsm: whether DSM is installed, or None if the host did not answer the query
    :param given: the inventory variables to keep
    :param route: the result of probing the host's API from the controller with ``health_info``
    """

    name: str
    address: str = ""
    groups: t.Sequence[str] = ()
    cluster: Result = {}
    config: Result = {}
    tls: str = ""
    dsm: bool | None = False
    given: Result = {}
    route: Result = {}

    @property
    def called(self) -> list[str]:
        """All names and addresses of the host."""
        host = self.cluster.get("host") or {}
        return [name for name in (host.get("name"), self.name, self.address, *host.get("addresses", ())) if name]

    @property
    def production(self) -> Result:
        """The host's cluster. Empty for a rehearsal, or for a restored cluster that is not yet serving clients."""
        marker = self.cluster.get("marker")
        living = self.cluster.get("membership") == "member" and (not marker or marker.get("opened"))
        return self.cluster.get("cluster") or {} if living else {}


class NewProduction(t.NamedTuple):
    """The new production cluster after a failover or a move, while the inventory still lists the former nodes.

    :param hosts: the inventory hosts that are now production
    :param former: the hosts of the replaced production cluster
    :param sources: ``dsm_recovery_sources``, where the restored cluster delivers its backups
    :param backup: whether the inventory sets ``dsm_recovery_backup``
    :param groups: the new hosts of the other node groups, keyed by default group name
    :param former_sources: the replaced cluster's backup sources, from which ``fail_back`` fetches its final backup
    :param scp: the effective ``scp`` section of ``dsm_recovery_backup``, taking all inventory files into account
    """

    hosts: t.Sequence[str]
    former: t.Sequence[str] = ()
    sources: t.Sequence[Result] = ()
    backup: bool = False
    groups: t.Mapping[str, t.Sequence[str]] = {}
    former_sources: t.Sequence[Result] = ()
    scp: Result = {}

    @property
    def replaced_groups(self) -> list[str]:
        """The groups whose hosts are all replaced."""
        groups = ["dsm_nodes", *self.groups]
        if self.sources:
            groups.append("dsm_backup_sources")
        return groups


class DiscoveredInventory(t.NamedTuple):
    """The discovered hosts and their variables, by group, plus the values that apply to all hosts.

    :param anew: groups whose hosts are all replaced, because production was replaced
    :param store_address: an IP address of the store, if one is known
    :param needs_api_host: true if the controller cannot connect to the API, for example because of a jump host
    """

    hosts: t.Mapping[str, t.Mapping[str, Result]]
    cluster: Result
    service_name: str = ""
    ca: str = ""
    signed_by: str = ""
    backup: Result | None = None
    config_on: str = ""
    leftover: t.Sequence[str] = ()
    anew: t.Sequence[str] = ()
    audit_backup: Result | None = None
    store_address: str = ""
    needs_api_host: bool = False


def select_groups_to_read(
    groups: t.Mapping[str, t.Sequence[str]], production: str, others: t.Iterable[str]
) -> list[str]:
    """Return the groups whose hosts are read. For a list of hosts without groups (``-i dsm1,``), this is ``all``."""
    if not groups.get(production) and groups.get("all") and set(groups["all"]) == set(groups.get("ungrouped") or ()):
        return ["all"]
    return [production, *(group for group in others if groups.get(group) and group != production)]


def check_discovered_hosts(
    seen: t.Sequence[DiscoveredHost], production: str, successor: NewProduction | None = None
) -> list[Problem]:
    """Return the reasons why an inventory cannot be written."""
    asked = _select_production_hosts(seen, production, successor)
    if not asked:
        return Problems.of(
            "NO_MEMBER",
            "none of the inventory hosts is a member of the current production cluster",
            "add a production node to the inventory (for example, as a DR node) and rerun discover",
        )
    found = {str(host.production.get("fingerprint")): host.name for host in asked if host.production}
    if len(found) == 1:
        return []
    if found:
        return Problems.of(
            "SEVERAL_CLUSTERS",
            f"{' and '.join(found.values())} are members of different clusters",
            "specify nodes from one cluster only",
        )
    return merge_host_reasons(_explain_unread_cluster(host) for host in asked)


def build_inventory(
    seen: t.Sequence[DiscoveredHost], groups: t.Mapping[str, str], successor: NewProduction | None = None
) -> DiscoveredInventory:
    """Return the contents of the new inventory.

    :param groups: the source inventory's name for each group in :data:`GROUPS`
    """
    member = next(host for host in _select_production_hosts(seen, groups["dsm_nodes"], successor) if host.production)
    cluster = member.production
    if successor:
        # Nodes of the former production may run again. Prefer the responses of all other hosts.
        seen = sorted(seen, key=lambda host: host.production != cluster)
    with_config = [host for host in seen if "config" in host.config]
    backup = _find_backup_section(with_config, "backup")

    members, others = _split_members(cluster["nodes"], seen)
    hosts: Groups = {group: {} for group in (*GROUPS, HOME)}
    hosts["dsm_nodes"] = members
    anew = successor.replaced_groups if successor else []
    leftover = _sort_into_groups(hosts, others, groups, backup, anew)
    if successor:
        for group, wanted in successor.groups.items():
            hosts[group] = dict(_build_non_member_entry(host) for host in others if host.name in wanted)

    if successor and successor.sources:
        store = next((host for host in seen if groups["dsm_store"] in host.groups), DiscoveredHost("store"))
        hosts["dsm_backup_sources"] = _build_delivery_hosts(successor.sources, seen, store)
    elif not hosts["dsm_backup_sources"]:
        hosts["dsm_backup_sources"] = _derive_delivery_hosts(backup, hosts["dsm_store"])

    service_name, ca, signed_by = _read_service_name_and_ca(member)
    return DiscoveredInventory(
        hosts=hosts,
        cluster=cluster,
        service_name=service_name,
        ca=ca,
        signed_by=signed_by,
        backup=backup,
        config_on=with_config[0].name if with_config else "",
        leftover=leftover,
        anew=anew,
        audit_backup=_find_backup_section(with_config, "auditBackup"),
        store_address=_find_store_address(hosts["dsm_store"], others),
        needs_api_host=_is_api_out_of_reach(seen),
    )


def _is_api_out_of_reach(seen: t.Iterable[DiscoveredHost]) -> bool:
    """Return whether the controller failed to connect to every API that responds locally on its own node."""
    endpoints = [endpoint for host in seen for endpoint in host.route.get("endpoints") or ()]
    answers = [answer for endpoint in endpoints for answer in endpoint["answers"].values()]
    return bool(answers) and not any(answer["connected"] for answer in answers)


def _format_api_host(found: DiscoveredInventory) -> list[str]:
    """Return the line that routes API requests through the store if the controller cannot reach the API."""
    if not found.needs_api_host:
        return []
    if store := next(iter(found.hosts["dsm_store"]), ""):
        return [
            f"dsm_api_host: {format_yaml_scalar(store)}  # CHECK: {_NO_ROUTE}, so this host will receive the API key"
        ]
    return [f"# dsm_api_host: UNKNOWN, the host that sends requests to DSM, because {_NO_ROUTE}"]


def list_api_host_todos(found: DiscoveredInventory) -> list[str]:
    if not found.needs_api_host:
        return []
    return [f'Check dsm_api_host, because {_NO_ROUTE} (docs/options/existing-inventory.md, "A jump host")']


def _find_store_address(stores: t.Container[str], others: t.Sequence[DiscoveredHost]) -> str:
    """Return an IP address of the store, or an empty string."""
    store = next((host for host in others if _build_non_member_entry(host)[0] in stores), None)
    return _choose_own_address(store) if store else ""


def _find_backup_section(with_config: t.Sequence[DiscoveredHost], key: str) -> Result | None:
    """Return a backup section of ``config.yaml``, from the first host that has it."""
    sections = (host.config["before"].get(key) for host in with_config)
    return next(filter(None, sections), None)


def _read_scp_server(backup: Result | None) -> str:
    """Return the host to which a backup section delivers by SCP, or an empty string."""
    scp = (backup or {}).get("scp") or {}
    return str(scp["server_ip"]) if _is_set_and_unmasked(scp.get("server_ip")) else ""


def _is_set_and_unmasked(value: t.Any) -> bool:
    """Return whether a ``config.yaml`` value is set and unmasked. Masked values must never be written back."""
    return bool(value) and backup_config_rules.HIDDEN not in str(value)


def _split_members(
    nodes: t.Iterable[Result], seen: t.Sequence[DiscoveredHost]
) -> tuple[dict[str, Result], list[DiscoveredHost]]:
    """Return the variables of each cluster node, keyed by name, and the remaining hosts."""
    members = {}
    others = list(seen)
    for node in nodes:
        matching = [host for host in others if _is_node(host, node)]
        others = [host for host in others if host not in matching]
        name, host_variables = _build_member_entry(node, matching)
        members[name] = host_variables
    return members, others


def _sort_into_groups(
    hosts: Groups,
    others: t.Sequence[DiscoveredHost],
    groups: t.Mapping[str, str],
    backup: Result | None,
    anew: t.Container[str],
) -> list[str]:
    """Add the non-production hosts to ``hosts``, and return the names of any that the user must assign to a group.

    A host keeps its existing groups, except those in ``anew``. If it has no group, one is inferred.
    """
    by_order = _guess_groups_by_order(others, backup)
    leftover = []
    for host in others:
        own_groups = [default for default, actual in groups.items() if actual in host.groups]
        if not own_groups:
            guessed = by_order.get(host.name) or _guess_group(host, _read_scp_server(backup), hosts)
            if not guessed:
                leftover.append(host.name)
                continue
            own_groups = [guessed]
        for group in own_groups:
            if group not in anew:
                hosts[group].update([_build_non_member_entry(host)])
    return leftover


def _guess_groups_by_order(others: t.Sequence[DiscoveredHost], backup: Result | None) -> dict[str, str]:
    """Assign groups to hosts without DSM by their order, if nothing else distinguishes them."""
    plain = [
        host.name
        for host in others
        if host.dsm is False and not host.groups and host.cluster.get("membership") == "none"
    ]
    if _delivers_to_bucket(backup):
        return dict.fromkeys(plain[:1], "dsm_store")
    # Before backups are configured, the first of two other hosts is the delivery host, the second the store.
    if not _read_scp_server(backup) and len(plain) == 2:
        return dict(zip(plain, ("dsm_backup_sources", "dsm_store"), strict=False))
    return {}


def _derive_delivery_hosts(backup: Result | None, stores: t.Mapping[str, Result]) -> dict[str, Result]:
    """Derive the ``dsm_backup_sources`` hosts from the backup section alone."""
    server = _read_scp_server(backup)
    if server:
        return {_name_delivery_host(server): {"ansible_host": server}}
    if _delivers_to_bucket(backup):
        # The store reads a bucket itself.
        return dict(stores)
    return {}


def format_hosts_file(found: DiscoveredInventory) -> str:
    """Return the text of ``hosts.yml``."""
    lines = [f"{_HEADER} Fill in everything marked UNKNOWN.", "---"]
    lines += [f"{SITE_GROUP}:  # the login settings in {LOGIN_FILE} apply to these groups"]
    lines += [f"  children: {{{', '.join([*GROUPS, HOME, 'dsm_second_store'])}}}"]
    lines += ["all:", "  children:"]
    for group, meaning in {**GROUPS, **({HOME: "the home site for fail_back"} if found.hosts[HOME] else {})}.items():
        lines += [f"    {group}:  # {meaning}"]
        if found.hosts[group]:
            lines.append("      hosts:")
            lines += [f"        {format_host_entry(name, given)}" for name, given in found.hosts[group].items()]
        else:
            lines += ["      hosts: {}", f"      {format_group_example(group)}"]
    if found.leftover:
        lines.append(f"# UNKNOWN: the group of {', '.join(map(_replace_unprintable, found.leftover))}")
    return "\n".join(lines) + "\n"


def format_variables_file(
    found: DiscoveredInventory,
    set_already: t.Container[str],
    connection: Result,
    config_path: str,
    appliance: t.Sequence[str] = (),
) -> str:
    """Return the text of ``group_vars/all/dsm.yml``.

    :param set_already: the variables that the source inventory already sets
    :param connection: connection variables, if this is the only file that is written
    :param appliance: the lines that set ``dsm_appliance``
    """
    lines = [f"{_HEADER} Fill in everything marked UNKNOWN.", "---"]
    if connection:
        lines += [*_format_login_variables(connection), ""]
    lines += _format_cluster_comments(found.cluster)
    if found.service_name:
        lines.append(f"dsm_service_name: {format_yaml_scalar(found.service_name)}  # from the API certificate")
    else:
        lines.append("# dsm_service_name: UNKNOWN, the DNS name that clients use to reach DSM")
    if found.ca:
        lines.append(f'dsm_api_ca: "{{{{ inventory_dir }}}}/{CA_FILE}"  # {_replace_unprintable(found.signed_by)}')
    elif found.signed_by:
        lines.append(
            f"# dsm_api_ca: UNKNOWN, a file containing the CA certificate {_replace_unprintable(found.signed_by)}"
        )
    lines += _format_api_host(found)
    where = (
        f"on {_replace_unprintable(found.config_on)}"
        if found.config_on
        else ("UNKNOWN: not found at this path on any node")
    )
    lines += [
        f"dsm_config_path: {format_yaml_scalar(config_path)}  # {where}",
        "",
        *_format_backup_variable(found.backup),
    ]
    if found.audit_backup:
        lines += _format_audit_variable(found.backup, found.audit_backup)
    if _delivers_to_bucket(found.backup):
        lines += ["", *_BUCKET_LINES]
    if appliance:
        lines += ["", "# Where your appliances differ from the collection's assumptions (docs/reference/appliance.md):"]
        lines += map(_add_review_comment, appliance)
    for purpose, needed in variables.NEEDED.items():
        lines += ["", f"# For {purpose} (see docs/first-day.md for examples):"]
        lines += [_format_needed_variable(name, set_already) for name in needed if name not in _RECOVERY_VARIABLES]
    lines += ["", *_format_replication_variable(set_already)]
    lines += ["", *_format_recovery_variables(found, set_already)]
    schedule = (found.backup or {}).get("cron_schedule")
    lines += ["", *safe_settings.format_safe_settings(schedule, set_already, found.service_name)]
    return "\n".join(lines) + "\n"


def _format_needed_variable(name: str, set_already: t.Container[str]) -> str:
    if name in set_already:
        return f"# {name}: set already"
    return _API_KEY_LINE if name == "dsm_api_key" else _format_unknown_variable(name)


def _format_unknown_variable(name: str) -> str:
    return f"# {name}: UNKNOWN, {variables.describe_variable(name)}"


def omit_api_key_unless_present(new: str, existing: str) -> str:
    """Return the new variables file, without the API key's reference unless the existing file has it.

    Another file in that inventory may set the key, and the reference could override it.
    """
    if _API_KEY_LINE in existing:
        return new
    return new.replace(_API_KEY_LINE, _format_unknown_variable("dsm_api_key"))


def _format_replication_variable(set_already: t.Container[str]) -> list[str]:
    name = "dsm_replication_steps"
    state = "set already" if name in set_already else "UNKNOWN, the commands that raise the database replication"
    return ["# For adding nodes, unless DSM adjusts its replication (docs/reference/moves.md):", f"# {name}: {state}"]


def _format_login_variables(connection: Result) -> list[str]:
    return [
        "# Login settings for the DSM hosts. In group_vars/all, they would also apply to your other hosts.",
        *(f"{name}: {format_yaml_scalar(value)}" for name, value in connection.items()),
    ]


def _add_review_comment(line: str) -> str:
    """Add a CHECK comment to a ``dsm_appliance`` line that an operator must review."""
    if _ARGUMENTS.match(line):
        return f"{line}  # CHECK: from the vendor's help text; may accept a licence or skip a prompt"
    return line


def list_appliance_todos(appliance: t.Sequence[str]) -> list[str]:
    """Return the operator's to-do items for the generated ``dsm_appliance`` lines."""
    steps = []
    if arguments := [line.strip() for line in appliance if _ARGUMENTS.match(line)]:
        steps.append(
            "Check these arguments in dsm_appliance. They come from the vendor's help text and may accept a licence "
            f"or skip a prompt: {'; '.join(arguments)}"
        )
    if any(map(_RECOVERY_ADDRESS.match, appliance)):
        steps.append(
            "Set recovery_address in dsm_appliance to a free address at the DR site (docs/reference/appliance.md)"
        )
    return steps


def describe_unanswered(host: str, answers: HostAnswers) -> list[str]:
    """Return a message listing the queries that timed out on a reachable host."""
    results = {
        "its cluster": answers.cluster,
        "whether DSM is installed": answers.dsm,
        "the API certificate": answers.tls,
        "config.yaml": answers.config,
    }
    subjects = [subject for subject, result in results.items() if _is_unanswered(result)]
    if not subjects:
        return []
    return [
        f"Timed out while querying {host} about {', '.join(subjects)}. Settings may be missing; rerun this playbook."
    ]


def _is_unanswered(result: Result) -> bool:
    return bool(result.get("unreachable") or result.get("no_response")) or result.get("rc") == _EXIT_CODE_OF_TIMEOUT


def build_inventory_files(
    found: DiscoveredInventory, directory: str, variables_yaml: str, connection: Result | None = None
) -> dict[str, str]:
    """Return the text of each inventory file, keyed by path.

    The hosts file comes last, because it completes the inventory.
    """
    login = "\n".join([_HEADER, "---", *_format_login_variables(connection), ""]) if connection else ""
    texts = {
        CA_FILE: found.ca,
        LOGIN_FILE: _add_checksum(login),
        VARIABLES_FILE: _add_checksum(variables_yaml),
        HOSTS_FILE: _add_checksum(format_hosts_file(found)),
    }
    return {f"{directory.rstrip('/')}/{name}": text for name, text in texts.items() if text}


def is_written_by_discover(text: str) -> bool:
    """Return whether this text was written by the ``discover`` playbook. The user may have added comments above it."""
    opening = itertools.takewhile(_is_without_content, text.split("\n"))
    return any(line.startswith(_HEADER) for line in opening)


def _is_without_content(line: str) -> bool:
    return line.partition("#")[0].strip() in ("", "---")


def is_unedited(text: str) -> bool:
    """Return whether a file is unchanged since the ``discover`` playbook wrote it."""
    first, _line_end, rest = text.partition("\n")
    written = _CHECKSUM.search(first)
    return first.startswith(_HEADER) and written is not None and written[1] == _compute_checksum(rest)


def _add_checksum(text: str) -> str:
    first, _line_end, rest = text.partition("\n")
    return f"{first} (as written: {_compute_checksum(rest)})\n{rest}" if is_written_by_discover(text) else text


def _compute_checksum(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def plan_inventory_groups(
    there: t.Mapping[str, t.Mapping[str, t.Iterable[str]]], found: DiscoveredInventory
) -> dict[str, dict[str, Result | None]] | None:
    """Return the hosts that each group should contain, or None if the inventory belongs to another cluster.

    New hosts map to their variables. Existing hosts map to None and keep their variables. Hosts stay in the groups that
    the user chose, unless production was replaced.

    :param there: the hosts of each existing group, with their other names and addresses
    """
    known = {host: names.normalise_names([host, *others]) for hosts in there.values() for host, others in hosts.items()}

    def named(name: str, given: Result) -> str:
        """Return the name of a host in the existing inventory, or an empty string if it is new."""
        if name in known:
            return name
        aliases = [str(given[key]) for key in ("ansible_host", "dsm_address", "dsm_node_name") if key in given]
        own = names.normalise_names([name, *aliases])
        return next((host for host, all_names in known.items() if own & all_names), "")

    def keeping_variables(hosts: t.Mapping[str, Result]) -> dict[str, Result | None]:
        """Return the hosts, with None in place of the variables of any host that is already in the inventory."""
        return {name: None if name in known else given for name, given in hosts.items()}

    members = {named(name, given) or name: given for name, given in found.hosts["dsm_nodes"].items()}
    was_replaced = bool(found.anew)
    shares_a_member = not set(members).isdisjoint(there.get("dsm_nodes", ()))
    if not was_replaced and not shares_a_member:
        return None

    # Hosts that became production leave their other groups.
    leaving = set(members) if was_replaced else set()

    def extended(group: str) -> dict[str, Result | None]:
        """Return the hosts that stay in a group, plus any newly discovered hosts for that group."""
        staying = [name for name in there.get(group, ()) if name not in leaving]
        added = {name: given for name, given in found.hosts[group].items() if not named(name, given)}
        return {**dict.fromkeys(staying), **added}

    wanted: dict[str, dict[str, Result | None]] = {}
    for group, hosts in found.hosts.items():
        keeps_its_hosts = group not in found.anew
        gets_new_variables = group == "dsm_backup_sources"
        if keeps_its_hosts:
            wanted[group] = extended(group)
        elif gets_new_variables:
            wanted[group] = dict(hosts)
        else:
            wanted[group] = keeping_variables(hosts)
    if was_replaced:
        wanted["dsm_nodes"] = keeping_variables(members)
    return wanted


def promote_recovery_variables(text: str, cluster: Result, successor: NewProduction) -> str | None:
    """Update ``group_vars/all/dsm.yml`` after production was replaced: copy ``dsm_recovery_backup`` to ``dsm_backup``.

    The old value is kept as a comment. Return None if the update is impossible because the variable is in another file
    or refers to ``dsm_backup``.
    """
    text = _remove_overridden_proposals(text)
    lines = text.split("\n")
    if successor.backup:
        try:
            blocks = {block.key: block for block in config_yaml.parse_top_level_blocks(text)}
        except config_yaml.ConfigTextError:
            return None
        new = blocks.get("dsm_recovery_backup")
        if not new or re.search(r"\bdsm_backup\b", re.sub(" #.*", "", "\n".join(lines[new.start : new.end]))):
            return None
        old = blocks.get("dsm_backup") or new._replace(end=new.start)
        copied = lines[new.start : new.end]
        replaced = [f"# {line}" for line in lines[old.start : old.end] if line]
        is_first_change = cluster["fingerprint"] not in text and bool(replaced)
        lines[old.start : old.end] = [
            *([SAVED_BACKUP, *replaced] if is_first_change else []),
            copied[0].replace("dsm_recovery_backup", "dsm_backup", 1),
            *copied[1:],
        ]
    # A repeated run would derive them from the new dsm_backup.
    if successor.former_sources and cluster["fingerprint"] not in text:
        lines = [line for line in lines if not line.startswith(f"{FORMER}: [")]
        lines += [format_former_sources(successor.former_sources), ""]
    comments = "\n".join(_format_cluster_comments(cluster))
    return _CLUSTER_LINES.sub(lambda _found: comments, "\n".join(lines), 1)


def format_former_sources(sources: t.Sequence[Result]) -> str:
    """Return the line that sets ``dsm_former_sources``."""
    return f"{FORMER}: {json.dumps(sources)}"


def _remove_overridden_proposals(text: str) -> str:
    """Remove the proposed recovery variables that are redefined further down, since Ansible uses the last value."""
    for name in _RECOVERY_VARIABLES:
        block = re.compile(rf"^{name}:.*\n?(?:[ -].*\n?)*", re.MULTILINE)
        overridden = len(block.findall(text)) - 1
        if overridden > 0:
            text = block.sub("", text, count=overridden)
    return text


def check_file_conflicts(foreign: t.Mapping[str, str], directory: str) -> list[Problem]:
    """Return a reason if existing files would be replaced.

    :param foreign: the reason why each file cannot be kept, keyed by path
    """
    if not foreign:
        return []
    why = "; ".join(dict.fromkeys(foreign.values()))
    elsewhere = Way("to write to another directory", build_rerun(dsm_discover_directory=f"{directory.rstrip('/')}-new"))
    replacing = Way("to replace the files, keeping a copy of each", build_rerun(dsm_discover_replace="true"))
    message = f"nothing was written, because {' and '.join(foreign)} would be replaced ({why})"
    return [Problem("FILE_EXISTS", message, [elsewhere, replacing])]


def format_manual_changes(
    found: DiscoveredInventory, groups: t.Mapping[str, str], successor: NewProduction, why: str
) -> list[str]:
    """Return the manual inventory changes needed after production was replaced, if ``discover`` cannot make them."""
    lines = [f"Nothing was written: {why}. Update the inventory manually:"]
    for group, hosts in found.hosts.items():
        lines.append(f"{groups.get(group, group)}: {', '.join(hosts) or 'no host'}")
    if successor.sources:
        lines += [
            f"dsm_backup_source of {name}: {json.dumps(given['dsm_backup_source'])}"
            for name, given in found.hosts["dsm_backup_sources"].items()
        ]
        lines.append(format_former_sources(successor.former_sources))
    if successor.backup:
        lines.append("dsm_backup: the current value of dsm_recovery_backup")
    return [*lines, *_list_follow_up_notes(successor)]


def _list_follow_up_notes(successor: NewProduction) -> list[str]:
    """Return the reminders to show once the inventory lists the new production cluster."""
    lines = []
    if successor.former:
        former = ", ".join(successor.former)
        lines.append(
            f"Do not start {former} where clients can reach them: they hold the former production cluster. If they "
            "are already running, keep clients away from them."
        )
    if successor.backup or successor.sources:
        lines.append(
            "Before the next disaster, point dsm_recovery_backup and dsm_recovery_sources to a host that would "
            "survive the loss of the new production site"
        )
    return lines


def format_next_steps(
    texts: t.Mapping[str, str],
    directory: str,
    successor: NewProduction | None = None,
    host: str = "localhost",
    to_do: t.Sequence[str] = (),
) -> SummaryFields:
    """Return the summary: the files written, the number of UNKNOWN lines, the ``to_do`` items and the next command."""
    unknown = {path: _count_unknown_lines(text) for path, text in texts.items()}
    fields = SummaryFields(result=[f"The inventory is in {', '.join(texts) if len(texts) == 1 else directory}."])
    steps = [f"Fill in {format_count(left, 'line')} marked UNKNOWN in {path}" for path, left in unknown.items() if left]
    steps += to_do
    check = Way("check the setup", AnsibleCommand("check_setup", inventory=directory))
    if successor:
        result = f"The inventory in {directory} now lists the new production cluster."
        fields = SummaryFields(result=[result], warning=_list_follow_up_notes(successor))
        steps = []
        check = Way("check readiness", AnsibleCommand("report_readiness", inventory=directory))
    if host != "localhost":
        steps.append(f"These files are on {host}. Copy them to where you run playbooks (in AWX, to the project).")
    return fields._replace(next=[*steps, check])


def _count_unknown_lines(text: str) -> int:
    return sum("UNKNOWN" in line and not line.startswith(_HEADER) for line in text.split("\n"))


def format_group_example(group: str) -> str:
    """Return the comment for a group without hosts."""
    return f"{EXAMPLE}{{{_EXAMPLES[group]}}}"


def format_host_entry(name: str, given: Result) -> str:
    """Format a host and its variables as YAML."""
    pairs = ", ".join(f"{key}: {format_yaml_scalar(value)}" for key, value in given.items())
    return f"{format_yaml_scalar(name)}: {{{pairs}}}"


def format_yaml_scalar(value: t.Any) -> str:
    """Format a value as YAML.

    Text that looks like a template is marked as unsafe, so that Ansible does not evaluate it.
    """
    if not isinstance(value, str):
        return json.dumps(value)
    if _PLAIN.fullmatch(value) and value.lower() not in _WORDS:
        return value
    quoted = json.dumps(_replace_unprintable(value), ensure_ascii=False)
    return f"!unsafe {quoted}" if re.search("{[{%#]", value) else quoted


def _replace_unprintable(text: str) -> str:
    """Replace line breaks and control characters in text received from another host."""
    return "".join(character if character.isprintable() else "?" for character in str(text))


def _select_production_hosts(
    seen: t.Sequence[DiscoveredHost], production: str, successor: NewProduction | None = None
) -> list[DiscoveredHost]:
    """Return the production hosts, or all hosts if the inventory does not list any as production."""
    if successor:
        return [host for host in seen if host.name in successor.hosts]
    return [host for host in seen if production in host.groups] or list(seen)


def _explain_unread_cluster(host: DiscoveredHost) -> Problem:
    """Return the reason why a host did not report its cluster."""
    result = host.cluster
    if not result or host_access.diagnose_result(result):
        return explain_unreachable_host(host.name, result)
    if "membership" not in result:
        message = str(result.get("msg") or "module cluster_info failed").strip()
        remedy = read_ways(result) or "rerun with -vvv"
        return Problem(str(result.get("error_code") or "NOT_READ"), message, remedy, subject=host.name)
    if result["membership"] == "none" or result.get("marker"):
        return Problem(
            "NO_MEMBER",
            "not a member of production",
            "specify a node of the cluster that is serving clients",
            subject=host.name,
        )
    has_lost_quorum = (result.get("kubectl_failure") or {}).get("quorum") is False
    if has_lost_quorum:
        message = "cannot read the cluster, because it has no quorum"
        return Problem("CLUSTER_SILENT", message, "start the nodes that are down, then rerun", subject=host.name)
    return Problem(
        "CLUSTER_SILENT",
        f"cannot read the cluster: {result.get('membership_why') or 'its control plane is not responding'}",
        f"run kubectl get nodes on {host.name}, or specify another cluster node",
        subject=host.name,
    )


def _is_node(host: DiscoveredHost, node: Result) -> bool:
    """Return whether a host is the given cluster node."""
    theirs = [str(node["name"]), *node["addresses"]]
    return any(names.may_be_same_node(name, other) for name in host.called for other in theirs)


def _guess_group(host: DiscoveredHost, target: str, hosts: t.Mapping[str, t.Mapping[str, Result]]) -> str:
    """Infer the group of an ungrouped host. Return an empty string if the user must choose."""
    if host.cluster.get("membership") != "none" or host.dsm is None:
        return ""
    if host.dsm:
        return "dsm_spare_nodes" if hosts["dsm_dr_nodes"] else "dsm_dr_nodes"
    if not target:
        return ""
    if any(names.may_be_same_node(target, name) for name in host.called):
        return "dsm_backup_sources"
    return "" if hosts["dsm_store"] else "dsm_store"


def _build_member_entry(node: Result, ours: t.Sequence[DiscoveredHost]) -> tuple[str, Result]:
    """Return the name and variables of a production node, even if it is not in the source inventory."""
    host = ours[0] if ours else DiscoveredHost(str(node["name"]), str((node["addresses"] or [""])[0]))
    address = next((names.parse_address(text) for text in node["addresses"] if names.parse_address(text)), "")
    return _build_host_entry(host, str(node["name"]), address or "", node.get("datacenter"))


def _build_non_member_entry(other: DiscoveredHost) -> tuple[str, Result]:
    """Return the name and variables of a host that is not a production node."""
    identity = other.cluster.get("host") or {}
    dsm_address = _choose_own_address(other) if other.dsm else ""
    return _build_host_entry(other, str(identity.get("name") or other.name), dsm_address, None)


def _choose_own_address(host: DiscoveredHost) -> str:
    """Return Ansible's address for a host if the host owns it, otherwise its first IP address, otherwise ""."""
    addresses = list((host.cluster.get("host") or {}).get("addresses") or ())
    reached = names.parse_address(host.address)
    if reached in names.normalise_names(addresses) or not addresses:
        return reached or ""
    return str(addresses[0])


def _build_host_entry(
    host: DiscoveredHost, calls_itself: str, address: str, datacenter: str | None
) -> tuple[str, Result]:
    """Return a host's name and variables.

    An ungrouped host is named after its hostname, including the domain if one was given.
    """
    calls_itself = names.normalise_name(calls_itself)
    is_fqdn = names.normalise_name(host.name).startswith(f"{calls_itself}.")
    name = host.name if host.groups or is_fqdn else calls_itself
    given = {
        "ansible_host": host.address if host.address != name else "",
        "dsm_address": address,
        "dsm_node_name": calls_itself if address and calls_itself != name else "",
        "dsm_datacenter": datacenter or host.given.get("dsm_datacenter"),
        "dsm_serial": (host.cluster.get("host") or {}).get("serial") if address else "",
        **{key: value for key, value in host.given.items() if key != "dsm_datacenter"},
    }
    return name, {key: value for key, value in given.items() if value not in (None, "")}


def _name_delivery_host(address: str) -> str:
    """Return a name for a delivery host that is known only by its address."""
    return f"landing-{address.replace(':', '-')}" if names.parse_address(address) else address


def _build_delivery_hosts(
    sources: t.Sequence[Result], seen: t.Sequence[DiscoveredHost], store: DiscoveredHost
) -> dict[str, Result]:
    """Return a host for each backup source."""
    hosts: dict[str, Result] = {}
    for source in sources:
        host = _find_source_host(source, seen, store)
        name = str(source.get("name") or host.name)
        if name in hosts:
            name = f"{name}-{len(hosts) + 1}"
        reached = {"ansible_host": host.address} if host.address not in ("", name) else {}
        hosts[name] = {**reached, **host.given, "dsm_backup_source": source}
    return hosts


def _find_source_host(source: Result, seen: t.Sequence[DiscoveredHost], store: DiscoveredHost) -> DiscoveredHost:
    """Return the host that matches a source's name or address.

    A source without an address is a directory on the store.
    """
    for host in seen:
        if host.name == source.get("name"):
            return host
    address = str(source.get("address") or "")
    if not address:
        return store
    for host in seen:
        if any(names.may_be_same_node(address, name) for name in host.called):
            return host
    return DiscoveredHost(_name_delivery_host(address), address)


def _format_cluster_comments(cluster: Result) -> list[str]:
    """Return comment lines about the cluster."""
    nodes = len(cluster["nodes"])
    fingerprint = _replace_unprintable(cluster["fingerprint"])
    return [
        f"# {format_count(nodes, 'node')}, fingerprint of the Kubernetes CA: {fingerprint}",
        *(f"# {spot['code']}: {_replace_unprintable(spot['message'])}" for spot in cluster.get("thin_spots") or ()),
    ]


def _read_service_name_and_ca(member: DiscoveredHost) -> tuple[str, str, str]:
    """Return the service name, the CA certificate and the CA's name, from a node's TLS handshake and CA files.

    The CA certificate and its name are empty if the system already trusts the API certificate.
    """
    pems = CERTIFICATE.findall(member.tls)
    try:
        ders = [ca_fingerprint.convert_pem_to_der(pem) for pem in pems]
        certified_names = certificate.parse_certificate(ders[0]).names
        issuers = [certificate.parse_certificate_fields(der)[2].whole for der in ders]
        subjects = [certificate.parse_certificate_fields(der)[4].whole for der in ders]
    except (ValueError, IndexError):
        return "", "", ""
    service_name = _find_service_name(certified_names, member)
    if "Verify return code: 0 " in member.tls:
        return service_name, "", ""
    top = _find_top_of_chain(issuers, subjects)
    is_root = issuers[top] == subjects[top]
    ca = f"{pems[top]}\n" if is_root else ""
    return service_name, ca, f"of {certificate.parse_certificate(ders[top]).issuer}"


def _find_service_name(certified_names: t.Iterable[str], member: DiscoveredHost) -> str:
    """Return the first full DNS name in a certificate that is not the name of a node, or an empty string."""
    node_names = [str(node["name"]) for node in member.production["nodes"]]
    node_names += [*member.called, "localhost"]
    for name in certified_names:
        is_dns_name = "." in name and "*" not in name and not names.parse_address(name)
        if is_dns_name and not any(names.may_be_same_node(name, node_name) for node_name in node_names):
            return name
    return ""


def _find_top_of_chain(issuers: t.Sequence[bytes], subjects: t.Sequence[bytes]) -> int:
    """Follow the issuers from the first certificate, and return the index of the last certificate in the chain."""
    top = 0
    visited = {top}
    while issuers[top] != subjects[top] and issuers[top] in subjects:
        parent = subjects.index(issuers[top])
        if parent in visited:
            break
        top = parent
        visited.add(top)
    return top


def _delivers_to_bucket(backup: Result | None) -> bool:
    """Return whether a backup section uses a destination other than SCP. The vendor's bucket keys are not public."""
    return bool(backup) and "scp" not in (backup or {}) and any(key not in _SCHEDULE for key in backup or {})


def _format_backup_variable(backup: Result | None) -> list[str]:
    """Format the ``dsm_backup`` variable as YAML, using the current values from ``config.yaml``."""
    if not backup:
        return [
            f"# DSM's backup schedule and destination: UNKNOWN, see {variables.ARTICLES}{_BACKUP_ARTICLE}",
            "# dsm_backup:",
            f'#   cron_schedule: "{safe_settings.HOURLY}"  # in UTC',
            "#   backup_mode: snapshot",
            "#   scp:",
            "#     server_ip: 192.0.2.50",
            "#     authmode: password",
            "#     username: dsmbackup",
            '#     password: "{{ vault_dsm_scp_password }}"',
            "#     path: /home/dsmbackup/backup",
        ]
    return _format_backup_section("dsm_backup", backup)


def _format_recovery_variables(found: DiscoveredInventory, set_already: t.Container[str]) -> list[str]:
    """Return the YAML that makes a restored cluster deliver to the store, which survives the loss of production."""
    if any(name in set_already for name in _RECOVERY_VARIABLES):
        states = {name: "set already" if name in set_already else "UNKNOWN" for name in _RECOVERY_VARIABLES}
        return [f"# {name}: {state}" for name, state in states.items()]
    schedule = (found.backup or {}).get("cron_schedule") or safe_settings.HOURLY
    server = f"server_ip: {format_yaml_scalar(found.store_address)}  # the store"
    if not found.store_address:
        server = "# server_ip: UNKNOWN, the address of the store"
    proposal = [
        "dsm_recovery_backup:",
        f"  cron_schedule: {format_yaml_scalar(schedule)}  # in UTC",
        "  scp:",
        f"    {server}",
        "    authmode: password",
        f"    username: {_RECOVERY_USER}",
        '    password: "{{ vault_dsm_recovery_scp_password }}"  # a new password; add it to the vault',
        f"    path: {_RECOVERY_PATH}",
        "dsm_recovery_sources:  # where the store finds these backups; no address means a local directory",
        f"  - path: {_RECOVERY_PATH}/*",
    ]
    return [
        "# Backup destination for a restored cluster. Keep it out of region and separate from production's directory.",
        "# The create_recovery_account playbook creates this account and directory on the backup store.",
        *(proposal if found.hosts["dsm_store"] else (f"# {line}" for line in proposal)),
    ]


def _format_audit_variable(backup: Result | None, audit: Result) -> list[str]:
    """Format the ``dsm_audit_backup`` variable as YAML.

    Add advice if audit log backups and database backups share a directory.
    """
    lines = _format_backup_section("dsm_audit_backup", audit)
    if directory := backup_config_rules.find_shared_directory({"backup": backup, "auditBackup": audit}):
        lines += [
            (
                "# UNKNOWN: how to distinguish audit log backups from database backups, which are also in "
                f"{_replace_unprintable(directory)}."
            ),
            f"# {backup_config_rules.SEPARATE}",
        ]
    return lines


def _format_backup_section(variable: str, backup: Result) -> list[str]:
    lines = [f"{variable}:  # from config.yaml; production keeps its current password unless you set one here"]
    for key, value in backup.items():
        if key in _SCHEDULE and backup_config_rules.HIDDEN not in str(value):
            lines.append(f"  {key}: {format_yaml_scalar(value)}")
    scp = backup.get("scp") or {}
    scp_keys = [key for key in ("server_ip", "authmode", "username", "path") if _is_set_and_unmasked(scp.get(key))]
    if scp_keys:
        lines.append("  scp:")
        lines += [f"    {key}: {format_yaml_scalar(scp[key])}" for key in scp_keys]
    return lines


def list_unlisted_member_addresses(
    seen: t.Sequence[DiscoveredHost], production: str, successor: NewProduction | None = None
) -> list[str]:
    """Return the addresses of members that are not in the inventory."""
    nodes = next(
        (host.production["nodes"] for host in _select_production_hosts(seen, production, successor) if host.production),
        (),
    )
    addresses = []
    for node in nodes:
        is_named = any(_is_node(host, node) for host in seen)
        if node["addresses"] and not is_named:
            addresses.append(str(node["addresses"][0]))
    return addresses
