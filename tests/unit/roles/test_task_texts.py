# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks give their fixes to ``refuse`` and ``show`` as data, because a summary cannot adapt a command in a text."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[3]
#: A fix's label, one of our command lines, or an option for the operator to add
FLATTENED = re.compile(r"\bFix:|\bansible(-playbook)? -i\b|(?<![\w-])-e \W?dsm_\w+=")
#: Its option is for the molecule command, which a summary does not adapt.
EXEMPT = ("playbooks/private/begin_molecule.yml",)


def list_texts(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, (dict, list)):
        for part in value.values() if isinstance(value, dict) else value:
            yield from list_texts(part)


def test_no_task_writes_a_fix_or_a_command_into_a_text() -> None:
    patterns = ("roles/*/tasks/**/*.yml", "roles/*/handlers/*.yml", "roles/*/vars/*.yml", "playbooks/**/*.yml")
    paths = [path.relative_to(ROOT).as_posix() for pattern in patterns for path in ROOT.glob(pattern)]
    assert len(paths) > 100
    flattened = [
        f"{path}: {found[0]}"
        for path in paths
        if path not in EXEMPT
        for text in list_texts(yaml.load((ROOT / path).read_bytes(), yaml.CBaseLoader))
        if (found := FLATTENED.search(text))
    ]
    assert not flattened, "\n".join(flattened)


@pytest.mark.parametrize(
    ("text", "is_flattened"),
    [
        ("It is gone. Fix: bring it back.", True),
        ("run ansible-playbook -i inventory kmsops.fortanix_dsm.discover", True),
        ("""add -e "dsm_attested_by='YOUR-NAME'" """, True),
        ("Check the names of the -e options", False),
        ('while ! test -e "$1"', False),
    ],
)
def test_the_pattern_finds_flattened_fixes(text: str, is_flattened: bool) -> None:
    assert bool(FLATTENED.search(text)) == is_flattened
