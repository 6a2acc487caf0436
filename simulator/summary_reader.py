# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the instructions in a printed summary: the fix for each error or warning, and the numbered next steps."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

ERROR, WARNING, NEXT = "Error", "Warning", "Next"
#: The start of a line that holds a command
COMMAND_LINE = ("    ansible-playbook ", "    ansible -i ")
#: Replaces a command that the summary has already printed
REFERENCE = re.compile(r"\(use the (\w+) command above\)")
_FIELD = re.compile(r"(?m)^([A-Z][a-z]+(?: loss)?): (.*(?:\n .*)*)")
_STEP_NUMBER = re.compile(r"(?m)^ {5,11}\d+\. ")


class Passage(NamedTuple):
    """Some text, and the command that follows it. The last passage of an instruction may have no command."""

    words: str
    command: str = ""


class Instruction(NamedTuple):
    """One fix or one next step. ``cause`` is the text before "Fix:"."""

    label: str
    cause: str
    passages: list[Passage]

    @property
    def words(self) -> str:
        return " ".join(passage.words for passage in self.passages)


def read_instructions(summary: str) -> list[Instruction]:
    """Return the instructions in print order. A text without labels is a single step."""
    summary = re.sub(r" \\\n +", " ", summary)
    fields = list(_FIELD.finditer(summary))
    if not fields:
        return [Instruction(NEXT, "", _split_at_commands(summary, ""))]
    instructions = []
    for field in fields:
        label, text = field.groups()
        printed = summary[: field.end()]
        if label == NEXT:
            steps = filter(str.strip, _STEP_NUMBER.split(text))
            instructions += [Instruction(NEXT, "", _split_at_commands(step, printed)) for step in steps]
        elif label in (ERROR, WARNING):
            cause, *fixes = text.split("Fix: ")
            instructions += [Instruction(label, _unwrap(cause), _split_at_commands(fix, printed)) for fix in fixes]
    return instructions


def list_commands(text: str) -> list[str]:
    return [line.strip() for line in text.splitlines() if line.startswith(COMMAND_LINE)]


def split_sentences(words: str) -> list[str]:
    return re.split(r"(?<=\.) +", words)


def _split_at_commands(text: str, printed: str) -> list[Passage]:
    passages = []
    words = ""
    for line in text.strip(" ").splitlines():
        if line.startswith(COMMAND_LINE):
            passages += _resolve_references(_unwrap(words), line.strip(), printed)
            words = ""
        else:
            words += f" {line}"
    return [*passages, *_resolve_references(_unwrap(words), "", printed)]


def _resolve_references(words: str, command: str, printed: str) -> Iterator[Passage]:
    """Yield the passages of a text, which ends in a command and may refer to commands in ``printed``."""
    while reference := REFERENCE.search(words):
        candidates = [line for line in list_commands(printed) if f".{reference[1]} " in f"{line} "]
        yield Passage(words[: reference.start()].strip(), "".join(candidates[:1]))
        words = words[reference.end() :].lstrip(". ")
    if words or command:
        yield Passage(words, command)


def _unwrap(text: str) -> str:
    return " ".join(text.split())
