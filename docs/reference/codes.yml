# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Every code of an error, a reason or a finding, with one sentence. `make pages` writes docs/reference/codes.md from this.
# A code has one meaning. If accepting it would risk something else in another place, that place needs a code of its own.
---
Plans:
  BACKUP_NOT_APPLIED: The `config.yaml` of production has backup settings that were never applied.
  BACKUP_NOT_CONFIGURED: Production has no destination for its backups.
  BACKUP_TOO_OLD: The store has no verified backup of production that is newer than `dsm_target_data_loss`.
  BACKUP_WAS_CHOSEN: The last failover requested a specific backup, and this run would restore the newest one.
  BELOW_MINIMUM: The cluster would have fewer nodes than it needs to survive the loss of one.
  CANARY_NOT_IN_BACKUP: The backup is older than the canary keys, so it cannot show that keys decrypt.
  CATALOGUE_UNREADABLE: The backups in the store cannot be listed.
  CLIENTS_ELSEWHERE: Nothing shows that clients use the cluster that the run takes for production.
  CLUSTER_UNKNOWN: Neither the hosts that respond nor the event log show which cluster this is.
  COPIES_UNKNOWN: The database does not report which nodes have copies of the data, so removing a node may lose some.
  DATACENTER_MISSING: The other nodes have data centre labels, and `dsm_datacenter` is not set for this one.
  ISOLATION_STAYS: A node stays isolated from clients until someone lifts the isolation.
  IS_IT_OFF: No host here reaches production, which may still serve clients elsewhere.
  MEMBERSHIP_CHANGING: A node is joining or leaving, because another run works on it or was interrupted.
  MEMBER_SILENT: A member does not respond, and would keep the restored data.
  NAME_TAKEN: Another machine has the name of a member of the cluster.
  NEWER_BACKUP: A newer backup is known than the one that was restored, or that one is older than `dsm_target_data_loss`.
  NEWER_RECOVERY: Another recovery has newer data, or may have.
  NODE_HOLDS_RECOVERY: The node holds a recovery, which this run does not wipe.
  NODE_IN_PRODUCTION: The node is a member of production.
  NODE_IN_USE: The node is not free, because it is a member of a cluster, or another run has created or wiped one there.
  NODE_SERVES: Clients use production on the node that would be wiped.
  NODE_UNKNOWN: The node has a cluster that neither the store nor its own nodes describe. Accepting this wipes it.
  NODE_UNREADABLE: A node that the plan needs does not respond, or its state cannot be read.
  NOT_ATTESTED: The run needs a statement from a named person, for example that no client wrote to a recovery that would be wiped.
  NOT_A_RECOVERY: The cluster is production or a former production, not a recovery that could be cancelled.
  NOT_FENCED: Nothing shows that the former production is off, or it still responds.
  NOT_OBSERVED: No host was asked for its state since the last change.
  NOT_RESTORED: The node has no recovery to which clients could be redirected.
  NO_FORMER_PRODUCTION: No host of a former production responds.
  NO_HEALTHY_MEMBER: The cluster that the step needs has no majority that responds.
  NO_PROGRESS: A step ended, and the hosts do not show its effect.
  ONLY_COPY: The recovery that would be wiped may have data that exists nowhere else.
  OTHER_BACKUP_RESTORED: The backup restored on the node is not the requested one.
  OTHER_NODE_DOWN: Another node of the cluster is down.
  OTHER_STORE: The store does not know the current production, because it is an old copy or its disk is not mounted.
  PRODUCTION_ELSEWHERE: A node responds that belongs to a production unknown to both the store and the inventory.
  PRODUCTION_RESTORED: Production has already been restored, and that cluster responds.
  PRODUCTION_SILENT: Nothing shows that production works, so the node may be needed.
  QUORUM_LOST: The cluster has no majority, or would have none after this step.
  RECOVERY_ELSEWHERE: The recovery is not on the node that was named.
  REDIRECTS_AWAY: Production is at home, and the only steps that redirect clients would send them to the DR site.
  REPLACED_DATA: The recovery has the data of a production that was replaced, and lacks what clients wrote to the later one.
  RESTORED_ELSEWHERE: The keys of a recovery have to be checked on the node that restored the backup.
  RETIRED_MEMBER: The node that would be wiped has data of a former production, which may exist nowhere else.
  SERVICE_ANSWERS: Something serves clients through the service name, and nothing shows which cluster that is.
  SERVICE_LEADS_HERE: The service name points to this node, so clients may use its cluster.
  SOURCE_UNREACHABLE: The delivery host does not respond.
  STILL_LISTED: A cluster still lists the host as one of its nodes.
  STORE_NOT_READY: The store cannot read from the delivery host.
  STORE_NOT_WRITABLE: The run could not record its steps, because the store cannot be written.
  STORE_UNREADABLE: The store does not respond or cannot be read, and may have a newer backup.
  STRANDED_MEMBER: The node is a member of production that is cut off from the others, and may have the last copy of its data.
  TOO_FEW_COPIES: A keyspace has fewer copies than clients need, or would have after this step.
  TOO_MANY_TRIES: No backup that was tried decrypts on the node, and `dsm_tries` allows no more.
  WRITES_MISSING: The former production has no new last backup, so what clients wrote there last would be lost.

Results of playbooks:
  APPLIANCE_DIFFERS: The test of a DR node found that the appliance differs from what the collection assumes.
  NODES_MISSING: Some nodes did not come back.
  NO_APPLIANCE: Playbook `check_appliance` could read no host that has `sdkms-cluster`.
  NOT_GOLDEN: None of the shipped backups was provably taken while the DR node was a member.
  NOT_RECORDED: The store has no complete record of this rehearsal or recovery.
  REDIRECT_BY_HAND: The run waits for people to redirect clients, and says what to change. Repeat it afterwards.
  REDIRECT_FAILED: A step that redirects clients has failed, or would fail.
  REDIRECTION: Whether the task files that redirect clients worked when a rehearsal last tried them, and what that left untried.
  SERVICE_UNREACHABLE: Clients were redirected, and the service does not respond where a client would ask.
  WATCHER_FAILED: The quorum watcher is installed, and its first run failed.

