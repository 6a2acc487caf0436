# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_store_system_python: /usr/bin/python3
backup_store_etc: /etc/kmsops
backup_store_sources: "{{ __backup_store_site_sources }}"
backup_store_authorize: true
backup_store_production_nodes: []
backup_store_requirements: requirements.txt
backup_store_ssh_service: ssh
backup_store_second: "{{ __backup_store_is_listed_as_second }}"
backup_store_leave_timers: false
backup_store_timer_requirements: timers.txt
backup_store_timer_variables: {}
backup_store_timer_spread: 300
