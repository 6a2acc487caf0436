# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""The action of all modules but ``plan`` (see meta/runtime.yml). Ansible wants it to have the name of one of them.

It gives a module what only the controller has, and keeps its result for plans and safety checks.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import typing as t

from ansible.errors import AnsibleConnectionFailure
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base import pem, summary, texts
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.errors import Refused
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._base.reasons import codes
from ansible_collections.kmsops.fortanix_dsm.plugins.module_utils._lifecycle import responses
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils import _appliance_options, _controller_files
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._role_options import Settings
from ansible_collections.kmsops.fortanix_dsm.plugins.plugin_utils._testimony import Box

Data = t.Dict[str, t.Any]
#: Modules that report a state. For them, a host that does not respond is a result, too.
WITNESSES = ("cluster_info", "health_info", "ledger", "report_readiness")
#: Modules that can destroy data. They get the states that hosts reported in this run.
GUARDED = ("cluster_create", "cluster_remove", "cluster_reset", "restore")
#: Modules that change a cluster, or wait until it has changed. Earlier states are outdated afterwards.
CHANGING = (*GUARDED, "cluster_join", "cluster_wait_for", "datacenter_label")
#: Modules that query the API of the node on which they run
ASKING = ("appliance_info", "cluster_info", "cluster_reset", "cluster_wait_for", "restore")
#: Options that tasks of this collection take from the variables of the host on which a module runs, and these modules
_OF_HOST = {
    "kubeconfig": (
        "dsm_kubeconfig",
        (*ASKING, *CHANGING, "backup_run", "cluster_copies", "generation_label", "join_token"),
    ),
    "api_address": ("dsm_address", ASKING),
    "api_host": ("dsm_service_name", ASKING),
    "ca_path": ("dsm_node_api_ca", ASKING),
    "expected_serial": ("dsm_serial", (*GUARDED, "cluster_join")),
    "appliance": ("dsm_appliance", _appliance_options.TAKING),
}
#: Those of these variables that a play may set for all hosts
_OF_PLAY = ("dsm_kubeconfig", "dsm_service_name", "dsm_node_api_ca", "dsm_appliance")
_KUBECONFIG = "/etc/kubernetes/admin.conf"
#: Task variable: reuse a result of the host that is at most this many seconds old, unless a cluster has changed since.
#: A reused event log includes the events of this run. Hosts that did not respond within this time are skipped.
REUSE = "__dsm_reuse_seconds"
_ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.realpath(__file__))))
#: Directories with the tasks of this collection. With ``ignore_unreachable``, they skip unreachable hosts silently.
_OWN_TASKS = (os.path.join(_ROOT, "roles", ""), os.path.join(_ROOT, "playbooks", ""))
#: Options that at most add to a result
_ADDITIONS = ("timeout", "config_path", "staging", "version_argv")
#: Task variable for use with REUSE: skip the host if one of these hosts has already described a healthy cluster.
ONE_OF = "__dsm_one_of"
#: Reads a program from standard input at once. Python itself reads byte by byte, which takes as long as running it.
_AT_ONCE = f"-c {shlex.quote('import sys; exec(sys.stdin.buffer.read())')}"


