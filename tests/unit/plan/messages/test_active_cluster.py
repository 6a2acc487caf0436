# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""What the person on call is told first, and that nobody is sent to switch off what works."""

from __future__ import annotations

from plan_sites import (
    RECORDED,
    accepted_recovery,
    backup,
    cases,
    empty_recovery,
    former,
    names,
    production,
    recovery,
    site,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.manual_steps import Condition, When
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.entry_wording import format_entry
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.messages.active_cluster import (
    build_standing_fields,
    list_failover_authors,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import Goal
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.planner import build_plan
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.rules import remedies
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import UNKNOWN, Move, ProductionGeneration

ALL = "p1 p2 p3"
OUT_OF_REACH = {"silent": ALL, "service": ALL, "api_responds": names(ALL), "api_writes": names(ALL)}
VPN_IS_DOWN = {**OUT_OF_REACH, "reached_by_store": names(ALL)}
BY_NAME = frozenset({"IS_IT_OFF", "NOT_ATTESTED"})
OPEN = Goal("open", "d1", accept=BY_NAME)
BACKUPS = [backup(opens_on="d1 d2")]
POWER_OFF_IF_UNUSABLE = remedies.power_off("p1,p2,p3", Condition(When.UNUSABLE, ("p1", "p2", "p3")))


def told(seen, log=None):
    return " ".join(build_standing_fields(seen, EventLog(log), "store1").clients)


@cases(
    "seen expected",
    {
        "all is well": (site(production(), service=ALL), "Served by p1, p2, p3 (operational)."),
        "a load balancer": (site(production(), service=ALL, service_is_assumed=True), "according to the records"),
        "down": (site(empty="d1", silent=ALL, service=ALL), "unreachable from both this controller and store1"),
        "only the VPN is down": (site(empty="d1", **VPN_IS_DOWN), "reachable from store1, but this controller cannot"),
        "only SSH is down": (site(empty="d1", **OUT_OF_REACH), "operational. Either SSH is failing"),
        "not in the inventory": (site(empty="d1"), "because it is not in the inventory"),
        "not trusted": (
            site(production(state=UNKNOWN, certificate_problem="expired"), service=ALL),
            "its certificate is not trusted",
        ),
        "one survivor": (site(production("p1", quorum=False, why="1 of 3"), service=ALL), "has no quorum: 1 of 3."),
        "two clusters": (
            site(production(), recovery(), service="p1 d1"),
            "one on p1, p2, p3 and another on d1",
        ),
        "the former one serves": (
            site(production(), former(), service="o1"),
            "o1 (operational). Another cluster has been approved",
        ),
        "a recovery waits": (
            site(recovery(), silent=ALL, backups=BACKUPS),
            "on d1 is not serving clients. It holds backup backup-1.",
        ),
        "a recovery has begun": (site(empty_recovery(), silent=ALL), "The restore on d1 is not complete"),
    },
)
def test_each_finding_has_its_own_words(seen, expected):
    assert expected in told(seen)


def test_it_leaves_unreachable_hosts_to_the_rest_of_the_summary():
    assert told(site(silent=ALL, store=None)) == "Not detected on any cluster."


def test_it_names_who_has_accepted_production_and_when():
    record = {"fingerprint": "prod", "accepted_by": "Ada", "accepted_at": "2026-01-01T13:25:00Z"}
    assert "since 2026-01-01T13:25:00Z, approved by Ada" in told(
        site(production(), service=ALL), {"generations": [record]}
    )


def test_the_decision_of_a_failover_does_not_pass_for_that_of_a_move():
    record = {"fingerprint": "prod", "accepted_by": "Ada", "accepted_at": "2026-01-01T13:25:00Z"}
    seen = site(production(), service=ALL)
    moving = seen._replace(move=Move(("d1",)))
    assert "Ada" not in told(moving, {"generations": [record]})
    assert "Ada" not in told(seen, {"generations": [{**record, "moved_at": "2026-02-01T00:00:00Z"}]})


def test_it_names_who_began_a_failover_until_production_has_moved():
    seen = site(recovery(), silent=ALL, backups=BACKUPS)
    (name,) = seen.clusters
    begun = {"clusters": {name: {"drill": False, "begun_at": "2026-01-01T13:00:00Z", "begun_by": "Bob"}}}
    sentence = "The failover to d1 was started by Bob at 2026-01-01T13:00:00Z"

    def who(*generations):
        return list_failover_authors(seen, EventLog({**begun, "generations": list(generations)}))

    assert who() == [f"{sentence}."]
    record = {"fingerprint": name, "accepted_by": "Ada", "accepted_at": "2026-01-01T13:25:00Z"}
    assert who(record) == [f"{sentence} and approved by Ada at 2026-01-01T13:25:00Z."]
    assert who({**record, "moved_at": "2026-02-01T00:00:00Z"}) == []


def test_a_node_that_joined_later_is_not_reported_as_the_target_of_the_failover():
    seen = site(recovery(), silent=ALL, backups=BACKUPS)
    ((name, cluster),) = seen.clusters.items()
    seen = seen._replace(clusters={name: cluster._replace(members=cluster.members | {"down"}, restored_on="")})
    log = EventLog({"clusters": {name: {"drill": False, "begun_at": "2026-01-01T13:00:00Z"}}})
    assert list_failover_authors(seen, log) == ["The failover was started at 2026-01-01T13:00:00Z."]


def list_fix(goal, seen):
    (refusal,) = build_plan(goal, seen).refusals
    return refusal.ways


@cases(
    "seen",
    {
        "production works": (
            site(
                production(),
                recovery(keys_proved=True),
                isolated="d1",
                service=ALL,
                api_responds=names(ALL),
                backups=BACKUPS,
            ),
        ),
        "only the store reaches it": (site(recovery(keys_proved=True), isolated="d1", backups=BACKUPS, **VPN_IS_DOWN),),
    },
)
def test_calling_the_recovery_off_comes_before_any_switch_off_and_works(seen):
    abort, _if_damaged, power_off, _rerun = list_fix(OPEN, seen)
    assert abort.command == remedies.abort("d1").command
    assert power_off == POWER_OFF_IF_UNUSABLE
    assert build_plan(Goal("abort", "d1", accept=BY_NAME), seen).refusals == ()


def test_a_failover_that_has_not_begun_is_just_left():
    stop, _if_damaged, power_off, _rerun = list_fix(OPEN, site(empty="d1", backups=BACKUPS, **VPN_IS_DOWN))
    assert "no failover is needed" in stop.text and stop.command.playbook == "cluster_status"
    assert power_off == POWER_OFF_IF_UNUSABLE


def test_a_survivor_without_a_majority_is_switched_off_unless_waiting_helps():
    survivor = production("p1", quorum=False)
    seen = site(survivor, recovery(keys_proved=True), isolated="d1", api_responds=names("p1"), backups=BACKUPS)
    wait, power_off, _rerun = list_fix(OPEN, seen)
    assert "wait" in wait.text and power_off == remedies.power_off("p1", remedies.OTHERWISE)


@cases("reached codes", {"it is isolated": ("", []), "the store reaches it": ("d2", ["NEWER_RECOVERY"])})
def test_clients_may_have_written_to_another_recovery_of_the_same_backup(reached, codes):
    both = recovery(keys_proved=True), recovery("d2", name="other")
    seen = site(*both, isolated="d1 d2", silent=ALL, backups=BACKUPS, reached_by_store=names(reached))
    seen = seen._replace(seen_isolated=names("d1 d2"))
    assert [refusal.code for refusal in build_plan(OPEN, seen).refusals] == codes


def test_an_open_port_does_not_let_a_recovery_go():
    seen = site(recovery(), isolated="d1", backups=BACKUPS, **{**VPN_IS_DOWN, "api_writes": frozenset()})
    assert [one.code for one in build_plan(Goal("abort", "d1", accept=BY_NAME), seen).refusals] == ["PRODUCTION_SILENT"]


@cases("kind", {"redirecting": ("open",), "restoring again": ("fail_over",)})
def test_a_second_operator_has_one_refusal_and_it_wipes_only_that_recovery(kind):
    seen = site(
        accepted_recovery(),
        recovery("d2", name="late", keys_proved=True),
        service="d1",
        isolated="d2",
        silent=ALL,
        api_responds=names("d1"),
        backups=BACKUPS,
        recorded=(*RECORDED, ProductionGeneration(3, "rec", names("d1"))),
    )
    text = " ".join(map(format_entry, list_fix(Goal(kind, "d2", accept=BY_NAME), seen)))
    assert "abort_recovery -e dsm_confirm=d2" in text
    assert "poweroff" not in text
    assert "on d2 is no longer needed" in told(seen)
    assert build_plan(Goal("abort", "d2", accept=BY_NAME), seen).refusals == ()


def test_an_api_that_answers_reads_counts_although_no_login_works():
    def tell(is_service):
        checks = [{"state": "read_only", "service": is_service}]
        return build_standing_fields(site(silent=ALL, service=ALL), EventLog(None), "store1", checks).clients[0]

    assert tell(is_service=True).startswith("Clients cannot write.")
    assert tell(is_service=False).startswith("Some nodes are responding, but not")
