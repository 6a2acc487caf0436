# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Builds the ``list_backups`` table: each backup, the nodes that can decrypt it, and why it is kept.

No side effects.
"""

from __future__ import annotations

import itertools
import json
import typing as t

from ...module_utils._base.names import normalise_name, parse_serial
from ...module_utils._base.output import tables
from ...module_utils._base.output.formatting import UNKNOWN, Record, format_count, format_size
from ...module_utils._base.output.playbook_commands import build_command
from ...module_utils._base.parsers.entered_times import check_rotation_time
from ...module_utils._base.problems import Problem, Way, format_problem
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._cluster.parsers import versions
from ...module_utils._store.backups.backup_listing import ListedBackup, ListedCluster
from ...module_utils._store.backups.backup_status import describe_unchecked_backups
from ...module_utils._store.backups.stored_backups import TimeSettings
from ...module_utils._store.packed_catalogue import unpack_backups
from .._common.entry_wording import format_entry
from .._common.summary_fields import Entry, SummaryFields
from .._plan.facts.backup_choice import find_newest_good_time, rate_decryption_certainty
from .._plan.observe.node_identities import NodeIdentities
from .._plan.observe.observed_site import build_site_from_store
from .._plan.site import Backup, Node, SealTarget

HEADING = ("BACKUP", "TAKEN (UTC)", "SIZE", "CLUSTER", "VERIFIED", "DECRYPTS ON", "KEPT BECAUSE")
#: Number of recent rows that the summary never collapses, shared among the store's clusters
NEWEST_ROWS = 12
_NO_BACKUP = Problem(
    "", "The backup store has no backups.", Way("ship the delivered backups", build_command("ship_backups"))
)


class BackupRow(t.NamedTuple):
    """The table cells for one backup."""

    id: str
    taken: str
    size: str
    cluster: str
    verified: str
    opens_on: str
    kept_because: str

    @property
    def judgement(self) -> tuple[str, ...]:
        """The cells that consecutive backups often share."""
        return self.cluster, self.verified, self.opens_on, self.kept_because


class BackupListing(t.NamedTuple):
    """One cluster's backups, newest first, and the headlines printed above them."""

    fields: SummaryFields
    rows: list[BackupRow]
    #: When the newest good backup was taken, in seconds since the epoch
    newest: float | None = None


def build_backup_table(options: Record, read_store: t.Callable[..., dict[str, t.Any]]) -> dict[str, t.Any]:
    """Return the result of a ``backup_table`` task.

    :param read_store: runs the module with the task's options, and with any options that replace them
    """
    rotated_at = str(options.get("rotated_at") or "")
    unclear = list(options.get("unclear") or ())
    if invalid_time := check_rotation_time(rotated_at):
        rotated_at = ""
        unclear += [problem.as_dict() for problem in invalid_time]
    result = read_store(rotated_at=rotated_at, unclear=unclear)
    if "records" not in result:
        return result

    records = json.loads(result.pop("records"))
    remarks: list[Entry] = [
        Problem(setting["code"], f"{setting['message'].rstrip('.')}. prune_backups would refuse to run.")
        for setting in records["invalid"]
    ]
    if not records["dr_nodes"]:
        remarks.append("The inventory has no DR node that could decrypt a backup.")
    listings = {
        cluster["cluster_id"]: _build_listing(cluster, records["dr_nodes"], records["serials"], rotated_at)
        for cluster in records["clusters"]
    }
    clusters = list(listings.values())
    return {
        **result,
        "table": _format_lines(remarks, clusters, fold=False),
        "summary": _format_lines(remarks, clusters, fold=True),
        "fields": SummaryFields(warning=remarks).extended(build_listing_fields(clusters)).as_result(),
        "newest": {cluster_id: listing.newest for cluster_id, listing in listings.items()},
    }


def _build_listing(cluster: ListedCluster, dr_nodes: Record, serials: Record, rotated_at: str) -> BackupListing:
    """Return a cluster's listing, using the node details recorded in the store without querying the nodes.

    :param dr_nodes: Kubernetes names keyed by inventory name; a value is empty if the names are the same
    :param serials: the inventory's serial numbers, keyed by inventory name. They take priority over the records.
    """
    catalogue = unpack_backups({"packed": cluster["catalogue"]})["backups"]
    site = build_site_from_store(cluster["log"], catalogue, TimeSettings(rotated_at))
    by_digest = {backup.content: backup for backup in site.backups}
    log = EventLog(cluster["log"])
    nodes = []
    for host, name in dr_nodes.items():
        target = _find_seal_target(str(name or host), log, catalogue)
        serial = parse_serial(str(serials.get(host) or ""))
        nodes.append(Node(host, serial or target.machine, target.release))

    rows = []
    for listed in reversed(cluster["backups"]):
        recorded = by_digest.get(listed["digest"])
        is_usable = listed["verdict"] != "failed" and not listed["is_truncated"]
        backup = recorded if is_usable else None
        row = BackupRow(
            id=listed["id"],
            taken=recorded.taken_text[:16].replace("T", " ") if recorded else UNKNOWN,
            size=format_size(listed["bytes"]),
            cluster=_describe_source_cluster(backup.cluster if backup else listed["fingerprint"], log),
            verified="DATA MISSING" if listed["is_truncated"] else listed["verification"],
            opens_on=_describe_decrypting_nodes(backup, nodes, log.version),
            kept_because=listed["kept_because"] or UNKNOWN,
        )
        rows.append(row)
    fields = _describe_cluster(cluster, {backup.cluster[:16] for backup in site.backups})
    truncated = {listed["id"] for listed in cluster["backups"] if listed["is_truncated"]}
    return BackupListing(fields, rows, find_newest_good_time(site, excluded=truncated))


