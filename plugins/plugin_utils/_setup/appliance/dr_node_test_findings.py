# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks the appliance assumptions against the temporary cluster that ``test_dr_node`` creates. No side effects."""

from __future__ import annotations

import typing as t

from ....module_utils._base import names
from ....module_utils._base.settings.appliance import ASSUMED
from ....module_utils._cluster.cluster_model import BACKEND
from . import appliance_findings, site_findings
from .appliance_answers import DIFFERS, EXPECTED, UNKNOWN, ApplianceAnswers, ApplianceFinding, Data

#: Keys that are confirmed when ``create`` and ``reset`` succeed
_TRIED = ("create_args", "reset_args", "environment", "umask", "directory")
#: Assumptions that can only be verified with production or one of its backups
_UNTRIED = ("join_args", "remove_args", "remove_dead_args", "other_subnet", "labels", "restored_certificate")


def list_test_findings(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    """Yield the findings. The ``test`` entry holds the host's state ``after`` the reset, and timings in seconds."""
    test = answers.content["test"]
    for finding in (*appliance_findings.check_cluster_guesses(answers), *site_findings.check_cluster_guesses(answers)):
        needs_data = finding.name == "api_port" and not answers.settings.backend_starts_empty
        yield finding._replace(verdict=UNKNOWN) if needs_data and answers.api_port is None else finding
    yield from (ApplianceFinding(key, EXPECTED, "create and reset succeeded") for key in _TRIED)
    addresses = _check_taken_addresses(answers, test["after"])
    yield addresses
    if addresses.verdict == DIFFERS and not answers.settings.virtual_address:
        yield ApplianceFinding("virtual_address", DIFFERS, "a node does claim an address from config.yaml", True)
    yield _check_backend_start(answers)
    yield _check_new_cluster(answers, test)
    yield _check_empty_after_reset(test["after"])
    yield from _check_kept_copy(test.get("copy"))
    yield from (ApplianceFinding(name, UNKNOWN, "this can only be verified with production") for name in _UNTRIED)


def _check_taken_addresses(answers: ApplianceAnswers, after: Data) -> ApplianceFinding:
    held = names.normalise_names(address for node in answers.nodes for address in node["addresses"])
    of_nodes = names.normalise_names(address for node in answers.listed for address in node.addresses)
    added = held - names.normalise_names(after["addresses"])
    # Without a file of its own, the cluster was created from that of production.
    is_of_production = bool(answers.config) and not answers.settings.config_of_recovery
    key = "recovery_config_path" if answers.settings.recovery_config_path else "recovery_address"
    of_production = added & names.normalise_names(answers.config["addresses"]) if is_of_production else frozenset()
    taken = sorted(((held & answers.service_addresses) | of_production) - of_nodes)
    if taken:
        seen = (
            f"the new cluster claimed {', '.join(taken)}: give it an address at the DR site "
            "(docs/reference/appliance.md)"
        )
        return ApplianceFinding(key, DIFFERS, seen)
    seen = f"the cluster added {', '.join(sorted(added)) or 'no address'}"
    return ApplianceFinding(key, EXPECTED, seen)


def _check_backend_start(answers: ApplianceAnswers) -> ApplianceFinding:
    pods = answers.workloads.select_pods(BACKEND, answers.recognised) if answers.workloads else []
    if any(pod.ready for pod in pods):
        return ApplianceFinding("backend_starts_empty", EXPECTED, "the back end became ready")
    seen = "the back end did not become ready"
    is_known = answers.settings.backend_starts_empty != ASSUMED.backend_starts_empty
    return (
        ApplianceFinding("backend_starts_empty", EXPECTED, seen)
        if is_known
        else ApplianceFinding("backend_starts_empty", DIFFERS, seen, False)
    )


def _check_new_cluster(answers: ApplianceAnswers, test: Data) -> ApplianceFinding:
    health: Data = next((listener for listener in answers.member.get("ports", ()) if listener["is_api"]), {})
    shown = site_findings.read_certificate(answers.member.get("certificates", {}).get("", ()))
    seen = f"the cluster was created in {test['created_in']:.0f} s"
    if not health:
        return ApplianceFinding("new_cluster", UNKNOWN, f"{seen}, but its API did not respond")
    if test["started_in"] is not None:
        seen += f", and DSM responded {test['started_in']:.0f} s later"
    seen += f". Its certificate (issued by {shown.issuer})" if shown else ". Its certificate"
    if health["failure"]:
        return ApplianceFinding("new_cluster", EXPECTED, f"{seen} is not trusted, which is acceptable until a restore")
    return ApplianceFinding("new_cluster", EXPECTED, f"{seen} is trusted. The health check returned {health['status']}")


def _check_empty_after_reset(after: Data) -> ApplianceFinding:
    left = [*after["state"], *after["data"]["database"], *after["data"]["etcd"]]
    if left:
        return ApplianceFinding(
            "empty_node", DIFFERS, f"the reset left {', '.join(left)} behind: check dsm_appliance.reset_args"
        )
    return ApplianceFinding("empty_node", EXPECTED, "the reset left no data behind")


def _check_kept_copy(tried: Data | None) -> t.Iterator[ApplianceFinding]:
    """Yield findings on how the reset affected a copy of the database.

    :param tried: the copy test result from ``cluster_reset``
    """
    if not tried:
        yield ApplianceFinding("kept_path", UNKNOWN, "no copy of the database was made")
    elif tried["problem"]:
        yield ApplianceFinding("kept_path", DIFFERS, tried["problem"].rstrip("."))
    elif tried["wrong"] == "kept_path":
        yield ApplianceFinding(
            "kept_path", DIFFERS, "the reset did not preserve the database copy: choose another directory"
        )
    else:
        yield ApplianceFinding("kept_path", EXPECTED, "the reset preserved this directory")

    if tried and tried["wrong"] == "reset_unlinks":
        yield ApplianceFinding("reset_unlinks", DIFFERS, "the reset modified hard-linked files in the copy", False)
    elif tried and tried["linked"] and not tried["wrong"]:
        yield ApplianceFinding("reset_unlinks", EXPECTED, "hard-linked files kept their contents")
    else:
        yield ApplianceFinding("reset_unlinks", UNKNOWN, "hard links were not tested")
