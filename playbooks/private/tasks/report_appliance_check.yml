# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Reports the data that read_appliance.yml collected from all hosts in the play.
- name: Report the findings
  run_once: true
  block:
    - name: Compare the findings with the assumptions
      kmsops.fortanix_dsm.appliance_report:
        hosts: "{{ ansible_play_hosts_all }}"
        file_name: appliance-answers.json
      register: __dsm_appliance_report

    - name: Fail if no appliance has responded
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: NO_APPLIANCE
            message: no host with sdkms-cluster could be inspected. {{ __dsm_appliance_report.unread | join('; ') }}
            remedy: rerun with --become, on at least one cluster member and the DR node
        is_refusal: false
      no_log: false
      when: not __dsm_appliance_report.has_nodes

    - name: Write the answers to a file
      ansible.builtin.import_tasks: write_answers.yml

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ __dsm_appliance_report.summary }}"
        table: "{{ __dsm_appliance_report.to_paste }}"
        report: "{{ __dsm_appliance_report.report }}"
        next: "{{ __dsm_appliance_report.next }}"
        severity: "{{ __dsm_appliance_report.holds | ternary('good', 'caution') }}"
      no_log: false
