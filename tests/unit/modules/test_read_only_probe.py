# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``read_only_probe`` with the stand-in's API: every row of the article, and clusters that deviate from it."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

import pytest
from dsm_api import HOST, PASSWORD, USER, Site
from dsm_process import Process
from module_run import Answer, run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import client
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.probe_objects import ProbeStateFile
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.probe_operations import OPT_IN, ROWS
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.probe_sessions import pin_endpoint_address

INVITED = "guest@example.test"


class Story(NamedTuple):
    """Results of the phases of one probe with every credential and option. ``texts``: output, state file and log."""

    prepared: Answer
    again: Answer
    probed: Answer
    cleaned: Answer
    second: Answer
    texts: str


@pytest.fixture(scope="module")
def story(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Story]:
    """Prepare while writes work, probe while the cluster is read-only, and clean up when writes work again."""
    directory = tmp_path_factory.mktemp("process")
    process, state = Process(directory), directory / "state" / "probe.json"
    options = {
        "endpoint": {"address": "127.0.0.1", "port": process.port, "host": HOST},
        "ca_path": process.ca_path,
        "state_file": str(state),
        "api_key": process.api_key,
        "user": USER,
        "password": PASSWORD,
        "account_id": process.account_id,
        "system_user": USER,
        "system_password": PASSWORD,
        "invite_email": INVITED,
        "opt_in": list(OPT_IN),
    }
    try:
        prepared, again = (run("read_only_probe", {**options, "phase": "prepare"}) for _ in range(2))
        remembered = state.read_text()
        assert state.stat().st_mode & 0o777 == 0o600
        process.write(False)
        probed = run("read_only_probe", {**options, "phase": "probe"})
        process.write(True)
        cleaned, second = (run("read_only_probe", {**options, "phase": "clean"}) for _ in range(2))
        assert not state.exists()
    finally:
        process.close()
    answers = (prepared, again, probed, cleaned, second)
    texts = "".join([*(answer.text for answer in answers), remembered, process.log.read_text()])
    assert process.api_key not in texts and PASSWORD not in texts
    yield Story(*answers, texts)


def row(answer: Answer, name: str) -> dict[str, Any]:
    assert not answer.failed, answer.text
    return next(one for one in answer.result["rows"] if one["id"] == name)


@pytest.mark.parametrize("tried", [one for one in ROWS if not one.never], ids=lambda one: f"{one.id} {one.operation}")
def test_row_of_the_article(story: Story, tried: Any) -> None:
    ready, probed = row(story.prepared, tried.id), row(story.probed, tried.id)
    assert (ready["result"], ready["reason"]) == ("ready", "")
    assert probed["result"] == "as_documented", probed
    assert probed["article"] == ("works" if tried.allowed else "refused")
    if not tried.allowed:
        assert probed["status"] == 503


@pytest.mark.parametrize("never", [one for one in ROWS if one.never], ids=lambda one: f"{one.id} {one.operation}")
def test_row_that_is_never_tried(story: Story, never: Any) -> None:
    for answer in (story.prepared, story.probed):
        assert (row(answer, never.id)["result"], row(answer, never.id)["reason"]) == ("not_probed", never.never)


def test_a_second_preparation_changes_nothing(story: Story) -> None:
    assert (story.prepared.result["changed"], story.again.result["changed"]) == (True, False)
    assert story.again.result["rows"] == story.prepared.result["rows"]


def test_everything_is_deleted(story: Story) -> None:
    assert story.cleaned.result["changed"] and len(story.cleaned.result["before"]["objects"]) == 16
    assert story.second.result["report"] == ["There are no probe objects."]
    assert story.second.result["changed"] is False


def test_the_report_fits_a_terminal_and_names_who_needs_no_saml(story: Story) -> None:
    around = len('        "",')
    for answer in (story.prepared, story.probed, story.cleaned):
        assert max(map(len, answer.result["report"])) + around <= 100
    assert story.probed.result["break_glass"] == {"known": True, "users": [USER]}
    assert story.probed.result["report"][-1] == f"Can log in with a password alone: {USER}."


# -- clusters that deviate from the article ----------------------------------------------------------------------------
@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    found = Site(tmp_path).open().with_app()
    yield found
    found.close()


@pytest.fixture(scope="module")
def preparation(tmp_path_factory: pytest.TempPathFactory) -> tuple[Site, str]:
    """A site after phase ``prepare``, and the content of its state file."""
    found = Site(tmp_path_factory.mktemp("prepared")).open().with_app()
    answer = probe(found, "prepare")
    found.close()
    assert not answer.failed, answer.text
    return found, state_file(found).read_text()


