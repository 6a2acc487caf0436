# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
ansible_user: administrator
ansible_become: true

# -- the cluster ---------------------------------------------------------------------------------------------------
dsm_config_path: /etc/dsm/config.yaml          # the file that `sdkms-cluster create` was given, mode 0600
dsm_prefix: 26                                 # prefix length of every node's address
dsm_service_name: dsm.example.com              # the name that clients use; the certificates must contain it
dsm_service_address: 192.0.2.60
dsm_api_ca: /etc/ssl/certs/dsm-ca.pem          # on the controller
dsm_node_api_ca: /etc/ssl/certs/dsm-ca.pem     # on the nodes

# -- backups -------------------------------------------------------------------------------------------------------
dsm_backup:
  cron_schedule: "10 * * * *"                  # DSM reads this as UTC
  backup_mode: snapshot
  exclude_auditlog: true                       # the audit log is then only backed up by dsm_audit_backup
  scp:
    server_ip: 192.0.2.50
    authmode: password
    username: dsmbackup
    password: "{{ vault_dsm_scp_password }}"
    path: /home/dsmbackup/backup
dsm_audit_backup:
  cron_schedule: "30 2 * * *"
  backup_mode: snapshot
  scp:
    server_ip: 192.0.2.50
    authmode: password
    username: dsmbackup
    password: "{{ vault_dsm_scp_password }}"
    path: /home/dsmbackup/audit
dsm_store_path: /srv/dsm-store
# dsm_store_wheelhouse: /opt/kmsops/wheelhouse # Python wheels, for a store without internet access
dsm_backup_schedule: "{{ dsm_backup.cron_schedule }}"  # the backup of the last scheduled time must be in the store
dsm_backup_grace: 3600                         # after at most this many seconds
dsm_keep: 7                                    # number of verified copies that are always kept
dsm_max_age: 2592000                           # delete backups older than a month
# dsm_backup_min_ratio: 0.5                    # the newest backup must have at least half the size of the previous one
# dsm_verify_slice: auto/7                     # verify_backups reads another seventh of the backups in each run
# dsm_store_metrics: /var/lib/prometheus/node-exporter/dsm-store.prom
# dsm_readiness_metrics: /var/lib/prometheus/node-exporter/dsm-readiness.prom  # each variable needs a file of its own
# dsm_watch_metrics: /var/lib/prometheus/node-exporter/dsm-watch.prom
# dsm_escrow_recipients: [keys/first.pem, keys/second.pem]  # people who can decrypt config.yaml (escrow_parts)
# dsm_required_parts: [config]                 # parts that a backup must have besides its data; set it after the first escrow_parts
# dsm_source_clean_older_than: 604800          # clean_sources may delete backups that are older than a week
# dsm_drop_user: kmsops-drop                   # if DSM delivers directly to the store; also set dsm_drop_keys
# dsm_store_timers:                            # jobs that the store runs itself, without AWX; times in UTC
#   - {job: ship, calendar: '*-*-* *:25:00'}    # in dsm_second_store_timers: replicate
#   - {job: verify, calendar: '*-*-* 02:30:00'}
#   - {job: prune, calendar: '*-*-* 05:30:00'}
dsm_api_key: "{{ vault_dsm_api_key }}"         # the app that owns the canary keys, which verify a restore

# -- commands from the vendor's articles and for your own network ----------------------------------------------------
# Playbook discover names the article for each; playbook check_templates checks that the programs exist without running them.
# dsm_apply_config_argv: [...]                 # applies a changed config.yaml to the cluster
# dsm_backup_now_argv: [...]                   # starts a backup; must not end before its snapshot has started
# dsm_restore_steps:                           # the vendor's restore procedure; {archive} is the copied backup
#   - name: restore
#     argv: [/path/of/the/vendor's/script, "{archive}"]
# dsm_isolation: firewall                      # isolates the DR node with its own firewall; see docs/isolation.md
# dsm_client_host: app1                        # reaches DSM as clients do, and checks that they reach the recovery
# dsm_open_service_steps:                      # redirects clients to the restored cluster
#   - tasks: by_hand                           # or nsupdate, haproxy, route53, or your own file; see docs/redirection.md

# -- after a recovery: production's delivery host may be gone with it --------------------------------------------------
dsm_recovery_backup:                           # complete, because a restored cluster inherits nothing from dsm_backup
  cron_schedule: "10 * * * *"
  scp:
    server_ip: 203.0.113.50                    # the store; this account and this directory must exist there
    authmode: password
    username: dsmbackup
    password: "{{ vault_dsm_recovery_scp_password }}"
    path: /home/dsmbackup/recovery
dsm_recovery_sources:                          # where the store finds them; without an address, in a directory of its own
  - path: /home/dsmbackup/recovery/*

# -- rehearsals ------------------------------------------------------------------------------------------------------
dsm_rehearsal_allowed: false                   # true if a working copy of production's keys is allowed on the DR node
# dsm_rehearsal_host: oor-dsm1                 # confirms scheduled rehearsals
