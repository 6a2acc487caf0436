# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The decisions of a shipment: its cluster, sources, files to hash and final report. No side effects.

Several hosts may share an address. As in ``known_hosts``, a host is named ``[address]:port`` unless its port is 22.
"""

from __future__ import annotations

import itertools
import posixpath
import typing as t

from ...module_utils._base.names import format_known_hosts_name, normalise_names
from ...module_utils._base.output import tables
from ...module_utils._base.output.formatting import format_count
from ...module_utils._base.problems import Problem, Problems, read_ways
from ...module_utils._cluster.event_log import EventLog, list_node_aliases
from ...module_utils._cluster.log_records import FoldedLog, JoinRecord
from ...module_utils._cluster.parsers import versions
from ...module_utils._ship.buckets import bucket_settings
from ...module_utils._ship.screening.backup_owners import SourceOwnership, build_foreign_sources_reason
from ...module_utils._store.backups.backup_time import read_id_time
from ...module_utils._store.backups.suspects import IN_DOUBT
from .._common.failures import Failure, read_failure
from .._common.host_access import diagnose_result
from .._common.summary_fields import SummaryFields
from .._plan.facts.missing_backups import BackupCause
from .._plan.observe.host_reports import lacks_ready_pod

Result = t.Mapping[str, t.Any]
#: Shipment notes with these codes appear in the summary, as notes or as warnings.
_NOTE_CODES = ("SOURCE_SKIPPED", "SOURCE_EMPTY")
_WARNING_CODES = ("FORMER_PRODUCTION_DELIVERS", "SUSPECT", "CLOCK_SKEW", "PARTS_MISSING")
_CAUSES_IN_THE_CLUSTER = (BackupCause.PRODUCTION_DOWN, BackupCause.NOT_ENABLED, BackupCause.NOT_CONFIGURED)
_OPENS = {
    "golden": "can decrypt it (taken while it was a member)",
    "proved": "has decrypted it",
    "presumed": "should decrypt it (not tested yet)",
    "impossible": "cannot decrypt it",
}


def has_unknown_releases(folded: FoldedLog) -> bool:
    """Return whether any recorded backup lacks a DSM version, as happens when a timer ships it."""
    return any(not backup.get("version") for backup in EventLog(folded).backups.values())


def build_cluster_options(
    folded: FoldedLog,
    seen: Result | None = None,
    only: FoldedLog | None = None,
    endpoints: t.Iterable[Result] = (),
    _machines: Result | None = None,
) -> dict[str, t.Any]:
    """Return the cluster whose backups are shipped, and the nodes that can decrypt them.

    :param folded: the cluster's state according to the event log
    :param seen: the cluster as a healthy member reports it; empty if no member was queried or responded
    :param only: the state of the store's only cluster, which is used if one of ``endpoints`` is its member
    :param _machines: private; the serial numbers that this run has read, keyed by cluster and then by node
    :returns: the ``backup_ship`` options ``cluster`` and ``sealed_for``, and ``reasons`` why members must be queried
    """
    seen = seen or {}
    if not folded and only and _knows_any_endpoint(EventLog(only), endpoints):
        folded = only
    # The newest generation may be an unapproved restored cluster, which has no backups of its own.
    log = EventLog(folded)
    return {
        "cluster": {
            "fingerprint": seen.get("fingerprint", log.production) or "",
            # The cluster may have been upgraded since the event log recorded its version.
            "version": seen.get("version") or "",
            "uid": seen.get("uid") or "",
            "generation": seen.get("generation") or log.generation(log.production).get("generation") or 1,
            "members": seen.get("nodes", log.members()) or [],
            "machines": (_machines or {}).get(seen.get("fingerprint", ""), {}),
        },
        "sealed_for": _build_sealed_for(log.joins, seen),
        "reasons": [reason.as_dict() for reason in _check_shipping_without_members(log)],
    }


def find_former_production(folded: FoldedLog) -> dict[str, t.Any]:
    """Return the most recently replaced production cluster, if any.

    The result can be passed to :func:`build_cluster_options` as ``seen``.
    """
    log = EventLog(folded)
    retired = [record for record in log.generations if log.is_retired(record["fingerprint"])]
    if not retired:
        return {}
    former = max(retired, key=lambda record: int(record["generation"]))
    backups = log.list_backups()
    releases = [record.get("version") for record in backups if record.get("fingerprint") == former["fingerprint"]]
    return {"fingerprint": former["fingerprint"], "version": releases[-1] if releases else "", "nodes": []}


def find_rival_cluster(folded: FoldedLog, on_the_host: str) -> str:
    """Return the cluster whose unshipped backups may be newer than the restored cluster on a host.

    This is production, or its predecessor if the host itself runs production. A wiped member does not run production.

    :param on_the_host: the cluster fingerprint that the host reported
    """
    log = EventLog(folded)
    is_production = on_the_host == log.production
    former = find_former_production(folded) if is_production else {}
    return str(former.get("fingerprint") or log.production or "")


def _knows_any_endpoint(log: EventLog, endpoints: t.Iterable[Result]) -> bool:
    """Return whether an endpoint's name or address matches a member in the event log."""
    names: list[str] = []
    for endpoint in endpoints:
        names += [str(endpoint[key]) for key in ("name", "address") if endpoint.get(key)]
    wanted = normalise_names(names)
    members = [*log.members(), *log.newest_members]
    return any(wanted & list_node_aliases(member) for member in members)


