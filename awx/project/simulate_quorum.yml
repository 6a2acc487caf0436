---
- name: Simulate quorum
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.simulate_quorum
