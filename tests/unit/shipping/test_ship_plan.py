# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the decisions of a run that ships backups."""

from __future__ import annotations

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._shipping import ship_plan

ONE = {"path": "backup_7.tar.gz", "size": 7, "mtime": 1700000000}
TREE = [{"path": "n1/Data.db", "size": 8, "mtime": 1700000001}, {"path": "n2/Data.db", "size": 9, "mtime": 1700000002}]
SUM = {"path": "x.sha256", "size": 64, "mtime": 1700000003}
LANDING = {"name": "landing", "address": "192.0.2.50", "user": "dsmbackup", "path": "/b/*"}
LOCAL = {"path": "/local/*"}
LOGIN = {"key_file": "/key", "known_hosts": "/known"}


def expected(place, files, host="192.0.2.50", already=False):
    """A backup as ``backup_ship`` returns it."""
    there = [{**file, "source_path": f"{place}/{file['path']}" if len(files) > 1 else place} for file in files]
    return {"already": already, "source": {"host": host, "path": place, "key": place}, "files": there}


def keyed(host, port, place, files):
    return {**expected(place, files, host), "place": host if port == 22 else f"[{host}]:{port}"}


def sources(*given, hosts=("landing",), hashes=None, skews=None):
    found = ship_plan.select_cluster_sources(given, hosts, LOGIN)
    return {**found, "options": ship_plan.add_measurements(found["options"], hashes or {}, skews or {})}


def hashes(look, *given, answers=()):
    return ship_plan.plan_source_hashes(look, given, sources(*given)["managed"], answers)


def test_what_is_sealed_for_whom_comes_from_the_ledger():
    joined = {"joined_at": "2026-01-01T00:00:00Z"}
    joins = {
        "dr1": {**joined, "version": None, "platform_id": "S1"},
        "dr2": {**joined, "version": "5.4", "platform_id": "S2"},
    }
    assert ship_plan.build_cluster_options({"joins": joins}, {"nodes": [{"name": "dr1"}]})["sealed_for"] == [
        {"node": "dr1", "platform_id": "S1", "version": "", **joined, "member": True},
        {"node": "dr2", "platform_id": "S2", "version": "5.4", **joined, "member": False},
    ]


FOLDED = {"production_fingerprint": "old", "version": "5.3", "members": [{"name": "a"}]}
LOST = {"members": [{"name": "fra-dsm1", "addresses": ["192.0.2.11"]}]}


@pytest.mark.parametrize(
    ("endpoint", "same"),
    [
        ({"name": "FRA-DSM1", "address": "10.0.0.1"}, True),
        ({"name": "alias", "address": "192.0.2.11"}, True),
        ({"name": "par-dsm1", "address": "192.0.2.99"}, False),
    ],
)
def test_the_only_cluster_in_a_store_may_be_another_one(endpoint, same):
    assert ship_plan.build_cluster_options({}, {}, LOST, [endpoint])["cluster"]["members"] == (
        LOST["members"] if same else []
    )


SEEN = {"fingerprint": "new", "version": "5.4", "uid": None, "nodes": [{"name": "b"}]}
CLUSTERS = {
    "a member responds": (
        FOLDED,
        SEEN,
        {"fingerprint": "new", "version": "5.4", "uid": "", "generation": 1, "members": SEEN["nodes"]},
    ),
    "no member responds": (
        FOLDED,
        {},
        {"fingerprint": "old", "version": "", "uid": "", "generation": 1, "members": FOLDED["members"]},
    ),
    "no member responds, and a recovery is not accepted yet": (
        {**FOLDED, "production_fingerprint": "new", "accepted_fingerprint": "old", "accepted_members": [{"name": "c"}]},
        {},
        {"fingerprint": "old", "version": "", "uid": "", "generation": 1, "members": [{"name": "c"}]},
    ),
    "neither knows": (
        {"production_fingerprint": None},
        {},
        {"fingerprint": "", "version": "", "uid": "", "generation": 1, "members": []},
    ),
}


