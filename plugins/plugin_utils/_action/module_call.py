# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Runs a module and caches its result for plans and safety checks, as specified in ``module_table.py``.

A module receives its arguments, with durations converted to seconds. Only this run's observations and the contents of
``dsm_api_ca`` are added automatically. The caller requests anything else through :class:`CallOptions`.
Events that the module records are signed before its result is returned.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass, field

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.module_utils.compat.version import LooseVersion
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.release import __version__ as ansible_version

from ...module_utils._base import recorded_events
from ...module_utils._base.errors import Refused
from ...module_utils._base.filesystem import text_encoding
from ...module_utils._base.parsers import pem
from ...modules import node_firewall
from .._common import host_access
from .._common.host_access import AccessProblem
from .._output import transfer_progress
from .._output.masked_secrets import mask_secrets
from .._settings import controller_files, duration_settings
from . import call_registry, controller_probe, observation_reuse, ssh_arguments, status_probes
from .module_table import MODULES, ModuleHandling, ModuleKind
from .observation_cache import MAX_AGE, ObservationCache
from .read_back import forget_node_state, keep_node_state, take_node_state
from .running_task import RunningTask
from .signing import Signer
from .stopwatch import Stopwatch

Data = dict[str, t.Any]

#: Lets Ansible print "skipping" for a host that has not answered, in place of "ok". Nothing may depend on this key,
#: because ansible-core 2.23 deprecates it in the result of an action.
SHOWN_AS_SKIPPED = {"skipped": True} if LooseVersion(ansible_version) < LooseVersion("2.23") else {}
#: Keys that Ansible adds to the result of a module
_OF_ANSIBLE = ("deprecations", "diff", "exception", "invocation", "warnings")


@dataclass(frozen=True)
class CallOptions:
    """How a module is called, apart from its arguments."""

    #: Fill in the options in the module's row from the node's variables, unless this mapping has a value for them.
    node_options: t.Mapping[str, object] | None = None
    #: Reuse a result of the host that is at most this old, unless a cluster has changed since.
    #: A reused event log includes the events of this run. Hosts that did not respond within this time are skipped.
    reuse_seconds: float = 0
    #: With ``reuse_seconds``: skip the host if one of these hosts has already described a healthy cluster.
    one_of: t.Sequence[str] = ()
    #: Skip the host if this other one, which the same task has just asked, is still a healthy member of their cluster.
    spoken_for_by: str = ""
    #: Return ``no_response`` for a host that cannot be queried. That is expected in a disaster, and is not an error.
    skips_if_silent: bool = False
    #: The task queries the nodes and starts a new observation of the site.
    begins_observation: bool = False
    #: The task is repeated until the service name points to a cluster. The wait is attributed to the site.
    waits_for_site: bool = False
    #: The task's loop ends with localhost, which can probe in parallel with the preceding host.
    controller_probes_too: bool = False
    #: The probe runs on an isolated node. Its results show whether the isolation holds, not the endpoints' health.
    probes_isolation: bool = False
    #: The probe is for the status report, not for a plan. With ``reuse_seconds``, it skips unreachable endpoints.
    probes_for_status: bool = False
    #: The backups are listed only for plans, which read the list from the cache.
    lists_for_plans: bool = False
    #: Open a new SSH connection instead of reusing a persistent one.
    new_login: bool = False
    #: The ``cluster_info`` options with which the module reads its node afterwards
    read_back: t.Mapping[str, object] = field(default_factory=dict)
    #: Skip the module call if the node's state was just read back.
    takes_read_back: bool = False
    #: Run the module in check mode, even if the task is not.
    is_preview: bool = False
    #: On the controller, check the canary without starting a module.
    prefers_controller: bool = False
    #: The Python interpreter for the module, if it is not the host's usual one
    python: str = ""


