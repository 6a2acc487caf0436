# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
__quorum_watch_state: "{{ 'dsm_watch_state' | kmsops.fortanix_dsm._setting }}"
__quorum_watch_ca: >-
  {{ 'dsm_api_ca' | kmsops.fortanix_dsm._setting
     | kmsops.fortanix_dsm._find_controller_files(ansible_inventory_sources | default([], true)) }}
__quorum_watch_references: "{{ 'dsm_watch_references' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
__quorum_watch_notify_on: "{{ 'dsm_watch_notify_on' | kmsops.fortanix_dsm._setting | kmsops.fortanix_dsm._parse_item_list(' ,\n') }}"
__quorum_watch_metrics: "{{ 'dsm_watch_metrics' | kmsops.fortanix_dsm._setting }}"

# Use the same interpreter as Ansible, because /usr/bin/python3 is too old on RHEL 8.
__quorum_watch_python: >-
  {{ (ansible_facts | default({})).discovered_interpreter_python | default(__quorum_watch_given if __quorum_watch_given.startswith('/')
     else '/usr/bin/python3', true) }}
__quorum_watch_given: "{{ ansible_python_interpreter | default('auto', true) }}"
__quorum_watch_source: "{{ role_path }}/../../plugins/module_utils"
# The modules that _api/watch.py imports. It only needs the standard library besides them.
__quorum_watch_files:
  - _api/client.py
  - _api/health.py
  - _api/watch.py
  - _api/watch_rules.py
  - _base/errors.py
  - _base/filesystem/atomic_write.py
  - _base/filesystem/text_encoding.py
  - _base/harm.py
  - _base/manual_steps.py
  - _base/names.py
  - _base/output/playbook_commands.py
  - _base/parsers/certificate.py
  - _base/parsers/pem.py
  - _base/problems.py
  - _base/process/site_commands.py
  - _base/reasons.py
__quorum_watch_reasons: >-
  {{ __quorum_watch_references | kmsops.fortanix_dsm._check_watcher_options(
       __quorum_watch_metrics, __quorum_watch_ca,
       [__quorum_watch_notify_on] | select | flatten(levels=1))
     + __quorum_watch_durations | kmsops.fortanix_dsm._check_durations }}
__quorum_watch_durations:
  quorum_watch_heartbeat: "{{ quorum_watch_heartbeat }}"
  quorum_watch_interval: "{{ quorum_watch_interval }}"
  quorum_watch_timeout: "{{ quorum_watch_timeout }}"
__quorum_watch_config:
  endpoints: "{{ quorum_watch_endpoints }}"
  replaced: "{{ quorum_watch_replaced }}"
  host: "{{ 'dsm_service_name' | kmsops.fortanix_dsm._setting }}"
  ca_path: "{{ (__quorum_watch_ca | length > 0) | ternary(quorum_watch_directory ~ '/ca.pem', '') }}"
  references: "{{ __quorum_watch_references }}"
  notify_argv: "{{ 'dsm_watch_notify_argv' | kmsops.fortanix_dsm._setting }}"
  notify_on: "{{ __quorum_watch_notify_on }}"
  heartbeat: "{{ 'quorum_watch_heartbeat' | kmsops.fortanix_dsm._seconds(whole=true) }}"
  timeout: "{{ 'quorum_watch_timeout' | kmsops.fortanix_dsm._seconds(whole=true) }}"
  metrics: "{{ __quorum_watch_metrics or '' }}"
  memory: /var/lib/kmsops-quorum-watch/memory.json
