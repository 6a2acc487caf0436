# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""health_info and canary against the stand-in's API over real TLS."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from dsm_api import HOST, Site
from module_run import Answer, run
from standin.vault import NotAllowed

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import client
from ansible_collections.kmsops.fortanix_dsm.plugins.modules import canary as canary_module


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    found = Site(tmp_path).open()
    yield found
    found.close()


@pytest.fixture
def app(site: Site) -> Site:
    return site.with_app()


def health(*sites: Site, **options: Any) -> Answer:
    endpoints = [dict(one.endpoint(), name=f"n{number}") for number, one in enumerate(sites, 1)]
    return run("health_info", {"endpoints": endpoints, "ca_path": sites[0].ca_path, **options})


def canary(site: Site, state: str, check: bool = False, **options: Any) -> Answer:
    given = {"endpoint": site.endpoint(), "ca_path": site.ca_path, "api_key": site.api_key, "state": state, **options}
    return run("canary", {name: value for name, value in given.items() if value is not None}, check=check)


@pytest.mark.parametrize(
    ("quorum", "everyone", "state"), [(True, True, "full"), (True, False, "degraded"), (False, False, "read_only")]
)
def test_health_is_told_from_three_answers(site: Site, quorum: bool, everyone: bool, state: str) -> None:
    site.store.quorum, site.store.all = quorum, everyone
    answer = health(site)
    assert answer.result["endpoints"][0]["state"] == state
    assert answer.result["summary"]["state"] == state
    assert answer.result["summary"]["writable"] is quorum
    assert set(answer.result["endpoints"][0]["answers"]) == {"plain", "quorum", "all"}


def test_read_only_needs_a_request_that_reads(app: Site) -> None:
    app.store.quorum = app.store.all = False
    assert health(app).result["endpoints"][0]["confirmed_by"] == "version"
    by_login = health(app, api_key="bm90OmEga2V5").result["endpoints"][0]
    assert (by_login["state"], by_login["confirmed_by"]) == ("unknown", None)


