# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The meaning of every error, refusal and finding code. remedies.yml selects those that docs/reference/codes.md lists.
# Each code has one meaning. If overriding it would carry a different risk in another place, that place needs its own code.
---
Plans:
  BACKUP_NOT_APPLIED: Production's `config.yaml` contains backup settings that were never applied.
  BACKUP_NOT_CONFIGURED: Production has no backup destination.
  BACKUP_TOO_OLD: The backup store has no verified production backup that is recent enough to meet the RPO target (`dsm_target_data_loss`).
  BACKUP_WAS_CHOSEN: The previous failover run requested a specific backup, but this run would restore the newest backup.
  BELOW_MINIMUM: The cluster would have too few nodes to survive a node failure.
  CANARY_NOT_IN_BACKUP: The backup was taken before the canary keys were created, so restoring it cannot prove that production's keys can be decrypted.
  CATALOGUE_UNREADABLE: The backups in the store cannot be listed.
  CLIENTS_ELSEWHERE: The playbook cannot confirm that clients are using the cluster that it regards as production.
  CLUSTER_UNKNOWN: The cluster cannot be identified from the reachable hosts or the event log.
  COPIES_UNKNOWN: The database does not report which nodes hold replicas of the data, so removing a node may cause data loss.
  DATACENTER_MISSING: The other nodes have data centre labels, but `dsm_datacenter` is not set for this node.
  ISOLATION_STAYS: A node will remain isolated from clients until its network isolation is removed.
  IS_IT_OFF: None of the hosts that were queried can reach production. However, production may still be running and serving clients elsewhere.
  MEMBERSHIP_CHANGING: A node is joining or leaving the cluster, because another playbook run is in progress or was interrupted.
  MEMBER_SILENT: A member of the restored cluster is unreachable. It cannot be wiped, so the restored data would remain on it.
  NAME_TAKEN: Another machine has the same name as a cluster member.
  NEWER_BACKUP: A backup newer than the restored backup exists, or the restored backup is too old to meet the RPO target (`dsm_target_data_loss`).
  NEWER_RECOVERY: >-
    Another restored cluster has, or may have, data that this cluster lacks. Its data may be newer, or clients may have written to it. The playbook
    assumes that they may have done so unless it can confirm that the other cluster is still isolated. The code is also reported if the two
    clusters were restored after the same disaster from backups of different clusters.
  NODE_HOLDS_RECOVERY: The node holds a restored cluster, which this run will not wipe.
  NODE_IN_PRODUCTION: The node is a member of production.
  NODE_IN_USE: The node is in use. It is a cluster member, or another run has created or wiped a cluster on it.
  NODE_SERVES: The node that would be wiped is serving production clients.
  NODE_UNKNOWN: The node holds a cluster that neither the backup store nor the cluster's own nodes can identify. Overriding this refusal wipes the cluster.
  NODE_UNREADABLE: A required node is unreachable, or its state cannot be read.
  NOT_ATTESTED: >-
    An operator must confirm a fact before the run can continue. For example, before a restored cluster is wiped, an operator must confirm that no client
    has written to it.
  NOT_A_RECOVERY: The cluster is a current or former production cluster, so it cannot be treated as a recovery and cancelled.
  NOT_FENCED: The former production cluster is still responding, or there is no evidence that it is powered off.
  NOT_OBSERVED: The hosts have not been queried since the last change.
  NOT_RESTORED: The node does not hold a restored cluster, so clients cannot be redirected to it.
  NO_FORMER_PRODUCTION: No host from a former production cluster is responding.
  NO_HEALTHY_MEMBER: The step requires a cluster with a quorum, but too few of the cluster's nodes are responding.
  NO_PROGRESS: A step finished without having the expected effect on the hosts.
  ONLY_COPY: The restored cluster that would be wiped may hold data that exists nowhere else.
  OTHER_BACKUP_RESTORED: The node has already restored a different backup from the one that you requested.
  OTHER_NODE_DOWN: Another node in the cluster is down.
  OTHER_STORE: The store has no record of the current production cluster, because the store is an old copy or its disk is not mounted.
  PRODUCTION_ELSEWHERE: A reachable node belongs to a production cluster that is unknown to both the store and the inventory.
  PRODUCTION_RESTORED: Production has already been restored, and the restored cluster is responding.
  PRODUCTION_SILENT: The playbook cannot confirm that production is operational, so the node may still be needed for a failover.
  QUORUM_LOST: The cluster has no quorum, or this step would cause it to lose its quorum.
  RECOVERY_ELSEWHERE: The restored cluster is not on the specified node.
  REDIRECTS_AWAY: Production is at the home site, but the only configured redirection steps would send clients to the DR site.
  REPLACED_DATA: The restored data comes from a former production cluster. It does not include the writes made to the cluster that replaced the former one.
  RESTORED_ELSEWHERE: A restored cluster's keys must be checked on the node that restored the backup.
  RETIRED_MEMBER: The node that would be wiped holds data from a former production cluster. There may be no other copy of this data.
  SERVICE_ANSWERS: An unidentified cluster is serving clients through the service name.
  SERVICE_LEADS_HERE: The service name points to this node, so clients may be using its cluster.
  SOURCE_UNREACHABLE: The delivery host is unreachable.
  STILL_LISTED: A cluster still lists the host as a member.
  STORE_NOT_READY: The store cannot read from the delivery host.
  STORE_NOT_WRITABLE: The run cannot record its steps because the store is not writable.
  STORE_UNREADABLE: >-
    The store is unreachable or unreadable, so the playbook cannot check whether it holds a newer backup,
    or a damaged `store.json` cannot be rebuilt.
  STRANDED_MEMBER: The node is a production member that is cut off from the other members. It may hold the last copy of production's data.
  TOO_FEW_COPIES: A database keyspace has too few replicas, or would have too few after this step.
  TOO_MANY_TRIES: The node could not decrypt any of the backups that were tried, and the `dsm_tries` limit has been reached.
  WRITES_MISSING: A former production cluster or a restored cluster has no up-to-date final backup, so the latest data that clients wrote to it would be lost.