def _build_sealed_for(joins: t.Mapping[str, JoinRecord], seen: Result) -> list[dict[str, t.Any]]:
    """Return the ``sealed_for`` option of ``backup_ship``, with an entry for each DR node that has joined."""
    # A node without ready pods may have failed to join again, so it may lack a copy of the current master key.
    members = {node["name"] for node in seen.get("nodes") or () if not lacks_ready_pod(node)}
    return [
        {
            "node": node,
            "platform_id": join.get("platform_id") or "",
            "version": _find_sealed_release(join, seen, node in members),
            "joined_at": join.get("joined_at"),
            "member": node in members,
        }
        for node, join in joins.items()
    ]


def _find_sealed_release(join: JoinRecord, seen: Result, member: bool) -> str:
    """Return the DSM version for which the node's copy of the master key is sealed.

    Return "" if a member may have been upgraded since it joined, because an upgrade creates a new copy.
    """
    sealed = str(join.get("version") or "")
    now = seen.get("version")
    return "" if member and now and now != sealed else sealed


def _check_shipping_without_members(log: EventLog) -> list[Problem]:
    """Return the reasons why the members cannot be determined from the event log and must be queried instead."""
    found = Problems()
    if not log.newest:
        what = "the backups' cluster is unknown, because no controller has shipped backups to this store yet"
        found.add("CLUSTER_UNKNOWN", what, "run ship_backups once from a controller")
    if moving := ", ".join(sorted(set(log.joins) - set(log.removals))):
        what = f"{moving} joined the cluster and has not left yet, so backups may only be shipped from a controller"
        found.add("MEMBERSHIP_CHANGING", what, "let prepare_dr_node finish, or run ship_backups from a controller")
    return found


def select_cluster_sources(
    given: t.Iterable[Result],
    hosts: t.Container[str],
    login: Result | None = None,
    folded: FoldedLog | None = None,
    fingerprint: str = "",
    accept: t.Container[str] = (),
    former: t.Iterable[Result] = (),
) -> dict[str, t.Any]:
    """Return the sources of the cluster with ``fingerprint`` (by default, production).

    Sources from :mod:`known_sources` are all kept, because the module assigns each of their deliveries to its cluster.

    :param given: sources in inventory format; a source without an address is a directory on the store
    :param hosts: the hosts that Ansible manages
    :param login: options shared by all remote sources
    :param folded: the cluster's state according to the event log
    :param former: sources of a former production cluster, which are skipped unless they are also in ``given``
    :returns: ``options`` and ``skipped`` sources for ``backup_ship``; ``places`` for display; ``managed``, one source
        for each host that can compute hashes; sources the cluster has ``used``; and ``reasons`` if no source is left
    """
    log = EventLog(folded)
    fingerprint = fingerprint or log.production or ""
    login = login or {}
    shipped = log.list_backups()
    options: list[Result] = []
    places: list[str] = []
    foreign_places: list[str] = []
    used: list[Result] = []
    managed: dict[str, Result] = {}
    skipped = [_build_source_option(source, login) for source in former]
    for source in given:
        host = _format_host(source)
        location = read_source_location(source)
        shown = ":".join(filter(None, location))
        place = SourceOwnership(log, shipped, fingerprint, location, accept)
        if place.is_used:
            used.append(source)
        option = _build_source_option(source, login)
        skipped = [other for other in skipped if other != option]
        if place.is_foreign and not source.get("named_for"):
            foreign_places.append(shown)
            skipped.append(option)
            continue
        if option not in options:
            options.append(option)
            places.append(shown)
        if host and source.get("name") in hosts:
            managed.setdefault(host.lower(), dict(source, address=host))
    all_are_foreign = foreign_places and not options
    return {
        "options": options,
        "places": places,
        "managed": list(managed.values()),
        "used": used,
        "reasons": [build_foreign_sources_reason(foreign_places).as_dict()] if all_are_foreign else [],
        "skipped": skipped,
    }


