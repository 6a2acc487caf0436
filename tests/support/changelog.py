# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts CHANGELOG.md to changelogs/changelog.yaml, the format of antsibull-changelog."""

from __future__ import annotations

import re
from typing import Any

import yaml

#: heading in CHANGELOG.md -> section of antsibull-changelog
SECTIONS = {
    "Before you upgrade": "breaking_changes",
    "Changed": "major_changes",
    "Added": "minor_changes",
    "Security": "security_fixes",
    "Fixed": "bugfixes",
    "Removed names": "removed_features",
}
#: The last release that CHANGELOG.md no longer describes
_ANCESTOR = "0.7.0"
_HEAD = """\
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# {licence}: GPL-3.0-or-later
# Written by `make pages` from CHANGELOG.md.
"""


def as_yaml(markdown: str) -> str:
    """Return the text of changelog.yaml."""
    _introduction, *parts = re.split(r"(?m)^## (\S+) \((\S+)\)$", markdown)
    releases = {
        version: {"release_date": date, "changes": _changes(text)}
        for version, date, text in zip(parts[::3], parts[1::3], parts[2::3], strict=False)
    }
    document = yaml.dump(
        {"ancestor": _ANCESTOR, "releases": releases}, Dumper=_Indented, explicit_start=True, width=120
    )
    return _HEAD.format(licence="SPDX-License-Identifier") + str(document)


def _changes(release: str) -> dict[str, Any]:
    summary, *parts = re.split(r"(?m)^### (.+)$", release)
    changes: dict[str, Any] = {"release_summary": _as_rst(summary)}
    for heading, text in zip(parts[::2], parts[1::2], strict=False):
        changes.setdefault(SECTIONS[heading], []).extend(_as_rst(item) for item in _list_items(text))
    return changes


def _list_items(section: str) -> list[str]:
    """Return a section's bullets and table rows. Numbered procedures and their prose stay in CHANGELOG.md."""
    bullets = re.findall(r"(?m)^- (.*(?:\n  .*)*)", section)
    # A heading row is followed by the row of dashes.
    rows = re.findall(r"(?m)^\| (.*?) \| (.*) \|$(?!\n\|-)", section)
    return [*bullets, *(f"{name} - {replacement}" for name, replacement in rows)]


def _as_rst(text: str) -> str:
    """Return one line of reStructuredText. Links lead into the checkout, so only their words stay."""
    words = re.sub(r"\[([^\]]+)\]\([^)]+\)", r"\1", text)
    return " ".join(words.replace("`", "``").split())


class _Indented(yaml.SafeDumper):
    """Indents lists, as yamllint demands."""

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        super().increase_indent(flow, False)
