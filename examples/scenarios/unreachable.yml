# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Production is running, but clients cannot reach it. Before a real recovery, production has to be stopped at its site.
dsm_scenario: unreachable
dsm_backup_id: latest
dsm_target_data_loss: 2h
dsm_target_recovery_time: 1h
# For fail_over, once it is stopped:
# dsm_fence_attested: {by: YOUR-NAME, reason: powered off by the data centre}
