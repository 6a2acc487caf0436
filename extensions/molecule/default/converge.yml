# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Tell the checks where the rehearsal takes place, and when it began
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.private.begin_molecule

# The node is wiped, so a person names it: dsm_rehearsal_host in the inventory, or molecule test -- -e dsm_confirm=HOST.
- name: Rehearse the recovery
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.rehearse
