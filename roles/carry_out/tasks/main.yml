# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Observes, plans, and carries out the first step of the plan, until nothing is missing.
- name: Ask all hosts that this may be about
  ansible.builtin.include_tasks: look.yml

- name: Plan the steps to the goal
  ansible.builtin.include_tasks: plan.yml

# A rehearsal that may not begin is recorded with all reasons.
- name: Begin the record of the rehearsal
  ansible.builtin.include_tasks: record_begin.yml
  when:
    - carry_out_goal.goal == 'rehearse'
    - not (carry_out_goal.ended | default(false))
    - not ansible_check_mode
    - carry_out_confirm == carry_out_plan.host.node
    - carry_out_preflight.checks | selectattr('refuse') | list | length == 0

- name: Run the preflight checks
  ansible.builtin.include_role:
    name: kmsops.fortanix_dsm.preflight
    rolespec_validate: false
  vars:
    preflight_confirm: "{{ carry_out_confirm }}"
    preflight_confirm_required: "{{ carry_out_preflight.confirm | default(false) }}"
    preflight_allowed_hosts: "{{ carry_out_preflight.hosts | default([]) }}"
    preflight_standby: "{{ carry_out_preflight.standby | default(-1) }}"
    preflight_checks: "{{ carry_out_preflight.checks | default([]) }}"
    preflight_dsm_version: "{{ carry_out_plan.production.version }}"
    preflight_production_nodes: "{{ carry_out_preflight.datacenters | default(false) | ternary(carry_out_plan.production.nodes, []) }}"
    preflight_datacenter: "{{ dsm_datacenter | default('', true) | string }}"
    preflight_store_datacenter: "{{ hostvars[carry_out_store].dsm_datacenter | default('', true) | string }}"
    preflight_notes: "{{ (carry_out_plan.refusals | length > 0) | ternary(carry_out_plan.outline, []) }}"
    preflight_reasons: "{{ carry_out_plan.refusals }}"

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ carry_out_plan.lines }}"
  when: carry_out_plan.steps | length > 0 or carry_out_plan.answer | length == 0

- name: Carry out the plan
  when: not ansible_check_mode
  block:
    - name: Begin the record of the recovery
      ansible.builtin.include_tasks: record_begin.yml
      when:
        - carry_out_goal.goal != 'rehearse'
        - carry_out_plan.steps | map(attribute='do') | intersect(['restore', 'prove']) | length > 0

    # A condition of the block would count for every task in it, and skip the refusal of a later plan that has no steps.
    - name: Carry out the first step
      ansible.builtin.include_tasks: next.yml
      when: carry_out_plan.steps | length > 0
  rescue:
    - name: Record the failure
      # A rehearsal ends when the host is clean again.
      ansible.builtin.include_tasks:
        file: "record_{{ (carry_out_goal.goal == 'rehearse') | ternary('step', 'end') }}.yml"
      vars:
        __carry_out_problem: "{{ __carry_out_failure }}"

    - name: Fail as the task before did
      ansible.builtin.fail:
        msg: "{{ __carry_out_failure }}"
