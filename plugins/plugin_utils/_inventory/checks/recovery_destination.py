# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks a restored cluster's backup destination, and whether the store would find the backups. No side effects."""

from __future__ import annotations

import fnmatch
import posixpath
import typing as t
from dataclasses import replace

from ....module_utils._base import names
from ....module_utils._base.problems import UNCHECKED, Problem, Problems, list_ways
from ....module_utils._lifecycle import backup_config_rules
from ....module_utils._ship.buckets import bucket_settings
from ....module_utils._ship.recovery_places import (
    AUDIT_BACKUP,
    BACKUP,
    SOURCES,
    Known,
    list_recovery_sources,
    read_scp_destination,
)
from ..._settings import value_checks
from ..._shipping.ship_plan import read_source_location

#: The variables that :func:`check_recovery_backup_settings` and :func:`check_recovery_destination` read
VARIABLES = (BACKUP, AUDIT_BACKUP, SOURCES, "dsm_backup", "dsm_backup_exclude")
_COMPLETE = (
    f"set the schedule, destination and password in {BACKUP} in the inventory, because a restored cluster does not "
    "inherit them (see docs/inventory.md for an example)"
)
#: The module's fixes for these codes refer to production's audit log backup.
_AUDIT_FIXES = {
    "AUDIT_LOG_LOST": f"set {AUDIT_BACKUP}, or override this check if a restored cluster does not need its audit log",
    backup_config_rules.MIXED: (
        f"give {AUDIT_BACKUP} its own directory outside the backup directory, or list its files in dsm_backup_exclude"
    ),
}
_OWN_PLACE = (
    f"point {BACKUP} and {SOURCES} to a separate directory on a host that would survive the loss of production, such "
    "as the backup store (see docs/inventory.md for an example)"
)


class DestinationHost(t.NamedTuple):
    """A host that backups can be delivered to."""

    #: its name in the inventory, and its other names and addresses
    called: tuple[str, ...] = ()
    #: whether the inventory puts it into a data centre that production is not in
    is_away: bool = False

    def is_called(self, server: str) -> bool:
        return any(names.may_be_same_node(server, name) for name in self.called)

    def may_be(self, server: str) -> bool:
        """Return whether a server could be this host. Only two IP addresses can prove that it is not."""
        is_comparable = bool(names.parse_address(server)) and any(map(names.parse_address, self.called))
        return self.is_called(server) or not is_comparable


class DeliveryPlaces(t.NamedTuple):
    """Production's delivery locations and the known hosts."""

    production: t.Sequence[Known] = ()  # its sources
    store: DestinationHost = DestinationHost()
    delivery_hosts: t.Sequence[DestinationHost] = ()

    def machine(self, server: str) -> DestinationHost:
        """Look up a host by name or address."""
        known = (machine for machine in (self.store, *self.delivery_hosts) if machine.is_called(server))
        return next(known, DestinationHost((server,)))


# -- what a failover would refuse --------------------------------------------------------------------------------------


def check_recovery_backup_settings(given: Known, production: t.Iterable[Known] = ()) -> list[Problem]:
    """Return the reasons why a restored cluster's backups could not be enabled. Soft reasons can be overridden.

    :param given: the DR node's variables
    :param production: production's backup sources
    """
    name = BACKUP if given.get(BACKUP) else "dsm_backup"
    reasons = [
        *(
            reason
            for variable in (name, AUDIT_BACKUP)
            for reason in _check_keys_and_types(variable, given.get(variable))
        ),
        *value_checks.check_variable_value(SOURCES, given.get(SOURCES)),
        *_check_buckets(list_recovery_sources(given)),
    ]
    if reasons:
        return reasons
    blocks = {
        "backup": _build_config_section(given.get(name)),
        "auditBackup": _build_config_section(given.get(AUDIT_BACKUP)),
    }
    subject = BACKUP if name == BACKUP else f"{BACKUP} is not set, and its default dsm_backup"
    if not given.get(name):
        return Problems.of("TEMPLATE_MISSING", f"{BACKUP} is missing", _COMPLETE)
    if not _has_destination(given[name]):
        return Problems.of("BACKUP_NOT_CONFIGURED", f"{subject} specifies no destination", _COMPLETE)
    reasons = backup_config_rules.check_backup_blocks(blocks)
    if not backup_config_rules.list_codes_to_accept(given.get("dsm_backup_exclude"), production):
        reasons += backup_config_rules.check_audit_directory(blocks)
    reworded = [_reword_for_inventory(reason, subject) for reason in reasons if reason.code != "SCP_INCOMPLETE"]
    return [*reworded, *_check_scp_keys(blocks, subject)]


def list_needed_backup_variables(given: Known) -> list[str]:
    """Return the names of the backup variables that a restored cluster needs.

    :param given: the readable variables
    """
    return [BACKUP, AUDIT_BACKUP] if given.get(BACKUP) else [BACKUP, AUDIT_BACKUP, "dsm_backup"]


