# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""A recovery goes on without the store, and the store catches up later."""

from __future__ import annotations

from plan_sites import RECORDED, accepted_recovery, backup, cases, empty_recovery, names, production, recovery, site

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.goals.registry import choose_next_step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal, Step
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import ProductionGeneration, Store
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.steps.store_steps import CATCH_UP

BACKUPS = (backup(),)
ON_THE_HOST = (backup(staged_on="d1"),)
FAIL_OVER = Goal("fail_over", "d1")


def catches_up(goal, seen):
    step = choose_next_step(goal, seen)
    return step is not None and step.kind is CATCH_UP


def unrecorded(service="d1", backups=BACKUPS, **fields):
    """Return a site whose store has missed the whole failover."""
    return site(accepted_recovery(restore_is_unrecorded=True), service=service, empty="d2", backups=backups, **fields)


@cases(
    "goal seen expected",
    {
        "the redirection": (Goal("open", "d1"), unrecorded(service="", backups=()), True),
        "the growth": (Goal("expand", "d2"), unrecorded(), True),
        "a preparation": (Goal("prepare", "d2"), unrecorded(), True),
        "clients are elsewhere": (Goal("expand", "d2"), unrecorded(service="p1"), False),
        "the store may be that of another cluster": (Goal("expand", "d2"), unrecorded(backups=()), False),
        "an old copy must not look current to a restore": (Goal("fail_over", "d2"), unrecorded(), False),
        "the status changes nothing": (Goal("status"), unrecorded(), False),
        "the store is read-only": (Goal("open", "d1"), unrecorded(store=Store(BACKUPS, RECORDED, problem="ro")), False),
    },
)
def test_a_missed_acceptance(goal, seen, expected):
    assert catches_up(goal, seen) is expected


def test_a_run_tries_once_and_goes_on():
    goal = Goal("expand", "d2")
    tried = goal._replace(done=(choose_next_step(goal, unrecorded()),))
    assert choose_next_step(tried, unrecorded()).kind.name == "join"


def test_a_missed_restore_is_recorded_unless_the_recovery_is_wiped_next():
    seen = site(recovery(restore_is_unrecorded=True), production(), isolated="d1", service="p1", backups=BACKUPS)
    assert choose_next_step(FAIL_OVER, seen) == Step(CATCH_UP, "d1", cluster="rec")
    assert not catches_up(Goal("abort", "d1"), seen)


@cases(
    "clusters fields expected",
    {
        "all hosts say that it is gone": ([production()], {"empty": "d1"}, True),
        "it is still there": ([production(), recovery()], {}, False),
        "its host was not asked": ([production()], {}, False),
        "a silent host may have it": ([production()], {"empty": "d1", "silent": "s1"}, False),
        "production is lost, and people start over": ([], {"empty": "d1"}, False),
    },
)
def test_a_missed_cancellation(clusters, fields, expected):
    store = Store(BACKUPS, RECORDED, recovery=ProductionGeneration(0, "rec", names("d1")))
    assert catches_up(Goal("abort"), site(*clusters, store=store, **fields)) is expected


@cases(
    "goal clusters staged expected",
    {
        "the cluster is created": (FAIL_OVER, [empty_recovery()], ON_THE_HOST, []),
        "nothing is created yet": (FAIL_OVER, [], ON_THE_HOST, []),
        "the copy is on another host": (FAIL_OVER, [], (backup(staged_on="d2"),), ["STORE_UNREADABLE"]),
        "the wipe would delete the copy": (
            FAIL_OVER._replace(start_over=True, accept=frozenset({"NOT_ATTESTED"})),
            [empty_recovery(is_own=True)],
            ON_THE_HOST,
            ["STORE_UNREADABLE"],
        ),
    },
)
def test_a_backup_that_is_on_the_host_needs_no_store(goal, clusters, staged, expected):
    seen = site(*clusters, empty="" if clusters else "d1", isolated="d1", store=None, staged=staged)
    assert [refusal.code for refusal in build_plan(goal, seen).refusals] == expected


def test_clients_get_that_backup_only_if_a_person_accepts_that_the_store_may_have_a_newer_one():
    seen = site(empty_recovery(), isolated="d1", store=None, staged=ON_THE_HOST)
    (refusal,) = build_plan(Goal("open", "d1", accept=frozenset({"IS_IT_OFF"})), seen).refusals
    assert (refusal.code, refusal.is_hard) == ("STORE_UNREADABLE", False)
