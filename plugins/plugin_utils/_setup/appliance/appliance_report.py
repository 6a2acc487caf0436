# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Formats the reports about the assumptions, and the settings to paste. No side effects."""

from __future__ import annotations

import re
import typing as t

from ....module_utils._base.settings import appliance, appliance_guesses, appliance_redaction
from ..._inventory.discovery import format_yaml_scalar
from ..._inventory.discovery_summary import ApplianceCheck
from . import appliance_findings, dr_node_test_findings, site_findings
from .appliance_answers import DIFFERS, EXPECTED, UNKNOWN, ApplianceAnswers, ApplianceFinding, Data

_VERDICTS = {EXPECTED: "is correct", DIFFERS: "is wrong", UNKNOWN: "could not be verified"}


def list_findings(content: Data) -> list[ApplianceFinding]:
    """Return the findings for an answers file, in table order. A read-only check reports on every assumption."""
    answers = ApplianceAnswers(content)
    if "test" in content:
        found = list(dr_node_test_findings.list_test_findings(answers))
    else:
        found = [
            ApplianceFinding(guess.name, UNKNOWN, f"this is checked later by {guess.checked_by.replace('`', '')}")
            for guess in appliance_guesses.GUESSES
        ]
        for subject in (appliance_findings, site_findings):
            found += [*subject.check_cluster_guesses(answers), *subject.check_site_guesses(answers)]
    by_name = {finding.name: _sanitize_finding(finding) for finding in found}
    return [by_name[guess.name] for guess in appliance_guesses.GUESSES if guess.name in by_name]


def _sanitize_finding(finding: ApplianceFinding) -> ApplianceFinding:
    """Remove control characters and invalid values from a finding, because its contents come from another host."""
    is_refused = finding.name in appliance_guesses.KEYS and appliance.check_appliance_keys(
        {finding.name: finding.value}
    )
    seen = "".join(character if character.isprintable() else " " for character in finding.seen)
    return finding._replace(seen=seen, value=None if is_refused else finding.value)


def build_appliance_settings(content: Data, found: t.Iterable[ApplianceFinding]) -> dict[str, t.Any]:
    """Return the correct ``dsm_appliance`` value: the existing settings, updated with the findings."""
    values = {
        finding.name: finding.value
        for finding in found
        if finding.name in appliance_guesses.KEYS and finding.value is not None
    }
    return appliance.parse_appliance({**content["appliance"], **values}).changes()


def format_settings_yaml(content: Data, found: t.Sequence[ApplianceFinding]) -> list[str]:
    """Return the YAML lines that set ``dsm_appliance``, or an empty list if no keys are needed."""
    values = build_appliance_settings(content, found)
    lines = [_format_setting_line(key, value) for key, value in values.items()]
    open_keys = [
        finding.name
        for finding in found
        if finding.name in appliance_guesses.KEYS and finding.verdict == DIFFERS and finding.value is None
    ]
    lines += [f"  # {key}: UNKNOWN, see docs/reference/appliance.md" for key in open_keys if key not in values]
    return [f"{appliance.VARIABLE}:", *lines] if lines else []


def _format_setting_line(key: str, value: t.Any) -> str:
    """Format the line for one key.

    A value with redacted parts is commented out, so that it cannot replace the real value.
    """
    if appliance_redaction.is_redacted(value):
        return (
            f"  # {key}: {format_inline_yaml(value)}  # UNKNOWN: copy the hidden values from your inventory, "
            "then uncomment"
        )
    return f"  {key}: {format_inline_yaml(value)}"


def select_read_only_settings(content: Data, found: t.Iterable[ApplianceFinding], given: t.Any) -> dict[str, t.Any]:
    """Return the settings for read-only modules.

    Redacted keys are omitted, except for the nodetool keys, which are taken from the inventory.

    :param given: the inventory's ``dsm_appliance``
    """
    own = appliance.parse_appliance(given).changes()
    usable = {}
    for key, value in build_appliance_settings(content, found).items():
        if not appliance_redaction.is_redacted(value):
            usable[key] = value
        elif key.startswith("nodetool") and key in own:
            usable[key] = own[key]
    return usable


def find_config_path(found: t.Iterable[ApplianceFinding]) -> str:
    """Return the path of ``config.yaml`` if it was found in an unexpected location, otherwise ""."""
    return next((str(finding.value) for finding in found if finding.name == "config_path" and finding.value), "")


