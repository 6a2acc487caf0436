# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

# This plugin util is PRIVATE to the collection. It can change at any time.

"""Combines what hosts reported in this run with the variables that plans need."""

from __future__ import annotations

import datetime
import re
import typing as t

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import appliance, variables
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.module import reported_identity_reasons
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._cluster.event_log import EventLog
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle.targets import command_reasons
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.places import (
    AWAY_STEPS,
    HOME_STEPS,
    against_away_steps,
    is_at_home,
)
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.plan_types import ACCEPTED_BY_NAME
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.site import CANARY, CONFIG_PATH
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._plan.steps.step_table import STEP_KINDS
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._setup import derived
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._store.brief import unpacked
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils import _variables
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._observation_cache import ObservationCache
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._settings import Settings

_ROTATED, _MAX_AGE = "dsm_master_key_rotated_at", "dsm_backup_max_age"
_LOSS = "dsm_target_data_loss"
#: Commands that may name the host that they act on
_COMMANDS = ("dsm_isolate_argv", "dsm_unisolate_argv", AWAY_STEPS)
_NEEDED = [CANARY, *sorted({name for kind in STEP_KINDS.values() for name in kind.needs if name in variables.BY_NAME})]
_READ = (
    *_variables.SOURCES,
    "dsm_node_name",
    "dsm_datacenter",
    "dsm_serial",
    "dsm_config_path",
    "dsm_service_address",
    _ROTATED,
    _MAX_AGE,
    HOME_STEPS,
    _LOSS,
    *_NEEDED,
)


def today() -> datetime.date:
    return datetime.datetime.now(datetime.timezone.utc).date()


