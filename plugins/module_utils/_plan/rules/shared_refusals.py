# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Refusals and remedies that the rules of several steps have in common. Pure."""

from __future__ import annotations

import typing as t

from ..._base.reasons import TYPED_LENGTH, Reason
from ..facts.site_facts import all_members, can_serve_again
from ..messages.remedies import Action, Remedy, in_words, of_a_module
from ..plan_types import DELAY, Refusal, Risk, joined
from ..site import Cluster, Site


def found_by_module(subject: str, reasons: t.Iterable[Reason]) -> t.Iterator[Refusal]:
    """Yield what a module has found on a host, or about something else, as refusals."""
    for reason in reasons:
        risk: Risk | None = None if reason.hard else DELAY
        yield Refusal(reason.code, subject, f"{subject}: {reason.message}", of_a_module(reason), risk)


def untrusted_certificate(cluster: Cluster) -> Refusal:
    why = f"its members respond, but their API certificate is not trusted: {cluster.certificate_problem}"
    return Refusal("API_CERTIFICATE", cluster.name, why, Remedy(Action.TRUST_CERTIFICATE))


def keep_restored_by_hand(host: str, cluster: Cluster) -> Remedy:
    return Remedy(Action.KEEP_RESTORED_BY_HAND, host, cluster.name[:TYPED_LENGTH])


def bring_back(cluster: Cluster) -> Remedy:
    """Return what gives a cluster its quorum again."""
    if cluster.certificate_problem:
        return Remedy(Action.TRUST_CERTIFICATE)
    if cluster.missing:
        return Remedy(Action.START, joined(cluster.missing))
    return Remedy(Action.CHECK_PODS, min(cluster.members, default=""))


def bring_back_former(former: Cluster, site: Site) -> Remedy:
    """Return what gives a former production its quorum again, if enough of its nodes still have its data."""
    members = all_members(former, site)
    wiped = members & site.nodes_without(former.name)
    if not can_serve_again(former, site):
        return in_words(f"{joined(wiped)} have lost its data, so only the vendor could still save it")
    if former.certificate_problem:
        return Remedy(Action.TRUST_CERTIFICATE)
    return Remedy(Action.START_FORMER, joined(members - wiped - former.up) or "its other nodes")


def use_another_store(site: Site) -> Remedy:
    """Return what helps while the store cannot be used."""
    if site.second_store:
        return Remedy(Action.OTHER_STORE, detail=site.second_store)
    return Remedy(Action.REPAIR_STORE)


def allow_last_backup(site: Site) -> Remedy:
    """Return what has to be repaired so that a former production with a quorum can be saved."""
    if site.store is None:
        return use_another_store(site)
    if site.store.problem:
        return Remedy(Action.FREE_SPACE, "store")
    if "dsm_backup_now_argv" in site.unset:
        return Remedy(Action.SET, detail="dsm_backup_now_argv")
    return in_words("check that the store can read dsm_former_sources, where that cluster delivers")
