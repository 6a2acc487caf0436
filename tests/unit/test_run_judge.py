# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each check of the judge lets a true claim pass, and objects to the same claim on a site where it is false.

The claims are in the product's own words (:mod:`printed_summaries`). If a test fails after a rewording, change the
judge's pattern.
"""

from __future__ import annotations

import json
import re
from functools import partial
from pathlib import Path

import printed_summaries as printed
import pytest
import run_judge
from playbook_site import NODES, Site, deliver
from printed_summaries import ID, NOW, NOW_TEXT
from run_judge import list_untruths
from run_records import DIRECTORY, record_runs

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Action, ManualStep
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import (
    MASK,
    build_command,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import awx_launch

STORED, DELIVERED = f"store1/srv/dsm-store/c/backups/{ID}/data/b", "store1/srv/dsm-drop/b"


@pytest.fixture(scope="module")
def saved(tmp_path_factory) -> str:
    """The saved record of a run that does nothing. Production is called ``prod``, and dr1 is prepared."""
    site = Site(tmp_path_factory.mktemp("site"))
    production = site.world.clusters[site.production]
    production.sealed_for.append("dr1")
    production.nodes = dict.fromkeys(NODES, NOW_TEXT)
    site.wait(NOW - site.world.now())
    for path in (site.top / "hosts" / STORED, site.top / "hosts" / DELIVERED):
        path.parent.mkdir(parents=True, exist_ok=True)
        deliver(production, production.release, path, NOW)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(DIRECTORY, str(site.top / "records"))
        patch.setattr(Site, "run_ansible", lambda *_given: (0, ""))
        with record_runs():
            site.play("cluster_status")
    (path,) = (site.top / "records").iterdir()
    return path.read_text().replace(site.production, "prod")


def change_record(saved: str, changes: dict) -> dict:
    """Return a run that has queried all hosts. ``changes`` has paths in its record, with spaces between their parts."""
    record = json.loads(saved)
    record["asked"] = list(record["after"]["hosts"])
    for path, value in json.loads(json.dumps(changes)).items():
        *parents, last = path.split()
        place = record
        for parent in parents:
            place = place[parent]
        place[last] = value
    return record


def judge(saved: str, changes: dict) -> list[str]:
    return list_untruths(change_record(saved, changes))


DOWN = {"after hosts dc1-n1 alive": False}
GROWN = {"after clusters prod nodes dr2": NOW_TEXT}
NOT_WIPED = {"after hosts dr1 cluster": "prod"}
UPGRADED = {f"after files {STORED} backup under dr1": "5.0"}
GUEST = {"after clusters prod marks dc1-n1": {"kmsops-guest": "true"}}
SEALED = {"after clusters prod opens": False}
WITHOUT_BACKUPS = {
    **DOWN,
    "after clusters prod nodes": {"dr1": NOW_TEXT},
    "after clusters prod backup": {"scp": {"server_ip": NODES["dc1-n1"]}},
}
SECOND_BACKUP = {f"after files {STORED.replace(ID, printed.SECOND_ID)}": {"content": "second"}}
SINGLE = {
    "after clusters prod nodes": {"dc1-n1": NOW_TEXT},
    "after hosts dc2-n1 cluster": "",
    "after hosts dc3-n1 cluster": "",
}
NO_MEMBERS = {"after clusters prod nodes": {}, "before clusters prod nodes": {}}
STORE_DOWN = {"after hosts store1 alive": False}
DR_NODE_DOWN = {"after hosts dr1 alive": False}
NOT_ASKED = {"asked": []}
NOT_SEALED = {f"after files {STORED} backup sealed_for": []}
REWRITTEN = {f"after files {STORED} content": "other"}
EARLIER = {"after now": NOW - 3600}
LATER = {"after now": NOW + 3 * 3600}
AT_REPORT = {"after now": printed.REPORTED_AT}
#: A summary, the check that must object, the changes that make the summary true, and further changes that make it false
CLAIMS = [
    (partial(printed.status, "FFF"), "all_healthy", {}, DOWN),
    (partial(printed.status, "FFF"), "all_healthy", {}, GROWN),
    (partial(printed.status, "F"), "all_healthy", SINGLE, GROWN),
    (printed.rejoined_nodes, "all_healthy", {}, DOWN),
    (partial(printed.status, ".DD"), "size", DOWN, GROWN),
    (partial(printed.status, "..L"), "size", {}, GROWN),
    (partial(printed.status, "LLL"), "size", {}, GROWN),
    (partial(printed.status, "...", from_store="FFF"), "size", {}, GROWN),
    (printed.finished_move, "members", {}, NO_MEMBERS),
    (printed.declared_production, "members", {}, NO_MEMBERS),
    (printed.outdated_inventory, "members", {}, NO_MEMBERS),
    (printed.expanded_cluster, "members", {}, NO_MEMBERS),
    (printed.served_clients, "clients", {}, {"after served_by": ""}),
    (
        printed.waiting_for_redirection,
        "still_waiting",
        {"plans": [{"goal": {"host": "dr1"}, "clusters": {}}]},
        {"plans": [{"goal": {"host": "dc1-n1"}, "clusters": {}}]},
    ),
    (partial(printed.status, ".DD"), "needs_a_start", {}, {"after hosts dc1-n1 module_error": "Password expired."}),
    (printed.unchanged_host, "silence", DR_NODE_DOWN, NOT_ASKED),
    (printed.timed_out_host, "silence", DR_NODE_DOWN, NOT_ASKED),
    (printed.timed_out_host, "silence", DR_NODE_DOWN, {"after hosts dr1 alive": True}),
    (printed.absent_host, "silence", DR_NODE_DOWN, {"after hosts dr1 alive": True}),
    (printed.lost_production, "silence", {"after cut_off": True}, {"after cut_off": False}),
    (printed.absent_store, "silent_store", STORE_DOWN, NOT_ASKED),
    (partial(printed.status, "FFF"), "nothing_to_do", {}, DOWN),
    (partial(printed.status, "FFF"), "nothing_to_do", {}, GUEST),
    (partial(printed.status, "FFF"), "nothing_to_do", NOT_ASKED, NOT_WIPED),
    (printed.readiness, "ready", AT_REPORT, NOT_WIPED),
    (printed.backup_outlook, "ready", {}, GUEST),
    (printed.readiness_of_another_cluster, "ready", {}, GUEST),
    (printed.unchanged_site, "nothing_changed", {"after files store1/c/ledger.jsonl": {"content": "new"}}, GROWN),
    (partial(printed.unchanged_site, check=True, wrote_canary=True), "nothing_changed", {}, REWRITTEN),
    (partial(printed.shipment, "golden"), "stored", {}, {"after files": {}}),
    (printed.last_backup_of_former_production, "stored", {}, {"after files": {}}),
    (printed.last_backup_of_recovery, "stored", {}, {"after files": {}}),
    (partial(printed.shipment, "golden"), "backup_opens", {}, NOT_SEALED),
    (partial(printed.shipment, "proved"), "backup_opens", {}, NOT_SEALED),
    (partial(printed.shipment, "golden"), "backup_opens", {"after hosts dr1 release": "5.0"}, {"asked_release": True}),
    (partial(printed.shipment, "presumed"), "backup_opens", {**UPGRADED, **NOT_ASKED}, {"asked": ["dc1-n1"]}),
    (printed.backup_table, "backup_opens", {}, UPGRADED),
    (printed.prepared_node, "some_backup_opens", {}, UPGRADED),
    (printed.standby_node, "some_backup_opens", {}, {"after hosts dr1 machine": "dr1#2"}),
    (printed.readiness_of_another_cluster, "some_backup_opens", {}, UPGRADED),
    (printed.readiness, "chosen_backup_opens", AT_REPORT, UPGRADED),
    (printed.backup_outlook, "chosen_backup_opens", {}, UPGRADED),
    (printed.served_clients, "is_past", {}, EARLIER),
    (printed.started_failover, "is_past", {}, EARLIER),
    (printed.data_loss, "is_past", LATER, EARLIER),
    (printed.backup_outlook, "is_past", {}, {"after now": printed.REPORTED_AT - 86400}),
    (printed.data_loss, "backup_time", LATER, {f"after files {DELIVERED} time": NOW - 3600}),
    (printed.data_loss, "restored_age", LATER, {"after now": NOW + 4 * 3600}),
    (printed.readiness, "data_loss", AT_REPORT, {"after now": printed.REPORTED_AT + 3600}),
    (
        printed.time_to_serve,
        "time_to_serve",
        {"before clusters prod redirected_at": NOW + 3 * 3600},
        {"before clusters prod redirected_at": NOW + 60},
    ),
]
#: A summary for each of the judge's denials, in the same order
DENIALS = [
    printed.lost_production,
    printed.lost_quorum,
    partial(printed.status, "..R"),
    partial(printed.status, "XXX"),
    printed.waiting_cluster,
    printed.unused_recovery,
    printed.isolated_host,
]
MOVE = {"hosts": list(NODES), "redirect_clients": True, "accepted_by_person": True, "dead_nodes": []}
#: A playbook, the kind and the host of its goal, and what contradicts its success
GOALS = [
    ("prepare_dr_node", "prepare", "dr1", NOT_WIPED),
    ("prepare_dr_node", "prepare", "dr1", UPGRADED),
    ("prepare_dr_node", "prepare", "dr1", {"after clusters prod nodes dr1": NOW_TEXT}),
    ("fail_over", "fail_over", "dc1-n1", SEALED),
    ("fail_over", "fail_over", "dc1-n1", {"plans": []}),
    ("fail_over", "open", "dc1-n1", {"after served_by": ""}),
    ("rehearse", "rehearse", "dr1", SEALED),
    ("test_dr_node", "test_node", "dr1", {"after hosts dr1 isolated": True}),
    ("test_dr_node", "test_node", "dr1", {"after clusters": {}}),
    ("expand_cluster", "expand", "dc1-n1", DOWN),
    ("replace_node", "replace", "dc1-n1", DOWN),
    ("replace_node", "replace", "dc1-n1", GROWN),
    ("fail_back", "move", "", GROWN),
    ("abort_recovery", "abort", "dr1", NOT_WIPED),
]


def list_objecting_claims(saved: str, changes: dict) -> list[run_judge.Claim]:
    run = run_judge.Run(change_record(saved, changes))
    return [claim for claim in run_judge.CLAIMS if any(claim.list_untruths(run))]


@pytest.mark.parametrize(("summary", "check", "true", "false"), CLAIMS)
def test_a_claim_is_compared_with_the_site(saved, summary, check, true, false) -> None:
    run = {"summary": summary(), **true}
    assert judge(saved, run) == []
    objecting = [claim.check.__name__ for claim in list_objecting_claims(saved, {**run, **false})]
    assert f"check_{check}" in objecting, "\n".join(run["summary"])
    assert judge(saved, {**run, **false})


def test_each_pattern_detects_a_false_claim(saved) -> None:
    objecting = list_objecting_claims(saved, {"summary": [*printed.served_clients(), *printed.lost_quorum()]})
    for summary, _check, true, false in CLAIMS:
        objecting += list_objecting_claims(saved, {"summary": summary(), **true, **false})
    assert [claim.pattern for claim in run_judge.CLAIMS if claim not in objecting] == []


@pytest.mark.parametrize(("denial", "words"), list(zip(DENIALS, run_judge.DENIALS, strict=True)))
def test_a_summary_may_not_deny_that_clients_are_served(saved, denial, words) -> None:
    untruths = judge(saved, {"summary": [*printed.served_clients(), *denial()]})
    assert f"it also says '{words.format(hosts='dc1-n1')}'" in " ".join(untruths), "\n".join(denial())


@pytest.mark.parametrize("way", [Way("ship", build_command("ship_backups")), Way("look", shell=("ssh dr1 true",))])
def test_each_command_in_the_data_must_have_a_command_line(saved, way) -> None:
    run = printed.summarise(next=[way, way._replace(text="again")])
    assert judge(saved, run) == []
    assert judge(saved, {**run, "summary": [f" {line}" for line in run["summary"]]})


def test_the_judge_knows_what_is_printed_in_place_of_a_command_or_a_secret() -> None:
    assert run_judge.MASK == MASK
    assert run_judge.AWX_REMARKS == (awx_launch.IN_A_LATER_STEP, awx_launch.NOT_NOW)


def test_a_silent_host_is_judged_although_the_text_omits_it(saved) -> None:
    run = printed.summarise(warning=[Problem("", "SSH timed out: 1 host", subject="dr1")])
    assert judge(saved, {**run, **DR_NODE_DOWN}) == []
    assert judge(saved, run)


def test_a_step_that_starts_a_host_is_judged_without_its_words(saved) -> None:
    run = {**printed.summarise(next=[Way(first=(ManualStep(Action.START, ("dr1",)),))]), "summary": []}
    assert judge(saved, run) == []
    assert judge(saved, {**run, "after hosts dr1 module_error": "Password expired."})


def test_missing_backups_must_be_reported(saved) -> None:
    assert judge(saved, {**WITHOUT_BACKUPS, "summary": printed.missing_backups()}) == []
    assert judge(saved, {**WITHOUT_BACKUPS, "summary": printed.unchanged_site(touched=True)})


def test_a_workflow_may_leave_client_redirection_to_its_next_approval(saved) -> None:
    plan = {"goal": {"kind": "open", "host": "dc1-n1"}, "clusters": {}}
    run = {"arguments": ["kmsops.fortanix_dsm.fail_over"], "plans": [plan], "after served_by": ""}
    assert judge(saved, {**run, "summary": printed.next_approval()}) == []
    assert judge(saved, {**run, "summary": printed.next_approval(), **SEALED})


def test_each_backup_in_a_field_is_judged_separately(saved) -> None:
    assert judge(saved, {"summary": printed.shipment("impossible", "golden"), **NOT_SEALED, **SECOND_BACKUP}) == []


@pytest.mark.parametrize(("playbook", "kind", "host", "false"), GOALS)
def test_success_needs_the_state_of_the_goal(saved, playbook, kind, host, false) -> None:
    arguments = [f"kmsops.fortanix_dsm.{playbook}", "-e", "dsm_broken_node=dr2"]
    plan = {"goal": {"kind": kind, "host": host, **MOVE}, "clusters": {}}
    run = {"arguments": arguments, "plans": [plan], "before clusters": {}}
    assert judge(saved, run) == []
    assert judge(saved, {**run, **false})
    assert judge(saved, {**run, **false, "code": 2}) == []
    assert judge(saved, {**run, **false, "arguments": [*arguments, "--check"]}) == []


def test_the_last_plan_has_the_members_of_the_cluster(saved) -> None:
    run = {"plans": [{"clusters": {"prod": {"state": "serving", "members": list(NODES)}}}]}
    assert judge(saved, run) == []
    assert judge(saved, {**run, **GROWN})


def test_the_judge_imports_only_the_standard_library() -> None:
    imported = re.findall(r"(?m)^\s*(?:from|import) (\w+)", Path(run_judge.__file__).read_text())
    assert set(imported) <= {"__future__", "collections", "datetime", "re", "typing"}
