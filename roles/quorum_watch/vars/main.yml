# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Use the same interpreter as Ansible, because /usr/bin/python3 is too old on RHEL 8. It is known once a module has run.
__quorum_watch_python: >-
  {{ (ansible_facts | default({})).discovered_interpreter_python
     | default(ansible_python_interpreter if ansible_python_interpreter | default('', true) is match('/') else '/usr/bin/python3', true) }}
