# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# What to do about the codes that people meet. `make pages` puts this at the top of docs/reference/codes.md.
# A code needs a row if it can be accepted anywhere, or if a guide names it.
---
Reasons that you can accept:
  API_KEY_MISSING: Create the [canary app](../first-day.md#2-create-the-canary-app-and-a-vault), and set `dsm_api_key`.
  ARGUMENT_MISSING: Run `check_appliance`, and paste the arguments that it prints into `dsm_appliance`.
  AUDIT_AMONG_BACKUPS: Give `dsm_audit_backup` a directory of its own, or name its files in `dsm_backup_exclude`.
  AUDIT_LOG_LOST: Set `dsm_audit_backup`. If you accept this, a restored cluster has no audit history.
  BACKUP_IN_FLIGHT: Wait for the job, or delete it if it hangs. If it is no backup, narrow `dsm_backup_scheduled`.
  BACKUP_KEY_UNKNOWN: Remove these keys. Accept this if they deliver nothing to the destinations of production.
  BACKUP_WAS_CHOSEN: Add the printed `dsm_backup_id`. If you accept this, the newest backup is restored.
  BAD_SOURCE: Write an absolute path that ends with `/*`.
  BELOW_MINIMUM: Add nodes first, with `expand_cluster`. In a replacement, name a new node that is no member yet.
  CANARY_NOT_IN_BACKUP: Take a new backup, with `ship_backups -e dsm_backup_now=true`.
  CANARY_NOT_PROVED: Use the API key that was valid when the backup was taken. Or log in at the DR node, check a few keys, and accept this.
  CHOICE_IN_INVENTORY: Remove [the line](recovery.md#choices-left-in-the-inventory) from the inventory, and pass the value with `-e` when you need it.
  CLIENTS_ELSEWHERE: Find out which cluster clients use. If it is another one, [declare it](safety.md#which-cluster-is-production).
  COMMAND_NAMES_OTHER_HOST: Write `{{ inventory_hostname }}` or `{{ dsm_address }}` in place of the fixed name.
  CONFIG_DIFFERS: Copy the current file over the others, or delete the outdated ones.
  CONFIG_HAS_SERVICE_ADDRESS: Set `recovery_address` to [a free address at the DR site](appliance.md#the-virtual-address).
  CONFIG_MISSING: Put production's file on the node, or accept that of another DR node or spare node.
  CONTROL_HOST_MISSING: Set `dsm_control_host` to a host that stays, such as the store.
  COPIES_NOT_SHOWN: Check that each node owns 100 % in `nodetool status KEYSPACE`.
  COPIES_UNKNOWN: Check the [replication](moves.md#copies-of-the-data) yourself before you accept this.
  CREATOR_SILENT: Run module `cluster_info` on that node in the same play.
  CRON_TIME_ZONE: Write the schedule in UTC, without `TZ=` or `CRON_TZ=`.
  DATACENTER_MISSING: Set `dsm_datacenter` for the host.
  DROP_USER_TAKEN: Give each cluster [its own account](backups.md#one-account-per-cluster). Override only if no other cluster uses the account.
  EMPTY_PART: Accept this if that directory is meant to be empty.
  FOREIGN_BACKUP: Choose a backup of this cluster.
  HALF_DONE: >-
    Repeat the run, which wipes the cluster and restores again. If the vendor's support has finished the restore by hand, do not: run step 3 of the
    runbook with the `-e dsm_accept=HALF_DONE:FINGERPRINT` that the failure has printed.
  HOST_KEY_CHANGED: Compare the new fingerprint on the console of that host, then run the printed command.
  ISOLATION_STAYS: >-
    After a rehearsal, repeat it, which cleans up first. Without `dsm_unisolate_argv`, restore without `dsm_open_service`, lift the isolation yourself,
    and then accept this.
  ISOLATION_UNDECLARED: Set `isolation.production_endpoints` of the module.
  ISOLATION_UNPROVED: Let the firewall drop packets. Accept this if you know that it is the firewall that rejects them.
  IS_IT_OFF: Switch the old production off, or make sure that it is, and give your name with `dsm_accepted_by`.
  JOB_TRIAL_FAILED: Give jobs [what cron lacks](schedule.md#what-a-job-gets). Accept this if a host is only down for now.
  JOIN_UNKNOWN: Give module `restore` the `sealed_for` of the backup, or accept this to try it.
  KEY_DID_NOT_OPEN: >-
    Repeat the run, which tries an older backup next. Or use another DR node, or [record a rotation](../daily-operation.md#after-a-rotation-of-the-master-key).
  LARGE_EXPIRY: Check the [retention settings](retention.md#a-large-expiry-waits). If you accept this, `prune_backups` deletes the held backups at once.
  LATE: Check that DSM delivers, and run `ship_backups`. In a disaster, carry on with `fail_over`.
  LEDGER_BROKEN: Repair [the event log](../troubleshooting.md#the-event-log-is-damaged).
  LEDGER_MISSING: Run module `ledger` on the store in the same play. Accept this if you have no store.
  LEDGER_ROLLED_BACK: Keep the present `ledger.jsonl`, and restore its newest copy. That of a second store is another log, so do not use it.
  MEMBERSHIP_CHANGING: Let the other run finish, or repeat it if it was interrupted.
  MEMBER_SILENT: Start that node. If you accept this, run `abort_recovery` again when it is back.
  NEWER_BACKUP: >-
    Try a newer backup, if one is left. If its data is corrupt, repeat your `dsm_backup_id` instead. After a long outage, give `dsm_disaster_at`.
    If you accept this, [all later writes](recovery.md#the-check-for-data-loss) are lost. A rehearsal cannot accept it.
  NEWER_RECOVERY: Redirect clients to the other recovery.
  NODE_NAME_UNKNOWN: Correct the name.
  NODE_UNKNOWN: Find out whose cluster that is, and whether clients use it.
  NOT_ATTESTED: Check what the message asks, and give your name with `dsm_attested_by`.
  NOT_KEPT: Correct `database_path` or `kept_path` in `dsm_appliance`. The database is unchanged. The printed command goes on without a copy.
  NO_BACKUP: Run `ship_backups`, or `prepare_dr_node` while production runs. Accept this to try a backup that is not known to decrypt on the node.
  NO_RCLONE: Run `ship_backups` from a controller, which installs them.
  NO_SPACE: Free space on the node. For the copy of a database, set `kept_path` to a directory beside `database_path`, where hard links need none.
  OLDER_THAN_JOIN: Use a later backup, or the DR node that this one was made for.
  ONLY_COPY: Find out whether clients wrote there. If they did, keep that recovery.
  OTHER_BACKUP_RESTORED: Leave out `dsm_backup_id` to keep it, or [start over](../failover.md#it-was-the-wrong-backup).
  OTHER_STORE: Mount the disk of the store, or use the other one with `dsm_store_group`.
  PARTIAL_LABELS: Add the node to the inventory. If you accept this, local quorums are wrong until it has a label.
  PARTS_MISSING: Check that DSM has delivered all parts, and the `layout` of `dsm_backup_source`.
  PASSWORD_EXPOSED: Change that password at the destination, then accept this. The file gets mode 0600.
  PEER_NOT_MEMBER: Name a node of the cluster. Accept this for an address that the nodes share.
  PLATFORM: Use the machine that the backup was made for. While production runs, prepare the node again.
  PRODUCTION_ELSEWHERE: Clients may use that node after a failover that this store has missed. Find out before you accept it, or they lose what they wrote.
  PRODUCTION_RESTORED: If another person has finished the failover on another DR node, wipe your own recovery with the printed `abort_recovery`.
  REDIRECTS_AWAY: Set [`dsm_home_service_steps`](moves.md#which-steps-redirect-clients).
  REDIRECT_FAILED: Repair the step, and repeat the run. Accept this if you have done the rest by hand.
  RELABEL: Follow [the steps that move a database](../options/read-only-mode.md#label-the-data-centres).
  RELABEL_STEPS_MISSING: Set it. Accept this only if you carry out the vendor's steps yourself, before any of the named nodes restarts.
  REPLACED_DATA: Use a DR node that was prepared for the current production.
  RETENTION_UNCLEAR: Write the age with a clear unit, such as `30d` or `6min`, and no `dsm_keep_within` beyond `dsm_max_age`.
  RETIRED_MEMBER: Run `save_former_production` first, then give your name with `dsm_attested_by`.
  RING_UNKNOWN: Repair `nodetool status` first.
  SAME_DATACENTER: Use a host in another region, such as a [second store](../options/second-store.md).
  SCHEMA_CHANGED: Take the backup again when the upgrade has ended.
  SCHEMA_SPLIT: Wait until `nodetool describecluster` shows one schema.
  SECRETS_ENCRYPTED: Decrypt [the secrets](../options/without-sgx.md) first.
  SECRETS_INVALID: Decrypt [the secrets](../options/without-sgx.md) again, with a certificate and a key that match.
  SECRETS_MISSING: Put [the secrets](../options/without-sgx.md#in-a-disaster) on the DR node, or into the vault.
  SECRETS_NOT_KEPT: Set `dsm_secrets_bundle`, and run `escrow_parts` once the store has a backup.
  SECRETS_NOT_RESTORED: Add a step with `{secrets}` to `dsm_restore_steps`.
  SERVICE_ANSWERS: Find out which cluster that is before you accept this.
  SERVICE_LEADS_HERE: >-
    Point the service name to another address. If it was changed before the restore of a failover, and the isolation keeps clients out,
    you can accept this instead. No wipe can be accepted.
  SHARED_DIRECTORY: Give the recovery [a directory of its own](backups.md#confine-the-account-of-a-recovery), or take a new backup.
  SOURCE_EMPTY: Check the `path` of `dsm_backup_source`, and that DSM makes backups.
  SOURCE_SKIPPED: If production delivers there now, accept `SHARED_DIRECTORY` once. Otherwise run `save_former_production`.
  SOURCE_UNREADABLE: Give the account of the store read access. For a bucket, check its name and that `endpoint` is its API.
  STALE: Run `ship_backups`, and check that DSM delivers. In a disaster, carry on with `fail_over`.
  STORE_FILE_SYSTEM: Put the store on a local file system, or on NFS with locking and without `root_squash`.
  STORE_TOO_SMALL: Enlarge the store, or lower `dsm_max_copies`.
  STORE_UNREADABLE: Use the second store with `-e dsm_store_group=dsm_second_store`. If you accept this, repeat the run when the store is back.
  STRANDED_MEMBER: Its database may be newer than any backup. Use another DR node if you can, or ask the vendor. Accepting this wipes it.
  STRAY_FILE: Let DSM deliver each backup into one directory, and correct `path` so that each match is one backup.
  SUSPECT: Find out why the backup is unlike the others. If it is good, [clear it](../troubleshooting.md#a-backup-is-suspect).
  SUSPECT_NO_ROOM: If the delivery is good, accept this, run `prune_backups`, and ship it again in the same way.
  TEMPLATE_MISSING: Set the variable that the message names. For a command of the vendor, it names the article, too.
  TOKEN_EXPIRED: Check the clock of the host, and create a new token.
  TOO_FEW_COPIES: Set [`dsm_replication_steps`](moves.md#copies-of-the-data).
  TOO_FEW_NODES: List enough empty nodes in `dsm_spare_nodes`, and run `expand_cluster` without `--limit`.
  TOO_FEW_SPARES: Add hosts to `dsm_spare_nodes`.
  TOO_FEW_WITNESSES: Run module `cluster_info` on all members in the same play, at most two minutes earlier.
  TOO_SMALL: If it is no backup, add its name to `dsm_backup_exclude`.
  UNFINISHED_PART: Have the delivery completed or repeated.
  UNLABELLED: Run [`label_datacenters`](../options/read-only-mode.md#label-the-data-centres).
  UNPACKS_TOO_LARGE: Accept this if your backups do compress that well.
  UNVERIFIED: Run `verify_backups`.
  VARIABLE_TYPE: Write it as [Variables](variables.md) shows, and put numbers and words such as `NO` in quotes.
  VERSION: Install the right release on the DR node, or use another DR node. See [Upgrades](upgrades.md).
  VERSION_UNKNOWN: Set `dsm_version_argv` to a command that prints the release of an empty node, or compare the releases yourself.
  WAS_OPENED: Find out whether clients wrote there. Only then run the printed command with [its token](recovery.md#wiping-a-recovery).
  WRITES_MISSING: Start more than half of its nodes, and run `save_former_production`. For a recovery, accepting this skips its last backup.
  ZERO_LENGTH_PART: Accept this if that file is meant to be empty.

Other refusals and errors:
  API_*: For `API_STATUS` with 401, correct `dsm_api_key`. For the others, check the address, the route and the firewall that the message names.
  API_CERTIFICATE: Correct `dsm_api_ca`, `dsm_node_api_ca` or `dsm_service_name`, or renew the certificate.
  ARCHIVED: Restore the object in the bucket.
  BUCKET_CERTIFICATE: Set `ca_file` of the bucket to the CA of its endpoint.
  BUCKET_CREDENTIALS: Correct `dsm_bucket_credentials`, and run `ship_backups` from a controller. With `use_instance_role`, give the machine a role.
  BUCKET_DENIED: The message tells whether it is the credentials, a right, the KMS key, the proxy, a firewall or the network rules of Azure.
  BUCKET_REGION: Set `region` of the bucket. The message names it if the server does.
  CLOCK_SKEW: Correct the clock that the message names, then take a new backup.
  CONFIG_EMPTIED: Copy the file from another member, or decrypt an earlier bundle in `config/` of the store.
  CONFIRM_MISMATCH: Check that this is the right machine. If so, [set `dsm_node_name`](../options/existing-inventory.md#names-of-hosts).
  CONFIRM_MISSING: Add `-e dsm_confirm=HOST`, as the summary prints it.
  CONNECTION_LOST: Check the network and the proxy, and repeat the run. The transfer resumes.
  CORRUPT: Run `verify_backups`, and then `ship_backups`, which fetches the backup again if the delivery host still has it.
  DAMAGED: Repair it from the [second store](../options/second-store.md), or restore another backup.
  DELIVERY_FAILED: Repair [what it names](readiness.md#the-destination-of-a-restored-cluster), and run `check_setup`.
  FILE_EXISTS: Move your file away, or add `-e dsm_discover_replace=true`.
  FILE_UNUSABLE: Make the file readable, or rename it if its name has a line break.
  FORMER_PRODUCTION_DELIVERS: Check whether that cluster still runs, and give production [a directory of its own](backups.md#whose-backup-is-it).
  HOST_UNREACHABLE: Repair the connection. If that host runs your commands and is lost, name another one in `dsm_control_host`.
  INCONSISTENT: If the message is about the event log's [checkpoint](event-log.md#the-checkpoint), find out who changed that file, and rerun `verify_backups`.
  INVENTORY_OUTDATED: Run `discover`, or change the groups as the message prints them.
  KEPT_COPY_LOST: Set the key of `dsm_appliance` that the message names. The run has stopped before it wipes another node.
  KEY_ROTATED: Use a DR node that was prepared after the rotation. While production runs, prepare this one again.
  LABELLED_LATE: Move the database with [`dsm_relabel_steps`](../options/read-only-mode.md#label-the-data-centres) before that node restarts.
  LEFTOVER: Check that it is the right host, then wipe it with module `cluster_reset`. Never reset it by hand.
  LISTED_TWICE: Delete or rename one of the two objects.
  LOCKED: Wait until the other run has ended.
  LOST: Find out what deleted the backup. Then run the printed command, which records that it is gone.
  MASTER_KEY: Run `ship_backups` after a scheduled backup, then `rehearse`. Or [attest it](readiness.md#where-each-fact-comes-from).
  NODE_IN_USE: Find out who works on that node, and see its state with `cluster_status`. Or choose another host.
  NODE_MACHINE: Install `dmidecode` on the node, or rehearse. Or [attest it](readiness.md#where-each-fact-comes-from).
  NODE_RELEASE: Set `dsm_version_argv`, or rehearse. Or [attest it](readiness.md#where-each-fact-comes-from).
  NOT_ALL_DATA: Raise the [replication factor](moves.md#copies-of-the-data) until each node owns 100 %.
  NOT_ISOLATED: Correct [the isolation](../options/isolation.md), so that the node reaches no address of production.
  NOT_SEALED: Use the DR node that the backup was made for.
  NOT_SERVING: >-
    Repeat the run to wait for another `dsm_start_timeout`. If the log of DSM says that the master key does not decrypt, add the printed option with
    `KEY_DID_NOT_OPEN`, which wipes that restore and tries the next backup.
  NO_PROGRESS: The message says what the run expected and what it saw. Correct that, and repeat the run.
  OTHER_NODE_DOWN: Start that node. If it is lost as well, add `-e dsm_also_dead=NAME`, and replace it next.
  PLAIN_SECRETS: Encrypt these secrets with `ansible-vault`, or set `dsm_recovery_kit_password_file`.
  PRODUCTION_SILENT: Run `cluster_status`.
  QUORUM_LOST: Start other nodes first. If [too many are lost](../options/quorum.md#when-too-many-nodes-are-lost), fail over.
  REDIRECTION: Correct the [task file or its settings](../options/redirection.md), and rehearse again.
  REDIRECT_BY_HAND: Have your network team make that change, then run the same command again.
  REHEARSAL_NOT_ALLOWED: Set it to `true`, if a working copy of production's keys may run on the DR node.
  SCP_INCOMPLETE: Add the setting to `dsm_backup` or `dsm_recovery_backup`. Mostly it is the password.
  SECRETS_EXPOSED: Put the secrets into [the vault](../options/without-sgx.md), rehearse, and then delete the file.
  SELECTION_AMBIGUOUS: Give the variable one value, or [choose the cluster](../options/existing-inventory.md#several-clusters).
  SERIAL_MISMATCH: Check that this is the right machine. If its hardware was replaced, correct `dsm_serial`.
  SERVICE_UNREACHABLE: Check the redirection. If the store does not reach DSM as clients do, set `dsm_client_host`.
  SOURCE_CHANGED: Repeat the run.
  SOURCE_HASH: Repeat the run. If it fails again, the delivery is damaged, so take a new backup.
  SSH_UNREACHABLE: Check the name, the route and the firewall. If the delivery host is lost in a disaster, carry on with `fail_over`.
  STORE_FULL: Run `prune_backups`, or enlarge the file system.
  STORE_NOT_WRITABLE: Check the disk of the store and its mount options.
  TRUNCATED: Check the disk of the delivery host, and take a new backup.
  VARIABLE_UNREADABLE: >-
    Define the variable that it names, or give the setting with `-e`.
    For a vault, add `--ask-vault-pass`. If the password is lost, give each secret with `-e`, or leave it empty:
    `-e vault_dsm_api_key= -e vault_dsm_recovery_scp_password=`. The run then says what you accept without it.
    Without SGX, also [put the secrets on the DR node](../options/without-sgx.md#in-a-disaster), and add `-e dsm_secrets_content=`.
  WORKFLOW_RUNS: Run `awx_setup` again when the workflow has ended.
