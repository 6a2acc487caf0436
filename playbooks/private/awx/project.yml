# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Create or update a project
  block:
    - name: Create the project
      awx.awx.project:
        name: "{{ __dsm_awx_project }}"
        organization: "{{ __dsm_awx.organization }}"
        scm_type: git
        scm_url: "{{ 'dsm_awx_project_url' | kmsops.fortanix_dsm._setting }}"
        credential: "{{ __dsm_awx.git | first | default(omit) }}"
        notification_templates_error: "{{ __dsm_awx.notify[__dsm_awx_project] }}"

    - name: Read the newest commit from Git
      awx.awx.project_update:
        name: "{{ __dsm_awx_project }}"
        organization: "{{ __dsm_awx.organization }}"
        timeout: 600
      when: not ansible_check_mode
  rescue:
    - name: Fail if AWX cannot read Git
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: AWX_REFUSES
            message: '"{{ __dsm_awx_project }}" was not updated: {{ ansible_failed_result.msg }}'
            remedy: read the output of the project's last update in AWX, check dsm_awx_project_url and the Git credential, then rerun this playbook
        is_refusal: false
      no_log: false
