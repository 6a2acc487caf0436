# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""``make integration`` runs these tests with the Python of ``requirements/redirection.txt``."""

from __future__ import annotations

from pathlib import Path

import pytest
from ready_files import Controller


@pytest.fixture
def controller(tmp_path: Path) -> Controller:
    return Controller(tmp_path)
