# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# If the former production nodes were destroyed, these are that cluster's last backups.
- name: Ship the former production cluster's delivered backups
  when: "'former_production' | kmsops.fortanix_dsm._site | length > 0"
  block:
    - name: Pull, store and verify the pending backups
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_ship
      vars:
        backup_ship_members: []
        backup_ship_sources: "{{ 'dsm_former_sources' | kmsops.fortanix_dsm._setting | default('deliveries' | kmsops.fortanix_dsm._site, true) }}"
        __backup_ship_cluster_id: "{{ __dsm_event_log.cluster_id }}"
        __backup_ship_now: false
        __backup_ship_silent_cluster: "{{ 'former_production' | kmsops.fortanix_dsm._site }}"

    - name: Show the shipped backups
      kmsops.fortanix_dsm.show:
        note: "The store now also holds these backups of the former production cluster: {{ __dsm_new_backups | join(', ') }}."
        is_lasting: true
      no_log: false
      vars:
        __dsm_new_backups: "{{ backup_ship_backups | rejectattr('already') | selectattr('published') | map(attribute='id') | list }}"
      when: __dsm_new_backups | length > 0
  rescue:
    # The summary does not repeat this failure for the last backup.
    - name: Save why the pending backups were not shipped
      ansible.builtin.set_fact:
        __dsm_former_shipping_failure: "{{ ansible_failed_result | kmsops.fortanix_dsm._read_step_failure(ansible_failed_task | default({})) }}"

    - name: Show why the pending backups were not shipped
      kmsops.fortanix_dsm.show:
        warning: >-
          {{ ['Backups of the former production cluster may still be waiting on its delivery host.']
             + __dsm_former_shipping_failure.reasons + __dsm_former_shipping_failure.ways | default([]) }}
      no_log: false
