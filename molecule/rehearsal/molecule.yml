# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The whole disaster plan with failures: joins need approval, the controller is lost, production is lost, and a join, a create and a
# restore fail half-way. Then the backup is restored, the cluster is expanded and clients are redirected. A second run changes
# nothing. `make rehearsal` runs the plan without failures, on the default profile of the lab.
scenario:
  test_sequence:
    - syntax
    - converge
    - side_effect ../lose_production.yml
    - side_effect half_done.yml
    - side_effect fail_over.yml
    - side_effect fail_over_again.yml
    - verify
