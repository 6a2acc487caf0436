# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
galaxy_info:
  author: The kmsops.fortanix_dsm contributors
  description: Report a cluster's state, the cause of any problem and the next step
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  standalone: false
