# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# For the playbook create_recovery_account, which passes __backup_store_account.
# As in drop_box.yml, the account is created after its restrictions, so that it never exists without them.
- name: Fail if the variables cannot be used
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __backup_store_account.reasons }}"
  no_log: false
  when: __backup_store_account.reasons | length > 0

- name: Check that the store can install the Python packages for the delivery test
  ansible.builtin.import_tasks: check.yml

- name: Identify production and the nodes of a restored cluster
  kmsops.fortanix_dsm.account_users:
  register: __backup_store_users

- name: Restrict the account to its directory
  kmsops.fortanix_dsm.recovery_account:
    state: restricted
    scp: "{{ __backup_store_account.scp }}"
    store_path: "{{ __backup_store_found.path }}"
    host_names: "{{ __backup_store_account.host_names }}"
    clients: "{{ __backup_store_account.clients }}"
    production: "{{ __backup_store_account.production }}"
    cluster: "{{ __backup_store_account.cluster | combine({'fingerprint': __backup_store_users.fingerprint}) }}"
    accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
  register: __backup_store_restricted

- name: Show what will be done
  kmsops.fortanix_dsm.account_announcement:
    account: "{{ __backup_store_restricted }}"
    other_steps: "{{ backup_store_plan | intersect(['python']) | map('extract', __backup_store_planned.descriptions) | list }}"
  no_log: false
  changed_when: ansible_check_mode and __backup_store_restricted.steps | length > 0

- name: Activate the sshd rule and create the account
  when: not ansible_check_mode and __backup_store_restricted.steps | length > 0
  block:
    - name: Reload sshd
      ansible.builtin.import_tasks: reload_sshd.yml

    - name: Log in again, create the account, and set its password
      kmsops.fortanix_dsm.recovery_account:
        state: present
        scp: "{{ __backup_store_account.scp }}"
        store_path: "{{ __backup_store_found.path }}"
        host_names: "{{ __backup_store_account.host_names }}"
        clients: "{{ __backup_store_account.clients }}"
        production: "{{ __backup_store_account.production }}"
        cluster: "{{ __backup_store_account.cluster | combine({'fingerprint': __backup_store_users.fingerprint}) }}"
        accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes }}"
      vars:
        __dsm_new_login: true
        # sshd does not accept connections while it is restarting.
        ansible_ssh_retries: 2
      ignore_unreachable: true
      any_errors_fatal: false
      register: __backup_store_completed

    - name: Fail if new logins do not work
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: HOST_UNREACHABLE
            message: >-
              new logins to {{ inventory_hostname }} have failed since sshd was reloaded. The reload also applied any other pending
              changes to the sshd configuration.
            subject: "{{ inventory_hostname }}"
            ways:
              - keep your existing sessions on that host open and check the sshd log
              - {text: rerun when you can log in again, command: {playbook: THIS_RUN}}
        is_refusal: false
      no_log: false
      when: __backup_store_completed is unreachable

    - name: Show what was replaced in the account
      kmsops.fortanix_dsm.show:
        warning: "{{ __backup_store_completed.replacements + __backup_store_completed.risks | reject('in', __backup_store_restricted.risks) | list }}"
      no_log: false

    - name: Warn that a rule was added for an existing account
      kmsops.fortanix_dsm.show:
        warning: sshd had no complete rule for the existing account, so a rule was added to {{ __backup_store_restricted.rule_file }}.
      no_log: false
      when: __backup_store_restricted.exists and __backup_store_restricted.rule_file | length > 0

    - name: Show how an appended rule affects later lines
      kmsops.fortanix_dsm.show:
        warning: >-
          The rule was appended to /etc/ssh/sshd_config on {{ inventory_hostname }}, because a drop-in file could not be used. Add future global
          settings above the first Match line. At the end of the file, a setting such as AllowUsers would replace the earlier list instead of extending it.
      no_log: false
      when: __backup_store_restricted.rule_file == '/etc/ssh/sshd_config'
  always:
    # After a failed login, this uses the connection that SSH has kept open.
    - name: Remove the rule unless a login has succeeded with it
      kmsops.fortanix_dsm.recovery_account:
        state: withdrawn
      register: __backup_store_withdrawn

    - name: Warn that the previous configuration was restored  # noqa: no-handler
      kmsops.fortanix_dsm.show:
        warning: The new rule was removed from sshd's configuration on {{ inventory_hostname }}.
      no_log: false
      when: __backup_store_withdrawn is changed

    - name: Reload sshd with the previous configuration  # noqa: no-handler
      ansible.builtin.include_tasks: reload_sshd.yml
      when: __backup_store_withdrawn is changed

- name: Test a delivery
  when: not ansible_check_mode
  block:
    - name: Install the store's Python packages
      ansible.builtin.include_tasks: python.yml
      when: "'python' in backup_store_plan"

    - name: Deliver a test file as a restored cluster would, then remove it
      kmsops.fortanix_dsm.delivery_trial:
        store: "{{ __backup_store_found.path }}"
        cluster_id: "{{ 'dsm_cluster_id' | kmsops.fortanix_dsm._setting | default(omit, true) }}"
        scp: "{{ __backup_store_account.scp }}"
        clients: "{{ __backup_store_users.clients }}"
        ssh_versions: "{{ __backup_store_users.ssh_versions }}"
        key_file: "{{ __backup_store_found.key_file }}"
        known_hosts: "{{ __backup_store_found.known_hosts }}"
      vars:
        ansible_python_interpreter: "{{ __backup_store_found.python }}"
      register: __backup_store_delivery

    - name: Fail unless the test file arrived
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __backup_store_delivery.reasons | default([__backup_store_untried], true) }}"
      no_log: false
      vars:
        __backup_store_untried:
          code: DELIVERY_FAILED
          message: "{{ __backup_store_delivery.untried | join(' ') }}"
          remedy: correct the cause, then rerun
      when: (__backup_store_delivery.worked + __backup_store_delivery.doubts) | length == 0

    - name: Show the result
      kmsops.fortanix_dsm.show:
        result: "{{ __backup_store_delivery.worked | default(['The recovery account is set up.'], true) }}"
        warning: "{{ __backup_store_delivery.doubts }}"
        next:
          - Give the account a quota. If it fills the store's disk, no new backups can be shipped.
          - {text: Check the setup, command: {playbook: check_setup}}
      no_log: false
