#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_pin
short_description: Pin, clear or annotate a backup
version_added: 0.1.0
description:
  - Pins a backup, and records who pinned it and why. M(kmsops.fortanix_dsm.backup_prune) never deletes pinned backups.
  - The golden backups of DR nodes are pinned automatically, even if they have failed verification and have not been
    repaired. An operator can release them, but the newest backup that the node can decrypt is always kept.
options:
  id:
    description: ID of the backup.
    type: str
    required: true
  state:
    description:
      - V(pinned) keeps the backup until it is unpinned, or until O(until).
      - If a backup is pinned twice, the pin that expires later applies, and the other pin is recorded as a note. To
        shorten a pin, unpin the backup first.
      - V(unpinned) removes the pin and cancels any release.
      - V(released) removes the pin and allows deletion even if the backup was reserved for a DR node.
      - V(noted) only records O(why) as a note.
      - V(cleared) declares that a suspect backup is good. It also clears other stored backups of a similar size that
        are suspect for the same reasons. Clearing is recorded in the event log and cannot be undone.
    type: str
    choices: [pinned, unpinned, released, noted, cleared]
    default: pinned
  who:
    description: Name of the operator who is making the request.
    type: str
    required: true
  why:
    description: The reason, or the text of the note. Never include secrets.
    type: str
    required: true
  until:
    description:
      - When the pin expires, in UTC, for example C(2026-12-31T00:00:00Z). The backup is kept for one extra day, in case
        a clock is wrong.
      - Valid only with O(state=pinned).
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
seealso:
  - module: kmsops.fortanix_dsm.backup_info
  - module: kmsops.fortanix_dsm.backup_prune
"""

EXAMPLES = r"""
- name: Keep the pre-upgrade backup
  kmsops.fortanix_dsm.backup_pin:
    store: /srv/dsm-store
    id: "{{ backup_id }}"
    who: j.doe
    why: before the upgrade to 5.6, change 4711
"""

RETURN = r"""
cluster_id:
  description: Name of the cluster in the store.
  returned: success
  type: str
pinned:
  description: Whether the backup is pinned now.
  returned: success
  type: bool
cleared:
  description: IDs of the backups that are no longer suspect.
  returned: state is cleared
  type: list
  elements: str
  version_added: 0.2.0
"""

import time
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._base.output.playbook_commands import YOUR_NAME, is_name_placeholder
from ..module_utils._base.parsers.json_documents import format_utc_time, parse_utc_time
from ..module_utils._store.backups.backup_status import BackupEntry
from ..module_utils._store.backups.suspects import is_cleared_with
from ..module_utils._store.options import ONE_NAME, build_store_spec, open_chosen_store
from ..module_utils._store.retention.pins import Annotation
from ..module_utils._store.store import ClusterStore


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        **build_store_spec("cluster"),
        "id": {"type": "str", "required": True},
        "state": {
            "type": "str",
            "choices": ["pinned", "unpinned", "released", "noted", "cleared"],
            "default": "pinned",
        },
        "who": {"type": "str", "required": True},
        "why": {"type": "str", "required": True},
        "until": {"type": "str"},
    }


def annotate_backup(context: ModuleContext) -> ModuleOutcome:
    """Pin, unpin, release or annotate the backup."""
    params = context.params
    if params["until"] is not None:
        try:
            parse_utc_time(params["until"])
        except ValueError as error:
            raise Refused(f"until: {error}.", "BAD_TIME", "Write it as 2026-12-31T00:00:00Z.") from None
        if params["state"] != "pinned":
            raise Refused("Only a pin can have an expiry time.", "BAD_OPTION", "Omit 'until', or set state=pinned.")
    if not params["who"].strip() or not params["why"].strip():
        raise Refused(
            "The option 'who' or 'why' is empty.",
            "BAD_OPTION",
            "Set 'who' to the operator's name and 'why' to the reason.",
        )
    store = open_chosen_store(params)
    if params["state"] == "cleared":
        cleared = _clear_suspect_backup(store, params["id"], params["who"], params["why"], not context.check_mode)
        pinned = store.entry(params["id"]).notes.pin is not None
        returns = {"cluster_id": store.identity.cluster_id, "pinned": pinned, "cleared": cleared}
        return ModuleOutcome(bool(cleared), before={"suspect": cleared}, after={"suspect": []}, **returns)
    annotation = Annotation(params["who"], format_utc_time(time.time()), params["why"], params["until"])
    before, after = store.annotate_backup(params["id"], params["state"], annotation, not context.check_mode)
    return ModuleOutcome(
        after is not before,
        before=before.as_dict(),
        after=after.as_dict(),
        cluster_id=store.identity.cluster_id,
        pinned=after.pin is not None,
    )


def _clear_suspect_backup(store: ClusterStore, backup_id: str, who: str, why: str, write: bool) -> list[str]:
    """Clear the suspect status of a backup and all similar backups. Return the IDs of those that were suspect."""
    if is_name_placeholder(who):
        raise Refused(
            f"The option 'who' is {who}, which is a placeholder.",
            "NAME_IS_PLACEHOLDER",
            f"Replace {YOUR_NAME} with your name.",
        )
    store.require_manifest(backup_id)
    named = store.entry(backup_id)
    entries = store.entries()
    if not named.suspect:
        return []
    newest = max(entry.id for entry in entries if entry.manifest)
    store.ledger.append_all("", [("cleared", backup_id, {"by": who, "why": why, "up_to": newest})], write)
    return [entry.id for entry in entries if entry.suspect and (entry.id == backup_id or _is_like(entry, named))]


def _is_like(entry: BackupEntry, named: BackupEntry) -> bool:
    return bool(named.record.get("suspect")) and is_cleared_with(entry.record, named.record, entry.id < named.id)


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), annotate_backup, mutually_exclusive=ONE_NAME)


if __name__ == "__main__":
    main()
