# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Without this check, the timer could fail every minute without being noticed.
- name: Check that the quorum watcher works
  block:
    - name: Run the quorum watcher service
      ansible.builtin.systemd_service:
        name: kmsops-quorum-watch.service
        state: restarted
        daemon_reload: true
      changed_when: false
  rescue:
    # The last log line gives the cause of the failure.
    - name: Read the quorum watcher's log
      kmsops.fortanix_dsm.lenient_command:
        argv: [journalctl, --unit=kmsops-quorum-watch.service, --identifier=python3, --lines=1, --output=cat, --no-pager]
      changed_when: false
      failed_when: false
      register: __quorum_watch_log

    - name: Fail because the quorum watcher does not work
      kmsops.fortanix_dsm.refuse:
        reasons:
          - code: WATCHER_FAILED
            message: >-
              the quorum watcher is installed, but its first run failed
              ({{ __quorum_watch_log.stdout | default('', true) | trim | default(ansible_failed_result.msg, true) | kmsops.fortanix_dsm._quote_output }})
            ways:
              - text: read the full log on {{ inventory_hostname }}
                shell: [journalctl -u kmsops-quorum-watch]
              - correct the cause, then rerun this playbook
        is_refusal: false
      no_log: false
