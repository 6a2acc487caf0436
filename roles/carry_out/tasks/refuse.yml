# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Fail because something speaks against the next step
  ansible.builtin.fail:
    msg: "{{ carry_out_plan.refusals | kmsops.fortanix_dsm.dsm_sentences(carry_out_accept) | join('\n') }}"
