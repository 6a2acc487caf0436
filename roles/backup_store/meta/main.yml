# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
galaxy_info:
  author: The kmsops.fortanix_dsm contributors
  description: Set up a host as a backup store
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  standalone: false
