#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: job_schedule
short_description: (Private) Write the scheduled jobs
version_added: 0.6.0
description:
  - The action of playbook C(schedule_jobs). It reads the variables of its host, which is the store, and the command
    line of the run.
  - Always runs on the controller, as the account that has started Ansible.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
attributes:
  check_mode:
    support: full
    details: The logins are tried, but no mail is sent.
  diff_mode:
    support: full
    details: Other lines of the crontab are not shown.
  idempotent:
    support: full
    details: Each run sends a test mail.
"""

EXAMPLES = r"""
- name: Schedule the jobs
  kmsops.fortanix_dsm.job_schedule:
  delegate_to: localhost
"""

RETURN = r"""
answer:
  description: The lines that say what is scheduled, and what was tried.
  returned: success
  type: list
  elements: str
cautions:
  description: The lines about jobs that were written by hand, and about what else needs a look.
  returned: success
  type: list
  elements: str
"""
