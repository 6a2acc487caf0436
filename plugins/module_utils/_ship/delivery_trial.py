# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Tests whether a cluster could deliver its backups and the store could pull them."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from .._base import names
from .._base.errors import DsmError
from .._base.module import ModuleContext
from .._base.problems import UNCHECKED, Problem
from .._drills.delivery_tries import DELIVERY, FAILED, PULL, SCP_DOUBT, UNTRIED, WORKED, DeliveryTry
from .._lifecycle.backup_config_rules import uses_password
from .._sftp import password_delivery
from .._sftp.endpoint import SftpEndpoint
from .._sftp.password_delivery import ACCOUNT, DIRECTORY, HOST, PASSWORD, SPACE, TRIAL_FILE, UndeliverableError
from .._sftp.ssh import SshTarget
from . import recovery_places
from .account import login_routes, old_scp
from .account.login_routes import Exclusions
from .glob import split_glob_pattern
from .recovery_places import BACKUP, Known

#: DSM cannot be configured to use a different port.
SSH_PORT = 22
_REMEDIES = {
    PASSWORD: (
        f"Create the account on that host, or set its password to the one in {BACKUP} and disable password expiry. On "
        "the store, create_recovery_account sets the password"
    ),
    ACCOUNT: (
        "Configure sshd on that host to accept this account's password, including from the store, and to allow "
        "SFTP or scp"
    ),
    DIRECTORY: (
        "Create the directory on that host and make the account its owner. With ChrootDirectory, the path is "
        "relative to the chroot"
    ),
    HOST: f"Check server_ip in {BACKUP}, and sshd on that host",
    SPACE: "Free up space on that host. Check the account's quota, and that the file system is not read-only",
}
_UNKNOWN_KEY = "the store does not have that host's key. ship_backups pins the host keys for dsm_recovery_sources"


class Senders(t.NamedTuple):
    """Facts about the nodes that would deliver backups. The store runs the test on their behalf."""

    #: the output of ``ssh -V`` by node, which is empty if the node did not answer
    ssh_versions: t.Mapping[str, str] = {}
    exclusions: Exclusions = Exclusions()


_NO_SENDERS = Senders()


def inspect_senders(context: ModuleContext) -> Senders:
    """Read the ``delivery_trial`` module's options. If the destination is this host, also query its sshd."""
    params, scp = context.params, context.params["scp"]
    senders = Senders(params["ssh_versions"])
    if not (params["clients"] and scp["server_ip"] and scp["username"]):
        return senders
    try:
        addresses = context.read_host_identity().addresses
    except DsmError:
        return senders
    if not login_routes.is_this_host(scp["server_ip"], names.normalise_names(addresses)):
        return senders
    routes = login_routes.find_routes(scp["server_ip"], addresses, params["clients"])
    return senders._replace(exclusions=login_routes.read_exclusions(context.runner, scp["username"], routes))


def try_delivery(scp: Known, login: SshTarget, needed: int, senders: Senders = _NO_SENDERS) -> DeliveryTry:
    """Deliver a test file to the destination in the ``scp`` section.

    :param login: the store's timeouts and known hosts
    :param needed: the size of a backup, in bytes
    """
    place = recovery_places.describe_destination({"scp": scp})
    if not place:
        return DeliveryTry(
            DELIVERY, place, UNTRIED, "no host and directory are set, and DSM's delivery to a bucket cannot be tested"
        )
    if not uses_password(scp):
        return DeliveryTry(DELIVERY, place, UNTRIED, "only DSM has the key for this login")
    if not scp["username"] or not scp["password"]:
        return DeliveryTry(DELIVERY, place, UNTRIED, "the account or its password is not set")
    if excluded := _judge_exclusions(place, senders):
        return excluded
    target = replace(login, host=scp["server_ip"], user=scp["username"], port=SSH_PORT)
    try:
        is_removed = password_delivery.deliver_trial_file(target, scp["password"], scp["path"], needed)
    except UndeliverableError as error:
        return DeliveryTry(DELIVERY, place, FAILED, f"check the {error.cause}, because {error}", _REMEDIES[error.cause])
    except DsmError as error:
        return DeliveryTry(DELIVERY, place, UNTRIED, _describe_obstacle(error))
    doubtful = old_scp.describe_doubtful_nodes(senders.ssh_versions)
    if doubtful and not password_delivery.accepts_old_scp(target, scp["password"], scp["path"]):
        why = f"the test delivery by SFTP worked, but the account does not accept scp, and {doubtful}"
        return DeliveryTry(DELIVERY, place, UNTRIED, why, doubt=SCP_DOUBT)
    left = "" if is_removed else f"the account cannot remove the test file {TRIAL_FILE}, which shipping ignores"
    return DeliveryTry(DELIVERY, place, WORKED, left)


