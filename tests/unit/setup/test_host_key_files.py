# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``discover`` updates a ``known_hosts`` file that was saved on Windows."""

from __future__ import annotations

import base64
from typing import Any

from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._setup import host_key_files

LINES = ["dr1 ssh-ed25519 KNOWN", "# ours"]
SAVED = "\r\n".join([*LINES, ""])


def update(text: str, host: str, key: str) -> dict[str, Any]:
    answers = {host: host_key_files.HostKeys(f"ssh-ed25519 {key}")}
    existing = {"content": base64.b64encode(text.encode())}
    return host_key_files.build_known_hosts_file({host: {}}, [host], answers, existing, "known_hosts", [])


def test_a_new_host_is_added_to_the_other_lines() -> None:
    assert update(f"\ufeff{SAVED}", "dr2", "NEW")["text"].splitlines() == [*LINES, "dr2 ssh-ed25519 NEW"]


def test_a_byte_order_mark_does_not_hide_a_changed_key() -> None:
    updated = update(f"\ufeff{SAVED}", "dr1", "OTHER")
    assert updated["text"] == SAVED and len(updated["told"]) == 1


def test_a_byte_order_mark_is_removed_for_ssh() -> None:
    assert update(f"\ufeff{SAVED}", "dr1", "KNOWN")["differs"]
    assert not update(SAVED, "dr1", "KNOWN")["differs"]