Playbook results:
  APPLIANCE_DIFFERS: The `test_dr_node` playbook found that the appliance does not behave as the collection assumes.
  NODES_MISSING: Some nodes did not rejoin the cluster.
  NO_APPLIANCE: The `check_appliance` playbook could not read any host that has `sdkms-cluster`.
  NOT_GOLDEN: The playbook cannot confirm that any of the shipped backups was taken while the DR node was a member.
  NOT_RECORDED: The store has no complete record of this rehearsal or recovery.
  REDIRECT_BY_HAND: Clients must be redirected manually. Make the change that the summary describes, then rerun the command.
  REDIRECT_FAILED: A client redirection step has failed or would fail.
  REDIRECTION: Reports whether the client redirection task files worked in their last rehearsal, and what remains untested.
  SERVICE_UNREACHABLE: Clients were redirected, but the service is not responding at the address that they use.
  WATCHER_FAILED: The quorum watcher's first run failed, or its reports remain undelivered.

Checks before a node is changed:
  ADDRESS_MISMATCH: The host does not have the address specified in the inventory.
  ALREADY_MEMBER: The host is already in a cluster.
  ALSO_DEAD_ALIVE: A node that was declared dead is running.
  ARGUMENT_MISSING: According to its help text, `sdkms-cluster` requires an argument that is missing from the command.
  CAUSE_UNKNOWN: The reason given for the reset in the `because` option is not valid.
  CHANGE_IN_PROGRESS: A node is joining, leaving or moving in the database ring.
  CONFIG_HAS_SERVICE_ADDRESS: >-
    The new cluster's `config.yaml` contains production's service address, which the new cluster would take over. The code is also reported if that address
    cannot be replaced with `recovery_address`.
  CONFIRM_MISMATCH: >-
    The host name does not match the expected name. The expected name is taken from the `confirm` option, `dsm_node_name` or the inventory, in that order.
  CONFIRM_MISSING: The run would change a host irreversibly, but `dsm_confirm` does not specify that host.
  CONFIRM_OTHER_HOST: The confirmation does not specify the host that would be changed.
  CREATOR_SILENT: >-
    The node on which the rehearsal cluster was created has not reported its state. The module therefore cannot rule out that clients have been redirected
    to the cluster.
  DATA_PRESENT: The host holds cluster data that this run did not create.
  FOREIGN_MEMBER: The host and the peer (the node through which it would join) belong to different clusters.
  HOST_NOT_DECLARED: The inventory does not list the host for this task.
  ISOLATION_UNDECLARED: Isolation cannot be checked because no production endpoints are declared.
  ISOLATION_UNPROVED: >-
    The node's test connection to production failed in a way that does not prove isolation, for example because it was rejected instead of timing out. The
    code is also reported if the isolation rules are missing from the node's firewall.
  IS_PRODUCTION: The cluster or the cluster data on the host belongs to production.
  IS_RECOVERY: The cluster on this host was restored by a failover, not a rehearsal, so clients may be using it.
  LAST_NODE: The node is the only member of its cluster.
  LEDGER_MISSING: This run has not read the event log, so production's fingerprint and members are unknown.
  LEFTOVER: The host that would join the cluster has leftover data, which could corrupt the cluster's database.
  MARKER_FOREIGN: The cluster's marker, which shows that this collection created the cluster, was written for another host.
  MARKER_INVALID: The cluster's marker, which shows that this collection created the cluster, has no run ID.
  MEMBERSHIP_UNKNOWN: The run cannot determine whether the host is a cluster member.
  NOT_ACCEPTED: No operator has approved the restored cluster as production.
  NOT_A_DR_HOST: The inventory does not list the host as a restore target.
  NOT_A_TRIAL_HOST: The rehearsal cluster has members that are not listed as hosts for rehearsals or recoveries (`trial_hosts`).
  NOT_ISOLATED: The host can reach production.
  NOT_OUR_TRIAL: The host has no marker to show that this collection created its cluster for a rehearsal or recovery.
  NOT_PLANNED: The change is not the next step in the run's latest plan, or the role's call has been refused.
  GOAL_NOT_REACHED: A role ended without an error before it had reached its goal.
  OTHER_CLUSTER: The cluster on the host is not the intended one.
  PEER_IS_SELF: The peer (the node through which the host would join) is the host itself.
  PEER_MALFORMED: The `peer` option is neither an address nor a host name.
  PEER_NOT_MEMBER: The peer (the node through which the host would join) is not a member of the cluster.
  PEER_UNREACHABLE: The peer is not responding on any of its ports.
  ROLE_FORBIDS: The host's role in the inventory does not allow this action.
  RUN_ID_INVALID: The run ID cannot be used as a file name.
  SELF_MALFORMED: The value given as the node's own address is not a valid address with a prefix length, such as `192.0.2.11/24`.
  SELF_NOT_HERE: The address given as the node's own is not configured on this host.
  SELF_REMOVAL: A node cannot remove itself from the cluster.
  SELF_WITHOUT_MASK: The node's own address has no prefix length.
  SERIAL_MISMATCH: The host's serial number does not match the expected value.
  SERIAL_UNREADABLE: A serial number is expected, but the host's serial number could not be read.
  SERVICE_ADDRESS_INVALID: The service address is not a valid address, so it cannot be checked on the host.
  STILL_MEMBER: The host is still a member of a cluster.
  OBSERVATIONS_GIVEN: >-
    A task sets the `observations` option. Only the module's action plugin may set this option, which passes the other hosts' state to the module.
  OBSERVATIONS_MISSING: The module did not receive the other hosts' state from this run.
  TOKEN_EXPIRED: The join token has expired according to this host's clock.
  TOKEN_MALFORMED: The join token is malformed.
  TOKEN_NOT_OURS: The join token was not created by this collection.
  TOO_FEW_WITNESSES: Too few members have reported their state in this run.
  VIEWS_DIFFER: Two members report different node lists.
  WAS_OPENED: Clients may have written to the cluster on this host. In a playbook, you can override this refusal only with the token that it prints.
  WRONG_HOST: The host is not the one that was confirmed.

