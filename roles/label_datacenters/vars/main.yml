# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__label_datacenters_now: >-
  {{ __label_datacenters_checked | kmsops.fortanix_dsm._plan_label_change(
       witnesses_cluster.nodes, label_datacenters_steps, accept=__label_datacenters_accept) }}
# The plan already covers moves, so the module does not need to refuse them.
__label_datacenters_accept: "{{ [label_datacenters_accept] | select | flatten(levels=1) + ['RELABEL'] }}"
# The final labels were already checked together. Until all steps are done, some nodes have no label.
__label_datacenters_checked_accept: "{{ __label_datacenters_accept + ['PARTIAL_LABELS'] }}"
