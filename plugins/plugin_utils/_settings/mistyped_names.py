# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds variable names that were probably meant to be the collection's, and would be ignored. No side effects.

An unknown name is mistyped if it is spelled almost like a declared variable, or if both its name and its value suggest
a backup or the time of the disaster. All other names belong to the user, to Ansible or to AWX.
"""

from __future__ import annotations

import difflib
import re
import typing as t

from ...module_utils._base.output.playbook_commands import build_rerun
from ...module_utils._base.parsers.entered_times import TIME_FORM, parse_zoned_time
from ...module_utils._base.problems import UNCHECKED, Problem, Way
from ...module_utils._base.settings import variables
from ...module_utils._base.settings.declaration import Check
from .._common.pasteable_commands import may_be_shown
from .._plan.facts.backup_requests import asks_for_older_backup

#: Returns a variable's value, or None if it is unset or unreadable. Reading a value may run a lookup, so it is only
#: called for names that resemble the collection's.
ReadValue = t.Callable[[str], t.Any]

CODE = "VARIABLE_UNKNOWN"
_BACKUP = "dsm_backup_id"
_DISASTER_TIME = "dsm_disaster_at"
_PREFIX = "dsm"
_RESTORE_ROLE = "dr_restore_"
#: Other products use these prefixes too, so they only count before the name of a decision.
_MISTYPED_PREFIXES = ("dms", "sdm", "dsn")
#: Compared without the prefix, this tells ``open_servce`` from ``open_service``, but not ``app_key`` from ``api_key``.
_SIMILAR_SPELLING = 0.85
#: A looser limit, for the whole name of a variable whose value is a backup or a time
_SIMILAR_SUBJECT = 0.8
#: Whole names that an operator might guess, without separators
_GUESSES = {
    _BACKUP: re.compile(r"before|pointintime|(backup|restore|recovery?)(id|point|time|date|to|before|until)?"),
    _DISASTER_TIME: re.compile(r"disaster(at|time|date)?"),
}
#: Endings that suggest a backup if the name has the collection's prefix
_BACKUP_ENDING = re.compile(r"((?<!not)before|(?<!valid)until|(backup|restore|recovery)(id|point|time|to))$")
#: Declared variables that are easily taken for the choice of a backup, but hold DSM's backup settings
_BACKUP_SETTINGS = ("dsm_backup", "dsm_recovery_backup")
#: Switches of several words, such as ``back_out``, are unlikely to be the user's own even without the prefix.
_SWITCHES = tuple(one.name for one in variables.VARIABLES if one.type == "bool" and one.name.count("_") > 1)
#: The beginning of a ``before:`` request, a date or a backup ID, even if the rest is wrong
_BACKUP_OR_DATE = re.compile(r"(?i)before\b|\d{4}-\d\d-\d\d|\d{8}")
_TIME_OF_DAY = re.compile(r"\d\d?:\d\d")
_NAME = re.compile(r"[A-Za-z][\w.-]*")


class MistypedName(t.NamedTuple):
    """An unknown variable, and the declared variable that it resembles."""

    name: str
    meant: str
    #: The value to type for the declared variable. It is empty if the value may be a secret.
    value: str = ""

    @property
    def token(self) -> str:
        """The override that lets a run ignore the variable."""
        return f"{CODE}:{self.name}"


def find_mistyped_options(names: t.Iterable[str], read: ReadValue, deletes_backups: bool = False) -> list[MistypedName]:
    """Return the mistyped names among a run's ``-e`` options.

    :param deletes_backups: whether a retention variable counts without its prefix. Names such as ``max_age`` are too
        common to stop any other run.
    """
    found = []
    for name in _select_doubtful_names(names):
        mistyped = _find_ignored_choice(name, read) or _find_misspelling(name, read, deletes_backups)
        if mistyped:
            found.append(mistyped)
    return found


def find_mistyped_choices(names: t.Iterable[str], read: ReadValue) -> list[MistypedName]:
    """Return the mistyped names of a backup or a disaster time in an inventory, which other teams may share."""
    ours = [name for name in _select_doubtful_names(names) if name.lower().startswith((_PREFIX, "disaster"))]
    return list(filter(None, (_find_ignored_choice(name, read) for name in ours)))


def find_mistyped_decisions(names: t.Iterable[str], read: ReadValue) -> list[MistypedName]:
    """Return the mistyped decisions among the variables of a play or a role call, most of which are the user's own."""
    ours = [name for name in names if name.lower().startswith((_PREFIX, _RESTORE_ROLE))]
    return [one for one in find_mistyped_options(ours, read) if one.meant in variables.COMMAND_ONLY]


def _select_doubtful_names(names: t.Iterable[str]) -> list[str]:
    """Return the names that may have been meant as another."""
    given = [name for name in names if _NAME.fullmatch(name)]
    return [name for name in given if name in _BACKUP_SETTINGS or name not in variables.BY_NAME]


def _squeeze(name: str) -> str:
    """Return a name in lower case and without separators."""
    return re.sub(r"[\W_]", "", name.lower())


def _find_ignored_choice(name: str, read: ReadValue) -> MistypedName | None:
    """Recognise a backup or a disaster time by its name and its value."""
    meant = _guess_choice(name)
    if not meant or read(meant):
        return None
    given = read(name)
    value = "" if isinstance(given, t.Mapping) else str(given or "").strip()
    # A company's backup_time or recovery_time may well have this form.
    is_before_a_time_of_day = "before" in name.lower() and _TIME_OF_DAY.match(value)
    if not _BACKUP_OR_DATE.match(value) and not is_before_a_time_of_day:
        return None
    return MistypedName(name, meant, _format_choice(meant, value))