class ModuleCall:
    """One call of a module that is listed in ``module_table.py``."""

    def __init__(self, task: RunningTask, module: str, arguments: t.Mapping[str, object], options: CallOptions) -> None:
        self._task = task
        self._module = module
        self._arguments: Data = dict(arguments)
        self._options = options
        self._handling = MODULES[module]
        self._host = task.target
        self._is_preview = task.is_preview or options.is_preview
        self._cache = ObservationCache()

    def run(self) -> Data:
        """Return the module's result, a result that can be reused, or a refusal."""
        if refusal := self._check_permission() or self._prepare_arguments():
            return refusal
        handlers: dict[ModuleKind, t.Callable[[], Data]] = {
            ModuleKind.REPORTS: self._report,
            ModuleKind.PROBES: self._probe,
            ModuleKind.CHANGES_CLUSTER: self._change_cluster,
            ModuleKind.CHANGES_STORE: self._change_store,
            ModuleKind.USES_FIREWALL: self._use_firewall,
            ModuleKind.SHIPS: self._ship,
            ModuleKind.LISTS_BACKUPS: self._list_backups,
            ModuleKind.USES_CANARY: self._use_canary,
            ModuleKind.COUNTS_COPIES: self._count_copies,
            ModuleKind.SIGNS: self._use_evidence,
            ModuleKind.WRITES_RECORD: self._write_record,
            ModuleKind.UNRELATED: self._call,
        }
        if self._options.waits_for_site:
            Stopwatch().note_attempt(self._task.identifier)
        ssh_arguments.add_ssh_arguments(self._task.connection, ssh_arguments.KEEP_ALIVE)
        ssh_arguments.allow_time_for_jump_host(self._task.connection)
        if self._options.new_login:
            ssh_arguments.add_ssh_arguments(self._task.connection, ssh_arguments.OWN_CONNECTION)
        began = time.monotonic()
        result = dict(handlers[self._handling.kind]())
        self._note_vendor_time(result, whole_call=time.monotonic() - began)
        if state := result.pop("node_state", None):
            question = observation_reuse.build_report_cache_key("cluster_info", self._options.read_back)
            keep_node_state(self._cache, self._host, state, question)
        return result

    def _check_permission(self) -> Data:
        """Return a refusal if the role call does not permit this use of the module."""
        if self._is_preview:
            return {}
        task = self._task
        denial = call_registry.check_permission(task.definition, task.variables, self._module, self._arguments)
        return call_registry.build_denial_result(denial) if denial else {}

    def _prepare_arguments(self) -> Data:
        """Convert the durations and fill in the node options. Return a refusal if a value is invalid."""
        self._arguments, unclear = duration_settings.convert_duration_options(
            self._arguments, self._task.variables, self._handling.retention_ages
        )
        try:
            if unclear and not self._handling.reports_unclear_durations:
                raise duration_settings.build_duration_error(unclear)
            if self._options.node_options is not None:
                self._fill_in_node_options(self._options.node_options)
        except Refused as error:
            return {**error.as_result(), "failed": True, "changed": False}
        if unclear:
            self._arguments["unclear"] = [reason.as_dict() for reason in unclear]
        return {}

    def _fill_in_node_options(self, of_role: t.Mapping[str, object]) -> None:
        """Fill in each node option from the role, falling back to the node's variables.

        ``module_defaults`` override only the collection's defaults.
        """
        settings = self._task.settings
        for option, variable in self._handling.node_options.items():
            module_default = self._arguments.pop(option, None)
            if module_default and variable in settings.read_for_host(self._host, [variable]):
                module_default = None
            if value := of_role.get(option) or module_default or settings.read_for_module(self._host, variable):
                self._arguments[option] = value

    def _note_vendor_time(self, result: Data, whole_call: float) -> None:
        """Record the time spent waiting for DSM. A failed module does not report it, so the whole call counts."""
        if not self._handling.vendor_seconds or self._is_preview:
            return
        reported = result.get(self._handling.vendor_seconds) or 0.0
        Stopwatch().note_vendor(whole_call if result.get("failed") else reported)

    def _report(self) -> Data:
        """Return the state that a module reports, and cache it unless the module fails or runs asynchronously."""
        if self._options.begins_observation:
            self._cache.note_observation(self._task.identifier)
        question = observation_reuse.build_report_cache_key(self._module, self._arguments)
        appends = observation_reuse.appends_event(self._arguments)
        if question and not appends and (known := self._known_report(question)):
            return known
        read_back = take_node_state(self._cache, self._host, question) if self._options.takes_read_back else {}
        try:
            result = read_back or self._call()
        except AnsibleError as error:
            unasked = self._note_unasked(diagnose_error(error))
            if not self._options.skips_if_silent:
                raise
            return unasked
        if problem := host_access.diagnose_result(result):
            unasked = self._note_unasked(problem)
            return unasked if self._options.skips_if_silent else result
        store_problem = host_access.diagnose_missing_store(result)
        if self._module == "ledger" and not appends:
            store_problem = store_problem or host_access.diagnose_unread_store(result)
        if store_problem:
            self._cache.put("missing_store", self._host, store_problem.as_dict())
        if "catalogue" in result:
            self._keep_catalogue(result)
        if not result.get("failed") and not result.get("unreachable") and not self._task.async_seconds:
            as_if_read = {"changed": False, "events": []} if appends else {}
            self._cache.put(self._module, self._host, {**_strip_ansible_keys(result), **as_if_read}, question)
        elif self._module == "cluster_info" and result.get("failed"):
            self._cache.put("failed", self._host, host_access.describe_module_failure(result).as_dict())
        return result

    def _note_unasked(self, problem: AccessProblem) -> Data:
        """Record that the host could not be queried, and return the corresponding result."""
        self._cache.note_silence(self._host, problem)
        if self._module == "ledger":
            # The next plan must not count on a store that was lost since it was read.
            self._cache.put(self._module, self._host, {})
        return build_silence_result(self._host, problem)

    def _keep_catalogue(self, log: Data) -> None:
        """Extract the backup list from a ``ledger`` result, and cache it as if ``backup_info`` had run."""
        arguments = {"store": self._arguments.get("store"), "cluster_id": log["cluster_id"], "brief": True}
        listed = {**log.pop("catalogue"), "changed": False}
        self._cache.put(
            "backup_info", self._host, listed, observation_reuse.build_backup_list_cache_key(arguments, log)
        )
        log["has_listed"] = True

    def _probe(self) -> Data:
        """Probe the endpoints from a host. If the task allows it, the controller probes them in parallel."""
        if self._options.probes_for_status:
            max_age = self._options.reuse_seconds
            return status_probes.probe_unknown_endpoints(
                self._cache, self._host, self._arguments, max_age, self._probe_endpoints
            )
        if self._options.probes_isolation:
            result = self._call()
            self._cache.put("isolation_probe", self._host, {"endpoints": result.get("endpoints") or []})
            return result
        if not self._options.controller_probes_too or not self._task.can_work_in_process:
            return self._report()
        if self._host == "localhost":
            return self._cache.take("probed_ahead", self._task.host) or self._report()
        probe = controller_probe.start_probe(self._arguments)
        result = self._report()
        if answer := probe.result():
            self._cache.put(self._module, "localhost", answer)
            self._cache.put("probed_ahead", self._task.host, answer)
        return result

    def _probe_endpoints(self, endpoints: list[Data]) -> Data:
        """Probe these endpoints.

        The controller does so without a module call, and an unreachable host is not retried.
        """
        needs_no_module = self._host == "localhost" and self._task.can_work_in_process
        arguments = {**self._arguments, "endpoints": endpoints}
        if needs_no_module and (answer := controller_probe.start_probe(arguments).result()):
            return answer
        if problem := self._cache.silence(self._host, MAX_AGE):
            return build_silence_result(self._host, problem)
        try:
            return self._call(endpoints=endpoints)
        except AnsibleError as error:
            return build_silence_result(self._host, diagnose_error(error))

    def _known_report(self, question: str) -> Data:
        """Return a cached result if the task allows it, otherwise an empty dictionary."""
        speaker = self._options.spoken_for_by
        if speaker and observation_reuse.share_healthy_cluster(self._cache, speaker, self._host):
            return self._not_queried(speaker)
        max_age = self._options.reuse_seconds
        if not max_age:
            return {}
        known = self._cache.recall(self._module, self._host, question, max_age)
        if known is not None and (
            self._module != "ledger" or observation_reuse.is_log_of_cluster(known, self._arguments)
        ):
            return known
        if problem := self._cache.silence(self._host, max_age):
            return build_silence_result(self._host, problem)
        if other := observation_reuse.find_healthy_member(self._cache, self._options.one_of, max_age):
            return self._not_queried(other)
        return {}

    def _not_queried(self, other: str) -> Data:
        return {**SHOWN_AS_SKIPPED, "msg": f"{self._host} was not queried because {other} has already responded"}

    def _change_cluster(self) -> Data:
        gets_observations = self._handling.gets_observations
        if gets_observations and "observations" in self._arguments:
            remedy = "Omit observations, and run cluster_info (and ledger) on the required hosts before this task."
            message = f"observations is collected from the results of this run and cannot be set. {remedy}"
            return dict(Refused(message, "OBSERVATIONS_GIVEN", remedy).as_result(), failed=True, changed=False)
        run_name = call_registry.identify_run(self._task.host)
        observations = {"observations": self._cache.build_observations(run_name)} if gets_observations else {}
        try:
            result = self._call(**observations)
        finally:
            if not self._is_preview:
                self._cache.note_change()
        if self._is_preview:
            self._cache.put(self._module, self._host, _strip_ansible_keys(result))
        return result

    def _use_firewall(self) -> Data:
        """Run the module, unless the controller only needs its own source address."""
        arguments = self._arguments
        asks_only_source = arguments.get("state") == "source" and set(arguments) - {"appliance"} == {"state", "address"}
        if asks_only_source and self._task.is_on_controller and self._task.can_work_in_process:
            source = node_firewall.find_source_address(str(arguments["address"]))
            return {"changed": False, "source": source, "is_translated": False}
        return self._call()

    def _change_store(self) -> Data:
        result = self._call()
        if not self._is_preview:
            self._cache.note_change(self._host)
        return result

    def _use_evidence(self) -> Data:
        """Sign any events that this run has left unsigned, then run the module."""
        if self._arguments.get("state", "read") == "read" and not self._is_preview:
            Signer(self._task).sign()
        return self._change_store()

    def _write_record(self) -> Data:
        result = self._change_store()
        record = result.get("drill") or {}
        is_passed_rehearsal = record.get("scenario") == "rehearsal" and record.get("result") == "passed"
        if is_passed_rehearsal and not self._is_preview:
            Signer(self._task, self._options.python).sign_record(str(self._arguments["store"]), record)
        return result

    def _ship(self) -> Data:
        if not self._is_preview:
            with transfer_progress.follow_transfer(self._task.definition, self._task.connection):
                return self._change_store()
        result = self._change_store()
        # If there are no deliveries, it fails, but has listed them.
        self._cache.put(self._module, self._host, _strip_ansible_keys(result))
        return result

    def _list_backups(self) -> Data:
        """Omit the packed list if only plans need it, because Ansible searches every result for secrets."""
        result = self._recall_or_list_backups()
        return {**result, "packed": ""} if self._options.lists_for_plans else result

    def _recall_or_list_backups(self) -> Data:
        """Return the list of backups. If the task allows it, a brief list is reused until the event log changes."""
        arguments = self._arguments
        question = ""
        if arguments.get("brief"):
            question = observation_reuse.build_backup_list_cache_key(arguments, self._cache.last("ledger", self._host))
            max_age = self._options.reuse_seconds
            if max_age and (known := self._cache.recall(self._module, self._host, question, max_age)):
                return known
        result = self._call()
        has_details = boolean(arguments.get("details", True), strict=False) and "deliveries" not in arguments
        serves_plans = arguments.get("brief") or has_details
        if serves_plans and not result.get("failed"):
            self._cache.put(self._module, self._host, _strip_ansible_keys(result), question)
        return result

    def _use_canary(self) -> Data:
        needs_no_module = self._options.prefers_controller and self._is_preview and self._task.is_on_controller
        result: Data = {}
        if needs_no_module and self._task.can_work_in_process:
            result = controller_probe.check_canary(self._arguments)
        result = result or self._call()
        checked = self._is_preview
        wrote = self._arguments.get("state") == "written" and not checked
        address = str((self._arguments.get("endpoint") or {}).get("address"))
        writings = list(self._cache.last(self._module, address).get("writings", ()))
        if wrote and result.get("writing"):
            writings.append(result["writing"])
        kept = {**_strip_ansible_keys(result), "wrote": wrote, "checked": checked, "writings": writings}
        self._cache.put(self._module, address, kept)
        return result

    def _count_copies(self) -> Data:
        result = self._call()
        self._cache.put(self._module, "", _strip_ansible_keys(result))
        return result

    def _call(self, **more: t.Any) -> Data:
        """Run the module on its host and return the result."""
        arguments = self._add_api_ca({**self._arguments, **more}, self._handling)
        if failure := arguments.get(self._handling.recorded_failure):
            arguments[self._handling.recorded_failure] = mask_secrets(str(failure))
        forget_node_state(self._cache, self._host)
        if self._options.read_back:
            arguments["read_back"] = self._add_api_ca(dict(self._options.read_back), MODULES["cluster_info"])
        module = f"kmsops.fortanix_dsm.{self._module}"
        result = self._task.execute_module(
            module, arguments, self._is_preview, self._options.python, self._task.async_seconds
        )
        if recorded := result.pop(recorded_events.RESULT_KEY, None):
            Signer(self._task, self._options.python).sign_events(str(arguments["store"]), recorded)
        return result

    def _add_api_ca(self, arguments: Data, handling: ModuleHandling) -> Data:
        """Add the contents of ``dsm_api_ca`` to a module's arguments if the module needs them."""
        if not arguments.get("ca_path") and not handling.gets_api_ca:
            return arguments
        given = self._task.settings.read_for_play(["dsm_api_ca"]).get("dsm_api_ca")
        path = controller_files.find_controller_file(given, self._task.inventory_sources)
        return {**arguments, **_build_ca_options(arguments, self._host, path, handling.gets_api_ca)}