@pytest.fixture
def prepared(preparation: tuple[Site, str], tmp_path: Path) -> Iterator[Site]:
    """A copy of the prepared site, without global quorum."""
    original, remembered = preparation
    found = Site(tmp_path, original.copy_of_database()).open()
    found.api_key, found.account_id, found.group_id = original.api_key, original.account_id, original.group_id
    state_file(found).write_text(remembered)
    lose_quorum(found)
    yield found
    found.close()


def state_file(site: Site) -> Path:
    return Path(site.ca_path).with_name("probe.json")


def probe(site: Site, phase: str, check: bool = False, **options: Any) -> Answer:
    given = {
        "phase": phase,
        "endpoint": site.endpoint(),
        "ca_path": site.ca_path,
        "state_file": str(state_file(site)),
        "api_key": site.api_key,
        "user": USER,
        "password": PASSWORD,
        "account_id": site.account_id,
        **options,
    }
    return run("read_only_probe", {name: value for name, value in given.items() if value is not None}, check=check)


def lose_quorum(site: Site, there: bool = False) -> None:
    site.store.quorum = site.store.all = there


def objects(site: Site) -> list[Any]:
    return [key for key in site.store.rows if key[0] in ("groups", "apps", "plugins", "security_objects", "approvals")]


def test_a_write_that_succeeds_is_laxer_and_the_last_one(prepared: Site) -> None:
    before = objects(prepared)
    prepared.faults["write-anyway"] = {"for": "^(POST /sys/v1/apps$|DELETE)"}
    answer = probe(prepared, "probe")
    assert row(answer, "F1.3")["result"] == "laxer"
    assert answer.result["report"][1].startswith("LAXER")
    assert "F1.3 had succeeded" in row(answer, "F2.1")["reason"]
    assert row(answer, "F1.2")["result"] == "as_documented"  # less harmful writes are tried first
    assert objects(prepared) == before and answer.result["changed"] is False
    answer = probe(prepared, "probe", go_on=True)
    assert (row(answer, "F2.1")["result"], row(answer, "F1.5")["reason"]) == (
        "as_documented",
        "another write had succeeded",
    )


def test_success_of_a_request_that_changes_nothing_proves_nothing(prepared: Site) -> None:
    prepared.faults["api-answer"] = {
        "for": "^PATCH /sys/v1/groups/" + json.loads(state_file(prepared).read_text())["objects"]["empty_group"]["id"],
        "status": 200,
        "text": "{}",
    }
    answer = probe(prepared, "probe")
    for name in ("F4.2", "F4.3"):
        assert row(answer, name)["result"] == "not_probed" and "changes nothing" in row(answer, name)["reason"]
    assert row(answer, "F1.1")["result"] == "as_documented"  # the probe continued


@pytest.mark.parametrize("knob", [{"status": 302}, {"status": 404, "text": "no"}, {"status": 200, "text": "{}"}])
@pytest.mark.slow(reason="a preparation and a probe over TLS for each answer")
def test_a_user_interface_at_another_address_is_not_judged(site: Site, knob: dict[str, Any]) -> None:
    site.faults["api-answer"] = {"for": "^GET /$", **knob}
    assert row(probe(site, "prepare"), "A1.4")["result"] == "not_probed"
    lose_quorum(site)
    found = row(probe(site, "probe"), "A1.4")
    assert found["result"] == "not_probed", found


def test_a_read_that_is_refused_is_stricter(prepared: Site) -> None:
    prepared.faults["api-answer"] = {"for": "^POST /crypto/v1/(encrypt|verify)$", "status": 503, "text": "no"}
    answer = probe(prepared, "probe")
    assert [row(answer, name)["result"] for name in ("A5.1", "A5.4", "A5.3")] == [
        "stricter",
        "stricter",
        "as_documented",
    ]
    assert row(answer, "A5.2")["result"] == "not_probed"


def test_the_probe_ends_when_the_quorum_is_back(prepared: Site) -> None:
    before = objects(prepared)

    def heal(name: str) -> None:
        if name == "refused-write":
            lose_quorum(prepared, there=True)

    prepared.backend.faults = heal
    answer = probe(prepared, "probe")
    forbidden = [one for one in answer.result["rows"] if one["article"] == "refused" and one["status"]]
    assert [one["id"] for one in forbidden] == ["F1.2"]
    assert row(answer, "F1.2")["reason"] == row(answer, "F1.3")["reason"] == "the global quorum is back"
    assert objects(prepared) == before


