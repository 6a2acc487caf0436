# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Write the inventory of a cluster
    description:
      - Reads nodes, addresses, data centres, serial numbers, the certificate of the API and the backup section of
        config.yaml, and writes an inventory with group_vars. Values that cannot be read are marked UNKNOWN, with a link
        to the vendor's article. Fails if no cluster member could be read.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      <<: &shared
        discover_kubeconfig: {type: str, description: Taken from C(dsm_kubeconfig).}
        discover_node_api_ca: {type: str, description: Taken from C(dsm_node_api_ca).}
        discover_service_name: {type: str, description: Taken from C(dsm_service_name).}
        discover_config_path: {type: str, description: Taken from C(dsm_config_path).}
        discover_articles:
          description: Base URL of the vendor's articles.
          type: str
          default: https://support.fortanix.com/docs/
        discover_production_hosts:
          description: Inventory hosts of the production members.
          type: list
          elements: str
          default: []
        discover_restore_steps: {type: list, elements: dict, description: Taken from C(dsm_restore_steps).}
        discover_apply_config_argv: {type: list, elements: str, description: Taken from C(dsm_apply_config_argv).}
        discover_backup_now_argv: {type: list, elements: str, description: Taken from C(dsm_backup_now_argv).}
        discover_isolate_argv: {type: list, elements: str, description: Taken from C(dsm_isolate_argv).}
        discover_unisolate_argv: {type: list, elements: str, description: Taken from C(dsm_unisolate_argv).}
        discover_open_service_steps: {type: list, elements: dict, description: Taken from C(dsm_open_service_steps).}
        discover_controller_host: {type: str, description: Taken from C(dsm_isolate_host) or C(dsm_control_host).}
      discover_directory: {type: str, description: Taken from C(dsm_discover_directory).}
      discover_files_host: {type: str, description: Taken from C(dsm_control_host).}
      discover_replace: {type: bool, description: Taken from C(dsm_discover_replace).}
      discover_output:
        description:
          - File to write only the variables to, for example C(dsm_group_vars.yml). No inventory is written then.
          - Taken from C(dsm_discover_output).
        type: str
      discover_groups:
        description: Names of the groups in the existing inventory, by default name.
        type: dict
        default: {}
      discover_inventory_outdated:
        description:
          - Whether the inventory still has the production that C(discover_production_hosts) replaced. The files of the
            inventory are changed then, or the changes are printed.
        type: bool
        default: false
      discover_new_groups:
        description: Hosts that the groups of nodes should have if the inventory is outdated, by group name.
        type: dict
        default: {}
  check_templates:
    short_description: Check your commands without running them
    description:
      - Checks that the programs in your commands exist on the hosts that run them, and that all placeholders
        are valid. Does not run the commands.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    options:
      <<: *shared
      discover_output: {type: str, description: Taken from C(dsm_discover_output).}
