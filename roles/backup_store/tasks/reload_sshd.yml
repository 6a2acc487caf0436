# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Reload sshd
  block:
    - name: Reload sshd
      ansible.builtin.systemd_service:
        name: "{{ backup_store_ssh_service }}"
        state: reloaded
  rescue:
    - name: Reload sshd using the RHEL and SUSE unit name
      ansible.builtin.systemd_service:
        name: sshd
        state: reloaded
