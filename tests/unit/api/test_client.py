# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API client: its requests, its checks of certificates and answers, and its error messages."""

from __future__ import annotations

import itertools
import re
import socket
import ssl
import subprocess
import threading
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from dsm_api import HOST, make_certificates

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api import client
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.client import ApiClient, ApiEndpoint, ApiError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._api.health import (
    HealthAnswer,
    classify_endpoint,
    drop_proxy_marks,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError

SECRET = "c2VjcmV0LWFwaS1rZXk="


class Scripted:
    """A TLS server that sends the same answer on every connection and records the requests."""

    def __init__(self, directory: Path, made: bool = False, **certificate: Any) -> None:
        if not made:
            make_certificates(directory, **certificate)
        self.ca_path = str(directory / "ca.crt")
        self.answer = b""
        self.answers: list[bytes] = []  # sent before ``answer``, one for each connection
        self.seen: list[bytes] = []
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(directory / "api.crt", directory / "api.key")
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = int(self._listener.getsockname()[1])
        self._context = context
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()

    def _serve(self) -> None:
        while True:
            try:
                raw, _peer = self._listener.accept()
            except OSError:
                return
            try:
                with self._context.wrap_socket(raw, server_side=True) as secured:
                    self.seen.append(_whole_request(secured))
                    secured.sendall(self.answers.pop(0) if self.answers else self.answer)
            except OSError:
                continue

    def api(self, host: str | None = HOST, timeout: float = 60.0) -> ApiClient:
        return ApiClient(ApiEndpoint("127.0.0.1", self.port, host), self.ca_path, timeout)

    def close(self) -> None:
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()
        self._thread.join(5)


def _whole_request(secured: ssl.SSLSocket) -> bytes:
    """Receive head and body of a request. An answer before the end of the body would break the connection."""
    sent = secured.recv(65536)
    length = re.search(rb"Content-Length: (\d+)", sent)
    while length and len(sent.partition(b"\r\n\r\n")[2]) < int(length[1]):
        sent += secured.recv(65536)
    return sent


@pytest.fixture
def server(tmp_path: Path) -> Iterator[Scripted]:
    found = Scripted(tmp_path)
    yield found
    found.close()


def http(status: int, body: bytes = b"", head: bytes = b"") -> bytes:
    return b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n%s\r\n%s" % (status, len(body), head, body)


def test_the_address_is_asked_under_the_name_that_clients_use(server: Scripted) -> None:
    server.answer = http(204)
    assert server.api().ask_health("quorum").status == 204
    sent = server.seen[0].decode()
    assert sent.startswith("GET /sys/v1/health?consistency=quorum HTTP/1.1\r\n")
    assert f"Host: {HOST}:{server.port}\r\n" in sent and "no-cache" in sent


def test_every_request_names_its_client(server: Scripted) -> None:
    server.answer = http(200, b'{"access_token": "bearer-1", "version": "5.4.2031"}')
    api = server.api()
    api.ask_health("plain")
    api.log_in(api_key=SECRET)
    api.version()
    api.log_out()
    assert [b"\r\nUser-Agent: kmsops.fortanix_dsm\r\n" in sent for sent in server.seen] == [True] * 4


PAGE = b"\n<!DOCTYPE html><title>secret words</title>"
OF_A_FIREWALL = {
    "page": http(403, PAGE),
    "page that asks for a login": http(401, PAGE),
    "page that hides the path": http(404, PAGE),
    "page with status 200": http(200, PAGE),
    "portal": http(302, head=b"Location: /portal\r\n"),
    "login of a proxy": http(407),
    "header": http(403, b'{"message": "Forbidden"}', b"x-amzn-ErrorType: ForbiddenException\r\n"),
}


@pytest.mark.parametrize("refusal", OF_A_FIREWALL.values(), ids=list(OF_A_FIREWALL))
def test_a_firewall_is_taken_neither_for_a_wrong_credential_nor_for_a_missing_key(
    server: Scripted, refusal: bytes
) -> None:
    server.answer = refusal
    api = server.api()
    for request in (lambda: api.log_in(api_key=SECRET), lambda: api.call("GET", "/crypto/v1/keys/1", allow=(404,))):
        with pytest.raises(ApiError, match="from a firewall or proxy, not from DSM") as caught:
            request()
        assert not re.search("credential|permission|secret words", str(caught.value.as_result()))


@pytest.mark.parametrize("status", [401, 403])
def test_a_refusal_in_plain_text_is_about_the_credential_unless_everybody_gets_it(
    server: Scripted, status: int
) -> None:
    refusal = http(status, b"access denied", b"Via: 1.1 balancer\r\n")
    server.answers = [refusal, http(204), refusal, refusal]
    with pytest.raises(ApiError, match="Login to") as caught:
        server.api().log_in(api_key=SECRET)
    assert "the credential is" in caught.value.remedy.lower()
    with pytest.raises(ApiError, match="from a firewall or proxy, not from DSM: the health check"):
        server.api().log_in(api_key=SECRET)


def test_the_error_page_of_a_balancer_still_means_that_the_service_is_down(server: Scripted) -> None:
    server.answer = http(503, PAGE)
    with pytest.raises(ApiError) as caught:
        server.api().log_in(api_key=SECRET)
    assert caught.value.remedy.startswith("The service cannot process logins")


def test_a_blocked_login_is_neither_a_refused_key_nor_a_failed_service(
    server: Scripted, monkeypatch: pytest.MonkeyPatch
) -> None:
    without_quorum = {"plain": HealthAnswer(204), "quorum": HealthAnswer(500), "all": HealthAnswer(500)}
    monkeypatch.setattr(ApiClient, "run_health_checks", lambda _api: without_quorum)
    server.answer = http(403, PAGE)
    verdict, _answers, reading = server.api().state(SECRET)
    assert (verdict.state, reading) == ("unknown", "blocked")


def test_another_name_in_the_certificate_is_not_trusted(server: Scripted) -> None:
    server.answer = http(204)
    answer = server.api("other.example.test").ask_health("plain")
    assert (answer.status, answer.failure) == (None, "tls")
    with pytest.raises(ApiError) as caught:
        server.api("other.example.test").version()
    told = caught.value.as_result()
    assert told["error_code"] == "API_TLS" and "right host" in told["remedy"]
    assert [one["code"] for one in told["reasons"]] == ["API_CERTIFICATE"]
    assert f"for {HOST}, localhost, 127.0.0.1, not for other.example.test" in told["msg"]
    assert b"".join(server.seen) == b"", "something was sent to a host that is not trusted"


def test_an_unknown_authority_is_not_trusted(server: Scripted, tmp_path: Path) -> None:
    (tmp_path / "other").mkdir()
    make_certificates(tmp_path / "other")
    api = ApiClient(ApiEndpoint("127.0.0.1", server.port, HOST), str(tmp_path / "other" / "ca.crt"))
    answer = api.ask_health("plain")
    assert answer.failure == "tls" and "signed by Test CA, which is not trusted here" in str(answer.why)
    assert "ca_path" in str(answer.remedy)


def test_an_authority_of_an_older_script_is_trusted_on_every_python(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """By default, Python 3.13 refuses a CA certificate whose basicConstraints are not critical."""
    before = ssl.create_default_context

    def strict(*args: Any, **more: Any) -> ssl.SSLContext:
        context = before(*args, **more)
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        return context

    monkeypatch.setattr(ssl, "create_default_context", strict)
    server = Scripted(tmp_path, critical=False)
    server.answer = http(204)
    try:
        assert server.api().ask_health("plain").status == 204
    finally:
        server.close()


def test_the_authority_that_signed_is_enough(tmp_path: Path) -> None:
    """The file has only the intermediate CA, not the root that signed it."""

    def openssl(command: str) -> None:
        subprocess.run(["openssl", *command.split()], cwd=tmp_path, check=True, capture_output=True)

    (tmp_path / "ca").write_text("basicConstraints=critical,CA:true\n")
    (tmp_path / "leaf").write_text(f"subjectAltName=DNS:{HOST}\n")
    openssl("req -x509 -newkey rsa:2048 -nodes -keyout root.key -out root.crt -days 9 -subj /CN=Root")
    for name, signer, extensions in (("ca", "root", "ca"), ("api", "ca", "leaf")):
        openssl(f"req -newkey rsa:2048 -nodes -keyout {name}.key -out {name}.csr -subj /CN={name}")
        openssl(
            f"x509 -req -in {name}.csr -CA {signer}.crt -CAkey {signer}.key -CAcreateserial -days 9 -out {name}.crt"
            f" -extfile {extensions}"
        )
    server = Scripted(tmp_path, made=True)
    server.answer = http(204)
    try:
        assert server.api().ask_health("plain").status == 204
    finally:
        server.close()


@pytest.mark.parametrize(
    "save",
    [
        lambda text: ("Autorit\u00e9 de certification\n" + text).encode("latin-1"),
        lambda text: ("Autorit\u00e9 de certification\n" + text).encode("utf-8-sig"),
        lambda text: ("\ufeff" + text).replace("\n", "\r\n").encode(),
    ],
    ids=["latin-1", "utf-8", "windows"],
)
def test_the_authority_is_read_however_it_was_saved(server: Scripted, save: Callable[[str], bytes]) -> None:
    server.answer = http(204)
    path = Path(server.ca_path)
    path.write_bytes(save(path.read_text()))
    assert server.api().ask_health("plain").status == 204


def test_what_is_wrong_with_the_file_of_the_authority_is_told(server: Scripted) -> None:
    path = Path(server.ca_path)
    text = path.read_text()
    lines = text.splitlines(keepends=True)
    for damaged, why in (
        (b"", "no certificate"),
        (path.with_name("api.key").read_bytes(), "no certificate"),
        ((text + text[:200]).encode(), "not enclosed"),
        ("".join([text, *lines[:3], *lines[4:]]).encode(), "missing or altered"),
        (text.encode("utf-16"), "UTF-16"),
        (ssl.PEM_cert_to_DER_cert(text), "binary"),
    ):
        path.write_bytes(damaged)
        with pytest.raises(DsmError) as caught:
            server.api()
        assert caught.value.code == "CA_UNREADABLE" and "dsm_api_ca" in caught.value.remedy
        assert why in caught.value.message and str(path) in caught.value.message


@pytest.mark.parametrize(
    ("certificate", "host", "words"),
    [
        ({"days": (-9, -2)}, HOST, ["expired on {-2}; this host's clock shows {0}"]),
        ({"days": (2, 9)}, HOST, ["is not valid before {2}; this host's clock shows {0}"]),
        ({"days": (-9, -2)}, "other.example.test", ["expired on {-2}", "not for other.example.test"]),
        ({"ca_days": (-9, -2)}, HOST, ["its CA, Test CA, has expired"]),
        ({"ca_days": (2, 9)}, HOST, ["its CA, Test CA, is not valid yet"]),
    ],
)
def test_everything_that_is_wrong_with_a_certificate_is_told(
    tmp_path: Path, certificate: dict[str, Any], host: str, words: list[str]
) -> None:
    today = datetime.now(UTC)
    server = Scripted(tmp_path, **certificate)
    try:
        with pytest.raises(ApiError) as caught:
            server.api(host).log_in(api_key=SECRET)
    finally:
        server.close()
    told = caught.value.as_result()
    assert len(told["reasons"]) == len(words)
    for reason, expected in zip(told["reasons"], words, strict=False):
        dates = re.sub(r"{(-?\d+)}", lambda day: f"{today + timedelta(days=int(day[1])):%Y-%m-%d}", expected)
        assert reason["code"] == "API_CERTIFICATE" and reason["remedy"]
        assert dates in re.sub(r" \d\d:\d\d UTC", "", reason["message"])
    assert b"".join(server.seen) == b""


def test_what_does_not_speak_tls_is_not_called_a_certificate_problem(tmp_path: Path) -> None:
    make_certificates(tmp_path)
    listener = socket.create_server(("127.0.0.1", 0))

    def answer() -> None:
        peer, _address = listener.accept()
        with peer:
            peer.recv(65536)
            peer.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")

    thread = threading.Thread(target=answer, daemon=True)
    thread.start()
    asked = ApiClient(ApiEndpoint("127.0.0.1", listener.getsockname()[1], HOST), str(tmp_path / "ca.crt")).ask_health(
        "plain"
    )
    thread.join(5)
    listener.close()
    assert asked.failure == "tls" and "certificate" not in f"{asked.why} {asked.remedy}"


@pytest.mark.parametrize(
    ("head", "who"),
    [
        (b"Age: 12\r\n", "a cache (Age: 12)"),
        (b"Age: 0\r\n", "a cache (Age: 0)"),
        (b"X-Cache: HIT from edge1\r\n", "a cache (X-Cache: HIT from edge1)"),
        (b"Via: 1.1 squid\r\n", "a proxy (Via: 1.1 squid)"),
        (b"X-Cache: MISS\r\n", None),
        (b"", None),
    ],
)
def test_what_a_cache_or_a_proxy_answers_proves_nothing(server: Scripted, head: bytes, who: str | None) -> None:
    server.answer = http(204, head=head)
    answers = server.api().run_health_checks()
    assert {answer.between for answer in answers.values()} == {who}
    assert classify_endpoint(answers).state == ("full" if who is None else "unknown")
    behind = classify_endpoint(drop_proxy_marks(answers)).state
    assert behind == ("unknown" if who and "cache" in who else "full"), "a load balancer is a proxy, and no cache"


def test_a_redirect_is_an_answer_and_is_not_followed(server: Scripted) -> None:
    server.answer = http(302, head=b"Location: https://127.0.0.1:1/\r\n")
    assert server.api().ask_health("plain").status == 302
    assert len(server.seen) == 1


@pytest.mark.parametrize(
    ("answer", "kind"),
    [
        (b"", "reset"),
        (b"SSH-2.0-OpenSSH\r\n", "body"),
        (b"HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhal", "reset"),
        (http(200, b"<html>"), "body"),
        (http(200, b"[]"), "body"),
        (http(200, b"{}"), "body"),
        (http(401, b"secret words"), "status"),
    ],
)
def test_answers_that_are_none_have_a_kind(server: Scripted, answer: bytes, kind: str) -> None:
    server.answer = answer
    with pytest.raises(ApiError) as caught:
        server.api().version()
    assert caught.value.kind == kind
    assert "secret words" not in str(caught.value) + str(caught.value.as_result())


def test_what_cannot_be_reached_has_a_kind(server: Scripted) -> None:
    unused = socket.create_server(("127.0.0.1", 0))
    port = unused.getsockname()[1]
    silent = ApiClient(ApiEndpoint("127.0.0.1", port), server.ca_path, timeout=0.2)
    assert silent.ask_health("plain").failure == "timeout"
    unused.close()
    assert silent.ask_health("plain").failure == "refused"
    assert ApiClient(ApiEndpoint("no-such-name.invalid"), server.ca_path).ask_health("plain").failure == "unresolved"


def test_a_session_is_opened_used_and_ended(server: Scripted) -> None:
    server.answer = http(200, b'{"access_token": "bearer-1", "version": "5.4.2031"}')
    api = server.api()
    api.log_in(api_key=SECRET)
    api.version()
    api.log_out()
    heads = [sent.decode() for sent in server.seen]
    assert f"Authorization: Basic {SECRET}\r\n" in heads[0]
    assert "Authorization: Bearer bearer-1\r\n" in heads[1]
    assert heads[2].startswith("POST /sys/v1/session/terminate")
    api.version()
    assert "Authorization" not in server.seen[3].decode()


SESSION = b'{"access_token": "bearer-1", "challenge": null, "allowed_mfa_methods": []}'


@pytest.mark.parametrize(
    "pending",
    [b'"challenge": {"u2f": {}}', b'"fido2_assertion_options": {"x": 1}', b'"allowed_mfa_methods": ["Fido2"]'],
)
def test_a_log_in_that_waits_for_a_second_factor_is_none(server: Scripted, pending: bytes) -> None:
    server.answers = [http(200, b'{"access_token": "bearer-1", ' + pending + b"}")]
    server.answer = http(204)
    api = server.api()
    with pytest.raises(ApiError) as caught:
        api.log_in(user="ops@example.test", password=SECRET)
    assert caught.value.code == "API_SECOND_FACTOR" and SECRET not in str(caught.value.as_result())
    assert server.seen[-1].startswith(b"POST /sys/v1/session/terminate")


def test_an_account_is_in_use_when_answers_are_about_it(server: Scripted) -> None:
    other, mine = http(200, b'[{"acct_id": "other"}]'), http(200, b'[{"acct_id": "mine"}]')
    server.answers = [http(200, SESSION), http(200, b"{}"), http(401), other, mine]
    server.api().log_in(user="ops@example.test", password=SECRET, account_id="mine")
    assert [sent.split()[1] for sent in server.seen[1:]] == [b"/sys/v1/session/select_account"] + [
        b"/sys/v1/groups?limit=1"
    ] * 3


@pytest.mark.parametrize("refused", [[http(403)], [http(200, b"{}"), http(500)]])
def test_a_log_in_that_fails_half_way_leaves_no_session_open(server: Scripted, refused: list[bytes]) -> None:
    server.answers = [http(200, SESSION), *refused]
    server.answer = http(204)
    with pytest.raises(ApiError):
        server.api().log_in(user="ops@example.test", password=SECRET, account_id="mine")
    assert server.seen[-1].startswith(b"POST /sys/v1/session/terminate") and b"Bearer bearer-1" in server.seen[-1]


def test_an_account_that_never_comes_into_use_is_an_error(server: Scripted, monkeypatch: pytest.MonkeyPatch) -> None:
    clock = SimpleNamespace(monotonic=itertools.count(step=25).__next__, sleep=lambda _seconds: None)
    monkeypatch.setattr(client, "time", clock)
    server.answers = [http(200, SESSION), http(200, b"{}")]
    server.answer = http(403)
    with pytest.raises(ApiError) as caught:
        server.api().log_in(user="ops@example.test", password=SECRET, account_id="mine")
    assert "The account mine was selected" in caught.value.message


def test_a_session_that_cannot_be_ended_is_nobodys_trouble(server: Scripted) -> None:
    server.answer = http(200, b'{"access_token": "bearer-1"}')
    api = server.api()
    api.log_in(api_key=SECRET)
    server.answer = b""
    api.log_out()


def test_an_api_key_may_end_with_a_line_break_but_not_have_one_inside(server: Scripted) -> None:
    server.answer = http(200, SESSION)
    server.api().log_in(f"{SECRET}\n")
    assert f"Basic {SECRET}\r\n".encode() in server.seen[-1]
    with pytest.raises(ApiError) as caught:
        server.api().log_in(f"{SECRET}\n{SECRET}")
    assert "The API key" in str(caught.value) and SECRET not in str(caught.value.as_result())
