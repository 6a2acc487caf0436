# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# AWX creates the nodes first and links them afterwards. A launch in between would run all nodes at once, without approval. A
# changed workflow is therefore created under a temporary name and compared with the kit before it replaces the old workflow.
- name: Compare the workflow in AWX with the kit
  kmsops.fortanix_dsm.awx_workflow_check:
    organization: "{{ __dsm_awx.organization }}"
    workflow: "{{ __dsm_awx_workflow }}"
  no_log: false
  register: __dsm_awx_old

- name: Remove any workflow left by an interrupted run
  awx.awx.workflow_job_template:
    name: "{{ __dsm_awx_workflow.unfinished }}"
    organization: "{{ __dsm_awx.organization }}"
    state: absent
  when: __dsm_awx_old.starts_over and not ansible_check_mode

- name: Create the workflow under a temporary name, or update its survey
  awx.awx.workflow_job_template:
    name: "{{ __dsm_awx_workflow.name if __dsm_awx_old.is_same else __dsm_awx_workflow.unfinished }}"
    organization: "{{ __dsm_awx.organization }}"
    description: "{{ __dsm_awx_workflow.description }}"
    # Variables outside the survey would be passed to every step. With dsm_confirm, any step could wipe a host.
    ask_variables_on_launch: false
    survey_enabled: true
    survey_spec: "{{ __dsm_awx_workflow.survey }}"
    allow_simultaneous: false
    notification_templates_error: "{{ __dsm_awx.notify[__dsm_awx_workflow.name].error }}"
    notification_templates_approvals: "{{ __dsm_awx.notify[__dsm_awx_workflow.name].approvals }}"
    notification_templates_started: "{{ __dsm_awx.notify[__dsm_awx_workflow.name].started }}"
    notification_templates_success: "{{ __dsm_awx.notify[__dsm_awx_workflow.name].success }}"
    workflow_nodes: "{{ omit if __dsm_awx_old.is_same else __dsm_awx_workflow.nodes }}"
  when: __dsm_awx_old.is_same or not ansible_check_mode

- name: Replace the old workflow
  when:
    - not __dsm_awx_old.is_same
    - not ansible_check_mode
  block:
    - name: Fail if AWX has not saved every step and every link
      kmsops.fortanix_dsm.awx_workflow_check:
        organization: "{{ __dsm_awx.organization }}"
        workflow: "{{ __dsm_awx_workflow }}"
        is_replacement: true
      no_log: false
      register: __dsm_awx_new

    # Select the workflow by ID, because other organisations may use the same name, and users and teams may belong to those
    # organisations.
    - name: Copy the role assignments to the new workflow
      awx.awx.role:
        role: "{{ __dsm_awx_item.role }}"
        users: "{{ __dsm_awx_item.users }}"
        teams: "{{ __dsm_awx_item.teams }}"
        workflows: ["{{ __dsm_awx_new.id }}"]
      loop: "{{ __dsm_awx_new.holders }}"
      loop_control: {loop_var: __dsm_awx_item, label: "{{ __dsm_awx_item.role }}"}

    - name: Remove the old workflow
      block:
        - name: Remove the old workflow
          awx.awx.workflow_job_template:
            name: "{{ __dsm_awx_workflow.name }}"
            organization: "{{ __dsm_awx.organization }}"
            state: absent
      rescue:
        # AWX refuses to delete a running workflow. In that case, the old workflow is left unchanged.
        - name: Remove the new workflow
          awx.awx.workflow_job_template:
            name: "{{ __dsm_awx_workflow.unfinished }}"
            organization: "{{ __dsm_awx.organization }}"
            state: absent

        - name: Fail because the workflow is running
          kmsops.fortanix_dsm.refuse:
            reasons:
              - code: WORKFLOW_RUNS
                message: >-
                  "{{ __dsm_awx_workflow.name }}" is running, so AWX cannot replace it: {{ ansible_failed_result.msg }}
                  Its schedules were not compared either
                remedy: rerun this playbook after the workflow has finished
            is_refusal: false
          no_log: false

    - name: Rename the new workflow
      awx.awx.workflow_job_template:
        name: "{{ __dsm_awx_workflow.unfinished }}"
        new_name: "{{ __dsm_awx_workflow.name }}"
        organization: "{{ __dsm_awx.organization }}"
