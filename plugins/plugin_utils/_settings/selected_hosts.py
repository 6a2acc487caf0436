# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""The record of the cluster and the hosts that a run or a role call has selected. No side effects."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field


@dataclass(frozen=True)
class SelectedHosts:
    #: The variables that select groups and hosts, wherever the inventory sets them
    variables: t.Mapping[str, object] = field(default_factory=dict)
    #: The hosts that the run must not touch
    of_other_clusters: t.Sequence[str] = ()
    #: The ``--limit`` that another command needs to select the same cluster, if any
    cluster_limit: str = ""
    #: The cluster's hosts that this run's limit excludes
    outside_limit: t.Sequence[str] = ()