def add_measurements(
    options: t.Iterable[Result], hashes: t.Mapping[str, Result], skews: t.Mapping[str, int]
) -> list[dict[str, object]]:
    """Return the ``sources`` option with the ``hashes`` and the ``clock_skew`` that each host has reported.

    :param hashes: SHA-256 hashes, keyed by host and path
    :param skews: seconds by which each host's clock is ahead
    """
    measured = []
    for option in map(dict, options):
        host = format_known_hosts_name(option["host"], option["port"]) if option.get("host") else ""
        if host in hashes:
            option["hashes"] = hashes[host]
        if host in skews:
            option["clock_skew"] = skews[host]
        measured.append(option)
    return measured


def read_source_location(source: Result) -> tuple[str, str]:
    """Return a source's host or bucket, as written in manifests, and its path."""
    if isinstance(source.get("bucket"), t.Mapping):
        return bucket_settings.format_bucket_address(source["bucket"]), bucket_settings.normalize_bucket_path(
            str(source.get("path"))
        )
    return str(source.get("address") or ""), str(source.get("path"))


def _build_source_option(source: Result, login: Result) -> dict[str, t.Any]:
    """Convert an inventory source to an item of the ``sources`` option."""
    option = {"path": source["path"], "layout": source.get("layout", "single")}
    if "address" in source:
        option.update(login, host=source["address"], port=_read_port(source), user=source.get("user"))
    if source.get("audit_log"):
        option["audit_log"] = source["audit_log"]
    if source.get("named_for"):
        option["named_for"] = source["named_for"]
    if source.get("bucket"):
        option["bucket"] = source["bucket"]
    if isinstance(source.get("bucket"), t.Mapping) and login.get("known_hosts"):
        default = posixpath.join(posixpath.dirname(login["known_hosts"]), bucket_settings.CREDENTIALS_FILE)
        option["bucket"] = {**source["bucket"], "credentials_file": source["bucket"].get("credentials_file") or default}
    return option


def _format_host(source: Result) -> str:
    return format_known_hosts_name(source["address"], _read_port(source)) if source.get("address") else ""


def _read_port(source: Result) -> int:
    """Return a source's port. An invalid port becomes 0, so that the module rejects it and reports the option."""
    port = str(source.get("port", 22)).strip()
    return int(port) if port.isdecimal() else 0


