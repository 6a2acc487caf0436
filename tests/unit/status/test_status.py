# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a cluster, derived from the responses of its nodes to several hosts."""

from __future__ import annotations

import itertools
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.output.playbook_commands import build_command
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.problems import Problem, Way
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.severity import Severity
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._plan.next_steps.work import Kind, build_work
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.cluster_status import build_cluster_status
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.node_work import add_node_problems
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.rejoin_failures import list_nodes_not_rejoined
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._status.status import (
    DeclaredNode,
    derive_cluster_status,
)

SITES = {"p1": "paris", "p2": "paris", "p3": "paris", "m1": "madrid", "m2": "madrid"}
ADDRESSES = {name: f"192.0.2.{number}" for number, name in enumerate(SITES, 1)}
HOSTVARS = {name: {"ansible_host": ADDRESSES[name], "dsm_datacenter": SITES[name]} for name in SITES}

decide = build_cluster_status


def endpoint(name: str, said: str) -> dict[str, Any]:
    """An endpoint as ``health_info`` returns it. ``said``: its state, and how the request that reads data ended."""
    state, _, reading = said.partition(" ")
    silent = state in ("unreachable", "mute")
    answer = {"failure": "timeout" if silent else None, "connected": state != "unreachable", "remedy": "See there."}
    if state == "distrusted":
        state = "unknown"
        answer.update(failure="tls", why="the certificate has expired", remedy="Renew it.")
    return {
        "name": name,
        "state": "unreachable" if silent else state,
        "confirmed_by": ("login" if reading == "answered" else "version") if state == "read_only" else None,
        "reading": reading or None,
        "reason": "the service answers 503",
        "answers": dict.fromkeys(("plain", "quorum", "all"), answer),
    }


def place(said: str, **more: Any) -> dict[str, Any]:
    """Result of a host that queried the five nodes. ``said``: one letter for each response, ``-`` if not queried."""
    states = {
        "F": "full", "D": "degraded", "R": "read_only answered", "L": "read_only", "K": "unknown refused",
        "E": "unknown failed", "W": "unknown late", "X": "down", ".": "unreachable", "m": "mute", "?": "unknown",
        "T": "distrusted",
    }  # fmt: skip
    told = [endpoint(name, states[letter]) for name, letter in zip(SITES, said, strict=False) if letter != "-"]
    return {"endpoints": told, "cluster_seen": more or None}


def kubernetes(*unlabelled: str) -> list[dict[str, Any]]:
    return [
        {"name": name, "addresses": [ADDRESSES[name]], "datacenter": None if name in unlabelled else SITES[name]}
        for name in SITES
    ]


def ring(down: str, datacenter: str = "") -> list[dict[str, str]]:
    return [
        {
            "address": ADDRESSES[name],
            "code": "DN" if name in down.split() else "UN",
            "datacenter": datacenter or SITES[name],
        }
        for name in SITES
    ]


