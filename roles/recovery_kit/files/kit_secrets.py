# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determines from a file's content whether it is harmless, and identifies plain-text secrets by name."""

from __future__ import annotations

import re

VAULT = b"$ANSIBLE_VAULT;"
#: In format 1.2 and newer, the header has a label.
HEADER = re.compile(rb"\$ANSIBLE_VAULT;[\d.]+;\w+(?:;([^\s\\\"]+))?")
#: Files that are harmless as a whole: one vault, certificates, and public keys of hosts
_HARMLESS_FILES = (
    re.compile(rb"\$ANSIBLE_VAULT;[\d.]+;\w+(?:;\S+)?\s[0-9a-f\s]+"),
    re.compile(rb"(?:-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----\s*)+"),
    re.compile(rb"(?:[\w.,:\[\]-]+ (?:ssh-|ecdsa-)[\w-]+ AAAA[A-Za-z0-9+/=]*(?:\s*\n|\Z))+"),
)
_PRIVATE_KEY = re.compile(r"-----BEGIN [A-Z0-9 ]*PRIVATE KEY( BLOCK)?-----")
_IN_ADDRESS = re.compile(r"\w+://[^/\s:@{]+:[^/\s@{]+@")
_OPTION = re.compile(r"""--[\w-]*(?:password|passphrase|token|secret)["']?[, ]\s*["']?(?![{\s"'-])""", re.IGNORECASE)
_UNNAMED = {
    "a private key": _PRIVATE_KEY,
    "a password in a URL": _IN_ADDRESS,
    "a secret in a command's arguments": _OPTION,
}
_NAMED = re.compile(
    r"""([\w.-]*(?:pass|passwd|password|passphrase|secrets?|token|credentials?|(?:api|secret|access|account|private|shared)[_-]?key))
        ["']?\s*[:=]\s*(?=(\S[^\n]*))""",
    re.IGNORECASE | re.VERBOSE,
)
#: Values that are no secrets: empty ones, templates, vaults, placeholders in examples, and mappings, whose keys are
#: checked separately.
_HARMLESS = re.compile(
    r"""(?: ["']?\{[{%] | !vault\b | ["']?(?:<|\.\.\.) | (?:""|''|~|null|none|true|false|omit)\s*(?:[,}#\n]|$)
        | \#(?:\s|$) | [,}\]] | \{ | \[\s*(?:\]|\{) | ["']?[\w.-]+["']?:(?:\s|$) )""",
    re.IGNORECASE | re.VERBOSE,
)
#: What ``discover`` writes in place of a value
_OF_DISCOVER = re.compile(r"UNKNOWN(?:, |\s*$)|set already\s*$")

#: The path of a private key, which is no secret. A short key in Base64 ends with "=".
_PATH = re.compile(r"""["']?~?/[\w./~-]{1,200}["']?\s*(?:[,}#]|$)""")


def is_encrypted(data: bytes) -> bool:
    """Return whether the whole file is a vault."""
    return data.lstrip().startswith(VAULT)


def is_harmless(data: bytes) -> bool:
    """Return whether a file is known to contain no plain-text secret. Even a comment makes this uncertain."""
    content = data.strip()
    return not content or any(form.fullmatch(content) for form in _HARMLESS_FILES)


def labels(data: bytes) -> dict[str, bytes]:
    """Return one encrypted text for each vault identity, from the whole file or from a value in it."""
    found: dict[str, bytes] = {}
    for header in HEADER.finditer(data):
        body = re.match(rb"(?:\s*(?:\\n)?\s*[0-9a-f]+(?![^\s\\\"']))+", data[header.end() :])
        if body:
            name = (header[1] or b"default").decode("utf-8", "replace")
            digits = re.sub(rb"[^0-9a-f]", b"", body[0].replace(b"\\n", b""))
            found.setdefault(name, header[0] + b"\n" + digits + b"\n")
    return found


def in_plain_text(data: bytes) -> list[str]:
    """Return the name and line of each secret in plain text. The list is empty for encrypted and binary files."""
    if is_encrypted(data):
        return []
    try:
        text = data.decode("utf-8")
    except UnicodeDecodeError:
        return []
    found = [(match.start(), name) for name, pattern in _UNNAMED.items() for match in pattern.finditer(text)]
    found += [(match.start(), match[1]) for match in _NAMED.finditer(text) if _is_secret(match[1], match[2])]
    lines = [(name, text.count("\n", 0, start) + 1) for start, name in sorted(found)]
    return [f"{name} (line {line})" for name, line in dict.fromkeys(lines)]


def _is_secret(name: str, value: str) -> bool:
    is_path_of_key = name.lower().endswith("private_key") and _PATH.match(value)
    return not (_HARMLESS.match(value) or _OF_DISCOVER.match(value) or is_path_of_key)
