# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
quorum_watch_state: present
quorum_watch_endpoints: []
quorum_watch_replaced: []
quorum_watch_host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
quorum_watch_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
quorum_watch_references: "{{ 'dsm_watch_references' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
quorum_watch_notify_argv: "{{ 'dsm_watch_notify_argv' | kmsops.fortanix_dsm._setting }}"
quorum_watch_notify_on: "{{ 'dsm_watch_notify_on' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
quorum_watch_interval: 60
quorum_watch_heartbeat: 86400
quorum_watch_timeout: 10
quorum_watch_metrics: "{{ 'dsm_watch_metrics' | kmsops.fortanix_dsm._setting }}"
quorum_watch_directory: /opt/kmsops/quorum-watch
