# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Whether a reset keeps a copy of the database. No plan and no conclusion of the planner has a say in that. Pure."""

from __future__ import annotations

from .._cluster.quorum import is_majority


def needs_a_copy(
    *, created_by_this_run: bool, isolated: bool, opened: bool, listed: bool, members: int, confirming: int
) -> bool:
    """Return whether the database of a node is put aside before it is wiped. What is in doubt needs a copy.

    :param created_by_this_run: the process that wipes the cluster has also created it, on this node
    :param isolated: the node has the note of its isolation
    :param opened: the node has the note that clients were redirected to it
    :param listed: the node itself, or any member of its cluster, says that it is a member
    :param members: the number of the other members of its cluster, whether or not they respond
    :param confirming: how many of them have said since the last change that the node is no member
    """
    never_had_clients = created_by_this_run and isolated and not opened
    was_removed = not listed and is_majority(confirming, members)
    return not (never_had_clients or was_removed)
