# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The controller's part of the ``report_readiness`` module: reads the store's records, assesses them, writes files."""

from __future__ import annotations

import json
import typing as t
from dataclasses import replace

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ...module_utils._base.errors import DsmError
from ...module_utils._base.parsers.json_documents import encode_canonical_json
from ...module_utils._cluster.event_log import EventLog
from ...module_utils._drills.store_records import StoreRecords
from ...module_utils._store.packed_catalogue import unpack_backups
from ...module_utils._store.retention.large_expiry import ExpiryRecord
from ...modules import report_readiness
from .._plan.messages.production_surroundings import ProductionSurroundings
from .._plan.next_steps.open_work import list_work_for_summary
from .._plan.plan_result import observe_situation
from .._plan.planner_input import PlannerInput
from . import wording
from .assessment import assess_site
from .confirmed_rehearsals import list_unconfirmed_rehearsals
from .findings import VERDICTS
from .metrics import format_readiness_metrics
from .readiness_input import InstalledWatcher, ReadinessInput, Result, SecondStore
from .report import build_report
from .standby_hosts import StandbyHost

Data = dict[str, t.Any]
_FROM_BEST = list(VERDICTS.values())


def add_observed_site(known: ReadinessInput, seen: PlannerInput) -> ReadinessInput:
    """Return the input with the planner's view of the site."""
    situation = observe_situation(seen)
    overview = situation.overview
    surroundings = ProductionSurroundings(situation.site, seen.hosts, seen.reports["cluster_info"], situation.log)
    head = seen.reports["ledger"].get(seen.given.store, {}).get("head")
    members = surroundings.list_members()
    lists_other_hosts = situation.is_inventory_outdated or bool(overview.gone or overview.unjoined)
    omits_members = not situation.site.move and not set(members) <= set(situation.groups.nodes)
    return replace(
        known,
        site=situation.site,
        log_head_of_site=head["hash"] if head and situation.site.store else None,
        # If production may only be the last cluster that responds, the records count instead.
        site_problems=[] if overview.is_doubtful else list_work_for_summary(situation),
        members=members,
        is_inventory_outdated=lists_other_hosts or omits_members,
        inventory=seen.inventory,
    )


def report_on_store(arguments: Result, of_run: ReadinessInput, call_module: t.Callable[..., Data], write: bool) -> Data:
    """Return the module's documented result, or the failure of one of its calls.

    :param of_run: what the controller knows besides the module's arguments
    :param call_module: runs the module on the store, with additional arguments
    """
    # If the store is unreachable, the second store produces the report.
    is_first_store = of_run.site is not None and of_run.site.store is not None
    result = call_module(directories=list(of_run.inventory.recovery_directories) if is_first_store else [])
    if "records" not in result:
        return result
    records = json.loads(result.pop("records"))
    options = ArgumentSpecValidator(report_readiness.argument_spec()).validate(dict(arguments)).validated_parameters
    try:
        reports = build_reports(records, options, of_run)
    except Exception as error:  # A damaged record must not end the status in a disaster.
        message = f"Unexpected {type(error).__name__} while assessing the store's records."
        failure = DsmError(message, "INTERNAL", "This is a bug in the collection. Report it with the details.")
        return {**result, **failure.as_result(), "failed": True}

    if write and (options["metrics"] or options["output"]):
        texts = {
            "metrics": format_readiness_metrics(reports),
            "output": encode_canonical_json(reports[0]).decode() + "\n",
        }
        written = call_module(texts={name: text for name, text in texts.items() if options[name]})
        if written.get("failed") or written.get("unreachable"):
            return written
    worst = reports[0]
    limit = options["fail_when"]
    returned = [{**report, "drills": []} for report in reports] if options["brief"] else reports
    return {
        **result,
        "report": returned[0],
        "reports": returned,
        "lines": wording.format_readiness_report(reports),
        "protection": wording.format_protection_checklist(worst),
        "line": wording.format_verdict_line(worst),
        "fails": limit != "never" and _FROM_BEST.index(worst["verdict"]) >= _FROM_BEST.index(limit),
    }