def explain_production_failure(tried: DeliveryTry) -> Problem:
    """Return the refusal of a new login for production.

    It can be overridden, because the delivery host may admit the DSM nodes but not the store.
    """
    message = (
        f"the new backup settings were not applied, because a test delivery from the store to {tried.place} failed: "
        f"{tried.why}"
    )
    remedy = (
        "correct the scp section of dsm_backup, or the account on that host. Override this only if the account "
        "accepts its password from the DSM nodes but not from the store"
    )
    return Problem(tried.code, message, remedy, risk=UNCHECKED)


def explain_production_obstacle(tried: DeliveryTry) -> str:
    """Return why a new login for production could not be tested."""
    return "the store does not have that host's key yet" if tried.why == _UNKNOWN_KEY else tried.why


def _judge_exclusions(place: str, senders: Senders) -> DeliveryTry | None:
    """Return a result if sshd excludes a node or the store, because a test login would then be misleading."""
    of_nodes, of_store = senders.exclusions
    if of_nodes:
        settings = dict.fromkeys(setting for found in of_nodes.values() for setting in found)
        why = f"sshd refuses the account's login from {', '.join(of_nodes)} because of {', '.join(settings)}"
        remedy = "Allow these addresses for the account in the store's sshd configuration, and reload sshd"
        return DeliveryTry(DELIVERY, place, FAILED, why, remedy)
    if not of_store:
        return None
    why = (
        f"sshd admits the nodes but not the store itself ({', '.join(of_store)}), so the store cannot send a test "
        "file. To enable the test, also allow the store's address"
    )
    if doubtful := old_scp.describe_doubtful_nodes(senders.ssh_versions):
        why += f". The account may accept only SFTP, and {doubtful}"
    doubt = "sshd does not admit the store's test login"
    return DeliveryTry(DELIVERY, place, UNTRIED, why, doubt=f"{doubt}; {SCP_DOUBT}" if doubtful else doubt)


def try_pull(source: Known, login: SshTarget) -> DeliveryTry:
    """List a remote source's directory using the store's SSH key."""
    place = recovery_places.describe_source(source)
    port = str(source.get("port", SSH_PORT)).strip()
    if not port.isdecimal() or int(port) > 65535 or not source.get("user"):
        return DeliveryTry(
            PULL, place, FAILED, "the source has no user or an invalid port", "Correct it in the inventory"
        )
    target = replace(login, host=str(source["address"]), user=str(source["user"]), port=int(port))
    directory, _pattern = split_glob_pattern(str(source["path"]))
    try:
        with contextlib.closing(SftpEndpoint(target).connect()) as session:
            session.listdir(directory)
    except OSError as error:
        why = f"{directory} cannot be read ({error.strerror})"
        return DeliveryTry(
            PULL, place, FAILED, why, f"Create the directory on that host and give {target.user} read access"
        )
    except DsmError as error:
        if error.code in ("NO_PARAMIKO", "UNKNOWN_HOST"):
            return DeliveryTry(PULL, place, UNTRIED, _describe_obstacle(error))
        return DeliveryTry(PULL, place, FAILED, error.message.rstrip("."), error.remedy.rstrip("."))
    return DeliveryTry(PULL, place, WORKED)


def try_delivery_and_pulls(
    scp: Known, sources: t.Iterable[Known], login: SshTarget, needed: int, senders: Senders = _NO_SENDERS
) -> list[DeliveryTry]:
    """Test the delivery, and test pulling from each remote source."""
    remote = recovery_places.list_remote_sources({recovery_places.SOURCES: list(sources)})
    return [try_delivery(scp, login, needed, senders), *(try_pull(source, login) for source in remote)]


def _describe_obstacle(error: DsmError) -> str:
    if error.code == "NO_PARAMIKO":
        return "paramiko is not installed for dsm_store_python"
    return _UNKNOWN_KEY if error.code == "UNKNOWN_HOST" else f"from the store, {error.message.rstrip('.')}"
