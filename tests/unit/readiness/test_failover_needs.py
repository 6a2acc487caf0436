# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a failover needs, when it last worked, and which try of the destination counts."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import delivery_tries
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills.delivery_tries import (
    DELIVERY,
    PULL,
    DeliveryTry,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment import failover_needs, wording
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.checks import transfers
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.standby_hosts import StandbyHost
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import (
    InventoryFacts,
    Member,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import page
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import (
    DRILL,
    DRILLED,
    NEW,
    NOW,
    OLD,
    READY,
    SPARES,
    host,
    judge_readiness,
    refusal,
)

HERE, ELSEWHERE = "dsmbackup@store:/recovery", "dsmbackup@store:/mistyped"
AROUND: dict[str, Any] = {"members": {"dc1-n1": Member()}, "inventory": InventoryFacts(recovery_destination=HERE)}


def judge(**changes: Any) -> dict[str, Any]:
    return judge_readiness(replace(READY, **changes))


def need(report: dict[str, Any], words: str) -> dict[str, Any]:
    (found,) = [one for one in report["needs"] if words in one["what"]]
    return dict(found)


def tried(*outcomes: tuple[str, str], way: str = DELIVERY) -> list[DeliveryTry]:
    return [DeliveryTry(way, place, result, "why", "Repair it", DRILLED, "rehearse") for place, result in outcomes]


@pytest.mark.parametrize(
    ("outcomes", "result"),
    [
        ([], "untried"),
        ([(HERE, "untried")], "untried"),
        ([(HERE, "worked"), (HERE, "failed")], "failed"),
        ([(HERE, "failed"), (HERE, "worked")], "worked"),
        ([(HERE, "failed"), (HERE, "untried")], "failed"),
        ([(ELSEWHERE, "worked")], "untried"),
        ([(ELSEWHERE, "failed")], "failed"),
        ([(ELSEWHERE, "failed"), (HERE, "untried")], "untried"),
    ],
)
def test_only_a_failed_try_lowers_the_verdict(outcomes: list[tuple[str, str]], result: str) -> None:
    known = replace(READY, drills=[delivery_tries.add_tries(DRILL, tried(*outcomes))], **AROUND)
    assert [fact.code for fact in transfers.check_deliveries(known)] == ["DELIVERY_FAILED"] * (result == "failed")
    (listed,) = [one for one in failover_needs.list_failover_needs(known) if "Delivery to" in one.what]
    assert listed.result == result
    assert listed.worked_at == (DRILLED if (HERE, "worked") in outcomes else None)


@pytest.mark.parametrize("way", [DELIVERY, PULL])
def test_a_failure_counts_without_the_inventory_and_after_a_record_without_tries(way: str) -> None:
    report = judge(
        drills=[delivery_tries.add_tries(DRILL, tried((HERE, "failed"), way=way)), {**DRILL, "id": "drill-2"}]
    )
    assert report["verdict"] == "at_risk" and "check_setup" in report["facts"][0]["remedy"]


def test_only_another_outcome_is_news() -> None:
    earlier = tried((HERE, "worked"))
    assert delivery_tries.select_changed_tries(tried((HERE, "worked"), (HERE, "untried")), earlier) == []
    assert len(delivery_tries.select_changed_tries(tried((HERE, "failed"), (ELSEWHERE, "worked")), earlier)) == 2


def test_a_record_of_an_earlier_release_counts_as_untried() -> None:
    report = judge()
    assert report["verdict"] == "ready" and need(report, "Delivery to")["result"] == "untried"
    assert "Not tested: client redirection, delivery to dsm_recovery_backup." in wording.format_readiness_report(
        [report]
    )
    assert "cannot be tested" in page.render_report_page(report).partition("Failover requirements")[2]


def test_each_step_of_a_rehearsal_counts_for_its_node() -> None:
    def drill(began: str, **results: str) -> dict[str, Any]:
        steps = [{"name": name, "result": result, "began": began, "seconds": 1.0} for name, result in results.items()]
        return {**DRILL, "steps": steps}

    drills = [drill(DRILLED, copy="ok", restore="ok", prove="ok"), drill(NOW, copy="ok", restore="failed")]
    report = judge(drills=drills, standby=(host(), host("dr2")), production={"version": OLD, "server_mode": "Software"})
    expected = {
        "login to dr1": ("worked", NOW),
        "restore command on dr1": ("failed", DRILLED),
        "secrets on dr1": ("worked", DRILLED),
        "Wiping dr1": ("untried", None),
        "restore command on dr2": ("untried", None),
    }
    assert {words: (need(report, words)["result"], need(report, words)["worked_at"]) for words in expected} == expected
    assert not [one for one in judge()["needs"] if "secrets" in one["what"]]


def test_an_unknown_release_of_a_spare_is_said_and_is_no_risk() -> None:
    report = judge(standby=(host(), SPARES[0], host("spare2", "empty", "spare", version="")))
    assert report["verdict"] == "ready" and need(report, "version of spare1")["result"] == "worked"
    assert "dsm_version_argv" in need(report, "version of spare2")["note"]
    assert "the standby nodes' DSM version" in "".join(wording.format_readiness_report([report]))


def test_a_spare_that_cannot_join_is_named() -> None:
    other = host("spare3", "empty", "spare", version=NEW)
    enough = judge(standby=(host(), *SPARES, other, StandbyHost("spare4", "spare", silence="timed out")))
    assert enough["verdict"] == "ready"
    assert need(enough, "version of spare3")["result"] == need(enough, "sudo on spare4")["result"] == "failed"


@pytest.mark.parametrize(("code", "what"), [("SERIAL_MISMATCH", "number of spare1"), ("STORE_UNREADABLE", "its disk")])
def test_what_the_planner_refuses_has_not_worked(code: str, what: str) -> None:
    spare = host("spare1", "empty", "spare", lost={"reasons": [refusal(code)]})
    assert need(judge(), what)["result"] == "worked"
    assert need(judge(standby=(host(), spare)), what)["result"] == "failed"


def test_a_requirement_of_a_standby_host_names_that_host() -> None:
    report = judge()
    standby = {node["name"] for node in report["nodes"] if node["role"] != "production"}
    assert {one["node"] for one in report["needs"]} == {"", *standby}
    assert all(one["node"] in one["what"] for one in report["needs"])
