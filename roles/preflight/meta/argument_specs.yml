# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Private) Check requirements and report all problems at once
    description:
      - Checks the Python interpreter, confirmation, allowed hosts, DSM version, C(config.yaml) and your commands before
        anything is changed. The interpreter is checked with the C(raw) module, before any other module needs it. The
        role warns if a single disaster could destroy both production and the recovery hosts.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Run the preflight checks
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.preflight
        vars:
          preflight_confirm_required: true
    options:
      preflight_python:
        description:
          - Python interpreter on the host.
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
        description: The cluster's DSM version. Not checked when empty.
        type: str
        default: ''
      preflight_confirm_required:
        description: Whether a confirmation is required.
        type: bool
        default: false
      preflight_allowed_hosts:
        description: Inventory hosts on which this action is allowed. Not checked when empty.
        type: list
        elements: str
        default: []
      preflight_config_remedy:
        description: Fix to suggest if the configuration file is missing.
        type: str
      preflight_config_path:
        description: Path to C(config.yaml). Not checked when empty.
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
        description: This host's data centre. Used for warnings.
        type: str
        default: ''
      preflight_store_datacenter:
        description: The backup store's data centre. Used for warnings.
        type: str
        default: ''
      preflight_production_nodes:
        description: Production nodes, as returned by the C(cluster_info) module.
        type: list
        elements: dict
        default: []
      preflight_standby:
        description: Number of standby nodes. Used for warnings, which a negative value disables.
        type: int
        default: -1
      preflight_reasons:
        description: Refusals from the calling role, which are reported together with this role's refusals.
        type: list
        elements: dict
        default: []
      preflight_notes:
        description: Notes to show before the refusals.
        type: list
        elements: str
        default: []
      preflight_checks:
        description: Additional checks from the calling role. Failed checks are reported together with the other
          refusals.
        type: list
        elements: dict
        options:
          refuse:
            description: Whether the check has failed.
            type: bool
            required: true
          code:
            description: Error code.
            type: str
            required: true
          message:
            description: Description of the problem.
            type: str
            required: true
          remedy:
            description: How to fix the problem.
            type: str
            required: true
        default: []
      preflight_articles:
        description: Base URL of the vendor's articles.
        type: str
        default: https://support.fortanix.com/docs/
