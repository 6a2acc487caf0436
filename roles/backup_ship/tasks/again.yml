# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail if no golden backup arrived, or if every backup may be from another cluster
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __backup_ship_report.failures }}"
    is_refusal: false
  no_log: false

- name: Show why another backup is needed
  kmsops.fortanix_dsm.show:
    warning: "{{ __backup_ship_report.doubts }}"
  no_log: false

- name: Take, ship and verify another backup
  ansible.builtin.include_tasks:
    file: ship.yml
  vars:
    __backup_ship_is_repeated: true
