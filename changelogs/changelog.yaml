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
        - The page of a real failover is headed *Restored*, not *Passed*.
        - A backup in zstd or lz4 that was cut off is refused, and one in the store fails its verification. Split archives
          and all streams of a file are read. A backup that cannot be read to its end is shown as *not checked*.
        - Requests to DSM and AWX have the ``User-Agent`` ``kmsops.fortanix_dsm``. The refusal of a firewall or a proxy is
          not blamed on the credential, or on a missing key.
        - The alerts for silence fire for each store, watcher and readiness report, also while others go on.
        - The molecule scenario names the release that it needs, 25.9. Its ``run.sh`` leaves no passed JUnit file behind if
          molecule cannot start.
        - '``latest``, ``before:``, data loss and retention go by the time at which a backup was taken, not by its arrival.
          The clocks of delivery hosts are measured. A slower schedule, and old files that are touched or copied back, make
          no new backup suspect.'
        - '``save_former_production`` always takes a new backup, and ships those that still wait at the old site, even if
          its nodes are gone. The last backup of an earlier run does not allow the wipe of a former production that may have
          served since.'
        - The old production and newer backups are also checked before an isolation is lifted, and after a failed redirection.
        - A run leaves alone a cluster that another run has created meanwhile. The printed option for a wipe names the cluster,
          too.
        - In a directory that two running clusters share, a delivery that either may have made is never ``latest``, and never
          a last backup.
        - '``discover`` and the first-day guide give a restored cluster its own backup destination on the store. ``report_readiness``
          says *at risk* without one, or if no source covers it. ``fail_over`` checks these settings before it redirects clients.
          If you accept the refusal, clients are served without backups.'
        - A recovery kit runs the programs of the site wherever their paths come from, or warns. One that AWX builds keeps
          ``dsm_control_host``.
        - A silent ``dsm_control_host`` is refused with the way out, and the workflows in AWX can take another control host
          and store.
        - '``awx_setup`` reads Git and the hosts each time, fails without hosts, and keeps the roles of workflows. It adds
          templates for ``check_appliance``, ``test_dr_node`` and ``simulate_quorum``, and a credential for buckets. Advice
          in AWX names what exists there, with variables as JSON.'
        - '``${name}`` and ``%{name}`` in a command are no placeholders. A comment in ``config.yaml`` may name the directory
          of production''s backups, and that may have brackets in its name. ``replicate_backups`` finds a first store that
          has no ``ansible_host``.'
        - '``check_setup`` finds unknown keys in sources, steps and timers, unquoted numbers in arguments, and a missing ``config.yaml``
          of the recovery.'
        - A closed vault is called that (``VARIABLE_UNREADABLE``). A line break at the end of an API key, a password or a
          token is ignored.
        - '``discover`` replaces files that were not edited, and points out the arguments that it took from the vendor''s
          help.'
        - Behind a load balancer, a failback goes on after an interrupted redirection.
        - A recovery, a cancellation and the clean-up of a rehearsal go on if the store is lost meanwhile, and a later run
          records what it has missed. A backup that was copied to the DR node is restored without the store.
        - Calling a recovery off is offered before switching off a cluster that works. ``abort_recovery`` also works while
          only the store reaches production.
        - '``expand_cluster`` lifts the isolation of a node that has joined while clients were let in. ``fail_back --check``
          needs no confirmation.'
        - '``report_readiness`` names a store that cannot be written first. ``SFTP_MISSING`` names the log of sshd. Messages
          have no example of a time that could be pasted.'
        - Buckets work on every supported store, with credentials that are limited to the prefix, with both styles of address,
          and through a proxy (``proxy``, also for the timers). A blob with ``Content-Encoding`` arrives as it is stored,
          and a read is tied to the version that was listed. Extra slashes and folder markers hide no backup, and an old object
          in an archive tier fails no shipment. Errors quote the server's code and come in bounded time. The server's clock
          is measured. ``check_setup`` finds what a shipment would refuse in a bucket.
        - What is left of a partly deleted backup is skipped, and the parts of a split file are no backups of their own (``STRAY_FILE``).
          A split file with a missing part is ``TRUNCATED``, also in ``verify_backups``. Copied backups are ordered by the
          dates in their names, or else kept.
        - A fragment of a stored backup is not published, and does not count for retention. A backup with fewer files than
          those before it gets a warning (``PARTS_MISSING``), and retention keeps the last one with the usual number.
        - 'Buckets: an older object that was restored from Glacier is fetched. Login pages, block pages, Azure''s network
          rules, malformed credentials and the expiry of a SAS token are named. ``sas_token`` may be a whole URL, and ``proxy_password``
          may have any characters.'
        - '``prepare_dr_node`` finds the last backup of a former production that was a recovery, in ``dsm_recovery_sources``.'
      major_changes:
        - The runbook, the recovery kit and the workflow in AWX serve clients first, and add nodes afterwards.
        - The store refuses a delivery host whose SSH host key has changed, until you accept the new one (``HOST_KEY_CHANGED``).
        - 'Results hide more: ``actions`` the arguments of your commands, ``invocation`` all lists and mappings, and ``backup_config``
          the values of keys that it has no option for.'
        - '``fail_back`` and ``move_production`` refuse a node whose DSM release is unknown (``VERSION_UNKNOWN``), as ``replace_node``
          does. So does any other lasting join, except that to a recovery. Set ``dsm_version_argv``, or accept the code.'
        - 'A wipe keeps a copy of the database on the node for 30 days, and is refused if it cannot (``NO_SPACE``, ``NOT_KEPT``).
          If nothing may stay behind, set ``dsm_keep_wiped_days: 0``, or ``keep_days: 0`` for module ``cluster_reset``.'
        - '**A correction of ``dsm_start_over``, ``abort_recovery`` and ``STRANDED_MEMBER``:** they no longer suffice to wipe
          a recovery that clients can have reached. That takes a token with its fingerprint and the date, and a last backup
          is tried first. ``abort_recovery`` leaves a recovery on another DR node alone, and only it and ``fail_over`` wipe
          an empty one.'
        - A DSM that does not start in time no longer counts as a master key that does not open.
        - A backup is as old as its data, also in existing stores. ``report_readiness`` may report a higher data loss than
          before, and late shipments expire sooner. The number in an ID does not tell which backup is newer.
        - A source whose ``path`` makes one backup of several is refused (``STRAY_FILE``), and so is an unquoted file mode
          in ``dsm_appliance``.
      minor_changes:
        - 'Isolation by the DR node''s own firewall, or by a task file: ``dsm_isolation`` and ``dsm_isolation_allow``.'
        - Task files that redirect clients, with ready ones for dynamic DNS, HAProxy and Route 53, and a step that asks your
          network team. Each rehearsal tries them, ``expand_cluster`` adds new nodes with them, and the recovery kit has them.
          A step that fails ends the run before the next one.
        - With ``recovery_address`` in ``dsm_appliance``, preparations and rehearsals make the ``config.yaml`` of a recovery.
          ``report_readiness`` says *at risk* if that file, or your own at ``recovery_config_path``, differs from production's
          (``CONFIG_DIFFERS``).
        - The summary of a disaster or a move begins with who serves clients. A recovery reports the time until clients were
          served, divided into DSM, your commands and the playbook.
        - '``cluster_status`` names the one command that goes on with an unfinished failover, growth, cancellation or move.
          It tells nodes that are down from those that are unreachable from here, not trusted, not in the inventory, or without
          their database.'
        - All modules of the group ``dsm_node`` take ``appliance``, so ``module_defaults`` can set it. The vendor's nine steps
          are one playbook.
        - The collection works from ``meta/``, ``plugins/``, ``roles/`` and ``playbooks/`` alone. Roles have ``meta/main.yml``,
          and templates ``ansible_managed``.
        - The manual has How it works, Requirements, One whole inventory and Troubleshooting. Codes say what to do.
      release_summary: Isolation and redirection need no scripts, a wipe usually keeps a copy of the database, and a failover
        serves clients before it grows.
      security_fixes:
        - The recovery kit lists its files, encrypts all that are not known to be harmless, and never has a password of its
          own or of a vault.
        - The answers of ``check_appliance`` and ``test_dr_node`` have only what is known to be harmless. ``config.yaml``
          must be a regular file of up to 1 MiB, and the search for it does not read files of ordinary users.
        - The name of a delivered file cannot run as a command, and no summary offers it as one. A backup with an umlaut in
          its name can be restored.
        - Text from hosts is not evaluated as a template, also with an ansible-core that lacks the patch for CVE-2024-11079.
        - The store's key on the DR node expires, and the next run removes it. With ``dsm_secrets_content``, the Kubernetes
          secrets are there only during a restore.
        - '``discover`` writes the SSH host keys, and jobs in AWX check them. The execution environment pins Ansible and the
          tag of its base.'
        - A bucket with an ``http://`` endpoint gets a warning.
    release_date: '2026-12-30'
