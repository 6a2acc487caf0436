# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
galaxy_info:
  author: The kmsops.fortanix_dsm contributors
  description: (Private) Query the cluster state and select a healthy member
  license: GPL-3.0-or-later
  min_ansible_version: "2.16"
  standalone: false