def build_silence_result(host: str, problem: AccessProblem) -> Data:
    """Return the result for a host that could not be queried."""
    message = f"no response ({problem.message})" if problem.is_silence else problem.message
    return {**SHOWN_AS_SKIPPED, "no_response": host, "msg": message, "access": problem.as_dict()}


def diagnose_error(error: AnsibleError) -> AccessProblem:
    """Return the reason why a host could not be queried. Errors that are unrelated to the host are re-raised."""
    if isinstance(error, AnsibleConnectionFailure):
        return host_access.diagnose_connection(str(error))
    if problem := host_access.recognise_complaint(str(error)):
        return problem
    raise error


def _strip_ansible_keys(result: t.Mapping[str, t.Any]) -> Data:
    """Return a module's result without the keys that Ansible adds."""
    return {key: value for key, value in result.items() if key not in _OF_ANSIBLE}


def _build_ca_options(arguments: t.Mapping[str, t.Any], host: str, path: str, by_default: bool) -> dict[str, t.Any]:
    """Return the options that replace ``ca_path`` with the file's contents, or {} if the file is not needed.

    :param path: the file on the controller
    :param by_default: pass the file to the module even if the task does not specify a CA
    """
    named = arguments.get("ca_path")
    is_named_elsewhere = bool(named) and named == path and host != "localhost"
    is_default = by_default and not named and not arguments.get("ca_pem")
    if not is_named_elsewhere and not is_default:
        return {}
    try:
        with open(path, "rb") as handle:
            data = handle.read()
    except OSError:
        return {}
    try:
        return {"ca_path": None, "ca_pem": pem.normalise_certificates(data)}
    except ValueError:
        # The module reports what is wrong with the file. For an empty one, it needs a line end to notice it.
        return {"ca_path": None, "ca_pem": text_encoding.decode_text(data) or "\n"}
