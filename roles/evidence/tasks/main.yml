# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Sign the event log and reports
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: "{{ __evidence_store_may_be_down | default(false) }}"
  any_errors_fatal: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: evidence
      no_log: false
      register: __dsm_call

    - name: Sign the event log and reports
      when: "'dsm_evidence_key' | kmsops.fortanix_dsm._setting | length > 0"
      block:
        # The module's action plugin first signs any events that this run has left unsigned.
        - name: Prepare the statement to sign
          kmsops.fortanix_dsm.evidence:
            store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(evidence_store) }}"
            cluster_id: "{{ (__evidence_cluster_id | length > 0) | ternary(__evidence_cluster_id, omit) }}"
            reports: "{{ evidence_reports }}"
            checksums: "{{ evidence_checksums }}"
          delegate_to: "{{ evidence_store }}"
          register: __evidence_found

        - name: Sign the statement on the controller
          kmsops.fortanix_dsm.evidence:
            state: signed
            key: "{{ 'dsm_evidence_key' | kmsops.fortanix_dsm._setting }}"
            statement: "{{ __evidence_found.statement }}"
          delegate_to: localhost
          become: false
          vars: {ansible_become: null}
          when: __evidence_found.statement | default({}) | length > 0
          register: __evidence_signed

        - name: Store the signature
          kmsops.fortanix_dsm.evidence:
            state: kept
            store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(evidence_store) }}"
            cluster_id: "{{ (__evidence_cluster_id | length > 0) | ternary(__evidence_cluster_id, omit) }}"
            statement: "{{ __evidence_signed.statement }}"
            signature: "{{ __evidence_signed.signature }}"
          delegate_to: "{{ evidence_store }}"
          when: __evidence_signed.signature is defined
          register: __evidence_kept

      rescue:
        - name: Fail if a signature is required
          kmsops.fortanix_dsm.refuse:
            after: ["{{ ansible_failed_result | kmsops.fortanix_dsm._read_step_failure(ansible_failed_task | default({})) }}"]
            is_refusal: false
          no_log: false
          when: "'evidence_required' | kmsops.fortanix_dsm._option"

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ __evidence_is_stored | ternary('The signature is stored on ' ~ evidence_store ~ '.', 'No further signature was stored.') }}"
      no_log: false
      vars:
        __evidence_is_stored: "{{ __evidence_found is succeeded and __evidence_signed is succeeded and __evidence_kept.file is defined }}"
      when:
        - "'evidence' | kmsops.fortanix_dsm._is_called_directly"
        - not __dsm_call.is_preview
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'evidence' | kmsops.fortanix_dsm._is_called_directly"
