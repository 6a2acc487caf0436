# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Every playbook: what it does, what it changes, and its variables. `make pages` writes playbooks.md from this file.
# A list of variables may name a heading of variables.md, which stands for all variables under it.
common_variables:
  - Hosts and groups
  - dsm_service_name
  - dsm_service_address
  - dsm_api_key
  - dsm_api_ca
  - dsm_node_api_ca
  - dsm_canary_name
  - dsm_appliance
  - dsm_config_path
  - dsm_kubeconfig
  - dsm_version_argv
  - dsm_store_path
  - dsm_cluster_id
  - dsm_store_python
  - dsm_store_key_file
  - dsm_store_known_hosts
  - dsm_accept
  - dsm_run_id

sections:
  Set up:
    check_appliance:
      does: >-
        Compares your appliances with what the collection assumes, and prints the settings that differ. It needs no
        inventory. See [Your appliance](appliance.md).
      changes:
        control host: Writes `appliance-answers.json`.
      variables: [dsm_report_directory, dsm_backup_exclude]
    discover:
      does: >-
        Reads a cluster from one of its members, and writes its inventory. After a failover or a move, it updates the
        groups. See [First day](../first-day.md).
      changes:
        control host: >-
          Writes the inventory with the SSH host keys, and keeps your changes to it. With a new inventory, it also
          writes `ansible.cfg` if none is in use.
      variables: [dsm_discover_directory, dsm_discover_output, dsm_discover_replace]
    create_recovery_account:
      does: >-
        Creates the account to which a restored cluster delivers its backups, and delivers a test file with it. See
        [Confine the account of a recovery](backups.md#confine-the-account-of-a-recovery).
      changes:
        store: >-
          Adds a rule to sshd's configuration, and reloads sshd. Creates or adopts the account, creates its directories,
          sets its password, removes password ageing, and installs the Python packages of the store.
      variables: [dsm_recovery_backup]
    check_setup:
      does: >-
        Checks the inventory, its variables and each host, and reports all problems at once. It also estimates the size
        of a backup. See [First day](../first-day.md).
      changes:
        destination of `dsm_recovery_backup`: Writes a test file, and removes it.
      variables:
        [Required, dsm_backup_source, dsm_bucket_credentials, dsm_backup_exclude, dsm_object_counts]
    check_templates:
      does: >-
        Checks that the programs of your commands exist on the hosts that run them, and that their placeholders are
        valid. It runs none of them.
      changes: {}
      variables:
        [dsm_apply_config_argv, dsm_backup_now_argv, dsm_restore_steps, dsm_isolate_argv, dsm_unisolate_argv,
         dsm_isolate_host, dsm_open_service_steps]
    configure_backup:
      does: >-
        Sets the schedule and the destination of DSM's backups. It first compares `config.yaml` on all nodes. See
        [First day](../first-day.md).
      changes:
        production: >-
          Sets the backup sections of `config.yaml`, and keeps the former file as `config.yaml.previous`. On one node,
          it runs the vendor's command that applies the file.
      variables: [dsm_backup, dsm_audit_backup, dsm_apply_config_argv]
    test_dr_node:
      does: >-
        Tries the vendor's commands that create and reset a cluster on the empty DR node, without touching production.
        See [Your appliance](appliance.md).
      changes:
        DR node: Isolates it, creates a cluster, **wipes** it, and lifts the isolation.
        control host: Writes `appliance-test.json`.
      variables:
        [dsm_confirm, dsm_isolation, dsm_isolation_allow, dsm_isolate_argv, dsm_unisolate_argv, dsm_isolate_host,
         dsm_keep_wiped_days, dsm_report_directory]
    prepare_dr_node:
      does: >-
        Gives the DR node its own sealed copy of the master key, so that it can decrypt the backups. A node that is
        prepared stays as it is. See [First day](../first-day.md) and [Upgrades](upgrades.md).
      changes:
        production: >-
          Lets the DR node join, takes a backup, and removes the node again. Its sealed master key stays in the
          database.
        DR node: >-
          **Wipes** a cluster that is left on it, if [the rules](safety.md) allow that. Joins it to production, and
          **wipes** it afterwards. It keeps a copy of production's `config.yaml`.
        store, delivery host: >-
          Makes the same changes as `ship_backups`. Pins a last backup of a former production that it wipes.
      variables:
        [dsm_confirm, dsm_backup_now_argv, dsm_backup_source, dsm_join_extra_args, dsm_master_key_rotated_at,
         dsm_backup_max_age, dsm_also_dead, dsm_attested_by, dsm_keep_wiped_days]
    schedule_jobs:
      does: >-
        Lets cron on the controller run the daily jobs, and mail those that fail. It first tries the logins, the vault
        and a mail. See [Scheduled jobs](schedule.md).
      changes:
        controller: Writes a block into the crontab of your account, and a script below `~/.kmsops/jobs`.
      variables:
        [dsm_mail_to, dsm_backup_schedule, dsm_max_age, dsm_max_copies, dsm_source_clean_older_than, dsm_rehearsal_allowed, dsm_rehearsal_host]
    awx_setup:
      does: >-
        Sets up AWX to run these playbooks, with schedules and approvals. It contacts no host of the inventory. See
        [AWX](../options/awx.md).
      changes:
        AWX: Creates or updates projects, an inventory, credentials, job templates, workflows and schedules.
      variables: [AWX, dsm_open_service_steps, dsm_home_service_steps]

  Keep backups:
    ship_backups:
      does: >-
        Pulls new backups from the delivery hosts or buckets into the store, and verifies them. The first run sets up
        the store. See [Daily operation](../daily-operation.md#backups).
      changes:
        store: >-
          Adds the backups. Installs a Python environment, an SSH key and, if you ask for them, timers and an account
          for deliveries. Deletes abandoned transfers.
        delivery host: Adds the store's key, which can only read, to `authorized_keys` of DSM's account.
        production: Labels the nodes with their generation. With `dsm_backup_now`, it starts a backup.
      variables:
        [dsm_backup_source, dsm_bucket_credentials, dsm_recovery_sources, dsm_former_sources, dsm_backup_now,
         dsm_backup_now_argv, dsm_backup_exclude, dsm_backup_quiet, dsm_backup_schedule, dsm_backup_scheduled,
         dsm_source_hashes, dsm_bandwidth_limit, dsm_store_venv, dsm_store_wheelhouse, dsm_store_timers,
         dsm_timer_on_failure, dsm_store_metrics, dsm_drop_user, dsm_drop_keys, dsm_drop_path, dsm_drop_state]
    list_backups:
      does: >-
        Lists each stored backup with the DR nodes that decrypt it, and why it is kept. It asks only the store, so it
        works while production is down. See [Backups](backups.md).
      changes: {}
      variables:
        [dsm_max_age, dsm_max_copies, dsm_keep, dsm_keep_within, dsm_keep_history, dsm_required_parts,
         dsm_master_key_rotated_at]
    verify_backups:
      does: >-
        Reads the stored backups, and compares them with their checksums. It fails if one is damaged, or if the newest
        is too old. See [Backups](backups.md).
      changes:
        store: Records the results.
      variables:
        [dsm_backup_schedule, dsm_backup_grace, dsm_backup_max_age, dsm_backup_min_ratio, dsm_backup_provenance,
         dsm_verify_slice, dsm_required_parts, dsm_max_lag, dsm_store_metrics]
    prune_backups:
      does: >-
        Applies the retention policy, and says of each backup why it stays or goes. It always keeps the last backup that
        each DR node can decrypt. If a timer has shipped backups, it first asks production for its release, and records
        an upgrade. See [Retention](retention.md).
      changes:
        store: "**Deletes** expired backups and abandoned transfers, and further backups if the next one would not fit."
      variables:
        [dsm_max_age, dsm_max_copies, dsm_keep, dsm_keep_within, dsm_keep_history, dsm_required_parts,
         dsm_master_key_rotated_at, dsm_store_metrics]
    clean_sources:
      does: >-
        Frees space on the delivery hosts. Before it deletes a backup there, it reads every byte of the copy in the
        store. See [Daily operation](../daily-operation.md#backups).
      changes:
        delivery host: "**Deletes** old backups that the store has."
      variables: [dsm_source_clean_older_than, dsm_source_clean_keep, dsm_backup_source, dsm_recovery_sources]
    replicate_backups:
      does: >-
        Pulls the backups of the store into a second store, and repairs damaged copies there. Deletions are not
        replicated. See [A second store](../options/second-store.md).
      changes:
        second store: Sets it up like the first, adds missing backups and pins, and replaces damaged copies.
        store: Adds the second store's key, which can only read the store, to `authorized_keys` of root.
      variables:
        [dsm_replicate_state, dsm_other_store, dsm_second_store_timers, dsm_bandwidth_limit, dsm_store_venv,
         dsm_store_wheelhouse]
    escrow_parts:
      does: >-
        Stores what a recovery needs besides the data: an encrypted copy of `config.yaml` and, without SGX, the
        encrypted Kubernetes secrets. See [Backups](backups.md).
      changes:
        production: Encrypts a copy of `config.yaml` on one member, in `/var/lib/kmsops`.
        store: Adds the encrypted files beside the earlier ones.
      variables: [dsm_escrow_recipients, dsm_secrets_bundle]

  Stay prepared:
    rehearse:
      does: >-
        Restores a backup on the isolated DR node while production runs, checks its keys, and measures the data loss and
        the recovery time. It moves no client. See [Readiness](readiness.md).
      changes:
        DR node: >-
          **Wipes** a cluster that is left on it, if [the rules](safety.md) allow that. Copies the backup there, isolates
          the node, restores, **wipes** it, and lifts the isolation.
        destination of `dsm_recovery_backup`: Writes a test file, and removes it.
        DNS: With the task file `nsupdate`, changes the TTL of the service name by one second, and puts it back.
        control host: Writes the report, if `dsm_report_directory` is set.
      variables:
        [dsm_confirm, dsm_rehearsal_host, dsm_rehearsal_allowed, dsm_backup_id, dsm_restore_steps, dsm_isolation,
         dsm_isolation_allow, dsm_isolate_argv, dsm_unisolate_argv, dsm_isolate_host, dsm_secrets_content,
         dsm_secrets_path, dsm_start_timeout, dsm_tries, dsm_open_service_steps, dsm_recovery_backup,
         dsm_target_data_loss, dsm_target_recovery_time, dsm_scenario, dsm_report_directory, dsm_evidence_key]
    report_readiness:
      does: >-
        Reports whether production could be recovered now, from which backup, and whether that meets your RPO and RTO.
        See [Readiness](readiness.md) and [Evidence](../options/evidence.md).
      changes:
        controller: Requests `dsm_heartbeat_url`, if it is set and the run succeeds with a verdict other than *not ready*.
        control host: Writes `readiness.html`, if `dsm_report_directory` is set.
        store: Writes metrics, a JSON file and a signature, if you ask for them. Records an upgrade of production.
      variables:
        [Readiness and reports, dsm_backup_schedule, dsm_backup_grace, dsm_required_parts, dsm_master_key_rotated_at,
         dsm_recovery_kit_days]
    build_recovery_kit:
      does: >-
        Builds an archive with which a fresh host recovers DSM without AWX, Git or DNS. See
        [Recovery kit](../options/recovery-kit.md).
      changes:
        store: Adds the kit, and deletes all but the last three.
        controller: Keeps the Python wheels in `~/.cache/kmsops-recovery-kit`.
        control host: Gets a copy of the kit, if `dsm_recovery_kit_directory` is set.
      variables: [The recovery kit]

  In a disaster:
    cluster_status:
      does: >-
        Shows who serves clients, what works and why, and the command that comes next. See the
        [runbook](../disaster-runbook.md) and [Quorum](../options/quorum.md).
      changes: {}
      variables: [dsm_backup_id, dsm_nodetool_argv]
    fail_over:
      does: >-
        Restores a backup on the isolated DR node, by default the newest one that decrypts there, and checks its keys.
        With `dsm_open_service`, it then redirects clients. With `dsm_accepted_by`, the restored cluster becomes
        production. See the [runbook](../disaster-runbook.md) and [Failover](../failover.md).
      changes:
        DR node: >-
          Copies the backup there, isolates the node, creates a cluster and restores. For clients, it lifts the
          isolation. For the new production, it enables backups. A cluster that is already on the node is **wiped** if
          [these rules](safety.md) allow it.
        DNS, load balancer: With `dsm_open_service`, runs your steps that redirect clients.
        store: Adds the first backup of the new production.
        control host: Writes the report, if `dsm_report_directory` is set.
      variables:
        [dsm_confirm, dsm_open_service, dsm_accepted_by, dsm_backup_id, dsm_start_over, dsm_attested_by,
         dsm_fence_attested, dsm_disaster_at, dsm_scenario, dsm_restore_steps, dsm_isolation, dsm_isolation_allow,
         dsm_isolate_argv, dsm_unisolate_argv, dsm_isolate_host, dsm_secrets_content, dsm_secrets_path,
         dsm_start_timeout, dsm_tries, dsm_keep_wiped_days, dsm_open_service_steps, dsm_home_service_steps,
         dsm_open_service_host, dsm_recovery_backup, dsm_recovery_audit_backup, dsm_recovery_sources,
         dsm_apply_config_argv, dsm_backup_now_argv, dsm_target_data_loss, dsm_target_recovery_time,
         dsm_report_directory, dsm_evidence_key]
    expand_cluster:
      does: >-
        Grows the restored cluster to three nodes, one at a time. It takes spare nodes first, then other DR nodes. See
        [Failover](../failover.md).
      changes:
        spare nodes, other DR nodes: >-
          **Wipes** a cluster that is left on them, if [the rules](safety.md) allow that. Joins them to the restored
          cluster. While that is isolated, they are isolated too.
        DNS, load balancer: Adds each new node with your task files, if clients are served.
      variables:
        [dsm_join_extra_args, dsm_isolation, dsm_isolation_allow, dsm_isolate_argv, dsm_unisolate_argv,
         dsm_isolate_host, dsm_open_service_steps, dsm_attested_by, dsm_keep_wiped_days]
    abort_recovery:
      does: >-
        Cancels a recovery after a false alarm. It refuses unless production has a quorum, and the service name points
        to no node of the recovery. See [Failover](../failover.md).
      changes:
        nodes of the recovery: "**Wipes** them, and lifts their isolation."
        store: Adds a last backup of the recovery, if clients can have reached it and one can be taken.
      variables:
        [dsm_confirm, dsm_attested_by, dsm_keep_wiped_days, dsm_isolation, dsm_unisolate_argv, dsm_isolate_host,
         dsm_backup_now_argv]

  After a disaster:
    save_former_production:
      does: >-
        Saves the keys that only the former production has. Run it first when the old site has power again. See
        [Failing over and back](../failover.md#after-the-failover).
      changes:
        former production: Starts a backup.
        store: Adds that backup and pins it, and adds those that still wait at the old delivery host.
      variables: [dsm_former_sources, dsm_backup_now_argv]
    fail_back:
      does: >-
        Moves the running cluster back to the nodes at home, in three runs and without a restore. See
        [Failing over and back](../failover.md#after-the-failover).
      changes:
        nodes at home: >-
          Takes a last backup of the former production, **wipes** its nodes, and joins them to the running cluster.
        production: >-
          Runs `dsm_replication_steps`, and full repairs of the database. Removes the nodes that leave, and **wipes**
          them. They become prepared DR nodes.
        DNS, load balancer: With `dsm_open_service`, runs your steps that redirect clients.
        store: Adds the backups that are taken on the way.
      variables:
        [dsm_confirm, dsm_attested_by, dsm_open_service, dsm_accepted_by, dsm_also_dead, dsm_home_service_steps,
         dsm_open_service_host, dsm_replication_steps, dsm_join_extra_args, dsm_backup_now_argv, dsm_former_sources,
         dsm_target_data_loss, dsm_keep_wiped_days, dsm_evidence_key]
    move_production:
      does: >-
        Moves the running cluster to the hosts in `dsm_move_to`, in the same three runs as `fail_back`. See
        [Moves](moves.md).
      changes:
        hosts in `dsm_move_to`: Joins them to the cluster. Those of a former production are **wiped** first.
        production: >-
          Runs `dsm_replication_steps`, and full repairs of the database. Removes the nodes that leave, and **wipes**
          them. They become prepared DR nodes.
        DNS, load balancer: With `dsm_open_service`, runs your steps that redirect clients.
        store: Adds the backups that are taken on the way.
      variables:
        [dsm_move_to, dsm_confirm, dsm_attested_by, dsm_open_service, dsm_accepted_by, dsm_also_dead,
         dsm_open_service_steps, dsm_home_service_steps, dsm_open_service_host, dsm_replication_steps,
         dsm_join_extra_args, dsm_backup_now_argv, dsm_target_data_loss, dsm_keep_wiped_days, dsm_evidence_key]
    declare_production:
      does: >-
        Corrects the event log, for example after the vendor has rebuilt a cluster: the cluster in `dsm_nodes` counts as
        production. See [Safety](safety.md).
      changes:
        store: Records the cluster, its nodes and who decided this.
        production: Labels the nodes with their generation, and lifts an isolation that is left.
      variables: [dsm_attested_by, dsm_isolation, dsm_unisolate_argv, dsm_isolate_host]

  Quorum:
    recover_nodes:
      does: >-
        Waits until all nodes have rejoined by themselves after an outage, and are healthy. It fails with the name of
        each missing node, and the reason. See [Quorum](../options/quorum.md).
      changes: {}
      variables: [dsm_rejoin_timeout, dsm_nodetool_argv]
    replace_node:
      does: >-
        Replaces a node that will not come back. It refuses while the cluster has no quorum. See [Quorum](../options/quorum.md).
      changes:
        production: Removes the broken node, and repairs the database.
        new node: "**Wipes** a cluster that is left on it, if [the rules](safety.md) allow that. Joins it to the cluster."
        broken node: "**Wipes** it after its removal, if it responds."
        DNS, load balancer: Runs your steps that redirect clients, if the service name points to the broken node.
      variables:
        [dsm_broken_node, dsm_new_node, dsm_also_dead, dsm_join_extra_args, dsm_replication_steps,
         dsm_open_service_steps, dsm_home_service_steps, dsm_open_service_host]
    quorum_watch:
      does: >-
        Installs a watcher that reports when the cluster loses or regains its quorum. The watcher never changes a
        cluster, and never starts a recovery. See [Quorum](../options/quorum.md).
      changes:
        hosts in `dsm_watch_group`: >-
          Installs or removes the timer `kmsops-quorum-watch` and its program. New settings are tried with a test
          report.
      variables:
        [dsm_watch_group, dsm_watch_state, dsm_watch_notify_argv, dsm_watch_notify_on, dsm_watch_references,
         dsm_watch_metrics]
    simulate_quorum:
      does: >-
        Shows which failures of nodes and data centres a layout survives. It contacts no host. See [Quorum](../options/quorum.md).
      changes: {}
      variables: [dsm_layout, dsm_labelled]
    label_datacenters:
      does: >-
        Labels each node with its data centre, so that reads go on without a quorum. See
        [Read-only mode](../options/read-only-mode.md).
      changes:
        production: >-
          Sets the node label `datacenter`. Where a database is in another data centre, it moves it with the vendor's
          steps, one node at a time.
      variables: [dsm_datacenter, dsm_relabel_steps]
    read_only_probe:
      does: >-
        Tries which operations work without a quorum, and lists those that differ from the vendor's documentation. See
        [Read-only mode](../options/read-only-mode.md).
      changes:
        DSM: >-
          Creates, changes and deletes its own objects, `kmsops-probe-*`. With a user, it also adds and removes a
          disabled log server and an approval request. With `dsm_probe_invite_email`, it may send an invitation.
        controller: Keeps the names of those objects in a file, and writes the result if you ask for it.
      variables:
        [dsm_probe_phase, dsm_probe_address, dsm_probe_port, dsm_probe_timeout, dsm_probe_api_key, dsm_probe_user,
         dsm_probe_password, dsm_probe_account_id, dsm_probe_system_user, dsm_probe_system_password,
         dsm_probe_invite_email, dsm_probe_opt_in, dsm_probe_go_on, dsm_probe_state_file, dsm_probe_report_file]

  Run by timers, AWX and other playbooks:
    pull_backups:
      does: >-
        Pulls and verifies new backups without asking the members. The store's timer `ship` runs it, with the settings
        of the last `ship_backups`.
      changes:
        store: Adds the backups, and deletes abandoned transfers.
      variables: [dsm_store_timers]
    follow_store:
      does: >-
        Pulls missing backups from the other store. The second store's timer `replicate` runs it, with the settings of
        the last `replicate_backups`.
      changes:
        second store: Adds missing backups and pins, and replaces damaged copies.
      variables: [dsm_second_store_timers]
    report_failover:
      does: >-
        Ends the workflow of a failover in [AWX](../options/awx.md). It shows how each step ended and the state of the site, and
        fails unless clients were redirected and a person has accepted the cluster.
      changes: {}
      variables: [dsm_accepted_by, dsm_attested_by]
    check_inventory:
      does: >-
        Fails if the inventory is incomplete, or has a node of production among the DR nodes. Most playbooks begin with
        it.
      changes: {}
      variables: []
    observe:
      does: Gathers the state of all hosts. Import it before a play of your own that uses module `plan`.
      changes: {}
      variables: [dsm_secrets_path]
    ask_members:
      does: Is another name for `observe`.
      changes: {}
      variables: []
