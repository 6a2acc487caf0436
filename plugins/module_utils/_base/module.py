# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Provides the code shared by all modules: option groups, error handling and the result format."""

from __future__ import annotations

import atexit
import contextlib
import gc
import ipaddress
import platform
import re
import socket
import traceback
import typing as t
from dataclasses import dataclass

from ansible.module_utils.basic import AnsibleModule

from . import zip_import

# This must run before most imports. The ansible-core 2.16 sanity tests do not allow code in an __init__.py.
zip_import.install_source_importer()

from . import names, recorded_events
from .errors import CommandFailed, DsmError, Refused, refuse_unless_accepted
from .parsers import secret_trimming
from .problems import Problem, Problems
from .process.runner import DetachedOperations, ProcessSettings, Runner
from .process.site_commands import HIDDEN, HIDDEN_OUTPUT, redact_texts
from .reasons import parse_accepted_codes
from .releases import describe_ansible_upgrade
from .settings import appliance

DEFAULT_KUBECONFIG = "/etc/kubernetes/admin.conf"
#: Same as ``requires_ansible`` in meta/runtime.yml, which Ansible only warns about.
OLDEST_ANSIBLE = (2, 16)
#: Matches a line of ``ip -o addr show`` for a container network interface
_OF_CONTAINERS = re.compile(r"\d+: (docker|cni|flannel|cali|tunl|vxlan\.calico|weave|cilium|kube-|virbr)")


def build_kubeconfig_spec(timeout: float = 120.0) -> dict[str, t.Any]:
    """Return the options of the ``kubeconfig`` doc fragment."""
    return {
        "kubeconfig": {"type": "path", "default": DEFAULT_KUBECONFIG},
        "timeout": {"type": "float", "default": timeout},
    }


def build_appliance_spec() -> dict[str, t.Any]:
    """Return the options of the ``appliance`` doc fragment."""
    return {"appliance": {"type": "dict", "default": {}}}


def build_accept_spec() -> dict[str, t.Any]:
    """Return the options of the ``accept`` doc fragment."""
    return {"accept": {"type": "list", "elements": "str", "default": []}}


def build_confirm_spec() -> dict[str, t.Any]:
    """Return the options of the ``confirmed`` doc fragment."""
    return {
        "confirm": {"type": "str", "required": True},
        "expected_addresses": {"type": "list", "elements": "str", "default": []},
        "expected_serial": {"type": "str"},
        "run_id": {"type": "str"},
    }


def build_confirm_role_spec() -> dict[str, t.Any]:
    """Return the options of the ``confirmed`` doc fragment and its ``role`` variant."""
    role = {"type": "str", "choices": ["production", "dr", "spare", "rollback", "retired"], "required": True}
    return {**build_confirm_spec(), "host_role": role, "observations": {"type": "dict"}}


@dataclass(frozen=True)
class LocalHostIdentity:
    """This host's name, addresses and serial number.

    ``on_loopback`` lists the loopback interface's addresses. They may belong to a shared service, so they do not
    identify the host.
    """

    hostname: str  # as the operating system spells it
    addresses: list[str]
    serial: str | None
    python: str
    on_loopback: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        """This host's node name. Kubernetes lists the hostname in lower case."""
        return names.normalise_name(self.hostname)

    @property
    def every_address(self) -> list[str]:
        """All addresses of this host, including those on the loopback interface."""
        return [*self.addresses, *self.on_loopback]

    def as_dict(self) -> dict[str, t.Any]:
        return {
            "name": self.hostname,
            "addresses": self.addresses,
            "serial": self.serial,
            "python": self.python,
            "on_loopback": list(self.on_loopback),
        }


class ModuleOutcome:
    """The result of a module body.

    :param changed: whether the module changed anything (or would have, in check mode)
    :param before: state before the change, also used in the diff
    :param after: state after the change (predicted in check mode), also used in the diff
    """

    def __init__(self, changed: bool, before: t.Any = None, after: t.Any = None, **returns: t.Any) -> None:
        self.changed = changed
        self.before = before
        self.after = after
        self.returns = returns


