# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The reports of ``check_appliance`` and ``test_dr_node``, and the settings to paste. Pure."""

from __future__ import annotations

import re
import typing as t

from ....module_utils._base.settings import appliance, appliance_guesses, appliance_redaction
from ..._inventory.discovery import scalar
from . import appliance_findings, dr_node_test_findings, site_findings
from .appliance_answers import DIFFERS, EXPECTED, UNKNOWN, Answers, Data, Finding

#: Findings that are worth a line in the summary, although nothing differs
_ALWAYS_SHOWN = ("backup_command", "new_cluster")


def findings(content: Data) -> list[Finding]:
    """Return what a file with answers shows, in the order of the guesses. Reading says something about each."""
    answers = Answers(content)
    if "test" in content:
        found = list(dr_node_test_findings.findings(answers))
    else:
        found = [
            Finding(guess.name, UNKNOWN, f"{guess.checked_by.replace('`', '')} shows it")
            for guess in appliance_guesses.GUESSES
        ]
        for subject in (appliance_findings, site_findings):
            found += [*subject.of_cluster(answers), *subject.of_site(answers)]
    by_name = {finding.name: _usable(finding) for finding in found}
    return [by_name[guess.name] for guess in appliance_guesses.GUESSES if guess.name in by_name]


def _usable(finding: Finding) -> Finding:
    """Return a finding on one line, and without a value that its key would refuse. Both come from another host."""
    is_refused = finding.name in appliance_guesses.KEYS and appliance.problems({finding.name: finding.value})
    seen = "".join(character if character.isprintable() else " " for character in finding.seen)
    return finding._replace(seen=seen, value=None if is_refused else finding.value)


def settings(content: Data, found: t.Iterable[Finding]) -> dict[str, t.Any]:
    """Return ``dsm_appliance`` as it should be: what is set already, and what the findings add."""
    values = {
        finding.name: finding.value
        for finding in found
        if finding.name in appliance_guesses.KEYS and finding.value is not None
    }
    return appliance.read({**content["appliance"], **values}).changes()


def block(content: Data, found: t.Sequence[Finding]) -> list[str]:
    """Return the lines of YAML that set ``dsm_appliance``. There are none if it needs no key."""
    values = settings(content, found)
    lines = [_setting_line(key, value) for key, value in values.items()]
    open_keys = [
        finding.name
        for finding in found
        if finding.name in appliance_guesses.KEYS and finding.verdict == DIFFERS and finding.value is None
    ]
    lines += [f"  # {key}: UNKNOWN, see docs/appliance.md" for key in open_keys if key not in values]
    return [f"{appliance.VARIABLE}:", *lines] if lines else []


def _setting_line(key: str, value: t.Any) -> str:
    """Return the line of a key. One with hidden parts is a comment, so that it cannot replace the real value."""
    if appliance_redaction.has_hidden(value):
        return f"  # {key}: {as_yaml(value)}  # UNKNOWN: take what is hidden from your inventory, then uncomment"
    return f"  {key}: {as_yaml(value)}"


def for_reading(content: Data, found: t.Iterable[Finding], given: t.Any) -> dict[str, t.Any]:
    """Return the settings for modules that only read. Of the keys with hidden parts, they need those of nodetool.

    :param given: ``dsm_appliance``, as the inventory has it
    """
    own = appliance.read(given).changes()
    usable = {}
    for key, value in settings(content, found).items():
        if not appliance_redaction.has_hidden(value):
            usable[key] = value
        elif key.startswith("nodetool") and key in own:
            usable[key] = own[key]
    return usable


def config_path(found: t.Iterable[Finding]) -> str:
    """Return where ``config.yaml`` was found, if that is not where it was expected."""
    return next((str(finding.value) for finding in found if finding.name == "config_path" and finding.value), "")


def to_paste(content: Data, found: t.Sequence[Finding]) -> list[str]:
    """Return the settings with their introduction, or nothing if they stay as they are."""
    path = config_path(found)
    lines = [f"dsm_config_path: {scalar(path)}"] if path else []
    differs = any(finding.verdict == DIFFERS and finding.name in appliance_guesses.KEYS for finding in found)
    if differs or settings(content, found) != content["appliance"]:
        lines += block(content, found)
    return ["Paste this into group_vars/all/dsm.yml (discover writes it, too):", *lines] if lines else []


def details(found: t.Iterable[Finding]) -> list[str]:
    """Return one line for each guess."""
    return [_line(finding) for finding in found]


def summary(content: Data, found: t.Sequence[Finding]) -> list[str]:
    """Return the verdicts: a line for each guess that differs, and the names of the others."""
    names = {
        verdict: [finding.name for finding in found if finding.verdict == verdict]
        for verdict in (DIFFERS, EXPECTED, UNKNOWN)
    }
    hosts = ", ".join(content["hosts"])
    lines = [f"All guesses that could be checked on {hosts} are as expected."]
    if names[DIFFERS]:
        lines = [f"The appliances differ in {len(names[DIFFERS])} of {len(found)} guesses (checked on {hosts})."]
    lines += [_line(finding) for finding in found if finding.verdict == DIFFERS]
    lines += [
        f"{verdict.capitalize()}: {', '.join(names[verdict])}." for verdict in (EXPECTED, UNKNOWN) if names[verdict]
    ]
    lines += [
        _line(finding) for finding in found if finding.name in _ALWAYS_SHOWN and not finding.seen.endswith("shows it")
    ]
    return lines + describe_gaps(content)


def describe_gaps(content: Data) -> list[str]:
    """Return a line for each host that was not read, or on which attempts have timed out."""
    lines = [f"{host} was not read: {why}" for host, why in content["unread"].items()]
    for host, answers in content["hosts"].items():
        if attempts := ", ".join(answers.get("timed_out", ())):
            lines.append(f"Timed out twice on {host}: {attempts}. Settings may be missing, so run this again.")
    return lines


def has_timed_out(content: Data) -> bool:
    """Whether an attempt on any host has timed out."""
    return any(answers.get("timed_out") for answers in content["hosts"].values())


def _line(finding: Finding) -> str:
    name = appliance.named(finding.name) if finding.name in appliance_guesses.KEYS else finding.name
    return f"{name} {finding.verdict}: {finding.seen}."


def as_yaml(value: t.Any) -> str:
    """Return a value of ``dsm_appliance`` on one line."""
    if isinstance(value, list):
        return f"[{', '.join(map(as_yaml, value))}]"
    if isinstance(value, dict):
        return f"{{{', '.join(f'{scalar(key)}: {scalar(entry)}' for key, entry in value.items())}}}"
    return value if isinstance(value, str) and re.fullmatch(r"--?[a-z][a-z-]*", value) else scalar(value)
