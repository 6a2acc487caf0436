# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the table of codes, finds the codes in the source, and makes the text of docs/reference/codes.md."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

ROOT = Path(__file__).resolve().parents[2]
TABLE = ROOT / "tests/support/tables/codes.yml"
REMEDIES = ROOT / "tests/support/tables/remedies.yml"
PAGE = ROOT / "docs/reference/codes.md"

_CODE = "[A-Z]{3,}[A-Z0-9]*(?:_[A-Z0-9]+)*|[A-Z]{2}(?:_[A-Z0-9]+)+"
_WHOLE = re.compile(_CODE)
#: A message that begins with its code
_LEADING = re.compile(rf"\s*({_CODE}): ")
#: A code in a Jinja expression, alone or at the beginning of a message
_QUOTED = re.compile(rf"""['"]({_CODE})(?:['"]|: )""")
#: The beginning of a code whose rest is another code
_PREFIX = re.compile("[A-Z]+_")

#: Strings in capitals that are no codes
OTHER_WORDS = {
    "the API of DSM": "ACCOUNTADMINISTRATOR ACCOUNTMEMBER AES AGREEKEY APPMANAGEABLE CREATE_SOBJECTS DECRYPT DERIVEKEY "
    "ENCRYPT EXPORT GCM HMAC KWP LUA MACGENERATE MACVERIFY MANAGE PENDINGINVITE SECRET SHA256 SIGN STANDARD "
    "STATEENABLED UNWRAPKEY UPDATE_SOBJECTS_PROFILE VERIFY WRAPKEY",
    "iptables and HAProxy": "COMMIT DOWN DRAIN INI MAINT POSTROUTING PREROUTING",
    "Ansible's configuration": "ASK_PASS ASK_VAULT_PASS BECOME_ASK_PASS CALLBACK_NAME DEFAULT_STDOUT_CALLBACK "
    "DEFAULT_REMOTE_PORT FORCE_COLOR INTERPRETER_PYTHON",
    "Ansible's mask for a secret": "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER",
    "DNS": "AAAA CNAME NOERROR NOTAUTH NXRRSET SERVFAIL YXRRSET",
    "login.defs": "UID_MAX UID_MIN",
    "HTTP": "DELETE GET PATCH POST PUT",
    "S3": "AWS_CONFIG_FILE AWS_SHARED_CREDENTIALS_FILE DEEP_ARCHIVE GLACIER",
    "the environment": "DSM_KIT DSM_KIT_OPENED HOME KUBECONFIG LANG LC_ALL PWD "
    "AWX_ISOLATED_DATA_DIR KMSOPS_PROGRESS_FILE PYTHONWARNINGS SUDO_USER "
    "PATH PIP_CONFIG_FILE PYTHON PYTHONDONTWRITEBYTECODE PYTHONHOME PYTHONPATH SSH_AUTH_SOCK XDG_CACHE_HOME "
    "ANSIBLE_CALLBACK_FORMAT_PRETTY ANSIBLE_CALLBACK_RESULT_FORMAT ANSIBLE_DISPLAY_FAILED_STDERR ANSIBLE_VERBOSITY "
    "ANSIBLE_COLLECTIONS_PATH ANSIBLE_CONFIG ANSIBLE_HOME ANSIBLE_INVENTORY ANSIBLE_LOCALHOST_WARNING ANSIBLE_SSH_ARGS "
    "ANSIBLE_SSH_CONTROL_PATH_DIR ANSIBLE_VAULT_IDENTITY_LIST ANSIBLE_VAULT_PASSWORD_FILE CONTROLLER_HOST "
    "CONTROLLER_OAUTH_TOKEN CONTROLLER_OPTIONAL_API_URLPATTERN_PREFIX CONTROLLER_VERIFY_SSL USER "
    "ANSIBLE_SSH_HOST_KEY_CHECKING HOST_KEY_CHECKING MOLECULE_EPHEMERAL_DIRECTORY",
    "results of the status": "DEGRADED OPERATIONAL",
    "headings of tables": "BACKUP BYTES CLUSTER CRITICAL NODES OPERATION PIN READ RESULT ROW SIZE STATE VERDICT "
    "VERIFIED WHO WHY WORKS",
    "placeholders and words of messages": "ARE DSM HOST INTACT NAME SECRETS THIS_RUN WRONG",
    "formats of others": "AWS AWX CERTIFICATE DAILY DES ENCRYPTED ERROR HOURLY MONTHLY RECYCLER SHA256SUMS SSH UTC "
    "WEEKLY PEM",
}

