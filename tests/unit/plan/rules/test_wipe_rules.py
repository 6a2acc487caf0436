# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each clause of the rules of a wipe, with a case on either side. `make mutations` shows if one is missing."""

from __future__ import annotations

from dataclasses import replace

from plan_sites import (
    HARD,
    IN_WORDS,
    Refused,
    accepted_recovery,
    backup,
    cases,
    empty_recovery,
    former,
    names,
    production,
    recovery,
    rehearsal,
    site,
    start,
    unknown,
    verdict,
    with_host,
    words,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_rerun
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import DATA_LOSS, DELAY, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import BackupChoice, Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules.wipe_rules import (
    a_person_allows_it,
    a_token_names_the_recovery,
    failed_restore_was_not_finished,
    is_no_work_of_another_run,
    last_writes_are_saved,
    leaves_nothing_behind,
    recovery_writes_are_saved,
    serves_nobody,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import STARTING
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.host_steps import RESET
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.recovery_steps import RESTORE
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.store_steps import TAKE_LAST_BACKUP

PREPARE = Goal("prepare", "d1")
ABORT = Goal("abort", "d1")
FAIL_OVER = Goal("fail_over", "d1")
START_OVER = Goal("fail_over", "d1", start_over=True)
ANOTHER_BACKUP = Goal("fail_over", "d1", choice=BackupChoice(content="b2"))
#: d1 as a member of production, and of the former one
WITH_D1, OLD_WITH_D1 = "d1 p2 p3", "d1 o2 o3"


def against(rule, goal, seen, host="d1"):
    return list(rule(goal, Step(RESET, host), seen))


# -- serves_nobody -----------------------------------------------------------------------------------------------------


def in_use(code):
    return [Refused(code, "d1", HARD, remedies.choose_other_host("d1"))]


@cases(
    "seen expected",
    {
        "production": (site(production(WITH_D1), service="p2"), in_use("NODE_SERVES")),
        "a recovery that became production": (site(accepted_recovery(), service="d1"), in_use("NODE_SERVES")),
        "a former production": (site(former(OLD_WITH_D1), service="o2"), in_use("SERVICE_LEADS_HERE")),
        "also if a note says that it is isolated": (
            site(accepted_recovery(), service="d1", isolated="d1"),
            in_use("NODE_SERVES"),
        ),
        "only the records lead there": (
            site(production(WITH_D1), service="p2", service_is_assumed=True),
            in_use("NODE_SERVES"),
        ),
        "clients are elsewhere": (site(former(OLD_WITH_D1), production(), service="p1"), []),
        "it has no quorum": (site(production(WITH_D1, quorum=False), service="d1"), []),
        "the host is empty": (site(production(), service="p1 d1", empty="d1"), []),
        "the host was removed": (with_host(site(production(), service="p1"), "d1", cluster="prod"), []),
    },
)
def test_no_member_of_a_cluster_that_clients_reach_is_wiped(seen, expected):
    assert verdict(against(serves_nobody, PREPARE, seen)) == expected


LEAD_AWAY = remedies.lead_away("d1")


def led_here(ways=LEAD_AWAY, about="rec", code="SERVICE_LEADS_HERE"):
    return [Refused(code, about, HARD, ways)]


@cases(
    "goal seen expected",
    {
        "even if it is isolated": (PREPARE, site(recovery(), service="d1", isolated="d1"), led_here()),
        "even if no restore is noted": (PREPARE, site(empty_recovery(), service="d1", isolated="d1"), led_here()),
        "even a rehearsal": (
            PREPARE,
            site(rehearsal(), service="d1", isolated="d1"),
            led_here(remedies.declare("d1"), about="trial"),
        ),
        "nobody is to keep one whose isolation is seen to hold": (
            PREPARE,
            site(rehearsal(), service="d1", isolated="d1")._replace(seen_isolated=frozenset({"d1"})),
            led_here(about="trial"),
        ),
        "also one without data": (PREPARE, site(rehearsal(restored=""), service="d1"), led_here(about="trial")),
        "even without a quorum": (ABORT, site(recovery(quorum=False), service="d1"), led_here()),
        "an empty one that is given up": (ABORT, site(empty_recovery(), service="d1", isolated="d1"), led_here()),
        "an accepted one that is given up": (
            ABORT,
            site(accepted_recovery(), service="d1"),
            led_here(code="NODE_SERVES"),
        ),
        "who starts over may also go on": (
            START_OVER,
            site(recovery(), service="d1"),
            led_here(),
        ),
        "the remedy names the confirmed host": (
            Goal("abort", "d2"),
            site(recovery("d1 d2"), service="d2"),
            led_here(remedies.lead_away("d2")),
        ),
        "or else the wiped one": (Goal("abort"), site(recovery(), service="d1"), led_here()),
        "the name leads elsewhere": (ABORT, site(recovery(), production(), service="p1"), []),
    },
)
def test_a_recovery_stays_while_the_service_name_leads_to_it(goal, seen, expected):
    assert verdict(against(serves_nobody, goal, seen)) == expected


FAILED = empty_recovery(has_failed=True, restored_on="d1")


@cases(
    "goal cluster offered",
    {
        "it works although its restore has failed": (FAIL_OVER, FAILED, True),
        "it does not work": (FAIL_OVER, empty_recovery(has_failed=True, quorum=False), False),
        "its restore has ended": (FAIL_OVER, recovery(), False),
        "people start over": (START_OVER, FAILED, False),
        "people cancel it": (ABORT, FAILED, False),
    },
)
def test_people_are_told_how_to_keep_what_was_restored_by_hand(goal, cluster, offered):
    (refusal,) = against(serves_nobody, goal, site(cluster, service="d1"))
    assert (refusal.ways == (remedies.keep_manual_restore("d1", cluster),)) is offered


def by_records(*clusters, answers=True, assumed=True, **fields):
    """Return a site in which only the records say that the service name leads to d1."""
    return site(*clusters, service="d1", service_is_assumed=assumed, service_answers=answers, **fields)


THREE = "d1 d2 d3"
#: The token of the cluster decides.
MAY_HAVE_LEFT = []


@cases(
    "seen expected",
    {
        "nothing answers under the name": (by_records(recovery(), answers=False), MAY_HAVE_LEFT),
        "another cluster could be what answers": (
            by_records(recovery(), production(), former(quorum=False)),
            MAY_HAVE_LEFT,
        ),
        "no other cluster has a quorum": (by_records(recovery(), production(quorum=False)), led_here()),
        "the name was seen to lead here": (by_records(recovery(), production(), assumed=False), led_here()),
    },
)
def test_a_person_may_know_better_than_the_records_that_clients_have_left(seen, expected):
    assert verdict(against(serves_nobody, ABORT, seen)) == expected


@cases(
    "goal seen expected",
    {
        "DSM is down there": (
            ABORT,
            by_records(recovery(THREE, down="d1"), production()),
            led_here(build_rerun(dsm_dr_host="d2", dsm_confirm="d2")),
        ),
        "DSM runs there": (ABORT, by_records(recovery(THREE, down="d2"), production()), MAY_HAVE_LEFT),
        "the host is silent": (
            Goal("abort", "d2"),
            by_records(recovery(THREE, down="d2"), production(), silent="d2"),
            MAY_HAVE_LEFT,
        ),
        "no member could answer": (
            ABORT,
            by_records(recovery(THREE, down="d1", quorum=False), production()),
            MAY_HAVE_LEFT,
        ),
        "nothing answers under the name": (ABORT, by_records(recovery(THREE, down="d1"), answers=False), MAY_HAVE_LEFT),
        "the name was seen to lead here": (ABORT, by_records(recovery(THREE, down="d1"), assumed=False), led_here()),
    },
)
def test_nobody_may_guess_where_clients_are_if_another_host_could_check_it(goal, seen, expected):
    assert verdict(against(serves_nobody, goal, seen)) == expected


def test_the_remedy_names_a_host_that_can_check_it():
    said = words(against(serves_nobody, ABORT, by_records(recovery(THREE, down="d1"))))
    assert "Or check from another node: rerun with -e dsm_dr_host=d2 -e dsm_confirm=d2" in said


# -- a_person_allows_it ------------------------------------------------------------------------------------------------


@cases(
    "seen",
    {
        "an empty host": (site(production(), empty="d1"),),
        "a rehearsal": (site(rehearsal()),),
        "what a removal from production has left": (with_host(site(production()), "d1", cluster="prod"),),
    },
)
def test_what_has_no_value_is_wiped_without_a_question(seen):
    assert against(a_person_allows_it, PREPARE, seen) == []


SAYS_NO_KEY = FAIL_OVER._replace(accept=frozenset({"KEY_DID_NOT_OPEN:rec"}))


@cases(
    "goal cluster is_free",
    {
        "a failover wipes an empty one": (FAIL_OVER, empty_recovery(), True),
        "and one whose restore has failed": (FAIL_OVER, FAILED, True),
        "so does a cancellation": (ABORT, FAILED, True),
        "no other goal does": (PREPARE, empty_recovery(), False),
        "not one that may still start": (FAIL_OVER, empty_recovery(restoring="b1"), False),
        "unless a person says that its key is closed": (SAYS_NO_KEY, empty_recovery(restoring="b1"), True),
    },
)
def test_a_recovery_without_data_needs_no_name(goal, cluster, is_free):
    assert (against(a_person_allows_it, goal, site(cluster)) == []) is is_free


ATTEST = build_rerun(dsm_attested_by="YOUR-NAME")
RETIRED = Refused("RETIRED_MEMBER", "d1", DATA_LOSS, ATTEST)


@cases(
    "seen expected",
    {
        "a member of production": (
            site(production(WITH_D1)),
            Refused("NODE_IN_PRODUCTION", "d1", HARD, remedies.choose_other_host("d1")),
        ),
        "its guest": (
            site(production(WITH_D1, guests="d1")),
            Refused("NODE_IN_PRODUCTION", "d1", HARD, remedies.prepare("d1")),
        ),
        "a recovery that became production": (
            site(accepted_recovery()),
            Refused("NODE_IN_PRODUCTION", "d1", HARD, IN_WORDS),
        ),
        "production without a quorum": (
            site(production("d1", quorum=False, missing=names("p2 p3"))),
            Refused("STRANDED_MEMBER", "d1", DATA_LOSS, start("p2", "p3")),
        ),
        "a former production": (site(former(OLD_WITH_D1)), RETIRED),
        "what a removal from that has left": (with_host(site(former()), "d1", cluster="old"), RETIRED),
        "an unknown cluster": (
            site(unknown()),
            Refused("NODE_UNKNOWN", "d1", DATA_LOSS, remedies.FIND_CLIENTS),
        ),
    },
)
def test_any_other_cluster_is_refused_for_what_it_is(seen, expected):
    assert verdict(against(a_person_allows_it, PREPARE, seen)) == [expected]


@cases(
    "seen says",
    {
        "a guest": (site(production(WITH_D1, guests="d1")), "member of production, because its preparation"),
        "files": (with_host(site(unknown()), "d1", state_files=("/a", "/b")), "record of it (found: /a, /b)."),
        "no files": (site(unknown()), "record of it."),
        "a former production": (site(former(OLD_WITH_D1)), "dsm_attested_by='YOUR-NAME'"),
    },
)
def test_the_refusal_says_what_the_host_has(seen, says):
    assert says in words(against(a_person_allows_it, PREPARE, seen))


@cases(
    "goal cluster action",
    {
        "a preparation": (PREPARE, recovery(), remedies.abort("d1")),
        "a rehearsal": (Goal("rehearse", "d1"), recovery(), remedies.abort("d1")),
        "an expansion": (Goal("expand", hosts=("d1",)), recovery(), remedies.abort("d1", dsm_dr_host="d1")),
        "while its restore can go on": (PREPARE, empty_recovery(restoring="b1"), remedies.abort("d1")),
    },
)
def test_only_a_failover_or_a_cancellation_wipes_a_recovery(goal, cluster, action):
    expected = Refused("NODE_HOLDS_RECOVERY", "d1", HARD, action.command)
    assert verdict(against(a_person_allows_it, goal, site(cluster))) == [expected]


@cases(
    "clusters first",
    {
        "production works": ([production()], "abort the recovery"),
        "it does not": ([], "let the failover finish. Only if it is no longer needed, abort it"),
    },
)
def test_a_recovery_that_may_be_needed_is_finished_rather_than_cancelled(clusters, first):
    (refusal,) = against(a_person_allows_it, PREPARE, site(recovery(), *clusters))
    assert refusal.ways == (remedies.abort("d1", first),)


def test_a_chosen_backup_may_be_needed_while_production_works():
    (refusal,) = against(a_person_allows_it, PREPARE, site(recovery(chosen="b1"), production()))
    assert refusal.ways[0].text.startswith("let the failover finish")


NOT_ATTESTED = Refused("NOT_ATTESTED", "d1", DATA_LOSS, ATTEST)
OTHER_BACKUP = Refused("OTHER_BACKUP_RESTORED", "d1", DATA_LOSS, remedies.START_OVER)
BOTH = [backup(1), backup(2)]


@cases(
    "goal cluster isolated expected",
    {
        "a cancellation": (ABORT, recovery(), "d1", [NOT_ATTESTED]),
        "starting over": (START_OVER, recovery(), "d1", [NOT_ATTESTED]),
        "starting over after the acceptance": (START_OVER, accepted_recovery(), "", [NOT_ATTESTED]),
        "starting over with another backup": (
            ANOTHER_BACKUP._replace(start_over=True),
            recovery(),
            "d1",
            [NOT_ATTESTED],
        ),
        "the same backup": (FAIL_OVER, recovery(), "d1", [NOT_ATTESTED]),
        "another backup": (ANOTHER_BACKUP, recovery(), "", [OTHER_BACKUP, NOT_ATTESTED]),
        "another backup while it is isolated": (ANOTHER_BACKUP, recovery(), "d1", [OTHER_BACKUP]),
        "never while clients are redirected": (
            ANOTHER_BACKUP._replace(kind="open"),
            recovery(),
            "",
            [replace(OTHER_BACKUP, risk=HARD)],
        ),
    },
)
def test_a_person_attests_that_no_client_wrote_to_a_recovery(goal, cluster, isolated, expected):
    seen = site(production(), cluster, isolated=isolated, backups=BOTH)
    assert verdict(against(a_person_allows_it, goal, seen)) == expected


@cases(
    "backups says",
    {"by its ID": (BOTH, "from backup backup-1,"), "else by its content": ([backup(2)], "from backup b1,")},
)
def test_the_refusal_names_the_backup_that_a_recovery_has(backups, says):
    assert says in words(against(a_person_allows_it, ANOTHER_BACKUP, site(recovery(), backups=backups)))


PRODUCTION_SILENT = Refused("PRODUCTION_SILENT", "d1", HARD, [build_rerun(), remedies.fail_over("d1").command])


@cases(
    "goal clusters expected",
    {
        "production is silent": (ABORT, [recovery()], [PRODUCTION_SILENT]),
        "production has no quorum": (ABORT, [recovery(), production(quorum=False)], [PRODUCTION_SILENT]),
        "the recovery is production": (ABORT, [accepted_recovery()], [PRODUCTION_SILENT]),
        "the recovery is starting": (ABORT, [recovery(state=STARTING)], [PRODUCTION_SILENT]),
        "production works": (ABORT, [recovery(), production()], []),
        "the recovery has no majority either": (ABORT, [recovery(quorum=False)], []),
        "its restore has not ended": (ABORT, [empty_recovery(restoring="b1")], []),
        "another recovery follows": (START_OVER, [recovery()], []),
    },
)
def test_the_only_cluster_that_could_serve_is_not_cancelled(goal, clusters, expected):
    assert verdict(against(a_person_allows_it, goal, site(*clusters, backups=BOTH))) == [*expected, NOT_ATTESTED]


def test_a_production_that_only_the_store_reaches_could_serve():
    seen = site(recovery(), backups=BOTH, api_writes=names("p1 p2"))
    assert verdict(against(a_person_allows_it, ABORT, seen)) == [NOT_ATTESTED]


ONLY_COPY = Refused("ONLY_COPY", "d1", DATA_LOSS, remedies.SHIP)
LAST_KEYS = Refused("ONLY_COPY", "d1", DATA_LOSS, IN_WORDS)


@cases(
    "cluster stored expected",
    {
        "production made that backup": (recovery(), backup(1, opens_on=""), []),
        "production made another one": (recovery(), backup(2, opens_on=""), [ONLY_COPY]),
        "its predecessor made it": (recovery(), backup(1, "old", opens_on=""), [ONLY_COPY]),
        "it was restored for the predecessor": (recovery(replaces=1), backup(1, opens_on=""), [ONLY_COPY]),
    },
)
def test_production_has_the_data_of_a_recovery_only_if_it_made_that_backup(cluster, stored, expected):
    seen = site(production(), cluster, backups=[stored])
    assert verdict(against(a_person_allows_it, ABORT, seen)) == [*expected, NOT_ATTESTED]


@cases(
    "backups expected",
    {
        "its backup opens on the host": ([backup(1)], []),
        "its backup opens on another member": ([backup(1, opens_on="d2")], []),
        "its backup is not read yet": ([backup(1, verified=None)], [ONLY_COPY]),
        "the store is empty": ([], [ONLY_COPY]),
        "no backup opens on any member": ([backup(1, opens_on="")], [LAST_KEYS]),
    },
)
def test_without_production_a_recovery_stays_unless_it_can_be_restored_again(backups, expected):
    seen = site(recovery("d1 d2"), backups=backups)
    assert verdict(against(a_person_allows_it, START_OVER, seen)) == [*expected, NOT_ATTESTED]


DAMAGED = backup(1, verified=False)


@cases(
    "seen says",
    {
        "a rehearsal": (site(rehearsal(), backups=[DAMAGED]), "backup-1 is damaged"),
        "a failed restore": (site(FAILED._replace(noted_origin=backup(1)), backups=[DAMAGED]), "backup-1 is damaged"),
        "its backup is unread": (site(rehearsal(), backups=[backup(1, verified=None)]), "has not been verified"),
        "another cluster made it": (
            site(production(), rehearsal(), backups=[DAMAGED._replace(cluster="old")]),
            "backup-1 is damaged",
        ),
        "its backup is intact": (site(rehearsal(), backups=[backup(1)]), ""),
        "its backup was pruned": (site(rehearsal(), backups=[backup(2)]), ""),
        "production has the data": (site(production(), rehearsal(), backups=[DAMAGED]), ""),
        "this run has created it": (site(rehearsal(is_own=True), backups=[DAMAGED]), ""),
        "it was cancelled": (site(rehearsal(is_called_off=True), backups=[DAMAGED]), ""),
        "no restore has begun": (site(empty_recovery(noted_origin=backup(1)), backups=[DAMAGED]), ""),
        "the store is unreachable": (site(rehearsal(), store=None, staged=(backup(1, verified=None),)), ""),
    },
)
def test_a_leftover_cluster_stays_if_its_backup_is_not_intact(seen, says):
    refusals = against(a_person_allows_it, FAIL_OVER, seen)
    assert verdict(refusals) == ([Refused("ONLY_COPY", "d1", DATA_LOSS, IN_WORDS)] if says else [])
    assert says in words(refusals)


def test_the_fix_for_a_damaged_backup_is_to_verify_the_store():
    refusals = against(a_person_allows_it, FAIL_OVER, site(rehearsal(), backups=[DAMAGED]))
    assert "fortanix_dsm.verify_backups" in words(refusals)


def test_the_refusal_warns_if_all_keys_are_at_stake():
    seen = site(recovery(), backups=[backup(1, opens_on="")])
    said = words(against(a_person_allows_it, START_OVER, seen))
    assert "exists nowhere else" in said
    assert "may lose all keys" in said


# -- a_token_names_the_recovery ----------------------------------------------------------------------------------------


def token(host="d1"):
    return [
        Refused(
            "WAS_OPENED",
            "rec",
            DATA_LOSS,
            Way(f"find out whether clients are using the cluster on {host} or have written to it. If so, keep it"),
        )
    ]


@cases(
    "goal seen expected",
    {
        "it is seen to be isolated": (ABORT, site(recovery(), production(), service="p1", isolated="d1"), []),
        "it is not isolated": (ABORT, site(recovery(), production(), service="p1"), token()),
        "the confirmed host is named": (Goal("abort", "d2"), site(recovery("d1 d2")), token(host="d2")),
        "the operator may still keep its failed restore": (FAIL_OVER, site(FAILED), []),
        "and has chosen to start over": (START_OVER, site(FAILED), token()),
        "the host is empty": (ABORT, site(production(), empty="d1"), []),
    },
)
def test_a_recovery_that_clients_can_have_reached_needs_its_token(goal, seen, expected):
    assert verdict(against(a_token_names_the_recovery, goal, seen)) == expected


@cases(
    "seen promises",
    {"it works": (site(recovery()), True), "the store is silent": (site(recovery(), store=None), False)},
)
def test_the_refusal_promises_a_final_backup_only_if_one_can_be_taken(seen, promises):
    assert ("final backup" in words(against(a_token_names_the_recovery, ABORT, seen))) is promises


@cases(
    "accepted passes",
    {
        "its token": ("WAS_OPENED:rec", True),
        "that of another": ("WAS_OPENED:old", False),
        "the code": ("WAS_OPENED", False),
    },
)
def test_only_the_token_accepts_it(accepted, passes):
    (refusal,) = against(a_token_names_the_recovery, ABORT, site(recovery()))
    assert refusal.is_accepted(frozenset({accepted})) is passes


# -- recovery_writes_are_saved -----------------------------------------------------------------------------------------

TRIED = ABORT._replace(last_backups=(Step(TAKE_LAST_BACKUP, cluster="rec", after_backup=1),))


def unsaved(ways):
    return [Refused("WRITES_MISSING", "rec", DATA_LOSS, ways)]


def with_final_backup(number):
    return site(recovery(), backups=[backup(number)._replace(cluster="rec", is_last=True, verified=True)])


@cases(
    "goal seen expected",
    {
        "this run has saved it": (TRIED, with_final_backup(2), []),
        "only an earlier run has": (TRIED, with_final_backup(1), unsaved(remedies.RERUN)),
        "the backup has failed": (TRIED, site(recovery()), unsaved(remedies.RERUN)),
        "no client can have reached it": (ABORT, site(recovery(), production(), service="p1", isolated="d1"), []),
        "the store is silent": (
            ABORT,
            site(recovery(), store=None),
            unsaved(build_rerun(dsm_store_group="dsm_second_store")),
        ),
        "it has no quorum": (ABORT, site(recovery(quorum=False)), unsaved(remedies.check_pods("d1"))),
        "no command starts a backup": (
            ABORT,
            site(recovery(), unset=names("dsm_backup_now_argv")),
            unsaved(remedies.set_variable("dsm_backup_now_argv")),
        ),
        "its restore has failed": (START_OVER, site(FAILED), unsaved(IN_WORDS)),
        "and the operator may still keep it": (FAIL_OVER, site(FAILED), []),
        "the host is empty": (ABORT, site(production(), empty="d1"), []),
    },
)
def test_the_loss_of_a_final_backup_needs_an_answer_of_its_own(goal, seen, expected):
    assert verdict(against(recovery_writes_are_saved, goal, seen)) == expected


# -- failed_restore_was_not_finished -----------------------------------------------------------------------------------

KEEP_OR_WIPE = [
    Refused("HALF_DONE", "rec", DATA_LOSS, [remedies.keep_manual_restore("d1", FAILED), remedies.START_OVER.command])
]
NOT_RUNNING = FAILED._replace(state=STARTING)


@cases(
    "goal cluster expected",
    {
        "it is operational": (FAIL_OVER, FAILED, KEEP_OR_WIPE),
        "it responds with another certificate": (
            FAIL_OVER,
            NOT_RUNNING._replace(certificate_problem="expired"),
            KEEP_OR_WIPE,
        ),
        "DSM is not running": (FAIL_OVER, NOT_RUNNING, []),
        "the restore of this run has failed": (FAIL_OVER._replace(done=(Step(RESTORE, "d1"),)), FAILED, []),
        "no restore has begun": (FAIL_OVER, FAILED._replace(restored_on=""), []),
        "the operator starts over": (START_OVER, FAILED, []),
        "the operator aborts": (ABORT, FAILED, []),
    },
)
def test_a_rerun_asks_before_it_wipes_a_failed_restore_that_works(goal, cluster, expected):
    assert verdict(against(failed_restore_was_not_finished, goal, site(cluster, isolated="d1"))) == expected


def test_the_code_alone_does_not_answer_whether_to_keep_the_cluster():
    (refusal,) = against(failed_restore_was_not_finished, FAIL_OVER, site(FAILED))
    assert not refusal.is_accepted(names("HALF_DONE"))


# -- is_no_work_of_another_run -----------------------------------------------------------------------------------------

IN_USE = [Refused("NODE_IN_USE", "d1", HARD, IN_WORDS)]


@cases(
    "goal seen expected",
    {
        "it was there, or is its own": (PREPARE, site(rehearsal()), []),
        "a later rehearsal": (PREPARE, site(rehearsal(is_of_another_run=True)), IN_USE),
        "which a failover ends": (FAIL_OVER, site(rehearsal(is_of_another_run=True)), []),
        "a later recovery": (FAIL_OVER, site(empty_recovery(is_of_another_run=True)), IN_USE),
        "a guest of a production that came up later": (PREPARE, site(production(WITH_D1, is_of_another_run=True)), []),
        "the host is empty": (PREPARE, site(production(), empty="d1"), []),
    },
)
def test_a_run_leaves_alone_what_another_has_created_since_it_began(goal, seen, expected):
    assert verdict(against(is_no_work_of_another_run, goal, seen)) == expected


# -- last_writes_are_saved ---------------------------------------------------------------------------------------------


def writes_missing(ways):
    return [Refused("WRITES_MISSING", "old", DATA_LOSS, ways)]


@cases(
    "seen expected",
    {
        "two of three remain": (site(former(OLD_WITH_D1)), []),
        "one of them is down": (site(former(OLD_WITH_D1, down="o3")), writes_missing(IN_WORDS)),
        "one of them was wiped, and still counts as up": (
            site(former(OLD_WITH_D1), empty="o3"),
            writes_missing(IN_WORDS),
        ),
        "it is alone, and the store is silent": (
            site(former("d1"), production(), store=None),
            writes_missing(build_rerun(dsm_store_group="dsm_second_store")),
        ),
        "it has no quorum": (
            site(former(OLD_WITH_D1, quorum=False)),
            writes_missing([remedies.start_apart("its other nodes"), remedies.RERUN]),
        ),
        "an earlier run has taken a last backup": (
            site(former("d1"), backups=[backup(of="old", is_last=True)]),
            writes_missing(IN_WORDS),
        ),
        "and has wiped the others then": (
            site(former(OLD_WITH_D1, quorum=False), empty="o2 o3", backups=[backup(of="old", is_last=True)]),
            [],
        ),
        "it is production": (site(production("d1")), []),
        "the host is empty": (site(former(), empty="d1"), []),
    },
)
def test_a_former_production_keeps_a_majority_until_its_last_backup_is_stored(seen, expected):
    assert verdict(against(last_writes_are_saved, PREPARE, seen)) == expected


@cases(
    "cluster backups action first",
    {
        "it has no last backup": (former(OLD_WITH_D1, quorum=False), [], remedies.SAVE_FORMER, ""),
        "it has one from an earlier run": (
            former(OLD_WITH_D1, quorum=False),
            [backup(of="old", is_last=True)],
            remedies.SAVE_FORMER,
            "if no client has used that cluster since its final backup, override this refusal",
        ),
        "starting its nodes would not help": (
            former(OLD_WITH_D1, quorum=False, certificate_problem="expired"),
            [],
            remedies.TRUST_CERTIFICATE,
            remedies.TRUST_CERTIFICATE.text,
        ),
    },
)
def test_a_failover_leaves_the_last_backup_to_a_run_of_its_own(cluster, backups, action, first):
    (refusal,) = against(last_writes_are_saved, FAIL_OVER, site(cluster, backups=backups))
    assert action in refusal.ways and refusal.ways[0].text == first


def test_a_recovery_that_was_taken_back_needs_no_last_backup_to_be_cancelled():
    seen = site(accepted_recovery(generation=1, replaces=2))
    assert against(last_writes_are_saved, PREPARE, seen) != []
    assert against(last_writes_are_saved, ABORT, seen) == []


@cases(
    "backups since",
    {
        "the time of the restored backup": ([backup(1, "old", taken=BackupTime.at(0))], "after 1970-01-01"),
        "or of its newest last backup": (
            [backup(number, "old", taken=BackupTime.at(number * 86400), is_last=number < 4) for number in (1, 2, 3, 4)]
            + [backup(5, "rec", taken=BackupTime.at(5 * 86400), is_last=True)],
            "after 1970-01-04",
        ),
        "which is unknown": ([backup(1, "old")], "after its last backup"),
        "which the store lacks": ([], "after its last backup"),
    },
)
def test_the_refusal_says_since_when_writes_would_be_lost(backups, since):
    seen = site(former("d1"), accepted_recovery("d2"), backups=backups)
    assert since in words(against(last_writes_are_saved, PREPARE, seen))


# -- leaves_nothing_behind ---------------------------------------------------------------------------------------------


@cases(
    "goal seen expected",
    {
        "members are silent": (
            ABORT,
            site(recovery(THREE), silent="d2 d3"),
            [Refused("MEMBER_SILENT", "rec", DELAY, start("d2", "d3"))],
        ),
        "all respond, even without DSM": (ABORT, site(recovery(THREE, down="d3")), []),
        "in another goal": (START_OVER, site(recovery(THREE), silent="d3"), []),
        "it is no recovery": (ABORT, site(rehearsal(THREE), silent="d3"), []),
        "the host is empty": (ABORT, site(recovery("d2 d3"), silent="d3", empty="d1"), []),
    },
)
def test_a_cancellation_waits_for_all_members_of_the_recovery(goal, seen, expected):
    assert verdict(against(leaves_nothing_behind, goal, seen)) == expected


@cases(
    "goal seen",
    {
        "a recovery": (ABORT, site(recovery(), production())),
        "a former production": (PREPARE, site(former("d1"), production())),
    },
)
def test_an_attestation_is_an_override_and_never_the_first_way(goal, seen):
    *_others, refusal = against(a_person_allows_it, goal, seen)
    assert [(way.command, way.is_override) for way in refusal.ways] == [(None, False), (ATTEST, True)]
