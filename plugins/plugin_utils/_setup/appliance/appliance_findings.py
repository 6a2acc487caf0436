# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Compares the ``dsm_appliance`` keys with the hosts' answers. No side effects."""

from __future__ import annotations

import re
import typing as t

from ....module_utils._base import names
from ....module_utils._base.settings.appliance import ASSUMED
from ....module_utils._base.settings.appliance_guesses import VENDOR_DIRECTORY
from ....module_utils._cluster.cluster_model import BACKEND, DATABASE
from ....module_utils._cluster.parsers import pod_roles
from ....module_utils._lifecycle.survey import vendor_help
from .appliance_answers import DIFFERS, EXPECTED, UNKNOWN, ApplianceAnswers, ApplianceFinding

NO_MEMBER, NO_EMPTY_NODE = "no cluster member responded", "no empty node responded"
_NODETOOL_KEYS = ("database_container", "nodetool", "nodetool_login")


def check_cluster_guesses(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    """Yield the findings that can be checked on any running cluster, even an empty one."""
    yield _check_state_paths(answers)
    yield _check_database_path(answers)
    yield from _check_pods(answers)
    yield from _check_nodetool(answers)
    yield _check_api_port(answers)


def check_site_guesses(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    """Yield the findings for the remaining keys."""
    yield _check_service_port(answers)
    yield from (_check_command_arguments(answers, command) for command in vendor_help.ALWAYS)
    yield _check_remove_dead_args(answers)
    yield _check_environment(answers)
    yield _check_umask(answers)
    yield _check_working_directory(answers)
    yield from _check_virtual_address(answers)


def _compare_setting(answers: ApplianceAnswers, key: str, value: t.Any, seen: str) -> ApplianceFinding:
    """Compare a key's configured value with the observed value."""
    value = tuple(value) if isinstance(value, list) else value
    if getattr(answers.settings, key) == value:
        return ApplianceFinding(key, EXPECTED, seen)
    return ApplianceFinding(key, DIFFERS, seen, list(value) if isinstance(value, tuple) else value)


def is_inside(path: str, directories: t.Iterable[str]) -> bool:
    """Return whether a path is one of these directories or is inside one of them."""
    return any(f"{path}/".startswith(f"{directory.rstrip('/')}/") for directory in directories)


# -- the disk ---------------------------------------------------------------------------------------------------------


def _check_state_paths(answers: ApplianceAnswers) -> ApplianceFinding:
    paths = answers.settings.state_paths
    found = sorted({path for member in answers.members for path in member["data"]["etcd"]})
    if not found:
        return ApplianceFinding(
            "state_paths", UNKNOWN, "the etcd files were not found" if answers.members else NO_MEMBER
        )
    if any(is_inside(path, paths) for path in found):
        return ApplianceFinding("state_paths", EXPECTED, f"etcd is in {', '.join(found)}")
    return ApplianceFinding("state_paths", DIFFERS, f"etcd is in {found[0]}", [*paths, found[0]])


def _check_database_path(answers: ApplianceAnswers) -> ApplianceFinding:
    found = sorted({path for member in answers.members for path in member["data"]["database"]})
    workloads = answers.workloads
    pods = workloads.select_pods(DATABASE, answers.recognised) if workloads else []
    mounted = sorted({path for pod in pods for path in workloads.host_paths(pod)}) if workloads else []
    if not found:
        seen = f"the commit log was not found; the database pod uses {', '.join(mounted) or 'no directory on the node'}"
        return ApplianceFinding("database_path", UNKNOWN, seen if answers.members else NO_MEMBER)
    # A directory that no pod uses may be a manual copy.
    used = [path for path in found if is_inside(path, mounted)] or found
    if any(is_inside(path, [answers.settings.database_path]) for path in used):
        return ApplianceFinding("database_path", EXPECTED, f"the database is in {', '.join(used)}")
    return ApplianceFinding("database_path", DIFFERS, f"the database is in {used[0]}", used[0])


# -- the cluster ------------------------------------------------------------------------------------------------------


def _check_pods(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    workloads = answers.workloads
    found = answers.recognised
    if not workloads:
        yield from (
            ApplianceFinding(key, UNKNOWN, NO_MEMBER) for key in ("namespace", "database_pods", "backend_label")
        )
        return
    namespaces = sorted({pod.namespace for pod in workloads.select_pods(DATABASE, found._replace(namespace=""))})
    seen = f"the database pods appear to be in {' and '.join(namespaces) or 'no namespace'}"
    yield _compare_setting(answers, "namespace", found.namespace, seen)
    for key, role, what in (("database_pods", DATABASE, "the database"), ("backend_label", BACKEND, "the back end")):
        pods = workloads.select_pods(role, found)
        if pods:
            yield _compare_setting(
                answers, key, getattr(found, key), f"{what} appears to run in pods such as {pods[0].name}"
            )
        else:
            yield ApplianceFinding(
                key, DIFFERS, f"no pod looks like {what}; choose one from kubectl get pods --all-namespaces"
            )


def _check_nodetool(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    attempts = answers.member.get("attempts") or []
    if not attempts:
        seen = "no database pod is ready" if answers.members else NO_MEMBER
        yield from (ApplianceFinding(key, UNKNOWN, seen) for key in _NODETOOL_KEYS)
    elif attempts[-1]["rc"] == 0:
        working = attempts[-1]
        container = (
            f"container {working['database_container']}" if working["database_container"] else ("the default container")
        )
        works = {
            "database_container": f"nodetool works in {container}",
            "nodetool": f"nodetool works as {' '.join(working['nodetool'])}",
            "nodetool_login": f"nodetool works {'with' if working['nodetool_login'] else 'without'} a login",
        }
        yield from (_compare_setting(answers, key, working[key], works[key]) for key in _NODETOOL_KEYS)
    elif "kubectl exec" in answers.member.get("timed_out", ()):
        yield from (ApplianceFinding(key, UNKNOWN, "a command in the database pod timed out") for key in _NODETOOL_KEYS)
    else:
        yield from _diagnose_nodetool(answers, attempts)


def _diagnose_nodetool(
    answers: ApplianceAnswers, attempts: t.Sequence[t.Mapping[str, t.Any]]
) -> t.Iterator[ApplianceFinding]:
    """Explain why nodetool failed. An attempt that required a login used the right container and program."""
    errors = [" ".join(f"{attempt['stderr']} {attempt['stdout']}".split())[:200] for attempt in attempts]
    asked = next(
        (
            attempt
            for attempt, error in zip(attempts, errors, strict=False)
            if "nodetool_login" in pod_roles.find_keys_causing_error(error)
        ),
        None,
    )
    if asked is None:
        yield ApplianceFinding("nodetool", DIFFERS, f"nodetool does not work in any container: {errors[0]}")
        yield from (
            ApplianceFinding(key, UNKNOWN, "nodetool does not work") for key in ("database_container", "nodetool_login")
        )
        return
    yield from (
        _compare_setting(answers, key, asked[key], "nodetool starts with this setting") for key in _NODETOOL_KEYS[:2]
    )
    yield ApplianceFinding(
        "nodetool_login", DIFFERS, "nodetool requires credentials, which were not found; ask the vendor for them"
    )


def _check_api_port(answers: ApplianceAnswers) -> ApplianceFinding:
    tried = [str(listener["port"]) for listener in answers.member.get("ports", ())]
    if not tried:
        return ApplianceFinding("api_port", UNKNOWN, NO_MEMBER)
    if any(f"port {port}" in answers.member.get("timed_out", ()) for port in tried):
        return ApplianceFinding("api_port", UNKNOWN, "the API request timed out")
    if answers.api_port is None:
        return ApplianceFinding(
            "api_port", DIFFERS, f"the API is not responding on any of these ports: {', '.join(tried)}"
        )
    return _compare_setting(answers, "api_port", answers.api_port, f"the API responds on port {answers.api_port}")


def _check_service_port(answers: ApplianceAnswers) -> ApplianceFinding:
    service = answers.member.get("service") or {}
    if not service.get("port"):
        return ApplianceFinding("service_port", UNKNOWN, "the members cannot reach the service name")
    seen = f"{service['name']} responds on port {service['port']}"
    if service["port"] == (answers.settings.service_port or answers.api_port):
        return ApplianceFinding("service_port", EXPECTED, seen)
    return ApplianceFinding("service_port", DIFFERS, seen, service["port"])


# -- the vendor's commands --------------------------------------------------------------------------------------------


def _check_command_arguments(answers: ApplianceAnswers, command: str) -> ApplianceFinding:
    key = f"{command}_args"
    text = answers.help(command)
    if not vendor_help.parse_usage(command, text):
        return ApplianceFinding(
            key, UNKNOWN, "the command's help text has no usage line" if answers.empty else NO_EMPTY_NODE
        )
    given = getattr(answers.settings, key)
    lacking = vendor_help.list_missing_options(command, text, given)
    if not lacking:
        return ApplianceFinding(key, EXPECTED, "the help text lists no other required options")
    words = [option.word for option in lacking]
    seen = f"according to its help text, {command} requires {', '.join(map(str, lacking))}"
    return ApplianceFinding(key, DIFFERS, seen, [*given, *words] if all(words) else None)


def _check_remove_dead_args(answers: ApplianceAnswers) -> ApplianceFinding:
    key = "remove_dead_args"
    text = answers.help("remove")
    given = [*answers.settings.remove_args, *answers.settings.remove_dead_args]
    if not vendor_help.mentions_option(text, "--force"):
        return ApplianceFinding(key, UNKNOWN, "no help text mentions --force")
    seen = "the help text for remove mentions --force"
    if "--force" in given or answers.settings.remove_dead_args:
        return ApplianceFinding(key, EXPECTED, seen)
    return ApplianceFinding(key, DIFFERS, seen, ["--force"])


def _check_environment(answers: ApplianceAnswers) -> ApplianceFinding:
    variables = {name: value for node in answers.nodes for name, value in node["login_variables"].items()}
    if not variables:
        return ApplianceFinding("environment", UNKNOWN, "no login script sets KUBECONFIG")
    return _compare_setting(
        answers, "environment", {**variables, **answers.settings.environment}, "login shells set KUBECONFIG"
    )


def _check_umask(answers: ApplianceAnswers) -> ApplianceFinding:
    found = [int(node["umask"], 8) for node in answers.nodes if re.fullmatch(r"[0-7]{3,4}", node["umask"])]
    if not found:
        return ApplianceFinding("umask", UNKNOWN, "no node reported its umask")
    seen = f"the umask under sudo is {found[0]:04o}"
    closed = int(answers.settings.umask, 8)
    closes_more = bool(closed & ~found[0])
    return (
        ApplianceFinding("umask", DIFFERS, seen, f"{found[0]:04o}")
        if closes_more
        else ApplianceFinding("umask", EXPECTED, seen)
    )


def _check_working_directory(answers: ApplianceAnswers) -> ApplianceFinding:
    """Propose the vendor's working directory. It is not known to be required, but using it is harmless."""
    is_there = bool(answers.nodes) and all(node["vendor_programs"] for node in answers.nodes)
    if is_there and answers.settings.directory == ASSUMED.directory:
        return ApplianceFinding(
            "directory", UNKNOWN, f"the vendor's articles run the commands in {VENDOR_DIRECTORY}", VENDOR_DIRECTORY
        )
    return ApplianceFinding("directory", UNKNOWN, "this can only be verified by running the commands")


# -- the virtual address ----------------------------------------------------------------------------------------------


def _check_virtual_address(answers: ApplianceAnswers) -> t.Iterator[ApplianceFinding]:
    if not answers.config or not answers.members:
        seen = "production's config.yaml was not read"
        keys = ("virtual_address", "recovery_address", "recovery_config_path")
        yield from (ApplianceFinding(key, UNKNOWN, seen) for key in keys)
        return
    in_config = names.normalise_names(answers.config["addresses"])
    of_nodes = names.normalise_names(address for node in answers.listed for address in node.addresses)
    on_members = names.normalise_names(address for member in answers.members for address in member["addresses"])
    on_others = names.normalise_names(address for node in answers.empty for address in node["addresses"])
    # A bridge has its address on all hosts, and a virtual address is only on members.
    held = (in_config & on_members) - of_nodes - on_others
    virtual = held | (in_config & answers.service_addresses)
    all_were_read = len({member["host"] for member in answers.members}) >= len(answers.listed)
    if held:
        yield _compare_setting(
            answers, "virtual_address", True, f"a member holds {', '.join(sorted(held))} from config.yaml"
        )
    elif virtual and all_were_read:
        yield _compare_setting(
            answers, "virtual_address", False, "config.yaml contains the service address, but no member holds it"
        )
        virtual = frozenset()
    elif virtual:
        yield ApplianceFinding(
            "virtual_address", UNKNOWN, "specify all members to find out whether one holds the service address"
        )
        virtual = virtual if answers.settings.virtual_address else frozenset()
    else:
        yield ApplianceFinding("virtual_address", EXPECTED, "no virtual address was found in config.yaml")
    yield _check_recovery_address(answers, virtual)
    yield _check_recovery_config(answers, virtual)


def _check_recovery_address(answers: ApplianceAnswers, virtual: frozenset[str]) -> ApplianceFinding:
    """Check that the DR site has a replacement for production's virtual address, if one is needed."""
    key = "recovery_address"
    settings = answers.settings
    path = answers.config["path"]
    addresses = " and ".join(sorted(virtual))
    if settings.recovery_config_path and settings.recovery_address:
        return ApplianceFinding(
            key, DIFFERS, "this key has no effect when recovery_config_path is set: remove one of them"
        )
    if settings.recovery_config_path:
        return ApplianceFinding(key, EXPECTED, f"{settings.recovery_config_path} is used instead")
    if len(virtual) > 1:
        return ApplianceFinding(
            key,
            DIFFERS,
            f"{path} contains {addresses}, so you must provide your own file (docs/reference/appliance.md)",
        )
    if virtual and not settings.recovery_address:
        seen = f"{path} would assign {addresses} to the DR node: set this key to a free address at the DR site"
        return ApplianceFinding(key, DIFFERS, f"{seen} (docs/reference/appliance.md)")
    if not settings.recovery_address:
        return ApplianceFinding(key, EXPECTED, f"{path} has no virtual address to replace")
    if not virtual:
        return ApplianceFinding(
            key, UNKNOWN, f"no virtual address was found in {path}: specify all members, or remove this key"
        )
    new = names.normalise_name(settings.recovery_address)
    if any(new in names.normalise_names(node["addresses"]) for node in answers.nodes) or new in virtual:
        return ApplianceFinding(key, DIFFERS, f"{new} is in use: set this key to a free address at the DR site")
    return ApplianceFinding(key, EXPECTED, f"{new} replaces {addresses}")


def _find_configs_on_empty_nodes(answers: ApplianceAnswers, path: str) -> dict[str, t.Any]:
    """Return the ``config.yaml`` at ``path`` on each empty node that has it, keyed by host."""
    files = {}
    for node in answers.empty:
        for config in node["configs"]:
            if config["path"] == path:
                files[node["host"]] = config
    return files


def _check_recovery_config(answers: ApplianceAnswers, virtual: frozenset[str]) -> ApplianceFinding:
    """Check that each DR node has the operator's own file, and that it contains no production virtual address."""
    key = "recovery_config_path"
    path = answers.settings.recovery_config_path
    if not path:
        return ApplianceFinding(key, EXPECTED, "no custom file is configured")
    files = _find_configs_on_empty_nodes(answers, path)
    if not files:
        verdict = DIFFERS if answers.empty else UNKNOWN
        return ApplianceFinding(key, verdict, f"{path} is not on any empty node: copy it to the DR node")

    taken = {host: virtual & names.normalise_names(config["addresses"]) for host, config in files.items()}
    would_take_an_address = [host for host, addresses in taken.items() if addresses]
    if would_take_an_address:
        hosts = ", ".join(would_take_an_address)
        addresses = ", ".join(sorted(frozenset().union(*taken.values())))
        seen = (
            f"{path} would assign {addresses} to {hosts}: provide a file without that address "
            "(docs/reference/appliance.md)"
        )
        return ApplianceFinding(key, DIFFERS, seen, path)

    empty_dr_nodes = [node["host"] for node in answers.empty if node["host"] in answers.content.get("dr_nodes", ())]
    if lacking := [host for host in empty_dr_nodes if host not in files]:
        return ApplianceFinding(key, DIFFERS, f"{path} is missing on {', '.join(lacking)}: copy it to each DR node")
    return ApplianceFinding(key, EXPECTED, f"{path} does not assign a virtual address to {', '.join(files)}")
