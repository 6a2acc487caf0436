# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Decodes text files and program output, and finds invisible characters. No side effects."""

from __future__ import annotations

import re
import unicodedata

#: Matches, in JSON, an escaped backslash, a surrogate pair, or a byte that Python could not decode
_JSON_ESCAPE = re.compile(r"\\\\|\\ud[89ab]\w\w\\ud[c-f]\w\w|\\udc(?P<byte>[89a-f]\w)")
#: An escape sequence that sets a colour, moves the cursor or sets the terminal's title
_TERMINAL_SEQUENCE = re.compile(r"\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b\n]*\x07?|[ -/]*[0-~])")


def decode_text(data: bytes) -> str:
    """Decode UTF-8 without its byte-order mark. Invalid bytes are replaced, so do not use this for secrets."""
    return data.decode("utf-8-sig", "replace")


def require_text(text: str) -> str:
    """Return a decoded file unchanged. Raises :class:`ValueError` if it would be misread as having no content."""
    if "\0" in text:
        raise ValueError("it is UTF-16 or binary data, not UTF-8 text")
    return text


def decode_stray_bytes_in_json(text: str) -> str:
    """Return a module's JSON output, with any bytes that were not valid UTF-8 reinterpreted as Latin-1."""
    return _JSON_ESCAPE.sub(lambda found: f"\\u00{found['byte']}" if found["byte"] else found[0], text)


def list_printed_lines(text: str) -> list[str]:
    """Return a program's output lines without terminal escape sequences or surrounding whitespace."""
    return [line.strip() for line in split_lines(_TERMINAL_SEQUENCE.sub("", text))]


def split_lines(text: str) -> list[str]:
    """Split text at Unix, Windows and classic Mac OS line endings only, unlike ``splitlines``."""
    return text.replace("\r\n", "\n").replace("\r", "\n").split("\n")


def is_invisible(character: str) -> bool:
    """Return whether a character is invisible or looks like a space. Ordinary spaces and tabs do not count."""
    return character not in " \t" and unicodedata.category(character) in ("Cc", "Cf", "Zl", "Zp", "Zs")


def find_invisible_character(text: str) -> str:
    """Return the name of the first invisible character, or an empty string."""
    for character in text:
        if is_invisible(character):
            return f"{unicodedata.name(character, 'control character').lower()} (U+{ord(character):04X})"
    return ""
