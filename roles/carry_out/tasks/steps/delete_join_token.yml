# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# __carry_out_step is a MemberTasks.
# The join_node role gives no run ID to its tokens. Tokens that an administrator has created are kept.
- name: Delete the join token
  kmsops.fortanix_dsm.join_token:
    state: absent
    run_id: none
  delegate_to: "{{ __carry_out_step.member }}"
