# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Without this check, the timer could fail every minute without being noticed.
- name: Check that the quorum watcher works
  block:
    - name: Run the service of the quorum watcher
      ansible.builtin.systemd_service:
        name: kmsops-quorum-watch.service
        state: restarted
        daemon_reload: true
      changed_when: false
  rescue:
    # Its last line says why it failed.
    - name: Read the log of the quorum watcher
      kmsops.fortanix_dsm.lenient_command:
        argv: [journalctl, --unit=kmsops-quorum-watch.service, --identifier=python3, --lines=1, --output=cat, --no-pager]
      changed_when: false
      failed_when: false
      register: __quorum_watch_log

    - name: Fail because the quorum watcher does not work
      ansible.builtin.fail:
        msg: >-
          WATCHER_FAILED: the quorum watcher is installed, but its first run failed
          ({{ __quorum_watch_log.stdout | default('', true) | trim | default(ansible_failed_result.msg, true) | kmsops.fortanix_dsm._quote_output }}).
          What to do: correct that, then run this playbook again. The whole log:
          journalctl -u kmsops-quorum-watch on {{ inventory_hostname }}.
      no_log: false
