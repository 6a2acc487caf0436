# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate before clients. Backup number N is taken in hour N, the node has backup 2, and the target is two hours."""

from __future__ import annotations

import ast
import inspect
import math

import plan_sites
from plan_sites import cases, recovery, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.backup_time import BackupTime
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan import client_gate
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    Backup,
    NotedLimit,
    ProductionGeneration,
    SealTarget,
)

HOUR, DAY = 3600, 86400
ON_D1 = frozenset({SealTarget("d1")})
GENERATIONS = (ProductionGeneration(1, "old"), ProductionGeneration(2, "prod"), ProductionGeneration(3, "later"))
OPEN = None


def backup(number, hour=None, **fields):
    return plan_sites.backup(number, **{"taken": BackupTime.at((hour or number) * HOUR), **fields})


def delivery(hour, **fields):
    return Backup(0, "prod", taken=BackupTime.at(hour * HOUR))._replace(**fields)


def noted(given_at=0, **limits):
    return {"noted_limits": tuple(NotedLimit(name, value, given_at) for name, value in limits.items())}


def ask(stored=(), unshipped=None, given_up_since=None, origin=None, allows_no_loss=False, **of_recovery):
    """Return the lost hours and the numbers of the backups that are left to try, or None if the gate is open."""
    cluster = recovery(**{"restored": "b2", **of_recovery})
    backups = [backup(1), origin or backup(2), *stored]
    site = plan_sites.site(
        cluster, backups=backups, unshipped=unshipped, recorded=GENERATIONS, empty="d2", target_data_loss=2 * HOUR
    )
    site = with_host(with_host(site, "d1", release="5.4"), "p1", cluster="prod")
    loss = client_gate.find_unapproved_loss(
        cluster, site.nodes["d1"], given_up_since, site._replace(allows_no_loss=allows_no_loss)
    )
    return loss and (loss.newer.seconds / HOUR, [one.number for one in loss.newer.left_to_try])


@cases(
    "stored answer",
    {
        "nothing is newer": ([], OPEN),
        "not tried": ([backup(3)], (1, [3])),
        "not read": ([backup(3, verified=None)], (1, [3])),
        "suspect": ([backup(3, suspect="it has shrunk")], (1, [3])),
        "damaged, just within the target": ([backup(4, verified=False)], OPEN),
        "damaged, beyond the target": ([backup(3, verified=False), backup(5, verified=False)], (3, [])),
        "did not open": ([backup(3, failed_on=ON_D1)], OPEN),
        "one did not open, and one is left": ([backup(3), backup(4, failed_on=ON_D1)], (2, [3])),
        "of another release": ([backup(3, release="5.6")], OPEN),
        "of another release, beyond the target": ([backup(9, release="5.6")], (7, [])),
        "opens on an empty node": ([backup(3, opens_on="d2")], (1, [3])),
        "opens on a node that has a cluster": ([backup(3, opens_on="p1")], OPEN),
        "of a former production": ([backup(3, of="old")], (1, [3])),
        "of a recovery that was never accepted": ([backup(3, of="other")], (1, [3])),
        "of the same second": ([backup(3, hour=2)], (0, [3])),
        "from after the clock went back": ([backup(3, hour=1, verified=False)], (math.inf, [])),
        "without a time": ([backup(3, taken=None, verified=False)], (math.inf, [])),
    },
)
def test_backups_in_the_store(stored, answer):
    assert ask(stored) == answer


@cases(
    "unshipped answer",
    {
        "silent source": (None, OPEN),
        "older": ((delivery(1),), OPEN),
        "as old": ((delivery(2),), OPEN),
        "broken or lost": ((delivery(3, can_be_fetched=False),), OPEN),
        "broken or lost, beyond the target": ((delivery(5, can_be_fetched=False),), (3, [])),
        "newer": ((delivery(3),), (1, [0])),
        "suspect": ((delivery(3, suspect="flood"),), (1, [0])),
        "without a time": ((delivery(1, taken=None),), (math.inf, [0])),
        "older, but of a later production": ((delivery(1, cluster="later"),), (math.inf, [0])),
    },
)
def test_deliveries(unshipped, answer):
    assert ask(unshipped=unshipped) == answer


@cases(
    "given_up_since answer",
    {
        "all after a time": (3 * HOUR, OPEN),
        "a time that leaves one": (4 * HOUR, (1, [3])),
        "an ID": (client_gate.ALL_TIME, OPEN),
        "only the node has noted it": (None, (7, [3, 9])),
    },
)
def test_what_a_choice_covers(given_up_since, answer):
    assert ask([backup(3), backup(9)], given_up_since=given_up_since, chosen="backup-2") == answer


def test_a_choice_covers_a_backup_without_a_time():
    assert ask([backup(3, taken=None)], given_up_since=9 * HOUR) is OPEN


def test_with_a_target_of_0_any_known_loss_is_a_question():
    assert ask([backup(3, taken=BackupTime.at(2 * HOUR + 1), verified=False)], allows_no_loss=True) == (1 / HOUR, [])
    assert ask(allows_no_loss=True) is OPEN


