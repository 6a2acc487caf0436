# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``cluster_reset`` keeps the database that it wipes."""

from __future__ import annotations

import json
import os
import re
import shutil
import time
from dataclasses import replace
from pathlib import Path

import pytest
from ansible.module_utils import basic
from fake_node import peer, pods_json
from module_run import FakeRunner
from worlds import MEMBERS, ClusterReset

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import TimedOut
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import format_utc_time
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.database import kept_copies
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.copies import database_copy

DAY = 86400
NOW = 1_800_000_000
LOG = "commitlog/CommitLog-7-1.log"
FLUSH = ("kubectl", "exec", "-n", "default", "cassandra-0", "--", "nodetool", "flush")


class Node(ClusterReset):
    """A node with a cluster of an earlier run. Its clock stands still."""

    def make(self):
        super().make()
        self.now = NOW
        self.answers[FLUSH] = self._flush

    def _flush(self, _argv):
        for name in ("nb-1-big-Data.db", "nb-1-big-TOC.txt"):
            if self.database.exists():
                (self.database / name).write_text("flushed")
        return ""

    def copies(self):
        return kept_copies.list_kept_copies(str(self.place))

    def make_own(self):
        """Let this run have created the cluster."""
        marker = self.state / "trial.json"
        marker.write_text(json.dumps({**json.loads(marker.read_text()), "process": "this"}))
        (self.state / "isolated").touch()
        self.params["observations"]["process"] = "this"

    def fail_to_reset(self, **options):
        self.operations.effect = None
        result = self.call(**options).result
        assert result["error_code"] == "RESET_INCOMPLETE"
        self.operations.effect = self.effect
        return result

    def lose_fingerprint(self):
        Path(self.params["kubeconfig"]).write_text("apiVersion: v1\nclusters:\n- cluster:\n    server: x\n")

    def stop(self):
        self.answers["kubectl", "get", "nodes"] = (1, "", "The connection to the server was refused")

    def also_on_reset(self, harm):
        self.operations.effect = lambda name, argv: (harm(), self.effect(name, argv))

    def shred(self):
        (self.database / "nb-1-big-Data.db").write_text("")


@pytest.fixture
def node(tmp_path, monkeypatch):
    made = Node(tmp_path, monkeypatch)
    made.warned = []
    monkeypatch.setattr(basic.AnsibleModule, "warn", lambda _self, text: made.warned.append(text))
    monkeypatch.setattr(time, "time", lambda: made.now)
    return made


@pytest.fixture
def full(monkeypatch):
    monkeypatch.setattr(database_copy, "read_free_space", lambda _path: 0)


def read_only(*_given):
    raise OSError(30, "Read-only file system")


def token_of(result):
    return re.search(r"-e dsm_accept=(\S+)", result["msg"])[1]


def test_the_copy_is_complete_before_the_reset_begins(node):
    seen = []
    node.also_on_reset(lambda: seen.extend(map(database_copy.is_intact, node.copies())))
    result = node.call().result
    kept = result["kept"]
    assert seen == [True]
    assert (kept["fingerprint"], kept["notes"], kept["linked"]) == (node.fingerprint, [], 1)
    assert (kept["made_at"], kept["until"]) == (format_utc_time(NOW), format_utc_time(NOW + 30 * DAY))
    assert Path(kept["path"], "database", LOG).read_text() == "a key"
    assert node.place.stat().st_mode & 0o777 == 0o700
    assert (result["tried"], result["expired"], result["accepted"]) == (None, [], [])


def hangs(_argv):
    raise TimedOut("no end")


@pytest.mark.parametrize("answer", [(1, "", "refused"), hangs, None])
def test_a_flush_that_fails_stops_nothing(node, answer):
    node.answers[FLUSH] = answer
    if answer is None:
        del node.answers[FLUSH]
    kept = node.call().result["kept"]
    assert "not flushed" in kept["notes"][0]
    assert Path(kept["path"], "database", LOG).read_text() == "a key"


def test_the_database_of_another_node_is_not_flushed(node):
    node.nodes = {"dr2": "203.0.113.12", **node.nodes}
    assert "not flushed" in node.call(trial_hosts=["dr2"]).result["kept"]["notes"][0]


def test_check_mode_predicts_the_copy_and_touches_nothing(node):
    before = node.observe()
    assert node.call(check=True).result["kept"]["until"] == format_utc_time(NOW + 30 * DAY)
    assert node.observe() == before