Checks on a node before it is changed:
  ADDRESS_MISMATCH: The host does not have the address that the inventory gives it.
  ALREADY_MEMBER: The host is already in a cluster.
  ALSO_DEAD_ALIVE: A node that was declared dead is up.
  ARGUMENT_MISSING: According to its help text, `sdkms-cluster` needs an argument that the command lacks.
  CAUSE_UNKNOWN: The reason that was given for a reset is not valid.
  CHANGE_IN_PROGRESS: A node is joining, leaving or moving in the database ring.
  CONFIG_HAS_SERVICE_ADDRESS: The `config.yaml` for the new cluster has production's service address, or `recovery_address` cannot replace it.
  CONFIRM_MISMATCH: The hostname is not the expected one, which is option `confirm`, or else `dsm_node_name` or the name in the inventory.
  CONFIRM_MISSING: The run changes a host irreversibly, and `dsm_confirm` does not name it.
  CONFIRM_OTHER_HOST: The confirmation does not name the host that would be changed.
  CREATOR_SILENT: The node on which the rehearsal was created did not report, so its cluster may have been opened to clients.
  DATA_PRESENT: The host has state that this run did not create.
  FOREIGN_MEMBER: The host is a member of a cluster to which the peer does not belong.
  HOST_NOT_DECLARED: The inventory does not declare the host for this task.
  ISOLATION_UNDECLARED: No endpoint of production is declared, so isolation cannot be checked.
  ISOLATION_UNPROVED: Production did not respond, in a way that does not prove isolation. Or the firewall of the node has lost its rules.
  IS_PRODUCTION: The cluster or the state on the host belongs to production.
  IS_RECOVERY: The cluster on the host is a recovery, not a rehearsal, so clients may use it.
  LAST_NODE: The node is the only one of its cluster.
  LEDGER_MISSING: The event log was not read in this run, so the fingerprint and the members of production are not known.
  LEFTOVER: The host that is to join is not clean.
  MARKER_FOREIGN: The marker of the rehearsal was written for another host.
  MARKER_INVALID: The marker of the rehearsal names no run.
  MEMBERSHIP_UNKNOWN: It cannot be determined whether the host is a member of a cluster.
  NOT_ACCEPTED: No person has accepted the recovered cluster as production.
  NOT_APPROVED: The name of the person who decided this reset is missing.
  NOT_A_DR_HOST: The inventory does not declare the host as one on which backups are restored.
  NOT_A_TRIAL_HOST: The cluster of the rehearsal has members that are not declared for rehearsals.
  NOT_ISOLATED: Production can be reached from the host.
  NOT_OUR_TRIAL: The host has no marker of a rehearsal that this collection created.
  NOT_PLANNED: The last plan of this run does not wipe this host next.
  NOT_SUPERSEDED: The event log does not show that a newer cluster replaced the one on this host.
  NO_VERIFIED_BACKUP: The cluster that replaced this one has no verified backup.
  OTHER_CLUSTER: The cluster on the host is not the intended one.
  PEER_IS_SELF: The peer to join is the host itself.
  PEER_MALFORMED: The peer is neither an address nor a name.
  PEER_NOT_MEMBER: The peer is not a node of the cluster.
  PEER_UNREACHABLE: The peer responds on none of its ports.
  ROLE_FORBIDS: The inventory gives the host a role that forbids this action.
  RUN_ID_INVALID: The ID of the run cannot be used as a file name.
  SELF_MALFORMED: The node's own address is not an address with a prefix length.
  SELF_NOT_HERE: The node's own address is not an address of this host.
  SELF_REMOVAL: A node cannot remove itself from the cluster.
  SELF_WITHOUT_MASK: The node's own address has no prefix length.
  SERIAL_MISMATCH: The serial number of the host is not the expected one.
  SERIAL_UNREADABLE: A serial number is expected, and none could be read.
  SERVICE_ADDRESS_INVALID: The service address is not a valid address, so it cannot be checked on the host.
  STILL_MEMBER: The host is still a member of a cluster.
  SUCCESSOR_THIN: The cluster that replaced this one has fewer than three healthy nodes.
  TESTIMONY_GIVEN: A task sets option `testimony`, which only the action plugin may fill.
  TESTIMONY_MISSING: The module did not get the state of the other hosts from this run.
  TOKEN_EXPIRED: The join token has expired by the clock of this host.
  TOKEN_MALFORMED: The join token is malformed.
  TOKEN_NOT_OURS: The join token was not created by this collection.
  TOO_FEW_WITNESSES: Too few members have reported their state in this run.
  VIEWS_DIFFER: Two members list different nodes.
  WAS_OPENED: Clients can have written to the cluster on the host. In a playbook, only the printed token accepts that.
  WRONG_HOST: The host is not the one that was confirmed.

