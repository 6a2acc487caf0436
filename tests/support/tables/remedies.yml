# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The codes that docs/reference/codes.md lists, and the advice that follows each code's meaning there.
# A code needs a row if it can be overridden anywhere, if the manual mentions it, or if it needs more than its message.
# Leave the advice empty if the message already gives it.
---
Refusals that you can override:
  API_KEY_MISSING: Create the [canary app](../first-day.md#2-create-the-canary-app-and-a-vault), and set `dsm_api_key`.
  ARGUMENT_MISSING:
  AUDIT_AMONG_BACKUPS:
  AUDIT_LOG_LOST:
  BACKUP_IN_FLIGHT: If the job is not a backup job, correct the pattern in `dsm_backup_scheduled`.
  BACKUP_KEY_UNKNOWN:
  BACKUP_WAS_CHOSEN:
  BAD_SOURCE:
  BEHIND: Run `replicate_backups`, and [schedule it](../options/second-store.md).
  BELOW_MINIMUM: >-
    Add nodes with `expand_cluster` first. If you are replacing a node, specify a new node that is not yet a member.
  CANARY_NOT_IN_BACKUP:
  CANARY_NOT_PROVED: >-
    Use the API key that was valid when the backup was taken. Alternatively, log in to DSM on the DR node, test a few
    keys yourself, and then override the refusal.
  CHOICE_IN_INVENTORY: >-
    Remove [the line](recovery.md#choices-left-in-the-inventory) from the inventory, and pass the value with `-e` when
    you need it.
  CLIENTS_ELSEWHERE: >-
    Find out which cluster clients are using. If they are using a different cluster, [declare that cluster as
    production](safety.md#which-cluster-is-production).
  CLOCK_SKEW: Correct the clock identified in the message, then take a new backup.
  COMMAND_NAMES_OTHER_HOST:
  CONFIG_DIFFERS:
  CONFIG_HAS_SERVICE_ADDRESS: >-
    Set `recovery_address` to [a free address at the DR site](appliance.md#the-virtual-address).
  CONFIG_MISSING: >-
    Copy production's `config.yaml` to the node. Alternatively, override the refusal to use the file from another DR
    node or a spare node.
  CONTROL_HOST_MISSING:
  COPIES_NOT_SHOWN: Run `nodetool status KEYSPACE`, and check that each node owns 100 % of the data.
  COPIES_UNKNOWN: Check [replication](moves.md#copies-of-the-data) yourself before you override the refusal.
  CREATOR_SILENT:
  CRON_TIME_ZONE:
  DATACENTER_MISSING:
  DIRECTORY_REUSED: Set `dsm_recovery_backup` to a separate destination. Until you do, readiness is *at risk*.
  DROP_USER_TAKEN: >-
    Give each cluster [its own account](backups.md#one-account-per-cluster). Override the refusal only if no other
    cluster uses the account.
  EMPTY_PART:
  EXTRA_FILE: Remove the file, and find out what is writing to the store. The backup can still be restored.
  FOREIGN_BACKUP: Choose a backup that was taken from this cluster.
  HALF_DONE:
  HOST_KEY_CHANGED: Verify the new fingerprint on that host's console, then run the printed command.
  HOST_KEYS_UNCHECKED: >-
    Give AWX [the host keys](../options/awx.md#ssh-host-keys).
  INCOMPLETE:
  INCONSISTENT:
  ISOLATION_STAYS: >-
    If a rehearsal left the node isolated, rerun the rehearsal, which cleans up the node first. If the cause is that
    `dsm_unisolate_argv` is not set, run the restore without `dsm_open_service`. Then remove the isolation manually and
    override the refusal.
  ISOLATION_UNDECLARED:
  ISOLATION_UNPROVED: >-
    Configure the firewall to drop packets instead of rejecting them. Override the refusal only if you know that the
    rejections come from the firewall.
  IS_IT_OFF:
  JOB_TRIAL_FAILED: >-
    Give the jobs [the settings that are missing from cron's environment](schedule.md#what-a-job-gets). If the cause is
    a host that is temporarily down, override the refusal.
  JOIN_HALF_DONE: >-
    Fix the cause of the vendor's error. Then override the refusal, which [removes the node, wipes it and joins it
    again](moves.md#if-dsm-does-not-start-on-a-new-node).
  JOIN_UNKNOWN: >-
    Pass the backup's `sealed_for` field to the `restore` module, or override the refusal to try the backup anyway.
  KEY_DID_NOT_OPEN: >-
    Rerun the command to try an older backup. Alternatively, use another DR node, or [record a master key
    rotation](../daily-operation.md#after-a-rotation-of-the-master-key).
  LARGE_EXPIRY: >-
    Check the [retention settings](retention.md#a-large-expiry-waits). If you override the hold, `prune_backups` will
    delete the expired backups immediately.
  LATE: >-
    Run `ship_backups`, which ships any waiting backups or reports why there are none. In a disaster, continue with
    `fail_over`.
  LEDGER_BROKEN: Repair [the event log](../troubleshooting.md#the-event-log-is-damaged).
  LEDGER_MISSING:
  LEDGER_ROLLED_BACK: >-
    Save the current `ledger.jsonl`, then replace it with the newest copy that you have. Do not use the file from the
    second store, because each store keeps its own log. If no copy contains the missing events, repair [the event
    log](../troubleshooting.md#the-event-log-is-damaged).
  LOST: >-
    If you have a copy of the missing files, put them back. Otherwise, find out what deleted them, and run the printed
    command to record the loss.
  MEMBERSHIP_CHANGING: Wait for the other run to finish. If that run was interrupted, rerun its command.
  MEMBERSHIP_UNKNOWN:
  MEMBER_SILENT: If you override the refusal, rerun `abort_recovery` when the node is reachable again.
  NEWER_BACKUP: >-
    If you override the refusal, you will lose [everything written after the restored backup was
    taken](recovery.md#the-check-for-data-loss). You cannot override it in a rehearsal.
  NEWER_RECOVERY: >-
    Redirect clients to the other restored cluster. If the two clusters were restored from backups of different
    clusters, first [decide which data clients need](recovery.md#if-there-are-several-restored-clusters).
  NODE_NAME_UNKNOWN:
  NODE_UNKNOWN:
  NOT_ATTESTED:
  NOT_CONFINED:
  NOT_KEPT:
  NOT_READ:
  NOT_REPLICATED:
  NOT_SERVING: >-
    Rerun the command to wait again for up to `dsm_start_timeout`. In a move or replacement, you can [continue without
    DSM on that node](moves.md#if-dsm-does-not-start-on-a-new-node).
  NO_BACKUP: >-
    Run `ship_backups`. Alternatively, if production is operational, run `prepare_dr_node`. If the backups are damaged,
    repair them and run `verify_backups`. If you override the refusal, the playbook will try a backup that the node may
    be unable to decrypt.
  NO_RCLONE:
  NO_SPACE: >-
    If the copy that is made before a wipe does not fit, set `kept_path` to a directory on the same mount as
    `database_path`, so that [the copy](safety.md#copies-of-wiped-databases) can use hard links.
  OLDER_THAN_JOIN: Use a later backup, or use the DR node for which this backup was taken.
  ONLY_COPY: Find out whether clients have written to the restored cluster. If they have, do not wipe the cluster.
  OTHER_BACKUP_RESTORED: >-
    Omit `dsm_backup_id` to keep the restored backup, or [start over](../failover.md#it-was-the-wrong-backup).
  OTHER_LEDGER_BROKEN: If you override the refusal, backups are replicated, but events are not.
  OTHER_LEDGER_ROLLED_BACK:
  OTHER_STORE: Mount the store's disk, or select the other store with `dsm_store_group`.
  PARTIAL_LABELS:
  PARTS_MISSING: >-
    Check that DSM has delivered all parts of the backup, and that `layout` in `dsm_backup_source` is correct.
  PASSWORD_EXPOSED:
  PEER_NOT_MEMBER:
  PLATFORM: Use the machine for which the backup was taken. If production is operational, prepare the node again.
  PRODUCTION_ELSEWHERE: >-
    There may have been a failover that this store did not record. Before you override the refusal, check whether
    clients are using that node. If they are, an override will cause their writes to be lost.
  PRODUCTION_RESTORED:
  PROVENANCE:
  REDIRECTS_AWAY: Set [`dsm_home_service_steps`](moves.md#which-steps-redirect-clients).
  REDIRECT_FAILED:
  REHEARSAL_NOT_ALLOWED: >-
    Set the variable to `true` if your organisation allows a working copy of production's keys on the DR node. Only
    `check_setup` continues without it.
  RELABEL: Follow [the steps for moving a database](../options/read-only-mode.md#label-the-data-centres).
  RELABEL_STEPS_MISSING:
  REPLACED_DATA: Use a DR node that was prepared for the current production cluster.
  RETENTION_UNCLEAR:
  RETIRED_MEMBER: Run `save_former_production` first, then give your name with `dsm_attested_by`.
  RING_NOT_SHOWN:
  RING_UNKNOWN:
  SAME_DATACENTER:
  SCP_PROTOCOL: >-
    Ask Fortanix support whether DSM uses SFTP. Then [attest it, or change the account's sshd
    rule](backups.md#an-older-scp).
  SCHEMA_CHANGED:
  SCHEMA_SPLIT:
  SECRETS_ENCRYPTED: Decrypt [the secrets](../options/without-sgx.md) first.
  SECRETS_INVALID: Decrypt [the secrets](../options/without-sgx.md) again with a matching certificate and key.
  SECRETS_MISSING: >-
    Copy [the secrets](../options/without-sgx.md#in-a-disaster) to the DR node, or store them in the vault.
  SECRETS_NOT_KEPT:
  SECRETS_NOT_RESTORED:
  SERVICE_ANSWERS:
  SERVICE_LEADS_HERE: >-
    Point the service name to another address. In a failover, you can override the refusal instead if the name was
    redirected before the restore and the isolation is keeping clients out. You cannot override the refusal if the node
    would be wiped.
  SERVICE_UNREACHABLE: Override the refusal only if a client can log in.
  SHARED_DIRECTORY: >-
    Give the restored cluster [its own directory](backups.md#confine-the-account-of-a-recovery), or take a new backup.
  SHRUNK:
  SOURCE_EMPTY:
  SOURCE_SKIPPED: >-
    If production now delivers its backups to that location, run `ship_backups` once with the `SHARED_DIRECTORY`
    override. Otherwise, run `save_former_production`.
  SOURCE_UNREADABLE:
  STALE: >-
    Run `ship_backups`, which ships any waiting backups or reports why there are none. In a disaster, continue with
    `fail_over`.
  STILL_FAILED:
  STORE_FILE_SYSTEM:
  STORE_FULL: >-
    Enlarge the file system, or remove other files from it. If you run `prune_backups` with this override, it deletes
    good backups to [make room](retention.md#a-full-store) for one new backup.
  STORE_NOT_WRITABLE: You can override this refusal only after the run has finished its steps.
  STORE_TOO_SMALL:
  STORE_UNREADABLE: >-
    Use the second store with `-e dsm_store_group=dsm_second_store`. If you override the refusal instead, rerun the
    command when the store is available again.
  STRANDED_MEMBER: >-
    Use another DR node if possible, or contact the vendor. Overriding
    this refusal wipes the node.
  STRAY_FILE:
  SUSPECT: >-
    Find out why the backup differs from the others. If the backup is good, [clear its suspect
    status](../troubleshooting.md#a-backup-is-suspect).
  SUSPECT_NO_ROOM:
  TEMPLATE_MISSING:
  TOKEN_EXPIRED:
  TOO_FEW_COPIES: Set [`dsm_replication_steps`](moves.md#copies-of-the-data).
  TOO_FEW_NODES:
  TOO_FEW_SPARES:
  TOO_FEW_WITNESSES:
  TOO_SMALL: If the file or directory is not a backup, add its name to `dsm_backup_exclude`.
  UNFINISHED_PART:
  UNLABELLED:
  UNPACKS_TOO_LARGE:
  UNRECORDED:
  UNSEEN:
  UNVERIFIED: Run `verify_backups`.
  VARIABLE_TYPE: >-
    Write the value as shown in [Variables](variables.md). If the value is meant as text, put quotes around numbers and
    around words such as `NO`.
  VARIABLE_UNKNOWN: >-
    See [Mistyped names](variables.md#mistyped-names).
  VERSION: >-
    Install the correct DSM version on the DR node, or use another DR node.
    If a DR node has already joined production, it stays a member until you correct its version and rerun `prepare_dr_node`.
  VERSION_UNKNOWN: >-
    Set `dsm_version_argv` to a command that prints an empty node's DSM version, or compare the versions yourself.
  WAS_OPENED: >-
    Find out whether clients have written to the cluster. Only after you have checked, run the printed command, which
    includes [the token](safety.md#if-clients-may-have-reached-the-cluster).
  WRITES_MISSING: >-
    Start more than half of a former production cluster's nodes, then run `save_former_production`. Overriding the
    refusal wipes the cluster without a final backup.
  ZERO_LENGTH_PART:

Other refusals and errors:
  ANOTHER_CLUSTER: >-
    Give each cluster [its own `dsm_store_path`](../options/existing-inventory.md#one-store-host-for-several-clusters).
    If two stores record different recoveries, follow the instructions in the summary.
  API_*: >-
    If `API_STATUS` reports HTTP status 401, correct `dsm_api_key`. For the other codes, check the address, route and
    firewall mentioned in the message.
  ARCHIVED:
  CONFIRM_MISMATCH: >-
    Check that this is the right machine. If so, [set `dsm_node_name`](../options/existing-inventory.md#names-of-hosts).
  CORRUPT: >-
    Run `verify_backups`, and then `ship_backups`, which fetches the backup again if the delivery host still has it.
  DAMAGED: Repair the backup from the [second store](../options/second-store.md), or restore another backup.
  DELIVERY_FAILED: >-
    Fix [the reported problem](readiness.md#the-destination-of-a-restored-cluster), then run `check_setup` or `configure_backup`.
  HEARTBEAT_FAILED: Check `dsm_heartbeat_url` and [the jobs' proxy settings](schedule.md#a-proxy).
  HOST_UNREACHABLE: >-
    Repair the connection. If the host that runs your commands has been lost, specify another host in
    `dsm_control_host`.
  INVENTORY_OUTDATED:
  KEY_ROTATED: >-
    Use a DR node that was prepared after the rotation. If production is operational, prepare this node again.
  LABELLED_LATE: >-
    Move the database with [`dsm_relabel_steps`](../options/read-only-mode.md#label-the-data-centres) before that node
    restarts.
  LEFTOVER: Check that this is the right host, then wipe it with the `cluster_reset` module. Never reset it manually.
  LISTED_TWICE: Delete or rename one of the two objects.
  LOCKED:
  MASTER_KEY: >-
    Run `ship_backups` after a scheduled backup, then run `rehearse`. Alternatively, use
    [`dsm_attested`](readiness.md#where-each-fact-comes-from) to declare that the node can decrypt these backups.
  NODE_IN_USE: >-
    Find out who is using the node, and check its state with `cluster_status`. Alternatively, choose another host.
  NODE_MACHINE: >-
    Install `dmidecode` on the node, run a rehearsal, or use [`dsm_attested`](readiness.md#where-each-fact-comes-from)
    to declare that the hardware has not changed.
  NODE_RELEASE: >-
    Set `dsm_version_argv`, run a rehearsal, or use [`dsm_attested`](readiness.md#where-each-fact-comes-from) to declare
    the node's DSM version.
  NOT_ALL_DATA: Raise the [replication factor](moves.md#copies-of-the-data) until each node owns 100 % of the data.
  NOT_ISOLATED: Correct [the isolation](../options/isolation.md) so that the node cannot reach any production address.
  NOT_SEALED: Use the DR node for which the backup was taken.
  PLAIN_SECRETS:
  QUORUM_LOST: >-
    Start other nodes first. If [too many are lost](../options/quorum.md#when-too-many-nodes-are-lost), fail over.
  REDIRECT_BY_HAND:
  REFUSED:
  SECRETS_EXPOSED: >-
    Store the secrets in [the vault](../options/without-sgx.md), run a rehearsal, and then delete the file.
  SELECTION_AMBIGUOUS: >-
    Give the variable a single value, or [choose the cluster](../options/existing-inventory.md#several-clusters-in-one-inventory).
  SOURCE_HASH: Rerun the command. If it fails again, the delivered backup is damaged, and you must take a new backup.
  SSH_UNREACHABLE: >-
    Check the host name, route and firewall. If the delivery host has been lost in a disaster, continue with
    `fail_over`. If the store reaches a DR node at another address or port, set `dr_restore_push_address` and
    `dr_restore_push_port`.
  TRUNCATED: Check the delivery host's disk, and take a new backup.
  VARIABLE_UNREADABLE: >-
    Define the missing variable, or pass the setting with `-e`. If the value is in a vault, add `--ask-vault-pass`. If
    the vault password is lost, pass each secret with `-e`, or pass empty values: `-e vault_dsm_api_key= -e
    vault_dsm_recovery_scp_password=`. If you leave a secret empty, the playbook prints the overrides that you need to
    continue without it. If the password is lost and your site does not use SGX, also [copy the Kubernetes secrets to
    the DR node](../options/without-sgx.md#in-a-disaster) and add `-e dsm_secrets_content=`.
