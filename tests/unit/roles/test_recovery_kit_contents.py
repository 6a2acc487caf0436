# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""What leaves the site in a recovery kit, and how it is opened again."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

FILES = Path(__file__).resolve().parents[3] / "roles" / "recovery_kit" / "files"
sys.path[:0] = [str(FILES), str(FILES / "kit")]

import build_kit
import kit_wheels
import opening
from kit_contents import AS_IT_IS, ENCRYPTED, LEFT_OUT, Kit
from kit_files import Refusal
from kit_passwords import Key

CANARY, OF_KIT, OF_VAULT = b"canary-71c4", b"password of the kit", b"password of the vault"
VAULT = Key("site", OF_VAULT).encrypted(b"a: 1")
CERTIFICATE = b"-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
UNRECOGNISED = {
    "hosts.yml": b"all: {vars: {colour: " + CANARY + b"}}",
    "group_vars/all/dsm.yml": b"dsm_isolate_argv: [fw, -k, " + CANARY + b"]",
    "host_vars/a.yml": b"hook: https://example.test/" + CANARY,
    ".hidden": CANARY,
    "files/firewall": b"#!/bin/sh\nfw " + CANARY,
    "files/key.der": b"\x30\x82\xff" + CANARY,
    "files/ca.pem": CERTIFICATE + CANARY,
}


def kit_of(top: Path, files: dict[str, bytes], password: bytes, *of_run: bytes, **more: Any) -> Kit:
    """Return the kit of an inventory with these files."""
    for name, data in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_bytes(data)
    wish = {"sources": [str(top)], "playbooks": "", "holders": [], **more}
    wish["vault_passwords"] = [base64.b64encode(one) for one in of_run]
    site: dict[str, Any] = {"files": [], "written": {}, "hosts": [], "for_all": {}}
    site["task_files"] = {"files": {}, "names": {}, "collections": {}}
    return build_kit.of_site(wish, site, password, set())[0]


@pytest.mark.parametrize("password", [OF_KIT, b""])
def test_all_that_is_not_known_to_be_harmless_is_encrypted(tmp_path: Path, password: bytes) -> None:
    harmless = {"group_vars/all/vault.yml": VAULT, "ca.pem": CERTIFICATE, "known_hosts": b"a,b ssh-ed25519 AAAAC3\n"}
    kit = kit_of(tmp_path, {**UNRECOGNISED, **harmless}, password, b"another one", OF_VAULT)
    assert kit.with_state(AS_IT_IS) == sorted(f"inventory/1/{name}" for name in harmless)
    assert not any(CANARY in data for data in kit.files.values())
    assert set(kit.vaults) == ({"site", "recovery_kit"} if password else {"site"})
    vault = VaultLib([("default", VaultSecret(password or OF_VAULT))])
    assert {name: vault.decrypt(kit.files[f"inventory/1/{name}"]) for name in UNRECOGNISED} == UNRECOGNISED


def test_without_a_password_that_a_recovery_asks_for_there_is_no_kit(tmp_path: Path) -> None:
    with pytest.raises(Refusal, match=r"PLAIN_SECRETS.*hosts\.yml") as raised:
        kit_of(tmp_path, UNRECOGNISED, b"", b"of no vault here")
    assert CANARY.decode() not in str(raised.value)


@pytest.mark.parametrize("of_run", [(OF_VAULT,), ()])
def test_no_file_with_a_password_is_packed(tmp_path: Path, of_run: tuple[bytes, ...]) -> None:
    (tmp_path / "link").symlink_to(".pw")
    files = {
        ".pw": OF_KIT + b"\n",
        "group_vars/copy": OF_KIT,
        "notes.md": b"The kit opens with " + OF_KIT + b".",
        "files/vault.sh": b"#!/bin/sh\necho '" + OF_VAULT + b"'\n",
    }
    kit = kit_of(tmp_path, {**files, "group_vars/all.yml": VAULT}, OF_KIT, *of_run)
    assert kit.with_state(LEFT_OUT) == sorted(f"inventory/1/{name}" for name in (*files, "link"))
    assert kit.with_state(ENCRYPTED) == []


def test_a_password_in_what_the_kit_needs_is_refused(tmp_path: Path) -> None:
    with pytest.raises(Refusal, match="dsm_recovery_kit_holders contains a password"):
        kit_of(tmp_path, {}, OF_KIT, holders=[f"Ada: {OF_KIT.decode()}"])
    with pytest.raises(Refusal, match=r"appears in .*all\.yml"):
        kit_of(tmp_path, {"group_vars/all.yml": b"note: " + OF_KIT}, OF_KIT)


