# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Determines which cluster owns a recovery account. No side effects.

The owner is recorded in the account's comment, so ``useradd`` creates the account and the record in one step, and
``userdel`` removes both.
"""

from __future__ import annotations

import re
import typing as t
from urllib.parse import quote, unquote

from ..._base.problems import UNCHECKED, Problem
from .account_rules import OTHER_ACCOUNT

_RECORD = re.compile(r" ?kmsops-owner\(cluster=(\S*) service=(\S*) id=(\S*)\)")


class Owner(t.NamedTuple):
    """A cluster, as far as a run could identify it. Unknown fields are empty."""

    #: a prefix of the fingerprint that production reported
    fingerprint: str = ""
    #: ``dsm_service_name`` and ``dsm_cluster_id``, which an inventory may have copied from another cluster
    service_name: str = ""
    cluster_id: str = ""

    def describe(self) -> str:
        labels = ("fingerprint", "service name", "dsm_cluster_id")
        return ", ".join(f"{label} {value}" for label, value in zip(labels, self) if value) or "not identified"


class Claim(t.NamedTuple):
    """This run's cluster, and the evidence that an existing account belongs to it."""

    cluster: Owner
    #: prefixes of every fingerprint that the cluster has had. Each failover adds one.
    fingerprints: t.AbstractSet[str] = frozenset()
    is_alone_in_store: bool = False
    has_password: bool = False


def parse_owner(comment: str) -> Owner | None:
    """Parse the owner from an account's comment."""
    record = _RECORD.search(comment)
    return Owner(*map(unquote, record.groups())) if record else None


def format_comment(comment: str, owner: Owner) -> str:
    """Return a comment that records the owner and keeps the administrator's text."""
    fingerprint, service_name, cluster_id = (quote(value, safe="") for value in owner)
    record = f"kmsops-owner(cluster={fingerprint} service={service_name} id={cluster_id})"
    return f"{_RECORD.sub('', comment)} {record}".strip()


def update_owner(recorded: Owner | None, cluster: Owner) -> Owner | None:
    """Return the owner to record for an existing account. A run never erases what an earlier run has identified."""
    if recorded is None:
        return cluster if any(cluster) else None
    return Owner(
        fingerprint=recorded.fingerprint or cluster.fingerprint,
        service_name=cluster.service_name or recorded.service_name,
        cluster_id=cluster.cluster_id or recorded.cluster_id,
    )


def is_same_cluster(recorded: Owner, claim: Claim) -> bool | None:
    """Return whether the recorded owner is this run's cluster, or None if there is nothing to compare.

    Fingerprints are compared if both are known. The inventory is used only if production did not report a fingerprint.
    """
    cluster = claim.cluster
    if recorded.fingerprint and cluster.fingerprint:
        return recorded.fingerprint in claim.fingerprints
    pairs = [
        (recorded.service_name, cluster.service_name),
        (recorded.cluster_id or recorded.fingerprint, cluster.cluster_id),
    ]
    agreements = [earlier == now for earlier, now in pairs if earlier and now]
    if agreements:
        return all(agreements)
    is_unidentified = not any(recorded) and not any(cluster)
    return True if is_unidentified else None


def check_owner(user: str, recorded: Owner | None, claim: Claim) -> list[Problem]:
    """Check that this run's cluster is allowed to change an existing account."""
    is_same = None if recorded is None else is_same_cluster(recorded, claim)
    if is_same:
        return []
    if recorded is not None and is_same is False:
        message = (
            f"{user} belongs to another cluster ({recorded.describe()}), "
            f"not to the cluster of this inventory ({claim.cluster.describe()})"
        )
        remedy = (
            f"{OTHER_ACCOUNT}. Only if the other cluster no longer exists, delete the recorded owner on the store "
            f"(usermod --comment '' {user}) and rerun"
        )
        return [Problem("DROP_USER_TAKEN", message, remedy)]
    has_known_owner = recorded is not None and any(recorded)
    if claim.has_password or (claim.is_alone_in_store and not has_known_owner):
        return []
    message = (
        f"{user} may belong to another cluster: the password in the inventory does not match, and neither the account "
        "nor the backup store shows that it belongs to this cluster. An override replaces the password, which would "
        "stop the other cluster's backups after a failover"
    )
    remedy = f"if another cluster uses the account, {OTHER_ACCOUNT}. Otherwise, correct the password or override this"
    return [Problem("DROP_USER_TAKEN", message, remedy, risk=UNCHECKED, scope=user)]
