# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__source_clean_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(source_clean_store) | string }}"
__source_clean_keep: "{{ 'dsm_source_clean_keep' | kmsops.fortanix_dsm._setting }}"

__source_clean_planning: >-
  {{ source_clean_sources | kmsops.fortanix_dsm._build_cleanup_summary(
       source_clean_store, __source_clean_planned | default([])) }}
__source_clean_outcome: >-
  {{ source_clean_sources | kmsops.fortanix_dsm._build_cleanup_summary(
       source_clean_store, __source_clean_done | default([])) }}
# Delivery hosts that are not in the inventory, so Ansible cannot log in there.
__source_clean_unmanaged: >-
  {{ source_clean_sources | selectattr('address', 'defined') | rejectattr('name', 'defined') | map(attribute='address') | list
     + source_clean_sources | selectattr('name', 'defined') | rejectattr('name', 'in', groups['all']) | map(attribute='name')
       | list }}
__source_clean_older_than: "{{ 'dsm_source_clean_older_than' | kmsops.fortanix_dsm._seconds }}"
__source_clean_checks:
  - refuse: "{{ __source_clean_older_than | int < 3600 }}"
    code: CLEAN_NOT_ALLOWED
    message: >-
      {{ (__source_clean_older_than | int == 0) | ternary('deleting backups from the delivery hosts is not enabled',
      'backups younger than an hour cannot be deleted (the configured minimum age is ' ~ __source_clean_older_than ~ ' seconds)') }}
    remedy: >-
      set dsm_source_clean_older_than to at least 1h, for example 7d, if only the store should keep older backups
  - refuse: "{{ 'dsm_source_clean_keep' | kmsops.fortanix_dsm._setting < 1 }}"
    code: KEEP_NOTHING
    message: "dsm_source_clean_keep is {{ __source_clean_keep }}, so all backups could be deleted"
    remedy: set dsm_source_clean_keep to at least 1 (2 is recommended)
  - refuse: "{{ source_clean_sources | length == 0 }}"
    code: SOURCE_MISSING
    message: no delivery host is configured
    remedy: add the host to the group dsm_backup_sources and set dsm_backup_source for it (see examples/inventory)
  - refuse: "{{ __source_clean_unmanaged | length > 0 }}"
    code: SOURCE_NOT_MANAGED
    message: >-
      {{ __source_clean_unmanaged | join(', ') }} is not in the inventory, and the store's SSH key has read-only access to it
    remedy: add the host to the inventory and to dsm_backup_source, or remove it from the sources and delete backups there manually
# Backups to delete on any delivery host. Their stored copies are fully verified first.
__source_clean_going: "{{ __source_clean_planning.removed }}"
# Backups that role backup_verify has just verified. Only these are deleted, even if the verification was not allowed to fail.
__source_clean_proved: >-
  {{ backup_verify_verdicts | selectattr('verdict', 'equalto', 'ok') | rejectattr('partial') | map(attribute='id')
     | select('in', __source_clean_going) | list }}
__source_clean_unproved: "{{ __source_clean_going | difference(__source_clean_proved) }}"
# The planned deletions in check mode, otherwise the actual ones.
__source_clean_went: "{{ (__dsm_call.is_preview | ternary(__source_clean_planning, __source_clean_outcome)).removed }}"
# The plan as text: first the deletions, then the backups that are kept and why.
__source_clean_plan: >-
  {{ ['verify on ' ~ source_clean_store ~ ' -> delete from the delivery hosts: ' ~ __source_clean_going | join(', ')
      if __source_clean_going else 'nothing to delete'] + __source_clean_planning.stays }}