def test_a_reset_that_is_refused_copies_nothing(node):
    result = node.call(confirm="dr2").result
    assert (result["failed"], result["changed"], node.place.exists()) == (True, False, False)
    assert "kept" not in result["details"]


def test_zero_days_leave_nothing_and_fewer_are_refused(node):
    refused = node.call(keep_days=-1).result
    assert refused["error_code"] == "BAD_ARGUMENTS"
    assert "dsm_keep_wiped_days" in refused["msg"]
    assert "0 to keep no copy" in refused["remedy"]
    assert node.call(keep_days=0).result["kept"] is None
    assert not node.place.exists()


def test_without_room_only_the_printed_token_wipes(node, full):
    refused = node.call().result
    token = token_of(refused)
    assert token == f"NO_SPACE:dr1:{node.fingerprint[:12]}:{format_utc_time(NOW)[:10]}"
    assert (refused["error_code"], refused["reasons"][0]["hard"]) == ("NO_SPACE", False)
    assert refused["msg"].startswith("dr1 was not reset")
    assert "dsm_appliance.kept_path" in refused["remedy"]
    assert node.call(check=True).result["error_code"] == "NO_SPACE"
    others = (token.replace("dr1", "dr2"), token.replace(node.fingerprint[:12], "0" * 12))
    for other in ("NO_SPACE", "NO_SPACE:dr1", token.replace("NO_SPACE", "NOT_KEPT"), *others):
        assert token_of(node.call(accept=[other]).result) == token
    node.now = NOW + 2 * DAY
    assert node.call(accept=[token]).failed
    assert node.operations.started == []

    node.now = NOW + DAY
    done = node.call(accept=[token]).result
    assert (done["state"], done["kept"], done["accepted"][0]["code"]) == ("clean", None, "NO_SPACE")


def test_an_accepted_reason_that_is_gone_spares_no_copy(node, monkeypatch):
    with monkeypatch.context() as patches:
        patches.setattr(database_copy, "read_free_space", lambda _path: 0)
        token = token_of(node.call().result)
    assert node.call(accept=[token]).result["kept"]


@pytest.mark.parametrize("wrong", ["missing", "only logs", "inside", "linked inside", "in state", "around", "a file"])
def test_other_obstacles_are_refused_and_can_be_accepted(node, wrong):
    del node.answers[FLUSH]
    places = {"inside": node.database / "kept", "in state": node.root / "etc/kept", "around": node.root}
    node.params["appliance"]["kept_path"] = str(places.get(wrong, node.place))
    if wrong == "missing":
        shutil.rmtree(node.database)
    elif wrong == "only logs":
        (node.database / LOG).rename(node.database / "system.log")
    elif wrong == "linked inside":
        node.place.symlink_to(node.database / "commitlog")
    elif wrong == "a file":
        node.place.touch()
    refused = node.call().result
    assert (refused["error_code"], node.operations.started) == ("NOT_KEPT", [])
    assert "dsm_appliance.database_path or dsm_appliance.kept_path" in refused["remedy"]
    ends = {
        "missing": "belongs to a cluster.",
        "only logs": "belongs to a cluster.",
        "a file": f"File exists ({node.place}).",
    }
    assert refused["reasons"][0]["message"].endswith(ends.get(wrong, "which the reset deletes."))
    assert refused["reasons"][0]["hard"] is False
    assert node.call(accept=["NOT_KEPT"]).failed
    assert node.call(accept=[token_of(refused)]).result["state"] == "clean"


def test_what_a_killed_run_has_left_is_redone(node):
    (node.place / ".incomplete/database").mkdir(parents=True)
    path = node.call().result["kept"]["path"]
    assert [str(one) for one in node.place.iterdir()] == [path]


@pytest.mark.parametrize("gone", ["nothing", "a file", "the database", "the fingerprint"])
def test_after_a_reset_that_failed_the_first_copy_counts(node, gone):
    failed = node.fail_to_reset()
    first = failed["details"]["kept"]
    assert failed["changed"]
    node.stop()
    if gone == "a file":
        (node.database / LOG).unlink()
    elif gone != "nothing":
        shutil.rmtree(node.database)
    if gone == "the fingerprint":
        node.lose_fingerprint()
    node.now += DAY
    assert node.call(check=True).result["kept"]["path"] == first["path"]
    assert node.copies()[0].until == first["until"]
    kept = node.call().result["kept"]
    assert kept == {**first, "until": format_utc_time(NOW + 31 * DAY)}
    assert [(copy.path, copy.until) for copy in node.copies()] == [(first["path"], kept["until"])]


