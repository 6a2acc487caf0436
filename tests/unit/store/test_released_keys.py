# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes the keys of store files that older releases read.

A store's timers may run an older release than the controller. That release ignores or rejects a file with an unknown
key. If a test here fails, keep the new value out of the file, or write it to a new file.
"""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store import (
    bundles,
    metrics,
    site_lag,
    store_identity,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.backups import manifest
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import Event
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention import expiry_hold, pins
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.large_expiry import ExpiryRecord
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.retention.retention_policy import (
    RetentionPolicy,
)

RETENTION_KEYS = """
    schema keep max_copies max_age keep_within failed_grace fresh_within need need_files headroom incoming_grace
    require rotated_at keep_history
"""


def test_retention_json_has_the_released_keys(tmp_path: Path) -> None:
    metrics.record_retention_policy(SimpleNamespace(path=str(tmp_path)), RetentionPolicy(keep=3))

    written = json.loads((tmp_path / "retention.json").read_text("utf-8"))
    released = set(RETENTION_KEYS.split())

    assert sorted(set(written) - released) == [], (
        "leave these fields out in record_retention_policy (_store/metrics.py). "
        "Do not add them to RETENTION_KEYS: older releases ignore a file with an unknown key"
    )
    assert sorted(released - set(written)) == [], "keep writing these keys, because older releases read them"


def test_retention_json_from_an_earlier_release_is_read(tmp_path: Path) -> None:
    """Releases up to 0.8.0 omit an empty ``keep_history``."""
    fields = RetentionPolicy(keep=3)._asdict()
    del fields["keep_history"]
    (tmp_path / "retention.json").write_text(json.dumps({"schema": 1, **fields}), "utf-8")

    assert metrics.read_last_policy(SimpleNamespace(path=str(tmp_path))) == RetentionPolicy(keep=3, require=[])


def list_keys(form: object, prefix: str = "") -> list[str]:
    """Return the keys in the description of a document, with a dot before each nested key."""
    keys = []
    if isinstance(form, dict):
        for key, inner in form.items():
            keys += [prefix + key, *list_keys(inner, f"{prefix}{key}.")]
    elif isinstance(form, (list, tuple)):
        for inner in form:
            keys += list_keys(inner, prefix)
    return keys


CURRENT_KEYS = {
    "manifest": list_keys([manifest._DOCUMENT.form, manifest._DOCUMENT.optional]),
    "store.json": list_keys([store_identity._DOCUMENT.form, store_identity._DOCUMENT.optional]),
    "notes.json": list_keys([pins._DOCUMENT.form, pins._DOCUMENT.optional]),
    "part.json": list_keys([bundles._DOCUMENT.form, bundles._DOCUMENT.optional]),
    "expiry.json": [*list_keys(expiry_hold._DOCUMENT.form), *ExpiryRecord._fields],
    "other.json": site_lag.SiteStatus._fields,
    "event log": Event._fields,
}
RELEASED_KEYS = {
    "manifest": """
        cluster_id fingerprint generation id sequence published_at run_id version members members.name
        members.addresses members.host_id snapshot_started snapshot_source sealed_for sealed_for.node
        sealed_for.platform_id sealed_for.version sealed_for.joined_at sealed_for.member provenance structure source
        source.host source.path source.layout source.key source.hash source.clock_skew files files.path files.size
        files.mtime files.sha256 bytes digest accepted ledger ledger.sequence ledger.hash suspect suspect.code
        suspect.message begins
    """,
    "store.json": """
        cluster_id generations generations.generation generations.fingerprint generations.uid generations.members
        generations.run_id generations.added_at generations.because
    """,
    "notes.json": """
        cluster_id id pin pin.who pin.at pin.why pin.until released released.who released.at released.why
        released.until notes notes.who notes.at notes.why notes.until
    """,
    "part.json": "cluster_id fingerprint stored_at run_id part id bytes sha256",
    "expiry.json": "settings held until",
    "other.json": """
        site looked_at copies verified newest newest_published_at newest_verified newest_verified_published_at missing
        missing_since
    """,
    "event log": "sequence time run_id kind subject data previous hash",
}


@pytest.mark.parametrize("file", RELEASED_KEYS)
def test_other_files_have_the_released_keys(file: str) -> None:
    assert set(CURRENT_KEYS[file]) == set(RELEASED_KEYS[file].split())