@pytest.mark.parametrize(
    ("knob", "result", "reason"),
    [
        ({"status": 200, "text": "<html>Sorry</html>"}, "not_probed", "not in DSM's format"),
        ({"status": 204}, "not_probed", "not in DSM's format"),
        ({"status": 302}, "not_probed", "not a DSM response"),
        ({"status": 200, "text": "x", "times-text": 5 << 20}, "not_probed", "was interrupted"),
        ({"status": 403, "text": "This operation requires approval"}, "not_probed", "approval"),
        ({"status": 400, "text": "no"}, "as_documented", "returned 400"),
        ({"status": 503, "seconds": 8}, "as_documented", "the outcome is unknown"),
    ],
    ids=["error page", "empty page", "redirect", "huge", "approval", "another status", "slow"],
)
def test_an_odd_answer_to_a_write(prepared: Site, knob: dict[str, Any], result: str, reason: str) -> None:
    prepared.faults["api-answer"] = {"for": "^POST /crypto/v1/derive$", **knob}
    answer = probe(prepared, "probe", user=None, password=None, timeout=4)
    found = row(answer, "F6.2")
    assert found["result"] == result and reason in found["reason"], found
    assert row(answer, "F1.1")["reason"] == "needs user and password"


def test_without_preparation_only_what_needs_no_object_is_tried(site: Site) -> None:
    lose_quorum(site)
    answer = probe(site, "probe")
    assert [row(answer, name)["result"] for name in ("A1.1", "A2.1", "F1.1", "F1.7")] == ["as_documented"] * 4
    assert "prepare" in row(answer, "A5.1")["reason"]


@pytest.fixture
def sent(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, str, str]]:
    """Method, path and body of every request, in order."""
    found: list[tuple[str, str, str]] = []
    real = client.ApiClient.request

    def spy(self: Any, method: str, path: str, body: Any = None, **more: Any) -> Any:
        found.append((method, path, json.dumps(body)))
        return real(self, method, path, body, **more)

    monkeypatch.setattr(client.ApiClient, "request", spy)
    return found


def test_the_quorum_is_asked_for_around_each_write_and_none_is_sent_twice(
    prepared: Site, sent: list[tuple[str, str, str]]
) -> None:
    answer = probe(prepared, "probe")
    tried = [one["status"] for one in answer.result["rows"] if one["article"] == "refused"].count(503)
    question = ("GET", "/sys/v1/health?consistency=quorum", "null")
    first = [method for method, _, _ in sent].index("PATCH")
    later = range(first, len(sent))
    writes = [number for number in later if sent[number][0] != "GET" and "session" not in sent[number][1]]
    assert len(writes) == tried == 22
    assert all(sent[number - 1] == question for number in writes)
    assert all(
        question in sent[number + 1 : after - 1]
        for number, after in zip(writes, [*writes[1:], len(sent)], strict=False)
    )
    assert len({sent[number] for number in writes}) == len(writes)


def test_no_session_stays_open_if_the_account_is_not_clear(site: Site, sent: list[tuple[str, str, str]]) -> None:
    site.call("POST", "/sys/v1/accounts", {"name": "Another"}, site.log_in())
    assert probe(site, "prepare", account_id=None).result["error_code"] == "ACCOUNT_NEEDED"
    paths = [path for _, path, _ in sent]
    assert paths.count("/sys/v1/session/auth") == paths.count("/sys/v1/session/terminate") == 2


def test_what_cannot_be_taken_back_is_told_and_cleaned_later(prepared: Site) -> None:
    prepared.faults["write-anyway"] = {"for": "^POST /sys/v1/apps$"}
    answer = probe(prepared, "probe")
    assert "could not be undone" in row(answer, "F1.3")["reason"] and answer.result["changed"]
    lose_quorum(prepared, there=True)
    assert len(probe(prepared, "clean").result["before"]["objects"]) == 17


def test_one_address_is_used_throughout(site: Site) -> None:
    found = pin_endpoint_address(client.ApiEndpoint("localhost", site.port))
    assert found == ("127.0.0.1", site.port, "localhost")


def test_check_mode_sends_nothing_that_writes(prepared: Site, sent: list[tuple[str, str, str]]) -> None:
    before = objects(prepared)
    planned = probe(prepared, "probe", check=True)
    assert row(planned, "F1.1")["reason"] == "would be tried" and not planned.result["changed"]
    lose_quorum(prepared, there=True)
    assert len(probe(prepared, "clean", check=True).result["before"]["objects"]) == 16
    state_file(prepared).unlink()
    planned = probe(prepared, "prepare", check=True)
    assert row(planned, "F1.1")["reason"] == "would be tried" and planned.result["changed"]
    sessions = {f"/sys/v1/session/{what}" for what in ("auth", "select_account", "terminate")}
    assert {path for method, path, _ in sent if method != "GET"} == sessions
    assert objects(prepared) == before and not state_file(prepared).exists()


@pytest.mark.parametrize("phase", ["prepare", "clean"])
def test_what_writes_waits_for_the_quorum(site: Site, phase: str) -> None:
    lose_quorum(site)
    assert [reason["code"] for reason in probe(site, phase).result["reasons"]] == ["NO_QUORUM"]