def test_a_copy_that_counts_again_does_not_expire_earlier(node):
    first = node.fail_to_reset()["details"]["kept"]
    assert node.call(keep_days=1).result["kept"] == first


@pytest.mark.parametrize("why", ["written since", "damaged"])
def test_a_second_copy_is_made_beside_the_first(node, why):
    first = node.fail_to_reset()["details"]["kept"]["path"]
    (node.database / LOG if why == "written since" else Path(first, "database", LOG)).write_text("other")
    node.stop()
    kept = node.call().result["kept"]
    assert [copy.path for copy in node.copies()] == [first, kept["path"]]
    assert "not flushed" in kept["notes"][0]
    assert first in kept["notes"][1]


@pytest.mark.parametrize("other", [{"fingerprint": "another"}, {"source": "/another"}])
def test_the_copy_of_something_else_does_not_count(node, other):
    node.fail_to_reset()
    (copy,) = node.copies()
    database_copy.write_manifest(copy._replace(**other), copy.path)
    kept = node.call().result["kept"]
    assert (kept["path"], kept["notes"]) == (f"{copy.path}-2", [])


def test_a_node_without_a_database_is_wiped_if_an_earlier_reset_has_seen_where_that_is(node):
    node.fail_to_reset(keep_days=0)
    shutil.rmtree(node.database)
    assert node.call().result["error_code"] == "NOT_KEPT", "its database runs, so it is elsewhere"
    node.stop()
    moved = {**node.params["appliance"], "database_path": str(node.root / "other")}
    assert node.call(appliance=moved).result["error_code"] == "NOT_KEPT"
    node.fail_to_reset()
    assert node.call().result["kept"] is None
    assert "does not currently contain a database" in node.warned[-1]


def test_a_reset_that_has_seen_no_database_proves_nothing(node):
    shutil.rmtree(node.database)
    node.stop()
    node.fail_to_reset(keep_days=0)
    assert node.call().result["error_code"] == "NOT_KEPT"


def test_sstables_without_a_commit_log_are_a_database(node):
    (node.database / LOG).unlink()
    assert node.call().result["kept"]["linked"] == 1
    assert node.warned == []


def test_the_refusal_for_room_names_earlier_copies(node, monkeypatch):
    first = node.fail_to_reset()["details"]["kept"]["path"]
    (node.database / LOG).write_text("more")
    monkeypatch.setattr(database_copy, "read_free_space", lambda _path: 0)
    assert first in node.call().result["remedy"]


@pytest.mark.parametrize("days", [30, 0])
def test_a_run_that_attaches_makes_no_copy_and_names_the_one_before(node, days):
    first = node.fail_to_reset(keep_days=days)["details"].get("kept")
    node.operations.records["reset"] = replace(node.operations.records["reset"], running=True)
    node.effect("reset", [])
    assert node.call().result["kept"] == first
    assert len(node.copies()) == bool(days)


@pytest.mark.parametrize("key", ["kept_path", "reset_unlinks"])
def test_a_reset_that_harms_the_copy_fails_the_run_once(node, key):
    node.also_on_reset(node.shred if key == "reset_unlinks" else lambda: shutil.rmtree(node.place))
    result = node.call().result
    assert (result["error_code"], result["changed"]) == ("KEPT_COPY_LOST", True)
    assert f"dsm_appliance.{key} to {'false' if key == 'reset_unlinks' else 'a directory'}" in result["remedy"]
    assert not result["details"].get("kept")
    assert [copy.notes for copy in node.copies()] == [("the reset has damaged it",)] * (key == "reset_unlinks")
    assert not node.call().failed


def test_without_links_a_copy_survives_a_reset_that_overwrites(node):
    node.also_on_reset(node.shred)
    node.params["appliance"]["reset_unlinks"] = False
    assert node.call().result["kept"]["linked"] == 0


def test_harm_to_a_copy_without_links_is_not_blamed_on_them(node):
    node.also_on_reset(lambda: Path(node.copies()[0].path, "database", LOG).unlink())
    node.params["appliance"]["reset_unlinks"] = False
    result = node.call().result
    assert "dsm_appliance.kept_path" in result["remedy"]
    assert str(node.place) in result["msg"]


def test_a_reset_that_deletes_only_files_does_not_spare_the_place(node):
    node.also_on_reset(lambda: [path.unlink() for path in node.place.rglob("*") if path.is_file()])
    assert "dsm_appliance.kept_path" in node.call().result["remedy"]


