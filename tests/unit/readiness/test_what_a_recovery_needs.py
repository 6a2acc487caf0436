# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""READY requires the secrets, a current second store, standby hosts elsewhere and an account that accepts scp."""

from __future__ import annotations

import hashlib
import re
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
import yaml
from many_backups import Filler, store_of
from store_runs import module

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.severity import Severity
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills import delivery_tries
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._drills.delivery_tries import DeliveryTry
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import bundles
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._assessment.readiness_input import SecondStore
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.readiness_facts import (
    InventoryFacts,
    Member,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.work import Kind, build_work
from ansible_collections.kmsops.fortanix_dsm.tests.unit.readiness.test_readiness_verdict import (
    DRILL,
    FOLDED,
    JOINED,
    NEW,
    OLD,
    READY,
    host,
    judge_readiness,
    said,
)

HOUR = 3600
FIRST, SECOND = "e" * 64, "f" * 64


def find_problems(**changes: Any) -> dict[str, dict[str, Any]]:
    """Return the facts that are not good, by code."""
    report = judge_readiness(replace(READY, **changes))
    return {fact["code"]: fact for fact in report["facts"] if fact["state"] != "good"}


# -- the Kubernetes secrets --------------------------------------------------------------------------------------------

WITHOUT_SGX = {**READY.production, "server_mode": "Software"}


def follow_generation(backup: str | None) -> dict[str, Any]:
    """Return an event log in which production has replaced another cluster, by restoring this backup if any."""
    former = {"fingerprint": FIRST, "generation": 1, "sequence": 1, "backup": None, "accepted": True}
    current = {"fingerprint": SECOND, "generation": 2, "sequence": 2, "backup": backup, "accepted": True}
    return {**FOLDED, "generations": [former, current]}


#: name: (changes to a site without SGX, whether its secrets are safe)
SECRETS: dict[str, tuple[dict[str, Any], bool]] = {
    "nowhere": ({}, False),
    "in the vault": ({"has_secrets_in_vault": True}, True),
    "in the store": ({"stored_secrets": {SECOND: JOINED}}, True),
    "not needed": ({"production": READY.production}, True),
    "only the restore steps show the need": (
        {"production": {}, "restores_secrets": True},
        False,
    ),
    "stored before a failover": ({"stored_secrets": {FIRST: JOINED}, "folded": follow_generation("b0")}, True),
    "stored for an unrelated cluster": ({"stored_secrets": {FIRST: JOINED}, "folded": follow_generation(None)}, False),
    "stored before a rotation": ({"stored_secrets": {SECOND: JOINED}, "rotated_at": "2026-11-03T09:13:00Z"}, False),
    "stored after a rotation": ({"stored_secrets": {SECOND: JOINED}, "rotated_at": "2026-11-01T00:00:00Z"}, True),
}


@pytest.mark.parametrize("case", SECRETS)
def test_a_site_without_its_secrets_is_not_ready(case: str) -> None:
    changes, are_safe = SECRETS[case]
    fact = find_problems(**{"production": WITHOUT_SGX, **changes}).get("SECRETS_NOT_KEPT")
    assert (fact and fact["state"]) == (None if are_safe else "bad")


def test_only_an_intact_bundle_in_the_store_counts(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 1)
    filler.publish()
    members = [{"name": "dc1-n1"}]
    filler.event("observed_members", "cluster", {"fingerprint": filler.fingerprint, "members": members}, filler.start)
    filler.close()

    def are_kept() -> bool:
        production = {"fingerprint": filler.fingerprint, "server_mode": "Software"}
        report = module("report_readiness", filler, production=production).report
        return all(fact["code"] != "SECRETS_NOT_KEPT" for fact in report["facts"])

    assert not are_kept()
    name, data = "00000001-20261103T091240Z", b"encrypted"
    origin = (filler.cluster_id, "secrets", name, filler.fingerprint, JOINED, "run")
    bundles.write_bundle(store_of(filler), bundles.Bundle(*origin, len(data), hashlib.sha256(data).hexdigest()), data)
    assert are_kept()
    (filler.path / "secrets" / name / bundles.FILE).write_bytes(b"damaged")
    assert not are_kept()


# -- second stores -----------------------------------------------------------------------------------------------------


def describe_stores(first: str, *ages: float | None, failure: str = "") -> dict[str, Any]:
    """Return production at "home", a store at ``first``, and second stores elsewhere with backups of these ages."""
    copies = [SecondStore(f"copy{number}", age and READY.now - age, failure) for number, age in enumerate(ages)]
    return {
        "members": {"dc1-n1": Member("home", "home")},
        "inventory": InventoryFacts(stores={"store1": first, **{copy.name: "far" for copy in copies}}),
        "second_stores": copies,
    }


@pytest.mark.parametrize(
    ("first", "ages", "codes"),
    [
        ("home", [2 * HOUR], set()),
        ("home", [2 * HOUR + 1], {"SAME_DATACENTER", "BEHIND"}),
        ("home", [None], {"SAME_DATACENTER", "BEHIND"}),
        ("home", [None, HOUR], {"BEHIND"}),
        ("away", [3 * HOUR], {"BEHIND"}),
    ],
)
def test_a_second_store_counts_only_within_the_target(first: str, ages: list[float | None], codes: set[str]) -> None:
    problems = find_problems(**describe_stores(first, *ages))
    assert problems.keys() == codes
    assert all(fact["remedy"].endswith(".replicate_backups") for fact in problems.values())


def test_a_second_store_that_cannot_be_read_does_not_count() -> None:
    problems = find_problems(**describe_stores("home", None, failure="SSH timed out"))
    assert "SAME_DATACENTER" in problems and "SSH timed out" in problems["BEHIND"]["message"]


def test_replication_is_not_blamed_if_the_first_store_has_nothing_newer() -> None:
    problems = find_problems(**describe_stores("away", 52 * 60), data_loss_target=30 * 60)
    assert problems.keys() == {"DATA_LOSS"}


def test_a_truncated_copy_is_not_the_newest_backup_of_a_store(tmp_path: Path) -> None:
    filler = Filler(tmp_path, 2)
    for moment in (filler.start, filler.start + HOUR):
        filler.publish(snapshot_started=format_utc_time(moment), snapshot_source="observed")
    cluster = filler.close().cluster_id
    assert module("backup_table", filler, keep=1).newest == {cluster: int(filler.start) + HOUR}
    max(filler.path.glob("backups/*/data/*")).write_bytes(b"")
    assert module("backup_table", filler, keep=1).newest == {cluster: int(filler.start)}


# -- the locations of standby hosts ------------------------------------------------------------------------------------


def place_standby(**places: str) -> dict[str, Any]:
    """Return production at "home", and standby hosts at these places. The event log has prepared only dr1 and dr2."""
    roles = {name: "dr" if name.startswith("dr") else "spare" for name in places}
    return {
        "members": {"dc1-n1": Member("", "home"), "dc2-n1": Member("labelled", "")},
        "standby": [host(name, role=roles[name])._replace(datacenter=place) for name, place in places.items()],
    }


@pytest.mark.parametrize(
    ("places", "exposed"),
    [
        ({"dr1": "far", "s1": "far", "s2": "far"}, None),
        ({"dr1": "", "s1": "", "s2": ""}, None),
        ({"dr1": "home", "s1": "far", "s2": "far"}, "dr1"),
        ({"dr1": "Home", "s1": "far", "s2": "far", "s3": "far"}, "dr1"),
        ({"dr1": "home", "dr9": "far", "s1": "far", "s2": "far"}, "dr1"),
        ({"dr1": "far", "s1": "labelled", "s2": "far"}, "s1"),
        ({"dr1": "far", "s1": "home", "s2": "far", "s3": ""}, None),
        ({"dr1": "home", "dr2": "far", "s1": "far", "s2": "far"}, None),
    ],
)
def test_standby_hosts_beside_production_are_no_cover(places: dict[str, str], exposed: str | None) -> None:
    fact = find_problems(**place_standby(**places)).get("SAME_DATACENTER")
    assert (fact and (fact["subject"], fact["state"])) == (exposed and (exposed, "at_risk"))


def test_locations_are_not_judged_until_a_move_or_a_failover_is_complete() -> None:
    beside = place_standby(dr1="home", s1="home", s2="home")
    moving = READY.site_with_backups._replace(move=mock.sentinel.move)
    assert "SAME_DATACENTER" not in find_problems(**beside, site=moving)
    restored = {**FOLDED, "generations": [{**FOLDED["generations"][0], "backup": "b1", "accepted_at": JOINED}]}
    growing = [build_work(Kind.TOO_FEW_NODES, Severity.TOO_FEW_NODES, (), "Production has one node.")]
    assert "SAME_DATACENTER" not in find_problems(**beside, folded=restored, site_problems=growing)
    assert "SAME_DATACENTER" not in find_problems(**beside, folded=restored, is_inventory_outdated=True)
    assert "SAME_DATACENTER" in find_problems(**beside, folded=restored)


# -- the protocol of deliveries ----------------------------------------------------------------------------------------

#: As release 0.7.0 records it
DOUBT = """the account may refuse the nodes' scp; see docs/reference/backups.md, "An older scp\""""
REFUSED = DeliveryTry("delivery", "dsmbackup@store:/recovery", "untried", "scp is refused", at=JOINED, doubt=DOUBT)
DRILLS = [delivery_tries.add_tries(DRILL, [REFUSED])]


def test_a_refused_scp_is_a_risk_until_the_rule_is_changed() -> None:
    assert find_problems(drills=DRILLS)["SCP_PROTOCOL"]["state"] == "at_risk"
    skipped, accepted = (REFUSED._replace(result=result, doubt="") for result in ("untried", "worked"))
    assert "SCP_PROTOCOL" in find_problems(drills=[delivery_tries.add_tries(DRILLS[0], [skipped])])
    assert find_problems(drills=[delivery_tries.add_tries(DRILLS[0], [accepted])]) == {}


def test_the_printed_attestation_counts_once_it_has_a_name() -> None:
    (printed,) = re.findall(r"\{.*\}", find_problems(drills=DRILLS)["SCP_PROTOCOL"]["remedy"])
    entry = yaml.safe_load(printed)
    assert "SCP_PROTOCOL" in find_problems(drills=DRILLS, attested=[entry])
    assert find_problems(drills=DRILLS, attested=[{**entry, "by": "Ada"}]) == {}


def test_the_attestation_lasts_until_dsm_is_upgraded() -> None:
    attested = [said("SCP_PROTOCOL", at="2024-01-01T00:00:00Z", subject=OLD)]
    assert find_problems(drills=DRILLS, attested=attested) == {}
    upgraded = {**READY.production, "version": NEW}
    assert NEW in find_problems(drills=DRILLS, attested=attested, production=upgraded)["SCP_PROTOCOL"]["remedy"]
