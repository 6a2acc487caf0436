# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the task file specified in __carry_out_site_step. The file reads dsm_step.
- name: Save the start time of the site's tasks
  ansible.builtin.set_fact:
    __carry_out_tasks_began: "{{ now().timestamp() }}"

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
      loop: ["{{ __carry_out_site_step.tasks | kmsops.fortanix_dsm._find_task_file(__carry_out_inventories) }}"]
      loop_control:
        loop_var: __carry_out_task_file

    - name: Run the notified handlers
      ansible.builtin.meta: flush_handlers
  always:
    - name: Add up the time spent in site tasks
      ansible.builtin.set_fact:
        __carry_out_command_seconds: "{{ __carry_out_command_seconds | float + now().timestamp() - __carry_out_tasks_began | float }}"
