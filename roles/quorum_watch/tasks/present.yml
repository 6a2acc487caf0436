# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create the quorum watcher's directories
  ansible.builtin.file:
    path: "{{ quorum_watch_directory }}/kmsops_watch/{{ __quorum_watch_part }}"
    state: directory
    owner: root
    group: root
    mode: "0755"
  loop: "{{ __quorum_watch_planned.files | map('dirname') | unique }}"
  loop_control:
    loop_var: __quorum_watch_part

- name: Copy the quorum watcher program
  ansible.builtin.copy:
    src: "{{ role_path }}/../../plugins/module_utils/{{ __quorum_watch_file }}"
    dest: "{{ quorum_watch_directory }}/kmsops_watch/{{ __quorum_watch_file }}"
    owner: root
    group: root
    mode: "0644"
  loop: "{{ __quorum_watch_planned.files }}"
  loop_control:
    loop_var: __quorum_watch_file

- name: Copy the CA file for the DSM API
  ansible.builtin.copy:
    src: "{{ __quorum_watch_planned.authority }}"
    dest: "{{ quorum_watch_directory }}/ca.pem"
    owner: root
    group: root
    mode: "0644"
  when: __quorum_watch_planned.authority | length > 0

# The notification command may contain a token.
- name: Write the quorum watcher's configuration
  ansible.builtin.copy:
    content: "{{ __quorum_watch_planned.config | combine({'notify_argv': 'dsm_watch_notify_argv' | kmsops.fortanix_dsm._setting}) | to_nice_json }}\n"
    dest: "{{ quorum_watch_directory }}/config.json"
    owner: root
    group: root
    mode: "0600"
  no_log: true

- name: Install the systemd units
  ansible.builtin.template:
    src: "{{ __quorum_watch_unit }}.j2"
    dest: "/etc/systemd/system/kmsops-{{ __quorum_watch_unit }}"
    owner: root
    group: root
    mode: "0644"
  loop: [quorum-watch.service, quorum-watch.timer]
  loop_control:
    loop_var: __quorum_watch_unit
  register: __quorum_watch_units

# The timer starts last, so that it does not send the test report as well.
- name: Run the quorum watcher once, then start its timer
  block:
    - name: Run the quorum watcher once
      ansible.builtin.include_tasks:
        file: run_once.yml
      when: not __dsm_call.is_preview
  always:
    - name: Enable and start the timer
      ansible.builtin.systemd_service:
        name: kmsops-quorum-watch.timer
        enabled: true
        state: "{{ (__quorum_watch_units is changed) | ternary('restarted', 'started') }}"
      when: not (__dsm_call.is_preview and __quorum_watch_units is changed)
