# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Parses ``dsm_appliance``, fills in its defaults and validates its keys. No side effects."""

from __future__ import annotations

import difflib
import ipaddress
import re
import typing as t

from ..problems import Problem
from . import appliance_guesses, unquoted_arguments

VARIABLE = "dsm_appliance"
#: The file on a DR node that is derived from production's ``config.yaml``
DERIVED_CONFIG = "/var/lib/kmsops/recovery-config.yaml"
#: Placeholders for ``sdkms-cluster`` arguments. They refer to the host on which the command runs.
PLACEHOLDERS = ("address", "prefix", "node")
PLACEHOLDER = re.compile(r"\{([a-z][a-z0-9_]*)\}")
#: A password option whose value is neither another option nor a shell variable
_TYPED_PASSWORD = re.compile(
    r"""(?:^|\s)(?:-pw|--[\w-]*(?:password|passwd|token))[=\s]+(?!["']?\$|-)\S""", re.IGNORECASE
)
_TWO_ARGUMENTS = re.compile(r"-[^=\s]*\s")
_SECRET_NAME = re.compile(r"(PASS(WORD|PHRASE)?|SECRET|TOKEN|CREDENTIALS?|(^|_)(API_?)?KEY|(^|_)PIN)$", re.IGNORECASE)
_LOGIN_IN_URL = re.compile(r"://[^/@]*:[^/@]*@")
_NAME = re.compile(r"([a-z0-9]([-a-z0-9]*[a-z0-9])?)?")
_LABEL = re.compile(r"[\w./-]+=[\w.-]+", re.ASCII)
_INTERFACES = re.compile(r"([\w.-]{1,14}( +|$))+", re.ASCII)
_ADDRESS_WITH_PREFIX = re.compile(r"[0-9A-Fa-f.:]+(/[0-9]{1,3})?")
_ENVIRONMENT_NAME = re.compile(r"[A-Za-z_]\w*", re.ASCII)


class Appliance(t.NamedTuple):
    """The settings that describe a site's appliances. :mod:`appliance_guesses` explains each field."""

    state_paths: tuple[str, ...]
    database_path: str
    kept_path: str
    reset_unlinks: bool
    namespace: str
    database_pods: str
    backend_label: str
    database_container: str
    nodetool: tuple[str, ...]
    nodetool_login: tuple[str, ...]
    pod_interfaces: str
    api_port: int
    service_port: int
    create_args: tuple[str, ...]
    join_args: tuple[str, ...]
    remove_args: tuple[str, ...]
    remove_dead_args: tuple[str, ...]
    reset_args: tuple[str, ...]
    environment: t.Mapping[str, str]
    umask: str
    directory: str
    recovery_config_path: str
    virtual_address: bool
    backend_starts_empty: bool
    recovery_address: str

    @property
    def cluster_paths(self) -> list[str]:
        """All directories that hold cluster state."""
        return list(dict.fromkeys([*self.state_paths, self.database_path]))

    @property
    def port_of_service(self) -> int:
        """The API port at the service name."""
        return self.service_port or self.api_port

    @property
    def derives_config(self) -> bool:
        """Whether runs generate the restored cluster's ``config.yaml``. An operator's own file is never changed."""
        return bool(self.recovery_address) and not self.recovery_config_path

    @property
    def config_of_recovery(self) -> str:
        """The file from which a DR node creates a cluster. Empty if the node uses its ``config.yaml``."""
        return DERIVED_CONFIG if self.derives_config else self.recovery_config_path

    def changes(self) -> dict[str, t.Any]:
        """Return the keys that differ from their defaults, as plain values."""
        changed = {key: value for key, value in self._asdict().items() if value != appliance_guesses.KEYS[key].default}
        return {key: list(value) if isinstance(value, tuple) else value for key, value in changed.items()}


ASSUMED = Appliance(**{key: guess.default for key, guess in appliance_guesses.KEYS.items()})


def parse_appliance(given: t.Any) -> Appliance:
    """Return the settings, using defaults for keys that are missing or invalid."""
    if not isinstance(given, t.Mapping):
        return ASSUMED
    known = {key: value for key, value in given.items() if key in appliance_guesses.KEYS and value is not None}
    return ASSUMED._replace(
        **{key: _convert_value(key, value) for key, value in known.items() if not _check_value(key, value)}
    )


def check_appliance_keys(given: t.Any) -> list[Problem]:
    """Return the problems with the variable's keys. Soft reasons are only warnings. Messages never contain values."""
    found = []
    for key, value in given.items() if isinstance(given, t.Mapping) else ():
        if key not in appliance_guesses.KEYS:
            near = difflib.get_close_matches(str(key), appliance_guesses.KEYS, 1, 0.6)
            remedy = f"Did you mean {near[0]}?" if near else "use the keys listed in docs/reference/appliance.md"
            if str(key).startswith("dsm_") or key == "config_path":
                variable = str(key) if str(key).startswith("dsm_") else f"dsm_{key}"
                remedy = f"{variable} is a separate variable, so write it without indentation"
            found.append(Problem("VARIABLE_UNKNOWN", f"{VARIABLE} has no key {key}", remedy))
        elif value is not None and (mistake := _check_value(key, value)):
            found.append(
                Problem(
                    "VARIABLE_TYPE",
                    f"{format_appliance_keys(key)} {mistake}",
                    "correct it as shown in docs/reference/appliance.md",
                )
            )
        elif isinstance(value, t.Mapping):
            found += unquoted_arguments.check_unquoted_values(format_appliance_keys(key), value.items())
        elif isinstance(value, (list, tuple)):
            found += unquoted_arguments.check_unquoted_arguments(format_appliance_keys(key), value)
    return found


