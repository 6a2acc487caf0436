# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module parses each document of a store once, and still notices every change on the disk."""

from __future__ import annotations

import os
from pathlib import Path
from unittest import mock

import pytest
from many_backups import MEMBERS, Filler, fill, forge, store_of
from module_run import run

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import manifest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger import events


@pytest.fixture
def filler(tmp_path: Path) -> Filler:
    filler = Filler(tmp_path, 3)
    fill(filler, "ok", "ok", "ok")
    return filler


@pytest.mark.parametrize(
    ("module", "options"),
    [("ledger", {"catalogue": True}), ("report_readiness", {"fail_when": "never"}), ("backup_verify", {})],
)
def test_a_module_parses_each_manifest_and_each_event_once(filler, monkeypatch, module, options):
    manifests, lines = mock.Mock(wraps=manifest.parse_manifest), mock.Mock(wraps=events.parse_json_object)
    monkeypatch.setattr(manifest, "parse_manifest", manifests)
    monkeypatch.setattr(events, "parse_json_object", lines)
    answer = run(module, {"store": str(filler.path.parent), **options}, check=True)
    assert not answer.failed, answer.text
    assert (manifests.call_count, lines.call_count) == (3, 6)


def test_a_manifest_that_changes_between_two_readings_is_checked_again(filler):
    store = store_of(filler)
    assert all(entry.usable for entry in store.entries())
    damaged, exchanged, _forged = (filler.backups / name / "manifest.json" for name in filler.ids)
    before = damaged.stat()
    exchanged.write_bytes(damaged.read_bytes())
    damaged.write_bytes(damaged.read_bytes().replace(b"5.4.2031", b"5.4.2032"))
    os.utime(damaged, ns=(before.st_atime_ns, before.st_mtime_ns))
    forge(filler, filler.ids[2])
    assert [entry.problems[0].code for entry in store.entries()] == ["CHECKSUM", "FOREIGN", "TAMPERED"]


def test_each_backup_keeps_its_own_members(filler):
    fill(filler, "ok", members=MEMBERS[:1])
    fill(filler, "ok")
    assert [len(entry.manifest.members) for entry in store_of(filler).entries()] == [3, 3, 3, 1, 3]
