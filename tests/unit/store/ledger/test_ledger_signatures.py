# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The event log is signed with real keys, and verified by the script that an auditor gets."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import module_run
import pytest
from many_backups import CLUSTER, Filler
from report_documents import example

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import recorded_events
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import run_module
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import hash_json
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.process.runner import Runner
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_signatures, ledger_state
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store import ClusterStore
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._report.page import render_report_page
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import value_checks

SCRIPT = Path(__file__).resolve().parents[4] / "roles" / "evidence" / "files" / "verify_evidence.py"


def make_key(path: Path, passphrase: str = "") -> Path:
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", passphrase, "-C", "drills", "-f", path], check=True)
    return path


class Site:
    """A store, a key on the controller, and an auditor."""

    def __init__(self, root: Path) -> None:
        self.root = root
        filler = Filler(root / "store", 3)
        filler.publish(sealed=())
        filler.close()
        self.key = make_key(root / "key")
        self.directory = root / "store" / CLUSTER
        self.log = self.directory / "ledger.jsonl"
        self.report = root / "report.html"
        self.report.write_text("<p>passed</p>")

    @property
    def store(self) -> ClusterStore:
        return ClusterStore.require(str(self.root / "store"))

    def record(self, subject: str, run_id: str = "") -> None:
        self.store.ledger.append(run_id=run_id, kind="joined", subject=subject, data={})

    def head(self) -> dict[str, Any]:
        head = self.store.ledger.chain().head
        return head.as_dict() if head else {}

    def run(self, *subjects: str, reports: tuple[Path, ...] = ()) -> Path:
        """Record events and sign them, as one run does. Returns the file with the signature."""
        began = self.head()
        for subject in subjects:
            self.record(subject)
        said, _log = ledger_signatures.draft_statement(self.store, began, [str(path) for path in reports])
        path, new = ledger_signatures.write_signature(
            self.store, *ledger_signatures.sign_statement(Runner(), str(self.key), said), True
        )
        assert new
        return Path(path)

    def audit(self, *reports: Path, keys: Path | None = None) -> tuple[int, str]:
        """Run the auditor's script without this collection. Returns its exit code and output."""
        command = [sys.executable, "-I", str(SCRIPT), str(self.directory), str(keys or f"{self.key}.pub"), *reports]
        done = subprocess.run(command, capture_output=True, text=True, check=False, cwd="/")
        assert done.stderr == ""
        return done.returncode, done.stdout


@pytest.fixture
def site(tmp_path: Path) -> Site:
    return Site(tmp_path)


def test_events_of_a_run_are_told_from_those_that_somebody_appended(site: Site) -> None:
    site.run("dr1", reports=(site.report,))
    site.record("dr2", run_id="timer-1")
    site.record("stranger")
    site.run("dr3")
    code, told = site.audit(site.report)
    assert code == 3 and "6 events, 2 signed" in told and "INTACT, but not all is signed" in told
    unsigned = [line for line in told.splitlines() if line.startswith("  ")]
    assert ["dr1" in line or "dr3" in line for line in unsigned] == [False] * 4
    assert '"stranger"' in unsigned[-1] and '"timer-1"' in unsigned[-2]
    _said, log = ledger_signatures.draft_statement(site.store, {}, ())
    assert log == {"events": 6, "head": site.head()["hash"], "signed": 2, "lost": []}


def test_all_is_signed_when_the_log_began_with_signed_runs(site: Site) -> None:
    said, _log = ledger_signatures.draft_statement(site.store, {}, [str(site.report)])
    ledger_signatures.write_signature(
        site.store, *ledger_signatures.sign_statement(Runner(), str(site.key), said), True
    )
    assert site.audit(site.report)[0] == 0
    assert ledger_signatures.draft_statement(site.store, site.head(), ())[0] == {}, "there is nothing new to sign"


def take_own_events() -> recorded_events.RecordedEvents:
    own: recorded_events.RecordedEvents = recorded_events.take_result()[recorded_events.RESULT_KEY][CLUSTER]
    return own


def sign_own_events(site: Site, own: recorded_events.RecordedEvents) -> Path:
    said = ledger_signatures.draft_own_statement(site.store, own, {})
    signed = ledger_signatures.sign_statement(Runner(), str(site.key), said)
    return Path(ledger_signatures.write_signature(site.store, *signed, True)[0])


