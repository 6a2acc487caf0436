# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operators read the words of their field, and not those of our source."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
#: These pages are for those who read the source.
FOR_DEVELOPERS = {"architecture.md", "lab.md"}
TEXTS = {
    "summaries": sorted(ROOT.glob("tests/playbooks/outputs/*/*.txt")),
    "guides": [
        page
        for pattern in ("README.md", "docs/**/*.md", "roles/*/README.md")
        for page in sorted(ROOT.glob(pattern))
        if page.name not in FOR_DEVELOPERS
    ],
}
#: our words -> what to say instead
INSTEAD = {
    r"\blead(s|ing)? (clients|the service name)|clients (are|were) led|service name leads": "redirect, point to",
    r"on (the|whose) word\b": "decided by",
    r"\b(is|was|be|not|never|bytes,) published\b(?! to customers)|published backup": "stored",
    r"(?<!a DR node with a backup that it )\b(can|cannot|should|known to|did not) open\b|opens on": "decrypt",
    r"\(soft\)|\bsoft\*? (reason|one)": "can be overridden",
    r"speaks? against": "the reason",
    r"of a module\)": "the variable",
    r"\b\d{3,} h \d+ min": "days",
}


@pytest.mark.parametrize("kind", TEXTS)
def test_no_private_words(kind: str) -> None:
    assert TEXTS[kind]
    found = [
        f"{path.relative_to(ROOT)}: {match[0]!r}, say: {better}"
        for path in TEXTS[kind]
        for words, better in INSTEAD.items()
        for match in re.finditer(words, " ".join(path.read_text("utf-8").split()), re.IGNORECASE)
    ]
    assert found == []