class ActionModule(ActionBase):
    TRANSFERS_FILES = False
    _supports_check_mode = True
    _supports_async = True

    def run(self, tmp: t.Any = None, task_vars: Data | None = None) -> Data:
        result: Data = super().run(tmp, task_vars)
        self._vars, self._box = task_vars or {}, Box()
        self._settings = Settings(self._vars, self._templar.template)
        self._module = str(self._task.action).rpartition(".")[2]
        self._host = str(self._task.delegate_to or self._vars.get("inventory_hostname") or "")
        if self._module in WITNESSES:
            result.update(self._ask())
        elif self._module in CHANGING:
            result.update(self._change())
        elif self._module == "backup_info" and self._task.args.get("brief"):
            result.update(self._catalogue())
        else:
            result.update(self._call())
            self._keep(_kept(result))
        return result

    def _ask(self) -> Data:
        """Run a module that reports a state, and keep it unless the module fails or runs in the background."""
        given, asked = self._task.args, ""
        records = given.get("state") == "appended"
        if self._module == "cluster_info":
            asked = _question({"kubeconfig": _KUBECONFIG, **self._of_host(), **given})
        elif self._module == "ledger" and (records or given.get("events", True) is False):
            asked = _question({"store": given.get("store")})
        if asked and not records and (known := self._reused(asked)):
            return known
        try:
            result = self._call()
        except AnsibleConnectionFailure as error:
            why = summary.reason(str(error))
            self._box.note_silence(self._host, why)
            if not (self._task.ignore_unreachable and self._is_own()):
                raise
            return self._silence(why)
        if not result.get("failed") and not result.get("unreachable") and not self._task.async_val:
            as_read = {"changed": False, "events": []} if records else {}
            self._box.put(self._module, self._host, {**_kept(result), **as_read}, asked)
        elif self._module == "cluster_info" and result.get("failed"):
            self._box.put("failed", self._host, {"msg": str(result.get("msg") or "")})
        return result

    def _reused(self, asked: str) -> Data:
        """Return a result from what this run already knows, if the task allows that. Otherwise it is empty."""
        seconds = float(self._templar.template(self._vars.get(REUSE)) or 0)
        if not seconds:
            return {}
        known = self._box.recall(self._module, self._host, asked, seconds)
        if known is not None and (self._module != "ledger" or _is_about(known, self._task.args)):
            return known
        if (why := self._box.silence(self._host, seconds)) is not None:
            return self._silence(why)
        for other in self._templar.template(self._vars.get(ONE_OF) or []):
            if responses.is_healthy_member(self._box.recall(self._module, other, None, seconds) or {}):
                return {"skipped": True, "msg": f"{self._host} was not queried, because {other} has responded"}
        return {}

    def _catalogue(self) -> Data:
        """List the backups for a plan. If the task allows that, a list is reused while the event log is the same."""
        head = self._box.last("ledger", self._host).get("head") or {}
        asked = _question({**self._task.args, "head": head.get("hash")})
        seconds = float(self._templar.template(self._vars.get(REUSE)) or 0)
        if seconds and (known := self._box.recall("backup_info", self._host, asked, seconds)):
            return known
        result = self._call()
        if not result.get("failed"):
            self._box.put("backup_info", self._host, _kept(result), asked)
        return result

    def _silence(self, why: str) -> Data:
        """Silence is expected in a disaster, so it is not printed as an error."""
        return {"skipped": True, "no_response": self._host, "msg": f"no response ({why})"}

    def _change(self) -> Data:
        """Run a module that changes a cluster. Plans use what it finds in check mode."""
        if self._module in GUARDED and "testimony" in self._task.args:
            remedy = "Omit testimony, and run cluster_info (and ledger) for the required hosts before this."
            told = f"testimony is collected from the results of this run and cannot be set. {remedy}"
            return dict(Refused(told, "TESTIMONY_GIVEN", remedy).as_result(), failed=True, changed=False)
        more: Data = {"testimony": self._box.take()} if self._module in GUARDED else {}
        accepted = self._box.last("plan", "").get("waived")
        if accepted and self._is_own() and not self._task.check_mode:
            # People accept a reason for one host and day, which only the planner can compare. Modules know bare codes.
            more["accept"] = [*codes(self._task.args.get("accept")), *accepted]
        try:
            result = self._call(**more)
        finally:
            if not self._task.check_mode:
                self._box.note_change()
        if self._task.check_mode:
            self._box.put(self._module, self._host, _kept(result))
        return result

    def _keep(self, result: Data) -> None:
        """Keep what plans need from the other modules."""
        given, checked = self._task.args, bool(self._task.check_mode)
        if self._module == "canary":
            place = str((given.get("endpoint") or {}).get("address"))
            wrote = given.get("state") == "written" and not checked
            new = [result["writing"]] if wrote and result.get("writing") else []
            writings = [*self._box.last("canary", place).get("writings", ()), *new]
            self._box.put("canary", place, {**result, "wrote": wrote, "checked": checked, "writings": writings})
        elif self._module == "cluster_copies":
            self._box.put("cluster_copies", "", result)
        elif self._module == "backup_info":
            if boolean(given.get("details", True), strict=False) and not result.get("failed"):
                self._box.put("backup_info", self._host, result)
        elif self._module == "backup_ship" and checked:
            # If there are no deliveries, it fails, but has listed them.
            self._box.put("backup_ship", self._host, result)
        elif "store" in given and not checked:
            self._box.note_change(self._host)

    def _call(self, **more: t.Any) -> Data:
        """Run the module on its host."""
        arguments = {**self._of_host(), **self._task.args, **more}
        if self._module in _appliance_options.CALLING and self._is_own():
            given = self._settings.of_play(["dsm_appliance"]).get("dsm_appliance")
            arguments.update(_appliance_options.ports(self._module, arguments, given))
        answer: Data = self._execute_module(
            module_name=f"kmsops.fortanix_dsm.{self._module}",
            module_args={**arguments, **self._authority(arguments)},
            task_vars=self._vars,
            wrap_async=self._task.async_val,
        )
        return answer

    def _of_host(self) -> Data:
        """Return options from the variables of the host, else of the play, for tasks of this collection."""
        wanted = {option: name for option, (name, modules) in _OF_HOST.items() if self._module in modules}
        hostvars = self._vars.get("hostvars") or {}
        if not wanted or not hostvars or not self._is_own():
            return {}
        if self._host not in hostvars:
            # A node that the inventory lacks is the same kind of appliance as the others.
            wanted = {option: name for option, name in wanted.items() if option == "appliance"}
        known = self._settings.of_host(self._host, list(wanted.values()))
        known.update(self._settings.of_play([name for name in _OF_PLAY if not known.get(name)]))
        return {option: known[name] for option, name in wanted.items() if known.get(name)}

    def _authority(self, arguments: Data) -> Data:
        """Return options with the contents of ``dsm_api_ca`` if the module needs that file of the controller."""
        named = arguments.get("ca_path")
        if not named and (self._module not in ASKING or arguments.get("ca_pem")):
            return {}
        given = self._settings.of_play(["dsm_api_ca"]).get("dsm_api_ca") or ""
        path = _controller_files.path(given, self._vars.get("ansible_inventory_sources") or ())
        if named and (named != path or self._host == "localhost"):
            return {}
        try:
            with open(path, "rb") as handle:
                data = handle.read()
        except OSError:
            return {}
        try:
            return {"ca_path": None, "ca_pem": pem.certificates(data)}
        except ValueError:
            # The module reports what is wrong with the file. For an empty one, it needs a line end to notice it.
            return {"ca_path": None, "ca_pem": texts.decode(data) or "\n"}

    def _is_own(self) -> bool:
        """Whether the task belongs to this collection."""
        path = str(self._task.get_path() or "").rpartition(":")[0]
        return os.path.realpath(path).startswith(_OWN_TASKS)

    def _low_level_execute_command(self, cmd: str, *more: t.Any, in_data: t.Any = None, **options: t.Any) -> t.Any:
        """Speed up pipelining, where ``cmd`` is the interpreter and ``in_data`` the module."""
        if in_data and re.search(r"python[0-9.]*$", cmd):
            cmd = f"{cmd} {_AT_ONCE}"
        return super()._low_level_execute_command(cmd, *more, in_data=in_data, **options)


def _question(arguments: t.Mapping[str, t.Any]) -> str:
    """Return the arguments of a module that its answer depends on, as text to compare."""
    said = {name: value for name, value in arguments.items() if name not in _ADDITIONS and value is not None}
    return json.dumps(said, sort_keys=True, default=str)


def _kept(result: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return what a module reported, without what Ansible adds."""
    added = ("deprecations", "diff", "exception", "invocation", "warnings")
    return {key: value for key, value in result.items() if key not in added}


def _is_about(known: t.Mapping[str, t.Any], arguments: t.Mapping[str, t.Any]) -> bool:
    """Whether an event log that was read earlier belongs to the cluster that a task requests."""
    generations = {one["fingerprint"] for one in known["folded"]["generations"]} if known.get("known") else set()
    wanted = arguments.get("fingerprint")
    return (
        bool(known.get("known"))
        and arguments.get("cluster_id") in (None, known["cluster_id"])
        and (not wanted or wanted in generations)
    )