def list_directories_on_store(given: Known) -> list[str]:
    """Return the local directories in which the store would look for a restored cluster's backups."""
    paths = [
        str(source["path"])
        for source in list_recovery_sources(given)
        if not source.get("address") and not source.get("bucket")
    ]
    directories = [posixpath.dirname(path) for path in paths]
    return [directory for directory in directories if directory.startswith("/") and not _has_wildcard(directory)]


def _check_keys_and_types(name: str, value: t.Any) -> list[Problem]:
    """Check a backup section for invalid keys and types. The schedule is checked separately."""
    return [reason for reason in value_checks.check_variable_value(name, value) if not reason.code.startswith("CRON_")]


def _check_buckets(recovery: t.Iterable[Known]) -> t.Iterator[Problem]:
    for bucket in (source["bucket"] for source in recovery if isinstance(source.get("bucket"), t.Mapping)):
        if wrong := "; ".join(bucket_settings.check_bucket_settings(bucket)):
            yield Problem(
                "BUCKET_INVALID", f"a bucket in {SOURCES}: {wrong}", "use the format shown in docs/options/buckets.md"
            )


def _build_config_section(option: t.Any) -> dict[str, t.Any] | None:
    """Build the ``config.yaml`` section for a restored cluster, which has no existing section to merge with."""
    return backup_config_rules.build_desired_block(None, {"state": "present", **option}) if option else None


def _has_destination(option: t.Any) -> bool:
    """Return whether a backup section has a destination.

    The vendor's bucket keys are not public, so any key is accepted.
    """
    if not option or option.get("state") == "absent":
        return False
    return any(option.get(key) for key in ("scp", "settings", "secret_settings"))


def _check_scp_keys(blocks: Known, subject: str) -> t.Iterator[Problem]:
    """Yield a reason for each incomplete ``scp`` section, naming the inventory variable that defines it."""
    if missing := backup_config_rules.list_missing_scp_keys(blocks["backup"]):
        yield Problem("SCP_INCOMPLETE", f"{subject} lacks {', '.join(missing)} under scp", _COMPLETE)
    if missing := backup_config_rules.list_missing_scp_keys(blocks["auditBackup"]):
        yield Problem("SCP_INCOMPLETE", f"{AUDIT_BACKUP} lacks {', '.join(missing)} under scp", "add the missing keys")


def _reword_for_inventory(reason: Problem, subject: str) -> Problem:
    """Rephrase a reason about a ``config.yaml`` section in terms of the inventory variables."""
    fix = _AUDIT_FIXES.get(reason.code, reason.ways)
    return replace(reason, message=f"{subject} cannot be used: {reason.message}", ways=list_ways(fix))


# -- what puts the backups at risk -------------------------------------------------------------------------------------


def check_recovery_destination(given: Known, places: DeliveryPlaces) -> list[Problem]:
    """Return the reasons why a restored cluster's backups could be lost or confused with production's.

    None of them stops a failover.
    """
    recovery = list_recovery_sources(given)
    destination = read_scp_destination(given.get(BACKUP) or given.get("dsm_backup"))
    reasons = Problems()
    if why := _describe_shared_destination(given, recovery, places):
        reasons.add("DIRECTORY_REUSED", f"a restored cluster has no backup destination of its own: {why}", _OWN_PLACE)
    elif destination and _is_lost_with_production(destination, given, places):
        server = destination["server_ip"]
        message = f"a restored cluster would deliver its backups to production's delivery host, and {server}"
        remedy = f"{_OWN_PLACE}. If that host is in another region, set its dsm_datacenter"
        reasons.add("SAME_DATACENTER", f"{message} may be lost along with production", remedy)
    if recovery and given.get(BACKUP) and not _is_covered(given[BACKUP], recovery, places):
        where = f"{destination['server_ip']}:{destination['path']}" if destination else "its bucket"
        message = f"the store would not find a restored cluster's backups, because no entry in {SOURCES} covers {where}"
        remedy = (
            f"set a path in {SOURCES} that matches each backup in that location. A source without an address "
            "refers to the store itself"
        )
        reasons.add("SOURCE_MISSING", message, remedy)
    return [replace(reason, risk=UNCHECKED) for reason in reasons]


def list_second_store_notes(given: Known, store: DestinationHost) -> list[str]:
    """Return a note if a failover uses the second store but the backups would be delivered to another host."""
    server = read_scp_destination(given.get(BACKUP) or given.get("dsm_backup")).get("server_ip")
    if not server or store.is_called(server):
        return []
    note = (
        f"This run uses the second store, but the restored cluster will deliver its backups to {server}. If that host "
        f"is lost, backups will fail: point {BACKUP} and {SOURCES} to {store.called[0]}. This does not need to delay "
        "client redirection."
    )
    return [note]


