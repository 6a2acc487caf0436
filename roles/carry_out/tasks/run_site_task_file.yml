# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the task file of __carry_out_site_step. The file reads dsm_step.
- name: Note the start time of the site's tasks
  kmsops.fortanix_dsm.site_timer:
    is_running: true

- name: Run the site's tasks
  block:
    # If the file imports another one, Ansible evaluates this path again, without the variables of any host.
    # Without the loop, it would also evaluate become only once, and not for the host of each task.
    - name: Include the task file
      ansible.builtin.include_tasks:
        file: "{{ __carry_out_task_file }}"
        apply:
          delegate_to: localhost
          become: "{{ lookup('kmsops.fortanix_dsm.delegate') | kmsops.fortanix_dsm._become(hostvars) }}"
          vars: {ansible_become: null}
          any_errors_fatal: false
      loop: ["{{ __carry_out_site_step.file }}"]
      loop_control:
        loop_var: __carry_out_task_file

    - name: Run the notified handlers
      ansible.builtin.meta: flush_handlers
  always:
    - name: Add up the time spent in site tasks
      kmsops.fortanix_dsm.site_timer:
        is_running: false
