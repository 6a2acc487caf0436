# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Sign the event log and reports
    description:
      - Signs the end of the event log, additional reports and any events that this run has left unsigned, so that an
        auditor can verify them with C(verify_evidence.py). It does nothing if no key is set.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_cluster_id): The cluster''s ID in the backup store.'
      - 'C(dsm_evidence_key): The path of an SSH private key on the controller that is used to sign the event log and reports.'
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Sign the event log
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.evidence
    options:
      evidence_store:
        description:
          - Inventory name of the backup store.
          - Defaults to the host that the role runs on.
        type: str
      evidence_reports:
        description: Paths to additional reports on the backup store to sign.
        type: list
        elements: str
        default: []
      evidence_checksums:
        description: Additional reports on other hosts to sign, in the format that the C(report_page) module returns in
          C(checksums).
        type: dict
        default: {}
      evidence_required:
        description: Whether the run fails if signing fails. If false, the error is shown and ignored.
        type: bool
        default: true