@pytest.mark.parametrize(
    ("places", "state", "works"),
    [
        ({"here": place("FFFFF")}, "full", "F F F F F"),
        ({"here": place("FFFFD")}, "degraded", "F F F F F"),
        ({"here": place(".DDDD")}, "degraded", "? F F F F"),
        ({"here": place(".DDDD"), "store": place(".----")}, "degraded", "X F F F F"),
        ({"here": place(".DDDD"), "p2": place(".----", ring=ring("p1"))}, "degraded", "X F F F F"),
        ({"here": place(".DDDD"), "p2": place(".----", ring=ring(""))}, "degraded", "? F F F F"),
        ({"here": place(".FFFF"), "store": place("F----")}, "full", "F F F F F"),
        ({"here": place("...RR"), "store": place("...--")}, "read_only", "X X X R R"),
        ({"here": place("...LL"), "store": place("...--")}, "unknown", "X X X ? ?"),
        ({"here": place("...KK"), "store": place("...--")}, "unknown", "X X X ? ?"),
        ({"here": place("...LL"), "m1": place("...--", ring=ring("p1 p2 p3"))}, "read_only_likely", "X X X L L"),
        ({"here": place("...KK"), "m1": place("...--", ring=ring("p1 p2 p3"))}, "read_only_likely", "X X X L L"),
        ({"here": place("...LL"), "m1": place("...--", ring=ring("p1 p2 p3", "dc1"))}, "unknown", "X X X ? ?"),
        ({"here": place("...L."), "m1": place("...-.", ring=ring("p1 p2 p3 m2"))}, "unknown", "X X X ? X"),
        ({"here": place("...L."), "store": place("...-.")}, "unknown", "X X X ? X"),
        ({"here": place("...EE"), "store": place("...--")}, "down", "X X X X X"),
        ({"here": place("...WW"), "store": place("...--")}, "unknown", "X X X ? ?"),
        ({"here": place("...LL"), "m1": place("...--", nodes=kubernetes("m1", "m2"))}, "unknown", "X X X ? ?"),
        ({"here": place("FFFLL"), "p1": place("-----", nodes=kubernetes())}, "degraded", "F F F L L"),
        ({"here": place("XXXXX")}, "down", "X X X X X"),
        ({"here": place(".....")}, "unknown", "? ? ? ? ?"),
        ({"here": place("mmmmm"), "store": place(".....")}, "down", "X X X X X"),
        ({"here": place("?????")}, "unknown", "? ? ? ? ?"),
        ({"here": place("FFFFF"), "store": place("F---X")}, "degraded", "F F F F X"),
        ({"here": {"msg": "CA_UNREADABLE"}}, "unknown", "? ? ? ? ?"),
    ],
)
def test_the_table(places: dict[str, Any], state: str, works: str) -> None:
    found = decide(SITES, HOSTVARS, places)
    letters = {"full": "F", "read_only": "R", "read_only_likely": "L", "down": "X", "unknown": "?"}
    assert (found["state"], " ".join(letters[node["works"]] for node in found["nodes"])) == (state, works)
    assert found["writable"] is (state in ("full", "degraded"))


def test_full_needs_a_verified_answer_of_every_node_and_no_other_answer() -> None:
    hostvars = {name: HOSTVARS[name] for name in ("p1", "m1")}
    for here, there in itertools.product(itertools.product("FDRLKEWX.m?T-", repeat=2), repeat=2):
        seen = {"here": place(f"{here[0]}--{here[1]}"), "store": place(f"{there[0]}--{there[1]}")}
        found = decide(hostvars, hostvars, seen)
        if found["state"] == "full":
            assert all("F" in said and set(said) <= set("F.m?T-") for said in zip(here, there, strict=False))
        table = [line for line in found["report"][1:-2] if not line.startswith(("Down: ", "Unknown: "))]
        assert found["cause"] and found["next"] and max(map(len, table)) <= 69


BARE = "Read-only mode is unavailable: no node has a data centre label."
LATE = (
    "The labels were set too late for read-only mode: the databases are already running in another data centre "
    "(p1, p2, p3 and 2 more)."
)


@pytest.mark.parametrize(
    ("said", "seen", "labels", "works", "why"),
    [
        ("...LL", {}, "", "??", "no API key"),
        ("...LL", {"nodes": kubernetes(), "ring": ring("p1 p2 p3")}, "", "LL", "no API key"),
        ("...LL", {"nodes": kubernetes(*SITES)}, BARE, "??", "reads need a data centre label"),
        ("...EE", {"nodes": kubernetes(*SITES)}, BARE, "XX", "a login fails"),
        (
            "...LL",
            {"nodes": kubernetes("m1")},
            "m1 has no data centre label, which read-only mode needs.",
            "?L",
            "reads need a data centre label",
        ),
        (
            "...LL",
            {"nodes": kubernetes(), "ring": ring("p1 p2 p3", "dc1")},
            LATE,
            "??",
            "its database is in dc1, where 2 of 5 nodes respond",
        ),
    ],
)
def test_nodes_that_respond_do_not_count_as_down_and_labels_are_told(
    said: str, seen: dict[str, Any], labels: str, works: str, why: str
) -> None:
    found = decide(SITES, HOSTVARS, {"here": place(said), "m1": place("...--", **seen)})
    assert found["cause"].endswith(f"3 of 5 production nodes are down; writes require 3. {labels}".strip())
    letters = {"read_only_likely": "L", "down": "X", "unknown": "?"}
    assert "".join(letters[node["works"]] for node in found["nodes"]) == f"XXX{works}"
    assert why in found["nodes"][3]["why"]
    assert ("Leave the responding nodes running" in found["next"]) is (works != "XX")
    assert "clients can still read" not in found["next"], "only a login proves that"
    assert ("label_datacenters" in found["next"]) is bool(labels)
    assert "Nothing can be written" in found["report"][0] or found["state"] == "down"


