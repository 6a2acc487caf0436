# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The account is created after its restrictions, so that it never exists without them.
- name: Create the chroot directory of the delivery account
  ansible.builtin.file:
    path: "{{ __backup_store_planned.drop_box.path }}"
    state: directory
    owner: root
    group: root
    mode: '0755'

- name: Install the public keys of the delivery account
  ansible.builtin.copy:
    content: "{{ __backup_store_planned.drop_box.public_keys }}"
    dest: "{{ __backup_store_planned.drop_box.keys_file }}"
    owner: root
    group: root
    mode: '0644'

- name: Restrict the delivery account to its directory
  block:
    - name: Write the sshd configuration of the delivery account
      ansible.builtin.copy:
        content: "{{ __backup_store_planned.drop_box.rule }}"
        dest: "{{ __backup_store_planned.drop_box.rule_file }}"
        owner: root
        group: root
        mode: '0644'
        validate: /usr/sbin/sshd -t -f %s

    - name: Check that sshd restricts the delivery account
      kmsops.fortanix_dsm.lenient_command:
        argv: [/usr/sbin/sshd, -T, -C, "user={{ __backup_store_planned.drop_box.user }},host=localhost,addr=127.0.0.1"]
        stdin: ''
      changed_when: false
      failed_when: >-
        __backup_store_drop_effective.rc != 0
        or ('chrootdirectory ' ~ __backup_store_planned.drop_box.path) not in __backup_store_drop_effective.stdout_lines
        or 'forcecommand internal-sftp -d /incoming -u 0077' not in __backup_store_drop_effective.stdout_lines
      register: __backup_store_drop_effective
  rescue:
    - name: Remove the rejected sshd configuration
      ansible.builtin.file:
        path: "{{ __backup_store_planned.drop_box.rule_file }}"
        state: absent

    - name: Fail because sshd would not restrict the delivery account
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: SSHD_REFUSES
            message: >-
              sshd would not restrict {{ __backup_store_planned.drop_box.user }} to its directory
              ({{ ansible_failed_result.stderr | default(ansible_failed_result.msg, true) | kmsops.fortanix_dsm._quote_output }}).
              The new sshd configuration was removed, and sshd was not reloaded.
            ways:
              - include /etc/ssh/sshd_config.d/*.conf in /etc/ssh/sshd_config before any Match block (requires OpenSSH 8.2 or newer)
              - {text: then rerun this playbook, command: {playbook: THIS_RUN}}
        is_refusal: false
      no_log: false

- name: Reload sshd
  ansible.builtin.include_tasks:
    file: reload_sshd.yml

- name: Create the delivery account with no shell or password
  ansible.builtin.user:
    name: "{{ __backup_store_planned.drop_box.user }}"
    comment: kmsops drop box
    system: true
    home: "{{ __backup_store_planned.drop_box.path }}"
    create_home: false
    shell: /usr/sbin/nologin
    password: '*'

- name: Create the directory for deliveries
  ansible.builtin.file:
    path: "{{ __backup_store_planned.drop_box.incoming }}"
    state: directory
    owner: "{{ __backup_store_planned.drop_box.user }}"
    mode: '0700'
