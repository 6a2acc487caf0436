# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the ``Match`` blocks in sshd's configuration and decides where to put a new rule. No side effects.

sshd takes each setting from the first applicable ``Match`` that sets it. Drop-in files are read first, so a rule there
could override an administrator's rule. A rule at the end of ``sshd_config`` cannot, but it changes the meaning of lines
appended later. A drop-in file is therefore used only if it would not override anything.
"""

from __future__ import annotations

import fnmatch
import posixpath
import re
import typing as t
from dataclasses import dataclass, field

from .sshd_access import matches_wildcard

#: Returns the path and the text of each file that matches the pattern of an ``Include``, in sshd's order
FileReader = t.Callable[[str], t.Iterable[t.Tuple[str, str]]]

_LINE = re.compile(r"\s*(\w+)[\s=]+(.*)")
_WORD = re.compile(r"""#.*|"([^"]*)"|'([^']*)'|(\S+)""")
#: sshd rejects deeper includes.
_MAX_DEPTH = 16


@dataclass
class MatchBlock:
    """One ``Match`` line, and the settings below it."""

    path: str
    line: int
    criteria: t.Sequence[str]
    #: keyed by lower-case setting name
    settings: dict[str, str] = field(default_factory=dict)

    @property
    def place(self) -> str:
        return f"{self.path}:{self.line}"

    @property
    def user_patterns(self) -> list[str]:
        """The patterns after ``User``. A block without that criterion applies to every user."""
        words = " ".join(self.criteria).replace("=", " ").split()
        for name, value in zip(words[::2], words[1::2]):
            if name.lower() == "user":
                return value.split(",")
        return ["*"]

    def may_apply_to(self, user: str) -> bool:
        matching = [pattern for pattern in self.user_patterns if matches_wildcard(user, pattern.lstrip("!"))]
        return bool(matching) and not any(pattern.startswith("!") for pattern in matching)


@dataclass
class Layout:
    """The structure of sshd's configuration, with all included files."""

    #: in the order in which sshd reads them
    blocks: list[MatchBlock] = field(default_factory=list)
    #: ``Match`` lines that are commented out
    disabled_blocks: list[MatchBlock] = field(default_factory=list)
    #: the patterns of the ``Include`` lines outside any ``Match``
    includes: list[str] = field(default_factory=list)

    def has_rule_for(self, user: str) -> bool:
        """Whether a ``Match`` specifies this account by name, even if it is commented out."""
        return any(user in block.user_patterns for block in (*self.blocks, *self.disabled_blocks))

    def allows_drop_in(self, path: str, user: str, keywords: t.Iterable[str]) -> bool:
        """Whether sshd would read a drop-in file, and none of its keywords is set by an administrator's ``Match``."""
        is_included = any(_matches_glob(path, pattern) for pattern in self.includes)
        wanted = {keyword.lower() for keyword in keywords}
        for block in self.blocks:
            is_for_another_account = "kmsops-" in posixpath.basename(block.path) and not block.may_apply_to(user)
            if not is_for_another_account and not wanted.isdisjoint(block.settings):
                return False
        return is_included

    def list_overridden_restrictions(self, user: str) -> list[tuple[str, MatchBlock, MatchBlock]]:
        """Return the account's restrictions that an earlier rule overrides, each as keyword, block and earlier rule."""
        overridden = []
        for keyword in ("PasswordAuthentication", "ChrootDirectory", "ForceCommand"):
            name = keyword.lower()
            rule = None
            for block in self.blocks:
                if name not in block.settings or not block.may_apply_to(user):
                    continue
                specifies_user = user in block.user_patterns
                if rule is None:
                    rule = block if specifies_user else None
                    continue
                value = block.settings[name]
                # A chroot or a command in a block for other criteria is rarely meant for this account.
                is_restriction = value.lower() == "no" if keyword == "PasswordAuthentication" else specifies_user
                if is_restriction and value != rule.settings[name]:
                    overridden.append((keyword, block, rule))
        return overridden


def parse_layout(path: str, text: str, read_files: FileReader) -> Layout:
    """Return the layout of the main configuration file."""
    layout = Layout()

    def parse_file(file_path: str, content: str, block: MatchBlock | None, depth: int) -> None:
        """Parse one file. It starts in its ``Include`` line's block, and its own blocks end where the file ends."""
        for number, line in enumerate(content.split("\n"), 1):
            is_comment = line.lstrip().startswith("#")
            keyword, words = _split_line(line.lstrip(" \t#"))
            if is_comment:
                if keyword == "match":
                    layout.disabled_blocks.append(MatchBlock(file_path, number, words))
            elif keyword == "match":
                block = MatchBlock(file_path, number, words)
                layout.blocks.append(block)
            elif keyword == "include" and depth < _MAX_DEPTH:
                for word in words:
                    pattern = posixpath.join(posixpath.dirname(path), word)
                    if block is None:
                        layout.includes.append(pattern)
                    for included_path, included in read_files(pattern):
                        parse_file(included_path, included, block, depth + 1)
            elif keyword and block is not None:
                block.settings.setdefault(keyword, " ".join(words))

    parse_file(path, text, None, 0)
    return layout


def _split_line(line: str) -> tuple[str, list[str]]:
    """Return a line's lower-case keyword and its arguments, without quotes or a trailing comment."""
    parts = _LINE.match(line)
    if not parts:
        return "", []
    words = ["".join(groups) for groups in _WORD.findall(parts[2])]
    return parts[1].lower(), [word for word in words if word]


def _matches_glob(path: str, pattern: str) -> bool:
    pattern = posixpath.normpath(pattern)
    return path.count("/") == pattern.count("/") and fnmatch.fnmatchcase(path, pattern)
