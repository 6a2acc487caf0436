# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
dsm_site:
  children: {dsm_nodes, dsm_dr_nodes, dsm_spare_nodes, dsm_backup_sources, dsm_store, dsm_home_nodes, dsm_second_store}
all:
  children:
    dsm_nodes:  # production members, including any that are down
      hosts:
        fra-dsm1:
          ansible_host: 192.0.2.11    # address that Ansible connects to
          dsm_address: 192.0.2.11     # address on the cluster network
          dsm_datacenter: frankfurt   # data centre label for read-only mode
          dsm_serial: FX2200-0101     # playbooks will not modify a machine with a different serial number
        ams-dsm1: {ansible_host: 192.0.2.75, dsm_address: 192.0.2.75, dsm_datacenter: amsterdam, dsm_serial: FX2200-0102}
        par-dsm1: {ansible_host: 192.0.2.139, dsm_address: 192.0.2.139, dsm_datacenter: paris, dsm_serial: FX2200-0103}
    dsm_dr_nodes:  # the only hosts on which backups may be restored
      hosts:
        oor-dsm1: {ansible_host: 203.0.113.11, dsm_address: 203.0.113.11, dsm_datacenter: madrid, dsm_serial: FX2200-0201}
    dsm_spare_nodes:  # empty nodes that join the restored cluster
      hosts:
        oor-dsm2: {ansible_host: 203.0.113.12, dsm_address: 203.0.113.12, dsm_datacenter: madrid, dsm_serial: FX2200-0202}
        oor-dsm3: {ansible_host: 203.0.113.13, dsm_address: 203.0.113.13, dsm_datacenter: madrid, dsm_serial: FX2200-0203}
    dsm_backup_sources:  # the delivery host
      hosts:
        fra-landing: {ansible_host: 192.0.2.50}
    dsm_store:  # the backup store, which pulls backups from the delivery host
      hosts:
        oor-store: {ansible_host: 203.0.113.50, dsm_datacenter: madrid}
    # dsm_second_store:  # optional; pulls from the first store
    # dsm_home_nodes:    # the nodes to which fail_back returns production after a failover
