# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Rehearses the recovery on your own DR node, and checks the result. Copy this directory to molecule/default beside your
# inventory, and run `sh molecule/default/run.sh`. It needs molecule 25.9 or newer. See docs/options/molecule.md of the collection.
prerun: false
dependency:
  name: shell
  command: >-
    sh '${MOLECULE_SCENARIO_DIRECTORY}/forget.sh' '${MOLECULE_PROJECT_DIRECTORY}/rehearsal-junit.xml'
    '${MOLECULE_EPHEMERAL_DIRECTORY}'
driver:
  # After a failed rehearsal molecule deletes its files, and `molecule verify` needs this one.
  safe_files: ['*/rehearsal.json']
ansible:
  env:
    # Your ansible.cfg counts, as in a real recovery. The one that molecule writes does not check host keys.
    ANSIBLE_CONFIG: ${ANSIBLE_CONFIG:-$MOLECULE_PROJECT_DIRECTORY}
  executor:
    backend: ansible-playbook
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventory
verifier:
  name: testinfra
  options:
    junit-xml: ${MOLECULE_PROJECT_DIRECTORY}/rehearsal-junit.xml
    override-ini: junit_suite_name=rehearsal
    # Longer tracebacks and captured logs show the values of variables.
    tb: line
    show-capture: 'no'
    v: true
scenario:
  converge_sequence: [dependency, converge]
  test_sequence: [dependency, converge, verify]
