# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory, unless a playbook of the collection has done so
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.site_check
    rolespec_validate: false
  vars:
    site_check_role: backup_ship
  when: "'backup_ship' | kmsops.fortanix_dsm._is_called_directly"

- name: Plan the shipment, unless the caller has done so
  ansible.builtin.include_tasks: observe_and_plan.yml
  when: "'backup_ship' | kmsops.fortanix_dsm._is_called_directly"

- name: Fail if the bandwidth limit is invalid
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __backup_ship_limit_problems }}"
  no_log: false
  when: __backup_ship_limit_problems | length > 0

- name: Reset the results of an earlier backup in this play
  ansible.builtin.set_fact:
    __backup_ship_started: {}
    __backup_ship_look: {}
    __backup_ship_expected: {}
    __backup_ship_hashed: {}
    __backup_ship_hashes: {}
    __backup_ship_skews: {}
    __backup_ship_attempt: "{{ __backup_ship_attempt | int + 1 if __backup_ship_is_repeated | default(false) else 1 }}"
    __backup_ship_hash_problems: []
    backup_ship_unhashed: []

- name: Gather the cluster state and read the event log
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.witnesses
  vars:
    witnesses_members: "{{ backup_ship_members }}"
    witnesses_one_is_enough: true
    witnesses_store: "{{ backup_ship_store }}"
    __witnesses_cluster_id: "{{ __backup_ship_cluster_id }}"

# When production is lost, the delivery host may still hold a backup that is newer than all others.
- name: Read the event log of the only cluster in the store
  kmsops.fortanix_dsm.ledger:
    store: "{{ __backup_ship_store_path }}"
    state: read
    events: false
    brief: true
  delegate_to: "{{ backup_ship_store }}"
  failed_when: false
  when:
    - witnesses_cluster.fingerprint is not defined
    - __backup_ship_cluster_id | length == 0
  register: __backup_ship_only

- name: Fail if no cluster was specified
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: CLUSTER_UNKNOWN
        message: backup_ship_members is empty, so no member was queried
        remedy: list the production nodes in the inventory, or pass them to the role
  no_log: false
  when: __backup_ship_whose.cluster.fingerprint | length == 0 and __backup_ship_members | length == 0

- name: Fail if the cluster that made the backups is unknown
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: CLUSTER_UNKNOWN
        message: >-
          none of {{ __backup_ship_members | join(', ') }} is responding, and the store's event log does not list a cluster
        remedy: start a cluster member, or set dsm_cluster_id
  no_log: false
  when: __backup_ship_whose.cluster.fingerprint | length == 0

- name: Fail if only a former production cluster delivers to the sources
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __backup_ship_from.reasons }}"
    accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
  no_log: false
  when: __backup_ship_from.reasons | length > 0

- name: Show what will be done
  kmsops.fortanix_dsm.show:
    plan: >-
      {{ __backup_ship_now | bool | ternary('A backup will be started. ', '') }}{{ backup_ship_store }} copies new backups from
      {{ __backup_ship_from.places | join(', ') }} and verifies them.
  no_log: false

# If the event log has no production yet, this cluster is recorded as the first one.
- name: Label the production nodes with the cluster generation
  kmsops.fortanix_dsm.generation_label:
    kubeconfig: "{{ 'dsm_kubeconfig' | kmsops.fortanix_dsm._setting }}"
    generations: >-
      {{ (witnesses_ledger.folded | default({})).generations
         | default([{'fingerprint': witnesses_cluster.fingerprint, 'generation': 1}], true) }}
    guests: "{{ (witnesses_ledger.folded | default({})).guests | default([]) }}"
  delegate_to: "{{ witnesses_member | default(inventory_hostname, true) }}"
  when: witnesses_cluster.nodes | default([]) | selectattr('guest', 'none') | list | length > 0

- name: Compare the delivery hosts' clocks with the store's clock
  ansible.builtin.include_tasks:
    file: clocks.yml
  when: __backup_ship_from.managed | length > 0

- name: List the delivery hosts and start a backup
  ansible.builtin.include_tasks:
    file: now.yml
  when:
    - __backup_ship_now | bool
    - not __dsm_call.is_preview

- name: Compute checksums of new backups on the delivery hosts
  ansible.builtin.include_tasks:
    file: hash.yml
  when:
    - "'dsm_source_hashes' | kmsops.fortanix_dsm._setting"
    - __backup_ship_from.managed | length > 0
    - not __dsm_call.is_preview

