# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
backup_store_system_python: /usr/bin/python3
backup_store_etc: /etc/kmsops
backup_store_sources: "{{ 'backup_store_second' | kmsops.fortanix_dsm._option | ternary('other_stores', 'sources_in_use') | kmsops.fortanix_dsm._site }}"
backup_store_authorize: true
backup_store_production_nodes: []
backup_store_requirements: requirements.txt
backup_store_ssh_service: ssh
backup_store_second: "{{ 'is_second_store' | kmsops.fortanix_dsm._site }}"
backup_store_leave_timers: false
backup_store_timer_requirements: timers.txt
backup_store_timer_variables: {}
backup_store_timer_spread: 300
