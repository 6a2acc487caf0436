# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Every playbook: what it does, what it changes, and its variables. `make pages` writes playbooks.md from this file.
# A list of variables may include a heading from variables.md, which stands for all variables under that heading.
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
  - dsm_evidence_key
  - dsm_accept
  - dsm_run_id

# Operators do not start these sections' playbooks, so the index omits them.
not_in_index: ['Run by timers, AWX and other playbooks']

sections:
  Set up:
    discover:
      does: >-
        Reads a cluster's configuration, checks the appliances and writes an inventory. After a failover or a move, it
        updates the inventory's host groups. See [First day](../first-day.md).
      changes:
        control host: >-
          Writes the inventory and the SSH host keys, preserving your edits. For a new inventory, it also writes
          `appliance-answers.json`, and `ansible.cfg` unless one is already in use.
      variables: [dsm_discover_directory, dsm_discover_output, dsm_discover_replace, dsm_report_directory, dsm_backup_exclude]
    check_appliance:
      does: >-
        Compares your appliances with the collection's assumptions, and prints the settings that differ. It does not
        require an inventory. See [Your appliance](appliance.md).
      changes:
        control host: Writes `appliance-answers.json`.
      variables: [dsm_report_directory, dsm_backup_exclude]
    create_recovery_account:
      does: >-
        Creates the account to which a restored cluster delivers its backups, and tests it by delivering a file. See
        [Confine the account of a recovery](backups.md#confine-the-account-of-a-recovery).
      changes:
        store: >-
          Adds a rule to the sshd configuration and reloads sshd. Creates the account, or uses it if it already
          exists. Creates the account's directories, sets its password and disables password ageing. Installs the store's Python packages.
      variables: [dsm_recovery_backup]
    check_setup:
      does: >-
        Checks the inventory, its variables and each host, and reports all problems at once. See [First day](../first-day.md).
      changes:
        destination of `dsm_recovery_backup`: Writes and removes a test file.
      variables:
        [Required, dsm_backup_source, dsm_bucket_credentials, dsm_backup_exclude, dsm_object_counts]
    configure_backup:
      does: >-
        Sets DSM's backup schedule and destination, after comparing `config.yaml` on all nodes and testing any new login. See
        [First day](../first-day.md).
      changes:
        production: >-
          Sets the backup sections of `config.yaml`, and saves the previous file as `config.yaml.previous`. Runs the
          vendor's command on one node to apply the file.
        delivery host: If the login in `dsm_backup` is new, writes and removes a test file.
      variables: [dsm_backup, dsm_audit_backup, dsm_apply_config_argv]
    test_dr_node:
      does: >-
        Tests the vendor's cluster create and reset commands on the empty DR node, without affecting production. See
        [Your appliance](appliance.md).
      changes:
        DR node: Isolates the node, creates a cluster, **wipes** it and removes the isolation.
        control host: Writes `appliance-test.json`.
      variables:
        [dsm_confirm, dsm_isolation, dsm_isolation_allow, dsm_isolate_argv, dsm_unisolate_argv, dsm_isolate_host,
         dsm_keep_wiped_days, dsm_report_directory]
    prepare_dr_node:
      does: >-
        Gives the DR node its own sealed copy of the master key, so that it can decrypt backups. With `dsm_back_out`, it
        [abandons an unfinished preparation](safety.md#backing-out-of-a-preparation). See [First day](../first-day.md)
        and [Upgrade DSM](../daily-operation.md#upgrade-dsm).
      changes:
        production: >-
          Adds the DR node, takes a backup and removes the node again. The node's sealed master key remains in the
          database.
        DR node: >-
          **Wipes** any leftover cluster. Joins the node to production, and
          **wipes** it afterwards. The node keeps a copy of production's `config.yaml`.
        store, delivery host: >-
          Makes the same changes as `ship_backups`. Pins the final backup of any former production cluster that it wipes.
      variables:
        [dsm_confirm, dsm_backup_now_argv, dsm_backup_source, dsm_join_extra_args, dsm_master_key_rotated_at,
         dsm_backup_max_age, dsm_also_dead, dsm_attested_by, dsm_keep_wiped_days, dsm_back_out]
    schedule_jobs:
      does: >-
        Schedules the daily jobs with cron on the controller, and arranges for failures to be reported by mail. See
        [Scheduled jobs](schedule.md).
      changes:
        controller: >-
          Adds a block to your account's crontab, and writes a script and your proxy settings under `~/.kmsops/jobs`.
          Sends a test heartbeat, if configured.
      variables:
        [dsm_mail_to, dsm_backup_schedule, dsm_max_age, dsm_max_copies, dsm_source_clean_older_than, dsm_rehearsal_allowed, dsm_rehearsal_host,
         dsm_second_store_timers, dsm_heartbeat_url]
    awx_setup:
      does: >-
        Sets up AWX to run these playbooks, with schedules and approvals. It does not contact any inventory hosts. See
        [AWX](../options/awx.md).
      changes:
        AWX: Creates or updates projects, an inventory, credentials, job templates, workflows and schedules.
      variables: [AWX, dsm_open_service_steps, dsm_home_service_steps]

  Keep backups:
    ship_backups:
      does: >-
        Pulls new backups from the delivery hosts or buckets into the backup store, and verifies them. See
        [Daily operation](../daily-operation.md#backups).
      changes:
        store: >-
          Adds the backups. Installs a Python environment and an SSH key. If configured, also installs timers and an
          account to which DSM delivers backups. Deletes abandoned transfers.
        delivery host: Adds the store's read-only key to `authorized_keys` in DSM's account.
        production: >-
          Labels the nodes with their [generation](variables.md#words-in-names). With
          `dsm_backup_now`, starts a backup.
      variables:
        [dsm_backup_source, dsm_bucket_credentials, dsm_recovery_sources, dsm_former_sources, dsm_backup_now,
         dsm_backup_now_argv, dsm_backup_exclude, dsm_backup_quiet, dsm_backup_schedule, dsm_backup_scheduled,
         dsm_source_hashes, dsm_bandwidth_limit, dsm_store_venv, dsm_store_wheelhouse, dsm_store_timers,
         dsm_timer_on_failure, dsm_store_metrics, dsm_drop_user, dsm_drop_keys, dsm_drop_path, dsm_drop_state]
    list_backups:
      does: >-
        Lists each stored backup, the DR nodes that can decrypt it, and the reason why it is kept. It works while
        production is down. See [Backups](backups.md).
      changes: {}
      variables:
        [dsm_max_age, dsm_max_copies, dsm_keep, dsm_keep_within, dsm_keep_history, dsm_required_parts,
         dsm_master_key_rotated_at]
    verify_backups:
      does: >-
        Reads the stored backups and compares them with their checksums. It fails if a backup is damaged or the newest
        backup is too old. See [Backups](backups.md).
      changes:
        store: Records the results.
      variables:
        [dsm_backup_schedule, dsm_backup_grace, dsm_backup_max_age, dsm_backup_min_ratio, dsm_backup_provenance,
         dsm_verify_slice, dsm_required_parts, dsm_max_lag, dsm_store_metrics]
    prune_backups:
      does: >-
        Applies the retention policy, and reports why each backup is kept or deleted. It first records any DSM upgrade,
        which the store's timers cannot detect. See [Retention](retention.md).
      changes:
        store: >-
          **Deletes** expired backups and abandoned transfers. If the next backup does not fit, also [makes
          room](retention.md#a-full-store).
      variables:
        [dsm_max_age, dsm_max_copies, dsm_keep, dsm_keep_within, dsm_keep_history, dsm_required_parts,
         dsm_master_key_rotated_at, dsm_store_metrics]
    clean_sources:
      does: >-
        Frees space on the delivery hosts. Before deleting a delivered backup, it reads every byte of the store's copy.
        See [Daily operation](../daily-operation.md#backups).
      changes:
        delivery host: >-
          **Deletes** old backups that are already in the store.
      variables: [dsm_source_clean_older_than, dsm_source_clean_keep, dsm_backup_source, dsm_recovery_sources]
    replicate_backups:
      does: >-
        Copies the store's backups to a second store, and repairs damaged copies there. Deletions are not replicated.
        See [A second store](../options/second-store.md).
      changes:
        second store: >-
          Sets up the host like the first store, adds missing backups and replaces damaged copies. Pins the final
          backups of wiped or replaced clusters, but does not copy pins that you have set yourself.
        store: Adds the second store's key to root's `authorized_keys`. The key allows only read access to the store.
      variables:
        [dsm_replicate_state, dsm_other_store, dsm_second_store_timers, dsm_bandwidth_limit, dsm_store_venv,
         dsm_store_wheelhouse]
    escrow_parts:
      does: >-
        Stores the files that a recovery needs in addition to the data. These are an encrypted copy of `config.yaml`
        and, at sites without SGX, the encrypted Kubernetes secrets. See [Backups](backups.md).
      changes:
        production: Encrypts a copy of `config.yaml` on one member, in `/var/lib/kmsops`.
        store: Adds the encrypted files, keeping earlier versions.
      variables: [dsm_escrow_recipients, dsm_secrets_bundle]

  Stay prepared:
    rehearse:
      does: >-
        Restores a backup on the isolated DR node while production stays online, checks the restored keys, and measures
        data loss and recovery time. See [Readiness](readiness.md).
      changes:
        DR node: >-
          **Wipes** any leftover cluster. Copies the backup to the node,
          isolates the node and restores the backup. Then **wipes** the node and removes the isolation.
        spare nodes: >-
          With [`dsm_rehearsal_expand`](../options/wider-rehearsal.md), isolates and joins each node that
          `dsm_rehearsal_host` lists. Then **wipes** the nodes and removes the isolation.
        other hosts in `dsm_rehearsal_host`: '**Wipes** an interrupted rehearsal.'
        destination of `dsm_recovery_backup`: Writes and removes a test file.
        DNS: >-
          If you use the `nsupdate` task file, tests DNS updates by changing the service name's TTL by one second and
          then changing it back.
        control host: Writes the report, if `dsm_report_directory` is set.
      variables:
        [dsm_confirm, dsm_rehearsal_host, dsm_rehearsal_allowed, dsm_rehearsal_expand, dsm_rehearsal_checks, dsm_api_host,
         dsm_backup_id, dsm_restore_steps, dsm_isolation,
         dsm_isolation_allow, dsm_isolate_argv, dsm_unisolate_argv, dsm_isolate_host, dsm_secrets_content,
         dsm_secrets_path, dsm_start_timeout, dsm_tries, dsm_open_service_steps, dsm_recovery_backup,
         dsm_target_data_loss, dsm_target_recovery_time, dsm_scenario, dsm_report_directory]
    report_readiness:
      does: >-
        Reports whether production could be recovered now, from which backup, and whether the recovery would meet your
        targets for data loss (RPO) and recovery time (RTO). See
        [Readiness](readiness.md) and [Evidence](../options/evidence.md).
      changes:
        controller: >-
          Sends the [heartbeat](schedule.md#heartbeat), if `dsm_heartbeat_url` is set.
        control host: Writes `readiness.html`, if `dsm_report_directory` is set.
        store: Writes metrics, a JSON file and a signature, if configured. Records any upgrade of production's DSM version.
      variables:
        [Readiness and reports, dsm_backup_schedule, dsm_backup_grace, dsm_required_parts, dsm_master_key_rotated_at,
         dsm_recovery_kit_days, dsm_watch_group]
    build_recovery_kit:
      does: >-
        Builds an archive that lets you recover DSM from a fresh host without AWX, Git or DNS. See
        [Recovery kit](../options/recovery-kit.md).
      changes:
        store: Adds the kit, and deletes all but the three newest kits.
        controller: Caches the Python wheels in `~/.cache/kmsops-recovery-kit`.
        control host: Writes a copy of the kit, if `dsm_recovery_kit_directory` is set.
      variables: [The recovery kit]

  In a disaster:
    cluster_status:
      does: >-
        Shows which cluster is serving clients, whether it is operational, the cause of any outage, and the next command
        to run. See the [runbook](../disaster-runbook.md) and
        [Quorum](../options/quorum.md).
      changes: {}
      variables: [dsm_backup_id, dsm_nodetool_argv, dsm_rollback_window]
    fail_over:
      does: >-
        Restores a backup on the isolated DR node and checks the restored keys. With `dsm_open_service`, it then
        redirects clients. With `dsm_accepted_by`, the restored cluster becomes production. See the
        [runbook](../disaster-runbook.md) and [Failover](../failover.md).
      changes:
        DR node: >-
          Copies the backup to the node, isolates the node, creates a cluster and restores the backup. Removes the
          isolation when clients are redirected, and enables backups when the cluster becomes production. May **wipe**
          an existing cluster on the node.
        DNS, load balancer: With `dsm_open_service`, runs your client redirection steps.
        store: Adds the new production cluster's first backup.
        control host: Writes the report, if `dsm_report_directory` is set.
      variables:
        [dsm_confirm, dsm_open_service, dsm_accepted_by, dsm_backup_id, dsm_start_over, dsm_attested_by,
         dsm_fence_attested, dsm_disaster_at, dsm_scenario, dsm_restore_steps, dsm_isolation, dsm_isolation_allow,
         dsm_isolate_argv, dsm_unisolate_argv, dsm_isolate_host, dsm_secrets_content, dsm_secrets_path,
         dsm_start_timeout, dsm_tries, dsm_keep_wiped_days, dsm_open_service_steps, dsm_home_service_steps,
         dsm_open_service_host, dsm_recovery_backup, dsm_recovery_audit_backup, dsm_recovery_sources,
         dsm_apply_config_argv, dsm_backup_now_argv, dsm_target_data_loss, dsm_target_recovery_time,
         dsm_report_directory]
    expand_cluster:
      does: >-
        Expands the restored cluster to three nodes, adding one node at a time. It uses spare nodes first, then other DR nodes. See
        [Failover](../failover.md).
      changes:
        spare nodes, other DR nodes: >-
          **Wipes** any leftover cluster. Joins the nodes to the restored
          cluster, and isolates them if that cluster is isolated.
        restored cluster: If necessary, raises the replication and repairs the database.
        DNS, load balancer: If clients are being served, runs your task files to add each new node.
      variables:
        [dsm_replication_steps,
         dsm_join_extra_args, dsm_isolation, dsm_isolation_allow, dsm_isolate_argv, dsm_unisolate_argv,
         dsm_isolate_host, dsm_open_service_steps, dsm_attested_by, dsm_keep_wiped_days]
    abort_recovery:
      does: >-
        Cancels a recovery after a false alarm. See [Failover](../failover.md).
      changes:
        restored cluster: >-
          **Wipes** the nodes and removes their isolation.
        store: >-
          If clients may have reached the restored cluster, takes a final backup of the cluster and adds it to the
          store.
      variables:
        [dsm_confirm, dsm_attested_by, dsm_keep_wiped_days, dsm_isolation, dsm_unisolate_argv, dsm_isolate_host,
         dsm_backup_now_argv]

  After a disaster:
    save_former_production:
      does: >-
        Takes a final backup to save the keys that exist only in the former production cluster. See [Failing over and
        back](../failover.md#after-the-failover).
      changes:
        former production: Starts a backup.
        store: Adds and pins that backup. Also adds any backups that are still waiting on the old delivery host.
      variables: [dsm_former_sources, dsm_backup_now_argv]
    fail_back:
      does: >-
        Moves the running cluster back to the home site in three runs, without a restore. See
        [Failing over and back](../failover.md#after-the-failover).
      changes:
        home site nodes: >-
          Takes a final backup of the former production cluster, **wipes** its nodes and joins them to the running
          cluster.
        production: >-
          Runs `dsm_replication_steps` and full database repairs. Removes and **wipes** the departing nodes, which
          become prepared DR nodes.
        DNS, load balancer: With `dsm_open_service`, runs your client redirection steps.
        store: Adds the backups taken during the failback.
      variables:
        [dsm_confirm, dsm_attested_by, dsm_open_service, dsm_accepted_by, dsm_also_dead, dsm_home_service_steps,
         dsm_open_service_host, dsm_replication_steps, dsm_join_extra_args, dsm_backup_now_argv, dsm_former_sources,
         dsm_target_data_loss, dsm_keep_wiped_days]
    move_production:
      does: >-
        Moves the running cluster to the hosts in `dsm_move_to`, in the same three runs as `fail_back`. See
        [Moves](moves.md).
      changes:
        hosts in `dsm_move_to`: >-
          Joins the hosts to the cluster. Hosts from a former production cluster are **wiped** first.
        production, DNS, load balancer, store: Makes the same changes as `fail_back`, which **wipes** departing nodes.
      variables:
        [dsm_move_to, dsm_confirm, dsm_attested_by, dsm_open_service, dsm_accepted_by, dsm_also_dead,
         dsm_open_service_steps, dsm_home_service_steps, dsm_open_service_host, dsm_replication_steps,
         dsm_join_extra_args, dsm_backup_now_argv, dsm_target_data_loss, dsm_keep_wiped_days]
    declare_production:
      does: >-
        Records the cluster in `dsm_nodes` as production. Use it to correct the event log, for example after the vendor
        has rebuilt a cluster. See [Safety](safety.md).
      changes:
        store: Records the cluster, its nodes and the operator who made the decision.
        production: >-
          Labels the nodes with their [generation](variables.md#words-in-names). Removes any leftover isolation.
      variables: [dsm_attested_by, dsm_isolation, dsm_unisolate_argv, dsm_isolate_host]

  Quorum:
    recover_nodes:
      does: >-
        After an outage, waits until all nodes have rejoined the cluster automatically and are healthy. See [Quorum](../options/quorum.md).
      changes: {}
      variables: [dsm_rejoin_timeout, dsm_nodetool_argv]
    replace_node:
      does: >-
        Replaces a permanently failed node. See
        [Quorum](../options/quorum.md).
      changes:
        production: Removes the broken node, and repairs the database.
        new node: >-
          **Wipes** any leftover cluster. Joins the node to the cluster.
        broken node: >-
          **Wipes** the node after its removal, if it is reachable.
        DNS, load balancer: Runs your client redirection steps, if the service name points to the broken node.
      variables:
        [dsm_broken_node, dsm_new_node, dsm_also_dead, dsm_join_extra_args, dsm_replication_steps,
         dsm_open_service_steps, dsm_home_service_steps, dsm_open_service_host]
    quorum_watch:
      does: >-
        Installs a watcher that reports when the cluster loses or regains its quorum. See [Quorum](../options/quorum.md).
      changes:
        hosts in `dsm_watch_group`: >-
          Installs or removes the `kmsops-quorum-watch` timer and its program. Sends a test report to check new
          settings.
      variables:
        [dsm_watch_group, dsm_watch_state, dsm_watch_notify_argv, dsm_watch_notify_on, dsm_watch_references,
         dsm_watch_metrics]
    simulate_quorum:
      does: >-
        Shows which node and data centre failures a cluster can survive, given the distribution of its nodes across data
        centres. It does not contact any hosts. See
        [Quorum](../options/quorum.md).
      changes: {}
      variables: [dsm_layout, dsm_labelled]
    label_datacenters:
      does: >-
        Labels each node with its data centre, so that reads can continue without a quorum. See
        [Read-only mode](../options/read-only-mode.md).
      changes:
        production: >-
          Sets the node label `datacenter`. If a node's database is registered in a different data centre, runs the
          vendor's steps to move it.
      variables: [dsm_datacenter, dsm_relabel_steps]
    read_only_probe:
      does: >-
        Tests which operations work without a quorum, and lists the results that differ from the vendor's documentation.
        See [Read-only mode](../options/read-only-mode.md).
      changes:
        DSM: >-
          Creates, changes and deletes its own objects, `kmsops-probe-*`. With user credentials, also adds and removes a
          disabled log server and an approval request. With `dsm_probe_invite_email`, may send an invitation.
        controller: Records the names of those objects in a file, and writes a report if requested.
      variables:
        [dsm_probe_phase, dsm_probe_address, dsm_probe_port, dsm_probe_timeout, dsm_probe_api_key, dsm_probe_user,
         dsm_probe_password, dsm_probe_account_id, dsm_probe_system_user, dsm_probe_system_password,
         dsm_probe_invite_email, dsm_probe_opt_in, dsm_probe_go_on, dsm_probe_state_file, dsm_probe_report_file]

  Run by timers, AWX and other playbooks:
    pull_backups:
      does: >-
        Pulls and verifies new backups without querying the production nodes. The store's `ship` timer runs it with the settings
        from the last `ship_backups` run.
      changes:
        store: Adds the backups, and deletes abandoned transfers.
      variables: [dsm_store_timers]
    follow_store:
      does: >-
        Pulls missing backups from the other store. The second store's `replicate` timer runs it with the settings from
        the last `replicate_backups` run.
      changes:
        second store: >-
          Adds, replaces and pins backups as `replicate_backups` does.
      variables: [dsm_second_store_timers]
    report_failover:
      does: >-
        Runs as the last step of the failover workflow in [AWX](../options/awx.md).
        It fails unless clients have been redirected and an operator has approved the cluster.
      changes: {}
      variables: [dsm_accepted_by, dsm_attested_by]
    check_templates:
      does: >-
        Checks the commands that you have set in the inventory, without running them.
      changes: {}
      variables:
        [dsm_apply_config_argv, dsm_backup_now_argv, dsm_restore_steps, dsm_isolate_argv, dsm_unisolate_argv,
         dsm_isolate_host, dsm_open_service_steps]
    check_inventory:
      does: >-
        Fails if the inventory is incomplete or lists a production node as a DR node. Most playbooks run it first.
      changes: {}
      variables: []
    observe:
      does: >-
        Gathers the state of all hosts. Import it before any of your own plays that use the `plan` module.
      changes: {}
      variables: [dsm_secrets_path]
