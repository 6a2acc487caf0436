# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Confine the keys of other stores
  block:
    - name: Confine the keys of other stores to the directory of this one
      kmsops.fortanix_dsm.store_access:
        state: present
        user: root
        public_key: "{{ __backup_store_other_key }}"
        readable: "{{ backup_store_path }}"
      loop: "{{ __backup_store_decided.unconfined_keys }}"
      loop_control:
        loop_var: __backup_store_other_key
  rescue:
    # Backups are shipped all the same.
    - name: Warn that another store can read all files
      kmsops.fortanix_dsm.show:
        warning: >-
          Another store can read all files of {{ inventory_hostname }}, because ~root/.ssh/authorized_keys could not be
          changed there. Make that file and its directory writable, then run this again.
      no_log: false
