# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# A playbook that must work despite a mistyped option sets __dsm_tolerates_typos.
- name: Check the names of the -e options
  run_once: true
  vars:
    __dsm_typos: >-
      {{ ('nodes' | kmsops.fortanix_dsm._site + 'dr_nodes' | kmsops.fortanix_dsm._site) | kmsops.fortanix_dsm._check_variable_names(
           accepted='dsm_accept' | kmsops.fortanix_dsm._setting,
           deletes_backups=__dsm_deletes_backups | default(false)) }}
  block:
    - name: Fail if the name of an option is mistyped
      kmsops.fortanix_dsm.refuse:
        reasons: "{{ __dsm_typos }}"
        accepted: "{{ 'dsm_accept' | kmsops.fortanix_dsm._setting }}"
      no_log: false
      when:
        - not __dsm_tolerates_typos | default(false)
        - __dsm_typos | length > 0

    - name: Warn if the name of an option is mistyped
      kmsops.fortanix_dsm.show:
        warning: "{{ __dsm_typos }}"
      no_log: false
      when:
        - __dsm_tolerates_typos | default(false)
        - __dsm_typos | length > 0
