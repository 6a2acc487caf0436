# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses and compares versions. No side effects.

A DSM version is ``major.minor.build`` with an optional tag, as in ``5.6.2919-rc1``.
"""

from __future__ import annotations

import re

from ..._base.filesystem.text_encoding import list_printed_lines

#: First release that supports the DR plan in the article "Introduction to Fortanix DSM Backup and Restore".
OLDEST = (3, 15)

#: A release in the output of a command, such as ``DSM 5.6.2919-rc1, installed yesterday``.
_PRINTED = re.compile(r"\d+\.\d+\.\d+\w*(?:[-.+~]\w+)*")
#: A line that a login adds, if the command uses ``su`` or ``ssh``
_GREETING = re.compile(r"Last (failed )?login|Welcome to Ubuntu|Linux \S+ \d")
_ADDRESS = re.compile(r"\d{1,3}(\.\d{1,3}){3}")
_MAJOR_MINOR = re.compile(r"(\d+)\.(\d+)")
_VERSION = re.compile(r"^(\d{1,5})\.(\d{1,5})(?:\.(\d{1,9}))?(?:\.\d{1,9})?(?:[-+][0-9A-Za-z.+-]{1,64})?\Z")


def parse_version(text: str) -> tuple[int, int, int] | None:
    """Return ``(major, minor, build)``, or None when the text is not a version."""
    match = _VERSION.match(text.strip())
    if match is None:
        return None
    return int(match.group(1)), int(match.group(2)), int(match.group(3) or 0)


def find_version_in_output(text: str) -> str:
    """Return the DSM version in a command's output, or an empty string if there is none."""
    lines = [line for line in list_printed_lines(text) if not _GREETING.match(line)]
    found: list[str] = _PRINTED.findall("\n".join(lines))
    # A release may have four numbers, too, so these only come last.
    releases = [number for number in found if not _ADDRESS.fullmatch(number)] or found
    alone_on_a_line = [release for release in releases if release in lines]
    return next(iter(alone_on_a_line or releases), "")


def is_older(version: object, minimum: object) -> bool:
    """Return whether a DSM, Ansible or Python version is older than ``minimum``, comparing only the numeric parts."""
    return _parse_numbers(version) < _parse_numbers(minimum)


def _parse_numbers(version: object) -> list[int]:
    return [int(digits) for digits in re.findall(r"\d+", str(version))]


def is_before_release(text: str | None, release: tuple[int, int]) -> bool:
    """Return whether the text starts with a version older than ``(major, minor)``. False if it has no version."""
    match = _MAJOR_MINOR.match(text or "")
    return match is not None and is_older(match[0], f"{release[0]}.{release[1]}")


def is_unsupported_release(text: str) -> bool:
    """Return whether this DSM version is older than 3.15. Return False if the text is not a version."""
    return parse_version(text) is not None and is_before_release(text.strip(), OLDEST)


def is_same_release(first: str | None, second: str | None) -> bool | None:
    """Return whether two DSM versions are identical, including the tag, or None if either is unknown.

    Sealing keys are derived for one exact version, so the versions must be equal.
    """
    if not first or not second:
        return None
    return first.strip() == second.strip()


def releases_differ(first: str | None, second: str | None) -> bool:
    """Return whether two DSM versions are both known and differ."""
    return is_same_release(first, second) is False
