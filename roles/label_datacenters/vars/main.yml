# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__label_datacenters_now: >-
  {{ __label_datacenters_checked | kmsops.fortanix_dsm._plan_label_change(
       witnesses_cluster.nodes, 'dsm_relabel_steps' | kmsops.fortanix_dsm._setting, accept=__label_datacenters_accept) }}
# The plan already covers moves, so the module does not need to refuse them.
__label_datacenters_accept: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_accepted_codes + ['RELABEL'] }}"
# The final labels were already checked together. Until all steps are done, some nodes have no label.
__label_datacenters_checked_accept: "{{ __label_datacenters_accept + ['PARTIAL_LABELS'] }}"