class ModuleContext:
    """The only interface between a module body and Ansible."""

    def __init__(
        self,
        params: dict[str, t.Any],
        check_mode: bool = False,
        runner: Runner | None = None,
        warn: t.Callable[[str], None] | None = None,
        no_log: bool = False,
    ) -> None:
        self.params = params
        self.check_mode = check_mode
        self.runner = runner if runner is not None else Runner()
        self.runner.no_log = no_log
        self.appliance = settings = appliance.parse_appliance(params.get("appliance"))
        _apply_appliance_defaults(params, settings)
        self.operations = DetachedOperations(
            run_id=params.get("run_id"),
            actions=self.runner.actions,
            surroundings=ProcessSettings(settings.environment, int(settings.umask, 8), settings.directory),
        )
        self._warn = warn

    def warn(self, text: str) -> None:
        """Show a warning to the user."""
        if self._warn is not None:
            self._warn(text)

    def quote_output(self, printed: str) -> str:
        """Return a command's output for use in a message, or a placeholder if ``no_log`` is set.

        Playbooks show and record messages even with ``no_log``.
        """
        return HIDDEN_OUTPUT if printed and self.runner.no_log else printed

    def read_host_identity(self) -> LocalHostIdentity:
        """Return this host's current name, addresses and serial number."""
        addresses, on_loopback = _read_addresses(self.runner)
        return LocalHostIdentity(
            hostname=socket.gethostname(),
            addresses=addresses,
            serial=_read_serial(self.runner),
            python=platform.python_version(),
            on_loopback=tuple(on_loopback),
        )

    def check_confirmed_host(self, host: LocalHostIdentity) -> list[Problem]:
        """Check ``host`` against the ``confirm``, ``expected_addresses`` and ``expected_serial`` options."""
        wanted = self.params
        return check_host_identity(host, wanted["confirm"], wanted["expected_addresses"], wanted["expected_serial"])

    def require_confirmed_host(self) -> LocalHostIdentity:
        """Verify the identity of this host immediately before a change.

        :raises Refused: any of the identity checks failed (code ``WRONG_HOST``)
        """
        host = self.read_host_identity()
        reasons = self.check_confirmed_host(host)
        if reasons:
            raise Refused(
                f"{host.name} is not the confirmed host, so no changes were made to it.",
                "WRONG_HOST",
                "Check the inventory alias, its ansible_host, delegate_to and the confirm option.",
                reasons=reasons,
                host=host.as_dict(),
            )
        return host


def _apply_appliance_defaults(params: dict[str, t.Any], settings: appliance.Appliance) -> None:
    """Replace options that are still at their defaults with the values of the equivalent ``appliance`` keys."""
    if params.get("state_paths") == appliance.ASSUMED.cluster_paths:
        params["state_paths"] = settings.cluster_paths
    if params.get("api_port") == appliance.ASSUMED.api_port:
        params["api_port"] = settings.api_port


def check_host_identity(
    host: LocalHostIdentity, confirm: str | None, expected_addresses: t.Sequence[str], expected_serial: str | None
) -> list[Problem]:
    """Return any reasons why this may be the wrong host. No side effects.

    :param confirm: must exactly match the hostname or the Kubernetes node name
    :param expected_addresses: must all be present on this host (an address may include a prefix length)
    :param expected_serial: must match the serial number from ``dmidecode``; not compared if None
    """
    reasons = Problems()
    if confirm not in (host.hostname, host.name):
        reasons.add(
            "CONFIRM_MISMATCH",
            f"confirm is {confirm!r}, but this host's name is {host.hostname!r}.",
            "confirm must be the name of the host that runs the task. This may be the wrong host, so check the "
            "inventory alias and delegate_to before you change confirm.",
        )
    mine = names.normalise_names(host.addresses)
    missing = [address for address in expected_addresses if names.normalise_name(address) not in mine]
    if missing:
        reasons.add(
            "ADDRESS_MISMATCH",
            f"this host does not have {', '.join(missing)} (its addresses: "
            f"{', '.join(host.addresses) or 'none readable'}).",
            "Check whether this alias's ansible_host points to a different machine, and correct the inventory.",
        )
    expected_serial = names.parse_serial(expected_serial or "")
    if expected_serial and host.serial is None:
        reasons.add(
            "SERIAL_UNREADABLE",
            f"expected serial number {expected_serial!r}, but this host's serial number could not be read.",
            "Install dmidecode, or omit expected_serial.",
        )
    elif expected_serial and expected_serial != host.serial:
        reasons.add(
            "SERIAL_MISMATCH",
            f"expected serial number {expected_serial!r}, but this host has {host.serial!r}.",
            "This is a different machine, so check the host. If its hardware was replaced, correct the inventory. "
            "Quote the value of dsm_serial, or YAML may read it as a different number.",
        )
    return reasons


