# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Private) Query the cluster state and select a healthy member
    description:
      - Queries each member separately for the cluster state, and selects the first healthy member.
        Members that do not respond are reported as unreachable.
    version_added: 0.1.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Gather the cluster state from the members
        ansible.builtin.include_role:
          name: kmsops.fortanix_dsm.peer_query
        vars:
          peer_query_members: [fra-dsm1, ams-dsm1, par-dsm1]
    options:
      peer_query_members:
        description:
          - Inventory names of the cluster members. The list may include members that are down, which are reported as
            down.
        type: list
        elements: str
        default: []
      peer_query_one_is_enough:
        description:
          - Whether to stop querying members once one of them reports a healthy cluster. Recent results from the other
            members are still used.
        type: bool
        default: false
      peer_query_timeout:
        description: How long to wait for each member's state, in seconds or with a unit.
        type: raw
        default: 60
      peer_query_connect_timeout:
        description:
          - SSH connection timeout for an unreachable member, in seconds or with a unit. Unreachable members are tried one at a time.
        type: raw
        default: 5
