---
- name: Save the former production
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.save_former_production
