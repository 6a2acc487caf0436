# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual steps that the simulated operator understands, and their effects on the simulated site.

The operator does not know what has happened, so a step that would not help leaves the site as it is.
Steps that exist only as sentences are requests. ``tests/unit/explore/test_person.py`` checks that they are printed.
"""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from typing import NamedTuple

import failures
from guide_site import BACKUP, LANDING, SCP_PASSWORD, GuideSite
from playbook_site import NODES


class Asked(NamedTuple):
    """The words of a request, the problem that it should fix, and the hosts that cannot be started or repaired."""

    words: str
    cause: str = ""
    lost: frozenset[str] = frozenset()
    #: The release or inventory group of a manual step
    detail: str = ""


#: Performs a request, and yields a description of each change.
Action = Callable[[GuideSite, Asked], Iterator[str]]


class Request(NamedTuple):
    """A regular expression for the words of a manual step, and the action that they ask for."""

    words: str
    action: Action


class Skills(NamedTuple):
    """What an operator can do: manual steps by the name of their ``Action``, and requests by their words."""

    steps: Mapping[str, Action]
    requests: Sequence[Request]


def list_hosts(site: GuideSite, text: str) -> list[str]:
    """Return the hosts that a text mentions, by name or by address."""
    words = {word.strip(".") for word in re.findall(r"[\w.-]+", text)}
    return [name for name, host in site.world.hosts.items() if {name, host.address} & words]


def _list_available_hosts(site: GuideSite, asked: Asked) -> list[str]:
    """Return the hosts of a request that are not lost. A fix that mentions no host refers to those in its cause."""
    hosts = list_hosts(site, asked.words) or list_hosts(site, asked.cause)
    return [name for name in hosts if name not in asked.lost]


def _change(site: GuideSite, change: failures.Change, told: str) -> Iterator[str]:
    """Make a change, and yield its description if anything is different afterwards."""

    def describe() -> object:
        world, files = site.world, sorted(site.file(LANDING, "/").rglob("*"))
        switches = (world.backup_job, world.redirection, world.store_read_only, world.service, world.balancer_target)
        inventory = (site.groups, site.variables, site.hostvars, getattr(site, "vault", {}))
        return copy.deepcopy((world.hosts, switches, inventory, files))

    before = describe()
    change(site)
    if describe() != before:
        yield told


def _do(change: failures.Change, told: str) -> Action:
    return lambda site, _asked: _change(site, change, told)


def _do_to_hosts(change: Callable[[str, GuideSite], None], told: str) -> Action:
    """Return an action on each host that the request refers to."""

    def act(site: GuideSite, asked: Asked) -> Iterator[str]:
        for name in _list_available_hosts(site, asked):
            yield from _change(site, partial(change, name), told.format(name))

    return act


def _power_off(site: GuideSite, asked: Asked) -> Iterator[str]:
    for name in list_hosts(site, asked.words):
        yield from _change(site, partial(failures.switch_off, name), f"powered off {name}")


def _power_off_production(site: GuideSite, _asked: Asked) -> Iterator[str]:
    return _power_off(site, Asked(" ".join(NODES)))


def _install_release(site: GuideSite, asked: Asked) -> Iterator[str]:
    release = asked.detail or asked.words.split()[2]
    for name in _list_available_hosts(site, asked):
        yield from _change(site, lambda site, name=name: site.upgrade(release, name), f"installed {release} on {name}")


def _point_service_name(site: GuideSite, asked: Asked) -> Iterator[str]:
    hosts = [site.world.hosts[name] for name in list_hosts(site, asked.words)]
    nodes = [host for host in hosts if site.world.cluster_of(host)]
    if not nodes:
        return
    current = site.world.node_for_clients()
    if current not in nodes:
        site.world.lead_to(nodes[0])
        yield f"pointed the service name to {nodes[0].name}"


def _add_to_group(site: GuideSite, asked: Asked) -> Iterator[str]:
    group = asked.detail or asked.words.split()[-1]

    def add(name: str, site: GuideSite) -> None:
        site.groups[group] = list(dict.fromkeys([*site.groups.get(group, []), name]))

    return _do_to_hosts(add, f"added {{}} to {group}")(site, asked._replace(cause=""))


def _deliver_at_home(site: GuideSite) -> None:
    site.vault["vault_dsm_scp_password"] = SCP_PASSWORD
    site.variables["dsm_backup"] = {**BACKUP, "scp": {**BACKUP["scp"], "password": "{{ vault_dsm_scp_password }}"}}
    site.groups["dsm_backup_sources"] = [LANDING]


def _enter_serial(name: str, site: GuideSite) -> None:
    if site.world.hosts[name].exchanged:
        site.enter_serial(name)


def _allow_modules(cause: str, told: str) -> Action:
    return _do(partial(failures.allow_modules, cause), told)


def _free_disk(name: str, site: GuideSite) -> None:
    failures.free_disk(name, site)
    if name == failures.STORE_HOST:
        failures.free_store(site)


_START = _do_to_hosts(failures.switch_on, "started {}")
_REPAIR_DATABASE = _do_to_hosts(failures.start_database, "repaired the database of {}")
_REPAIR_BACKUP_JOB = _do(failures.repair_backup_job, "repaired the backup job")
_REPAIR_REDIRECTION = _do(failures.repair_redirection, "repaired the redirection")
_ENTER_API_KEY = _do(failures.enter_api_key, "put the new API key into the vault")
HOSTS = r"[\w.-]*\w(?:(?:, | and )[\w.-]*\w)*"
START_HOSTS = Request(rf"\bstart (or repair )?{HOSTS}", _START)
#: What the user of ``site do`` may type, although no summary has it as a sentence
TYPED_REQUESTS = (
    Request(r"(switch|power) (the )?old production off", _power_off_production),
    Request(r"power off the old production", _power_off_production),
    Request(rf"switch off {HOSTS}", _power_off),
    Request(rf"install DSM \S+ on {HOSTS}", _install_release),
    Request(rf"\badd {HOSTS} to dsm_\w+_nodes", _add_to_group),
)
POWER_REQUESTS = (
    Request(r"ssh \S+ sudo poweroff", _power_off),
    Request(rf"(?<!you )\bpower off {HOSTS}", _power_off),
    Request(r"start the store", _do(partial(failures.switch_on, failures.STORE_HOST), "started the store")),
    Request(r"start any hosts that are down", _START),
    Request(r"start that host if it is down", _START),
    START_HOSTS,
)
REQUESTS = (
    Request(r"in DNS or the load balancer\. Add: \S+", _point_service_name),
    Request(rf"point the service name or its load balancer to {HOSTS}", _point_service_name),
    *POWER_REQUESTS,
    Request(r"\bon \S+, see why the database is down", _REPAIR_DATABASE),
    Request(r"\bon \S+, find out why the database is down", _REPAIR_DATABASE),
    Request(rf"find out why DSM is not running on {HOSTS}", _REPAIR_DATABASE),
    Request(r"find out why the new node's database is down", _REPAIR_DATABASE),
    Request(rf"repair the disk of {HOSTS}", _do_to_hosts(_free_disk, "freed space on {}")),
    Request(r"repair the (backup )?store's disk", _do(failures.free_store, "repaired the store's disk")),
    Request(r"free space on the delivery host", _do(partial(failures.free_disk, LANDING), "freed delivery space")),
    Request(
        rf"(for {HOSTS}: )?this is a different machine, [^.]*\. If its hardware was replaced, correct the inventory",
        _do_to_hosts(_enter_serial, "entered the serial number of {}"),
    ),
    Request(r"check (the path, )?DSM's backup job", _REPAIR_BACKUP_JOB),
    Request(r"check the backup job", _REPAIR_BACKUP_JOB),
    Request(r"delete the empty backup", _do(failures.delete_empty_backups, "deleted the empty backup")),
    Request(
        r"check that this directory exists", _do(failures.create_delivery_account, "created the delivery directory")
    ),
    Request(r"check dsm_api_key", _ENTER_API_KEY),
    Request(r"dsm_backup its value from before the failover", _do(_deliver_at_home, "entered the home destination")),
    Request(r"set dsm_api_ca", _do(failures.enter_authority, "entered the new CA")),
    Request(r"check the user \(-u\) and the SSH key", _do(failures.allow_logins, "put the SSH key back")),
    Request(r"passwd, chage", _allow_modules("password-expired", "renewed the password")),
    Request(r"set ansible_pipelining: false", _allow_modules("requiretty", "disabled pipelining")),
    Request(r"starting with /tmp", _allow_modules("tmp-full", "freed space in /tmp")),
    Request(r"kubeadm certs check-expiration", _do(failures.renew_kubeadm_certificates, "renewed the certificates")),
    Request(r"fix the error, then rerun", _REPAIR_REDIRECTION),
    Request(r"correct the problem", _REPAIR_REDIRECTION),
    Request(r"check the DNS record or the load balancer", _REPAIR_REDIRECTION),
)
_POWER_STEPS = {"START": _START, "START_APART": _START, "POWER_OFF": _power_off, "KEEP_OFF": _power_off}
_OTHER_STEPS = {"POINT_DNS": _point_service_name, "INSTALL": _install_release, "ADD_TO_GROUP": _add_to_group}
POWER_SKILLS = Skills(_POWER_STEPS, POWER_REQUESTS)
ALL_SKILLS = Skills({**_POWER_STEPS, **_OTHER_STEPS}, (*TYPED_REQUESTS, *REQUESTS))
