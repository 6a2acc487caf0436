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

    - name: Find the cluster in the store, and plan the kit
      kmsops.fortanix_dsm.kit_plan:
      delegate_to: "{{ recovery_kit_store }}"
      no_log: false
      register: __recovery_kit_planned

    - name: Read the SSH host keys, unless a playbook of the collection has done so
      ansible.builtin.include_tasks: look_from_here.yml
      when: "'recovery_kit' | kmsops.fortanix_dsm._is_called_directly"

    # In an imported file, Ansible would evaluate delegate_to even for a host that the caller's condition excludes.
    - name: Look for the site's programs
      ansible.builtin.include_tasks: look_for_programs.yml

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
            stdin: >-
              {{ dict(__recovery_kit_planned.request, directory=__recovery_kit_workspace.path | default(''), site=__recovery_kit_site,
                      vault_passwords=hostvars | kmsops.fortanix_dsm._read_vault_passwords,
                      missing_programs=__recovery_kit_looked.results | default([]) | selectattr('rc', 'defined')
                                       | selectattr('rc', 'in', [1, 126, 127]) | map(attribute='__recovery_kit_program') | list) | to_json }}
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
            __recovery_kit_place: "{{ __recovery_kit_planned.store_directory }}"
            __recovery_kit_host: "{{ recovery_kit_store }}"
          when: not __dsm_call.is_preview

        - name: Copy the recovery kit to your directory
          ansible.builtin.include_tasks:
            file: keep.yml
            apply:
              become: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._become(hostvars) }}"
              vars: {ansible_become: null}
          vars:
            __recovery_kit_place: "{{ __recovery_kit_planned.own_directory }}"
            __recovery_kit_host: "{{ 'dsm_control_host' | kmsops.fortanix_dsm._setting }}"
          when:
            - __recovery_kit_planned.own_directory | length > 0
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
  always:
    - name: Show the result and the next step in a user's playbook
      kmsops.fortanix_dsm.role_summary:
      no_log: false
      when: "'recovery_kit' | kmsops.fortanix_dsm._is_called_directly"
