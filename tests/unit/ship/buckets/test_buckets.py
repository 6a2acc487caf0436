# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store pulls from mocks of S3 and Azure that have odd keys and faults. Real servers: tests/integration/buckets."""

from __future__ import annotations

import base64
import json
import os
import random
import re
import socket
import syslog
import threading
import types
from collections.abc import Iterator
from importlib import metadata
from pathlib import Path
from typing import Any

import module_run
import pytest
from bucket_mock import KEYS, NAME, Answer, Asked, Bucket, Metadata, error
from fake_clock import FakeClock

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import endpoint
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.buckets import (
    bucket_failures,
    bucket_requests,
    instance_role,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.buckets.bucket_access import BucketAccess

only_s3 = pytest.mark.parametrize("place", ["s3"], indirect=True)
only_azure = pytest.mark.parametrize("place", ["azure"], indirect=True)


def content(seed: object) -> bytes:
    return random.Random(str(seed)).randbytes(70_000)


class Place:
    """A bucket and a store."""

    def __init__(self, bucket: Bucket, store: Path) -> None:
        self.bucket = bucket
        self.store = store

    def ship(self, path: str = "/production/*", settings: Any = (), credentials: Any = (), **more: Any) -> Any:
        """Run the module, and check that it shows no secret."""
        source = {"bucket": {**self.bucket.settings, **dict(settings)}, "path": path}
        given = {"store": str(self.store), "cluster": {"fingerprint": "ab" * 32}, "quiet": 0, "sources": [source]}
        given["bucket_credentials"] = {NAME: {**self.bucket.credentials, **dict(credentials)}}
        result = module_run.run("backup_ship", {**given, **more}).result
        assert "canary" not in json.dumps(result)
        return result

    def stored(self) -> dict[str, bytes]:
        files = self.store.glob("*/backups/*/data/**/*")
        return {str(path).partition("/data/")[2]: path.read_bytes() for path in files if path.is_file()}

    def refuse_reads(self, answer: Answer, ending: str = "") -> None:
        self.bucket.instead = lambda asked: answer if asked.key and asked.key.endswith(ending) else None


@pytest.fixture(autouse=True)
def roles(monkeypatch: pytest.MonkeyPatch) -> Iterator[Metadata]:
    """The metadata service. Every name is this machine, and no other address can be reached."""
    look_up = socket.getaddrinfo

    def on_loopback(host: str, *more: Any, **options: Any) -> Any:
        assert host == "127.0.0.1" or host.endswith(".test"), host
        return look_up("127.0.0.1", *more, **options)

    monkeypatch.setattr(socket, "getaddrinfo", on_loopback)
    monkeypatch.setattr(syslog, "syslog", lambda _level, _line: None)
    monkeypatch.setattr(endpoint, "time", types.SimpleNamespace(sleep=lambda _seconds: None))
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    with Metadata().running() as server:
        monkeypatch.setattr(instance_role, "ADDRESS", server.server_address)
        monkeypatch.setenv("AWS_EC2_METADATA_SERVICE_ENDPOINT", server.url)
        yield server


@pytest.fixture(params=["s3", "azure"])
def place(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Place]:
    (tmp_path / "store").mkdir()
    with Bucket(request.param).running() as bucket:
        yield Place(bucket, tmp_path / "store")


@pytest.fixture
def filled(place: Place) -> Place:
    place.bucket.put("production/one", content(1))
    return place


# -- keys --


@pytest.mark.parametrize(
    ("key", "path"),
    [
        ("production//one", "/production/*"),
        ("/production/one", "production/*"),
        ("//production///one", "/production/*"),
        ("/dsm//production/one", "/dsm/production/*"),
        ("dsm//production/one", "/dsm//production/*"),
        ("/production//one", "/production/one"),
        ("/one", "/*"),
    ],
)
def test_extra_slashes_hide_no_backup(place: Place, key: str, path: str) -> None:
    place.bucket.put(key, content(1))
    assert not place.ship(path, state="listed").get("failed")
    assert not place.ship(path).get("failed")
    assert place.stored() == {"one": content(1)}
    assert not place.ship(path)["changed"]


def test_keys_with_and_without_a_leading_slash_are_shipped_together(filled: Place) -> None:
    filled.bucket.put("/production/two +%2F?#&ü", content(2))
    filled.bucket.put("production//one", content(1))
    filled.bucket.page = 1
    assert not filled.ship().get("failed")
    assert filled.stored() == {"one": content(1), "two +%2F?#&ü": content(2)}


def test_folder_markers_are_no_files(place: Place) -> None:
    for marker in ("", "/", "/b", "/b/", "/b/node", "/b_$folder$", "/next/"):
        place.bucket.put(f"production{marker}", b"")
    place.bucket.put("production/b/node/", b"\n")
    place.bucket.put("production/b/node/data", content(1))
    assert not place.ship().get("failed")
    assert place.stored() == {"node/data": content(1)}


@only_azure
def test_an_empty_directory_of_a_hierarchical_namespace_is_no_backup(filled: Place) -> None:
    filled.bucket.put("production/next", b"", storage_class="folder")
    assert not filled.ship().get("failed")


@pytest.mark.parametrize(
    ("keys", "code"),
    [
        (["production/a", "production//a"], "LISTED_TWICE"),
        (["production/a", "production/a/b"], "LISTED_TWICE"),
        (["production/d/a", "production/d/a/b"], "LISTED_TWICE"),
        (["production/d/../../a"], "BAD_NAME"),
    ],
)
def test_the_check_refuses_what_a_shipment_refuses(place: Place, keys: list[str], code: str) -> None:
    for key in keys:
        place.bucket.put(key, content(key))
    assert place.ship(state="listed")["error_code"] == code
    assert code in [reason["code"] for reason in place.ship()["reasons"]]
    assert place.stored() == {}


def test_the_check_names_what_a_shipment_would_have_to_accept(filled: Place) -> None:
    filled.bucket.put("production/tiny", b"hello")
    (note,) = filled.ship(state="listed")["notes"]
    assert note.startswith("TOO_SMALL: /production/tiny ")
    assert filled.ship("/production/../*", state="listed")["error_code"] == "BAD_SOURCE"


@pytest.mark.parametrize("prefix", ["production/", "/production/", "dsm/site/production/"])
@pytest.mark.parametrize("wildcard", ["*", ""])
def test_credentials_may_be_limited_to_the_prefix(place: Place, prefix: str, wildcard: str) -> None:
    place.bucket.put(f"{prefix}one", content(1))
    denied = error(403, "AccessDenied")
    place.bucket.instead = lambda asked: None if (asked.key or asked.prefix or "").startswith(prefix) else denied
    assert not place.ship(prefix + wildcard).get("failed")
    assert place.stored() == {"one": content(1)}


# -- errors --


@pytest.mark.parametrize(
    ("answer", "code", "words"),
    [
        (error(403, "AccessDenied"), "BUCKET_DENIED", "cannot be read with these credentials"),
        (error(403, "AuthorizationPermissionMismatch"), "BUCKET_DENIED", "cannot be read with these credentials"),
        (error(403, "AccessDenied", "not authorized to perform: kms:Decrypt"), "BUCKET_DENIED", "KMS key"),
        (error(400, "KMS.DisabledException"), "BUCKET_DENIED", "KMS key"),
        (error(403, "KeyVaultEncryptionKeyNotFound"), "BUCKET_DENIED", "KMS key"),
        (error(400, "ExpiredToken"), "BUCKET_DENIED", "rejected the credentials"),
        (error(403, "RequestTimeTooSkewed"), "CLOCK_SKEW", "the store's clock"),
        (error(403, "InvalidObjectState"), "ARCHIVED", "is archived"),
        (error(409, "BlobArchived"), "ARCHIVED", "is archived"),
        (error(404, "NoSuchKey"), "SOURCE_CHANGED", "no longer exists"),
        (error(503, "SlowDown"), "CONNECTION_LOST", "cannot currently be read"),
        (error(400, "SomethingNew"), "SOURCE_UNREADABLE", "cannot be read"),
    ],
    ids=lambda value: value.headers["x-ms-error-code"] if isinstance(value, Answer) else "",
)
def test_a_refused_read_is_explained(filled: Place, answer: Answer, code: str, words: str) -> None:
    filled.refuse_reads(answer)
    result = filled.ship()
    assert result["error_code"] == code
    assert words in result["msg"]
    assert answer.status == 404 or answer.headers["x-ms-error-code"] in result["msg"]
    assert filled.ship(state="listed")["error_code"] == code


@pytest.mark.parametrize(
    ("answer", "code", "words"),
    [
        (error(403, "AccessDenied"), "BUCKET_DENIED", "cannot be listed with these credentials"),
        (Answer(403), "BUCKET_DENIED", "HTTP 403"),
        (error(404, "NoSuchBucket"), "SOURCE_UNREADABLE", "NoSuchBucket"),
        (Answer(200, b"<html><body>Log in</body></html>"), "SOURCE_UNREADABLE", "at this endpoint"),
        (Answer(502, b"<html>Bad gateway"), "CONNECTION_LOST", "HTTP 502"),
        (Answer(403, b"<html>Blocked"), "BUCKET_DENIED", "HTTP 403"),
        (Answer(407), "BUCKET_DENIED", "proxy"),
    ],
    ids=lambda value: str(value.status) if isinstance(value, Answer) else "",
)
def test_a_refused_listing_is_explained(filled: Place, answer: Answer, code: str, words: str) -> None:
    filled.bucket.instead = lambda _asked: answer
    result = filled.ship()
    assert result["error_code"] == code
    assert words in result["msg"]
    assert len(filled.bucket.asked) <= 4


PAGE = b"<!DOCTYPE html><html><body>Log in<br></body></html>"


@pytest.mark.parametrize(
    ("answer", "code", "words"),
    [
        (Answer(302, b"", {"Location": "/login"}), "SOURCE_UNREADABLE", "requires a login"),
        (Answer(301, PAGE, {"Location": "/login"}), "SOURCE_UNREADABLE", "requires a login"),
        (Answer(403, PAGE, {"Content-Type": "text/html"}), "BUCKET_DENIED", "firewall, proxy or gateway"),
        (error(403, "AuthorizationFailure"), "BUCKET_DENIED", "network rules"),
    ],
    ids=["redirection", "redirection with a page", "block page", "network rules"],
)
@pytest.mark.parametrize("lets_list", [False, True])
def test_what_stands_before_the_bucket_is_named(
    filled: Place, answer: Answer, code: str, words: str, lets_list: bool
) -> None:
    filled.bucket.instead = lambda asked: None if lets_list and not asked.key else answer
    result = filled.ship()
    assert result["error_code"] == code
    assert f"HTTP {answer.status}" in result["msg"]
    assert words in result["reasons"][0]["remedy"]
    assert len(filled.bucket.asked) <= 8


def test_a_login_page_is_no_fault_of_the_server(filled: Place) -> None:
    filled.bucket.instead = lambda _asked: Answer(200, PAGE, {"Content-Type": "text/html"})
    result = filled.ship()
    assert result["error_code"] == "SOURCE_UNREADABLE"
    assert "HTTP 200 web page" in result["msg"]


def test_secrets_that_a_server_repeats_are_hidden(filled: Place) -> None:
    said = "canary/sig+1 canary%2Fsig%2B1" if filled.bucket.kind == "azure" else "canary-id canary%2Fsecret%2B1"
    filled.bucket.instead = lambda asked: error(403, "AccessDenied", f"{said} {asked.target}")
    assert "(hidden) (hidden)" in filled.ship()["msg"]


@only_s3
@pytest.mark.parametrize("name", ["session_token", "access_key_id", "secret_access_key"])
@pytest.mark.parametrize("inside", ["\n", "\r\n", "\u200b"])
def test_a_line_break_in_a_credential_is_named(filled: Place, name: str, inside: str) -> None:
    result = filled.ship(credentials={name: f"canary-first{inside}canary-second"})
    assert result["error_code"] == "BUCKET_CREDENTIALS"
    assert f"{name} contains a line break" in result["msg"]
    assert filled.bucket.asked == []


@only_azure
@pytest.mark.parametrize(
    ("token", "words"),
    [
        (base64.b64encode(b"the key of an account").decode(), "account key"),
        ("DefaultEndpointsProtocol=https;AccountName=a;AccountKey=canary==", "connection string"),
        ("BlobEndpoint=https://blob.test/;SharedAccessSignature=sp=rl&sig=canary", "connection string"),
        ("sp=rl&sv=canary", "no signature"),
    ],
)
def test_what_is_no_sas_token_is_named_and_not_sent(filled: Place, token: str, words: str) -> None:
    result = filled.ship(credentials={"sas_token": token})
    assert result["error_code"] == "BUCKET_CREDENTIALS"
    assert words in result["msg"]
    assert filled.bucket.asked == []


@only_azure
@pytest.mark.parametrize(
    "token", ["https://blob.test/backups?sp=rl&sig=canary", "sp=rl&si\n  g=can\r\nary\n", '"?sp=rl&amp;sig=canary"']
)
def test_a_sas_token_is_taken_as_it_is_pasted(filled: Place, token: str) -> None:
    assert not filled.ship(credentials={"sas_token": token}).get("failed")
    assert all(re.search(r"[?&]sp=rl&sig=canary(&|$)", asked.target) for asked in filled.bucket.asked)


@only_azure
def test_a_refusal_quotes_the_expiry_of_the_token(filled: Place) -> None:
    filled.bucket.instead = lambda _asked: error(403, "AuthenticationFailed")
    result = filled.ship(credentials={"sas_token": "sp=rl&se=2020-01-01T00%3A00%3A00Z&sig=canary"})
    assert "2020-01-01T00:00:00Z" in result["msg"]


@only_s3
def test_a_bucket_is_followed_to_its_region_or_that_is_named(filled: Place) -> None:
    elsewhere = Answer(400, b"<Error><Code>AuthorizationHeaderMalformed</Code><Region>eu-west-1</Region></Error>")
    filled.bucket.instead = lambda _asked: elsewhere
    refused = filled.ship()
    assert refused["error_code"] == "BUCKET_REGION"
    assert "eu-west-1" in refused["msg"]
    filled.bucket.instead = lambda asked: None if "/eu-west-1/" in asked.headers["Authorization"] else elsewhere
    filled.ship()
    assert filled.stored() == {"one": content(1)}


def test_a_server_that_is_busy_for_a_moment_is_asked_again(filled: Place) -> None:
    faults = {False: [error(500, "InternalError")], True: [error(503, "SlowDown")] * 3}
    filled.bucket.instead = lambda asked: (faults[bool(asked.key)] or [None]).pop()
    assert not filled.ship().get("failed")
    assert faults == {False: [], True: []}


def test_a_listing_has_a_deadline(filled: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(bucket_requests, "SHORTEST_DEADLINE", 0.0)
    over = threading.Event()
    filled.bucket.instead = lambda _asked: Answer(500) if over.wait() else None
    try:
        result = filled.ship(connect_timeout=0.1, stall_timeout=3600)
    finally:
        over.set()
    assert result["error_code"] == "CONNECTION_LOST"
    assert "no listing within" in result["msg"]


def test_a_closed_port_is_named(filled: Place) -> None:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        result = filled.ship(settings={"endpoint": f"http://127.0.0.1:{closed.getsockname()[1]}"})
    assert result["error_code"] == "CONNECTION_LOST"
    assert "connection refused" in result["msg"]


@pytest.mark.parametrize("installed", ["1.26.27", None])
def test_a_store_without_the_sdk_is_told_what_installs_it(
    filled: Place, monkeypatch: pytest.MonkeyPatch, installed: str | None
) -> None:
    def version(name: str) -> str:
        if not installed:
            raise metadata.PackageNotFoundError(name)
        return installed

    monkeypatch.setattr(metadata, "version", version)
    result = filled.ship()
    assert result["error_code"] == "NO_RCLONE"
    assert "ship_backups" in result["remedy"]


def test_a_missing_ca_file_is_named(filled: Place, tmp_path: Path) -> None:
    result = filled.ship(settings={"ca_file": str(tmp_path / "ca.pem")})
    assert result["error_code"] == "BUCKET_CERTIFICATE"
    assert "ca.pem" in result["msg"]


# -- archives --


@pytest.mark.parametrize("archived", ["large", "small", "SHA256SUMS"])
def test_an_older_backup_that_proves_archived_stays_in_the_bucket(filled: Place, archived: str) -> None:
    for name, data in (("large", content(2) * 2), ("small", content(3)), ("SHA256SUMS", b"none")):
        filled.bucket.put(f"production/june/{name}", data, 10**7, "INTELLIGENT_TIERING")
    filled.refuse_reads(error(403, "InvalidObjectState"), archived)
    for changed in (True, False):
        result = filled.ship()
        assert not result.get("failed"), result["msg"]
        assert result["changed"] is changed
        assert [note for note in result["notes"] if note.startswith("ARCHIVED") and "june" in note]
    assert filled.stored() == {"one": content(1)}
    assert list(filled.store.glob("*/incoming/*")) == []


@only_s3
@pytest.mark.parametrize("in_progress", ["false", "true", None])
def test_an_older_backup_is_fetched_once_it_is_restored(filled: Place, in_progress: str | None) -> None:
    filled.bucket.put("production/june", content(2), 10**7, "GLACIER")
    status = f"GLACIER</StorageClass><RestoreStatus><IsRestoreInProgress>{in_progress}</IsRestoreInProgress>"

    def with_the_status(asked: Asked) -> Answer | None:
        if asked.headers["x-amz-optional-object-attributes"] != "RestoreStatus":
            return None
        if in_progress is None:
            return error(501, "NotImplemented")
        listing = filled.bucket.listing({"prefix": asked.prefix or "", "max-keys": "1000"}).body.decode()
        return Answer(200, listing.replace("GLACIER</StorageClass>", f"{status}</RestoreStatus>").encode())

    filled.bucket.instead = with_the_status
    assert not filled.ship().get("failed")
    assert set(filled.stored()) == ({"june", "one"} if in_progress == "false" else {"one"})


def test_an_archived_checksum_file_holds_up_no_backup(filled: Place) -> None:
    filled.bucket.put("production/SHA256SUMS", b"none", 10**7)
    filled.refuse_reads(error(403, "InvalidObjectState"), "SHA256SUMS")
    assert not filled.ship().get("failed")


# -- bytes and versions --


@pytest.mark.parametrize(
    ("place", "has_conditions"), [("s3", True), ("s3", False), ("azure", True)], indirect=["place"]
)
def test_an_object_that_is_replaced_after_the_listing_is_not_published(filled: Place, has_conditions: bool) -> None:
    listed = filled.bucket.objects["production/one"]

    def replaced_while_it_is_read(asked: Asked) -> Answer | None:
        filled.bucket.objects["production/one"] = listed._replace(data=content(2)) if asked.key else listed
        if not has_conditions:
            del asked.headers["If-Match"]
        return None

    filled.bucket.instead = replaced_while_it_is_read
    assert filled.ship()["error_code"] == "SOURCE_CHANGED"
    assert filled.stored() == {}


@only_s3
def test_an_interrupted_transfer_is_not_continued_with_another_version(place: Place) -> None:
    place.bucket.put("production/b/first", content(1))
    place.bucket.put("production/b/second", content(2))
    place.refuse_reads(error(403, "AccessDenied"), "second")
    assert place.ship(workers=1)["error_code"] == "BUCKET_DENIED"
    place.bucket.instead = lambda _asked: None
    place.bucket.objects["production/b/first"] = place.bucket.objects["production/b/first"]._replace(data=content(3))
    place.ship()
    assert place.stored() == {"first": content(3), "second": content(2)}


@only_s3
@pytest.mark.parametrize("headers", [{}, {"Content-Range": "bytes 0-139999/140000"}, {"ETag": 'W/"1"'}])
def test_an_object_that_the_server_unpacks_is_refused(filled: Place, headers: dict[str, str]) -> None:
    filled.refuse_reads(Answer(200, content(1) * 2, headers))
    assert "different form than it is stored" in filled.ship()["msg"]
    assert filled.stored() == {}


@only_s3
def test_an_answer_that_breaks_off_is_asked_for_again(filled: Place) -> None:
    def once_cut_off(asked: Asked) -> Answer | None:
        if not asked.key:
            return None
        filled.bucket.instead = lambda _asked: None
        whole = filled.bucket.read(asked)
        return Answer(206, whole.body[:1000], {**whole.headers, "Content-Length": len(whole.body)})

    filled.bucket.instead = once_cut_off
    assert not filled.ship().get("failed")
    assert filled.stored() == {"one": content(1)}


def test_the_date_of_the_server_is_the_clock_of_the_source(place: Place) -> None:
    place.bucket.skew = 86400
    place.bucket.put("production/one", content(1))
    assert [note for note in place.ship()["notes"] if note.startswith("CLOCK_SKEW") and "ahead of" in note]
    (manifest,) = place.store.glob("*/backups/*/manifest.json")
    assert json.loads(manifest.read_text())["source"]["clock_skew"] == pytest.approx(86400, abs=300)


# -- addresses, proxies and credentials --


@only_s3
@pytest.mark.parametrize(
    ("host", "is_virtual"), [(f"{NAME}.s3.test", True), ("s3.test", True), (f"{NAME}.s3.test", False)]
)
def test_both_styles_of_address_work(filled: Place, host: str, is_virtual: bool) -> None:
    filled.bucket.is_virtual_host = is_virtual
    port = filled.bucket.server_port
    assert not filled.ship(settings={"endpoint": f"http://{host}:{port}"}).get("failed")
    assert filled.stored() == {"one": content(1)}
    assert filled.bucket.asked[-1].headers["Host"] == f"{NAME}.s3.test:{port}"


@pytest.mark.parametrize("is_in_environment", [False, True])
def test_a_proxy_gets_every_request_and_its_password(
    filled: Place, monkeypatch: pytest.MonkeyPatch, is_in_environment: bool
) -> None:
    settings = {"endpoint": "http://behind.test:9", "proxy": filled.bucket.url.replace("://", "://store@")}
    credentials = {"proxy_password": "canary:@/1"}
    if is_in_environment:
        monkeypatch.setenv("HTTP_PROXY", settings.pop("proxy").replace("@", ":canary%3A%40%2F1@"))
        credentials = {}
    assert not filled.ship(settings=settings, credentials=credentials).get("failed")
    expected = "Basic " + base64.b64encode(b"store:canary:@/1").decode()
    assert {asked.headers["Proxy-Authorization"] for asked in filled.bucket.asked} == {expected}
    filled.bucket.instead = lambda _asked: error(502, "BadGateway", "store:canary:@/1")
    assert "through the proxy 127.0.0.1:" in filled.ship(settings=settings, credentials=credentials)["msg"]


def test_the_password_of_a_proxy_may_have_any_characters(filled: Place) -> None:
    settings = {"endpoint": "http://behind.test:9", "proxy": filled.bucket.url.replace("://", "://CORP%5Cstore@")}
    assert not filled.ship(settings=settings, credentials={"proxy_password": "canary§€"}).get("failed")
    expected = "Basic " + base64.b64encode("CORP\\store:canary§€".encode()).decode()
    assert {asked.headers["Proxy-Authorization"] for asked in filled.bucket.asked} == {expected}


def test_a_password_in_the_url_of_a_proxy_is_refused(filled: Place) -> None:
    result = filled.ship(settings={"proxy": "http://store:canary@proxy.test"})
    assert "proxy_password" in result["msg"]
    assert filled.ship(settings={"proxy": "http://store@proxy.test"})["error_code"] == "BUCKET_CREDENTIALS"


def test_nothing_counts_that_the_user_of_the_store_has_set_up(
    filled: Place, roles: Metadata, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    (tmp_path / ".aws").mkdir()
    (tmp_path / ".aws" / "config").write_text("not a configuration")
    (tmp_path / ".netrc").write_text("default login other password other")
    foreign = {"AWS_PROFILE": "other", "AWS_DEFAULTS_MODE": "auto", "AWS_USE_FIPS_ENDPOINT": "true"}
    foreign.update(AWS_ACCESS_KEY_ID="other", AWS_SECRET_ACCESS_KEY="other", AWS_SESSION_TOKEN="other")
    for name, value in {**foreign, "HOME": str(tmp_path), "HTTP_PROXY": roles.url}.items():
        monkeypatch.setenv(name, value)
    assert filled.ship(bucket_credentials={})["error_code"] == "BUCKET_CREDENTIALS"
    assert filled.bucket.asked == []
    assert not filled.ship().get("failed")
    for asked in filled.bucket.asked:
        assert "other" not in str(asked.headers)
        assert filled.bucket.kind == "s3" or "Authorization" not in asked.headers
    assert roles.asked == []
    assert os.environ["AWS_PROFILE"] == "other"


@only_s3
def test_the_role_of_the_instance_is_used_on_request(filled: Place, roles: Metadata) -> None:
    assert not filled.ship(settings={"use_instance_role": True}).get("failed")
    for asked in filled.bucket.asked:
        assert "Credential=role-id/" in asked.headers["Authorization"]
        assert asked.headers["X-Amz-Security-Token"] == "canary-token"
    roles.has_role = False
    refused = filled.ship(settings={"use_instance_role": True}, credentials=KEYS)
    assert refused["error_code"] == "BUCKET_CREDENTIALS"


def test_a_managed_identity_is_asked_for_one_token(roles: Metadata) -> None:
    from azure.core.pipeline import PipelineContext, PipelineRequest
    from azure.core.pipeline.policies import BearerTokenCredentialPolicy
    from azure.core.rest import HttpRequest

    identity: Any = instance_role.ManagedIdentity()
    for _number in range(2):
        request = PipelineRequest(HttpRequest("GET", "https://blob.test"), PipelineContext(None))
        BearerTokenCredentialPolicy(identity, "scope").on_request(request)
        assert request.http_request.headers["Authorization"] == "Bearer canary-token"
    assert len(roles.asked) == 1


def test_a_busy_metadata_service_is_asked_again_for_70_seconds(
    roles: Metadata, monkeypatch: pytest.MonkeyPatch
) -> None:
    pauses: list[float] = []
    statuses, answer = [410, 429, 503], roles.answer
    monkeypatch.setattr(instance_role.time, "sleep", pauses.append)
    monkeypatch.setattr(roles, "answer", lambda request: error(statuses.pop(), "") if statuses else answer(request))
    assert instance_role.ManagedIdentity().get_token().token == "canary-token"
    pauses.clear()
    statuses.extend([410] * 100)
    with pytest.raises(Refused, match="unavailable"):
        instance_role.fetch_aws_role_credentials()
    assert sum(pauses) >= 70


@pytest.mark.parametrize("is_listing", [True, False])
def test_a_managed_identity_is_told_its_role(is_listing: bool) -> None:
    bucket = {"type": "azure", "name": NAME, "endpoint": "https://blob.test", "use_instance_role": True}
    with (
        pytest.raises(Refused) as caught,
        bucket_failures.explain_bucket_errors(BucketAccess(bucket, {}, 5, 5), "/", is_listing),
    ):
        raise bucket_failures.RequestRejectedError(403, "AuthorizationPermissionMismatch")
    assert "Storage Blob Data Reader" in caught.value.remedy


@pytest.mark.parametrize("answer", [error(400, "InvalidUri"), error(404, "NoSuchKey")])
def test_an_endpoint_that_ends_with_the_bucket_is_named(filled: Place, answer: Answer) -> None:
    filled.refuse_reads(answer)
    assert "from the end of endpoint" in filled.ship(settings={"endpoint": f"{filled.bucket.url}/{NAME}/"})["remedy"]


@only_s3
@pytest.mark.parametrize("etag", [None, '"other"', ""])
def test_if_the_condition_is_refused_the_etag_of_the_answer_decides(filled: Place, etag: str | None) -> None:
    def refuse_conditions(asked: Asked) -> Answer | None:
        if asked.headers["If-Match"]:
            return error(412, "PreconditionFailed")
        if not asked.key or etag is None:
            return None
        answer = filled.bucket.read(asked)
        return Answer(answer.status, answer.body, {**answer.headers, "ETag": etag})

    filled.bucket.instead = refuse_conditions
    filled.ship()
    assert list(filled.stored().values()) == ([content(1)] if etag is None else [])


def test_nothing_is_asked_for_before_the_rate_limit_allows_it(place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    """A server would end an answer that the store does not read, so the store waits between its requests."""
    delivered = random.Random(1).randbytes(1_000_000)
    place.bucket.put("production/backup_1", delivered)
    clock = FakeClock(monkeypatch)
    reads: list[tuple[float, int]] = []

    def note(asked: Asked) -> None:
        if asked.key:
            last = int((asked.headers["Range"] or asked.headers["x-ms-range"]).rpartition("-")[2])
            reads.append((clock.now, last + 1))

    place.bucket.instead = note
    assert place.ship(rate_limit=1000)["seconds"] == pytest.approx(1000)
    assert place.stored() == {"backup_1": delivered}
    assert reads == [(pytest.approx(end / 1000), end) for end in (256 << 10, 512 << 10, 768 << 10, 1_000_000)]
