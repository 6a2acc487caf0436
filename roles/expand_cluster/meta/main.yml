# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
galaxy_info:
  author: The kmsops.fortanix_dsm contributors
  description: Join a spare node to the restored cluster
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  standalone: false
