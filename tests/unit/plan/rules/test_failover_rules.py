# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover does what it is told, and always has a way on."""

from __future__ import annotations

from typing import Any

import plan_sites
import pytest
from plan_sites import warning_of

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import When
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import parse_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_choice import choose_best_backup
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages import plan_wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import BackupChoice, Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import advance_goal, build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    NO_MAJORITY,
    RECOVERY,
    STARTING,
    UNKNOWN,
    Backup,
    Cluster,
    Node,
    ProductionGeneration,
    SealTarget,
    Site,
    Store,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.member_steps import JOIN
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.recovery_steps import (
    AWAIT_START,
    CHECK_KEYS,
    CREATE,
    RESTORE,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.service_steps import REDIRECT

HOME, DR = frozenset({"a1", "a2", "a3"}), frozenset({"dr"})
SEALED = frozenset({SealTarget("dr")})
OPEN = Goal("open", "dr", accept=frozenset({"IS_IT_OFF"}))
FAIL_OVER = Goal("fail_over", "dr")
NAMED = frozenset({"NOT_ATTESTED", "RETIRED_MEMBER"})
RECOVERED = Cluster("new", members=DR, up=DR, purpose=RECOVERY, restored="b1", replaces=1, keys_proved=True)


def backup(number: int, cluster: str = "old", **more: Any) -> Backup:
    """Return a backup that should open on the DR node. The first one is its golden backup."""
    at = BackupTime.at(parse_utc_time(f"2026-01-01T{number:02}:00:00Z"))
    known = Backup(
        number, cluster, sealed_for=SEALED if number == 1 else frozenset(), may_open_on=SEALED, verified=True
    )
    return known._replace(content=f"b{number}", name=f"id{number}", taken=at)._replace(**more)


def lost(*backups: Backup, on_dr: Cluster | None = None, **more: Any) -> Site:
    """Return a site whose production is silent."""
    nodes = {"dr": Node("dr", "dr", cluster=on_dr.name if on_dr else "", isolated=bool(on_dr)), "s": Node("s", "s")}
    store = Store(backups or (backup(1),), (ProductionGeneration(1, "old", HOME),))
    return Site(nodes=nodes, clusters={on_dr.name: on_dr} if on_dr else {}, store=store, service=HOME)._replace(**more)


def with_production(site: Site, **more: Any) -> Site:
    nodes = {name: Node(name, name, cluster="old") for name in HOME}
    clusters = {**site.clusters, "old": Cluster("old", members=HOME, up=HOME, generation=1)._replace(**more)}
    return site._replace(nodes={**site.nodes, **nodes}, clusters=clusters, api_responds=HOME)


def accepted(*backups: Backup, **more: Any) -> Site:
    """Return a site where the recovery was recorded as production."""
    site = lost(*backups, on_dr=RECOVERED._replace(generation=2), **more)
    return site._replace(store=site.store._replace(accepted=(*site.store.accepted, ProductionGeneration(2, "new", DR))))


def steps(goal: Goal, site: Site) -> list[str]:
    """Return the steps of a plan that nothing speaks against."""
    planned = build_plan(goal, site)
    assert planned.refusals == ()
    return [one.kind.name for one in planned.steps]


def refused(goal: Goal, site: Site) -> dict[str, bool]:
    """Return the codes of the refusals, and whether each can be accepted."""
    return {one.code: bool(one.risk) for one in build_plan(goal, site).refusals}


def told(goal: Goal, site: Site) -> str:
    return " ".join(plan_wording.format_plan(build_plan(goal, site), site))


def accepting(goal: Goal, *codes: str) -> Goal:
    return goal._replace(accept=goal.accept | {*codes})


# -- only a person's word wipes data -----------------------------------------------------------------------------------


@pytest.mark.parametrize("state", [STARTING, UNKNOWN])
@pytest.mark.parametrize("goal", [FAIL_OVER, OPEN, Goal("expand", "s")])
def test_a_run_waits_for_a_recovery_that_starts_and_then_says_what_it_saw(goal: Goal, state: str) -> None:
    site = lost(on_dr=RECOVERED._replace(state=state, why="no quorum"))
    found = steps(goal, site)
    assert found[0] == "await_start" and "reset" not in found
    waited = advance_goal(goal, Step(AWAIT_START, "dr", cluster="new"))
    assert refused(waited, site) == {"NOT_SERVING": False} and "no quorum" in told(waited, site)


def test_the_dr_node_is_waited_for_once_while_the_others_serve() -> None:
    site = lost(on_dr=RECOVERED._replace(members=DR | {"s2", "s3"}, up=frozenset({"s2", "s3"})))
    assert Step(REDIRECT, "dr", nodes=frozenset({"dr", "s2", "s3"})) in build_plan(OPEN, site).steps
    assert (
        Step(REDIRECT, "dr", nodes=frozenset({"s2", "s3"}))
        in build_plan(advance_goal(OPEN, Step(AWAIT_START, "dr", cluster="new")), site).steps
    )


def test_a_run_does_not_wipe_the_cluster_that_it_has_just_created() -> None:
    site = lost(on_dr=RECOVERED._replace(restored="", keys_proved=False, has_failed=True))
    assert steps(FAIL_OVER, site)[0] == "reset"
    assert refused(advance_goal(FAIL_OVER, Step(CREATE, "dr", purpose=RECOVERY)), site) == {"NO_PROGRESS": False}


def test_a_recovery_without_a_majority_is_not_wiped_and_its_silent_nodes_are_named() -> None:
    site = lost(on_dr=RECOVERED._replace(state=NO_MAJORITY, missing=frozenset({"s2", "s3"})))
    assert refused(OPEN, site) == {"NO_HEALTHY_MEMBER": False} and "start s2, s3" in told(OPEN, site)
    assert steps(accepting(FAIL_OVER, *NAMED)._replace(start_over=True), site)[:3] == ["verify", "reset", "create"]


def test_a_certificate_only_matters_after_the_restore() -> None:
    distrusted = RECOVERED._replace(state=UNKNOWN, certificate_problem="self-signed", keys_proved=False)
    assert steps(FAIL_OVER, lost(on_dr=distrusted._replace(restored=""))) == ["restore", "check_keys"]
    assert refused(FAIL_OVER, lost(on_dr=distrusted)) == {"API_CERTIFICATE": False}


@pytest.mark.parametrize("do", ["prepare", "rehearse"])
def test_a_restore_that_is_under_way_is_not_wiped_by_a_schedule(do: str) -> None:
    site = with_production(lost(on_dr=RECOVERED._replace(restored="", restoring="b1", keys_proved=False)))
    assert refused(Goal(do, "dr"), site) == {"NODE_HOLDS_RECOVERY": False}


def test_a_visiting_node_may_have_the_last_copy() -> None:
    stranded = Cluster("old", members=DR, up=DR, state=NO_MAJORITY, generation=1, guests=DR, missing=HOME)
    site = lost(on_dr=stranded)
    assert refused(FAIL_OVER, site) == {"STRANDED_MEMBER": True} and "start a1, a2, a3" in told(FAIL_OVER, site)
    removed = lost(on_dr=stranded._replace(members=frozenset(), up=frozenset(), guests=frozenset()))
    assert steps(FAIL_OVER, removed)[0] == "reset"


# -- what was chosen stays chosen --------------------------------------------------------------------------------------


@pytest.mark.parametrize("goal", [FAIL_OVER, OPEN])
def test_a_newer_backup_is_offered_and_never_restored_unasked(goal: Goal) -> None:
    site = lost(backup(1), backup(3), on_dr=RECOVERED)
    assert refused(goal, site) == {"NEWER_BACKUP": True}
    assert "loses 2 h" in told(goal, site) and "dsm_start_over=true" in told(goal, site)
    assert "reset" not in steps(accepting(goal, "NEWER_BACKUP"), site)


@pytest.mark.parametrize("on_dr", [None, RECOVERED])
def test_a_newer_delivery_is_named_unless_people_do_not_want_it(on_dr: Cluster | None) -> None:
    site = lost(on_dr=on_dr, unshipped=(backup(5)._replace(number=0),))
    assert refused(OPEN, site) == {"NEWER_BACKUP": True} and "loses 4 h" in told(OPEN, site)
    assert (
        refused(OPEN._replace(choice=BackupChoice(before_time="2026-01-01T02:00:00Z")), site)
        == {}
        == refused(OPEN._replace(choice=BackupChoice(content="b1")), site)
    )


def test_a_restore_warns_of_a_newer_delivery_and_names_both_commands() -> None:
    ended = advance_goal(FAIL_OVER, Step(CHECK_KEYS, "dr"))
    planned = build_plan(ended, lost(on_dr=RECOVERED, unshipped=(backup(5)._replace(number=0),)))
    assert planned.refusals == () and "loses 4 h" in warning_of(planned)
    assert "ship_backups" in warning_of(planned) and "dsm_start_over=true" in warning_of(planned)


@pytest.mark.parametrize(
    ("on_dr", "starts_over"), [(None, False), (plan_sites.empty_recovery("dr"), False), (RECOVERED, True)]
)
def test_a_check_only_offers_to_start_over_if_something_is_restored(on_dr: Cluster | None, starts_over: bool) -> None:
    site = lost(on_dr=on_dr, unshipped=(backup(5)._replace(number=0),))
    warning = warning_of(build_plan(accepting(FAIL_OVER, "NEWER_BACKUP")._replace(only_checks=True), site))
    assert "ship_backups" in warning and ("dsm_start_over" in warning) is starts_over


def test_a_newer_backup_that_is_asked_for_by_its_id_has_one_refusal() -> None:
    site = lost(backup(1), backup(2), on_dr=RECOVERED)
    assert refused(FAIL_OVER._replace(choice=BackupChoice(content="b2")), site) == {"OTHER_BACKUP_RESTORED": True}


def test_later_backups_that_do_not_count_are_mentioned() -> None:
    alive = with_production(lost(unshipped=(backup(5)._replace(number=0),)))
    assert refused(FAIL_OVER, alive) == {} and "4 h newer" in told(FAIL_OVER, alive)
    assert "Backup id2 was taken later" in told(FAIL_OVER, lost(backup(1), backup(2, "called off")))


def test_a_choice_only_counts_in_a_command_that_repeats_it() -> None:
    site = lost(backup(1), backup(3), on_dr=RECOVERED._replace(chosen="before:2026-01-01T02:00:00Z"))
    site = plan_sites.with_host(site, "dr", requested_by="Ada", requested_at="noon")
    assert refused(OPEN, site) == {"NEWER_BACKUP": True} and refused(FAIL_OVER, site) == {}
    for said in (told(OPEN, site), warning_of(build_plan(FAIL_OVER, site))):
        assert "before:2026-01-01T02:00:00Z was chosen by Ada at noon" in said
        assert "lose all keys created after that backup" in said
        assert "-e dsm_backup_id=before:2026-01-01T02:00:00Z" in said
        assert "bring back any damage" in said
    assert "-e dsm_backup_id=id3 -e dsm_start_over=true" in said
    assert refused(OPEN._replace(choice=BackupChoice(frozenset({3}), "2026-01-01T02:00:00Z")), site) == {}
    assert "STORE_UNREADABLE" in refused(OPEN, site._replace(store=None))
    assert refused(OPEN._replace(choice=BackupChoice(content="b1")), site) == {}


def test_a_recovery_that_the_service_name_leads_to_is_kept_although_it_is_noted_as_isolated() -> None:
    site = lost(backup(1), backup(2), on_dr=RECOVERED, service=DR)
    another = accepting(FAIL_OVER, "OTHER_BACKUP_RESTORED")._replace(choice=BackupChoice(content="b2"))
    assert refused(another, site)["SERVICE_LEADS_HERE"] is False


def test_redirecting_never_restores_over_a_recovery() -> None:
    site = lost(backup(1), backup(2), on_dr=RECOVERED)
    assert refused(accepting(OPEN, *NAMED)._replace(choice=BackupChoice(content="b2")), site) == {
        "OTHER_BACKUP_RESTORED": False
    }


def test_an_id_means_that_backup() -> None:
    """The last backup of a former production is older than all of its successor, although it arrived later."""
    site = accepted(backup(1), backup(2, "new"), backup(3))._replace(clusters={}, nodes={"dr": Node("dr", "dr")})
    assert (
        Step(RESTORE, "dr", backup=3) in build_plan(FAIL_OVER._replace(choice=BackupChoice(content="b3")), site).steps
    )
    damaged = lost(backup(1), backup(2, verified=False))
    assert refused(FAIL_OVER._replace(choice=BackupChoice(content="b2")), damaged) == {"NO_BACKUP": False}
    assert "it is damaged" in told(FAIL_OVER._replace(choice=BackupChoice(content="b2")), damaged)


@pytest.mark.parametrize(
    ("choice", "first", "blames_decryption"),
    [
        (BackupChoice(), backup(1, verified=False), False),
        (BackupChoice(content="b2"), backup(1), False),
        (BackupChoice(tried=frozenset({1, 2})), backup(1, verified=False), False),
        (BackupChoice(), backup(1, failed_on=SEALED), True),
    ],
)
def test_a_refusal_reports_damaged_backups_and_first_offers_to_verify_them(
    choice: BackupChoice, first: Backup, blames_decryption: bool
) -> None:
    site = lost(first, backup(2, verified=False))
    (refusal,) = build_plan(FAIL_OVER._replace(choice=choice), site).refusals
    assert refusal.code == "NO_BACKUP" and "id2" in refusal.message and "damaged" in refusal.message
    assert ("decrypt" in refusal.message) == blames_decryption
    command = refusal.ways[0].command
    assert command and (command.playbook, command.variables) == ("verify_backups", {"dsm_verify_slice": "1/1"})


def test_damage_is_not_blamed_if_the_host_could_not_decrypt_the_backup_anyway() -> None:
    (refusal,) = build_plan(Goal("fail_over", "s"), lost(backup(1), backup(2, verified=False))).refusals
    assert refusal.code == "NO_BACKUP" and "damaged" not in refusal.message


# -- unknown is neither yes nor no -------------------------------------------------------------------------------------


def test_only_what_serves_behind_a_load_balancer_speaks_against_a_redirection() -> None:
    site = lost(on_dr=RECOVERED, is_balanced=True, service_is_assumed=True)
    assert steps(OPEN, site) == ["accept", "lift_isolation", "redirect", "enable_backups"]
    assert refused(OPEN, site._replace(service_answers=True)) == {"SERVICE_ANSWERS": True}
    assert refused(OPEN, site._replace(service_answers=True, served_elsewhere=True)) == {"NOT_FENCED": False}
    opened = accepted(is_balanced=True, service_is_assumed=True, service_answers=True)
    opened.nodes["dr"] = opened.nodes["dr"]._replace(isolated=False)
    assert steps(OPEN, opened) == ["redirect", "enable_backups"]


def test_the_status_says_that_a_load_balancer_has_no_node_of_a_working_production() -> None:
    site = with_production(lost(is_balanced=True, service_is_assumed=True, service=frozenset()))
    assert refused(Goal("status"), site) == {"CLIENTS_ELSEWHERE": False}


# -- there is always a way on ------------------------------------------------------------------------------------------


def test_a_person_can_stand_for_keys_that_the_canary_does_not_prove() -> None:
    wrong_key = (Problem("AUTH_FAILED", "401", "check dsm_api_key"),)
    site, tried = (
        lost(on_dr=RECOVERED._replace(keys_proved=False), canary_problems=wrong_key),
        advance_goal(OPEN, Step(CHECK_KEYS, "dr")),
    )
    assert refused(tried, site) == {"CANARY_NOT_PROVED": True}
    assert steps(accepting(tried, "CANARY_NOT_PROVED"), site) == [
        "accept",
        "lift_isolation",
        "redirect",
        "enable_backups",
    ]


def test_clients_are_served_without_the_store_and_a_later_run_records_that() -> None:
    site = lost(on_dr=RECOVERED)
    for store in (None, site.store._replace(problem="read-only")):
        goal = accepting(OPEN, "STORE_UNREADABLE")
        assert steps(goal, site._replace(store=store)) == ["accept", "lift_isolation", "redirect", "enable_backups"]
        assert warning_of(build_plan(goal, site._replace(store=store))).startswith("NO BACKUP IS STORED")
    serving = lost(on_dr=RECOVERED._replace(generation=2), service=DR)
    serving.nodes["dr"] = serving.nodes["dr"]._replace(isolated=False)
    assert steps(OPEN, serving) == ["catch_up", "enable_backups"]


def test_opening_without_a_name_says_that_no_backups_are_made() -> None:
    assert "dsm_accepted_by" in warning_of(build_plan(OPEN._replace(accepted_by_person=False), lost(on_dr=RECOVERED)))


def test_a_missing_config_is_copied_if_a_person_trusts_it() -> None:
    site = lost(unset=frozenset({"config.yaml on dr"}))
    assert refused(FAIL_OVER, site) == {"CONFIG_MISSING": True}
    assert steps(accepting(FAIL_OVER, "CONFIG_MISSING"), site)[:2] == ["copy_config", "isolate"]
    nowhere = lost(unset=frozenset({"config.yaml on dr", "config.yaml on s"}))
    assert "/etc/dsm/config.yaml on dr" in told(FAIL_OVER, nowhere)


def test_a_failed_attempt_does_not_count_after_a_new_preparation() -> None:
    failed = (backup(1), backup(2, failed_on=SEALED), backup(3))
    assert choose_best_backup(lost(*failed), Node("dr", "dr")).number == 1
    assert choose_best_backup(lost(*failed, backup(4, sealed_for=SEALED), backup(5)), Node("dr", "dr")).number == 5


@pytest.mark.parametrize(
    ("failed", "max_tries", "following"), [({5}, 0, 3), ({5}, 3, 3), ({5}, 2, 1), ({5, 3}, 0, 1), ({3}, 0, 2)]
)
def test_one_backup_of_the_own_release_comes_before_the_golden_one(
    failed: set[int], max_tries: int, following: int
) -> None:
    site = lost(*(backup(number, release="5.4") for number in (1, 2, 3)), backup(4), backup(5))
    assert (
        choose_best_backup(site, Node("dr", "dr", "5.4"), BackupChoice(tried=frozenset(failed)), max_tries).number
        == following
    )


def test_a_backup_that_turns_out_damaged_says_nothing_about_the_others() -> None:
    site = lost(backup(1), backup(2), backup(3, verified=False))
    assert choose_best_backup(site, Node("dr", "dr"), BackupChoice(tried=frozenset({3}))).number == 2


@pytest.mark.parametrize("goal", [FAIL_OVER, OPEN, Goal("rehearse", "dr")])
@pytest.mark.parametrize("on_dr", [None, plan_sites.empty_recovery("dr", is_of_another_run=True)])
def test_a_run_stops_if_somebody_else_has_wiped_its_restore(goal: Goal, on_dr: Cluster | None) -> None:
    restored = advance_goal(goal, Step(RESTORE, "dr", backup=2))
    assert refused(restored, lost(backup(1), backup(2), on_dr=on_dr)) == {"NODE_IN_USE": False}


def test_a_run_tries_each_backup_once_even_if_the_store_cannot_record_that() -> None:
    site, goal = lost(backup(1), backup(2)), accepting(FAIL_OVER, "NO_BACKUP")
    for number in (2, 1):
        assert Step(RESTORE, "dr", backup=number) in build_plan(goal, site).steps
        goal = advance_goal(advance_goal(goal, Step(RESTORE, "dr", backup=number)), Step(STEP_KINDS["reset"], "dr"))
    assert refused(goal, site) == {"NO_BACKUP": False}


def test_a_person_may_try_a_backup_again_that_did_not_open() -> None:
    assert refused(FAIL_OVER, lost(backup(1, failed_on=SEALED))) == {"NO_BACKUP": True}


def test_a_step_without_a_visible_effect_says_what_was_expected_and_seen() -> None:
    site = accepted()
    site.nodes["dr"] = site.nodes["dr"]._replace(isolated=False)
    text = told(advance_goal(OPEN, Step(REDIRECT, "dr", nodes=frozenset({"dr"}))), site)
    assert "should point only to dr, but it points to a1,a2,a3" in text
    assert "rerun" not in text.partition("Fix:")[2]
    for kind in STEP_KINDS.values():
        assert "{" not in kind.no_progress(Step(kind, "dr", cluster="new"), site).remedy


# -- there is a way back -----------------------------------------------------------------------------------------------


def test_an_accepted_recovery_is_started_over_with_a_name_once_clients_are_off() -> None:
    over = FAIL_OVER._replace(start_over=True)
    assert refused(over, accepted()) == {"NOT_ATTESTED": True}
    assert steps(accepting(over, *NAMED), accepted()) == ["verify", "reset", "create", "restore", "check_keys"]
    assert refused(accepting(over, *NAMED), accepted(service=DR)) == {"NODE_SERVES": False}
    assert refused(accepting(over, *NAMED), accepted(service=DR, service_is_assumed=True)) == {"WAS_OPENED": True}
    answering = accepted(service=DR, service_is_assumed=True, service_answers=True)
    assert refused(accepting(over, *NAMED), answering) == {"NODE_SERVES": False}


@pytest.mark.parametrize("is_seen_isolated", [False, True])
def test_a_restore_by_hand_is_only_suggested_if_clients_can_have_come(is_seen_isolated: bool) -> None:
    site = plan_sites.site(plan_sites.empty_recovery(), service="d1", isolated="d1")
    site = site._replace(seen_isolated=frozenset({"d1"} if is_seen_isolated else ()))
    (refusal,) = (one for one in build_plan(Goal("fail_over", "d1"), site).refusals if one.code == "WAS_OPENED")
    assert ("HALF_DONE" in refusal.remedy) is not is_seen_isolated


def test_people_who_go_on_with_a_chosen_backup_are_told_of_a_newer_one() -> None:
    chosen = plan_sites.recovery(chosen="backup-1", keys_proved=True)
    backups = [plan_sites.backup(number, taken=BackupTime.at(number * 3600)) for number in (1, 2)]
    planned = build_plan(
        Goal("fail_over", "d1", choice=BackupChoice(content="b1")), plan_sites.site(chosen, backups=backups)
    )
    assert planned.refusals == ()
    assert any(note.startswith("The store has backup-2, which is 1 h") for note in planned.notes)


def test_a_failed_redirection_is_called_off_only_if_the_old_production_works() -> None:
    abort = Goal("abort", "dr", accept=NAMED)
    assert steps(abort, with_production(accepted())) == ["accept", "reset", "lift_isolation"]
    assert refused(Goal("abort", "dr"), with_production(accepted())) == {"NOT_ATTESTED": True}
    assert not refused(abort, accepted())["NOT_A_RECOVERY"]
    assert not refused(abort, with_production(accepted(service=DR)))["NOT_A_RECOVERY"]


def test_a_production_that_once_was_restored_is_no_recovery() -> None:
    site = with_production(lost(on_dr=RECOVERED), purpose=RECOVERY, restored="b0")
    assert Step(JOIN, "s", cluster="new") in build_plan(Goal("expand", "s"), site).steps
    abandoned = with_production(lost(on_dr=RECOVERED), purpose=RECOVERY, restored="b0", generation=2)
    assert steps(Goal("expand", "s"), abandoned) == []


def test_a_node_that_was_never_prepared_is_told_so_and_promised_no_restore() -> None:
    site = lost(backup(1, sealed_for=frozenset(), may_open_on=frozenset()))
    lines = " ".join(plan_wording.format_plan(build_plan(FAIL_OVER, site), site))
    assert "the store has no record that this machine was prepared" in lines
    assert "can try backup" in lines and "Selected backup" not in lines


# -- the gate ----------------------------------------------------------------------------------------------------------


def test_the_gate_first_offers_to_verify_a_newer_backup_that_is_damaged() -> None:
    site = lost(backup(1), backup(9, verified=False), on_dr=RECOVERED, target_data_loss=7200)
    (refusal,) = build_plan(OPEN, site).refusals
    command = refusal.ways[0].command
    assert "damaged" in refusal.message and command and command.playbook == "verify_backups"


def test_a_run_restores_before_it_stops_at_the_gate_and_a_check_predicts_that() -> None:
    site = lost(backup(1), backup(9, verified=False), target_data_loss=7200)
    assert steps(OPEN, site)[0] == "isolate"
    assert refused(OPEN._replace(only_checks=True), site) == {"NEWER_BACKUP": True}
    assert "This loses 8 h (target: 2 h)" in warning_of(build_plan(FAIL_OVER._replace(only_checks=True), site))
    assert refused(OPEN, lost(*site.backups, on_dr=RECOVERED, target_data_loss=7200)) == {"NEWER_BACKUP": True}


@pytest.mark.parametrize(
    "site",
    [
        lost(backup(1), backup(9, verified=False), on_dr=RECOVERED, target_data_loss=7200),
        lost(on_dr=RECOVERED, now=backup(1).taken.earliest + 20 * 86400),
        lost(on_dr=RECOVERED)._replace(store=None),
    ],
)
def test_the_step_before_an_approval_asks_what_the_gate_will(site: Site) -> None:
    asking = FAIL_OVER._replace(asks_gate=True, only_checks=True)
    (question,) = build_plan(asking, site).refusals
    assert question.token in [refusal.token for refusal in build_plan(OPEN, site).refusals]
    accepted = build_plan(accepting(asking, question.token), site)
    assert not accepted.refusals
    assert "unless you override" not in warning_of(accepted)


def test_the_old_production_may_run_until_the_approval() -> None:
    site = with_production(lost(on_dr=RECOVERED))
    assert "NOT_FENCED" in refused(OPEN, site)
    assert refused(FAIL_OVER._replace(asks_gate=True), site) == {}


@pytest.mark.parametrize(("on_dr", "restores_first"), [(None, True), (RECOVERED, False)])
def test_a_node_that_may_serve_reads_is_powered_off_only_after_the_restore(on_dr, restores_first) -> None:
    site = lost(on_dr=on_dr, api_responds=frozenset({"a1"}))
    (refusal,) = (refusal for refusal in build_plan(OPEN, site).refusals if refusal.code == "NOT_FENCED")
    powers_off = any(way.first for way in refusal.ways)
    only_restores = refusal.ways[-1].command.variables == {"dsm_confirm": "dr"}
    assert (powers_off, only_restores) == (not restores_first, restores_first)


def test_old_data_is_announced_and_restored_and_only_clients_are_kept_out() -> None:
    late = {"now": backup(1).taken.earliest + 20 * 86400, "unread": ("the store s1", "the delivery host h")}
    question = "20 days old (target: 1 day 2 h). This run cannot read the store s1 or the delivery host h"
    for goal, on_dr in ((OPEN, None), (FAIL_OVER, None), (FAIL_OVER, RECOVERED)):
        planned = build_plan(goal, lost(on_dr=on_dr, **late))
        assert not planned.refusals and question in warning_of(planned)
    restored = lost(on_dr=RECOVERED, **late)
    (refusal,) = build_plan(OPEN, restored).refusals
    assert refusal.code == "NEWER_BACKUP" and question in refusal.message
    assert refused(accepting(OPEN, refusal.token), restored) == {}
    delivered = restored._replace(unshipped=(backup(4)._replace(number=0),))
    assert "ship_backups" in told(accepting(OPEN, refusal.token), delivered)
    serving = plan_sites.with_host(restored._replace(service=DR), "dr", isolated=False)
    assert refused(OPEN, serving) == {}


def test_no_loss_is_claimed_for_a_recovery_that_may_never_have_had_clients() -> None:
    said = told(OPEN, lost(backup(1), backup(2, "called off", is_last=True), on_dr=RECOVERED))
    assert "unknown whether clients wrote" in said
    assert "This loses" not in said and "replaced" not in said


def test_the_token_of_a_loss_covers_no_greater_one() -> None:
    backups = (backup(1), backup(2), backup(3))
    site = lost(*backups, on_dr=RECOVERED._replace(restored="b2"))
    accepts = accepting(OPEN, build_plan(OPEN, site).refusals[0].token)
    assert refused(accepts, site) == {}
    assert refused(accepts, lost(*backups, on_dr=RECOVERED)) == {"NEWER_BACKUP": True}
    assert refused(accepts, site._replace(unshipped=(backup(4)._replace(number=0),))) == {"NEWER_BACKUP": True}


def test_a_declaration_ends_no_isolation_past_the_gate() -> None:
    site = lost(backup(1), backup(2), on_dr=RECOVERED, service=DR)
    declare = accepting(Goal("declare", "dr"), "CLIENTS_ELSEWHERE")
    assert refused(declare, site) == {"NEWER_BACKUP": True}
    assert refused(declare, site._replace(reached_by_store=DR)) == {}


@pytest.mark.parametrize(
    ("newer", "advice"),
    [
        ([backup(2), backup(5, failed_on=SEALED)], "id2 has not been tried yet, and would lose 3 h"),
        ([backup(2), backup(3, suspect="it has shrunk")], "dsm_backup_id=id2"),
        ([backup(2, suspect="it has shrunk")], "Restore id2 only if you know that it is good"),
        ([backup(2, "called off")], "Only if clients were last using its cluster"),
        ([backup(2, may_open_on=frozenset({SealTarget("s")}))], "fail_over -e dsm_confirm=s"),
    ],
)
def test_the_advice_names_the_better_backup_and_what_speaks_against_it(newer: list[Backup], advice: str) -> None:
    assert advice in told(OPEN, lost(backup(1), *newer, on_dr=RECOVERED))


def test_shipping_without_production_and_without_any_event_leads_to_the_repair_of_the_log() -> None:
    site = lost(store=Store((backup(1),), log_is_damaged=True))
    text = told(Goal("ship"), site)
    assert "its event log (ledger.jsonl) is damaged" in text and "verify_backups" in text
    assert refused(accepting(Goal("ship"), "OTHER_STORE"), site) == {"NO_HEALTHY_MEMBER": False}


# -- data was deleted or corrupted -------------------------------------------------------------------------------------

LAST_GOOD = BackupChoice(before_time="2026-01-01T04:00:00Z")


@plan_sites.cases(
    "choice on_dr offered",
    {
        "the usual command": (BackupChoice(), None, "before:YYYY-MM-DDTHH:MM:SSZ"),
        "the damage is already restored": (BackupChoice(), RECOVERED, "before:YYYY-MM-DDTHH:MM:SSZ"),
        "a time is kept": (LAST_GOOD, None, "before:2026-01-01T04:00:00Z"),
        "an ID is kept": (BackupChoice(content="b1"), None, "id1"),
    },
)
def test_damaged_data_is_restored_from_an_earlier_backup_while_production_runs(
    choice: BackupChoice, on_dr: Cluster | None, offered: str
) -> None:
    (refusal,) = build_plan(OPEN._replace(choice=choice), with_production(lost(on_dr=on_dr))).refusals
    _stop, if_damaged, power_off, _rerun = refusal.ways
    assert (if_damaged.condition.when, if_damaged.first) == (When.DATA_DAMAGED, ())
    assert if_damaged.command.playbook == "fail_over"
    assert if_damaged.command.variables == {"dsm_confirm": "dr", "dsm_backup_id": offered}
    assert power_off.condition.when is When.UNUSABLE and "corrupt" not in power_off.condition.text


def waiting(hour: int, **more: Any) -> tuple[Backup, ...]:
    return (backup(hour, **more)._replace(number=0, name="", content=""),)


@plan_sites.cases(
    "goal on_dr",
    {
        "the node is empty": (FAIL_OVER, None),
        "a run has created the cluster": (FAIL_OVER, plan_sites.empty_recovery("dr")),
        "starting over": (accepting(FAIL_OVER, *NAMED)._replace(start_over=True), RECOVERED),
    },
)
def test_a_restore_to_the_last_good_time_stops_for_a_better_delivery(goal: Goal, on_dr: Cluster | None) -> None:
    goal, site = goal._replace(choice=LAST_GOOD), with_production(lost(on_dr=on_dr, unshipped=waiting(3)))
    (refusal,) = build_plan(goal, site).refusals
    assert (refusal.code, refusal.ways[0].command.playbook) == ("NEWER_BACKUP", "ship_backups")
    assert "restore" in steps(accepting(goal, refusal.token), site)


def test_the_override_before_the_restore_also_answers_the_client_gate() -> None:
    (refusal,) = build_plan(FAIL_OVER._replace(choice=LAST_GOOD), lost(unshipped=waiting(3))).refusals
    restored = lost(on_dr=RECOVERED, unshipped=waiting(3))
    assert refused(OPEN._replace(choice=LAST_GOOD), restored) == {"NEWER_BACKUP": True}
    assert refused(accepting(OPEN, refusal.token)._replace(choice=LAST_GOOD), restored) == {}


@plan_sites.cases(
    "choice unshipped on_dr",
    {
        "the delivery has the damage": (LAST_GOOD, waiting(5), None),
        "it is older": (LAST_GOOD, waiting(0), None),
        "it cannot be fetched": (LAST_GOOD, waiting(3, can_be_fetched=False), None),
        "the restore has begun": (LAST_GOOD, waiting(3), plan_sites.empty_recovery("dr", restoring="b1")),
        "an ID was chosen": (BackupChoice(content="b1"), waiting(3), None),
    },
)
def test_a_restore_does_not_stop_if_shipping_would_not_help(
    choice: BackupChoice, unshipped: tuple[Backup, ...], on_dr: Cluster | None
) -> None:
    site = with_production(lost(on_dr=on_dr, unshipped=unshipped))
    assert "restore" in steps(FAIL_OVER._replace(choice=choice), site)


def test_the_alternative_to_an_earlier_choice_is_one_step_that_names_its_backup() -> None:
    site = lost(backup(1), backup(3), on_dr=RECOVERED._replace(chosen="before:2026-01-01T02:00:00Z"))
    (refusal,) = build_plan(OPEN, site).refusals
    _find_out, _keep, use_newer = refusal.ways
    assert "damage" in use_newer.text and "id3" in use_newer.text
    assert use_newer.command.variables["dsm_backup_id"] == "id3"


def test_a_loss_that_shipping_avoids_is_not_compared_with_the_target() -> None:
    (refusal,) = build_plan(OPEN, lost(unshipped=waiting(2), target_data_loss=7200)).refusals
    assert "1 h" in refusal.message and "target" not in refusal.message
