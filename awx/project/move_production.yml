---
- name: Move production
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.move_production
