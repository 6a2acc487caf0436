# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Compares the backups in __source_clean_batch with their deliveries. Except in check mode, it deletes those that match.
- name: Read the file lists of the backups to delete
  kmsops.fortanix_dsm.backup_info:
    store: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(source_clean_store) }}"
    cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(source_clean_store) | string | default(omit, true) }}"
    deliveries: "{{ __source_clean_batch }}"
  delegate_to: "{{ source_clean_store }}"
  register: __source_clean_listed

- name: >-
    {{ 'Compare the backups with their deliveries' if __source_clean_previews else 'Delete the verified backups from the delivery hosts' }}
  kmsops.fortanix_dsm.source_clean:
    backups: "{{ __source_clean_held.packed }}"
    files: "{{ __source_clean_listed.packed }}"
    host: "{{ __source_clean_place.host }}"
    root: "{{ __source_clean_place.root }}"
    older_than: "{{ 'dsm_source_clean_older_than' | kmsops.fortanix_dsm._setting }}"
    keep: "{{ 'dsm_source_clean_keep' | kmsops.fortanix_dsm._setting }}"
  delegate_to: "{{ __source_clean_place.name }}"
  changed_when: __source_clean_compared is changed and (__dsm_call.is_preview or not __source_clean_previews)
  loop: "{{ __source_clean_planned.places }}"
  loop_control:
    loop_var: __source_clean_place
    label: "{{ __source_clean_place.name }}:{{ __source_clean_place.root }}"
  register: __source_clean_compared

- name: Keep the outcome without the file lists
  kmsops.fortanix_dsm.cleaning_outcome:
    results: "{{ __source_clean_compared.results }}"
    has_deleted: "{{ not __source_clean_previews }}"
  register: __source_clean_outcome
