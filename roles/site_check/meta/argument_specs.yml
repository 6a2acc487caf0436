# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Private) Check the inventory and find production
    description:
      - Makes the checks with which a playbook of the collection begins, for a role that is called from another playbook.
    version_added: 0.8.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Check the inventory
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.site_check
        vars:
          site_check_role: node_state
    options:
      site_check_role: {type: str, default: '', description: The name of the calling role.}
