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
  - Implements the C(schedule_jobs) playbook. It reads the run's command line and the variables of its host, which is
    the backup store.
  - Always runs on the controller, as the user who started Ansible.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.attributes
attributes:
  check_mode:
    support: full
    details: The logins are tested, but no e-mail is sent.
  diff_mode:
    support: full
    details: Other crontab lines are not shown.
  idempotent:
    support: full
    details: Each run sends a test e-mail.
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""