@pytest.mark.parametrize(("folded", "seen", "wanted"), CLUSTERS.values(), ids=CLUSTERS)
def test_backups_belong_to_the_cluster_that_responds_else_to_the_one_in_the_ledger(folded, seen, wanted):
    assert ship_plan.build_cluster_options(folded, seen)["cluster"] == {**wanted, "machines": {}}


@pytest.mark.parametrize(("seen", "wanted"), [(SEEN, {"b": "SN-b"}), ({}, {})])
def test_serial_numbers_are_recorded_only_for_the_cluster_that_responds(seen, wanted):
    machines = {"new": {"b": "SN-b"}, "old": {"a": "SN-a"}}
    assert ship_plan.build_cluster_options(FOLDED, seen, _machines=machines)["cluster"]["machines"] == wanted


ALONE = {
    "whose it is was told before": ({"production_fingerprint": "f", "joins": {"dr1": {}}, "removed": {"dr1": {}}}, []),
    "it was never told": ({"production_fingerprint": None, "joins": {}, "removed": {}}, ["CLUSTER_UNKNOWN"]),
    "a node is being prepared": (
        {"production_fingerprint": "f", "joins": {"dr1": {}, "dr2": {}}, "removed": {"dr1": {}}},
        ["MEMBERSHIP_CHANGING"],
    ),
    "there is no event log": ({}, ["CLUSTER_UNKNOWN"]),
}


@pytest.mark.parametrize(("folded", "codes"), ALONE.values(), ids=ALONE)
def test_a_store_by_itself_ships_only_what_no_member_has_to_be_asked_about(folded, codes):
    reasons = ship_plan.build_cluster_options(folded, {})["reasons"]
    assert [reason["code"] for reason in reasons] == codes
    assert all(reason["remedy"] for reason in reasons)
    assert all(reason["message"].startswith("dr2 joined") for reason in reasons if reason["code"] != "CLUSTER_UNKNOWN")


def test_hashes_and_clocks_reach_the_source_that_they_are_of_and_no_other():
    second = dict(LANDING, address="192.0.2.51", port="x")
    found = sources(LANDING, second, LOCAL, hashes={"192.0.2.50": {"/b/x": "0" * 64}}, skews={"[192.0.2.51]:0": 0})[
        "options"
    ]
    login = {"user": "dsmbackup", **LOGIN, "path": "/b/*", "layout": "single"}
    assert found == [
        {"host": "192.0.2.50", "port": 22, **login, "hashes": {"/b/x": "0" * 64}},
        # Port 0 stands for a port that is not a number. The module refuses it.
        {"host": "192.0.2.51", "port": 0, **login, "clock_skew": 0},
        {"path": "/local/*", "layout": "single"},
    ]


def test_two_hosts_behind_one_address_have_clocks_hashes_and_deliveries_of_their_own():
    """Both hosts deliver to the same path. Of the three sources without a name, one is on a managed host."""
    first, second = dict(LANDING, port=2201), dict(LANDING, port="2202")
    unnamed = {name: value for name, value in second.items() if name != "name"}
    given = [first, second, unnamed, dict(unnamed, port=2203), dict(unnamed, port=22)]
    x, summed = dict(ONE, path="x"), [dict(ONE, path="x"), SUM]
    backups = [
        keyed("192.0.2.50", 2201, "/b/x", [x]),
        keyed("192.0.2.50", 2202, "/b/x", [dict(x, size=8)]),
        keyed("192.0.2.50", 2202, "/b/t\u00e4g", TREE),
        keyed("192.0.2.50", 22, "/b/y", [dict(ONE, path="y")]),
        keyed("192.0.2.50", 2201, "/b/1", summed),
        keyed("192.0.2.50", 2202, "/b/2", summed),
    ]
    at = ["[192.0.2.50]:2201", "[192.0.2.50]:2202"]
    answers = [{"source": {"address": one, "name": "landing"}, "hashes": {"/b/x": one}} for one in at]
    found = sources(*given, skews={at[0]: -30, at[1]: 5}, hashes={at[0]: {"/b/x": "0" * 64}})
    assert [one.get("clock_skew") for one in found["options"]] == [-30, 5, None, None]
    assert [one["host"] for one in found["options"]] == ["192.0.2.50"] * 4
    assert ["hashes" in one for one in found["options"]] == [True, False, False, False]
    hashed = hashes({"backups": backups}, *given, answers=answers)
    for managed in (found["managed"], hashed["hosts"]):
        assert [one["address"] for one in managed] == at
    assert {end: [(one["path"], one["size"]) for one in there] for end, there in hashed["files"].items()} == {
        at[0]: [("/b/x", 7), ("/b/1/x", 7), ("/b/1/x.sha256", 64)],
        at[1]: [
            ("/b/x", 8),
            ("/b/t\u00e4g/n1/Data.db", 8),
            ("/b/t\u00e4g/n2/Data.db", 9),
            ("/b/2/x", 7),
            ("/b/2/x.sha256", 64),
        ],
        "192.0.2.50": [("/b/y", 7)],
    }
    assert hashed["found"] == {one: {"/b/x": one} for one in at}


