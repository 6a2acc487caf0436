# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record and show the result
  when: (carry_out_begun | default({})).drill is defined
  block:
    - name: Read the configuration of production
      ansible.builtin.include_tasks: record_configs.yml

    - name: Record the result of the drill or recovery
      kmsops.fortanix_dsm.drill:
        store: "{{ __carry_out_store_path }}"
        cluster_id: "{{ carry_out_plan.log.cluster_id }}"
        id: "{{ carry_out_begun.drill.id }}"
        state: ended
        problem: "{{ __carry_out_problem | default('') | replace('\n', ' ') }}"
        production: "{{ __carry_out_production | default({}) }}"
        configs: "{{ __carry_out_configs.results | default([]) }}"
        objects: "{{ (carry_out_proof | default({})).objects | default(omit, true) }}"
        version: "{{ carry_out_plan.host.release }}"
        proved: "{{ __carry_out_proved }}"
        not_proved: [that three nodes work together, that clients reach the recovery]
      delegate_to: "{{ carry_out_store }}"
      # A recovery continues even if it cannot be recorded.
      failed_when: false
      ignore_unreachable: true
      vars:
        __carry_out_proved: >-
          {{ ['canary ' ~ dsm_canary_name | default('kmsops-canary', true) ~ ' of ' ~ carry_out_proof.written_at
              ~ ': its keys decrypt, sign and compute MACs'] if (carry_out_proof | default({})).sequence is defined else [] }}
      register: carry_out_ended

    - name: Show the result
      ansible.builtin.debug:
        msg: "{{ [carry_out_ended.drill.sentence] + carry_out_plan.notes }}"
      when: carry_out_ended.drill is defined

    - name: Write the page of the drill or recovery
      when:
        - dsm_report_directory | default('', true) | length > 0
        - carry_out_ended.drill is defined
      delegate_to: "{{ __carry_out_control_host }}"
      become: false
      block:
        - name: Create the directory for reports
          ansible.builtin.file:
            path: "{{ dsm_report_directory }}"
            state: directory
            mode: '0755'

        - name: Write the page
          kmsops.fortanix_dsm.report_page:
            document: "{{ carry_out_ended.drill }}"
            path: "{{ dsm_report_directory }}/{{ carry_out_ended.drill.id }}.html"
            # The playbook signs the page at the end of the run.
            log: {signed_by: "{{ dsm_evidence_key | default('', true) | basename }}"}
          register: carry_out_page

    - name: End the record
      ansible.builtin.set_fact:
        carry_out_begun: {}