@cases(
    "facts answer",
    {
        "no time, and within the target": ({"now": 2 * HOUR}, OPEN),
        "a second more": ({"now": 2 * HOUR + 1}, (2 * HOUR + 1, None)),
        "the restore takes long": ({"run_began": 2 * HOUR}, OPEN),
        "the run began too late": ({"run_began": 3 * HOUR}, (3 * HOUR, None)),
        "a long outage": ({"now": 20 * DAY, "disaster_at": 2 * HOUR}, OPEN),
        "a disaster just beyond the target": ({"disaster_at": 2 * HOUR + 1}, (2 * HOUR + 1, 2 * HOUR + 1)),
        "a disaster just now": ({"disaster_at": DAY}, (DAY, DAY)),
        "a disaster in the future": ({"now": 3 * HOUR, "disaster_at": 9 * DAY}, (3 * HOUR, None)),
        "a backup from just after the disaster": ({"now": 20 * DAY, "disaster_at": -HOUR}, OPEN),
        "a time that the backup disproves": ({"disaster_at": -HOUR - 1}, (DAY, None)),
        "a clock that is a little behind": ({"now": -DAY}, OPEN),
        "a backup from the future": ({"now": -DAY - 1}, (math.inf, None)),
        "0 without a time": ({"now": 1, "allows_no_loss": True}, (1, None)),
        "0 with a time": ({"disaster_at": 1, "allows_no_loss": True}, (1, 1)),
        "no store": ({"now": 20 * DAY, "store": None}, (20 * DAY, None)),
        "back to a time soon after the backup": ({"now": 20 * DAY, "before": 2 * HOUR}, OPEN),
        "back to a later time": ({"before": 3 * HOUR}, (3 * HOUR, 3 * HOUR)),
        "the disaster came first": ({"before": 9 * HOUR, "disaster_at": 3 * HOUR}, (3 * HOUR, 3 * HOUR)),
        "the damage came first": ({"before": HOUR, "disaster_at": 9 * HOUR}, OPEN),
        "an earlier time has to be repeated": (noted(disaster_at=HOUR), (DAY, None)),
        "a stricter target is left out": ({**noted(target=60), "disaster_at": HOUR}, (HOUR, HOUR)),
        "a time is no target": ({**noted(disaster_at=60), "disaster_at": HOUR}, OPEN),
        "the target of an earlier disaster": ({**noted(given_at=-1, target=60), "disaster_at": HOUR}, OPEN),
        "a target from the time of the backup": ({**noted(target=60), "now": HOUR}, (HOUR, None)),
        "it is replaced": ({**noted(target=60), "disaster_at": HOUR, "target_is_extra_var": True}, OPEN),
        "a lenient target is left out": ({**noted(target=9 * DAY), "disaster_at": DAY}, (DAY, DAY)),
        "the target cannot be read": ({"now": 1, "unreadable": (("dsm_target_data_loss", None),)}, (1, None)),
        "nor can the time": ({"now": 1, "unreadable": (("dsm_disaster_at", None),)}, (1, None)),
        "another setting cannot": ({"now": 1, "unreadable": (("dsm_api_key", None),)}, OPEN),
    },
)
def test_the_clock_is_asked_although_nothing_newer_is_known(facts, answer):
    facts = {"now": DAY, **facts}
    before = facts.pop("before", None)
    origin = backup(1, taken=BackupTime(0, HOUR))
    cluster = recovery(noted_origin=origin)
    site = plan_sites.site(cluster, backups=[origin], target_data_loss=2 * HOUR, **facts)
    loss = client_gate.find_unapproved_loss(cluster, site.nodes["d1"], before, site)
    assert loss == (answer and (origin, None, answer))
    assert client_gate.find_unapproved_loss(cluster, site.nodes["d1"], client_gate.ALL_TIME, site) is OPEN


@cases(
    "generation recorded is_asked",
    {
        "not approved": (0, GENERATIONS[:2], True),
        "approved": (3, (*GENERATIONS[:2], ProductionGeneration(3, "rec")), False),
        "the approval was undone": (3, (ProductionGeneration(3, "rec"), ProductionGeneration(4, "prod")), True),
    },
)
def test_the_age_is_not_asked_about_again_after_the_approval(generation, recorded, is_asked):
    cluster = recovery(generation=generation)
    site = plan_sites.site(cluster, backups=[backup(1)], recorded=recorded, now=20 * DAY)
    assert bool(client_gate.find_unapproved_loss(cluster, site.nodes["d1"], None, site)) == is_asked
    with_newer_data = site._replace(unshipped=(delivery(2),))
    assert client_gate.find_unapproved_loss(cluster, site.nodes["d1"], None, with_newer_data).newer