def build_reports(clusters: t.Sequence[StoreRecords], options: Result, of_run: ReadinessInput) -> list[Data]:
    """Return a report for each cluster, worst verdict first."""
    reports = []
    for records in clusters:
        known = _add_records(_add_options(of_run, options, records["cluster_id"]), records)
        has_observed = bool(known.production or known.standby)
        if not has_observed or (len(clusters) > 1 and not _is_queried_cluster(known)):
            known = _build_unqueried_input(known, records)
        reports.append(build_report(assess_site(known)))
    return sorted(reports, key=lambda report: (-_FROM_BEST.index(report["verdict"]), report["cluster"]["id"]))


def _add_options(known: ReadinessInput, options: Result, cluster_id: str) -> ReadinessInput:
    same = ("name", "production", "silence", "missing", "attested", "rotated_at", "recovery_kit_days")
    return replace(
        known,
        **{name: options[name] for name in (*same, "python_failure")},
        watchers={host: InstalledWatcher(**watcher) for host, watcher in options["watchers"].items()},
        standby=[StandbyHost(**host) for host in options["standby"]],
        schedule=options["cron_schedule"],
        data_loss_target=options["target_data_loss"],
        recovery_time_target=options["target_recovery_time"],
        second_store_group=options["second_stores"].get("group") or "",
        second_stores=list(_read_second_stores(options["second_stores"], cluster_id)),
    )


def _read_second_stores(queried: Result, cluster_id: str) -> t.Iterator[SecondStore]:
    """Yield what the second stores have reported. The lists in ``queried`` have one entry per store."""
    columns = (queried.get(name) or () for name in ("hosts", "newest", "failures", "holds"))
    for host, newest, failure, holds in zip(*columns, strict=False):
        yield SecondStore(host, newest.get(cluster_id), failure, _read_hold(holds.get(cluster_id) or {}))


def _read_hold(record: Result) -> ExpiryRecord:
    return ExpiryRecord(**{**record, "held": tuple(record.get("held") or ())})


def _add_records(known: ReadinessInput, records: StoreRecords) -> ReadinessInput:
    backups = unpack_backups({"packed": records["backups"]})["backups"]
    fields: Data = {**records, "backups": backups, "hold": _read_hold(records["hold"])}
    unconfirmed = list_unconfirmed_rehearsals(records["drills"], EventLog(records["folded"]))
    fields["drills"] = [drill for drill in records["drills"] if drill["id"] not in unconfirmed]
    return replace(known, **fields, unconfirmed_drills=unconfirmed)


def _is_queried_cluster(known: ReadinessInput) -> bool:
    """Return whether this run queried this cluster, if the store has several."""
    if fingerprint := known.production.get("fingerprint"):
        return fingerprint in known.fingerprints
    return any(host.name in known.event_log.joins for host in known.standby)


def _build_unqueried_input(known: ReadinessInput, records: StoreRecords) -> ReadinessInput:
    """Return the targets and the recorded DR nodes of a cluster that this run did not query."""
    log = known.event_log
    silence = "it is not in this inventory"
    members = {str(member.get("name")) for member in log.accepted_members}
    prepared = [name for name, removal in log.removals.items() if removal.get("kind") == "set_aside"]
    of_run = ReadinessInput(
        data_loss_target=known.data_loss_target,
        recovery_time_target=known.recovery_time_target,
        standby=[StandbyHost(name, "dr", silence=silence) for name in prepared if name not in members],
        silence=silence,
        is_queried=False,
        # The summary prints the worst report, and must not lose the site's open work if that is this one.
        site_problems=known.site_problems,
        second_stores=known.second_stores,
        second_store_group=known.second_store_group,
    )
    # The schedule and the delivery directories are those of the queried cluster.
    return replace(_add_records(of_run, records), late=(), missing_directories=())
