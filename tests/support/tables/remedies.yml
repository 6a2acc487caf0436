# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The codes that docs/reference/codes.md lists. Each has its meaning, followed by any advice that its message does not give.
# A code needs a row if it can be overridden anywhere, if the manual mentions it, or if it needs more than its message.
---
Refusals that you can override:
  API_KEY_MISSING: >-
    A rehearsal requires `dsm_api_key`, which is not set. Create the [canary app](../first-day.md#2-create-the-canary-app-and-a-vault), and set
    `dsm_api_key`.
  ARGUMENT_MISSING: According to its help text, `sdkms-cluster` requires an argument that is missing from the command.
  AUDIT_AMONG_BACKUPS: The settings would deliver audit log backups to the same directory as database backups.
  AUDIT_LOG_LOST: The backups exclude the audit log, and no separate audit log backup is configured.
  BACKUP_IN_FLIGHT: >-
    A backup job is already running. Its backup would contain older data than a backup started now. If the job is not a backup job, correct the pattern in
    `dsm_backup_scheduled`.
  BACKUP_KEY_UNKNOWN: The rehearsal's `config.yaml` contains unknown keys that may configure backup delivery.
  BACKUP_WAS_CHOSEN: The previous failover run requested a specific backup, but this run would restore the newest backup.
  BAD_SOURCE: The path configured for a backup source (a delivery host or bucket) cannot be used.
  BEHIND: >-
    A store lacks backups that the other store has. In the readiness report, a second store has no backup within the RPO target, or cannot be read. Run
    `replicate_backups`, and [schedule it](../options/second-store.md).
  BELOW_MINIMUM: >-
    The cluster would have too few nodes to survive a node failure. Add nodes with `expand_cluster` first. If you are replacing a node, specify a new node
    that is not yet a member.
  CANARY_NOT_IN_BACKUP: The backup was taken before the canary keys were created, so restoring it cannot prove that production's keys can be decrypted.
  CANARY_NOT_PROVED: >-
    The canary check could not be run, or did not prove that the keys can be decrypted. Use the API key that was valid when the backup was taken.
    Alternatively, log in to DSM on the DR node, test a few keys yourself, and then override the refusal.
  CHOICE_IN_INVENTORY: >-
    The inventory contains a decision for a single run, such as an override or the backup to restore. Remove [the
    line](recovery.md#choices-left-in-the-inventory) from the inventory, and pass the value with `-e` when you need it.
  CLIENTS_ELSEWHERE: >-
    The playbook cannot confirm that clients are using the cluster that it regards as production. Find out which cluster clients are using. If they are
    using a different cluster, [declare that cluster as production](safety.md#which-cluster-is-production).
  CLOCK_SKEW: >-
    The store's clock differs from the clock on the controller or a delivery host, or a backup is dated in the future. Correct the clock identified in the
    message, then take a new backup.
  COMMAND_NAMES_OTHER_HOST: A command in the inventory refers to a host other than this run's target.
  CONFIG_DIFFERS: The nodes have different versions of `config.yaml`, so outdated settings might be applied.
  CONFIG_HAS_SERVICE_ADDRESS: >-
    The new cluster's `config.yaml` contains production's service address, which the new cluster would take over. The code is also reported if that
    address cannot be replaced with `recovery_address`. Set `recovery_address` to [a free address at the DR site](appliance.md#the-virtual-address).
  CONFIG_MISSING: >-
    The node has no `config.yaml` at `dsm_config_path`, or does not have the separate [file for a restored cluster](appliance.md#the-virtual-address).
    Copy production's `config.yaml` to the node. Alternatively, override the refusal to use the file from another DR node or a spare node.
  CONTROL_HOST_MISSING: Some variables point to `localhost`, which in this job is an execution environment (a container that is discarded when the job ends).
  COPIES_NOT_SHOWN: >-
    The `check_setup` playbook cannot determine whether every node holds all the data. An override only hides the finding. Run `nodetool status KEYSPACE`,
    and check that each node owns 100 % of the data.
  COPIES_UNKNOWN: >-
    The database does not report which nodes hold replicas of the data, so removing a node may cause data loss. Check
    [replication](moves.md#copies-of-the-data) yourself before you override the refusal.
  CREATOR_SILENT: >-
    The node on which the rehearsal cluster was created has not reported its state. The module therefore cannot rule out that clients have been redirected
    to the cluster.
  CRON_TIME_ZONE: The `cron_schedule` setting includes a time zone, which DSM 4.31 and later do not support.
  DATACENTER_MISSING: The other nodes have data centre labels, but `dsm_datacenter` is not set for this node.
  DIRECTORY_REUSED: >-
    A restored cluster would deliver its backups to production's directory. An override only hides the finding. Set `dsm_recovery_backup` to a separate
    destination. Until you do, readiness is *at risk*.
  DROP_USER_TAKEN: >-
    The account that DSM would use to deliver backups already exists, or the host has another cluster's drop box. The account may also be used for another
    purpose. Give each cluster [its own account](backups.md#one-account-per-cluster). Override the refusal only if no other cluster uses the account.
  EMPTY_PART: A directory in the delivered backup is empty.
  EXTRA_FILE: >-
    A backup's directory contains a file that is not in its manifest. Remove the file, and find out what is writing to the store. The backup can still be
    restored.
  FOREIGN_BACKUP: The backup and the event log belong to different clusters. Choose a backup that was taken from this cluster.
  HALF_DONE: A restore stopped before all of its steps were complete.
  HOST_KEY_CHANGED: >-
    The SSH host key differs from the known key. To override this refusal, you must specify the new fingerprint or the host name. Verify the new
    fingerprint on that host's console, then run the printed command.
  HOST_KEYS_UNCHECKED: >-
    AWX jobs do not check SSH host keys. A job can override this refusal, but `awx_setup` cannot. Give AWX [the host
    keys](../options/awx.md#ssh-host-keys).
  INCOMPLETE: A part of the backup, such as a bundle, is missing or damaged.
  INCONSISTENT: The fields of a document in the store contradict each other, or the event log's checkpoint file did not match the log.
  ISOLATION_STAYS: >-
    A node will remain isolated from clients until its network isolation is removed. If a rehearsal left the node isolated, rerun the rehearsal, which
    cleans up the node first. If the cause is that `dsm_unisolate_argv` is not set, run the restore without `dsm_open_service`. Then remove the isolation
    manually and override the refusal.
  ISOLATION_UNDECLARED: Isolation cannot be checked because no production endpoints are declared.
  ISOLATION_UNPROVED: >-
    The node's test connection to production failed in a way that does not prove isolation, for example because it was rejected instead of timing out. The
    code is also reported if the isolation rules are missing from the node's firewall. Configure the firewall to drop packets instead of rejecting them.
    Override the refusal only if you know that the rejections come from the firewall.
  IS_IT_OFF: None of the hosts that were queried can reach production. However, production may still be running and serving clients elsewhere.
  JOB_TRIAL_FAILED: >-
    A host login, sudo or the vault does not work in the environment in which the scheduled jobs run. Give the jobs [the settings that are missing from
    cron's environment](schedule.md#what-a-job-gets). If the cause is a host that is temporarily down, override the refusal.
  JOIN_HALF_DONE: >-
    The join command failed after the node had entered the cluster, and DSM is not working on the node. Fix the cause of the vendor's error. Then override
    the refusal, which [removes the node, wipes it and joins it again](moves.md#if-dsm-does-not-start-on-a-new-node).
  JOIN_UNKNOWN: >-
    There is no record that the backup contains a master key sealed for this node. Pass the backup's `sealed_for` field to the `restore` module, or
    override the refusal to try the backup anyway.
  KEY_DID_NOT_OPEN: >-
    The node tried to decrypt the backup's master key and failed. Rerun the command to try an older backup. Alternatively, use another DR node, or [record
    a master key rotation](../daily-operation.md#after-a-rotation-of-the-master-key).
  LARGE_EXPIRY: >-
    A large part of the backup history has expired at once. Deletion of the expired backups is put on hold for 30 days. Check the [retention
    settings](retention.md#a-large-expiry-waits). If you override the hold, `prune_backups` will delete the expired backups immediately.
  LATE: >-
    A scheduled backup has not arrived. Run `ship_backups`, which ships any waiting backups or reports why there are none. In a disaster, continue with
    `fail_over`.
  LEDGER_BROKEN: The event log is damaged, so events after the damage are ignored. Repair [the event log](../troubleshooting.md#the-event-log-is-damaged).
  LEDGER_MISSING: This run has not read the event log, so production's fingerprint and members are unknown.
  LEDGER_ROLLED_BACK: >-
    A stored backup refers to events that are no longer in the event log. Save the current `ledger.jsonl`, then replace it with the newest copy that you
    have. Do not use the file from the second store, because each store keeps its own log. If no copy contains the missing events, repair [the event
    log](../troubleshooting.md#the-event-log-is-damaged).
  LOST: >-
    A stored backup has disappeared without being pruned. If you have a copy of the missing files, put them back. Otherwise, find out what deleted them,
    and run the printed command to record the loss.
  MEMBERSHIP_CHANGING: >-
    A node is joining or leaving the cluster, because another playbook run is in progress or was interrupted. Wait for the other run to finish. If that
    run was interrupted, rerun its command.
  MEMBERSHIP_UNKNOWN: The run cannot determine whether the host is a cluster member.
  MEMBER_SILENT: >-
    A member of the restored cluster is unreachable. It cannot be wiped, so the restored data would remain on it. If you override the refusal, rerun
    `abort_recovery` when the node is reachable again.
  NEWER_BACKUP: >-
    A backup newer than the restored backup exists, or the restored backup is too old to meet the RPO target (`dsm_target_data_loss`). If you override the
    refusal, you will lose [everything written after the restored backup was taken](recovery.md#the-check-for-data-loss). You cannot override it in a
    rehearsal.
  NEWER_RECOVERY: >-
    Another restored cluster has, or may have, data that this cluster lacks. Its data may be newer, or clients may have written to it. The playbook
    assumes that they may have done so unless it can confirm that the other cluster is still isolated. The code is also reported if the two clusters were
    restored after the same disaster from backups of different clusters. Redirect clients to the other restored cluster. If the two clusters were restored
    from backups of different clusters, first [decide which data clients need](recovery.md#if-there-are-several-restored-clusters).
  NODE_NAME_UNKNOWN: No cluster member has this name, which may be mistyped. Overriding this refusal does not wipe anything.
  NODE_UNKNOWN: The node holds a cluster that neither the backup store nor the cluster's own nodes can identify. Overriding this refusal wipes the cluster.
  NOT_ATTESTED: >-
    An operator must confirm a fact before the run can continue. For example, before a restored cluster is wiped, an operator must confirm that no client
    has written to it.
  NOT_CONFINED: The store's SSH key cannot be confined to one directory, because its user cannot run Python.
  NOT_KEPT: The node's database cannot be copied before a wipe or restore, for a reason other than lack of space.
  NOT_READ: A host's state could not be read.
  NOT_REPLICATED: This store has never replicated from the other store.
  NOT_SERVING: >-
    DSM did not start on the node within the time limit. Rerun the command to wait again for up to `dsm_start_timeout`. In a move or replacement, you can
    [continue without DSM on that node](moves.md#if-dsm-does-not-start-on-a-new-node).
  NO_BACKUP: >-
    The store has no usable backup. Run `ship_backups`. Alternatively, if production is operational, run `prepare_dr_node`. If the backups are damaged,
    repair them and run `verify_backups`. If you override the refusal, the playbook will try a backup that the node may be unable to decrypt.
  NO_RCLONE: The store does not have the Python packages needed to read buckets (boto3 and azure-storage-blob).
  NO_SPACE: >-
    The node has too little free space for the backup, or for the copy of its database that is made before a wipe or restore. The code is also reported if
    the free space cannot be determined. If the copy that is made before a wipe does not fit, set `kept_path` to a directory on the same mount as
    `database_path`, so that [the copy](safety.md#copies-of-wiped-databases) can use hard links.
  OLDER_THAN_JOIN: The backup was taken before the node joined. Use a later backup, or use the DR node for which this backup was taken.
  ONLY_COPY: >-
    The restored cluster that would be wiped may hold data that exists nowhere else. Find out whether clients have written to the restored cluster. If
    they have, do not wipe the cluster.
  OTHER_BACKUP_RESTORED: >-
    The node has already restored a different backup from the one that you requested. Omit `dsm_backup_id` to keep the restored backup, or [start
    over](../failover.md#it-was-the-wrong-backup).
  OTHER_LEDGER_BROKEN: The other store's event log is damaged. If you override the refusal, backups are replicated, but events are not.
  OTHER_LEDGER_ROLLED_BACK: The other store's event log has lost events since the last check.
  OTHER_STORE: >-
    The store has no record of the current production cluster, because the store is an old copy or its disk is not mounted. Mount the store's disk, or
    select the other store with `dsm_store_group`.
  PARTIAL_LABELS: Some nodes would be left without a data centre label.
  PARTS_MISSING: >-
    The delivered backup has fewer parts than the cluster has members, or fewer files than previous backups. Check that DSM has delivered all parts of the
    backup, and that `layout` in `dsm_backup_source` is correct.
  PASSWORD_EXPOSED: The `config.yaml` file contains a password and is readable by other users.
  PEER_NOT_MEMBER: The peer (the node through which the host would join) is not a member of the cluster.
  PLATFORM: >-
    The node's copy of the master key was sealed for hardware that the node no longer has. Use the machine for which the backup was taken. If production
    is operational, prepare the node again.
  PRODUCTION_ELSEWHERE: >-
    A reachable node belongs to a production cluster that is unknown to both the store and the inventory. There may have been a failover that this store
    did not record. Before you override the refusal, check whether clients are using that node. If they are, an override will cause their writes to be
    lost.
  PRODUCTION_RESTORED: Production has already been restored, and the restored cluster is responding.
  PROVENANCE: The only evidence that the newest backup belongs to this cluster is the delivery host from which it came.
  REDIRECTS_AWAY: >-
    Production is at the home site, but the only configured redirection steps would send clients to the DR site. Set
    [`dsm_home_service_steps`](moves.md#which-steps-redirect-clients).
  REDIRECT_FAILED: A client redirection step has failed or would fail.
  REHEARSAL_NOT_ALLOWED: >-
    Rehearsals are not enabled in the inventory (`dsm_rehearsal_allowed`). Set the variable to `true` if your organisation allows a working copy of
    production's keys on the DR node. Only `check_setup` continues without it.
  RELABEL: >-
    A node that holds data would move to another data centre. Follow [the steps for moving a
    database](../options/read-only-mode.md#label-the-data-centres).
  RELABEL_STEPS_MISSING: Databases must move to another data centre, but `dsm_relabel_steps` is not set.
  REPLACED_DATA: >-
    The restored data comes from a former production cluster. It does not include the writes made to the cluster that replaced the former one. Use a DR
    node that was prepared for the current production cluster.
  RETENTION_UNCLEAR: >-
    An age limit for deleting backups from the store or the delivery hosts may be shorter than you intended. For example, `30` has no unit, and `6m` could
    be meant as six months rather than six minutes.
  RETIRED_MEMBER: >-
    The node that would be wiped holds data from a former production cluster. There may be no other copy of this data. Run `save_former_production` first,
    then give your name with `dsm_attested_by`.
  RING_NOT_SHOWN: The `check_setup` playbook cannot read the database ring. An override only hides the finding.
  RING_UNKNOWN: >-
    The database ring cannot be read. If you override this refusal, the playbook changes the labels without checking which databases must move to another
    data centre.
  SAME_DATACENTER: Reports whether the store, a standby node or a restored cluster's delivery host is in the same data centre as production.
  SCP_PROTOCOL: >-
    A restored cluster's backup account may refuse the nodes' `scp`, and no operator has attested that this DSM version uses SFTP. Ask Fortanix support
    whether DSM uses SFTP. Then [attest it, or change the account's sshd rule](backups.md#an-older-scp).
  SCHEMA_CHANGED: The database schema changed while the snapshots were being taken.
  SCHEMA_SPLIT: The database nodes have different schemas, so their snapshots would be inconsistent.
  SECRETS_ENCRYPTED: The Kubernetes secrets file is still encrypted. Decrypt [the secrets](../options/without-sgx.md) first.
  SECRETS_INVALID: >-
    The Kubernetes secrets file does not contain any secrets. Decrypt [the secrets](../options/without-sgx.md) again with a matching certificate and key.
  SECRETS_MISSING: >-
    The Kubernetes secrets file is empty or unreadable. Copy [the secrets](../options/without-sgx.md#in-a-disaster) to the DR node, or store them in the
    vault.
  SECRETS_NOT_KEPT: >-
    A restore requires the Kubernetes secrets, but the store has no current copy of them. The readiness report also accepts a copy in the vault.
  SECRETS_NOT_RESTORED: A restore requires the Kubernetes secrets, but no restore step uses them.
  SERVICE_ANSWERS: An unidentified cluster is serving clients through the service name.
  SERVICE_LEADS_HERE: >-
    The service name points to this node, so clients may be using its cluster. Point the service name to another address. In a failover, you can override
    the refusal instead if the name was redirected before the restore and the isolation is keeping clients out. You cannot override the refusal if the
    node would be wiped.
  SERVICE_UNREACHABLE: >-
    Clients were redirected, but the service is not responding at the address that they use. Override the refusal only if a client can log in.
  SHARED_DIRECTORY: >-
    Two clusters deliver backups to this directory. If you override this refusal, a backup may be attributed to the wrong cluster. Give the restored
    cluster [its own directory](backups.md#confine-the-account-of-a-recovery), or take a new backup.
  SHRUNK: The backup is much smaller than previous backups.
  SOURCE_EMPTY: The delivery host or bucket contains no backups, or the file to be stored is empty.
  SOURCE_SKIPPED: >-
    A delivery host, bucket or delivered backup was skipped because it is not known to belong to production. If production now delivers its backups to
    that location, run `ship_backups` once with the `SHARED_DIRECTORY` override. Otherwise, run `save_former_production`.
  SOURCE_UNREADABLE: A file or directory on the delivery host or in the bucket cannot be read.
  STALE: >-
    The newest backup, or the newest backup that a DR node can decrypt, is too old. Run `ship_backups`, which ships any waiting backups or reports why
    there are none. In a disaster, continue with `fail_over`.
  STILL_FAILED: The backup failed an earlier verification, and this run did not verify it again.
  STORE_FILE_SYSTEM: The store's file system lacks a required feature.
  STORE_FULL: >-
    The store does not have enough free space for the next backup or, in a readiness report, for the next week. Enlarge the file system, or remove other
    files from it. If you run `prune_backups` with this override, it deletes good backups to [make room](retention.md#a-full-store) for one new backup.
  STORE_NOT_WRITABLE: >-
    The run cannot record its steps because the store is not writable. You can override this refusal only after the run has finished its steps.
  STORE_TOO_SMALL: The store is too small for the backups that the retention policy keeps.
  STORE_UNREADABLE: >-
    The store is unreachable or unreadable, so the playbook cannot check whether it holds a newer backup, or a damaged `store.json` cannot be rebuilt. Use
    the second store with `-e dsm_store_group=dsm_second_store`. If you override the refusal instead, rerun the command when the store is available again.
  STRANDED_MEMBER: >-
    The node is a production member that is cut off from the other members. It may hold the last copy of production's data. Use another DR node if
    possible, or contact the vendor. Overriding this refusal wipes the node.
  STRAY_FILE: A delivered backup contains unexpected files, such as other backups or files outside the per-node directories.
  SUSPECT: >-
    The backup is unusual compared with earlier backups. The store keeps it, but does not rely on it until an operator clears it. Find out why the backup
    differs from the others. If the backup is good, [clear its suspect status](../troubleshooting.md#a-backup-is-suspect).
  SUSPECT_NO_ROOM: >-
    A suspect backup does not fit in the store, so it has been left on the delivery host or in the bucket. The run reports `STORE_FULL` and offers this
    code as the override.
  TEMPLATE_MISSING: A required command, setting or file is missing.
  TOKEN_EXPIRED: The join token has expired according to this host's clock.
  TOO_FEW_COPIES: A database keyspace has too few replicas, or would have too few after this step. Set [`dsm_replication_steps`](moves.md#copies-of-the-data).
  TOO_FEW_NODES: Production or the restored cluster has too few nodes to survive a node failure.
  TOO_FEW_SPARES: There are fewer than three DR nodes and spare nodes in total, but a restored cluster needs three.
  TOO_FEW_WITNESSES: Too few members have reported their state in this run.
  TOO_SMALL: >-
    A delivered file or directory is far smaller than the largest one in its directory. If the file or directory is not a backup, add its name to
    `dsm_backup_exclude`.
  UNFINISHED_PART: The name of a file in the delivered backup indicates that the file is incomplete.
  UNLABELLED: The nodes have no data centre labels, so read-only mode is unavailable.
  UNPACKS_TOO_LARGE: The unpacked backup would be larger than the limit, which is 128 MiB plus a hundred times the backup's size.
  UNRECORDED: The event log has no record of a backup in the store.
  UNSEEN: The other store has not been checked recently enough.
  UNVERIFIED: The backup has never been verified in the store. Run `verify_backups`.
  VARIABLE_TYPE: >-
    A variable has the wrong type, possibly because of how YAML interpreted its value. Write the value as shown in [Variables](variables.md). If the value
    is meant as text, put quotes around numbers and around words such as `NO`.
  VARIABLE_UNKNOWN: A variable or one of its keys is not recognised, and may be mistyped. See [Mistyped names](variables.md#mistyped-names).
  VERSION: >-
    The node's DSM version differs from that of the cluster or backup. A sealed master key can be used only with the version for which it was sealed.
    Install the correct DSM version on the DR node, or use another DR node. If a DR node has already joined production, it stays a member until you
    correct its version and rerun `prepare_dr_node`.
  VERSION_UNKNOWN: >-
    The node's DSM version is unknown or was not recorded. Set `dsm_version_argv` to a command that prints an empty node's DSM version, or compare the
    versions yourself.
  WAS_OPENED: >-
    Clients may have written to the cluster on this host. In a playbook, you can override this refusal only with the token that it prints. Find out
    whether clients have written to the cluster. Only after you have checked, run the printed command, which includes [the
    token](safety.md#if-clients-may-have-reached-the-cluster).
  WRITES_MISSING: >-
    A former production cluster or a restored cluster has no up-to-date final backup, so the latest data that clients wrote to it would be lost. Start
    more than half of a former production cluster's nodes, then run `save_former_production`. Overriding the refusal wipes the cluster without a final
    backup.
  ZERO_LENGTH_PART: A file in the delivered backup is empty (zero bytes).
Other refusals and errors:
  ANOTHER_CLUSTER: >-
    The store belongs to another cluster, or to another recovery of this cluster. Give each cluster [its own
    `dsm_store_path`](../options/existing-inventory.md#one-store-host-for-several-clusters). If two stores record different recoveries, follow the
    instructions in the summary.
  API_*: >-
    An API request failed. `API_STATUS` indicates an HTTP error, and `API_BODY` indicates an unexpected response. `API_SECOND_FACTOR` means that the login
    requires a second factor. `API_REFUSED`, `API_TIMEOUT`, `API_UNRESOLVED`, `API_NO_ROUTE`, `API_RESET` and `API_TLS` are connection failures. If
    `API_STATUS` reports HTTP status 401, correct `dsm_api_key`. For the other codes, check the address, route and firewall mentioned in the message.
  ARCHIVED: An object in the bucket is archived, and cannot be read until it is restored.
  CONFIRM_MISMATCH: >-
    The host name does not match the expected name. The expected name is taken from the `confirm` option, `dsm_node_name` or the inventory, in that order.
    Check that this is the right machine. If so, [set `dsm_node_name`](../options/existing-inventory.md#names-of-hosts).
  CORRUPT: >-
    A file's SHA-256 has changed since it was stored. Run `verify_backups`, and then `ship_backups`, which fetches the backup again if the delivery host
    still has it.
  DAMAGED: The backup is damaged, or cannot be read back. Repair the backup from the [second store](../options/second-store.md), or restore another backup.
  DELIVERY_FAILED: >-
    A test delivery to `dsm_recovery_backup`, or with a new login in `dsm_backup`, failed. Fix [the reported
    problem](readiness.md#the-destination-of-a-restored-cluster), then run `check_setup` or `configure_backup`.
  HEARTBEAT_FAILED: >-
    The monitor did not accept the heartbeat request, or could not be reached. Check `dsm_heartbeat_url` and [the jobs' proxy
    settings](schedule.md#a-proxy).
  HOST_UNREACHABLE: >-
    Ansible cannot run commands on a host. The affected host may be the one that runs your site's own commands (`dsm_control_host`). Repair the
    connection. If the host that runs your commands has been lost, specify another host in `dsm_control_host`.
  INVENTORY_OUTDATED: The inventory still lists the former production cluster as production.
  KEY_ROTATED: >-
    The master key was rotated, and there is no evidence that the node has the new key. Use a DR node that was prepared after the rotation. If production
    is operational, prepare this node again.
  LABELLED_LATE: >-
    A node was given a data centre label after its database had started in another data centre. The node may fail to restart. Move the database with
    [`dsm_relabel_steps`](../options/read-only-mode.md#label-the-data-centres) before that node restarts.
  LEFTOVER: >-
    The host that would join the cluster has leftover data, which could corrupt the cluster's database. Check that this is the right host, then wipe it
    with the `cluster_reset` module. Never reset it manually.
  LISTED_TWICE: The source lists a name more than once. Delete or rename one of the two objects.
  LOCKED: Another run is working on this part of the store, or on this copy.
  MASTER_KEY: >-
    Reports whether a DR node can decrypt DSM's scheduled backups. Run `ship_backups` after a scheduled backup, then run `rehearse`. Alternatively, use
    [`dsm_attested`](readiness.md#where-each-fact-comes-from) to declare that the node can decrypt these backups.
  NODE_IN_USE: >-
    The node is in use. It is a cluster member, or another run has created or wiped a cluster on it. Find out who is using the node, and check its state
    with `cluster_status`. Alternatively, choose another host.
  NODE_MACHINE: >-
    Reports whether a DR node is still the machine for which the master key was sealed. Install `dmidecode` on the node, run a rehearsal, or use
    [`dsm_attested`](readiness.md#where-each-fact-comes-from) to declare that the hardware has not changed.
  NODE_RELEASE: >-
    Reports whether a DR node or spare node that does not report its DSM version has the right one. Set `dsm_version_argv`, run a rehearsal, or use
    [`dsm_attested`](readiness.md#where-each-fact-comes-from) to declare the node's DSM version.
  NOT_ALL_DATA: >-
    Some nodes hold only part of the data. As a result, it takes fewer node failures than expected to stop writes or to lose data. Raise the [replication
    factor](moves.md#copies-of-the-data) until each node owns 100 % of the data.
  NOT_ISOLATED: The host can reach production. Correct [the isolation](../options/isolation.md) so that the node cannot reach any production address.
  NOT_SEALED: The backup has no copy of the master key for this node. Use the DR node for which the backup was taken.
  PLAIN_SECRETS: Inventory files contain plain-text secrets, which must not be included in a recovery kit.
  QUORUM_LOST: >-
    The cluster has no quorum, or this step would cause it to lose its quorum. Start other nodes first. If [too many are
    lost](../options/quorum.md#when-too-many-nodes-are-lost), fail over.
  REDIRECT_BY_HAND: Clients must be redirected manually. Make the change that the summary describes, then rerun the command.
  REFUSED: The module refused to act. The message lists the reasons.
  SECRETS_EXPOSED: >-
    The decrypted Kubernetes secrets are in a file that other users can access, or that remains on the DR node. Store the secrets in [the
    vault](../options/without-sgx.md), run a rehearsal, and then delete the file.
  SELECTION_AMBIGUOUS: >-
    A variable that selects hosts has different values on different hosts, so the playbook cannot determine where to run. Give the variable a single
    value, or [choose the cluster](../options/existing-inventory.md#several-clusters-in-one-inventory).
  SOURCE_HASH: >-
    A transferred file does not match the hash that the delivery host or bucket reported. Rerun the command. If it fails again, the delivered backup is
    damaged, and you must take a new backup.
  SSH_UNREACHABLE: >-
    The SSH server cannot be reached. Check the host name, route and firewall. If the delivery host has been lost in a disaster, continue with
    `fail_over`. If the store reaches a DR node at another address or port, set `dr_restore_push_address` and `dr_restore_push_port`.
  TRUNCATED: An archive is incomplete, or a file in it does not match the digest that Cassandra wrote. Check the delivery host's disk, and take a new backup.
  VARIABLE_UNREADABLE: >-
    A variable refers to an undefined variable, or to a vault that has not been unlocked. Define the missing variable, or pass the setting with `-e`. If
    the value is in a vault, add `--ask-vault-pass`. If the vault password is lost, pass each secret with `-e`, or pass empty values: `-e
    vault_dsm_api_key= -e vault_dsm_recovery_scp_password=`. If you leave a secret empty, the playbook prints the overrides that you need to continue
    without it. If the password is lost and your site does not use SGX, also [copy the Kubernetes secrets to the DR
    node](../options/without-sgx.md#in-a-disaster) and add `-e dsm_secrets_content=`.
