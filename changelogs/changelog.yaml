# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# Written by `make pages` from CHANGELOG.md.
---
ancestor: null
releases:
  0.1.0:
    changes:
      minor_changes:
        - '``prepare_dr_node``, ``fail_over``, ``expand_cluster`` and ``rehearse`` carry out the vendor''s disaster plan.'
        - '``configure_backup``, ``ship_backups``, ``verify_backups`` and ``prune_backups`` keep verified backups out of region,
          with pins, retention and metrics.'
        - '``replicate_backups`` keeps a second store, and repairs either store from the other one.'
        - '``escrow_parts`` keeps ``config.yaml``, encrypted, beside the backups. ``clean_sources`` frees space on the delivery
          host.'
        - Role ``backup_store`` installs timers for a store without AWX.
        - '``make rehearsal`` plays the plan in containers with a stand-in for DSM.'
      release_summary: The first release.
    release_date: '2026-11-27'
  0.2.0:
    changes:
      breaking_changes:
        - Upgrade all controllers and stores together. Older releases treat a suspect backup as damaged, and an event log
          that clears one, too. An unfinished transfer starts again. Only one host may write to a store on NFS.
        - 'Print the runbook again, and build a new recovery kit: commands quote the name of a person, and the placeholder
          itself is refused.'
        - Run ``check_setup``, ``report_readiness`` and ``fail_over --check``. New reasons can stop a site that ran before,
          above all ``CONFIG_HAS_SERVICE_ADDRESS``, ``AUDIT_AMONG_BACKUPS``, ``CONFIG_DIFFERS``, ``CRON_TIME_ZONE`` and ``CANARY_NOT_PROVED``.
          All codes explains them.
        - '``verify_backups`` fails when the newest backup is older than three days (``STALE``). ``dsm_backup_max_age: 0``
          switches that off.'
        - '``discover`` writes a whole inventory. Set ``dsm_discover_output`` to get the variables alone.'
        - '``dsm_backup_id: before:TIME`` needs ``Z`` or an offset. Empty variables count as not set, and text that YAML has
          read as a number is refused.'
        - 'Retention keeps more: the newest proved backup, the last one of each DSM release and former member, and those around
          an upgrade or a key rotation.'
        - For an offline store, give both ``requirements.txt`` and ``timers.txt`` of role ``backup_store`` to ``pip download``.
        - 'The command ``_fetch`` is gone: use ``sftp -r`` and ``sha256sum -c`` (Troubleshooting). Deprecated names keep working.'
        - 'Four harmless reasons have codes of their own. The former codes still accept them, and stay in ``error_code``:
          ``NODE_NAME_UNKNOWN`` (was ``NODE_UNKNOWN``), ``DIRECTORY_REUSED`` (``SHARED_DIRECTORY``), ``COPIES_NOT_SHOWN``
          (``COPIES_UNKNOWN``) and ``RING_NOT_SHOWN`` (``RING_UNKNOWN``). Use the new code, because the former one accepts
          a dangerous reason, too.'
      bugfixes:
        - '``fail_over`` restores the newest backup that opens on the DR node, says what newer ones it passes over, and never
          replaces a recovery unasked.'
        - Each playbook checks what a host is used for before it changes it. After a failover, an inventory with the old production
          is refused or corrected.
        - A new machine with the name of a former member gets a golden backup of its own.
        - No node is removed whose copy of the data clients need, and no former production is wiped before its last backup
          was tried.
        - A failover works behind a load balancer, and with a slow, unreachable or read-only store.
        - Retention keeps the golden backup of a DR node during a recovery that is not accepted yet. A module that fails after
          a change reports ``changed``.
        - Backups count per cluster, and equal ones count once. Checksum files, temporary files and backups of the audit log
          are not treated as backups.
        - Names, addresses, keys, certificates and ``config.yaml`` are read in any spelling, encoding and line ends. A failed
          join is reported within seconds.
      minor_changes:
        - 'First day: ``check_appliance``, ``test_dr_node``, ``check_setup``, and ``dsm_appliance`` for all that differs on
          your appliance.'
        - 'Recovery: ``abort_recovery``, ``declare_production``, starting over, and module ``plan``. Playbooks show their
          plan, and check it again before each step. A reason can be accepted for one host and one day.'
        - 'The way home: ``save_former_production``, ``fail_back`` and ``move_production``, with a list of what is left to
          do.'
        - 'Quorum: ``cluster_status``, ``recover_nodes``, ``replace_node``, ``quorum_watch``, ``label_datacenters``, ``read_only_probe``,
          ``simulate_quorum``.'
        - 'Reports: ``report_readiness``, HTML pages, and signed evidence. Playbooks that change nodes number their steps.
          All print progress during long tasks, and end with a summary.'
        - 'Backups: S3 and Azure as sources, stores on NFS 4, the repair of a damaged event log, and suspect deliveries, which
          nothing relies on.'
        - '``list_backups``, a molecule scenario that rehearses from your CI, and Prometheus alerts for the store and the
          quorum.'
        - '``awx_setup``, ``build_recovery_kit`` for the day when AWX is lost, too, ``make demo`` and ``make docs``.'
      release_summary: The way home, quorum, reports and AWX.
    release_date: '2026-12-29'
  0.3.0:
    changes:
      breaking_changes:
        - '**First**, see which cases of the next section apply to you. Finish every preparation, failover and move that ``cluster_status``
          names. Pause pruning in cron, AWX and ``dsm_store_timers``.'
        - '**Then** upgrade all controllers and stores together, and run ``ship_backups`` from a controller.'
        - '**Afterwards**, check ``database_path`` with ``test_dr_node``: a wipe that cannot keep a copy is now refused. Run
          ``check_setup``, ``report_readiness`` and ``fail_over --check``, and rehearse. Read ``prune_backups --check`` before
          you resume pruning: backups that were shipped late now expire sooner.'
        - '**Last**, change the SSH key and the passwords that old kits may have, and any secret among the arguments of your
          commands. Print the runbook again. Build a new recovery kit, try it, and then **delete the old kits**.'
        - '**If you have built a recovery kit**, it may have, in plain text, a password file or a key that lay beside the
          inventory or that a command named: change those, and the SSH key. Without ``dsm_recovery_kit_password_file``, a
          new kit is encrypted with the password of the vault. With neither, it is refused (``PLAIN_SECRETS``).'
        - '**If one of your commands has a secret among its arguments**, change that secret: it may be in the logs of Ansible
          and of the hosts.'
        - '**If a run was ever killed while it copied a backup**, delete the line with ``internal-sftp`` from ``authorized_keys``
          of Ansible''s user on the DR node.'
        - '**With AWX**, copy ``awx/project/`` into your repository again, because it has new wrappers. Run ``discover``,
          push ``group_vars/known_hosts``, and run ``awx_setup``. Until then, jobs check no SSH host keys, and warn. Give
          people *Execute* in the workflows, not in the organization.'
        - '**If a source is a bucket**, the first ``ship_backups`` installs boto3 and azure-storage-blob on the store, which
          reads no bucket for a controller until then (``NO_RCLONE``). For an offline store or kit, first add the wheels of
          ``buckets.txt``. The store no longer uses ``rclone``, and you may remove it.'
        - '**If no step of ``dsm_restore_steps`` has a ``key_error``**, add one, so that runs still go on to the next backup
          by themselves.'
        - '**With Prometheus**, copy ``examples/metrics/alerts.yml`` again.'
        - '**If your backups are in zstd or lz4**, install that program on the store.'
        - '**Without SGX**, ``report_readiness`` says *at risk* while the decrypted secrets lie on the DR node. Put them into
          the vault.'
      bugfixes:
        - A truncated backup in zstd or lz4 is refused, and fragments of a backup do not count as backups.
        - A restored cluster delivers to a directory of its own, and a recovery goes on if the store is lost meanwhile.
        - Buckets work with credentials that are limited to a prefix, and through a proxy.
      major_changes:
        - The runbook, the recovery kit and the workflow in AWX serve clients first, and add nodes afterwards.
        - The store refuses a delivery host whose SSH host key has changed, until you accept the new one (``HOST_KEY_CHANGED``).
        - Moves and other lasting joins, except that to a recovery, refuse a node whose DSM release is unknown. Set ``dsm_version_argv``.
        - 'A wipe keeps a copy of the database on the node for 30 days, and is refused if it cannot (``NO_SPACE``, ``NOT_KEPT``).
          If nothing may stay behind, set ``dsm_keep_wiped_days: 0``, or ``keep_days: 0`` for module ``cluster_reset``.'
        - Wiping a recovery that clients can have reached takes its fingerprint and the date, and a last backup is tried first.
        - A backup is as old as its data, however late it arrives, so ``report_readiness`` may report a higher data loss.
        - A source whose ``path`` makes one backup of several is refused (``STRAY_FILE``), and so is an unquoted file mode
          in ``dsm_appliance``.
      minor_changes:
        - 'Isolation by the DR node''s own firewall, or by a task file: ``dsm_isolation`` and ``dsm_isolation_allow``.'
        - Redirection with dynamic DNS, HAProxy, Route 53, your own tasks, or by hand.
        - With ``recovery_address``, the playbooks make the ``config.yaml`` of a recovery.
        - Summaries begin with who serves clients, and ``cluster_status`` names the command that goes on with unfinished work.
      release_summary: Isolation and redirection need no scripts, a wipe usually keeps a copy of the database, and a failover
        serves clients before it grows.
      security_fixes:
        - The recovery kit encrypts the files of your site, and results hide the arguments of your commands.
        - Names of delivered files and other text from hosts are never run or evaluated.
        - The store's key on the DR node expires, and jobs in AWX check SSH host keys.
    release_date: '2026-12-30'
  0.4.0:
    changes:
      breaking_changes:
        - '**First**, finish every failover, and pause pruning. Set ``dsm_target_data_loss``: a failover may give up that
          much without a question, and the default is three days.'
        - '**On the controller**, runs no longer use sudo. Give the inventory, the reports, the kits and the key for evidence
          to the account that runs the playbooks. If your own command or task needs root there, give its step or task ``become:
          true``, or put ``sudo`` into the command.'
        - '**After the upgrade**, run ``ship_backups``, which updates the timers, and ``replicate_backups``, which pins last
          backups. Then resume pruning, run ``check_setup``, and rehearse. Build a new recovery kit, because a kit has its
          own copy of the collection. If you come from before 0.3.0, follow the steps for that release, too. Copies of databases
          that 0.3.0 has kept no longer expire: review them with ``cluster_status``.'
        - '**If other people run your second store**, replace the first store''s SSH key and bucket credentials after ``ship_backups``
          and ``replicate_backups``. Until those have run, the key of the second store can read all files of the first.'
      bugfixes:
        - After a backup fails to decrypt, the last one of the node's own release is tried before the golden one. One that
          turns out damaged is marked and passed over.
        - A damaged event log does not block a failover. If nothing can be restored, the summary says so.
        - A copy of a database that may be the only one stays until you delete it. So do such a staged backup, and the newest
          backup of a replaced cluster.
        - An isolated node leaves the virtual address to a production of higher priority.
      major_changes:
        - '``fail_over`` asks before it gives clients an older backup than the newest that is known (``NEWER_BACKUP``).'
        - A restore over the cluster of an earlier run first copies its database. A restore or a wipe stops if that copy would
          leave less than 16 % of the disk free.
        - The copy to the DR node and a replication follow no symbolic link inside the staging directory or the store. Mount
          the disk there instead.
        - '``rehearse`` fails if it has to fall back to an old backup, or if the redirection would fail. With ``nsupdate``,
          it changes the TTL by one second and puts it back.'
        - '``rehearse`` and ``check_setup`` log in to ``dsm_recovery_backup`` once, write a test file and remove it.'
        - '``report_readiness`` reports a failure of that login, a TTL that is too long for your target, and an upgrade that
          no DR node has followed.'
        - '``ship_backups`` reads every known source, and fails if a former site delivers the newest backup (``SHARED_DIRECTORY``).'
        - '``prune_backups`` reads the backups that it relies on, and stops at a damaged one or a mistyped setting.'
        - '``check_setup`` fails where ``configure_backup``, ``test_dr_node`` or ``prepare_dr_node`` would refuse.'
        - With a stdout callback that does not build on ``default``, such as ``ansible.posix.json``, messages and the summary
          go to standard error.
      minor_changes:
        - '``make practice`` opens a shell on a simulated site, with seven exercises.'
        - The callback ``steps`` shows the plan, the steps and the summary in place of tasks.
        - Durations take units, such as ``30d``. ``dsm_keep_history`` keeps daily, weekly and monthly backups, and ``dsm_bandwidth_limit``
          limits shipping.
        - The page of readiness lists what a failover needs, and when each last worked.
      release_summary: A failover asks before it gives clients old data, a copy that may be the only one is never deleted,
        and the controller needs no sudo. The first command of a summary is the next step, and anybody can practise the disaster
        on a simulated site.
      security_fixes:
        - The key of a second store reads only the store, once ``ship_backups`` and ``replicate_backups`` have run. The store's
          temporary key on the DR node uses only the staging directory.
        - The guide confines the account ``dsmbackup`` on the store.
    release_date: '2026-12-31'
  0.5.0:
    changes:
      breaking_changes:
        - '**After the upgrade**, run ``ship_backups``, which updates the timers. For AWX, rebuild the image and run ``awx_setup``.
          Print the runbook again, and build a new recovery kit.'
        - Run ``check_setup``. A number or a switch for which it reports ``VARIABLE_TYPE`` now stops the playbooks that use
          it.
        - If a script restores with ``dsm_backup_id`` and redirects clients in a second run, give that run the same ``dsm_backup_id``.
        - If the store cannot be written, ``fail_over`` fails after it has served clients. Let a script go on to ``expand_cluster``
          all the same.
        - Take ``--start-at-task`` out of your scripts. Playbooks refuse it, because it skips their checks.
        - With rclone 1.60, give the key of a locked copy ``s3:GetObjectVersion``.
        - 'Update your links to the manual: most pages have moved to ``docs/options`` and ``docs/reference``.'
      bugfixes:
        - All switches read ``y`` and ``t`` as true, and ``-e dsm_open_service=false`` never counts as true.
        - '``--limit`` does not make readiness report hosts as down, and ``no_log`` in ``ansible.cfg`` hides no verdict.'
        - A refusal names all hosts that accepting it would wipe. The status begins with the command that is due, and says
          if a person chose the backup.
        - A shipment says if the DR node has other hardware or another release by now. In the molecule scenario, a rehearsal
          that has restored nothing meets no target.
        - The importer of Galaxy and Automation Hub no longer refuses the name of a file.
        - Your commands may print text that is not UTF-8, logins may print banners, and the destination of a recovery may
          have another SSH server than OpenSSH.
      major_changes:
        - Before it lets clients in, ``fail_over`` asks if the data is older than ``dsm_target_data_loss``, or if the command
          does not repeat an earlier choice. The shortest target of any host counts, and ``0`` asks for any known loss.
        - '``fail_over`` switches the backups on even if the store cannot be written. It then fails, with clients served.'
        - Pruning holds a large expiry for 30 days. Wrong retention settings stop its timer, and shipping goes on.
        - A backup that a timer has shipped never displaces the last one that a DR node is known to decrypt.
        - '``replace_node`` and moves ask before fewer than three members remain, and fail if one is down at the end. ``prepare_dr_node``
          stops if the node has another release.'
        - The step ``haproxy`` fails if a new server is not healthy within 30 s, and keeps the old ones.
        - '``cluster_status`` begins with what the API answers, and fits on one screen. It takes the members from the cluster,
          and names an interrupted replacement or rehearsal.'
        - A failover needs a quarter fewer module calls, and the status and readiness cost less with thousands of backups.
        - '``check_templates`` only warns if the isolation or the redirection is not set yet.'
        - Runs say each thing once, and break long commands in a terminal. The callback ``steps`` shows the numbered plan
          only with ``--check`` or ``-v``, and in a move.
        - Where a role has no value for ``appliance``, ``kubeconfig`` or the address and CA of the API, your ``module_defaults``
          count before the inventory.
        - In AWX, the approver sees the data loss, jobs give their summary as an artefact, and the mail of a failed job has
          it.
      minor_changes:
        - '``discover`` writes a target for data loss that fits your schedule, ``dsm_keep_history``, and ``forks``. ``check_setup``
          proposes them to existing sites.'
        - The report of a rehearsal says how the isolation was checked, and ``ansible-doc`` shows an example for each role.
        - The practice site redirects clients by hand, and ``site off`` and ``site on`` switch any host.
      release_summary: The guide has eight pages. A failover checks the age of its data, a large expiry waits, and a run ends
        well only if it has observed its goal.
      security_fixes:
        - The report of a failover in AWX verifies the certificate of AWX. ``awx_setup`` repairs an existing credential.
        - Under ansible-core 2.22, a secret in the failure of your task file could reach the report of a recovery and the
          system log of the store. Replace such a secret.
    release_date: '2027-01-01'
  0.6.0:
    changes:
      breaking_changes:
        - If one cluster of an inventory renames its groups, and another has the usual ones, a job could work on the wrong
          one, and end with 0. It is now refused unless it chooses its cluster.
        - Two more runs no longer end with 0 without their result. ``expand_cluster`` fails if it adds no node and stays below
          its target, unless you accept ``TOO_FEW_NODES``. With ``before:``, ``fail_over`` asks if the data was older than
          the target at that time. Only the ID of a backup waives its age.
        - '**After the upgrade**, run ``ship_backups``, which updates the timers, and ``report_readiness``. It names each
          setting of a failover that cannot be read.'
        - Then run ``verify_backups`` once, and build a new recovery kit. Never repair an event log of over 512 MiB with an
          earlier release.
        - In AWX, build a new image and run ``awx_setup``, which replaces both workflows.
      bugfixes:
        - A host that answers is not called down, and a failure of kubectl is no loss of quorum. SSH gives up on a dead link
          after three minutes.
        - '``expand_cluster`` says if production makes no backups. The status asks for the decision on a chosen backup before
          production is switched off.'
        - Remedies work for an Ansible of pipx, and a recovery kit can be built if that has no pip. A refusal names the key
          that ``dsm_backup.scp`` lacks.
        - A rehearsal under Debian's cron records who began it.
        - A running rehearsal no longer fails ``report_readiness``. The guide ends an upgrade of DSM with the rehearsal that
          readiness needs.
        - 'An intact event log has no limit of size. A repair keeps all intact events, and honours ``events: false``.'
        - A failed step ``haproxy`` disables the new servers again where the old ones stay. DNS steps remove the record of
          the other IP version first.
        - Role ``open_service`` keeps the backup and the time that role ``dr_restore`` got in the same command. Without ``dsm_backup_id``,
          it reads ``dr_restore_backup``, also in ``fail_over``.
        - The variables of a node count before ``module_defaults``, and ``false`` is 0 for a number such as ``dsm_max_copies``.
        - A wrong ``dsm_recovery_kit_days`` stops neither the status nor a failover, and a wrong ``dsm_keep_wiped_days`` stops
          only a wipe.
        - '``report_readiness`` and ``prune_backups`` record an upgrade, so that a store that ships by timer keeps the backups
          around it. There, ``prune_backups`` asks production for its release.'
        - With ``by_hand``, a failover that sees its clients goes on, and enables backups. A move that is repeated too early
          asks for the redirection again.
        - If DNS was changed before the restore, a failover can accept ``SERVICE_LEADS_HERE``. If it points to an empty host
          or the former production, the status first sends clients back.
        - Behind a load balancer, ``abort_recovery`` checks where clients are before it wipes a rehearsal or a failed restore
          that the command does not name.
        - '``awx_setup`` keeps your own notifications, and AWX no longer cuts summaries off. Jobs read ``tower_*`` variables,
          and ``awx/launch`` takes a host whose name begins with ``api``.'
      major_changes:
        - In an existing inventory, a hostname that differs is refused before a join, and ``dsm_confirm`` also takes the name
          of the inventory. Printed commands keep a ``--limit`` that chooses the cluster, and tags can leave an imported playbook
          out.
        - 'For a new inventory, ``discover`` keeps FQDNs, gives the login only to the group ``dsm_site``, and sets ``dsm_fail_when:
          at_risk`` and ``dsm_report_directory``. It only adds hosts to one of an earlier release.'
        - '``check_setup`` names nodes whose ``scp`` that account refuses. It reports ``UNLABELLED`` only if a member has
          a data centre, as a label or in the inventory.'
        - Behind a jump host, ``discover`` keeps ``--ssh-common-args``, and sets ``dsm_api_host``.
        - Summaries are shorter, and ``-v`` has the rest. All end with the same next step, which includes what people have
          to change in DNS. ``report_readiness`` lists the later work.
        - The store builds a new Python environment beside one that is broken or incomplete. Readiness reports a broken one.
        - In check mode, a plan with steps counts as ``changed``.
        - A failover remembers its times, and a target from ``-e``, where they are stricter. Without a time, its summary gives
          the age of the data.
        - A ``dsm_disaster_at`` from over an hour before the backup does not count, a mistyped name for it is refused, and
          a ``before:`` in the future gets a warning.
        - Starting over asks before it restores a backup of a recovery that lacks newer data.
        - Printed tokens name the cluster, the backup or the time that they are about. Bare codes and earlier tokens keep
          their meaning.
        - A wipe, pruning and cleaning stop if a setting that guards them cannot be read. For the target for data loss, a
          failover asks.
        - Runs read the event log from a checkpoint. Verdicts that have not changed share one event, and ``verified_at`` still
          tells when each backup was read.
        - Jobs that meet wait for each other for up to an hour, and so does the first backup of a failover.
        - The step ``haproxy`` waits two minutes for a health check, or as long as its setting ``wait`` says.
        - Reports say that only the canary keys were tried, and whether the node was wiped. They have the backup's SHA-256
          and the version of the collection.
        - In AWX, a failover waits at an approval while people redirect clients. Mails of approvals have the question, and
          reports the next step of the status.
      minor_changes:
        - Playbook ``schedule_jobs`` writes the crontab, after it has tried the logins, the vault and a mail to ``dsm_mail_to``.
          Jobs that you wrote by hand stay, and it names them.
        - Playbook ``create_recovery_account`` creates and confines the account on the store, and accepts one that was made
          by hand. A new inventory expects its password in the vault.
        - '``examples/vendor_plan.yml`` is the vendor''s plan as one playbook of modules. The examples of these modules run
          as printed.'
      release_summary: The collection fits into an existing inventory, the first day needs no command on a host, and each
        run ends with one next step. A setting that cannot be read is named, and an old store is nearly as quick as a new
        one.
      security_fixes:
        - With ``no_log``, what your commands print stays out of summaries, logs, the store and the artefacts of AWX.
        - A killed run could leave secrets of ``dsm_appliance`` and ``dsm_version_argv`` on the controller. Delete old directories
          ``ansible-local-*`` in ``~/.ansible/tmp``.
    release_date: '2027-01-03'
