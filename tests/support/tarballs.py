# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unpacks tar files under every supported Python. That of Debian 12 has no argument ``filter``."""

from __future__ import annotations

import tarfile
from pathlib import Path


def unpack_tarball(path: Path, directory: Path) -> None:
    with tarfile.open(path) as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)
        archive.extractall(directory)
