# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Handles production's Kubernetes secrets, which are required to restore at a site without SGX.

These secrets and a backup together give access to every key. Secrets supplied by a run are therefore kept only in the
node's memory, and only while the restore steps are running. A file placed on the node by an operator is never deleted.
"""

from __future__ import annotations

import contextlib
import os
import re
import shlex
import typing as t

from .._base.filesystem.atomic_write import delete_file, write_atomic
from .._base.problems import UNCHECKED, Problem, Problems
from .._base.process.runner import DetachedOperations
from .._cluster import local_node
from .._store.bundle_rules import LARGEST, is_encrypted
from . import restore_rules

Params = t.Mapping[str, t.Any]
_HOW_TO_GET_THEM = (
    "Decrypt the newest bundle.cms under secrets/ in the backup store, then copy the result to that path with mode "
    "0600: openssl cms -decrypt -inform PEM -in bundle.cms -recip CERTIFICATE -inkey KEY -out secrets.yaml (see "
    "docs/options/without-sgx.md for the full procedure)."
)
_HOW_TO_CORRECT_THEM = "Set it to the decrypted secrets (see docs/options/without-sgx.md)."
#: Matches a secret's value, which Kubernetes encodes in base64
_VALUE = re.compile(rb"(?<=[\s\"'])[A-Za-z0-9+/]{16,}={0,2}(?=[\s\"']|\Z)")


def choose_secrets_path(params: Params) -> str:
    """Return the path that replaces the ``{secrets}`` placeholder."""
    return local_node.LENT_SECRETS if params.get("secrets_content") else str(params["secrets_path"])


def check_restore_secrets(params: Params, entry: Params | None, host: str) -> list[Problem]:
    """If the remaining steps need the secrets, return any reasons why the secrets cannot be used.

    :param entry: the journal entry for this restore, if it has started
    """
    if not _steps_use_secrets(params["steps"][int((entry or {}).get("done", 0)) :]):
        return []
    if params["secrets_content"]:
        return _check_secrets_content(params["secrets_content"].encode(), "dsm_secrets_content", _HOW_TO_CORRECT_THEM)
    where = f"{choose_secrets_path(params)} on {host}"
    try:
        data = _read_secrets_file(choose_secrets_path(params))
        mode = os.stat(choose_secrets_path(params)).st_mode
    except OSError as error:
        return [Problem("SECRETS_MISSING", f"{where} cannot be read: {error.strerror}", _HOW_TO_GET_THEM)]
    found = Problems()
    if mode & 0o077:
        remedy = f"Run chmod 600 {shlex.quote(choose_secrets_path(params))} on that host."
        found.add("SECRETS_EXPOSED", f"other users can access {where}", remedy)
    return [*found, *_check_secrets_content(data, where, _HOW_TO_GET_THEM)]


@contextlib.contextmanager
def provide_secrets(params: Params, operations: DetachedOperations) -> t.Iterator[list[str]]:
    """Make the secrets available to the restore steps, and yield their values for redacting the steps' output.

    If a step is still running on exit, the secrets are left in place for it. They are removed by the later run that
    waits for the step, or by a wipe.
    """
    are_used = _steps_use_secrets(params["steps"])
    if are_used and params["secrets_content"]:
        os.makedirs(os.path.dirname(local_node.LENT_SECRETS), mode=0o700, exist_ok=True)
        write_atomic(local_node.LENT_SECRETS, params["secrets_content"].encode(), mode=0o600)
    try:
        yield _read_secret_values(choose_secrets_path(params)) if are_used else []
    finally:
        if not operations.running("restore"):
            delete_file(local_node.LENT_SECRETS)


def _steps_use_secrets(steps: t.Iterable[Params]) -> bool:
    return any("{secrets}" in str(word) for step in steps for word in step["argv"])


def _check_secrets_content(data: bytes, where: str, remedy: str) -> list[Problem]:
    if not data.strip():
        return [Problem("SECRETS_MISSING", f"{where} is empty", remedy)]
    if is_encrypted(data):
        message = f"{where} is still encrypted"
        return [
            Problem(
                "SECRETS_ENCRYPTED",
                message,
                f"{remedy} If a restore step decrypts it, override this check.",
                risk=UNCHECKED,
            )
        ]
    if wrong := restore_rules.describe_wrong_secrets_file(data):
        message = f"{where} contains no Kubernetes secrets: it {wrong}"
        return [
            Problem(
                "SECRETS_INVALID",
                message,
                f"{remedy} If a restore step can read this format, override this check.",
                risk=UNCHECKED,
            )
        ]
    return []


def _read_secret_values(file: str) -> list[str]:
    try:
        data = _read_secrets_file(file)
    except OSError:
        # The steps that needed the file have already finished.
        return []
    # The values of a UTF-16 file must also be redacted, because the operator can override its refusal.
    return [value.decode("ascii") for value in _VALUE.findall(data.replace(b"\0", b""))]


def _read_secrets_file(file: str) -> bytes:
    with open(file, "rb") as stream:
        return stream.read(LARGEST)
