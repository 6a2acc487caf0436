# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Install rclone, which reads the buckets
  ansible.builtin.package:
    name: rclone
    state: present
