# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a RedirectTasks.
- name: Record the evidence that the old production cluster is stopped
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.fence }}"

- name: Mark the cluster as in service, which protects it from a wipe
  kmsops.fortanix_dsm.node_notes:
    notes: "{{ __carry_out_step.first_notes }}"

# Each entry of dsm_open_service_steps, or of dsm_home_service_steps in a failback, has the method command, tasks or hand.
- name: Redirect clients
  ansible.builtin.include_tasks: "redirect/redirect_by_{{ __carry_out_site_step.method }}.yml"
  loop: "{{ __carry_out_step.site_steps }}"
  loop_control:
    loop_var: __carry_out_site_step
    label: "{{ __carry_out_site_step.method }}"

- name: Wait until clients have left the old nodes of a move
  ansible.builtin.include_tasks: redirect/await_dns.yml
  when: __carry_out_step.leaving | length > 0

- name: Check that the service name points to the cluster
  block:
    - name: Read the canary as clients do
      ansible.builtin.import_tasks: ../redirect/read_canary_as_client.yml
  rescue:
    - name: Stop because clients have not been redirected yet
      ansible.builtin.include_tasks: redirect/keep_waiting.yml
      when: __carry_out_step.has_manual_step

    - name: Fail because the redirection steps had no effect
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: NO_PROGRESS
            message: >-
              {{ __carry_out_step.node }} is operational and the redirection steps have finished, but the service name does not
              reach it yet ({{ ansible_failed_result | kmsops.fortanix_dsm._describe_cause }})
            ways:
              - check the DNS record or the load balancer, and wait until cached DNS answers have expired
              - &then_rerun {text: then rerun the playbook, command: {playbook: THIS_RUN}}
        is_refusal: false
      no_log: false

# Check again from a client host, because the isolation may have exceptions for the hosts used above.
- name: Connect to the service as clients do
  kmsops.fortanix_dsm.client_check:
    service: "{{ __carry_out_step.service }}"
    began: "{{ __carry_out_settings.began }}"
  delegate_to: "{{ __carry_out_step.client_host }}"
  become: "{{ __carry_out_step.client_host | kmsops.fortanix_dsm._become(hostvars) }}"
  vars: {ansible_become: null}
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __carry_out_clients
  until: __carry_out_clients.is_reached | default(false)
  retries: "{{ __carry_out_step.client_retries }}"
  delay: 5

- name: Fail if clients cannot reach the service
  kmsops.fortanix_dsm.refuse:
    reasons:
      - code: SERVICE_UNREACHABLE
        message: clients are redirected to {{ __carry_out_step.node }}, but {{ __carry_out_step.client_host }} cannot reach the service
        ways:
          - remove the network isolation and check the firewall. If clients are in another network, set dsm_client_host to a host in that network
          - *then_rerun
          - text: if a client can log in, skip this check
            command: {playbook: THIS_RUN, variables: {dsm_accept: SERVICE_UNREACHABLE}}
            is_override: true
  no_log: false
  when: __carry_out_step.must_reach_service and not __carry_out_clients.is_reached | default(false)

- name: Record on the host that clients are redirected
  kmsops.fortanix_dsm.node_notes:
    notes: "{{ __carry_out_step.notes }}"
  vars: {__dsm_reads_back: true}

- name: Record that clients have followed the move
  ansible.builtin.import_tasks: ../record/append_event.yml
  vars:
    __carry_out_event: "{{ __carry_out_step.event }}"
