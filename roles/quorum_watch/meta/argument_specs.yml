# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Report when a cluster loses or regains its quorum
    description:
      - Installs a systemd timer that checks every node's health and reports changes in the cluster's state. The watcher
        never modifies a cluster or starts a recovery.
      # `make pages` writes the rest of the description from the table of settings.
      - The role reads the following variables. Set them in the inventory, on the play or on the role.
      - 'C(dsm_service_name): The host name that clients use to reach DSM.'
      - 'C(dsm_api_ca): The CA file on the controller that is used to verify the DSM API''s certificates.'
      - 'C(dsm_watch_references): Hosts that do not depend on DSM, as C(address:port).'
      - 'C(dsm_watch_notify_argv): The command that C(quorum_watch) uses to send notifications.'
      - 'C(dsm_watch_notify_on): The notifications to send with C(dsm_watch_notify_argv): C(lost) (writes are failing), C(regained) (writes are working
        again), C(changed) (any change, including C(lost) and C(regained)), C(heartbeat) (once a day if nothing changes) and C(test) (once after the
        settings change).'
      - 'C(dsm_watch_metrics): The OpenMetrics file (C(*.prom)) that C(quorum_watch) writes.'
      - 'C(dsm_watch_state): Set to C(absent) to remove the quorum watcher.'
    version_added: 0.2.0
    author:
      - The kmsops.fortanix_dsm contributors
    examples: |  # `make pages` copies this from the README.
      - name: Watch the quorum from the store
        hosts: dsm_store
        gather_facts: false
        roles:
          - role: kmsops.fortanix_dsm.quorum_watch
            vars:
              dsm_watch_references: ["203.0.113.1:22"]
              dsm_watch_notify_argv: [mail, -s, "{message}", oncall@example.com]
    options:
      quorum_watch_endpoints:
        description:
          - Nodes to check. Each entry has C(name) and C(address), and also C(port) if the port is not 443.
          - Defaults to the production nodes, according to the inventory.
        type: list
        elements: dict
      quorum_watch_replaced:
        description:
          - Nodes of former production clusters, in the same format as O(quorum_watch_endpoints). Each entry also has C(cluster), an identifier
            shared by all nodes in the same cluster. If one of these clusters accepts writes again, the state becomes C(split_brain).
          - By default, the role finds this out from the event log.
        type: list
        elements: dict
      quorum_watch_interval:
        description:
          - Interval between checks, in seconds or with a unit. A change is reported after two checks return the same
            result. If both checks show that writes are failing, the failure is reported even if the results differ in
            other respects.
        type: raw
        default: 60
      quorum_watch_heartbeat:
        description:
          - Send a report if nothing has changed for this long, in seconds or with a unit, so that you can detect a
            stopped watcher. C(0) disables these reports.
        type: raw
        default: 86400
      quorum_watch_timeout:
        description: How long to wait for each node to respond, in seconds or with a unit.
        type: raw
        default: 10
      quorum_watch_directory:
        description: Installation directory on the host.
        type: str
        default: /opt/kmsops/quorum-watch
