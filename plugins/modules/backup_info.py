#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_info
short_description: List the backups in the store
version_added: 0.1.0
description:
  - Reads the backup store's catalogue. If a backup's manifest is unreadable, empty or invalid, belongs to another
    cluster, or was written by a newer release of this collection, the backup is listed as failed rather than omitted.
  - This module does not read the backup data. It reports the most recent result from
    M(kmsops.fortanix_dsm.backup_verify), which does.
options:
  cluster_id:
    description: List only the backups of this cluster. By default, all clusters in the store are listed.
  details:
    description: Whether to return every key of the manifests. V(false) is much faster.
    type: bool
    default: true
  brief:
    description:
      - Whether to return the backups only in RV(packed), for M(kmsops.fortanix_dsm.plan). If so, RV(backups), RV(sites)
        and RV(table) are empty.
    type: bool
    default: false
    version_added: 0.2.0
  deliveries:
    description:
      - Private. Return only RV(packed), with the file lists of the backups that have these IDs. If the list is empty,
        return the origin of every backup instead.
    type: list
    elements: str
    version_added: 0.8.0
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
  - kmsops.fortanix_dsm.store.parts
attributes:
  check_mode:
    details: This module is read-only.
  diff_mode:
    support: none
    details: This module makes no changes.
seealso:
  - module: kmsops.fortanix_dsm.backup_replicate
  - module: kmsops.fortanix_dsm.backup_verify
"""

EXAMPLES = r"""
- name: List the backups in the store
  kmsops.fortanix_dsm.backup_info:
    store: /srv/dsm-store
  register: catalogue
"""

RETURN = r"""
clusters:
  description: The clusters in the store, with their generations.
  returned: success
  type: list
  elements: dict
backups:
  description:
    - Stored and failed backups in numerical order, oldest first. Each stored backup includes all keys from its
      manifest, and the keys that M(kmsops.fortanix_dsm.restore) expects in a candidate.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: ID in the store. Backups are numbered in order of arrival.
      type: str
      sample: 00000007-20261122T005300Z
    cluster_id:
      description: ID of the cluster.
      type: str
    state:
      description: V(published), V(incomplete) (no manifest), V(failed), or V(removing) (pruned, but not completely
        deleted yet).
      type: str
    complete:
      description: Whether every part in O(require) exists.
      type: bool
    parts:
      description: The state of each part, V(ok), V(missing) or V(failed).
      type: dict
    published:
      description: Whether the backup is stored and has a valid manifest.
      type: bool
    first_published:
      description:
        - C(sequence) and C(published_at) of the first backup with the same content. A backup that was fetched again
          keeps the age of that first copy. Returned only with O(details).
      type: dict
    verdict:
      description: >-
        Result of the last verification, V(ok) or V(failed). V(unverified) if the backup has never been verified.
      type: str
    verified:
      description: Whether the last verification was successful.
      type: bool
    not_checked:
      description: >-
        The reason why a verified backup could not be checked for completeness, such as an unknown format. Otherwise
        empty.
      type: str
      version_added: 0.3.0
    verified_at:
      description: Time of the last verification (UTC).
      type: str
    last_full_read:
      description: Time of the last verification (UTC) if it was successful, otherwise null.
      type: str
    pin:
      description: Who pinned the backup, when, why and until when. Null if the backup is not pinned.
      type: dict
    released:
      description: Who released this golden backup for deletion, when and why. Null if it has not been released.
      type: dict
    notes:
      description: Notes about the backup, each with its author, its time and its text (C(why)).
      type: list
      elements: dict
    suspect:
      description: >-
        The reasons why the backup is suspect, each with a code and a message. Empty if it is not suspect or has been
        cleared.
      type: list
      elements: dict
      version_added: 0.2.0
    reasons:
      description: Problems found with the backup.
      type: list
      elements: dict
    path:
      description: >-
        Path in the store. This is the file itself for a single-file backup, and otherwise the directory that holds its
        files.
      type: str
    sha256:
      description: SHA-256 of a single file, or the digest of the C(sha256sum) lines of all files sorted by path.
      type: str
    pairs:
      description: Whether each node that the backup was sealed for can decrypt it (proved, golden, presumed or
        impossible).
      type: list
      elements: dict
packed:
  description: Backup information for the collection's roles. The format is private and can change at any time.
  returned: brief is true, or deliveries is set
  type: str
  version_added: 0.2.0
lost:
  description: Private. The backups that were stored and never pruned, but have no usable manifest.
  returned: brief is true
  type: list
  elements: dict
incoming:
  description: IDs of unfinished transfers. They do not count as backups.
  returned: success
  type: list
  elements: str
sites:
  description:
    - How up to date each site's backups are. One item describes this store. Another describes the other site as of the
      last M(kmsops.fortanix_dsm.backup_replicate) run on this host.
  returned: success
  type: list
  elements: dict
  contains:
    cluster_id:
      description: ID of the cluster.
      type: str
    site:
      description: Name of this host, or of the other site.
      type: str
    here:
      description: Whether this item describes this store.
      type: bool
    looked_at:
      description: Time at which this information was collected (UTC).
      type: str
    copies:
      description: Number of stored backups.
      type: int
    verified:
      description: Number of backups whose last verification was successful.
      type: int
    newest:
      description: ID of the newest backup. Null if there is none.
      type: str
    newest_published_at:
      description: Time at which the newest backup was stored (UTC).
      type: str
    newest_verified:
      description: ID of the newest verified backup. Null if there is none.
      type: str
    newest_verified_published_at:
      description: Time at which the newest verified backup was stored (UTC).
      type: str
    missing:
      description: Number of backups that are missing from this store.
      type: int
    missing_since:
      description: Time at which the oldest missing backup was stored (UTC). Null if none is missing.
      type: str
table:
  description: The same information as lines of text.
  returned: success
  type: list
  elements: str
"""

import typing as t

from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._store.options import ONE_NAME, build_store_spec, read_cluster_options
from ..module_utils._store.store_info import open_stores, pack_deliveries, pack_store_info, read_store_info


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        **build_store_spec("cluster", "parts"),
        "details": {"type": "bool", "default": True},
        "brief": {"type": "bool", "default": False},
        "deliveries": {"type": "list", "elements": "str"},
    }


def read_backup_catalogue(context: ModuleContext) -> ModuleOutcome:
    """Read the catalogue."""
    params = context.params
    cluster = read_cluster_options(params)
    if params["deliveries"] is not None:
        found = pack_deliveries(open_stores(params["store"], **cluster), params["deliveries"])
    elif params["brief"]:
        found = pack_store_info(open_stores(params["store"], **cluster), params["require"])
    else:
        found = read_store_info(params["store"], **cluster, details=params["details"], require=params["require"])
    return ModuleOutcome(False, **found)


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), read_backup_catalogue, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
