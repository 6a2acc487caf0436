# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports the API's responses to one host, before the run has any other information. No side effects.

That host may be disconnected and the inventory may be outdated, so no node is reported as down and no advice is given.
"""

from __future__ import annotations

import typing as t
from collections import Counter

from .status import Result

_WRITES = "reads and writes work"
_READS = "only reads work"
_READS_UNPROVED = "writes are failing, and reads are unconfirmed"
_READ_FAILED = "writes are failing, and a read failed"
_ERROR = "the API reports an error"
_NOT_TRUSTED = "the certificate is not trusted"
_UNCLEAR = "the response is unclear"


def format_first_answer(probe: Result, nodes: t.Collection[str], asked_from: str) -> list[str]:
    """Return a line for each kind of response. The service name comes first, because clients use it.

    :param probe: the ``health_info`` result from the host ``asked_from``. If the module failed, the status reports the
        reason later.
    """
    checks = probe.get("endpoints") or ()
    place = "here" if asked_from == "localhost" else asked_from
    silence = f"no response when queried from {place}; checking from the other hosts"
    of_service = Counter(_describe_answer(check) or silence for check in checks if check["service"])
    of_nodes = Counter(_describe_answer(check) or silence for check in _select_single_nodes(checks))
    lines = []
    for answer in sorted({**of_service, **of_nodes}, key=lambda answer: (answer not in of_service, answer == silence)):
        subjects = (
            _format_service_share(of_service[answer], sum(of_service.values())),
            _format_node_share(of_nodes[answer], len(nodes)),
        )
        # The name may point to an isolated recovery, which admits this host but not clients.
        is_unconfirmed = answer == _WRITES and not of_nodes[answer]
        doubt = f" from {place}, but clients may see a different result" if is_unconfirmed else ""
        lines.append(f"{' and '.join(filter(None, subjects)).capitalize()}: {answer}{doubt}.")
    return lines


def _select_single_nodes(checks: t.Sequence[Result]) -> list[Result]:
    """Return the nodes' health checks, ignoring any address that several nodes share."""
    of_nodes = [check for check in checks if not check["service"]]
    holders = Counter(check["address"] for check in of_nodes)
    return [check for check in of_nodes if holders[check["address"]] == 1]


def _describe_answer(check: Result) -> str:
    """Describe an endpoint's response, or return "" if it was unreachable."""
    state, answers = check["state"], check["answers"]
    if state == "unreachable":
        return ""
    if state in ("full", "degraded"):
        return _WRITES
    if state == "read_only":
        return _READS if check["confirmed_by"] == "login" else _READS_UNPROVED
    if state == "down":
        return _ERROR
    if any(answer["failure"] == "tls" for answer in answers.values()):
        return _NOT_TRUSTED
    # The timeout is short, so a late quorum response does not mean that writes are failing.
    denies_quorum = bool(check["reading"]) and (answers["quorum"]["status"] or 0) >= 500
    if denies_quorum:
        return _READ_FAILED if check["reading"] == "failed" else _READS_UNPROVED
    return _UNCLEAR


def _format_service_share(count: int, total: int) -> str:
    if not count:
        return ""
    return "the service name" if count == total else f"{count} of {total} addresses of the service name"


def _format_node_share(count: int, total: int) -> str:
    if not count:
        return ""
    if count < total:
        return f"{count} of {total} nodes"
    return "the only node" if total == 1 else f"all {total} nodes"
