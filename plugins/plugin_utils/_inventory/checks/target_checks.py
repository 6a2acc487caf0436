# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the inventory before any host is changed. No side effects.

Ansible skips a play that matches no hosts, so the job would succeed without doing anything. An operator's command that
contains a fixed host name acts on that host, even when the playbook targets another host.
"""

from __future__ import annotations

import re
import typing as t

from ....module_utils._base.names import normalise_name, normalise_names
from ....module_utils._base.output.playbook_commands import AnsibleCommand
from ....module_utils._base.problems import UNCHECKED, Problem, Problems, Way

Groups = t.Mapping[str, t.Sequence[str]]

_MEANING = {
    "dsm_backup_source": (
        "set dsm_backup.scp to DSM's backup destination, or set the variable itself to {path: /var/backups/dsm/*}"
    ),
    "dsm_datacenter": "set it to the name of the host's data centre",
    "dsm_address": "set it to the node's address on the cluster network, which identifies the node for a wipe",
}
_SCP_KEYS = {"username": "DSM's account on the delivery host", "path": ("the directory that DSM delivers backups to")}
_HOSTS = {
    "dsm_nodes": "the production nodes",
    "dsm_dr_nodes": "your DR node",
    "dsm_backup_sources": "the host that receives DSM's backups",
    "dsm_store": "your backup store",
}
_PLAIN_HOST = re.compile(r"^[A-Za-z0-9_.-]+\Z")


def check_inventory(
    groups: Groups,
    needed: t.Iterable[str],
    *,
    host: str = "",
    in_play: t.Sequence[str] = (),
    limit: str = "",
    runs_on: t.Iterable[str] = (),
    matched: t.Iterable[str] | None = None,
    production: str = "",
    set_aside: t.Iterable[str] = (),
    hostvars: t.Mapping[str, t.Mapping[str, t.Any]] | None = None,
    variables: t.Mapping[str, t.Iterable[str]] | None = None,
    identities: t.Mapping[str, t.Iterable[str]] | None = None,
) -> list[Problem]:
    """Return all problems with the inventory.

    :param needed: the groups that must not be empty
    :param host: the host that the operator specified
    :param in_play: the hosts that remain after applying ``limit`` (the ``--limit`` option)
    :param runs_on: hosts and groups, at least one of which must remain in the play
    :param matched: the hosts that Ansible matches for ``runs_on``, which may contain patterns
    :param production: the production group, which must not share any hosts with the ``set_aside`` groups
    :param identities: each host's other names, addresses and serial number
    :param variables: the hosts and groups that must define each variable, keyed by variable name
    """
    runs_on = list(runs_on)
    empty = [group for group in needed if not groups.get(group)]
    found = Problems(_check_empty_groups(groups, empty))
    is_plain_name = bool(_PLAIN_HOST.match(host))
    is_in_inventory = host in groups.get("all", ()) or host in groups
    if is_plain_name and not is_in_inventory:
        found.add(
            "HOST_UNKNOWN", f"the inventory has no host {host}", "set dsm_dr_host to the host's exact inventory name"
        )
    found += _check_group_overlap(groups, production, list(set_aside), identities or {})

    wanted = _expand_groups(groups, runs_on)
    unknown = _list_unknown_hosts(groups, wanted, host)
    limit_excludes_all = bool(limit and wanted) and wanted.isdisjoint(in_play)
    # If a group is empty, report that instead of the missing host.
    if unknown and not empty:
        found.add(
            "HOST_UNKNOWN",
            f"the inventory has no host {', '.join(unknown)}, so nothing would be done",
            "use the exact inventory name, or add the host",
        )
    elif limit_excludes_all:
        found.add(
            "HOST_NOT_IN_LIMIT",
            f"--limit {limit} excludes {', '.join(sorted(wanted)[:5])}, so nothing would be done",
            "if the limit is meant for your other plays, exclude this playbook with --skip-tags. Otherwise, omit "
            "--limit and select the DR node by setting dsm_dr_host",
        )
    patterns_match_nothing = matched is not None and set(matched).isdisjoint(in_play)
    is_unexplained = not found
    if patterns_match_nothing and is_unexplained:
        found.add(
            "HOST_UNKNOWN",
            f"no host matches {', '.join(runs_on)}, so nothing would be done",
            "use the exact inventory name, or add the host",
        )
    return found + _check_required_variables(groups, variables or {}, hostvars or {})


def _expand_groups(groups: Groups, names: t.Iterable[str]) -> set[str]:
    """Expand group names into their hosts. The name of an empty group is treated as a host name."""
    hosts: set[str] = set()
    for name in names:
        hosts.update(groups.get(name) or [name])
    return hosts


def _list_unknown_hosts(groups: Groups, wanted: set[str], named_host: str) -> list[str]:
    """Return the requested hosts if none of them is in the inventory.

    Patterns and localhost are omitted. So is the host that the operator specified, which is reported separately.
    """
    inventory = groups.get("all")
    if not inventory or not wanted.isdisjoint(inventory):
        return []
    return sorted(name for name in wanted - {"localhost", named_host} if _PLAIN_HOST.match(name))


def _check_empty_groups(groups: Groups, empty: t.Sequence[str]) -> list[Problem]:
    """Return a single reason that covers all required groups that are empty."""
    if not empty:
        return []
    has_inventory = bool(groups.keys() - {"all", "ungrouped"})
    message = f"the inventory has no host in {', '.join(empty)}, so the tasks for these hosts would be skipped"
    if not has_inventory:
        generating = Way("if you have none, generate it from a node", AnsibleCommand("discover", inventory="NODE,"))
        return Problems.of("GROUP_EMPTY", message, ["specify your inventory with -i", generating])
    added = " and ".join(f"{_HOSTS.get(group, 'hosts')} to {group}" for group in empty)
    remedy = f"add {added} in the inventory (discover marks the place in hosts.yml as UNKNOWN)"
    if any(group not in groups for group in empty):
        remedy += ". If your groups have other names, set variables such as dsm_store_group"
    return Problems.of("GROUP_EMPTY", message, remedy)


def _check_required_variables(
    groups: Groups, variables: t.Mapping[str, t.Iterable[str]], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]
) -> list[Problem]:
    """Return a reason for each required variable that is missing on any host."""
    found = Problems()
    for variable, names in variables.items():
        hosts = sorted(_expand_groups(groups, names))
        without = [host for host in hosts if host in hostvars and not hostvars[host].get(variable)]
        if without:
            found.add(
                "VARIABLE_MISSING",
                f"{', '.join(without)} {'has' if len(without) == 1 else 'have'} no {variable}",
                _MEANING.get(variable, "see the role's README for a description of this variable"),
            )
    return found


def check_scp_destination(backup: t.Any) -> Problem | None:
    """Return a reason if ``dsm_backup.scp`` is set but does not specify where the store should pull from."""
    if not isinstance(backup, t.Mapping) or "scp" not in backup:
        return None
    scp = backup["scp"] if isinstance(backup["scp"], t.Mapping) else {}
    missing = [key for key in _SCP_KEYS if not scp.get(key)]
    if not missing:
        return None
    return Problem(
        "VARIABLE_MISSING",
        f"dsm_backup.scp lacks {' and '.join(missing)}, so the store cannot pull the backups",
        "set " + ", and ".join(f"{key} to {_SCP_KEYS[key]}" for key in missing),
    )


def _check_group_overlap(
    groups: Groups, production: str, set_aside: t.Sequence[str], identities: t.Mapping[str, t.Iterable[str]]
) -> list[Problem]:
    """Return a reason if a production node is also in one of the ``set_aside`` groups."""
    both = _list_overlapping_hosts(groups, production, set_aside, identities)
    if not both:
        return []
    verb = "is" if len(both) == 1 else "are"
    return Problems.of(
        "HOST_IN_BOTH_GROUPS",
        f"{', '.join(both)} {verb} in both {production} and {' or '.join(set_aside)}: a production node would be "
        "removed from production and wiped",
        "keep each host in one group only, and correct any name, address or serial number that two hosts share",
    )


def _list_overlapping_hosts(
    groups: Groups, production: str, set_aside: t.Iterable[str], identities: t.Mapping[str, t.Iterable[str]]
) -> list[str]:
    """Return the production hosts that are also in a ``set_aside`` group, by name, address or serial number."""

    def known_as(host: str) -> frozenset[str]:
        return normalise_names(filter(None, (host, *identities.get(host, ()))))

    members = {host: known_as(host) for host in groups.get(production) or ()}
    found = []
    for host in sorted({host for group in set_aside for host in groups.get(group) or ()}):
        same = next((member for member, names in members.items() if not names.isdisjoint(known_as(host))), None)
        if same is not None:
            found.append(host if same == host else f"{same} (as {host})")
    return found


def check_hosts_in_commands(
    commands: t.Mapping[str, t.Any], host: str, hosts: t.Iterable[str], hostvars: t.Mapping[str, t.Mapping[str, t.Any]]
) -> list[Problem]:
    """Return a reason for each command that refers to a host other than its target.

    A command without any host name is accepted, because it may find the host itself or act on a whole site.

    :param commands: a command or a list of steps, keyed by variable name
    :param hosts: the hosts that such a command may refer to
    """
    found = Problems()
    for variable, command in commands.items():
        words = " ".join(_list_command_words(command)).lower()
        named = [
            name for name in dict.fromkeys([host, *hosts]) if _mentions_name(words, list_host_names(name, hostvars))
        ]
        if named and host not in named:
            found.add(
                "COMMAND_NAMES_OTHER_HOST",
                f"{variable} refers to {', '.join(named)}, but this run is for {host}",
                f"use {{{{ inventory_hostname }}}} or {{{{ dsm_address }}}} in {variable} instead of the fixed name. "
                "If the command is also correct for this host, override this check",
                risk=UNCHECKED,
            )
    return found


def list_host_names(host: str, hostvars: t.Mapping[str, t.Mapping[str, t.Any]]) -> list[str]:
    """Return the names and the address of an inventory host."""
    known = hostvars[host]
    return [str(name) for name in (host, known.get("dsm_node_name"), known.get("dsm_address")) if name]


def _list_command_words(command: t.Any) -> list[str]:
    """Return every word of a command, or of a list of steps."""
    if isinstance(command, t.Mapping):
        return _list_command_words(command.get("argv"))
    if isinstance(command, (list, tuple)):
        return [word for part in command for word in _list_command_words(part)]
    return [str(command)] if command else []


def _mentions_name(words: str, names: t.Iterable[str]) -> bool:
    """Return whether the text contains one of the names as a whole word.

    For example, ``dr1`` matches neither ``dr10`` nor ``old-dr1``.
    """
    return any(re.search(rf"(?<![\w.-]){re.escape(normalise_name(name))}(?![\w-]|\.\d)", words) for name in names)
