# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# The "haproxy" step: makes the nodes in dsm_step the only enabled servers in the backends.
# Ansible does not run a rescue section for an unreachable host, so these tasks continue and a later task reports the failure.
- name: List the servers in each HAProxy
  ansible.builtin.command: &read_servers
    argv:
      - python3
      - -c
      - |
        import socket, sys
        haproxy = socket.socket(socket.AF_UNIX)
        haproxy.settimeout(10)
        haproxy.connect(sys.argv[1])
        haproxy.sendall(b"show cli level; show servers state; show stat -1 4 -1\n")
        print(haproxy.makefile(encoding="ascii", errors="backslashreplace").read())
      - &socket "{{ dsm_step.settings.socket | default('/run/haproxy/admin.sock', true) }}"
  loop: "{{ dsm_step.settings.hosts | kmsops.fortanix_dsm._parse_item_list }}"
  loop_control:
    loop_var: __carry_out_balancer
  delegate_to: "{{ __carry_out_balancer }}"
  become: "{{ __carry_out_balancer | kmsops.fortanix_dsm._become(hostvars, asked=true) }}"
  check_mode: false
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false
  register: __carry_out_balancers

- name: Switch the backends
  vars:
    __carry_out_switch: "{{ __carry_out_balancers.results | kmsops.fortanix_dsm._plan_server_switch(dsm_step) }}"
    __carry_out_wait: "{{ dsm_step | kmsops.fortanix_dsm._plan_health_wait }}"
  block:
    - name: Check that HAProxy can be switched
      ansible.builtin.fail:
        msg: "{{ __carry_out_switch.problem }}"
      no_log: false
      when: __carry_out_switch.problem | length > 0

    # Enable first, so that a backend keeps its old servers if the new ones do not work.
    - name: Enable the new servers
      community.general.haproxy:
        socket: *socket
        backend: "{{ __carry_out_server.backend }}"
        host: "{{ __carry_out_server.name }}"
        state: enabled
        fail_on_not_found: true
      loop: "{{ __carry_out_switch.enable }}"
      loop_control: &each_server
        loop_var: __carry_out_server
        label: "{{ __carry_out_server.backend }}/{{ __carry_out_server.name }}"
      delegate_to: "{{ __carry_out_server.balancer }}"
      become: "{{ __carry_out_server.balancer | kmsops.fortanix_dsm._become(hostvars, asked=true) }}"
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      register: __carry_out_enabled

    # HAProxy does not check disabled servers, and reports a newly enabled server as up.
    - name: Wait until HAProxy has checked these servers (at most {{ __carry_out_wait.seconds | kmsops.fortanix_dsm._format_duration_setting }})
      ansible.builtin.command: *read_servers
      loop: &switched_balancers "{{ __carry_out_switch.enable | map(attribute='balancer') | unique | list }}"
      loop_control:
        loop_var: __carry_out_balancer
      delegate_to: "{{ __carry_out_balancer }}"
      become: "{{ __carry_out_balancer | kmsops.fortanix_dsm._become(hostvars, asked=true) }}"
      changed_when: false
      ignore_errors: true
      ignore_unreachable: true
      any_errors_fatal: false
      register: __carry_out_health
      until: __carry_out_health | kmsops.fortanix_dsm._has_checked_servers(__carry_out_balancer, __carry_out_enabled, __carry_out_wait.is_patient)
      retries: "{{ __carry_out_wait.retries }}"
      delay: "{{ __carry_out_wait.delay }}"

    - name: Disable the other servers and close their sessions
      community.general.haproxy: &disable_server
        socket: *socket
        backend: "{{ __carry_out_server.backend }}"
        host: "{{ __carry_out_server.name }}"
        state: disabled
        shutdown_sessions: true
        fail_on_not_found: true
      loop: "{{ __carry_out_switch.disable | kmsops.fortanix_dsm._select_replaced_servers(__carry_out_enabled, __carry_out_health) }}"
      loop_control: *each_server
      delegate_to: "{{ __carry_out_server.balancer }}"
      become: "{{ __carry_out_server.balancer | kmsops.fortanix_dsm._become(hostvars, asked=true) }}"
      failed_when: false
      ignore_unreachable: true
      any_errors_fatal: false
      register: __carry_out_disabled

    - name: Report the HAProxy findings
      ansible.builtin.include_tasks: redirect_findings.yml
      vars:
        __carry_out_found_now: "{{ __carry_out_switch.findings }}"

    - name: Leave only one cluster in each backend after a failure
      when: __carry_out_unswitched | length > 0
      vars:
        __carry_out_unswitched: "{{ __carry_out_enabled | kmsops.fortanix_dsm._describe_unswitched_servers(__carry_out_health, __carry_out_disabled) }}"
      block:
        # A command whose response was lost may have completed the switch.
        - name: Find the old servers that are still enabled
          ansible.builtin.command: *read_servers
          loop: *switched_balancers
          loop_control:
            loop_var: __carry_out_balancer
          delegate_to: "{{ __carry_out_balancer }}"
          become: "{{ __carry_out_balancer | kmsops.fortanix_dsm._become(hostvars, asked=true) }}"
          changed_when: false
          failed_when: false
          ignore_unreachable: true
          any_errors_fatal: false
          register: __carry_out_stayed

        - name: Disable the new servers where old servers are still enabled
          community.general.haproxy: *disable_server
          loop: "{{ __carry_out_balancers | kmsops.fortanix_dsm._select_withdrawn_servers(__carry_out_stayed, __carry_out_disabled, dsm_step) }}"
          loop_control: *each_server
          delegate_to: "{{ __carry_out_server.balancer }}"
          become: "{{ __carry_out_server.balancer | kmsops.fortanix_dsm._become(hostvars, asked=true) }}"
          failed_when: false
          ignore_unreachable: true
          any_errors_fatal: false
          register: __carry_out_withdrawn

        - name: Check that all servers are switched
          ansible.builtin.fail:
            msg: "{{ __carry_out_unswitched }} {{ __carry_out_withdrawn | kmsops.fortanix_dsm._describe_withdrawal }}"
          no_log: false

    # The summary keeps only a task's last message, so that message includes every step's entry.
    - name: Show how to make the switch permanent
      kmsops.fortanix_dsm.show:
        next: "{{ __carry_out_persisting_steps }}"
        # With these two options, the entry stays in the summary after later plans and after a failure.
        is_lasting: true
        severity: caution
      no_log: false
      when: __carry_out_persisting_steps | length > 0
      vars:
        __carry_out_persisting_steps: "{{ __carry_out_findings.values() | map(attribute='steps', default=[]) | flatten | unique | list }}"
