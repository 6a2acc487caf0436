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
        - Private Python files have moved. ``quorum_watch`` and ``ship_backups`` bring the copies on hosts up to date at their
          next run, and the old copies go on working until then.
      bugfixes:
        - After a backup fails to decrypt, the last one of the node's own release is tried before the golden one. One that
          turns out damaged is marked and passed over.
        - A damaged event log does not block a failover. If nothing can be restored, the summary says so.
        - A copy of a database that may be the only one stays until you delete it. So do such a staged backup, and the newest
          backup of a replaced cluster.
        - The copy of a database takes snapshots once, and always has the latest commit log.
        - '``ship_backups`` and its timer read every known source, and store each delivery once, under its own cluster. A
          silent former site is a warning. Two sources with one directory no longer block ``fail_back``.'
        - '``replicate_backups`` pins last backups in the other store, and fetches them again if they were pruned there.'
        - A bucket server that refuses ``If-Match`` is read, and a busy metadata service is asked again. Refusals name an
          endpoint that ends with the bucket, and a missing role in Azure.
        - An isolated node hears VRRP, so it leaves the virtual address to a production of higher priority. The nodes of a
          recovery agree on theirs.
        - The login that confirms the isolation is a new one, whatever ``ControlPath`` is set. Lifting also removes rules
          that were saved in ``/etc``, and reading them takes no lock of iptables.
        - 'Task files may use ``include_tasks: file=NAME``, and a removed module is refused with a reason.'
        - '``declare_production`` ends while the node behind the service name restarts. ``cluster_remove`` reads a member
          without addresses.'
        - '``any_errors_fatal`` does not end a run at a lost host.'
        - Without SGX, ``escrow_parts`` works with secrets alone, and a closed ``dsm_secrets_content`` is named before anything
          changes.
        - The recovery kit accepts the comments that ``discover`` writes. ``discover`` repeats an attempt that has timed out,
          and never takes it for an answer.
        - '``prepare_dr_node --check`` works with a new store. ``check_setup`` finds the virtual address by the service name,
          and sees that a new store is read-only.'
        - A failed preparation and ``cluster_status`` say that the DR node is still a member, and how to finish. Module ``health_info``
          marks such a node as ``guest``.
        - '``ship_backups`` leads on to the failover while production is silent. It and ``report_readiness`` name DSM''s backup
          job if backups are old and none waits.'
        - A remedy stands before the command that overrides a check or gives a host up. One refusal names all hosts, and the
          next stage of a move keeps what was accepted.
        - A member that was installed again gets the command that lets it join. At home, ``report_readiness`` asks for the
          former ``dsm_backup``, which ``discover`` keeps as a comment.
        - A refusal says if accepting it wipes a host. A restore on a host of a former production no longer asks in turn to
          start its other nodes and to switch them off.
      major_changes:
        - '``fail_over`` with ``dsm_open_service`` stops at the gate with ``NEWER_BACKUP``, which you can always accept, if:
          - a newer backup was not tried, is suspect, is only in the other store, or should decrypt on another DR node; -
          a replaced cluster has made a newer backup, or has made one beside production and has no last backup; - the newer
          backups are damaged, lost or do not decrypt, and the gap is beyond ``dsm_target_data_loss``; - its backup was chosen
          by ID, another has come since, and the command does not repeat that ID; - 0.3.0 has restored a chosen backup, and
          the command does not repeat that choice; - nothing tells how old the data on the node is, as after a restore by
          hand that no run has begun.'
        - In the same cases, a repeated ``fail_over`` stops, and so does a ``declare_production`` that would end the isolation
          of a recovery.
        - '``fail_over`` without ``dsm_backup_id`` stops with ``BACKUP_WAS_CHOSEN`` if an unfinished failover on another DR
          node was asked for ``before:``.'
        - '``fail_over`` stops with ``NEWER_RECOVERY`` if another recovery has the same backup, and nothing shows that it
          is still isolated.'
        - '``fail_over`` and ``rehearse`` stop with ``NODE_IN_USE`` if another run or a person wipes the node after its restore.'
        - A restore into the cluster of an earlier run first copies its database, and stops if it cannot (``NO_SPACE``, ``NOT_KEPT``).
        - A wipe stops with ``NO_SPACE`` if its copy would leave less than 16 % of the disk free.
        - The copy to the DR node and a replication follow no symbolic link inside the staging directory or the store. Mount
          the disk there instead.
        - '``rehearse`` fails with ``NEWER_BACKUP`` if it falls back to a backup that is more than ``dsm_target_data_loss``
          older than the newest one.'
        - '``rehearse`` fails if a server of HAProxy cannot be enabled, a name server cannot store a change, or several zones
          in Route 53 fit the step.'
        - '``report_readiness`` fails at the first backup that may be from after an upgrade, until a DR node has that release.'
        - '``report_readiness`` fails after a failed login to ``dsm_recovery_backup`` (``DELIVERY_FAILED``), and if the TTL
          of the service name takes the recovery time beyond its target.'
        - '``ship_backups`` stores a backup from ``dsm_former_sources`` that is newer than all of production''s, and fails
          with ``SHARED_DIRECTORY`` if no shipment has seen that cluster run. Accepting ``SOURCE_SKIPPED`` does not cover
          that.'
        - '``prune_backups`` and ``clean_sources`` stop at an option ``-e`` that Ansible has split at a blank, and at a mistyped
          name of a variable that keeps backups.'
        - '``prune_backups`` reads the backups that it relies on, also with ``--check``, and fails with ``CORRUPT`` if one
          is damaged.'
        - '``check_setup`` fails where ``configure_backup``, ``test_dr_node`` or ``prepare_dr_node`` would refuse. ``test_dr_node``
          fails if a read times out twice. These runs do more, or do it in another order:'
        - '``rehearse`` and ``check_setup`` log in to ``dsm_recovery_backup`` once, write a test file and remove it.'
        - With ``nsupdate``, ``rehearse`` changes the TTL of the service name by one second and puts it back, so the serial
          number of the zone grows.
        - '``haproxy`` enables the new servers before it disables the old ones, so that no backend is left empty.'
        - '``verify_backups`` passes over a damaged backup of which the store has an intact copy.'
        - '``rate_limit`` holds for buckets from the first byte, and counts the event log and the bundles of a replication.'
        - '``ship_backups``, ``report_readiness``, ``discover``, a verification that fails, and a run that fails in a step
          look at the whole site, and print its next step. Runs print other things:'
        - Messages, reports and guides say redirect, approved by, stored, decrypts and "can be overridden". Long times are
          in days.
        - The copy of the backup is a step of its own in what a run prints, and a long transfer shows its bytes and the time
          left.
        - A run that waits for the network team does not say "failed". Its exit code stays. A recovery whose keys nobody has
          checked has the result ``failed`` in its record.
        - With a stdout callback that does not build on ``default``, such as ``ansible.posix.json``, messages and the summary
          go to standard error.
      minor_changes:
        - '``make practice`` opens a shell on a simulated site, in which the commands of the manual run as printed. It has
          seven exercises, and also runs a single command, to test your own playbooks in CI. ``make demo`` plays one of the
          exercises.'
        - The stdout callback ``kmsops.fortanix_dsm.steps`` shows the plan, each step with its time, and the summary. Recovery
          kits use it, and ``discover`` sets it up if no ``ansible.cfg`` is in use.
        - 'Every variable and option that takes seconds also takes ``30d``, ``2h`` or ``90m``. Such options of roles have
          the type ``raw`` for that. Unclear forms such as ``1M`` are refused. ``check_setup``, ``prune_backups`` and ``clean_sources``
          refuse an age such as ``6m``, which may mean months, and a ``dsm_keep_within`` beyond ``dsm_max_age``. Bare numbers
          keep their meaning: at an age such as ``30``, which looks like days, they only warn (``RETENTION_UNCLEAR``).'
        - '``dsm_keep_history`` keeps daily, weekly and monthly backups after they have expired. ``list_backups`` says why
          each stays, and ``check_setup`` counts them in the size of the store.'
        - '``dsm_bandwidth_limit``, such as ``100Mbit/s``, limits shipping and replication, also from buckets and in timers.
          The copy to the DR node is never limited.'
        - The page of readiness lists what a failover needs, and when each last worked or that no run can try it. Module ``report_readiness``
          returns that as ``report.needs``.
        - '``cluster_status`` and the report of a recovery name who began and who approved a failover, and when.'
        - '``discover`` tries pipelining, and writes it with the Python of each host. ``check_setup`` names hosts that lack
          them. A failover also needs fewer module calls.'
        - '``haproxy`` takes a list of backends, names others that have the nodes, and warns of reloads and old processes.
          ``route53`` has the setting ``hosted_zone_id``.'
        - '``test_dr_node`` and ``rehearse`` warn if ``dsm_isolation_allow`` has production or its delivery host.'
        - Module ``restore`` has the option ``keep_copy`` and the result ``kept``. Module ``drill`` has the step ``compare``.
        - A reference of all playbooks says what each does, what it changes, and which variables it takes.
        - A guide to a copy that root cannot delete, with rclone and S3 object lock.
        - '``make rehearsal`` runs its playbooks from an account without sudo, and serves clients before the cluster grows.
          Saved sites of the lab have to be made again.'
      release_summary: A failover asks before it gives clients old data, a copy that may be the only one is never deleted,
        and the controller needs no sudo. The first command of a summary is the next step, and anybody can practise the disaster
        on a simulated site.
      security_fixes:
        - The key of a second store reads only the store, once ``ship_backups`` and ``replicate_backups`` have run. The store's
          temporary key on the DR node uses only the staging directory.
        - '``SECURITY.md`` lists each login, and the guide confines the account ``dsmbackup``.'
    release_date: '2026-12-31'
