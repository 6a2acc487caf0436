# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A real cluster over three sites, with its DR site out of region (oor). For example, run:
#   ansible-playbook -i examples/inventory -e dsm_confirm=oor-dsm1 kmsops.fortanix_dsm.prepare_dr_node
all:
  children:
    dsm_nodes:  # the members of production; nodes that are down stay in the list
      hosts:
        fra-dsm1: {ansible_host: 192.0.2.11, dsm_address: 192.0.2.11, dsm_datacenter: frankfurt, dsm_serial: FX2200-0101}
        ams-dsm1: {ansible_host: 192.0.2.75, dsm_address: 192.0.2.75, dsm_datacenter: amsterdam, dsm_serial: FX2200-0102}
        par-dsm1: {ansible_host: 192.0.2.139, dsm_address: 192.0.2.139, dsm_datacenter: paris, dsm_serial: FX2200-0103}
    dsm_dr_nodes:  # DR nodes; only these hosts may be wiped or restored on
      hosts:
        oor-dsm1: {ansible_host: 203.0.113.11, dsm_address: 203.0.113.11, dsm_datacenter: madrid, dsm_serial: FX2200-0201}
    dsm_spare_nodes:  # empty nodes of the same DSM release that join the restored cluster
      hosts:
        oor-dsm2: {ansible_host: 203.0.113.12, dsm_address: 203.0.113.12, dsm_datacenter: madrid, dsm_serial: FX2200-0202}
        oor-dsm3: {ansible_host: 203.0.113.13, dsm_address: 203.0.113.13, dsm_datacenter: madrid, dsm_serial: FX2200-0203}
    # dsm_home_nodes:  # after a failover: the nodes to which fail_back returns
    dsm_backup_sources:  # where DSM delivers its backups by SCP
      hosts:
        fra-landing:
          ansible_host: 192.0.2.50
          dsm_backup_source:
            name: fra-landing
            address: 192.0.2.50
            port: 22
            user: dsmbackup
            path: /home/dsmbackup/backup/*
            layout: single
    dsm_store:  # pulls backups from the delivery hosts and keeps them, out of region
      hosts:
        oor-store: {ansible_host: 203.0.113.50, dsm_datacenter: madrid}
    # dsm_second_store:  # pulls from the first store (playbook replicate_backups), with its own retention policy
    #   hosts:
    #     lis-store: {ansible_host: 198.51.100.150, dsm_datacenter: lisbon}
