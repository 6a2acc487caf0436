# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each clause of the questions about clients, with a case on either side. `make mutations` shows if one is missing."""

from __future__ import annotations

from plan_sites import cases, names, production, recovery, site, with_host

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.client_facts import (
    ClientUse,
    explain_client_reach,
    find_sign_of_use,
    is_seen_to_serve,
    judge_client_use,
    never_had_clients,
)

UNSEEN = "cannot confirm that it is still isolated, or where the service name points"
ADMITTED = {"reached_by_store": names("d1"), "isolation_admits_store": True}


def isolated(*clusters, **fields):
    return site(*(clusters or [recovery()]), isolated="d1 d2", **fields)


@cases(
    "seen use",
    {
        "the name leads there": (isolated(service="d1"), ClientUse.YES),
        "also to others": (isolated(service="d1 p1"), ClientUse.YES),
        "only the records say so": (isolated(service="d1", service_is_assumed=True), ClientUse.UNKNOWN),
        "the name leads to other nodes": (isolated(service="p1"), ClientUse.NO),
        "only the records say that": (isolated(service="p1", service_is_assumed=True), ClientUse.UNKNOWN),
        "it has another address that serves": (isolated(service="p1", service_answers=True), ClientUse.UNKNOWN),
        "a value of others was read": (isolated(service="p1", is_balanced=True, service_answers=True), ClientUse.NO),
        "its own value was not": (
            isolated(is_balanced=True, service_answers=True, served_elsewhere=True),
            ClientUse.NO,
        ),
        "the read has failed": (isolated(is_balanced=True), ClientUse.UNKNOWN),
        "the load balancer has no node": (isolated(balancer_has_no_node=True), ClientUse.NO),
        "which may be because it is down": (
            isolated(recovery(quorum=False), balancer_has_no_node=True),
            ClientUse.UNKNOWN,
        ),
    },
)
def test_only_what_was_seen_says_whether_clients_use_a_cluster(seen, use):
    assert judge_client_use(seen.clusters["rec"], seen) is use


@cases(
    "seen why",
    {
        "it is seen to be isolated": (isolated(service="p1"), ""),
        "the name leads there": (isolated(service="d1"), "the service name points to it"),
        "nobody knows where it leads": (isolated(), UNSEEN),
        "but the store is seen to be shut out": (isolated(seen_isolated=names("d1")), ""),
        "which shows nothing of another member": (isolated(recovery("d1 d2"), seen_isolated=names("d1")), UNSEEN),
        "a run has opened it": (
            isolated(recovery(was_opened=True), service="p1"),
            "a run has already started redirecting clients to it",
        ),
        "one of its hosts has no note": (
            isolated(recovery("d1 d3"), service="p1"),
            "cannot confirm that d3 is isolated",
        ),
        "the note is outdated": (
            isolated(service="p1", reached_by_store=names("d1")),
            "the backup store can reach the API on d1",
        ),
        "the isolation admits the store": (isolated(service="p1", **ADMITTED), ""),
        "which confirms nothing": (isolated(**ADMITTED), UNSEEN),
        "and hides no redirection": (isolated(service="d1", **ADMITTED), "the service name points to it"),
        "nor missing firewall rules": (
            with_host(isolated(service="p1", **ADMITTED), "d1", firewall="broken"),
            "cannot confirm that d1 is isolated",
        ),
        "nor a connection to production": (
            with_host(isolated(service="p1", **ADMITTED), "d1", reaches_production=True),
            "d1 is no longer isolated from production",
        ),
    },
)
def test_a_note_alone_does_not_show_that_a_cluster_is_isolated(seen, why):
    assert explain_client_reach(seen.clusters["rec"], seen) == why


@cases(
    "seen says",
    {
        "silence": (isolated(), ""),
        "the name leads there": (isolated(service="d1"), "the service name points to it"),
        "it does not work": (isolated(recovery(quorum=False), service="d1"), ""),
        "the name leads elsewhere": (isolated(service="p1"), ""),
        "but clients may have come and gone": (site(recovery(), service="p1"), "cannot confirm that d1 is isolated"),
        "something serves": (
            isolated(recovery(), production(quorum=False), service_answers=True),
            "the service name is responding, and no other cluster is known to be operational",
        ),
        "which may be one of the others": (
            isolated(recovery(), production(), recovery("d2", "down", quorum=False), service_answers=True),
            "",
        ),
        "its isolation is gone": (site(recovery()), "cannot confirm that d1 is isolated"),
    },
)
def test_only_a_sign_of_clients_stops_what_a_run_does_by_itself(seen, says):
    assert find_sign_of_use(seen.clusters["rec"], seen) == says


@cases(
    "seen is_known",
    {
        "it cannot reach production": (isolated(service="p1", cut_off_from_production=names("d1")), True),
        "its own firewall holds": (isolated(service="p1", seen_isolated=names("d1")), True),
        "only a note says so": (isolated(service="p1"), False),
        "one node of two": (isolated(recovery("d1 d2"), service="p1", seen_isolated=names("d1")), False),
        "a run has opened it": (isolated(recovery(was_opened=True), service="p1", seen_isolated=names("d1")), False),
        "nothing shows where clients are": (isolated(seen_isolated=names("d1")), False),
    },
)
def test_a_recovery_never_had_clients_if_its_isolation_is_seen_to_hold(seen, is_known):
    assert never_had_clients(seen.clusters["rec"], seen) == is_known


@cases(
    "seen is_seen",
    {
        "the service name points to the host": (site(recovery(), service="d1"), True),
        "only the records say so": (site(recovery(), service="d1", service_is_assumed=True), False),
        "it points to another cluster": (site(recovery(), production(), service="p1"), False),
        "the host is empty": (site(production(), service="d1", empty="d1"), False),
    },
)
def test_only_an_observation_shows_that_a_host_serves_clients(seen, is_seen):
    assert is_seen_to_serve("d1", seen) is is_seen
