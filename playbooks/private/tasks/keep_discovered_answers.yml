# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Writes the file of check_appliance, from the data that the discover role has collected.
- name: Keep the answers
  run_once: true
  block:
    - name: Collect the answers
      kmsops.fortanix_dsm.appliance_report:
        hosts: "{{ ansible_play_hosts_all }}"
        file_name: appliance-answers.json
      register: __dsm_appliance_report

    - name: Write the answers to a file
      ansible.builtin.import_tasks: write_answers.yml

    - name: Show the file's path
      kmsops.fortanix_dsm.show:
        report: "{{ __dsm_appliance_report.report }}"
      no_log: false
  rescue:
    - name: Continue, because the inventory does not depend on the file
      kmsops.fortanix_dsm.show:
        warning: appliance-answers.json could not be written. To get it, run check_appliance with a writable dsm_report_directory.
      no_log: false
