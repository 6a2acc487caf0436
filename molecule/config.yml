# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# What all stories share: the lab's own inventory, the collection as it stands in this checkout, testinfra.
# Run them with `make stories` (or molecule/run STORY): that brings the lab up and enters it.
prerun: false
ansible:
  cfg:
    defaults:
      inject_facts_as_vars: false
      timeout: 30  # a busy machine may take long to log in
  executor:
    backend: ansible-playbook
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/build/lab/inventory.yml
        - --extra-vars=@${KMSOPS_LAB_SECRETS}
        - --extra-vars=dsm_store_wheelhouse=${KMSOPS_WHEELHOUSE}
        - --extra-vars=dsm_confirm=dr1
verifier:
  name: testinfra
  directory: tests
  options:
    hosts: ansible://all
    ansible-inventory: ${MOLECULE_PROJECT_DIRECTORY}/build/lab/inventory.yml
    p: no:cacheprovider
