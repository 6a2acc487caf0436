# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A disaster plan built from the roles. It uses the inventory from docs/first-day.md. Run one part at a time:
#
#   ansible-playbook roles.yml -i inventory --tags prepare -e dsm_confirm=oor-dsm1
#   ansible-playbook roles.yml -i inventory --tags ship
#   ansible-playbook roles.yml -i inventory --tags recover -e dsm_confirm=oor-dsm1 -e "dsm_accepted_by='YOUR-NAME'"

- name: Set up the backup store
  hosts: dsm_store
  gather_facts: false
  tags: [prepare, ship]
  roles:
    - kmsops.fortanix_dsm.backup_store

- name: Prepare the DR node that dsm_confirm names
  hosts: "{{ dsm_confirm | default('dsm_dr_nodes') }}"
  serial: 1
  gather_facts: false
  tags: [never, prepare]
  roles:
    - kmsops.fortanix_dsm.dr_node

- name: Ship new backups to the store
  hosts: dsm_store
  gather_facts: false
  tags: [ship]
  roles:
    - kmsops.fortanix_dsm.backup_ship

- name: Restore the newest backup on the isolated DR node
  hosts: "{{ dsm_confirm | default('dsm_dr_nodes') }}"
  gather_facts: false
  tags: [never, recover, restore]
  roles:
    - kmsops.fortanix_dsm.dr_restore

- name: Expand the restored cluster to three nodes
  hosts: dsm_spare_nodes
  serial: 1
  gather_facts: false
  tags: [never, recover, expand]
  roles:
    - kmsops.fortanix_dsm.expand_cluster

- name: Redirect clients to the restored cluster
  hosts: "{{ dsm_confirm | default('dsm_dr_nodes') }}"
  gather_facts: false
  tags: [never, recover, redirect]
  roles:
    - kmsops.fortanix_dsm.open_service

# Before clients are served, missing copies of the data cause only a warning.
- name: Check that every node holds a copy of the data
  hosts: dsm_spare_nodes
  serial: 1
  gather_facts: false
  tags: [never, recover]
  roles:
    - kmsops.fortanix_dsm.expand_cluster
