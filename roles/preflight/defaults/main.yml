# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
preflight_python: "{{ ansible_python_interpreter | default('/usr/bin/python3') }}"
preflight_python_minimum: '3.8'
preflight_ansible_version: "{{ ansible_version.full }}"
preflight_ansible_minimum: '2.16'
preflight_dsm_minimum: '3.15'
preflight_dsm_version: ''
preflight_confirm_required: false
preflight_allowed_hosts: []
preflight_config_path: ''
preflight_config_remedy: >-
  copy the config.yaml that production was created with to that path (root, mode 0600)
preflight_templates: []
preflight_datacenter: ''
preflight_store_datacenter: ''
preflight_production_nodes: []
preflight_standby: -1
preflight_checks: []
preflight_reasons: []
preflight_notes: []
preflight_articles: https://support.fortanix.com/docs/
