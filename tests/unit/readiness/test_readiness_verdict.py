# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the verdict whether production could be recovered now."""

from __future__ import annotations

import html
import json
import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import (
    format_utc_time,
    parse_utc_time,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import drill_record, running_rehearsals
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment import wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.assessment import assess_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import ReadinessInput
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.report import build_report
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.standby_hosts import StandbyHost
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.inventory_choices import InventoryChoice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import (
    InventoryFacts,
    Member,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import page

NOW = "2026-12-22T02:05:00Z"
JOINED, DRILLED, ROTATED = "2026-11-03T09:12:40Z", "2026-11-24T10:31:09Z", "2026-12-01T00:00:00Z"
OLD, NEW = "5.4.2031", "5.6.2919"
DR = ("dr1", "dr2")


def judge_readiness(known: ReadinessInput) -> dict[str, Any]:
    return build_report(assess_site(known))


def backup(number: int, taken: str, made_by: str = OLD, member: bool = False, **more: Any) -> dict[str, Any]:
    """A backup as module ``backup_info`` returns it, with a copy of the master key for both DR nodes."""
    sealed = [
        {"node": node, "platform_id": f"SN-{node}", "version": OLD, "joined_at": JOINED, "member": member}
        for node in DR
    ]
    return {
        "id": f"b{number}",
        "sequence": number,
        "digest": f"d{number}",
        "published": True,
        "complete": True,
        "verdict": "ok",
        "verified": True,
        "fingerprint": "f" * 64,
        "bytes": 800_000_000,
        "version": made_by,
        "snapshot_started": taken,
        "snapshot_source": "observed",
        "published_at": taken,
        "files": [{"path": "a.tgz", "size": 1, "mtime": int(parse_utc_time(taken)), "sha256": str(number)}],
        "sealed_for": sealed,
        "pairs": [{"node": node, "kind": "golden" if member else "presumed", "reasons": []} for node in DR],
        **more,
    }


def lost(number: int, **more: Any) -> dict[str, Any]:
    place = {"cluster_id": "c1", "path": "/store/manifest.json", "is_missing": True}
    return {"id": f"{number:08}-id", "digest": "", "fingerprint": "f" * 64, "taken": [0, 0], **place, **more}


GOLDEN, SCHEDULED = backup(1, "2026-11-03T10:00:00Z", member=True), backup(2, "2026-12-22T01:13:00Z")
DRILL = {
    "id": "drill-1",
    "node": "dr1",
    "result": "passed",
    "sentence": "Passed.",
    "began": "2026-11-24T10:09:12Z",
    "backup": {"id": "b1", "bytes": 800_000_000},
    "recovery_time": {"seconds": 1200},
    "steps": [{"name": "restore", "seconds": 600.0}, {"name": "create", "seconds": 600.0}],
}


def host(name: str = "dr1", kind: str = "standby", role: str = "dr", **more: Any) -> StandbyHost:
    """A host that responds, as role ``node_state`` found it."""
    state = {"node": name, "kind": kind, "why": "so it is", "version": OLD, "platform_id": f"SN-{name}"}
    return StandbyHost(name, role, "oor", {**state, **more})


def refusal(code: str, harm: str = "") -> dict[str, Any]:
    return {"code": code, "message": "it is so", "remedy": "change it", "hard": not harm, "harm": harm}


def refused(*reasons: dict[str, Any], name: str = "dr1", **more: Any) -> StandbyHost:
    """A DR node to which the planner would refuse a failover."""
    return host(name, lost={"reasons": list(reasons)}, **more)


SPARES = (host("spare1", "empty", "spare"), host("spare2", "empty", "spare"))
FOLDED: dict[str, Any] = {
    "version": OLD,
    "accepted_fingerprint": "f" * 64,
    "generations": [{"fingerprint": "f" * 64, "generation": 1, "sequence": 1, "backup": None, "accepted": True}],
    "observed_at": "2026-12-22T01:14:00Z",
    "accepted_members": [{"name": "dc1-n1"}],
    "joins": {node: {"version": OLD, "platform_id": f"SN-{node}", "joined_at": JOINED} for node in DR},
    "removed": {node: {"kind": "set_aside", "out": True, "recorded_at": "2026-11-03T10:30:00Z"} for node in DR},
    "golden": [{"id": "b1", "node": node, "verdict": "ok", "joined_at": JOINED} for node in DR],
    "since_join": {"dr1": {"opened": ["b7"], "did_not_open": []}},
    "proved": [{"node": "dr1", "backup": "b7", "recorded_at": DRILLED}],
}
MISSING = {
    "code": "TEMPLATE_MISSING",
    "subject": "dsm_recovery_sources",
    "message": "it is missing",
    "remedy": "set it",
}


def unopened(backup: str, node: str) -> dict[str, Any]:
    """The event log after the master key in a backup did not open on a node."""
    return {**FOLDED, "unopened": [{"node": node, "backup": backup, "platform_id": f"SN-{node}", "version": OLD}]}


UNPROVED = {**FOLDED, "since_join": {}, "proved": []}
READY = ReadinessInput(
    now=parse_utc_time(NOW),
    cluster_id="c1",
    name="dsm.example.com",
    folded=FOLDED,
    backups=(GOLDEN, SCHEDULED),
    standby=(host(), *SPARES),
    production={"version": OLD, "nodes": [{"name": "dc1-n1", "datacenter": "dc1", "ready": True, "ring": "UN"}]},
    drills=(DRILL,),
    schedule="13 * * * *",
    data_loss_target=7200,
    recovery_time_target=3600,
)


def said(code: str = "MASTER_KEY", at: str = "2026-12-01T08:00:00Z", subject: str = "dr1") -> dict[str, str]:
    return {"code": code, "subject": subject, "by": "Ada", "at": at}


#: name: (changes to READY, verdict, codes of the facts that are not good)
CASES: dict[str, tuple[dict[str, Any], str, set[str]]] = {
    "all is well": ({}, "ready", set()),
    "no backup": ({"backups": ()}, "not_ready", {"NO_BACKUP", "STALE"}),
    "only damaged ones": ({"backups": (backup(1, JOINED, verdict="failed"),)}, "not_ready", {"NO_BACKUP", "STALE"}),
    "the newest is damaged": (
        {"backups": (GOLDEN, SCHEDULED, backup(3, "2026-12-22T01:33:00Z", verdict="failed"))},
        "at_risk",
        {"DAMAGED"},
    ),
    "the newest is lost": ({"lost": (lost(3),)}, "at_risk", {"LOST"}),
    "an older one is lost": ({"lost": (lost(0),)}, "ready", set()),
    "the lost one was shipped again": ({"lost": (lost(3, digest="d2"),)}, "ready", set()),
    "the newest is suspect": (
        {"backups": (GOLDEN, SCHEDULED, backup(3, "2026-12-22T01:33:00Z", suspect=[{"message": "it is locked"}]))},
        "at_risk",
        {"SUSPECT"},
    ),
    "no DR node": ({"standby": SPARES}, "not_ready", {"NO_DR_NODE", "TOO_FEW_SPARES"}),
    "production was upgraded, a backup came": (
        {"backups": (GOLDEN, backup(2, "2026-12-22T01:13:00Z", NEW)), "production": {"version": NEW}},
        "not_ready",
        {"STALE", "DATA_LOSS", "TOO_FEW_SPARES"},
    ),
    "production was upgraded just now": (
        {"standby": (host(unprepared="production was upgraded"), *SPARES)},
        "at_risk",
        {"STALE_SOON"},
    ),
    "the node was upgraded": ({"standby": (host(version=NEW), *SPARES)}, "not_ready", {"NO_RECOVERY", "STALE"}),
    "its hardware was exchanged": (
        {"standby": (host(platform_id="SN-9"), *SPARES)},
        "not_ready",
        {"NO_RECOVERY", "STALE"},
    ),
    "one of two was exchanged": (
        {"standby": (host(platform_id="SN-9"), host("dr2"), *SPARES), "attested": [said(subject="dr2")]},
        "at_risk",
        {"STALE"},
    ),
    "the master key was rotated": ({"rotated_at": ROTATED}, "not_ready", {"STALE", "DATA_LOSS"}),
    "it was rotated before the node left": ({"rotated_at": "2026-11-03T10:15:00Z"}, "ready", set()),
    "nobody can tell when it was rotated": ({"rotated_at": "monday"}, "at_risk", {"ROTATION_TIME_INVALID"}),
    "a variable is missing that a recovery needs": (
        {"standby": (host(lost={"reasons": [MISSING]}), *SPARES)},
        "not_ready",
        {"TEMPLATE_MISSING"},
    ),
    "nobody knows whether the key opens": ({"folded": UNPROVED}, "at_risk", {"MASTER_KEY"}),
    "a person knows": ({"folded": UNPROVED, "attested": [said()]}, "ready", set()),
    "the person said so before the node joined": (
        {"folded": UNPROVED, "attested": [said(at="2026-11-01T08:00:00Z")]},
        "at_risk",
        {"MASTER_KEY"},
    ),
    "the drill is more than 90 days old": (
        {"now": parse_utc_time("2027-02-22T10:31:09Z"), "backups": (GOLDEN, backup(2, "2027-02-22T10:13:00Z"))},
        "at_risk",
        {"MASTER_KEY"},
    ),
    "there is a recovery kit": ({"recovery_kit": parse_utc_time("2026-12-01T00:00:00Z")}, "ready", set()),
    "the recovery kit is old": ({"recovery_kit": parse_utc_time(JOINED)}, "at_risk", {"RECOVERY_KIT_OLD"}),
    "it may be that old": ({"recovery_kit": parse_utc_time(JOINED), "recovery_kit_days": 90}, "ready", set()),
    "it does not matter": ({"recovery_kit": parse_utc_time(JOINED), "recovery_kit_days": 0}, "ready", set()),
    "all recovery kits are gone": ({"recovery_kit": 0.0}, "at_risk", {"NO_RECOVERY_KIT"}),
    "a recovery kit is wanted": ({"recovery_kit_days": 31}, "at_risk", {"NO_RECOVERY_KIT"}),
    "the key in the newest backup did not open": (
        {"folded": unopened("b2", "dr1"), "data_loss_target": None},
        "not_ready",
        {"STALE", "DATA_LOSS"},
    ),
    "only golden backups open, and the node was prepared today": (
        {
            "backups": (backup(1, "2026-12-22T00:05:00Z", member=True), SCHEDULED),
            "folded": unopened("b2", "dr1"),
        },
        "ready",
        set(),
    ),
    "a backup is late": (
        {"now": parse_utc_time("2026-12-22T04:13:00Z"), "late": ["a backup was due"]},
        "at_risk",
        {"LATE", "DATA_LOSS"},
    ),
    "the clock is a day behind": ({"now": parse_utc_time("2026-12-21T02:05:00Z")}, "at_risk", {"CLOCK_SKEW"}),
    "it was a year ahead for the last backup": (
        {"backups": (GOLDEN, SCHEDULED, backup(3, "2028-01-01T00:13:00Z"))},
        "at_risk",
        {"CLOCK_SKEW"},
    ),
    "it was a year ahead for an earlier backup": (
        {"backups": (GOLDEN, backup(2, "2028-01-01T00:13:00Z"), backup(3, "2026-12-22T01:13:00Z"))},
        "ready",
        set(),
    ),
    "it is a minute behind the backup": ({"now": parse_utc_time("2026-12-22T01:12:00Z")}, "ready", set()),
    "it is behind that of the controller": ({"behind": 3600.0}, "at_risk", {"CLOCK_SKEW"}),
    "backups stopped": ({"now": parse_utc_time("2026-12-22T06:13:00Z")}, "not_ready", {"DATA_LOSS"}),
    "the newest was never verified": (
        {"backups": (GOLDEN, backup(2, "2026-12-22T01:13:00Z", verdict="unverified", verified=False))},
        "at_risk",
        {"NOT_VERIFIED"},
    ),
    "its shipment is about to verify it": (
        {"backups": (GOLDEN, backup(2, "2026-12-22T02:00:00Z", verdict="unverified", verified=False))},
        "ready",
        set(),
    ),
    "config.yaml is not kept with it": (
        {"backups": (GOLDEN, backup(2, "2026-12-22T01:13:00Z", complete=False))},
        "at_risk",
        {"INCOMPLETE"},
    ),
    "no drill yet": ({"drills": ()}, "at_risk", {"RECOVERY_TIME"}),
    "the last drill failed": (
        {"drills": (DRILL, {**DRILL, "id": "drill-2", "result": "failed", "began": "2026-12-15T10:00:00Z"})},
        "at_risk",
        {"DRILL_FAILED"},
    ),
    "a recovery takes too long": ({"recovery_time_target": 1200}, "at_risk", {"RECOVERY_TIME"}),
    "a member is down": ({"production": {"nodes": [{"name": "dc1-n1", "ready": False}]}}, "at_risk", {"PRODUCTION"}),
    "production is silent": ({"production": {}, "silence": "no route"}, "at_risk", {"PRODUCTION"}),
    "the node is silent": ({"standby": (StandbyHost("dr1", "dr"), *SPARES)}, "not_ready", {"NODE_SILENT"}),
    "the node cannot be queried": (
        {"standby": (StandbyHost("dr1", "dr", silence="sudo failed", remedy="correct it"), *SPARES)},
        "not_ready",
        {"NODE_SILENT"},
    ),
    "it does not tell its release": (
        {"standby": (host(version=""), *SPARES), "folded": UNPROVED, "attested": [said()]},
        "at_risk",
        {"NODE_RELEASE"},
    ),
    "the plan has a hard refusal": ({"standby": (refused(refusal("ANY")), *SPARES)}, "not_ready", {"ANY"}),
    "it has a soft one": ({"standby": (refused(refusal("ANY", "time")), *SPARES)}, "at_risk", {"ANY"}),
    "it has one that takes a name": (
        {"standby": (refused({**refusal("ANY", "lost"), "hard": True}), *SPARES)},
        "at_risk",
        {"ANY"},
    ),
    "one of two is refused": (
        {"standby": (refused(refusal("ANY"), name="dr2"), host(), *SPARES), "attested": [said(subject="dr2")]},
        "at_risk",
        {"ANY"},
    ),
    "the other one is silent": (
        {"standby": (refused(refusal("ANY")), StandbyHost("dr2", "dr"), *SPARES), "attested": [said(subject="dr2")]},
        "not_ready",
        {"ANY", "NODE_SILENT"},
    ),
    "the plan has no backup either": (
        {"standby": (refused(refusal("NO_BACKUP"), version=NEW), *SPARES)},
        "not_ready",
        {"NO_RECOVERY", "STALE"},
    ),
    "only the second store responds": (
        {"standby": (refused(refusal("STORE_UNREADABLE"), refusal("NO_BACKUP")), *SPARES)},
        "at_risk",
        {"STORE_UNREADABLE"},
    ),
    "both spares are dead": (
        {"standby": (host(), StandbyHost("spare1", "spare"), StandbyHost("spare2", "spare"))},
        "at_risk",
        {"TOO_FEW_SPARES"},
    ),
    "a third spare is dead": ({"standby": (host(), *SPARES, StandbyHost("spare3", "spare"))}, "ready", set()),
    "a spare could not join": (
        {"standby": (host(lost={"joins": {"spare1": [refusal("PORT_CLOSED")]}}), *SPARES)},
        "at_risk",
        {"TOO_FEW_SPARES"},
    ),
    "it is being prepared": ({"standby": (host(kind="preparing"), *SPARES)}, "at_risk", {"NODE_OCCUPIED"}),
    "a drill was left on it": ({"standby": (host(kind="drill"), *SPARES)}, "at_risk", {"NODE_OCCUPIED"}),
    "too few nodes stand by": ({"standby": (host(), SPARES[0])}, "at_risk", {"TOO_FEW_SPARES"}),
    "the restore commands are not set": (
        {"missing": {"dsm_restore_steps": "the article"}},
        "not_ready",
        {"TEMPLATE_MISSING"},
    ),
    "the event log is damaged": ({"log": {"problems": [{"message": "line 3"}]}}, "at_risk", {"LEDGER_BROKEN"}),
}


@pytest.mark.parametrize(("changes", "verdict", "codes"), CASES.values(), ids=CASES)
def test_verdict_and_reasons(changes: dict[str, Any], verdict: str, codes: set[str]) -> None:
    found = judge_readiness(replace(READY, **changes))
    wrong = [one for one in found["facts"] if one["state"] != "good"]
    assert (found["verdict"], {one["code"] for one in wrong}) == (verdict, codes)
    assert all(one["remedy"] and one["message"] for one in wrong)
    told = "\n".join(wording.format_readiness_report([found]))
    assert all(one["message"] in told and one["remedy"] in told for one in wrong)
    assert not re.search(r"\.(rehearse|prepare_dr_node)(?! -e)", told), "a command without its host"
    assert not re.search(r"\b(b\d|drill-\d)\b", found["sentence"]), "an id in the headline"


def test_a_node_that_only_the_event_log_knows_is_not_called_silent() -> None:
    found = judge_readiness(replace(READY, standby=(StandbyHost("dr1", "dr"),), is_queried=False))
    assert found["verdict"] == "at_risk" and "dr1 was not checked" in found["sentence"]
    assert not re.search("does not respond|No response|Start dr1", str(found))


def test_after_a_failover_it_names_the_next_dr_node_and_the_way_home() -> None:
    accepted = {**FOLDED["generations"][0], "accepted_at": NOW, "accepted_by": "Ada"}
    folded = {**FOLDED, "generations": [accepted], "accepted_members": [{"name": "dr1"}, {"name": "spare1"}]}
    former = (StandbyHost("dc1-n1", "former"), host("dc2-n1", "retired", "former"))
    first = judge_readiness(replace(READY, folded=folded, standby=former))["facts"][0]
    assert "on dr1, spare1 since 22 Dec 2026 (approved by Ada), with no DR node" in first["message"]
    assert 'dsm_confirm=dc2-n1 -e "dsm_attested_by' in first["remedy"]
    assert first["remedy"].index("fail_back --check") < first["remedy"].index("prepare_dr_node")


def test_the_report_says_what_is_lost_how_long_it_takes_and_what_comes_next() -> None:
    found = judge_readiness(READY)
    assert found["recovery"] == {"backup": "b2", "node": "dr1", "taken_at": "2026-12-22T01:13:00Z", "not_checked": ""}
    assert found["data_loss"] == {"seconds": 52 * 60, "target": 7200, "met": True}
    assert (found["recovery_time"]["low"], found["recovery_time"]["high"]) == (1200, 1500)
    assert found["sentence"] == "Ready: a backup can be restored on dr1 in 20 min to 25 min, losing 52 min of data."
    assert [one["at"] for one in found["next"]] == ["2026-12-22T03:13:00Z", "2027-02-22T10:31:09Z"]
    assert found["backups"][-1]["pairs"] == {"dr1": "presumed"}


def test_a_backup_that_is_not_checked_is_called_so_and_changes_no_verdict() -> None:
    backups = [{**backup, "not_checked": "the format is unknown"} for backup in READY.backups]
    found = judge_readiness(replace(READY, backups=backups))
    sentence = "That backup was not checked for completeness: the format is unknown."
    assert found["verdict"] == "ready"
    assert sentence in wording.format_readiness_report([found])
    assert sentence in page.render_report_page(found)
    assert page.render_report_page(found).count("checksums only") == len(backups)

    found["drills"][-1]["backup"] = {"id": found["recovery"]["backup"]}
    for told in (wording.format_readiness_report([found]), page.render_report_page(found)):
        assert "That backup was restored in a rehearsal." in told and sentence not in told


def test_a_refusal_of_all_nodes_is_told_once_and_leaves_none_to_recover_on() -> None:
    both = [refused(refusal("ANY"), name=name) for name in DR]
    found = judge_readiness(replace(READY, standby=(*both, *SPARES), attested=[said(subject="dr2")]))
    assert found["sentence"] == "Not ready: a failover to dr1 or dr2 would be refused with ANY."
    assert found["recovery"]["node"] is None


def test_the_headline_names_the_variable_that_a_failover_lacks() -> None:
    found = judge_readiness(replace(READY, standby=(refused(MISSING),)))
    assert found["sentence"] == "Not ready: a failover to dr1 needs dsm_recovery_sources (and 1 more finding)."


def test_without_a_target_the_data_loss_is_shown_against_the_default() -> None:
    found = judge_readiness(replace(READY, data_loss_target=None, drills=()))
    assert "Data loss: 52 min if you failed over now (default target: 1 day 2 h)" in wording.format_readiness_report(
        [found]
    )
    assert "Within the target of 1 day 2 h" in page.render_report_page(found)


def test_a_small_backup_is_not_rounded_up_to_a_megabyte() -> None:
    found = judge_readiness(replace(READY, backups=(GOLDEN, {**SCHEDULED, "bytes": 971})))
    assert found["recovery_time"]["based_on"] == "one restore on 24 Nov 2026, scaled to a backup of 971 B"


def test_an_abandoned_recovery_is_to_be_wiped_and_its_node_comes_last() -> None:
    standby = (host(kind="recovery", wipe=True), host("dr2"), *SPARES)
    found = judge_readiness(replace(READY, standby=standby, attested=[said(subject="dr2")]))
    assert found["recovery"]["node"] == "dr2" and found["steps"][0]["command"]["playbook"] == "abort_recovery"


def test_a_clock_that_is_behind_tells_no_data_loss() -> None:
    found = judge_readiness(replace(READY, now=READY.now - 86400))
    assert found["data_loss"] == {"seconds": None, "target": 7200, "met": None}
    assert "Data loss" not in "".join(wording.format_readiness_report([found])) and "clock" in found["sentence"]


def test_the_node_that_opens_the_newest_backup_is_chosen() -> None:
    backups, both = (GOLDEN, SCHEDULED, backup(3, "2026-12-22T01:33:00Z")), (host(), host("dr2"), *SPARES)
    found = judge_readiness(replace(READY, backups=backups, standby=both, folded=unopened("b3", "dr1")))
    assert (found["recovery"]["backup"], found["recovery"]["node"]) == ("b3", "dr2")
    assert found["verdict"] == "at_risk"


def test_a_node_that_responds_is_preferred_within_the_target_but_helps_only_if_it_can_decrypt() -> None:
    silent = StandbyHost("dr1", "dr")
    found = judge_readiness(replace(READY, standby=(silent, host("dr2"), *SPARES)))
    assert (found["recovery"]["backup"], found["recovery"]["node"]) == ("b2", "dr2")
    found = judge_readiness(replace(READY, standby=(silent, host("dr2", platform_id="SN-9"), *SPARES)))
    assert (found["recovery"]["node"], found["verdict"]) == ("dr1", "not_ready")


def test_a_command_that_repairs_several_things_is_shown_once() -> None:
    newer = backup(3, "2026-12-22T01:43:00Z", NEW)
    upgraded = replace(READY, backups=(SCHEDULED, newer), production={**READY.production, "version": NEW})
    found = judge_readiness(replace(upgraded, data_loss_target=600))
    prepare = "ansible-playbook -i inventory kmsops.fortanix_dsm.prepare_dr_node -e dsm_confirm=dr1"
    again = f"Install DSM {NEW} on dr1. Prepare dr1: {prepare}"
    assert [one["remedy"] for one in found["facts"][:2]] == [again] * 2
    assert wording.format_readiness_report([found]).count(f"  {again}") == 1


def test_a_dr_node_that_was_upgraded_with_production_is_not_downgraded_to_fit_its_backups() -> None:
    standby = [host._replace(state={**host.state, "version": NEW}) for host in READY.standby]
    upgraded = replace(READY, standby=standby, production={**READY.production, "version": NEW})
    facts = {fact["code"]: fact["remedy"] for fact in judge_readiness(upgraded)["facts"]}
    assert facts["NO_RECOVERY"].startswith("Prepare dr1") and "prepare_dr_node" in facts["NO_RECOVERY"]


def test_the_examples_have_the_shape_of_a_real_report() -> None:
    example = json.loads((Path(__file__).parents[1] / "report" / "readiness.json").read_text())
    found = judge_readiness(READY)
    assert set(example) | {"problems", "steps"} == set(found)
    for key in ("cluster", "recovery", "data_loss", "recovery_time", "log"):
        assert set(example[key]) == set(found[key])
    for key in ("facts", "needs", "next", "nodes", "backups"):
        assert {frozenset(one) for one in example[key]} == {frozenset(one) for one in found[key]}


@pytest.mark.parametrize("changes", [CASES["all is well"][0], CASES["no DR node"][0], CASES["production is silent"][0]])
def test_a_page_can_be_made_of_it(changes: dict[str, Any]) -> None:
    found = judge_readiness(replace(READY, drills=(), **changes))
    assert html.escape(found["sentence"].partition(": ")[2]) in page.render_report_page(found)


def test_times_are_utc_text() -> None:
    assert judge_readiness(READY)["made_at"] == format_utc_time(READY.now) == NOW


@pytest.mark.parametrize(
    ("why", "days_later", "verdict"), [("it is read-only", 0, "at_risk"), ("its disk is full", 9, "not_ready")]
)
def test_a_store_that_cannot_be_written_comes_before_what_follows_from_it(
    why: str, days_later: int, verdict: str
) -> None:
    report = judge_readiness(replace(READY, now=READY.now + days_later * 86400, store_path="/srv/dsm", unwritable=why))
    assert report["verdict"] == verdict and f"the store cannot be written, because {why}" in report["sentence"]
    assert report["facts"][0]["remedy"].endswith("-T /srv/dsm")
    assert "ship_backups" not in "\n".join(wording.format_readiness_report([report])).partition("findmnt")[0]


@pytest.mark.parametrize("silence", ["n1: its API certificate: it has expired", "n1: no quorum (503)"])
def test_a_production_that_responds_is_not_called_silent(silence: str) -> None:
    facts = judge_readiness(replace(READY, production={}, silence=silence))["facts"]
    (message,) = (fact["message"] for fact in facts if fact["code"] == "PRODUCTION")
    assert silence in message and "is not responding" not in message


@pytest.mark.parametrize(("others", "end"), [((), "UTC, but only once it is reachable."), ((host("dr2"),), "UTC.")])
def test_no_recovery_is_promised_on_a_silent_node(others: tuple[StandbyHost, ...], end: str) -> None:
    found = judge_readiness(replace(READY, standby=(StandbyHost("dr1", "dr"), *others, *SPARES)))
    assert wording.format_readiness_report([found])[0].endswith(end)


def test_a_release_that_was_never_known_is_not_named() -> None:
    folded = {**UNPROVED, "joins": {"dr1": {"joined_at": JOINED}}}
    found = judge_readiness(replace(READY, folded=folded, standby=(host(version=""), *SPARES)))
    question = "- cannot confirm that dr1 runs the same DSM version as when it joined"
    assert question in wording.format_readiness_report([found])


# -- a rehearsal that has not ended ------------------------------------------------------------------------------------


def begun(step: str, minutes_ago: float, name: str = "drill-2") -> dict[str, Any]:
    then = READY.now - minutes_ago * 60
    facts = {"cluster": {}, "operator": "", "job": "", "versions": {}, "nodes": [], "objects": None}
    record = drill_record.begin_record(name, "rehearsal", then, None, node="dr1", targets=(None, None), **facts)
    return drill_record.begin_step(record, step, then) if step else record


def test_a_line_without_effect_in_the_inventory_is_a_risk() -> None:
    inventory = InventoryFacts(choices=[InventoryChoice("dsm_accept", "STALE")])
    report = judge_readiness(replace(READY, inventory=inventory))
    assert report["verdict"] == "at_risk" and list(list_remedies(report)) == ["CHOICE_IN_INVENTORY"]


def judge_after(*drills: dict[str, Any], **state: Any) -> dict[str, Any]:
    return judge_readiness(replace(READY, drills=(DRILL, *drills), standby=(host(**state), *SPARES)))


def list_remedies(report: dict[str, Any]) -> dict[str, str]:
    return {fact["code"]: fact["remedy"] for fact in report["facts"] if fact["state"] != "good"}


@pytest.mark.parametrize(
    ("drills", "runs"),
    [
        ([begun("", 9)], True),
        ([begun("", 11)], False),
        ([begun("restore", 159)], True),
        ([begun("restore", 161)], False),
        ([begun("create", 50)], False),
        ([begun("restore", -60)], False),
        ([begun("restore", 5, "recovery-2")], False),
        ([begun("restore", 5), begun("copy", 1, "recovery-3")], False),
        ([drill_record.end_record(begun("restore", 5), READY.now)], False),
        ([drill_record.fail_step(begun("clean up", 2), READY.now - 60, "the wipe has failed")], False),
        ([{**DRILL, "steps": [{"name": "copy", "seconds": 3 * 3600}]}, begun("copy", 300)], True),
    ],
)
def test_a_rehearsal_runs_until_its_step_is_overdue(drills: list[dict[str, Any]], runs: bool) -> None:
    assert list(running_rehearsals.find_running_rehearsals(drills, READY.now)) == ["dr1"] * runs


def test_a_running_rehearsal_changes_nothing_in_the_report() -> None:
    assert (
        judge_after(begun("restore", 50), kind="drill", is_rehearsing=True)
        == judge_after(begun("copy", 1))
        == judge_after()
    )


@pytest.mark.parametrize(
    ("kind", "minutes", "codes"),
    [
        ("drill", 200, {"DRILL_FAILED", "NODE_OCCUPIED"}),
        ("recovery", 5, {"NODE_OCCUPIED"}),
        ("preparing", 5, {"DRILL_FAILED", "NODE_OCCUPIED"}),
        ("standby", 5, {"DRILL_FAILED"}),
    ],
)
def test_a_record_does_not_outweigh_the_clock_or_the_node(kind: str, minutes: int, codes: set[str]) -> None:
    assert set(list_remedies(judge_after(begun("restore", minutes), kind=kind))) == codes


def test_an_earlier_failure_counts_but_nobody_is_told_to_begin_again() -> None:
    failed = drill_record.end_record(begun("restore", 90, "drill-0"), READY.now - 3600, problem="it broke")
    report = judge_after(failed, begun("restore", 5), kind="drill", is_rehearsing=True)
    assert list_remedies(report) == {"DRILL_FAILED": "Let the rehearsal on dr1 finish."}


def test_a_fix_for_a_host_names_that_host() -> None:
    def find_fix(code: str, *standby: StandbyHost) -> str:
        facts = judge_readiness(replace(READY, standby=standby))["facts"]
        return str(next(one["remedy"] for one in facts if one["code"] == code))

    joins = {name: [refusal("ANY")] for name in ("spare1", "spare2")}
    assert find_fix("TOO_FEW_SPARES", host(lost={"joins": joins}), *SPARES).startswith("For spare1, spare2: change it.")
    assert find_fix("TOO_FEW_SPARES", host(), StandbyHost("spare1", "spare")).startswith("For spare1: start spare1.")
    assert find_fix("ANY", refused({**refusal("ANY"), "subject": "dr1"}), *SPARES) == "For dr1: change it."
    assert find_fix("ANY", refused(refusal("ANY")), *SPARES) == "Change it."


def test_an_option_for_the_failover_is_not_offered_for_the_report() -> None:
    rerun = {"text": "to wipe it", "command": {"playbook": "THIS_RUN", "variables": {"dsm_start_over": "true"}}}
    report = judge_readiness(replace(READY, standby=(refused({**refusal("ANY"), "ways": [rerun]}), *SPARES)))
    assert [step["command"] for step in report["steps"]] == [{"playbook": "fail_over", "check": True}]


@pytest.mark.parametrize(
    ("disaster_at", "members", "loss"),
    [
        ("2026-12-22T02:10:00Z", {}, "57 min up to the disaster (target: 2 h)"),
        ("2026-12-22T01:00:00Z", {}, "0 s up to the disaster (target: 2 h)"),
        ("2026-12-21T02:10:00Z", {}, "4 h if you failed over now (target: 2 h, missed)"),
        ("2026-12-23T02:10:00Z", {}, "4 h if you failed over now (target: 2 h, missed)"),
        ("2026-12-22T02:10:00Z", {"dc1-n1": Member()}, "4 h if you failed over now (target: 2 h, missed)"),
    ],
)
def test_during_an_outage_the_data_loss_ends_at_a_disaster_time_that_a_failover_accepts(
    disaster_at: str, members: dict[str, Member], loss: str
) -> None:
    late = replace(READY, now=parse_utc_time("2026-12-22T05:13:00Z"), data_loss_target=7200)
    site = late.site_with_backups._replace(disaster_at=parse_utc_time(disaster_at))
    found = judge_readiness(replace(late, site=site, members=members))
    assert wording.describe_data_loss(found) == [loss]
    (fact,) = (fact for fact in found["facts"] if fact["code"] == "DATA_LOSS")
    assert (fact["state"] == "good") is ("disaster" in loss) and fact["until"] is None
