---
- name: List backups
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.list_backups
