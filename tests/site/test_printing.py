# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints from the site that `make docs` has built."""

from __future__ import annotations

import base64
import re
from pathlib import Path

from browser import Browser

RUNBOOK = Path(__file__).resolve().parents[2] / "build/docs/html/docs/disaster-runbook.html"


def test_the_runbook_prints_on_one_sheet_of_a4_or_letter(tmp_path: Path) -> None:
    assert "Disaster runbook" in RUNBOOK.read_text("utf-8")
    with Browser(tmp_path) as browser:
        browser.open(RUNBOOK, medium="print")
        printed = base64.b64decode(browser.call("Page.printToPDF", paperWidth=8.27, paperHeight=11)["data"])
    (tmp_path / "runbook.pdf").write_bytes(printed)
    assert len(re.findall(rb"/Type /Page\b", printed)) == 1
