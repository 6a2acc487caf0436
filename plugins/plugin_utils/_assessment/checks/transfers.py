# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the last tests of delivering and pulling a restored cluster's backups. No side effects.

An account that accepts SFTP may still refuse the nodes' ``scp``, and only the vendor knows whether DSM uses that
program. An operator records the vendor's answer in ``dsm_attested``, with the DSM version as its subject, so the answer
lasts until DSM is upgraded.
"""

from __future__ import annotations

from ....module_utils._base.output.formatting import format_time
from ....module_utils._base.output.playbook_commands import YOUR_NAME, build_command, is_name_placeholder
from ....module_utils._base.parsers.json_documents import format_utc_time
from ....module_utils._base.problems import Way
from ....module_utils._base.severity import Severity
from ....module_utils._cluster.parsers import versions
from ....module_utils._drills import delivery_tries
from ....module_utils._drills.delivery_tries import DELIVERY, FAILED, PULL, SCP_SECTION, DeliveryTry
from ..findings import ATTESTED, UNKNOWN, Assurance, Evidence, Fact, Facts, Finding
from ..readiness_input import ReadinessInput

_SCP = "SCP_PROTOCOL"


def list_delivery_places(known: ReadinessInput) -> list[tuple[str, str]]:
    """Return each transfer method and its location, from the inventory or else from the last test."""
    if known.members:
        pulls = [(PULL, place) for place in known.inventory.recovery_pulls]
        return [(DELIVERY, known.inventory.recovery_destination), *pulls]
    last = {DELIVERY: "", **{one.way: one.place for one in delivery_tries.list_recorded_tries(known.drills)}}
    return list(last.items())


def _list_decisive_tries(known: ReadinessInput) -> list[DeliveryTry]:
    """Return the test that is in effect for each transfer method that has been tested."""
    tries = delivery_tries.list_recorded_tries(known.drills)
    decisive = (delivery_tries.find_decisive_try(tries, way, place) for way, place in list_delivery_places(known))
    return [one for one in decisive if one]


def check_deliveries(known: ReadinessInput) -> Facts:
    """Report each transfer method whose last test failed."""
    for one in _list_decisive_tries(known):
        if one.result == FAILED:
            message = f"{one.message}. This was tested on {format_time(one.at)}"
            variable = delivery_tries.VARIABLES[one.way]
            yield Finding(
                one.code, Severity.NO_MARGIN, message, one.ways, subject=variable, evidence=Evidence(since=one.at)
            )


def check_protocol(known: ReadinessInput) -> Facts:
    """Report a delivery test that did not show that the account accepts the nodes' ``scp``."""
    if tried := next((one for one in _list_decisive_tries(known) if one.may_refuse_scp), None):
        yield judge_scp_doubt(known, tried.why, tried.at)


def judge_scp_doubt(known: ReadinessInput, doubt: str, since: str | None = None) -> Fact:
    """Return the attestation that this DSM version uses SFTP, or else the risk with both of its fixes.

    :param doubt: what is known about the account and the nodes
    """
    release = known.release
    for statement in known.attested:
        operator = str(statement.get("by") or "")
        is_signed = bool(operator) and not is_name_placeholder(operator)
        is_about_release = versions.is_same_release(str(statement.get("subject") or ""), release)
        if statement.get("code") == _SCP and is_about_release and is_signed:
            message = f"DSM {release} delivers its backups by SFTP (attested by {operator})"
            return Assurance(_SCP, message, Evidence(ATTESTED), release)

    version = release or "VERSION"
    entry = f'{{code: {_SCP}, subject: "{version}", by: {YOUR_NAME}, at: "{format_utc_time(known.now)}"}}'
    ask = (
        f"ask Fortanix support whether DSM {version} delivers its backups by SFTP. "
        f"If it does, add this entry to dsm_attested in the inventory: {entry}. "
        f"Otherwise, change the account's sshd rule ({SCP_SECTION})"
    )
    ways = [Way(ask), Way("then repeat the test", build_command("check_setup"))]
    message = f"a restored cluster might not be able to deliver its backups: {doubt}"
    return Finding(_SCP, Severity.NO_MARGIN, message, ways, subject=release, evidence=Evidence(UNKNOWN, since))


CHECKS = (check_deliveries, check_protocol)
