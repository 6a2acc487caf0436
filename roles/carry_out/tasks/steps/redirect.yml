# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record the evidence that the old production cluster is stopped
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.fenced }}"

- name: Mark the cluster as in service, which protects it from a wipe
  kmsops.fortanix_dsm.node_notes:
    notes:
      opened.json: {schema: 1, service_name: "{{ __carry_out_service_name }}", redirecting: "{{ __carry_out_step.gets_clients }}"}

# Loop over the kinds of the steps, because Ansible would print a whole step, including its secrets.
- name: Redirect clients
  ansible.builtin.include_tasks: "redirect/redirect_by_{{ __carry_out_kind }}.yml"
  loop: "{{ __carry_out_steps_of_service | map('kmsops.fortanix_dsm._classify_redirect_step') | list }}"
  loop_control:
    loop_var: __carry_out_kind
    index_var: __carry_out_number
  vars:
    __carry_out_site_step: "{{ __carry_out_steps_of_service[__carry_out_number] }}"

- name: Wait until the service name no longer points to the old nodes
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
  # The next task or the next plan reports the fix.
  ignore_errors: true

# In a move, the old nodes also have the canary, so reading it does not prove that clients have moved.
- name: Stop because the service name still points to the old nodes
  ansible.builtin.include_tasks: redirect/wait_for_operator.yml
  vars: &still_waiting
    __carry_out_manual_step: >-
      {{ __carry_out_awaited | kmsops.fortanix_dsm._describe_redirect_step(__carry_out_step.dns, __carry_out_led.endpoints | default(none)) }}
    __carry_out_rerun: When that is done and cached DNS answers have expired, rerun the playbook
  when:
    - __carry_out_awaited | length > 0
    - __carry_out_led is failed

- name: Check that the service name points to the cluster
  block:
    - name: Read the canary as clients do
      ansible.builtin.import_tasks: ../redirect/read_canary_as_client.yml
  rescue:
    - name: Stop because clients have not been redirected yet
      ansible.builtin.include_tasks: redirect/wait_for_operator.yml
      vars: *still_waiting
      when: __carry_out_awaited | length > 0

    - name: Fail because the redirection steps had no effect
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: NO_PROGRESS
            message: >-
              {{ __carry_out_step.node }} is operational and the redirection steps have finished, but the service name does not
              reach it yet ({{ ansible_failed_result | kmsops.fortanix_dsm._describe_cause }})
            ways:
              - check the DNS record or the load balancer, and wait until cached DNS answers have expired
              - "{{ __carry_out_then_rerun }}"
        is_refusal: false
      no_log: false

# Check again from a client host, because the isolation may have exceptions for the hosts used above.
# A load balancer without any nodes counts as down.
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
        ways:
          - remove the network isolation and check the firewall. If clients are in another network, set dsm_client_host to a host in that network
          - "{{ __carry_out_then_rerun }}"
          - text: if a client can log in, skip this check
            command: {playbook: THIS_RUN, variables: {dsm_accept: SERVICE_UNREACHABLE}}
            is_override: true
  no_log: false
  when:
    - "'SERVICE_UNREACHABLE' not in carry_out_accept"
    - __carry_out_outside.endpoints | default([]) | rejectattr('state', 'in', ['unreachable', 'down']) | list | length == 0

# Clients are now being served, so the remaining tasks do not delay them.
- name: Save how long this run has taken to serve clients
  ansible.builtin.set_fact:
    __carry_out_time_to_serve: "{{ __carry_out_run_time }}"

- name: Record on the host that clients are redirected
  kmsops.fortanix_dsm.node_notes:
    notes:
      opened.json: {schema: 1, service_name: "{{ __carry_out_service_name }}"}
      asked-to-redirect: null
  vars: {__dsm_reads_back: true}

- name: Record that clients have followed the move
  ansible.builtin.include_tasks: steps/record_move.yml
  when: __carry_out_step.moving | length > 0
