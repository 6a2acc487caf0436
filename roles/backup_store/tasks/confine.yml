# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Restrict the other stores' SSH keys
  block:
    - name: Restrict the other stores' SSH keys to this store's directory
      kmsops.fortanix_dsm.store_access:
        state: present
        user: root
        public_key: "{{ __backup_store_other_key }}"
        readable: "{{ backup_store_path }}"
      loop: "{{ __backup_store_decided.unconfined_keys }}"
      loop_control:
        loop_var: __backup_store_other_key
  rescue:
    # This failure does not prevent shipping.
    - name: Warn that another store can read all files
      kmsops.fortanix_dsm.show:
        warning: >-
          Another store can read all files on {{ inventory_hostname }}, because ~root/.ssh/authorized_keys could not be updated on that host. Make the
          file and its directory writable, then rerun.
      no_log: false