def plan_source_hashes(
    look: Result, given: t.Sequence[Result], managed: t.Sequence[Result], answers: t.Sequence[Result] | None = None
) -> dict[str, t.Any]:
    """Return the files to hash on the delivery hosts, and the hashes that those hosts have returned.

    :param look: the result of ``backup_ship`` in check mode, even if it failed
    :param given: sources in inventory format
    :param managed: the ``managed`` sources from :func:`select_cluster_sources`
    :param answers: results of ``source_hash``, each with the ``source`` that was queried
    :returns: ``files`` to hash by host, their ``newest`` time, the ``hosts`` with files, the hashes ``found`` by host
        and path, the keys of ``complete`` backups, and non-fatal ``reasons`` for hosts that did not return all hashes
    """
    backups = _read_results(look).get("backups", ())
    found = {}
    reasons = []
    files: dict[str, list[Result]] = {}
    for backup in backups:
        host = backup.get("place", backup["source"]["host"])
        if backup["already"] or host not in map(_format_host, given):
            continue
        for file in backup["files"]:
            to_hash = {"path": file["source_path"], "size": file["size"], "mtime": file["mtime"]}
            files.setdefault(host, []).append(to_hash)
    for source in managed:
        if "backups" not in look and source["address"] not in files:
            why = (look.get("reasons") or [{}])[0].get("message") or look.get("msg")
            reasons.append(
                _build_no_hash_reason(source, "was not queried, because the sources could not be listed", why)
            )
    for answer in answers or ():
        source = answer["source"]
        left = answer.get("unhashed")
        if "hashes" not in answer:
            problem = diagnose_result(answer)
            what = "is unreachable" if problem and problem.is_silence else "did not hash any files"
            why = problem.message if problem and not problem.is_silence else answer.get("msg")
            reasons.append(_build_no_hash_reason(source, what, why))
            continue
        found[source["address"]] = answer["hashes"]
        if left:
            what = f"skipped {len(left)} of {len(left) + len(answer['hashes'])} files"
            reasons.append(_build_no_hash_reason(source, what, f"the first is {left[0]['code']}, {left[0]['message']}"))
    hosts = [source for source in managed if source["address"] in files]
    keys = [backup["source"]["key"] for backup in backups]
    newest = max((file["mtime"] for there in files.values() for file in there), default=0)
    return {"files": files, "newest": newest, "hosts": hosts, "found": found, "complete": keys, "reasons": reasons}


def _build_no_hash_reason(source: Result, what: str, why: t.Any) -> Result:
    lines = str(why or "").strip().splitlines() or ["no reason was given"]
    return Problem(
        "NO_SOURCE_HASH",
        f"{source['name']} {what} ({lines[0]}). Without its hashes, the transferred files can be compared with the "
        "delivered files only by size and time",
        "make sure that Ansible can reach that host and read the delivered files, or set dsm_source_hashes: false",
        subject=source["address"],
    ).as_dict()


def _read_results(result: Result) -> Result:
    """Return the results of ``backup_ship``, which are in ``details`` after a failure."""
    return result.get("details") or result


def explain_shipment_failure(result: Result, missing_backups: Result | None = None) -> Result:
    """Return the failure of ``backup_ship``, for the ``after`` option of ``refuse``.

    The module sees only an empty directory. If the run has observed why it is empty, that cause replaces its advice.

    :param missing_backups: the ``cause``, ``message`` and fix from the plan of the shipment
    """
    failure = read_failure(result)
    is_empty = result.get("error_code") == "SOURCE_EMPTY"
    if is_empty and missing_backups and BackupCause(missing_backups["cause"]) in _CAUSES_IN_THE_CLUSTER:
        message = f"{failure.problems[0].message} {missing_backups['message']}"
        failure = Failure((Problem("SOURCE_EMPTY", message, read_ways(missing_backups)),))
    return failure.as_dict()


def build_shipment_report(
    result: Result,
    node: str = "",
    requested_at: str = "",
    release: str = "",
    _nodes: Result | None = None,
    _unhashed: t.Iterable[Result] = (),
) -> dict[str, t.Any]:
    """Summarise a result of ``backup_ship``, even if it failed.

    :param requested_at: the start time of the snapshot that the run waited for
    :param release: the cluster's current DSM version, if a member has reported it
    :param _nodes: private; the ``platform_id`` and ``version`` of each node that responded to this run
    :param _unhashed: private; the ``reasons`` from :func:`plan_source_hashes`
    :returns: the ``cluster_id``, the newly ``published`` IDs, the IDs that are ``golden`` for the node, the ID of the
        ``requested`` backup (under ``in_doubt`` if its origin is uncertain), the private ``_summary``, and the
        ``_unhashed`` reasons of the hosts from which a backup was stored
    """
    returns = _read_results(result)
    backups = returns.get("backups", ())
    new = [backup for backup in backups if not backup["already"]]
    moved = f" Transferred {result['bytes']} bytes in {result['seconds']:.1f} s." if result.get("bytes") else ""
    shipped = len(backups) - len(new)
    others = f" and {format_count(shipped, 'previously shipped backup')}" if shipped else ""
    outcome = f"Found {format_count(len(new), 'new backup')}{others}.{moved}"
    if shipped and not new:
        latest = max((backup["id"] for backup in backups), key=read_id_time)
        outcome += f" The latest delivery is backup {latest}."
    notices = list(map(Problem.from_dict, returns.get("notices", ())))
    fields = SummaryFields(
        result=[outcome],
        backups=list(_format_backup_lines(new, release, _nodes or {})),
        warning=[notice for notice in notices if notice.code in _WARNING_CODES],
        note=[notice for notice in notices if notice.code in _NOTE_CODES],
    )
    places = {backup.get("place") for backup in new if backup["published"]}
    trusted = [backup for backup in backups if not backup.get("suspect")]
    kinds = {backup["id"]: pair["kind"] for backup in trusted for pair in backup["pairs"] if pair["node"] == node}
    return {
        **_find_requested_backup(new, requested_at),
        "cluster_id": returns.get("cluster_id") or "",
        "published": [backup["id"] for backup in new if backup["published"]],
        "golden": [name for name, kind in kinds.items() if kind in ("golden", "proved")],
        "_summary": fields.as_result(),
        "_unhashed": [reason for reason in _unhashed if reason["subject"] in places],
    }


