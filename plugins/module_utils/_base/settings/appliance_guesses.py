# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Lists this collection's assumptions about an appliance, and the settings that override them. No side effects.

The ``dsm_appliance`` defaults are defined only here. ``make pages`` lists them in ``docs/reference/appliance.md``.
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
#: The playbooks that first check an assumption
READING = "`check_appliance`"
TESTING = "`test_dr_node`"
JOINING = "`prepare_dr_node`"
REHEARSING = "`rehearse`"

#: The directory in which the vendor's articles run its commands
VENDOR_DIRECTORY = "/opt/fortanix/sdkms/bin"

_INFERRED = "inferred"
_INTRODUCTION = 'the article "Introduction to Fortanix DSM Backup and Restore" shows no other arguments'


class Guess(t.NamedTuple):
    """One assumption. If ``kind`` is set, ``name`` is a key of ``dsm_appliance``.

    :param setting: for a key, the meaning of its value; otherwise, the setting that overrides the assumption, if any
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
        "kubeadm defaults",
        f"{READING} looks for etcd files; {TESTING} looks for files left after a reset",
        "Directories that hold cluster state, apart from the database.",
        PATHS,
        ("/etc/kubernetes", "/var/lib/etcd"),
    ),
    Guess(
        "database_path",
        "The database is in the usual directory.",
        "Cassandra default; the vendor's health check monitors `/data`",
        f"{READING} and {TESTING} look for its commit log",
        "The database directory. It must be empty after a reset and have enough space for a restore.",
        PATH,
        "/var/lib/cassandra",
    ),
    Guess(
        "kept_path",
        "A reset does not delete this directory.",
        "`kubeadm reset` deletes only its own directories",
        f"{TESTING}, and each reset that keeps a copy",
        "Directory for the [copies of wiped databases](safety.md#copies-of-wiped-databases). If it is on the same "
        "file system as the database, a copy is quick and takes no more space than the database did.",
        PATH,
        "/var/lib/kmsops-kept",
    ),
    Guess(
        "reset_unlinks",
        "A reset deletes the database files without overwriting them.",
        _INFERRED,
        f"{TESTING}, and each reset that keeps a copy",
        "Whether a reset deletes the database files without overwriting them. If `false`, the copy that is made "
        "before a wipe does not use hard links.",
        FLAG,
        True,
    ),
    Guess(
        "namespace",
        "Only one namespace contains pods that look like DSM pods.",
        "the vendor's commands do not specify a namespace",
        f"{READING}, and each plan that includes a join",
        "Namespace of the DSM pods. If empty, all namespaces are searched.",
        TEXT,
        "",
    ),
    Guess(
        "database_pods",
        "Each node has a database pod called `cassandra-N`.",
        'the article "Data Center Labeling" mentions the StatefulSet',
        f"{READING}, and each plan that includes a join",
        "Regular expression that matches the full name of a database pod.",
        TEXT,
        "cassandra-[0-9]+",
    ),
    Guess(
        "backend_label",
        "Each node has a back-end pod with the label `app=sdkms`.",
        'the article "CMK Rotation"',
        f"{READING}, and each plan that includes a join",
        "Label of the back-end pods, as `key=value`.",
        TEXT,
        "app=sdkms",
    ),
    Guess(
        "database_container",
        "The database runs in its pod's default container.",
        _INFERRED,
        f"{READING}, and each plan that includes a join",
        "Container in which `nodetool` runs.",
        TEXT,
        "",
    ),
    Guess(
        "nodetool",
        "`nodetool` is on the database container's search path.",
        "Cassandra images",
        f"{READING}, and each plan that includes a join",
        "Command that runs `nodetool` in the database container.",
        WORDS,
        ("nodetool",),
    ),
    Guess(
        "nodetool_login",
        "`nodetool` does not require a login.",
        "Cassandra default",
        f"{READING}, and each plan that includes a join",
        "Login arguments for `nodetool`, such as `[-u, admin, -pwf, /etc/cassandra/jmxremote.password]`.",
        WORDS,
        (),
    ),
    Guess(
        "pod_interfaces",
        "Pod network interfaces have the usual names.",
        "defaults of Flannel, Calico, Cilium, Weave and Docker",
        f"{TESTING} with the node's own firewall",
        "Name prefixes of pod interfaces, separated by spaces. [Network isolation](../options/isolation.md) does not "
        "filter traffic on these interfaces.",
        TEXT,
        "cali cilium cni docker flannel kube- lxc tunl veth vxlan.calico weave",
    ),
    Guess(
        "api_port",
        "Each node serves the API on port 443 of its own address.",
        "the vendor's examples use `https` without a port",
        f"{READING}, and each plan that includes a join",
        "API port on the nodes.",
        PORT,
        443,
    ),
    Guess(
        "service_port",
        "Clients use the same port when they connect to the service name.",
        _INFERRED,
        READING,
        "API port at the service name. If 0, `api_port` is used.",
        PORT,
        0,
    ),
    Guess(
        "create_args",
        "`create` requires only `--self` and `--config`, and never prompts.",
        _INTRODUCTION,
        f"{READING} reads the help text; {TESTING} runs the command",
        "Additional arguments for `sdkms-cluster create`.",
        WORDS,
        (),
    ),
    Guess(
        "join_args",
        "`join` requires only `--peer` and `--token`, and never prompts.",
        _INTRODUCTION,
        f"{READING} and each plan that includes a join read the help text",
        "Additional arguments for `sdkms-cluster join`. They are passed before `dsm_join_extra_args`.",
        WORDS,
        (),
    ),
    Guess(
        "remove_args",
        "`remove` requires only `--node`, and never prompts.",
        _INTRODUCTION,
        f"{READING} and each plan that includes a join read the help text",
        "Additional arguments for `sdkms-cluster remove`.",
        WORDS,
        (),
    ),
    Guess(
        "remove_dead_args",
        "The same command removes a node that is down.",
        _INFERRED,
        f"{READING} reads the help text",
        "Arguments that are added only when the node being removed is down.",
        WORDS,
        (),
    ),
    Guess(
        "reset_args",
        "`reset` requires only `--delete-data`, and never prompts.",
        _INTRODUCTION,
        f"{READING}, {TESTING} and each plan that includes a join read the help text; {TESTING} runs the command",
        "Additional arguments for `sdkms-cluster reset`.",
        WORDS,
        (),
    ),
    Guess(
        "environment",
        "Vendor commands do not require environment variables.",
        "several articles begin with `export KUBECONFIG`",
        f"{READING} reads the login scripts; {TESTING} runs two commands",
        "Environment variables for `sdkms-cluster`, and for your backup, restore and configuration commands on the "
        "nodes.",
        MAPPING,
        {},
    ),
    Guess(
        "umask",
        "Vendor commands work with umask 077.",
        "the safe choice; pods that run as another user cannot read such files",
        f"{READING} compares it with the `sudo` umask; {TESTING} runs two commands",
        "Umask for the same commands as `environment`. Quote the value.",
        TEXT,
        "0077",
    ),
    Guess(
        "directory",
        "Vendor commands work in any directory.",
        f"several articles change to `{VENDOR_DIRECTORY}` first",
        f"{TESTING} runs two commands",
        "Working directory for the same commands as `environment`.",
        PATH,
        "/",
    ),
    Guess(
        "recovery_address",
        "The virtual address is the only `config.yaml` setting that must change for the DR site.",
        _INFERRED,
        f"{READING} looks for a virtual address in the file; {TESTING} creates a cluster with the new address",
        "An unused IP address at the DR site, which [replaces production's virtual "
        "address](appliance.md#the-virtual-address).",
        ADDRESS,
        "",
    ),
    Guess(
        "recovery_config_path",
        "Production's `config.yaml` is suitable for the DR node.",
        _INFERRED,
        f"{READING} and each plan that includes `create` look for the service address in the file",
        "Path of your own `config.yaml` on the DR node, which is used to create a cluster there. This key is an "
        "alternative to `recovery_address`.",
        PATH,
        "",
    ),
    Guess(
        "virtual_address",
        "A cluster claims the service address if its `config.yaml` contains that address.",
        'the article "High Availability Concepts": the built-in load balancer is the default',
        f"{READING} looks for the address on the members; {TESTING} looks for it on the new cluster",
        "Whether a cluster claims the service address in its `config.yaml`. Set this key to `false` if that address "
        "belongs to an external load balancer.",
        FLAG,
        True,
    ),
    Guess(
        "backend_starts_empty",
        "The back end becomes ready even if the cluster has no data.",
        _INFERRED,
        TESTING,
        "Whether the DSM back end can start without data. If `false`, a new cluster is considered complete as soon as "
        "its database is up.",
        FLAG,
        True,
    ),
    Guess(
        "python",
        "Nodes have Python 3.8 or newer (3.9 with ansible-core 2.20) and unrestricted `sudo`.",
        _INFERRED,
        READING,
        "`ansible_python_interpreter`, `--become`, `-K`",
    ),
    Guess("config_path", "`config.yaml` is in `/etc/dsm`.", "none", f"{READING} searches for it", "`dsm_config_path`"),
    Guess(
        "empty_node",
        "A node is empty if it has no kubeconfig, CA, manifests, etcd member data or database files.",
        "kubeadm source code",
        f"{READING}, {TESTING}",
        "`state_paths`, `database_path`",
    ),
    Guess(
        "certificate",
        "A node presents the service's certificate even if the client sends no server name.",
        _INFERRED,
        READING,
        "`dsm_service_name`, `dsm_api_ca`",
    ),
    Guess(
        "tool_output",
        "The collection can parse the output of `kubectl` and `nodetool`.",
        "Kubernetes 1.20 to 1.32, Cassandra 3.11 to 5.0",
        READING,
    ),
    Guess(
        "ring_addresses",
        "The database lists each node by the node's address or by its pod's address.",
        _INFERRED,
        READING,
    ),
    Guess(
        "backup_command",
        "A backup can be started with a command.",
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
        "Each entry in the delivery directory is one complete backup.",
        _INFERRED,
        f"{READING}, after the first backup",
        "`layout` in `dsm_backup_source`",
    ),
    Guess(
        "audit_backups",
        "The delivery directory does not contain audit log backups.",
        'the example in "Backup for Audit Log" puts them there',
        f"{READING}, `configure_backup`",
        "`dsm_audit_backup`, `dsm_backup_exclude`",
    ),
    Guess("store_file_system", "The store has a local file system, or NFS 4.", "flock(2)", READING, "`dsm_store_path`"),
    Guess(
        "other_subnet",
        "A node in another subnet can join.",
        "the built-in load balancer requires a single subnet, but the vendor's DR plan includes an out-of-region node",
        JOINING,
    ),
    Guess(
        "labels",
        "Nodes accept labels, even without a prefix. The data centre label is set before the database starts.",
        'the article "Data Center Labeling"; Kubernetes recommends a prefix but does not enforce it',
        JOINING,
        "`dsm_replication_steps`",
    ),
    Guess(
        "etcd_member",
        "Neither `sdkms-cluster remove` nor a failed join leaves an etcd member behind. Such a member can block the "
        "next join, or count towards the quorum, so that one node failure stops Kubernetes.",
        "`kubeadm reset` removes the member, but `kubectl delete node` does not; kubeadm adds it before the node",
        f"an operator, with `etcdctl member list` after {JOINING}",
    ),
    Guess(
        "joining_node",
        "`sdkms-cluster remove` can remove a node whose database is still joining.",
        "none; Cassandra's own `decommission` and `removenode` refuse such a node",
        f"a back-out of {JOINING}",
    ),
    Guess(
        "new_cluster",
        "A new cluster starts within half an hour. Its certificate need not be trusted.",
        _INFERRED,
        TESTING,
    ),
    Guess(
        "restored_certificate",
        "A restore reinstates production's certificate.",
        _INFERRED,
        REHEARSING,
        "an additional step in `dsm_restore_steps`",
    ),
)
BY_NAME = {guess.name: guess for guess in GUESSES}
#: The keys of ``dsm_appliance``
KEYS = {guess.name: guess for guess in GUESSES if guess.kind}
