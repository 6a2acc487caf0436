# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Denied and expired approvals look the same in a workflow, but not in the API. Skipped without the credential.
- name: Locate the AWX API
  ansible.builtin.uri: &request
    url: "{{ lookup('ansible.builtin.env', 'CONTROLLER_HOST').rstrip('/') }}{{ __dsm_awx_path }}"
    headers: {Authorization: "Bearer {{ lookup('ansible.builtin.env', 'CONTROLLER_OAUTH_TOKEN') }}"}
    http_agent: kmsops.fortanix_dsm
    validate_certs: "{{ lookup('ansible.builtin.env', 'CONTROLLER_VERIFY_SSL') | default('true', true) | bool }}"
  when: &can_ask
    - __dsm_workflow_job | string | length > 0
    - lookup('ansible.builtin.env', 'CONTROLLER_OAUTH_TOKEN') | length > 0
  check_mode: false
  failed_when: false
  no_log: true
  vars:
    __dsm_awx_path: /api/
  register: __dsm_awx_root

- name: Read the outcome of each workflow step from AWX
  ansible.builtin.uri: *request
  when: *can_ask
  check_mode: false
  failed_when: false
  no_log: true
  vars:
    # The Automation Platform gateway serves the AWX API under its own path.
    __dsm_awx_api: &api >-
      {{ lookup('ansible.builtin.env', 'CONTROLLER_OPTIONAL_API_URLPATTERN_PREFIX') or __dsm_awx_root.json.apis.controller | default('/api/') }}
    __dsm_awx_path: "{{ __dsm_awx_api }}v2/workflow_jobs/{{ __dsm_workflow_job }}/workflow_nodes/?page_size=100"
  register: __dsm_awx_nodes

- name: Read who answered each approval in AWX
  ansible.builtin.uri: *request
  loop: "{{ __dsm_awx_nodes.json.results | default([]) }}"
  loop_control:
    loop_var: __dsm_awx_node
  when: __dsm_awx_node.summary_fields.job.type | default('') == 'workflow_approval'
  check_mode: false
  failed_when: false
  no_log: true
  vars:
    __dsm_awx_api: *api
    __dsm_awx_path: "{{ __dsm_awx_api }}v2/workflow_approvals/{{ __dsm_awx_node.summary_fields.job.id }}/"
  register: __dsm_awx_approvals
