# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Records a production upgrade for timers, which cannot query production. Pruning then keeps the backups around it."""

from __future__ import annotations

import contextlib
import typing as t

from ..._base.errors import DsmError
from ..store import ClusterStore


def record_upgrade(store: ClusterStore, production: t.Mapping[str, t.Any], run_id: str = "") -> None:
    """Record production's DSM version if it has changed.

    Errors are ignored and the next run tries again, because a full or damaged store must still be assessed and pruned.
    """
    with contextlib.suppress(DsmError):
        if production.get("nodes") and store.ledger.state().lacks_upgrade(production):
            observed = {
                "fingerprint": production["fingerprint"],
                "version": production["version"],
                "members": production["nodes"],
            }
            store.ledger.append_all(run_id, [("observed_members", store.identity.cluster_id, observed)])
