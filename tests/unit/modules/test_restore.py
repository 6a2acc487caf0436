# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``restore``: every single reason against it, and interrupted runs, which are resumed or refused as half done."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from dsm_api import VERSION
from fake_node import peer
from module_run import Answer
from worlds import PRODUCTION, SEALED, Restore

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import TimedOut
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import OperationResult
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import restore_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.copies import pre_reset_copy

STEPS = Restore.steps
OPERATIONS = ["restore-01-stop-backend", "restore-02-load", "restore-03-start-backend"]


@pytest.fixture
def node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Restore]:
    found = Restore(tmp_path, monkeypatch)
    yield found
    found.close()


def codes(answer: Answer) -> list[str]:
    assert answer.failed, answer.text
    return sorted(one["code"] for one in answer.result["reasons"])


def test_restores_and_is_quiet_afterwards(node: Restore) -> None:
    planned = node.call(check=True).result
    assert node.ran == [] and not (node.state / "restore.json").exists()
    done = node.call().result
    assert (planned["changed"], planned["before"], planned["after"]) == (True, done["before"], done["after"])
    assert (planned["state"], done["state"], done["restored_id"]) == ("planned", "restored", "b1")
    assert done["changed"] and done["version"] == VERSION and done["accepted"] == []
    assert node.ran == OPERATIONS
    assert node.operations.started[1][1] == ["load-database", "--from", str(node.backup), f"--in={node.root}"]
    again = node.call().result
    assert again["changed"] is False and again["before"] == again["after"] == done["after"]
    assert node.ran == OPERATIONS


def test_a_restored_cluster_stays_a_no_op_when_it_has_grown_and_become_production(node: Restore) -> None:
    node.call()
    node.nodes = {"dr1": "203.0.113.11", "spare1": "203.0.113.12"}
    node.ledger = {"folded": {"production_fingerprint": node.fingerprint, "members": []}}
    assert node.call(candidates=[node.candidate(id="b2"), node.candidate()]).result["changed"] is False


def test_where_productions_addresses_are_lost_a_person_decides(node: Restore) -> None:
    undeclared = {"isolation": {"production_endpoints": []}}
    assert codes(node.call(**undeclared)) == ["ISOLATION_UNDECLARED"]
    assert not node.call(check=True, accept=["ISOLATION_UNDECLARED"], **undeclared).failed


def test_steps_get_the_path_of_the_secrets_and_no_one_their_contents(node: Restore) -> None:
    secrets = node.root / "secrets.yaml"
    given: dict[str, Any] = {"steps": [{"name": "load", "argv": ["load", "{archive}", "{secrets}"]}]}
    given["secrets_path"] = str(secrets)
    assert codes(node.call(**given)) == ["SECRETS_MISSING"]
    secrets.touch(0o600)
    assert codes(node.call(**given)) == ["SECRETS_MISSING"]
    secrets.write_text("-----BEGIN CMS-----\n")
    assert codes(node.call(**given)) == ["SECRETS_ENCRYPTED"]
    assert not node.call(check=True, accept=["SECRETS_ENCRYPTED"], **given).failed
    secrets.write_text("seed: hunter2")
    secrets.chmod(0o640)
    assert codes(node.call(**given)) == ["SECRETS_EXPOSED"]
    secrets.chmod(0o600)
    answer = node.call(**given)
    assert not answer.failed and "hunter2" not in answer.text
    assert node.operations.started[0][1] == ["load", str(node.backup), str(secrets)]
    assert all("hunter2" not in path.read_text() for path in node.state.rglob("*") if path.is_file())


@pytest.mark.parametrize("code", [0, 1])
def test_secrets_of_the_run_are_on_the_node_only_while_the_steps_run(node: Restore, code: int) -> None:
    value = "c2VjcmV0LW9mLXByb2R1Y3Rpb24="
    content = f"kind: Secret\ndata:\n  seed: {value}\n"
    lent = node.state / "secrets.yaml"
    seen = []
    node.operations.effect = lambda _name, argv: seen.append((argv[2], lent.read_text(), lent.stat().st_mode & 0o777))
    node.operations.ends["restore-01-load"] = code
    node.operations.outputs["restore-01-load"] = f"cannot apply {content}"
    steps = [{"name": "load", "argv": ["load", "{archive}", "{secrets}"]}]
    assert codes(node.call(steps=steps, secrets_content="kind: ConfigMap")) == ["SECRETS_INVALID"]
    answer = node.call(steps=steps, secrets_content=content, health_timeout=0)
    assert seen == [(str(lent), content, 0o600)]
    assert not lent.exists() and value not in answer.text


