# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Say how to run a story
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Fail outside of the lab
      ansible.builtin.fail:
        msg: >-
          The scenarios of this checkout run in the lab. What to do: sudo make story-{{ lookup('env', 'MOLECULE_SCENARIO_NAME') }}.
          To rehearse on your own DR node, see docs/molecule.md.