Creating, joining, removing and restoring:
  ALREADY_RESTORED: A backup has already been restored on the node, but it is not one of the backups that this task was given to restore.
  CREATE_INCOMPLETE: The create command finished, but the cluster is incomplete.
  FOREIGN_BACKUP: The backup and the event log belong to different clusters.
  FOREIGN_CLUSTER: The cluster on the node was not created by this collection for a recovery.
  HALF_DONE: A restore stopped before all of its steps were complete.
  HASH: The node's copy of the backup differs from the verified copy in the store.
  JOIN_FAILED: The join command finished, but the host is not a member.
  JOIN_HALF_DONE: The join command failed after the node had entered the cluster, and DSM is not working on the node.
  KEPT_COPY_LOST: The node's database was copied before the wipe, but the reset command deleted or changed the copy.
  NOT_KEPT: The node's database cannot be copied before a wipe or restore, for a reason other than lack of space.
  NOT_SERVING: DSM did not start on the node within the time limit.
  NOT_SINGLE_NODE: A restore requires a cluster that consists of this node alone.
  NOT_STAGED: The backup has not been copied to the node.
  NO_CANDIDATE: No restorable backup was specified.
  NO_CLUSTER: No cluster is responding on the node to be restored.
  NO_SPACE: >-
    The node has too little free space for the backup, or for the copy of its database that is made before a wipe or restore. The code is also reported if
    the free space cannot be determined.
  REMOVE_INCOMPLETE: The remove command finished, but the node has been only partly removed from the cluster.
  REPAIR_FAILED: The database repair failed.
  REPLICATION_FAILED: A step that changes the database's replication factor failed.
  RESET_INCOMPLETE: The reset command finished, but the node is not clean.
  SECRETS_ENCRYPTED: The Kubernetes secrets file is still encrypted.
  SECRETS_EXPOSED: The decrypted Kubernetes secrets are in a file that other users can access, or that remains on the DR node.
  SECRETS_INVALID: The Kubernetes secrets file does not contain any secrets.
  SECRETS_MISSING: The Kubernetes secrets file is empty or unreadable.
  STEPS_END_RUN: A task file has a `meta` task that would skip the run's remaining steps.
  STEPS_INVALID: >-
    A list of steps contains an unnamed step, a duplicate name or an invalid pattern. The code is also reported if a task file cannot run on this
    controller.
  UNVERIFIED: The backup has never been verified in the store.

Whether a node can decrypt a backup:
  JOIN_UNKNOWN: There is no record that the backup contains a master key sealed for this node.
  KEY_DID_NOT_OPEN: The node tried to decrypt the backup's master key and failed.
  KEY_ROTATED: The master key was rotated, and there is no evidence that the node has the new key.
  NOT_ASKED: The backup was skipped because an older backup was requested.
  NOT_MEMBER: The node may not have been a cluster member when the backup's database snapshot started.
  NOT_SEALED: The backup has no copy of the master key for this node.
  OLDER_THAN_JOIN: The backup was taken before the node joined.
  PLATFORM: The node's copy of the master key was sealed for hardware that the node no longer has.
  PLATFORM_UNKNOWN: The node's hardware was not recorded when it joined.
  SNAPSHOT_UNKNOWN: It is not known whether the backup's database snapshot started after the node joined.
  VERSION: The node's DSM version differs from that of the cluster or backup. A sealed master key can be used only with the version for which it was sealed.
  VERSION_UNKNOWN: The node's DSM version is unknown or was not recorded.

Cluster state and layout:
  API_PORT_CLOSED: A node's back end is ready, but its API port is closed.
  API_UNDECLARED: The API cannot be queried because no CA is configured to verify its certificate.
  BACKEND_PODS_UNKNOWN: No pod has the label that identifies DSM's back end (`backend_label`), so none of the nodes is considered healthy.
  CLUSTER_UNAVAILABLE: Kubernetes or the database cannot be queried on this host.
  COUNT_INVALID: The layout (the number of nodes in each data centre) contains an invalid number.
  DATABASE_PODS_UNKNOWN: No pod has the name expected for a database pod (`database_pods`), so the database cannot be read.
  EVEN_COUNT: A cluster with an even number of nodes tolerates no more failures than a cluster with one node fewer.
  FEWER_THAN_THREE_DATACENTERS: With fewer than three data centres, losing the largest will stop all writes.
  FEWER_THAN_THREE_NODES: A cluster with fewer than three nodes cannot tolerate any node failure.
  LABELLED_LATE: A node was given a data centre label after its database had started in another data centre. The node may fail to restart.
  LAYOUT_INVALID: The layout (the number of nodes in each data centre) is empty or is not a dictionary.
  MIXED_VERSIONS: The nodes are running different DSM versions, because an upgrade is in progress or was interrupted.
  NAMESPACE_AMBIGUOUS: Several Kubernetes namespaces contain pods that appear to be database pods.
  NAME_INVALID: A data centre name cannot be used as a label.
  NAME_SPELLING: The same data centre name is spelled in several ways.
  NODETOOL_FAILS: The `nodetool` command fails in every database pod.
  NODE_AMBIGUOUS: A name matches several nodes, or a node is given two labels.
  NODE_NAME_UNKNOWN: No cluster member has this name, which may be mistyped. Overriding this refusal does not wipe anything.
  NODE_NOT_READY: Kubernetes reports that a node is not ready.
  NODE_WITHOUT_RING: A Kubernetes node is missing from the database ring.
  NOT_ALL_DATA: Some nodes hold only part of the data. As a result, it takes fewer node failures than expected to stop writes or to lose data.
  ONE_SITE_DECIDES: The cluster would lose its global quorum if one data centre failed.
  PARTIAL_LABELS: Some nodes would be left without a data centre label.
  POD_NOT_READY: One of a node's pods is missing or not ready.
  RELABEL: A node that holds data would move to another data centre.
  RELABEL_STEPS_MISSING: Databases must move to another data centre, but `dsm_relabel_steps` is not set.
  RING_NOT_NORMAL: A node is down, joining, leaving or moving in the database ring.
  RING_UNKNOWN: >-
    The database ring cannot be read. If you override this refusal, the playbook changes the labels without checking which databases must move to another
    data centre.
  RING_WITHOUT_NODE: A node in the database ring is missing from Kubernetes.
  TOO_MANY_NODES: The layout has more nodes than the simulation supports.
  UNLABELLED: The nodes have no data centre labels, so read-only mode is unavailable.