def check_reported_identity(
    host: t.Mapping[str, t.Any], name: str = "", address: str = "", serial: t.Any = None
) -> list[Problem]:
    """Check a host's identity using the ``host`` result from ``cluster_info``."""
    identity = LocalHostIdentity(
        hostname=host.get("name") or "",
        addresses=list(host.get("addresses") or ()),
        serial=host.get("serial"),
        python="",
    )
    return check_host_identity(identity, name or identity.name, [address] if address else [], str(serial or "") or None)


class RefusingModule(AnsibleModule):  # type: ignore[misc]
    """An ``AnsibleModule`` that refuses invalid arguments with an error code, all reasons and a fix."""

    params: dict[str, t.Any]

    def _log_invocation(self) -> None:
        """Also mask secrets that end with a line break. Ansible escapes the line break and then fails to match them."""
        self.no_log_values.update(
            filter(None, [secret_trimming.trim_line_break(value) for value in self.no_log_values])
        )
        with self._logging_arguments():
            super()._log_invocation()

    @contextlib.contextmanager
    def _logging_arguments(self) -> t.Iterator[None]:
        """Keep lists and mappings, except for ``accept``, out of the system log and ``invocation``.

        They hold the site's commands, addresses and settings, any of which may contain a secret.
        """
        given = self.params
        structures = [name for name, value in given.items() if value and isinstance(value, (list, dict))]
        self.params = {**given, **{name: HIDDEN for name in structures if name != "accept"}}
        try:
            yield
        finally:
            self.params = given

    def _hide_secrets(self, returned: t.Any) -> t.Any:
        """Redact secrets from a result, which later tasks may write to records and reports.

        Since 2.22, Ansible masks only its own output.
        """
        return redact_texts(returned, self.no_log_values) if self.no_log_values else returned

    def exit_json(self, **result: t.Any) -> None:
        with self._logging_arguments():
            super().exit_json(**self._hide_secrets(result))

    def fail_json(self, msg: str, **result: t.Any) -> None:
        if "error_code" not in result:
            checked = getattr(self, "validation_result", None)
            wrong = list(getattr(checked, "error_messages", ())) or [msg]
            reasons = [Problem("BAD_ARGUMENT", text, _choose_argument_remedy(text)) for text in wrong]
            refusal = Refused(
                "Invalid module arguments. No changes were made.", "BAD_ARGUMENTS", reasons=reasons
            ).as_result()
            msg = refusal.pop("msg")
            result.update(refusal, changed=False, actions=[])
        with self._logging_arguments():
            super().fail_json(self._hide_secrets(msg), **self._hide_secrets(result))


def _choose_argument_remedy(text: str) -> str:
    if re.search(r"missing required arguments:.*\bconfirm\b", text):
        return "Set confirm to the target machine's hostname, exactly as 'hostname' prints it on that machine."
    return "See ansible-doc for this module's options."


def check_ansible_version(version: str | None) -> list[Problem]:
    """Check that an ansible-core version is supported. An unknown version (0.0) is accepted. No side effects."""
    match = re.match(r"(?!0\.0\b)(\d+)\.(\d+)", version or "")
    if match is None or (int(match.group(1)), int(match.group(2))) >= OLDEST_ANSIBLE:
        return []
    oldest = ".".join(map(str, OLDEST_ANSIBLE))
    return Problems.of(
        "ANSIBLE_TOO_OLD",
        f"ansible-core {version} is too old; this collection requires {oldest} or newer.",
        describe_ansible_upgrade(oldest),
    )