def test_the_loss_is_told_even_if_the_manifest_cannot_say_so(node, monkeypatch):
    node.also_on_reset(lambda: (node.shred(), monkeypatch.setattr(database_copy, "write_manifest", read_only)))
    assert node.call().result["error_code"] == "KEPT_COPY_LOST"


@pytest.mark.parametrize("wrong", ["", "kept_path", "reset_unlinks"])
def test_the_own_empty_cluster_shows_what_a_reset_does_to_a_copy(node, wrong):
    node.make_own()
    harm = {"": list, "kept_path": lambda: shutil.rmtree(node.place), "reset_unlinks": node.shred}
    node.also_on_reset(harm[wrong])
    assert node.call(check=True).result["tried"] is None
    result = node.call().result
    assert (result["kept"], result["tried"]) == (None, {"problem": "", "linked": 1, "wrong": wrong})
    assert (node.copies(), node.warned) == ([], [])


def test_trying_a_copy_stops_no_wipe(node, full):
    node.make_own()
    result = node.call().result
    assert result["state"] == "clean"
    assert "only 0 bytes are free" in result["tried"].pop("problem")
    assert result["tried"] == {"linked": 0, "wrong": ""}


def test_trying_a_copy_never_deletes_a_real_one(node):
    first = node.fail_to_reset()["details"]["kept"]["path"]
    node.make_own()
    assert node.call().result["tried"]
    assert [copy.path for copy in node.copies()] == [first]


def test_the_own_rehearsal_is_not_copied_at_all(node):
    node.make_own()
    (node.state / "restore.json").write_text(json.dumps({"fingerprint": node.fingerprint, "state": "failed"}))
    result = node.call().result
    assert (result["kept"], result["tried"], node.place.exists()) == (None, None, False)


@pytest.mark.parametrize(("own", "controller", "deleted"), [(31, 31, True), (31, 29, False), (29, 31, False)])
def test_a_copy_is_deleted_once_both_clocks_say_so(node, own, controller, deleted):
    path = node.call().result["kept"]["path"]
    node.now, node.params["observations"]["time"] = NOW + own * DAY, NOW + controller * DAY
    for check in (True, False):
        assert node.call(confirm="dr2").failed is deleted
        assert os.path.exists(path)
        result = node.call(check=check).result
        assert (result["changed"], result["expired"]) == (deleted, [path] * deleted)
    assert os.listdir(node.place) == [os.path.basename(path)] * (not deleted)


@pytest.mark.parametrize(("own", "controller"), [(0, NOW), (NOW, 1)])
def test_a_clock_that_is_behind_does_not_shorten_the_days(node, own, controller):
    node.now, node.params["observations"]["time"] = own, controller
    assert node.call(keep_days=2).result["kept"]["until"] == format_utc_time(NOW + 2 * DAY)


def test_a_wipe_deletes_expired_copies_and_says_so_even_if_it_fails(node):
    first = node.fail_to_reset()["details"]["kept"]["path"]
    node.now += 31 * DAY
    result = node.fail_to_reset(keep_days=0)
    assert (result["details"]["expired"], node.copies()) == ([first], [])


def test_a_copy_that_cannot_be_deleted_is_only_a_warning(node, monkeypatch):
    path = node.call().result["kept"]["path"]
    node.now += 31 * DAY
    monkeypatch.setattr(database_copy, "delete_copy", read_only)
    assert node.call().result["expired"] == []
    assert path in node.warned[0]


def test_a_clean_node_deletes_expired_copies_by_its_own_clock_without_observations(node):
    path = node.call().result["kept"]["path"]
    node.now += 31 * DAY
    assert node.call(observations=None).result["expired"] == [path]


def test_a_node_that_a_majority_has_removed_is_not_copied_at_all(node):
    node.stop()
    reports = {name: peer(name, node.fingerprint, list(MEMBERS)) for name in MEMBERS}
    for report in reports.values():
        report["cluster"]["ring_known"] = True
    planned = {"name": "reset", "node": "dr1", "cluster": node.fingerprint}
    result = node.call(because="planned", observations={"peers": reports, "planned": planned}).result
    assert (result["state"], result["kept"], result["tried"], node.place.exists()) == ("clean", None, None, False)


def test_check_mode_tries_no_copy(node, full):
    node.make_own()
    assert node.call(check=True).result["tried"] is None