Creating, joining, removing and restoring:
  ALREADY_RESTORED: The node holds a restored backup that is not among the candidates.
  CREATE_INCOMPLETE: The command that creates a cluster ended, and the cluster is not complete.
  FOREIGN_BACKUP: The backup and the event log belong to different clusters.
  FOREIGN_CLUSTER: The cluster on the node was not created by this collection for a recovery.
  HALF_DONE: A restore stopped between its first step and its last.
  HASH: The copy of the backup on the node differs from the one that was verified on the store.
  JOIN_FAILED: The command that joins ended, and the host is not a member.
  JOIN_HALF_DONE: The node is in the cluster, and did not become a full member in time.
  KEPT_COPY_LOST: The command that wipes a node has also deleted or changed the copy of its database.
  NOT_KEPT: The database of the node cannot be copied before a wipe or a restore, for another reason than space.
  NOT_SERVING: The service on the node did not come up in time.
  NOT_SINGLE_NODE: A restore needs a cluster that has this node only.
  NOT_STAGED: The backup has not been copied to the node.
  NO_CANDIDATE: No backup was given that could be restored.
  NO_CLUSTER: No cluster responds on the node that is to be restored.
  NO_SPACE: The node has too little free space for the backup or for the copy of its database, or that cannot be read.
  REMOVE_INCOMPLETE: The command that removes a node ended, and a part of the node is still in the cluster.
  REPAIR_FAILED: The repair of the database failed.
  REPLICATION_FAILED: A step that changes the number of copies in the database failed.
  RESET_INCOMPLETE: The command that wipes a node ended, and the node is not clean.
  SECRETS_ENCRYPTED: The file with the Kubernetes secrets is still encrypted.
  SECRETS_EXPOSED: The decrypted Kubernetes secrets are in a file that other users can access, or that stays on the DR node.
  SECRETS_INVALID: The file that should contain the Kubernetes secrets contains none.
  SECRETS_MISSING: The file with the Kubernetes secrets is empty or cannot be read.
  STEPS_INVALID: A list of steps has a step without a name, a name twice, or an invalid pattern. Or a task file cannot run on this controller.
  UNVERIFIED: The backup was never verified on the store.

Whether a node can decrypt a backup:
  JOIN_UNKNOWN: Nothing records that the backup has a master key that is sealed for this node.
  KEY_DID_NOT_OPEN: The master key of the backup was tried on this node, and did not decrypt.
  KEY_ROTATED: The master key was rotated, and nothing shows that the node has the new one.
  NOT_ASKED: The backup was skipped, because an older one was requested.
  NOT_MEMBER: The node may not have been a member when the snapshot started.
  NOT_SEALED: The backup has no copy of the master key for this node.
  OLDER_THAN_JOIN: The backup was taken before the node joined.
  PLATFORM: The master key is sealed for hardware that the node no longer has.
  PLATFORM_UNKNOWN: The hardware of the node was not recorded when it joined.
  SNAPSHOT_UNKNOWN: It is unknown whether the snapshot started after the node joined.
  VERSION: The node runs a different DSM release from the cluster or the backup, and a master key is sealed for one release.
  VERSION_UNKNOWN: The DSM release of the node is unknown, or was not recorded.

State and layout of a cluster:
  API_PORT_CLOSED: The back end of a node is ready, and the port of its API is closed.
  API_UNDECLARED: The API cannot be queried without a CA to verify it.
  BACKEND_PODS_UNKNOWN: No pod has the label of the back end, so no node counts as healthy.
  CLUSTER_UNAVAILABLE: Kubernetes or the database cannot be queried on this host.
  COUNT_INVALID: A layout has a value that is not a number of nodes.
  DATABASE_PODS_UNKNOWN: No pod has the name of the database, so the database cannot be read.
  EVEN_COUNT: An even number of nodes tolerates no more failures than one node fewer.
  FEWER_THAN_THREE_DATACENTERS: With fewer than three data centres, the loss of the largest stops all writes.
  FEWER_THAN_THREE_NODES: Fewer than three nodes tolerate no failure.
  LABELLED_INVALID: The variable `dsm_labelled` is neither true nor false.
  LABELLED_LATE: A node was labelled after its database had started in another data centre, and may fail to restart.
  LAYOUT_INVALID: The layout is empty or not a dictionary.
  MIXED_VERSIONS: The nodes run different releases, because an upgrade is in progress or was interrupted.
  NAMESPACE_AMBIGUOUS: Several namespaces have pods that look like the database.
  NAME_INVALID: The name of a data centre cannot be used as a label.
  NAME_SPELLING: One data centre is spelled in several ways.
  NODETOOL_FAILS: The program `nodetool` fails in every database pod.
  NODE_AMBIGUOUS: A name matches several nodes, or a node is given two labels.
  NODE_NAME_UNKNOWN: No node of the cluster has this name, which may be a typing error. Accepting this wipes nothing.
  NODE_NOT_READY: Kubernetes shows a node as not ready.
  NODE_WITHOUT_RING: A node of Kubernetes is not in the database ring.
  NOT_ALL_DATA: Not every node has all data, so fewer failures than expected stop writes or lose data.
  ONE_SITE_DECIDES: The loss of one data centre loses the global quorum.
  PARTIAL_LABELS: Some nodes would remain without a data centre.
  POD_NOT_READY: A node lacks a pod that is ready.
  RELABEL: A node that holds data would move to another data centre.
  RELABEL_STEPS_MISSING: Databases must move to another data centre, and `dsm_relabel_steps` is not set.
  RING_NOT_NORMAL: A node is down, joining, leaving or moving in the database ring.
  RING_UNKNOWN: The database ring cannot be read. Accepting this changes labels without knowing which databases have to move.
  RING_WITHOUT_NODE: A node of the database ring is not in Kubernetes.
  TOO_MANY_NODES: The layout has more nodes than the simulation supports.
  UNLABELLED: Nodes have no data centre label, so there is no read-only mode.