def format_settings_to_paste(content: Data, found: t.Sequence[ApplianceFinding]) -> list[str]:
    """Return the settings to paste, with an introductory line, or an empty list if nothing needs to change."""
    path = find_config_path(found)
    lines = [f"dsm_config_path: {format_yaml_scalar(path)}"] if path else []
    differs = any(finding.verdict == DIFFERS and finding.name in appliance_guesses.KEYS for finding in found)
    if differs or build_appliance_settings(content, found) != content["appliance"]:
        lines += format_settings_yaml(content, found)
    return ["Paste this into group_vars/all/dsm.yml (discover also writes it):", *lines] if lines else []


def format_unverified_findings(content: Data, found: t.Sequence[ApplianceFinding]) -> list[str]:
    """Return a line for each assumption that could not be verified, unless the summary has one."""
    in_summary = _name_remark(content)
    return [describe_finding(finding) for finding in found if finding.verdict == UNKNOWN and finding.name != in_summary]


def format_findings_summary(content: Data, found: t.Sequence[ApplianceFinding]) -> list[str]:
    """Return the verdict, followed by a line for each assumption that does not hold."""
    wrong = [describe_finding(finding) for finding in found if finding.verdict == DIFFERS]
    return [_format_verdict(content, found), *wrong, *_list_remarks(content, found), *describe_gaps(content)]


def build_discovery_check(content: Data, found: t.Sequence[ApplianceFinding]) -> ApplianceCheck:
    """Return the findings for the summary of ``discover``, which writes the settings that it can determine."""
    wrong = [finding for finding in found if finding.verdict == DIFFERS]
    return ApplianceCheck(
        verdict=_format_verdict(content, found),
        correctable=[describe_finding(finding) for finding in wrong if _has_correction(content, finding)],
        unresolved=[describe_finding(finding) for finding in wrong if not _has_correction(content, finding)],
        backup_command_hints=_list_remarks(content, found),
        to_paste=format_settings_to_paste(content, found),
    )


def _has_correction(content: Data, finding: ApplianceFinding) -> bool:
    """Return whether a finding has a complete value that differs from the current setting."""
    is_new = finding.value not in (None, content["appliance"].get(finding.name))
    return is_new and not appliance_redaction.is_redacted(finding.value)


def _format_verdict(content: Data, found: t.Sequence[ApplianceFinding]) -> str:
    hosts = ", ".join(content["hosts"])
    if wrong := sum(finding.verdict == DIFFERS for finding in found):
        return f"The appliances differ from {wrong} of {len(found)} assumptions (checked on {hosts})."
    unknown = sum(finding.verdict == UNKNOWN for finding in found)
    return f"All assumptions that could be checked on {hosts} are correct. Another {unknown} could not be verified."


def _name_remark(content: Data) -> str:
    """Return the name of the finding that operators need regardless of its verdict."""
    return "new_cluster" if "test" in content else "backup_command"


def _list_remarks(content: Data, found: t.Iterable[ApplianceFinding]) -> list[str]:
    seen = (finding.seen for finding in found if finding.name == _name_remark(content))
    return [f"{text[0].upper()}{text[1:]}." for text in seen]


def describe_gaps(content: Data) -> list[str]:
    """Return a line for each host that could not be read or had timeouts."""
    lines = [f"Could not read {host}: {why}" for host, why in content["unread"].items()]
    for host, answers in content["hosts"].items():
        if attempts := ", ".join(answers.get("timed_out", ())):
            lines.append(f"Timed out twice on {host}: {attempts}. Settings may be missing; rerun this playbook.")
    return lines


def has_timed_out(content: Data) -> bool:
    """Return whether any attempt timed out on any host."""
    return any(answers.get("timed_out") for answers in content["hosts"].values())


def describe_finding(finding: ApplianceFinding) -> str:
    """Return a sentence with the assumption, its verdict and the observation."""
    name = appliance.format_appliance_keys(finding.name) if finding.name in appliance_guesses.KEYS else finding.name
    return f"The assumption about {name} {_VERDICTS[finding.verdict]}: {finding.seen}."


def format_inline_yaml(value: t.Any) -> str:
    """Format a ``dsm_appliance`` value as single-line YAML."""
    if isinstance(value, list):
        return f"[{', '.join(map(format_inline_yaml, value))}]"
    if isinstance(value, dict):
        pairs = (f"{format_yaml_scalar(key)}: {format_yaml_scalar(entry)}" for key, entry in value.items())
        return f"{{{', '.join(pairs)}}}"
    return value if isinstance(value, str) and re.fullmatch(r"--?[a-z][a-z-]*", value) else format_yaml_scalar(value)
