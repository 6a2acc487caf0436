# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Generate an inventory from a cluster
    description:
      - Reads the nodes, addresses, data centres, serial numbers, API certificate and the C(backup) section of
        C(config.yaml), then writes an inventory with C(group_vars). Values that cannot be read are marked UNKNOWN, with
        a link to the vendor's article. The role fails if it cannot read any cluster member.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Read the cluster and write its inventory
        hosts: my_dsm_nodes
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.discover
    options:
      <<: &shared
        discover_kubeconfig:
          description:
            - Path to the kubeconfig file on the nodes.
            - Defaults to the variable C(dsm_kubeconfig).
          type: str
        discover_node_api_ca:
          description:
            - CA file on the nodes that is used to verify the DSM API certificates.
            - Defaults to the variable C(dsm_node_api_ca).
          type: str
        discover_service_name:
          description:
            - Host name that clients use to reach DSM.
            - Defaults to the variable C(dsm_service_name).
          type: str
        discover_config_path:
          description:
            - Path to the C(config.yaml) file that was used to create the cluster.
            - Defaults to the variable C(dsm_config_path).
          type: str
        discover_articles:
          description: Base URL of the vendor's articles.
          type: str
          default: https://support.fortanix.com/docs/
        discover_production_hosts:
          description: Inventory names of the production members.
          type: list
          elements: str
          default: []
        discover_restore_steps:
          description:
            - The vendor's restore procedure.
            - Defaults to the variable C(dsm_restore_steps).
          type: list
          elements: dict
        discover_apply_config_argv:
          description:
            - The vendor's command for applying a modified C(config.yaml).
            - Defaults to the variable C(dsm_apply_config_argv).
          type: list
          elements: str
        discover_backup_now_argv:
          description:
            - The vendor's command for starting a backup on a member.
            - Defaults to the variable C(dsm_backup_now_argv).
          type: list
          elements: str
        discover_isolate_argv:
          description:
            - Command that isolates the DR node from clients and production.
            - Defaults to the variable C(dsm_isolate_argv).
          type: list
          elements: str
        discover_unisolate_argv:
          description:
            - Command that removes the network isolation.
            - Defaults to the variable C(dsm_unisolate_argv).
          type: list
          elements: str
        discover_open_service_steps:
          description:
            - "Steps that redirect clients to the restored cluster, such as C([{tasks: by_hand}])."
            - Defaults to the variable C(dsm_open_service_steps).
          type: list
          elements: dict
        discover_controller_host:
          description:
            - Host on which the isolation commands run.
            - Defaults to the variable C(dsm_isolate_host), else C(dsm_control_host).
          type: str
      discover_directory:
        description:
          - Directory on C(dsm_control_host) to which C(discover) writes the inventory.
          - Defaults to the variable C(dsm_discover_directory).
        type: str
      discover_files_host:
        description:
          - Host that isolates nodes, redirects clients, sends requests to the DSM API and holds the files that
            playbooks write.
          - Defaults to the variable C(dsm_control_host).
        type: str
      discover_replace:
        description:
          - Whether C(discover) replaces existing files that differ.
          - Defaults to the variable C(dsm_discover_replace).
        type: bool
      discover_output:
        description:
          - If set, only the variables are written to this file, for example C(dsm_group_vars.yml). No inventory is
            written.
          - Defaults to the variable C(dsm_discover_output).
        type: str
      discover_groups:
        description: Maps each default group name to the group's name in the existing inventory.
        type: dict
        default: {}
      discover_inventory_outdated:
        description:
          - Whether the inventory still lists the production cluster that C(discover_production_hosts) replaced. If so,
            the role either updates the inventory files or prints the required changes.
        type: bool
        default: false
      discover_new_groups:
        description: Hosts that each node group should contain if the inventory is outdated, keyed by group name.
        type: dict
        default: {}
  check_templates:
    short_description: Check your commands without running them
    description:
      - Checks that each command's program exists on the host that will run it, and that all placeholders are valid. The
        commands are not run.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      <<: *shared
      discover_output:
        description:
          - File to which C(discover) writes only the variables, without hosts.
          - Defaults to the variable C(dsm_discover_output).
        type: str
