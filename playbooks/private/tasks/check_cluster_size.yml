# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show the nodes excluded by --limit
  kmsops.fortanix_dsm.show:
    warning: "Because of --limit, this run did not try to add {{ 'spare_nodes_outside_play' | kmsops.fortanix_dsm._site | join(', ') }}."
  no_log: false
  when: "'spare_nodes_outside_play' | kmsops.fortanix_dsm._site | length > 0"
  run_once: true

- name: Fail if the cluster is too small, or serves clients with too few copies of the data
  kmsops.fortanix_dsm.expansion_check:
    is_playbook: true
  no_log: false
  run_once: true
