# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Describes what ``discover`` has learnt about the appliances and production's backups. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from .._common.summary_fields import SummaryFields
from .discovery import DiscoveredHost


@dataclass(frozen=True)
class ApplianceCheck:
    """The comparison of the appliances with the collection's assumptions, as sentences."""

    verdict: str = ""
    #: The wrong assumptions for which the correct setting is known
    correctable: t.Sequence[str] = ()
    #: The wrong assumptions that need an operator
    unresolved: t.Sequence[str] = ()
    #: What the cluster suggests for ``dsm_backup_now_argv``
    backup_command_hints: t.Sequence[str] = ()
    #: An introductory line, followed by the YAML lines with the correct settings
    to_paste: t.Sequence[str] = ()


def describe_appliance_check(check: ApplianceCheck, variables_text: str) -> SummaryFields:
    """Return a warning for each wrong assumption, or a note if the variables file corrects it.

    A file that the user has edited is not rewritten, so it may lack the corrections.
    """
    settings = [line for line in check.to_paste[1:] if not line.lstrip().startswith("#")]
    written = {line.partition("  # ")[0] for line in variables_text.split("\n")}
    if not written.issuperset(settings):
        warnings = [*check.correctable, *check.unresolved]
        return SummaryFields(result=[check.verdict], warning=warnings, table=check.to_paste)
    corrected = [f"{sentence} The inventory corrects this." for sentence in check.correctable]
    hints = check.backup_command_hints if "# dsm_backup_now_argv: UNKNOWN" in variables_text else ()
    return SummaryFields(result=[check.verdict], warning=check.unresolved, note=[*corrected, *hints])


def describe_backup_settings(seen: t.Iterable[DiscoveredHost]) -> SummaryFields:
    """Say whether ``configure_backup`` is needed. Only members count, because other hosts may have outdated files."""
    files = [host.config["before"] for host in seen if host.production and "config" in host.config]
    configured = [file for file in files if file.get("backup")]
    if not files:
        advice = (
            "Unknown, because no member's config.yaml was read. Set dsm_backup, and run configure_backup with "
            "--check --diff to see whether it is needed."
        )
    elif not configured:
        advice = "Not configured. Set dsm_backup and run configure_backup."
    elif not any(file["applied"] for file in configured):
        advice = "Configured, but the last change was not applied. Run configure_backup."
    else:
        advice = "Already configured. configure_backup is not needed unless you change the backup settings."
    return SummaryFields(backups=[advice])
