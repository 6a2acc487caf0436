# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""An answer counts for what was asked, and a setting that cannot be read is no answer."""

from __future__ import annotations

from dataclasses import replace

import pytest
from plan_sites import (
    HARD,
    Refused,
    accepted_recovery,
    backup,
    cases,
    empty_recovery,
    list_reruns,
    names,
    recovery,
    site,
    verdict,
    with_host,
    words,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import OLDER_DATA, Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.unreadable_variables import (
    build_unreadable_reason,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import (
    BackupChoice,
    Goal,
    Refusal,
    Step,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import (
    recovery_rules,
    remedies,
    service_rules,
    setting_rules,
    setup_rules,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.newer_data import check_data_loss
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    UNKNOWN_CLUSTER,
    NotedLimit,
    ProductionGeneration,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.registry import STEP_KINDS

DAY = 86400
OPEN = Goal("open", "d1", accept=names("IS_IT_OFF"))
LOGIN_FAILED = (Problem("API_STATUS", "it cannot be checked: 401", "check the key"), Problem("OTHER", "too", "wait"))


def step(name):
    return Step(STEP_KINDS[name], "d1")


def after(*steps, goal=OPEN):
    return goal._replace(done=tuple(map(step, steps)))


def dated(number, **fields):
    return backup(number, taken=BackupTime.at(number * DAY), **fields)._replace(name=f"{number}-id")


# -- tokens ------------------------------------------------------------------------------------------------------------


def failed_check(name):
    return site(recovery(name=name), backups=[dated(1)], canary_problems=LOGIN_FAILED)


def old_data(**facts):
    return site(recovery(keys_proved=True), backups=[dated(1)], now=30 * DAY, **facts)


def beside(name):
    return site(recovery(), recovery("d2", name=name, restored="b2"), backups=[dated(1), dated(2)])


def chosen(choice):
    return with_host(site(backups=[dated(1)]), "d1", requested_backup=choice)


@cases(
    "released first later",
    {
        "the keys of another cluster": ("CANARY_NOT_PROVED:dsm_api_key", failed_check("one"), failed_check("two")),
        "a failed check, after none was possible": (
            "CANARY_NOT_PROVED:dsm_api_key",
            site(recovery(), unset=names("dsm_api_key")),
            failed_check("rec"),
        ),
        "a later disaster": ("NEWER_BACKUP:age:1", old_data(disaster_at=5 * DAY), old_data(disaster_at=20 * DAY)),
        "another backup without the store": (
            "STORE_UNREADABLE:d1",
            site(recovery(noted_origin=dated(2)), store=None),
            site(recovery(noted_origin=dated(1)), store=None),
        ),
        "another recovery on that host": ("NEWER_RECOVERY:d2", beside("one"), beside("two")),
        "another choice": ("BACKUP_WAS_CHOSEN:d1", chosen("before:2027-01-01T10:00:00Z"), chosen("1-id")),
        "a suspect backup": (
            "NO_BACKUP:d1",
            site(empty="d1", backups=[dated(1, opens_on="")]),
            site(empty="d1", backups=[dated(2, suspect="it has shrunk")]),
        ),
    },
)
def test_a_printed_token_covers_nothing_later_and_a_released_one_does(released, first, later):
    code = released.partition(":")[0]

    def ask(seen, *accepted):
        goal = after("check_keys", "isolate")._replace(accept=OPEN.accept | set(accepted))
        return [refusal.token for refusal in build_plan(goal, seen).refusals if refusal.code == code]

    (token,) = ask(first)
    assert not ask(first, token)
    assert ask(later, token)
    assert not ask(later, released) and not ask(later, code)


@cases(
    "own_backup other_backup_of other_replaces is_refused",
    {
        "production may have begun with an older backup than the other recovery has": ("b2", "old", 2, True),
        "the other recovery has an earlier backup of the same cluster": ("b2", "prod", 2, False),
        "the other recovery is left over from an earlier disaster": ("b2", "old", 1, False),
        "this recovery was restored manually": ("", "old", 2, False),
    },
)
def test_backups_of_different_clusters_do_not_rank_two_recoveries(
    own_backup, other_backup_of, other_replaces, is_refused
):
    seen = site(
        recovery(restored=own_backup),
        recovery("d2", name="other", restored="b1", replaces=other_replaces),
        backups=[dated(1, of=other_backup_of), dated(2)],
        recorded=[ProductionGeneration(1, "old"), ProductionGeneration(2, "prod")],
    )
    refusals = service_rules.no_recovery_is_newer(OPEN, step("redirect"), seen)
    assert [refusal.token for refusal in refusals] == (["NEWER_RECOVERY:d2:other"] if is_refused else [])


def test_a_backup_that_did_not_decrypt_is_skipped_although_the_store_cannot_record_that():
    seen = site(empty_recovery(restoring="b2"), backups=[dated(1), dated(2)])
    seen = seen._replace(store=seen.store._replace(problem="it is read-only"))
    plan = build_plan(Goal("fail_over", "d1", accept=names("KEY_DID_NOT_OPEN:rec")), seen)
    assert [step.backup for step in plan.steps if step.kind.name == "restore"] == [1]


def test_the_token_of_a_loss_names_only_the_time_of_this_command():
    given = check_data_loss(OPEN, "d1", recovery(), old_data(disaster_at=5 * DAY))
    assert given.token == "NEWER_BACKUP:age:1:1970-01-06T000000Z"
    noted = old_data(noted_limits=(NotedLimit("disaster_at", 5 * DAY, 30 * DAY),))
    left_out = check_data_loss(OPEN, "d1", recovery(), noted)
    assert not left_out.is_accepted(names(given.token))
    assert "dsm_disaster_at=1970-01-06T00:00:00Z" in left_out.message and "dsm_disaster_at" in left_out.remedy


@cases(
    "fields token",
    {
        "a wipe": ({"wipes": "f" * 64}, f"CODE:d1:{'f' * 32}"),
        "the wipe of an unknown cluster": ({"wipes": f"{UNKNOWN_CLUSTER}d1"}, "CODE:d1:unknown"),
        "the wipe of its subject": ({"wipes": "d1"}, "CODE:d1"),
        "what was seen": ({"seen": ("a", "b")}, "CODE:d1:a:b"),
    },
)
def test_the_parts_of_a_token(fields, token):
    assert Refusal("CODE", "d1", "why", "do", OLDER_DATA, **fields).token == token


def test_which_spellings_accept_a_reason():
    long, typed = "f" * 64, "f" * 32
    refusal = Refusal("CODE", long, "why", "do", OLDER_DATA, seen=("a",))
    for spelling in ("CODE", f"CODE:{long}", f"CODE:{typed}", f"CODE:{typed}:a"):
        assert refusal.is_accepted(names(spelling))
        assert not replace(refusal, risk=HARD).is_accepted(names(spelling))
    assert not refusal.is_accepted(frozenset({"", "CODE:f", f"CODE:{typed}:b"}))
    assert not replace(refusal, code="WAS_OPENED").is_accepted(names("WAS_OPENED"))


# -- the check of the keys ---------------------------------------------------------------------------------------------


@cases(
    "goal problems is_asked",
    {
        "an earlier run has restored": (OPEN, LOGIN_FAILED, True),
        "the check has failed": (after("restore", "check_keys"), LOGIN_FAILED, True),
        "the cluster before has failed": (after("check_keys", "restore", "await_start"), LOGIN_FAILED, False),
        "only production has failed": (after("restore"), LOGIN_FAILED, False),
        "nothing has failed": (OPEN, (), False),
        "a rehearsal fails by itself": (Goal("rehearse", "d1"), LOGIN_FAILED, False),
    },
)
def test_only_the_failure_of_this_cluster_is_asked_about(goal, problems, is_asked):
    found = setup_rules.canary_can_be_checked(goal, step("check_keys"), site(recovery(), canary_problems=problems))
    asked = Refused("CANARY_NOT_PROVED", "dsm_api_key", OLDER_DATA, remedies.vouch_for_keys("d1"))
    assert verdict(found) == [asked] * is_asked


# -- starting over -----------------------------------------------------------------------------------------------------


STRANDED = {"state": "no majority"}


def start_over(newer, goal=OPEN, own=True, passed_over=(), changed=None, **facts):
    backups = [dated(1), *newer, *[dated(9, of="rec")] * own]
    cluster = accepted_recovery(makes_backups=True, passed_over=passed_over)._replace(**changed or {})
    seen = site(cluster, backups=backups, **facts)
    return list(recovery_rules.old_data_gets_no_new_date(goal, step("reset"), seen))


def choosing(**choice):
    return OPEN._replace(choice=BackupChoice(**choice))


@cases(
    "newer facts offered",
    {
        "the newest": ([dated(2), dated(3)], {}, ["3-id"]),
        "one that decrypts": ([dated(2), dated(3, opens_on="")], {}, ["2-id"]),
        "one that is trusted": ([dated(2), dated(3, suspect="small")], {}, ["2-id"]),
        "a time after its own backup": ([dated(2)], {"goal": choosing(before_time="later")}, ["2-id"]),
        "in the other store": ([], {"in_other_store": (dated(2),)}, []),
        "without a quorum": ([dated(2)], {"goal": OPEN._replace(start_over=True), "changed": STRANDED}, ["2-id"]),
    },
)
def test_starting_over_asks_before_old_data_gets_a_new_date(newer, facts, offered):
    (refusal,) = start_over(newer, **facts)
    assert verdict([refusal]) == [
        Refused("NEWER_BACKUP", "d1", OLDER_DATA, [build_rerun(dsm_backup_id=one) for one in offered])
    ]
    assert [added["dsm_backup_id"] for added in list_reruns(refusal)] == offered
    assert "restored from backup 1-id" in refusal.message
    assert refusal.remedy.startswith("either") and "Or keep" in refusal.remedy


@cases(
    "newer facts",
    {
        "it began with the newest": ([], {}),
        "the newer one is damaged": ([dated(2, verified=False)], {}),
        "or lost": ([], {"unshipped": (dated(2, can_be_fetched=False),), "passed_over": (dated(3),)}),
        "or may be its own": ([dated(2, of="rec", is_in_doubt=True)], {}),
        "or given up": ([dated(2)], {"goal": choosing(too_late=frozenset({2}))}),
        "it has made no backup": ([dated(2)], {"own": False}),
        "a time before its own backup": ([dated(2)], {"goal": choosing(too_late=frozenset({9}))}),
        "a time before all": ([dated(2)], {"goal": choosing(too_late=frozenset({1, 2, 9}))}),
        "its own backup is named": ([dated(2)], {"goal": choosing(content="b9")}),
        "it is production, and lost in another disaster": ([dated(2)], {"changed": STRANDED}),
        "it is cancelled": ([dated(2)], {"goal": Goal("abort", "d1")}),
        "the host is empty": ([dated(2)], {"empty": "d1"}),
    },
)
def test_starting_over_has_no_other_question(newer, facts):
    assert start_over(newer, **facts) == []


# -- settings ----------------------------------------------------------------------------------------------------------


def unreadable(text, error="'gone' is undefined"):
    return tuple((name, build_unreadable_reason(name, error)) for name in text.split())


def test_a_step_stops_only_for_its_own_settings_on_its_own_host():
    seen = with_host(site(empty="d1 d2"), "d1", unreadable=unreadable("dsm_keep_wiped_days dsm_prefix"))
    (refusal,) = setting_rules.step_can_read_settings(OPEN, step("reset"), seen)
    assert verdict([refusal]) == [
        Refused("VARIABLE_UNREADABLE", "dsm_keep_wiped_days", HARD, build_rerun(dsm_keep_wiped_days="30"))
    ]
    assert refusal.ways[0] == Way("define gone")
    for other in (step("restore"), step("accept"), step("reset")._replace(host="d2"), step("reset")._replace(host="")):
        assert not list(setting_rules.step_can_read_settings(OPEN, other, seen))


@pytest.mark.parametrize("name", ["dsm_backup_id", "dsm_service_name"])
def test_no_command_is_offered_that_drops_a_choice_or_a_check(name):
    seen = site(unreadable=unreadable(f"{name} dsm_backup_max_age"))
    (refusal,) = setting_rules.goal_can_read_settings(OPEN, seen)
    assert name in refusal.ways[-1].text and not list_reruns(refusal)
    assert not list(setting_rules.goal_can_read_settings(Goal("status"), seen))


def test_a_closed_vault_is_opened():
    seen = site(unreadable=unreadable("dsm_service_address", "no vault secrets"))
    said = words(setting_rules.goal_can_read_settings(OPEN, seen))
    assert "--ask-vault-pass" in said and "-e dsm" not in said


@cases("code", {code: (code,) for code in ("IS_IT_OFF", "NOT_ATTESTED", "HALF_DONE")})
def test_a_refusal_that_asks_for_a_name_or_an_answer_does_not_offer_its_code(code):
    data = Refusal(code, "d1", "why", "do", OLDER_DATA).as_dict()
    assert Problem.from_dict(data).is_hard and data["harm"] == OLDER_DATA


def test_other_refusals_keep_their_risk_and_commands_in_plain_data():
    problem = Problem.from_dict(Refusal("CODE", "d1", "why", remedies.SHIP, OLDER_DATA).as_dict())
    assert (problem.subject, problem.risk, problem.ways) == ("d1", OLDER_DATA, (remedies.SHIP,))