def _find_requested_backup(new: t.Sequence[Result], requested_at: str) -> dict[str, str]:
    """Return the ID of the backup that the run waited for, under ``in_doubt`` if another cluster may have made it."""
    found = {"requested": "", "in_doubt": ""}
    for backup in new:
        if requested_at and backup.get("snapshot_started") == requested_at:
            is_in_doubt = any(why["code"] == IN_DOUBT for why in backup.get("suspect") or ())
            found["in_doubt" if is_in_doubt else "requested"] = backup["id"]
    return found


def _format_backup_lines(backups: t.Sequence[Result], release: str, nodes: Result) -> t.Iterator[str]:
    """Yield one line for each new backup. A long run of backups in the same state is shortened to its last backup."""
    for state, group in itertools.groupby(backups, key=lambda backup: _describe_backup_state(backup, release, nodes)):
        alike = list(group)
        lines = [f"{backup['id']} ({backup['bytes']} bytes) is {state}." for backup in alike]
        if len(alike) > tables.FEW:
            lines = [
                lines[-1],
                f"The same applies to the previous {len(alike) - 1} backups, starting with {alike[0]['id']}.",
            ]
        yield from lines


def _describe_backup_state(backup: Result, release: str, nodes: Result) -> str:
    """Return whether a new backup is stored, and which nodes can decrypt it."""
    state = "stored" if backup["published"] else "to be stored"
    suspect = ", but suspect" if backup.get("suspect") else ""
    parts = [f"{state}{suspect}"]
    for pair in backup["pairs"]:
        change = _describe_changed_node(backup, pair, nodes.get(pair["node"], {}))
        parts.append(f"{pair['node']} {change or _describe_decryption(backup, pair, release)}")
    return ". ".join(parts)


def _describe_changed_node(backup: Result, pair: Result, now: Result) -> str:
    """Return the reason why a node can no longer decrypt a backup, although the store's records say that it should."""
    sealed = next((copy for copy in backup.get("sealed_for") or () if copy["node"] == pair["node"]), None)
    if not sealed or not now or pair["kind"] == "impossible":
        return ""
    serials_are_known = now["platform_id"] and sealed["platform_id"]
    if serials_are_known and now["platform_id"] != sealed["platform_id"]:
        return "cannot decrypt it: its hardware has changed since it was prepared"
    if versions.releases_differ(sealed["version"], now["version"]):
        return f"cannot decrypt it: it was prepared with DSM {sealed['version']}, but now runs {now['version']}"
    return ""


def _describe_decryption(backup: Result, pair: Result, release: str) -> str:
    """Return whether a node can decrypt a backup.

    A backup's DSM version is unknown if it was taken around an upgrade or shipped by a timer.
    """
    sealed_releases = {copy["node"]: copy["version"] for copy in backup.get("sealed_for") or ()}
    sealed = sealed_releases.get(pair["node"])
    if pair["kind"] != "presumed" or backup.get("version") or not sealed:
        return _OPENS[pair["kind"]]
    if versions.releases_differ(sealed, release):
        return f"cannot decrypt it unless it was taken before the change from DSM {sealed} to {release}"
    return f"should decrypt it if it was made by DSM {sealed} (not tested yet)"