def test_a_call_signs_no_event_that_another_run_has_recorded_meanwhile(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    recorded_events.take_result()
    for subject in ("own1", "own2", "stranger1", "own3", "stranger2"):
        with monkeypatch.context() as other_process:
            if subject.startswith("stranger"):
                other_process.setattr(recorded_events, "_BY_CLUSTER", {})
            site.record(subject)
    # A repeated event is not recorded again.
    site.record("stranger1")
    own = take_own_events()
    assert own["written"] == [[3, 4], [6, 6]]
    sign_own_events(site, own)
    code, told = site.audit()
    assert code == 3 and "7 events, 3 signed" in told and '"own' not in told and told.count('"stranger') == 2


def test_own_events_are_not_signed_after_they_have_been_replaced(site: Site) -> None:
    before = site.log.read_bytes()
    recorded_events.take_result()
    site.record("own")
    own = take_own_events()
    site.log.write_bytes(before)
    site.record("stranger")
    with pytest.raises(DsmError, match="event 3 is missing or different"):
        sign_own_events(site, own)


def test_the_signatures_of_single_calls_form_a_chain(site: Site) -> None:
    recorded_events.take_result()
    files = []
    for subject in ("dr1", "dr2"):
        site.record(subject)
        files.append(sign_own_events(site, take_own_events()))
    files[0].unlink()
    assert "the previous signature is missing" in site.audit()[1]


def test_a_module_that_fails_still_reports_its_events(site: Site) -> None:
    def record_and_fail(_context: object) -> Any:
        site.record("own")
        raise DsmError("It failed.", "OUT_OF_ORDER")

    site.record("earlier")
    result = module_run.call(lambda: run_module({}, record_and_fail), {}).result
    assert result["failed"] and result["recorded_events"] == {
        CLUSTER: {"written": [[4, 4]], "head": site.head()["hash"]}
    }


@pytest.mark.parametrize(
    ("changes", "finding"),
    [
        ({"began": "2020-01-01T00:00:00Z", "ended": "2020-01-01T01:00:00Z"}, "does not contain this rehearsal"),
        ({"node": "dr2"}, "does not contain this rehearsal"),
        ({}, "does not contain this rehearsal"),
        ({"ended": "yesterday"}, "this record is damaged"),
        ({"result": "aborted", "ended": None}, ""),
    ],
    ids=["backdated", "other node", "same time", "damaged", "interrupted"],
)
def test_a_passed_rehearsal_needs_its_own_event(site: Site, changes: dict[str, Any], finding: str) -> None:
    event, _new = site.store.ledger.append(run_id="", kind="proved", subject="dr1", data={"backup": "1"})
    real = {"result": "passed", "node": "DR1", "began": event.time, "ended": event.time, "steps": []}
    (site.directory / "drills").mkdir()
    (site.directory / "drills/drill-1.json").write_text(json.dumps(real))
    (site.directory / "drills/drill-2.json").write_text(json.dumps({**real, **changes}))
    code, told = site.audit()
    assert "drill-1.json: passed, according to event 3, which is not signed" in told
    assert (code, told.count("WRONG: drill-2.json")) == ((1, 1) if finding else (3, 0)) and finding in told


@pytest.mark.parametrize(
    ("name", "changes", "findings"),
    [
        ("drill-2", {"tries": [{"result": "worked"}]}, []),
        ("drill-2", {"operator": "another"}, ["drill-2.json: changed after it was signed"]),
        ("drill-2", {"result": "failed"}, ["drill-2.json: changed after it was signed"]),
        ("drill-1", {"began": "2020-01-01T00:00:00Z"}, ["drill-1.json: the event log does not contain this rehearsal"]),
        ("", {}, ["drill-2.json: this signed record is missing"]),
    ],
    ids=["a later delivery test", "other operator", "other result", "backdated copy", "deleted"],
)
def test_a_signed_record_cannot_be_forged(site: Site, name: str, changes: dict[str, Any], findings: list[str]) -> None:
    event, _new = site.store.ledger.append(run_id="", kind="proved", subject="dr1", data={"backup": "1"})
    real = {"result": "passed", "node": "dr1", "began": event.time, "ended": event.time, "steps": []}
    own = {"written": [[1, event.sequence]], "head": event.hash}
    said = ledger_signatures.draft_own_statement(site.store, own, {"drills/drill-2.json": hash_json(real)})
    ledger_signatures.write_signature(
        site.store, *ledger_signatures.sign_statement(Runner(), str(site.key), said), True
    )
    (site.directory / "drills").mkdir()
    if name:
        (site.directory / "drills/drill-2.json").write_text(json.dumps(real))
        (site.directory / f"drills/{name}.json").write_text(json.dumps({**real, **changes}))
    code, told = site.audit()
    assert [line.removeprefix("WRONG: ") for line in told.splitlines() if line.startswith("WRONG")] == findings
    assert code == (1 if findings else 0)


def test_a_public_key_is_not_mistaken_for_an_open_private_key(site: Site) -> None:
    with pytest.raises(DsmError, match="is a public key"):
        ledger_signatures.sign_statement(Runner(), f"{site.key}.pub", {})
    assert value_checks.check_variable_value("dsm_evidence_key", f"{site.key}.pub")
    assert not value_checks.check_variable_value("dsm_evidence_key", str(site.key))


def test_every_byte_counts(site: Site) -> None:
    first = site.run("dr1")
    second = site.run("dr2", reports=(site.report,))
    assert site.audit(site.report)[0] == 3
    for path in (site.log, first, second, site.report):
        data = path.read_bytes()
        for at in range(0, len(data), len(data) // 6 + 1):
            changed = bytes([data[at] ^ 1])
            for wrong in (
                data[:at] + changed + data[at + 1 :],
                data[:at] + data[at + 1 :],
                data[:at] + b" " + data[at:],
            ):
                path.write_bytes(wrong)
                code, told = site.audit(site.report)
                assert code == 1 and "FAILED" in told, (path.name, at)
        path.write_bytes(data + b"\n")
        assert site.audit(site.report)[0] == 1
        path.write_bytes(data)
    assert site.audit(site.report)[0] == 3


def test_what_is_missing_or_exchanged_is_noticed(site: Site) -> None:
    cut = site.log.read_bytes()
    first = site.run("dr1")
    older = site.log.read_bytes()
    site.run("dr2")
    newest = site.run("dr3", reports=(site.report,))
    whole, backup = site.log.read_bytes(), site.root / "backup"
    shutil.copytree(site.directory, backup)

    first.unlink()
    assert "the previous signature is missing" in site.audit()[1]
    shutil.copy(backup / "evidence" / first.name, first)

    site.log.write_bytes(cut)
    assert site.audit()[0] == 1
    # The log ends at an older signed event, and all later signatures are missing: only the signed report shows it.
    site.log.write_bytes(older)
    for path in first.parent.iterdir():
        if path != first:
            path.unlink()
    assert site.audit()[0] == 3
    code, told = site.audit(site.report)
    assert code == 1 and "report.html: its signature is missing" in told

    lines = whole.splitlines(keepends=True)
    site.log.write_bytes(b"".join([lines[1], lines[0], *lines[2:]]))
    shutil.copy(backup / "evidence" / newest.name, newest)
    assert site.audit()[0] == 1


@pytest.mark.parametrize("kind", ["drill", "readiness"])
def test_a_changed_report_is_told_from_one_that_nobody_signed(site: Site, kind: str) -> None:
    def write(name: str, signed_by: str, **more: str) -> Path:
        path = site.root / name
        path.write_text(render_report_page({**example(kind), "log": {"signed_by": signed_by}, **more}), "utf-8")
        return path

    signed = write("signed.html", "drills")
    site.run("dr1", reports=(signed,))
    assert "signed.html: signed 20" in site.audit(signed)[1]
    # Who changed the report may have renamed it, or made it say that it is not signed.
    for changed in (write("a.html", "drills", sentence="All is well"), write("b.html", "")):
        code, told = site.audit(signed, changed)
        assert code == 1 and f"{changed.name}: changed after it was signed 20" in told, told
    later = {"drill": "ended", "readiness": "made_at"}[kind]
    other = write("signed.html", "", **{later: "2027-01-01T00:00:00Z"})
    code, told = site.audit(other)
    assert code == 4 and "signed.html: not signed" in told and told.endswith("\nNOT SIGNED\n"), told
    # The run died before it signed, or its signature was removed.
    code, told = site.audit(other, write("died.html", "drills", **{later: "2027-01-01T00:00:00Z"}))
    assert code == 1 and "died.html: its signature is missing" in told, told


def test_another_key_proves_nothing(site: Site) -> None:
    site.run("dr1")
    code, told = site.audit(keys=Path(f"{make_key(site.root / 'other')}.pub"))
    assert code == 1 and "not signed with any of the given keys" in told


def test_the_auditor_is_told_what_cannot_be_read(site: Site) -> None:
    assert site.audit(Path("/no/report")) == (1, "FAILED: /no/report: No such file or directory\n")


@pytest.mark.parametrize(
    ("make", "code"),
    [
        (lambda path: None, "EVIDENCE_KEY_MISSING"),
        (lambda path: make_key(path, "secret-passphrase"), "EVIDENCE_KEY_LOCKED"),
        (lambda path: make_key(path).chmod(0o644), "EVIDENCE_KEY_OPEN"),
        (lambda path: path.write_text("no key"), "EVIDENCE_KEY_UNREADABLE"),
    ],
)
def test_a_key_that_cannot_sign_is_refused_with_what_to_do(tmp_path: Path, make: Any, code: str) -> None:
    make(tmp_path / "key")
    if code == "EVIDENCE_KEY_UNREADABLE":
        (tmp_path / "key").chmod(0o600)
    with pytest.raises(DsmError) as caught:
        ledger_signatures.sign_statement(Runner(), str(tmp_path / "key"), {})
    assert caught.value.code == code and str(tmp_path / "key") in caught.value.message and caught.value.remedy


def test_a_log_that_was_exchanged_during_the_run_is_not_signed(site: Site) -> None:
    began = dict(site.head(), hash="0" * 64)
    with pytest.raises(DsmError, match="event 2 is missing or different"):
        ledger_signatures.draft_statement(site.store, began, ())


def test_a_missing_report_and_a_changed_signature_are_refused(site: Site) -> None:
    site.run("dr1")
    with pytest.raises(DsmError, match=r"report .* does not exist"):
        ledger_signatures.draft_statement(site.store, {}, [str(site.root / "none.html")])
    (signature,) = site.directory.glob("evidence/*.json")
    signature.write_bytes(signature.read_bytes().replace(b'"format":1', b'"format":2'))
    with pytest.raises(DsmError) as caught:
        ledger_signatures.draft_statement(site.store, {}, [])
    assert caught.value.code == "EVIDENCE_DAMAGED"


def test_a_broken_log_is_not_signed(site: Site) -> None:
    site.log.write_bytes(site.log.read_bytes().replace(b"shipped", b"pruned!"))
    with pytest.raises(DsmError) as caught:
        ledger_signatures.draft_statement(site.store, {}, ())
    assert caught.value.code == "LEDGER_BROKEN" and caught.value.remedy


def test_a_signature_for_another_log_is_not_kept(site: Site) -> None:
    said, _log = ledger_signatures.draft_statement(site.store, {}, ())
    with pytest.raises(DsmError) as caught:
        ledger_signatures.write_signature(site.store, dict(said, head="0" * 64), "U1NIU0lH", True)
    assert caught.value.code == "EVIDENCE_FOREIGN" and not (site.directory / "evidence").exists()


def test_a_run_that_is_killed_while_it_writes_leaves_no_signature(site: Site) -> None:
    site.run("dr1")
    before = site.audit()
    said, _log = ledger_signatures.draft_statement(site.store, {}, [str(site.report)])
    killed = f"""import os, sys
sys.path.insert(0, {str(SCRIPT.parents[3] / "tests")!r})
import conftest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import store
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import ledger_signatures
os.replace = lambda *_paths: os.kill(os.getpid(), 9)
cluster = store.ClusterStore.require({str(site.root / "store")!r})
ledger_signatures.write_signature(cluster, {said!r}, "U1NIU0lH", True)"""
    assert subprocess.run([sys.executable, "-c", killed], check=False).returncode == -9
    assert site.audit() == before
    site.run("dr2")
    assert site.audit()[0] == 3


@pytest.mark.slow(reason="writes and reads 100,000 events")
def test_a_log_of_a_hundred_thousand_events_needs_little_memory(site: Site) -> None:
    head, lines = None, []
    for number in range(100_000):
        said = {"time": "2026-12-22T00:00:00Z", "run_id": "r", "kind": "verified", "subject": f"backup-{number}"}
        head = ledger_state.build_event(head, data={"verdict": "ok", "codes": ["x" * 200]}, **said)
        lines.append(head.line())
    site.log.write_bytes(b"".join(lines))
    site.run()
    command = f"""import json, resource, subprocess, sys
subprocess.run([sys.executable, {str(SCRIPT)!r}, {str(site.directory)!r}, {str(site.key)!r} + ".pub"], check=False)
print(json.dumps(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss))"""
    done = subprocess.run([sys.executable, "-c", command], capture_output=True, text=True, check=True)
    assert "100000 events, 0 signed" in done.stdout
    assert json.loads(done.stdout.splitlines()[-1]) < 300_000, "kB"


def test_a_key_in_the_old_format_needs_its_public_half(tmp_path: Path) -> None:
    key = tmp_path / "key"
    make = ["ssh-keygen", "-q", "-t", "rsa", "-b", "2048", "-m", "PEM", "-N", "", "-f", str(key)]
    subprocess.run(make, check=True, stdin=subprocess.DEVNULL)
    said = {"cluster": "c1"}
    assert ledger_signatures.sign_statement(Runner(), str(key), said)[1]
    key.with_suffix(".pub").unlink()
    with pytest.raises(DsmError) as refused:
        ledger_signatures.sign_statement(Runner(), str(key), said)
    assert f"ssh-keygen -y -f {key} > {key}.pub" in refused.value.remedy
