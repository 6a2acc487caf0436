# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a summary that comes from the plan states the outcome, the data loss and each risk once."""

from __future__ import annotations

from typing import Any

from plan_sites import RECORDED, accepted_recovery, backup, cases, names, production, recovery, rehearsal, site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.entry_wording import format_entry
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.summary_fields import list_commands
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.execution.run_facts import (
    ObservedRun,
    RunSettings,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.move_wording import warn_of_equal_sites
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.plan_summary import build_plan_summary
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_digest import PlanDigest
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import (
    BackupChoice,
    Goal,
    Plan,
    Refusal,
    Step,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.newer_data import check_data_loss
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    InventoryHost,
    Move,
    NotedLimit,
    ProductionGeneration,
    Site,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.service_steps import REDIRECT

HOUR = 3600
LOST = "p1 p2 p3"
#: Taken at 01:00
TAKEN = backup(taken=BackupTime(HOUR, HOUR))
DISASTER_AT_TWO = NotedLimit("disaster_at", 2 * HOUR, given_at=2.5 * HOUR)
OPEN = Goal("open", "d1", accepted_by_person=True, accept=frozenset({"IS_IT_OFF"}))


def observe(goal: Goal, seen: Site, check_mode: bool = False) -> ObservedRun:
    hosts = [InventoryHost(name) for name in seen.nodes]
    reports: Any = {"ledger": {}, "cluster_info": {}, "health_info": {}}
    return ObservedRun(goal, seen, hosts, reports, RunSettings(accepted_by="Ada", check_mode=check_mode))


OLD_BACKUP = backup(1, opens_on="d1", taken=BackupTime.at(0))


def summarise(goal: Goal, seen: Site, check_mode: bool = False) -> PlanDigest:
    return build_plan_summary(observe(goal, seen, check_mode), build_plan(goal, seen), answer=[])


def restored_at_five(**fields: Any) -> Site:
    isolated = site(recovery(keys_proved=True), isolated="d1", silent=LOST, backups=[TAKEN])
    return isolated._replace(now=5 * HOUR, target_data_loss=2 * HOUR, **fields)


def test_an_accepted_data_loss_is_still_reported_when_clients_are_served() -> None:
    backups = [backup(1), backup(2, verified=False)]
    isolated = site(recovery(keys_proved=True), isolated="d1", backups=backups)
    served = site(accepted_recovery(keys_proved=True), service="d1", backups=backups)
    goal = Goal("fail_over", "d1")
    question = check_data_loss(goal, "d1", isolated.clusters["rec"], isolated)
    assert question
    accepting = goal._replace(accept=frozenset({question.token}))

    for seen, is_final in ((isolated, False), (served, True)):
        digest = summarise(accepting, seen)
        assert digest.accepted_loss == f"THIS LOSS IS ACCEPTED by Ada: {question.message}."
        assert ("Redirecting clients will make this loss final." not in digest.warning) is is_final
    assert not summarise(goal, served).accepted_loss


def test_equal_sites_are_a_warning() -> None:
    seen = site(production("p1 p2 h1 h2"), service="p1 p2", move=Move(("h1", "h2")))
    fields = summarise(Goal("status"), seen).fields
    assert ["Losing either site" in warning for warning in fields.warning] == [True]
    assert fields.clients[0].startswith("Served by p1, p2")


def test_equal_sites_offer_no_command_before_the_dns_change() -> None:
    seen = site(production("p1 p2 h1 h2"), service="p1 p2", move=Move(("h1", "h2")))
    goal = Goal("move", hosts=("h1", "h2"))
    before_redirection = warn_of_equal_sites(goal, seen, Plan((Step(REDIRECT, "h1"),)))
    assert "ARE EQUAL" in format_entry(before_redirection)
    assert not list_commands([before_redirection])
    assert list_commands([warn_of_equal_sites(goal, seen, Plan(()))]) == [build_rerun(dsm_open_service="true")]


def test_a_finished_failover_has_separate_fields() -> None:
    cluster = accepted_recovery(keys_proved=True, makes_backups=True, was_opened=True)
    recorded = (*RECORDED, ProductionGeneration(3, "rec", names("d1")))
    seen = site(cluster, service="d1", silent=LOST, backups=[TAKEN], recorded=recorded, now=5 * HOUR)
    fields = summarise(OPEN, seen).fields
    assert fields.result[0].startswith("FAILOVER COMPLETE")
    assert list(fields.clients) == ["Served by d1 (operational)."]
    assert list(fields.backups) == ["Enabled."]
    assert list(fields.warning) == ["Keep p1, p2, p3 powered off."]
    assert str(fields).count("backup-1") == 1
    assert "backup-1" in fields.data_loss[0]
    # The current age of the backup says nothing about a failover that is over.
    assert "target" not in fields.data_loss[0]


def test_a_restore_reports_its_backup_once() -> None:
    digest = summarise(Goal("fail_over", "d1"), restored_at_five())
    assert digest.fields.result[0].startswith("Restored on d1")
    assert str([digest.fields, digest.notes]).count("backup-1") == 1


def test_an_unfinished_plan_has_no_result() -> None:
    digest = summarise(OPEN, restored_at_five(disaster_at=2 * HOUR))
    assert digest.goes_on
    assert not digest.fields.result


@cases(
    "fields age",
    {
        "no time is known": ({}, "is 4 h old"),
        "an earlier run noted the time": ({"noted_limits": (DISASTER_AT_TWO,)}, "1 h old at the disaster"),
        "a typed time replaces it": (
            {"noted_limits": (DISASTER_AT_TWO,), "disaster_at": 1.5 * HOUR},
            "30 min old at the disaster",
        ),
        "it was noted before the backup": ({"noted_limits": (NotedLimit("disaster_at", 0, 10),)}, "is 4 h old"),
        "that recovery was aborted": (
            {"noted_limits": (DISASTER_AT_TWO, NotedLimit("called_off", 3 * HOUR, 3 * HOUR))},
            "is 4 h old",
        ),
    },
)
def test_the_data_loss_is_measured_at_the_disaster(fields: dict[str, Any], age: str) -> None:
    digest = summarise(Goal("fail_over", "d1"), restored_at_five(**fields))
    assert age in digest.fields.data_loss[0]
    assert age in digest.data_loss


def test_a_restore_point_does_not_hide_the_current_age() -> None:
    goal = Goal("fail_over", "d1", choice=BackupChoice(before_time="1970-01-01T01:10:00Z"))
    (loss,) = summarise(goal, restored_at_five()).fields.data_loss
    assert "10 min old at 1970-01-01T01:10:00Z" in loss
    assert "now 4 h old" in loss


def test_a_noted_time_does_not_open_the_gate() -> None:
    days_later = restored_at_five(noted_limits=(DISASTER_AT_TWO,))._replace(now=72 * HOUR)
    assert [refusal.code for refusal in build_plan(OPEN, days_later).refusals] == ["NEWER_BACKUP"]
    assert not build_plan(OPEN, days_later._replace(disaster_at=2 * HOUR)).refusals


def test_an_abort_ends_the_noted_time_until_another_is_typed() -> None:
    noted = restored_at_five(noted_limits=(DISASTER_AT_TWO,))
    note = observe(Goal("abort", "d1"), noted).build_limits_note()
    assert note == {"disaster_at": [2 * HOUR, 2.5 * HOUR], "called_off": [5 * HOUR, 5 * HOUR]}

    aborted = noted._replace(noted_limits=(DISASTER_AT_TWO, NotedLimit("called_off", 5 * HOUR, 5 * HOUR)))
    assert observe(Goal("abort", "d1"), aborted).build_limits_note() == {}
    retyped = observe(Goal("fail_over", "d1"), aborted._replace(disaster_at=4 * HOUR)).build_limits_note()
    assert retyped == {"disaster_at": [4 * HOUR, 5 * HOUR]}


@cases(
    "seen state",
    {
        "a failover has wiped it and restored there": (site(recovery(), isolated="d1"), "taken over"),
        "it has become production": (site(accepted_recovery(), service="d1"), "taken over"),
        "the wipe has failed": (site(production(), rehearsal(), isolated="d1"), "isolated"),
        "its isolation was removed": (site(production(), rehearsal()), "connected"),
        "it is down": (site(production(), silent="d1"), "unreachable"),
    },
)
def test_a_rehearsal_reports_the_observed_state_of_its_host(seen: Site, state: str) -> None:
    assert observe(Goal("rehearse", "d1"), seen).judge_rehearsal_host() == state


@cases(
    "newer",
    {
        "it waits on the delivery host": ({"unshipped": (backup(0, taken=BackupTime.at(90_000)),)},),
        "it is damaged": (
            {"backups": [OLD_BACKUP, backup(2, opens_on="d1", taken=BackupTime.at(90_000), verified=False)]},
        ),
    },
)
def test_a_refused_data_loss_is_stated_once(newer) -> None:
    seen = site(empty="d1", silent=LOST, now=100_000, **{"backups": [OLD_BACKUP], **newer})
    goal = Goal("open", "d1", accept=frozenset({"IS_IT_OFF"}), only_checks=True)
    planned = build_plan(goal, seen)
    assert [refusal.code for refusal in planned.refusals] == ["NEWER_BACKUP"]
    assert len(planned.restore_notes) > 1
    digest = summarise(goal, seen)
    assert not digest.restore_notes and not digest.warning


def test_a_refused_run_keeps_the_command_of_a_note_as_data() -> None:
    offer = Way("to restore it instead", build_rerun(dsm_backup_id="backup-2"))
    refusal = Refusal("NOT_FENCED", "d1", "production is responding", "power it off")
    planned = Plan((), (refusal,), notes=("A fact.", offer))
    digest = build_plan_summary(observe(Goal("open", "d1"), site(empty="d1")), planned, answer=[])
    assert (digest.notes, digest.warning) == (["A fact."], [offer])
