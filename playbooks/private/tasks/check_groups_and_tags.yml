# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the inventory's groups and variables
  run_once: true
  vars:
    __dsm_inventory_problems: >-
      {{ groups | kmsops.fortanix_dsm._check_inventory(
           'dsm_needed_groups' | kmsops.fortanix_dsm._setting,
           host=__dsm_named_dr_host,
           in_play=ansible_play_hosts_all,
           limit=ansible_limit | default(''),
           runs_on='dsm_runs_on' | kmsops.fortanix_dsm._setting,
           matched=query('ansible.builtin.inventory_hostnames',
                         'dsm_runs_on' | kmsops.fortanix_dsm._setting | default(['localhost', 'all'], true) | join(',')),
           production=__dsm_nodes_group,
           hostvars=hostvars,
           variables='dsm_needed_variables' | kmsops.fortanix_dsm._setting,
           set_aside=[__dsm_dr_nodes_group, __dsm_spare_nodes_group]) }}
    # cluster_status does not use dsm_disaster_at, and must still work during a disaster if that time is malformed.
    __dsm_tolerated_codes: "{{ __dsm_answers_first | default(false) | ternary(['TIME_INVALID'], []) }}"
    __dsm_inventory_errors: "{{ __dsm_inventory_problems | rejectattr('code', 'in', __dsm_tolerated_codes) | list }}"
    __dsm_inventory_warnings: "{{ __dsm_inventory_problems | selectattr('code', 'in', __dsm_tolerated_codes) | list }}"
  block:
    - name: Fail if the inventory is incomplete or has production nodes among the DR nodes
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_inventory_errors }}"
        accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
      no_log: false
      when: __dsm_inventory_errors | length > 0
      register: __dsm_inventory_checked

    - name: Warn about a malformed time that would stop a failover
      kmsops.fortanix_dsm.show:
        warning: "{{ __dsm_inventory_warnings }}"
      no_log: false
      when:
        - __dsm_tolerated_codes | length > 0
        - __dsm_inventory_warnings | length > 0

# The only task that tags cannot skip. In a site.yml, the tags may be intended for other plays.
- name: Fail if the selected tags leave nothing to do
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: TAGS_LEAVE_NOTHING
        message: no task has the tag {{ ansible_run_tags | join(', ') }}, so nothing would be done
        remedy: omit --tags and --skip-tags (in AWX, clear the job tags)
  no_log: false
  when:
    - __dsm_inventory_checked is not defined
    - not 'kmsops.fortanix_dsm' | kmsops.fortanix_dsm._has_other_plays
  run_once: true
  tags: always
