# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of ordinary failures: what happens to the parts of a site, and how people repair it.

``tests/explore/cells.py`` plays each of them on several occasions, and ``site break`` offers them for practice.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

from guide_site import DELIVERED, LANDING, SCP_PASSWORD, GuideSite
from playbook_site import NODES, OUT_OF_REGION, ROTATED_API_KEY, STORE
from site_appliance import KUBELET_KEEP

Change = Callable[[GuideSite], None]

*_OTHER_MEMBERS, MEMBER = NODES
DR_NODE, _SECOND_DR_NODE, SPARE_NODE, _SECOND_SPARE_NODE, STORE_HOST = OUT_OF_REGION
NEXT_RELEASE = "5.6.2919"
CONFIG = "/etc/dsm/config.yaml"
HOST_KEY = "/etc/ssh/ssh_host_ed25519_key.pub"
#: What a host says in place of the result of a module
MODULE_ERRORS = {
    "password-expired": "WARNING: Your password has expired.\nPassword change required but no TTY available.\n",
    "requiretty": "sudo: sorry, you must have a tty to run sudo\n",
    "tmp-full": "Traceback:\nFileNotFoundError: [Errno 2] No usable temporary directory found\n",
}


class Failure(NamedTuple):
    """What happens to a part. ``repair`` is None if playbooks have to mend it, or nothing can."""

    part: str
    event: str
    happen: Change
    repair: Change | None = None

    @property
    def name(self) -> str:
        return f"{self.part} {self.event}"


# -- hosts ------------------------------------------------------------------------------------------------------------


def switch_off(name: str, site: GuideSite) -> None:
    site.world.hosts[name].alive = False


def switch_on(name: str, site: GuideSite) -> None:
    site.world.hosts[name].alive = True


def exchange_hardware(name: str, site: GuideSite) -> None:
    """Put another machine in the place of a node, with DSM as the vendor delivers it."""
    site.exchange(name)
    site.file(name, CONFIG).unlink(missing_ok=True)
    site.file(name, KUBELET_KEEP).parent.mkdir(parents=True)
    site.file(name, KUBELET_KEEP).touch()


def reinstall(name: str, site: GuideSite) -> None:
    """Install DSM again on the same machine."""
    exchange_hardware(name, site)
    site.world.hosts[name].exchanged -= 1


def upgrade(name: str, site: GuideSite) -> None:
    """Upgrade a host. The members of a cluster are always upgraded together."""
    members = [host.name for host in site.world.members(site.cluster_on(name))]
    site.upgrade(NEXT_RELEASE, *(members or [name]))


def downgrade(name: str, site: GuideSite) -> None:
    site.upgrade(site.world.hosts[MEMBER].release, name)


def stop_database(name: str, site: GuideSite) -> None:
    site.world.hosts[name].database = False


def start_database(name: str, site: GuideSite) -> None:
    site.world.hosts[name].database = True


def fill_disk(name: str, site: GuideSite) -> None:
    site.world.hosts[name].free_bytes = 0


def free_disk(name: str, site: GuideSite) -> None:
    site.world.hosts[name].free_bytes = None


def overwrite_config(name: str, site: GuideSite) -> None:
    site.file(name, CONFIG).write_text("cluster:\n  name: example\n")


def refuse_login(name: str, site: GuideSite) -> None:
    banner = "Authorised use only. Idle logins are timed out."
    site.world.hosts[name].login_error = f"{banner}\nada@{name}: Permission denied (publickey).\r\n"


def stop_modules(cause: str, name: str, site: GuideSite) -> None:
    site.world.hosts[name].module_error = MODULE_ERRORS[cause]


def allow_logins(site: GuideSite) -> None:
    for host in site.world.hosts.values():
        host.login_error = ""


def allow_modules(cause: str, site: GuideSite) -> None:
    for host in site.world.hosts.values():
        if host.module_error == MODULE_ERRORS[cause]:
            host.module_error = ""


def expire_kubeadm_certificates(site: GuideSite) -> None:
    """They were made on the same day, so they expire on all members together. DSM goes on serving."""
    for host in site.world.members(site.world.service):
        host.kubectl_error = "Unable to connect to the server: x509: certificate has expired or is not yet valid"


def renew_kubeadm_certificates(site: GuideSite) -> None:
    for host in site.world.hosts.values():
        host.kubectl_error = ""


def _of_host(part: str, name: str) -> list[Failure]:
    """Return what keeps Ansible out of a host that runs."""
    return [
        Failure(part, "login-denied", partial(refuse_login, name), allow_logins),
        *(
            Failure(part, cause, partial(stop_modules, cause, name), partial(allow_modules, cause))
            for cause in MODULE_ERRORS
        ),
    ]


def _of_node(part: str, name: str) -> list[Failure]:
    """Return what can happen to any node."""
    return [
        Failure(part, "off", partial(switch_off, name), partial(switch_on, name)),
        Failure(part, "reinstalled", partial(reinstall, name)),
        Failure(part, "new-hardware", partial(exchange_hardware, name)),
        Failure(part, "upgraded", partial(upgrade, name), None if name == MEMBER else partial(downgrade, name)),
        *_of_host(part, name),
    ]


# -- deliveries -------------------------------------------------------------------------------------------------------


def reinstall_delivery_host(site: GuideSite) -> None:
    shutil.rmtree(site.file(LANDING, "/home"))
    site.file(LANDING, HOST_KEY).write_text("ssh-ed25519 BBBB")


def create_delivery_account(site: GuideSite) -> None:
    site.file(LANDING, DELIVERED).mkdir(parents=True, mode=0o700, exist_ok=True)


def stop_backup_job(site: GuideSite) -> None:
    site.world.backup_job = "off"


