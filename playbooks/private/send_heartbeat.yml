# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The play includes all hosts, because a failure on any of them fails the run. Its tasks run once, for the store.
- name: Send the heartbeat
  hosts: "{{ [__dsm_store_group, 'localhost', 'all'] }}"
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  become: false
  run_once: true
  vars:
    __dsm_heartbeat_url: "{{ 'dsm_heartbeat_url' | kmsops.fortanix_dsm._setting }}"
    __dsm_heartbeat_problems: >-
      {{ ['dsm_heartbeat_url'] | kmsops.fortanix_dsm._check_settings
         or {'dsm_heartbeat_url': __dsm_heartbeat_url} | kmsops.fortanix_dsm._check_variable_values }}
  tasks:
    - name: Notify the monitor that the readiness check has passed
      when:
        - ansible_play_hosts | length == ansible_play_hosts_all | length
        - readiness_found.report.verdict | default('not_ready') != 'not_ready'
        - not ansible_check_mode
        - lookup('ansible.builtin.env', 'DSM_KIT') | length == 0
      block:
        - name: Warn if the heartbeat URL cannot be used
          kmsops.fortanix_dsm.show:
            warning: "{{ ['No heartbeat was sent.'] + __dsm_heartbeat_problems }}"
          no_log: false
          when: __dsm_heartbeat_problems | length > 0

        - name: Request the heartbeat URL
          ansible.builtin.uri:
            url: "{{ __dsm_heartbeat_url | trim }}"
            http_agent: kmsops.fortanix_dsm
            # A redirect to a login page must not count as a delivered heartbeat.
            follow_redirects: none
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
          when:
            - __dsm_heartbeat_problems | length == 0
            - __dsm_heartbeat_url | length > 0
          register: __dsm_heartbeat

        # The module's message and the server's response may contain the URL, so only known phrases are quoted.
        - name: Warn if the heartbeat request has failed
          kmsops.fortanix_dsm.show:
            warning: >-
              The heartbeat request failed ({{ __dsm_cause }}), so your monitor may raise an alarm.
              Check dsm_heartbeat_url, and make sure that the controller can reach the monitor.
          no_log: false
          when:
            - __dsm_heartbeat is not skipped
            - __dsm_status | int not in range(200, 300)
          vars:
            __dsm_status: "{{ __dsm_heartbeat.status | default(-1) }}"
            __dsm_known_errors:
              - certificate verify failed
              - Connection refused
              - timed out
              - Network is unreachable
              - No route to host
              - Name or service not known
              - Temporary failure in name resolution
            __dsm_error: "{{ __dsm_heartbeat.msg | default('') | regex_search(__dsm_known_errors | join('|')) | default('no response', true) }}"
            __dsm_cause: "{{ (__dsm_status | int > 0) | ternary('HTTP status ' ~ __dsm_status, __dsm_error) }}"
