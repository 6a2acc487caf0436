# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Everything that this collection assumes about an appliance, and the setting that corrects it. Pure.

The defaults of ``dsm_appliance`` stand here and nowhere else.
``make pages`` lists them in ``docs/reference/appliance.md``.
"""

from __future__ import annotations

import typing as t

#: Types of the keys of ``dsm_appliance``
TEXT = "text"
PATH = "path"
PATHS = "paths"
WORDS = "words"
PORT = "port"
FLAG = "flag"
MAPPING = "mapping"
ADDRESS = "address"
#: What checks a guess first
READING = "`check_appliance`"
TESTING = "`test_dr_node`"
JOINING = "`prepare_dr_node`"
REHEARSING = "`rehearse`"

#: Where the articles of the vendor run its commands
VENDOR_DIRECTORY = "/opt/fortanix/sdkms/bin"

_INFERRED = "inferred"
_INTRODUCTION = 'the article "Introduction to Fortanix DSM Backup and Restore" shows no others'


class Guess(t.NamedTuple):
    """One assumption. With a ``kind``, its ``name`` is a key of ``dsm_appliance``.

    :param setting: for the key, what its value means; else what corrects the guess, if anything does
    """

    name: str
    assumes: str
    source: str
    checked_by: str
    setting: str = ""
    kind: str = ""
    default: t.Any = None


GUESSES = (
    Guess(
        "state_paths",
        "Kubernetes and etcd keep their state in the usual directories.",
        "defaults of kubeadm",
        f"{READING} looks for the files of etcd, {TESTING} for what a reset leaves",
        "Directories with the state of a cluster, besides the database.",
        PATHS,
        ("/etc/kubernetes", "/var/lib/etcd"),
    ),
    Guess(
        "database_path",
        "The database is in the usual directory.",
        "default of Cassandra; the vendor's health check watches `/data`",
        f"{READING} and {TESTING} look for its commit log",
        "Directory of the database. It must be empty after a reset, and have room for a restore.",
        PATH,
        "/var/lib/cassandra",
    ),
    Guess(
        "kept_path",
        "A reset spares this directory.",
        "`kubeadm reset` deletes only its own directories",
        f"{TESTING}, and each reset that keeps a copy",
        "Directory for the [copies of wiped databases](safety.md#copies-of-wiped-databases). On the file system of "
        "the database, they need little time and no more space than it had.",
        PATH,
        "/var/lib/kmsops-kept",
    ),
    Guess(
        "reset_unlinks",
        "A reset deletes the files of the database without overwriting them.",
        _INFERRED,
        f"{TESTING}, and each reset that keeps a copy",
        "If `false`, the copy of a wiped database has no hard links.",
        FLAG,
        True,
    ),
    Guess(
        "namespace",
        "Only one namespace has pods that look like those of DSM.",
        "the vendor's commands name no namespace",
        f"{READING}, and each plan with a join",
        "Namespace of the pods of DSM. Empty means any.",
        TEXT,
        "",
    ),
    Guess(
        "database_pods",
        "Each node has a database pod called `cassandra-N`.",
        'the article "Data Center Labeling" names the StatefulSet',
        f"{READING}, and each plan with a join",
        "Regular expression for the whole name of a database pod.",
        TEXT,
        "cassandra-[0-9]+",
    ),
    Guess(
        "backend_label",
        "Each node has a pod of the back end with the label `app=sdkms`.",
        'the article "CMK Rotation"',
        f"{READING}, and each plan with a join",
        "Label of the pods of the back end, as `key=value`.",
        TEXT,
        "app=sdkms",
    ),
    Guess(
        "database_container",
        "The database runs in the default container of its pod.",
        _INFERRED,
        f"{READING}, and each plan with a join",
        "Container in which `nodetool` runs.",
        TEXT,
        "",
    ),
    Guess(
        "nodetool",
        "`nodetool` is on the search path of that container.",
        "images of Cassandra",
        f"{READING}, and each plan with a join",
        "Command that runs `nodetool` in that container.",
        WORDS,
        ("nodetool",),
    ),
    Guess(
        "nodetool_login",
        "`nodetool` needs no login.",
        "default of Cassandra",
        f"{READING}, and each plan with a join",
        "Login arguments of `nodetool`, such as `[-u, admin, -pwf, /etc/cassandra/jmxremote.password]`.",
        WORDS,
        (),
    ),
    Guess(
        "pod_interfaces",
        "The network interfaces of pods have the usual names.",
        "defaults of Flannel, Calico, Cilium, Weave and Docker",
        f"{TESTING} with the node's own firewall",
        "Beginnings of these names, separated by blanks. "
        "The [isolation](../options/isolation.md) does not filter there.",
        TEXT,
        "cali cilium cni docker flannel kube- lxc tunl veth vxlan.calico weave",
    ),
    Guess(
        "api_port",
        "Each node serves the API on port 443 of its own address.",
        "the vendor's examples use `https` without a port",
        f"{READING}, and each plan with a join",
        "Port of the API on the nodes.",
        PORT,
        443,
    ),
    Guess(
        "service_port",
        "Clients use the same port under the service name.",
        _INFERRED,
        READING,
        "Port of the API under the service name. 0 means `api_port`.",
        PORT,
        0,
    ),
    Guess(
        "create_args",
        "`create` needs `--self` and `--config` only, and never prompts.",
        _INTRODUCTION,
        f"{READING} reads the help, {TESTING} runs it",
        "Additional arguments of `sdkms-cluster create`.",
        WORDS,
        (),
    ),
    Guess(
        "join_args",
        "`join` needs `--peer` and `--token` only, and never prompts.",
        _INTRODUCTION,
        f"{READING} and each plan with a join read the help",
        "Additional arguments of `sdkms-cluster join`. `dsm_join_extra_args` come after them.",
        WORDS,
        (),
    ),
    Guess(
        "remove_args",
        "`remove` needs `--node` only, and never prompts.",
        _INTRODUCTION,
        f"{READING} and each plan with a join read the help",
        "Additional arguments of `sdkms-cluster remove`.",
        WORDS,
        (),
    ),
    Guess(
        "remove_dead_args",
        "The same command removes a node that is down.",
        _INFERRED,
        f"{READING} reads the help",
        "Arguments that are added only for a node that is down.",
        WORDS,
        (),
    ),
    Guess(
        "reset_args",
        "`reset` needs `--delete-data` only, and never prompts.",
        _INTRODUCTION,
        f"{READING}, {TESTING} and each plan with a join read the help, {TESTING} runs it",
        "Additional arguments of `sdkms-cluster reset`.",
        WORDS,
        (),
    ),
    Guess(
        "environment",
        "Vendor commands need no environment variables.",
        "several articles begin with `export KUBECONFIG`",
        f"{READING} reads the login scripts, {TESTING} runs two commands",
        "Environment of `sdkms-cluster`, and of your commands on nodes that back up, restore and configure.",
        MAPPING,
        {},
    ),
    Guess(
        "umask",
        "Vendor commands work with umask 077.",
        "the safe choice; pods that run as another user cannot read such files",
        f"{READING} compares it with that of `sudo`, {TESTING} runs two commands",
        "Umask of these commands, in quotes.",
        TEXT,
        "0077",
    ),
    Guess(
        "directory",
        "Vendor commands work in any directory.",
        f"several articles change into `{VENDOR_DIRECTORY}` first",
        f"{TESTING} runs two commands",
        "Working directory of these commands.",
        PATH,
        "/",
    ),
    Guess(
        "recovery_address",
        "The virtual address is all that has to change in `config.yaml` for the DR site.",
        _INFERRED,
        f"{READING} looks for a virtual address in the file, {TESTING} creates a cluster with the new one",
        "Free IP address at the DR site. It [takes the place of production's](appliance.md#the-virtual-address).",
        ADDRESS,
        "",
    ),
    Guess(
        "recovery_config_path",
        "Production's `config.yaml` fits the DR node.",
        _INFERRED,
        f"{READING} and each plan with `create` look for the service address in it",
        "File of your own on the DR node from which a cluster is created there, instead of `recovery_address`.",
        PATH,
        "",
    ),
    Guess(
        "virtual_address",
        "A cluster takes the service address if its `config.yaml` has it.",
        'the article "High Availability Concepts": the built-in balancer is the default',
        f"{READING} looks for that address on the members, {TESTING} on the new cluster",
        "Set it to `false` if the file only mentions the address of an external load balancer.",
        FLAG,
        True,
    ),
    Guess(
        "backend_starts_empty",
        "The back end of a cluster without data becomes ready.",
        _INFERRED,
        TESTING,
        "If `false`, a new cluster is complete when its database is up.",
        FLAG,
        True,
    ),
    Guess(
        "python",
        "Nodes have Python 3.8 or newer (3.9 with ansible-core 2.20), and full `sudo`.",
        _INFERRED,
        READING,
        "`ansible_python_interpreter`, `--become`, `-K`",
    ),
    Guess("config_path", "`config.yaml` is in `/etc/dsm`.", "none", f"{READING} searches for it", "`dsm_config_path`"),
    Guess(
        "empty_node",
        "A node is empty if it has no kubeconfig, CA, manifest, member of etcd or file of the database.",
        "sources of kubeadm",
        f"{READING}, {TESTING}",
        "`state_paths`, `database_path`",
    ),
    Guess(
        "certificate",
        "A node shows the certificate of the service, even if no server name is sent.",
        _INFERRED,
        READING,
        "`dsm_service_name`, `dsm_api_ca`",
    ),
    Guess(
        "tool_output",
        "`kubectl` and `nodetool` print what the collection can parse.",
        "Kubernetes 1.20 to 1.32, Cassandra 3.11 to 5.0",
        READING,
    ),
    Guess(
        "ring_addresses",
        "The database lists each node by its address, or by that of its pod.",
        _INFERRED,
        READING,
    ),
    Guess(
        "backup_command",
        "A command starts a backup.",
        _INFERRED,
        f"{READING} lists the CronJobs",
        "`dsm_backup_now_argv`",
    ),
    Guess(
        "delivery",
        "DSM delivers its backups by SCP.",
        'the article "Backup for Audit Log"',
        READING,
        "`dsm_backup_source`",
    ),
    Guess(
        "delivery_layout",
        "Each entry of the delivery directory is one whole backup.",
        _INFERRED,
        f"{READING}, after the first backup",
        "`layout` in `dsm_backup_source`",
    ),
    Guess(
        "audit_backups",
        "The delivery directory has no backups of the audit log.",
        'the example in "Backup for Audit Log" puts them there',
        f"{READING}, `configure_backup`",
        "`dsm_audit_backup`, `dsm_backup_exclude`",
    ),
    Guess("store_file_system", "The store has a local file system, or NFS 4.", "flock(2)", READING, "`dsm_store_path`"),
    Guess(
        "other_subnet",
        "A node of another subnet can join.",
        "the built-in balancer needs one subnet, and the vendor's DR plan has a node out of region",
        JOINING,
    ),
    Guess(
        "labels",
        "Nodes may get labels, even without a prefix, and the data centre label is set before the database starts.",
        'the article "Data Center Labeling"; Kubernetes recommends a prefix, and does not enforce it',
        JOINING,
        "`dsm_replication_steps` for moves",
    ),
    Guess(
        "new_cluster",
        "A new cluster starts within half an hour. Its certificate need not be trusted.",
        _INFERRED,
        TESTING,
    ),
    Guess(
        "restored_certificate",
        "The restore brings production's certificate back.",
        _INFERRED,
        REHEARSING,
        "a further step in `dsm_restore_steps`",
    ),
)
BY_NAME = {guess.name: guess for guess in GUESSES}
#: The keys of ``dsm_appliance``
KEYS = {guess.name: guess for guess in GUESSES if guess.kind}