def test_secrets_in_utf_16_are_redacted_after_an_override(node: Restore) -> None:
    value = "c2VjcmV0LW9mLXByb2R1Y3Rpb24="
    secrets = node.root / "secrets.yaml"
    secrets.touch(0o600)
    secrets.write_text(f"kind: Secret\ndata:\n  seed: {value}\n", "utf-16")
    node.operations.ends["restore-01-load"] = 1
    node.operations.outputs["restore-01-load"] = f"cannot apply {value}"
    steps = [{"name": "load", "argv": ["load", "{archive}", "{secrets}"]}]
    answer = node.call(steps=steps, secrets_path=str(secrets), accept=["SECRETS_INVALID"], health_timeout=0)
    assert "cannot apply" in answer.text and value not in answer.text


SECRET = "apiVersion: v1\ndata:\n  seed: aHVudGVyMg==\nkind: Secret\n"
CONFIG_MAP = SECRET.replace("Secret", "ConfigMap")


@pytest.mark.parametrize(
    "content",
    [
        SECRET.encode(),
        SECRET.replace("\n", "\r\n").encode("utf-8-sig"),
        f"# cl\u00e9s\n{SECRET}".encode("cp1252"),
        f"# of production\n---\n{CONFIG_MAP}---\n{SECRET}".encode(),
        b"apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Secret\nkind: List\n",
        b'{"kind":"Secret","apiVersion":"v1"}',
        b'{"kind": "SecretList", "items": [{"data": {"seed": "aHVudGVyMg=="}}]}',
        f"backup: {{}}\nkind: 'Secret'\ndata: {{note: {'a' * 5000}}}".encode(),
        b'{"seed":"aHVudGVyMg=="}',  # kubectl get secret -o jsonpath={.data}
        b"hunter2\n",
    ],
)
def test_secrets_that_a_site_may_have_are_taken(content: bytes) -> None:
    assert restore_rules.describe_wrong_secrets_file(content) == ""


