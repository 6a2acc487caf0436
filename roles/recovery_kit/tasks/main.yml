# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Build a kit for recovering DSM from a fresh host
  # The caller's keywords must not cancel a refusal.
  ignore_errors: false
  ignore_unreachable: false
  block:
    - name: Check how the role is called
      kmsops.fortanix_dsm.role_check:
        role: recovery_kit
      no_log: false
      register: __dsm_call

    - name: Check the inventory, unless a playbook of the collection has done so
      ansible.builtin.include_role:
        name: kmsops.fortanix_dsm.site_check
        rolespec_validate: false
      vars:
        site_check_role: recovery_kit
      when: "'recovery_kit' | kmsops.fortanix_dsm._is_called_directly"

    - name: Find the cluster in the store
      kmsops.fortanix_dsm.ledger:
        store: "{{ __recovery_kit_store_path }}"
        cluster_id: "{{ (__recovery_kit_cluster_id | length > 0) | ternary(__recovery_kit_cluster_id, omit) }}"
        events: false
      delegate_to: "{{ recovery_kit_store }}"
      register: __recovery_kit_log

    - name: Fail if the store has no cluster yet
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: STORE_EMPTY
            message: the store {{ __recovery_kit_store_path }} has no backups for a kit to restore
            ways:
              - text: prepare a DR node, which ships the first backup
                command: {playbook: prepare_dr_node, variables: {dsm_confirm: HOST}}
      no_log: false
      when: not __recovery_kit_log.known

    - name: Read the SSH host keys, unless a playbook of the collection has done so
      ansible.builtin.include_tasks: look_from_here.yml
      when: "'recovery_kit' | kmsops.fortanix_dsm._is_called_directly"

    - name: Look for the site's programs on the hosts that run them
      ansible.builtin.command:
        argv: [sh, -c, 'command -v "$1"', sh, "{{ __recovery_kit_program.name }}"]
        stdin: ''
      loop: "{{ __recovery_kit_programs | rejectattr('host', 'eq', 'localhost') | list }}"
      loop_control:
        loop_var: __recovery_kit_program
        label: "{{ __recovery_kit_program.name }}"
      delegate_to: "{{ __recovery_kit_program.host }}"
      become: "{{ __recovery_kit_program.host | kmsops.fortanix_dsm._become(hostvars) }}"
      vars: {ansible_become: null}
      check_mode: false
      changed_when: false
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      register: __recovery_kit_looked

    - name: Build the recovery kit on the controller
      vars:
        __recovery_kit_built: "{{ __recovery_kit_output.stdout | default('{}', true) | from_json }}"
      block:
        - name: Create a temporary directory on the controller
          ansible.builtin.tempfile:
            state: directory
            prefix: recovery-kit-
          delegate_to: localhost
          become: false
          vars: {ansible_become: null}
          register: __recovery_kit_workspace

        # In check mode, the program collects everything but writes nothing.
        - name: Package the collection, Ansible, the inventory and the runbook
          ansible.builtin.command:
            argv: ["{{ ansible_playbook_python }}", -B, "{{ role_path }}/files/build_kit.py"]
            stdin: "{{ __recovery_kit_wish | to_json }}"
          delegate_to: localhost
          become: false
          vars: {ansible_become: null}
          check_mode: false
          changed_when: false
          failed_when: false
          # The input contains the vault passwords and the site's variables.
          no_log: true
          register: __recovery_kit_output

        - name: Fail if the build program crashed
          kmsops.fortanix_dsm.refuse:
            reasons:
              - code: INTERNAL
                message: "the recovery kit was not built: {{ __recovery_kit_output.stderr_lines | default([]) | last | default('no reason given') }}"
                remedy: report this error, including your ansible-core version
            is_refusal: false
          no_log: false
          when: __recovery_kit_built.reasons is not defined

        - name: Fail if no recovery kit can be built
          kmsops.fortanix_dsm.refuse:
            reasons: "{{ __recovery_kit_built.reasons }}"
          no_log: false
          when: __recovery_kit_built.reasons | length > 0

        - name: Save the recovery kit in the store
          ansible.builtin.include_tasks:
            file: keep.yml
          vars:
            __recovery_kit_place: "{{ __recovery_kit_directories | first }}"
            __recovery_kit_host: "{{ recovery_kit_store }}"
          when: not __dsm_call.is_preview

        - name: Copy the recovery kit to your directory
          ansible.builtin.include_tasks:
            file: keep.yml
            apply:
              become: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
              vars: {ansible_become: null}
          vars:
            __recovery_kit_place: "{{ __recovery_kit_directory }}"
            __recovery_kit_host: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
          when:
            - __recovery_kit_directory | length > 0
            - not __dsm_call.is_preview

        - name: Show details of the site files
          kmsops.fortanix_dsm.show:
            details: "{{ __recovery_kit_built.contents }}"
          no_log: false

        - name: Show the result
          kmsops.fortanix_dsm.show:
            # The indented lines list the places that hold the kit.
            result: "{{ __recovery_kit_built.lines[:1] + __recovery_kit_built.lines | select('match', '  ') | map('trim') | list }}"
            note: "{{ __recovery_kit_built.lines[1:] | reject('match', '  ') | reject('in', __recovery_kit_built.warnings) | list }}"
            warning: "{{ __recovery_kit_built.warnings }}"
          no_log: false

      always:
        - name: Delete the temporary directory on the controller
          ansible.builtin.file:
            path: "{{ __recovery_kit_workspace.path }}"
            state: absent
          delegate_to: localhost
          become: false
          vars: {ansible_become: null}
          when: __recovery_kit_workspace.path is defined
