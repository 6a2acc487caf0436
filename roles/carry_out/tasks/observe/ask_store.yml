# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the store
  when: __carry_out_store | length > 0
  delegate_to: "{{ __carry_out_store_host }}"
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Read the store's event log
      kmsops.fortanix_dsm.ledger:
        store: "{{ __carry_out_store_path }}"
        cluster_id: "{{ __carry_out_cluster_id | default(omit, true) }}"
        events: false
        brief: true
        catalogue: true
      failed_when: false
      vars:
        ansible_ssh_timeout: 5
        __dsm_skip_if_silent: true
        # Results from before a restore are never reused, so a cached result comes from recording the end of the restore.
        __carry_out_log_is_fresh: "{{ 'steps/restore' in carry_out_plan.round.files | default([]) + carry_out_plan.round.then.files | default([]) }}"
        __dsm_reuse_seconds: "{{ 60 if __carry_out_log_is_fresh else __carry_out_ask.reuse | default(0) }}"
      register: carry_out_ledger

    # No remote call is needed if the list was returned with the event log.
    - name: List the backups in the store
      kmsops.fortanix_dsm.backup_info:
        store: "{{ __carry_out_store_path }}"
        cluster_id: "{{ carry_out_ledger.cluster_id }}"
        brief: true
      failed_when: false
      when: carry_out_ledger.known | default(false)
      vars:
        __dsm_lists_for_plans: true
        __dsm_reuse_seconds: "{{ 60 if carry_out_ledger.has_listed | default(false) else __carry_out_ask.reuse | default(0) }}"
      register: carry_out_catalogue

    - name: Look for backups that have not been shipped
      kmsops.fortanix_dsm.backup_ship:
        store: "{{ __carry_out_store_path }}"
        cluster:
          fingerprint: "{{ __carry_out_delivering }}"
        sources: "{{ __carry_out_deliveries.options }}"
        quiet: 0
        patience: 0
        connect_timeout: 5
        brief: true
        if_locked: look
        extend_exclude: "{{ 'dsm_backup_exclude' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list }}"
      check_mode: true
      diff: false
      changed_when: false
      failed_when: false
      when:
        - __carry_out_delivering | length > 0
        - __carry_out_ask.deliveries | default(true)
        - __carry_out_deliveries.options | length > 0
      vars:
        ansible_python_interpreter: "{{ __carry_out_store_python }}"
      register: carry_out_delivered
