# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__backup_ship_store_path: "{{ 'dsm_store_path' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
__backup_ship_known_hosts: "{{ 'dsm_store_known_hosts' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
__backup_ship_cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting(backup_ship_store) | string }}"
__backup_ship_now: "{{ 'dsm_backup_now' | kmsops.fortanix_dsm._setting }}"
__backup_ship_cron_schedule: "{{ 'dsm_backup_schedule' | kmsops.fortanix_dsm._setting }}"
__backup_ship_quiet: "{{ 'dsm_backup_quiet' | kmsops.fortanix_dsm._setting }}"
__backup_ship_exclude: "{{ 'dsm_backup_exclude' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list }}"
__backup_ship_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
__backup_ship_run_id: "{{ 'dsm_run_id' | kmsops.fortanix_dsm._setting | string }}"
__backup_ship_api_key: "{{ 'dsm_api_key' | kmsops.fortanix_dsm._setting }}"

# A caller that has made its own plan passes these values.
__backup_ship_around: "{{ __dsm_planned.around if 'backup_ship' | kmsops.fortanix_dsm._is_called_directly else {} }}"
__backup_ship_missing: "{{ __backup_ship_around.missing_backups | default(none) if 'backup_ship' | kmsops.fortanix_dsm._is_called_directly else none }}"
# A string is accepted in place of a list.
__backup_ship_members: "{{ [backup_ship_members] | select | flatten(levels=1) }}"
# The cluster as reported by a member. A playbook may instead specify a cluster whose members are unreachable.
__backup_ship_seen: "{{ __backup_ship_silent_cluster | default(witnesses_cluster) }}"
__backup_ship_whose: >-
  {{ witnesses_ledger.folded | default({}) | kmsops.fortanix_dsm._build_cluster_options(
       __backup_ship_seen, only=(__backup_ship_only | default({})).folded | default({}),
       endpoints=__backup_ship_members | kmsops.fortanix_dsm._list_api_endpoints(hostvars),
       _machines=__backup_ship_around.machines | default({})) }}
__backup_ship_from: >-
  {{ backup_ship_sources | kmsops.fortanix_dsm._select_cluster_sources(
       groups['all'], login={'key_file': 'dsm_store_key_file' | kmsops.fortanix_dsm._setting(backup_ship_store), 'known_hosts': __backup_ship_known_hosts},
       hashes=__backup_ship_hashes | default({}), skews=__backup_ship_skews | default({}), folded=witnesses_ledger.folded | default({}),
       fingerprint=__backup_ship_seen.fingerprint | default(''), accept=[__backup_ship_accept] | select | flatten(levels=1)) }}
# The backups on the delivery hosts before the new backup was started. A failed task has them in its details.
__backup_ship_found_before: "{{ __backup_ship_look.at_sources | default((__backup_ship_look.details | default({})).at_sources | default([])) }}"
# If a backup was discarded and started again, that list counts as unknown.
__backup_ship_known_before: "{{ [] if __backup_ship_started.discarded | default([]) else __backup_ship_found_before }}"
# The list is not used if this run attached to a running backup, which may have been delivered before the list was made.
__backup_ship_looks_before: "{{ [] if __backup_ship_started.attached | default(false) or not __backup_ship_look else [__backup_ship_known_before] }}"
__backup_ship_waited: "{{ __backup_ship_expected | length > 0 and __backup_ship_expected is not skipped }}"
# Seconds. The checksum task has already waited for the new backup, so the transfer only waits for unchanged files.
__backup_ship_patience: "{{ __backup_ship_waited | bool | ternary('__backup_ship_quiet' | kmsops.fortanix_dsm._seconds + 60, backup_ship_wait) }}"
__backup_ship_hashing: >-
  {{ (__backup_ship_expected if __backup_ship_waited | bool else __backup_ship_listed | default({})) | kmsops.fortanix_dsm._plan_source_hashes(
       backup_ship_sources, __backup_ship_from.managed, __backup_ship_hashed.results | default([])) }}
# In check mode, the result cannot be predicted if the real run would first set up the store or start a backup.
__backup_ship_ahead: >-
  {{ __dsm_call.is_preview and (__backup_ship_now | bool
     or (hostvars[backup_ship_store].backup_store_plan | default([]) | kmsops.fortanix_dsm._from_host
         | difference(['no_drop_box', 'timers', 'no_timers'])) | length > 0) }}
__backup_ship_report: >-
  {{ __backup_ship_result | kmsops.fortanix_dsm._build_shipment_report(
       __backup_ship_golden_for, __backup_ship_started.snapshot_started | default(''), __backup_ship_seen.version | default(''),
       __backup_ship_around.nodes | default({}), __backup_ship_hash_problems | default([])) }}
# Two backups resolve any doubt about which cluster made them. A scheduled start in between can invalidate up to two more.
__backup_ship_most_attempts: 4
__backup_ship_alone_reasons: "{{ (__backup_ship_book.folded | default({}) | kmsops.fortanix_dsm._build_cluster_options).reasons }}"
__backup_ship_limit: "{{ 'dsm_bandwidth_limit' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
__backup_ship_limit_problems: "{{ {'dsm_bandwidth_limit': __backup_ship_limit} | kmsops.fortanix_dsm._check_variable_values }}"
# Never wait for the store's lock while clients are waiting for a failover. A timer job has no members to query.
__backup_ship_is_urgent: "{{ __backup_ship_before_failover | default(false) or (__backup_ship_members | length > 0 and witnesses_member | length == 0) }}"
__backup_ship_may_wait: "{{ not (__backup_ship_is_urgent | bool or __dsm_call.is_preview) }}"
# A backup started by this run waits for the lock even if a scheduled shipment is already queued.
__backup_ship_way_to_wait: "{{ __backup_ship_now | bool | ternary('wait', 'queue') }}"
__backup_ship_golden_for: "{{ 'backup_ship_golden_for' | kmsops.fortanix_dsm._option }}"
