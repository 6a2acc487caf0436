# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Fixes for the codes that operators encounter. `make pages` puts them at the top of docs/reference/codes.md.
# A code needs a row if it can be overridden anywhere, or if a guide mentions it.
---
Refusals that you can override:
  API_KEY_MISSING: Create the [canary app](../first-day.md#2-create-the-canary-app-and-a-vault), and set `dsm_api_key`.
  ARGUMENT_MISSING: Run `check_appliance`, and paste the arguments that it prints into `dsm_appliance`.
  AUDIT_AMONG_BACKUPS: Give `dsm_audit_backup` its own directory, or list its files in `dsm_backup_exclude`.
  AUDIT_LOG_LOST: Set `dsm_audit_backup`. If you override this refusal, a restored cluster will have no audit history.
  BACKUP_IN_FLIGHT: >-
    Wait for the job to finish, or delete it if it has hung. If the job is not a backup job, change the pattern in `dsm_backup_scheduled` so that it does
    not match the job's name.
  BACKUP_KEY_UNKNOWN: Remove these keys from the file. Override the refusal only if the keys do not send anything to production's backup destinations.
  BACKUP_WAS_CHOSEN: >-
    To use the same backup as before, add the `dsm_backup_id` option that the summary shows. If you override the refusal, the newest backup will be
    restored.
  BAD_SOURCE: Specify an absolute path that ends with `/*`.
  BELOW_MINIMUM: Add nodes with `expand_cluster` first. If you are replacing a node, specify a new node that is not yet a member.
  CANARY_NOT_IN_BACKUP: Take a new backup with `ship_backups -e dsm_backup_now=true`.
  CANARY_NOT_PROVED: >-
    Use the API key that was valid when the backup was taken. Alternatively, log in to DSM on the DR node, test a few keys yourself, and then override the
    refusal.
  CHOICE_IN_INVENTORY: Remove [the line](recovery.md#choices-left-in-the-inventory) from the inventory, and pass the value with `-e` when you need it.
  CLIENTS_ELSEWHERE: >-
    Find out which cluster clients are using. If they are using a different cluster, [declare that cluster as
    production](safety.md#which-cluster-is-production).
  COMMAND_NAMES_OTHER_HOST: Replace the fixed host name in the command with `{{ inventory_hostname }}` or `{{ dsm_address }}`.
  CONFIG_DIFFERS: Replace the outdated files with the current file, or delete them.
  CONFIG_HAS_SERVICE_ADDRESS: Set `recovery_address` to [a free address at the DR site](appliance.md#the-virtual-address).
  CONFIG_MISSING: Copy production's `config.yaml` to the node. Alternatively, override the refusal to use the file from another DR node or a spare node.
  CONTROL_HOST_MISSING: Set `dsm_control_host` to a permanent host, such as the store.
  COPIES_NOT_SHOWN: Run `nodetool status KEYSPACE`, and check that each node owns 100 % of the data.
  COPIES_UNKNOWN: Check [replication](moves.md#copies-of-the-data) yourself before you override the refusal.
  CREATOR_SILENT: Run the `cluster_info` module on that node in the same play.
  CRON_TIME_ZONE: Write the schedule in UTC, without `TZ=` or `CRON_TZ=`.
  DATACENTER_MISSING: Set `dsm_datacenter` for the host.
  DROP_USER_TAKEN: Give each cluster [its own account](backups.md#one-account-per-cluster). Override the refusal only if no other cluster uses the account.
  EMPTY_PART: If the directory is meant to be empty, override the refusal.
  EXTRA_FILE: Remove the file, and find out what is writing to the store. The backup can still be restored.
  FOREIGN_BACKUP: Choose a backup that was taken from this cluster.
  HALF_DONE: >-
    Fix the cause and rerun the command to repeat the restore. If DSM is running on the node, the run prints two commands: one keeps a cluster whose restore
    was completed manually, and the other wipes it and restores again.
  HOST_KEY_CHANGED: Verify the new fingerprint on that host's console, then run the printed command.
  HOST_KEYS_UNCHECKED: >-
    Give AWX [the host keys](../options/awx.md#ssh-host-keys). If you cannot do that now, and trust the network, launch again with the printed override.
  ISOLATION_STAYS: >-
    If a rehearsal left the node isolated, rerun the rehearsal, which cleans up the node first. If the cause is that `dsm_unisolate_argv` is not set, run
    the restore without `dsm_open_service`. Then remove the isolation manually and override the refusal.
  ISOLATION_UNDECLARED: Set the module's `isolation.production_endpoints` option.
  ISOLATION_UNPROVED: >-
    Configure the firewall to drop packets instead of rejecting them. Override the refusal only if you know that the rejections come from the firewall. If
    the isolation rules are missing, reload them with the command that the summary shows.
  IS_IT_OFF: Make sure that the old production cluster is powered off, then give your name with `dsm_accepted_by`.
  JOB_TRIAL_FAILED: >-
    Give the jobs [the settings that are missing from cron's environment](schedule.md#what-a-job-gets). If the cause is a host that is temporarily down,
    override the refusal.
  JOIN_HALF_DONE: >-
    Fix the cause of the vendor's error. Then override the refusal, which
    [removes the node, wipes it and joins it again](moves.md#if-dsm-does-not-start-on-a-new-node).
  JOIN_UNKNOWN: Pass the backup's `sealed_for` field to the `restore` module, or override the refusal to try the backup anyway.
  KEY_DID_NOT_OPEN: >-
    Rerun the command to try an older backup. Alternatively, use another DR node, or [record a master key
    rotation](../daily-operation.md#after-a-rotation-of-the-master-key).
  LARGE_EXPIRY: >-
    Check the [retention settings](retention.md#a-large-expiry-waits). If you override the hold, `prune_backups` will delete the expired backups
    immediately.
  LATE: Run `ship_backups`, which ships any waiting backups or reports why there are none. In a disaster, continue with `fail_over`.
  LEDGER_BROKEN: Repair [the event log](../troubleshooting.md#the-event-log-is-damaged).
  LEDGER_MISSING: Run the `ledger` module on the store in the same play. If you have no store, override the refusal.
  LEDGER_ROLLED_BACK: >-
    Save the current `ledger.jsonl`, then replace it with the newest copy that you have. Do not use the file from the second store, because each store keeps
    its own log. If no copy contains the missing events, repair [the event log](../troubleshooting.md#the-event-log-is-damaged).
  MEMBERSHIP_CHANGING: Wait for the other run to finish. If that run was interrupted, rerun its command.
  MEMBERSHIP_UNKNOWN: Find out why the host's control plane is neither responding nor refusing connections.
  MEMBER_SILENT: Start the node. If you override the refusal instead, rerun `abort_recovery` when the node is reachable again.
  NEWER_BACKUP: >-
    Try a newer backup if one is available. If the newer backup contains corrupted data, rerun the command with the `dsm_backup_id` that you chose earlier.
    If production has been down for a long time, set `dsm_disaster_at` to the time of the disaster. If you override the refusal, you will lose [everything
    written after the restored backup was taken](recovery.md#the-check-for-data-loss). You cannot override this refusal in a rehearsal.
  NEWER_RECOVERY: >-
    Redirect clients to the other restored cluster. If the two clusters were restored from backups of different clusters, first [decide which data clients
    need](recovery.md#if-there-are-several-restored-clusters).
  NODE_NAME_UNKNOWN: Correct the name.
  NODE_UNKNOWN: Find out who owns the cluster and whether clients are using it.
  NOT_ATTESTED: Check the fact that the message describes, then give your name with `dsm_attested_by`.
  NOT_CONFINED: Give the user a shell that can start Python. The override gives the key SFTP access to all of that user's files.
  NOT_KEPT: >-
    Correct `database_path` or `kept_path` in `dsm_appliance`. The database has not been changed. To continue without making a copy, run the command that
    the summary shows.
  NOT_READ: Correct the cause that the message gives, so that the check can be made.
  NOT_SERVING: >-
    Rerun the command, which waits again for up to `dsm_start_timeout`. If DSM's log shows that the master key cannot be decrypted, add the
    `KEY_DID_NOT_OPEN` option that the summary shows. With this option, the playbook wipes the restored cluster and tries the next backup.
    In a move or replacement, you can [continue without DSM on that node](moves.md#if-dsm-does-not-start-on-a-new-node).
  NO_BACKUP: >-
    Run `ship_backups`. Alternatively, if production is operational, run `prepare_dr_node`. If the backups are damaged, repair them and run `verify_backups`.
    If you override the refusal, the playbook will try a backup that the node may be unable to decrypt.
  NO_RCLONE: Run `ship_backups` from a controller to install the packages.
  NO_SPACE: >-
    Free some space on the node. If the copy that is made before a wipe does not fit, set `kept_path` to a directory on the same mount as
    `database_path`. That copy can then use hard links, which take no extra space, unless `reset_unlinks` is `false`. A copy that is made before a
    restore never uses hard links.
  OLDER_THAN_JOIN: Use a later backup, or use the DR node for which this backup was taken.
  ONLY_COPY: Find out whether clients have written to the restored cluster. If they have, do not wipe the cluster.
  OPTION_REMOVED: >-
    Use the variable that the message names. With the override, the run ignores the option. Roles that delete backups do not accept the override.
  OTHER_BACKUP_RESTORED: Omit `dsm_backup_id` to keep the restored backup, or [start over](../failover.md#it-was-the-wrong-backup).
  OTHER_STORE: Mount the store's disk, or select the other store with `dsm_store_group`.
  PARTIAL_LABELS: >-
    Add the unlabelled node to the inventory. If you override the refusal, the local quorum in each data centre will be calculated incorrectly until the
    node has a label.
  PARTS_MISSING: Check that DSM has delivered all parts of the backup, and that `layout` in `dsm_backup_source` is correct.
  PASSWORD_EXPOSED: Change the password at the backup destination, then override the refusal. The run will set the file's mode to 0600.
  PEER_NOT_MEMBER: Specify a cluster member as the peer. If you specified an address that the members share, override the refusal.
  PLATFORM: Use the machine for which the backup was taken. If production is operational, prepare the node again.
  PRODUCTION_ELSEWHERE: >-
    There may have been a failover that this store did not record. Before you override the refusal, check whether clients are using that node. If they are,
    an override will cause their writes to be lost.
  PRODUCTION_RESTORED: >-
    If another operator has completed the failover on another DR node, wipe your own restored cluster with the `abort_recovery` command that the summary
    shows.
  REDIRECTS_AWAY: Set [`dsm_home_service_steps`](moves.md#which-steps-redirect-clients).
  REDIRECT_FAILED: Fix the step and rerun the command. If you have completed the redirection manually, override the refusal.
  REHEARSAL_NOT_ALLOWED: >-
    Set the variable to `true` if your organisation allows a working copy of production's keys on the DR node. Only `check_setup` continues without it.
  RELABEL: Follow [the steps for moving a database](../options/read-only-mode.md#label-the-data-centres).
  RELABEL_STEPS_MISSING: Set the variable. Override the refusal only if you will carry out the vendor's steps yourself before any of the listed nodes restarts.
  REPLACED_DATA: Use a DR node that was prepared for the current production cluster.
  RETENTION_UNCLEAR: Write the age with an unambiguous unit, such as `30d` or `6min`. Do not set `dsm_keep_within` higher than `dsm_max_age`.
  RETIRED_MEMBER: Run `save_former_production` first, then give your name with `dsm_attested_by`.
  RING_UNKNOWN: Find out why `nodetool status` fails, and fix the cause before you continue.
  SAME_DATACENTER: Use a host in another region, such as a [second store](../options/second-store.md).
  SCP_PROTOCOL: Ask Fortanix support whether DSM uses SFTP. Then [attest it, or change the account's sshd rule](backups.md#an-older-scp).
  SCHEMA_CHANGED: Take another backup when the upgrade has finished.
  SCHEMA_SPLIT: Wait until `nodetool describecluster` shows one schema.
  SECRETS_ENCRYPTED: Decrypt [the secrets](../options/without-sgx.md) first.
  SECRETS_INVALID: Decrypt [the secrets](../options/without-sgx.md) again with a matching certificate and key.
  SECRETS_MISSING: Copy [the secrets](../options/without-sgx.md#in-a-disaster) to the DR node, or store them in the vault.
  SECRETS_NOT_KEPT: Set `dsm_secrets_bundle`, and run `escrow_parts` once the store has a backup.
  SECRETS_NOT_RESTORED: Add a step that uses the `{secrets}` placeholder to `dsm_restore_steps`.
  SERVICE_ANSWERS: Identify the cluster before you override the refusal.
  SERVICE_LEADS_HERE: >-
    Point the service name to another address. In a failover, you can override the refusal instead if the name was redirected before the restore and the
    isolation is keeping clients out. You cannot override the refusal if the node would be wiped.
  SHARED_DIRECTORY: Give the restored cluster [its own directory](backups.md#confine-the-account-of-a-recovery), or take a new backup.
  SOURCE_EMPTY: Check `path` in `dsm_backup_source`, and check that DSM is making backups.
  SOURCE_SKIPPED: >-
    If production now delivers its backups to that location, run `ship_backups` once with the `SHARED_DIRECTORY` override. Otherwise, run
    `save_former_production`.
  SOURCE_UNREADABLE: Give the store's account read access. For a bucket, check its name, and check that `endpoint` is the address of its API.
  STALE: Run `ship_backups`, which ships any waiting backups or reports why there are none. In a disaster, continue with `fail_over`.
  STORE_FILE_SYSTEM: Put the store on a local file system, or on NFS with locking and without `root_squash`.
  STORE_FULL: >-
    Enlarge the file system, or remove other files from it. If you run `prune_backups` with this override, it deletes good backups to
    [make room](retention.md#a-full-store) for one new backup.
  STORE_TOO_SMALL: Enlarge the store, or lower `dsm_max_copies`.
  STORE_UNREADABLE: >-
    Use the second store with `-e dsm_store_group=dsm_second_store`. If you override the refusal instead, rerun the command when the store is available
    again.
  STRANDED_MEMBER: >-
    The node's database may be newer than any backup. Use another DR node if possible, or contact the vendor. Overriding this refusal wipes the node.
  STRAY_FILE: Configure DSM to deliver each backup into a single directory. Then correct the source's `path` pattern so that each match is exactly one backup.
  SUSPECT: Find out why the backup differs from the others. If the backup is good, [clear its suspect status](../troubleshooting.md#a-backup-is-suspect).
  SUSPECT_NO_ROOM: >-
    If the backup is good, run `ship_backups` with this override. Then run the printed command to make room, and run `ship_backups` again with the same
    override.
  TEMPLATE_MISSING: Set the variable given in the message. For a vendor command, the message also refers to the vendor's article.
  TOKEN_EXPIRED: Check the host's clock, and create a new token.
  TOO_FEW_COPIES: Set [`dsm_replication_steps`](moves.md#copies-of-the-data).
  TOO_FEW_NODES: List enough empty nodes in `dsm_spare_nodes`, and run `expand_cluster` without `--limit`.
  TOO_FEW_SPARES: Add hosts to `dsm_spare_nodes`.
  TOO_FEW_WITNESSES: Run the `cluster_info` module on all members in the same play, no more than two minutes before the task that was refused.
  TOO_SMALL: If the file or directory is not a backup, add its name to `dsm_backup_exclude`.
  UNFINISHED_PART: Complete the delivery of the backup, or deliver it again.
  UNLABELLED: Run [`label_datacenters`](../options/read-only-mode.md#label-the-data-centres).
  UNPACKS_TOO_LARGE: If such a high compression ratio is normal for your backups, override the refusal.
  UNVERIFIED: Run `verify_backups`.
  VARIABLE_TYPE: Write the value as shown in [Variables](variables.md). If the value is meant as text, put quotes around numbers and around words such as `NO`.
  VERSION: Install the correct DSM version on the DR node, or use another DR node. See [Upgrades](upgrades.md).
  VERSION_UNKNOWN: Set `dsm_version_argv` to a command that prints an empty node's DSM version, or compare the versions yourself.
  WAS_OPENED: >-
    Find out whether clients have written to the cluster. Only after you have checked, run the printed command, which includes [the
    token](recovery.md#wiping-a-recovery).
  WRITES_MISSING: >-
    For a former production cluster, start more than half of its nodes, then run `save_former_production`. For a restored cluster, fix the reported cause and
    rerun. Overriding the refusal wipes the cluster without a final backup.
  ZERO_LENGTH_PART: If the file is meant to be empty, override the refusal.

Other refusals and errors:
  ANOTHER_CLUSTER: >-
    Give each cluster [its own `dsm_store_path`](../options/existing-inventory.md#one-store-host-for-several-clusters). If two stores record different
    recoveries, follow the instructions in the summary.
  API_*: If `API_STATUS` reports HTTP status 401, correct `dsm_api_key`. For the other codes, check the address, route and firewall mentioned in the message.
  API_CERTIFICATE: Correct `dsm_api_ca`, `dsm_node_api_ca` or `dsm_service_name`, or renew the certificate.
  ARCHIVED: Restore the object in the bucket.
  BACKUP_TIME_INVALID: Write the last good time in UTC, ending in `Z`, and not in local time.
  BEHIND: Run `replicate_backups`, and [schedule it](../options/second-store.md).
  BUCKET_CERTIFICATE: Set the bucket's `ca_file` to the certificate of the CA that issued the endpoint's certificate.
  BUCKET_CREDENTIALS: >-
    Correct `dsm_bucket_credentials`, then run `ship_backups` from a controller. If you use `use_instance_role`, assign a role to the machine.
  BUCKET_DENIED: Fix the cause given in the message, which may be the credentials, a permission, the KMS key, the proxy, a firewall or Azure's network rules.
  BUCKET_REGION: Set the bucket's `region`. The message includes the correct region if the server reports it.
  CLOCK_SKEW: Correct the clock identified in the message, then take a new backup.
  CONFIG_EMPTIED: Copy the file from another member, or decrypt an earlier copy from the store's `config/` directory.
  CONFIRM_MISMATCH: Check that this is the right machine. If so, [set `dsm_node_name`](../options/existing-inventory.md#names-of-hosts).
  CONFIRM_MISSING: Add `-e dsm_confirm=HOST`, as shown in the summary.
  CONNECTION_LOST: Check the network and the proxy, then rerun the command. The transfer will resume.
  CORRUPT: Run `verify_backups`, and then `ship_backups`, which fetches the backup again if the delivery host still has it.
  DAMAGED: Repair the backup from the [second store](../options/second-store.md), or restore another backup.
  DELIVERY_FAILED: Fix [the reported problem](readiness.md#the-destination-of-a-restored-cluster), then run `check_setup`.
  FILE_EXISTS: Move your file elsewhere, or add `-e dsm_discover_replace=true`.
  FILE_UNUSABLE: Make the file readable, or rename it if its name contains a line break.
  FORMER_PRODUCTION_DELIVERS: Check whether the other cluster is still running. Give production [its own delivery directory](backups.md#whose-backup-is-it).
  HEARTBEAT_FAILED: Check `dsm_heartbeat_url` and [the jobs' proxy settings](schedule.md#a-proxy), then rerun `schedule_jobs`.
  HOST_UNREACHABLE: Repair the connection. If the host that runs your commands has been lost, specify another host in `dsm_control_host`.
  INCONSISTENT: If the message is about the event log's [checkpoint](event-log.md#the-checkpoint), find out who changed that file, and rerun `verify_backups`.
  INVENTORY_OUTDATED: Run `discover`, or change the groups as shown in the message.
  KEPT_COPY_LOST: In `dsm_appliance`, set the key that the message specifies. The run stopped before wiping any other node.
  KEY_ROTATED: Use a DR node that was prepared after the rotation. If production is operational, prepare this node again.
  LABELLED_LATE: Move the database with [`dsm_relabel_steps`](../options/read-only-mode.md#label-the-data-centres) before that node restarts.
  LEFTOVER: Check that this is the right host, then wipe it with the `cluster_reset` module. Never reset it manually.
  LISTED_TWICE: Delete or rename one of the two objects.
  LOCKED: Wait for the other run to finish.
  LOST: If you have a copy of the missing files, put them back. Otherwise, find out what deleted them, and run the printed command to record the loss.
  MASTER_KEY: >-
    Run `ship_backups` after a scheduled backup, then run `rehearse`. Alternatively, use
    [`dsm_attested`](readiness.md#where-each-fact-comes-from) to declare that the node can decrypt these backups.
  NODE_IN_USE: Find out who is using the node, and check its state with `cluster_status`. Alternatively, choose another host.
  NODE_MACHINE: >-
    Install `dmidecode` on the node, run a rehearsal, or use [`dsm_attested`](readiness.md#where-each-fact-comes-from)
    to declare that the hardware has not changed.
  NODE_RELEASE: >-
    Set `dsm_version_argv`, run a rehearsal, or use [`dsm_attested`](readiness.md#where-each-fact-comes-from)
    to declare that the node's DSM version has not changed.
  NODE_SILENT: Start the DR node, or correct its SSH and sudo settings.
  NOT_ALL_DATA: Raise the [replication factor](moves.md#copies-of-the-data) until each node owns 100 % of the data.
  NOT_ISOLATED: Correct [the isolation](../options/isolation.md) so that the node cannot reach any production address.
  NOT_SEALED: Use the DR node for which the backup was taken.
  NO_PROGRESS: The message compares the expected and observed states. Fix the cause, then rerun the command.
  OTHER_NODE_DOWN: Start that node. If that node has also been lost permanently, add `-e dsm_also_dead=NAME` to the command, and replace the node afterwards.
  PLAIN_SECRETS: Encrypt these secrets with `ansible-vault`, or set `dsm_recovery_kit_password_file`.
  PRODUCTION_SILENT: Run `cluster_status`.
  QUORUM_LOST: Start other nodes first. If [too many are lost](../options/quorum.md#when-too-many-nodes-are-lost), fail over.
  REDIRECTION: Correct the [task file or its settings](../options/redirection.md), and rehearse again.
  REDIRECT_BY_HAND: Ask your network team to make the change, then rerun the same command.
  REFUSED: Apply the fix for each listed reason, then rerun the command.
  SCP_INCOMPLETE: Add the setting to `dsm_backup` or `dsm_recovery_backup`. The missing setting is usually the password.
  SECRETS_EXPOSED: Store the secrets in [the vault](../options/without-sgx.md), run a rehearsal, and then delete the file.
  SELECTION_AMBIGUOUS: Give the variable a single value, or [choose the cluster](../options/existing-inventory.md#several-clusters).
  SERIAL_MISMATCH: Check that this is the right machine. If its hardware was replaced, correct `dsm_serial`.
  SERVICE_UNREACHABLE: Check the client redirection. If the store cannot reach DSM by the route that clients use, set `dsm_client_host` to a host that can.
  SOURCE_CHANGED: Rerun the command.
  SOURCE_HASH: Rerun the command. If it fails again, the delivered backup is damaged, and you must take a new backup.
  SSH_UNREACHABLE: >-
    Check the host name, route and firewall. If the delivery host has been lost in a disaster, continue with `fail_over`.
    If the store reaches a DR node at another address or port, set `dr_restore_push_address` and `dr_restore_push_port`.
  STORE_MISSING: >-
    If the store has held backups, mount its disk or correct `dsm_store_path`. For a new store, list its host in `dsm_store` and run `ship_backups`.
  STORE_NOT_WRITABLE: Check the store's disk and its mount options.
  TRUNCATED: Check the delivery host's disk, and take a new backup.
  VARIABLE_UNKNOWN: Correct the name. If an `-e` option sets a variable of your own, use the override that the summary shows.
  VARIABLE_UNREADABLE: >-
    Define the missing variable, or pass the setting with `-e`. If the value is in a vault, add `--ask-vault-pass`. If the vault password is lost, pass each
    secret with `-e`, or pass empty values: `-e vault_dsm_api_key= -e vault_dsm_recovery_scp_password=`. If you leave a secret empty, the playbook prints
    the overrides that you need to continue without it. If the password is lost and your site does not use SGX, also [copy the Kubernetes secrets to the DR
    node](../options/without-sgx.md#in-a-disaster) and add `-e dsm_secrets_content=`.
  WORKFLOW_RUNS: Rerun `awx_setup` when the workflow has finished.
