# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: (Private) Check a host's setup
    description:
      - Checks the programs, files and permissions that the playbooks need on the host, the DSM API's CA, and the backup
        store's free space. The role also writes a test file to the backup destination that a restored cluster would
        use. It does not change any settings.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Check the setup of each host
        hosts: all
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.setup_check
      - name: Report all setup problems
        hosts: localhost:all
        gather_facts: false
        tasks:
          - name: Evaluate the results of the hosts
            ansible.builtin.include_role:
              name: kmsops.fortanix_dsm.setup_check
              tasks_from: report.yml
    options: {}
  report:
    short_description: Report all setup problems
    description:
      - If there are any problems, fails and lists them all.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    options: {}
