# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Real cron on a customer's controller runs what schedule_jobs has written. A DR node is prepared only for the heartbeat.
scenario:
  test_sequence:
    - converge
    - verify
verifier:
  name: testinfra
  directory: tests
