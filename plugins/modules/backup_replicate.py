#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_replicate
short_description: Replicate backups to a second store
version_added: 0.1.0
description:
  - Runs on the second backup store and pulls backups from the first. The account on the first store requires only SFTP
    read access to the store directory. The P(kmsops.fortanix_dsm.backup_store#role) role sets up a key that is
    restricted to this access.
  - Backups keep their IDs and manifests. Each backup is checked against the other store's manifest during the transfer,
    and is read back from disk before it is stored. Bundles (M(kmsops.fortanix_dsm.backup_part)) and the records of
    rehearsals and recoveries are also replicated.
  - The second store has its own event log. Events about the cluster are copied from the other store's log, but events
    about backup copies (shipped, verified, pruned) are not. The module also keeps an unmodified copy of the other
    store's log (C(other.jsonl)), from which that log can be restored. If the other store's log is repaired
    (M(kmsops.fortanix_dsm.ledger)), the pre-repair copy is kept as well.
  - Each store has its own retention policy and its own pins. Backups that the other store deletes are kept here, and
    backups that were pruned here are not replicated again.
  - The exception is a cluster's final backup, which a playbook takes before the cluster is wiped or after it has been
    replaced. This backup may hold the only copy of the cluster's latest keys. Its pin is replicated too, and the backup
    is fetched again if it was pruned here before it was pinned. To allow its deletion, release it in each store.
  - If a copy has failed M(kmsops.fortanix_dsm.backup_verify) or is lost, it is replaced with the other store's copy.
    The damaged copy is kept until the replacement has been transferred and verified. If both copies are damaged, the
    module fails without changing either.
  - The other store is refused if it belongs to another cluster, was written by a newer release of this collection, or
    has lost events from its event log.
options:
  state:
    description:
      - V(replicated) copies missing backups and repairs damaged ones.
      - V(repaired) only repairs. Use it on the first store, with the second one as O(other).
    type: str
    choices: [replicated, repaired]
    default: replicated
  other:
    description: The other store.
    type: dict
    required: true
    suboptions:
      name:
        description: Display name of its site. Defaults to O(other.host).
        type: str
      host:
        description: Host name or address. If omitted, O(other.path) is a directory on this host, for example on another
          disk.
        type: str
      port:
        description: SSH port.
        type: int
        default: 22
      user:
        description: SSH user with read access to the other store.
        type: str
      path:
        description: Root directory of the other store.
        type: str
        required: true
      key_file:
        description: See O(kmsops.fortanix_dsm.backup_ship#module:sources[].key_file).
        type: path
      passphrase:
        description: See O(kmsops.fortanix_dsm.backup_ship#module:sources[].passphrase).
        type: str
      host_key:
        description: See O(kmsops.fortanix_dsm.backup_ship#module:sources[].host_key).
        type: str
      known_hosts:
        description: See O(kmsops.fortanix_dsm.backup_ship#module:sources[].known_hosts).
        type: path
  store_group:
    description: Private. This store's inventory group, for the command that frees space on it.
    type: str
    default: dsm_second_store
requirements:
  - Python 3.9 or newer on the store
  - paramiko 3.5 or newer on the store, if O(other.host) is set
extends_documentation_fragment:
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
  - kmsops.fortanix_dsm.store.new
  - kmsops.fortanix_dsm.store.lock
  - kmsops.fortanix_dsm.store.run
  - kmsops.fortanix_dsm.transfer
attributes:
  check_mode:
    details: Reads the other store without writing anything. Backup data is not transferred, so damaged data is not
      detected.
seealso:
  - module: kmsops.fortanix_dsm.backup_ship
  - module: kmsops.fortanix_dsm.backup_verify
"""

EXAMPLES = r"""
- name: Replicate the backups to the second store
  kmsops.fortanix_dsm.backup_replicate:
    store: /srv/dsm-store
    other:
      name: oor-store
      host: 203.0.113.50
      user: root
      path: /srv/dsm-store
      key_file: /srv/dsm-store/.ssh/id_ed25519
      known_hosts: /srv/dsm-store/.ssh/known_hosts

- name: Repair the first store's damaged copies from the second store
  kmsops.fortanix_dsm.backup_replicate:
    state: repaired
    store: /srv/dsm-store
    other:
      name: second
      host: 198.51.100.50
      user: root
      path: /srv/dsm-store
      key_file: /srv/dsm-store/.ssh/id_ed25519
      known_hosts: /srv/dsm-store/.ssh/known_hosts
"""

RETURN = r"""
cluster_id:
  description: Name of the cluster in the store.
  returned: success
  type: str
backups:
  description:
    - One item for each backup that was replicated or repaired, or could not be. If the module fails, the list is in
      C(details.backups).
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: ID of the backup.
      type: str
    action:
      description: V(bring) (replicate), V(repair), or V(leave) if nothing can be done.
      type: str
    published:
      description: Whether a verified copy is now stored here. Always V(false) in check mode.
      type: bool
    bytes:
      description: Size of the backup.
      type: int
    reasons:
      description: The reasons why the action failed.
      type: list
      elements: dict
kept:
  description: Number of good backups that were left unchanged.
  returned: success
  type: int
parts:
  description: Bundles that were replicated or repaired, as C(part/id).
  returned: success
  type: list
  elements: str
events:
  description: Number of events that were copied to the event log.
  returned: success
  type: int
sites:
  description: See RV(kmsops.fortanix_dsm.backup_info#module:sites).
  returned: success
  type: list
  elements: dict
bytes:
  description: Number of bytes transferred.
  returned: success
  type: int
resent:
  description: See RV(kmsops.fortanix_dsm.backup_ship#module:resent).
  returned: success
  type: int
seconds:
  description: Duration of the transfers, in seconds.
  returned: success
  type: float
workers:
  description: Maximum number of parallel connections that were used.
  returned: success
  type: int
peak_rss:
  description: The module's peak memory usage, in bytes.
  returned: success
  type: int
accepted:
  description: Refusals that were overridden with O(accept).
  returned: success
  type: list
  elements: dict
notes:
  description: Additional information, for example that a copy in the other store failed verification there.
  returned: success
  type: list
  elements: str
"""

import typing as t
from dataclasses import replace

from ..module_utils._base.errors import Refused
from ..module_utils._base.filesystem.full_store import STORE_FULL, advise_freeing_space
from ..module_utils._base.module import ModuleContext, ModuleOutcome, build_accept_spec, run_module
from ..module_utils._base.problems import list_ways
from ..module_utils._ship.replicate import replicate_store
from ..module_utils._store.options import ONE_NAME, build_login_spec, build_store_spec, build_transfer_spec


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    other = {
        "name": {"type": "str"},
        "host": {"type": "str"},
        "user": {"type": "str"},
        "path": {"type": "str", "required": True},
    }
    return {
        "state": {"type": "str", "choices": ["replicated", "repaired"], "default": "replicated"},
        "other": {"type": "dict", "required": True, "options": {**build_login_spec(), **other}},
        "store_group": {"type": "str", "default": "dsm_second_store"},
        **build_store_spec("cluster", "new", "lock", "run"),
        **build_transfer_spec(),
        **build_accept_spec(),
    }


def advise_pruning_this_store(error: Refused, store_group: str) -> None:
    """Replace the usual fix for a full store, which prunes the first store."""
    remedy = list_ways(advise_freeing_space(dsm_store_group=store_group))
    error.reasons = tuple(replace(one, ways=remedy) if one.code == STORE_FULL else one for one in error.reasons)
    if error.code == STORE_FULL:
        error.ways = remedy


def run_replication(context: ModuleContext) -> ModuleOutcome:
    """Replicate backups from the other store, or repair damaged ones."""
    try:
        before, after, returns = replicate_store(context.params, not context.check_mode)
    except Refused as error:
        advise_pruning_this_store(error, context.params["store_group"])
        raise
    for note in returns["notes"]:
        context.warn(note)
    return ModuleOutcome(before != after, before=before, after=after, **returns)


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), run_replication, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
