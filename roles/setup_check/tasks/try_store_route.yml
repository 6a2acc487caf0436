# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Tests the routes that carry_out/tasks/copy_backup.yml chooses from.
- name: Test the route from the store to the DR node
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  block:
    - name: Find the address and port at which the node accepted Ansible's connection
      ansible.builtin.command:
        argv: [sh, -c, echo "$SSH_CONNECTION"]
        stdin: ''
      vars:
        ansible_become: false
      changed_when: false
      failed_when: false
      register: __setup_check_session

    - name: Read the node's public SSH host keys
      kmsops.fortanix_dsm.lenient_command:
        argv:
          - sh
          - -c
          - for key in "$1" "$(dirname -- "$1")"/ssh_host_*_key.pub; do cat -- "$key"; echo; done
          - sh
          - "{{ dr_restore_host_key_file | default('/etc/ssh/ssh_host_ed25519_key.pub', true) }}"
        stdin: ''
      changed_when: false
      failed_when: false
      register: __setup_check_host_keys

    - name: Connect from the store to the node's SSH server
      kmsops.fortanix_dsm.lenient_command:
        argv: [ssh-keyscan, -t, "ed25519,ecdsa,rsa", -p, "{{ __dsm_route.port }}", --, "{{ __dsm_route.address }}"]
        stdin: ''
      delegate_to: "{{ __setup_check_store }}"
      loop: >-
        {{ hostvars[inventory_hostname] | kmsops.fortanix_dsm._list_store_routes(
             __setup_check_session, __setup_check_known.dsm_address | default('', true), lookup('ansible.builtin.config', 'DEFAULT_REMOTE_PORT'),
             dr_restore_push_address | default('', true), dr_restore_push_port | default(0, true)) }}
      loop_control:
        loop_var: __dsm_route
      changed_when: false
      failed_when: false
      when: __setup_check_host_keys.stdout is defined
      register: __setup_check_routes
