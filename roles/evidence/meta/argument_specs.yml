# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Sign the event log and reports
    description:
      - Signs the end of the event log, the events of this run and its reports, so that an auditor can verify them with
        C(verify_evidence.py). Include it at the end of a run. Does nothing without a key.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Write the report of a rehearsal, naming the key that will sign it
        kmsops.fortanix_dsm.report_page:
          src: /srv/dsm-store/5d41402abc4b2a76/drills/drill-20261124T100912Z.json
          path: /srv/reports/drill.html
          log:
            signed_by: dsm-evidence
        delegate_to: oor-store

      - name: Sign the event log and the page
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.evidence
        vars:
          evidence_store: oor-store
          evidence_reports:
            - /srv/reports/drill.html
    options:
      evidence_key:
        description:
          - Path of an SSH private key on the controller, without a passphrase.
          - Defaults to the variable C(dsm_evidence_key).
        type: str
      evidence_store:
        description:
          - Inventory host of the store.
          - Defaults to the host that the role runs on.
        type: str
      evidence_store_path:
        description:
          - Directory of the store.
          - Defaults to the variable C(dsm_store_path).
        type: str
      evidence_cluster_id:
        description:
          - ID of the cluster in the store.
          - Defaults to the variable C(dsm_cluster_id).
        type: str
      evidence_reports:
        description: Paths of reports on the store that are signed as well.
        type: list
        elements: str
        default: []
      evidence_checksums:
        description: Reports on other hosts that are signed as well, as module C(report_page) returns them in C(checksums).
        type: dict
        default: {}
      evidence_required:
        description: Whether the run fails if it cannot be signed. Otherwise the error is shown and ignored.
        type: bool
        default: true
