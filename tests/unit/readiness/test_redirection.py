# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What readiness makes of the redirection that a rehearsal has tried."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import redirection_try
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.checks.redirection import (
    check_redirection,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.findings import Fact, read_state
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import ReadinessInput
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._common import site_task_files
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import InventoryFacts
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report import page
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import judge_readiness

NOW = 1_800_000_000
PASSED: dict[str, Any] = {
    "id": "drill-1",
    "node": "dr1",
    "result": "passed",
    "began": "2027-01-15T07:00:00Z",
    "recovery_time": {"seconds": 400},
    "proved": [],
    "not_proved": [],
}
FINDINGS = {"warnings": ["HAProxy also has the nodes in kmip."], "untried": ["that the key may write"], "ttl": 86400}


def list_facts(drills: list[dict[str, Any]], checksums: Sequence[str] = ()) -> list[Fact]:
    return list(check_redirection(ReadinessInput(drills=drills, inventory=InventoryFacts(redirections=checksums))))


def judged(*drills: dict[str, Any]) -> dict[str, Any]:
    return judge_readiness(ReadinessInput(now=NOW, cluster_id="c1", drills=drills, recovery_time_target=3600))


def test_what_is_left_open_stands_on_the_page_and_is_no_risk() -> None:
    drill = redirection_try.record_redirection_try(
        redirection_try.record_redirection_try(PASSED, NOW, "ended", FINDINGS), NOW, "", FINDINGS
    )
    assert drill["not_proved"] == ["Not tested: that the key may write"]
    assert [(read_state(fact), fact.evidence.source) for fact in list_facts([drill])] == [
        ("good", "proved"),
        ("good", "unknown"),
        ("good", "unknown"),
    ]
    not_proved = (
        page.render_report_page(judged(drill)).partition("What was not proved")[2].partition("Checks that passed")[0]
    )
    assert not_proved.count("that the key may write") == not_proved.count("the nodes in kmip") == 1


def test_a_rehearsal_without_task_files_leaves_the_redirection_untried() -> None:
    (fact,) = list_facts([redirection_try.record_redirection_try(PASSED, NOW, "", FINDINGS), PASSED])
    assert (read_state(fact), fact.evidence.source) == ("good", "unknown") and fact.message.startswith("Not tested")


def test_the_ttl_counts_as_recovery_time_until_a_try_sees_a_shorter_one() -> None:
    slow, failed = (
        redirection_try.record_redirection_try(PASSED, NOW, "", FINDINGS),
        redirection_try.record_redirection_try(PASSED, NOW, "refused", {}),
    )
    report = judged(slow, failed)
    assert [report["recovery_time"][key] for key in ("low", "high", "met")] == [400, 86900, False]
    (fact,) = (fact for fact in report["facts"] if fact["code"] == "RECOVERY_TIME")
    assert fact["state"] == "at_risk" and "TTL adds" in fact["remedy"]
    assert (
        judged(slow, redirection_try.record_redirection_try(PASSED, NOW, "", {"ttl": 60}))["recovery_time"]["high"]
        == 560
    )


def test_a_record_of_an_earlier_release_still_counts() -> None:
    old = {**PASSED, "redirection": {"tried_at": "2027-01-15T07:10:00Z", "problem": ""}}
    assert [fact.evidence.source for fact in list_facts([old])] == ["proved"]
    assert judged(old)["recovery_time"]["high"] == 500


def test_a_try_counts_for_as_long_as_the_steps_are_the_same() -> None:
    failed = redirection_try.record_redirection_try(PASSED, NOW, "refused", {"checksums": ["old"]})
    assert [read_state(fact) for fact in list_facts([failed, PASSED], ["old"])] == ["at_risk"]
    (fact,) = list_facts([redirection_try.record_redirection_try(PASSED, NOW, "", {"checksums": ["old"]})], ["new"])
    assert fact.evidence.source == "unknown" and "has changed" in fact.message


def test_the_checksum_of_steps_has_their_settings_but_no_secret() -> None:
    def digest(tasks: str, **settings: Any) -> str:
        return site_task_files.digest_steps([{"tasks": tasks, "settings": settings}])

    assert digest("nsupdate", server="a", key_secret="1") == digest("nsupdate", key_secret="2", server="a")
    assert digest("nsupdate", server="a") != digest("nsupdate", server="b")
    assert digest("own.yml", token="1") == digest("own.yml", token="2") != digest("own.yml", tokn="1")
