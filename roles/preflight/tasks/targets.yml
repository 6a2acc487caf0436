# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ansible skips a play that matches no host and reports success.
- name: Fail if the inventory has no host for this task
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ __preflight_target_reasons }}"
  no_log: false
  when: __preflight_target_reasons | length > 0
