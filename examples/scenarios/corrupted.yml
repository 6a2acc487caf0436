# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The production data and the newest backups are corrupted. Specify the last known good time on the command line:
# ansible-playbook ... -e @examples/scenarios/corrupted.yml -e dsm_backup_id=before:2026-11-22T12:00:00Z
dsm_scenario: corrupted
dsm_target_data_loss: 1d
dsm_target_recovery_time: 2h