def test_data_without_a_time_is_too_old():
    site = plan_sites.site(now=0, **noted(target=1))
    assert client_gate.find_excessive_age(backup(1, taken=None), None, site) == (math.inf, None)
    assert client_gate.read_allowed_loss(backup(1, taken=None), site) == 1


def test_a_backup_from_just_after_the_disaster_has_no_age():
    assert client_gate.measure_data_age(backup(1), [HOUR - 60], plan_sites.site(now=DAY)) == (0, HOUR - 60)


def test_an_id_names_no_time():
    assert client_gate.list_named_times(client_gate.ALL_TIME, plan_sites.site(disaster_at=5)) == [5]


def test_a_cluster_that_never_had_clients_has_only_what_it_was_given():
    assert ask([backup(9, of="other", given=BackupTime.at(2 * HOUR))]) is OPEN
    assert ask([backup(9, of="other", given=BackupTime.at(3 * HOUR))]) == (7, [9])
    assert ask([backup(9, of="other", given=BackupTime.at(HOUR))], origin=backup(2, taken=None)) == (math.inf, [9])


@cases(
    "stored makes_backups answer",
    {
        "its own": (backup(3, of="rec"), True, OPEN),
        "its last one": (backup(3, of="rec", is_last=True), False, OPEN),
        "filed as its own before it made any": (backup(3, of="rec"), False, (1, [3])),
        "in doubt": (backup(3, of="rec", is_in_doubt=True), True, (1, [3])),
        "of the old site": (backup(3), True, (1, [3])),
    },
)
def test_a_recovery_has_the_data_of_its_own_backups(stored, makes_backups, answer):
    assert ask([stored], makes_backups=makes_backups) == answer


def test_idle_backups_of_a_recovery_do_not_hide_what_the_old_site_has():
    assert ask([backup(3), backup(4, of="rec")], makes_backups=True) == (1, [3])


def test_the_last_backup_of_a_former_production_lacks_what_the_later_one_has():
    assert ask(origin=backup(2, of="old"), unshipped=(delivery(1, cluster="other"),)) == (math.inf, [1])


def test_what_a_replaced_cluster_has_made_beside_production_is_in_none_of_its_backups():
    assert ask(unshipped=(delivery(1, cluster="old", is_divergent=True),)) == (math.inf, [0])
    assert ask(unshipped=(delivery(1, is_divergent=True),)) is OPEN


def test_the_other_store_counts():
    site = plan_sites.site(recovery(), backups=[backup(1)], in_other_store=(backup(2),))
    assert client_gate.list_newer_backups(recovery(), site) == [backup(2)]


@cases(
    "lost is_asked",
    {
        "newer, although within the target": (backup(3), True),
        "older": (backup(1), False),
        "stored later, after the clock went back": (backup(3, hour=1), True),
        "stored earlier, with newer data": (backup(1, hour=3), True),
        "of an unknown cluster": (backup(3, of=""), True),
        "the restored backup itself": (backup(2, hour=2.5)._replace(content="other"), False),
    },
)
def test_a_lost_backup_may_be_intact(lost, is_asked):
    lost = lost._replace(lost_file="manifest.json is missing")
    cluster = recovery(restored="b2")
    site = plan_sites.site(cluster, backups=[backup(2)], lost_backups=(lost,), target_data_loss=2 * HOUR)
    loss = client_gate.find_unapproved_loss(cluster, site.nodes["d1"], None, site)
    assert (loss and loss.newer.left_to_try) == ((lost,) if is_asked else OPEN)
    assert client_gate.find_unapproved_loss(cluster, site.nodes["d1"], client_gate.ALL_TIME, site) is OPEN


def test_what_was_seen_once_stays_known():
    assert ask(passed_over=(delivery(4),)) is OPEN
    assert ask(passed_over=(delivery(5),)) == (3, [])


def test_the_time_of_a_backup_that_the_store_lacks_is_that_of_its_id():
    assert ask([backup(4)], restored="gone", noted_origin=delivery(3, cluster="")) == (1, [4])
    assert ask(restored="unknown") == (math.inf, [1, 2])


def test_the_gap_is_the_longest_that_the_times_allow():
    assert (
        client_gate.measure_backup_gap(backup(1, taken=BackupTime(10, 20)), backup(2, taken=BackupTime(15, 40))) == 30
    )


def test_the_loss_names_both_ends():
    site = plan_sites.site(recovery(), backups=[backup(1), backup(2), backup(3)], unshipped=(delivery(4),))
    loss = client_gate.find_unapproved_loss(recovery(), site.nodes["d1"], None, site)
    assert (loss.restored.number, loss.newer.newest.number) == (1, 0)
    assert [one.number for one in loss.newer.lost] == [2, 3, 0]


def test_the_gate_imports_nothing_of_the_choice():
    imports = [node for node in ast.walk(ast.parse(inspect.getsource(client_gate))) if isinstance(node, ast.ImportFrom)]
    allowed = {"site", "module_utils._base.settings", "module_utils._cluster.parsers"}
    assert {node.module for node in imports if node.level} == allowed
