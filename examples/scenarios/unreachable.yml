# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Production is running, but clients cannot reach it. Before a real failover, you must stop production on site.
dsm_scenario: unreachable
dsm_backup_id: latest
dsm_target_data_loss: 2h
dsm_target_recovery_time: 1h
# Set this for fail_over after production has been stopped:
# dsm_fence_attested: {by: YOUR-NAME, reason: powered off by the data centre}
