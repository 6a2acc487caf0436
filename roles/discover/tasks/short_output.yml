# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ansible reads only one ansible.cfg, so a new one would hide the one in use.
- name: Write ansible.cfg into the working directory
  when:
    - not ansible_config_file | default('', true)
    - __discover_files_host == 'localhost'
    - (__discover_written.directory ~ '/').startswith(__discover_working_directory ~ '/')
  delegate_to: localhost
  become: false
  vars: {ansible_become: false}
  run_once: true
  block:
    - name: Read the permissions of the working directory
      ansible.builtin.stat:
        path: "{{ __discover_working_directory }}"
        follow: true
        get_checksum: false
        get_mime: false
        get_attributes: false
      register: __discover_here_stat

    - name: Write ansible.cfg
      ansible.builtin.copy:
        content: |
          {{ lookup('ansible.builtin.file', role_path ~ '/files/ansible.cfg') }}
          # At least the number of hosts, so that those that do not respond are waited for together.
          forks = {{ __discover_written.forks }}
        dest: "{{ __discover_working_directory }}/ansible.cfg"
        mode: '0644'
        force: false
      when:
        - __discover_here_stat.stat.writeable
        # Ansible would ignore the file in a world-writable directory, and warn about it on every run.
        - not __discover_here_stat.stat.woth
      register: __discover_ansible_cfg

- name: Explain how to show steps instead of tasks
  kmsops.fortanix_dsm.show:
    note: "{{ (__discover_ansible_cfg is changed) | ternary(__discover_written_cfg, __discover_line_for_cfg) }}"
  no_log: false
  run_once: true
  vars:
    __discover_written_cfg: >-
      {{ __dsm_call.is_preview | ternary('Would write', 'Wrote') }} ansible.cfg: playbooks run from this directory will show steps. Add -v to see all tasks.
    __discover_line_for_cfg:
      - "To see steps instead of tasks, add this under [defaults] in {{ ansible_config_file | default('your ansible.cfg', true) }}:"
      - "stdout_callback = kmsops.fortanix_dsm.steps"
