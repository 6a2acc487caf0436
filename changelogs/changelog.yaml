# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Written by `make pages` from CHANGELOG.md.
---
ancestor: 0.7.0
releases:
  0.8.0:
    changes:
      breaking_changes:
        - '**In a failover, pass ``-e dsm_disaster_at=TIME``.** A day of outage is no longer assumed, so a backup that missed
          the RPO target cannot pass unnoticed. Without the option, the run stops with ``NEWER_BACKUP`` if the backup is older
          than the target when the run starts.'
        - '**The readiness verdict is stricter**, so that *ready* means that a recovery would work. If your verdict changes,
          follow the fixes that ``report_readiness`` prints. A site is now *not ready* unless a reachable DR node can decrypt
          the newest backup (with one exception), and *at risk* if the store will be full within a week.'
        - '**If your inventory does not set ``dsm_fail_when``** (``discover`` sets it), ``report_readiness`` and the module''s
          ``fails`` result now treat any risk as a failure. You then receive a mail, and no heartbeat is sent. To tolerate
          risks, set ``dsm_fail_when: not_ready``.'
        - '**If your inventory does not set ``dsm_target_data_loss``** (``discover`` sets it), the RPO target follows the
          backup schedule instead of being three days, so late backups are reported sooner. Set the variable if you ship backups
          less often than DSM takes them. With a target of ``0``, checks other than the failover''s use the new default.'
        - '**If your inventory sets a role option that mirrors a variable**, such as ``backup_prune_max_age``, rename it to
          that variable. Checks and runs now always read the same value. Until you do, the role refuses to run (``OPTION_REMOVED``)
          and ``check_setup`` fails. Shipping continues without the option.'
        - '**If your inventory holds a decision for one run**, such as ``dsm_accept``, ``dsm_accepted_by``, ``dsm_backup_id``
          or ``dsm_disaster_at``, delete the line and pass the value with ``-e`` or in your playbook. Such lines have no effect
          and make ``check_setup`` fail, so a forgotten one cannot serve old data. Replace a standing override with the matching
          setting, for example ``STALE`` with ``dsm_backup_grace``.'
        - '**If a retention age other than 0 has no unit or ends in ``m``**, append ``s`` to keep its meaning or ``d`` if
          you meant days, and write ``min`` for minutes. A value such as ``30`` can no longer delete almost every backup.
          This applies to ``dsm_max_age``, ``dsm_keep_within``, ``dsm_source_clean_older_than`` and the corresponding module
          options. Until then, ``check_setup``, ``prune_backups`` and ``clean_sources`` fail.'
        - '**If you relied on pruning to make room on a full disk**, set ``dsm_max_age`` or ``dsm_max_copies``, and make sure
          that the store can hold your ``dsm_keep_history``. Good backups that have not expired are now deleted only with
          ``-e dsm_accept=STORE_FULL``.'
        - '**If your DR or spare nodes have OpenSSH 8 or older** and the recovery account accepts only SFTP, the site is *at
          risk*, because a restored cluster might be unable to deliver backups. Ask Fortanix support whether DSM delivers
          by SFTP, then apply one of the two fixes that ``check_setup`` prints for ``SCP_PROTOCOL``.'
        - '**If the backup store cannot reach a DR node by SSH**, ``check_setup`` now fails, so that you find out before a
          restore. Open that route, or set ``dr_restore_push_address`` and ``dr_restore_push_port``.'
        - '**If the store''s SSH key logs in as a user who cannot run Python**, the key is no longer authorised, because it
          could not be confined to one directory. If step 4 or 6 fails with ``NOT_CONFINED``, give that user a shell.'
        - '**If you replace or reinstall members**, first run ``ship_backups`` from a controller (step 4) to record the serial
          numbers. Machines are now identified by serial number, so new hardware is not mistaken for a prepared node. Without
          that record, a restore on a reinstalled member requires you to override ``NO_BACKUP``. If your DR node is a former
          member that no playbook removed or wiped, run ``prepare_dr_node``, which will join it. Other DR nodes stay prepared.'
        - '**If a load balancer has taken over the address of a former production node**, set ``dsm_api_key``, so that runs
          can confirm that clients reach production.'
        - '**If DSM''s pods take more than 30 minutes to start**, raise ``dsm_start_timeout``. Moves and ``replace_node``
          now wait for the new nodes'' own pods before they rely on those nodes.'
        - '**If ``dsm_isolation_allow`` includes production or its delivery host**, list only the hosts that DSM needs, each
          with its port. Rehearsals are otherwise refused, because they could write to production.'
        - '**If a fixed value is in another letter case**, such as ``authmode: Password``, use the spelling that ``check_setup``
          prints. Such values were misread, and are now refused.'
        - '**If a file is in UTF-16 or DER, or a certificate or key is mangled**, it is no longer repaired by guesswork, and
          the message gives the file and the cause. Save CA files, ``known_hosts``, kubeconfigs, secrets and checksum files
          as UTF-8, and copy a mangled key again. Convert a certificate with ``openssl x509 -in OLD -out NEW``, adding ``-inform
          DER`` if necessary. This also applies to certificates labelled ``TRUSTED CERTIFICATE`` or ``X509 CERTIFICATE``.'
        - '**If you ran ``discover`` after a failback with 0.7.0**, move any nodes that were never prepared from ``dsm_dr_nodes``
          back to ``dsm_spare_nodes``. ``discover`` now does this itself.'
        - '**If one of your commands has ever printed a secret argument in an error**, search old reports and rehearsal records
          for that secret, and replace it. Such arguments are now hidden.'
        - '**Scripts that fail over** must pass ``-e dsm_disaster_at=TIME``, as described above. A rerun after a failed restore
          stops with ``HALF_DONE`` if DSM is running on the DR node, because support may have finished the restore. To restore
          again, add ``-e dsm_start_over=true``.'
        - '**Scripts that pass a variable resembling one of the collection''s** must rename it or add ``-e dsm_accept=VARIABLE_UNKNOWN:NAME``.
          Every playbook now refuses a mistyped ``-e`` option or AWX variable, such as ``backup_id``, which could restore
          the wrong backup. ``ship_backups`` ships before it fails, and ``cluster_status`` only warns.'
        - '**Scripts that pass times** must write them as ``YYYY-MM-DDTHH:MM:SSZ``. The compact ISO form and offsets such
          as ``+01`` are now refused on every Python version. A ``before:`` time in the future is also refused, because it
          would select the newest backup.'
        - '**Scripts that abort or start over** stop with ``WRITES_MISSING`` if the final backup fails or cannot be taken,
          instead of wiping the clients'' writes. Fix the backup, or add the printed token to ``dsm_accept``. ``abort_recovery``
          also fails if the store could not record that an approved recovery was cancelled. Rerun it once the store is writable.'
        - '**Scripts that open another cluster''s final backup to clients** stop with ``REPLACED_DATA`` even if ``dsm_backup_id``
          names that backup, because it lacks production''s own keys. To continue, add the printed token to ``dsm_accept``.'
        - '**Scripts that retry a failed join** stop with ``JOIN_HALF_DONE`` while DSM is not working on that node, instead
          of counting it as a member. To remove the node, wipe it and join it again, add ``-e dsm_accept=JOIN_HALF_DONE:NODE``.'
        - '**Scripts that read a summary** will find an error''s fix under ``Next``, and its override under ``Override``.
          To avoid parsing the readiness summary, read the new keys ``problems`` and ``steps`` in ``readiness.json``. Without
          a quorum, the data centre labels cannot be read, so expect ``unknown`` instead of ``read_only_likely`` from ``cluster_status``.'
        - '**If another account reads the HTML reports**, such as a web server, copy them for it after each run. They now
          have mode 0600, because they can quote your commands'' output.'
        - '**If you set role options that mirror a variable**, rename each to its variable, and set that in the inventory,
          on the play or under the role''s ``vars``. Checks and runs now always read the same value. Unlike the options, a
          variable on a role does not take precedence over ``-e``. Also replace any other removed name.'
        - '**If you call ``dr_restore`` and then ``open_service``**, set ``dsm_backup_id`` and ``dsm_disaster_at`` on the
          play or on both roles. ``open_service`` no longer inherits them, so the data loss check uses only the choices that
          you give it.'
        - '**If you call roles on hosts outside the inventory''s groups**, such as ``dsm_dr_nodes``, correct the inventory
          or pass the hosts as options. Roles now work without arguments and make their playbooks'' checks, so they may refuse
          with codes such as ``INVENTORY_OUTDATED``. Options that specify hosts, such as ``backup_ship_sources``, also apply
          to the collection''s playbooks if they are in the inventory. Move them to your role calls.'
        - '**If you call ``dr_node``, ``expand_cluster``, ``join_node``, ``label_datacenters``, ``rehearsal`` or ``replace_node``
          on a group**, add ``serial: 1``. These roles refuse to change a cluster''s members from several hosts at once.'
        - '**If you call ``backup_config`` on several hosts**, only the first host of each batch now applies its file, which
          replaces the whole cluster''s configuration. To choose another host, set ``backup_config_apply``.'
        - '**If a play sets a store variable such as ``dsm_store_path``** to a different value from the store''s inventory,
          remove the play''s value. A variable on a play now applies to every host that a role works with, as the options
          did.'
        - '**If you test for step names** in the ``plan`` module''s ``done`` or in the facts ``dr_node_plan``, ``dr_restore_plan``,
          ``open_service_plan`` and ``replace_node_plan``, use the new names. Each step now has only one name.'
        - '**If you read module results**, replace ``folded.exchanged`` from ``ledger`` with ``folded.memberships``, which
          records serial numbers. Look for ``EXTRA_FILE`` in the ``reasons`` of ``backup_verify``, because a stray file no
          longer makes a backup damaged. Test ``error_code`` rather than ``msg``, which now includes each reason''s fix.'
        - '**If you run the ``report_readiness`` module with ``async``**, remove that keyword. The controller now computes
          the verdict, so that the summary and the report agree.'
        - '**Check the host keys before you change the image.** Jobs now refuse to run while SSH host keys are not checked,
          because they could send secrets to the wrong host. If the inventory has no ``group_vars/known_hosts``, run ``discover``,
          push that file and run ``awx_setup``. If you check keys in another way, set ``ansible_host_key_checking: true``
          in ``dsm_awx_variables``.'
        - '**Then build a new image and rerun ``awx_setup``**, after removing any decision, such as ``dsm_accept``, from ``dsm_awx_variables``.
          This replaces both workflows and the mail texts. The failover survey then has no default for the backup, and can
          start a recovery over. Until then, it answers ``dsm_backup_id`` with ``latest``.'
        - '**If a script launches the failover workflow**, add ``dsm_disaster_at``, which the survey now requires for the
          data loss check. For the quorum watcher, add ``-e`` and ``"dsm_disaster_at= "`` (with the space) to ``dsm_watch_notify_argv``,
          and run ``quorum_watch``.'
        - '**If you filter mail by subject**, update the rule for a workflow''s final mail, whose subject now gives the operation
          and its outcome (``kmsops_subject``).'
        - '**With a heartbeat**, perform step 5 in a shell that has your proxy settings. ``schedule_jobs`` tests the heartbeat
          and passes the proxy to the jobs. A failed heartbeat now fails ``report_readiness``, so that you receive a mail.'
        - '**With a second store**, the site is *at risk* while that store has no backup within the RPO target. Step 5 schedules
          its replication and verification, unless its timers run these jobs.'
        - '**With timers on a store**, perform step 4 straight after the installation. Until then, the timers run the old
          release, with its retention rules. Rename ``backup_store_timers`` first, or they will not be updated. The pruning
          timer is removed while a retention age lacks its unit or a ``backup_prune`` option is set.'
        - '**Without SGX**, set ``dsm_secrets_bundle`` and run ``escrow_parts``. A restore needs the Kubernetes secrets, so
          the site is *not ready* while they are in neither the vault nor the store, or the stored copy is older than ``dsm_master_key_rotated_at``.'
        - '**With an offline wheelhouse**, download the wheels again, because the pinned packages have been updated. A recovery
          kit now also runs on Python 3.14 and 3.15, and needs their wheels unless you set ``dsm_recovery_kit_pythons``.'
        - '**With your own isolation commands**, make sure that the isolation survives a reboot. A scheduled rehearsal now
          fails if an earlier rehearsal has lost its isolation, because clients may have used that cluster. Check that none
          has, then run the printed command.'
        - '**With several clusters on one store host**, give each its own ``dsm_store_path``, and thus its own timers and
          drop box. Remove a cluster''s timers before you change its path, or they will keep running. A directory that already
          holds several clusters still opens, but needs ``dsm_cluster_id``. Without it, the ``ledger`` module now fails.'
        - '**With the molecule scenario**, copy it again to get two new checks and a ``run.sh`` that keeps the summary''s
          commands on one line.'
        - '**With ``make demo`` or ``make practice``**, install Python 3.15. The collection''s own requirements have not changed.'
        - '**If you use a release before 0.7.0**, upgrade to 0.7.0 first. With 0.7.0, run ``ship_backups``, ``replicate_backups``
          (if you have a second store), and ``schedule_jobs`` or ``awx_setup``. Also do this if you installed 0.7.0 without
          running them. This release no longer converts older crontab blocks, AWX objects or unrestricted store keys, and
          it ignores the lock file of 0.2. An old crontab block could keep running next to the new one.'
      bugfixes:
        - '``fail_over`` could silently serve the wrong backup: if a newer backup''s manifest or directory was missing, if
          the restore point''s ``-e`` option was malformed, or if ``abort_recovery`` wiped the node during the run.'
        - A failover could be blocked by a stray file in a backup's directory, a damaged ``store.json``, or a truncated or
          deleted event log.
        - A move or failback could redirect clients and wipe the old nodes although the new nodes' joins had failed. ``replace_node``
          could change a cluster that no client was using.
        - An interrupted ``prepare_dr_node`` could leave the DR node in production, and a new machine with a former member's
          name was reported as prepared.
        - A second cluster on the same store host overwrote or removed the first cluster's timers and drop box.
        - The store was given the controller's SSH alias for a DR node, and could use the wrong port.
        - One 429 or 503 response failed the key check after a restore, and sound Cassandra snapshots were sometimes refused.
        - Adding a note to an old backup's directory on the delivery host could make it the newest backup. ``clean_sources``
          could then delete files from a delivery that it reported as kept.
        - The status offered no runnable command if a restored cluster lost its quorum before approval, and could advise starting
          members of a replaced cluster.
        - If the restored cluster was lost, the advice was to return to the former cluster, although a former member could
          restore a backup with the newer keys.
        - While keys were being retrieved from another cluster's final backup, the status offered to replace production with
          that backup.
        - A failover without the backup store did not list the old nodes among those to remove from DNS or the load balancer.
        - '``replace_node`` could redirect clients to production without a question although a later recovery had newer data.'
        - Under ansible-core 2.22, the summary of a failed loop gave neither the cause nor the fix.
        - '``label_datacenters`` ran the remaining commands in ``dsm_relabel_steps`` after one had failed.'
      major_changes:
        - The status, the readiness summary and the HTML report show the same problems and steps. Each override is printed
          separately, with its risk.
        - Large stores need far less time and memory, ``verify_backups`` reads up to four backups at a time, and roles in
          your own playbooks run about twice as fast.
        - The manual is shorter, and has a page for approvers and auditors. The architecture and the lab are now described
          in ``docs/development``.
        - Backup tables say ``checksums only`` instead of ``not checked``, and count such backups as verified.
        - After a failback, ``discover`` restores the home site's ``dsm_backup``, delivery hosts and spare nodes, unless you
          have edited them.
        - If the DNS approval of a failback in AWX expires, the workflow continues only if clients are observed at the home
          site.
      minor_changes:
        - '``prepare_dr_node -e dsm_back_out=true`` abandons an unfinished preparation. It deletes the join token, removes
          the DR node from production and wipes it.'
        - A wider rehearsal also joins the spare nodes (``dsm_rehearsal_expand``) and runs your own checks (``dsm_rehearsal_checks``).
        - Every public role works without arguments on the guide's inventory. ``examples/roles.yml`` chains the roles into
          a whole disaster plan.
        - The event log records which login or AWX user started each join, removal, wipe and recovery.
      release_summary: Default settings are now safe. Where a run used to print a warning and then lose data, serve old data
        or report a false result, it now stops.
      removed_features:
        - '``abort_recovery_accept``, ``abort_recovery_address``, ``abort_recovery_api_ca``, ``abort_recovery_api_host``,
          ``abort_recovery_api_key``, ``abort_recovery_attested_by``, ``abort_recovery_confirm``, ``abort_recovery_isolate_host``,
          ``abort_recovery_kubeconfig``, ``abort_recovery_run_id``, ``abort_recovery_service_address``, ``abort_recovery_service_name``,
          ``abort_recovery_store_path``, ``abort_recovery_unisolate_argv`` - ``dsm_`` in place of ``abort_recovery_``'
        - '``backup_config_accept``, ``backup_config_audit_backup``, ``backup_config_backup`` - ``dsm_`` in place of ``backup_config_``'
        - '``backup_parts_cluster_id``, ``backup_parts_config_path``, ``backup_parts_kubeconfig``, ``backup_parts_run_id``,
          ``backup_parts_secrets_bundle``, ``backup_parts_store_path`` - ``dsm_`` in place of ``backup_parts_``'
        - '``backup_prune_accept``, ``backup_prune_cluster_id``, ``backup_prune_keep``, ``backup_prune_keep_history``, ``backup_prune_keep_within``,
          ``backup_prune_max_age``, ``backup_prune_max_copies``, ``backup_prune_run_id``, ``backup_prune_store_path`` - ``dsm_``
          in place of ``backup_prune_``'
        - '``backup_replicate_accept``, ``backup_replicate_cluster_id``, ``backup_replicate_run_id``, ``backup_replicate_store_path``,
          ``backup_replicate_store_python`` - ``dsm_`` in place of ``backup_replicate_``'
        - '``backup_ship_accept``, ``backup_ship_api_ca``, ``backup_ship_api_host``, ``backup_ship_api_key``, ``backup_ship_cluster_id``,
          ``backup_ship_kubeconfig``, ``backup_ship_run_id``, ``backup_ship_service_name``, ``backup_ship_store_path``, ``backup_ship_store_python``
          - ``dsm_`` in place of ``backup_ship_``'
        - '``backup_store_bucket_credentials``, ``backup_store_datacenter``, ``backup_store_drop_keys``, ``backup_store_drop_path``,
          ``backup_store_drop_state``, ``backup_store_drop_user``, ``backup_store_timer_on_failure`` - ``dsm_`` in place of
          ``backup_store_``'
        - '``backup_verify_accept``, ``backup_verify_cluster_id``, ``backup_verify_max_lag``, ``backup_verify_run_id``, ``backup_verify_store_path``
          - ``dsm_`` in place of ``backup_verify_``'
        - '``cluster_status_api_ca``, ``cluster_status_api_host``, ``cluster_status_api_key``, ``cluster_status_kubeconfig``,
          ``cluster_status_node_api_ca``, ``cluster_status_nodetool_argv``, ``cluster_status_service_name`` - ``dsm_`` in
          place of ``cluster_status_``'
        - '``discover_apply_config_argv``, ``discover_backup_now_argv``, ``discover_config_path``, ``discover_isolate_argv``,
          ``discover_kubeconfig``, ``discover_node_api_ca``, ``discover_open_service_steps``, ``discover_restore_steps``,
          ``discover_service_name``, ``discover_unisolate_argv`` - ``dsm_`` in place of ``discover_``'
        - '``dr_node_accept``, ``dr_node_address``, ``dr_node_also_dead``, ``dr_node_attested_by``, ``dr_node_backup_now_argv``,
          ``dr_node_config_path``, ``dr_node_confirm``, ``dr_node_datacenter``, ``dr_node_kubeconfig``, ``dr_node_node_api_ca``,
          ``dr_node_run_id``, ``dr_node_serial``, ``dr_node_service_name``, ``dr_node_store_path`` - ``dsm_`` in place of
          ``dr_node_``'
        - '``dr_restore_accept``, ``dr_restore_address``, ``dr_restore_api_ca``, ``dr_restore_api_host``, ``dr_restore_api_key``,
          ``dr_restore_attested_by``, ``dr_restore_cluster_id``, ``dr_restore_config_path``, ``dr_restore_confirm``, ``dr_restore_isolate_argv``,
          ``dr_restore_isolate_host``, ``dr_restore_kubeconfig``, ``dr_restore_node_api_ca``, ``dr_restore_prefix``, ``dr_restore_report_directory``,
          ``dr_restore_run_id``, ``dr_restore_secrets_path``, ``dr_restore_serial``, ``dr_restore_service_address``, ``dr_restore_service_name``,
          ``dr_restore_start_over``, ``dr_restore_start_timeout``, ``dr_restore_store_key_file``, ``dr_restore_store_path``,
          ``dr_restore_store_python``, ``dr_restore_tries`` - ``dsm_`` in place of ``dr_restore_``'
        - '``evidence_cluster_id``, ``evidence_store_path`` - ``dsm_`` in place of ``evidence_``'
        - '``expand_cluster_accept``, ``expand_cluster_cluster_id``, ``expand_cluster_datacenter``, ``expand_cluster_kubeconfig``,
          ``expand_cluster_store_path`` - ``dsm_`` in place of ``expand_cluster_``'
        - '``join_node_address``, ``join_node_kubeconfig``, ``join_node_node_api_ca``, ``join_node_serial``, ``join_node_service_name``,
          ``join_node_version_argv`` - ``dsm_`` in place of ``join_node_``'
        - '``label_datacenters_accept``, ``label_datacenters_kubeconfig``, ``label_datacenters_node_api_ca``, ``label_datacenters_service_name``
          - ``dsm_`` in place of ``label_datacenters_``'
        - '``node_state_address``, ``node_state_api_host``, ``node_state_cluster_id``, ``node_state_kubeconfig``, ``node_state_node_api_ca``,
          ``node_state_service_name``, ``node_state_store_path``, ``node_state_version_argv`` - ``dsm_`` in place of ``node_state_``'
        - '``open_service_accept``, ``open_service_accepted_by``, ``open_service_api_ca``, ``open_service_api_host``, ``open_service_api_key``,
          ``open_service_apply_config_argv``, ``open_service_backup_now_argv``, ``open_service_client_host``, ``open_service_cluster_id``,
          ``open_service_config_path``, ``open_service_confirm``, ``open_service_fence_attested``, ``open_service_isolate_host``,
          ``open_service_kubeconfig``, ``open_service_node_api_ca``, ``open_service_run_id``, ``open_service_store_path``,
          ``open_service_unisolate_argv`` - ``dsm_`` in place of ``open_service_``'
        - '``preflight_confirm`` - ``dsm_`` in place of ``preflight_``'
        - '``readiness_attested``, ``readiness_cluster_id``, ``readiness_fail_when``, ``readiness_kubeconfig``, ``readiness_recovery_kit_days``,
          ``readiness_store_path``, ``readiness_target_data_loss``, ``readiness_target_recovery_time`` - ``dsm_`` in place
          of ``readiness_``'
        - '``recover_nodes_api_ca``, ``recover_nodes_api_host``, ``recover_nodes_kubeconfig``, ``recover_nodes_service_name``
          - ``dsm_`` in place of ``recover_nodes_``'
        - '``recovery_kit_cluster_id``, ``recovery_kit_control_host``, ``recovery_kit_store_path`` - ``dsm_`` in place of
          ``recovery_kit_``'
        - '``rehearsal_accept``, ``rehearsal_address``, ``rehearsal_isolate_host``, ``rehearsal_kubeconfig``, ``rehearsal_node_api_ca``,
          ``rehearsal_run_id``, ``rehearsal_serial``, ``rehearsal_service_name``, ``rehearsal_store_path``, ``rehearsal_unisolate_argv``
          - ``dsm_`` in place of ``rehearsal_``'
        - '``replace_node_accept``, ``replace_node_also_dead``, ``replace_node_datacenter``, ``replace_node_kubeconfig``,
          ``replace_node_version_argv`` - ``dsm_`` in place of ``replace_node_``'
        - '``setup_check_accept`` - ``dsm_`` in place of ``setup_check_``'
        - '``source_clean_cluster_id``, ``source_clean_run_id``, ``source_clean_store_path`` - ``dsm_`` in place of ``source_clean_``'
        - '``witnesses_cluster_id``, ``witnesses_kubeconfig``, ``witnesses_node_api_ca``, ``witnesses_service_name``, ``witnesses_store_path``
          - ``dsm_`` in place of ``witnesses_``'
        - '``open_service_node_address`` - ``dsm_address``'
        - '``quorum_watch_ca`` - ``dsm_api_ca``'
        - '``backup_config_apply_argv`` - ``dsm_apply_config_argv``'
        - '``backup_ship_exclude`` - ``dsm_backup_exclude``'
        - '``backup_verify_grace``, ``readiness_grace`` - ``dsm_backup_grace``'
        - '``dr_restore_backup`` - ``dsm_backup_id``'
        - '``backup_verify_max_age``, ``node_state_max_age`` - ``dsm_backup_max_age``'
        - '``backup_verify_min_ratio`` - ``dsm_backup_min_ratio``'
        - '``backup_ship_now`` - ``dsm_backup_now``'
        - '``backup_ship_now_argv`` - ``dsm_backup_now_argv``'
        - '``backup_verify_provenance`` - ``dsm_backup_provenance``'
        - '``backup_ship_quiet`` - ``dsm_backup_quiet``'
        - '``backup_ship_cron_schedule``, ``backup_verify_cron_schedule``, ``readiness_cron_schedule`` - ``dsm_backup_schedule``'
        - '``backup_ship_scheduled`` - ``dsm_backup_scheduled``'
        - '``backup_replicate_rate_limit``, ``backup_ship_rate_limit`` - ``dsm_bandwidth_limit``'
        - '``replace_node_broken`` - ``dsm_broken_node``'
        - '``abort_recovery_canary``, ``backup_ship_canary``, ``dr_restore_canary``, ``open_service_canary`` - ``dsm_canary_name``'
        - '``backup_config_path`` - ``dsm_config_path``'
        - '``discover_files_host`` - ``dsm_control_host``'
        - '``dr_restore_reference_time`` - ``dsm_disaster_at``'
        - '``discover_directory`` - ``dsm_discover_directory``'
        - '``discover_output`` - ``dsm_discover_output``'
        - '``discover_replace`` - ``dsm_discover_replace``'
        - '``backup_parts_recipients`` - ``dsm_escrow_recipients``'
        - '``evidence_key`` - ``dsm_evidence_key``'
        - '``discover_controller_host`` - ``dsm_isolate_host``'
        - '``join_node_extra_args`` - ``dsm_join_extra_args``'
        - '``backup_prune_rotated_at``, ``dr_node_rotated_at``, ``dr_restore_rotated_at``, ``readiness_rotated_at`` - ``dsm_master_key_rotated_at``'
        - '``abort_recovery_name``, ``dr_node_name``, ``dr_restore_name``, ``expand_cluster_name``, ``join_node_name``, ``node_state_name``,
          ``open_service_host_name``, ``preflight_host_name``, ``rehearsal_name``, ``replace_node_name`` - ``dsm_node_name``'
        - '``open_service_host`` - ``dsm_open_service_host``'
        - '``open_service_steps`` - ``dsm_open_service_steps``'
        - '``readiness_metrics`` - ``dsm_readiness_metrics``'
        - '``readiness_output`` - ``dsm_readiness_output``'
        - '``open_service_audit_backup`` - ``dsm_recovery_audit_backup``'
        - '``open_service_backup`` - ``dsm_recovery_backup``'
        - '``recovery_kit_directory`` - ``dsm_recovery_kit_directory``'
        - '``recovery_kit_holders`` - ``dsm_recovery_kit_holders``'
        - '``recovery_kit_machines`` - ``dsm_recovery_kit_machines``'
        - '``recovery_kit_password_file`` - ``dsm_recovery_kit_password_file``'
        - '``recovery_kit_pythons`` - ``dsm_recovery_kit_pythons``'
        - '``recovery_kit_wheelhouse`` - ``dsm_recovery_kit_wheelhouse``'
        - '``open_service_backup_sources`` - ``dsm_recovery_sources``'
        - '``rehearsal_allowed`` - ``dsm_rehearsal_allowed``'
        - '``rehearsal_confirm`` - ``dsm_rehearsal_host``'
        - '``recover_nodes_timeout`` - ``dsm_rejoin_timeout``'
        - '``label_datacenters_steps`` - ``dsm_relabel_steps``'
        - '``backup_replicate_state`` - ``dsm_replicate_state``'
        - '``backup_prune_require``, ``backup_verify_require``, ``readiness_require`` - ``dsm_required_parts``'
        - '``dr_restore_steps`` - ``dsm_restore_steps``'
        - '``dr_restore_second_store`` - ``dsm_second_store_group``'
        - '``open_service_address`` - ``dsm_service_address``'
        - '``open_service_name``, ``quorum_watch_host``, ``readiness_name``, ``recovery_kit_name`` - ``dsm_service_name``'
        - '``source_clean_keep`` - ``dsm_source_clean_keep``'
        - '``source_clean_older_than`` - ``dsm_source_clean_older_than``'
        - '``backup_ship_hash`` - ``dsm_source_hashes``'
        - '``backup_replicate_key_file``, ``backup_ship_key_file``, ``backup_store_key_file`` - ``dsm_store_key_file``'
        - '``backup_ship_known_hosts``, ``backup_store_known_hosts`` - ``dsm_store_known_hosts``'
        - '``backup_prune_metrics``, ``backup_ship_metrics``, ``backup_store_metrics``, ``backup_verify_metrics`` - ``dsm_store_metrics``'
        - '``backup_store_path`` - ``dsm_store_path``'
        - '``backup_store_timers`` - ``dsm_store_timers``'
        - '``backup_store_venv`` - ``dsm_store_venv``'
        - '``backup_store_wheelhouse`` - ``dsm_store_wheelhouse``'
        - '``backup_verify_slice`` - ``dsm_verify_slice``'
        - '``quorum_watch_metrics`` - ``dsm_watch_metrics``'
        - '``quorum_watch_notify_argv`` - ``dsm_watch_notify_argv``'
        - '``quorum_watch_notify_on`` - ``dsm_watch_notify_on``'
        - '``quorum_watch_state`` - ``dsm_watch_state``'
        - '``quorum_watch_references`` - ``dsm_watch_references``'
        - Filters ``dsm_abort_reasons``, ``dsm_backup_choice``, ``dsm_expansion_plan``, ``dsm_preparation_reasons``, ``dsm_preparation_steps``,
          ``dsm_recovery_plan``, ``dsm_replacement_plan`` - The playbook with ``--check``, or the ``plan`` module
        - Filters ``dsm_hosts_of_cluster``, ``dsm_node_report``, ``dsm_node_state`` - The ``node_state`` and ``cluster_status``
          roles
        - Filter ``dsm_ship_clocks``; role options ``dr_restore_look`` and ``witnesses_run_id``; ``snapshot_clock_skew`` and
          ``ahead_of_time`` of the ``backup_ship`` module - None. They had no effect, so delete them.
        - Undocumented filters ``dsm_awx_complete``, ``dsm_awx_notification``, ``dsm_awx_objects``, ``dsm_awx_problems``,
          ``dsm_awx_steps``, ``dsm_clean_plan``, ``dsm_cluster_status``, ``dsm_codes``, ``dsm_commands``, ``dsm_config_first``,
          ``dsm_config_problems``, ``dsm_controller_path``, ``dsm_destination``, ``dsm_discovery``, ``dsm_endpoints``, ``dsm_expansion_shortfall``,
          ``dsm_hosts_to_read``, ``dsm_inventory_problems``, ``dsm_items``, ``dsm_known``, ``dsm_label_plan``, ``dsm_labels``,
          ``dsm_layout_of``, ``dsm_missing_nodes``, ``dsm_nodes``, ``dsm_or``, ``dsm_path_on``, ``dsm_preflight``, ``dsm_production``,
          ``dsm_recipients``, ``dsm_recovery_kit``, ``dsm_replicate_report``, ``dsm_resolved``, ``dsm_sentences``, ``dsm_setup_report``,
          ``dsm_ship_cluster``, ``dsm_ship_hashes``, ``dsm_ship_report``, ``dsm_ship_sources``, ``dsm_sources``, ``dsm_standby``,
          ``dsm_store_plan``, ``dsm_store_units``, ``dsm_target``, ``dsm_value_problems``, ``dsm_watch_reasons``, ``dsm_witnesses``
          - Now private. Use the facts of the role that called the filter. Variables and groups with the same names are not
          affected.
        - Playbook ``ask_members`` - ``observe``
        - Role ``preflight`` - Now private. The public roles run its checks.
        - Role ``setup_check`` - Now private. Import the ``check_setup`` playbook.
        - Role ``witnesses`` - Now private. Import the ``observe`` playbook, or call the ``cluster_info`` and ``ledger`` modules.
        - Module ``drill`` - Now private. Use the ``rehearsal`` role, and read its records with the ``report_readiness`` module.
        - Module ``generation_label`` - Now private. The roles set the label.
        - Modules ``source_clean`` and ``source_hash`` - Now private. Use the ``source_clean`` and ``backup_ship`` roles.
        - '``do`` and ``what`` in the steps that the ``plan`` module returns - ``name``. For a restore, read ``restores.backup_id``.'
        - Step names ``adopt``, ``await``, ``configure``, ``connect``, ``deliver``, ``enrol`` - ``keep_member``, ``await_start``,
          ``copy_config``, ``lift_isolation``, ``enable_backups``, ``record_members``
        - Step names ``lower``, ``probe``, ``prove``, ``replicate``, ``visit``, ``wait`` - ``lower_copies``, ``check_service``,
          ``check_keys``, ``raise_copies``, ``join_as_guest``, ``await_quorum``
        - Results ``outline`` and ``alarm`` of the ``plan`` module - ``lines`` and ``notes``. The playbooks print the alarm
          in their summary.
        - '``because: retired`` of ``cluster_reset``, and its codes ``NOT_APPROVED``, ``NOT_SUPERSEDED``, ``NO_VERIFIED_BACKUP``
          and ``SUCCESSOR_THIN`` - The ``fail_back`` or ``prepare_dr_node`` playbook'
        - '``COPIES_UNKNOWN``, ``SHARED_DIRECTORY``, ``NODE_UNKNOWN`` and ``RING_UNKNOWN``, as an override or ``error_code``
          for another code - The code that the run prints: ``COPIES_NOT_SHOWN``, ``DIRECTORY_REUSED``, ``NODE_NAME_UNKNOWN``
          or ``RING_NOT_SHOWN``'
        - Code ``LABELLED_INVALID`` - ``VARIABLE_TYPE`` from ``simulate_quorum``, and ``LAYOUT_INVALID`` from the ``dsm_quorum``
          filter
        - Codes ``LEASE_LOST``, ``NODE_HOLDS_DRILL`` and ``WORKERS_DIED`` - None. They no longer occur.
      security_fixes:
        - An argument that is hidden in a displayed command is also hidden in that command's output. A passphrase of ordinary
          words could appear in summaries, records and reports.
        - '``create_recovery_account`` refuses a password that is the name of a vault variable, which happens if the braces
          are omitted.'
        - An AWX job could send secrets to a host whose SSH key had not been checked.
    release_date: '2027-01-09'
