#!/usr/bin/python
# SPDX-FileCopyrightText: The kmsops.fortanix_dsm contributors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: store_access
short_description: (Private) Let a store use a directory
version_added: 0.4.0
description:
  - Adds a backup store's SSH key to a user's C(authorized_keys) file, or removes it.
  - The key can only run an SFTP server that is restricted to one directory and is installed next to that file. If the
    user cannot run Python, the module refuses with V(NOT_CONFINED). If you override this refusal, the key uses sshd's
    own SFTP server, which can access all of that user's files.
extends_documentation_fragment:
  - kmsops.fortanix_dsm.accept
  - kmsops.fortanix_dsm.attributes
  - kmsops.fortanix_dsm.attributes.node_group
  - kmsops.fortanix_dsm.node.read_back
attributes:
  diff_mode:
    support: none
    details: Only the playbooks of this collection use these files.
options:
  state:
    description: Whether the store may log in.
    type: str
    choices: [present, absent]
    required: true
  user:
    description: The user that the store logs in as.
    type: str
    required: true
  public_key:
    description: The store's public key.
    type: str
    required: true
  staging:
    description:
      - The directory to which a backup will be copied. O(user) becomes its owner, and the key has write access for 12
        hours.
      - Either this option or O(readable) is required with O(state=present).
    type: path
  readable:
    description: A store directory on this host, to which the key is granted permanent read access.
    type: path
  host_key_file:
    description: >-
      One of the node's public SSH host key files. The module looks for the other host keys in the same directory.
    type: path
    default: /etc/ssh/ssh_host_ed25519_key.pub
  notes:
    description: Notes to write afterwards, as with M(kmsops.fortanix_dsm.node_notes), to save a separate call.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only for the collection's own tasks
"""

import contextlib
import glob
import inspect
import os
import pwd
import re
import typing as t

from ..module_utils._base.errors import Refused
from ..module_utils._base.filesystem import atomic_write, text_encoding
from ..module_utils._base.module import ModuleContext, ModuleOutcome, build_accept_spec
from ..module_utils._lifecycle import node_notes
from ..module_utils._lifecycle.forced_command import choose_forced_command
from ..module_utils._lifecycle.read_back import run_and_read_back
from ..module_utils._lifecycle.survey import leftover_secrets
from ..module_utils._sftp import confined_server

#: The copy of ``confined_server`` in ``.ssh``, which its user can read whatever the modes of other directories are
SERVER = "kmsops-sftp.py"
#: The options with which people limit a key further than ``restrict`` does
_LIMITS = re.compile(rb'(?i)(?:^|[\s,])((?:from|expiry-time)="[^"]*")')


def find_user(name: str) -> pwd.struct_passwd:
    try:
        return pwd.getpwnam(name)
    except KeyError:
        raise Refused(
            f"This node has no user {name}.", "BAD_ARGUMENTS", "Specify a user who can log in to this node."
        ) from None


def create_private_directory(path: str, user: pwd.struct_passwd) -> None:
    """Make a directory private to a user. The user also owns any parent directories that must be created."""
    parent = os.path.dirname(os.path.abspath(path))
    if not os.path.exists(parent):
        create_private_directory(parent, user)
    os.makedirs(path, mode=0o700, exist_ok=True)
    os.chown(path, user.pw_uid, -1)
    os.chmod(path, 0o700)


def record_key_file(path: str) -> None:
    """Record the key's location, so that the next run can find it if this run is killed."""
    noted = read_lines(leftover_secrets.STORE_KEY_NOTE)
    if os.fsencode(path) not in noted:
        node_notes.write_note(leftover_secrets.STORE_KEY_NOTE, join_lines([*noted, os.fsencode(path)]))


def read_lines(path: str) -> list[bytes]:
    return (node_notes.read_file(path) or b"").splitlines()


def join_lines(lines: t.Iterable[bytes]) -> bytes:
    return b"".join(line + b"\n" for line in lines)


def compute_expiry(context: ModuleContext) -> str:
    """Return the key's expiry in the node's time zone, which sshd uses. Open connections survive the expiry."""
    argv = ["env", "-u", "TZ", "date", "--date=+12 hours", "+%Y%m%d%H%M"]
    return context.runner.run(argv, timeout=60, reading=True).stdout.strip()


