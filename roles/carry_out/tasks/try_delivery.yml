# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A failure is only a warning, because the first rehearsal runs before the account exists. It does put readiness at risk.
- name: Read the OpenSSH version on the recovery nodes
  kmsops.fortanix_dsm.lenient_command:
    argv: [sh, -c, ssh -V 2>&1]
    stdin: ''
  delegate_to: "{{ __carry_out_node }}"
  loop: "{{ __carry_out_settings.senders }}"
  loop_control:
    loop_var: __carry_out_node
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  vars:
    __dsm_skip_if_silent: true
  register: __carry_out_ssh_versions

- name: Deliver a file as a restored cluster would, and remove it
  kmsops.fortanix_dsm.delivery_trial:
    store: "{{ __carry_out_settings.store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    drill: "{{ carry_out_reported.drill.id }}"
    # Do not fall back on this variable's default, because a failed login could lock production's account.
    scp: "{{ dsm_recovery_backup.scp | default({}, true) }}"
    sources: "{{ 'dsm_recovery_sources' | kmsops.fortanix_dsm._setting }}"
    clients: "{{ __carry_out_sender_options.clients }}"
    ssh_versions: "{{ __carry_out_sender_options.ssh_versions }}"
    key_file: "{{ __carry_out_settings.store_key }}"
    known_hosts: "{{ __carry_out_settings.known_hosts }}"
  delegate_to: "{{ __carry_out_settings.store_host }}"
  vars:
    ansible_python_interpreter: "{{ __carry_out_settings.store_python }}"
    __carry_out_sender_options: "{{ hostvars | kmsops.fortanix_dsm._read_sender_options(__carry_out_settings.senders, __carry_out_ssh_versions.results) }}"
  # This also covers a password that cannot be decrypted.
  ignore_errors: true  # noqa: ignore-errors
  register: __carry_out_delivery

- name: Show whether backups could be delivered
  kmsops.fortanix_dsm.show:
    note: "{{ __carry_out_delivery.worked | default([]) + __carry_out_delivery.untried | default([]) }}"
    warning: >-
      {{ __carry_out_delivery.reasons if __carry_out_delivery.worked is defined
         else 'Delivery to dsm_recovery_backup was not tested because the task failed. Run check_setup to find mistakes in that variable.' }}
  no_log: false

- name: Update the report
  ansible.builtin.include_tasks: record/write_report_page.yml
  vars:
    __carry_out_document: "{{ __carry_out_delivery.drill }}"
  when: __carry_out_delivery.drill | default({}) | length > 0
