# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Judges a restored cluster's backup account that accepts SFTP, but may refuse the nodes' ``scp``. No side effects.

Only the vendor knows whether DSM uses the node's ``scp``. An operator records the vendor's answer in ``dsm_attested``,
with the DSM version as its subject, so the answer lasts until DSM is upgraded.
"""

from __future__ import annotations

import typing as t

from .._base.output.playbook_commands import YOUR_NAME, format_command, is_name_placeholder
from .._base.parsers.json_documents import format_utc_time
from .._base.problems import UNCHECKED, Problem
from .._cluster.parsers import versions
from .._drills.delivery_tries import SCP_SECTION
from . import delivery_facts
from .readiness_types import AT_RISK, ATTESTED, GOOD, UNKNOWN, ReadinessFact, ReadinessInput, Result

CODE = "SCP_PROTOCOL"


def describe_attestation(attested: t.Iterable[Result], release: str) -> str:
    """Return who has attested that this DSM version uses SFTP, or an empty string if no operator has."""
    for statement in attested:
        operator = str(statement.get("by") or "")
        is_signed = bool(operator) and not is_name_placeholder(operator)
        is_about_release = versions.is_same_release(str(statement.get("subject") or ""), release)
        if statement.get("code") == CODE and is_about_release and is_signed:
            return f"DSM {release} delivers its backups by SFTP (attested by {operator})"
    return ""


def build_protocol_reason(evidence: str, release: str, now: float) -> Problem:
    """Return the risk with both of its fixes.

    :param evidence: what is known about the account and the nodes
    """
    version = release or "VERSION"
    entry = f'{{code: {CODE}, subject: "{version}", by: {YOUR_NAME}, at: "{format_utc_time(now)}"}}'
    remedy = (
        f"Ask Fortanix support whether DSM {version} delivers its backups by SFTP. "
        f"If it does, add this entry to dsm_attested in the inventory: {entry}. "
        f"Otherwise, change the account's sshd rule ({SCP_SECTION}). Then: {format_command('check_setup')}"
    )
    return Problem(
        CODE, f"a restored cluster might not be able to deliver its backups: {evidence}", remedy, risk=UNCHECKED
    )


def build_protocol_facts(known: ReadinessInput) -> list[ReadinessFact]:
    """Return a fact if the last delivery test did not show that the account accepts the nodes' ``scp``."""
    tried = next((one for one in delivery_facts.list_decisive_tries(known) if one.may_refuse_scp), None)
    if tried is None:
        return []
    if attestation := describe_attestation(known.attested, known.release):
        return [ReadinessFact(CODE, known.release, GOOD, ATTESTED, attestation)]
    risk = build_protocol_reason(tried.why, known.release, known.now)
    return [ReadinessFact(CODE, known.release, AT_RISK, UNKNOWN, risk.message, risk.remedy, tried.at)]
