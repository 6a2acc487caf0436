# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Every story begins with a check of the syntax. This fails it, so that no later step runs outside of the lab.
- name: Say how to run a story
  ansible.builtin.import_playbook: >-
    {{ undef(hint='The scenarios of this checkout run in the lab. What to do: sudo make story-' ~ lookup('env', 'MOLECULE_SCENARIO_NAME')
                  ~ '. To rehearse on your own DR node, see docs/options/molecule.md.') }}