def _describe_shared_destination(given: Known, recovery: t.Iterable[Known], places: DeliveryPlaces) -> str:
    """Explain why both clusters would deliver to the same destination, or return "" if they would not."""
    own, production = given.get(BACKUP), given.get("dsm_backup")
    if not own:
        return f"{BACKUP} is not set, so it would use production's destination"
    scp = read_scp_destination(own)
    is_read_as_production = bool(scp) and any(_covers(source, scp, places) for source in places.production)
    if is_read_as_production or _is_same_destination(own, production, places):
        return f"{BACKUP} specifies the same destination as production"
    used = {read_source_location(source) for source in places.production}
    shared = [str(source["path"]) for source in recovery if read_source_location(source) in used]
    return f"{SOURCES} includes production's source, {', '.join(shared)}" if shared else ""


def _is_same_destination(first: t.Any, second: t.Any, places: DeliveryPlaces) -> bool:
    one, other = read_scp_destination(first), read_scp_destination(second)
    if one and other:
        is_same_server = places.machine(one["server_ip"]).is_called(other["server_ip"])
        # A relative path begins in the home directory of the user.
        is_same_start = one["path"].startswith("/") or one["username"] == other["username"]
        return is_same_server and is_same_start and one["path"] == other["path"]
    if not isinstance(first, t.Mapping) or not isinstance(second, t.Mapping):
        return False
    return bool(first.get("settings")) and first["settings"] == second.get("settings")


def _is_lost_with_production(destination: Known, given: Known, places: DeliveryPlaces) -> bool:
    """Return whether a destination is on production's delivery host and that host is not known to be out of region."""
    machine = places.machine(destination["server_ip"])
    pulled_from = [str(source["address"]) for source in places.production if source.get("address")]
    if machine is places.store or machine.is_away or not pulled_from:
        return False
    delivered_to = read_scp_destination(given.get("dsm_backup")).get("server_ip", "")
    return any(machine.is_called(server) for server in (*pulled_from, delivered_to))


def _is_covered(backup: t.Any, recovery: t.Sequence[Known], places: DeliveryPlaces) -> bool:
    """Return whether any source covers the destination. Any bucket source counts for a bucket destination."""
    if scp := read_scp_destination(backup):
        return any(_covers(source, scp, places) for source in recovery)
    goes_to_a_bucket = isinstance(backup, t.Mapping) and _has_destination(backup) and not backup.get("scp")
    return not goes_to_a_bucket or any(source.get("bucket") for source in recovery)


def _covers(source: Known, scp: Known, places: DeliveryPlaces) -> bool:
    """Return whether a source treats each entry in DSM's delivery directory as a backup."""
    if source.get("bucket") or not _may_be_on_server(source, scp["server_ip"], places):
        return False
    return any(_names_backups(below) for below in _list_pattern_remainders(scp["path"], str(source.get("path"))))


def _may_be_on_server(source: Known, server: str, places: DeliveryPlaces) -> bool:
    """Return whether a backup source may be located on a server."""
    machine = places.machine(str(source["address"])) if source.get("address") else places.store
    other = places.machine(server)
    is_another_known_host = other is not machine and other in (places.store, *places.delivery_hosts)
    return machine.may_be(server) and not is_another_known_host


def _list_pattern_remainders(directory: str, pattern: str) -> t.Iterator[list[str]]:
    """Yield the parts of a pattern that follow a directory.

    The pattern may have extra leading components, because DSM's path may be relative to a home directory or a chroot.
    """
    wanted = [part for part in directory.split("/") if part not in ("", ".", "~")]
    parts = [part for part in pattern.split("/") if part]
    for start in range(len(parts) - len(wanted) + 1):
        these = parts[start : start + len(wanted)]
        matches_from_the_root = start == 0 and all(map(fnmatch.fnmatchcase, wanted, these))
        if matches_from_the_root or these == wanted:
            yield parts[start + len(wanted) :]


def _names_backups(parts: t.Sequence[str]) -> bool:
    """Return whether the rest of a pattern matches a directory's entries, rather than the directory or a fixed
    subdirectory.
    """
    return len(parts) == 1 or (bool(parts) and _has_wildcard(parts[0]))


def _has_wildcard(text: str) -> bool:
    return any(character in text for character in "*?[")


def check_source_patterns(backup: t.Any, its_sources: t.Iterable[Known]) -> list[Problem]:
    """Find sources that match DSM's delivery directory itself, which would make all its backups count as one."""
    scp = read_scp_destination(backup)
    reasons = Problems()
    for source in its_sources:
        path = str(source.get("path") or "")
        if source.get("bucket"):
            is_whole = path.endswith("/") and not _has_wildcard(path)
        else:
            is_whole = bool(scp) and [] in _list_pattern_remainders(scp["path"], path)
        if is_whole:
            message = f"the source {path} is a directory, so its entire contents would count as one backup"
            reasons.add(
                "BAD_SOURCE", message, "end the path with /* so that each backup is matched separately", risk=UNCHECKED
            )
    return reasons
