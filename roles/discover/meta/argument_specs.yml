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
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_apply_config_argv): The vendor''s command for applying a changed C(config.yaml).'
      - 'C(dsm_backup_now_argv): The vendor''s command for starting a backup on a cluster member.'
      - 'C(dsm_restore_steps): The vendor''s restore procedure.'
      - 'C(dsm_isolation): C(firewall) to isolate the DR node with its own firewall, or the path of your own task file.'
      - 'C(dsm_open_service_steps): The steps that redirect clients to the restored cluster, such as C([{tasks: by_hand}]).'
      - 'C(dsm_address): The node''s address in the cluster network.'
      - 'C(dsm_control_host): The host that isolates nodes, redirects clients, sends DSM API requests and stores the files that playbooks write.'
      - 'C(dsm_api_host): The host that sends DSM API requests.'
      - 'C(dsm_config_path): The path of the C(config.yaml) that was used to create the cluster.'
      - 'C(dsm_kubeconfig): The path of the kubeconfig file on the nodes.'
      - 'C(dsm_node_api_ca): The CA file on the nodes that is used to verify the DSM API''s certificates.'
      - 'C(dsm_store_path): The backup store''s directory.'
      - 'C(dsm_isolate_argv): Your command for isolating the DR node from clients and production.'
      - 'C(dsm_unisolate_argv): Your command for removing the network isolation.'
      - 'C(dsm_isolate_host): The host on which the isolation commands run.'
      - 'C(dsm_accept): The refusals to override, exactly as the error message prints them. It has no effect in the inventory.'
      - 'C(dsm_discover_directory): The directory on C(dsm_control_host) to which C(discover) writes the inventory.'
      - 'C(dsm_discover_output): A file to which C(discover) writes only the variables, without any hosts.'
      - 'C(dsm_discover_replace): Whether C(discover) overwrites existing files that have different contents. It has no effect in the inventory.'
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Read the cluster and write its inventory
        hosts: dsm_nodes
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.discover
    options:
      <<: &shared
        discover_articles:
          description: Base URL of the vendor's articles.
          type: str
          default: https://support.fortanix.com/docs/
        discover_production_hosts:
          description:
            - Inventory names of the production members.
            - Defaults to the production nodes, according to the inventory.
          type: list
          elements: str
      discover_groups:
        description:
          - Maps each default group name to the group's name in the existing inventory.
          - Defaults to the names of the groups, according to the inventory.
        type: dict
      discover_inventory_outdated:
        description:
          - Whether the inventory still lists the production cluster that C(discover_production_hosts) replaced. If so, the role either updates
            the inventory files or prints the required changes.
          - By default, the role finds this out from the event log.
        type: bool
      discover_new_groups:
        description:
          - Hosts that each node group should contain if the inventory is outdated, keyed by group name.
          - By default, the role finds this out from the event log.
        type: dict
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
