# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if every backup may be from another cluster
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: SHARED_DIRECTORY
        message: >-
          {{ __backup_ship_attempt }} backups were requested, but each delivery may have come from the other cluster that delivers to
          {{ __backup_ship_from.places | join(', ') }}. The backups are kept, but will not be relied on.
        ways:
          - give each cluster its own directory
          - {text: then rerun this playbook, command: {playbook: THIS_RUN}}
    is_refusal: false
  no_log: false
  when: __backup_ship_attempt | int >= __backup_ship_most_attempts

- name: Show why another backup is needed
  kmsops.fortanix_dsm.show:
    warning:
      - code: SHARED_DIRECTORY
        message: >-
          backup {{ __backup_ship_report.in_doubt }} is kept as suspect, because another cluster that delivers to the same
          directory may have made it. Another backup was requested.
  no_log: false

- name: Take, ship and verify another backup
  ansible.builtin.include_tasks:
    file: ship.yml
  vars:
    __backup_ship_is_repeated: true
