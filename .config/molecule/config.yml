# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Molecule reads this file when it is started by hand, outside of the lab. molecule/run gives it molecule/config.yml instead.
prerun: false
ansible:
  cfg:
    defaults:
      localhost_warning: false
  playbooks:
    converge: ../outside_the_lab.yml
