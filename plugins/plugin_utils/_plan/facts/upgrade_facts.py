# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines how far the DR nodes have followed an upgrade of production. No side effects.

A DR node that still runs an earlier DSM version can restore only the backups from before the upgrade, and upgrading it
ends that ability. Until another DR node has been prepared on the new version, it may be the last way to recover. After
that, it is a *rollback node*.
"""

from __future__ import annotations

import typing as t

from ....module_utils._base.output.formatting import format_time
from ....module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ....module_utils._cluster.event_log import EventLog
from ....module_utils._cluster.parsers import versions
from ..site import Backup, Node, Site
from .backup_choice import (
    choose_best_backup,
    find_golden_only_evidence,
    list_backups_newest_first,
    should_decrypt,
    surely_decrypts,
)


class OldNode(t.NamedTuple):
    """A DR node that can restore one of production's backups from before an upgrade."""

    host: str
    release: str
    #: If false, the DSM version is that of the node's last join
    reports_release: bool
    #: The newest backup that is known to be of the node's DSM version
    backup: Backup
    #: Whether a failover would first try later backups, whose DSM version is unknown
    may_restore_later_backup: bool
    #: The end of the rollback window (UTC), or "" if it is over
    kept_until: str


class Upgrade(t.NamedTuple):
    """The DR nodes on either side of an upgrade. Both collections are empty unless a node has been left behind."""

    #: Production's DSM version
    release: str
    #: The DR nodes that run this version and can decrypt the newest backup
    prepared: tuple[str, ...] = ()
    old_nodes: t.Mapping[str, OldNode] = {}

    @property
    def rollback_nodes(self) -> t.Mapping[str, OldNode]:
        return self.old_nodes if self.prepared else {}


def observe_upgrade(site: Site, log: EventLog, dr_nodes: t.Mapping[str, Node], release: str, window: float) -> Upgrade:
    """Return the state of the DR nodes relative to production's DSM version.

    :param dr_nodes: keyed by the names to use in the result
    :param window: the rollback window in seconds
    """
    behind = {host: node for host, node in dr_nodes.items() if versions.releases_differ(node.release, release)}
    if not behind:
        return Upgrade(release)
    production = site.production().cluster
    own = [backup for backup in _list_usable_backups(site) if backup.cluster == production]
    old_nodes = {}
    for host, node in behind.items():
        if backup := _find_backup_of_own_release(own, node, site):
            may_restore_later_backup = choose_best_backup(site, node) != backup
            kept_until = _find_end_of_window(node.release, log, site.now or 0.0, window)
            old_nodes[host] = OldNode(
                host, node.release, node.reports_release, backup, may_restore_later_backup, kept_until
            )
    if not old_nodes:
        return Upgrade(release)
    current = {host: node for host, node in dr_nodes.items() if versions.is_same_release(node.release, release)}
    prepared = tuple(host for host, node in current.items() if should_decrypt(own[0], node))
    return Upgrade(release, prepared, old_nodes)


def observe_site_upgrade(site: Site, log: EventLog, dr_hosts: t.Iterable[str], window: float) -> Upgrade:
    """Return the state of the responding DR nodes. If production is down, its recorded DSM version counts."""
    production = site.production_cluster()
    release = production.release if production and production.release else log.version
    responding = {host: site.nodes[host] for host in dr_hosts if host in site.nodes}
    return observe_upgrade(site, log, responding, release, window)


def _list_usable_backups(site: Site) -> list[Backup]:
    return [backup for backup in list_backups_newest_first(site) if not backup.is_damaged and not backup.suspect]


def _find_backup_of_own_release(newest_first: t.Iterable[Backup], node: Node, site: Site) -> Backup | None:
    is_golden_only = find_golden_only_evidence(site, node) is not None
    for backup in newest_first:
        is_of_its_kind = surely_decrypts(backup, node) or not is_golden_only
        if backup.release and is_of_its_kind and should_decrypt(backup, node):
            return backup
    return None


def _find_end_of_window(release: str, log: EventLog, now: float, window: float) -> str:
    """Return when the rollback window for a DSM version ends, or "". An upgrade that is not recorded yet is new."""
    is_recorded = release in log.upgrades and log.version != release
    end = (parse_utc_time(log.upgrades[release]) if is_recorded else now) + window
    return format_utc_time(end) if now < end else ""


def find_last_version_change(log: EventLog, release: str, now: float) -> str:
    """Return when a run first saw production on its present DSM version (UTC), or "" if it has never had another."""
    if versions.releases_differ(log.version, release):
        return format_utc_time(now)
    return max(log.upgrades.values(), default="")


def takes_last_way_to_recover(host: str, dr_nodes: t.Mapping[str, Node], release: str, site: Site) -> bool:
    """Return whether installing a DSM version on a host would leave no DR node that can restore data as new as now."""
    if not versions.releases_differ(dr_nodes[host].release, release):
        return False
    newest_first = _list_usable_backups(site)
    # A backup of unknown DSM version seems to fit every node.
    restorable = {name: _find_backup_of_own_release(newest_first, node, site) for name, node in dr_nodes.items()}
    own = restorable.pop(host)
    if own is None:
        return False
    at_least_as_new = newest_first[: newest_first.index(own) + 1]
    return not any(backup in at_least_as_new for backup in restorable.values())


def describe_rollback_node(node: OldNode) -> str:
    """Return a rollback node's purpose and its backup, for use after the node's name."""
    period = f"until {format_time(node.kept_until, clock=False)}" if node.kept_until else "past the rollback window"
    backup = f"backup {node.backup.name} from {format_time(node.backup.taken_text)}"
    if node.may_restore_later_backup:
        backup += ", or a later one of unknown DSM version"
    if not node.reports_release:
        period += ", provided that it still runs that version"
    return f"the rollback node for DSM {node.release} {period}. A rollback would restore {backup}"
