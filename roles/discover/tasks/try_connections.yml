# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Tests the settings that reduce SSH round trips on the hosts in __discover_responding.
- name: Test faster connection settings
  run_once: true
  check_mode: false
  ignore_unreachable: true
  any_errors_fatal: false
  # Required with run_once. Otherwise an unreachable host ends the play.
  ignore_errors: true  # noqa: ignore-errors
  block:
    # Prefer the unversioned name, because upgrading the host removes /usr/bin/python3.8.
    # A virtual environment's executable resolves to its base Python, so the environment is detected from the command line.
    - name: Find the Python interpreter that runs modules
      ansible.builtin.command:
        argv:
          - sh
          - -c
          - |
            called=$(tr '\0' '\n' </proc/$PPID/cmdline | head -n 1)
            if [ -f "${called%/*}/../pyvenv.cfg" ]; then echo "$called"
            elif [ /proc/$PPID/exe -ef /usr/bin/python3 ]; then echo /usr/bin/python3
            else readlink /proc/$PPID/exe
            fi
        stdin: ''
      delegate_to: "{{ __discover_tried }}"
      loop: "{{ __discover_responding }}"
      loop_control:
        loop_var: __discover_tried
      changed_when: false
      failed_when: false
      register: __discover_pythons

    - name: Test pipelining, which sudo's requiretty option prevents
      ansible.builtin.command:
        argv: [id, -u]
        stdin: ''
      delegate_to: "{{ __discover_tried }}"
      vars:
        ansible_pipelining: true
      loop: "{{ __discover_responding }}"
      loop_control:
        loop_var: __discover_tried
      changed_when: false
      failed_when: false
      register: __discover_pipelining
