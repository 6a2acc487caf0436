# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A failure is only a warning: on the first day, the rehearsal comes before the account. It puts readiness at risk.
- name: Deliver a file as a restored cluster would, and remove it
  kmsops.fortanix_dsm.delivery_trial:
    store: "{{ __carry_out_store_path }}"
    cluster_id: "{{ carry_out_plan.log.cluster_id }}"
    drill: "{{ carry_out_reported.drill.id }}"
    # Not the default of this variable: a failed login could lock the account of production.
    scp: "{{ dsm_recovery_backup.scp | default({}, true) }}"
    sources: "{{ dsm_recovery_sources | default([], true) }}"
    key_file: "{{ __carry_out_store_key }}"
    known_hosts: "{{ __carry_out_known_hosts }}"
  delegate_to: "{{ __carry_out_store_host }}"
  vars:
    ansible_python_interpreter: "{{ __carry_out_store_python }}"
  # This also covers a password that cannot be decrypted.
  ignore_errors: true  # noqa: ignore-errors
  register: __rehearsal_delivery

- name: Show whether backups could be delivered
  kmsops.fortanix_dsm.show:
    msg: "{{ __rehearsal_delivery.worked | default([]) + __rehearsal_delivery.untried | default([]) }}"
    warning: >-
      {{ __rehearsal_delivery.reasons | kmsops.fortanix_dsm.dsm_sentences if __rehearsal_delivery.worked is defined
         else 'The delivery to dsm_recovery_backup is untried, because its task has failed. check_setup finds mistakes in that variable.' }}

- name: Write the page again
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.carry_out
    tasks_from: page.yml
  vars:
    carry_out_entry: rehearsal
    carry_out_goal: {goal: rehearse}
    __carry_out_document: "{{ __rehearsal_delivery.drill }}"
  when: __rehearsal_delivery.drill | default({}) | length > 0