_HEAD = """\
<!--
SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
{licence}: GPL-3.0-or-later
Written by `make pages` from tests/support/tables/codes.yml and tests/support/tables/remedies.yml.
-->
# Codes

Every error, refusal and finding has a code. Messages show it, and modules return it in `error_code` and `reasons`.
Messages state the cause and the fix, so this page lists only codes that can be overridden or need more explanation.

To override a refusal, use only [the option that it prints](safety.md#refusals). If it does not print an option, the
refusal cannot be overridden in that situation.
"""


def sections() -> dict[str, list[str]]:
    """Return all codes, by heading."""
    return dict(yaml.safe_load(TABLE.read_text(encoding="utf-8")))


def remedies() -> dict[str, dict[str, str]]:
    """Return the explanation of each code that the page lists, by heading."""
    return dict(yaml.safe_load(REMEDIES.read_text(encoding="utf-8")))


def page() -> str:
    """Return the text of docs/reference/codes.md."""
    lines = [_HEAD.format(licence="SPDX-License-Identifier").rstrip()]
    for heading, rows in remedies().items():
        lines += ["", f"## {heading}", "", "| Code | Explanation |", "|---|---|"]
        lines += [f"| `{code}` | {explanation} |" for code, explanation in sorted(rows.items())]
    return "\n".join(lines) + "\n"


def acceptable(root: Path = ROOT) -> set[str]:
    """Return the codes of reasons that are written with a risk."""
    found = set()
    for path in (root / "plugins").rglob("*.py"):
        for call in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(call, ast.Call) and call.args and _makes_a_soft_reason(call):
                found.update(find_in_python(call.args[0]))
    return found


def _makes_a_soft_reason(call: ast.Call) -> bool:
    options = {option.arg: ast.unparse(option.value) for option in call.keywords}
    has_positional_risk = ast.unparse(call.func) == "Refusal" and len(call.args) > 4
    return has_positional_risk or options.get("risk", "None") != "None"


def used(root: Path = ROOT) -> dict[str, str]:
    """Return each code in plugins, roles and playbooks, with a file that has it."""
    other_words = " ".join(OTHER_WORDS.values()).split()
    found = {}
    for folder in ("plugins", "roles", "playbooks"):
        for path in sorted((root / folder).rglob("*")):
            for code in _in_file(path):
                if code not in other_words:
                    found[code] = str(path.relative_to(root))
    return found


def _in_file(path: Path) -> Iterator[str]:
    if path.suffix == ".py":
        yield from find_in_python(ast.parse(path.read_text(encoding="utf-8")))
    elif path.suffix == ".yml":
        yield from _in_yaml(yaml.compose(path.read_text(encoding="utf-8"), Loader=yaml.SafeLoader))


def find_in_python(node: ast.AST) -> Iterator[str]:
    """Yield the codes in a part of a Python file."""
    if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
        return
    if isinstance(node, ast.JoinedStr):
        yield from _in_formatted(node)
    elif isinstance(node, ast.Constant) and isinstance(node.value, str):
        yield from _in_text(node.value)
    else:
        for child in ast.iter_child_nodes(node):
            yield from find_in_python(child)


def _in_formatted(node: ast.JoinedStr) -> Iterator[str]:
    """Yield the code with which an f-string begins. One like ``f"STORE_{code}"`` counts as ``STORE_*``."""
    first = node.values[0] if node.values else None
    if not isinstance(first, ast.Constant):
        return
    if _PREFIX.fullmatch(first.value) and "code" in ast.unparse(node):
        yield f"{first.value}*"
    elif leading := _LEADING.match(first.value):
        yield leading[1]


def _in_yaml(node: Any) -> Iterator[str]:
    """Yield the codes in the values of a document. Keys, such as names in an environment, are none."""
    if isinstance(node, yaml.ScalarNode):
        yield from _in_text(node.value)
        yield from _QUOTED.findall(node.value)
    elif isinstance(node, yaml.SequenceNode):
        for entry in node.value:
            yield from _in_yaml(entry)
    elif isinstance(node, yaml.MappingNode):
        for _key, value in node.value:
            yield from _in_yaml(value)


def _in_text(text: str) -> Iterator[str]:
    if _WHOLE.fullmatch(text):
        yield text
    elif leading := _LEADING.match(text):
        yield leading[1]
