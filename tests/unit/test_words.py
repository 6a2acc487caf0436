# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operators read the words of their field, and not those of our source."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
#: These pages are for those who read the source.
FOR_DEVELOPERS = ROOT / "docs/development"
TEXTS = {
    "summaries": sorted(ROOT.glob("tests/playbooks/outputs/*/*.txt")),
    "guides": [
        page
        for pattern in ("README.md", "docs/**/*.md", "roles/*/README.md")
        for page in sorted(ROOT.glob(pattern))
        if page.parent != FOR_DEVELOPERS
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


#: Words that the glossary only allows in released names -> its own word
GLOSSARY = {
    "drills?|trials?": "rehearsal",
    "ledgers?": "event log",
    "(argv|command) templates?|template for": "command",
    "check mode,? (which )?changes nothing": "what this run has changed",
    "FLOOR: |LAST_PAIR: |GOLDEN: ": "the words of list_backups",
}
#: Modules and options, where a message names them
RELEASED_NAMES = re.compile(r"modules? (ledger|drill)|'ledger'|cluster_info \(and ledger\)|drill: false")


def list_sentences() -> Iterator[tuple[Path, str]]:
    """Yield what runs can print: recorded output, texts in the code, and names and messages of tasks."""
    for path in TEXTS["summaries"]:
        yield path, " ".join(path.read_text("utf-8").split())
    for path in ROOT.glob("plugins/**/*.py"):
        yield from ((path, text) for text in list_code_texts(path.read_text("utf-8")))
    for pattern in ("playbooks/**/*.yml", "roles/*/tasks/**/*.yml", "roles/*/vars/*.yml"):
        for path in ROOT.glob(pattern):
            # Comments, keys and templates are not printed.
            yield path, re.sub(r"(?ms)#[^\n]*|^[ -]*[\w.]+:|\{\{.*?\}\}", "", path.read_text("utf-8"))


def list_code_texts(source: str) -> list[str]:
    """Return the texts of several words in a Python file that has a word of the table, without its documentation."""
    if not re.search("|".join(GLOSSARY), source, re.IGNORECASE):
        return []
    nodes = list(ast.walk(ast.parse(re.sub(r'(?s)= r"""\n.*?"""', "= None", source))))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    constants = [node.value for node in nodes if isinstance(node, ast.Constant) and node not in docstrings]
    return [text for text in constants if isinstance(text, str) and " " in text]


def test_runs_use_the_words_of_the_glossary() -> None:
    found = [
        f"{path.relative_to(ROOT)}: {match[0]!r}, say: {better}"
        for path, text in list_sentences()
        for words, better in GLOSSARY.items()
        for match in re.finditer(rf"(?i)(?<![\w./-])({words})\b(?!/|\.\w)", RELEASED_NAMES.sub("", text))
    ]
    assert found == []
