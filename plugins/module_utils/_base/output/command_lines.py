# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds and parses the ``ansible-playbook`` and ``ansible`` command lines in a message. No side effects.

Results, reports and logs contain commands as text, for readers who never see a summary. A command is recognised
by its syntax alone, never by the words around it.
"""

from __future__ import annotations

import json
import re
import shlex
import typing as t

from .playbook_commands import MASK, AnsibleCommand, drop_unsafe_variables

#: A text in single quotes, and one word for a shell, as ``shlex.quote`` writes them
_QUOTED = r"""'[^']*'(?:"'"'[^']*')*"""
_WORD = rf"(?:[\w@%+=:,./~-]*[\w/]|{_QUOTED})"
#: An option that sets variables, without the punctuation after it
OPTION = rf"""-e (?:"(?:\\.|[^"\\])*"|{_QUOTED}|\S*[^\s.,;])"""
#: What ``ansible`` is asked to run: a test of the connection, or a module of the collection on a group
_AD_HOC = rf"-m ping {_WORD}|\w+ -b -m kmsops\.fortanix_dsm\.\w+ -a {_QUOTED}"
COMMAND = re.compile(
    rf"ansible(?:-playbook)? -i (?P<inventory>{_WORD}|\.+) "
    rf"(?:kmsops\.fortanix_dsm\.(?P<playbook>(?:\w|{re.escape(MASK)})+)|(?P<ad_hoc>{_AD_HOC}))"
    rf"(?P<options>(?: {OPTION}| --check)*)(?P<end>[.,;]?)"
)


#: A line of a summary is a sequence of these.
Piece = t.Union[str, AnsibleCommand]


def split_at_commands(text: str) -> list[Piece]:
    """Split text into commands and the surrounding prose."""
    found: list[Piece] = []
    rest = text
    while line := COMMAND.search(rest):
        command = AnsibleCommand(
            playbook=line["playbook"] or "",
            variables=drop_unsafe_variables(_parse_extra_vars(line["options"])),
            check=" --check" in line["options"],
            inventory=line["inventory"],
            ad_hoc=line["ad_hoc"] or "",
            end=line["end"],
        )
        found += [rest[: line.start()], command]
        rest = rest[line.end() :]
    return [*found, rest]


def replace_options(text: str, write: t.Callable[[t.Mapping[str, t.Any]], str]) -> str:
    """Reformat each sequence of ``-e`` options that sets a ``dsm_*`` variable, using ``write``."""

    def replace(options: t.Match[str]) -> str:
        variables = _parse_extra_vars(options[0])
        return write(variables) if any(name.startswith("dsm_") for name in variables) else options[0]

    return re.sub(rf"(?<!\S){OPTION}(?: {OPTION})*", replace, text)


def _parse_extra_vars(options: str) -> dict[str, t.Any]:
    """Parse ``-e`` options in the formats produced by ``format_extra_var``."""
    found: dict[str, t.Any] = {}
    for written in re.findall(OPTION, options):
        try:
            word = shlex.split(written)[1]
            name, _equals, value = word.partition("=")
            is_quoted = len(value) > 1 and value[0] == value[-1] and value[0] in "'\""
            if word.startswith("{"):
                found.update(json.loads(word))
            else:
                found[name] = value[1:-1] if is_quoted else value
        except ValueError:
            # A message may quote anything, and that must not break the summary.
            continue
    return found
