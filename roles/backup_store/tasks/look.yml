# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Check the store's directories, Python packages, SSH key and systemd units
  kmsops.fortanix_dsm.store_inspection:
    is_partial: "{{ __backup_store_is_partial | default(false) }}"
  register: __backup_store_found
