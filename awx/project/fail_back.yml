---
- name: Fail back
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.fail_back
