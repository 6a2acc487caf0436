# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Checks a run's preconditions, such as its confirmation, and warns about risks at the site. No side effects."""

from __future__ import annotations

import re
import shlex
import typing as t

from ....module_utils._base.filesystem.text_encoding import list_printed_lines
from ....module_utils._base.names import normalise_name, parse_item_list
from ....module_utils._base.output.playbook_commands import build_rerun
from ....module_utils._base.problems import Fix, Problem, Way
from ....module_utils._base.releases import describe_ansible_upgrade
from ....module_utils._cluster.parsers.versions import is_older
from ....module_utils._cluster.quorum import ENOUGH
from ..._common import host_access
from ..._plan.observe.host_reports import Result

#: The default of ``preflight_ansible_minimum``
_OLDEST_ANSIBLE = "2.16"


def check_preconditions(options: Result, host: str, python: Result, config: Result) -> dict[str, t.Any]:
    """Return all ``reasons`` to refuse the run, and any ``warnings``. The calling role's reasons come last.

    :param options: the options of the ``preflight`` role
    :param python: the result of the command that prints the Python version
    :param config: the ``stat`` result for ``config.yaml``
    """
    given = {name[len("preflight_") :]: value for name, value in options.items()}
    found = (
        *_check_software(given, host, python),
        *_check_target_host(given, host),
        *_check_dsm_setup(given, config.get("stat") or {}),
    )
    others = [*(check for check in given["checks"] if check["refuse"]), *given["reasons"]]
    warnings = [f"{warning}." for warning in _list_site_warnings(given, host)]
    return {"reasons": [*(reason.as_dict() for reason in found), *others], "warnings": warnings}


def is_python_suitable(version: str, minimum: str, ansible: str) -> bool:
    """Return whether :func:`check_preconditions` would accept these versions of Python and ansible-core."""
    given = {"ansible_version": ansible, "ansible_minimum": _OLDEST_ANSIBLE, "python_minimum": minimum, "python": ""}
    return not any(_check_software(given, "", {"rc": 0, "stdout": version}))


def _check_software(given: Result, host: str, python: Result) -> t.Iterator[Problem]:
    ansible = given["ansible_version"]
    oldest = given["ansible_minimum"]
    needed = given["python_minimum"]
    if is_older(ansible, oldest):
        remedy = describe_ansible_upgrade(oldest)
        yield Problem("ANSIBLE_TOO_OLD", f"ansible-core {ansible} is older than {oldest}", remedy)
    if not is_older(ansible, "2.20") and is_older(needed, "3.9"):
        needed = "3.9"
    version = _find_python_version(str(python.get("stdout") or ""))
    if python.get("unreachable"):
        return
    complaint = host_access.recognise_complaint(f"{python.get('stderr') or ''}\n{python.get('stdout') or ''}")
    if python.get("rc") != 0 and complaint:
        if not _is_refused_by_caller(given, host):
            yield Problem(complaint.code, complaint.describe(host), complaint.ways, subject=host)
    elif python.get("rc") != 0:
        remedy = f"install Python {needed} or newer on the host, or set ansible_python_interpreter"
        yield Problem("PYTHON_MISSING", f"no Python was found at {given['python']}", remedy)
    elif not version:
        remedy = (
            "check that the Ansible user has a shell on the host and that ansible_python_interpreter points to Python"
        )
        yield Problem("PYTHON_MISSING", f"{given['python']} did not print its version", remedy)
    elif is_older(version, needed):
        remedy = f"set ansible_python_interpreter to Python {needed} or newer"
        only_ansible_needs_it = not is_older(version, given["python_minimum"])
        if only_ansible_needs_it:
            remedy += ", or use an ansible-core version older than 2.20"
        yield Problem("PYTHON_TOO_OLD", f"Python {version} is older than {needed}", remedy)
    elif _fails_on_new_python(ansible) and not is_older(version, "3.15"):
        remedy = (
            "use ansible-core 2.22 or newer, or set ansible_python_interpreter to Python 3.14 or older (on a backup "
            "store, also set backup_store_system_python)"
        )
        yield Problem("PYTHON_TOO_NEW", f"ansible-core {ansible} cannot run modules on Python {version}", remedy)


def _fails_on_new_python(ansible: str) -> bool:
    """Whether every module of this ansible-core crashes on Python 3.15, which lacks a function that it patches."""
    return not is_older(ansible, "2.19") and is_older(ansible, "2.22")


