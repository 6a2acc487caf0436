# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Event logs, documents and files for the tests of the store."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.parsers.json_documents import hash_json
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.ledger.events import Event, Record, build_event

NOW = "2026-11-22T00:53:00Z"


def chain(*events: Record) -> list[Event]:
    """Events in a valid hash chain."""
    made: list[Event] = []
    for kind, subject, data in events:
        made.append(
            build_event(made[-1] if made else None, time=NOW, run_id="run-1", kind=kind, subject=subject, data=data)
        )
    return made


def lines(events: list[Event]) -> bytes:
    return b"".join(event.line() for event in events)


def changed(document: bytes, change: Callable[[dict[str, Any]], object]) -> bytes:
    """A changed document with a recomputed checksum, so that only its content is wrong."""
    value = json.loads(document)
    del value["checksum"]
    change(value)
    return json.dumps({**value, "checksum": hash_json(value)}).encode()


def files(store: Path) -> dict[str, bytes]:
    return {str(path.relative_to(store)): path.read_bytes() for path in store.rglob("*") if path.is_file()}
