# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Stop because the next step is refused
  kmsops.fortanix_dsm.refuse:
    reasons: "{{ carry_out_plan.round.refusals }}"
    accepted: "{{ __carry_out_settings.accept }}"
    # A removal may fail so that the next plan can lower the replica count. If that did not help, its error is the cause.
    after: "{{ [__carry_out_removed | kmsops.fortanix_dsm._read_step_failure({})] if __carry_out_removed.error_code is defined else [] }}"
  no_log: false
