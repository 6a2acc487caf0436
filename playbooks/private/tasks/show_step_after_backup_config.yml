# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Show what comes next
  kmsops.fortanix_dsm.show:
    msg: "{{ __dsm_is_first_day | ternary(__dsm_on_the_first_day, __dsm_later) }}"
  no_log: false
  vars:
    __dsm_is_first_day: "{{ hostvars.localhost.__dsm_production.generation | default(0) | kmsops.fortanix_dsm._from_host == 0 }}"
    __dsm_on_the_first_day: >-
      Next: test the DR node, unless it is prepared: ansible-playbook -i inventory kmsops.fortanix_dsm.test_dr_node -e dsm_confirm=HOST
    __dsm_later: >-
      Next: see what is left until production is protected: ansible-playbook -i inventory kmsops.fortanix_dsm.report_readiness
  run_once: true
  when: not ansible_check_mode
