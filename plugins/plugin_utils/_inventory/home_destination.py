# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Undoes the changes that ``discover`` made to the backup destination after a failover.

After a failover, ``discover`` copies ``dsm_recovery_backup`` to ``dsm_backup`` and ``dsm_recovery_sources`` to the
delivery hosts, and keeps the earlier values as comments. A value is replaced only while it is still such a copy, so
nothing that an operator wrote is lost.
"""

from __future__ import annotations

import itertools
import json
import re
import typing as t

from ...module_utils._base import names
from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.problems import Way
from ...module_utils._cluster.config import config_yaml
from ...module_utils._lifecycle.backup_config_rules import uses_password
from .._common.summary_fields import SummaryFields
from . import discovery, inventory_file
from .inventory_file import HostLines, UnchangeableFileError, parse_plain_values

Result = t.Mapping[str, t.Any]

#: A line of a commented-out YAML block, other than its first line
_CONTINUATION = re.compile("# [ #]")
_APPLY = build_command("configure_backup")
_EDITED = (
    "The backup destinations have been edited since the failover, so they were left unchanged. Check that "
    "dsm_recovery_backup would survive the loss of the home site."
)
MANUAL_STEP = Way(
    "Give dsm_backup its value from before the failover, including the password, and list that delivery host in "
    "dsm_backup_sources. To keep the present destination instead, set dsm_recovery_backup and dsm_recovery_sources to "
    "another directory. Then apply the settings",
    _APPLY,
)


class Failback(t.NamedTuple):
    """The backup settings of a restored cluster that has moved back to the home site.

    :param shares_destination: whether production still has the destination that the next restored cluster would use
    :param recovery_sources: the value of ``dsm_recovery_sources``
    :param former_sources: the value of ``dsm_former_sources``
    :param configured: the ``scp`` section in each production node's ``config.yaml``
    :param store: the backup store's inventory name
    """

    shares_destination: bool
    recovery_sources: t.Sequence[Result]
    former_sources: t.Sequence[Result]
    configured: t.Sequence[Result]
    store: str


class SavedBackup(t.NamedTuple):
    """A commented-out ``dsm_backup``: the numbers of its lines in the file, and its text without comment marks."""

    numbers: range
    text: str


def follow_failback(
    texts: t.Mapping[str, str], summary: SummaryFields, failback: Failback
) -> tuple[dict[str, str], SummaryFields]:
    """Return the inventory files with the home site's backup destination, and the summary of the run.

    If either file cannot be restored, neither is changed, and the summary has the manual step.
    """
    if not failback.shares_destination:
        has_saved_value = any(discovery.SAVED_BACKUP in text for text in texts.values())
        return dict(texts), summary._replace(warning=[*summary.warning, *([_EDITED] if has_saved_value else [])])
    try:
        restored = _restore_files(texts, failback)
    except UnchangeableFileError as error:
        warning = f"The home site's backup destination was not restored, because {error}."
        return dict(texts), summary._replace(warning=[*summary.warning, warning], next=[MANUAL_STEP, *summary.next])
    result = "The inventory has the home site's backup destination and delivery hosts again."
    step = Way("make DSM deliver its backups to that destination", _APPLY)
    return restored, summary._replace(result=[*summary.result, result], next=[step, *summary.next])


def _restore_files(texts: t.Mapping[str, str], failback: Failback) -> dict[str, str]:
    """Return all files in the order in which they must be written. Raises :class:`UnchangeableFileError`."""
    hosts_path = _find_path(texts, discovery.HOSTS_FILE)
    variables_path = _find_path(texts, discovery.VARIABLES_FILE)
    variables_text = _restore_backup_variable(texts[variables_path], failback.configured)
    server = _read_text(_read_scp_section(parse_plain_values(variables_text)["dsm_backup"]), "server_ip")
    hosts_text, still_former = _restore_delivery_hosts(texts[hosts_path], failback, server)
    if not still_former:
        variables_text = variables_text.replace(f"\n{discovery.format_former_sources(failback.former_sources)}\n", "\n")
    # The variables come last, because the next run needs their saved values if this run is interrupted.
    others = {path: text for path, text in texts.items() if path != variables_path}
    return {**others, hosts_path: hosts_text, variables_path: variables_text}


def _find_path(texts: t.Mapping[str, str], name: str) -> str:
    for path in texts:
        if path.endswith(f"/{name}"):
            return path
    raise UnchangeableFileError(f"the inventory has no {name}")


# -- dsm_backup --------------------------------------------------------------------------------------------------------


def _restore_backup_variable(text: str, configured: t.Sequence[Result]) -> str:
    """Return the variables file with the saved ``dsm_backup`` in place of the copy of ``dsm_recovery_backup``."""
    lines = text.split("\n")
    saved = list(_find_saved_backups(lines))
    if not saved:
        raise UnchangeableFileError(f"{discovery.VARIABLES_FILE} has no value of dsm_backup from before the failover")
    if len({one.text for one in saved}) > 1:
        raise UnchangeableFileError(f"{discovery.VARIABLES_FILE} has several earlier values of dsm_backup")

    before = parse_plain_values(text)
    is_copy = "dsm_backup" in before and before["dsm_backup"] == before.get("dsm_recovery_backup")
    if not is_copy:
        raise UnchangeableFileError("dsm_backup or dsm_recovery_backup has been edited since the failover")
    at_home = parse_plain_values(saved[0].text)["dsm_backup"]
    if at_home == before["dsm_backup"]:
        raise UnchangeableFileError("it is the same as dsm_recovery_backup")
    if _would_inherit_wrong_password(at_home, configured):
        raise UnchangeableFileError("the saved dsm_backup has no password, and config.yaml has that of another account")

    copy = _find_block(text, "dsm_backup")
    dropped = {*copy, *(number for one in saved for number in one.numbers)}
    lines[copy.start] = saved[0].text
    restored = "\n".join(line for number, line in enumerate(lines) if number == copy.start or number not in dropped)
    if parse_plain_values(restored) != {**before, "dsm_backup": at_home}:
        raise UnchangeableFileError("restoring dsm_backup would change other variables")
    return restored


def _find_saved_backups(lines: t.Sequence[str]) -> t.Iterator[SavedBackup]:
    for number, (line, following) in enumerate(itertools.pairwise(lines)):
        if line == discovery.SAVED_BACKUP and following.startswith("# dsm_backup:"):
            block = [following, *itertools.takewhile(_CONTINUATION.match, lines[number + 2 :])]
            yield SavedBackup(range(number, number + 1 + len(block)), "\n".join(one[2:] for one in block))


def _find_block(text: str, name: str) -> range:
    """Return the numbers of the lines that set a variable."""
    try:
        blocks = {block.key: block for block in config_yaml.parse_top_level_blocks(text)}
    except config_yaml.ConfigTextError as error:
        raise UnchangeableFileError(f"{discovery.VARIABLES_FILE} cannot be edited: {error}") from None
    return range(blocks[name].start, blocks[name].end)


def _would_inherit_wrong_password(backup: t.Any, configured: t.Sequence[Result]) -> bool:
    """Return whether DSM would log in with another account's password.

    A ``dsm_backup`` without a password keeps the password in ``config.yaml``, which may be the failover destination's.
    """
    scp = _read_scp_section(backup)
    if not scp or scp.get("password"):
        return False
    account = (_read_text(scp, "server_ip"), _read_text(scp, "username"))
    accounts_in_files = {(str(other.get("server_ip")), str(other.get("username"))) for other in configured}
    return uses_password(scp) and bool(accounts_in_files - {account})


def _read_scp_section(backup: t.Any) -> Result:
    scp = backup.get("scp") if isinstance(backup, dict) else None
    return scp if isinstance(scp, dict) else {}


def _read_text(values: Result, key: str) -> str:
    """Return the text of a scalar in the result of :func:`parse_plain_values`, or an empty string."""
    value = values.get(key)
    return str(value[1]) if isinstance(value, tuple) else ""


# -- the delivery hosts ------------------------------------------------------------------------------------------------


def _restore_delivery_hosts(text: str, failback: Failback, server: str) -> tuple[str, list[Result]]:
    """Return ``hosts.yml`` with the home site's delivery hosts, and the former sources whose host is unknown.

    Hosts that an operator has added stay in the group.

    :param server: the host that the restored ``dsm_backup`` delivers to
    """
    groups = inventory_file.parse_host_lines(text)
    present = groups.get(inventory_file.SOURCES_GROUP, {})
    added = _omit_recovery_hosts(present, failback)
    commented = _omit_recovery_hosts(inventory_file.parse_commented_hosts(text), failback)
    listed = {host for hosts in groups.values() for host in hosts}

    returning: HostLines = {}
    still_former = []
    for source in failback.former_sources:
        if _find_host(source, added):
            continue
        # A source without an address is a directory on the store, or a bucket that the store reads.
        name = str(source.get("name") or source.get("address") or failback.store)
        is_free = name not in returning and name not in added
        if host := _find_host(source, commented):
            returning[host] = commented[host]
        elif is_free and name in present:
            returning[name] = _replace_source(present[name], source, failback)
        elif is_free and name in listed:
            returning[name] = [discovery.format_host_entry(name, {"dsm_backup_source": source})]
        elif is_free and source.get("address") == server:
            returning[name] = [discovery.format_host_entry(name, {"ansible_host": server, "dsm_backup_source": source})]
        else:
            still_former.append(source)
    if len(still_former) == len(failback.former_sources):
        raise UnchangeableFileError("the inventory no longer records the home site's delivery host")
    return inventory_file.replace_delivery_hosts(text, {**returning, **added}), still_former


def _omit_recovery_hosts(hosts: HostLines, failback: Failback) -> HostLines:
    """Return the entries whose source is not a copy of one in ``dsm_recovery_sources``."""
    return {
        host: lines
        for host, lines in hosts.items()
        if not any(_has_source(lines, source) for source in failback.recovery_sources)
    }


def _replace_source(lines: t.Sequence[str], source: Result, failback: Failback) -> list[str]:
    """Return the entry of a host that both sites deliver to, with the home site's source and its other variables."""
    for copied in failback.recovery_sources:
        changed = [line.replace(json.dumps(copied), json.dumps(source)) for line in lines]
        if _has_source(changed, source):
            return changed
    raise UnchangeableFileError("the delivery host's dsm_backup_source has been rewritten since the failover")


def _find_host(source: Result, hosts: HostLines) -> str:
    """Return the host that a source belongs to, or an empty string."""
    return next((host for host, lines in hosts.items() if _is_host_of(source, host, lines)), "")


def _read_host_variables(lines: t.Sequence[str]) -> Result:
    (given,) = parse_plain_values("\n".join(lines)).values()
    return given if isinstance(given, dict) else {}


def _has_source(lines: t.Sequence[str], source: Result) -> bool:
    """Return whether a host's entry sets ``dsm_backup_source`` to exactly this source."""
    written = _read_host_variables(lines).get("dsm_backup_source")
    return bool(written == parse_plain_values(json.dumps(source)))


def _is_host_of(source: Result, host: str, lines: t.Sequence[str]) -> bool:
    """Return whether a host's entry describes the host of a source."""
    if host == source.get("name") or _has_source(lines, source):
        return True
    aliases = names.normalise_names([host, _read_text(_read_host_variables(lines), "ansible_host") or host])
    return names.normalise_name(str(source.get("address") or "")) in aliases
