# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Written by `make pages` from CHANGELOG.md.
---
ancestor: null
releases:
  0.1.0:
    changes:
      minor_changes:
        - '``prepare_dr_node``, ``fail_over``, ``expand_cluster`` and ``rehearse`` implement the vendor''s disaster plan.'
        - '``configure_backup``, ``ship_backups``, ``verify_backups`` and ``prune_backups`` maintain verified out-of-region
          backups, with pinning, retention and metrics.'
        - '``replicate_backups`` maintains a second backup store, and repairs either store from the other.'
        - '``escrow_parts`` keeps an encrypted copy of ``config.yaml`` with the backups. ``clean_sources`` frees space on
          the delivery host.'
        - The ``backup_store`` role installs timers for a backup store that runs without AWX.
        - '``make rehearsal`` runs the disaster plan in containers with a stand-in for DSM.'
      release_summary: The first release.
    release_date: '2026-11-27'
  0.2.0:
    changes:
      breaking_changes:
        - Upgrade all controllers and backup stores together. Older releases treat a suspect backup as damaged, and also treat
          the event log as damaged if it clears a suspect backup. Unfinished transfers will restart from the beginning. Only
          one host may write to a backup store on NFS.
        - Print the runbook again, and build a new recovery kit. Commands now quote the operator's name, and the unedited
          placeholder is refused.
        - Run ``check_setup``, ``report_readiness`` and ``fail_over --check``. New checks can stop a site that worked before,
          in particular ``CONFIG_HAS_SERVICE_ADDRESS``, ``AUDIT_AMONG_BACKUPS``, ``CONFIG_DIFFERS``, ``CRON_TIME_ZONE`` and
          ``CANARY_NOT_PROVED``. The list of codes explains them.
        - '``verify_backups`` fails if the newest backup is more than three days old (``STALE``). Set ``dsm_backup_max_age:
          0`` to disable this check.'
        - '``discover`` writes a complete inventory. Set ``dsm_discover_output`` to write only the variables.'
        - '``dsm_backup_id: before:TIME`` requires ``Z`` or a UTC offset. Empty variables are treated as unset, and text that
          YAML has parsed as a number is refused.'
        - 'Retention keeps more backups: the newest backup that is known to be restorable, the last backup for each DSM version
          and each former member, and the backups from around an upgrade or key rotation.'
        - For an offline backup store, pass both ``requirements.txt`` and ``timers.txt`` from the ``backup_store`` role to
          ``pip download``.
        - The ``_fetch`` command has been removed. Use ``sftp -r`` and ``sha256sum -c`` instead (see how to fetch a backup).
          Deprecated names continue to work.
        - 'Four harmless refusal reasons now have their own codes: ``NODE_NAME_UNKNOWN`` (formerly ``NODE_UNKNOWN``), ``DIRECTORY_REUSED``
          (``SHARED_DIRECTORY``), ``COPIES_NOT_SHOWN`` (``COPIES_UNKNOWN``) and ``RING_NOT_SHOWN`` (``RING_UNKNOWN``). The
          former codes still override them, and still appear in ``error_code``. Use the new codes, because each former code
          also overrides a dangerous reason.'
      bugfixes:
        - '``fail_over`` restores the newest backup that the DR node can decrypt, reports any newer backups that it skips,
          and never replaces a restored cluster unless you request it.'
        - Each playbook checks what a host is being used for before modifying it. After a failover, an inventory that still
          lists the old production cluster is refused or corrected.
        - A new machine that has the same name as a former member gets its own golden backup.
        - A node is not removed if clients need its copy of the data, and a former production cluster is not wiped until a
          final backup has been attempted.
        - A failover works behind a load balancer, and with a slow, unreachable or read-only backup store.
        - Retention keeps a DR node's golden backup during a recovery that has not been approved yet. A module that fails
          after making a change reports ``changed``.
        - Backups are counted per cluster, and identical backups are counted once. Checksum files, temporary files and audit
          log backups are not treated as backups.
        - Names, addresses, keys, certificates and ``config.yaml`` are read regardless of notation, encoding and line endings.
          A failed join is reported within seconds.
      minor_changes:
        - 'First day: ``check_appliance``, ``test_dr_node``, ``check_setup``, and ``dsm_appliance`` for any differences on
          your appliance.'
        - 'Recovery: ``abort_recovery``, ``declare_production``, starting over, and the ``plan`` module. Playbooks show their
          plan and recheck it before each step. A refusal can be overridden for one host and one day.'
        - 'Failback: ``save_former_production``, ``fail_back`` and ``move_production``, with a list of the remaining work.'
        - 'Quorum: ``cluster_status``, ``recover_nodes``, ``replace_node``, ``quorum_watch``, ``label_datacenters``, ``read_only_probe``,
          ``simulate_quorum``.'
        - 'Reports: ``report_readiness``, HTML pages and signed evidence. Playbooks that modify nodes number their steps.
          All playbooks print progress during long tasks and end with a summary.'
        - 'Backups: S3 and Azure as sources, backup stores on NFS 4, and repair of a damaged event log. Doubtful deliveries
          are marked as suspect and are never relied on.'
        - '``list_backups``, a Molecule scenario that runs rehearsals from your CI, and Prometheus alerts for the backup store
          and the quorum.'
        - '``awx_setup``, ``build_recovery_kit`` for disasters in which AWX is also lost, ``make demo`` and ``make docs``.'
      release_summary: This release adds failback, quorum management, reports and AWX support.
    release_date: '2026-12-29'
  0.3.0:
    changes:
      breaking_changes:
        - '**First**, check which cases in the next section apply to you. Finish every preparation, failover and move that
          ``cluster_status`` reports. Pause pruning in cron, AWX and ``dsm_store_timers``.'
        - '**Then** upgrade all controllers and backup stores together, and run ``ship_backups`` from a controller.'
        - '**Afterwards**, check ``database_path`` with ``test_dr_node``, because a wipe is now refused if it cannot keep
          a copy. Run ``check_setup``, ``report_readiness`` and ``fail_over --check``, and then run a rehearsal. Review the
          output of ``prune_backups --check`` before you resume pruning, because backups that were shipped late now expire
          sooner.'
        - '**Finally**, change the SSH key and any passwords that old recovery kits may contain, as well as any secrets in
          your commands'' arguments. Print the runbook again. Build and test a new recovery kit, and then **delete the old
          kits**.'
        - '**If you have built a recovery kit**, it may contain unencrypted password files or keys that were stored next to
          the inventory or referenced by a command. Change these secrets and the SSH key. If ``dsm_recovery_kit_password_file``
          is not set, a new kit is encrypted with the vault password. If neither password is available, the build is refused
          (``PLAIN_SECRETS``).'
        - '**If one of your commands has a secret in its arguments**, change that secret. It may have been written to Ansible''s
          logs and the hosts'' logs.'
        - '**If a run was ever killed while it was copying a backup**, delete the ``internal-sftp`` line from the Ansible
          user''s ``authorized_keys`` on the DR node.'
        - '**If you use AWX**, copy ``awx/project/`` into your repository again, because it contains new wrappers. Run ``discover``,
          push ``group_vars/known_hosts``, and run ``awx_setup``. Until you do, jobs will print a warning and will not check
          SSH host keys. Grant users *Execute* on the workflows, not on the organization.'
        - '**If a source is a bucket**, the first run of ``ship_backups`` installs boto3 and azure-storage-blob on the backup
          store. Until then, the store cannot read buckets for a controller (``NO_RCLONE``). For an offline store or kit,
          first add the wheels listed in ``buckets.txt``. The store no longer uses ``rclone``, so you can remove it.'
        - '**If no step in ``dsm_restore_steps`` has a ``key_error``**, add one, so that runs still continue with the next
          backup automatically.'
        - '**If you use Prometheus**, copy ``examples/metrics/alerts.yml`` again.'
        - '**If your backups are compressed with zstd or lz4**, install that program on the backup store.'
        - '**If you do not use SGX**, ``report_readiness`` reports *at risk* while the decrypted secrets are stored on the
          DR node. Move them into the vault.'
      bugfixes:
        - A truncated zstd or lz4 backup is refused, and backup fragments are not counted as backups.
        - A restored cluster delivers backups to its own directory, and a recovery continues if the backup store is lost while
          it is running.
        - Buckets work through a proxy, and with credentials that are limited to a prefix.
      major_changes:
        - The runbook, the recovery kit and the AWX workflow serve clients first and add nodes afterwards.
        - If a delivery host's SSH host key has changed, the backup store refuses that host until you accept the new key (``HOST_KEY_CHANGED``).
        - Moves and other permanent joins refuse a node whose DSM version is unknown, except when the node joins a restored
          cluster. Set ``dsm_version_argv``.
        - 'A wipe keeps a copy of the database on the node for 30 days, and is refused if it cannot (``NO_SPACE``, ``NOT_KEPT``).
          If no data may remain on the node, set ``dsm_keep_wiped_days: 0``, or ``keep_days: 0`` for the ``cluster_reset``
          module.'
        - To wipe a restored cluster that clients may have reached, you must specify its fingerprint and the date. A final
          backup is attempted first.
        - A backup's age is now the age of its data, regardless of when it arrives, so ``report_readiness`` may report a higher
          data loss.
        - A source is refused if its ``path`` would combine several backups into one (``STRAY_FILE``). An unquoted file mode
          in ``dsm_appliance`` is also refused.
      minor_changes:
        - Isolation using the DR node's own firewall or a task file (``dsm_isolation`` and ``dsm_isolation_allow``).
        - Client redirection using dynamic DNS, HAProxy, Route 53, your own tasks or manual steps.
        - If you set ``recovery_address``, the playbooks generate the restored cluster's ``config.yaml``.
        - Summaries begin by reporting which cluster is serving clients, and ``cluster_status`` prints the command that continues
          unfinished work.
      release_summary: Isolation and client redirection no longer require scripts, a wipe usually keeps a copy of the database,
        and a failover serves clients before it adds nodes.
      security_fixes:
        - The recovery kit encrypts your site's files, and results hide your commands' arguments.
        - Delivered file names and other text from hosts are never executed or evaluated.
        - The backup store's key on the DR node expires, and AWX jobs check SSH host keys.
    release_date: '2026-12-30'
  0.4.0:
    changes:
      breaking_changes:
        - '**First**, finish any failover that is in progress, and pause pruning. Set ``dsm_target_data_loss`` to the amount
          of data that a failover may lose without confirmation. The default is three days.'
        - '**On the controller**, runs no longer use sudo. Make the account that runs the playbooks the owner of the inventory,
          the reports, the recovery kits and the evidence signing key. If one of your own commands or tasks requires root
          on the controller, add ``become: true`` to its step or task, or add ``sudo`` to the command.'
        - '**After the upgrade**, run ``ship_backups``, which updates the timers, and ``replicate_backups``, which pins final
          backups. Then resume pruning, run ``check_setup``, and run a rehearsal. Build a new recovery kit, because each kit
          contains its own copy of the collection. If you are upgrading from a release before 0.3.0, also follow the steps
          for 0.3.0. Database copies kept by 0.3.0 no longer expire, so review them with ``cluster_status``.'
        - '**If another team operates your second backup store**, replace the first store''s SSH key and bucket credentials
          after running ``ship_backups`` and ``replicate_backups``. Until both playbooks have run, the second store''s key
          can read all files on the first store.'
      bugfixes:
        - If a backup cannot be decrypted, the last backup from the node's own DSM version is tried before the golden backup.
          A backup that turns out to be damaged is marked and skipped.
        - A damaged event log no longer blocks a failover. The summary reports if there is nothing to restore.
        - A database copy that may be the only one is kept until you delete it. The same applies to a staged backup that may
          be the only copy, and to the newest backup of a replaced cluster.
        - An isolated node does not take the virtual address from a production cluster with a higher priority.
      major_changes:
        - '``fail_over`` stops for confirmation before it serves clients from a backup that is older than the newest known
          backup (``NEWER_BACKUP``).'
        - Before a restore overwrites a cluster from an earlier run, it copies that cluster's database. A restore or wipe
          stops if the copy would leave less than 16 % of the disk free.
        - Staging on the DR node and replication no longer follow symbolic links inside the staging directory or the backup
          store. Mount the disk at that location instead.
        - '``rehearse`` fails if it has to fall back to an old backup, or if client redirection would fail. With ``nsupdate``,
          it changes the TTL by one second and then restores it.'
        - '``rehearse`` and ``check_setup`` log in to ``dsm_recovery_backup`` once, write a test file and remove it.'
        - '``report_readiness`` reports a failure of that login, a TTL that is too long for your target, and a DSM upgrade
          that has not been applied to any DR node.'
        - '``ship_backups`` reads every known source, and fails if the newest backup was delivered by a former site (``SHARED_DIRECTORY``).'
        - '``prune_backups`` reads the backups that it relies on, and stops if it finds a damaged backup or a mistyped setting.'
        - '``check_setup`` fails if ``configure_backup``, ``test_dr_node`` or ``prepare_dr_node`` would be refused.'
        - If the stdout callback is not based on ``default`` (for example, ``ansible.posix.json``), messages and the summary
          are written to standard error.
      minor_changes:
        - '``make practice`` opens a shell on a simulated site, with seven exercises.'
        - The ``steps`` callback shows the plan, the steps and the summary instead of individual tasks.
        - Durations accept units, such as ``30d``. ``dsm_keep_history`` keeps daily, weekly and monthly backups, and ``dsm_bandwidth_limit``
          limits the shipping rate.
        - The readiness page lists the prerequisites for a failover, and when each of them last worked.
      release_summary: A failover requires confirmation before it gives clients old data, a copy that may be the only one
        is never deleted, and the controller no longer needs sudo. The first command in a summary is the next step, and you
        can practise disaster recovery on a simulated site.
      security_fixes:
        - Once ``ship_backups`` and ``replicate_backups`` have run, a second store's key can read only the backup store. The
          store's temporary key on the DR node can access only the staging directory.
        - The guide confines the ``dsmbackup`` account on the backup store.
    release_date: '2026-12-31'
  0.5.0:
    changes:
      breaking_changes:
        - '**After the upgrade**, run ``ship_backups``, which updates the timers. For AWX, rebuild the image and run ``awx_setup``.
          Print the runbook again, and build a new recovery kit.'
        - Run ``check_setup``. If it reports ``VARIABLE_TYPE`` for a numeric or Boolean setting, that setting will now stop
          the playbooks that use it.
        - If a script restores with ``dsm_backup_id`` and redirects clients in a second run, pass the same ``dsm_backup_id``
          to the second run.
        - If the backup store is not writable, ``fail_over`` fails after it has restored service to clients. Make sure that
          your scripts still continue with ``expand_cluster``.
        - Remove ``--start-at-task`` from your scripts. The playbooks refuse this option because it skips their checks.
        - If you use rclone 1.60, grant ``s3:GetObjectVersion`` to the access key for a locked copy.
        - Update your links to the manual. Most pages have moved to ``docs/options`` and ``docs/reference``.
      bugfixes:
        - All Boolean settings treat ``y`` and ``t`` as true, and ``-e dsm_open_service=false`` is never treated as true.
        - '``--limit`` no longer causes readiness to report hosts as down, and ``no_log`` in ``ansible.cfg`` no longer hides
          verdicts.'
        - A refusal lists all hosts that would be wiped if you overrode it. The status begins with the next command to run,
          and reports if an operator selected the backup.
        - Shipping reports if the DR node's hardware or DSM version has changed. In the Molecule scenario, a rehearsal that
          did not restore anything no longer meets any target.
        - The Galaxy and Automation Hub importer no longer rejects one of the file names.
        - Your commands may print text that is not UTF-8, logins may print banners, and a restored cluster's backup destination
          may use an SSH server other than OpenSSH.
      major_changes:
        - Before it gives clients access, ``fail_over`` stops for confirmation if the data is older than ``dsm_target_data_loss``,
          or if the command does not repeat an earlier choice. The shortest RPO target of any host applies, and a target of
          ``0`` requires confirmation for any known data loss.
        - '``fail_over`` enables backups even if the backup store is not writable. The run then fails, but clients are served.'
        - Pruning delays a large expiry for 30 days. Invalid retention settings stop the pruning timer, but shipping continues.
        - A backup shipped by a timer never displaces the last backup that a DR node is known to be able to decrypt.
        - '``replace_node`` and moves require confirmation before they leave fewer than three members, and fail if a member
          is down at the end. ``prepare_dr_node`` stops if the node has a different DSM version.'
        - If a new server is not healthy within 30 s, the ``haproxy`` step fails and keeps the old servers.
        - '``cluster_status`` shows the API''s responses first, and fits on one screen. It gets the member list from the cluster,
          and reports an interrupted replacement or rehearsal.'
        - A failover makes a quarter fewer module calls, and the status and readiness reports are faster with thousands of
          backups.
        - '``check_templates`` only warns if isolation or client redirection has not been configured yet.'
        - Runs no longer repeat messages, and wrap long commands in a terminal. The ``steps`` callback shows the numbered
          plan only with ``--check`` or ``-v``, or during a move.
        - If a role has no value for ``appliance``, ``kubeconfig``, or the API's address and CA, your ``module_defaults``
          take precedence over the inventory.
        - In AWX, the approver sees the data loss, and jobs provide their summary as an artefact. The email for a failed job
          includes the summary.
      minor_changes:
        - '``discover`` writes an RPO target that matches your backup schedule, as well as ``dsm_keep_history`` and ``forks``.
          ``check_setup`` suggests these settings for existing sites.'
        - The rehearsal report explains how the isolation was verified, and ``ansible-doc`` shows an example for each role.
        - The practice site uses manual client redirection, and ``site off`` and ``site on`` power any host off and on.
      release_summary: The guide now has eight pages. A failover checks the age of its data, pruning delays the expiry of
        many backups at once, and a run succeeds only if it has verified its goal.
      security_fixes:
        - The failover report in AWX verifies AWX's certificate. ``awx_setup`` repairs an existing credential.
        - With ansible-core 2.22, a secret in an error from your task file could appear in the recovery report and in the
          backup store's system log. Replace any such secret.
    release_date: '2027-01-01'
  0.6.0:
    changes:
      breaking_changes:
        - If one cluster in an inventory used custom group names and another used the default names, a job could run against
          the wrong cluster and exit with 0. Such a job is now refused unless it selects its cluster.
        - Two more playbooks no longer exit with 0 when they have not reached their goal. ``expand_cluster`` fails if it adds
          no nodes and remains below its target, unless you override ``TOO_FEW_NODES``. With ``before:``, ``fail_over`` stops
          for confirmation if the data was older than the RPO target at the specified time. The age check is skipped only
          if you specify a backup ID.
        - '**After the upgrade**, run ``ship_backups``, which updates the timers, and then ``report_readiness``, which lists
          every failover setting that cannot be read.'
        - Then run ``verify_backups`` once, and build a new recovery kit. Never use an earlier release to repair an event
          log that is larger than 512 MiB.
        - In AWX, build a new image and run ``awx_setup``, which replaces both workflows.
      bugfixes:
        - A host that responds is no longer reported as down, and a kubectl failure is no longer treated as a loss of quorum.
          SSH abandons a dead connection after three minutes.
        - '``expand_cluster`` reports if production is not making backups. The status asks you to confirm a manually selected
          backup before you power off production.'
        - Suggested fixes work if Ansible was installed with pipx, and you can build a recovery kit even if that installation
          has no pip. A refusal reports which key is missing from ``dsm_backup.scp``.
        - A rehearsal that runs under Debian's cron records who started it.
        - A running rehearsal no longer causes ``report_readiness`` to fail. The guide's DSM upgrade procedure now ends with
          the rehearsal that readiness requires.
        - 'An intact event log has no size limit. A repair keeps all intact events and honours ``events: false``.'
        - If the ``haproxy`` step fails, it disables the new servers again wherever the old servers remain in use. DNS steps
          first remove the record for the other IP version.
        - The ``open_service`` role keeps the backup and the time that were passed to the ``dr_restore`` role in the same
          command. If ``dsm_backup_id`` is not set, it reads ``dr_restore_backup``, even in ``fail_over``.
        - A node's variables take precedence over ``module_defaults``, and ``false`` means 0 for a numeric setting such as
          ``dsm_max_copies``.
        - An invalid ``dsm_recovery_kit_days`` no longer stops the status or a failover, and an invalid ``dsm_keep_wiped_days``
          stops only a wipe.
        - '``report_readiness`` and ``prune_backups`` record DSM upgrades, so that a backup store that ships on a timer keeps
          the backups from around an upgrade. For such a store, ``prune_backups`` queries production''s DSM version.'
        - With ``by_hand``, a failover continues and enables backups once it detects that clients have been redirected. If
          you rerun a move too early, it repeats the request to redirect clients.
        - If DNS was changed before the restore, you can override ``SERVICE_LEADS_HERE`` in a failover. If DNS points to an
          empty host or to the former production cluster, the status first advises you to redirect clients back.
        - Behind a load balancer, ``abort_recovery`` checks which cluster clients are using before it wipes a rehearsal or
          a failed restore that the command does not specify.
        - '``awx_setup`` keeps your own notifications, and AWX no longer truncates summaries. Jobs read ``tower_*`` variables,
          and ``awx/launch`` accepts a host whose name begins with ``api``.'
      major_changes:
        - In an existing inventory, a mismatched hostname is refused before a join, and ``dsm_confirm`` also accepts the host's
          inventory name. Printed commands keep a ``--limit`` that selects the cluster, and you can use tags to skip an imported
          playbook.
        - 'For a new inventory, ``discover`` keeps FQDNs, applies the login settings only to the ``dsm_site`` group, and sets
          ``dsm_fail_when: at_risk`` and ``dsm_report_directory``. For an inventory from an earlier release, it only adds
          hosts.'
        - '``check_setup`` lists the nodes whose ``scp`` is refused by the recovery account. It reports ``UNLABELLED`` only
          if a member has a data centre, either as a label or in the inventory.'
        - Behind a jump host, ``discover`` keeps ``--ssh-common-args`` and sets ``dsm_api_host``.
        - Summaries are shorter; use ``-v`` for the details. They all end with the same next step, which includes any required
          DNS changes. ``report_readiness`` lists the remaining work.
        - If the backup store's Python environment is broken or incomplete, the store builds a new environment alongside it.
          Readiness reports a broken environment.
        - In check mode, a plan that contains steps is reported as ``changed``.
        - A failover remembers the timestamps that you specify, and an RPO target passed with ``-e``, and applies them where
          they are stricter. If you do not specify a time, the summary reports the age of the data.
        - '``dsm_disaster_at`` is ignored if it is more than an hour earlier than the backup, and a misspelling of this variable''s
          name is refused. A ``before:`` time in the future causes a warning.'
        - Starting over requires confirmation before it restores a backup that was made by a restored cluster and lacks newer
          data.
        - Printed override tokens include the cluster, backup or time to which they apply. Bare codes and earlier tokens keep
          their meaning.
        - Wiping, pruning and cleaning stop if one of their safety settings cannot be read. If the RPO target cannot be read,
          a failover stops for confirmation.
        - Runs read the event log from a checkpoint. Unchanged verification results share one event, and ``verified_at`` still
          shows when each backup was read.
        - Overlapping jobs wait for each other for up to an hour. This also applies to the first backup after a failover.
        - The ``haproxy`` step waits two minutes for a health check. Use its ``wait`` setting to change this time.
        - Reports state that only the canary keys were tested, and whether the node was wiped. They include the backup's SHA-256
          and the collection version.
        - In AWX, a failover waits at an approval while you redirect clients manually. Approval emails include the question,
          and reports include the status's next step.
      minor_changes:
        - The ``schedule_jobs`` playbook writes the crontab after testing the logins, the vault and mail delivery to ``dsm_mail_to``.
          It keeps and lists any jobs that you wrote manually.
        - The ``create_recovery_account`` playbook creates and confines the recovery account on the backup store. It also
          accepts a manually created account. A new inventory expects the account's password in the vault.
        - '``examples/vendor_plan.yml`` implements the vendor''s plan as a single playbook of modules. The examples for these
          modules run exactly as printed.'
      release_summary: The collection now fits into an existing inventory, first-day setup requires no manual commands on
        the hosts, and each run ends with one next step. Settings that cannot be read are reported by name, and an old backup
        store is almost as fast as a new one.
      security_fixes:
        - With ``no_log``, the output of your commands is kept out of summaries, logs, the backup store and AWX artefacts.
        - A killed run could leave secrets from ``dsm_appliance`` and ``dsm_version_argv`` on the controller. Delete any old
          ``ansible-local-*`` directories in ``~/.ansible/tmp``.
    release_date: '2027-01-03'
  0.7.0:
    changes:
      breaking_changes:
        - Check whether an earlier failover has left settings in the inventory. A forgotten ``dr_restore_backup``, disaster
          time or undated override such as ``NEWER_BACKUP`` could give clients older data without confirmation, although the
          site was reported as *ready*. The failover now stops for confirmation, and the site is reported as *at risk*. Values
          that you pass with ``-e`` are not affected.
        - '**After the upgrade**, run ``create_recovery_account`` once for each cluster, so that the account records its owner.
          Clusters that share a store need separate accounts.'
        - Then rerun ``schedule_jobs``. Existing jobs keep working until you do. In AWX, build a new image and rerun ``awx_setup``.
          It will replace both workflows, so reassign any roles that it cannot preserve. Print the runbook again.
      bugfixes:
        - Client redirection now stops with ``NEWER_RECOVERY`` if another cluster was restored for the same disaster from
          a different cluster's backup.
        - A printed command no longer passes on an inventory override that the run ignores.
        - The status reports a backup store that has missed the return to a former production cluster, because a failover
          would restore the cancelled cluster's backups.
        - Behind a load balancer, the status no longer keeps asking you to finish a failover that is complete.
        - A move behind a load balancer no longer fails with an internal error if the controller can log in only to a temporary
          member.
        - Readiness and shipping report the observed cause of missing backups, instead of blaming DSM's backup job.
        - A resumed restore that fails again is recorded as failed. A rehearsal no longer reports its node as isolated after
          a failover has taken the node over.
        - With a read-only backup store, overriding ``KEY_DID_NOT_OPEN`` tries the next backup instead of repeating the same
          backup.
        - A malformed ``dsm_disaster_at`` no longer stops ``cluster_status``. ``check_setup`` refuses a list or dictionary
          in ``dsm_probe_state_file`` or ``dsm_probe_report_file``.
        - A store that was never set up is no longer reported as unreadable, and ``ship_backups`` works on its first run.
        - Hostnames may contain capitals. If such a DR node has stayed in production, rerun ``prepare_dr_node``.
        - SSH errors mention the jump host as a possible cause. ``create_recovery_account`` honours ``UID_MIN``.
        - '``cluster_status`` no longer fails if the inventory''s ``dsm_backup_id`` has been pruned.'
        - A move that only adds nodes checks that clients reach production. ``replace_node`` does not remove a member while
          its replacement is down.
        - A failover asks before it bypasses another recovery that may hold newer data, or wipes a failed restore whose backup
          has since been damaged.
        - Scheduled jobs follow a working directory that is a symbolic link, and their mails wrap long lines.
        - Your ``open_service_timeout`` overrides the default in AWX, and also applies to moves.
        - The practice shell keeps a ``vault_identity_list`` from ``ansible.cfg``.
        - '``list_backups`` shows the correct time and DR nodes for a backup whose content is identical to another''s. Its
          headline no longer attributes every backup to the first production cluster.'
        - A failover's notes and its ``Data loss`` field no longer give the time between backups of different clusters as
          the amount of lost data.
      major_changes:
        - Every summary uses the same labelled fields, and is coloured in a terminal. Messages, step titles, task names, tables
          and HTML reports have been reworded. Codes, overrides, exit codes, JSON keys, metric names and AWX artefact names
          are unchanged.
        - Status, readiness, plan summaries and the AWX report take their next steps from one list, sorted by harm, and check
          each command before they offer it. After a failover, they now lead to a new DR node and to ``fail_back``.
        - '``cluster_status`` reports missing backups and a missing DR node. Its result starts with ``ACTION NEEDED`` if production
          can write, but a second cluster is running or clients may be without service.'
        - The subject of a failed job's mail includes the result, such as ``AT RISK`` or ``NOT READY``.
        - Status, failover and failback report where the service name points and where it should point.
        - Summaries measure the data loss at the disaster time that was noted on the DR node. The data loss check itself is
          unchanged.
        - If a production node is still serving reads, a failover preview advises you to restore first and to power off that
          node afterwards.
        - '``verify_backups`` fails once if the event log''s checkpoint contradicted the log.'
        - '``create_recovery_account`` uses a drop-in file for a new sshd rule where that is safe, and judges access from
          the nodes'' addresses. It removes password ageing and reports every replaced password. It refuses an account whose
          password was disabled, and never relaxes a rule that an administrator has tightened.'
        - The rehearsal and readiness list the delivery as untested if the recovery account may refuse the nodes' ``scp``.
        - '``schedule_jobs`` keeps added lines and disabled jobs, and reports every job that it removes. Lines with ``@reboot``
          or ``dsm_backup_now`` no longer replace a job. It warns about password expiry and about replacement lines that are
          broken or run too rarely, and lists the variables that jobs will not receive.'
        - In AWX, a manual failback waits for DNS at one approval. A workflow's final report is always mailed, and includes
          the DNS wait and any accepted data loss.
        - The playbooks use less processor time on the controller and up to 10% more memory. Modules send less code to the
          backup store and to DSM nodes.
      minor_changes:
        - '``report_readiness`` requests ``dsm_heartbeat_url`` after a successful run, unless the verdict is *not ready*.'
      release_summary: Summaries now have labelled fields, and all playbooks recommend the same next step. Messages and the
        manual have been rewritten, forgotten inventory settings are reported, and an external monitor can detect stopped
        jobs.
      security_fixes:
        - An old ``dr_restore_backup`` in the inventory made a failover serve that backup without asking, even with ``-e dsm_backup_id=latest``.
        - '``create_recovery_account`` for a second cluster replaced the first cluster''s password, and gave the second cluster
          access to its deliveries.'
    release_date: '2027-01-05'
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