Backup settings and backup jobs:
  APPLY_FAILED: The `config.yaml` file was written, but the command that applies it failed.
  AUDIT_AMONG_BACKUPS: The settings would deliver audit log backups to the same directory as database backups.
  AUDIT_LOG_LOST: The backups exclude the audit log, and no separate audit log backup is configured.
  BACKUP_IN_FLIGHT: A backup job is already running. Its backup would contain older data than a backup started now.
  BACKUP_KEY_UNKNOWN: The rehearsal's `config.yaml` contains unknown keys that may configure backup delivery.
  BACKUP_NOT_STARTED: The command that starts a backup failed.
  BACKUP_UNREADABLE: A node's backup settings cannot be read.
  CONFIG_DIFFERS: The nodes have different versions of `config.yaml`, so outdated settings might be applied.
  CONFIG_EMPTIED: A `config.yaml` file contains none of the cluster's settings, so applying it could erase them.
  CONFIG_INVALID: A line in `config.yaml` cannot be parsed.
  CONFIG_MISSING: >-
    The node has no `config.yaml` at `dsm_config_path`, or does not have the separate [file for a restored cluster](appliance.md#the-virtual-address).
  CONFIG_UNREADABLE: The `config.yaml` file cannot be read as text.
  CONFIG_UNSAFE: The backup settings in `config.yaml` cannot be edited without changing other parts of the file.
  CONFIG_WORLD_READABLE: All users can read `config.yaml`, which may contain a password.
  CRON_INVALID: The `cron_schedule` setting is not a valid schedule.
  CRON_TIME_ZONE: The `cron_schedule` setting includes a time zone, which DSM 4.31 and later do not support.
  EXCLUDE_INVALID: The setting `exclude_auditlog` is neither true nor false.
  FORBIDDEN_PATH: The rehearsal's configuration would deliver backups to a location that production uses.
  PASSWORD_EXPOSED: The `config.yaml` file contains a password and is readable by other users.
  SCHEDULE_INVALID: The run cannot wait for the next scheduled backup because there is no valid schedule.
  SCHEMA_CHANGED: The database schema changed while the snapshots were being taken.
  SCHEMA_SPLIT: The database nodes have different schemas, so their snapshots would be inconsistent.
  SCHEMA_UNKNOWN: The database schema versions could not be read.
  SCP_INCOMPLETE: A setting is missing from the `scp` section.
  TOO_FAR_AWAY: The run would time out before the next scheduled backup is due.
  VERSION_TOO_OLD: A backup setting requires a newer DSM version.

Connections to delivery hosts and buckets:
  ARCHIVED: An object in the bucket is archived, and cannot be read until it is restored.
  AUTH_REFUSED: The SSH login failed, or no key is available for it.
  BUCKET_CERTIFICATE: The bucket server's certificate is not trusted.
  BUCKET_CREDENTIALS: The bucket credentials are missing or unreadable.
  BUCKET_DENIED: The bucket denies access with these credentials.
  BUCKET_INVALID: A bucket's settings are not valid.
  BUCKET_REGION: The bucket is not in the configured region.
  CONNECTION_LOST: The connection was lost during a transfer.
  HOST_KEY_CHANGED: The SSH host key differs from the known key. To override this refusal, you must specify the new fingerprint or the host name.
  HOST_KEY_REVOKED: The SSH host key is marked as revoked.
  HOST_KEY_UNREADABLE: The configured host key or `known_hosts` cannot be read.
  HOST_KEYS_UNCHECKED: AWX jobs do not check SSH host keys. A job can override this refusal, but `awx_setup` cannot.
  KEY_PERMISSIONS: A private key or credentials file is readable by other users.
  KEY_UNREADABLE: A private SSH key cannot be read.
  NO_PARAMIKO: The store does not have paramiko 3.5 or newer.
  NO_RCLONE: The store does not have the Python packages needed to read buckets (boto3 and azure-storage-blob).
  PASSPHRASE: A private key's passphrase is missing or wrong, or was given for a key that does not need one.
  SESSION_ENDED: The SSH server accepted the login, but refused or closed the session.
  SFTP_MISSING: The SSH server has no working SFTP subsystem.
  SSH_REFUSED: No SSH server is listening at that address, or the handshake failed.
  SSH_UNREACHABLE: The SSH server cannot be reached.
  STALLED: The remote host stopped responding.
  UNKNOWN_HOST: No SSH host key is known for the host.

Shipping:
  AUDIT_LOG: The name of the delivery (a file or directory that DSM has delivered) indicates that it contains only the audit log.
  BAD_NAME: A file or a delivery has a name that cannot be stored.
  BAD_SOURCE: The path configured for a backup source (a delivery host or bucket) cannot be used.
  BAD_TARGET: The target directory for the backup copy cannot be used.
  BLOATED: The delivery is far larger than previous backups.
  CHECKSUM_FILE: The delivery contains only another file's checksum.
  EMPTY_DIRECTORY: The delivery is a directory without files.
  EMPTY_PART: A directory in the delivered backup is empty.
  FLOOD: More backups have arrived than the schedule in `dsm_backup_schedule` would produce.
  FORMER_PRODUCTION_DELIVERS: >-
    A cluster other than production is delivering backups to this delivery host or bucket. This is an error only if no other source of backups is configured
    for production.
  GROWING: The delivery is still being written.
  LISTED_TWICE: The source lists a name more than once.
  MAY_BE_AUDIT_LOG: Audit log backups arrive in the same directory, and `dsm_backup_exclude` does not match them.
  NODE_FULL: The target node has too little free space for the backup.
  NOT_A_FILE: An entry in a delivery or backup is not a regular file.
  NO_NEW_BACKUP: The backup job started, but did not deliver a backup.
  NO_SOURCE_HASH: The delivery host did not supply hashes, so the transferred files were checked only by size and time.
  OTHER_FORMAT: The delivery has a different format from earlier backups.
  PARTS_MISSING: The delivered backup has fewer parts than the cluster has members, or fewer files than previous backups.
  RENAMED: The delivery is named like earlier backups, but has an extra suffix such as `.locked`.
  SHARED_DIRECTORY: Two clusters deliver backups to this directory. If you override this refusal, a backup may be attributed to the wrong cluster.
  SHIP_INCOMPLETE: Some deliveries were not stored. The message lists the reasons.
  SHRUNK: The backup is much smaller than previous backups.
  SOURCE_CHANGED: A delivered backup changed or disappeared while it was being read.
  SOURCE_EMPTY: The delivery host or bucket contains no backups, or the file to be stored is empty.
  SOURCE_HASH: A transferred file does not match the hash that the delivery host or bucket reported.
  SOURCE_IS_STORE: The directory from which backups are collected overlaps with the store's own directory.
  SOURCE_MISSING: >-
    The location to which DSM delivers its backups is unknown. The code is also reported if the store is not configured to collect backups from the location
    to which a restored cluster would deliver them.
  SOURCE_SKIPPED: A delivery host, bucket or delivered backup was skipped because it is not known to belong to production.
  SOURCE_UNREADABLE: A file or directory on the delivery host or in the bucket cannot be read.
  STRAY_FILE: A delivered backup contains unexpected files, such as other backups or files outside the per-node directories.
  SUSPECT: The backup is unusual compared with earlier backups. The store keeps it, but does not rely on it until an operator clears it.
  SUSPECT_NO_ROOM: >-
    A suspect backup does not fit in the store, so it has been left on the delivery host or in the bucket. The run reports `STORE_FULL` and offers this
    code as the override.
  SYMLINK_OUTSIDE: A delivery contains a symbolic link that points outside it.
  TOO_DEEP: A delivery has more directory levels than DSM creates.
  TOO_LARGE: A delivery is too large for the store, or a file is too large to be stored as a bundle (an encrypted copy of `config.yaml` or the secrets).
  TOO_MANY_FILES: A delivery has more entries than DSM creates.
  TOO_SMALL: A delivered file or directory is far smaller than the largest one in its directory.
  TRANSFER_FAILED: A delivery could not be transferred.
  UNFINISHED_PART: The name of a file in the delivered backup indicates that the file is incomplete.
  UNPACKS_TOO_LARGE: The unpacked backup would be larger than the limit, which is 128 MiB plus a hundred times the backup's size.
  ZERO_LENGTH: The delivery is empty (zero bytes).
  ZERO_LENGTH_PART: A file in the delivered backup is empty (zero bytes).

The backup store and its documents:
  ANOTHER_CLUSTER: The store belongs to another cluster, or to another recovery of this cluster.
  BAD_EVENT: The event is not valid, and was not recorded.
  BAD_FINGERPRINT: A fingerprint is not 64 lower-case hex digits.
  BAD_MANIFEST: A backup's manifest (the document that describes it and lists its files) is invalid, or cannot be written or rebuilt.
  BEING_READ: Another run is reading the backup.
  CHAIN: A line in the event log has been changed, removed or inserted.
  CHECKSUM: A document's checksum does not match its content.
  CLEANUP_FAILED: A temporary file or directory could not be removed.
  EMPTY: A file is empty, or a document has no entries.
  FOREIGN: A document or backup belongs to another cluster, or is of the wrong kind.
  INCONSISTENT: The fields of a document in the store contradict each other, or the event log's checkpoint file did not match the log.
  LEDGER_BROKEN: The event log is damaged, so events after the damage are ignored.
  LEDGER_ROLLED_BACK: A stored backup refers to events that are no longer in the event log.
  LOCKED: Another run is working on this part of the store, or on this copy.
  MISSING_KEY: A field is missing from a document.
  NEWER_RELEASE: A line in the event log is intact, but this release does not recognise its kind or format.
  NEWER_SCHEMA: A document was written by a newer release of the collection.
  NOTES_UNREADABLE: The notes file that records a backup's pins cannot be read, so the backup is treated as pinned and is not deleted.
  NOT_A_DIRECTORY: The store path is not a directory.
  NOT_ENCRYPTED: A bundle (a copy of `config.yaml` or the secrets) was not stored because it is not encrypted.
  NOT_PUBLISHED: The store has no such backup.
  NO_MANIFEST: A backup's directory has no manifest.
  REMOVING: The backup has been only partly deleted.
  STORE_EMPTY: The store has no backups yet.
  STORE_FILE_SYSTEM: The store's file system lacks a required feature.
  STORE_FULL: The store does not have enough free space for the next backup or, in a readiness report, for the next week.
  STORE_MISSING: The inventory has no store, or its directory cannot be listed.
  STORE_NEWER_SCHEMA: A newer release of the collection wrote the `store.json` file.
  STORE_UNWRITABLE: A file in the store cannot be written.
  TAMPERED: A backup's manifest does not match the event log, so one of them has been changed.
  UNKNOWN: The store contains an entry or event that this release did not write.
  UNKNOWN_CLUSTER: >-
    The store holds several clusters and the run cannot tell which one to use. The code is also reported for a backup whose cluster was never approved as
    production.
  UNKNOWN_DRILL: The store has no rehearsal with this ID.
  UNKNOWN_GENERATION: The store has no record of the requested generation (one of the successive production clusters).
  UNKNOWN_KEY: A document has a field that this release does not recognise.
  UNKNOWN_SCHEMA: A document has a schema that this release does not recognise.
  WRONG_TYPE: A document field has the wrong type.
  WRONG_VALUE: A document field has an invalid value.

Verification:
  BAD_CONTENTS: A table of contents in the archive is larger than any that Cassandra writes.
  CLOCK_SKEW: The store's clock differs from the clock on the controller or a delivery host, or a backup is dated in the future.
  COMPONENT_MISSING: A table in the archive is missing one of its files.
  CONTRADICTED: While this run was verifying the backup, another run found that it is damaged.
  CORRUPT: A file's SHA-256 has changed since it was stored.
  DAMAGED: The backup is damaged, or cannot be read back.
  EXTRA_FILE: A backup's directory contains a file that is not in its manifest.
  INCOMPLETE: A part of the backup, such as a bundle, is missing or damaged.
  LATE: A scheduled backup has not arrived.
  LOST: A stored backup has disappeared without being pruned.
  MISSING_FILE: A file listed in the manifest is missing.
  NO_BACKUP: The store has no usable backup.
  PROVENANCE: The only evidence that the newest backup belongs to this cluster is the delivery host from which it came.
  STALE: The newest backup, or the newest backup that a DR node can decrypt, is too old.
  STILL_FAILED: The backup failed an earlier verification, and this run did not verify it again.
  TRUNCATED: An archive is incomplete, or a file in it does not match the digest that Cassandra wrote.
  UNRECORDED: The event log has no record of a backup in the store.
  VERIFY_FAILED: Verification found several kinds of problem, which the message lists.
  WRONG_SIZE: A file's size has changed since it was stored.

Why a backup is kept or deleted:
  AGE: The backup is deleted because it is much older than the newest verified backup.
  BAD_POLICY: The retention limits are negative or contradict each other.
  COPY: The backup is identical to another backup, or contains only some of that backup's files. Retention counts the two as one backup.
  COUNT: The backup is deleted because the required number of newer backups exists.
  FAILED: The backup is deleted because it failed verification and there are enough newer verified backups.
  FEW_VERIFIED: The backup is kept because there are too few newer verified backups.
  FLOOR: The backup is kept because it is among the newest `dsm_keep` verified backups.
  HISTORY: The backup is kept as a daily, weekly or monthly backup (`dsm_keep_history`).
  FROZEN: The backup is kept because deletion by age is suspended.
  GOLDEN: The backup is kept because a DR node is known to be able to decrypt it.
  KEEP_NOTHING: The settings would not keep any backups.
  LARGE_EXPIRY: A large part of the backup history has expired at once. Deletion of the expired backups is put on hold for 30 days.
  LAST_PAIR: The backup is kept because it is the newest backup that a DR node can decrypt.
  NEWEST: The backup is kept because it is one of the newest.
  NOT_FAILED: The backup was due to be deleted because it had failed verification. It is kept because it is no longer marked as failed.
  PINNED: The backup is kept because an operator or a run has pinned it.
  PROVED: The backup is kept because it is the newest backup that has been restored successfully in a rehearsal or recovery.
  PRUNE_INCOMPLETE: Some backups could not be deleted.
  REMOVE_FAILED: A backup or a delivered file could not be removed.
  SPACE: The backup is deleted to make room for the next backup.
  STAYING_FAILED: A backup that was to be kept has failed verification, so no further backups are deleted.
  UNFINISHED: An earlier run started to delete the backup, and this run has completed the deletion.
  WANTED: The backup is kept because no retention rule applies to it.
  WRITTEN_LAST: The backup is kept because it may be the newest. Other backups arrived later, but their files are more than a day older.
  WRECK: The backup does not count as verified, because one of its files is missing or has the wrong size.

Cleaning delivery hosts:
  BAD_ROOT: The path to clean is not a directory, or is too close to the root of the file system.
  CHANGED: The delivered file has changed since it was transferred.
  CLEAN_NOT_ALLOWED: Deleting backups from the delivery hosts is not enabled, or the current settings do not allow it.
  GONE: The delivered file no longer exists.
  LAYOUT: The manifest does not show where each file was at the source.
  LINK: The delivered file's path contains a symbolic link.
  NOT_DESCRIBED: The size, time and SHA-256 of the delivered files are not recorded.
  NOT_PROVED: Nothing was deleted, because the backups could not be fully verified in the store.
  NOT_VERIFIED: The store has not verified the backup.
  OUTSIDE: The delivered file is outside the directory that is being cleaned.
  SOURCE_NOT_MANAGED: >-
    Backups cannot be deleted from the delivery host, because the host is not in the inventory and the store's SSH key has only read access to it.
  TOO_EAGER: The `older_than` option is less than the minimum of one hour, or is not a finite duration.
  TOO_YOUNG: The delivery is not old enough to be deleted.

The second store:
  BEHIND: A store lacks backups that the other store has. In the readiness report, a second store has no backup within the RPO target, or cannot be read.
  BOTH_FAILED: The backup is damaged in both stores.
  DIVERGED: The two stores have different backups with the same ID.
  HELD: The backup is left unchanged because this store does not recognise its format.
  NOT_REPLICATED: This store has never replicated from the other store.
  NO_OTHER_COPY: The backup is damaged in this store, and the other store has no copy.
  OTHER_*: The other store's `store.json` cannot be used. The second part of the code gives the reason, as in `OTHER_CHECKSUM`.
  OTHER_CORRUPT: The data received from the other store does not match its manifest.
  OTHER_FAILED: The other store's copy has failed verification.
  OTHER_LEDGER_BROKEN: The other store's event log is damaged.
  OTHER_LEDGER_ROLLED_BACK: The other store's event log has lost events since the last check.
  OTHER_MISSING: No store exists at the path configured for the other store.
  OTHER_UNCLEAR: The other store's copy cannot be used, although it has not failed verification.
  OTHER_UNREADABLE: A file in the other store cannot be read.
  REPLICATION_INCOMPLETE: Some backups were not replicated. The message lists the reasons.
  UNSEEN: The other store has not been checked recently enough.

The API, the canary and the probe:
  ACCOUNT_NEEDED: A user login requires an account, but `account_id` does not specify one.
  API_*: >-
    An API request failed. `API_STATUS` indicates an HTTP error, and `API_BODY` indicates an unexpected response. `API_SECOND_FACTOR` means that the login
    requires a second factor. `API_REFUSED`, `API_TIMEOUT`, `API_UNRESOLVED`, `API_NO_ROUTE`, `API_RESET` and `API_TLS` are connection failures.
  API_CERTIFICATE: The API's certificate has expired, was issued for another name, or is not trusted.
  APP_NEEDED: The credential belongs to a user, but only apps can encrypt, decrypt, sign and verify.
  CANARY_KEY_MISSING: A canary key is missing.
  CANARY_NEVER_WRITTEN: The canary keys exist, but no canary value has ever been written.
  CANARY_NOT_PROVED: The canary check could not be run, or did not prove that the keys can be decrypted.
  CANARY_NOT_WRITTEN: The canary cannot be written.
  CANARY_OTHER_WRITING: The canary has an unexpected value, because another cluster responded or the value was overwritten.
  CANARY_TOO_OLD: The canary is older than expected.
  CANARY_UNREADABLE: The canary's marker in DSM cannot be used, because it was written by another tool or a newer release of the collection.
  CA_UNREADABLE: The CA file cannot be used.
  CREDENTIAL_NEEDED: Some of the test objects that `read_only_probe` created can be deleted only with another credential.
  HEALTH_UNKNOWN: The response to the health check did not come from DSM.
  LEFT_BEHIND: Some of the test objects that `read_only_probe` created could not be deleted.
  NOT_READ_ONLY: The cluster has its global quorum, so it is not in read-only mode.
  NO_QUORUM: The cluster has lost its global quorum, so nothing can be written.
  NO_SYSTEM_ADMINISTRATOR: The user has no access to the system administration account.
  PHASE_MISSING: The variable `dsm_probe_phase` does not specify which probe phase to run.
  SERVICE_DOWN: DSM is not serving requests.
  UNREACHABLE: The host or the API is not responding.

Readiness and evidence:
  DATA_LOSS: Reports how much data a recovery would lose, compared with the RPO target.
  HISTORY_REACH: Reports how far back in time the stored backups go.
  DELIVERY_FAILED: A test delivery to `dsm_recovery_backup`, or with a new login in `dsm_backup`, failed.
  DRILL_FAILED: The last rehearsal or recovery did not pass.
  EVIDENCE_DAMAGED: A signature was altered.
  EVIDENCE_FOREIGN: A signature does not belong to this cluster's event log.
  EVIDENCE_KEY_LOCKED: The signing key requires a passphrase.
  EVIDENCE_KEY_MISSING: The signing key does not exist.
  EVIDENCE_KEY_OPEN: Other users can read the signing key.
  EVIDENCE_KEY_UNREADABLE: The signing key is not an SSH private key that can create signatures.
  LOG_EXCHANGED: The event log has been replaced since this run started.
  MASTER_KEY: Reports whether a DR node can decrypt DSM's scheduled backups.
  NODE_MACHINE: Reports whether a DR node is still the machine for which the master key was sealed.
  NODE_OCCUPIED: A DR node is not empty.
  NODE_RELEASE: Reports whether a DR node or spare node that does not report its DSM version has the right one.
  NODE_SILENT: A DR node is unreachable or was not queried, so the report relies on the event log.
  NOT_A_REPORT: The file is not a report, or cannot be read.
  NO_DR_NODE: Production is running on the DR node, and no new DR node has taken its place.
  NO_RECOVERY: No DR node can restore a backup.
  NO_RECOVERY_KIT: There is no recovery kit, so a recovery depends on AWX or this controller.
  PAGE_NOT_WRITTEN: A report's HTML page cannot be written.
  PRODUCTION: Reports whether production is responding, and on which nodes.
  RECOVERY_KIT_OLD: The recovery kit is out of date.
  ROLLBACK_NODE: A DR node runs the previous DSM version. This is a risk only after `dsm_rollback_window`.
  SETTINGS_CHANGED: The DSM version, or a setting that a rehearsal tests, has changed since the last rehearsal passed.
  RECOVERY_TIME: Reports how long a recovery would take, compared with the recovery time objective (RTO).
  REPORT_MISSING: The report to be signed does not exist.
  SCP_PROTOCOL: A restored cluster's backup account may refuse the nodes' `scp`, and no operator has attested that this DSM version uses SFTP.
  STALE_SOON: A DR node may be unable to decrypt the next backup unless you prepare the node again.

Protection after production has changed:
  BACKUP_DESTINATION: Reports whether the backup destination has been configured on the new nodes.
  DR_NODE: Reports whether a DR node can take over.
  INVENTORY: Reports whether the inventory lists production's members.
  LABELS: Reports whether the nodes have the data centre labels that read-only mode requires.
  LAST_BACKUP: The former production cluster has no final backup, so the latest data that clients wrote to it exists only on its nodes.
  RECOVERY_KIT: Reports whether the recovery kit must be rebuilt.
  REHEARSAL: Reports whether a rehearsal has passed since production changed.
  SAME_DATACENTER: Reports whether the store, a standby node or a restored cluster's delivery host is in the same data centre as production.
  SHIPPING: Reports whether the new production cluster's backups are reaching the store.
  TOO_FEW_NODES: Production or the restored cluster has too few nodes to survive a node failure.
  WATCHER: Reports whether the quorum watcher is monitoring production's members.

Inventory and variables:
  API_KEY_MISSING: A rehearsal requires `dsm_api_key`, which is not set.
  APP_PERMISSIONS: The app that owns `dsm_api_key` lacks a permission that the canary requires.
  AUDIT_LOG_IN_BACKUPS: Database backups and audit log backups arrive in the same directory, so a recovery could restore an audit log backup by mistake.
  BACKUP_ID_INVALID: The variable `dsm_backup_id` is neither a valid backup ID nor a valid time, or contradicts another option.
  BACKUP_TIME_INVALID: The time that selects a backup has no time zone, or is in the future.
  BACKUP_TIME_MISSING: To rehearse recovery from data corruption, you must specify a backup that was taken before the corruption began.
  BACKUP_UNKNOWN: The store does not have the requested backup.
  BAD_METRICS: The metrics file cannot be written, or has a path that the node exporter does not read.
  CHOICE_IN_INVENTORY: The inventory contains a decision for a single run, such as an override or the backup to restore.
  BAD_NOTIFY_ON: The variable `dsm_watch_notify_on` lists an unknown kind of report, or a test or heartbeat would launch a failover.
  BAD_REFERENCE: An entry of `dsm_watch_references` is not an address with a port.
  BINARY_MISSING: A command's program does not exist on the host that runs it.
  BROKEN_NODE_MISSING: The node to replace is not specified.
  CA_MISSING: The API's CA file does not exist.
  CLUSTER_SILENT: The node does not report a cluster, because its control plane is not responding.
  COMMAND_NAMES_OTHER_HOST: A command in the inventory refers to a host other than this run's target.
  CONTROL_HOST_MISSING: Some variables point to `localhost`, which in this job is an execution environment (a container that is discarded when the job ends).
  COPIES_NOT_SHOWN: The `check_setup` playbook cannot determine whether every node holds all the data. An override only hides the finding.
  DIRECTORY_REUSED: A restored cluster would deliver its backups to production's directory. An override only hides the finding.
  RING_NOT_SHOWN: The `check_setup` playbook cannot read the database ring. An override only hides the finding.
  FILE_EXISTS: The `discover` playbook would have to overwrite an existing file whose contents it cannot preserve.
  FILE_SHARED: Several variables specify the same file, so the jobs would overwrite each other's output.
  GROUP_EMPTY: A group that the playbook requires has no hosts.
  HOSTS_ALIKE: Two hosts have the same address, serial number or node name.
  HOST_IN_BOTH_GROUPS: A host is listed both as a production node and as a node that may be wiped.
  HOST_NOT_IN_LIMIT: The `--limit` option excludes a host that the run requires.
  HOST_UNKNOWN: The inventory has no such host.
  HOST_UNREACHABLE: Ansible cannot run commands on a host. The affected host may be the one that runs your site's own commands (`dsm_control_host`).
  INVENTORY_OUTDATED: The inventory still lists the former production cluster as production.
  NAME_IS_PLACEHOLDER: The given name is a placeholder rather than an operator's name.
  NOT_READ: A host's state could not be read.
  NO_MEMBER: None of the specified hosts is a member of the current production cluster.
  PLACEHOLDER_UNKNOWN: A command in the inventory contains an unknown placeholder.
  REHEARSAL_NOT_ALLOWED: Rehearsals are not enabled in the inventory (`dsm_rehearsal_allowed`).
  ROTATION_TIME_INVALID: The variable `dsm_master_key_rotated_at` is not a time with a time zone.
  SCENARIO_UNKNOWN: The variable `dsm_scenario` does not specify a known scenario.
  SECRETS_NOT_KEPT: A restore requires the Kubernetes secrets, but the store has no current copy of them. The readiness report also accepts a copy in the vault.
  SECRETS_NOT_RESTORED: A restore requires the Kubernetes secrets, but no restore step uses them.
  SELECTION_AMBIGUOUS: A variable that selects hosts has different values on different hosts, so the playbook cannot determine where to run.
  RETENTION_UNCLEAR: >-
    An age limit for deleting backups from the store or the delivery hosts may be shorter than you intended. For example, `30` has no unit, and `6m` could be
    meant as six months rather than six minutes.
  SEVERAL_CLUSTERS: The specified hosts belong to different clusters.
  STORE_TOO_SMALL: The store is too small for the backups that the retention policy keeps.
  TAGS_LEAVE_NOTHING: The specified tags or `--start-at-task` would skip tasks that the playbook must run.
  TEMPLATE_MISSING: A required command, setting or file is missing.
  TEMPLATE_PLACEHOLDER: A command uses a placeholder that its step does not provide, or lacks a placeholder that the step requires.
  TIME_INVALID: A value is not a time with a time zone.
  TOO_FEW_SPARES: There are fewer than three DR nodes and spare nodes in total, but a restored cluster needs three.
  VARIABLE_INVALID: A variable for `awx_setup` or `schedule_jobs` has an invalid value.
  VARIABLE_MISSING: A variable that the playbook requires is not set.
  VARIABLE_TYPE: A variable has the wrong type, possibly because of how YAML interpreted its value.
  VARIABLE_UNKNOWN: A variable or one of its keys is not recognised, and may be mistyped.
  VARIABLE_UNREADABLE: >-
    A variable refers to an undefined variable, or to a vault that has not been unlocked.

Setting up the store, AWX and the recovery kit:
  AWX_REFUSES: AWX could not update a project from Git.
  BUNDLE_MISSING: The secrets bundle is missing or empty.
  COLLECTION_MISSING: The collection `awx.awx` is not installed.
  CREDENTIAL_MISSING: AWX has no credential for logging in to the hosts.
  CRONTAB_UNUSABLE: The jobs cannot be added to a crontab on this controller.
  DROP_KEY_BAD: The variable `dsm_drop_keys` does not contain a public key in `.pub` file format.
  DROP_PATH_BAD: The delivery account (the account that DSM uses to deliver backups) cannot be set up with the configured path or host.
  DROP_USER_BAD: The delivery account's name is not valid.
  DROP_USER_TAKEN: >-
    The account that DSM would use to deliver backups already exists, or the host has another cluster's drop box.
    The account may also be used for another purpose.
  DR_HOST_UNCLEAR: AWX needs exactly one DR node for failovers and rehearsals.
  ENVIRONMENT_MISSING: The AWX address or token is not set in the environment.
  FILE_UNUSABLE: A file that the recovery kit needs cannot be read or written.
  FIRST_STORE: The host pulls backups directly from the delivery hosts, so it cannot be the second store.
  HEARTBEAT_FAILED: The monitor did not accept the heartbeat request, or could not be reached.
  HOST_KEY_MISSING: The delivery host or the DR node has no public SSH host key that the store could pin.
  INVENTORY_EMPTY: The recovery kit's inventory has no hosts.
  INVENTORY_TOO_LARGE: The directory for the recovery kit is too large to be an inventory.
  JOB_TRIAL_FAILED: A host login, sudo or the vault does not work in the environment in which the scheduled jobs run.
  NOTHING_TO_ESCROW: There is nothing to store, because neither `dsm_escrow_recipients` (for `config.yaml`) nor `dsm_secrets_bundle` is set.
  NOTIFICATION_REFUSED: AWX does not accept the fields of `dsm_awx_notification`.
  NOT_CONFINED: The store's SSH key cannot be confined to one directory, because its user cannot run Python.
  PASSWORD_FILE: The recovery kit's password file does not supply a password.
  PLAIN_SECRETS: Inventory files contain plain-text secrets, which must not be included in a recovery kit.
  PYTHON_VERSION: The variable `dsm_recovery_kit_pythons` lists an unusable version.
  RECIPIENT_INVALID: A file listed as the certificate of an encryption recipient cannot be used.
  SSHD_BROKEN: The SSH server's configuration is not valid.
  SSHD_INCLUDES_NOTHING: The SSH server's configuration does not include `/etc/ssh/sshd_config.d`.
  SSHD_REFUSES: The SSH server would not confine the delivery account to its directory, or would deny its login.
  STEP_MISSING: The AWX workflow report cannot determine the step at which the workflow ended.
  TIMER_BAD_TIME: A timer's schedule is rejected by systemd or would never trigger.
  TIMER_NOT_HERE: >-
    A timer is configured on the wrong store. Only the first store can have a `ship` timer, and only the second store can have a `replicate` timer.
  TIMER_TWICE: A job has two timers.
  WHEELHOUSE_EMPTY: A package that the store requires is missing from the controller's wheel directory.
  WHEELS_MISSING: The wheels for the recovery kit could not be fetched.
  WORKFLOW_INCOMPLETE: AWX did not save a workflow as it was submitted, so the workflow is not used.
  WORKFLOW_RUNS: A workflow is running, so it has been left unchanged in AWX.

Any module:
  ANSIBLE_UNSUPPORTED: Private parts of ansible-core on which the run's safety depends differ from the tested releases.
  ANSIBLE_TOO_OLD: The ansible-core version is too old for this collection.
  ARGV_INVALID: A command is not a list of strings that starts with the program.
  ARGV_NOT_ASCII: An argument is not a single line of plain ASCII, for example because it contains a typographic dash.
  BAD_ARGUMENT: One of the module's arguments is not valid.
  BAD_ARGUMENTS: The module's arguments are not valid, so it made no changes.
  BAD_NUMBER: An option has a negative value, which is not allowed.
  BAD_OPTION: An option has an invalid value, or conflicts with another option.
  BAD_PATH: A path is not absolute.
  BAD_SCHEDULE: A schedule cannot be parsed.
  BAD_SLICE: The `slice` option is not valid.
  BAD_TIME: The `until` option is not a valid time.
  COMMAND_FAILED: A command returned a non-zero exit code.
  COMMAND_NOT_STARTED: A command could not be started.
  COMMAND_TIMED_OUT: A command did not finish in time, and was stopped.
  DSM_TOO_OLD: The DSM version is older than 3.15, so it does not support disaster recovery.
  INTERNAL: The module encountered an unexpected error.
  NOT_PERMITTED: The user lacks a permission, for example because commands do not run as root.
  OPERATION_CONFLICT: Another operation is running on the host.
  OPERATION_LOCKED: Another process is starting the same operation.
  OPERATION_NAME: The name of an operation is not valid. It can contain at most 64 lower-case letters, digits, hyphens, dots and underscores.
  OPERATION_RUNNING: The operation is still running, and continues in the background.
  PYTHON_MISSING: Python was not found on the host.
  PYTHON_TOO_NEW: The host's Python version is too new for the controller's ansible-core.
  PYTHON_TOO_OLD: The host's Python version is too old.
  RECORD_UNREADABLE: A record that an earlier run left on the host cannot be read.
  REFUSED: The module refused to act. The message lists the reasons.
  TIMED_OUT: A condition was not met in time.
  TOOL_MISSING: A program was not found on the host.
  UNREADABLE: A file or a command's output cannot be read or parsed.
