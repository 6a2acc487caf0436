---
- name: Test DR node
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.test_dr_node