def _is_refused_by_caller(given: Result, host: str) -> bool:
    """Whether the calling role already refuses because of this host, as a plan does if it cannot query the host."""
    refusals = map(Problem.from_dict, given["reasons"])
    subjects = {name for refusal in refusals if refusal.is_hard for name in refusal.subject.split(",")}
    return host in subjects or normalise_name(str(given["host_name"])) in subjects


def _find_python_version(printed: str) -> str:
    """Return the Python version, or "". Login scripts, ``su`` and ``sudo`` may print other lines around it."""
    versions = [line for line in list_printed_lines(printed) if re.fullmatch(r"[23](\.\d+){1,2}", line)]
    return versions[-1] if versions else ""


def _check_target_host(given: Result, host: str) -> t.Iterator[Problem]:
    name = str(given["host_name"])
    confirm = str(given["confirm"] or "")
    allowed = parse_item_list(given["allowed_hosts"])
    confirming = build_rerun(dsm_confirm=name)
    if given["confirm_required"] and not confirm:
        why = f"this run changes {name} irreversibly and has not been confirmed"
        yield Problem("CONFIRM_MISSING", why, Way("to confirm", confirming), subject=host)
    elif given["confirm_required"] and confirm not in (name, normalise_name(name), host, normalise_name(host)):
        why = f"the confirmation is for {confirm}, but this host is {name}{'' if name == host else f' ({host})'}"
        fix: Fix = [
            "check which host you want to change",
            Way(f"to change {name}", confirming),
            Way(f"to change {confirm} instead", build_rerun(dsm_dr_host=confirm)),
        ]
        yield Problem("CONFIRM_OTHER_HOST", why, fix, subject=host)
    if allowed and host not in allowed:
        why = f"this operation is allowed only on {', '.join(allowed)}, not on {host}"
        remedy = "if this is the right host, add it to the same inventory group as those hosts"
        yield Problem("HOST_NOT_DECLARED", why, remedy)


def _check_dsm_setup(given: Result, config: Result) -> t.Iterator[Problem]:
    version = given["dsm_version"]
    oldest = given["dsm_minimum"]
    path = given["config_path"]
    if version and is_older(version, oldest):
        why = f"DSM {version} is older than {oldest} and does not support disaster recovery"
        yield Problem("DSM_TOO_OLD", why, f"upgrade DSM to {oldest} or newer first")
    if path and not config.get("exists"):
        yield Problem("CONFIG_MISSING", f"{path} does not exist", given["config_remedy"])
    if path and (config.get("roth") or config.get("woth")):
        why = f"all users can read {path}, which may contain a password"
        yield Problem(
            "CONFIG_WORLD_READABLE",
            why,
            Way("restrict its permissions on that host", shell=(f"chmod 0600 {shlex.quote(path)}",)),
        )
    if missing := {
        template["name"]: given["articles"] + template["article"]
        for template in given["templates"]
        if not template["value"]
    }:
        articles = " and ".join(dict.fromkeys(missing.values()))
        yield Problem("TEMPLATE_MISSING", f"not set: {', '.join(missing)}", f"read {articles}")


def _list_site_warnings(given: Result, host: str) -> t.Iterator[str]:
    nodes = given["production_nodes"]
    datacenters = {node["datacenter"] for node in nodes if node.get("datacenter")}
    for who, datacenter in ((host, given["datacenter"]), ("The store", given["store_datacenter"])):
        if datacenter in datacenters:
            yield f"{who} is in {datacenter}, the same data centre as production, so one disaster would affect both"
    if 0 < len(nodes) < ENOUGH:
        yield f"Production has fewer than three nodes ({len(nodes)}), so it cannot survive a node failure"
    if nodes and not datacenters:
        yield "The nodes have no data centre labels, so reads will also stop if quorum is lost"
    elif nodes and len(datacenters) < ENOUGH:
        named = " and ".join(sorted(datacenters))
        yield f"Production runs only in {named}, but needs three data centres to survive the loss of one"
    if 0 <= int(given["standby"]) < ENOUGH:
        yield (
            "A restored cluster needs three nodes to survive a node failure, but the number of DR and spare nodes is "
            f"{given['standby']}. Add hosts to dsm_spare_nodes"
        )