def test_a_failure_after_the_copy_has_changed_the_node_unless_in_check_mode(node, monkeypatch):
    node.fail_to_reset()
    node.now += 31 * DAY
    monkeypatch.setattr(database_copy, "read_free_space", lambda _path: 0)
    (node.database / LOG).write_text("more")
    assert [node.call(check=check).result["changed"] for check in (True, False)] == [False, True]


def test_the_token_of_an_unknown_cluster_says_so_from_the_first_second_of_a_day(node, full):
    node.lose_fingerprint()
    node.now = 20000 * DAY
    assert token_of(node.call().result) == "NO_SPACE:dr1:unknown:2024-10-04"


def test_links_need_no_room(node, monkeypatch):
    (node.database / "nb-1-big-Index.db").write_text("x" * 1000)
    monkeypatch.setattr(database_copy, "read_free_space", lambda _path: 100)
    assert node.call().result["kept"]["linked"] == 2


def test_links_that_fail_are_known_to_need_room_before_the_copy_begins(node, monkeypatch):
    (node.database / "nb-1-big-Index.db").write_text("x" * 1000)
    monkeypatch.setattr(database_copy, "read_free_space", lambda _path: 100)
    monkeypatch.setattr(database_copy, "_try_hard_link", lambda _source, _target: False)
    assert token_of(node.call().result).startswith("NO_SPACE:")


def test_a_database_that_cannot_be_read_can_be_accepted(node, monkeypatch):
    monkeypatch.setattr(database_copy, "list_database_files", read_only)
    assert node.call(accept=[token_of(node.call().result)]).result["state"] == "clean"


def test_a_database_that_is_not_ready_does_not_count_as_running(node):
    node.fail_to_reset(keep_days=0)
    shutil.rmtree(node.database)
    pods = json.loads(pods_json(node.nodes))
    pods["items"][0]["status"].update(conditions=[], containerStatuses=[])
    node.answers["kubectl", "get", "pods"] = json.dumps(pods)
    assert node.call().result["state"] == "clean"


def test_a_flush_gets_two_minutes(node, mocker):
    run = mocker.spy(FakeRunner, "run")
    node.call()
    assert [call.kwargs["timeout"] for call in run.call_args_list if call.args[1][-1] == "flush"] == [120]


def planned(node, **facts):
    step = {"name": "reset", "node": "dr1", "cluster": node.fingerprint, **facts}
    return {"because": "planned", "observations": {"peers": {}, "planned": step}}


@pytest.mark.parametrize(
    ("facts", "opened", "expires"),
    [
        ({}, False, False),
        ({"has_nothing_new": True}, False, True),
        ({"has_nothing_new": True}, True, False),
        ({"last_backup": "b7"}, True, True),
    ],
)
def test_only_a_copy_whose_keys_are_elsewhere_gets_a_date(node, facts, opened, expires):
    if opened:
        (node.state / "opened.json").write_text("{}")
    node.call(**planned(node, **facts))
    (copy,) = node.copies()
    assert (bool(copy.until), copy.last_backup) == (expires, facts.get("last_backup", ""))
    node.now += 31 * DAY
    assert node.call(**planned(node)).result["expired"] == []
    assert bool(node.call().result["expired"]) is (expires and not copy.last_backup)


@pytest.mark.parametrize("is_first", [True, False])
def test_a_copy_stays_if_any_attempt_took_it_for_the_only_one(node, is_first):
    node.fail_to_reset(**planned(node, has_nothing_new=not is_first))
    assert node.call(**planned(node, has_nothing_new=is_first)).result["kept"]["until"] == ""
    assert [copy.until for copy in node.copies()] == [""]


@pytest.mark.parametrize(("second", "noted"), [({"last_backup": "b8"}, "b8"), ({"has_nothing_new": True}, "b7")])
def test_a_copy_that_is_used_again_relies_on_the_latest_last_backup(node, second, noted):
    node.fail_to_reset(**planned(node, last_backup="b7"))
    node.call(**planned(node, **second))
    assert [copy.last_backup for copy in node.copies()] == [noted]


@pytest.mark.parametrize(("linked_at_first", "copies"), [(True, 2), (False, 1)])
def test_a_copy_with_links_is_not_used_again_where_links_are_unsafe(node, linked_at_first, copies):
    appliance = node.params["appliance"]
    node.fail_to_reset(appliance={**appliance, "reset_unlinks": linked_at_first})
    node.call(appliance={**appliance, "reset_unlinks": False})
    assert len(node.copies()) == copies
