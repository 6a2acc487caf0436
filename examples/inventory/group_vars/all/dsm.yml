# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Detected by discover
dsm_service_name: dsm.example.com      # host name that clients connect to
dsm_api_ca: /etc/ssl/certs/dsm-ca.pem  # CA file for the API certificate, on the controller
dsm_config_path: /etc/dsm/config.yaml  # file that was used to create the cluster

# For preparing a DR node
dsm_backup:                            # the backup section of config.yaml
  cron_schedule: "10 * * * *"          # hourly, in UTC
  scp:
    server_ip: 192.0.2.50              # the delivery host
    authmode: password
    username: dsmbackup                # the store also uses this account to pull backups
    password: "{{ vault_dsm_scp_password }}"
    path: /home/dsmbackup/backup
dsm_apply_config_argv: [/opt/site/apply-config, "{config}"]  # the vendor's command for applying config.yaml
dsm_backup_now_argv: [/opt/site/backup-now]                  # the vendor's command for starting a backup
dsm_api_key: "{{ vault_dsm_api_key }}"                       # API key of the app that owns the canary keys

# For rehearsals
dsm_restore_steps:                     # the vendor's restore procedure, run on the DR node
  - name: restore
    argv: [/opt/site/restore, "{archive}"]  # {archive} is the backup's path on the DR node
    key_error: SEALED                  # output that means the master key cannot be decrypted
dsm_isolation: firewall                # isolate the DR node with its own firewall
dsm_rehearsal_allowed: true            # allow a working copy of the production keys on the DR node

# For failover
dsm_replication_steps:                 # the vendor's replication commands
  - {name: copies, argv: [/opt/site/set-copies, "{datacenter}", "{copies}", "{node}"]}
dsm_open_service_steps:                # how to redirect clients to the restored cluster
  - tasks: by_hand                     # or nsupdate, haproxy, route53, or your own tasks
dsm_recovery_backup:                   # the restored cluster's backup settings; nothing is inherited from dsm_backup
  cron_schedule: "10 * * * *"
  scp:
    server_ip: 203.0.113.50            # deliver to the store, because the delivery host may have been lost
    authmode: password
    username: dsmbackup
    password: "{{ vault_dsm_recovery_scp_password }}"
    path: /home/dsmbackup/recovery
dsm_recovery_sources:                  # where the store finds these backups
  - path: /home/dsmbackup/recovery/*

# For scheduled jobs
dsm_target_data_loss: 2h               # RPO target: the newest stored backup may be up to two hours old
dsm_max_age: 30d                       # keep backups in the store for 30 days
dsm_keep_history: {daily: 14, weekly: 8, monthly: 12}  # keep these backups for longer
dsm_source_clean_older_than: 7d        # keep backups on the delivery host for a week
dsm_rehearsal_host: oor-dsm1           # scheduled rehearsals may wipe this node
