# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each clause of the questions about a site, with a case on either side. `make mutations` shows if one is missing."""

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
    rehearsal,
    site,
    unknown,
)

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common.host_access import diagnose_connection
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts import site_facts
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    STARTING,
    UNKNOWN,
    ProductionGeneration,
    Store,
)

# -- clients -----------------------------------------------------------------------------------------------------------


@cases(
    "seen reached",
    {
        "those behind the name": (site(production(), service="p1 p2 x1"), "p1 p2"),
        "none without a quorum": (site(production(quorum=False), service="p1 p2"), ""),
        "not one that is down": (site(production(down="p1"), service="p1 p2"), "p2"),
        "not one that is isolated": (site(production(), service="p1 p2", isolated="p2"), "p1"),
    },
)
def test_clients_reach_running_members_behind_the_service_name(seen, reached):
    assert site_facts.list_nodes_clients_reach(seen.clusters["prod"], seen) == names(reached)


@cases(
    "seen serves",
    {
        "some members": (site(production(), recovery(), service="p1"), True),
        "all members": (site(production(), recovery(), service="p1 p2 p3"), True),
        "also another cluster": (site(production(), recovery(), service="p1 d1"), False),
        "only a member that is down": (site(production(down="p1"), recovery(), service="p1"), False),
        "nowhere": (site(production(), recovery()), False),
    },
)
def test_a_cluster_serves_clients_if_they_reach_it_and_no_other(seen, serves):
    assert site_facts.serves_clients(seen.clusters["prod"], seen) is serves
    assert site_facts.any_cluster_serves_clients(seen) is serves


ALL = names("p1 p2 p3")
NO_KUBECTL = Problem("KUBECTL_FAILED", "kubectl has failed", "repair it")
LOGIN_REFUSED = diagnose_connection("Permission denied (publickey).")


def refusing_login(hosts):
    return dict.fromkeys(hosts.split(), LOGIN_REFUSED)


@cases(
    "seen writers works",
    {
        "only its API is reached": (site(api_writes=names("p1 x1")), "p1", True),
        "not a host that has lost the cluster": (site(empty="p1", api_writes=names("p1 p2")), "p2", True),
        "nothing is reached": (site(), "", False),
        "its nodes tell": (site(production()), "", True),
        "it writes, but its members are not listed": (
            site(production(quorum=False, kubectl_problem=NO_KUBECTL)),
            "",
            True,
        ),
        "they count more than the API": (site(production(quorum=False), silent="p2 p3", api_writes=ALL), "", False),
    },
)
def test_the_api_shows_that_production_works_if_no_member_lets_the_run_in(seen, writers, works):
    assert site_facts.list_writers_without_login(seen) == names(writers)
    assert site_facts.production_works(seen) is works


@cases(
    "seen silent",
    {
        "nothing of it responds": (site(api_responds=names("x1")), True),
        "the API of a member does": (site(api_responds=names("p1")), False),
        "a member does": (site(production(quorum=False)), False),
        "no record names a production": (site(recorded=()), False),
        "a majority refuses the login": (site(inaccessible=refusing_login("p1 p2")), False),
    },
)
def test_production_is_silent_if_it_is_known_and_nothing_of_it_responds(seen, silent):
    assert site_facts.is_production_silent(seen) is silent


@cases(
    "seen inaccessible",
    {
        "a majority refuses the login": (site(inaccessible=refusing_login("p1 p2")), True),
        "only a minority of members does": (site(inaccessible=refusing_login("p1 x1 x2")), False),
        "one member can be queried": (site(production(), silent="p1 p2", inaccessible=refusing_login("p1 p2")), False),
        "no production is recorded": (site(recorded=()), False),
    },
)
def test_production_is_inaccessible_if_a_majority_may_be_up_and_no_member_can_be_queried(seen, inaccessible):
    assert site_facts.is_production_inaccessible(seen) is inaccessible


READING = production(quorum=False, down="p2 p3")
NOT_READING = production(quorum=False, down="p2 p3", serves_reads=False)


@cases(
    "seen survivors",
    {
        "none while production can write": (site(production(), api_responds=ALL), ""),
        "the running members of a read-only cluster": (site(READING), "p1"),
        "none if the cluster does not serve reads": (site(NOT_READING), ""),
        "a member whose API responds": (site(NOT_READING, api_responds=names("p1 x1")), "p1"),
        "also without a login": (site(api_responds=names("p2")), "p2"),
        "also if no member is listed as up": (site(READING._replace(up=names("")), api_responds=names("p1")), "p1"),
        "not a host that has lost the cluster": (site(empty="p1", api_responds=names("p1 p2")), "p2"),
    },
)
def test_read_only_survivors_are_members_that_may_serve_reads_during_an_outage(seen, survivors):
    assert site_facts.list_read_only_survivors(seen) == names(survivors)


