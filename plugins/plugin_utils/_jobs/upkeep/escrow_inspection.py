# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection. It can change at any time.
"""Reads the recipients and the secrets bundle on the controller, and inspects ``config.yaml`` on a member."""

from __future__ import annotations

import base64
import json
import typing as t
from dataclasses import dataclass, replace

from ....module_utils._base.names import parse_item_list
from ..._action.job_action import JobResult
from ..._action.job_task import JobTask, QueryFailed, omit_unset
from ..._plan.observe.host_reports import Result
from ..._shipping.escrow_plan import Escrow, check_escrow, describe_parts


@dataclass(frozen=True)
class EscrowOptions:
    members: t.Sequence[str] = ()
    member: str = ""
    fingerprint: str = ""
    store: str = ""
    directory: str = ""


def inspect_escrow(task: JobTask, options: EscrowOptions) -> JobResult:
    """The result has a checksum of ``config.yaml``, so the task needs ``no_log``."""
    paths = [task.find_controller_file(path) for path in parse_item_list(task.setting("dsm_escrow_recipients"))]
    bundle_path = task.find_controller_file(task.setting("dsm_secrets_bundle"))
    escrow = Escrow(
        recipient_files={path: _read_controller_file(task, path) for path in paths},
        bundle_path=bundle_path,
        bundle=_read_controller_file(task, bundle_path) if bundle_path else "",
        members=options.members,
        # Without recipients, this call has not queried the members.
        member=options.member if paths else "",
        directory=options.directory,
        config_path=task.setting("dsm_config_path"),
    )
    # A file belongs to the cluster generation that it comes from, or to the newest one if no member was queried.
    if escrow.member:
        escrow = _inspect_member(task, escrow)
        owner = omit_unset(fingerprint=options.fingerprint)
    else:
        owner = omit_unset(cluster_id=str(task.setting("dsm_cluster_id", options.store)))
    encryption = ["openssl", "cms", "-encrypt", "-binary", "-aes256", "-outform", "PEM", "-in", escrow.config_path]
    return JobResult(
        {
            "reasons": [reason.as_dict() for reason in check_escrow(escrow)],
            "parts": describe_parts(escrow),
            "member": escrow.member,
            "has_config": bool(paths),
            "needs_encryption": bool(paths) and not escrow.is_current,
            "certificates": [{"path": path, "text": text} for path, text in escrow.certificates.items()],
            "encryption_argv": [*encryption, "-out", f"{escrow.directory}/config.cms", *escrow.certificates],
            "ingredients": escrow.ingredients,
            "bundle": escrow.bundle if escrow.has_encrypted_bundle else "",
            **owner,
        }
    )


def _read_controller_file(task: JobTask, path: str) -> str:
    """Return a file's text, or "" if it cannot be read. Ansible decrypts a file that is in a vault."""
    literal = json.dumps(path, ensure_ascii=False)
    return str(task.evaluate_lazily(f"lookup('ansible.builtin.file', {literal}, errors='ignore', rstrip=false)") or "")


def _inspect_member(task: JobTask, escrow: Escrow) -> Escrow:
    config = _examine(task, escrow.config_path, get_checksum=True, checksum_algorithm="sha256")
    is_encrypted = _examine(task, f"{escrow.directory}/config.cms").get("exists")
    made_of = task.read_file(f"{escrow.directory}/config.made_of") if is_encrypted else {}
    return replace(
        escrow,
        has_config=bool(config.get("exists")),
        config_checksum=config.get("checksum", escrow.config_checksum),
        made_of=base64.b64decode(made_of.get("content") or "").decode("utf-8", "replace"),
    )


def _examine(task: JobTask, path: str, **options: object) -> Result:
    result = task.examine_file(path, **options)
    if result.get("failed"):
        raise QueryFailed(result)
    return t.cast(Result, result["stat"])