@pytest.mark.parametrize(
    ("content", "told"),
    [
        (bytes(range(256)), "wrong key"),
        (SECRET.encode("utf-16"), "UTF-16"),
        (CONFIG_MAP.encode(), "none of kind Secret"),
        (b'{"apiVersion": "v1", "items": [], "kind": "List"}', "none of kind Secret"),
        (b"NAME       TYPE     DATA   AGE\nkey-store  Opaque   1      9d\n", "-o yaml"),
        (b"Name:  key-store\nType:  Opaque\n\nData\n====\nseed:  32 bytes\n", "-o yaml"),
        (b"global: {}\nbackup:\n  scp:\n    password: hunter2\n", "config.yaml"),
    ],
)
def test_what_is_surely_no_file_of_secrets_is_refused_before_there_is_a_cluster(
    node: Restore, content: bytes, told: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    secrets = node.root / "secrets.yaml"
    secrets.touch(0o600)
    secrets.write_bytes(content)
    given: dict[str, Any] = {"steps": [{"name": "load", "argv": ["load", "{archive}", "{secrets}"]}]}
    given["secrets_path"] = str(secrets)
    refused = node.call(**given)
    assert codes(refused) == ["SECRETS_INVALID"] and told in refused.result["msg"] and "hunter2" not in refused.text
    assert not node.call(check=True, accept=["SECRETS_INVALID"], **given).failed
    monkeypatch.setattr(node, "set_scene", lambda: None)
    Path(node.kubeconfig).unlink()
    assert codes(node.call(check=True, candidates=[], **given)) == ["NO_CANDIDATE", "SECRETS_INVALID"]


def test_secrets_that_were_used_may_be_deleted_while_the_service_starts(node: Restore) -> None:
    secrets = node.root / "secrets.yaml"
    secrets.write_text("seed")
    secrets.chmod(0o600)
    given: dict[str, Any] = {"steps": [{"name": "load", "argv": ["load", "{archive}", "{secrets}"]}]}
    node.site.faults["api-health"] = {"answer": "500"}
    assert node.call(secrets_path=str(secrets), **given).result["error_code"] == "NOT_SERVING"
    secrets.unlink()
    del node.site.faults["api-health"]
    assert not node.call(secrets_path=str(secrets), **given).failed


def test_a_cluster_that_is_not_our_own_empty_one_is_refused(node: Restore) -> None:
    node.marker = dict(node.marker, fingerprint="0" * 64)
    assert codes(node.call()) == ["FOREIGN_CLUSTER"]
    node.marker = dict(node.marker, fingerprint=node.fingerprint, host="dr2")
    assert codes(node.call()) == ["FOREIGN_CLUSTER"]
    node.marker = None
    (node.state / "trial.json").unlink()
    assert codes(node.call()) == ["FOREIGN_CLUSTER"]


def test_production_is_refused_whoever_says_so(node: Restore) -> None:
    node.ledger = {"folded": {"production_fingerprint": node.fingerprint, "members": []}}
    assert codes(node.call()) == ["IS_PRODUCTION"]
    node.ledger = {"folded": {"production_fingerprint": PRODUCTION, "members": []}}
    node.peers = {"dc1-n1": peer("dc1-n1", node.fingerprint, ["dc1-n1"])}
    assert codes(node.call()) == ["IS_PRODUCTION"]
    node.peers = {"dr1": peer("dr1", node.fingerprint, ["dr1"])}
    assert not node.call(check=True).failed


def test_no_cluster_is_refused(node: Restore) -> None:
    Path(node.kubeconfig).unlink()
    assert "NO_CLUSTER" in codes(node.call())


def test_without_the_ledger_a_person_decides(node: Restore) -> None:
    node.ledger = None
    assert codes(node.call()) == ["LEDGER_MISSING"]
    done = node.call(accept=["LEDGER_MISSING"]).result
    assert [one["code"] for one in done["accepted"]] == ["LEDGER_MISSING"]


@pytest.mark.parametrize(
    ("change", "code"),
    [
        ({"verified": False}, "UNVERIFIED"),
        ({"version": "5.6.2919-standin"}, "VERSION"),
        ({"sealed_for": []}, "JOIN_UNKNOWN"),
        ({"sealed_for": [dict(SEALED, node="dr2")]}, "JOIN_UNKNOWN"),
        ({"sealed_for": [dict(SEALED, version="5.2.1")]}, "VERSION"),
        ({"snapshot_started": "2026-11-20T23:59:59Z"}, "OLDER_THAN_JOIN"),
        ({"snapshot_started": "2026-11-21T01:00:00+02:00"}, "OLDER_THAN_JOIN"),
        ({"sealed_for": [dict(SEALED, platform_id="SN-9")]}, "PLATFORM"),
        ({"cluster_id": "0123456789abcdef"}, "FOREIGN_BACKUP"),
    ],
)
def test_a_doubtful_candidate_yields_to_accept(node: Restore, change: dict[str, Any], code: str) -> None:
    candidate = {key: value for key, value in node.candidate(**change).items() if value is not None}
    refused = node.call(candidates=[candidate])
    assert codes(refused) == [code] and refused.result["error_code"] == "NO_CANDIDATE"
    assert node.ran == []
    done = node.call(candidates=[candidate], accept=[code]).result
    assert done["restored_id"] == "b1" and [one["code"] for one in done["accepted"]] == [code]


@pytest.mark.parametrize(
    "change",
    [{"version": None}, {"snapshot_started": None}, {"sealed_for": [dict(SEALED, joined_at=None)]}],
    ids=["release", "start of the snapshot", "join"],
)
def test_what_was_not_recorded_speaks_against_no_candidate(node: Restore, change: dict[str, Any]) -> None:
    """DSM starts most backups on its own schedule, so the store does not know when their snapshots started."""
    candidate = {key: value for key, value in node.candidate(**change).items() if value is not None}
    assert node.call(candidates=[candidate]).result["restored_id"] == "b1"


def test_expected_version_stands_in_for_a_candidate_without_one(node: Restore) -> None:
    candidate = node.candidate()
    del candidate["version"]
    assert not node.call(check=True, candidates=[candidate], expected_version=VERSION).failed
    assert codes(node.call(check=True, candidates=[candidate], expected_version="5.4.1")) == ["VERSION"]


def test_the_first_candidate_that_nothing_speaks_against_is_taken(node: Restore) -> None:
    candidates = [
        node.candidate(id="unverified", verified=False),
        node.candidate(id="spoiled", sha256="0" * 64),
        node.candidate(id="gone", path=str(node.root / "gone")),
        node.candidate(id="good"),
        node.candidate(id="older"),
    ]
    done = node.call(candidates=candidates).result
    assert done["restored_id"] == "good"
    passed = {one["id"]: [reason["code"] for reason in one["reasons"]] for one in done["passed_over"]}
    assert passed == {"unverified": ["UNVERIFIED"], "spoiled": ["HASH"], "gone": ["NOT_STAGED"]}


@pytest.mark.parametrize(
    ("content", "options", "code"),
    [
        (b"x" * 100, {"free_factor": 1e16}, "NO_SPACE"),
        (b"x", {"data_path": "/nowhere"}, "NO_SPACE"),
    ],
)
def test_what_is_staged_must_be_whole_and_fit(
    node: Restore, content: bytes, options: dict[str, Any], code: str
) -> None:
    node.backup.write_bytes(content)
    assert codes(node.call(**options)) == [code]
    assert codes(node.call(accept=[code], **options)) == [code]


def test_a_directory_is_compared_by_its_tree(node: Restore) -> None:
    node.backup.unlink()
    (node.backup / "n1").mkdir(parents=True)
    (node.backup / "n1" / "a").write_bytes(b"a")
    (node.backup / "b").write_bytes(b"b")
    lines = "".join(f"{hashlib.sha256(name[-1].encode()).hexdigest()}  {name}\n" for name in ("b", "n1/a"))
    candidate = node.candidate(sha256=hashlib.sha256(lines.encode()).hexdigest())
    done = node.call(candidates=[candidate]).result
    assert done["restored_id"] == "b1"
    assert node.operations.started[1][1][2:] == [str(node.backup), f"--in={node.backup}"]


def test_wrong_templates(node: Restore) -> None:
    for wrong in ([{"name": "x", "argv": ["a", "{archve}"]}], [{"name": "x", "argv": ["restore-all"]}]):
        assert node.call(steps=wrong).result["error_code"] == "TEMPLATE_PLACEHOLDER"
    twice = [{"name": "x", "argv": ["a", "{archive}"]}] * 2
    assert node.call(steps=twice).result["error_code"] == "STEPS_INVALID"
    assert node.ran == []


@pytest.mark.parametrize("rc", [1, None])
def test_a_step_that_failed_is_half_done_and_never_goes_on(node: Restore, rc: int | None) -> None:
    node.operations.ends["restore-02-load"] = rc
    failed = node.call()
    assert failed.result["error_code"] == "HALF_DONE"
    assert "wipe this cluster" in failed.result["remedy"]
    assert node.journal["state"] == "failed" and node.ran == OPERATIONS[:2]
    node.operations.ends.clear()
    assert codes(node.call()) == ["HALF_DONE"]
    assert codes(node.call(accept=["HALF_DONE"])) == ["HALF_DONE"]
    assert node.ran == OPERATIONS[:2]


def test_a_journal_of_an_earlier_cluster_is_past(node: Restore) -> None:
    node.write_journal(fingerprint="0" * 64, state="failed", step="load")
    assert node.call().result["restored_id"] == "b1"


def test_a_restore_of_something_else_stands_in_the_way(node: Restore) -> None:
    note = node.state / "restore-note.json"
    node.call(notes={note.name: "about b1"})
    assert codes(node.call(candidates=[node.candidate(id="b2")], notes={note.name: "about b2"})) == ["ALREADY_RESTORED"]
    assert note.read_text() == "about b1", "without the store, this note says which newer backups were passed over"


def test_a_run_killed_between_steps_goes_on_with_the_next(node: Restore) -> None:
    node.write_journal(done=1, step="stop backend")
    assert node.call().result["restored_id"] == "b1"
    assert node.ran == OPERATIONS[1:]


def test_a_run_killed_in_a_step_joins_the_step_that_still_runs(node: Restore) -> None:
    node.write_journal(done=1, step="load")
    node.operations.records["restore-02-load"] = OperationResult(None, "", "2026-11-22T00:00:00Z", True, 1.0, True)
    assert node.call().result["restored_id"] == "b1"
    assert node.ran == OPERATIONS[2:]


def test_a_step_that_ended_well_after_its_run_had_died_is_not_repeated(node: Restore) -> None:
    node.write_journal(done=1, step="load")
    node.operations.records["restore-02-load"] = OperationResult(0, "", "2026-11-22T00:00:00Z", True, 1.0, False)
    assert node.call().result["restored_id"] == "b1"
    assert node.ran == OPERATIONS[2:]


def test_a_step_that_a_power_cut_ended_is_half_done(node: Restore) -> None:
    node.write_journal(done=1, step="load")
    node.operations.records["restore-02-load"] = OperationResult(None, "", "2026-11-22T00:00:00Z", True, 1.0, False)
    assert node.call().result["error_code"] == "HALF_DONE"
    assert node.ran == [] and node.journal["state"] == "failed"


def test_other_steps_than_those_that_began_are_refused(node: Restore) -> None:
    node.write_journal(done=1, step="load")
    assert codes(node.call(steps=STEPS[1:])) == ["HALF_DONE"]


def test_a_step_of_an_older_restore_that_still_runs_is_in_the_way(node: Restore) -> None:
    running = OperationResult(None, "", "2026-11-22T00:00:00Z", True, 1.0, True)
    node.operations.records["restore-01-stop-backend"] = running
    assert node.call().result["error_code"] == "OPERATION_CONFLICT"


def test_a_journal_that_cannot_be_read_is_never_taken_for_none(node: Restore) -> None:
    (node.state / "restore.json").write_text("{")
    assert node.call().result["error_code"] == "RECORD_UNREADABLE"


def test_a_certificate_that_is_not_trusted_says_nothing_about_the_master_key(node: Restore) -> None:
    node.site.faults["api-certificate"] = {}
    refused = node.call()
    assert codes(refused) == ["VERSION"] and "which is not trusted here" in refused.result["msg"]
    assert refused.result["error_code"] == "API_CERTIFICATE", "another backup would be tried"
    assert node.call(candidates=[node.candidate(verified=False)]).result["error_code"] == "NO_CANDIDATE"
    result = node.call(accept=["VERSION"]).result
    assert result["error_code"] == "API_CERTIFICATE", result
    assert "which is not trusted here" in result["msg"] and "master key" not in result["msg"] + result["remedy"]
    assert "not need to reset" in result["remedy"]
    assert node.journal["state"] == "steps_done"
    node.site.faults.clear()
    assert node.call().result["restored_id"] == "b1" and node.ran == OPERATIONS


def test_a_service_that_refuses_while_its_database_is_up_may_only_be_slow(node: Restore) -> None:
    node.site.backend.health = lambda consistency: (500, "sealed")  # type: ignore[method-assign]
    result = node.call().result
    assert result["error_code"] == "NOT_SERVING"
    again, give_up = (way["command"] for way in result["ways"])
    assert again == {"playbook": "THIS_RUN"}
    assert give_up == {**again, "variables": {"dsm_accept": f"KEY_DID_NOT_OPEN:{node.journal['fingerprint'][:32]}"}}
    assert result["details"]["last_state"]["status"] == 500
    assert "key_opens" not in {**result["details"], **node.journal}
    del node.site.backend.health
    done = node.call().result
    assert done["restored_id"] == "b1" and node.ran == OPERATIONS and node.journal["key_opens"] is None


@pytest.mark.parametrize(("printed", "opens"), [("output of restore-02", False), ("SEALED", None)])
def test_a_step_can_tell_that_the_master_key_does_not_open(node: Restore, printed: str, opens: bool | None) -> None:
    assert node.call(steps=[dict(STEPS[1], key_error="(")]).result["error_code"] == "STEPS_INVALID"
    node.operations.ends["restore-02-load"] = 1
    steps = [STEPS[0], dict(STEPS[1], key_error=printed), STEPS[2]]
    answer = node.call(steps=steps)
    assert answer.result["error_code"] == ("HALF_DONE" if opens is None else "NOT_SERVING")
    assert answer.result["details"].get("key_opens") is opens and node.journal["key_opens"] is opens


@pytest.fixture
def rows(node: Restore) -> Path:
    """The file with a key in a cluster that an earlier run has created. The steps overwrite it in place."""
    file = node.root / "cassandra/nb-1-big-Data.db"
    file.parent.mkdir()
    file.write_text("a key")
    file.with_name("nb-1-big-TOC.txt").touch()
    node.marker = {**(node.marker or {}), "process": "earlier"}
    node.params["appliance"] = {"database_path": str(file.parent), "kept_path": str(node.root / "kept")}
    node.operations.effect = lambda _name, _argv: file.write_text("restored")
    return file


def kept_rows(node: Restore) -> list[str]:
    return [file.read_text() for file in node.root.glob("kept/*/database/*-Data.db")]


@pytest.mark.parametrize("code", [0, 1])
def test_the_database_of_another_run_is_kept_for_good(node: Restore, rows: Path, code: int) -> None:
    node.operations.ends["restore-02-load"] = code
    assert node.call(check=True).result["kept"] and not (node.root / "kept").exists()
    result = node.call().result
    assert result.get("details", result)["kept"]["until"] == ""
    assert (kept_rows(node), rows.read_text()) == (["a key"], "restored")


def test_the_database_is_kept_without_a_flush_if_the_pods_cannot_be_listed(node: Restore, rows: Path, mocker) -> None:
    real = pre_reset_copy.build_cluster_reader

    def without_pods(context):
        built = real(context)
        built.pods = mocker.Mock(side_effect=TimedOut("no end"))
        return built

    mocker.patch.object(pre_reset_copy, "build_cluster_reader", without_pods)
    assert "not flushed" in node.call().result["kept"]["notes"][0]
    assert kept_rows(node) == ["a key"]


@pytest.mark.parametrize(("done", "step", "kept"), [(1, "stop backend", 1), (2, "start backend", 0), (3, None, 0)])
def test_an_interrupted_restore_keeps_a_copy_if_it_starts_another_step(
    node: Restore, rows: Path, done: int, step: str | None, kept: int
) -> None:
    assert node.call(keep_copy=False).result["kept"] is None
    journal = {**node.journal, "state": "running", "done": done, "step": step}
    (node.state / "restore.json").write_text(json.dumps(journal))
    rows.write_text("written since")
    assert not node.call().failed
    assert kept_rows(node) == ["written since"] * kept


def test_without_a_copy_only_the_printed_token_restores(node: Restore, rows: Path) -> None:
    (node.root / "kept").touch()
    refused = node.call(accept=["NOT_KEPT"])
    assert (codes(refused), rows.read_text()) == (["NOT_KEPT"], "a key")
    assert "dr1 was not overwritten" in refused.result["msg"]
    tokens = re.findall(r"-e dsm_accept=(\S+)", refused.result["msg"])
    assert node.call(accept=tokens).result["accepted"][0]["code"] == "NOT_KEPT"


def test_the_note_is_on_the_node_before_the_first_command(node: Restore) -> None:
    note, effect = node.state / "restore-note.json", node.operations.effect
    was_there = []
    node.operations.effect = lambda name, argv: (was_there.append(note.exists()), effect(name, argv))
    assert not node.call(check=True, notes={note.name: {"chosen": True}}).failed and not note.exists()
    node.call(notes={note.name: {"chosen": True}})
    assert was_there == [True] * len(OPERATIONS)
