# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The group_vars of a store that runs without AWX. `ship_calendar` is the schedule on which it looks for deliveries.
- name: Read the public key that DSM delivers with
  ansible.builtin.command:
    argv: [ssh-keygen, -y, -f, /etc/dsm/delivery_ed25519]
  delegate_to: "{{ groups['dsm_nodes'] | first }}"
  changed_when: false
  register: delivery_key

- name: Set the variables of the store
  ansible.builtin.set_fact:
    dsm_backup_source: {path: /srv/dsm-drop/incoming/*/*, layout: per_node}
    dsm_drop_user: kmsops-drop
    dsm_drop_keys: ["{{ delivery_key.stdout }}"]
    dsm_store_metrics: /srv/dsm-store/dsm.prom
    dsm_timer_on_failure: report-failure.service
    dsm_store_timers:
      - {job: ship, calendar: "{{ ship_calendar }}"}
      - {job: verify, calendar: '*-02-29 00:00:00'}
      - {job: prune, calendar: '*-02-29 00:00:00'}
    backup_store_timer_spread: 0
