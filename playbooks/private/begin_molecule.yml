# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Writes what the checks of extensions/molecule/default need: names and paths, and no secret. Users have copies of that
# scenario, so the name of this playbook and the keys of the file stay as they are.
- name: Select the hosts
  ansible.builtin.import_playbook: select_hosts.yml
  vars: {__dsm_on_controller: true}

- name: Note the rehearsal for the checks
  hosts: localhost
  strategy: ansible.builtin.linear
  any_errors_fatal: false
  gather_facts: false
  vars_files: [../vars/hosts.yml]
  vars:
    ansible_become: false
    __dsm_preferred: "{{ __dsm_rehearsal_host }}"
    __dsm_ephemeral: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    __dsm_sources: "{{ ansible_inventory_sources | reject('eq', __dsm_ephemeral ~ '/inventory') | list }}"
  tasks:
    - name: Fail if the inventory or the name of the node is missing
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_problems[:1] }}"
      no_log: false
      when: __dsm_problems | length > 0
      vars:
        __dsm_problems: "{{ __dsm_checks | selectattr('refuse') | list }}"
        __dsm_checks:
          - refuse: "{{ groups.all | length == 0 }}"
            code: GROUP_EMPTY
            message: "no host was read from the inventory {{ __dsm_sources | join(', ') }}"
            remedy: run molecule in the directory that has your inventory, or correct --inventory in molecule.yml
          - refuse: "{{ __dsm_rehearsal_host | length == 0 }}"
            code: CONFIRM_MISSING
            message: a rehearsal wipes a DR node, and no node was named
            remedy: >-
              set dsm_rehearsal_host in the inventory, or run: molecule test -- -e dsm_confirm={{ __dsm_dr_nodes | first | default('HOST') }}

    - name: Write the note
      ansible.builtin.copy:
        content: "{{ __dsm_note | to_json }}"
        dest: "{{ __dsm_ephemeral }}/rehearsal.json"
        mode: '0600'
      check_mode: false
      changed_when: false
      vars:
        __dsm_note:
          # As in the ID of a drill, which is taken from the same clock
          began: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
          inventory: "{{ __dsm_sources }}"
          node: "{{ __dsm_dr_host }}"
          node_name: "{{ hostvars[__dsm_dr_host].dsm_node_name | default(__dsm_dr_host, true) }}"
          staging: >-
            {{ hostvars[__dsm_dr_host].rehearsal_staging | default(hostvars[__dsm_dr_host].dr_restore_staging, true)
               | default('/var/lib/kmsops-staging', true) }}
          store: "{{ __dsm_store }}"
          store_path: "{{ hostvars[__dsm_store] | default({}) | kmsops.fortanix_dsm._setting_in('dsm_store_path') }}"
