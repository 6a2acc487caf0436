# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Runs the commands of docs/first-day.md like a new user who has only FQDNs and a jump host. The appliances
# contradict the guesses of the collection. Once the verdict is READY, data is corrupted, and the
# commands of docs/disaster-runbook.md bring back the last good state.
scenario:
  test_sequence:
    - syntax
    - converge
    - verify
verifier:
  name: testinfra
  directory: tests
