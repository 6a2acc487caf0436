# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Every ``dsm_*`` variable that playbooks and roles read, with its default. Pure.

``plugin_utils/_settings/setting_lookup.py`` finds their values.
``docs/reference/variables.md`` is generated from this table.
"""

from __future__ import annotations

import enum
import itertools
import typing as t

ARTICLES = "https://support.fortanix.com/docs/"
#: Types that Ansible does not have: a command as a list of arguments, and steps, each with ``name`` and ``argv``.
COMMAND, STEPS = "command", "steps"
#: Nor has it this one: a number of seconds, or a text such as ``30d`` (see ``durations.py``).
DURATION = "duration"
#: In seconds: the default of dsm_target_data_loss and of dsm_backup_max_age
THREE_DAYS = 259200


class SameAs(t.NamedTuple):
    """A default that is the value of another variable, or of one of its keys: ``dsm_backup.cron_schedule``."""

    path: str


class DerivedDefault(t.NamedTuple):
    """A default that the code works out where it needs it. ``text`` describes it for the documentation."""

    text: str


class VariableScope(enum.Enum):
    """What counts if a task needs the value for another host than its own, besides the variable of that host."""

    #: The option of a role, which wins.
    ANY_HOST = enum.auto()
    #: Nothing: the value describes one host, and an option is about the host that its role runs on.
    ONE_HOST = enum.auto()
    #: The option, and as a last resort the variable of the host that the task is for.
    SITE = enum.auto()
    #: As for SITE. The inventory of the store wins over the variables of a play even on the store itself.
    STORE = enum.auto()
    #: The variables of all nodes, stores and delivery hosts: a site has one such duration, and the shortest one counts.
    STRICTEST = enum.auto()


class RepeatRule(enum.Enum):
    """Which commands in a summary repeat a value that was given with ``-e``."""

    #: All of them: the value describes the site.
    OPEN = enum.auto()
    #: Only a repetition of this run: people type it to change what one run does. In a file it describes the site.
    ADJUSTMENT = enum.auto()
    #: Only a repetition of this run. Other commands take it back if it is in a file.
    DECISION = enum.auto()
    #: None: the value is a secret, or may contain one. No message quotes it.
    HIDDEN = enum.auto()


OPEN, ADJUSTMENT, DECISION, HIDDEN = RepeatRule


class Variable(t.NamedTuple):
    """One variable."""

    name: str
    type: str
    #: a value, :class:`SameAs`, :class:`DerivedDefault`, or None if there is no default
    default: t.Any
    repeated: RepeatRule
    meaning: str
    #: the vendor's article about the value
    article: str = ""
    #: placeholders that a command may contain, such as ``{archive}``
    placeholders: tuple[str, ...] = ()
    #: where a command runs: on ``production``, the ``dr`` node, or the ``controller``
    runs_on: str = ""
    scope: VariableScope = VariableScope.ANY_HOST


_RESTORE = ("archive", "directory", "backup_id", "config", "kubeconfig", "run_id", "secrets")
_PORTS = "fortanix-data-security-manager-port-requirements"
#: The variables that people set, by the heading under which the documentation has them, the most important first
SUBJECTS = {
    "Required": (
        Variable(
            "dsm_service_name",
            "str",
            None,
            OPEN,
            "Host name that clients use to reach DSM. The certificates must contain it.",
            scope=VariableScope.SITE,
        ),
        Variable(
            "dsm_backup",
            "dict",
            None,
            HIDDEN,
            "Section `backup` of `config.yaml`, in the format of module `backup_config`. Sets the schedule and the "
            "destination of DSM backups.",
        ),
        Variable(
            "dsm_apply_config_argv",
            COMMAND,
            None,
            HIDDEN,
            "The vendor's command that applies a changed `config.yaml`. `{config}` is its path.",
            "fortanix-data-security-manager-cluster-management-quick-reference",
            ("config",),
            "production",
        ),
        Variable(
            "dsm_backup_now_argv",
            COMMAND,
            None,
            HIDDEN,
            "The vendor's command that starts a backup on a member. Must not end before the snapshot has started.",
            "fortanix-dsm-passwordless-based-backup-and-restore-using-scp-sgx",
            runs_on="production",
        ),
        Variable(
            "dsm_api_key",
            "str",
            None,
            HIDDEN,
            "The API key of the DSM app that owns the canary keys. Keep it in a vault.",
        ),
        Variable(
            "dsm_restore_steps",
            STEPS,
            None,
            HIDDEN,
            "The vendor's restore procedure. It runs on the DR node. A step may have `key_error`, a regular "
            "expression for the text that it prints when the master key in the backup does not decrypt.",
            "fortanix-dsm-restoration-guide-automated",
            _RESTORE,
            "dr",
        ),
        Variable(
            "dsm_isolation",
            "str",
            None,
            OPEN,
            "`firewall` to isolate the DR node with its own firewall, or a file with your tasks. See "
            "[Isolation](../options/isolation.md).",
        ),
        Variable(
            "dsm_rehearsal_allowed",
            "bool",
            False,
            OPEN,
            "`true`, if rehearsals may start a working copy of the production keys on the DR node.",
        ),
        Variable(
            "dsm_open_service_steps",
            STEPS,
            None,
            HIDDEN,
            "What redirects clients to the restored cluster, such as `[{tasks: by_hand}]`. Each step is a "
            "[ready task file, your own one, or a command](../options/redirection.md).",
            "fortanix-data-security-manager-high-availability-concepts-on-prem-only",
            runs_on="controller",
            scope=VariableScope.ONE_HOST,
        ),
        Variable(
            "dsm_recovery_backup",
            "dict",
            SameAs("dsm_backup"),
            HIDDEN,
            "Backup destination of the restored cluster, in the same format as `dsm_backup`. It must be complete, "
            "with its password. With the default, readiness is at risk.",
        ),
        Variable(
            "dsm_recovery_sources",
            "list",
            None,
            HIDDEN,
            "The places where a restored cluster delivers its backups. Each is like `dsm_backup_source`.",
        ),
    ),
    "Hosts and groups": (
        Variable(
            "dsm_address",
            "str",
            DerivedDefault("`ansible_host`"),
            OPEN,
            "Address of the node in the cluster network.",
            scope=VariableScope.ONE_HOST,
        ),
        Variable(
            "dsm_datacenter",
            "str",
            None,
            OPEN,
            "Data centre of the host. Used as data centre label of the node.",
            scope=VariableScope.ONE_HOST,
        ),
        Variable(
            "dsm_serial",
            "str",
            None,
            OPEN,
            "Serial number that the host must have. Not checked when empty.",
            scope=VariableScope.ONE_HOST,
        ),
        Variable(
            "dsm_node_name",
            "str",
            DerivedDefault("inventory name"),
            OPEN,
            "Name of the node in Kubernetes.",
            scope=VariableScope.ONE_HOST,
        ),
        Variable("dsm_prefix", "int", DerivedDefault("of the interface"), OPEN, "Prefix length of `dsm_address`."),
        Variable(
            "dsm_control_host",
            "str",
            "localhost",
            OPEN,
            "Host that isolates nodes, redirects clients, sends requests to the DSM API, and keeps the files of "
            "playbooks. In AWX, `localhost` is a container that ends with the job: set it to the store.",
        ),
        Variable("dsm_api_host", "str", SameAs("dsm_control_host"), OPEN, "Host that sends requests to the DSM API."),
        Variable(
            "dsm_client_host",
            "str",
            DerivedDefault("the store"),
            OPEN,
            "Host that reaches DSM as clients do. After a recovery it checks that clients reach the service. While the "
            "store does not respond, the default is `dsm_api_host`.",
        ),
        Variable("dsm_dr_host", "str", None, OPEN, "DR node to use, if there are several."),
        Variable("dsm_nodes_group", "str", "dsm_nodes", OPEN, "Group of the production members."),
        Variable("dsm_dr_nodes_group", "str", "dsm_dr_nodes", OPEN, "Group of the DR nodes."),
        Variable(
            "dsm_spare_nodes_group",
            "str",
            "dsm_spare_nodes",
            OPEN,
            "Group of the empty nodes that can join a restored cluster.",
        ),
        Variable("dsm_backup_sources_group", "str", "dsm_backup_sources", OPEN, "Group of the delivery hosts."),
        Variable(
            "dsm_home_nodes_group", "str", "dsm_home_nodes", OPEN, "Group of the hosts that production returns to."
        ),
        Variable("dsm_store_group", "str", "dsm_store", OPEN, "Group of the backup store."),
        Variable("dsm_second_store_group", "str", "dsm_second_store", OPEN, "Group of the second backup store."),
    ),
    "The appliance": (
        Variable(
            "dsm_appliance",
            "dict",
            None,
            HIDDEN,
            "What differs on your appliances from what the collection assumes. "
            "`check_appliance` prints it. See [its keys](appliance.md#keys-of-dsm_appliance).",
            scope=VariableScope.SITE,
        ),
        Variable(
            "dsm_config_path",
            "str",
            "/etc/dsm/config.yaml",
            OPEN,
            "Path of the `config.yaml` that the cluster was created with.",
        ),
        Variable(
            "dsm_kubeconfig",
            "str",
            "/etc/kubernetes/admin.conf",
            OPEN,
            "Path of the kubeconfig on the nodes.",
            scope=VariableScope.SITE,
        ),
        Variable("dsm_service_address", "str", DerivedDefault("from DNS"), OPEN, "Address of `dsm_service_name`."),
        Variable(
            "dsm_api_ca",
            "str",
            DerivedDefault("the CAs of the system"),
            OPEN,
            "CA file for the certificates of the DSM API, on the controller.",
        ),
        Variable(
            "dsm_node_api_ca",
            "str",
            DerivedDefault("the contents of `dsm_api_ca`"),
            OPEN,
            "CA file for the certificates of the DSM API, on the nodes.",
            scope=VariableScope.SITE,
        ),
        Variable("dsm_canary_name", "str", "kmsops-canary", OPEN, "Name of the canary keys."),
        Variable(
            "dsm_version_argv",
            COMMAND,
            None,
            HIDDEN,
            "A command that prints the DSM release of an empty host.",
            scope=VariableScope.ONE_HOST,
        ),
        Variable("dsm_nodetool_argv", COMMAND, None, HIDDEN, "Runs `nodetool` on a node without Kubernetes."),
        Variable(
            "dsm_join_extra_args",
            "list",
            None,
            HIDDEN,
            "Additional arguments of the join command, for DSM releases that need them.",
        ),
        Variable(
            "dsm_relabel_steps", STEPS, None, HIDDEN, "Commands that move the database of `{node}` to `{datacenter}`."
        ),
        Variable(
            "dsm_replication_steps",
            STEPS,
            None,
            HIDDEN,
            "Commands that give the keyspaces `{copies}` copies in `{datacenter}`, and let `{node}` fetch its data.",
            placeholders=("node", "datacenter", "copies"),
            runs_on="production",
        ),
        Variable(
            "dsm_master_key_rotated_at",
            "str",
            None,
            OPEN,
            "Time of the last rotation of the cluster master key, in UTC. DR nodes that joined before it are prepared "
            "again by `prepare_dr_node`.",
        ),
        Variable(
            "dsm_rejoin_timeout",
            DURATION,
            1800,
            OPEN,
            "Time that `recover_nodes` waits for all nodes to rejoin.",
        ),
    ),
    "Shipping and verification": (
        Variable(
            "dsm_backup_source",
            "dict",
            DerivedDefault("from `dsm_backup.scp`"),
            HIDDEN,
            "Directory on this host that DSM delivers backups to: `path`, and `name` (of this host), `address`, "
            "`port`, `user` and `layout`; also `host_key_file`, the public SSH host key, where it is not in "
            "`/etc/ssh`. For a [bucket](../options/buckets.md), `bucket` and `path`.",
        ),
        Variable(
            "dsm_bucket_credentials",
            "dict",
            None,
            HIDDEN,
            "Credentials that can only read, by the name of the [bucket](../options/buckets.md). Keep them in a vault.",
        ),
        Variable(
            "dsm_audit_backup",
            "dict",
            None,
            HIDDEN,
            "Section `auditBackup` of `config.yaml`, in the same format as `dsm_backup`.",
        ),
        Variable(
            "dsm_backup_exclude", "list", None, OPEN, "File names on the delivery hosts to ignore, with wildcards."
        ),
        Variable(
            "dsm_backup_quiet",
            DURATION,
            60,
            OPEN,
            "A backup is considered complete once its files have not changed for this long.",
        ),
        Variable(
            "dsm_bandwidth_limit",
            "str",
            None,
            ADJUSTMENT,
            "[Limit](backups.md#limit-the-bandwidth) for all that a store pulls, with its unit: `100Mbit/s` or "
            "`12.5MB/s`. The copy to the DR node is never limited.",
            scope=VariableScope.STORE,
        ),
        Variable(
            "dsm_backup_scheduled",
            "str",
            "backup",
            OPEN,
            "Regular expression for the names of the scheduled backup jobs of DSM.",
        ),
        Variable(
            "dsm_source_hashes",
            "bool",
            True,
            OPEN,
            "Whether to compute checksums of new backups on the delivery hosts, to detect damage in transit.",
        ),
        Variable(
            "dsm_former_sources", "list", None, HIDDEN, "Where a replaced production delivers. `discover` records it."
        ),
        Variable(
            "dsm_backup_schedule",
            "str",
            SameAs("dsm_backup.cron_schedule"),
            OPEN,
            "Cron schedule of the backups, in UTC. The backup of the last scheduled time must be in the store.",
        ),
        Variable(
            "dsm_backup_grace",
            DURATION,
            3600,
            OPEN,
            "Time that a backup may take from its scheduled time until it is in the store.",
        ),
        Variable(
            "dsm_backup_max_age",
            DURATION,
            DerivedDefault("`3d` without a schedule"),
            OPEN,
            "Maximum age of the newest backup. Not checked when 0. A DR node that decrypts only golden backups "
            "joins again when its last one is this old.",
        ),
        Variable(
            "dsm_backup_min_ratio",
            "float",
            0,
            OPEN,
            "Minimum size of the newest backup, as a fraction of the previous one. Not checked when 0.",
        ),
        Variable(
            "dsm_backup_provenance",
            "str",
            None,
            OPEN,
            "`by_template` requires proof of which cluster the newest backup belongs to, from your own command or from "
            "a restore.",
        ),
        Variable(
            "dsm_verify_slice",
            "str",
            None,
            ADJUSTMENT,
            "Share of the backups to read in each run, for example `auto/7`.",
        ),
        Variable(
            "dsm_required_parts",
            "list",
            None,
            OPEN,
            "Parts that a backup must have besides its data, for example `config`.",
        ),
        Variable(
            "dsm_escrow_recipients",
            "list",
            None,
            OPEN,
            "Certificates of the people who can decrypt the stored copy of `config.yaml`.",
        ),
        Variable(
            "dsm_secrets_bundle",
            "str",
            None,
            OPEN,
            "File on the controller with the encrypted Kubernetes secrets, to store with the backups.",
        ),
    ),
    "Retention": (
        Variable("dsm_max_age", DURATION, 0, ADJUSTMENT, "Delete backups older than this. No age limit when 0."),
        Variable(
            "dsm_max_copies",
            "int",
            0,
            ADJUSTMENT,
            "Delete a backup once this many newer verified copies exist. No limit when 0.",
        ),
        Variable("dsm_keep", "int", 3, ADJUSTMENT, "Number of newest verified copies that are always kept."),
        Variable(
            "dsm_keep_within",
            DURATION,
            0,
            OPEN,
            "`dsm_max_copies` deletes no backups that are newer than this.",
        ),
        Variable(
            "dsm_keep_history",
            "dict",
            None,
            OPEN,
            "Numbers of `daily`, `weekly` and `monthly` backups that [stay after they have expired]"
            "(retention.md#thinned-history).",
        ),
        Variable(
            "dsm_source_clean_older_than",
            DURATION,
            0,
            ADJUSTMENT,
            "Minimum age of backups that `clean_sources` deletes. Refused when 0.",
        ),
        Variable(
            "dsm_source_clean_keep",
            "int",
            2,
            ADJUSTMENT,
            "Number of newest backups that `clean_sources` always keeps on a delivery host.",
        ),
        Variable(
            "dsm_object_counts",
            "dict",
            None,
            OPEN,
            "Expected number of `security_objects`, `groups`, `apps` and `accounts`. Used by `check_setup` to estimate "
            "the size of a backup.",
        ),
    ),
    "The store": (
        Variable("dsm_store_path", "str", "/srv/dsm-store", OPEN, "Directory of the store.", scope=VariableScope.STORE),
        Variable(
            "dsm_cluster_id",
            "str",
            None,
            OPEN,
            "ID of the cluster in the store. Required if the store holds several clusters.",
            scope=VariableScope.STORE,
        ),
        Variable(
            "dsm_store_wheelhouse",
            "str",
            None,
            OPEN,
            "Directory with Python wheels on the controller, for a store without internet access.",
        ),
        Variable(
            "dsm_store_timers",
            "list",
            None,
            OPEN,
            "Jobs that the store runs on systemd timers, each with `job` and `calendar` (in UTC).",
        ),
        Variable("dsm_timer_on_failure", "str", None, OPEN, "Systemd unit to start when a timer job fails."),
        Variable("dsm_store_metrics", "str", None, OPEN, "OpenMetrics file to write."),
        Variable("dsm_store_venv", "str", "/opt/kmsops/store-venv", OPEN, "Python virtual environment on the store."),
        Variable(
            "dsm_store_python",
            "str",
            "/opt/kmsops/store-venv/bin/python3",
            OPEN,
            "Python interpreter on the store that has paramiko.",
            scope=VariableScope.STORE,
        ),
        Variable(
            "dsm_store_key_file",
            "str",
            "/etc/kmsops/pull_ed25519",
            OPEN,
            "SSH private key that the store pulls with.",
            scope=VariableScope.STORE,
        ),
        Variable(
            "dsm_store_known_hosts",
            "str",
            "/etc/kmsops/known_hosts",
            OPEN,
            "Known hosts file with the host keys of the delivery hosts.",
            scope=VariableScope.STORE,
        ),
        Variable(
            "dsm_drop_user",
            "str",
            None,
            OPEN,
            "SFTP-only account with which DSM delivers backups directly to the store.",
        ),
        Variable("dsm_drop_keys", "list", None, OPEN, "Public SSH keys of `dsm_drop_user`."),
        Variable("dsm_drop_path", "str", "/srv/dsm-drop", OPEN, "Chroot directory of `dsm_drop_user`."),
        Variable("dsm_drop_state", "str", "present", ADJUSTMENT, "`absent` removes the account `dsm_drop_user`."),
        Variable(
            "dsm_other_store",
            "dict",
            DerivedDefault("host of `dsm_store`"),
            HIDDEN,
            "Store that the second store replicates from.",
        ),
        Variable(
            "dsm_second_store_timers",
            "list",
            None,
            OPEN,
            "Jobs that the second store runs, in the same format as `dsm_store_timers`.",
        ),
        Variable(
            "dsm_max_lag",
            DURATION,
            0,
            OPEN,
            "Maximum time that a second store may lag behind the first. Not checked when 0.",
        ),
    ),
    "Rehearsal and failover": (
        Variable(
            "dsm_rehearsal_host",
            "str",
            SameAs("dsm_confirm"),
            DECISION,
            "Confirms scheduled rehearsals, like `dsm_confirm`.",
        ),
        Variable(
            "dsm_isolation_allow",
            "list",
            None,
            OPEN,
            "Hosts and networks that a node may connect to while its own firewall isolates it, such as "
            "`hsm.example.com:443`.",
        ),
        Variable(
            "dsm_isolate_argv",
            COMMAND,
            None,
            HIDDEN,
            "Your command that isolates the DR node from clients and production. With `dsm_isolation`, it is not "
            "needed. The controller, `dsm_control_host`, the store and the spare nodes must still reach the node.",
            _PORTS,
            runs_on="controller",
            scope=VariableScope.ONE_HOST,
        ),
        Variable(
            "dsm_unisolate_argv",
            COMMAND,
            None,
            HIDDEN,
            "Your command that lifts the isolation.",
            runs_on="controller",
            scope=VariableScope.ONE_HOST,
        ),
        Variable(
            "dsm_isolate_host", "str", SameAs("dsm_control_host"), OPEN, "Host on which the isolation commands run."
        ),
        Variable(
            "dsm_open_service_host",
            "str",
            SameAs("dsm_control_host"),
            OPEN,
            "Host on which the commands in `dsm_open_service_steps` run.",
        ),
        Variable(
            "dsm_home_service_steps",
            STEPS,
            SameAs("dsm_open_service_steps"),
            HIDDEN,
            "Steps that redirect clients to the nodes at home.",
            runs_on="controller",
        ),
        Variable(
            "dsm_recovery_audit_backup",
            "dict",
            None,
            HIDDEN,
            "Audit log backup of the restored cluster, in the same format as `dsm_audit_backup`.",
        ),
        Variable(
            "dsm_secrets_content",
            "str",
            None,
            HIDDEN,
            "Production's decrypted Kubernetes secrets, instead of a file at `dsm_secrets_path`. Keep them in a "
            "vault. The DR node has them only while a restore runs.",
        ),
        Variable(
            "dsm_secrets_path",
            "str",
            "/etc/dsm/secrets.yaml",
            OPEN,
            "Path of production's decrypted Kubernetes secrets on the DR node, which sites without SGX need. "
            "`{secrets}` in `dsm_restore_steps` is replaced with it.",
        ),
        Variable(
            "dsm_start_timeout",
            DURATION,
            1800,
            OPEN,
            "Time that a run waits for DSM to start. The next run goes on waiting.",
        ),
        Variable(
            "dsm_tries",
            "int",
            DerivedDefault("all that may decrypt"),
            ADJUSTMENT,
            "Maximum number of backups that one run tries. The last try goes to a golden backup, even with 1.",
        ),
        Variable(
            "dsm_keep_wiped_days",
            "int",
            30,
            OPEN,
            "Days for which a node keeps the [copy of a database that is wiped](safety.md#copies-of-wiped-databases). "
            "One that may be the only copy stays until you delete it. With 0, none is made.",
        ),
    ),
    "Readiness and reports": (
        Variable(
            "dsm_target_data_loss",
            DURATION,
            DerivedDefault("`3d`"),
            OPEN,
            "Recovery point objective (RPO). Set it to at least the time between two backups. "
            "A failover that gives up more [asks first](recovery.md#the-check-for-data-loss), with `0` for any known "
            "loss. Elsewhere, `0` means three days. If hosts have different values, the shortest one counts.",
            scope=VariableScope.STRICTEST,
        ),
        Variable("dsm_target_recovery_time", DURATION, None, OPEN, "Recovery time objective (RTO)."),
        Variable(
            "dsm_mail_to",
            "list",
            None,
            ADJUSTMENT,
            "Addresses to which the jobs of `schedule_jobs` mail their failures.",
        ),
        Variable(
            "dsm_heartbeat_url",
            "str",
            None,
            HIDDEN,
            "URL that the controller requests when `report_readiness` succeeds with a verdict other than *not ready*. "
            "Use one URL per cluster, and keep it in a vault. See [Heartbeat](schedule.md#heartbeat).",
        ),
        Variable(
            "dsm_fail_when",
            "str",
            "not_ready",
            ADJUSTMENT,
            "Least severe verdict at which `report_readiness` fails: `not_ready`, `at_risk` or `never`.",
        ),
        Variable(
            "dsm_attested",
            "list",
            None,
            OPEN,
            "Your answers to the questions of `report_readiness`, each with `code`, `subject`, `by` and `at` (in "
            "UTC). An answer counts for 90 days.",
        ),
        Variable(
            "dsm_report_directory",
            "str",
            None,
            OPEN,
            "Directory on `dsm_control_host` for the HTML pages of `rehearse`, `fail_over` and `report_readiness`, "
            "and for the files of `check_appliance` and `test_dr_node`.",
        ),
        Variable(
            "dsm_evidence_key",
            "str",
            None,
            OPEN,
            "Path of an SSH private key on the controller, without a passphrase. Signs the event log and reports.",
        ),
        Variable(
            "dsm_readiness_metrics",
            "str",
            None,
            OPEN,
            "OpenMetrics file (`*.prom`) that `report_readiness` writes on the store.",
        ),
        Variable("dsm_readiness_output", "str", None, OPEN, "JSON file that `report_readiness` writes on the store."),
    ),
    "The recovery kit": (
        Variable(
            "dsm_recovery_kit_password_file",
            "str",
            None,
            OPEN,
            "File on the controller with the Ansible vault password that encrypts secrets in the recovery kit.",
        ),
        Variable(
            "dsm_recovery_kit_holders",
            "list",
            None,
            OPEN,
            "Who knows the vault passwords and where they are kept. Printed on the first page of the recovery kit.",
        ),
        Variable(
            "dsm_recovery_kit_directory",
            "str",
            None,
            OPEN,
            "Directory on `dsm_control_host` that gets a copy of the recovery kit.",
        ),
        Variable(
            "dsm_recovery_kit_pythons",
            "list",
            ["3.11", "3.12", "3.13"],
            OPEN,
            "Python versions that the recovery kit runs on.",
        ),
        Variable(
            "dsm_recovery_kit_machines",
            "list",
            DerivedDefault("that of the controller"),
            OPEN,
            "Processor architectures that the recovery kit runs on, for example `x86_64` and `aarch64`.",
        ),
        Variable(
            "dsm_recovery_kit_wheelhouse",
            "str",
            None,
            OPEN,
            "Directory with the Python wheels of the recovery kit, for a controller without a package index.",
        ),
        Variable(
            "dsm_recovery_kit_days",
            "int",
            DerivedDefault("`31` once there is a kit"),
            OPEN,
            "Maximum age of the recovery kit in days. An older or missing one puts the cluster at risk. `0` ignores "
            "it.",
        ),
    ),
    "Quorum and read-only mode": (
        Variable(
            "dsm_watch_group", "str", SameAs("dsm_store_group"), OPEN, "Group of the hosts that `quorum_watch` runs on."
        ),
        Variable(
            "dsm_watch_references",
            "list",
            None,
            OPEN,
            "Hosts that are independent of DSM, as `address:port`. Used to detect that the watching host itself is "
            "offline.",
        ),
        Variable(
            "dsm_watch_notify_argv", COMMAND, None, HIDDEN, "Command with which `quorum_watch` delivers its reports."
        ),
        Variable(
            "dsm_watch_notify_on",
            "list",
            DerivedDefault("all reports"),
            OPEN,
            "Reports that this command receives: `lost` (writes fail), `regained` (writes work again), `changed` "
            "(every change, including these two), `heartbeat` (once a day without a change), `test` (once for new "
            "settings).",
        ),
        Variable("dsm_watch_metrics", "str", None, OPEN, "OpenMetrics file (`*.prom`) that `quorum_watch` writes."),
        Variable("dsm_watch_state", "str", "present", ADJUSTMENT, "`absent` removes `quorum_watch`."),
        Variable("dsm_layout", "dict", None, OPEN, "Number of nodes in each data centre, for `simulate_quorum`."),
        Variable(
            "dsm_labelled",
            "bool",
            DerivedDefault("`true`"),
            OPEN,
            "Whether the nodes in `dsm_layout` have data centre labels.",
        ),
        Variable(
            "dsm_probe_address",
            "str",
            SameAs("dsm_service_name"),
            OPEN,
            "Address of the node that `read_only_probe` connects to.",
        ),
        Variable(
            "dsm_probe_port",
            "int",
            DerivedDefault("`api_port` of `dsm_appliance`"),
            OPEN,
            "Port of the DSM API at `dsm_probe_address`.",
        ),
        Variable("dsm_probe_timeout", DURATION, 30, OPEN, "Time that `read_only_probe` waits for each response."),
        Variable(
            "dsm_probe_api_key", "str", SameAs("dsm_api_key"), HIDDEN, "API key of a crypto app. Keep it in a vault."
        ),
        Variable("dsm_probe_user", "str", None, OPEN, "An administrator of the account who logs in without SAML."),
        Variable("dsm_probe_password", "str", None, HIDDEN, "Password of `dsm_probe_user`. Keep it in a vault."),
        Variable("dsm_probe_account_id", "str", None, OPEN, "Account of `dsm_probe_user`, if there are several."),
        Variable("dsm_probe_system_user", "str", None, OPEN, "A system administrator who logs in without SAML."),
        Variable(
            "dsm_probe_system_password", "str", None, HIDDEN, "Password of `dsm_probe_system_user`. Keep it in a vault."
        ),
        Variable(
            "dsm_probe_invite_email",
            "str",
            None,
            OPEN,
            "E-mail address that `read_only_probe` may invite. DSM sends an e-mail to it.",
        ),
        Variable(
            "dsm_probe_state_file",
            "path",
            DerivedDefault("`~/.kmsops/read-only-probe.json`"),
            OPEN,
            "File that stores the names and IDs of the probe objects.",
        ),
        Variable(
            "dsm_probe_report_file", "path", None, OPEN, "JSON file to which `read_only_probe` also writes its result."
        ),
    ),
    "AWX": (
        Variable(
            "dsm_awx_project_url",
            "str",
            None,
            HIDDEN,
            "Git repository with the wrappers of `awx/project` and the inventory. AWX reads both from it.",
        ),
        Variable("dsm_awx_image", "str", None, OPEN, "Address of the execution environment in a container registry."),
        Variable(
            "dsm_awx_credentials",
            "dict",
            None,
            HIDDEN,
            "Secrets that `awx_setup` saves in AWX: fields of its credentials `hosts` (SSH), `store`, `api`, "
            "`buckets`, `vault`, `git` and `awx`.",
        ),
        Variable("dsm_awx_organization", "str", "DSM", OPEN, "Organization in AWX that everything belongs to."),
        Variable("dsm_awx_prefix", "str", "DSM", OPEN, "First word of every name in AWX."),
        Variable(
            "dsm_awx_project_path",
            "str",
            DerivedDefault("top"),
            OPEN,
            "Directory of the wrappers in `dsm_awx_project_url`.",
        ),
        Variable("dsm_awx_inventory_path", "str", "inventory", OPEN, "Path of the inventory in `dsm_awx_project_url`."),
        Variable("dsm_awx_variables", "dict", None, HIDDEN, "Additional variables of all job templates in AWX."),
        Variable(
            "dsm_awx_schedules",
            "dict",
            None,
            HIDDEN,
            "Changed times of [schedules in AWX](../options/awx.md#5-rehearse), by their names: "
            "`every`, `day` and `at`. `false` "
            "disables one.",
        ),
        Variable(
            "dsm_awx_time_zone", "str", "UTC", OPEN, "Time zone of the schedules in AWX, such as `Europe/Madrid`."
        ),
        Variable(
            "dsm_awx_notification",
            "dict",
            None,
            HIDDEN,
            "Where AWX sends failures, approvals and workflow reports: `type`, and the fields that AWX has for it.",
        ),
        Variable("dsm_awx_approval_timeout", DURATION, 14400, OPEN, "Time after which an approval in AWX expires."),
    ),
    "For one run, with `-e`": (
        Variable(
            "dsm_confirm",
            "str",
            None,
            DECISION,
            "Host that may be wiped in this run. For a move, all hosts that leave. Set it with `-e`.",
        ),
        Variable("dsm_accept", "list", None, DECISION, "Reasons to accept, as a refusal prints them."),
        Variable("dsm_open_service", "bool", False, DECISION, "Whether `fail_over` or a move redirects clients."),
        Variable(
            "dsm_accepted_by",
            "str",
            None,
            DECISION,
            "Name of the person who accepts the restored cluster. Its backups stay disabled until then.",
        ),
        Variable(
            "dsm_backup_id",
            "str",
            "latest",
            DECISION,
            "Backup to restore: `latest`, exactly one by its ID, or `before:` and a time. Empty means `latest`.",
        ),
        Variable(
            "dsm_start_over",
            "bool",
            False,
            DECISION,
            "Whether to first wipe the recovery on the DR node, even one that was accepted. Needs `dsm_attested_by`.",
        ),
        Variable(
            "dsm_attested_by",
            "str",
            None,
            DECISION,
            "Name of the person who confirms that the data of a recovery or of a former production can be wiped.",
        ),
        Variable(
            "dsm_fence_attested",
            "dict",
            None,
            DECISION,
            "Statement that production is stopped: who says so (`by`) and how they know (`reason`).",
        ),
        Variable(
            "dsm_disaster_at",
            "str",
            None,
            OPEN,
            "Time of the disaster in UTC. The recovery point, and the age that "
            "[a failover](recovery.md#the-check-for-data-loss) checks, count up to it.",
        ),
        Variable(
            "dsm_scenario",
            "str",
            None,
            OPEN,
            "What a rehearsal or recovery is for: `region_lost`, `unreachable` or `corrupted`. The report shows it.",
        ),
        Variable(
            "dsm_move_to", "str", None, DECISION, "Hosts and groups that `move_production` moves to, separated by `:`."
        ),
        Variable("dsm_broken_node", "str", None, DECISION, "Name of the node that `replace_node` replaces."),
        Variable("dsm_new_node", "str", None, DECISION, "Host that replaces `dsm_broken_node`."),
        Variable(
            "dsm_also_dead",
            "list",
            None,
            DECISION,
            "Names of other nodes that are permanently lost. `replace_node` and `prepare_dr_node` do not wait for "
            "them. If it names the DR node, and that is down after its join, `prepare_dr_node` removes and wipes it, "
            "and begins again.",
        ),
        Variable("dsm_backup_now", "bool", False, DECISION, "Whether `ship_backups` starts a backup first."),
        Variable(
            "dsm_replicate_state",
            "str",
            "replicated",
            ADJUSTMENT,
            "`replicated` copies missing backups and repairs damaged ones, `repaired` only repairs.",
        ),
        Variable(
            "dsm_discover_directory",
            "str",
            "inventory",
            ADJUSTMENT,
            "Directory on `dsm_control_host` to which `discover` writes the inventory.",
        ),
        Variable(
            "dsm_discover_output",
            "str",
            None,
            ADJUSTMENT,
            "File to which `discover` writes only the variables, without hosts.",
        ),
        Variable(
            "dsm_discover_replace", "bool", False, DECISION, "Whether `discover` replaces existing files that differ."
        ),
        Variable("dsm_probe_phase", "str", None, DECISION, "`prepare`, `probe` or `clean`, for `read_only_probe`."),
        Variable(
            "dsm_probe_opt_in", "list", None, DECISION, "Operations that are disabled by default (`F7.2`, `F11`)."
        ),
        Variable(
            "dsm_probe_go_on",
            "bool",
            False,
            DECISION,
            "Whether to continue after a write has succeeded in read-only mode.",
        ),
        Variable("dsm_run_id", "str", None, DECISION, "Identifier of the run in the journals and in the event log."),
    ),
}
_SET_BY_PLAYBOOKS = (
    Variable("dsm_pull_sources", "list", None, HIDDEN, "Delivery hosts for timer jobs. Set by role `backup_store`."),
    Variable("dsm_failover_ended", "str", None, DECISION, "How the workflow ended. Set by the workflow in AWX."),
    Variable(
        "dsm_failover_complete", "bool", False, DECISION, "Whether clients were redirected. Set by the workflow in AWX."
    ),
    Variable(
        "dsm_if_outdated",
        "str",
        None,
        OPEN,
        "What to do if another cluster has replaced the production of the inventory: `refuse`, `follow` or `report`. "
        "Set by playbooks.",
    ),
    Variable("dsm_needed_groups", "list", None, OPEN, "Groups that must contain at least one host. Set by playbooks."),
    Variable("dsm_needed_variables", "dict", None, HIDDEN, "Hosts that need a variable. Set by playbooks."),
    Variable("dsm_runs_on", "list", None, OPEN, "Hosts that must remain after `--limit`. Set by playbooks."),
)
VARIABLES = (*itertools.chain.from_iterable(SUBJECTS.values()), *_SET_BY_PLAYBOOKS)
#: Variables that have no useful default, by what needs them first
NEEDED = {
    "a DR node": ("dsm_apply_config_argv", "dsm_backup_now_argv", "dsm_api_key"),
    "a rehearsal": ("dsm_restore_steps", "dsm_isolation", "dsm_rehearsal_allowed"),
    "a failover": ("dsm_open_service_steps", "dsm_recovery_sources"),
}
BY_NAME = {variable.name: variable for variable in VARIABLES}
DURATIONS = tuple(variable.name for variable in VARIABLES if variable.type == DURATION)


def find_variable_default(name: str) -> t.Any:
    """Return the fixed default of a variable. If it has none, return an empty list, dictionary or text."""
    variable = BY_NAME[name]
    if variable.default is not None and not isinstance(variable.default, (SameAs, DerivedDefault)):
        return variable.default
    if variable.type in ("list", COMMAND, STEPS):
        return []
    return {} if variable.type == "dict" else ""


def describe_variable(name: str, articles: str = ARTICLES) -> str:
    """Return in a few words what a variable has to be set to, and where to read more."""
    variable = BY_NAME[name]
    if name == "dsm_isolate_argv":
        return "your command that isolates the DR node. Or set dsm_isolation to firewall instead"
    sentence = variable.meaning.partition(". ")[0].rstrip(".").replace("`", "")
    return sentence[0].lower() + sentence[1:] + (f", see {articles}{variable.article}" if variable.article else "")
