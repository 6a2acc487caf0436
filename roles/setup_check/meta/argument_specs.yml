# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Building block) Check the setup of a host
    description:
      - Checks the programs, files and permissions that playbooks need on the host, the CA of the DSM API, and the free
        space on the store. Tries the destination of a restored cluster with a test file, and changes no setting.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Check the setup of each host
        hosts: all
        gather_facts: false
        vars: &groups
          setup_check_groups:
            dsm_nodes: my_dsm_nodes
            dsm_dr_nodes: my_dr_nodes
            dsm_spare_nodes: my_spare_nodes
            dsm_backup_sources: my_delivery_hosts
            dsm_store: my_store
        roles:
          - role: kmsops.fortanix_dsm.setup_check
      - name: Report all setup problems
        hosts: localhost:all
        gather_facts: false
        vars: *groups
        tasks:
          - name: Evaluate the results of the hosts
            ansible.builtin.include_role:
              name: kmsops.fortanix_dsm.setup_check
              tasks_from: report.yml
    options:
      setup_check_groups: &groups
        description: Names of the groups in this inventory, by default name.
        type: dict
        default: {}
  report:
    short_description: Report all setup problems
    description:
      - Fails with all reasons at once.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      setup_check_groups: *groups
      setup_check_accept:
        description:
          - Reasons to accept, as a refusal prints them.
          - Defaults to the variable C(dsm_accept).
        type: list
        elements: str
