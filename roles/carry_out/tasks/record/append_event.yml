# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Appends __carry_out_event, a StepEvent that may be empty, to the store's event log.
- name: Record the step in the event log
  kmsops.fortanix_dsm.ledger:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id | default(omit) }}"
    fingerprint: "{{ carry_out_plan.log.fingerprint | default(omit) }}"
    state: appended
    brief: true
    # For observe/ask_store.yml, which follows a restore
    catalogue: "{{ __carry_out_event.kind == 'restored' }}"
    kind: "{{ __carry_out_event.kind }}"
    subject: "{{ __carry_out_event.subject }}"
    data: "{{ __carry_out_event.data }}"
    run_id: "{{ __carry_out_settings.run_id }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  when: __carry_out_event | length > 0 and carry_out_plan.log | length > 0
  register: carry_out_log
  failed_when: carry_out_log is failed and not __carry_out_settings.goes_on_unrecorded
  ignore_unreachable: "{{ __carry_out_settings.goes_on_unrecorded }}"
  any_errors_fatal: false
  vars:
    __dsm_skip_if_silent: "{{ __carry_out_settings.goes_on_unrecorded }}"
