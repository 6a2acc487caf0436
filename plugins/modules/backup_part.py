#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_part
short_description: Escrow config.yaml or the secrets
version_added: 0.1.0
description:
  - In addition to a backup, a recovery requires C(config.yaml) and, at sites without SGX, the Kubernetes secrets. This
    module stores these parts as bundles, which must already be encrypted for their recipients.
  - A part's newest bundle applies to every backup of the same generation. If a required part is missing,
    M(kmsops.fortanix_dsm.backup_info) and M(kmsops.fortanix_dsm.backup_verify) report the backups as incomplete.
  - Unencrypted files are refused. The supported format is CMS enveloped data, in PEM or DER encoding.
options:
  fingerprint:
    description: Fingerprint of the generation that the bundle belongs to. Defaults to the newest generation.
  part:
    description: The part that the bundle contains.
    type: str
    choices: [config, secrets]
    required: true
  src:
    description: Path of the encrypted file on the store.
    type: path
    required: true
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
  - kmsops.fortanix_dsm.store
  - kmsops.fortanix_dsm.store.cluster
  - kmsops.fortanix_dsm.store.lock
  - kmsops.fortanix_dsm.store.run
seealso:
  - module: kmsops.fortanix_dsm.backup_verify
"""

EXAMPLES = r"""
- name: Store the encrypted configuration
  kmsops.fortanix_dsm.backup_part:
    store: /srv/dsm-store
    part: config
    src: /run/kmsops/config.yaml.cms
"""

RETURN = r"""
cluster_id:
  description: Name of the cluster in the store.
  returned: success
  type: str
sha256:
  description: SHA-256 of the encrypted bundle.
  returned: success
  type: str
"""

import typing as t

from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._store.bundles import store_bundle_file
from ..module_utils._store.options import build_store_spec, open_chosen_store


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        **build_store_spec("cluster", "lock", "run"),
        "part": {"type": "str", "choices": ["config", "secrets"], "required": True},
        "src": {"type": "path", "required": True},
    }


def store_backup_part(context: ModuleContext) -> ModuleOutcome:
    """Store the bundle."""
    params = context.params
    store = open_chosen_store(params)
    fingerprint = params["fingerprint"] or store.identity.generations[-1].fingerprint
    before, after = store_bundle_file(
        store,
        params["part"],
        params["src"],
        fingerprint,
        params["run_id"],
        not context.check_mode,
        if_locked=params["if_locked"],
    )
    left = None if before is None else {"part": before.part, "sha256": before.sha256}
    right = {"part": after.part, "sha256": after.sha256}
    return ModuleOutcome(
        left != right, before=left, after=right, cluster_id=store.identity.cluster_id, sha256=after.sha256
    )


def main() -> None:
    """Entry point."""
    run_module(argument_spec(), store_backup_part)


if __name__ == "__main__":
    main()
