# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The production region has been lost. Restore the newest backup that the DR node can decrypt.
dsm_scenario: region_lost
dsm_backup_id: latest
dsm_target_data_loss: 2h
dsm_target_recovery_time: 1h