def damage_backup_job(site: GuideSite) -> None:
    site.world.backup_job = "empty"


def delete_empty_backups(site: GuideSite) -> None:
    for delivery in site.deliveries():
        if not delivery.stat().st_size:
            delivery.unlink()


def change_delivery_password(site: GuideSite) -> None:
    site.world.hosts[LANDING].scp_password = "changed"


def repair_backup_job(site: GuideSite) -> None:
    site.world.backup_job = "works"
    site.world.hosts[LANDING].scp_password = SCP_PASSWORD


# -- the store --------------------------------------------------------------------------------------------------------


def empty_store(site: GuideSite) -> None:
    for directory in site.file(STORE_HOST, STORE).glob("*"):
        shutil.rmtree(directory)


def upgrade_store_python(site: GuideSite) -> None:
    site.world.hosts[STORE_HOST].has_packages = False


def fill_store(site: GuideSite) -> None:
    site.world.store_read_only = True


def free_store(site: GuideSite) -> None:
    site.world.store_read_only = False


def damage_event_log(site: GuideSite) -> None:
    """Change a letter of the last event but one."""
    (log,) = site.file(STORE_HOST, STORE).glob("*/ledger.jsonl")
    *earlier, damaged, last = log.read_bytes().splitlines(keepends=True)
    _overwrite(log, b"".join([*earlier, damaged.replace(b'"kind"', b'"kinD"'), last]))


def _find_newest_backup(site: GuideSite) -> Path:
    return max(site.file(STORE_HOST, STORE).glob("*/backups/*/data/*"))


def _overwrite(path: Path, content: bytes) -> None:
    mode = path.stat().st_mode
    path.chmod(0o600)
    path.write_bytes(content)
    path.chmod(mode)


def delete_newest_backup(site: GuideSite) -> None:
    backup = _find_newest_backup(site).parents[1]
    for directory in (backup, backup / "data"):
        directory.chmod(0o700)
    shutil.rmtree(backup)


def change_newest_backup(site: GuideSite) -> None:
    path = _find_newest_backup(site)
    _overwrite(path, path.read_bytes().replace(b"kid", b"kiD", 1))


def truncate_newest_backup(site: GuideSite) -> None:
    path = _find_newest_backup(site)
    _overwrite(path, path.read_bytes()[:100])


# -- keys, the certificate and the redirection ------------------------------------------------------------------------


def change_api_key(site: GuideSite) -> None:
    """Give the canary's app a new key in DSM, and not in the vault."""
    site.world.clusters[site.world.service].api_key = ROTATED_API_KEY


def enter_api_key(site: GuideSite) -> None:
    site.vault["vault_dsm_api_key"] = site.world.clusters[site.world.service].api_key


def change_authority(site: GuideSite) -> None:
    """Let the inventory have another CA than that of the API's certificate."""
    former = site.top / "former-ca.pem"
    former.write_text(site.world.clusters[site.production].ca)
    site.variables["dsm_api_ca"] = str(former)


def enter_authority(site: GuideSite) -> None:
    site.variables["dsm_api_ca"] = str(site.top / "dsm-ca.pem")


def rotate_master_key(site: GuideSite) -> None:
    """Only the present members get a copy of the new master key."""
    cluster = site.world.clusters[site.world.service]
    cluster.sealed_for = [site.world.hosts[name].machine for name in cluster.nodes]


def stop_redirection(site: GuideSite) -> None:
    site.world.redirection = "fails"


def misdirect(site: GuideSite) -> None:
    site.world.redirection = "idle"


def repair_redirection(site: GuideSite) -> None:
    site.world.redirection = "works"


FAILURES: tuple[Failure, ...] = (
    *_of_node("member", MEMBER),
    Failure("member", "damaged", partial(stop_database, MEMBER), partial(start_database, MEMBER)),
    Failure("member", "certificates-expired", expire_kubeadm_certificates, renew_kubeadm_certificates),
    *_of_node("dr-node", DR_NODE),
    Failure("dr-node", "changed", partial(overwrite_config, DR_NODE)),
    Failure("dr-node", "full", partial(fill_disk, DR_NODE), partial(free_disk, DR_NODE)),
    *_of_node("spare-node", SPARE_NODE),
    Failure("delivery-host", "off", partial(switch_off, LANDING), partial(switch_on, LANDING)),
    Failure("delivery-host", "reinstalled", reinstall_delivery_host, create_delivery_account),
    Failure("delivery-host", "full", partial(fill_disk, LANDING), partial(free_disk, LANDING)),
    *_of_host("delivery-host", LANDING),
    Failure("backup-job", "off", stop_backup_job, repair_backup_job),
    Failure("backup-job", "changed", change_delivery_password, repair_backup_job),
    Failure("backup-job", "damaged", damage_backup_job, repair_backup_job),
    Failure("store", "off", partial(switch_off, STORE_HOST), partial(switch_on, STORE_HOST)),
    Failure("store", "reinstalled", empty_store),
    Failure("store", "full", fill_store, free_store),
    Failure("store", "damaged", damage_event_log),
    Failure("store", "upgraded", upgrade_store_python),
    *_of_host("store", STORE_HOST),
    Failure("newest-backup", "off", delete_newest_backup),
    Failure("newest-backup", "changed", change_newest_backup),
    Failure("newest-backup", "damaged", truncate_newest_backup),
    Failure("api-key", "changed", change_api_key, enter_api_key),
    Failure("certificate", "changed", change_authority, enter_authority),
    Failure("master-key", "changed", rotate_master_key),
    Failure("redirection", "off", stop_redirection, repair_redirection),
    Failure("redirection", "changed", misdirect, repair_redirection),
)