@cases(
    "seen guests",
    {
        "one has joined": (site(production("p1 p2 p3 d1", guests="d1")), ["d1"]),
        "production has no quorum": (site(production("p1 p2 p3 d1", guests="d1", quorum=False)), []),
    },
)
def test_only_a_working_production_has_guests(seen, guests):
    assert site_facts.list_guests(seen) == guests


# -- recoveries --------------------------------------------------------------------------------------------------------


@cases(
    "cluster grows",
    {
        "a restored recovery": (recovery(), True),
        "one that is starting": (recovery(state=STARTING), True),
        "one that became production": (accepted_recovery(), True),
        "not an empty one": (empty_recovery(), False),
        "not a rehearsal": (rehearsal(), False),
        "not one without a majority": (recovery(quorum=False), False),
        "not an abandoned one": (recovery(replaces=1), False),
    },
)
def test_only_a_living_restored_recovery_grows(cluster, grows):
    assert site_facts.find_current_recovery(site(production(), cluster)) == (cluster if grows else None)


@cases(
    "first second service",
    {
        "under way before accepted": (recovery(replaces=3), accepted_recovery("d2", "two"), "d2"),
        "used before unused": (recovery(), recovery("d2", "two", restored="b2"), "d1"),
        "with a quorum before starting": (recovery(), recovery("d2", "two", restored="b2", state=STARTING), ""),
        "newer before older": (recovery(restored="b2"), recovery("d2", "two"), ""),
        "an unknown backup before the newest": (recovery(restored="b9"), recovery("d2", "two", restored="b2"), ""),
    },
)
def test_of_two_recoveries_the_same_one_grows_in_any_order(first, second, service):
    for clusters in ((first, second), (second, first)):
        assert (
            site_facts.find_current_recovery(site(*clusters, service=service, backups=[backup(1), backup(2)])) == first
        )


def test_of_two_recoveries_with_the_same_data_the_last_one_continues():
    both = (recovery("d1", "a"), recovery("d2", "b"))
    for last in both:
        store = Store(recovery=ProductionGeneration(0, last.name, last.members))
        assert site_facts.find_current_recovery(site(*both)._replace(store=store)) == last
    assert site_facts.find_current_recovery(site(*both)._replace(store=None)) == both[0]


def test_the_name_of_a_recovery_does_not_rank_it():
    older, newer = recovery("d1", "a"), recovery("d2", "b", restored="b2")
    assert site_facts.find_current_recovery(site(older, newer, backups=[backup(1), backup(2)])) == newer


@cases(
    "cluster starting",
    {
        "a majority of its hosts is up": (recovery(state=STARTING), True),
        "nothing tells": (recovery(state=UNKNOWN), True),
        "also after its acceptance": (accepted_recovery(state=STARTING), True),
        "not with a quorum": (recovery(), False),
        "not without a majority": (recovery(quorum=False), False),
        "not an empty one": (empty_recovery(state=STARTING), False),
        "not a rehearsal": (rehearsal(state=STARTING), False),
    },
)
def test_a_restored_recovery_may_get_its_quorum_by_itself(cluster, starting):
    assert site_facts.is_starting_recovery(cluster) is starting


@cases(
    "seen abandoned",
    {
        "restored for this production": (site(recovery()), False),
        "restored for its predecessor": (site(recovery(replaces=1)), True),
        "but clients use it": (site(recovery(replaces=1), service="d1"), False),
        "not restored yet": (site(empty_recovery()), False),
        "the log calls it production before its nodes do": (
            site(recovery(replaces=1), recorded=[ProductionGeneration(2, "rec")]),
            False,
        ),
        "accepted and replaced": (site(accepted_recovery(replaces=0, generation=1)), True),
        "accepted with the same generation as production": (site(accepted_recovery(replaces=1, generation=2)), False),
        "restored for an unknown one, in the first generation": (
            site(recovery(replaces=0), recorded=[ProductionGeneration(1, "old")]),
            False,
        ),
        "restored for an unknown one, in the second": (site(recovery(replaces=0)), True),
    },
)
def test_a_recovery_is_abandoned_once_another_cluster_became_production(seen, abandoned):
    assert site_facts.is_abandoned(seen.clusters["rec"], seen) is abandoned