def test_a_database_that_its_label_stops_is_told_with_the_way_back() -> None:
    here, there = place("FFF.D"), place("---.-", nodes=kubernetes(), ring=ring("m1", "dc1"))
    there["cluster_seen"]["nodes"][3]["name"] = "madrid-1"
    found = decide(SITES, HOSTVARS, {"here": here, "p1": there})
    assert "The database on m1 cannot start, because its data centre label was changed." in found["cause"]
    relabel = found["next"].index("kubectl label node madrid-1 datacenter=dc1 --overwrite")
    assert relabel < found["next"].index("start m1")
    # This node is down, but its label matches its database.
    there = place("---.-", nodes=kubernetes(), ring=ring("m1"))
    assert "label" not in decide(SITES, HOSTVARS, {"here": here, "p1": there})["next"]


def test_a_database_without_quorum_on_nodes_that_all_respond_is_no_outage_of_nodes() -> None:
    assert decide(SITES, HOSTVARS, {"here": place("EEEEE")})["cause"].startswith("5 of 5 nodes are responding, but")
    assert "down" not in decide(SITES, HOSTVARS, {"here": place("?????")})["cause"]


def test_a_node_that_others_respond_for_has_its_own_next_step() -> None:
    known = [{**one, "backend": one["name"] != "p2"} for one in kubernetes()]
    found = decide(SITES, HOSTVARS, {"here": place("FFFFF"), "p1": place("-----", nodes=known)})
    assert found["cause"].startswith("p2 is up, but") and found["next"].startswith("On p2, find out why the DSM pod")
    assert "start " not in found["next"]
    found = decide(SITES, HOSTVARS, {"here": place("FFFF."), "p1": place("----.", nodes=known)})
    assert "On p2, find out" in found["next"] and "start m2 " in found["next"]
    # All nodes respond although no back end seems ready: the pods have other labels than expected.
    unknown = [{**one, "backend": False} for one in kubernetes()]
    assert decide(SITES, HOSTVARS, {"here": place("FFFFF"), "p1": place("-----", nodes=unknown)})["state"] == "full"


def test_who_is_asked_next() -> None:
    assert decide(SITES, HOSTVARS, {"here": place("FFFFF")})["ask_from"] == ["p1"]
    found = decide(SITES, HOSTVARS, {"here": place("..FF.")})
    assert (found["ask_again"], found["ask_from"]) == (["p1", "p2", "m2"], ["p3", "m1"])
    assert decide(SITES, HOSTVARS, {"here": place(".....")})["ask_from"] == ["p1", "m1"]


def test_the_report_names_the_cause_and_the_next_step() -> None:
    lost = decide(SITES, HOSTVARS, {"localhost": place("mm.RR"), "store": place("...--")})["report"]
    assert lost == [
        "Only reads work, in madrid. Nothing can be written.",
        "",
        "DATA CENTRE  WORKS       NODES",
        "madrid       reads only  m1, m2: no global quorum; a login works",
        "Down: p1, p2 (paris): connected, but no response to the controller and store.",
        "Down: p3 (paris): no response to the controller and store.",
        "",
        "Cause: 3 of 5 production nodes are down; writes require 3.",
        (
            "Next: If possible, start p1, p2, p3 or repair the network connection. Then wait for the nodes to rejoin: "
            "ansible-playbook -i inventory kmsops.fortanix_dsm.recover_nodes. "
            "If p1, p2, p3 will not return in time, call Fortanix support or preview a failover: "
            "ansible-playbook -i inventory kmsops.fortanix_dsm.fail_over -e dsm_confirm=HOST --check. "
            "Do not remove any nodes. Leave the read-only data centre running, so that clients can still read."
        ),
    ]


