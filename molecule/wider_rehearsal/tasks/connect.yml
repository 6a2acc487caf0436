# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Connect to the restored node's API
  ansible.builtin.wait_for:
    host: "{{ dsm_step.nodes[0].address }}"
    port: 443
    timeout: 20
