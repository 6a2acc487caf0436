# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does on the simulated site what a summary asks of a person, and nothing else.

He does not know what has happened. So words that ask for something that would not help leave the site as it is.
"""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Iterator
from functools import partial

import failures
from guide_site import BACKUP, LANDING, SCP_PASSWORD, GuideSite
from playbook_site import NODES

#: Yields what it does, in words. It gets the sentence that asks for that.
Action = Callable[[GuideSite, str], Iterator[str]]


def do_as_asked(site: GuideSite, text: str, lost: frozenset[str] = frozenset()) -> list[str]:
    """Do what a text asks for, and return in words what has changed.

    :param lost: hosts that are lost for good
    """
    done: list[str] = []
    for words, action in _REQUESTS:
        for request in re.finditer(words, " ".join(text.split()), re.IGNORECASE):
            asked = " ".join(word for word in request[0].split() if lost.isdisjoint(_list_hosts(site, word)))
            done += action(site, asked)
    return done


def _list_hosts(site: GuideSite, text: str) -> list[str]:
    """Return the hosts that a text names, by name or by address."""
    words = {word.strip(".") for word in re.findall(r"[\w.-]+", text)}
    return [name for name, host in site.world.hosts.items() if {name, host.address} & words]


def _change(site: GuideSite, change: failures.Change, told: str) -> Iterator[str]:
    """Make a change, and yield its words if anything is different afterwards."""

    def describe() -> object:
        world, files = site.world, sorted(site.file(LANDING, "/").rglob("*"))
        switches = (world.backup_job, world.redirection, world.store_read_only)
        return copy.deepcopy((world.hosts, switches, site.variables, site.hostvars, getattr(site, "vault", {}), files))

    before = describe()
    change(site)
    if describe() != before:
        yield told


def _do(change: failures.Change, told: str) -> Action:
    return lambda site, _asked: _change(site, change, told)


def _do_to_hosts(change: Callable[[str, GuideSite], None], told: str) -> Action:
    """Return an action on each host that the request names."""

    def act(site: GuideSite, asked: str) -> Iterator[str]:
        for name in _list_hosts(site, asked):
            yield from _change(site, partial(change, name), told.format(name))

    return act


def _switch_off_production(site: GuideSite, _asked: str) -> Iterator[str]:
    return _SWITCH_OFF(site, " ".join(NODES))


def _install_release(site: GuideSite, asked: str) -> Iterator[str]:
    release = asked.split()[2]
    for name in _list_hosts(site, asked):
        yield from _change(site, lambda site, name=name: site.upgrade(release, name), f"installed {release} on {name}")


def _deliver_at_home(site: GuideSite) -> None:
    site.vault["vault_dsm_scp_password"] = SCP_PASSWORD
    site.variables["dsm_backup"] = {**BACKUP, "scp": {**BACKUP["scp"], "password": "{{ vault_dsm_scp_password }}"}}
    site.groups["dsm_backup_sources"] = [LANDING]


def _enter_serial(name: str, site: GuideSite) -> None:
    if site.world.hosts[name].exchanged:
        site.enter_serial(name)


_START = _do_to_hosts(failures.switch_on, "started {}")
_REPAIR_DATABASE = _do_to_hosts(failures.start_database, "repaired the database of {}")
_SWITCH_OFF = _do_to_hosts(failures.switch_off, "switched off {}")
_HOSTS = r"(?:[\w.-]*\w(?:, | and )?)+"
#: The words of a request, and what he does then
_REQUESTS: tuple[tuple[str, Action], ...] = (
    (r"ssh \S+ sudo poweroff", _SWITCH_OFF),
    (r"switch (the )?old production off|the old production is off", _switch_off_production),
    (rf"\bstart (or repair )?{_HOSTS}", _START),
    (r"no response from [^:]+: [^:]+: start any hosts that are down", _START),
    (r"\bon \S+, see why its database is down", _REPAIR_DATABASE),
    (r"\S+ is a full member.*? find out why the new node's database", _REPAIR_DATABASE),
    (rf"install DSM \S+ on {_HOSTS}", _install_release),
    (r"repair the disk of \S+|free space on \S+", _do_to_hosts(failures.free_disk, "freed space on {}")),
    (r"\S+: serial .*? correct the inventory", _do_to_hosts(_enter_serial, "entered the serial number of {}")),
    (r"\S+ cannot be reached: [^.]+\. What to do: start that host", _START),
    (r"free space on the delivery host", _do(partial(failures.free_disk, LANDING), "freed space for deliveries")),
    (r"check the backup job", _do(failures.repair_backup_job, "repaired the backup job")),
    (r"start the store", _do(partial(failures.switch_on, failures.STORE_HOST), "started the store")),
    (r"delete the empty backup", _do(failures.delete_empty_backups, "deleted the empty backup")),
    (r"check the path of the source", _do(failures.create_delivery_account, "created the directory for deliveries")),
    (r"repair its disk|repair the disk of (the )?store", _do(failures.free_store, "repaired the disk of the store")),
    (r"check dsm_api_key|check the API key", _do(failures.enter_api_key, "put the new API key into the vault")),
    (r"give dsm_backup its value from before", _do(_deliver_at_home, "entered the destination at home")),
    (r"set dsm_api_ca", _do(failures.enter_authority, "entered the new CA")),
    (r"check the user \(-u\) and the SSH key", _do(failures.allow_logins, "put the SSH key back")),
    (r"passwd, chage", _do(partial(failures.allow_modules, "password-expired"), "renewed the password")),
    (r"set ansible_pipelining: false", _do(partial(failures.allow_modules, "requiretty"), "switched pipelining off")),
    (r"starting with /tmp", _do(partial(failures.allow_modules, "tmp-full"), "freed space in /tmp")),
    (r"kubeadm certs check-expiration", _do(failures.renew_kubeadm_certificates, "renewed the certificates")),
    (r"when that is repaired", _do(failures.repair_redirection, "repaired the redirection")),
)
