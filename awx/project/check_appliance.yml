---
- name: Check appliance
  ansible.builtin.import_playbook: kmsops.fortanix_dsm.check_appliance