def seen(task_vars: t.Mapping[str, t.Any], settings: Settings, params: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return the option ``seen`` of module ``plan``. Without an observation, it has no hosts.

    :param params: its other options
    """
    going_on, move = bool(params["after"]), params["move"]
    # A move tries so much before its first step that its own observation would expire meanwhile.
    told = ObservationCache().for_plans(going_on or bool(move))
    store = params["store"] or next(iter(_hosts_of("dsm_store_group", task_vars, settings)), "")
    told["backup_info"] = {host: unpacked(result) for host, result in told["backup_info"].items()}
    hosts = (told["cluster_info"].keys() | told["silent"].keys()) - {store}
    hostvars = task_vars["hostvars"]
    known = {host: settings.of_host(host, _READ) for host in hosts}
    inventory = _inventory(task_vars, settings)
    log = EventLog(told["ledger"].get(store, {}).get("folded"))
    named = filter(None, (params["host"], params["broken"]))
    at_home = bool(move["home"]) if "home" in move else is_at_home(params["goal"], named, inventory["home_nodes"], log)
    # The option of a role is about this very run.
    leads_home = at_home and not settings.has_option(AWAY_STEPS)
    away_steps = {host: one.get(AWAY_STEPS) for host, one in known.items()}
    typed = {AWAY_STEPS: HOME_STEPS} if leads_home else {}
    for one in known.values() if leads_home else ():
        one[AWAY_STEPS] = one.get(HOME_STEPS) or one.get(AWAY_STEPS)
    # A move takes the commands for all hosts from the one that it runs on.
    places = [known.get(task_vars["inventory_hostname"], {})] if move else list(known.values())
    second_store = _group("dsm_second_store_group", task_vars, settings)
    has_second_store = second_store != "dsm_second_store" or bool(task_vars["groups"].get(second_store))
    age = _LOSS if move else _MAX_AGE
    return {
        "hosts": [
            {
                "name": host,
                "node": str(one.get("dsm_node_name") or ""),
                "address": derived.address(host, one),
                "datacenter": str(one.get("dsm_datacenter") or ""),
                "config_path": str(one.get("dsm_config_path") or CONFIG_PATH),
                "service_address": str(one.get("dsm_service_address") or "").strip(),
                "identity_problems": _mistaken(told["cluster_info"].get(host) or {}, one),
                "command_problems": [
                    (AWAY_STEPS, reason.as_dict())
                    for reason in against_away_steps(host, away_steps)
                    if leads_home and not one.get(HOME_STEPS)
                ]
                + [
                    (name, reason.as_dict())
                    for name in _COMMANDS
                    if one.get(name)
                    for reason in command_reasons(
                        {typed.get(name, name): one[name]}, host, sorted(hosts & hostvars.keys()), hostvars
                    )
                ],
            }
            for host, one in sorted(known.items())
        ],
        "reports": told,
        "store": store,
        "second_store": second_store if has_second_store else "",
        "unset": [name for name in _NEEDED if not _is_set(name, places)],
        "today": str(today()),
        "api_port": appliance.read(settings.of_play(["dsm_appliance"]).get("dsm_appliance")).api_port,
        "people": {**_people(settings), "at_home": at_home, "home_commands": leads_home},
        "inventory": inventory,
        "has_key": _is_set(CANARY, places),
        "has_secrets": any("{secrets}" in str(one.get("dsm_restore_steps")) for one in known.values()),
        "times": (
            str(next((one[_ROTATED] for one in known.values() if one.get(_ROTATED)), "")),
            datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
            float(next((one[age] for one in known.values() if one.get(age)), 259200)),
        ),
    }


def _inventory(task_vars: t.Mapping[str, t.Any], settings: Settings) -> dict[str, t.Any]:
    """Return the fields of :class:`surroundings.Inventory`."""

    def hosts(variable: str) -> list[str]:
        return _hosts_of(variable, task_vars, settings)

    stores = [*hosts("dsm_store_group")[:1], *hosts("dsm_second_store_group")]
    places = {host: settings.of_host(host, ["dsm_datacenter"]).get("dsm_datacenter") for host in stores}
    return {
        "nodes": hosts("dsm_nodes_group"),
        "dr_nodes": hosts("dsm_dr_nodes_group"),
        "home_nodes": hosts("dsm_home_nodes_group"),
        "stores": {host: str(place or "") for host, place in places.items()},
        "watchers": hosts("dsm_watch_group") or hosts("dsm_store_group"),
    }


def _hosts_of(variable: str, task_vars: t.Mapping[str, t.Any], settings: Settings) -> list[str]:
    """Return the hosts of a group, whatever name it has in this inventory."""
    return [str(host) for host in task_vars["groups"].get(_group(variable, task_vars, settings)) or ()]


def _group(variable: str, task_vars: t.Mapping[str, t.Any], settings: Settings) -> str:
    """Return the name that a group has in this inventory, by the variable that can change it."""
    default = variable[: -len("_group")]
    selection = task_vars["hostvars"]["localhost"].get("__dsm_selection") or {}
    return str(settings.of_play([variable]).get(variable) or selection.get(variable) or default)


def _mistaken(info: t.Mapping[str, t.Any], known: t.Mapping[str, t.Any]) -> list[dict[str, t.Any]]:
    """Return why the host that responds may be another one than the inventory describes."""
    declared = str(known.get("dsm_address") or ""), str(known.get("dsm_serial") or "")
    found = reported_identity_reasons(info["host"], "", *declared) if info.get("host") else []
    return [one.as_dict() for one in found]


def accepted_by_name(settings: Settings) -> list[str]:
    """Return the codes of reasons that people accept with their name, such as dsm_accepted_by."""
    named = settings.of_play((*ACCEPTED_BY_NAME, "dsm_open_service"))
    found = [code for name, codes in ACCEPTED_BY_NAME.items() if named.get(name) for code in codes]
    # Without a name, production counts as stopped if it responds to none of two hosts.
    silent = bool(named.get("dsm_open_service")) and len(ObservationCache().for_plans(True)["health_info"]) > 1
    return [*found, "IS_IT_OFF"] if silent else found


def _people(settings: Settings) -> dict[str, t.Any]:
    named = settings.of_play(("dsm_attested_by", "dsm_accepted_by", "dsm_fence_attested"))
    return {
        "attested": str(named.get("dsm_attested_by") or ""),
        "accepted": str(named.get("dsm_accepted_by") or ""),
        "fenced": named.get("dsm_fence_attested") or {},
    }


def accepted_now(given: t.Iterable[str], today: datetime.date) -> list[str]:
    """Return what people accept, without the reasons that they accepted on another day."""
    days = {str(today), str(today - datetime.timedelta(days=1))}
    dated = [(one, re.fullmatch(r"(.+):(\d{4}-\d\d-\d\d)", one)) for one in given]
    return [found[1] if found else one for one, found in dated if not found or found[2] in days]


def _is_set(name: str, hosts: t.Collection[t.Mapping[str, t.Any]]) -> bool:
    """Whether a host has a value for a variable, or the variable has a default, which may be another variable."""
    default = variables.BY_NAME[name].default
    if any(one.get(name) for one in hosts):
        return True
    return _is_set(default.path, hosts) if isinstance(default, variables.SameAs) else default is not None