def _guess_choice(name: str) -> str:
    """Return the variable for a backup or a disaster time that a name suggests, or an empty string."""
    if name in _BACKUP_SETTINGS:
        return _BACKUP
    if name.startswith(_RESTORE_ROLE):
        name = f"{_PREFIX}_{name.removeprefix(_RESTORE_ROLE)}"
    letters = _squeeze(name)
    has_prefix = letters.startswith((_PREFIX, *_MISTYPED_PREFIXES))
    stem = letters[len(_PREFIX) :] if has_prefix else letters
    for meant, guesses in _GUESSES.items():
        is_similar = _compare(name.lower(), meant) >= _SIMILAR_SUBJECT or _is_misspelled(stem, meant)
        # db_backup_id is similar too, but has a prefix of its own.
        has_other_prefix = not has_prefix and not meant.startswith(f"{_PREFIX}_{stem[:2]}")
        if guesses.fullmatch(stem) or (is_similar and not has_other_prefix):
            return meant
    if has_prefix and _BACKUP_ENDING.search(stem):
        return _BACKUP
    return ""


def _format_choice(meant: str, value: str) -> str:
    """Return a value in the form that the declared variable takes, or that form itself if the value is unclear."""
    is_backup_id = value[0].isdigit() and asks_for_older_backup(value)
    if meant == _BACKUP and is_backup_id:
        return value
    moment = parse_zoned_time(re.sub(r"(?i)^before\s*:", "", value))
    time = f"{moment:%Y-%m-%dT%H:%M:%SZ}" if moment else TIME_FORM
    return f"before:{time}" if meant == _BACKUP else time


def _find_misspelling(name: str, read: ReadValue, deletes_backups: bool) -> MistypedName | None:
    """Recognise a name by its spelling. It does no harm if the declared variable has the same value."""
    meant = _guess_spelling(name, deletes_backups)
    if not meant:
        return None
    value = read(name)
    if isinstance(value, bool):
        value = str(value).lower()
    if value is not None and str(value).lower() == str(read(meant)).lower():
        return None
    # The user's variable may be a secret although the declared one is not: a password instead of its file.
    is_harmless = meant in variables.COMMAND_ONLY or value in ("true", "false")
    is_quotable = is_harmless and isinstance(value, str) and may_be_shown(meant, value)
    return MistypedName(name, meant, value if is_quotable else "")


def _guess_spelling(name: str, deletes_backups: bool) -> str:
    """Return the declared variable that is spelled most like a name, or an empty string if none is close."""
    if name in variables.BY_NAME:
        return ""
    if f"{_PREFIX}_{name}" in _SWITCHES:
        return f"{_PREFIX}_{name}"
    letters = _squeeze(name)
    stem = letters[len(_PREFIX) :]
    candidates: t.Iterable[str] = ()
    if letters.startswith(_PREFIX):
        candidates = variables.BY_NAME
    elif letters.startswith(_MISTYPED_PREFIXES):
        candidates = variables.COMMAND_ONLY
    elif deletes_backups:
        stem, candidates = letters, variables.list_with_check(Check.MISTYPED_NAME)
    similar = [declared for declared in candidates if _is_misspelled(stem, declared)]
    return max(similar, key=lambda declared: _compare(_PREFIX + stem, _squeeze(declared)), default="")


def _is_misspelled(stem: str, declared: str) -> bool:
    """Return whether a name without its prefix has nearly a variable's spelling, or its letters in another order."""
    correct = _squeeze(declared)[len(_PREFIX) :]
    return sorted(stem) == sorted(correct) or _compare(stem, correct) >= _SIMILAR_SPELLING


def _compare(one: str, other: str) -> float:
    return difflib.SequenceMatcher(None, one, other).ratio()


def explain_mistyped_names(found: t.Sequence[MistypedName]) -> Problem:
    """Return one reason for all names. A rerun omits unknown variables, so it must correct all of them or none."""
    message = "; ".join(f"{one.name} would be ignored, because the variable is called {one.meant}" for one in found)
    override = "If the name is your own, override this refusal"
    corrected = {one.meant: one.value for one in found if one.value}
    if len(corrected) < len(found):
        renames = " and ".join(f"{one.name} to {one.meant}" for one in found)
        return Problem(CODE, message, f"rename {renames}. {override}", risk=UNCHECKED)
    return Problem(
        CODE, message, Way("if that is what you meant, correct the name", build_rerun(**corrected)), risk=UNCHECKED
    )


def check_stray_words(text: str) -> list[Problem]:
    """Check the words of ``-e`` options that Ansible could not assign to a variable. They may be part of a secret."""
    if any(map(asks_for_older_backup, re.split(r"\s+|(?<=backup_id):", text))):
        message = (
            "an -e option specifies a backup, but does not assign it to a variable, so the newest backup would be "
            "restored"
        )
        remedy = f"write the option with an equals sign and without spaces, as in {_BACKUP}=before:{TIME_FORM}"
        return [Problem("BACKUP_ID_INVALID", message, remedy)]
    remedy = "write the option with an equals sign and without spaces, as in {}=VALUE"
    return [
        Problem("VARIABLE_TYPE", f"an -e option mentions {word}, but assigns no value to it", remedy.format(word))
        for word in dict.fromkeys(re.findall(r"\w+", text))
        if word in variables.BY_NAME
    ]
