# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# docs/options/quorum.md tells how to run this.
- name: Reports of quorum_watch
  hosts: all
  sources:
    - name: quorum_watch
      eda.builtin.webhook:
        host: "{{ eda_address | default('127.0.0.1', true) }}"
        port: "{{ eda_port | default(5000, true) }}"
        # Without a token this ends with an error that has the second name. tojson keeps a token of digits a text.
        token: "{{ (eda_token or eda_token_is_empty) | string | tojson }}"
  rules:
    - name: Quorum is lost
      condition: event.payload.change == "lost"
      action:
        run_playbook:
          name: kmsops.fortanix_dsm.cluster_status