- name: Ship new backups
  block:
    - name: Pull new backups from the delivery hosts
      kmsops.fortanix_dsm.backup_ship:
        store: "{{ __backup_ship_store_path }}"
        cluster: "{{ __backup_ship_whose.cluster }}"
        sources: "{{ __backup_ship_from.options }}"
        skipped_sources: "{{ __backup_ship_from.skipped }}"
        sealed_for: "{{ __backup_ship_whose.sealed_for }}"
        snapshot_started: "{{ __backup_ship_started.snapshot_started | default(omit) }}"
        cron_schedule: "{{ (__backup_ship_cron_schedule | length > 0) | ternary(__backup_ship_cron_schedule, omit) }}"
        running_clusters: "{{ __backup_ship_around.running | default(omit) }}"
        there_before: "{{ __backup_ship_looks_before | first | default(omit) }}"
        quiet: "{{ __backup_ship_quiet }}"
        complete: "{{ __backup_ship_hashing.complete if __backup_ship_waited | bool else [] }}"
        patience: "{{ __backup_ship_patience }}"
        workers: "{{ backup_ship_workers }}"
        rate_limit: "{{ __backup_ship_limit | kmsops.fortanix_dsm._parse_bandwidth_limit | default(omit, true) }}"
        if_locked: "{{ __backup_ship_may_wait | bool | ternary(__backup_ship_way_to_wait, 'look') }}"
        extend_exclude: "{{ __backup_ship_exclude }}"
        accept: "{{ __backup_ship_accept }}"
        run_id: "{{ __backup_ship_run_id }}"
      delegate_to: "{{ backup_ship_store }}"
      vars:
        ansible_python_interpreter: "{{ 'dsm_store_python' | kmsops.fortanix_dsm._setting(backup_ship_store) }}"
      when: not (__backup_ship_ahead | bool)
      register: __backup_ship_result
  rescue:
    - name: Report why the transfer failed
      kmsops.fortanix_dsm.refuse:
        after: ["{{ ansible_failed_result | kmsops.fortanix_dsm._explain_shipment_failure(__backup_ship_missing | default(none)) }}"]
        is_refusal: false
      no_log: false
  always:
    - name: Show the delivery hosts whose backups were stored without their checksums
      kmsops.fortanix_dsm.show:
        warning: "{{ __backup_ship_report['_unhashed'] }}"
      no_log: false
      when: __backup_ship_hash_problems | length > 0

    - name: Verify every byte of the new backups in the store
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.backup_verify
      vars:
        backup_verify_store: "{{ backup_ship_store }}"
        __backup_verify_cluster_id: "{{ __backup_ship_report.cluster_id }}"
        backup_verify_ids: "{{ __backup_ship_report.published }}"
        # Only check the backups that were just shipped.
        __backup_verify_slice: ''
        __backup_verify_cron_schedule: ''
        __backup_verify_max_age: 0
        __backup_verify_max_lag: 0
        __backup_verify_require: []
        __dsm_details_are_extra: true
      when:
        - not __dsm_call.is_preview
        - __backup_ship_report.published | length > 0

- name: Show the result
  kmsops.fortanix_dsm.show:
    fields: "{{ __backup_ship_report['_summary'] }}"
  no_log: false
  when: not (__backup_ship_ahead | bool)

- name: Return the shipped backups  # noqa: var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    backup_ship_backups: "{{ __backup_ship_result.backups | default([]) }}"
    __dsm_requested_backup: "{{ __backup_ship_report.requested }}"

- name: Fail if no golden backup arrived for the DR node
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: NOT_GOLDEN
        message: >-
          cannot confirm that any of {{ backup_ship_backups | map(attribute='id') | join(', ') }} was taken while
          {{ __backup_ship_golden_for }} was a member. This can happen if DSM is upgraded during the run.
        ways: [{text: rerun this playbook, command: {playbook: THIS_RUN}}]
    is_refusal: false
  no_log: false
  when:
    - not __dsm_call.is_preview
    - __backup_ship_golden_for | length > 0
    - __backup_ship_report.golden | length == 0
    - __backup_ship_report.in_doubt | length == 0

- name: Take another backup if this one may be from another cluster
  ansible.builtin.include_tasks:
    file: again.yml
  when: __backup_ship_report.in_doubt | length > 0
