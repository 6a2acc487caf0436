# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the heartbeat URL
  kmsops.fortanix_dsm.heartbeat_check:
  no_log: false
  register: __dsm_monitor

- name: Request the heartbeat URL
  ansible.builtin.uri:
    url: "{{ 'dsm_heartbeat_url' | kmsops.fortanix_dsm._setting | trim }}"
    http_agent: kmsops.fortanix_dsm
    # A redirect to a login page must not count as a delivered heartbeat.
    follow_redirects: none
    return_content: true
    use_netrc: false
    validate_certs: true
    timeout: 10
  delegate_to: localhost
  become: false
  vars: {ansible_become: null}
  # The module's timeout covers neither the name lookup nor a response that never ends.
  timeout: 60
  failed_when: false
  # failed_when does not apply if the module never returns a result.
  ignore_errors: true
  ignore_unreachable: true
  no_log: true
  when: __dsm_monitor.can_send
  register: __dsm_heartbeat

- name: Check that the heartbeat has arrived
  kmsops.fortanix_dsm.heartbeat_check:
    was_sent: true
  no_log: false
  when: __dsm_monitor.can_send