def test_a_directory_of_the_store_is_no_managed_host_even_with_its_name():
    found = sources({"name": "landing", "path": "/drop/*"}, dict(LANDING, name="elsewhere"))
    assert found["managed"] == []
    assert found["places"] == ["/drop/*", "192.0.2.50:/b/*"]


def test_what_is_new_is_hashed_at_the_path_that_it_has_there():
    new = [
        expected("/b/backup_7.tar.gz", [ONE]),
        expected("/b/old", [ONE], already=True),
        expected("/b/20260101", TREE),
        {**expected("/d", TREE), "source": {"host": "192.0.2.50", "path": "/d/n*", "key": "d"}},
        expected("/c/x", [dict(ONE, path="x")], host="192.0.2.51"),
    ]
    wanted = {
        "192.0.2.50": [
            {"path": "/b/backup_7.tar.gz", "size": 7, "mtime": 1700000000},
            {"path": "/b/20260101/n1/Data.db", "size": 8, "mtime": 1700000001},
            {"path": "/b/20260101/n2/Data.db", "size": 9, "mtime": 1700000002},
            {"path": "/d/n1/Data.db", "size": 8, "mtime": 1700000001},
            {"path": "/d/n2/Data.db", "size": 9, "mtime": 1700000002},
        ],
        "192.0.2.51": [{"path": "/c/x", "size": 7, "mtime": 1700000000}],
    }
    looks = [{"backups": new}, {"msg": "one is growing", "details": {"backups": new}}, {"msg": "broken"}]
    given = [LANDING, dict(LANDING, path="/d/*"), dict(LANDING, address="192.0.2.51"), LOCAL]
    assert [hashes(look, *given)["files"] for look in looks] == [wanted, wanted, {}]
    keys = ["/b/backup_7.tar.gz", "/b/old", "/b/20260101", "d", "/c/x"]
    assert [hashes(look, *given)["complete"] for look in looks] == [keys, keys, []]


HASHED = {"source": LANDING, "hashes": {"/b/x": "0" * 64}}
GONE = {"path": "/b/y", "code": "GONE", "message": "/b/y no longer exists"}
LOOK = {"backups": [expected("/b/backup_7.tar.gz", [ONE])]}
#: list of backups at the sources, response of a managed source, expected message
UNHASHED = {
    "every file was hashed": (LOOK, {**HASHED, "unhashed": []}, ""),
    "one file was not": (LOOK, {**HASHED, "unhashed": [GONE]}, "skipped 1 of 2 files (the first is GONE, /b/y no"),
    "it does not respond": (
        LOOK,
        {"source": LANDING, "unreachable": True, "msg": "No route to host.\nmore"},
        "is unreachable (No route to host.).",
    ),
    "the module failed": (LOOK, {"source": LANDING, "msg": "no Python"}, "any files (no Python)"),
    "it failed without a word": (LOOK, {"source": LANDING}, "any files (no reason was given)"),
    "there was nothing to hash": ({"backups": []}, None, ""),
    "the look was refused": ({"msg": "GROWING"}, None, "was not queried, because the sources could not be listed"),
    "it was refused for another": ({"msg": "EMPTY", "details": LOOK}, {**HASHED, "unhashed": []}, ""),
}