def read_host_keys(named: str) -> str:
    others = glob.glob(os.path.join(glob.escape(os.path.dirname(named)), "ssh_host_*_key.pub"))
    lines = []
    for path in dict.fromkeys([named, *sorted(others)]):
        with contextlib.suppress(OSError):
            lines += read_lines(path)
    return text_encoding.decode_text(b"\n".join(lines))


def build_authorized_key_line(context: ModuleContext, server: str) -> bytes:
    """Return the ``authorized_keys`` line that grants the store access."""
    expiry = "" if context.params["readable"] else f'expiry-time="{compute_expiry(context)}",'
    line = f'restrict,{expiry}command="{choose_forced_command(context, server)}" {context.params["public_key"].strip()}'
    if len(line.splitlines()) > 1:
        raise Refused(
            "The directory or the public key contains a line break.", "BAD_ARGUMENTS", "Remove the line break."
        )
    return os.fsencode(line)


def keep_limits(line: bytes, replaced: t.Iterable[bytes]) -> bytes:
    """Return the new line with any addresses and expiry that an operator added to the first line it replaces."""
    limits = next(filter(None, map(_LIMITS.findall, replaced)), [])
    return b",".join([*limits, line])


def is_replaced(line: bytes, context: ModuleContext) -> bool:
    """Return whether a line is an earlier form of this access.

    A temporary grant does not match the key's other uses.
    """
    has_key = set(context.params["public_key"].encode().split()[:2]) <= set(line.split())
    is_temporary = line.startswith((b"restrict,expiry-time=", b'restrict,command="internal-sftp" '))
    is_comment = line.lstrip().startswith(b"#")
    return has_key and not is_comment and (is_temporary or bool(context.params["readable"]))


def revise_authorized_keys(lines: list[bytes], context: ModuleContext, server: str) -> list[bytes]:
    """Return the ``authorized_keys`` lines with the store's line added or removed. Other lines are kept."""
    if context.params["state"] == "absent":
        return [line for line in lines if not is_replaced(line, context)]
    wanted = build_authorized_key_line(context, server)
    if context.params["readable"]:
        wanted = keep_limits(wanted, (line for line in lines if is_replaced(line, context)))
    kept = [line for line in lines if line == wanted or not is_replaced(line, context)]
    return kept if wanted in kept else [*kept, wanted]


def update_store_key(context: ModuleContext) -> bool:
    """Add or remove the store's line and its server, and return whether anything changed."""
    user = find_user(context.params["user"])
    directory = os.path.join(user.pw_dir, ".ssh")
    path, server = os.path.join(directory, "authorized_keys"), os.path.join(directory, SERVER)
    before = read_lines(path)
    after = revise_authorized_keys(before, context, server)
    is_server_needed = any(SERVER.encode() in line for line in after)
    source = inspect.getsource(confined_server).encode() if is_server_needed else None
    is_server_right = node_notes.read_file(server) == source
    is_changed = after != before or not is_server_right
    if context.check_mode:
        return is_changed
    if context.params["state"] == "present":
        create_private_directory(directory, user)
        if context.params["staging"]:
            create_private_directory(context.params["staging"], user)
            record_key_file(path)
    # The server is kept for as long as any line refers to it.
    if source and not is_server_right:
        atomic_write.write_atomic(server, source, owner=user.pw_uid)
    if after != before:
        atomic_write.write_atomic(os.path.realpath(path), join_lines(after), owner=user.pw_uid)
    if not source and not is_server_right:
        atomic_write.delete_file(server)
    return is_changed


def update_store_access(context: ModuleContext) -> ModuleOutcome:
    with node_notes.explain_write_errors():
        changed = update_store_key(context)
    changed |= node_notes.update_notes(context.params["notes"], context.check_mode)
    return ModuleOutcome(changed, host_keys=read_host_keys(context.params["host_key_file"]))


def main() -> None:
    spec: dict[str, t.Any] = {
        **build_accept_spec(),
        "state": {"type": "str", "choices": ["present", "absent"], "required": True},
        "user": {"type": "str", "required": True},
        "public_key": {"type": "str", "required": True, "no_log": False},
        "staging": {"type": "path"},
        "readable": {"type": "path"},
        "host_key_file": {"type": "path", "default": "/etc/ssh/ssh_host_ed25519_key.pub"},
        "notes": {"type": "dict", "default": {}},
    }
    directories = ["staging", "readable"]
    run_and_read_back(
        spec,
        update_store_access,
        required_if=[("state", "present", directories, True)],
        mutually_exclusive=[directories],
    )


if __name__ == "__main__":
    main()