def test_a_node_that_the_inventory_does_not_have_is_told() -> None:
    here = {name: HOSTVARS[name] for name in list(SITES)[:4]}
    found = decide(here, here, {"here": place("FFFF-"), "p1": place("-----", nodes=kubernetes())})
    assert found["state"] == "degraded"
    assert found["nodes"][-1] == {
        "name": "m2", "datacenter": "madrid", "works": "unknown", "why": "not in the inventory, so it was not checked",
        "responds": False,
    }  # fmt: skip


def test_the_manual_page_shows_what_is_printed() -> None:
    sites = {"fra-dsm1": "frankfurt", "ams-dsm1": "amsterdam", "par-dsm1": "paris"}
    names = list(sites)
    hostvars = {name: {"ansible_host": name, "dsm_datacenter": site} for name, site in sites.items()}
    seen = {"localhost": place("R..--"), "oor-store": place("-..--")}
    for result in seen.values():
        for one in result["endpoints"]:
            one["name"] = names[list(SITES).index(one["name"])]
    manual = (Path(__file__).resolve().parents[3] / "docs/options/quorum.md").read_text(encoding="utf-8")
    headline, _, header, row, _down, _, cause, _next = decide(names, hostvars, seen)["report"]
    assert f"READ-ONLY. {headline}\n" in manual
    assert f"{cause.removeprefix('Cause: ')}\n" in manual
    assert f"{header}\n{row}\n" in manual


def test_why_a_node_is_missing() -> None:
    pods = [{"app": app, "ready": True} for app in ("cassandra", "sdkms")]
    member = {"in_kubernetes": True, "ready": True, "ring": "UN", "pods": pods}
    seen = {
        "p1": None,
        "p2": {"in_kubernetes": False},
        "p3": {**member, "ready": None, "ring": "DN", "pods": pods[:1]},
        "m1": {**member, "ring": None},
    }
    waits = {name: {"details": {"last_state": {"node": node}}} for name, node in seen.items()}
    found = list_nodes_not_rejoined(decide(SITES, HOSTVARS, {"here": place("FFFFX")})["nodes"], waits)
    assert {one["name"]: one["why"] for one in found} == {
        "p1": "not in Kubernetes",
        "p2": "not in Kubernetes",
        "p3": "not ready in Kubernetes; DN in the database ring; no sdkms pod is ready",
        "m1": "missing in the database ring",
        "m2": "the service answers 503",
    }


def test_an_address_that_leads_to_other_nodes_proves_nothing_about_one() -> None:
    for changes in ({"ansible_host": ADDRESSES["p2"]}, {"dsm_service_address": ADDRESSES["p1"]}, {"ansible_host": ""}):
        hostvars = {**HOSTVARS, "p1": {**HOSTVARS["p1"], **changes}}
        found = decide(SITES, hostvars, {"here": place("FFFFF")})
        assert found["state"] == "degraded" and found["nodes"][0]["works"] == "unknown"


def test_nodes_that_only_read_are_back_and_wait_for_the_others() -> None:
    def missing(status):
        return list_nodes_not_rejoined(status["nodes"], {})

    places = {"here": place("...RR"), "store": place("...--")}
    assert [one["name"] for one in missing(decide(SITES, HOSTVARS, places))] == ["p1", "p2", "p3"]
    assert [one["name"] for one in missing(decide(SITES, HOSTVARS, {"here": place("RRRRR")}))] == list(SITES)


SILENT = {"skipped": True, "no_response": "host"}
CHECK_CONNECTION = "Check this controller's network connection, including any VPN."
REPAIRS = ("start ", "fail_over", "replace_node")


def told(places: dict[str, Any], hosts: str = "p1 p2 p3 m1 m2", urgent: str = "") -> tuple[str, str, str]:
    """Headline, cause and next step for an inventory with these hosts."""
    found = decide(hosts.split(), HOSTVARS, places, urgent)
    return found["report"][0], found["cause"], found["next"]


def with_databases(*down: str) -> list[dict[str, Any]]:
    return [
        {**node, "database": {"namespace": "dsm", "name": f"cassandra-{number}", "ready": node["name"] not in down}}
        for number, node in enumerate(kubernetes())
    ]


