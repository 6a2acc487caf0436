# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Send the heartbeat and check the response
  vars:
    __dsm_heartbeat_url: "{{ 'dsm_heartbeat_url' | kmsops.fortanix_dsm._setting }}"
    __dsm_url_problems: >-
      {{ ['dsm_heartbeat_url'] | kmsops.fortanix_dsm._check_settings
         or {'dsm_heartbeat_url': __dsm_heartbeat_url} | kmsops.fortanix_dsm._check_variable_values }}
    # The module's message and the server's response may contain the URL or a proxy's password, so only known phrases are quoted.
    __dsm_known_errors:
      - certificate verify failed
      - Connection refused
      - timed out
      - Network is unreachable
      - No route to host
      - Name or service not known
      - Temporary failure in name resolution
      - 'Tunnel connection failed: [0-9]{3}'
    __dsm_error: "{{ __dsm_heartbeat.msg | default('') | regex_search(__dsm_known_errors | join('|')) | default('no response', true) }}"
    __dsm_status: "{{ __dsm_heartbeat.status | default(-1) }}"
    # Healthchecks responds to an unknown ID with status 200.
    __dsm_is_check_unknown: "{{ __dsm_heartbeat.content | default('') | trim == 'OK (not found)' }}"
    __dsm_is_accepted: "{{ __dsm_status | int in range(200, 300) and not __dsm_is_check_unknown | bool }}"
    __dsm_response: "{{ __dsm_is_check_unknown | bool | ternary('the monitor does not know this check', 'HTTP status ' ~ __dsm_status) }}"
    __dsm_rejection:
      code: HEARTBEAT_FAILED
      message: the heartbeat request failed ({{ (__dsm_status | int > 0) | ternary(__dsm_response, __dsm_error) }})
      remedy: >-
        check dsm_heartbeat_url, and make sure that the controller can reach the monitor. A monitor that has never received a
        request raises no alarm
    __dsm_heartbeat_problems: "{{ __dsm_url_problems if __dsm_heartbeat is skipped else [] if __dsm_is_accepted | bool else [__dsm_rejection] }}"
    # The workflows end with this report, and a monitor must not turn their completed failover into a failure.
    __dsm_is_in_workflow: "{{ awx_workflow_job_id is defined or tower_workflow_job_id is defined }}"
    __dsm_only_warns: "{{ __dsm_is_in_workflow | bool and 'dsm_fail_when' | kmsops.fortanix_dsm._setting == 'never' }}"
  block:
    - name: Request the heartbeat URL
      ansible.builtin.uri:
        url: "{{ __dsm_heartbeat_url | trim }}"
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
      when:
        - __dsm_url_problems | length == 0
        - __dsm_heartbeat_url | length > 0
      register: __dsm_heartbeat

    - name: Warn if the heartbeat has not arrived
      kmsops.fortanix_dsm.show:
        warning: "{{ __dsm_heartbeat_problems }}"
      no_log: false
      when:
        - __dsm_heartbeat_problems | length > 0
        - __dsm_only_warns | bool

    # Only a failed job sends a mail.
    - name: Fail if the heartbeat has not arrived
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_heartbeat_problems }}"
        is_refusal: false
      no_log: false
      when:
        - __dsm_heartbeat_problems | length > 0
        - not __dsm_only_warns | bool