def _format_lines(remarks: t.Sequence[Entry], listings: t.Sequence[BackupListing], fold: bool) -> list[str]:
    """Return the headlines and a single table for all clusters. With ``fold``, collapse similar older rows."""
    entries = list(remarks)
    for cluster in listings:
        entries += [*cluster.fields.result, *cluster.fields.warning, *cluster.fields.note]
    rows = _format_rows(listings, fold)
    if not rows:
        entries.append(_NO_BACKUP)
    return [*(format_problem(entry) if isinstance(entry, Problem) else format_entry(entry) for entry in entries), *rows]


def build_listing_fields(listings: t.Sequence[BackupListing]) -> SummaryFields:
    """Return the headlines and the collapsed table, for the summary of a run."""
    fields = SummaryFields(table=_format_rows(listings, fold=True))
    for cluster in listings:
        fields = fields.extended(cluster.fields)
    return fields if fields.table else fields.extended(SummaryFields(warning=[_NO_BACKUP]))


def _format_rows(listings: t.Sequence[BackupListing], fold: bool) -> list[str]:
    if not any(cluster.rows for cluster in listings):
        return []
    newest = max(1, NEWEST_ROWS // len(listings))
    rows: list[BackupRow] = []
    for cluster in listings:
        older = cluster.rows[newest:]
        rows += cluster.rows[:newest]
        rows += _collapse_similar_rows(older) if fold else older
    return tables.format_table(HEADING, rows)


def _find_seal_target(node: str, log: EventLog, oldest_first: t.Sequence[Record]) -> SealTarget:
    """Return a node's platform ID and DSM version from the event log, or else from the last manifest listing it."""
    known = NodeIdentities((), {}, log)
    if log.find_last_join(node) or log.find_last_removal(node):
        return known.seal_target(node)
    for backup in reversed(oldest_first):
        for sealed in backup["sealed_for"]:
            if normalise_name(sealed["node"]) == normalise_name(node):
                return known.seal_target(node, sealed["platform_id"], sealed["version"])
    return known.seal_target(node)


def _collapse_similar_rows(rows: t.Iterable[BackupRow]) -> t.Iterator[BackupRow]:
    """Yield the rows, replacing each long run of similar rows with a count followed by the run's last row."""
    for _judgement, group in itertools.groupby(rows, key=lambda row: row.judgement):
        run = list(group)
        if len(run) > tables.FEW:
            yield run[0]._replace(id=f"({len(run) - 1:,} more)", taken="", size="")
            yield run[-1]
        else:
            yield from run


def _describe_cluster(cluster: ListedCluster, makers: t.AbstractSet[str]) -> SummaryFields:
    """Return a cluster's backup count, history range and any warnings.

    :param makers: the IDs of the clusters that made the backups. The directory is named after its first cluster.
    """
    backups = cluster["backups"]
    cluster_id = cluster["cluster_id"]
    whole = [backup for backup in backups if not backup["is_truncated"]]
    counted = f"{format_count(len(backups), 'backup')} ({format_size(sum(backup['bytes'] for backup in backups))})"
    if makers <= {cluster_id}:
        result = f"Cluster {cluster_id}: {counted}"
    else:
        result = f"Store directory {cluster_id}: {counted} from {format_count(len(makers), 'cluster')}"
    warnings = [Problem.from_dict(problem) for problem in cluster["problems"]]
    if truncated := len(backups) - len(whole):
        message = f"Data has gone missing from {format_count(truncated, 'backup')} since the last verification."
        warnings.append(Problem("", message, Way("verify the backups", build_command("verify_backups"))))
    notes = [describe_unchecked_backups(backup["not_checked"] for backup in whole), cluster["history"]]
    return SummaryFields([f"{result}, {_count_verified(whole)}."], warning=warnings, note=list(filter(None, notes)))


def _count_verified(backups: t.Iterable[ListedBackup]) -> str:
    """Return how many backups matched their checksums, and how many of them could not be checked any further."""
    verified = [backup for backup in backups if backup["verdict"] == "ok"]
    by_checksums = sum(bool(backup["not_checked"]) for backup in verified)
    counted = f"{len(verified):,} verified"
    if not by_checksums:
        return counted
    if by_checksums == len(verified):
        return f"{counted} by checksums only"
    return f"{counted} ({by_checksums:,} by checksums only)"


def _describe_source_cluster(maker: str, log: EventLog) -> str:
    """Return the cluster that made a backup, with a remark unless it is production."""
    if not maker:
        return UNKNOWN
    if log.production in (None, maker):
        return maker[:16]
    was_production = any(record["accepted"] and record["fingerprint"] == maker for record in log.generations)
    return f"{maker[:16]} ({'replaced' if was_production else 'not accepted'})"


def _describe_decrypting_nodes(backup: Backup | None, nodes: t.Sequence[Node], last_seen_release: str) -> str:
    """Return the DR nodes that are expected to decrypt a backup, each with its level of certainty."""
    if backup is None:
        return "none"
    answers = {}
    for node in nodes:
        certainty = rate_decryption_certainty(backup, node)
        may_be_upgraded = not backup.release and versions.releases_differ(node.release, last_seen_release)
        answers[node.name] = "version unknown" if certainty == "presumed" and may_be_upgraded else certainty
    return ", ".join(f"{name} ({answer})" for name, answer in answers.items() if answer != "impossible") or "none"