@pytest.mark.parametrize(("look", "answer", "wanted"), UNHASHED.values(), ids=UNHASHED)
def test_a_source_that_gave_no_hash_is_told_with_the_reason(look, answer, wanted):
    found = hashes(look, LANDING, LOCAL, answers=[answer] if answer else [])
    assert len(found["reasons"]) == bool(wanted) and bool(found["found"]) == ("hashes" in (answer or {}))
    for reason in found["reasons"]:
        assert (reason["code"], reason["subject"]) == ("NO_SOURCE_HASH", "192.0.2.50")
        assert wanted in reason["message"] and reason["remedy"]


def shipped(name, already=False, published=True, kind="golden"):
    return {
        "id": name, "already": already, "published": published, "bytes": 7, "pairs": [{"node": "dr1", "kind": kind}],
    }  # fmt: skip


BACKUPS = [shipped("1", already=True), shipped("2", kind="proved"), shipped("3", published=False, kind="impossible")]


def test_what_is_new_is_verified_also_where_the_module_refused_something():
    good = {"backups": BACKUPS, "cluster_id": "c"}
    results = (good, {"msg": "two had no room", "details": good}, {"msg": "broken"}, {"skipped": True})
    found = [ship_plan.build_shipment_report(result, "dr1") for result in results]
    assert [one["published"] for one in found] == [["2"], ["2"], [], []]
    assert [one["cluster_id"] for one in found] == ["c", "c", "", ""]


def test_a_report_has_a_line_for_each_new_backup_and_names_the_golden_ones():
    found = ship_plan.build_shipment_report({"backups": BACKUPS, "bytes": 14, "seconds": 1.26}, "dr1")
    assert found["_summary"]["result"] == [
        "Found 2 new backups and 1 previously shipped backup. Transferred 14 bytes in 1.3 s."
    ]
    assert found["_summary"]["backups"] == [
        "2 (7 bytes) is stored. dr1 has decrypted it.",
        "3 (7 bytes) is to be stored. dr1 cannot decrypt it.",
    ]
    assert (
        found["golden"] == ["1", "2"] and ship_plan.build_shipment_report({"backups": BACKUPS}, "dr2")["golden"] == []
    )
    assert ship_plan.build_shipment_report({"backups": [], "bytes": 0}, "")["_summary"] == {
        "result": ["Found 0 new backups."]
    }


@pytest.mark.parametrize(
    ("backup", "place", "is_reported"),
    [
        (BACKUPS[0], "192.0.2.50", False),
        (BACKUPS[1], "192.0.2.50", True),
        (BACKUPS[1], "other", False),
        (BACKUPS[2], "192.0.2.50", False),
    ],
)
def test_missing_checksums_are_reported_only_for_a_host_whose_backup_was_stored(backup, place, is_reported):
    reasons = hashes({"msg": "GROWING"}, LANDING)["reasons"]
    report = ship_plan.build_shipment_report({"details": {"backups": [{**backup, "place": place}]}}, _unhashed=reasons)
    assert reasons and report["_unhashed"] == (reasons if is_reported else [])


def test_notices_are_selected_by_their_code():
    notices = [{"code": code, "message": "SUSPECT: a file name"} for code in ("CLOCK_SKEW", "SOURCE_EMPTY", "ARCHIVED")]
    fields = ship_plan.build_shipment_report({"notices": notices})["_summary"]
    assert [one["code"] for one in fields["warning"]] == ["CLOCK_SKEW"]
    assert [one["code"] for one in fields["note"]] == ["SOURCE_EMPTY"]


