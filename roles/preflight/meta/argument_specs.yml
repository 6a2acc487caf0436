# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Building block) Check requirements and report all problems at once
    description:
      - 'Runs before anything is changed. Checks the Python interpreter (with raw, before any module needs it), the
        confirmation, the allowed hosts, the DSM version, config.yaml, and your command templates. Warns if a single
        disaster could destroy both production and the hosts for its recovery.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Run the preflight checks
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.preflight
        vars:
          preflight_confirm: "{{ dsm_confirm }}"
          preflight_confirm_required: true
    options:
      preflight_python:
        description:
          - Python interpreter of the host.
          - Defaults to the variable C(ansible_python_interpreter), else C(/usr/bin/python3).
        type: str
      preflight_python_minimum:
        description: Minimum Python version.
        type: str
        default: '3.8'
      preflight_ansible_version:
        description:
          - Version of ansible-core on the controller.
          - Defaults to the variable C(ansible_version).
        type: str
      preflight_ansible_minimum:
        description: Minimum ansible-core version.
        type: str
        default: '2.16'
      preflight_dsm_minimum:
        description: Minimum DSM version that supports disaster recovery.
        type: str
        default: '3.15'
      preflight_dsm_version:
        description: DSM version of the cluster. Not checked when empty.
        type: str
        default: ''
      preflight_confirm:
        description:
          - Host that may be wiped in this run.
          - Defaults to the variable C(dsm_confirm).
        type: str
      preflight_confirm_required:
        description: Whether a confirmation is required.
        type: bool
        default: false
      preflight_host_name:
        description:
          - Name of the node in Kubernetes.
          - Defaults to the variable C(dsm_node_name).
        type: str
      preflight_allowed_hosts:
        description: Inventory hosts that this action is allowed on. Not checked when empty.
        type: list
        elements: str
        default: []
      preflight_config_remedy:
        description: What to do if the configuration file is missing.
        type: str
      preflight_config_path:
        description: Path of config.yaml. Not checked when empty.
        type: str
        default: ''
      preflight_templates:
        description: Commands that must be set.
        type: list
        elements: dict
        options:
          name:
            description: Name of the variable.
            type: str
            required: true
          value:
            description: Value of the variable.
            type: raw
            required: true
          article:
            description: The vendor's article that describes the command.
            type: str
            required: true
        default: []
      preflight_datacenter:
        description: Data centre of this host. Used for warnings.
        type: str
        default: ''
      preflight_store_datacenter:
        description: Data centre of the store. Used for warnings.
        type: str
        default: ''
      preflight_production_nodes:
        description: Production nodes as returned by module cluster_info.
        type: list
        elements: dict
        default: []
      preflight_standby:
        description: Number of standby nodes. Used for warnings. Negative values disable them.
        type: int
        default: -1
      preflight_reasons:
        description: Refusal reasons of the calling role, reported together with the others.
        type: list
        elements: dict
        default: []
      preflight_notes:
        description: Notes to show before the reasons.
        type: list
        elements: str
        default: []
      preflight_checks:
        description: Additional checks of the calling role. Failed ones are reported together with the others.
        type: list
        elements: dict
        options:
          refuse:
            description: Whether the check has failed.
            type: bool
            required: true
          code:
            description: Code of the reason.
            type: str
            required: true
          message:
            description: Description of the problem.
            type: str
            required: true
          remedy:
            description: How to solve the problem.
            type: str
            required: true
        default: []
      preflight_articles:
        description: Base URL of the vendor's articles.
        type: str
        default: https://support.fortanix.com/docs/
  targets:
    short_description: Check that the inventory contains the required hosts
    description:
      - Ansible skips a play that matches no hosts, and the job still succeeds. Run this on localhost first, so that the
        job fails instead.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      preflight_groups:
        description: Inventory groups that must contain at least one host.
        type: list
        elements: str
        default: []
      preflight_host:
        description: Specified host, which must be in the inventory. Not checked when empty.
        type: str
        default: ''
