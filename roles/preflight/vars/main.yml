# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__preflight_confirm: "{{ 'dsm_confirm' | kmsops.fortanix_dsm._setting | string | trim }}"
__preflight_host_name: "{{ 'dsm_node_name' | kmsops.fortanix_dsm._setting | default(inventory_hostname, true) | string }}"
__preflight_names: "{{ query('ansible.builtin.varnames', '^preflight_') }}"
__preflight_checked: >-
  {{ dict(__preflight_names | zip(query('ansible.builtin.vars', *__preflight_names)),
          preflight_confirm=__preflight_confirm, preflight_host_name=__preflight_host_name,
          preflight_confirm_required='preflight_confirm_required' | kmsops.fortanix_dsm._option)
     | kmsops.fortanix_dsm._check_preconditions(inventory_hostname, __preflight_python, __preflight_config) }}
__preflight_reasons: "{{ __preflight_checked.reasons }}"
__preflight_warnings: "{{ __preflight_checked.warnings }}"
