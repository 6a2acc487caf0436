---
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION:
  name: dsm_backup_size
  short_description: Estimate the size of a backup
  version_added: 0.2.0
  author:
    - The kmsops.fortanix_dsm contributors (@kmsops)
  description:
    - The estimate uses the vendor's guideline of 800 MB for 100,000 security objects, 10,000 groups, 2,000 apps and
      1,000 accounts, and the sizes of earlier backups if available. Every backup is a full backup.
  options:
    _input:
      description: Expected number of C(security_objects), C(groups), C(apps) and C(accounts).
      type: dict
      required: true
    seen:
      description: Sizes of earlier backups in bytes, newest last.
      type: list
      elements: int
      default: []
    objects_then:
      description: The object counts at the time of the most recent backup. Defaults to the current counts.
      type: dict

EXAMPLES: |
  - name: Show the estimated size of a backup of 500,000 keys
    ansible.builtin.debug:
      msg: "{{ {'security_objects': 500000} | kmsops.fortanix_dsm.dsm_backup_size | human_readable }}"

RETURN:
  _value:
    description: Estimated size in bytes.
    type: int