def format_appliance_keys(*keys: str) -> str:
    """Format keys for a message, such as ``dsm_appliance.umask or dsm_appliance.directory``."""
    *others, last = (f"{VARIABLE}.{key}" for key in keys)
    return f"{', '.join(others)} or {last}" if others else last


def _convert_value(key: str, value: t.Any) -> t.Any:
    kind = appliance_guesses.KEYS[key].kind
    if kind in (appliance_guesses.PATHS, appliance_guesses.WORDS):
        return tuple(str(word) for word in value)
    if kind == appliance_guesses.MAPPING:
        return {str(name): str(text) for name, text in value.items()}
    if kind == appliance_guesses.PORT:
        return int(value)
    return value if kind == appliance_guesses.FLAG else str(value)


def _check_value(key: str, value: t.Any) -> str:
    """Return the reason why a value is invalid for a key, or an empty string."""
    guess = appliance_guesses.KEYS[key]
    if guess.kind == appliance_guesses.FLAG:
        return "" if isinstance(value, bool) else "must be true or false"
    if guess.kind == appliance_guesses.PORT:
        is_number = bool(re.fullmatch(r"[0-9]{1,5}", str(value)))
        is_port = is_number and (0 < int(value) < 65536 or int(value) == guess.default)
        return "" if is_port else "must be a port number"
    if guess.kind == appliance_guesses.MAPPING:
        return _check_environment(value)
    if guess.kind in (appliance_guesses.PATHS, appliance_guesses.WORDS):
        return _check_list(guess, value)
    if not isinstance(value, str):
        return "must be a string: put it in quotes"
    if guess.kind == appliance_guesses.PATH:
        return "" if _is_path(value) or value == guess.default else "must be an absolute path"
    if guess.kind == appliance_guesses.ADDRESS:
        return "" if value == guess.default else _check_address(value)
    return _check_text(key, value)


def _check_address(value: str) -> str:
    no_address = "must be an IP address, such as 203.0.113.60 or 203.0.113.60/24"
    if not _ADDRESS_WITH_PREFIX.fullmatch(value):
        return no_address
    try:
        interface = ipaddress.ip_interface(value)
    except ValueError:
        return no_address
    address = interface.ip
    network = interface.network
    is_local = address.is_loopback or address.is_link_local or address.is_unspecified
    names_the_network = network.num_addresses > 2 and address in (network.network_address, network.broadcast_address)
    if is_local or address.is_multicast or address.is_reserved or names_the_network:
        return "must be a valid host address that clients can reach"
    return ""


def _check_environment(value: t.Any) -> str:
    if not isinstance(value, t.Mapping) or not all(_ENVIRONMENT_NAME.fullmatch(str(name)) for name in value):
        return "must be a dictionary whose keys are environment variable names"
    if any(_SECRET_NAME.search(str(name)) or _LOGIN_IN_URL.search(str(text)) for name, text in value.items()):
        return "contains a secret, which would appear in logs: use a script on the node that reads it from a file"
    return "" if all(map(_is_word, value.values())) else "must have one line of plain ASCII for each variable"


def _check_list(guess: appliance_guesses.Guess, value: t.Any) -> str:
    if not isinstance(value, (list, tuple)) or not all(map(_is_word, value)):
        return "must be a list, with one line of plain ASCII in each entry"
    words = [str(word) for word in value]
    if guess.default and not words:
        return "must not be empty"
    if guess.kind == appliance_guesses.PATHS:
        return "" if all(map(_is_path, words)) else "must be a list of absolute paths"
    is_nodetool = guess.name.startswith("nodetool")
    if _TYPED_PASSWORD.search(" ".join(words)):
        instead = (
            "specify a password file with -pwf" if is_nodetool else "use a script on the node that reads it from a file"
        )
        return f"contains a password, which would appear in logs: {instead}"
    if any(map(_TWO_ARGUMENTS.match, words)):
        return "has two arguments in one entry: separate them with a comma, as in [--self, '{address}']"
    if is_nodetool:
        return ""
    used = {name for word in words for name in PLACEHOLDER.findall(word)}
    return "" if used <= set(PLACEHOLDERS) else "supports only the placeholders {address}, {prefix} and {node}"


def _check_text(key: str, value: str) -> str:
    if key == "umask":
        return "" if re.fullmatch(r"0?[0-7]{3}", value) else 'must be an octal number, such as "0022"'
    if key == "backend_label":
        return "" if _LABEL.fullmatch(value) else "must be written as key=value"
    if key == "pod_interfaces":
        return "" if _INTERFACES.fullmatch(value) else "must list interface name prefixes, separated by spaces"
    if key != "database_pods":
        return "" if _NAME.fullmatch(value) else "must be a valid Kubernetes name"
    try:
        re.compile(value)
    except re.error:
        return "must be a regular expression"
    return "" if value else "must not be empty"


def _is_word(value: t.Any) -> bool:
    is_plain = isinstance(value, (str, int)) and not isinstance(value, bool)
    return is_plain and str(value).isascii() and str(value).isprintable()


def _is_path(value: str) -> bool:
    return value.startswith("/") and value.isprintable()


def read_api_port(given: t.Any, of_service: bool = False) -> int:
    """Return the API port on the nodes or at the service name. ``given`` is ``dsm_appliance``."""
    settings = parse_appliance(given)
    return settings.port_of_service if of_service else settings.api_port
