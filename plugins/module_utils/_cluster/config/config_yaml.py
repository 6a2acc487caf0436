# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads and edits individual top-level blocks in the vendor's ``config.yaml``, preserving all other bytes.

Only the ``backup:`` and ``auditBackup:`` blocks are documented (see the article "Backup for Audit Log"). The rest
belongs to the vendor, so the file is never regenerated from parsed data. The collection cannot rely on a YAML library
on DSM nodes, and these blocks need only nested mappings, plain values and lists of plain values. Anything else
(anchors, tags, flow style, multi-line values) is rejected with its line number. No side effects.
"""

from __future__ import annotations

import hashlib
import itertools
import json
import re
from typing import Any, Container, Mapping, NamedTuple

from ..._base.filesystem import text_encoding

#: Matches the keys whose values may be secrets.
SECRET = re.compile(r"pass|secret|token|credential|private|api_?key|access_?key|account_?key|(^|_)(key|pin|sas)$", re.I)
#: The most levels of keys below a top-level key
_DEEPEST = 32
_TOP_KEY = re.compile(
    r"""^(?P<key>[A-Za-z0-9_./$](?:[^:#"']*[^:#"' \t])?|"[^"\\]+"|'[^']+')[ \t]*:(?P<rest>[ \t].*)?$"""
)
#: The value of an empty block, such as ``{}`` or ``null``.
_NOTHING = re.compile(r"(?<![ \t])[ \t]+(?:~|null|Null|NULL|\{[ \t]*\})(?=[ \t]*$|[ \t]+#)")
_DOCUMENT_MARK = re.compile(r"(---|\.\.\.)(\s|$)")
_BEGINNING = re.compile(r"^---(?:[ \t]+#.*|[ \t]*)$")
_KEY = re.compile(r"""^(?P<key>[A-Za-z0-9_.-]+|"[^"\\]+"|'[^']+') *:(?P<rest> .*)?$""")
#: Quoted text and comments, which may contain invisible characters.
_QUOTED_OR_COMMENT = re.compile(r""""(?:[^"\\]|\\.)*"|'[^']*'|(?:^|[ \t])#.*""")
#: What gives a line its structure: dashes of lists and a key, each with the character that has to be a space
_STRUCTURE = re.compile(r"""(?:- +)*(?:(?:[\w./-]+|"[^"]*"|'[^']*') *:.|-.)""")
_BLOCK_SCALAR = re.compile(r"(^|[:\-] +)(![^ ]+ +)?[|>][-+0-9]*( +#.*)?$")
_INT = re.compile(r"^[-+]?(0|[1-9][0-9]*)$")
_FLOAT = re.compile(r"^[-+]?[0-9]+\.[0-9]+$")
_PLAIN = re.compile(r"^[A-Za-z0-9/_.][A-Za-z0-9/_.@+-]*( [A-Za-z0-9/_.@+-]+)*$")
#: A value in quotes. Between single quotes, two of them stand for one.
_QUOTED = re.compile(r""""(?:[^"\\]|\\.)*"|'(?:[^']|'')*'(?!')""")
_TRUE = ("true", "yes", "on")
_FALSE = ("false", "no", "off")
_NULL = ("", "~", "null")


class ConfigTextError(ValueError):
    """The text cannot be safely read or edited. ``line`` starts at 1, with 0 meaning the whole text."""

    def __init__(self, line: int, problem: str) -> None:
        super().__init__(f"line {line}: {problem}" if line else problem)
        self.line = line
        self.problem = problem


class YamlBlock(NamedTuple):
    """A top-level key and its zero-based line range. ``end`` is exclusive, and trailing comments are omitted."""

    key: str
    start: int
    end: int


class _Entry(NamedTuple):
    key: str
    start: int
    end: int
    indent: int
    value: Any
    children: list[_Entry] | None
    comment: str


def parse_top_level_blocks(text: str) -> list[YamlBlock]:
    """Return the top-level blocks in file order. Raises :class:`ConfigTextError` for invalid or ambiguous text."""
    found: list[YamlBlock] = []
    first_lines: dict[str, int] = {}
    #: the indentation of the key whose block scalar is being read
    scalar_indent: int | None = None
    has_document_start = False
    for number, line in enumerate(_split_lines(text)):
        if "\r" in line:
            raise ConfigTextError(
                number + 1, "unexpected carriage return (CR) within the line; save the file with LF line endings"
            )
        stripped = line.strip()
        lead = _read_indentation(line)
        is_in_scalar = scalar_indent is not None and (not stripped or len(lead) > scalar_indent)
        if not is_in_scalar:
            scalar_indent = None
            _refuse_invisible(lead, number)
            if not stripped or stripped.startswith("#"):
                continue
            if "\t" in lead:
                raise ConfigTextError(number + 1, "the indentation contains a tab, but YAML allows only spaces")
            if _DOCUMENT_MARK.match(line):
                _require_first_document_start(line, number, is_first=not found and not has_document_start)
                has_document_start = True
                continue
            if structure := _STRUCTURE.match(line, len(lead)):
                _refuse_invisible(structure[0], number)
            if _BLOCK_SCALAR.search(stripped):
                scalar_indent = len(lead)
            key = None if lead else _parse_top_key(line, number, first_lines)
            is_directive = stripped.startswith("%")
            if key is not None:
                found.append(YamlBlock(key, number, number + 1))
                first_lines[key] = number + 1
            elif not found and not is_directive:
                raise ConfigTextError(number + 1, "expected a key at the beginning of the line")
        if found:
            found[-1] = found[-1]._replace(end=number + 1)
    return found


def _read_indentation(line: str) -> str:
    """Return a line's leading spaces and invisible characters."""
    return "".join(
        itertools.takewhile(lambda character: character.isspace() or text_encoding.is_invisible(character), line)
    )


def _require_first_document_start(line: str, number: int, is_first: bool) -> None:
    """Raise :class:`ConfigTextError` unless a ``---`` or ``...`` line merely starts the first document."""
    if not is_first or line.startswith("..."):
        raise ConfigTextError(number + 1, "the file starts a second document or explicitly ends the first")
    if not _BEGINNING.match(line):
        raise ConfigTextError(number + 1, "unexpected text after ---; move it to a separate line")


def _parse_top_key(line: str, number: int, first_lines: Mapping[str, int]) -> str | None:
    """Return the key on an unindented line, or None. Raise :class:`ConfigTextError` if the key is a duplicate."""
    match = _TOP_KEY.match(line)
    _refuse_invisible(match.group("key") if match else line, number)
    if match is None:
        return None
    key = match.group("key").strip("\"'")
    if key in first_lines:
        raise ConfigTextError(number + 1, f"the key {key} appears twice (first on line {first_lines[key]})")
    return key


def list_other_keys(text: str, keys: Container[str]) -> list[str]:
    """Return the top-level keys other than ``keys``. Raises :class:`ConfigTextError`."""
    return [block.key for block in parse_top_level_blocks(text) if block.key not in keys]


def hash_other_blocks(text: str, keys: Container[str], secret: re.Pattern[str]) -> dict[str, str]:
    """Return the SHA-256 of each top-level block other than ``keys``. Raises :class:`ConfigTextError`.

    Comments, blank lines and lines with a ``secret`` key are excluded, so that the hashes cannot be used to guess
    passwords.
    """
    lines = _split_lines(text)
    found = {}
    for block in parse_top_level_blocks(text):
        if block.key not in keys:
            content = [line.rstrip() for line in lines[block.start : block.end]]
            content = [line for line in content if line and not line.lstrip().startswith("#")]
            content = [line for line in content if not secret.search(line.partition(":")[0].strip("\"' -"))]
            found[block.key] = hashlib.sha256("\n".join(content).encode("utf-8", "surrogateescape")).hexdigest()
    return found


def read_block(text: str, key: str) -> dict[str, Any] | None:
    """Return the block as nested dictionaries, or ``None`` if it is absent. Raises :class:`ConfigTextError`."""
    for block in parse_top_level_blocks(text):
        if block.key == key:
            return _as_dict(_parse_block_entries(_split_lines(text), block))
    return None


def read_all_blocks(text: str) -> dict[str, dict[str, Any] | None]:
    """Return every top-level block, with None for any that cannot be parsed.

    :raises ConfigTextError: the file's top-level structure is invalid
    """
    lines = _split_lines(text)
    found: dict[str, dict[str, Any] | None] = {}
    for block in parse_top_level_blocks(text):
        try:
            found[block.key] = _as_dict(_parse_block_entries(lines, block))
        except ConfigTextError:
            found[block.key] = None
    return found


def write_block(text: str, key: str, wanted: Mapping[str, Any] | None) -> str:
    """Return ``text`` with the block set to ``wanted``, or removed if None. Other lines and comments are preserved."""
    lines = text.split("\n")
    ending = "\r" if lines[0].endswith("\r") else ""
    block = next((candidate for candidate in parse_top_level_blocks(text) if candidate.key == key), None)
    if block is None:
        if wanted is None:
            return text
        addition = [line + ending for line in [key + ":", *_render_mapping(wanted, 2)]]
        if lines[-1] == "":
            return "\n".join(lines[:-1] + addition + [""])
        return "\n".join([*lines[:-1], lines[-1] + ending, *addition, ""])
    entries = _parse_block_entries(_split_lines(text), block)
    if wanted is None:
        new: list[str] = []
    elif _is_same_value(_as_dict(entries), dict(wanted)):
        return text
    else:
        indent = entries[0].indent if entries else 2
        new = [
            _NOTHING.sub("", lines[block.start], 1),
            *_edit_entries(lines, block.start + 1, block.end, entries, wanted, indent, ending),
        ]
    return "\n".join(lines[: block.start] + new + lines[block.end :])


def strip_comment(line: str) -> str:
    """Return a line without its comment."""
    return _QUOTED_OR_COMMENT.sub(lambda found: "" if found[0].lstrip().startswith("#") else found[0], line)


def _split_lines(text: str) -> list[str]:
    lines = [line.rstrip("\r") for line in text.split("\n")]
    lines[0] = lines[0].lstrip("\ufeff")
    return lines


def _refuse_invisible(line: str, number: int) -> None:
    """Raise :class:`ConfigTextError` for an invisible character outside quotes and comments."""
    bare = _QUOTED_OR_COMMENT.sub("", line)
    odd = text_encoding.find_invisible_character(bare)
    if odd:
        raise ConfigTextError(number + 1, f"found an invisible character: {odd}. Retype the line using ordinary spaces")


def _parse_block_entries(lines: list[str], block: YamlBlock) -> list[_Entry]:
    _refuse_invisible(lines[block.start], block.start)
    match = _TOP_KEY.match(lines[block.start])
    rest = _NOTHING.sub("", match.group("rest") or "").strip() if match else ""
    if rest and not rest.startswith("#"):
        raise ConfigTextError(
            block.start + 1, f"{block.key} is not written as an indented block, so it cannot be edited safely"
        )
    first = _find_next_content(lines, block.start + 1, block.end)
    if first is None:
        return []
    indent = _count_indent(lines[first])
    if indent == 0:
        raise ConfigTextError(first + 1, f"{block.key} must contain only indented keys")
    entries, after = _parse_mapping(lines, first, block.end, indent, 1)
    if after != block.end:
        raise ConfigTextError(
            after + 1, "the line is indented less than the preceding lines, but is not a top-level key"
        )
    return entries


def _parse_mapping(lines: list[str], start: int, limit: int, indent: int, depth: int) -> tuple[list[_Entry], int]:
    if depth > _DEEPEST:
        raise ConfigTextError(start + 1, f"keys are nested more than {_DEEPEST} levels deep")
    entries: list[_Entry] = []
    seen: dict[str, int] = {}
    position = start
    while True:
        found = _find_next_content(lines, position, limit)
        if found is None:
            return entries, limit
        line = lines[found]
        if _count_indent(line) < indent:
            return entries, found
        if _count_indent(line) > indent:
            raise ConfigTextError(found + 1, "the line is indented more than its neighbours")
        _refuse_invisible(line, found)
        match = _KEY.match(line.strip())
        if not match:
            raise ConfigTextError(found + 1, "expected 'key: value'")
        key = match.group("key").strip("\"'")
        if key in seen:
            raise ConfigTextError(found + 1, f"the key {key} appears twice (first on line {seen[key]})")
        seen[key] = found + 1
        entry = _parse_entry(lines, found, limit, indent, key, (match.group("rest") or "").strip(), depth)
        entries.append(entry)
        position = entry.end


def _parse_entry(lines: list[str], start: int, limit: int, indent: int, key: str, rest: str, depth: int) -> _Entry:
    literal, comment = _split_comment(rest, start + 1)
    following = _find_next_content(lines, start + 1, limit)
    deeper = following is not None and (
        _count_indent(lines[following]) > indent
        or (_count_indent(lines[following]) == indent and _is_item(lines[following]))
    )
    if literal or following is None or not deeper:
        if literal and following is not None and _count_indent(lines[following]) > indent:
            raise ConfigTextError(following + 1, "the value spans several lines; write it on one line")
        return _Entry(key, start, start + 1, indent, _parse_scalar(literal, start + 1), None, comment)
    if _is_item(lines[following]):
        items, end = _parse_sequence(lines, following, limit, _count_indent(lines[following]))
        return _Entry(key, start, end, indent, items, None, comment)
    children, _after = _parse_mapping(lines, following, limit, _count_indent(lines[following]), depth + 1)
    if _after < limit and _count_indent(lines[_after]) > indent:
        raise ConfigTextError(_after + 1, "the indentation does not match any neighbouring line")
    return _Entry(key, start, children[-1].end, indent, _as_dict(children), children, comment)


def _parse_sequence(lines: list[str], start: int, limit: int, indent: int) -> tuple[list[Any], int]:
    items: list[Any] = []
    end = start
    while True:
        found = _find_next_content(lines, end, limit)
        if found is None or _count_indent(lines[found]) < indent or not _is_item(lines[found]):
            if found is not None and _count_indent(lines[found]) > indent:
                raise ConfigTextError(found + 1, "only lists of plain values can be edited safely")
            return items, end
        _refuse_invisible(lines[found], found)
        literal, _comment = _split_comment(lines[found].strip()[1:].strip(), found + 1)
        if not literal or _KEY.match(literal) or _count_indent(lines[found]) != indent:
            raise ConfigTextError(found + 1, "only lists of plain values can be edited safely")
        items.append(_parse_scalar(literal, found + 1))
        end = found + 1


def _split_comment(rest: str, line: int) -> tuple[str, str]:
    """Split text into the raw value and its trailing comment, including the ``#``."""
    if rest[:1] in ('"', "'"):
        quoted = _QUOTED.match(rest)
        if quoted is None:
            raise ConfigTextError(line, "a quoted value is not closed on the same line")
        after = rest[quoted.end() :].strip()
        if after and not after.startswith("#"):
            raise ConfigTextError(line, "unexpected text after the quoted value")
        return quoted.group(), after
    if "\t" in rest:
        raise ConfigTextError(line, "the value contains a tab; use spaces")
    if rest.startswith("#"):
        return "", rest
    cut = rest.find(" #")
    return (rest, "") if cut < 0 else (rest[:cut].rstrip(), rest[cut + 1 :])


def _parse_scalar(literal: str, line: int) -> Any:
    if literal[:1] == '"':
        try:
            return json.loads(literal, strict=False)
        except ValueError as error:
            raise ConfigTextError(
                line, "a double-quoted value contains an escape sequence that is not valid in JSON"
            ) from error
    if literal[:1] == "'":
        return literal[1:-1].replace("''", "'")
    if literal[:1] and literal[0] in "&*!|>%@`{[]},?":
        raise ConfigTextError(line, "anchors, tags, flow style and multi-line values cannot be edited safely")
    if ": " in literal or literal.endswith(":") or literal.startswith("- "):
        raise ConfigTextError(line, "this value must be quoted")
    return _resolve_plain_scalar(literal)


def _resolve_plain_scalar(literal: str) -> Any:
    lowered = literal.lower()
    if lowered in _NULL:
        return None
    if lowered in _TRUE:
        return True
    if lowered in _FALSE:
        return False
    if _INT.match(literal):
        return int(literal)
    if _FLOAT.match(literal):
        return float(literal)
    return literal


def _edit_entries(
    lines: list[str],
    start: int,
    end: int,
    entries: list[_Entry],
    wanted: Mapping[str, Any],
    indent: int,
    ending: str,
) -> list[str]:
    out: list[str] = []
    position = start
    for entry in entries:
        out.extend(lines[position : entry.start])
        position = entry.end
        if entry.key not in wanted:
            continue
        value = wanted[entry.key]
        if _is_same_value(entry.value, value):
            out.extend(lines[entry.start : entry.end])
        elif entry.children is not None and isinstance(value, Mapping) and value:
            child_indent = entry.children[0].indent
            out.append(lines[entry.start])
            out.extend(_edit_entries(lines, entry.start + 1, entry.end, entry.children, value, child_indent, ending))
        else:
            rendered = _render_entry(entry.key, value, indent)
            if entry.comment and len(rendered) == 1:
                rendered[0] += "  " + entry.comment
            out.extend(line + ending for line in rendered)
    out.extend(lines[position:end])
    present = {entry.key for entry in entries}
    for key, value in wanted.items():
        if key not in present:
            out.extend(line + ending for line in _render_entry(key, value, indent))
    return out


def _render_mapping(mapping: Mapping[str, Any], indent: int) -> list[str]:
    return [line for key, value in mapping.items() for line in _render_entry(key, value, indent)]


def _render_entry(key: str, value: Any, indent: int) -> list[str]:
    lead = " " * indent
    if not _KEY.match(key + ":"):
        raise ConfigTextError(0, f"{key!r} is not a valid key for config.yaml")
    key = key if isinstance(_resolve_plain_scalar(key), str) else json.dumps(key)
    if isinstance(value, Mapping):
        return [lead + key + ":", *_render_mapping(value, indent + 2)]
    if isinstance(value, (list, tuple)):
        if any(isinstance(item, (Mapping, list, tuple)) for item in value) or not value:
            raise ConfigTextError(0, f"the list in {key} must be non-empty and contain only plain values")
        return [lead + key + ":", *(lead + "  - " + _render_scalar(item) for item in value)]
    return [lead + key + ": " + _render_scalar(value)]


def _render_scalar(value: Any) -> str:
    if value is None:
        return "null"
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, (int, float)):
        return repr(value)
    text = str(value)
    # Also quote text that other YAML parsers read as a number, a date or a boolean.
    if (
        _PLAIN.match(text)
        and isinstance(_resolve_plain_scalar(text), str)
        and text[0] not in "0123456789."
        and text not in "yYnN"
    ):
        return text
    return json.dumps(text, ensure_ascii=False)


def _is_same_value(left: Any, right: Any) -> bool:
    if isinstance(left, Mapping) and isinstance(right, Mapping):
        return left.keys() == right.keys() and all(_is_same_value(left[key], right[key]) for key in left)
    if isinstance(left, (list, tuple)) and isinstance(right, (list, tuple)):
        return len(left) == len(right) and all(_is_same_value(first, second) for first, second in zip(left, right))
    return type(left) is type(right) and bool(left == right)


def _as_dict(entries: list[_Entry]) -> dict[str, Any]:
    return {entry.key: entry.value for entry in entries}


def _find_next_content(lines: list[str], start: int, limit: int) -> int | None:
    for number in range(start, limit):
        stripped = lines[number].strip()
        if stripped and not stripped.startswith("#"):
            return number
    return None


def _count_indent(line: str) -> int:
    return len(line) - len(line.lstrip(" "))


def _is_item(line: str) -> bool:
    return line.strip() == "-" or line.strip().startswith("- ")
