# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Reports one-off failover choices that were left in the inventory and would affect every later failover.

No side effects.
"""

from __future__ import annotations

import typing as t

from ..._base.errors import Refused
from ..._base.reasons import Reason, parse_accepted_codes, split_token_date
from ..observe.host_reports import Result
from ..site import Backup, Site
from .backup_choice import choose_best_backup
from .backup_requests import parse_backup_choice

CODE = "CHOICE_IN_INVENTORY"
BACKUP = "dsm_backup_id"
DISASTER_TIME = "dsm_disaster_at"
START_OVER = "dsm_start_over"
OPEN_SERVICE = "dsm_open_service"
FENCE_STATEMENT = "dsm_fence_attested"
OVERRIDES = "dsm_accept"
#: Overriding these refusals changes which data clients get.
_DATA_CHOICE_CODES = ("BACKUP_WAS_CHOSEN", "NEWER_BACKUP", "NEWER_RECOVERY")
#: The ``dr_restore`` role option for each variable
RESTORE_OPTIONS = {
    BACKUP: "dr_restore_backup",
    DISASTER_TIME: "dr_restore_reference_time",
    START_OVER: "dr_restore_start_over",
}
_USE_NEWEST = f"To restore the newest backup, add -e {BACKUP}=latest"


class InventoryChoice(t.NamedTuple):
    """An inventory variable that makes a decision meant for a single failover, such as which backup to restore."""

    name: str  # the name used in the inventory: the variable or its role option
    variable: str
    value: str

    @property
    def setting(self) -> str:
        """The clause that starts a message about this choice."""
        if self.variable == OVERRIDES:
            return f"the inventory has {self.value} in {self.name}"
        if self.variable == FENCE_STATEMENT:
            return f"the inventory sets {self.name}"
        return f"the inventory sets {self.name} to {self.value}"

    @property
    def remedy(self) -> str:
        line = self.value if self.variable == OVERRIDES else self.name
        return f"Remove {line} from the inventory, and pass it with -e when you need it"

    @property
    def effect(self) -> str:
        """The effect on later runs, as a clause."""
        if self.name == BACKUP:
            return "a failover restores that backup and skips newer backups without asking"
        if self.variable == BACKUP:
            return "a rehearsal, or a failover without dsm_open_service, restores that backup instead of the newest"
        if self.variable == DISASTER_TIME:
            return "reports measure the data loss up to that time"
        if self.variable == OPEN_SERVICE:
            return "a failover does not stop after the restore, but continues to redirect clients"
        if self.variable == FENCE_STATEMENT:
            return "a failover assumes that an unreachable production cluster is powered off"
        if self.variable == OVERRIDES:
            return "a failover will ignore that override and ask which data clients should get"
        return "every failover run tries to wipe the restored cluster first"

    def as_reason(self) -> Reason:
        return Reason(CODE, f"{self.setting}, so {self.effect}", self.remedy, hard=False)


class ChoiceFinding(t.NamedTuple):
    """A readiness finding about an inventory choice, for one DR node."""

    name: str
    message: str
    remedy: str
    #: The ID of the backup that a failover would restore because of this choice, or ""
    backup: str = ""


def warn_of_inventory_choices(choices: t.Iterable[InventoryChoice], requested_backup: str) -> list[str]:
    """Return the warnings for a failover that requests ``requested_backup``."""
    return [f"Warning: {_describe_for_failover(choice, requested_backup)}. {choice.remedy}." for choice in choices]


def _describe_for_failover(choice: InventoryChoice, requested_backup: str) -> str:
    if choice.variable in (START_OVER, OPEN_SERVICE, FENCE_STATEMENT):
        return f"{choice.setting}, so {choice.effect}"
    if choice.variable == DISASTER_TIME:
        return f"{choice.setting}, so {choice.effect}. This setting does not relax the data loss check"
    if find_backup_request([choice], requested_backup):
        return f"the backup was chosen by the inventory, not by this command: {choice.name} is {choice.value}"
    return f"{choice.setting}, which this run ignores"


def list_lasting_loss_overrides(accepted: str) -> list[str]:
    """Return the undated overrides that would decide which data clients get in every failover."""
    lasting = []
    for token in parse_accepted_codes(accepted):
        _without_date, day = split_token_date(token)
        if not day and token.partition(":")[0] in _DATA_CHOICE_CODES:
            lasting.append(token)
    return lasting


def drop_inventory_overrides(accepted: t.Iterable[str], choices: t.Iterable[InventoryChoice]) -> frozenset[str]:
    """Return a failover's overrides, except inventory overrides that would decide which data clients get."""
    return frozenset(accepted).difference(choice.value for choice in choices if choice.variable == OVERRIDES)


def find_backup_request(choices: t.Iterable[InventoryChoice], requested_backup: str) -> InventoryChoice | None:
    """Return the inventory choice that requested this backup, if there is one."""
    for choice in choices:
        if choice.variable == BACKUP and choice.value == requested_backup.strip():
            return choice
    return None


def explain_unknown_backup(error: Refused, choice: InventoryChoice) -> Refused:
    """Extend the refusal for a missing backup to explain that the request comes from the inventory."""
    message = f"{error.message} The request comes from {choice.name} in the inventory."
    return Refused(message, error.code, f"{_USE_NEWEST}. {choice.remedy}.")


def list_choice_findings(
    choices: t.Iterable[InventoryChoice], host: str, catalogue: t.Sequence[Result], site: Site
) -> list[ChoiceFinding]:
    """Return the readiness findings for the inventory choices that apply to a failover to ``host``."""
    findings = []
    for choice in choices:
        can_name_backup = choice.name == BACKUP and host in site.nodes and site.store is not None
        if can_name_backup:
            findings.append(_build_backup_finding(choice, host, catalogue, site))
        else:
            findings.append(ChoiceFinding(choice.name, choice.as_reason().message, f"{choice.remedy}."))
    return findings


def _build_backup_finding(
    choice: InventoryChoice, host: str, catalogue: t.Sequence[Result], site: Site
) -> ChoiceFinding:
    remedy = f"{choice.remedy}."
    backup = _find_chosen_backup(choice, host, catalogue, site)
    if backup is None:
        message = f"a failover to {host} would find no backup to restore, because {choice.setting}"
        return ChoiceFinding(choice.name, message, remedy)
    message = f"a failover to {host} would restore backup {backup.name}, because the inventory sets {choice.name}"
    if backup.taken_text:
        message += f": that backup was taken at {backup.taken_text}"
    return ChoiceFinding(choice.name, message, remedy, backup.name)


def _find_chosen_backup(choice: InventoryChoice, host: str, catalogue: t.Sequence[Result], site: Site) -> Backup | None:
    try:
        wanted = parse_backup_choice(choice.value, catalogue, site)
    except Refused:
        return None
    return choose_best_backup(site, site.nodes[host], wanted)
