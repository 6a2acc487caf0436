# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Read the SSH host keys
  kmsops.fortanix_dsm.host_key_query:
  delegate_to: "{{ __recovery_kit_host }}"
  loop: "{{ __recovery_kit_planned.hosts }}"
  loop_control:
    loop_var: __recovery_kit_host
