# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summaries for the tests of the judge, built by the product's own wording functions, task files and renderer.

Do not write any message here: a rewording in the product must change these summaries.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import yaml
from plan_sites import backup, production, recovery, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills.time_to_serve import (
    RunTime,
    record_run_time,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment import wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.host_access import diagnose_connection
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import SummaryFields
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._jobs.status import rejoin_result
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output import fix_steps, summary, summary_layout
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._output.run_notes import RunNotes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages import (
    active_cluster,
    failover_loss,
    goal_results,
    host_states,
    move_wording,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.notes import plan_notes
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import Site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import backup_table as table
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping.ship_plan import build_shipment_report
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status import (
    cluster_status,
    readiness_summary,
    standby_report,
)
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness import test_time_to_serve as served
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import READY, judge_readiness
from ansible_collections.kmsops.fortanix_dsm.tests.unit.status import test_production_hosts as recorded
from ansible_collections.kmsops.fortanix_dsm.tests.unit.status.test_status import HOSTVARS, place

Lines = list[str]

ROOT = Path(__file__).parents[2]
NOW, NOW_TEXT = 1893456000, "2030-01-01T00:00:00Z"
#: The time of the readiness reports
REPORTED_AT = READY.now
ID, SECOND_ID = "00000001-20300101T000000Z", "00000002-20300101T000000Z"
ALL = "p1 p2 p3"
#: The names of hosts in unit tests -> their names on the simulated site
HOSTS = {"p1": "dc1-n1", "p2": "dc2-n1", "p3": "dc3-n1", "d1": "dr1"}
BACKUP = backup(taken=BackupTime(NOW, NOW))._replace(name=ID)


def summarise(**entries: Any) -> dict[str, Any]:
    """Return the printed ``summary`` with these entries, and its ``data``, as a run's record has them."""
    run, fields = RunNotes("cluster_status"), fix_steps.move_fixes_to_steps(SummaryFields(**entries))
    built = summary.RunSummary(fields, summary_layout.lay_out_fields(run, fields), run)
    return {"summary": built.lines, "data": built.as_dict()}


def _render(fields: SummaryFields | None = None, **entries: Any) -> Lines:
    fields = fields or SummaryFields.from_result(entries)
    lines = summary_layout.list_lines(summary_layout.lay_out_fields(RunNotes("cluster_status"), fields))
    return [re.sub(r"\w+", lambda word: HOSTS.get(word[0], word[0]), line) for line in lines]


def _find_values(node: Any, key: str) -> Iterator[Any]:
    if isinstance(node, dict):
        if key in node:
            yield node[key]
        node = list(node.values())
    if isinstance(node, list):
        for child in node:
            yield from _find_values(child, key)


def _read_task_text(path: str, option: str, *values: str, occurrence: int = 0) -> str:
    """Return one value of an option in a task file, with ``values`` in place of its templates."""
    found = list(_find_values(yaml.safe_load((ROOT / path).read_text()), option))[occurrence]
    text = " ".join(found) if isinstance(found, list) else found
    remaining = iter(values)
    return re.sub(r"(?s)\{\{.*?\}\}", lambda _template: next(remaining, ""), text)


# -- members and clients -----------------------------------------------------------------------------------------------


def status(responses: str, from_store: str = "") -> Lines:
    """Return the status of a cluster. Each node's response is one letter, as in ``test_status.place``."""
    asked = {"localhost": place(responses), "store1": place(from_store or responses)}
    found = cluster_status.build_status_summary(ALL.split()[: len(responses)], HOSTVARS, asked)
    return _render(**found["fields"])


def rejoined_nodes() -> Lines:
    asked = {"localhost": place("FFF"), "store1": place("FFF")}
    options = rejoin_result.RejoinOptions(cluster_status.build_status_summary(ALL.split(), HOSTVARS, asked))
    return _render(result=rejoin_result.report_rejoined_nodes(Mock(), options).messages[0].fields.result)


def declared_production() -> Lines:
    return _render(result=_read_task_text("playbooks/declare_production.yml", "result", "p1, p2, p3"))


def finished_move() -> Lines:
    goal = Goal("move", hosts=tuple(ALL.split()))
    return _render(move_wording.build_run_result(goal, site(production(), service=ALL), Plan(())))


def expanded_cluster() -> Lines:
    return _render(goal_results.build_goal_result(Goal("expand", "p3"), site(recovery(ALL))))


def outdated_inventory() -> Lines:
    members = [{"name": name} for name in ALL.split()]
    observed = ("observed_members", {"fingerprint": recorded.NEW, "members": members})
    log = recorded.log(recorded.FIRST, recorded.RESTORED, recorded.ACCEPTED, observed)
    found = recorded.asked(log, then="follow", names={name: [] for name in ("a", "b", *ALL.split())})
    return _render(warning=found["told"])


def _describe_clients(seen: Site, log: dict[str, Any] | None = None) -> Lines:
    return _render(active_cluster.build_standing_fields(seen, EventLog(log), "store1"))


def served_clients() -> Lines:
    approval = {"fingerprint": "prod", "accepted_by": "Ada", "accepted_at": NOW_TEXT}
    return _describe_clients(site(production(), service=ALL), {"generations": [approval]})


def lost_production() -> Lines:
    return _describe_clients(site(empty="d1", silent=ALL, service=ALL))


def lost_quorum() -> Lines:
    return _describe_clients(site(production("p1", quorum=False, serves_reads=True), service=ALL))


def unused_recovery() -> Lines:
    return _describe_clients(site(recovery("p1")))


def waiting_cluster() -> Lines:
    return _render(error=_read_task_text("roles/carry_out/tasks/redirect/wait_for_operator.yml", "message", "p1"))


def waiting_for_redirection() -> Lines:
    """Return the result of a failover that waits for the operator, while production is serving clients."""
    result = _read_task_text("roles/carry_out/tasks/redirect/wait_for_operator.yml", "result")
    return [*_render(result=result), *served_clients()]


def isolated_host() -> Lines:
    path = "playbooks/private/tasks/clean_up_failed_test.yml"
    return _render(error=_read_task_text(path, "message", "p1"))


def next_approval() -> Lines:
    return _render(next=_read_task_text("roles/carry_out/tasks/redirect/redirect_by_hand.yml", "next"))


# -- unreachable hosts -------------------------------------------------------------------------------------------------


def unchanged_host() -> Lines:
    return _render(note=plan_notes.describe_silent_hosts(site(production(), silent="d1")))


def timed_out_host() -> Lines:
    return summary.format_run_summary(RunNotes("x", silent={"dr1": diagnose_connection("timed out").message}), ["dr1"])


def absent_host() -> Lines:
    return _render(error=site(silent="d1").describe_absence("d1"))


def absent_store() -> Lines:
    refusals = build_plan(Goal("fail_over", "d1"), site(empty="d1", store=None)).refusals
    return _render(error=[refusal.as_dict() for refusal in refusals])


# -- changes and backups -----------------------------------------------------------------------------------------------


def unchanged_site(**state: bool) -> Lines:
    return summary.format_run_summary(RunNotes("x", **state), ())


def shipment(*kinds: str) -> Lines:
    """Return the report of one new backup for each kind of its relation to dr1."""
    backups = []
    for backup_id, kind in zip((ID, SECOND_ID), kinds, strict=False):
        pairs = [{"node": "dr1", "kind": kind}]
        backups.append({"id": backup_id, "bytes": 9, "already": False, "published": True, "pairs": pairs})
    return _render(**build_shipment_report({"backups": backups})["_summary"])


def backup_table() -> Lines:
    seen = site(empty="d1", backups=[BACKUP])
    decrypts_on = table._describe_decrypting_nodes(seen.backups[0], [seen.nodes["d1"]], "")
    row = table.BackupRow(ID, "", "9 B", "prod", "yes", decrypts_on, "")
    return _render(table.build_listing_fields([table.BackupListing(SummaryFields(), [row])]))


def last_backup_of_former_production() -> Lines:
    seen = site(backups=[BACKUP._replace(is_last=True)])
    return _render(move_wording.build_run_result(Goal("save_former"), seen, Plan(())))


def last_backup_of_recovery() -> Lines:
    return _render(note=_read_task_text("roles/carry_out/tasks/steps/take_last_backup.yml", "note", ID))


def missing_backups() -> Lines:
    return _render(
        warning=plan_notes._warn_of_no_backups(Goal("open", "d1", accepted_by_person=False), site(recovery()))
    )


def prepared_node() -> Lines:
    return _render(result=_read_task_text("roles/dr_node/tasks/main.yml", "result", "dr1", "now"))


def standby_node() -> Lines:
    state = {"node": "dr1", "kind": "standby", "why": host_states._KINDS["standby"]}
    return _render(note=standby_report.format_standby_report({"dr1": {"state": state}}, (), 0)["notes"])


# -- readiness and times -----------------------------------------------------------------------------------------------


def readiness() -> Lines:
    report = judge_readiness(READY)
    found = {"report": report, "reports": [report]}
    return _render(**readiness_summary.build_readiness_summary(found, {}, {"hosts": [], "compared": []}))


def backup_outlook() -> Lines:
    found = {"report": judge_readiness(READY)}
    return _render(**readiness_summary.build_backup_outlook(found, "store1"))


def readiness_of_another_cluster() -> Lines:
    return _render(result=wording.format_verdict_line(judge_readiness(READY)))


def started_failover() -> Lines:
    log = EventLog({"clusters": {"rec": {"drill": False, "begun_at": NOW_TEXT, "begun_by": "Ada"}}})
    return _render(clients=active_cluster.list_failover_authors(site(recovery()), log))


def data_loss() -> Lines:
    """Return the data loss of a failover, three hours after its backup was taken."""
    cluster = recovery()
    seen = site(cluster, backups=[BACKUP], now=NOW + 3 * 3600)
    lost = failover_loss.describe_lost_writes(cluster, seen)
    return _render(data_loss=[*lost, *failover_loss.describe_backup_age(Goal("fail_over", "d1"), cluster, seen)])


def time_to_serve() -> Lines:
    """Return the time until clients were served, with one hour between two runs."""
    record = record_run_time(served.restored(), served.FIRST_RUN, served.BEGAN + 100)
    second_run = RunTime(id="second", seconds=30, vendor=0, site=10)
    return _render(result=served.served_by(record, second_run, after=3730)["served"]["sentence"])