def test_foreign_objects_are_not_touched(site: Site) -> None:
    bearer = site.log_in(site.account_id)
    theirs = [
        {"name": "kmsops-probe-plans"},
        {"name": "kmsops-probe-0a1b2c3d-x"},
        {"name": "payments", "custom_metadata": {"kmsops-probe": "0a1b2c3d"}},
    ]
    ours = {"name": "kmsops-probe-0a1b2c3d-y", "custom_metadata": {"kmsops-probe": "0a1b2c3d"}}
    for body in theirs:
        site.call("POST", "/sys/v1/groups", body, bearer)
    before = objects(site)
    site.call("POST", "/sys/v1/groups", ours, bearer)
    assert probe(site, "clean").result["before"] == {"objects": ["group kmsops-probe-0a1b2c3d-y"]}
    assert objects(site) == before


def test_an_object_that_is_not_ours_is_not_changed(prepared: Site) -> None:
    """An edited state file, or one of another account, must not lead to changes of foreign objects."""
    state = state_file(prepared)
    record = json.loads(state.read_text())
    record["objects"]["group"]["id"] = prepared.group_id
    state.write_text(json.dumps(record))
    prepared.faults["write-anyway"] = {}
    answer = probe(prepared, "probe")
    assert row(answer, "F1.2")["result"] == "not_probed"


def test_an_interrupted_preparation_is_begun_anew(prepared: Site) -> None:
    lose_quorum(prepared, there=True)
    before = len(objects(prepared))
    record = json.loads(state_file(prepared).read_text())
    state_file(prepared).write_text(json.dumps({**record, "objects": {}, "ready": {}}))
    assert probe(prepared, "prepare").result["changed"] and len(objects(prepared)) == before
    answer = probe(prepared, "clean", user=None, password=None)
    assert answer.failed and "CREDENTIAL_NEEDED: user and password" in answer.result["msg"]


def test_a_record_that_is_none_is_refused(site: Site) -> None:
    state_file(site).write_text('{"schema": 99}')
    answer = probe(site, "prepare")
    assert answer.result["error_code"] == "RECORD_UNREADABLE" and "state_file" in answer.result["remedy"]


def test_a_record_may_have_a_relative_path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    ProbeStateFile("probe.json").write(run="0a1b2c3d")
    assert ProbeStateFile("probe.json").run == "0a1b2c3d"
    ProbeStateFile("probe.json").forget()
    assert list(tmp_path.iterdir()) == []


def test_a_member_is_not_invited(site: Site) -> None:
    answer = probe(site, "prepare", invite_email=USER)
    assert row(answer, "F3")["reason"] == f"{USER} is already a member of the account"
    assert site.log_in(site.account_id)


@pytest.mark.parametrize(
    ("options", "knob", "told"),
    [
        ({"api_key": "bm8tc3VjaDprZXk="}, {}, "api_key: Login to"),
        ({"password": "secret-that-expired"}, {}, "user and password: Login to"),
        ({}, {"status": 423, "text": "locked"}, "failed with status 423"),
        ({}, {"status": 302}, "status 302 from a firewall or proxy"),
        ({}, {"status": 204}, "did not return a session"),
        ({}, {"status": 200, "text": "<html>"}, "not from DSM: the response is a web page"),
        ({}, {"status": 200, "text": '{"access_token": "secret-token", "challenge": "x"}'}, "second factor"),
    ],
    ids=["wrong key", "expired password", "locked", "redirect", "empty page", "error page", "second factor"],
)
def test_a_credential_that_does_not_work_is_one_error(
    site: Site, options: dict[str, Any], knob: dict[str, Any], told: str
) -> None:
    if knob:
        site.faults["api-answer"] = {"for": "^POST /sys/v1/session/auth$", **knob}
    before = objects(site)
    answer = probe(site, "prepare", **options)
    assert answer.failed and told in answer.result["msg"] and answer.result["remedy"]
    assert all(secret not in answer.text for secret in ("secret-t", PASSWORD, site.api_key, "bm8tc3Vj"))
    assert objects(site) == before


@pytest.mark.parametrize(
    ("faults", "phase", "code"),
    [
        ({"api-certificate": {}}, "prepare", "API_CERTIFICATE"),
        ({"api-health": {"answer": "200"}}, "probe", "HEALTH_UNKNOWN"),
        ({"api-health": {"answer": "500"}}, "probe", "SERVICE_DOWN"),
        ({"api-health": {"answer": "500"}}, "clean", "SERVICE_DOWN"),
        ({}, "probe", "NOT_READ_ONLY"),
    ],
)
def test_a_phase_at_the_wrong_time_or_address(site: Site, faults: dict[str, Any], phase: str, code: str) -> None:
    site.faults.update(faults)
    answer = probe(site, phase)
    assert answer.failed and [reason["code"] for reason in answer.result["reasons"]] == [code]
    assert answer.result["reasons"][0]["remedy"]