def run_module(
    argument_spec: dict[str, t.Any], body: t.Callable[[ModuleContext], ModuleOutcome], **ansible_module_kwargs: t.Any
) -> None:
    """Run a module body, and exit the process with its result or error.

    A :class:`DsmError` fails the module with its code, reasons and fix. Any other exception, except a permission error,
    is a bug in this collection and fails with code ``INTERNAL``, without a traceback in the message.
    """
    # Collect garbage rarely: with 10,000 backups in memory, searching them for cycles takes a fifth of the time.
    gc.set_threshold(200_000)
    # Skip the final collection, which takes a tenth of a short call. Modules must close their files explicitly.
    atexit.register(gc.freeze)
    ansible_module_kwargs.setdefault("supports_check_mode", True)
    module = RefusingModule(argument_spec=argument_spec, **ansible_module_kwargs)
    params = dict(module.params)
    module.no_log_values.update(secret_trimming.trim_secrets(params, argument_spec))
    if "accept" in params:
        params["accept"] = parse_accepted_codes(params["accept"])
    context = ModuleContext(params, module.check_mode, warn=module.warn, no_log=module.no_log)
    # Events that this process has recorded earlier do not belong to this call.
    recorded_events.take_result()
    try:
        unfit = check_ansible_version(getattr(module, "ansible_version", None))
        wrong = [reason for reason in appliance.check_appliance_keys(params.get("appliance")) if reason.is_hard]
        refuse_unless_accepted([*unfit, *wrong], (), "No changes were made.")
        result = build_module_result(body(context), context)
    except DsmError as error:
        failure = error
    except PermissionError as error:
        failure = Refused(
            f"Permission denied for {error.filename or 'a resource that this module reads'}.",
            "NOT_PERMITTED",
            "Run the task as root by setting ansible_become: true.",
            where=_format_error_location(error),
        )
    except Exception as error:  # a module must never end with a traceback
        failure = DsmError(
            f"Unexpected {type(error).__name__} in this module; see details.",
            "INTERNAL",
            "This is a bug in the collection. Report it with the details.",
            exception=type(error).__name__,
            where=_format_error_location(error),
        )
    else:
        module.exit_json(**result, **recorded_events.take_result())
        return
    changed = failure.changed or bool(context.runner.actions)
    module.fail_json(
        changed=changed, actions=context.runner.actions, **failure.as_result(), **recorded_events.take_result()
    )


def refuse_without_action(_context: ModuleContext) -> ModuleOutcome:
    """Refuse to run a module whose action plugin does all the work."""
    raise Refused("This module only runs through its action plugin.", remedy="Call the module from a playbook.")


def build_module_result(outcome: ModuleOutcome, context: ModuleContext) -> dict[str, t.Any]:
    """Build a module's result. ``diff`` contains the same objects as ``before`` and ``after``."""
    result = dict(outcome.returns)
    result["changed"] = outcome.changed
    result["actions"] = context.runner.actions
    result["before"] = outcome.before
    result["after"] = outcome.after
    if outcome.before is not None or outcome.after is not None:
        result["diff"] = {
            "before": outcome.before if outcome.before is not None else {},
            "after": outcome.after if outcome.after is not None else {},
        }
    return result


def _format_error_location(error: BaseException) -> str:
    """Return the innermost frame's file and line. Values are omitted because they might be secrets."""
    frame = traceback.extract_tb(error.__traceback__)[-1]
    return f"{frame.filename.rpartition('/')[2]}:{frame.lineno}"


def _read_addresses(runner: Runner) -> tuple[list[str], list[str]]:
    """Return two lists: the addresses of non-loopback interfaces, and the loopback interface's extra addresses.

    The output of ``ip -o addr show`` is the same in every version.
    """
    text = runner.run(["ip", "-o", "addr", "show"], timeout=10, reading=True).stdout
    addresses: list[str] = []
    on_loopback: list[str] = []
    # The first address is the host's default address, so container network addresses are sorted last.
    for line in sorted(text.splitlines(), key=lambda line: bool(_OF_CONTAINERS.match(line))):
        words = line.split()
        if len(words) < 4 or words[2] not in ("inet", "inet6"):
            continue
        address = words[3].split("/")[0]
        parsed = ipaddress.ip_address(address)
        found = on_loopback if words[1] == "lo" else addresses
        if not parsed.is_link_local and not parsed.is_loopback and address not in found:
            found.append(address)
    return addresses, on_loopback


def read_prefix_length(runner: Runner, address: str) -> int | None:
    """Return the prefix length of one of this host's addresses, or None if no interface has the address."""
    text = runner.run(["ip", "-o", "addr", "show"], timeout=10, reading=True).stdout
    found = (ipaddress.ip_interface(word) for word in text.split() if re.fullmatch(r"[0-9a-fA-F.:]+/\d+", word))
    return next(
        (interface.network.prefixlen for interface in found if str(interface.ip) == names.parse_address(address)), None
    )


def _read_serial(runner: Runner) -> str | None:
    """Return the serial number from ``dmidecode``, falling back to the UUID. Return None if neither is available."""
    for keyword in ("system-serial-number", "system-uuid"):
        try:
            done = runner.run(["dmidecode", "-s", keyword], timeout=10, check=False, reading=True)
        except CommandFailed:
            return None
        said = [names.parse_serial(line) for line in done.stdout.splitlines() if not line.startswith("#")]
        found = [serial for serial in said if serial]
        if done.rc == 0 and found:
            return found[-1]
    return None
