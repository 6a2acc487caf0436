# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes a stored backup from its manifest, including the nodes that can decrypt it. No side effects."""

from __future__ import annotations

from typing import Any, Sequence

from .backup_time import read_stored_file_times
from .manifest import Manifest
from .node_compatibility import BackupNodePair, SealingFacts, list_node_pairs


def read_sealing_facts(manifest: Manifest) -> SealingFacts:
    """Extract the sealing facts from a manifest."""
    written = read_stored_file_times(manifest)
    oldest = int(written.earliest) if written else None
    attested = manifest.snapshot_source == "attested"
    return SealingFacts(
        manifest.id, manifest.snapshot_started, oldest, manifest.sealed_for, manifest.version or "", attested
    )


def build_backup_result(manifest: Manifest, pairs: Sequence[BackupNodePair] = ()) -> dict[str, Any]:
    """Return a backup as a module result: its manifest, its checksum and the nodes that can decrypt it."""
    archive = manifest.archive
    return {
        **manifest.as_dict(),
        "sha256": archive.sha256 if archive else manifest.digest,
        "archive": archive.path if archive else None,
        "file_count": len(manifest.files),
        "pairs": [pair.as_dict() for pair in pairs or list_node_pairs(read_sealing_facts(manifest))],
    }
