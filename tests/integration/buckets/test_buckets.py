# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The store pulls from a real S3 server, and at night from Azurite."""

from __future__ import annotations

import base64
import gzip
import hashlib
import json
import os
import random
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import module_run
import pytest
from bucket_mock import Tunnel
from bucket_servers import READER, S3, Azure, azure_server, free_ports, request
from playbook_site import DROP, STORE, Site

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._sftp import meter, transfer
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._ship.buckets import bucket

MEBI = 1 << 20


@pytest.fixture(scope="session")
def azure(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Azure]:
    with azure_server(tmp_path_factory.mktemp("azure")) as server:
        yield server


class Place:
    """A store, and a directory of its own in a bucket."""

    def __init__(self, server: S3 | Azure, top: Path) -> None:
        self.server, self.store, self.prefix = server, top / "store", top.name
        self.store.mkdir()

    def deliver(self, name: str, size: int = 100_000, **headers: str) -> bytes:
        data = random.Random(name).randbytes(size)
        self.server.put(f"{self.prefix}/{name}", data, **headers)
        return data

    def ship(self, credentials: Any = None, pattern: str = "*", settings: Any = (), **options: Any) -> dict[str, Any]:
        source = {"bucket": {**self.server.settings, **dict(settings)}, "path": f"/{self.prefix}/{pattern}"}
        given = {"store": str(self.store), "cluster": {"fingerprint": "ab" * 32}, "quiet": 0, "patience": 30}
        given.update(sources=[source], bucket_credentials={self.server.name: credentials or self.server.credentials})
        return module_run.run("backup_ship", {**given, **options}).result

    def stored(self) -> dict[str, bytes]:
        files = self.store.glob("*/backups/*/data/**/*")
        return {str(path).partition("/data/")[2]: path.read_bytes() for path in files if path.is_file()}


@pytest.fixture(params=["s3", pytest.param("azure", marks=pytest.mark.slow(reason="needs Azurite"))])
def place(request: pytest.FixtureRequest, tmp_path: Path) -> Place:
    return Place(request.getfixturevalue(request.param), tmp_path)


def test_files_and_directories_are_shipped_once(place: Place) -> None:
    file, part = place.deliver("backup 1 [ü]*.bin"), place.deliver("backup_2/node a/data.db")
    first = place.ship()
    assert not first.get("failed"), first["msg"]
    assert place.stored() == {"backup 1 [ü]*.bin": file, "node a/data.db": part}
    again = place.ship()
    assert (again["changed"], again["bytes"]) == (False, 0)


def test_a_checksum_file_counts(place: Place) -> None:
    place.deliver("backup_1")
    place.server.put(f"{place.prefix}/backup_1.sha256", f"{hashlib.sha256(b'other').hexdigest()}  backup_1".encode())
    assert place.ship()["error_code"] == "SOURCE_HASH"
    assert place.stored() == {}