@cases(
    "seen replaced",
    {
        "the one with that generation": (site(recovery(), former(), production()), "prod"),
        "not without a quorum": (site(recovery(), former(), production(quorum=False)), None),
        "no generation is no match": (site(recovery(replaces=0), unknown("x1")), None),
        "never itself": (site(accepted_recovery(generation=2)), None),
    },
)
def test_a_recovery_knows_the_working_production_that_it_replaces(seen, replaced):
    assert site_facts.find_replaced_production(seen.clusters["rec"], seen) == seen.clusters.get(replaced)


@cases(
    "seen taken_back",
    {
        "its predecessor is production again": (site(accepted_recovery(generation=1, replaces=2)), True),
        "another one is": (site(accepted_recovery(generation=1, replaces=0)), False),
        "it was never accepted": (site(recovery()), False),
    },
)
def test_an_accepted_recovery_is_taken_back_by_what_it_replaced(seen, taken_back):
    assert site_facts.was_taken_back(seen.clusters["rec"], seen) is taken_back


# -- former productions ------------------------------------------------------------------------------------------------


@cases(
    "cluster is_former",
    {
        "an earlier generation": (former(), True),
        "the present one": (production(), False),
        "none": (recovery(), False),
    },
)
def test_a_former_production_has_an_earlier_generation_and_needs_a_last_backup(cluster, is_former):
    assert site_facts.is_former_production(cluster, site(cluster)) is is_former
    assert site_facts.lacks_last_backup(cluster, site(cluster)) is is_former


@cases(
    "stored lacks",
    {
        "verified": (backup(2, "old", is_last=True), False),
        "not read yet": (backup(2, "old", is_last=True, verified=None), True),
        "damaged": (backup(2, "old", is_last=True, verified=False), True),
        "from before it was replaced": (backup(2, "old"), True),
        "of another cluster": (backup(2, "older", is_last=True), True),
    },
)
def test_only_its_own_verified_last_backup_saves_a_former_production(stored, lacks):
    assert site_facts.lacks_last_backup(former(), site(former(), backups=[backup(1, "old"), stored])) is lacks


def test_a_last_backup_counts_after_a_number_only_if_its_own_is_higher():
    seen = site(former(), backups=[backup(1, "old", is_last=True)])
    assert site_facts.has_last_backup(former(), seen)
    assert not site_facts.has_last_backup(former(), seen, after=1)


ALL_THREE = (ProductionGeneration(1, "old", names("o1 o2 o3")), *RECORDED)


@cases(
    "wiped dead can",
    {
        "the others are silent": ("", "", True),
        "one of them is wiped": ("o2", "", True),
        "both are": ("o2 o3", "", False),
        "the other one is dead": ("o2", "o3", False),
    },
)
def test_a_cluster_can_serve_again_while_a_majority_may_have_its_data(wiped, dead, can):
    alone = former("o1", quorum=False)
    assert site_facts.can_serve_again(alone, site(alone, empty=wiped, recorded=ALL_THREE), names(dead)) is can


# -- the store ---------------------------------------------------------------------------------------------------------


def test_each_cluster_with_a_majority_may_deliver_backups():
    seen = site(former(quorum=False), production(), recovery(state=STARTING))
    assert site_facts.list_running_clusters(seen) == ["prod", "rec"]


@cases(
    "store takes",
    {
        "with an event log": (Store(accepted=RECORDED), True),
        "with a backup": (Store(backups=(backup(),)), True),
        "an empty directory": (Store(), False),
        "a full disk": (Store(accepted=RECORDED, problem="full"), False),
        "silent": (None, False),
    },
)
def test_a_store_takes_backups_if_it_is_writable_and_not_empty(store, takes):
    assert site_facts.store_takes_backups(site(store=store)) is takes


@cases(
    "seen knows",
    {
        "the same members": (site(production()), True),
        "one has joined": (site(production("p1 p2 p3 p4")), False),
        "the store is silent": (site(production(), store=None), False),
        "its log has accepted another one last": (
            site(production(), store=Store((), RECORDED, production="rec")),
            False,
        ),
    },
)
def test_the_store_knows_the_members_if_its_log_has_the_present_ones(seen, knows):
    assert site_facts.store_knows_members(seen) is knows
