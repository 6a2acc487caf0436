#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: evidence
short_description: Sign the event log and reports
version_added: 0.2.0
description:
  - The P(kmsops.fortanix_dsm.evidence#role) role calls this module three times, to read the statement on the backup
    store, sign it on the controller, and save the signature in the store. The signing key is never sent to the store.
  - If C(dsm_evidence_key) is set, the collection's modules sign the events that they record, without further tasks.
  - The role's C(verify_evidence.py) script verifies the result without requiring this collection.
options:
  state:
    description:
      - V(read) returns RV(statement), which contains the last event, this run's events and the report checksums.
      - V(signed) signs O(statement) with O(key).
      - V(kept) writes O(statement) and O(signature) to the store.
    type: str
    choices: [read, signed, kept]
    default: read
  store:
    description: Root directory of the store. Required unless O(state=signed).
    type: path
  cluster_id:
    description: ID of the cluster. Not required if the store contains only one cluster.
    type: str
  began:
    description:
      - RV(kmsops.fortanix_dsm.ledger#module:head) at the start of the run, or empty if the log had no events. Later
        events are signed as part of this run, unless the store's timers recorded them.
      - This includes the events of any other run at the same time, so prefer to set C(dsm_evidence_key).
      - If omitted, no events are attributed to this run.
    type: dict
  recorded:
    description: Private. The events that a module call has recorded. The statement covers only these and O(checksums).
    type: dict
  reports:
    description: Paths of additional files to sign on the store.
    type: list
    elements: path
    default: []
  checksums:
    description: >-
      RV(kmsops.fortanix_dsm.report_page#module:checksums) of additional reports to sign, for reports on other hosts.
    type: dict
    default: {}
  key:
    description: Path of an SSH private key without a passphrase. Required with O(state=signed).
    type: path
  statement:
    description: RV(statement) from the previous step. Required with O(state=signed) and O(state=kept).
    type: dict
  signature:
    description: RV(signature) from O(state=signed). Required with O(state=kept).
    type: str
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.store_group
seealso:
  - module: kmsops.fortanix_dsm.ledger
"""

EXAMPLES = r"""
- name: Read the statement to sign
  kmsops.fortanix_dsm.evidence:
    store: /srv/dsm-store
    reports:
      - /srv/reports/drill-20261124T100912Z.html
  register: found

- name: Sign it on the controller
  kmsops.fortanix_dsm.evidence:
    state: signed
    key: ~/.ssh/dsm-evidence
    statement: "{{ found.statement }}"
  delegate_to: localhost
  vars:
    ansible_become: false
  register: signed

- name: Save the signature in the store
  kmsops.fortanix_dsm.evidence:
    state: kept
    store: /srv/dsm-store
    statement: "{{ signed.statement }}"
    signature: "{{ signed.signature }}"
"""

RETURN = r"""
statement:
  description: >-
    The statement to sign, or the signed statement with the controller's time. Empty if there is nothing new to sign.
  returned: state is read or signed
  type: dict
log:
  description: The state of the event log, in the format used in reports.
  returned: state is read, without O(recorded)
  type: dict
  contains:
    events:
      description: Number of events.
      type: int
    head:
      description: Hash of the last event.
      type: str
    signed:
      description: Number of events that were signed by the run that recorded them.
      type: int
    lost:
      description: Signatures of events that are no longer in the log.
      type: list
      elements: str
signature:
  description: The signature in Base64.
  returned: state is signed
  type: str
file:
  description: The signature file in the store.
  returned: state is kept
  type: str
"""

import typing as t

from ..module_utils._base.module import ModuleContext, ModuleOutcome, run_module
from ..module_utils._store.ledger import ledger_signatures
from ..module_utils._store.options import open_chosen_store


def argument_spec() -> dict[str, t.Any]:
    """Return the options of the module."""
    return {
        "state": {"type": "str", "choices": ["read", "signed", "kept"], "default": "read"},
        "store": {"type": "path"},
        "cluster_id": {"type": "str"},
        "began": {"type": "dict"},
        "recorded": {"type": "dict"},
        "reports": {"type": "list", "elements": "path", "default": []},
        "checksums": {"type": "dict", "default": {}},
        "key": {"type": "path", "no_log": False},
        "statement": {"type": "dict"},
        "signature": {"type": "str"},
    }


def read_or_sign_evidence(context: ModuleContext) -> ModuleOutcome:
    """Read, sign or keep the evidence."""
    params = context.params
    if params["state"] == "signed":
        signed, signature = ledger_signatures.sign_statement(context.runner, params["key"], params["statement"])
        return ModuleOutcome(False, statement=signed, signature=signature)
    store = open_chosen_store(params)
    if params["state"] == "kept":
        path, new = ledger_signatures.write_signature(
            store, params["statement"], params["signature"], not context.check_mode
        )
        return ModuleOutcome(new, before={"file": None if new else path}, after={"file": path}, file=path)
    if params["recorded"]:
        own = ledger_signatures.draft_own_statement(store, params["recorded"], params["checksums"])
        return ModuleOutcome(False, statement=own)
    statement, log = ledger_signatures.draft_statement(store, params["began"], params["reports"], params["checksums"])
    if log["lost"]:
        context.warn(
            f"The event log no longer contains the events for {len(log['lost'])} signatures. If the log was repaired, "
            "keep the damaged copy for the auditor. Otherwise, the log has been replaced."
        )
    return ModuleOutcome(False, statement=statement, log=log)


def main() -> None:
    """Entry point."""
    run_module(
        argument_spec(),
        read_or_sign_evidence,
        required_if=[
            ("state", "read", ["store"]),
            ("state", "signed", ["key", "statement"]),
            ("state", "kept", ["store", "statement", "signature"]),
        ],
    )


if __name__ == "__main__":
    main()
