# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup is complete only with its data, configuration and secrets: any missing part is noticed."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from many_backups import FINGERPRINT, Filler, resealed, store_of
from store_runs import prune, verify

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import DsmError
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import bundle_rules
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.bundles import (
    read_bundle_states,
    store_bundle_file,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.store_info import read_store_info

ROOT = Path(__file__).resolve().parents[3]
BOTH = ["config", "secrets"]
PEM = b"-----BEGIN CMS-----\nMIIB\n-----END CMS-----\n"


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    made = Filler(tmp_path / "store", 4)
    for _index in range(4):
        made.publish(sealed=())
    return made.close()


def escrow(filler: Filler, part: str, content: bytes = PEM, write: bool = True) -> Any:
    source = filler.path.parent.parent / part
    source.write_bytes(content)
    return store_bundle_file(store_of(filler), part, str(source), FINGERPRINT, "run-1", write)


def listed(filler: Filler, require: list[str]) -> list[tuple[bool, list[str]]]:
    backups = read_store_info(str(filler.path.parent), "", "", False, require)["backups"]
    return [(item["complete"], [reason["code"] for reason in item["reasons"]]) for item in backups]


def verified(filler: Filler, require: list[str]) -> list[str]:
    reasons = verify(filler, require=require, newest=True).reasons
    assert not any(reason.hard for reason in reasons)
    return [reason.code for reason in reasons]


def flip(directory: Path) -> None:
    (directory / "bundle.cms").write_bytes(PEM.replace(b"MIIB", b"MIIC"))


@pytest.mark.parametrize("part", BOTH)
@pytest.mark.parametrize(
    ("harm", "seen_when"),
    [
        (shutil.rmtree, "listed"),
        (lambda directory: (directory / "bundle.cms").unlink(), "listed"),
        (lambda directory: (directory / "part.json").unlink(), "listed"),
        (lambda directory: (directory / "bundle.cms").write_bytes(PEM[:-1]), "listed"),
        (lambda directory: (directory / "part.json").write_bytes(b"{}"), "listed"),
        (flip, "verified"),
    ],
)
def test_each_part_missing_in_turn_is_incomplete(
    filler: Filler, part: str, harm: Callable[[Path], None], seen_when: str
) -> None:
    assert verified(filler, []) == [] and verified(filler, BOTH) == ["INCOMPLETE", "INCOMPLETE"]
    for name in BOTH:
        escrow(filler, name)
    assert listed(filler, BOTH) == [(True, [])] * 4 and verified(filler, BOTH) == []
    (directory,) = (filler.path / part).iterdir()
    harm(directory)
    assert verified(filler, BOTH) == ["INCOMPLETE"] and verified(filler, [one for one in BOTH if one != part]) == []
    if seen_when == "listed":
        assert listed(filler, BOTH) == [(False, ["INCOMPLETE"])] * 4
        assert "  incomplete  " in read_store_info(str(filler.path.parent), "", "", False, BOTH)["table"][1]
    assert listed(filler, []) == [(True, [])] * 4


def test_what_is_incomplete_does_not_count(filler: Filler) -> None:
    escrow(filler, "config")
    assert prune(filler, keep=1, max_copies=1, require=BOTH).removed == []
    escrow(filler, "secrets")
    assert prune(filler, keep=1, max_copies=1, require=BOTH).removed == filler.ids[:3]


def test_the_same_again_is_no_news_and_another_one_counts(filler: Filler) -> None:
    before, predicted = escrow(filler, "config", write=False)
    assert before is None and read_bundle_states(store_of(filler))[FINGERPRINT]["config"] == "missing"
    _before, first = escrow(filler, "config")
    assert first.sha256 == predicted.sha256 and read_bundle_states(store_of(filler))[FINGERPRINT]["config"] == "ok"
    before, again = escrow(filler, "config")
    assert before == again == first
    _before, second = escrow(filler, "config", PEM + b"\n")
    assert second.id > first.id
    shutil.rmtree(filler.path / "config" / first.id)
    assert read_bundle_states(store_of(filler))[FINGERPRINT] == {"config": "ok", "secrets": "missing"}
    flip(filler.path / "config" / second.id)
    _before, third = escrow(filler, "config", PEM + b"\n")
    assert third.id > second.id and read_bundle_states(store_of(filler))[FINGERPRINT]["config"] == "ok"


@pytest.mark.parametrize(
    ("make", "code"),
    [
        (Path.touch, "SOURCE_EMPTY"),
        (lambda path: path.write_bytes(b"cluster:\n"), "NOT_ENCRYPTED"),
        (lambda path: path.write_bytes(b"0" * 64), "NOT_ENCRYPTED"),
        (lambda path: None, "SOURCE_UNREADABLE"),
        (Path.mkdir, "SOURCE_UNREADABLE"),
        (lambda path: (path.touch(), os.truncate(path, (64 << 20) + 1)), "TOO_LARGE"),
        (lambda path: path.write_bytes(PEM), "UNKNOWN_GENERATION"),
    ],
)
def test_what_is_no_bundle_of_this_cluster_does_not_come_in(
    filler: Filler, tmp_path: Path, make: Any, code: str
) -> None:
    make(tmp_path / "source")
    fingerprint = "ab" * 32 if code == "UNKNOWN_GENERATION" else FINGERPRINT
    with pytest.raises(DsmError) as caught:
        store_bundle_file(store_of(filler), "secrets", str(tmp_path / "source"), fingerprint, "", True)
    assert caught.value.code == code and caught.value.remedy and not (filler.path / "secrets").exists()


def test_a_file_where_the_bundles_belong_holds_none_and_is_in_the_way(filler: Filler) -> None:
    (filler.path / "config").write_bytes(b"")
    assert read_bundle_states(store_of(filler))[FINGERPRINT] == {"config": "missing", "secrets": "missing"}
    assert all(not complete for complete, _codes in listed(filler, ["config"]))
    assert verified(filler, ["config"]) == ["INCOMPLETE"]
    with pytest.raises(DsmError) as caught:
        escrow(filler, "config")
    assert caught.value.code == "NOT_A_DIRECTORY" and f"{filler.path / 'config'} is not a directory" in str(
        caught.value
    )
    escrow(filler, "secrets")
    assert read_bundle_states(store_of(filler))[FINGERPRINT]["secrets"] == "ok"


@pytest.mark.parametrize("form", ["PEM", "DER"])
def test_what_openssl_makes_is_taken(tmp_path: Path, form: str) -> None:
    key, certificate, out = tmp_path / "key", tmp_path / "crt", tmp_path / "out"
    new = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=escrow", "-keyout", str(key)]
    subprocess.run([*new, "-out", str(certificate)], check=True, capture_output=True)
    encrypt = ["openssl", "cms", "-encrypt", "-binary", "-aes256", "-outform", form, "-out", str(out), str(certificate)]
    subprocess.run(encrypt, input=b"cluster:\n", check=True, capture_output=True)
    assert bundle_rules.is_encrypted(out.read_bytes()[:4096])


PRINTED = re.compile(r"openssl cms -decrypt[-.\w ]*")


def test_each_person_opens_a_bundle_with_every_command_that_is_printed(tmp_path: Path) -> None:
    pages = [path for kind in ("docs/**/*.md", "roles/**/*.yml", "plugins/**/*.py") for path in ROOT.glob(kind)]
    printed = {command for path in pages for command in PRINTED.findall(path.read_text("utf-8"))}
    assert len(printed) >= 3
    people = ("ada", "bo")
    for person in people:
        new = f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN={person} -keyout {person}.key -out {person}.pem"
        subprocess.run(new.split(), cwd=tmp_path, check=True, capture_output=True)
    encrypt = "openssl cms -encrypt -binary -aes256 -outform PEM -out bundle ada.pem bo.pem"
    subprocess.run(encrypt.split(), cwd=tmp_path, check=True, input=b"kind: Secret")
    for command in printed:
        # Without its certificate, OpenSSL 3.4 and newer open a bundle for one person only.
        assert " -recip CERTIFICATE -inkey KEY -out " in command, command
        for person in people:
            words = command.replace("CERTIFICATE", f"{person}.pem").replace("KEY", f"{person}.key").split()
            words[words.index("-in") + 1] = "bundle"
            subprocess.run(words, cwd=tmp_path, check=True)
            opened = tmp_path / words[words.index("-out") + 1]
            assert opened.read_bytes() == b"kind: Secret", command
            opened.unlink()


@pytest.mark.parametrize(
    "change", [{"schema": 2}, {"part": "secrets"}, {"stored_at": "now"}, {"fingerprint": "cd" * 32}]
)
def test_a_bundle_that_is_not_understood_or_of_another_generation_is_missing(filler: Filler, change: Any) -> None:
    resealed(filler.path / "config" / escrow(filler, "config")[1].id / "part.json", **change)
    assert read_bundle_states(store_of(filler))[FINGERPRINT]["config"] == "missing"


def test_the_data_that_failed_are_a_part_that_is_missing(filler: Filler) -> None:
    shutil.rmtree(filler.backups / filler.ids[0] / "data")
    verify(filler)
    said = read_store_info(str(filler.path.parent), "", "")
    told = said["backups"][0]
    assert (told["verdict"], told["complete"], told["parts"]["data"]) == ("failed", False, "failed")
    assert " incomplete " not in said["table"][1]
