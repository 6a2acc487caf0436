# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Finds the nodes whose ``scp`` may be rejected by an SFTP-only account. No side effects."""

from __future__ import annotations

import re
import typing as t

from ..._drills.delivery_tries import SCP_SECTION

#: The first OpenSSH version whose ``scp`` uses SFTP
_FIRST_WITH_SFTP = 9
SEE = f"For a rule that accepts an older scp, see {SCP_SECTION}"


def describe_doubtful_nodes(ssh_versions: t.Mapping[str, str]) -> str:
    """Return a clause about the nodes that are not known to use SFTP, or an empty string.

    :param ssh_versions: the output of ``ssh -V``, keyed by node
    """
    old, unknown = [], []
    for node, printed in ssh_versions.items():
        version = re.search(r"OpenSSH_(\d+)\.(\d+)", printed)
        if not version:
            unknown.append(node)
        elif int(version[1]) < _FIRST_WITH_SFTP:
            old.append(f"{node} ({version[1]}.{version[2]})")
    clauses = []
    if old:
        clauses.append(f"OpenSSH's scp on {', '.join(old)} does not use SFTP")
    if unknown:
        clauses.append(f"the scp version on {', '.join(unknown)} is unknown")
    return "; ".join(clauses)
