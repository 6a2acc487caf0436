# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
join_node_member: ''
join_node_peer: ''
join_node_members: []
join_node_host: "{{ inventory_hostname }}"
join_node_confirm: ''
join_node_serving: true
join_node_datacenter: ''
join_node_labels: {}
join_node_timeout: 3600
join_node_object_timeout: 3600
join_node_approval_interval: 20
join_node_version: ''
join_node_down: []
join_node_trial: {}
join_node_guest: false
join_node_token_ttl: 3600
join_node_accept: []