def test_what_the_store_reaches_is_not_down() -> None:
    assert told({"localhost": place("....."), "p1": SILENT, "store": place("FFFFF")}) == (
        "Production works: all 5 nodes respond to store. Only this controller cannot reach them.",
        "This controller has no connection to the nodes.",
        CHECK_CONNECTION,
    )


@pytest.mark.parametrize(
    ("said", "also"), [(".DDDD", "1 of 5 production nodes is down"), ("TTTTT", "not trusted"), ("RRRRR", "quorum")]
)
def test_the_own_connection_comes_first_whatever_else_the_store_finds(said: str, also: str) -> None:
    _headline, cause, following = told({"localhost": place("....."), "store": place(said)}, urgent="Do this.")
    assert following.startswith(f"{CHECK_CONNECTION} Do this.")
    assert also in cause and "are down" not in cause and "fail_over" not in following


def test_a_host_that_sends_the_requests_for_the_controller_is_named_if_it_is_cut_off() -> None:
    headline, _cause, following = told({"jump": place("....."), "store": place("FFFFF")})
    assert headline.endswith("Only jump cannot reach them.") and following == "Check jump's network."


def test_the_controller_is_not_blamed_alone_if_the_store_reaches_no_node_either() -> None:
    headline, cause, _following = told({"localhost": place("....."), "store": place("....."), "p1": place("FFFFF")})
    assert "Only" not in headline and cause == "Some nodes are unreachable from store and the controller."


def test_if_nothing_responds_the_own_connection_comes_first() -> None:
    offline = {"localhost": place("....."), "p1": SILENT, "store": SILENT}
    headline, _cause, following = told(offline, urgent="Do this.")
    assert "No hosts are responding" in headline and following.startswith(CHECK_CONNECTION)
    assert told({"jump": SILENT, "store": SILENT})[2].startswith(CHECK_CONNECTION)
    for sign_of_life in ({"dr1": {"endpoints": []}}, {"store": place(".....")}, {"localhost": place("m....")}):
        assert told({**offline, **sign_of_life})[2].startswith("If possible, start m1, m2, p1")


@pytest.mark.parametrize("said", ["TTTTT", "TTT..", "TFFFF", "T...."])
def test_a_node_that_is_not_trusted_is_not_down(said: str) -> None:
    _headline, cause, following = told({"localhost": place(said), "store": place(said.replace("F", "-"))})
    assert "not trusted: the certificate has expired" in cause and "Renew it." in following
    assert ("start " in following) is ("." in said) and "start p1" not in following
    assert ("fail_over" in following) is (said == "T....") and "5 of 5" not in cause


def test_distrust_of_the_controller_is_told_although_the_nodes_trust_each_other() -> None:
    headline, cause, following = told({"localhost": place("TTTTT"), "p1": place("FFFFF")})
    assert headline.startswith("Reads and writes work") and "has expired" in cause and following == "Renew it."


@pytest.mark.parametrize(
    ("said", "asked", "seen"),
    [
        ("DXDDD", "p1", {"nodes": with_databases("p2"), "ring": ring("p2")}),
        # Its own database cannot show the ring.
        ("DXDDD", "p2", {"nodes": with_databases("p2")}),
        # Other nodes respond in its place.
        ("DDDDD", "p1", {"nodes": with_databases("p2"), "ring": ring("p2")}),
        # Only SSH shows that the host is up.
        ("D.DDD", "p2", {"nodes": with_databases("p2")}),
    ],
)
def test_a_crashed_database_is_named_with_its_log(said: str, asked: str, seen: dict[str, Any]) -> None:
    _headline, cause, following = told({"localhost": place(said), asked: place("-----", **seen)})
    assert cause == "p2 is up, but its database is down. One more node can fail before writes stop."
    assert "kubectl logs --namespace dsm cassandra-1 --tail=50" in following
    assert not any(repair in following for repair in REPAIRS)


def test_hosts_that_are_up_are_not_to_be_started() -> None:
    for places in (
        {"localhost": place("XXXXX")},
        {"localhost": place("XXXXX"), "p1": place("-----", nodes=with_databases(*SITES))},
        {"localhost": place("F.FFF"), "p1": place("-.---", ring=ring(""))},
    ):
        _headline, cause, following = told(places)
        assert " up" in cause and "nodes are down" not in cause
        assert "start " not in following
        assert ("kubectl" in following) is ("nodes" in (places.get("p1", {}).get("cluster_seen") or ()))


