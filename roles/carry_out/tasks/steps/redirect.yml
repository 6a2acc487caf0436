# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the evidence that the old production is stopped
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.fenced }}"

- name: Mark the cluster as in service, which protects it from a wipe
  kmsops.fortanix_dsm.node_notes:
    notes:
      opened.json: {schema: 1, service_name: "{{ __carry_out_service_name }}", redirecting: "{{ __carry_out_step.gets_clients }}"}

# The loop has the kinds of the steps, because Ansible would show a step with its secrets.
- name: Redirect clients
  ansible.builtin.include_tasks: "redirect/redirect_by_{{ __carry_out_kind }}.yml"
  loop: "{{ __carry_out_steps_of_service | map('kmsops.fortanix_dsm._classify_redirect_step') | list }}"
  loop_control:
    loop_var: __carry_out_kind
    index_var: __carry_out_number
  vars:
    __carry_out_site_step: "{{ __carry_out_steps_of_service[__carry_out_number] }}"

- name: Wait until the service name points to no node that leaves
  kmsops.fortanix_dsm.health_info:
    endpoints: []
    service_name: "{{ __carry_out_service_name }}"
    service_port: "{{ 'dsm_appliance' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._read_api_port(of_service=true) }}"
    timeout: 3
  delegate_to: "{{ __carry_out_api_host }}"
  become: "{{ __carry_out_api_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {__dsm_node_options: true, ansible_become: null}
  when:
    - __carry_out_step.leaving | length > 0
    - __carry_out_service_name | length > 0
  register: __carry_out_led
  until: __carry_out_led.endpoints | default([]) | map(attribute='address') | intersect(__carry_out_step.leaving) | length == 0
  retries: "{{ 'carry_out_timeout' | kmsops.fortanix_dsm._seconds(whole=true) // 5 }}"
  delay: 5
  # The next task or the next plan says what to do.
  ignore_errors: true

# In a move, the nodes that leave have the canary, too.
- name: Fail because people have not taken clients off the nodes that leave
  kmsops.fortanix_dsm.refuse: &still_waiting
    reasons:
      - code: REDIRECT_BY_HAND
        message: the cluster on {{ __carry_out_step.node }} still waits for its clients
        remedy: "{{ __carry_out_awaited }} When that is done and cached answers have expired, run this again"
        offers:
          - text: When that is done and cached answers have expired, run this again
  no_log: false
  when:
    - __carry_out_awaited is defined
    - __carry_out_led is failed

- name: Check that the service name points to the cluster
  block:
    - name: Read the canary as clients do
      ansible.builtin.import_tasks: ../redirect/read_canary_as_client.yml
  rescue:
    - name: Fail because people have not redirected clients yet
      kmsops.fortanix_dsm.refuse: *still_waiting
      no_log: false
      when: __carry_out_awaited is defined

    - name: Fail because the service name has not followed
      ansible.builtin.fail:
        msg: >-
          NO_PROGRESS: {{ __carry_out_step.node }} works, and the steps that redirect clients have ended, but the service name does not
          point there yet ({{ (ansible_failed_result.msg | default('no response')).rstrip('.') }}). What to do: check the DNS record or the load
          balancer, and wait until cached answers have expired.
      no_log: false

# A separate check from a client host, because the isolation may have exceptions for the hosts above.
# A load balancer that has no node is down.
- name: Connect to the service as clients do
  kmsops.fortanix_dsm.health_info:
    endpoints: ["{{ __carry_out_service | combine({'name': __carry_out_service_name | default('the service', true)}) }}"]
    ca_path: "{{ __carry_out_api_ca | default(omit, true) }}"
    timeout: 3
  delegate_to: "{{ __carry_out_client_host }}"
  become: "{{ __carry_out_client_host | kmsops.fortanix_dsm._become(hostvars) }}"
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_node_options: true
    ansible_become: null
    __dsm_skip_if_silent: true
    __dsm_waits_for_site: true
  register: __carry_out_outside
  until: __carry_out_outside.endpoints | default([]) | rejectattr('state', 'in', ['unreachable', 'down']) | list | length > 0
  retries: "{{ 'carry_out_timeout' | kmsops.fortanix_dsm._seconds(whole=true) // 10 }}"
  delay: 5

- name: Fail if clients cannot reach the service
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: SERVICE_UNREACHABLE
        message: clients are redirected to {{ __carry_out_step.node }}, but {{ __carry_out_client_host }} cannot reach the service
        remedy: >-
          lift the isolation and check the firewall, then run this again. If clients are in another network, set dsm_client_host to a host
          there. If a client can log in, add -e dsm_accept=SERVICE_UNREACHABLE
        offers:
          - text: then run this again
          - text: add -e dsm_accept=SERVICE_UNREACHABLE
            variables: {dsm_accept: SERVICE_UNREACHABLE}
  no_log: false
  when:
    - "'SERVICE_UNREACHABLE' not in carry_out_accept"
    - __carry_out_outside.endpoints | default([]) | rejectattr('state', 'in', ['unreachable', 'down']) | list | length == 0

# What follows does not keep clients waiting.
- name: Save how long this run has taken to serve clients
  ansible.builtin.set_fact:
    __carry_out_time_to_serve: "{{ __carry_out_run_time }}"

- name: Note on the host that clients are redirected
  kmsops.fortanix_dsm.node_notes:
    notes:
      opened.json: {schema: 1, service_name: "{{ __carry_out_service_name }}"}
      asked-to-redirect: null
  vars: {__dsm_reads_back: true}

- name: Record that clients have followed the move
  ansible.builtin.include_tasks: steps/record_move.yml
  when: __carry_out_step.moving | length > 0
