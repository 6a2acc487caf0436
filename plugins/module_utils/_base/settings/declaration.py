# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The types used to declare variables in ``table/``. No side effects.

See "Add a variable" in ``docs/development/recipes.md``.
"""

from __future__ import annotations

import enum
import typing as t

#: A type that Ansible lacks: a command, given as a list of arguments.
COMMAND = "command"
#: A type that Ansible lacks: a list of steps, each with ``name`` and ``argv``.
STEPS = "steps"
#: A type that Ansible lacks: a number of seconds, or a string such as ``30d`` (see ``durations.py``).
DURATION = "duration"


class SameAs(t.NamedTuple):
    """A default taken from another variable, or from one of its keys, such as ``dsm_backup.cron_schedule``."""

    path: str


class DerivedDefault(t.NamedTuple):
    """A default that is computed where it is needed. ``text`` describes it in the documentation."""

    text: str


class VariableScope(enum.Enum):
    """Where a task looks for another host's value, in addition to that host's variables."""

    #: In the variables of the play and the role call, which take precedence.
    ANY_HOST = enum.auto()
    #: Nowhere. The value describes a single host, so a playbook's value applies only to the host that runs the task.
    ONE_HOST = enum.auto()
    #: As for ANY_HOST and, as a last resort, in the variables of the task's own host.
    SITE = enum.auto()
    #: As for SITE. The value describes the backup store, so checks read it from that host.
    STORE = enum.auto()
    #: On all nodes, stores and delivery hosts. The shortest duration applies to the whole site.
    STRICTEST = enum.auto()


class RepeatRule(enum.Enum):
    """Determines which suggested commands in a summary repeat a value given with ``-e``."""

    #: All commands, because the value describes the site.
    OPEN = enum.auto()
    #: Only a rerun of the same playbook. If the value comes from a file, it describes the site.
    ADJUSTMENT = enum.auto()
    #: Only a rerun of the same playbook. If the value comes from a file, other commands reset it.
    DECISION = enum.auto()
    #: None, because the value may contain a secret. Messages never quote it.
    HIDDEN = enum.auto()


OPEN, ADJUSTMENT, DECISION, HIDDEN = RepeatRule


class UsedBy(enum.Enum):
    """The operations that need to know which variables they read."""

    #: The variable determines which backups the store keeps. The store's timers receive it.
    PRUNING = "pruning"
    #: The store's timers for pulling, verification or replication read the variable, so they receive it.
    TIMERS = "timers"
    #: The variable determines which backups ``clean_sources`` keeps on the delivery hosts.
    SOURCE_CLEANING = "source_cleaning"
    #: A failover or a subsequent join reads the variable. Readiness checks it in advance.
    FAILOVER = "failover"
    #: The readiness verdict depends on the variable, and is *at risk* if it is unreadable.
    READINESS = "readiness"
    #: ``schedule_jobs`` reads the variable to build the controller's crontab.
    SCHEDULING = "scheduling"
    #: The variable selects the hosts of a run, so it is collected from the whole inventory before the first play.
    HOST_SELECTION = "host_selection"
    #: The variable specifies a controller file or directory that the recovery kit must include.
    KIT_FILES = "kit_files"
    #: None of the above.
    OTHER = "other"


class IfUnreadable(t.NamedTuple):
    """What happens if a value refers to an undefined variable. Operations that do not stop use the default."""

    #: Every playbook stops in its inventory check. Before ansible-core 2.19, only a locked vault is detected there.
    stops_playbooks: bool = False
    #: Every playbook stops in its inventory check, but only if the value is in a locked vault.
    locked_vault_stops_playbooks: bool = False
    #: The variable specifies one of the site's groups, and no hosts are selected without it.
    stops_host_selection: bool = False
    #: Pruning or source cleaning deletes nothing. For pruning, the store's timer is stopped too.
    stops_deletion: bool = False
    #: ``schedule_jobs`` refuses to install the jobs.
    stops_scheduling: bool = False
    #: The planner refuses these goals (``GoalKind``).
    stops_goals: tuple[str, ...] = ()
    #: The planner refuses these steps on a host whose value is unreadable.
    stops_steps: tuple[str, ...] = ()
    #: A failover restores the backup, but stops for confirmation before it redirects clients.
    needs_confirmation: bool = False
    #: The variable is a command, a secret or a permission. The operation that needs it reports it as missing.
    counts_as_missing: bool = False


#: Nothing stops. If a failover reads the variable, the failover and readiness both report the problem.
USE_DEFAULT = IfUnreadable()
COUNT_AS_MISSING = IfUnreadable(counts_as_missing=True)
STOP_DELETION = IfUnreadable(stops_deletion=True)
#: The goals that create, change or wipe a cluster, for ``stops_goals``.
CLUSTER_GOALS = (
    "fail_over", "open", "abort", "expand", "move", "prepare", "back_out", "rehearse", "replace", "test_node",
)  # fmt: skip


class Check(enum.Enum):
    """Validation beyond the type check, implemented in ``plugin_utils/_settings``."""

    # When the value is checked, in addition to check_setup
    #: Every playbook checks the value on all of its hosts before it starts.
    BEFORE_PLAYBOOK = enum.auto()
    #: A duration that is checked before a plan's first step, because a later step reads it.
    BEFORE_FIRST_STEP = enum.auto()
    #: Host selection refuses the run if hosts have different values.
    SAME_ON_ALL_HOSTS = enum.auto()

    # Mistakes that would delete too many backups
    #: An age: ``6m`` may have been meant as months, and ``30`` as days.
    RETENTION_AGE = enum.auto()
    #: An unknown variable with a similar name stops deletion, because the default may keep fewer backups.
    MISTYPED_NAME = enum.auto()

    # Values for a single run, which are checked before any host is contacted
    INVENTORY_HOSTS = enum.auto()
    BACKUP_REQUEST = enum.auto()
    ZONED_TIME = enum.auto()

    # Formats
    APPLIANCE_KEYS = enum.auto()
    BACKUP_SECTION = enum.auto()
    BANDWIDTH = enum.auto()
    FIREWALL_DESTINATIONS = enum.auto()
    HISTORY_COUNTS = enum.auto()
    METRICS_PATH = enum.auto()
    PRIVATE_KEY_PATH = enum.auto()
    REFERENCE_HOSTS = enum.auto()
    REPORT_KINDS = enum.auto()
    SCENARIO = enum.auto()
    SECRET_URL = enum.auto()

    # The keys of a dictionary, or of each dictionary in a list
    ATTESTATION_KEYS = enum.auto()
    CREDENTIAL_KEYS = enum.auto()
    FENCE_KEYS = enum.auto()
    OBJECT_COUNT_KEYS = enum.auto()
    REDIRECTION_KEYS = enum.auto()
    RESTORE_STEP_KEYS = enum.auto()
    SOURCE_KEYS = enum.auto()
    STEP_KEYS = enum.auto()
    TIMER_KEYS = enum.auto()


class OneOf(t.NamedTuple):
    """A check that the value is one of these words."""

    choices: tuple[str, ...]


#: The value of ``checks`` for a variable that accepts any value of its type.
TYPE_ONLY = ()


class Variable(t.NamedTuple):
    """The declaration of one variable. The fields up to ``checks`` have no default, so they cannot be forgotten."""

    name: str
    type: str
    #: A value, :class:`SameAs`, :class:`DerivedDefault`, or None if there is no default.
    default: t.Any
    repeated: RepeatRule
    #: The description in ``docs/reference/variables.md``. Messages quote its first sentence after "set it to".
    meaning: str
    used_by: t.AbstractSet[UsedBy]
    if_unreadable: IfUnreadable
    checks: t.Sequence[Check | OneOf]
    #: The vendor's article about the value.
    article: str = ""
    #: The placeholders that a command may contain, such as ``{archive}``.
    placeholders: tuple[str, ...] = ()
    #: Where a command runs: on ``production``, the ``dr`` node, or the ``controller``.
    runs_on: str = ""
    scope: VariableScope = VariableScope.ANY_HOST
    #: Whether the planner takes the value from any node that has one.
    is_from_any_node: bool = False
    #: Whether a value in the inventory has an effect. By default, it has one unless the variable is a ``DECISION``.
    counts_in_inventory: bool | None = None

    @property
    def is_command_only(self) -> bool:
        """Whether the value counts only if it comes from ``-e`` or from the playbook."""
        if self.counts_in_inventory is None:
            return self.repeated is DECISION
        return not self.counts_in_inventory
