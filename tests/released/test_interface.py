# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The changelog mentions every public name of the last release that has been removed or made private."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
(SNAPSHOT,) = HERE.glob("interface-*.json")
LAST_RELEASE = SNAPSHOT.stem.removeprefix("interface-")

#: A place, such as ``modules plan options``, and the public names in it
Interface = dict[str, list[str]]


def list_removed_names(released: Interface, current: Interface) -> list[str]:
    """Return each removed name after its place. A removed role, module or option stands for everything in it."""
    removed = [
        f"{place} {name}" for place, names in released.items() for name in names if name not in current.get(place, ())
    ]
    return [path for path in removed if not any(path.startswith(f"{owner} ") for owner in removed)]


def list_unannounced_names(released: Interface, current: Interface, changes: str) -> list[str]:
    words = set(re.findall(r"\w+", changes))
    return [path for path in list_removed_names(released, current) if path.split()[-1] not in words]


def test_the_changelog_mentions_every_removed_name() -> None:
    dumped = subprocess.run([sys.executable, HERE / "dump-interface"], capture_output=True, text=True, check=True)
    changelog = (HERE.parents[1] / "CHANGELOG.md").read_text(encoding="utf-8")
    changes, heading, _older = changelog.partition(f"\n## {LAST_RELEASE} ")
    assert heading, f"CHANGELOG.md has no section for {LAST_RELEASE}"
    released = json.loads(SNAPSHOT.read_text(encoding="utf-8"))
    assert list_unannounced_names(released, json.loads(dumped.stdout), changes) == []


def test_only_a_whole_word_announces_a_removal() -> None:
    released = {"roles": ["gone", "kept"], "roles gone options": ["gone_keep"], "roles kept options": ["kept_keep"]}
    current = {"roles": ["kept", "new"]}
    assert list_unannounced_names(released, current, "`kept_keep_days`") == [
        "roles gone",
        "roles kept options kept_keep",
    ]
    assert list_unannounced_names(released, current, "`gone`, `kept_keep`") == []
