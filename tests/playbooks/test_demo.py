# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo that the README begins with."""

from __future__ import annotations

import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

DEMO = Path(__file__).resolve().parents[1] / "demo"


@pytest.fixture
def build() -> Iterator[Path]:
    """A directory below one that simulated hosts have for themselves, as that of a checkout in /home is."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as directory:
        yield Path(directory)


def test_the_demo_ends_with_served_clients_and_pages_that_say_they_are_simulated(build: Path) -> None:
    done = subprocess.run([sys.executable, DEMO, f"--build={build}"], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Clients are served by dr1, and payroll-key is there." in done.stdout
    assert "Clients are served by dr1, spare1, spare2, and payroll-key is there." in done.stdout
    assert "\nStep 1 of " in done.stdout and "TASK [" not in done.stdout
    pages = re.findall(r"^  (/.+\.html)$", done.stdout, re.MULTILINE)
    assert len(pages) == 3
    assert [page for page in pages if "This ran on a simulated site" not in Path(page).read_text("utf-8")] == []