def test_a_killed_transfer_goes_on(place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    data, count = place.deliver("large", 9 * MEBI), meter.TransferMeter.count
    monkeypatch.setattr(bucket, "STRETCH", 4 * MEBI)
    monkeypatch.setattr(transfer, "JOURNAL_EVERY", 0.0)

    def die_half_way(self: meter.TransferMeter, *figures: int) -> None:
        if self.bytes >= 5 * MEBI:
            os._exit(9)
        count(self, *figures)

    child = os.fork()
    if not child:
        monkeypatch.setattr(meter.TransferMeter, "count", die_half_way)
        try:
            place.ship(workers=1)
        finally:
            os._exit(0)
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 9
    assert place.ship()["bytes"] == 4 * MEBI
    assert place.stored() == {"large": data}


def test_wrong_credentials_are_named_and_not_shown(place: Place) -> None:
    place.deliver("backup_1")
    wrong = {**READER, "secret_access_key": "canary-wrong"}
    if isinstance(place.server, Azure):
        wrong = {"sas_token": re.sub("sig=.*", "sig=canary-wrong", place.server.token("rl"))}
    result = place.ship(wrong)
    assert result["error_code"] == "BUCKET_DENIED", result["msg"]
    assert "canary" not in json.dumps(result)


def test_no_program_is_needed(place: Place, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    data = place.deliver("backup_1")
    monkeypatch.setenv("PATH", str(tmp_path))
    place.ship()
    assert place.stored() == {"backup_1": data}


@pytest.mark.parametrize("size", [100_000, 9 * MEBI])
def test_an_object_with_a_content_encoding_arrives_as_it_is_stored(place: Place, size: int) -> None:
    packed = gzip.compress(os.urandom(size), 1)
    header = "x_ms_blob_content_encoding" if isinstance(place.server, Azure) else "Content_Encoding"
    place.server.put(f"{place.prefix}/backup_1.gz", packed, **{header: "gzip"})
    result = place.ship()
    assert not result.get("failed"), result["msg"]
    assert place.stored() == {"backup_1.gz": packed}


def test_an_object_that_is_replaced_after_the_listing_is_not_read(
    place: Place, monkeypatch: pytest.MonkeyPatch
) -> None:
    place.deliver("backup_1")
    run = transfer.Transfer.run

    def replace_first(self: transfer.Transfer, *arguments: Any) -> dict[str, str]:
        place.server.put(f"{place.prefix}/backup_1", os.urandom(100_000))
        return run(self, *arguments)

    monkeypatch.setattr(transfer.Transfer, "run", replace_first)
    result = place.ship()
    assert result["error_code"] == "SOURCE_CHANGED"
    assert result["details"]["bytes"] == 0


def test_many_small_objects_are_fetched_over_several_connections(place: Place) -> None:
    delivered = {f"part_{number}": place.deliver(f"backup_1/part_{number}", 1000) for number in range(100)}
    assert place.ship()["workers"] > 1
    assert place.stored() == delivered


def test_tls_goes_through_a_proxy_with_a_password(s3: S3, tmp_path: Path) -> None:
    place = Place(s3, tmp_path)
    data = place.deliver("backup_1")
    authorization = "Basic " + base64.b64encode(b"store:canary-proxy").decode()
    with Tunnel(int(s3.tls_endpoint.rpartition(":")[2]), authorization).running() as proxy:
        settings = {"endpoint": s3.tls_endpoint, "ca_file": str(s3.authority)}
        settings["proxy"] = proxy.url.replace("://", "://store@")
        refused = place.ship({**READER, "proxy_password": "canary-wrong"}, settings=settings)
        place.ship({**READER, "proxy_password": "canary-proxy"}, settings=settings)
    assert "407" in refused["msg"]
    assert "canary" not in json.dumps(refused)
    assert proxy.targets
    assert place.stored() == {"backup_1": data}


def test_the_sdk_of_azure_checks_certificates_with_the_ca_of_the_bucket(s3: S3, tmp_path: Path) -> None:
    """Azurite runs without TLS. A refusal by the S3 server shows that the handshake has worked."""
    place, token = Place(s3, tmp_path), {"sas_token": "sv=1&sig=canary"}
    settings = {"type": "azure", "endpoint": s3.tls_endpoint}
    assert place.ship(token, settings=settings)["error_code"] == "BUCKET_CERTIFICATE"
    settings["ca_file"] = str(s3.authority)
    assert place.ship(token, settings=settings)["error_code"] == "BUCKET_DENIED"
    settings["endpoint"] = s3.tls_endpoint.replace("127.0.0.1", "localhost")
    assert place.ship(token, settings=settings)["error_code"] == "BUCKET_CERTIFICATE"


def test_a_listing_of_several_pages_is_complete(s3: S3, tmp_path: Path) -> None:
    place = Place(s3, tmp_path)
    for number in range(1005):
        place.deliver(f"backup_{number}", 10)
    assert len(place.ship(state="listed")["at_sources"][0]["backups"]) == 1005


def test_an_upload_in_parts_is_shipped_when_it_is_complete(s3: S3, tmp_path: Path) -> None:
    place, parts = Place(s3, tmp_path), [os.urandom(5 * MEBI), b"the rest"]
    url = s3.url(f"{place.prefix}/backup_1")
    upload = re.findall("<UploadId>(.*)</UploadId>", request("POST", f"{url}?uploads").decode())[0]
    listed = ""
    for number, part in enumerate(parts, 1):
        request("PUT", f"{url}?partNumber={number}&uploadId={upload}", part)
        listed += f"<Part><PartNumber>{number}</PartNumber><ETag>{hashlib.md5(part).hexdigest()}</ETag></Part>"
    assert place.ship()["error_code"] == "SOURCE_EMPTY"
    request("POST", f"{url}?uploadId={upload}", f"<CompleteMultipartUpload>{listed}</CompleteMultipartUpload>".encode())
    assert place.ship()["changed"]
    assert place.stored() == {"backup_1": b"".join(parts)}


def test_a_private_endpoint_needs_its_ca(s3: S3, tmp_path: Path) -> None:
    place = Place(s3, tmp_path)
    place.deliver("backup_1")
    assert place.ship(settings={"endpoint": s3.tls_endpoint})["error_code"] == "BUCKET_CERTIFICATE"
    assert place.ship(settings={"endpoint": s3.tls_endpoint, "ca_file": str(s3.authority)})["changed"]


def test_a_mistyped_bucket_and_a_silent_endpoint_are_told_apart(s3: S3, tmp_path: Path) -> None:
    place = Place(s3, tmp_path)
    mistyped = place.ship(settings={"name": "backpus"}, bucket_credentials={"backpus": READER})
    assert mistyped["error_code"] == "SOURCE_UNREADABLE", mistyped["msg"]
    silent = place.ship(settings={"endpoint": f"http://127.0.0.1:{free_ports(1)[0]}"})
    assert "connection refused" in silent["msg"]


@pytest.mark.slow(reason="needs Azurite")
def test_an_archived_blob_is_named_and_does_not_hold_up_a_newer_one(azure: Azure, tmp_path: Path) -> None:
    place = Place(azure, tmp_path)
    place.deliver("backup_1", x_ms_access_tier="Archive")
    archived = place.ship()
    assert archived["error_code"] == "ARCHIVED", archived["msg"]
    newer = place.deliver("backup_2")
    place.ship()
    assert place.stored() == {"backup_2": newer}


@pytest.mark.slow(reason="plays a preparation and a rehearsal")
def test_a_backup_goes_from_a_bucket_to_a_passed_rehearsal(s3: S3, tmp_path: Path) -> None:
    site = Site(tmp_path)
    site.world.bucket = s3.url("site")
    site.groups["dsm_backup_sources"] = ["store1"]
    site.variables["dsm_backup_source"] = {"bucket": s3.settings, "path": "/site/*"}
    site.variables["dsm_bucket_credentials"] = {s3.name: READER}

    prepared = site.play("prepare_dr_node", "--diff", dsm_confirm="dr1")
    assert prepared.code == 0, prepared.output
    rehearsed = site.play("rehearse", dsm_confirm="dr1")
    assert rehearsed.code == 0, rehearsed.output
    assert site.events("proved") == [("proved", "dr1")]
    assert list(site.file("store1", DROP).iterdir()) == []

    refused = site.play("check_setup", dsm_bucket_credentials={s3.name: {**READER, "secret_access_key": "canary-2"}})
    assert "BUCKET_DENIED" in refused.codes, refused.output
    kept = [path.read_text("latin-1") for path in site.file("store1", STORE).rglob("*") if path.is_file()]
    for text in (prepared.output, rehearsed.output, refused.output, *kept):
        assert not any(secret in text for secret in (*READER.values(), "canary-2"))