def test_what_a_former_production_delivers_is_left_where_it_is():
    def backup(sequence, fingerprint, path, host="192.0.2.50"):
        return {"sequence": sequence, "fingerprint": fingerprint, "source": {"host": host, "path": path}}

    generations = [{"fingerprint": one, "accepted": True, "sequence": 1} for one in ("old", "new")]
    folded = {"accepted_fingerprint": "new", "generations": generations, "backups": {"1": backup(1, "old", "/drop/1")}}
    old, new = {"address": "192.0.2.50", "path": "/drop/*"}, {"path": "/srv/drop/*"}

    def found(*given):
        told = ship_plan.select_cluster_sources(given, (), {}, folded)
        return [one["path"] for one in told["options"]], [one["code"] for one in told["reasons"]]

    # The new production may deliver its first backup to the same place.
    assert found(old) == (["/drop/*"], [])
    folded["backups"]["2"] = backup(2, "new", "/srv/drop/2", host="")
    assert found(old, new) == (["/srv/drop/*"], [])
    assert found(old) == ([], ["FORMER_PRODUCTION_DELIVERS"])
    folded["backups"]["3"] = backup(3, "new", "/drop/3")
    assert found(old) == (["/drop/*"], [])


@pytest.mark.parametrize(
    ("made_by", "running", "words"),
    [
        ("5.4.1", "5.4.1", "should decrypt it (not tested yet)"),
        ("", "5.6.1", "cannot decrypt it unless it was taken before the change from DSM 5.4.1 to 5.6.1"),
        ("", "5.4.1", "should decrypt it if it was made by DSM 5.4.1 (not tested yet)"),
        ("", "", "should decrypt it if it was made by DSM 5.4.1 (not tested yet)"),
    ],
)
def test_a_backup_of_an_unknown_release_is_not_promised(made_by, running, words):
    sealing = {"sealed_for": [{"node": "dr1", "version": "5.4.1"}], "pairs": [{"node": "dr1", "kind": "presumed"}]}
    result = {"backups": [{**BACKUPS[1], **sealing, "version": made_by}]}
    assert ship_plan.build_shipment_report(result, release=running)["_summary"]["backups"][0].endswith(f"dr1 {words}.")


@pytest.mark.parametrize(
    ("kind", "serial", "release", "words"),
    [
        ("presumed", "SN-1", "5.4.1", "should decrypt it (not tested yet)"),
        ("presumed", "", "", "should decrypt it (not tested yet)"),
        ("presumed", "SN-2", "5.4.1", "cannot decrypt it: its hardware has changed since it was prepared"),
        ("golden", "SN-2", "", "cannot decrypt it: its hardware has changed since it was prepared"),
        ("presumed", "SN-1", "5.6.1", "cannot decrypt it: it was prepared with DSM 5.4.1, but now runs 5.6.1"),
    ],
)
def test_what_a_node_reports_counts_before_the_records(kind, serial, release, words):
    sealed = {"node": "dr1", "platform_id": "SN-1", "version": "5.4.1"}
    backup = {**BACKUPS[1], "version": "5.4.1", "sealed_for": [sealed], "pairs": [{"node": "dr1", "kind": kind}]}
    nodes = {"dr1": {"platform_id": serial, "version": release}}
    assert ship_plan.build_shipment_report({"backups": [backup]}, _nodes=nodes)["_summary"]["backups"][0].endswith(
        f"dr1 {words}."
    )


def test_many_backups_share_their_lines_and_one_that_differs_stands_out():
    backups = [shipped(str(number), kind="impossible" if number == 24 else "proved") for number in range(1, 26)]
    assert ship_plan.build_shipment_report({"backups": backups})["_summary"]["backups"] == [
        "23 (7 bytes) is stored. dr1 has decrypted it.",
        "The same applies to the previous 22 backups, starting with 1.",
        "24 (7 bytes) is stored. dr1 cannot decrypt it.",
        "25 (7 bytes) is stored. dr1 has decrypted it.",
    ]


def test_a_shipment_without_new_backups_names_the_last_delivery():
    ids = ["00000001-20270102T100000Z", "00000002-20270101T100000Z"]
    backups = [{**BACKUPS[0], "id": one, "already": True} for one in ids]
    (result,) = ship_plan.build_shipment_report({"backups": backups}, "")["_summary"]["result"]
    assert result.endswith(f"The latest delivery is backup {ids[0]}.")