@pytest.mark.parametrize("seen", [{}, {"ring": ring("p1 p2 p3 m1")}], ids=["no ring", "own nodetool"])
def test_without_kubectl_the_lost_nodes_are_started_first(seen: dict[str, Any]) -> None:
    _headline, cause, following = told({"localhost": place("...XE"), "m1": place("...--", **seen)})
    assert following.startswith("If possible, start p1, p2, p3 ") and "kubectl" not in following
    assert "m1 is up, but" in cause


def merge(said: str, *of_site: Problem) -> list[Problem]:
    declared = [DeclaredNode(name, address) for name, address in ADDRESSES.items()]
    return add_node_problems(of_site, derive_cluster_status(declared, {"localhost": place(said), "store": place(said)}))


def planned(code: Kind, severity: Severity, forbids_start: bool = False) -> Problem:
    return build_work(code, severity, ["m2"], "Planned.", Way("do it", build_command("planned")), (), forbids_start)


@pytest.mark.parametrize(
    ("said", "of_site", "expected"),
    [
        ("DDDD.", [], [("MEMBER_DOWN", "recover_nodes")]),
        ("DDDD.", [planned(Kind.MEMBER_DOWN, Severity.NO_MARGIN)], [("MEMBER_DOWN", "planned")]),
        ("FFFFF", [planned(Kind.MEMBER_DOWN, Severity.NO_MARGIN)], []),
        ("FFFFF", [planned(Kind.OUTAGE, Severity.NO_SERVICE)], [("UNDETERMINED", "cluster_status")]),
        (".....", [planned(Kind.OUTAGE, Severity.NO_SERVICE)], [("OUTAGE", "planned")]),
        (
            ".....",
            [planned(Kind.OPEN_RECOVERY, Severity.NO_SERVICE, True)],
            [("OPEN_RECOVERY", "planned"), ("OUTAGE", "")],
        ),
        (
            "DDDD.",
            [planned(Kind.EMPTIED_MEMBER, Severity.NO_MARGIN)],
            [("EMPTIED_MEMBER", "planned"), ("MEMBER_DOWN", "")],
        ),
    ],
)
def test_the_checks_decide_whether_nodes_are_down_and_the_site_decides_what_to_do(
    said: str, of_site: list[Problem], expected: list[tuple[str, str]]
) -> None:
    found = merge(said, *of_site)
    assert [(one.code, one.ways[0].command.playbook if one.ways else "") for one in found] == expected
    assert not any("m2" in one.message for one in found), "the summary lists unreachable hosts"


def test_a_database_across_a_broken_network_has_not_crashed() -> None:
    seen = place("-----", nodes=with_databases(), ring=ring("p1 p2 p3"))
    assert told({"localhost": place("DDDRR"), "m1": seen})[1].endswith("the network between them is down.")


def test_a_member_that_the_inventory_lacks_is_neither_down_nor_to_be_started() -> None:
    seen = place("-----", nodes=kubernetes(), ring=ring(""))
    assert told({"localhost": place("FFFF-"), "p1": seen}, "p1 p2 p3 m1") == (
        "Reads and writes work, on at least 4 of 5 nodes.",
        "m2 is in the cluster, but not in the inventory.",
        "Add m2 to dsm_nodes in the inventory, then rerun cluster_status.",
    )
    seen = place("-----", nodes=kubernetes(), ring=ring("m2"))
    assert told({"localhost": place("DDDD-"), "p1": seen}, "p1 p2 p3 m1")[1].endswith("The database is down on m2.")
    seen = place("..---", nodes=kubernetes(), ring=ring("p1 p2 p3"))
    _headline, cause, following = told({"localhost": place("..-RR"), "m1": seen}, "p1 p2 m1 m2")
    assert "2 of 5 production nodes are down;" in cause and "p3 is in the cluster" in cause
    assert "start p1, p2 or " in following


def test_one_node_is_not_counted() -> None:
    found = decide(["p1"], HOSTVARS, {"here": place("F----")})
    assert found["report"][0] == "Reads and writes work. The only node is healthy."