Backup settings and backup jobs:
  APPLY_FAILED: The `config.yaml` was written, and the command that applies it failed.
  AUDIT_AMONG_BACKUPS: The settings would deliver backups of the audit log to the directory of the database's backups.
  AUDIT_LOG_LOST: Backups exclude the audit log, and it has no backup of its own.
  BACKUP_IN_FLIGHT: A backup is running, whose snapshot is older than that of a new one would be.
  BACKUP_KEY_UNKNOWN: The `config.yaml` for a rehearsal has unknown keys that may deliver backups.
  BACKUP_NOT_STARTED: The command that starts a backup failed.
  BACKUP_UNREADABLE: The backup settings of a node cannot be read.
  CONFIG_DIFFERS: The nodes have different versions of `config.yaml`, so outdated settings might be applied.
  CONFIG_EMPTIED: A `config.yaml` has none of the settings of the cluster, and applying it could erase them.
  CONFIG_INVALID: A line of `config.yaml` is not understood.
  CONFIG_MISSING: The node has no `config.yaml` at `dsm_config_path`, or none [for a recovery](appliance.md#the-virtual-address).
  CONFIG_UNREADABLE: The `config.yaml` cannot be read as text.
  CONFIG_UNSAFE: The `config.yaml` cannot be edited without changing other parts of it.
  CONFIG_WORLD_READABLE: All users can read `config.yaml`, which may contain a password.
  CRON_INVALID: The `cron_schedule` is not a valid schedule.
  CRON_TIME_ZONE: The `cron_schedule` has a time zone, which DSM 4.31 and newer cannot use.
  EXCLUDE_INVALID: The setting `exclude_auditlog` is neither true nor false.
  FORBIDDEN_PATH: The configuration of a rehearsal would deliver to a place that production uses.
  PASSWORD_EXPOSED: The `config.yaml` contains a password, and other users can read it.
  SCHEDULE_INVALID: There is no schedule whose next backup could be awaited.
  SCHEMA_CHANGED: The database schema changed while the snapshots were taken.
  SCHEMA_SPLIT: The database nodes have different schemas, so their snapshots would be inconsistent.
  SCHEMA_UNKNOWN: The versions of the database schema could not be read.
  SCP_INCOMPLETE: The section `scp` lacks a setting.
  TOO_FAR_AWAY: The next scheduled backup is due after the run would time out.
  VERSION_TOO_OLD: A backup setting needs a newer DSM release.

Connections to delivery hosts and buckets:
  ARCHIVED: An object in the bucket is archived, and cannot be read until it is restored.
  AUTH_REFUSED: The SSH login failed, or there is no key for it.
  BUCKET_CERTIFICATE: The certificate of the bucket's server is not trusted.
  BUCKET_CREDENTIALS: The credentials for the bucket are missing or cannot be read.
  BUCKET_DENIED: The bucket refuses access with these credentials.
  BUCKET_INVALID: The description of a bucket is not valid.
  BUCKET_REGION: The bucket is not in the configured region.
  CONNECTION_LOST: The connection broke during a transfer.
  HOST_KEY_CHANGED: The SSH host key differs from the known one. It is accepted with its fingerprint or the name of its host.
  HOST_KEY_REVOKED: The SSH host key is marked as revoked.
  HOST_KEY_UNREADABLE: The configured host key or `known_hosts` cannot be read.
  KEY_PERMISSIONS: Other users may read a private key or a file of credentials.
  KEY_UNREADABLE: A private SSH key cannot be read.
  NO_PARAMIKO: The store lacks paramiko 3.5 or newer.
  NO_RCLONE: The store lacks what reads buckets, the Python packages boto3 and azure-storage-blob.
  PASSPHRASE: The passphrase of a private key is missing, wrong or not needed.
  SESSION_ENDED: The SSH server accepts the login, and refuses or ends the session.
  SFTP_MISSING: The SSH server has no working SFTP subsystem.
  SSH_REFUSED: No SSH server listens there, or the handshake failed.
  SSH_UNREACHABLE: The SSH server cannot be reached.
  STALLED: The other side stopped responding.
  UNKNOWN_HOST: No SSH host key is known for the host.

Shipping:
  AUDIT_LOG: By its name, the delivery has the audit log only.
  BAD_NAME: A file or a delivery has a name that cannot be stored.
  BAD_SOURCE: The path of a source cannot be used.
  BAD_TARGET: The directory to which a backup is to be copied cannot be used.
  BLOATED: The delivery is far larger than the backups before it.
  CHECKSUM_FILE: The delivery only has the checksum of another file.
  EMPTY_DIRECTORY: The delivery is a directory without files.
  EMPTY_PART: A directory of the delivery is empty.
  FLOOD: More backups arrived than `dsm_backup_schedule` explains.
  FORMER_PRODUCTION_DELIVERS: Another cluster delivers to this source. That is an error only if this one has no other source.
  GROWING: The delivery is still being written.
  LISTED_TWICE: The source lists a name more than once.
  MAY_BE_AUDIT_LOG: Backups of the audit log arrive in the same directory, and `dsm_backup_exclude` does not name them.
  NODE_FULL: The node to which a backup is copied has too little free space.
  NOT_A_FILE: An entry of a delivery or of a backup is not a regular file.
  NO_NEW_BACKUP: The backup job started, and delivered nothing.
  NO_SOURCE_HASH: The delivery host gave no hashes, so only size and time show that the files arrived unchanged.
  OTHER_FORMAT: The delivery has a different format from earlier backups.
  PARTS_MISSING: The delivery has fewer parts than the cluster has members, or fewer files than the backups before it.
  RENAMED: The delivery is named like earlier backups with something added.
  SHARED_DIRECTORY: Two clusters deliver to this directory. Accepting this may store a backup of one as a backup of the other.
  SHIP_INCOMPLETE: Some deliveries were not stored, for the reasons that are listed.
  SHRUNK: The backup is much smaller than those before it.
  SOURCE_CHANGED: A delivery changed or vanished while it was read.
  SOURCE_EMPTY: The source has no backup, or the file to store is empty.
  SOURCE_HASH: A transferred file does not match the hash that the source reported.
  SOURCE_IS_STORE: The source and the store overlap.
  SOURCE_MISSING: It is not known where DSM delivers its backups, or no source covers the destination of a restored cluster.
  SOURCE_SKIPPED: A source or a delivery was skipped that is not known to be production's.
  SOURCE_UNREADABLE: A file or a directory cannot be read at the source.
  STRAY_FILE: A delivery has files that seem not to belong to it, such as other backups, or files beside the directories of the nodes.
  SUSPECT: The backup is kept, and nothing relies on it until a person clears it.
  SUSPECT_NO_ROOM: A suspect delivery does not fit into the store, and stays at the source.
  SYMLINK_OUTSIDE: A delivery has a symbolic link to something outside it.
  TOO_DEEP: A delivery has more levels of directories than DSM creates.
  TOO_LARGE: A delivery is too large for the store, or a file for a bundle.
  TOO_MANY_FILES: A delivery has more entries than DSM creates.
  TOO_SMALL: A delivery is far smaller than the largest one in its directory.
  TRANSFER_FAILED: The transfer of a delivery failed.
  UNFINISHED_PART: A file of the delivery has the name of an incomplete one.
  UNPACKS_TOO_LARGE: An archive unpacks to more than the limit.
  ZERO_LENGTH: The delivery has zero bytes.
  ZERO_LENGTH_PART: A file of the delivery has zero bytes.

The store and its documents:
  ANOTHER_CLUSTER: The store belongs to another cluster, or to another recovery of it.
  BAD_EVENT: The event is not valid, and was not recorded.
  BAD_FINGERPRINT: A fingerprint is not 64 lower-case hex digits.
  BAD_MANIFEST: The backup cannot be stored, because its manifest would be invalid.
  BEING_READ: Another run is reading the backup.
  CHAIN: A line of the event log was changed, removed or inserted.
  CHECKSUM: The checksum of a document does not match its content.
  CLEANUP_FAILED: A temporary file or directory could not be removed.
  EMPTY: A file is empty, or a document lists nothing.
  FOREIGN: A document or a backup belongs to another cluster, or is of another kind.
  INCONSISTENT: The fields of a document contradict each other, or the checkpoint contradicted the event log.
  LEASE_LOST: A run of an older release of the collection has taken over the store.
  LEDGER_BROKEN: The event log is damaged, so later events do not count.
  LEDGER_ROLLED_BACK: The event log has lost events that a backup refers to.
  LOCKED: Another run is working on this part of the store, or on this copy.
  MISSING_KEY: A document lacks a field.
  NEWER_RELEASE: A line of the event log is intact, and of a kind or format that this release does not know.
  NEWER_SCHEMA: A document was written by a newer release of the collection.
  NOTES_UNREADABLE: The notes about a backup cannot be read, so it counts as pinned.
  NOT_A_DIRECTORY: The path of the store is not a directory.
  NOT_ENCRYPTED: A bundle is not encrypted, so it is not stored.
  NOT_PUBLISHED: The store has no such backup.
  NO_MANIFEST: The directory of a backup has no manifest.
  REMOVING: The backup is not completely deleted.
  STORE_*: The file `store.json` cannot be trusted. The rest of the code says why, as in `STORE_CHECKSUM`.
  STORE_EMPTY: The store has no backups yet.
  STORE_FILE_SYSTEM: The file system of the store lacks a feature that the store needs.
  STORE_FULL: The store has no room for what is to be written.
  STORE_MISSING: The inventory has no store, or its directory cannot be listed.
  STORE_UNWRITABLE: A file of the store cannot be written.
  TAMPERED: The manifest of a backup differs from the event log, so one of them was changed.
  UNKNOWN: The store has an entry or an event that this release did not write.
  UNKNOWN_CLUSTER: It is not clear which cluster of the store is meant, or that of a backup was never accepted as production.
  UNKNOWN_DRILL: The store has no rehearsal with this ID.
  UNKNOWN_GENERATION: The store has no such generation of the cluster.
  UNKNOWN_KEY: A document has a field that this release does not know.
  UNKNOWN_SCHEMA: A document has a schema that this release does not know.
  WRONG_TYPE: A field of a document has the wrong type.
  WRONG_VALUE: A field of a document has a value that is not allowed.

Verification:
  BAD_CONTENTS: A table of contents in the archive is larger than any that Cassandra writes.
  CLOCK_SKEW: The clock of the store differs from that of the controller or of a delivery host, or a backup is dated in the future.
  COMPONENT_MISSING: A table in the archive lacks one of its files.
  CONTRADICTED: Another run has since found the backup damaged.
  CORRUPT: The SHA-256 of a file has changed since it was stored.
  DAMAGED: The backup is damaged, or cannot be read back.
  EXTRA_FILE: The backup has a file that is not in its manifest.
  INCOMPLETE: A part that belongs to the backup, such as a bundle, is missing or damaged.
  LATE: A scheduled backup has not arrived.
  LOST: A backup was stored and never pruned, and is gone.
  MISSING_FILE: A file of the manifest is missing.
  NO_BACKUP: The store has no backup that could be used.
  PROVENANCE: Only its delivery host shows that the newest backup belongs to this cluster.
  STALE: The newest backup, or the newest that a DR node decrypts, is too old.
  STILL_FAILED: The backup failed an earlier verification, and was not read in this run.
  TRUNCATED: An archive is incomplete, or a file in it does not match the digest that Cassandra wrote.
  UNRECORDED: The event log has no record of a backup in the store.
  VERIFY_FAILED: The verification found several kinds of problems, which are listed.
  WRONG_SIZE: The size of a file has changed since it was stored.

Why a backup is kept or deleted:
  AGE: It is deleted, because it is much older than the newest verified copy.
  BAD_POLICY: The limits of retention are negative or contradict each other.
  COPY: It is identical to another backup or a fragment of it, and they count as one.
  COUNT: It is deleted, because the copies to keep are all newer.
  FAILED: It is deleted, because it failed verification and enough verified copies are newer.
  FEW_VERIFIED: It is kept, because too few verified copies are newer.
  FLOOR: It is kept, because it is among the verified copies that always stay.
  HISTORY: It is kept, because it stands for a day, a week or a month of the thinned history.
  FROZEN: It is kept, because deletion by age is suspended.
  GOLDEN: It is kept, because it is known to decrypt on a DR node.
  KEEP_NOTHING: The settings would keep no copy at all.
  LARGE_EXPIRY: Most of the history has expired at once, so it is held for 30 days.
  LAST_PAIR: It is kept, because it is the newest that a DR node can decrypt.
  NEWEST: It is kept, because it is among the newest.
  NOT_FAILED: It is kept, because it no longer fails verification as it did when the plan was made.
  PINNED: It is kept, because a person or a run has pinned it.
  PROVED: It is kept, because it is the newest that a rehearsal or a recovery has proved.
  PRUNE_INCOMPLETE: Some backups could not be deleted.
  REMOVE_FAILED: A backup or a delivered file could not be removed.
  SPACE: It is deleted, because the next backup needs the room.
  STAYING_FAILED: A backup that was to stay has failed a verification, so no more are deleted.
  UNFINISHED: An earlier run began to delete it, and this run has finished that.
  WANTED: It is kept, because no rule of retention applies to it.
  WRITTEN_LAST: It is kept, because later deliveries have files that are older by days.
  WRECK: It does not count as a verified copy, because a file of it is missing or has another size.

Cleaning delivery hosts:
  BAD_ROOT: The path to clean is not a directory, or is too close to the root of the file system.
  CHANGED: The delivered file is no longer the one that was transferred.
  CLEAN_NOT_ALLOWED: Deleting backups from the delivery hosts is not enabled, or not allowed with these settings.
  GONE: The delivered file no longer exists.
  LAYOUT: The manifest does not show where each file was at the source.
  LINK: The path of the delivered file leads through a symbolic link.
  NOT_DESCRIBED: The size, time and SHA-256 of the delivered files are not recorded.
  NOT_PROVED: Backups could not be fully verified on the store, so nothing was deleted.
  NOT_VERIFIED: The store has not verified the backup.
  OUTSIDE: The delivered file is not below the directory that is cleaned.
  SOURCE_NOT_MANAGED: The delivery host is not in the inventory, and the key of the store can only read there.
  TOO_EAGER: Option `older_than` is too short.
  TOO_YOUNG: The delivery is not old enough to be deleted.

The second store:
  BEHIND: The other store has backups that this one lacks.
  BOTH_FAILED: The backup is damaged in both stores.
  DIVERGED: The two stores have different backups with the same ID.
  HELD: The backup has a format that is unknown here, so it is not changed.
  NOT_REPLICATED: This store has never replicated from the other one.
  NO_OTHER_COPY: The backup is damaged here, and the other store does not have it.
  OTHER_*: The file `store.json` of the other store cannot be used. The rest of the code says why, as in `OTHER_CHECKSUM`.
  OTHER_CORRUPT: What arrived from the other store differs from its manifest.
  OTHER_FAILED: The copy in the other store has failed its verification.
  OTHER_LEDGER_BROKEN: The event log of the other store is damaged.
  OTHER_LEDGER_ROLLED_BACK: The event log of the other store has lost events since the last check.
  OTHER_MISSING: There is no store at the path of the other one.
  OTHER_UNCLEAR: The copy in the other store cannot be used, although it has not failed a verification.
  OTHER_UNREADABLE: A file of the other store cannot be read.
  REPLICATION_INCOMPLETE: Some backups were not replicated, for the reasons that are listed.
  UNSEEN: The other store was last checked too long ago.

The API, the canary and the probe:
  ACCOUNT_NEEDED: A user needs an account, and `account_id` does not name one.
  API_*: >-
    A request to the API has failed. `API_STATUS` is an HTTP error, `API_BODY` an unexpected answer, and `API_SECOND_FACTOR` a login that needs one.
    `API_REFUSED`, `API_TIMEOUT`, `API_UNRESOLVED`, `API_NO_ROUTE`, `API_RESET` and `API_TLS` are failed connections.
  API_CERTIFICATE: The certificate of the API has expired, is for another name, or is not trusted.
  APP_NEEDED: The credential is that of a user, and only apps can encrypt, decrypt, sign and verify.
  CANARY_KEY_MISSING: A key of the canary is not there.
  CANARY_NEVER_WRITTEN: The keys of the canary exist, and no canary was ever written.
  CANARY_NOT_PROVED: The canary does not show that keys decrypt, or cannot be checked.
  CANARY_NOT_WRITTEN: The canary cannot be written.
  CANARY_OTHER_WRITING: The canary is not the expected one, because another cluster responded or it was overwritten.
  CANARY_TOO_OLD: The canary is older than expected.
  CANARY_UNREADABLE: The marker of the canary cannot be used.
  CA_UNREADABLE: The file of certification authorities cannot be used.
  CREDENTIAL_NEEDED: Some objects of the probe can only be deleted with another credential.
  HEALTH_UNKNOWN: The health check gets an answer that does not come from DSM.
  LEFT_BEHIND: Some objects of the probe are still there.
  NOT_READ_ONLY: The cluster has its global quorum, so it is not in read-only mode.
  NO_QUORUM: The cluster has lost its global quorum, so nothing can be written.
  NO_SYSTEM_ADMINISTRATOR: The user has no access to the account of system administration.
  PHASE_MISSING: The variable `dsm_probe_phase` does not say which phase of the probe to run.
  SERVICE_DOWN: DSM does not serve requests.
  UNREACHABLE: The host or the API does not respond.

Readiness and evidence:
  DATA_LOSS: Reports how much data a recovery would lose, against the target.
  HISTORY_REACH: Reports how far back the stored backups reach.
  DELIVERY_FAILED: A restored cluster could not deliver its backups to `dsm_recovery_backup`.
  DRILL_FAILED: The last rehearsal or recovery did not pass.
  EVIDENCE_DAMAGED: A signature was altered.
  EVIDENCE_FOREIGN: A signature does not belong to the event log of this cluster.
  EVIDENCE_KEY_LOCKED: The key for signatures needs a passphrase.
  EVIDENCE_KEY_MISSING: The key for signatures does not exist.
  EVIDENCE_KEY_OPEN: Other users can read the key for signatures.
  EVIDENCE_KEY_UNREADABLE: The key for signatures is not an SSH private key that can sign.
  LOG_EXCHANGED: The event log is not the one that this run began with.
  MASTER_KEY: Reports whether a DR node decrypts the backups that DSM makes on its schedule.
  NODE_MACHINE: Reports whether a DR node is still the machine for which the master key was sealed.
  NODE_OCCUPIED: A DR node is not empty.
  NODE_RELEASE: Reports whether a DR node still runs the release for which the master key was sealed.
  NODE_SILENT: A DR node does not respond or was not asked, so the report relies on the event log.
  NOT_A_REPORT: The file is not a report, or cannot be read.
  NO_DR_NODE: Production runs on the DR node, and no other one has taken its place.
  NO_RECOVERY: No DR node can restore a backup.
  NO_RECOVERY_KIT: There is no recovery kit, so a recovery needs AWX or this controller.
  PAGE_NOT_WRITTEN: The page of a report cannot be written.
  PRODUCTION: Reports whether production responds, and with which nodes.
  RECOVERY_KIT_OLD: The recovery kit is out of date.
  RECOVERY_TIME: Reports how long a recovery takes, against the target.
  REPORT_MISSING: The report that is to be signed does not exist.
  STALE_SOON: A DR node has to be prepared again, or it might not be able to decrypt the next backup.

Protection after production has changed:
  BACKUP_DESTINATION: Reports whether the destination of backups was set for the new nodes.
  DR_NODE: Reports whether a DR node can take over.
  INVENTORY: Reports whether the inventory has the members of production.
  LABELS: Reports whether the nodes have the data centre labels that read-only mode needs.
  LAST_BACKUP: The former production has no last backup, so only its nodes have what clients wrote there last.
  RECOVERY_KIT: Reports whether a recovery kit has to be built again.
  REHEARSAL: Reports whether a rehearsal has passed since production changed.
  SAME_DATACENTER: Reports whether one disaster would hit both production and the store, a DR node, or the host that a restored cluster delivers to.
  SHIPPING: Reports whether backups of the new production reach the store.
  TOO_FEW_NODES: Production, or the restored cluster, has too few nodes to survive the loss of one.
  WATCHER: Reports whether the quorum watcher checks the members of production.

Inventory and variables:
  API_KEY_MISSING: The variable `dsm_api_key` is not set, which a rehearsal needs.
  APP_PERMISSIONS: The app of `dsm_api_key` lacks a permission that the canary needs.
  AUDIT_LOG_IN_BACKUPS: Backups of the database and of the audit log arrive in one directory, so a recovery could restore the wrong one.
  BACKUP_ID_INVALID: The variable `dsm_backup_id` does not have the form of a backup's ID or of a time.
  BACKUP_TIME_INVALID: The time that selects a backup has no time zone.
  BACKUP_TIME_MISSING: The scenario is corrupted data, and no backup from before the corruption is named.
  BACKUP_UNKNOWN: The store does not have the backup that was requested.
  BAD_METRICS: The file for metrics has a path that the node exporter does not read, or cannot be written.
  CHOICE_IN_INVENTORY: The inventory makes a choice that belongs to a single failover, such as its backup or the disaster time.
  BAD_NOTIFY_ON: The variable `dsm_watch_notify_on` has an unknown kind of report.
  BAD_REFERENCE: An entry of `dsm_watch_references` is not an address with a port.
  BINARY_MISSING: The program of a command does not exist where the command runs.
  BROKEN_NODE_MISSING: The node to replace is not named.
  CA_MISSING: The file with the CA of the API does not exist.
  CLUSTER_SILENT: The node shows no cluster, because its control plane does not respond.
  COMMAND_NAMES_OTHER_HOST: A command of the inventory names a host other than the one that this run is for.
  CONTROL_HOST_MISSING: Variables lead to the execution environment, which ends with the job.
  COPIES_NOT_SHOWN: Playbook `check_setup` cannot see whether every node has all data. Accepting this only hides the finding.
  DIRECTORY_REUSED: A restored cluster would deliver to the directory of production. Accepting this only hides the finding.
  RING_NOT_SHOWN: Playbook `check_setup` cannot read the database ring. Accepting this only hides the finding.
  FILE_EXISTS: Playbook `discover` would replace a file that it cannot keep.
  FILE_SHARED: Several variables name the same file, so each job replaces what the other wrote.
  GROUP_EMPTY: A group that the playbook needs has no host.
  HOSTS_ALIKE: Two hosts have the same address, serial number or node name.
  HOST_IN_BOTH_GROUPS: A host is both a node of production and one that may be wiped.
  HOST_NOT_IN_LIMIT: The option `--limit` excludes a host that the run needs.
  HOST_UNKNOWN: The inventory has no such host.
  HOST_UNREACHABLE: Ansible cannot run a command on the host, which may be the one that runs the commands of the site.
  INVENTORY_OUTDATED: The inventory still has the former production.
  NAME_IS_PLACEHOLDER: The name that was given is a placeholder, not a person.
  NOT_READ: The state of a host could not be read.
  NO_MEMBER: No host that was named is a node of the current production.
  PLACEHOLDER_UNKNOWN: A command of the inventory has a placeholder that does not exist.
  REHEARSAL_NOT_ALLOWED: The inventory does not allow rehearsals with `dsm_rehearsal_allowed`.
  ROTATION_TIME_INVALID: The variable `dsm_master_key_rotated_at` is not a time with a time zone.
  SCENARIO_UNKNOWN: The variable `dsm_scenario` names no scenario.
  SECRETS_NOT_KEPT: A restore needs the Kubernetes secrets, and the store has no copy of them.
  SECRETS_NOT_RESTORED: A restore needs the Kubernetes secrets, and no restore step uses them.
  SELECTION_AMBIGUOUS: It is not clear which hosts the run is for.
  RETENTION_UNCLEAR: An age for pruning or cleaning is valid, but may be meant to be longer.
  SEVERAL_CLUSTERS: The hosts that were named are members of different clusters.
  STORE_TOO_SMALL: The store has too little room for the backups that retention keeps.
  TAGS_LEAVE_NOTHING: Tags or `--start-at-task` would leave out the work of the playbook.
  TEMPLATE_MISSING: A command, a setting or a file that the run needs is missing.
  TEMPLATE_PLACEHOLDER: The placeholders of a command do not fit the step that runs it.
  TIME_INVALID: A value is not a time with a time zone.
  TOO_FEW_SPARES: DR nodes and spare nodes together are fewer than the three that a restored cluster needs.
  VARIABLE_INVALID: A variable of `awx_setup` or `schedule_jobs` has a value that is not allowed.
  VARIABLE_MISSING: A variable that the playbook needs is not set.
  VARIABLE_TYPE: A variable has the wrong type, or YAML has read it as something else.
  VARIABLE_UNKNOWN: A variable or one of its keys does not exist, and may be a typing error.
  VARIABLE_UNREADABLE: A variable refers to an undefined one, or to a closed vault. If the vault password is lost, override the variable with `-e`.

Setting up the store, AWX and the recovery kit:
  AWX_REFUSES: AWX could not update a project from Git.
  BUNDLE_MISSING: The bundle of secrets does not exist or is empty.
  COLLECTION_MISSING: The collection `awx.awx` is not installed.
  CREDENTIAL_MISSING: AWX has no credential with which jobs log in to hosts.
  CRONTAB_UNUSABLE: The jobs cannot be written into a crontab on this controller.
  DROP_KEY_BAD: The variable `dsm_drop_keys` has no public key in the format of a `.pub` file.
  DROP_PATH_BAD: The path, or its host, cannot be used for the delivery account.
  DROP_USER_BAD: The name of the delivery account is not valid.
  DROP_USER_TAKEN: The delivery account already exists, and belongs to someone else.
  DR_HOST_UNCLEAR: AWX needs exactly one DR node for failovers and rehearsals.
  ENVIRONMENT_MISSING: The address or the token of AWX is not in the environment.
  FILE_UNUSABLE: A file that the recovery kit needs cannot be read or written.
  FIRST_STORE: The host pulls backups itself, so it cannot be the second store.
  HOST_KEY_MISSING: The delivery host has no public SSH host key that the store could pin.
  INVENTORY_EMPTY: The inventory for the recovery kit has no hosts.
  INVENTORY_TOO_LARGE: The directory for the recovery kit is too large to be an inventory.
  JOB_TRIAL_FAILED: In the environment of a scheduled job, a login, sudo or the vault does not work.
  NOTHING_TO_ESCROW: Neither recipients for `config.yaml` nor a bundle of secrets are configured.
  NOTIFICATION_REFUSED: AWX does not accept the fields of `dsm_awx_notification`.
  PASSWORD_FILE: The password file for the recovery kit gives no password.
  PLAIN_SECRETS: Files of the inventory have secrets in plain text, which must not get into a recovery kit.
  PYTHON_VERSION: The variable `dsm_recovery_kit_pythons` has a version that cannot be used.
  RECIPIENT_INVALID: A file cannot be used as the certificate of a recipient.
  SSHD_BROKEN: The SSH server does not understand its configuration.
  SSHD_INCLUDES_NOTHING: The configuration of the SSH server does not include `/etc/ssh/sshd_config.d`.
  SSHD_REFUSES: The SSH server would not restrict the delivery account to its directory, or would keep it out.
  STEP_MISSING: The report of a workflow in AWX does not know with which step the workflow ended.
  TIMER_BAD_TIME: A timer has a time that systemd does not accept, or that never comes.
  TIMER_NOT_HERE: A timer belongs on the other kind of store.
  TIMER_TWICE: A job has two timers.
  WHEELHOUSE_EMPTY: The directory of wheels on the controller lacks a package that the store needs.
  WHEELS_MISSING: The wheels for the recovery kit could not be fetched.
  WORKFLOW_INCOMPLETE: AWX has not saved a workflow as it was sent, so it is not used.
  WORKFLOW_RUNS: A workflow is running, so AWX keeps it as it is.

Any module:
  ANSIBLE_TOO_OLD: The release of ansible-core is too old for this collection.
  ARGV_INVALID: A command is not a list of strings that starts with the program.
  ARGV_NOT_ASCII: An argument is not one line of plain ASCII, for example because of a typographic dash.
  BAD_ARGUMENT: One argument of the module is not valid.
  BAD_ARGUMENTS: The arguments of the module are not valid, and nothing was done.
  BAD_NUMBER: An option is negative, which is not allowed.
  BAD_OPTION: An option has a value that is not allowed, or conflicts with another option.
  BAD_PATH: A path is not absolute.
  BAD_SCHEDULE: A schedule is not understood.
  BAD_SLICE: Option `slice` is not valid.
  BAD_TIME: Option `until` is not a valid time.
  COMMAND_FAILED: A command ended with an exit code that is not zero.
  COMMAND_NOT_STARTED: A command could not be started.
  COMMAND_TIMED_OUT: A command did not finish in time, and was stopped.
  DSM_TOO_OLD: The DSM release is older than 3.15, and does not support disaster recovery.
  INTERNAL: The module hit an unexpected error.
  NOT_PERMITTED: The user lacks a permission, for example because commands do not run as root.
  OPERATION_CONFLICT: Another operation is running on the host.
  OPERATION_LOCKED: Another process is starting the same operation.
  OPERATION_NAME: The name of an operation is not valid.
  OPERATION_RUNNING: The operation is still running, and continues in the background.
  PYTHON_MISSING: No Python was found on the host.
  PYTHON_TOO_OLD: The Python on the host is too old.
  RECORD_UNREADABLE: A record that an earlier run left on the host cannot be read.
  REFUSED: The module did not act, for the reasons that are listed.
  TIMED_OUT: A condition was not met in time.
  TOOL_MISSING: A program was not found on the host.
  UNREADABLE: A file or the output of a command cannot be read or understood.

Codes that nothing raises any more:
  NODE_HOLDS_DRILL: The node had the cluster of a rehearsal. A run wipes that first.
  WORKERS_DIED: All worker processes of a transfer were killed. Transfers have no such processes.