def test_a_vault_inside_of_an_encrypted_file_is_asked_for(tmp_path: Path) -> None:
    text = b"a: !vault |\n  " + VAULT.replace(b"\n", b"\n  ")
    assert set(kit_of(tmp_path, {"group_vars/all.yml": text}, OF_KIT).vaults) == {"site", "recovery_kit"}


def test_what_people_have_put_into_the_collection_stays_out(tmp_path: Path) -> None:
    for name in ("playbooks/a.yml", "playbooks/group_vars/all.yml", "playbooks/.own.yml", "roles/key", "docs/own.md"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    assert build_kit.files_of_collection(tmp_path) == [tmp_path / "docs/own.md", tmp_path / "playbooks/a.yml"]
    (tmp_path / "FILES.json").write_text(json.dumps({"files": [{"name": "playbooks/a.yml"}]}))
    assert build_kit.files_of_collection(tmp_path) == [tmp_path / "FILES.json", tmp_path / "playbooks/a.yml"]


def test_an_inventory_inside_of_the_collection_is_only_packed_encrypted(tmp_path: Path) -> None:
    kit = kit_of(tmp_path / "examples/inventory", UNRECOGNISED, OF_KIT)
    build_kit.add_collection(kit, tmp_path, "")
    assert not any(CANARY in data for data in kit.files.values())


def test_the_site_is_copied_for_a_run_without_its_wheels(tmp_path: Path) -> None:
    (tmp_path / "files").mkdir()
    for name in ("pinned.whl", "own.whl", "ca.pem"):
        (tmp_path / "files" / name).touch()
    opening.copy_site(tmp_path, tmp_path / "run", [tmp_path / "run/files/own.whl"])
    are_links = {path.name: path.is_symlink() for path in (tmp_path / "run/files").iterdir()}
    assert are_links == {"pinned.whl": True, "own.whl": False, "ca.pem": False}


def test_all_of_this_checkout_is_packed() -> None:
    root = FILES.parents[2]
    listed = subprocess.run(
        ["git", "ls-files", *build_kit.PARTS], cwd=root, capture_output=True, text=True, check=False
    )
    assert {root / name for name in listed.stdout.splitlines()} <= set(build_kit.files_of_collection(root))


@pytest.mark.parametrize("change", [{"a_b-1.whl": b"changed"}, {"a_b-3.whl": b"added"}, {"a_b-1.whl": None}])
def test_a_cache_that_was_changed_is_downloaded_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, change: dict[str, bytes | None]
) -> None:
    versions = {"3.11": "1", "3.15": "2"}
    downloads: list[str] = []

    def download(target: Path, python: str, *_rest: str) -> None:
        downloads.append((target / "wanted.txt").read_text().split()[0])
        (target / f"a_b-{versions[python]}.whl").write_text(versions[python])

    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(kit_wheels, "download", download)
    wanted = {
        python: [kit_wheels.Pin("a-b", version, (hashlib.sha256(version.encode()).hexdigest(),))]
        for python, version in versions.items()
    }
    wish, expected = (wanted, ["x86_64"], ""), {"a_b-1.whl": b"1", "a_b-2.whl": b"2"}
    assert kit_wheels.wheels(*wish) == kit_wheels.wheels(*wish) == expected
    (cache,) = tmp_path.glob("*/wheels-*")
    for name, data in change.items():
        (cache / name).write_bytes(data) if data else (cache / name).unlink()
    assert kit_wheels.wheels(*wish) == expected
    assert downloads == ["a-b==1", "a-b==2"] * 2


def test_a_run_deletes_what_a_killed_one_has_left_and_spares_a_running_one(tmp_path: Path) -> None:
    (tmp_path / "dsm-kit-run-killed").mkdir()
    with opening.private_directory(tmp_path) as first, opening.private_directory(tmp_path) as second:
        assert set(tmp_path.iterdir()) == {first, second}
    assert list(tmp_path.iterdir()) == []


def test_a_program_runs_where_memory_allows_none(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    program, elsewhere = tmp_path / "firewall", tmp_path / "elsewhere"
    program.write_text('#!/bin/sh\necho "$0"\n')
    elsewhere.mkdir()
    monkeypatch.setattr(os, "access", lambda *_unused: False)
    opening.make_runnable([program], elsewhere)
    assert program.resolve().parent == elsewhere
    assert subprocess.run([program], capture_output=True, text=True, check=True).stdout == f"{program}\n"


def test_an_ansible_without_pip_uses_that_of_the_system(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "pip", None)
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(kit_wheels.Refusal, match="pip is not installed"):
        kit_wheels.download(tmp_path, "3.11", "x86_64", "")
    (tmp_path / "pip3").write_text('#!/bin/sh\necho "$1" > "$0.called"\n')
    (tmp_path / "pip3").chmod(0o755)
    kit_wheels.download(tmp_path, "3.11", "x86_64", "")
    assert (tmp_path / "pip3.called").read_text() == "download\n"
