# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What hosts report becomes the observation that plans are based on.

The playbook tests observe whole sites. These are the cases in which results are missing, old or ambiguous.
"""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups.stored_backups import TimeSettings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.facts.backup_requests import parse_backup_choice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.observe.observed_site import build_observed_site
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.plan_types import BackupChoice
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.site import (
    InventoryHost,
    ProductionGeneration,
    SealTarget,
    Site,
    Stage,
)

OLD, NEW = "a" * 64, "b" * 64
ADDRESSES = {"n1": "192.0.2.1", "n2": "192.0.2.2", "n3": "192.0.2.3", "dr1": "203.0.113.1"}
HOSTS = [InventoryHost(name, address=address) for name, address in ADDRESSES.items()]
MARKER = {"host": "dr1", "purpose": "recovery", "fingerprint": NEW, "production_fingerprint": OLD, "opened": False}
SERVICE = "192.0.2.60"


def info(name: str, cluster: str = OLD, *members: str, **more: Any) -> dict[str, Any]:
    """Return what a member of a healthy cluster reports, or an empty host if ``cluster`` is empty."""
    nodes = [{"name": one, "addresses": [ADDRESSES[one]], "up": True, "datacenter": None} for one in members or (name,)]
    state = {"fingerprint": cluster, "version": "5.4.1", "state": "full", "nodes": nodes, "health": {}}
    return {
        "host": {"name": name, "addresses": [ADDRESSES[name], "172.17.0.1"], "serial": f"S-{name}"},
        "membership": "member" if cluster else "none",
        "fingerprint": cluster or None,
        "cluster": state if cluster else None,
        "marker": None,
        "restore": None,
        **more,
    }


def endpoint(name: str, failure: str | None = None, state: str = "full", service: bool = False) -> dict[str, Any]:
    answer = {"connected": failure is None, "failure": failure}
    address = name if service else ADDRESSES[name]
    return {"name": name, "address": address, "service": service, "state": state, "answers": {"plain": answer}}


def health(*endpoints: dict[str, Any]) -> dict[str, Any]:
    return {"endpoints": list(endpoints)}


def ledger(*accepted: str, **folded: Any) -> dict[str, Any]:
    """Return an event log in which these clusters became production, one after the other."""
    generations = [
        {
            "fingerprint": one,
            "sequence": 10 * number,
            "backup": number and "1",
            "accepted": True,
            "generation": 1 + number,
        }
        for number, one in enumerate(accepted)
    ]
    known = {"accepted_fingerprint": accepted[-1] if accepted else None, "generations": generations}
    return {"known": bool(accepted), "folded": {**known, "accepted_members": [{"name": "n1"}], **folded}}


def backup(number: int, cluster: str = OLD, place: str = "/drop", **more: Any) -> dict[str, Any]:
    return {
        "id": f"{number:08}-20261122T005300Z",
        "sequence": number,
        "published": True,
        "published_at": f"2026-11-{number:02}T00:00:00Z",
        "fingerprint": cluster,
        "version": "5.4.1",
        "verdict": "ok",
        "digest": f"d{number}",
        "bytes": 7,
        "source": {"host": "landing", "path": f"{place}/{number}"},
        **more,
    }


def sealed(*nodes: str, kind: str = "golden") -> dict[str, Any]:
    """Return which nodes can open a backup."""
    return {
        "sealed_for": [{"node": node, "platform_id": f"S-{node}", "version": "5.4.1"} for node in nodes],
        "pairs": [{"node": node, "kind": kind} for node in nodes],
    }


def observe(*infos: dict[str, Any], store: dict[str, Any] | None = None, **more: Any) -> Site:
    """Observe a site. ``store``: results of modules on the store. ``controller``: of ``health_info`` elsewhere."""
    told: dict[str, dict[str, Any]] = {
        kind: {"store": store[kind]} if store and kind in store else {}
        for kind in ("health_info", "ledger", "backup_info", "backup_ship")
    }
    told["cluster_info"] = {one["host"]["name"]: one for one in infos}
    if "controller" in more:
        told["health_info"]["localhost"] = more.pop("controller")
    return build_observed_site(more.pop("hosts", HOSTS), told, "store", **more)


def test_without_the_store_hosts_tell_what_they_know() -> None:
    """A recovery is told from the one that clients were redirected to."""
    journal = {"candidate": "7", "state": "restored", "fingerprint": NEW, "proved": True}
    recovery = info("dr1", NEW, marker=MARKER, restore=journal)
    site = observe(info("n1", OLD, "n1", "n2"), recovery)
    assert site.store is None and site.silent == {"n2", "n3"}
    assert site.production() == ProductionGeneration(1, OLD, frozenset({"n1", "n2"}))
    assert (
        site.clusters[NEW].keys_proved
        and site.clusters[NEW].stage is Stage.RESTORED
        and site.clusters[NEW].restored == "7"
    )
    opened = observe(info("n1"), {**recovery, "marker": {**MARKER, "opened": True}})
    assert opened.production().cluster == NEW


def test_marks_on_nodes_count_more_than_the_event_log() -> None:
    nodes = info("n1", OLD, "n1", "n2", "dr1", generation=4, release="5.5.2")
    for node, guest in zip(nodes["cluster"]["nodes"], (None, False, True), strict=False):
        node["guest"] = guest
    site = observe(nodes, store={"ledger": ledger(OLD, guests=["n1", "n2"])})
    assert site.clusters[OLD].guests == {"n1", "dr1"} and site.nodes["n1"].release == "5.5.2"
    assert site.production() == ProductionGeneration(4, OLD, frozenset({"n2"}))
    assert site.store and [one.generation for one in site.store.accepted] == [4]


def test_a_guest_of_the_former_production_is_a_member_of_its_own_recovery() -> None:
    log = ledger(OLD, NEW, guests=["dr1"], joins={"dr1": {"sequence": 5}}, accepted_members=[{"name": "dr1"}])
    site = observe(info("dr1", NEW, marker={**MARKER, "opened": True}), store={"ledger": log})
    assert site.store and site.production() == site.store.accepted[-1] == ProductionGeneration(
        2, NEW, frozenset({"dr1"})
    )


@pytest.mark.parametrize(("membership", "members"), [("leftover", set()), ("unknown", {"dr1"})])
def test_a_recorded_removal_only_counts_if_the_node_says_the_same(membership: str, members: set[str]) -> None:
    log = ledger(OLD, removed={"dr1": {"kind": "removed", "out": True}})
    site = observe({**info("dr1"), "membership": membership, "cluster": None}, store={"ledger": log})
    assert site.clusters[OLD].members == members


def test_a_guest_of_the_lost_production_is_a_member_of_the_new_cluster_on_it() -> None:
    log = ledger(OLD, guests=["dr1"], joins={"dr1": {"sequence": 5}})
    assert not observe(info("dr1", NEW, marker=MARKER), store={"ledger": log}).clusters[NEW].guests


@pytest.mark.parametrize("failure", ["timeout", "refused"])
def test_a_port_that_is_closed_to_the_store_is_no_isolation(failure: str) -> None:
    store = {"ledger": ledger(OLD), "health_info": health(endpoint("dr1", failure, "unreachable"))}
    for noted in (False, True):
        site = observe(info("dr1", NEW, marker=MARKER, isolated=noted), store=store)
        assert site.nodes["dr1"].isolated is noted


@pytest.mark.parametrize("state, serves", [("down", False), ("full", True), ("read_only", True)])
def test_a_load_balancer_is_no_node(state: str, serves: bool) -> None:
    balancer = health(endpoint("n1", "timeout", "unreachable"), endpoint(SERVICE, state=state, service=True))
    site = observe(info("dr1", ""), store={"ledger": ledger(OLD)}, controller=balancer)
    assert not site.api_responds and site.service_answers is serves
    assert site.service == {"n1"} and site.service_is_assumed


def test_clients_are_not_assumed_to_use_a_cluster_whose_redirection_has_failed() -> None:
    store = {"ledger": ledger(OLD, NEW, accepted_members=[{"name": "dr1"}])}
    empty = health(endpoint(SERVICE, state="down", service=True))
    assert not observe(info("dr1", NEW, marker={**MARKER, "opened": True}), store=store, controller=empty).service
    balancer = health(endpoint(SERVICE, service=True))
    for marker, used in (({"opened": True}, {"dr1"}), ({"opened": True, "redirecting": True}, set())):
        assert observe(info("dr1", NEW, marker={**MARKER, **marker}), store=store, controller=balancer).service == used
    # The recovery was started over, and its successor has not been opened.
    assert not observe(info("dr1", "c" * 64), store=store, controller=balancer).service


def unhealthy(*members: str, **quorum: Any) -> dict[str, Any]:
    """Return what dr1 reports of a recovery whose API has no quorum."""
    found = info("dr1", NEW, *members, marker=MARKER)
    found["cluster"]["health"] = {"quorum": {"status": 503, **quorum}}
    return found


@pytest.mark.parametrize(
    ("reported", "state", "missing"),
    [
        (info("dr1", NEW, marker=MARKER), "serving", set()),
        (unhealthy(), "starting", set()),
        (unhealthy("dr1", "n2", "n3"), "no majority", {"n2", "n3"}),
        (unhealthy(status=None, failure="tls", why="self-signed"), "unknown", set()),
        ({**unhealthy(), "membership": "unknown", "cluster": None}, "unknown", set()),
    ],
)
def test_a_cluster_serves_starts_has_no_majority_or_cannot_be_judged(
    reported: dict[str, Any], state: str, missing: set[str]
) -> None:
    cluster = observe(reported).clusters[NEW]
    assert (cluster.state, cluster.missing, bool(cluster.why)) == (state, missing, state != "serving")
    assert not cluster.has_failed


def test_an_interrupted_restore_has_not_failed_because_the_store_is_silent() -> None:
    journal = {"candidate": "7", "state": "steps_done", "fingerprint": NEW, "chosen": True, "replaces": 2}
    cluster = observe({**unhealthy(), "restore": journal}).clusters[NEW]
    assert (cluster.restoring, cluster.has_failed, cluster.backup_was_chosen, cluster.replaces) == ("7", False, True, 2)


def test_a_node_has_the_name_that_kubernetes_uses() -> None:
    """Two hosts of the inventory can be one machine. The address of a bridge is on many machines."""
    hosts = [InventoryHost("a", address="192.0.2.1"), InventoryHost("b"), InventoryHost("c"), InventoryHost("dr1")]
    listed = info("n1", OLD, "n1", "n2", "n3")
    told = {"a": listed, "b": info("n2", OLD, "n1", "n2", "n3"), "c": listed, "dr1": info("dr1", "")}
    rest: dict[str, dict[str, Any]] = {kind: {} for kind in ("ledger", "backup_info", "backup_ship")}
    asked = {"localhost": health({**endpoint("n2"), "name": "b"})}
    site = build_observed_site(hosts, {"cluster_info": told, "health_info": asked, **rest})
    assert {host: node.name for host, node in site.nodes.items()} == {"a": "n1", "b": "n2", "c": "n1", "dr1": "dr1"}
    assert site.api_responds == {"n2"} and site.nodes["dr1"].machine == "S-dr1"


def test_a_cluster_whose_control_plane_hangs_only_reads() -> None:
    hanging = {**info("n1"), "cluster": None}
    site = observe(hanging, store={"ledger": ledger(OLD)}, controller=health(endpoint("n1", state="read_only")))
    cluster = site.clusters[OLD]
    assert (cluster.has_quorum, cluster.serves_reads, cluster.members) == (False, True, {"n1"})


def test_data_of_an_unknown_cluster_does_not_make_an_empty_host() -> None:
    site = observe(info("dr1", "", membership="leftover"), store={"ledger": ledger(OLD)})
    assert site.nodes["dr1"].cluster in site.clusters and not site.clusters[site.nodes["dr1"].cluster].purpose


def test_copies_of_the_master_key_stay_in_later_backups_until_it_is_rotated() -> None:
    backups = [
        backup(1, **sealed("dr1")),
        backup(2, members=[{"name": "n1"}]),
        backup(3, **sealed("n2", kind="presumed")),
    ]
    log = ledger(
        OLD,
        proved=[{"backup": backups[0]["id"], "node": "dr1", "platform_id": "S-before", "version": "5.4.1"}],
        unopened=[{"backup": backups[1]["id"], "node": "dr1"}],
        memberships={"n1": [{"since": "", "until": "", "platform_id": "S-n1"}]},
    )
    store = {"ledger": log, "backup_info": {"backups": backups}}
    site = observe(
        info("n1"), info("dr1", "", release="5.5.2"), store=store, times=TimeSettings("2026-11-03T00:00:00Z")
    )
    seats = {name: SealTarget(f"S-{name}", "5.4.1") for name in ("dr1", "n1", "n2", "before")}
    assert [one.sealed_for for one in site.backups] == [{seats["dr1"]}, {seats["n1"]}, set()]
    assert [one.may_open_on for one in site.backups] == [{seats["dr1"]}, {seats["dr1"], seats["n1"]}, {seats["n2"]}]
    assert site.backups[0].opened_on == {seats["before"]} and site.backups[1].failed_on == {seats["dr1"]}


def test_what_comes_from_the_place_of_the_former_production_is_not_the_newest_backup() -> None:
    """The store took the second one for a backup of the new production, which delivers elsewhere since the third."""
    backups = [backup(1), backup(2, NEW), backup(3, NEW, "/new"), backup(4, NEW)]
    for count, owners in ((2, [OLD, NEW]), (4, [OLD, OLD, NEW, NEW])):
        site = observe(store={"ledger": ledger(OLD, NEW), "backup_info": {"backups": backups[:count]}})
        assert [one.cluster for one in site.backups] == owners


def test_a_delivery_is_sealed_for_the_members_when_a_run_started_it() -> None:
    started = {"snapshot_started": "2026-11-22T00:53:00Z", "members": [{"name": "n1"}, {"name": "dr1"}]}
    files = [[{"mtime": 1795308000}], [{"mtime": 1795309000}]]
    found = [{"already": False, "fingerprint": OLD, "bytes": 7, "files": one} for one in files]
    log = ledger(OLD, started=started, memberships={"n1": [{"since": "", "until": "", "platform_id": ""}]})
    asked = {"details": {"at_sources": [{}], "backups": [*found, {"already": True}]}, "failed": True}
    site = observe(info("n1"), store={"ledger": log, "backup_ship": asked})
    assert site.unshipped is not None
    assert [{seat.machine for seat in one.sealed_for} for one in site.unshipped] == [set(), {"S-n1", "member dr1"}]
    silent = {"details": {"at_sources": []}, "failed": True}
    assert observe(store={"ledger": log, "backup_ship": silent}).unshipped is None
    assert observe(store={"ledger": ledger()}).unshipped == ()


def test_a_person_names_the_backup_to_restore() -> None:
    catalogue = [backup(1), backup(2), backup(3)]
    site = observe(store={"ledger": ledger(OLD), "backup_info": {"backups": catalogue}})
    asked = {
        "latest": BackupChoice(),
        backup(2)["id"]: BackupChoice(content="d2"),
        "before:2026-11-02T00:00:00Z": BackupChoice(frozenset({2, 3}), "2026-11-02T00:00:00Z"),
        "before: 2026-12-01T01:00:00+01:00": BackupChoice(frozenset(), "2026-12-01T00:00:00Z"),
    }
    assert {wanted: parse_backup_choice(wanted, catalogue, site) for wanted in asked} == asked
    for wanted, code in (("yesterday", "BACKUP_ID_INVALID"), (backup(9)["id"], "BACKUP_UNKNOWN")):
        with pytest.raises(Refused) as refused:
            parse_backup_choice(wanted, catalogue, site)
        assert refused.value.code == code
    assert parse_backup_choice(backup(9)["id"], (), observe()) == BackupChoice(content=backup(9)["id"])


def test_a_backup_that_was_fetched_again_keeps_its_place() -> None:
    """That also holds after the damaged copy was deleted."""
    first = {"sequence": 1, "published_at": backup(1)["published_at"]}
    again = backup(3, digest="d1", first_published=first)
    for catalogue in ([backup(1, verdict="failed"), backup(2), again], [backup(2), again]):
        site = observe(store={"ledger": ledger(OLD), "backup_info": {"backups": catalogue}})
        assert [(one.number, one.name, one.verified) for one in site.backups] == [
            (1, again["id"], True),
            (2, backup(2)["id"], True),
        ]
        assert parse_backup_choice("before:2026-11-02T00:00:00Z", catalogue, site).allows(site.backups[0])


@pytest.mark.parametrize(("accepted_at", "era"), [("2026-11-04T00:00:00Z", 0), ("2026-11-01T12:00:00Z", 1)])
def test_a_cluster_that_was_restored_after_a_rotation_has_the_key_of_its_backup(accepted_at: str, era: int) -> None:
    log = ledger(OLD, NEW)
    log["folded"]["generations"][1].update(backup="00000001-20261101T000000Z", accepted_at=accepted_at)
    store = {"ledger": log, "backup_info": {"backups": [backup(1), backup(3), backup(5, NEW, "/new")]}}
    site = observe(info("dr1", NEW, marker=MARKER), store=store, times=TimeSettings("2026-11-02T00:00:00Z"))
    assert [one.key_rotations for one in site.backups] == [0, 1, era] and site.clusters[NEW].key_rotations == era
