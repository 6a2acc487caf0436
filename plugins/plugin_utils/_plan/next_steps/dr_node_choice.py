# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Chooses among several DR nodes if the command does not. No side effects."""

from __future__ import annotations

import typing as t

from ..facts.backup_choice import choose_best_backup
from ..facts.upgrade_facts import Upgrade
from ..site import RECOVERING
from .situation import Situation


def choose_rehearsal_node(candidates: t.Sequence[str], upgrade: Upgrade, situation: Situation) -> str:
    """Return the responding, prepared node with the oldest proof, or "" if all candidates are rollback nodes.

    If no candidate is fit, the best one is returned, so that its rehearsal says why.
    """

    def rank(host: str) -> tuple[bool, bool, bool, str]:
        is_behind = host in upgrade.old_nodes
        return not _is_free(host, situation), not _can_restore(host, situation), is_behind, _date_proof(host, situation)

    return min((host for host in candidates if host not in upgrade.rollback_nodes), key=rank, default="")


def choose_failover_node(default: str, candidates: t.Sequence[str], upgrade: Upgrade, situation: Situation) -> str:
    """Return the default DR node, unless a failover there would be a rollback that another node can avoid."""
    cluster = situation.site.cluster_on(default)
    has_begun = cluster is not None and cluster.stage in RECOVERING
    if default not in upgrade.old_nodes or has_begun:
        return default
    prepared = [host for host in candidates if host in upgrade.prepared]
    # An unreachable node may be prepared. The failover then says how to continue without it.
    unreachable = [host for host in candidates if host not in situation.site.nodes]
    return next(iter([*prepared, *unreachable]), default)


def _is_free(host: str, situation: Situation) -> bool:
    """Return whether a host responds, and holds nothing that a rehearsal may not wipe."""
    cluster = situation.site.cluster_on(host)
    return host in situation.site.nodes and (cluster is None or cluster.is_rehearsal)


def _can_restore(host: str, situation: Situation) -> bool:
    node = situation.site.nodes.get(host)
    return node is not None and choose_best_backup(situation.site, node) is not None


def _date_proof(host: str, situation: Situation) -> str:
    """Return when a host last decrypted a backup (UTC), or "" if it has not done so since it was prepared."""
    node = situation.name_node(host)
    if not situation.log.find_backups_opened_since_join(node):
        return ""
    return max((proof["recorded_at"] for proof in situation.log.proofs if proof.get("node") == node), default="")
