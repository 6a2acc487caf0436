# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Record why the first store did not return a report
  ansible.builtin.set_fact:
    __readiness_cause: "{{ readiness_found | kmsops.fortanix_dsm._describe_cause }}"

- name: Get the report of the second store
  ansible.builtin.import_tasks: report.yml
  vars:
    __readiness_reporting_store: "{{ readiness_second_store | default(readiness_store, true) }}"
  when: readiness_second_store | length > 0

- name: Record that no store has returned a report
  ansible.builtin.set_fact:
    readiness_found:
      fails: true
      line: &line "Not ready: no restorable backup is known on {{ readiness_store }}: {{ __readiness_cause }}"
      lines: [*line]
      problem: "Cannot query {{ readiness_store }} for restorable backups: {{ __readiness_cause }}"
  when: readiness_found.report is not defined
