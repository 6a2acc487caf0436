# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Report when a cluster loses or regains its quorum
    description:
      - Installs a systemd timer that checks the health of every node and reports state changes of the cluster. It never
        changes a cluster and never starts a recovery.
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Watch the quorum from the store
        hosts: oor-store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.quorum_watch
            vars:
              quorum_watch_endpoints:
                - {name: fra-dsm1, address: 192.0.2.11}
                - {name: ams-dsm1, address: 192.0.2.75}
                - {name: par-dsm1, address: 192.0.2.139}
              quorum_watch_references: ["203.0.113.1:22"]
              quorum_watch_notify_argv: [mail, -s, "{message}", oncall@example.com]
    options:
      quorum_watch_state:
        description: Whether the timer should be installed or removed.
        type: str
        choices: [present, absent]
        default: present
      quorum_watch_endpoints:
        description: Nodes to check, each with C(name) and C(address), and C(port) if it is not 443.
        type: list
        elements: dict
        default: []
      quorum_watch_replaced:
        description:
          - Nodes of clusters that were production before, as in O(quorum_watch_endpoints), and C(cluster), the same text
            for all nodes of one cluster. If such a cluster accepts writes again, the state is C(split_brain).
        type: list
        elements: dict
        default: []
      quorum_watch_host:
        description:
          - Host name that clients use to reach DSM.
          - Defaults to the variable C(dsm_service_name).
        type: str
      quorum_watch_ca:
        description:
          - CA file for the certificates of the DSM API, on the controller.
          - Defaults to the variable C(dsm_api_ca).
        type: str
      quorum_watch_references:
        description:
          - Hosts that are independent of DSM, as C(address:port).
          - Defaults to the variable C(dsm_watch_references).
        type: list
        elements: str
      quorum_watch_notify_argv:
        description:
          - Command with which C(quorum_watch) delivers its reports.
          - Defaults to the variable C(dsm_watch_notify_argv).
        type: list
        elements: str
      quorum_watch_notify_on:
        description:
          - "Reports that this command receives: C(lost) (writes fail), C(regained) (writes work again), C(changed) (every change, including
            these two), C(heartbeat) (once a day without a change), C(test) (once for new settings)."
          - Defaults to the variable C(dsm_watch_notify_on).
        type: list
        elements: str
      quorum_watch_interval:
        description:
          - Time between two checks, in seconds or with a unit. A change is reported after two checks with the same result. That writes
            fail is reported even if the results differ otherwise.
        type: raw
        default: 60
      quorum_watch_heartbeat:
        description:
          - Send a report after this long without a change, in seconds or with a unit, so that a stopped watcher is noticed. C(0) disables
            these reports.
        type: raw
        default: 86400
      quorum_watch_timeout:
        description: Time to wait for the response of one node, in seconds or with a unit.
        type: raw
        default: 10
      quorum_watch_metrics:
        description:
          - OpenMetrics file (C(*.prom)) that C(quorum_watch) writes.
          - Defaults to the variable C(dsm_watch_metrics).
        type: str
      quorum_watch_directory:
        description: Installation directory on the host.
        type: str
        default: /opt/kmsops/quorum-watch