def test_only_the_three_documented_questions_are_sent(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    sent: list[str] = []
    real = client.ApiClient.request

    def spy(self: Any, method: str, path: str, *rest: Any, **more: Any) -> Any:
        sent.append(path)
        return real(self, method, path, *rest, **more)

    monkeypatch.setattr(client.ApiClient, "request", spy)
    site.store.quorum = site.store.all = False
    health(site)
    allowed = {"/sys/v1/health", "/sys/v1/health?consistency=quorum", "/sys/v1/health?consistency=all"}
    assert set(sent) - {"/sys/v1/version"} == allowed


def test_a_closed_service_is_down_and_nobody_is_unreachable(tmp_path: Path, site: Site) -> None:
    sealed = Site(tmp_path)
    answer = health(site, sealed)
    assert [one["state"] for one in answer.result["endpoints"]] == ["full", "down"]
    assert answer.result["summary"]["state"] == "degraded"
    sealed.close()
    assert health(site, sealed).result["endpoints"][1]["state"] == "unreachable"


def test_a_wrong_certificate_is_never_health(site: Site) -> None:
    site.faults["api-certificate"] = {}
    answer = health(site).result["endpoints"][0]
    assert (answer["state"], answer["answers"]["plain"]["failure"]) == ("unknown", "tls")
    assert "signed by not-this-one.invalid, which is not trusted here" in answer["reason"]
    assert answer["answers"]["all"]["why"] in answer["reason"] and "ca_path" in answer["answers"]["all"]["remedy"]


@pytest.mark.parametrize(("status", "state"), [("200", "unknown"), ("302", "unknown"), ("500", "down")])
def test_other_answers_than_204_are_never_health(site: Site, status: str, state: str) -> None:
    site.faults["api-health"] = {"answer": status}
    assert health(site).result["endpoints"][0]["state"] == state


def test_a_ca_that_cannot_be_read_is_an_error_and_not_a_state(site: Site, tmp_path: Path) -> None:
    (tmp_path / "empty.pem").write_text("")
    for wrong in ("/nonexistent.pem", str(tmp_path / "empty.pem")):
        answer = run("health_info", {"endpoints": [dict(site.endpoint(), name="n1")], "ca_path": wrong})
        assert answer.failed and answer.result["error_code"] == "CA_UNREADABLE"


def test_the_ca_may_be_given_as_text(site: Site) -> None:
    text = Path(site.ca_path).read_text()
    answer = run("health_info", {"endpoints": [dict(site.endpoint(), name="n1")], "ca_pem": text})
    assert answer.result["summary"]["state"] == "full"


def test_two_clusters_that_serve_are_a_split_brain(site: Site) -> None:
    endpoints = [dict(site.endpoint(), name="a", cluster="f1"), dict(site.endpoint(), name="b", cluster="f2")]
    answer = run("health_info", {"endpoints": endpoints, "ca_path": site.ca_path})
    assert answer.result["summary"]["state"] == "split_brain"
    assert answer.result["summary"]["writable"] is False


def test_the_service_name_is_resolved_and_every_address_is_asked(site: Site) -> None:
    answer = run("health_info", {"service_name": "localhost", "service_port": site.port, "ca_path": site.ca_path})
    states = {one["address"]: one["state"] for one in answer.result["endpoints"]}
    assert states["127.0.0.1"] == "full"
    unknown = run("health_info", {"service_name": "no-such-name.invalid", "ca_path": site.ca_path}).result
    assert unknown["endpoints"][0]["state"] == "unreachable"


def test_a_canary_comes_back_from_a_backup_and_tells_its_age(app: Site, tmp_path: Path) -> None:
    first = canary(app, "written").result
    backup = app.copy_of_database()
    second = canary(app, "written").result
    assert (first["sequence"], second["sequence"]) == (1, 2)
    restored = Site(tmp_path, backup).open()
    restored.api_key = app.api_key
    try:
        proved = canary(restored, "proved", reference_time="2100-01-01T00:00:00Z").result
        assert proved["proofs"] == {"decrypt": True, "mac": True, "signature": True}
        assert (proved["sequence"], proved["written_at"]) == (1, first["written_at"])
        assert proved["known_answers"] == first["known_answers"]
        assert proved["recovery_point_seconds"] > 2_000_000_000
        too_old = canary(restored, "proved", minimum_sequence=2)
        assert too_old.failed
        assert [one["code"] for one in too_old.result["reasons"]] == ["CANARY_TOO_OLD"]
    finally:
        restored.close()


def test_what_was_written_through_one_address_is_expected_through_the_other(app: Site, tmp_path: Path) -> None:
    canary(app, "written")
    other = Site(tmp_path, app.copy_of_database()).open()
    other.api_key = app.api_key
    try:
        # Both clusters have the same keys and the same sequence, and may write in the same second.
        here, there = canary(app, "written").result, canary(other, "written").result
        assert here["sequence"] == there["sequence"] == 2
        assert canary(app, "proved", expected=here["writing"]).result["writing"] == here["writing"]
        answer = canary(other, "proved", expected=here["writing"])
    finally:
        other.close()
    assert answer.failed and answer.result["error_code"] == "CANARY_OTHER_WRITING"
    assert here["writing"] in answer.result["msg"] and there["writing"] in answer.result["msg"]


@pytest.mark.parametrize("expected", ["5f0c2ab49d1e7c33", ""])
def test_nothing_written_is_never_what_was_expected(app: Site, expected: str) -> None:
    assert canary(app, "proved", expected=expected).result["error_code"] == "CANARY_OTHER_WRITING"


def test_a_canary_of_other_keys_is_not_proved(app: Site) -> None:
    written = canary(app, "written").result
    # The marker of this canary gets the MAC of another one, as after a restore that mixes two backups.
    other = canary(app, "written", name="other").result
    from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.canary_rules import CanaryMarker
    from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.client import ApiClient, ApiEndpoint

    mixed = CanaryMarker(
        sequence=written["sequence"],
        written_at=written["written_at"],
        **{**written["known_answers"], "mac": other["known_answers"]["mac"]},
    )
    api = ApiClient(ApiEndpoint("127.0.0.1", app.port, HOST), app.ca_path)
    api.log_in(api_key=app.api_key)
    api.call("PATCH", "/crypto/v1/keys/" + written["keys"]["cipher"], {"custom_metadata": mixed.as_metadata()})
    answer = canary(app, "proved")
    assert answer.failed and answer.result["error_code"] == "CANARY_NOT_PROVED"
    assert answer.result["details"]["proofs"] == {"decrypt": True, "mac": False, "signature": True}


def test_a_canary_that_is_not_there_is_not_proved(app: Site) -> None:
    answer = canary(app, "proved")
    assert answer.failed
    assert [one["code"] for one in answer.result["reasons"]] == ["CANARY_KEY_MISSING"] * 3


def test_present_makes_keys_once_and_check_mode_makes_none(app: Site) -> None:
    planned = canary(app, "present", check=True).result
    assert planned["changed"] and planned["keys"] == {"cipher": None, "mac": None, "signature": None}
    assert canary(app, "present").result["changed"]
    again = canary(app, "present")
    assert again.result["changed"] is False and again.result["before"] == again.result["after"]
    assert [one["code"] for one in canary(app, "proved").result["reasons"]] == ["CANARY_NEVER_WRITTEN"]


def test_check_mode_predicts_the_next_sequence(app: Site) -> None:
    canary(app, "written")
    planned = canary(app, "written", check=True).result
    assert (planned["changed"], planned["sequence"], planned["written_at"]) == (True, 2, None)
    assert canary(app, "proved").result["sequence"] == 1


def test_a_user_makes_the_keys_and_an_app_uses_them(app: Site) -> None:
    user = {"api_key": None, "user": "ops@example.test", "password": "correct horse"}
    made = canary(app, "present", account_id=app.account_id, group_id=app.group_id, **user)
    assert made.result["changed"], made.text
    assert canary(app, "written").result["keys"] == made.result["keys"]


def test_what_only_an_app_can_do_is_refused_before_anything_is_asked(app: Site) -> None:
    app.close()
    user = {"api_key": None, "user": "ops@example.test", "password": "correct horse"}
    for state, codes in (("written", ["APP_NEEDED"]), ("proved", ["APP_NEEDED"]), ("present", ["ACCOUNT_NEEDED"])):
        answer = canary(app, state, **user)
        assert [one["code"] for one in answer.result["reasons"]] == codes
    everything = canary(app, "proved", reference_time="yesterday", **user).result["reasons"]
    assert [one["code"] for one in everything] == ["TIME_INVALID", "APP_NEEDED"]


@pytest.mark.parametrize("copied", [True, False])
def test_a_canary_is_proved_after_a_rotation_of_its_keys(app: Site, copied: bool) -> None:
    written = canary(app, "written").result
    for suffix in ("", "-mac", "-sign"):
        app.rotate("kmsops-canary" + suffix, copied)
    proved = canary(app, "proved", expected=written["writing"]).result
    assert proved["keys"] == written["keys"]
    # The next value is written with the new keys, because the old ones may be deactivated.
    again = canary(app, "written").result
    assert again["sequence"] == 2 and not set(again["keys"].values()) & set(written["keys"].values())
    assert canary(app, "proved").result["writing"] == again["writing"]


def test_a_canary_of_an_earlier_release_is_proved(app: Site) -> None:
    written = canary(app, "written").result
    app.edit_metadata(
        "kmsops-canary", lambda found: {key: found[key] for key in found if key[-5:] not in ("-name", "-keys")}
    )
    assert canary(app, "proved").result["sequence"] == written["sequence"]


def test_what_others_keep_in_the_metadata_survives_a_write(app: Site) -> None:
    canary(app, "present")
    app.edit_metadata("kmsops-canary", lambda found: {**found, "owner": "payments"})
    canary(app, "written")
    canary(app, "written")
    found = app.edit_metadata("kmsops-canary", dict)
    assert (found["owner"], found["kmsops-canary-sequence"]) == ("payments", "2")


@pytest.mark.parametrize(
    ("told", "remedy"), [("This operation requires approval", "quorum policy"), ("no permission", "permissions")]
)
def test_a_403_is_no_proof_against_a_backup(app: Site, monkeypatch: pytest.MonkeyPatch, told: str, remedy: str) -> None:
    canary(app, "written")

    def refuse(*_request: Any) -> None:
        raise NotAllowed(told)

    monkeypatch.setattr(app.backend.vault(), "verify", refuse)
    result = canary(app, "proved").result
    assert (result["error_code"], result["details"]["status"]) == ("API_STATUS", 403)
    assert remedy in result["remedy"] and "backup" not in result["msg"] + result["remedy"]


@pytest.mark.parametrize("secret", ["d3Jvbmc6Y3JlZGVudGlhbA==", "not base64 at all"])
def test_a_refused_log_in_tells_nothing_about_the_credential(app: Site, secret: str) -> None:
    app.api_key = secret
    answer = canary(app, "proved")
    assert answer.failed and answer.result["error_code"] == "API_STATUS"
    assert secret not in answer.text


@pytest.fixture
def pauses(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """The pauses of the canary module, which only advance its clock."""
    found: list[float] = []
    monkeypatch.setattr(canary_module, "time", SimpleNamespace(sleep=found.append, monotonic=lambda: sum(found)))
    return found


def disturb(monkeypatch: pytest.MonkeyPatch, ending: str, *answers: client.ApiResponse | client.ApiError) -> None:
    """Give these answers to the next requests whose path has this ending."""
    real, left = client.ApiClient.request, list(answers)

    def request(self: Any, method: str, path: str, *rest: Any, **more: Any) -> Any:
        answer = left.pop(0) if left and path.endswith(ending) else real(self, method, path, *rest, **more)
        if isinstance(answer, Exception):
            raise answer
        return answer

    monkeypatch.setattr(client.ApiClient, "request", request)


@pytest.mark.parametrize(
    ("ending", "answer"),
    [
        ("/auth", client.ApiResponse(429, b"")),
        ("/decrypt", client.ApiResponse(503, b"")),
        ("/info", client.ApiResponse(429, b"<html>", intercepted="the response is a web page")),
        ("/macverify", client.ApiError("interrupted", "reset")),
    ],
)
def test_a_check_outlasts_a_busy_service(
    app: Site, monkeypatch: pytest.MonkeyPatch, pauses: list[float], ending: str, answer: Any
) -> None:
    canary(app, "written")
    disturb(monkeypatch, ending, answer, answer)
    assert canary(app, "proved", patience=60).result["sequence"] == 1
    assert len(pauses) == 2


@pytest.mark.parametrize(
    ("state", "ending", "answer", "code", "waited"),
    [
        ("proved", "/auth", client.ApiResponse(503, b""), "API_STATUS", 60),
        ("proved", "/auth", client.ApiResponse(401, b""), "API_STATUS", 0),
        ("proved", "/auth", client.ApiError("untrusted", "tls"), "API_TLS", 0),
        ("proved", "/decrypt", client.ApiResponse(400, b""), "CANARY_NOT_PROVED", 0),
        ("proved", "/macverify", client.ApiResponse(200, b'{"result": false}'), "CANARY_NOT_PROVED", 0),
        ("written", "/encrypt", client.ApiResponse(503, b""), "API_STATUS", 0),
    ],
)
def test_only_a_check_without_a_definite_answer_is_retried(
    app: Site,
    monkeypatch: pytest.MonkeyPatch,
    pauses: list[float],
    state: str,
    ending: str,
    answer: Any,
    code: str,
    waited: int,
) -> None:
    canary(app, "written")
    disturb(monkeypatch, ending, *[answer] * 20)
    assert canary(app, state, patience=60).result["error_code"] == code
    assert sum(pauses) == waited


def test_a_time_without_zone_is_refused_before_anything_is_asked(app: Site) -> None:
    answer = canary(app, "proved", reference_time="2026-11-22T00:00:00")
    assert answer.failed and answer.result["error_code"] == "TIME_INVALID"


def test_writing_without_quorum_fails_and_leaves_the_old_canary(app: Site) -> None:
    canary(app, "written")
    app.store.quorum = False
    answer = canary(app, "written")
    assert answer.failed and answer.result["details"]["status"] // 100 == 5
    app.store.quorum = True
    assert canary(app, "proved").result["sequence"] == 1
