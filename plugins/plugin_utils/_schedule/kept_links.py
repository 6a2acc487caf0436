# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Preserves symbolic links in existing jobs, such as ``current``, when a rerun starts from the resolved path."""

from __future__ import annotations

import os
import re
import typing as t
from pathlib import Path

from .job_command import JobCommand

#: An absolute path as a word of a command: alone, as a file of variables, or as the value of an environment variable
_PATH_WORD = re.compile(r"(?s)(?P<prefix>@|\w+=)?(?P<path>/.*)")


def keep_links(command: JobCommand, old_words: t.Iterable[str]) -> JobCommand:
    """Rewrite the command to use the existing jobs' symlinks wherever they still point to the same files.

    :param old_words: the words of the existing managed lines, and of the command in their script
    """
    old_paths = _list_paths(old_words)

    def restore(word: str) -> str:
        found = _PATH_WORD.fullmatch(word)
        return (found["prefix"] or "") + _restore_link(found["path"], old_paths) if found else word

    environment = dict(command.environment)
    for name, value in command.environment.items():
        if name == "PATH" or name.startswith("ANSIBLE_"):
            environment[name] = ":".join(map(restore, value.split(":")))
    return command._replace(
        program=restore(command.program),
        options=[restore(word) for word in command.options],
        directory=restore(command.directory),
        environment=environment,
    )


def _list_paths(words: t.Iterable[str]) -> list[Path]:
    paths = []
    for found in filter(None, map(_PATH_WORD.fullmatch, words)):
        paths += [Path(path) for path in (found["path"], *found["path"].split(":")) if os.path.isabs(path)]
    return list(dict.fromkeys(paths))


def _restore_link(path: str, old_paths: t.Sequence[Path]) -> str:
    """Rewrite a path to use an old symlink to it or to one of its parents.

    A path that has its own symlink is unchanged.
    """
    old_places = dict.fromkeys(place for old_path in old_paths for place in (old_path, *old_path.parents))
    for place in (Path(path), *Path(path).parents):
        if place in old_paths:
            break
        for old_place in old_places:
            is_same = os.path.realpath(old_place) == os.path.realpath(place)
            if is_same and _find_links(place) < _find_links(old_place):
                return str(old_place / Path(path).relative_to(place))
    return path


def _find_links(path: Path) -> set[Path]:
    return {place for place in (path, *path.parents) if os.path.islink(place)}
